//! The statements that a cluster's status consists of, and their localized text.

use raftworks_sim::analysis::diagnosis::{LinkFault, Problem};
use raftworks_sim::{ClientId, Index, Invocation, Quorums, Rule, ServerId, Time};

use super::problems::{self, Route};
use super::request::describe_request;
use crate::describe::{capitalize, number_word, rule_text, servers_or_count};
use crate::{about_servers, i18n, t};

/// A statement about a cluster at one moment.
///
/// Predictions assume that no further action is taken. *Soon* means within ten election timeouts.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Claim {
    /// The cluster has this problem.
    Problem(Problem),
    /// This many of the voters are down.
    VotersDown {
        /// The number of voters that are down.
        down: usize,
        /// The number of voters.
        voters: usize,
    },
    /// This rule is disabled on at least one server.
    RuleDisabled(Rule),
    /// Every server is down, whether or not it is a member.
    AllDown,
    /// Exactly these links between members have the fault.
    Links(LinkFault, Route),
    /// All links between each of these servers and the other members are cut, and no others.
    Isolated(Vec<ServerId>),
    /// The links between these groups of members are cut, and no others.
    Partitioned(Vec<Vec<ServerId>>),

    /// This server is the leader, no member has a fault, and a new write completes soon.
    Healthy(ServerId),
    /// This server is the leader and the only voter.
    SingleVoter(ServerId),
    /// This server is the leader, and a new write completes soon.
    WritesContinue(ServerId),
    /// This server is the leader.
    Leads(ServerId),
    /// This leader is connected to enough running voters to commit, and to elect a leader.
    QuorumRemains(ServerId),
    /// This leader is transferring leadership to the second server, and refuses writes meanwhile.
    Transferring(ServerId, ServerId),
    /// No running server considers itself leader.
    NoLeader,
    /// This server, which every running member still regards as the leader, has stopped.
    LeaderFailureUnnoticed(ServerId),
    /// These servers consider themselves leaders, but cannot commit a new write.
    StaleLeaders(Vec<ServerId>),
    /// The first server considers itself leader, but the second uses a forced configuration that
    /// locks it out.
    LockedOutLeader(ServerId, ServerId),
    /// A leader is connected to fewer working voters than it needs.
    LeaderLacksQuorum {
        /// The leader.
        leader: ServerId,
        /// The size of a commit quorum.
        needed: usize,
        /// The number of voters.
        voters: usize,
        /// The number of working voters that it is connected to, including itself.
        available: usize,
    },
    /// These servers still follow the leader.
    StillFollow(Vec<ServerId>),
    /// This leader steps down soon because of `CheckQuorum`.
    WillStepDown(ServerId),

    /// An election is in progress, or starts soon.
    ElectionFollows,
    /// These servers are candidates in the same term.
    Rivals(Vec<ServerId>),
    /// These servers would be connected to enough voters, but their logs are behind (§5.4.1).
    LogsBehind(Vec<ServerId>),
    /// These servers do not hear from the leader reliably, or are in a later term.
    MayDisrupt(Vec<ServerId>),

    /// No leader is completing writes at this moment.
    WritesInterrupted,
    /// As [`Claim::WritesInterrupted`], and there is no quick end in sight.
    WritesStalled,
    /// The cluster is not [stable](raftworks_sim::analysis::diagnosis::is_stable), or a trial write
    /// did not complete.
    WritesMayStall,
    /// A new write commits, but its client gets no response soon.
    WritesUnanswered,
    /// A new write does not commit.
    CannotCommit,
    /// There is no running leader, and none is elected.
    CannotElect,
    /// The commit index has not advanced for this many microseconds, to one significant digit or to
    /// the second.
    NothingCommittedFor(u64),
    /// Repairing all known problems does not end the stall.
    CauseUnknown,

    /// The quorum sizes, for this many voters.
    Quorums(Quorums, usize),
    /// An election takes this many votes, out of this many voters.
    VotesNeeded(usize, usize),
    /// The cluster is in joint consensus.
    Joint,
    /// Decisions need a quorum of both these old voters and these new ones.
    JointQuorums(Vec<ServerId>, Vec<ServerId>),
    /// Writes resume after this many further voters fail, whichever they are, but not always after
    /// one more.
    Tolerates(usize),
    /// No leader is elected if the current one crashes.
    NoSuccessor,
    /// These servers are learners.
    Learners(Vec<ServerId>),
    /// These servers are witnesses.
    Witnesses(Vec<ServerId>),
    /// The property with this name has been violated.
    Violated(&'static str),

    /// This client has had no response to this request, which it first sent at this time.
    Waiting(ClientId, Invocation, Time),
    /// The state of this client's oldest pending request.
    Request(ClientId, RequestState),
    /// The user's client resends its request at this time, unless it gets a response first.
    RetriesAt(Time),
}

/// The reason why a request has no response yet.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum RequestState {
    /// The leader has appended the request at this index, and has not committed it.
    Uncommitted(ServerId, Index),
    /// The server has committed this index, but has not applied it.
    Unapplied(ServerId, Index),
    /// The server appended the request, but is not the current leader.
    AtFormerLeader(ServerId),
    /// The server is holding the read.
    ReadHeld(ServerId),
    /// A request or a response of the client is in flight.
    InFlight,
    /// The request went to this server, which is down or paused.
    AtStoppedServer(ServerId),
    /// The request is a lease read, and the leader has leases disabled.
    LeasesDisabled,
    /// The last attempt was refused or lost.
    NoResult,
}

impl Claim {
    /// Returns the claim as one or two sentences in the current language.
    pub fn text(&self) -> String {
        let word = |count: &usize| number_word(*count);
        capitalize(&match self {
            Claim::Problem(problem) => problems::problem_text(problem),
            Claim::VotersDown { down, voters } if down == voters => {
                t!("status-all-voters-down").to_owned()
            }
            Claim::VotersDown { down, voters } => {
                t!(
                    "status-voters-down",
                    down = word(down),
                    voters = word(voters)
                )
            }
            Claim::RuleDisabled(rule) => {
                t!("status-disabled-rule", rule = rule_text(*rule).sentence)
            }
            Claim::AllDown => t!("status-all-down").to_owned(),
            Claim::Links(fault, route) => problems::links_text(*fault, route),
            Claim::Isolated(ids) => about_servers!(ids, "status-isolated"),
            Claim::Partitioned(groups) => match &groups[..] {
                [smaller, _] => about_servers!(smaller, "status-partitioned"),
                _ => t!("status-partitions", groups = number_word(groups.len())),
            },
            Claim::Healthy(leader) => t!("status-healthy", leader),
            Claim::SingleVoter(leader) => t!("status-single-voter", leader),
            Claim::WritesContinue(leader) => t!("status-writes-continue", leader),
            Claim::Leads(leader) => t!("status-leads", leader),
            Claim::QuorumRemains(_) => t!("status-quorum-remains").to_owned(),
            Claim::Transferring(leader, target) => t!("status-transferring", leader, target),
            Claim::NoLeader => t!("status-no-leader").to_owned(),
            Claim::LeaderFailureUnnoticed(leader) => t!("status-unnoticed", leader),
            Claim::StaleLeaders(ids) => about_servers!(ids, "status-stale-leader"),
            Claim::LockedOutLeader(leader, server) => {
                t!("status-locked-out-leader", leader, server)
            }
            Claim::LeaderLacksQuorum {
                leader,
                needed,
                voters,
                available,
            } => {
                let (needed, voters) = (word(needed), word(voters));
                let (count, available) = (*available, word(available));
                t!(
                    "status-leader-lacks-quorum",
                    leader,
                    needed,
                    voters,
                    count,
                    available
                )
            }
            Claim::StillFollow(ids) => about_servers!(ids, "status-still-follow"),
            Claim::WillStepDown(_) => t!("status-steps-down").to_owned(),
            Claim::ElectionFollows => t!("status-election-follows").to_owned(),
            Claim::Rivals(ids) => t!("status-rivals", servers = servers_or_count(ids)),
            Claim::LogsBehind(ids) => about_servers!(ids, "status-logs-behind"),
            Claim::MayDisrupt(ids) => t!("status-may-disrupt", servers = servers_or_count(ids)),
            Claim::WritesInterrupted => t!("status-writes-interrupted").to_owned(),
            Claim::WritesStalled => t!("status-writes-stalled").to_owned(),
            Claim::WritesMayStall => t!("status-writes-may-stall").to_owned(),
            Claim::WritesUnanswered => t!("status-writes-unanswered").to_owned(),
            Claim::CannotCommit => t!("status-cannot-commit").to_owned(),
            Claim::CannotElect => t!("status-cannot-elect").to_owned(),
            Claim::NothingCommittedFor(us) => {
                let duration = match us {
                    1_000_000.. => format!("{} s", us / 1_000_000),
                    _ => i18n::duration(*us),
                };
                t!("status-nothing-committed-for", duration)
            }
            Claim::CauseUnknown => t!("status-cause-unknown").to_owned(),
            Claim::Quorums(quorums, voters) => {
                let (commit, total) = (word(&quorums.commit), word(voters));
                if *quorums == Quorums::majority(*voters) {
                    t!("status-commit-quorum", commit, total)
                } else {
                    t!(
                        "status-quorums",
                        commit,
                        total,
                        elect = word(&quorums.election)
                    )
                }
            }
            Claim::VotesNeeded(needed, voters) => {
                t!(
                    "status-votes-needed",
                    needed = word(needed),
                    total = word(voters)
                )
            }
            Claim::Joint => t!("status-joint").to_owned(),
            Claim::JointQuorums(old, new) => {
                let (old, new) = (servers_or_count(old), servers_or_count(new));
                t!("status-joint-quorums", old, new)
            }
            Claim::Tolerates(count) => t!("status-tolerates", count, failures = word(count)),
            Claim::NoSuccessor => t!("status-no-successor").to_owned(),
            Claim::Learners(ids) => about_servers!(ids, "status-learners"),
            Claim::Witnesses(ids) => about_servers!(ids, "status-witnesses"),
            Claim::Violated(property) => t!("counterexample-is-violated", property) + ".",
            Claim::Waiting(client, request, since) => {
                let (request, since) = (describe_request(request), i18n::time(since.0));
                match *client {
                    ClientId::USER => t!("status-your-request-waits", request, since),
                    ClientId(client) => t!("status-client-waits", client, since),
                }
            }
            Claim::Request(_, state) => state.text(),
            Claim::RetriesAt(at) => t!("status-retries-at", time = i18n::time(at.0)),
        })
    }
}

impl RequestState {
    fn text(self) -> String {
        match self {
            RequestState::Uncommitted(server, index) => t!("status-uncommitted", server, index),
            RequestState::Unapplied(server, index) => t!("status-unapplied", server, index),
            RequestState::AtFormerLeader(server) => t!("status-at-former-leader", server),
            RequestState::ReadHeld(server) => t!("status-read-held", server),
            RequestState::InFlight => t!("status-in-flight").to_owned(),
            RequestState::AtStoppedServer(server) => t!("status-at-stopped-server", server),
            RequestState::LeasesDisabled => t!("status-leases-disabled").to_owned(),
            RequestState::NoResult => t!("status-no-result").to_owned(),
        }
    }
}
