//! The statements that a cluster's status consists of, and their text.

use raftworks_scenario::analysis::faults::{LinkFault, ServerFault};
use raftworks_sim::{Index, Rule, ServerId, Term, Time};

use super::faults::{Route, link_fault_text, server_fault_text};
use crate::describe::{capitalize, number_word, rule_text, servers, servers_or_count};
use crate::{about_servers, i18n, t};

/// A statement about a cluster at one moment.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Claim {
    /// These servers have the fault.
    Servers(ServerFault, Vec<ServerId>),
    /// Exactly these links between members have the fault.
    Links(LinkFault, Route),
    /// All links between each of these servers and the other members are cut, and no others.
    Isolated(Vec<ServerId>),
    /// The links between these groups of members are cut, and no others.
    Partitioned(Vec<Vec<ServerId>>),
    /// An attacker has injected or altered messages.
    Attacked,
    /// Each of these rules is disabled on at least one server.
    RulesDisabled(Vec<Rule>),
    /// This rule is disabled on at least one server.
    RuleNotEnforced(Rule),
    /// The property with this name was violated at this time. The cluster may have recovered since.
    Violated(&'static str, Time),

    /// This running server considers itself leader.
    Leads(ServerId),
    /// This server is the leader and the only voter.
    SingleVoter(ServerId),
    /// This server considers itself leader, but the voters [available](Claim::Available) to it are
    /// not a commit quorum.
    LeadsWithoutQuorum(ServerId),
    /// This leader cannot store writes, because of its disk or its limits.
    CannotStoreWrites(ServerId),
    /// This leader has not committed an entry of its term.
    AwaitsFirstCommit(ServerId),
    /// This leader is transferring leadership to the second server, and refuses writes meanwhile.
    Transferring(ServerId, ServerId),
    /// This running server, which is not the one named as the leader, also considers itself leader.
    OtherLeader(ServerId, Term),
    /// The first server considers itself leader, but the second uses a forced configuration that
    /// locks it out.
    LockedOutLeader(ServerId, ServerId),
    /// No server considers itself leader.
    NoLeader,
    /// Only paused servers consider themselves leaders.
    NoRunningLeader,
    /// This server, which every running member still regards as the leader, has stopped.
    LeaderFailureUnnoticed(ServerId),
    /// These servers are candidates in this term.
    Rivals(Vec<ServerId>, Term),
    /// These voters are configured not to start elections.
    MayNotCampaign(Vec<ServerId>),

    /// The number of voters that are available to a leader: they run, their disks accept entries,
    /// messages pass in both directions, and they have neither lost entries nor left its term.
    Available {
        /// The leader, which counts itself.
        leader: ServerId,
        /// The number of available voters.
        available: usize,
        /// The number of voters.
        voters: usize,
        /// The size of a commit quorum.
        needed: usize,
    },
    /// The number of voters that are neither down nor paused.
    Running {
        /// The number of running voters.
        running: usize,
        /// The number of voters.
        voters: usize,
        /// The size of an election quorum.
        needed: usize,
    },
    /// The network is partitioned, and no side has this many running voters, which is a majority.
    NoMajoritySide(usize),
    /// The cluster is in joint consensus between these old voters and these new ones.
    Joint(Vec<ServerId>, Vec<ServerId>),
    /// This leader has appended the configuration in this entry, and has not committed it.
    ChangeUncommitted(ServerId, Index),
    /// These servers are learners.
    Learners(Vec<ServerId>),
}

impl Claim {
    /// Returns the claim as one or two sentences.
    pub fn text(&self) -> String {
        let word = |count: &usize| number_word(*count);
        capitalize(&match self {
            Claim::Servers(fault, ids) => server_fault_text(*fault, ids),
            Claim::Links(fault, route) => link_fault_text(*fault, route),
            Claim::Isolated(ids) => about_servers!(ids, "status-isolated"),
            Claim::Partitioned(groups) => match &groups[..] {
                [smaller, _] => about_servers!(smaller, "status-partitioned"),
                _ => t!("status-partitions", groups = number_word(groups.len())),
            },
            Claim::Attacked => t!("status-attack").to_owned(),
            Claim::RulesDisabled(rules) => match rules[..] {
                [_] => t!("status-rule-disabled").to_owned(),
                _ => t!("status-rules-disabled", rules = number_word(rules.len())),
            },
            Claim::RuleNotEnforced(rule) => {
                t!("status-disabled-rule", rule = rule_text(*rule).sentence)
            }
            Claim::Violated(property, time) => {
                t!("player-was-violated", property, time = i18n::time(time.0)) + "."
            }
            Claim::Leads(leader) => t!("status-leads", leader),
            Claim::SingleVoter(leader) => t!("status-single-voter", leader),
            Claim::LeadsWithoutQuorum(leader) => t!("status-leads-without-quorum", leader),
            Claim::CannotStoreWrites(leader) => t!("status-cannot-store", leader),
            Claim::AwaitsFirstCommit(leader) => t!("status-awaits-first-commit", leader),
            Claim::Transferring(leader, target) => t!("status-transferring", leader, target),
            Claim::OtherLeader(leader, term) => t!("status-other-leader", leader, term),
            Claim::LockedOutLeader(leader, server) => {
                t!("status-locked-out-leader", leader, server)
            }
            Claim::NoLeader => t!("status-no-leader").to_owned(),
            Claim::NoRunningLeader => t!("status-no-running-leader").to_owned(),
            Claim::LeaderFailureUnnoticed(leader) => t!("status-unnoticed", leader),
            Claim::Rivals(ids, term) => t!("status-rivals", servers = servers_or_count(ids), term),
            Claim::MayNotCampaign(ids) => about_servers!(ids, "status-may-not-campaign"),
            Claim::Available {
                leader,
                available,
                voters,
                needed,
            } => {
                let count = if available == voters {
                    t!(
                        "status-all-available",
                        count = voters,
                        voters = word(voters)
                    )
                } else {
                    t!(
                        "status-available",
                        count = available,
                        available = word(available),
                        voters = word(voters),
                        leader
                    )
                };
                count + " " + &t!("status-commit-needs", needed = word(needed))
            }
            Claim::Running {
                running,
                voters,
                needed,
            } => {
                let count = if running == voters {
                    t!("status-all-running", count = voters, voters = word(voters))
                } else {
                    t!(
                        "status-running",
                        count = running,
                        running = word(running),
                        voters = word(voters)
                    )
                };
                count + " " + &t!("status-election-needs", needed = word(needed))
            }
            Claim::NoMajoritySide(needed) => t!("status-no-majority-side", needed = word(needed)),
            // "A quorum of five servers" would read as if all five were needed.
            Claim::Joint(old, new) => t!("status-joint", old = servers(old), new = servers(new)),
            Claim::ChangeUncommitted(leader, index) => {
                t!("status-change-uncommitted", leader, index)
            }
            Claim::Learners(ids) => about_servers!(ids, "status-learners"),
        })
    }
}
