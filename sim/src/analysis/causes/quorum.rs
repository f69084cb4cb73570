//! Explains a missing quorum: which servers do not count toward it, why, and which repairs would
//! restore it.

use raftworks_core::{CommitStatus, Index, Mode, ServerId};

use super::{
    Fact, Need, Obstacle, Question, Step, ask, happened, lane_of, last_before, last_done, status,
    step,
};
use crate::check::availability::{Outlook, Service, Standing};
use crate::net::message::Address;
use crate::node::host::Host;
use crate::replay::event_index::{Marks, What};
use crate::replay::run::Run;
use crate::world::World;

/// Explains why the entry at `index` is or is not committed.
pub(super) fn entry(run: &Run, index: Index) -> Vec<Step> {
    if index <= super::committed(run) {
        return committed(run, index);
    }
    let Some(leader) = run.world().leader() else {
        return silence(run);
    };
    match status(run, leader, index) {
        Some(CommitStatus::NoQuorum { have, missing }) => {
            let needed = needed_to_commit(run, leader);
            lacking(run, leader, Need::Commit(index), (have, missing), needed)
        }
        Some(CommitStatus::OldTerm {
            term,
            waits_for,
            missing,
        }) => {
            let fact = Fact::OldTerm {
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
        _ => vec![step(None, Fact::NoSuchEntry { index })],
    }
}

/// Returns the commit quorum size. During joint consensus, this is the size for the new
/// configuration.
fn needed_to_commit(run: &Run, leader: ServerId) -> usize {
    let host = run.world().host(leader);
    let members = host.and_then(|host| host.node().configuration().members());
    members.map_or(0, |members| members.quorums().commit)
}

/// Returns the event that committed the entry at `index`, followed by its causes. Commit indexes
/// only increase over a run, so a binary search finds it.
fn committed(run: &Run, index: Index) -> Vec<Step> {
    let commits = run.outline().map(|outline| outline.pulse().commits());
    let commit = commits.and_then(|commits| {
        let place = commits.partition_point(|commit| commit.index < index);
        commits.get(place)
    });
    let number = commit.map(|commit| commit.number);
    let number = number.filter(|&number| number < run.moment());
    let mut steps = vec![step(number, Fact::Committed { index })];
    if let Some(number) = number {
        steps.extend(ask(run, Question::Event(number)));
    }
    steps
}

/// Explains why candidate `id` has not won its election.
pub(super) fn not_elected(run: &Run, id: ServerId) -> Vec<Step> {
    let Some(server) = run.world().host(id).map(Host::node) else {
        return Vec::new();
    };
    let voters = server.configuration().voters();
    let held: Vec<ServerId> = server
        .votes()
        .filter(|(_, yes)| *yes)
        .map(|(id, _)| id)
        .collect();
    let needed = server
        .configuration()
        .votes_needed(|voter| held.contains(&voter));
    let missing: Vec<ServerId> = voters
        .iter()
        .copied()
        .filter(|v| !held.contains(v))
        .collect();
    let quorum = Fact::Quorum {
        need: Need::Elect(id),
        have: held,
        missing: missing.clone(),
        needed,
    };
    let began = super::last_marked(run, id, Marks::ELECTION);
    let mut steps = vec![step(began, quorum)];
    for voter in missing {
        let refused = last_before(run, run.moment(), |brief| {
            brief.marks.has(Marks::REFUSED)
                && brief.lane() == Some(lane_of(voter))
                && brief.other() == Some(lane_of(id))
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
pub(super) fn silence(run: &Run) -> Vec<Step> {
    let world = run.world();
    let outlook = Outlook::new(world);
    if let Standing::Serves(leader) = outlook.standing() {
        return vec![step(None, Fact::Works { leader })];
    }
    if let Some(leader) = world.leader() {
        return without_quorum(run, outlook, leader);
    }
    let mut steps = vec![step(None, Fact::NoLeader)];
    let winners = world.hosts().iter();
    let winners = winners.filter(|host| outlook.could_win(host.id()));
    let next = winners
        .filter_map(|host| Some((host.deadline()?, host.id())))
        .min();
    if let Some((at, server)) = next {
        steps.push(step(None, Fact::ElectionComes { server, at }));
        return steps;
    }
    steps.push(step(None, Fact::NobodyCanWin));
    let best = outlook.best_placed().and_then(|id| world.host(id));
    let Some(best) = best else {
        return steps;
    };
    let id = best.id();
    if !best.node().may_campaign() && best.node().configuration().is_voter(id) {
        steps.push(step(None, Fact::MayNotLead(id)));
        if !world
            .hosts()
            .iter()
            .any(|host| outlook.obstacle(id, host.id(), Service::Vote).is_some())
        {
            return steps;
        }
    }
    let configuration = best.node().configuration();
    let votes = |&voter: &ServerId| outlook.obstacle(id, voter, Service::Vote).is_none();
    let voters = configuration.voters().iter().copied();
    let (have, missing): (Vec<ServerId>, Vec<ServerId>) = voters.partition(votes);
    let needed = configuration
        .members()
        .map_or(0, |members| members.quorums().election);
    let behind = have.clone().into_iter();
    let behind = behind.filter(|&voter| outlook.refuses(voter, id));
    let behind: Vec<Step> = behind
        .map(|voter| {
            let candidate = id;
            step(None, Fact::LogBehind { candidate, voter })
        })
        .collect();
    steps.extend(lacking(run, id, Need::Elect(id), (have, missing), needed));
    steps.extend(behind);
    steps
}

/// Explains why `leader` cannot commit.
fn without_quorum(run: &Run, outlook: Outlook<'_>, leader: ServerId) -> Vec<Step> {
    let Some(host) = run.world().host(leader) else {
        return Vec::new();
    };
    let stores = |id| outlook.obstacle(leader, id, Service::Store).is_none();
    let configuration = host.node().configuration();
    let missing = configuration.missing(stores);
    if missing.is_empty() {
        // A quorum is reachable, so the leader itself must be blocked.
        return vec![obstacle(run, leader, leader)];
    }
    let voters = configuration.voters().iter().copied();
    let have: Vec<ServerId> = voters.filter(|&voter| stores(voter)).collect();
    let needed = needed_to_commit(run, leader);
    lacking(run, leader, Need::Lead(leader), (have, missing), needed)
}

/// Describes an incomplete quorum: its members, the obstacle for each missing server, and a remedy.
fn lacking(
    run: &Run,
    from: ServerId,
    need: Need,
    (have, missing): (Vec<ServerId>, Vec<ServerId>),
    needed: usize,
) -> Vec<Step> {
    let short = needed.saturating_sub(have.len()).max(1);
    let quorum = Fact::Quorum {
        need,
        have,
        missing: missing.clone(),
        needed,
    };
    let mut steps = vec![step(None, quorum)];
    let mut broken = Vec::new();
    for server in missing {
        let step = obstacle(run, from, server);
        let waits = Fact::is_only_a_matter_of_time(&step.fact);
        steps.push(step);
        if !waits {
            broken.push(server);
        }
    }
    if !broken.is_empty() {
        steps.push(remedy(broken, short));
    }
    steps
}

fn remedy(servers: Vec<ServerId>, enough: usize) -> Step {
    let enough = enough.min(servers.len());
    step(None, Fact::Remedy { servers, enough })
}

impl Fact {
    /// Returns whether this is an obstacle that clears without intervention.
    fn is_only_a_matter_of_time(&self) -> bool {
        let passes = [
            Obstacle::Writing,
            Obstacle::Travelling,
            Obstacle::Probing,
            Obstacle::Silent,
        ];
        matches!(self, Fact::Missing { obstacle, .. } if passes.contains(obstacle))
    }
}

/// Explains why `server` does not count toward the quorum of `from`.
pub(super) fn obstacle(run: &Run, from: ServerId, server: ServerId) -> Step {
    let world = run.world();
    let done = |what, who| last_done(run, run.moment(), what, who);
    let lasting = Outlook::new(world).obstacle(from, server, Service::Store);
    let event = match lasting {
        Some(Obstacle::Down) => done(What::Crash, Some(server)),
        Some(Obstacle::Paused) => done(What::Pause, Some(server)),
        Some(Obstacle::CutTo | Obstacle::CutFrom) => done(What::Cut, None),
        _ => None,
    };
    let under_way = || world.host(server).map(|host| patience(world, from, host));
    let obstacle = lasting.or_else(under_way).unwrap_or(Obstacle::Silent);
    step(event, Fact::Missing { server, obstacle })
}

/// Returns the transient reason for a delay between two servers that are running and connected.
fn patience(world: &World, from: ServerId, host: &Host) -> Obstacle {
    let leader = world.host(from).map(Host::node);
    let progress = leader.and_then(|leader| leader.follower(host.id()));
    let mode = progress.map(|progress| progress.mode);
    let ends = (Address::Server(from), Address::Server(host.id()));
    let between = |a: Address, b: Address| (a, b) == ends || (b, a) == ends;
    let mut flights = world.flights();
    match mode {
        _ if host.disk().pending().next().is_some() => Obstacle::Writing,
        _ if flights.any(|flight| between(flight.id.from, flight.id.to)) => Obstacle::Travelling,
        Some(Mode::Probe) => Obstacle::Probing,
        _ => Obstacle::Silent,
    }
}
