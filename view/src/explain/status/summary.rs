//! Chooses the claims that summarize a cluster's status, such as who leads or why writes stall.

use raftworks_sim::analysis::diagnosis::{
    Diagnosis, LinkFault, Outlook, Problem, ServerFault, disruptors, is_uniform,
};
use raftworks_sim::check::availability::{Availability, Contribution, QuorumAnalysis};
use raftworks_sim::check::downtime::Downtime;
use raftworks_sim::{
    Action, ClientId, Configuration, DiskState, Host, Leave, MemberChange, Members, Role, ServerId,
    World,
};

use super::request::waiting_claim;
use super::{Claim, problem_claims};

/// Maximum number of faults to mention if they do not cause a stall.
const MAX_FAULTS: usize = 3;

/// Number of election timeouts without a commit after which the status says so.
const SILENCE_TIMEOUTS: u64 = 2;

/// The claims of a status, in the order in which they are shown.
pub(super) struct Summary {
    pub(super) headline: Vec<Claim>,
    pub(super) details: Vec<Claim>,
}

impl Summary {
    /// Opens with the first of `facts` and its `consequence`, and continues with the other facts.
    fn new(mut facts: Vec<Claim>, consequence: Option<Claim>) -> Summary {
        let details = facts.split_off(facts.len().min(1));
        facts.extend(consequence);
        Summary {
            headline: facts,
            details,
        }
    }
}

pub(super) fn summarize(world: &World, diagnosis: &Diagnosis) -> Summary {
    let analysis = QuorumAnalysis::new(world);
    let cluster = Cluster {
        world,
        diagnosis,
        analysis,
        authority: analysis.authority(),
    };
    let mut summary = match diagnosis.outlook {
        Outlook::Serving(_) | Outlook::Unsteady(_) => cluster.serving(),
        Outlook::Recovering => cluster.recovering(),
        Outlook::Stalled | Outlook::Blocked => cluster.stalled(),
    };
    if let Some(claim) = cluster.locked_out_leader(&summary.details) {
        summary.details.insert(0, claim);
    }
    if let Some(violation) = world.violations().first() {
        summary
            .details
            .insert(0, Claim::Violated(violation.property.name()));
    }
    summary
}

/// Returns the action that ends joint consensus, if `leader` is waiting for it.
pub(super) fn leave_joint_consensus(world: &World, leader: ServerId) -> Option<Action> {
    let node = world.host(leader)?.node();
    let configuration = node.configuration();
    let waits = configuration.is_joint() && configuration.leave() == Leave::OnRequest;
    let has_committed = node.log().term_at(node.commit_index()) == Some(node.term());
    let is_ready = has_committed && node.configuration_index() <= node.commit_index();
    (waits && is_ready).then_some(Action::Change {
        change: MemberChange::Leave,
        by: Some(leader.into()),
    })
}

struct Cluster<'a> {
    world: &'a World,
    diagnosis: &'a Diagnosis,
    analysis: QuorumAnalysis<'a>,
    /// The server whose configuration the claims refer to. It is the leader, if one can commit.
    authority: &'a Host,
}

impl<'a> Cluster<'a> {
    /// Describes a cluster whose leader has a quorum.
    fn serving(&self) -> Summary {
        let leader = self.authority.id();
        let is_certain = matches!(self.diagnosis.outlook, Outlook::Serving(_));
        let faults = self.faults();
        let mut summary = if !faults.is_empty() {
            let available = self.available_voters(self.authority);
            let can_elect = self.configuration().is_quorum(|id| available.contains(&id));
            let is_quorum_news = available.len() < self.voters().len() && can_elect;
            if !is_certain {
                Summary::new(faults, Some(Claim::Leads(leader)))
            } else if is_quorum_news {
                let mut summary = Summary::new(faults, Some(Claim::QuorumRemains(leader)));
                summary.details.push(Claim::WritesContinue(leader));
                summary
            } else {
                Summary::new(faults, Some(Claim::WritesContinue(leader)))
            }
        } else if !is_certain {
            Summary::new(vec![Claim::Leads(leader)], None)
        } else if self.configuration().is_joint() {
            Summary::new(vec![Claim::Joint, Claim::WritesContinue(leader)], None)
        } else if self.voters().len() == 1 {
            Summary::new(vec![Claim::SingleVoter(leader)], None)
        } else {
            let mut summary = Summary::new(vec![Claim::Healthy(leader)], None);
            let quorums = self.configuration().members().map(Members::quorums);
            let rule = quorums.map(|quorums| Claim::Quorums(quorums, self.voters().len()));
            summary.details.extend(rule);
            summary
        };
        let details = &mut summary.details;
        details.extend(self.joint_quorums());
        if is_certain {
            details.extend(self.tolerance());
        } else {
            // Without a fault to blame, a warning would only alarm.
            let is_hazard =
                |it: &Problem| it.is_fault() && !matches!(it, Problem::RulesDisabled(_));
            let may_stall = self.diagnosis.problems.iter().any(is_hazard);
            let disruptors = listing(Claim::MayDisrupt, disruptors(self.world, self.authority));
            details.extend(disruptors.or(may_stall.then_some(Claim::WritesMayStall)));
        }
        details.extend(self.stale_leaders());
        if let Some(members) = self.configuration().members() {
            // During joint consensus, a new learner may still vote in the old configuration.
            let mut learners = members.learners().to_vec();
            learners.retain(|&id| !self.configuration().is_voter(id));
            details.extend(listing(Claim::Learners, learners));
            details.extend(listing(Claim::Witnesses, members.witnesses().to_vec()));
        }
        summary
    }

    /// Describes a cluster that is not completing writes, but can recover by itself.
    fn recovering(&self) -> Summary {
        let (authority, mut facts) = (self.authority, self.faults());
        if let Some(target) = authority
            .node()
            .transfer_target()
            .filter(|_| authority.is_running())
        {
            facts.insert(0, Claim::Transferring(authority.id(), target));
            return Summary::new(facts, None);
        }
        // A leader with a faulty disk is replaced only once a write gets stuck on it.
        let has_faulty_disk = |host: &Host| host.disk().state() != DiskState::Healthy;
        // A leader that reaches a quorum may stay in office, even if it did not in the forecast.
        let may_stay = matches!(self.analysis.availability(), Availability::Available(_));
        if !self.diagnosis.forecast.elects || may_stay || self.leaders().any(has_faulty_disk) {
            return Summary::new(facts, Some(self.interruption(Claim::WritesInterrupted)));
        }
        if self.leaders().next().is_none() && facts.is_empty() {
            facts.push(Claim::NoLeader);
        }
        let mut summary = Summary::new(facts, Some(Claim::ElectionFollows));
        let details = &mut summary.details;
        details.extend(self.silence());
        details.extend(self.unnoticed_failure().or_else(|| self.votes_needed()));
        details.extend(self.rivals().or_else(|| self.logs_behind()));
        details.extend(self.stale_leaders());
        summary
    }

    /// Describes a cluster in which a new write does not complete, and the causes.
    fn stalled(&self) -> Summary {
        let Diagnosis {
            outlook,
            forecast,
            causes,
            ..
        } = self.diagnosis;
        let leader = self.leaders().max_by_key(|host| host.node().term());
        let consequence = match (outlook, leader) {
            (Outlook::Blocked, None) => Claim::CannotElect,
            (Outlook::Blocked, Some(_)) => Claim::CannotCommit,
            (_, Some(leader)) if forecast.commits && self.never_responds(leader) => {
                Claim::WritesUnanswered
            }
            _ => self.interruption(Claim::WritesStalled),
        };
        let facts = match &causes[..] {
            [] => self.faults(),
            _ => self.claims_of(causes.iter()),
        };
        let mut summary = Summary::new(facts, Some(consequence));
        let details = &mut summary.details;
        details.extend(self.silence());
        // A missing quorum is a cause, even if no repair brings it back.
        if causes.is_empty() && *outlook != Outlook::Blocked {
            details.push(Claim::CauseUnknown);
        }
        // Repairing the causes would suffice, but these may contribute to the stall.
        let contributes = |problem: &&Problem| match problem {
            _ if causes.is_empty() || causes.contains(problem) => false,
            Problem::Servers(ServerFault::MayNotCampaign, _) => leader.is_none(),
            _ => problem.is_fault(),
        };
        let others = self.diagnosis.problems.iter().filter(contributes);
        details.extend(self.claims_of(others.take(MAX_FAULTS - 1)));
        match leader {
            Some(leader) if leader.node().configuration() == self.configuration() => {
                details.extend(self.missing_quorum(leader));
            }
            Some(_) => details.extend(self.stale_leaders()),
            None if *outlook == Outlook::Blocked => {
                details.extend(self.logs_behind().or_else(|| self.votes_needed()));
            }
            None => {}
        }
        let user = self.world.clients().get(ClientId::USER.0 as usize);
        details.extend(user.and_then(waiting_claim));
        summary
    }

    /// Returns whether `leader` keeps its followers, although its disk keeps it from applying.
    fn never_responds(&self, leader: &Host) -> bool {
        let is_stuck = |it: &Problem| matches!(it, Problem::Servers(ServerFault::DiskStuck, ids) if ids.contains(&leader.id()));
        let is_only_fault = |it: &Problem| is_stuck(it) || !it.is_fault();
        let (problems, forecast) = (&self.diagnosis.problems, self.diagnosis.forecast);
        problems.iter().any(is_stuck)
            && problems.iter().all(is_only_fault)
            && forecast.completed_us.is_none()
            && !forecast.elects
    }

    /// Returns `claim` during an outage, and otherwise a warning that one may come.
    fn interruption(&self, claim: Claim) -> Claim {
        let since = self.world.downtime().and_then(Downtime::unavailable_since);
        since.map_or(Claim::WritesMayStall, |_| claim)
    }

    /// States for how long nothing has been committed, if that is longer than a failover takes.
    fn silence(&self) -> Option<Claim> {
        let downtime = self.world.downtime()?;
        let since = downtime.unavailable_since()?.max(downtime.last_commit());
        let us = self.world.now().0 - since.0;
        // Round, so that the text does not change with every event.
        let unit = 10_u64.pow(us.checked_ilog10()?.min(6));
        let is_long = us > SILENCE_TIMEOUTS * self.world.settings().election_timeout.max_us;
        is_long.then(|| Claim::NothingCommittedFor((us + unit / 2) / unit * unit))
    }

    /// Explains why `leader` cannot commit, and whether it will be replaced.
    fn missing_quorum(&self, leader: &Host) -> Vec<Claim> {
        let configuration = leader.node().configuration();
        let available = self.available_voters(leader);
        let Some(members) = configuration.members().filter(|_| self.voters().len() > 1) else {
            return Vec::new();
        };
        if configuration
            .missing(|id| available.contains(&id))
            .is_empty()
        {
            return Vec::new();
        }
        let mut claims = vec![match configuration.outgoing() {
            Some(old) => Claim::JointQuorums(old.voters().to_vec(), members.voters().to_vec()),
            None => Claim::LeaderLacksQuorum {
                leader: leader.id(),
                needed: members.quorums().commit,
                voters: members.voters().len(),
                available: available.len(),
            },
        }];
        let hears = |id| {
            let is_running = self.world.host(id).is_some_and(Host::is_running);
            is_running && self.analysis.can_reach(id, leader.id())
        };
        if !leader.node().config().check_quorum {
            let follows = |host: &&Host| {
                host.node().leader() == Some(leader.id())
                    && self.analysis.can_reach(leader.id(), host.id())
                    && configuration.is_voter(host.id())
                    && !available.contains(&host.id())
                    && host.id() != leader.id()
            };
            let followers = self.running().filter(follows).map(Host::id).collect();
            claims.extend(listing(Claim::StillFollow, followers));
        } else if leader.clock().is_steady(self.world.now())
            && leader.slow_us() == 0
            && !configuration.missing(hears).is_empty()
        {
            claims.push(Claim::WillStepDown(leader.id()));
        }
        claims
    }

    /// States how many more failures the cluster tolerates, if their number is all that matters.
    fn tolerance(&self) -> Option<Claim> {
        let quorums = self.configuration().members()?.quorums();
        let may_succeed =
            |host: &Host| host.id() != self.authority.id() && host.node().may_campaign();
        if !self.running().any(may_succeed) && self.voters().len() > 1 && self.faults().is_empty() {
            let is_settled = |host: &Host| {
                host.node().configuration_index() == self.authority.node().configuration_index()
                    || host.node().configuration().members().is_none()
            };
            return self.running().all(is_settled).then_some(Claim::NoSuccessor);
        }
        let available = self.available_voters(self.authority);
        let is_out_of_contact = |other: &Host| {
            let is_connected = |&id: &ServerId| {
                self.analysis.can_reach(other.id(), id) || self.analysis.can_reach(id, other.id())
            };
            available.contains(&other.id())
                || !other.node().may_campaign() && !self.configuration().is_voter(other.id())
                // After a forced reconfiguration, it could form a second cluster.
                || !available.iter().any(is_connected) && !self.analysis.could_win(other.id())
        };
        let is_simple = |problem: &Problem| {
            matches!(
                problem,
                Problem::Servers(ServerFault::Down | ServerFault::Paused, _)
                    | Problem::Links(LinkFault::Cut, _)
            )
        };
        let committing = self.leaders().filter(|it| self.analysis.can_commit(it));
        let is_countable = committing.count() == 1
            && self.diagnosis.problems.iter().all(is_simple)
            && self.running().all(is_out_of_contact)
            && is_uniform(self.world, self.authority, &available);
        let needed = quorums.commit.max(quorums.election);
        is_countable.then(|| Claim::Tolerates(available.len().saturating_sub(needed)))
    }

    fn unnoticed_failure(&self) -> Option<Claim> {
        let is_member = |host: &&Host| self.configuration().contains(host.id());
        let mut leaders = self
            .running()
            .filter(is_member)
            .map(|it| it.node().leader());
        let leader = leaders.next()??;
        let has_stopped = !self.world.host(leader)?.is_running();
        (has_stopped && leaders.all(|it| it == Some(leader)))
            .then_some(Claim::LeaderFailureUnnoticed(leader))
    }

    fn votes_needed(&self) -> Option<Claim> {
        let members = self.configuration().members()?;
        let votes = Claim::VotesNeeded(members.quorums().election, members.voters().len());
        self.joint_quorums()
            .or(Some(votes).filter(|_| members.voters().len() > 1))
    }

    fn joint_quorums(&self) -> Option<Claim> {
        let (old, new) = (
            self.configuration().outgoing()?,
            self.configuration().members()?,
        );
        Some(Claim::JointQuorums(
            old.voters().to_vec(),
            new.voters().to_vec(),
        ))
    }

    fn rivals(&self) -> Option<Claim> {
        let term = self.running().map(|host| host.node().term()).max()?;
        let is_rival = |it: &&Host| it.node().role() == Role::Candidate && it.node().term() == term;
        let rivals: Vec<ServerId> = self.running().filter(is_rival).map(Host::id).collect();
        (rivals.len() > 1).then_some(Claim::Rivals(rivals))
    }

    fn logs_behind(&self) -> Option<Claim> {
        let mut voters = self.voters();
        voters.retain(|&id| self.analysis.lacks_entries(id));
        listing(Claim::LogsBehind, voters)
    }

    fn stale_leaders(&self) -> Option<Claim> {
        // With a rule disabled, a leader may commit without a quorum.
        let needs_quorum = self.world.settings().options.rules.never_disabled();
        // With check-disk, a leader with a full disk commits through its followers.
        let lacks_quorum =
            |it: &&Host| it.disk().state() != DiskState::Full && !self.analysis.can_commit(it);
        let stale = self.leaders().filter(|_| needs_quorum).filter(lacks_quorum);
        listing(Claim::StaleLeaders, stale.map(Host::id).collect())
    }

    /// Names a leader that a forced reconfiguration has left behind, unless `claims` already do.
    fn locked_out_leader(&self, claims: &[Claim]) -> Option<Claim> {
        let is_named = |id| {
            let mut claims = claims.iter();
            claims.any(|it| matches!(it, Claim::StaleLeaders(ids) if ids.contains(&id)))
        };
        let mut leaders = self.leaders().map(Host::id).filter(|&id| !is_named(id));
        leaders.find_map(|leader| {
            let excludes = |host: &&Host| {
                let mut locked_out = host.node().configuration().locked_out();
                locked_out.any(|id| id == leader)
            };
            let server = self.running().find(excludes)?;
            Some(Claim::LockedOutLeader(leader, server.id()))
        })
    }

    fn faults(&self) -> Vec<Claim> {
        let faults = self.diagnosis.problems.iter().filter(|it| it.is_fault());
        self.claims_of(faults.take(MAX_FAULTS))
    }

    fn claims_of(&self, problems: impl Iterator<Item = &'a Problem>) -> Vec<Claim> {
        problems
            .flat_map(|it| problem_claims(self.world, it))
            .collect()
    }

    fn configuration(&self) -> &'a Configuration {
        self.authority.node().configuration()
    }

    /// Returns the voters, including those of both configurations during joint consensus.
    fn voters(&self) -> Vec<ServerId> {
        voters_of(self.configuration())
    }

    /// Returns the voters that can store the entries of `leader` and tell it so.
    fn available_voters(&self, leader: &Host) -> Vec<ServerId> {
        let mut voters = voters_of(leader.node().configuration());
        voters.retain(|&id| {
            self.analysis
                .obstacle(leader.id(), id, Contribution::Store)
                .is_none()
        });
        voters
    }

    fn running(&self) -> impl Iterator<Item = &'a Host> + use<'a> {
        self.world.hosts().iter().filter(|host| host.is_running())
    }

    fn leaders(&self) -> impl Iterator<Item = &'a Host> + use<'a> {
        self.running().filter(|host| host.is_leader())
    }
}

fn voters_of(configuration: &Configuration) -> Vec<ServerId> {
    let mut voters = configuration.all();
    voters.retain(|&id| configuration.is_voter(id));
    voters
}

/// Returns the claim about `ids`, unless there are none.
fn listing(claim: fn(Vec<ServerId>) -> Claim, ids: Vec<ServerId>) -> Option<Claim> {
    (!ids.is_empty()).then(|| claim(ids))
}
