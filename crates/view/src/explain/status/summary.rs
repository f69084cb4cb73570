//! Chooses the claims that summarize a cluster's status: who leads, which faults are active, and
//! how the working voters compare with a quorum.

use raftworks_check::downtime::{Downtime, awaits_first_commit};
use raftworks_scenario::ScenarioWorld;
use raftworks_scenario::analysis::faults::{ActiveFault, LinkFault, ServerFault, active_faults};
use raftworks_sim::world::availability::{Contribution, QuorumAnalysis};
use raftworks_sim::{Configuration, Host, Quorums, Role, ServerId, Time};

use super::Claim;
use super::faults::{fault_claim, fault_name};
use crate::explain::counterexample::worst_violation;
use crate::timeline::join_sentences;
use crate::{i18n, t};

/// Number of election timeouts after which an outage is longer than a normal failover.
const LONG_OUTAGE_TIMEOUTS: u64 = 2;

/// Maximum number of claims in a status's reason. A phone has no room for more.
const MAX_REASON_CLAIMS: usize = 2;

/// A plain-language summary of the cluster's status.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ClusterStatus {
    /// One sentence on a violation, or else on who leads.
    pub headline: String,
    /// The missing quorum, or else the active faults, or else the number of working voters. After a
    /// violation, it starts with who leads.
    pub reason: String,
    /// All that can be said about the cluster, including the above.
    pub claims: Vec<Claim>,
}

/// Returns the status of `world`.
pub fn cluster_status(world: &ScenarioWorld) -> ClusterStatus {
    let faults = active_faults(world);
    let cluster = Cluster::new(world, &faults);
    let fault_claims: Vec<Claim> = faults
        .iter()
        .map(|fault| fault_claim(world, fault))
        .collect();
    let arithmetic = cluster
        .no_majority_side()
        .or_else(|| cluster.quorum_arithmetic());

    let leadership = cluster.leadership();
    let mut headline = leadership.text();
    let mut reason = reason_text(&cluster, &fault_claims, arithmetic.as_ref());

    // A cluster that has lost an acknowledged write can look healthy, so a violation comes first.
    let mut claims = Vec::new();
    if let Some(violation) = worst_violation(world) {
        let violated = Claim::Violated(violation.property.name(), violation.time);
        reason = join_sentences(&[&headline, &reason]);
        headline = violated.text();
        claims.push(violated);
    }

    claims.push(leadership);
    claims.extend(fault_claims);
    // `active_faults` lists disabled rules last.
    if let Some(ActiveFault::RulesDisabled(rules)) = faults.last() {
        claims.extend(rules.first().copied().map(Claim::RuleNotEnforced));
    }
    claims.extend(arithmetic);
    claims.extend(cluster.uncommitted_change());
    claims.extend(cluster.other_leaders());
    if cluster.leader.is_none() {
        claims.extend(cluster.unnoticed_failure());
        claims.extend(cluster.rivals());
        claims.extend(cluster.voters_that_may_not_campaign());
    }
    if cluster.has_working_leader() {
        claims.extend(cluster.learners());
    }

    ClusterStatus {
        headline,
        reason,
        claims,
    }
}

fn reason_text(cluster: &Cluster<'_>, faults: &[Claim], arithmetic: Option<&Claim>) -> String {
    if let Some(arithmetic) = arithmetic
        && (faults.is_empty() || is_obstacle(arithmetic))
    {
        return arithmetic.text();
    }

    if faults.len() <= MAX_REASON_CLAIMS {
        let mut other_leaders = cluster.other_leaders();
        other_leaders.retain(|claim| matches!(claim, Claim::OtherLeader(..)));
        let claims = faults.iter().chain(&other_leaders).take(MAX_REASON_CLAIMS);
        return i18n::join(claims.map(Claim::text), " ");
    }

    many_faults_text(cluster, faults)
}

/// States one fault, preferably the leader's, and names the others. `faults` must not be empty.
fn many_faults_text(cluster: &Cluster<'_>, faults: &[Claim]) -> String {
    let strikes_leader = |fault: &&Claim| match (fault, cluster.leader) {
        (Claim::Servers(_, servers), Some(leader)) => servers.contains(&leader.id()),
        _ => false,
    };
    let stated = faults.iter().find(strikes_leader).unwrap_or(&faults[0]);
    let others = faults.iter().filter(|fault| *fault != stated);
    t!(
        "status-many-faults",
        fault = stated.text(),
        others = i18n::join(others.filter_map(fault_name), ", ")
    )
}

/// Returns the claims of the status that say that a quorum is missing, or that a leadership
/// transfer blocks writes.
pub(crate) fn obstacles(world: &ScenarioWorld, faults: &[ActiveFault]) -> Vec<Claim> {
    let cluster = Cluster::new(world, faults);
    // A leader that can reach a voter in a later term is about to be deposed. It may lack a quorum
    // although there is no fault to blame.
    if cluster.leader_reaches_later_term() {
        return Vec::new();
    }

    let mut claims = vec![cluster.leadership()];
    claims.extend(cluster.quorum_arithmetic());
    claims.retain(is_obstacle);
    claims
}

fn is_obstacle(claim: &Claim) -> bool {
    match claim {
        Claim::LeadsWithoutQuorum(_) | Claim::Transferring(..) | Claim::NoMajoritySide(_) => true,
        Claim::Available {
            available, needed, ..
        } => available < needed,
        Claim::Running {
            running, needed, ..
        } => running < needed,
        _ => false,
    }
}

struct Cluster<'a> {
    world: &'a ScenarioWorld,
    faults: &'a [ActiveFault],
    analysis: QuorumAnalysis<'a>,
    /// The [acting leader](QuorumAnalysis::acting_leader), which the status names.
    leader: Option<&'a Host>,
    /// The configuration of `leader` or, without one, of the [authority](QuorumAnalysis::authority).
    configuration: &'a Configuration,
}

impl<'a> Cluster<'a> {
    fn new(world: &'a ScenarioWorld, faults: &'a [ActiveFault]) -> Cluster<'a> {
        let analysis = QuorumAnalysis::new(world);
        let leader = analysis.acting_leader();
        let authority = leader.unwrap_or_else(|| analysis.authority());
        Cluster {
            world,
            faults,
            analysis,
            leader,
            configuration: authority.node().configuration(),
        }
    }

    /// Returns whether there is a leader, and no outage is in progress.
    fn has_working_leader(&self) -> bool {
        self.leader.is_some() && self.outage_start().is_none()
    }

    fn outage_start(&self) -> Option<Time> {
        self.world.downtime().and_then(Downtime::outage_start)
    }

    fn is_in_long_outage(&self) -> bool {
        let normal_us = LONG_OUTAGE_TIMEOUTS * self.world.settings().election_timeout.max_us;
        self.outage_start()
            .is_some_and(|start| self.world.now() > start.after_us(normal_us))
    }

    /// Returns whether the leader is connected to a working voter in a later term.
    fn leader_reaches_later_term(&self) -> bool {
        let Some(leader) = self.leader else {
            return false;
        };
        running_hosts(self.world).any(|host| {
            host.node().term() > leader.node().term()
                && self.configuration.is_voter(host.id())
                && self
                    .analysis
                    .can_contribute(leader.id(), host.id(), Contribution::Store)
        })
    }

    /// States who leads, and what keeps that leader from [working](raftworks_check::downtime).
    fn leadership(&self) -> Claim {
        let Some(leader) = self.leader else {
            if self.world.hosts().iter().any(Host::is_leader) {
                return Claim::NoRunningLeader;
            }
            return Claim::NoLeader;
        };
        if let Some(target) = leader.node().transfer_target() {
            return Claim::Transferring(leader.id(), target);
        }

        let is_single_voter = self.voters() == [leader.id()];
        if !is_single_voter && !self.analysis.has_quorum(leader) {
            return Claim::LeadsWithoutQuorum(leader.id());
        }
        if !leader.accepts_writes() {
            return Claim::CannotStoreWrites(leader.id());
        }
        // Every new leader waits for a round trip, which is not worth a headline.
        if awaits_first_commit(leader) && self.is_in_long_outage() {
            return Claim::AwaitsFirstCommit(leader.id());
        }

        if is_single_voter {
            Claim::SingleVoter(leader.id())
        } else {
            Claim::Leads(leader.id())
        }
    }

    /// Compares the number of working voters with the quorum that the cluster needs next.
    fn quorum_arithmetic(&self) -> Option<Claim> {
        // With a rule disabled, a server may do without a quorum.
        if !self.world.settings().options.rules.never_disabled() {
            return None;
        }

        let members = self.configuration.members()?;
        let voters = members.voters();
        if let Some(old) = self.configuration.outgoing() {
            return Some(Claim::Joint(old.voters().to_vec(), voters.to_vec()));
        }
        if voters.len() == 1 {
            return None;
        }

        match self.leader {
            Some(leader) => self.available_voters(leader, voters, members.quorums().commit),
            None => self.running_voters(voters, members.quorums().election),
        }
    }

    /// States that a majority is running, but that a partition divides it.
    fn no_majority_side(&self) -> Option<Claim> {
        // In these cases, a majority is not what the cluster needs.
        let members = self.configuration.members()?;
        let majority = Quorums::majority(members.voters().len());
        if members.quorums() != majority
            || self.configuration.is_joint()
            || !self.world.settings().options.rules.never_disabled()
        {
            return None;
        }

        let has_majority = |servers: &[ServerId]| {
            let counts = |id: &ServerId| servers.contains(id) && members.voters().contains(id);
            running_hosts(self.world)
                .map(Host::id)
                .filter(counts)
                .count()
                >= majority.election
        };
        let is_divided = has_majority(members.voters())
            && !self.world.sides().iter().any(|side| has_majority(side));
        is_divided.then_some(Claim::NoMajoritySide(majority.election))
    }

    fn running_voters(&self, voters: &[ServerId], needed: usize) -> Option<Claim> {
        let running = voters
            .iter()
            .filter(|&&id| self.world.host(id).is_some_and(Host::is_running))
            .count();

        // Across a partition, or if no server could get those votes, the count would suggest a
        // quorum that may not exist.
        let has_winner = self
            .world
            .hosts()
            .iter()
            .any(|host| self.analysis.can_win(host));
        if running >= needed && (self.world.sides().len() > 1 || !has_winner) {
            return None;
        }
        Some(Claim::Running {
            running,
            voters: voters.len(),
            needed,
        })
    }

    /// Counts the voters that are available to `leader`, unless the count would mislead.
    fn available_voters(&self, leader: &Host, voters: &[ServerId], needed: usize) -> Option<Claim> {
        if !self.faults.iter().all(is_all_or_nothing) {
            return None;
        }
        let available = voters
            .iter()
            .filter(|&&id| self.analysis.is_available(leader, id))
            .count();

        // A quorum of followers does not help a leader whose own disk takes no entries.
        if available >= needed && !self.analysis.is_available(leader, leader.id()) {
            return None;
        }
        Some(Claim::Available {
            leader: leader.id(),
            available,
            voters: voters.len(),
            needed,
        })
    }

    fn uncommitted_change(&self) -> Option<Claim> {
        let leader = self.leader?;
        let node = leader.node();
        let index = node.configuration_index();

        // A configuration from an earlier term may have been committed by another leader.
        let is_own = node.log().term_at(index) == Some(node.term());
        (is_own && index > node.commit_index())
            .then_some(Claim::ChangeUncommitted(leader.id(), index))
    }

    /// Names the running leaders other than `self.leader`, and any leader that a forced
    /// reconfiguration has left behind.
    fn other_leaders(&self) -> Vec<Claim> {
        let mut claims = Vec::new();
        for host in running_hosts(self.world).filter(|host| host.is_leader()) {
            let id = host.id();
            let locks_out = |other: &&Host| {
                other
                    .node()
                    .configuration()
                    .locked_out()
                    .any(|excluded| excluded == id)
            };
            if let Some(other) = running_hosts(self.world).find(locks_out) {
                claims.push(Claim::LockedOutLeader(id, other.id()));
            } else if self.leader.is_some_and(|leader| leader.id() != id) {
                claims.push(Claim::OtherLeader(id, host.node().term()));
            }
        }
        claims
    }

    /// Names a leader that has stopped, if every running member still follows it.
    fn unnoticed_failure(&self) -> Option<Claim> {
        let mut believed = running_hosts(self.world)
            .filter(|host| self.configuration.contains(host.id()))
            .map(|host| host.node().leader());
        let leader = believed.next()??;
        if self.world.host(leader)?.is_running() || believed.any(|other| other != Some(leader)) {
            return None;
        }
        Some(Claim::LeaderFailureUnnoticed(leader))
    }

    fn rivals(&self) -> Option<Claim> {
        let term = running_hosts(self.world)
            .map(|host| host.node().term())
            .max()?;
        let rivals: Vec<ServerId> = running_hosts(self.world)
            .filter(|host| host.node().role() == Role::Candidate && host.node().term() == term)
            .map(Host::id)
            .collect();
        if rivals.len() < 2 {
            return None;
        }
        Some(Claim::Rivals(rivals, term))
    }

    fn voters_that_may_not_campaign(&self) -> Option<Claim> {
        let ids: Vec<ServerId> = running_hosts(self.world)
            .filter(|host| self.configuration.is_voter(host.id()))
            .filter(|host| !host.node().config().campaigns)
            .map(Host::id)
            .collect();
        if ids.is_empty() {
            return None;
        }
        Some(Claim::MayNotCampaign(ids))
    }

    fn learners(&self) -> Option<Claim> {
        let mut learners = self.configuration.members()?.learners().to_vec();
        // During joint consensus, a new learner may still vote in the old configuration.
        learners.retain(|&id| !self.configuration.is_voter(id));
        if learners.is_empty() {
            return None;
        }
        Some(Claim::Learners(learners))
    }

    /// Returns the voters, including those of both configurations during joint consensus.
    fn voters(&self) -> Vec<ServerId> {
        let mut voters = self.configuration.all();
        voters.retain(|&id| self.configuration.is_voter(id));
        voters
    }
}

fn running_hosts(world: &ScenarioWorld) -> impl Iterator<Item = &Host> {
    world.hosts().iter().filter(|host| host.is_running())
}

/// Returns whether `fault` takes a server away entirely. A server behind a lossy link or with a
/// slow disk is neither available nor unavailable, so counting it either way would mislead.
fn is_all_or_nothing(fault: &ActiveFault) -> bool {
    matches!(
        fault,
        ActiveFault::Servers(
            ServerFault::Down
                | ServerFault::Paused
                | ServerFault::DiskStuck
                | ServerFault::DiskFull
                | ServerFault::Regressed
                | ServerFault::Removed,
            _
        ) | ActiveFault::Links(LinkFault::Cut | LinkFault::Clogged | LinkFault::Dropping, _)
    )
}
