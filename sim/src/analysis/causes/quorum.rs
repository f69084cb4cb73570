//! Explains a missing quorum: which servers do not count toward it, why, and which repairs would
//! restore it.

use raftworks_core::{CommitStatus, Index, Mode, ServerId};

use super::{
    CausalFact, CausalQuery, ExplanationStep, Obstacle, QuorumPurpose, commit_status, event_step,
    explain, lane_of, last_action, last_before, step,
};
use crate::analysis::diagnosis::{Diagnosis, Outlook};
use crate::check::availability::{Contribution, QuorumAnalysis};
use crate::net::message::Address;
use crate::node::host::Host;
use crate::replay::event_index::{EventFlags, EventTag};
use crate::replay::run::Run;
use crate::world::World;

/// Explains why the entry at `index` is or is not committed.
pub(super) fn explain_entry(run: &Run, index: Index) -> Vec<ExplanationStep> {
    if index <= super::committed(run) {
        return explain_committed(run, index);
    }
    let Some(leader) = run.world().leader() else {
        return explain_no_progress(run);
    };
    match commit_status(run, leader, index) {
        Some(CommitStatus::NoQuorum { have, missing }) => {
            let needed = commit_quorum_size(run, leader);
            explain_missing_quorum(
                run,
                leader,
                QuorumPurpose::Commit(index),
                (have, missing),
                needed,
            )
        }
        Some(CommitStatus::OldTerm {
            term,
            waits_for,
            missing,
        }) => {
            let fact = CausalFact::OldTerm {
                index,
                term,
                waits_for,
            };
            let mut steps = vec![step(None, fact)];
            for server in missing {
                steps.push(obstacle(run, leader, server));
            }
            steps
        }
        _ => vec![step(None, CausalFact::NoSuchEntry { index })],
    }
}

/// Returns the commit quorum size. During joint consensus, this is the size for the new
/// configuration.
fn commit_quorum_size(run: &Run, leader: ServerId) -> usize {
    let host = run.world().host(leader);
    let members = host.and_then(|host| host.node().configuration().members());
    members.map_or(0, |members| members.quorums().commit)
}

/// Returns the event that committed the entry at `index`, followed by its causes. Commit indexes
/// only increase over a run, so a binary search finds it.
fn explain_committed(run: &Run, index: Index) -> Vec<ExplanationStep> {
    let commits = run
        .event_index()
        .map(|event_index| event_index.metrics().commits());
    let commit = commits.and_then(|commits| {
        let position = commits.partition_point(|commit| commit.index < index);
        commits.get(position)
    });
    let number = commit.map(|commit| commit.number);
    let number = number.filter(|&number| number < run.moment());
    let mut steps = vec![step(number, CausalFact::Committed { index })];
    if let Some(number) = number {
        steps.extend(explain(run, CausalQuery::Event(number)));
    }
    steps
}

/// Explains why candidate `id` has not won its election.
pub(super) fn explain_not_elected(run: &Run, id: ServerId) -> Vec<ExplanationStep> {
    let Some(node) = run.world().host(id).map(Host::node) else {
        return Vec::new();
    };
    let voters = node.configuration().voters();
    let granted: Vec<ServerId> = node
        .votes()
        .filter(|(_, yes)| *yes)
        .map(|(id, _)| id)
        .collect();
    let needed = node
        .configuration()
        .votes_needed(|voter| granted.contains(&voter));
    let missing: Vec<ServerId> = voters
        .iter()
        .copied()
        .filter(|v| !granted.contains(v))
        .collect();
    let quorum = CausalFact::Quorum {
        need: QuorumPurpose::Elect(id),
        have: granted,
        missing: missing.clone(),
        needed,
    };
    let started = super::last_flagged(run, id, EventFlags::ELECTION);
    let mut steps = vec![step(started, quorum)];
    for voter in missing {
        let refused = last_before(run, run.moment(), |summary| {
            summary.flags.intersects(EventFlags::REFUSED)
                && summary.lane() == Some(lane_of(voter))
                && summary.sender_lane() == Some(lane_of(id))
        });
        let refused = refused.filter(|&refused| started.is_some_and(|started| refused > started));
        match refused.and_then(|number| event_step(run, number)) {
            Some(refusal) => steps.push(refusal),
            None => steps.push(obstacle(run, id, voter)),
        }
    }
    steps
}

/// Explains why the cluster is not making progress and which repairs would help.
pub(super) fn explain_no_progress(run: &Run) -> Vec<ExplanationStep> {
    let world = run.world();
    let analysis = QuorumAnalysis::new(world);
    let diagnosis = Diagnosis::new(world);
    match diagnosis.outlook {
        Outlook::Serving(leader) | Outlook::Unsteady(leader) => {
            return vec![step(None, CausalFact::Available { leader })];
        }
        // A quorum exists, so counting servers would explain nothing.
        Outlook::Stalled if diagnosis.causes.is_empty() => {
            return vec![step(None, CausalFact::UnexplainedStall)];
        }
        Outlook::Stalled => {
            let causes = diagnosis.causes.into_iter();
            return causes.map(|it| step(None, CausalFact::Cause(it))).collect();
        }
        Outlook::Recovering | Outlook::Blocked => {}
    }
    let mut steps = match world.leader().and_then(|id| world.host(id)) {
        Some(leader) if leader.is_paused() => vec![obstacle(run, leader.id(), leader.id())],
        Some(leader) => return explain_blocked_leader(run, analysis, leader.id()),
        None => vec![step(None, CausalFact::NoLeader)],
    };
    let winners = world.hosts().iter();
    let winners = winners.filter(|host| analysis.could_win(host.id()));
    let next = winners
        .filter_map(|host| Some((host.deadline()?, host.id())))
        .min();
    if let Some((at, server)) = next {
        steps.push(step(None, CausalFact::ElectionPending { server, at }));
        return steps;
    }
    steps.push(step(None, CausalFact::NoElectableServer));
    let best = analysis.closest_to_quorum().and_then(|id| world.host(id));
    let Some(best) = best else {
        return steps;
    };
    let id = best.id();
    if !best.node().may_campaign() && best.node().configuration().is_voter(id) {
        steps.push(step(None, CausalFact::MayNotLead(id)));
        if !world.hosts().iter().any(|host| {
            analysis
                .obstacle(id, host.id(), Contribution::Vote)
                .is_some()
        }) {
            return steps;
        }
    }
    let configuration = best.node().configuration();
    let can_vote = |&voter: &ServerId| analysis.obstacle(id, voter, Contribution::Vote).is_none();
    let voters = configuration.voters().iter().copied();
    let (have, missing): (Vec<ServerId>, Vec<ServerId>) = voters.partition(can_vote);
    let needed = configuration
        .members()
        .map_or(0, |members| members.quorums().election);
    let refusals = have.clone().into_iter();
    let refusals = refusals.filter(|&voter| analysis.would_refuse_vote(voter, id));
    let refusals: Vec<ExplanationStep> = refusals
        .map(|voter| {
            let candidate = id;
            step(None, CausalFact::LogBehind { candidate, voter })
        })
        .collect();
    steps.extend(explain_missing_quorum(
        run,
        id,
        QuorumPurpose::Elect(id),
        (have, missing),
        needed,
    ));
    steps.extend(refusals);
    steps
}

/// Explains why `leader` cannot commit.
fn explain_blocked_leader(
    run: &Run,
    analysis: QuorumAnalysis<'_>,
    leader: ServerId,
) -> Vec<ExplanationStep> {
    let Some(host) = run.world().host(leader) else {
        return Vec::new();
    };
    let can_store = |id| analysis.obstacle(leader, id, Contribution::Store).is_none();
    let configuration = host.node().configuration();
    let missing = configuration.missing(can_store);
    if missing.is_empty() {
        // A quorum is reachable, so the leader has been superseded or is itself blocked.
        if can_store(leader) {
            return vec![step(None, CausalFact::NotAccepting { leader })];
        }
        return vec![obstacle(run, leader, leader)];
    }
    let voters = configuration.voters().iter().copied();
    let have: Vec<ServerId> = voters.filter(|&voter| can_store(voter)).collect();
    let needed = commit_quorum_size(run, leader);
    explain_missing_quorum(
        run,
        leader,
        QuorumPurpose::Lead(leader),
        (have, missing),
        needed,
    )
}

/// Describes an incomplete quorum: its members, the obstacle for each missing server, and a remedy.
fn explain_missing_quorum(
    run: &Run,
    from: ServerId,
    need: QuorumPurpose,
    (have, missing): (Vec<ServerId>, Vec<ServerId>),
    needed: usize,
) -> Vec<ExplanationStep> {
    let shortfall = needed.saturating_sub(have.len()).max(1);
    let quorum = CausalFact::Quorum {
        need,
        have,
        missing: missing.clone(),
        needed,
    };
    let mut steps = vec![step(None, quorum)];
    let mut faulty = Vec::new();
    for server in missing {
        let step = obstacle(run, from, server);
        let is_transient = CausalFact::is_transient(&step.fact);
        steps.push(step);
        if !is_transient {
            faulty.push(server);
        }
    }
    if !faulty.is_empty() {
        steps.push(remedy(faulty, shortfall));
    }
    steps
}

fn remedy(servers: Vec<ServerId>, enough: usize) -> ExplanationStep {
    let enough = enough.min(servers.len());
    step(None, CausalFact::Remedy { servers, enough })
}

impl CausalFact {
    /// Returns whether this is an obstacle that clears without intervention.
    fn is_transient(&self) -> bool {
        let transient = [
            Obstacle::Writing,
            Obstacle::InFlight,
            Obstacle::Probing,
            Obstacle::NoResponse,
        ];
        matches!(self, CausalFact::Missing { obstacle, .. } if transient.contains(obstacle))
    }
}

/// Explains why `server` does not count toward the quorum of `from`.
pub(super) fn obstacle(run: &Run, from: ServerId, server: ServerId) -> ExplanationStep {
    let world = run.world();
    let last = |tag, target| last_action(run, run.moment(), tag, target);
    let persistent = QuorumAnalysis::new(world).obstacle(from, server, Contribution::Store);
    let event = match persistent {
        Some(Obstacle::Down) => last(EventTag::Crash, Some(server)),
        Some(Obstacle::Paused) => last(EventTag::Pause, Some(server)),
        Some(Obstacle::CutTo | Obstacle::CutFrom) => last(EventTag::Cut, None),
        _ => None,
    };
    let transient = || {
        world
            .host(server)
            .map(|host| transient_obstacle(world, from, host))
    };
    let obstacle = persistent
        .or_else(transient)
        .unwrap_or(Obstacle::NoResponse);
    step(event, CausalFact::Missing { server, obstacle })
}

/// Returns the transient reason for a delay between two servers that are running and connected.
fn transient_obstacle(world: &World, from: ServerId, host: &Host) -> Obstacle {
    let leader = world.host(from).map(Host::node);
    let progress = leader.and_then(|leader| leader.follower(host.id()));
    let mode = progress.map(|progress| progress.mode);
    let ends = (Address::Server(from), Address::Server(host.id()));
    let between = |a: Address, b: Address| (a, b) == ends || (b, a) == ends;
    let mut messages = world.in_flight_messages();
    match mode {
        _ if host.disk().pending().next().is_some() => Obstacle::Writing,
        _ if messages.any(|message| between(message.id.from, message.id.to)) => Obstacle::InFlight,
        Some(Mode::Probe) => Obstacle::Probing,
        _ => Obstacle::NoResponse,
    }
}
