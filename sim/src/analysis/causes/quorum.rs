//! Explains a missing quorum: which servers do not count toward it, why, and which repairs would
//! restore it.

use raftworks_core::{CommitStatus, Index, Mode, ServerId};

use super::{
    CausalFact, CausalQuery, ExplanationStep, Obstacle, QuorumPurpose, explain, happened, lane_of,
    last_action, last_before, status, step,
};
use crate::check::availability::{Availability, Contribution, QuorumAnalysis};
use crate::net::message::Address;
use crate::node::host::Host;
use crate::replay::event_index::{EventFlags, EventTag};
use crate::replay::run::Run;
use crate::world::World;

/// Explains why the entry at `index` is or is not committed.
pub(super) fn explain_entry(run: &Run, index: Index) -> Vec<ExplanationStep> {
    if index <= super::committed(run) {
        return committed(run, index);
    }
    let Some(leader) = run.world().leader() else {
        return explain_no_progress(run);
    };
    match status(run, leader, index) {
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
fn committed(run: &Run, index: Index) -> Vec<ExplanationStep> {
    let commits = run.event_index().map(|outline| outline.metrics().commits());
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
    let Some(server) = run.world().host(id).map(Host::node) else {
        return Vec::new();
    };
    let voters = server.configuration().voters();
    let granted: Vec<ServerId> = server
        .votes()
        .filter(|(_, yes)| *yes)
        .map(|(id, _)| id)
        .collect();
    let needed = server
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
    let began = super::last_flagged(run, id, EventFlags::ELECTION);
    let mut steps = vec![step(began, quorum)];
    for voter in missing {
        let refused = last_before(run, run.moment(), |summary| {
            summary.flags.intersects(EventFlags::REFUSED)
                && summary.lane() == Some(lane_of(voter))
                && summary.sender_lane() == Some(lane_of(id))
        });
        let refused = refused.filter(|&refused| began.is_some_and(|began| refused > began));
        match refused.and_then(|number| happened(run, number)) {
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
    if let Availability::Available(leader) = analysis.availability() {
        return vec![step(None, CausalFact::Available { leader })];
    }
    if let Some(leader) = world.leader() {
        return explain_blocked_leader(run, analysis, leader);
    }
    let mut steps = vec![step(None, CausalFact::NoLeader)];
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
    let votes = |&voter: &ServerId| analysis.obstacle(id, voter, Contribution::Vote).is_none();
    let voters = configuration.voters().iter().copied();
    let (have, missing): (Vec<ServerId>, Vec<ServerId>) = voters.partition(votes);
    let needed = configuration
        .members()
        .map_or(0, |members| members.quorums().election);
    let behind = have.clone().into_iter();
    let behind = behind.filter(|&voter| analysis.would_refuse_vote(voter, id));
    let behind: Vec<ExplanationStep> = behind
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
    steps.extend(behind);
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
    let stores = |id| analysis.obstacle(leader, id, Contribution::Store).is_none();
    let configuration = host.node().configuration();
    let missing = configuration.missing(stores);
    if missing.is_empty() {
        // A quorum is reachable, so the leader itself must be blocked.
        return vec![obstacle(run, leader, leader)];
    }
    let voters = configuration.voters().iter().copied();
    let have: Vec<ServerId> = voters.filter(|&voter| stores(voter)).collect();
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
    let mut broken = Vec::new();
    for server in missing {
        let step = obstacle(run, from, server);
        let waits = CausalFact::is_transient(&step.fact);
        steps.push(step);
        if !waits {
            broken.push(server);
        }
    }
    if !broken.is_empty() {
        steps.push(remedy(broken, shortfall));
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
    let done = |what, who| last_action(run, run.moment(), what, who);
    let lasting = QuorumAnalysis::new(world).obstacle(from, server, Contribution::Store);
    let event = match lasting {
        Some(Obstacle::Down) => done(EventTag::Crash, Some(server)),
        Some(Obstacle::Paused) => done(EventTag::Pause, Some(server)),
        Some(Obstacle::CutTo | Obstacle::CutFrom) => done(EventTag::Cut, None),
        _ => None,
    };
    let transient = || {
        world
            .host(server)
            .map(|host| transient_obstacle(world, from, host))
    };
    let obstacle = lasting.or_else(transient).unwrap_or(Obstacle::NoResponse);
    step(event, CausalFact::Missing { server, obstacle })
}

/// Returns the transient reason for a delay between two servers that are running and connected.
fn transient_obstacle(world: &World, from: ServerId, host: &Host) -> Obstacle {
    let leader = world.host(from).map(Host::node);
    let progress = leader.and_then(|leader| leader.follower(host.id()));
    let mode = progress.map(|progress| progress.mode);
    let ends = (Address::Server(from), Address::Server(host.id()));
    let between = |a: Address, b: Address| (a, b) == ends || (b, a) == ends;
    let mut flights = world.in_flight_messages();
    match mode {
        _ if host.disk().pending().next().is_some() => Obstacle::Writing,
        _ if flights.any(|flight| between(flight.id.from, flight.id.to)) => Obstacle::InFlight,
        Some(Mode::Probe) => Obstacle::Probing,
        _ => Obstacle::NoResponse,
    }
}
