//! Results of comparing Raft with CRDTs: availability during a partition, conflicts, convergence
//! and the application's invariant.

use std::collections::BTreeMap;

use raftworks_sim::check::history::Told;
use raftworks_sim::{Digest, ServerId, Time, World};

use super::app::{App, Data, Shown};
use super::linearizability::{Call, is_linearizable};
use super::{Course, Request};

/// Allowance for a normal round trip. An unanswered request counts as pending only after this long.
const ROUND_TRIP_US: u64 = 100_000;
/// Step budget for checking the linearizability of the Raft history.
const SEARCH_STEPS: u64 = 200_000;

/// A period during which the network was partitioned.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Cut {
    /// Time at which the partition began.
    pub from: Time,
    /// Time at which the partition healed, if it did.
    pub until: Option<Time>,
    /// The groups of servers that could still reach each other.
    pub sides: Vec<Vec<ServerId>>,
}

/// Results of the requests sent on one side of a partition while it lasted.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Counts {
    /// Number of requests that succeeded.
    pub accepted: usize,
    /// Number of requests that the application rejected.
    pub refused: usize,
    /// Number of requests that received no response during the partition.
    pub waiting: usize,
    /// Number of the pending requests that were rejected after the partition healed.
    pub refused_late: usize,
}

/// Consistency and latency results for one of the two systems.
#[derive(Clone, PartialEq, Debug)]
pub struct Verdicts {
    /// Whether the history is linearizable, or `None` if the check was inconclusive.
    pub is_linearizable: Option<bool>,
    /// Whether all servers ended in the same state.
    pub converged: bool,
    /// Time from the partition healing until every server had all the updates that existed at that
    /// point.
    pub agreed_after_us: Option<u64>,
    /// Indexes of the accepted requests that a server with knowledge of all earlier requests would
    /// have rejected. These need compensation.
    pub conflicts: Vec<usize>,
    /// Whether the application's invariant held.
    pub rule_held: bool,
    /// The application's final value.
    pub shows: Shown,
    /// Indexes of the requests whose removal of a cart item was overridden by a concurrent add.
    pub undone: Vec<usize>,
    /// Maximum latency of the requests that received a response.
    pub slowest_us: Option<u64>,
    /// The servers that were compared to determine `converged`.
    pub servers: Vec<ServerId>,
    /// Hash that identifies the run. For Raft, this is the simulator's digest at the end of the
    /// scenario.
    pub digest: Digest,
}

/// The result of running one application on both systems. Each pair holds Raft first and CRDTs
/// second.
#[derive(Clone, PartialEq, Debug)]
pub struct Outcome {
    /// The application that was run.
    pub app: App,
    /// The first network partition, if there was one.
    pub cut: Option<Cut>,
    /// The recorded history of each system.
    pub courses: [Course; 2],
    /// The consistency and latency results of each system.
    pub verdicts: [Verdicts; 2],
    /// The cost of synchronizing the CRDT replicas.
    pub traffic: Traffic,
    /// End time of the scenario.
    pub until: Time,
}

/// Network and buffering costs of synchronizing the CRDT replicas.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Traffic {
    /// Number of messages sent, including lost ones.
    pub messages: u64,
    /// Total size of the messages in the postcard encoding.
    pub bytes: u64,
    /// Peak number of operations that one server buffered while waiting for their causal
    /// dependencies.
    pub most_waiting: usize,
}

/// The history and state of one system at the end of a run.
pub(super) struct Ended {
    pub(super) course: Course,
    pub(super) data: Data,
    pub(super) converged: bool,
    pub(super) servers: Vec<ServerId>,
    pub(super) digest: Digest,
}

impl Outcome {
    pub(super) fn new(
        app: App,
        world: &World,
        ended: [Ended; 2],
        cut: Option<Cut>,
        traffic: Traffic,
    ) -> Outcome {
        let told = match world.linearizability(SEARCH_STEPS).told {
            Told::Linearizable => Some(true),
            Told::NotLinearizable => Some(false),
            Told::Unknown => None,
        };
        let explained = is_linearizable(app, &calls(&ended[1].course.requests));
        let mended_at = cut.as_ref().and_then(|cut| cut.until);
        let took_us = |request: &Request| Some(request.told_at?.0 - request.at.0);
        let judge = |world: &Ended, is_linearizable| {
            let course = &world.course;
            let (conflicts, all) = replay(app, &course.requests);
            let agreed = course.agreed_at.zip(mended_at);
            Verdicts {
                is_linearizable,
                converged: world.converged,
                agreed_after_us: agreed.map(|(at, mended)| at.0 - mended.0),
                rule_held: conflicts.is_empty() && app.keeps(&world.data, &all),
                conflicts,
                shows: app.shows(&world.data),
                undone: undone(&course.requests, &world.data, &all),
                slowest_us: course.requests.iter().filter_map(took_us).max(),
                servers: world.servers.clone(),
                digest: world.digest,
            }
        };
        let verdicts = [judge(&ended[0], told), judge(&ended[1], explained)];
        Outcome {
            app,
            cut,
            verdicts,
            courses: ended.map(|world| world.course),
            traffic,
            until: world.scenario().until,
        }
    }

    /// Returns each side of the partition with its request counts for Raft and for CRDTs.
    pub fn counts(&self) -> Vec<(&[ServerId], [Counts; 2])> {
        self.counts_by(Time(u64::MAX))
    }

    /// Returns the request counts for each side as of `now`. The result is empty before the
    /// partition begins.
    pub fn counts_by(&self, now: Time) -> Vec<(&[ServerId], [Counts; 2])> {
        let Some(cut) = self.cut.as_ref().filter(|cut| cut.from <= now) else {
            return Vec::new();
        };
        let of_side = |side: &Vec<ServerId>| {
            let worlds = self.courses.each_ref();
            worlds.map(|course| count(course, cut, now, side))
        };
        let sides = cut.sides.iter();
        sides.map(|side| (side.as_slice(), of_side(side))).collect()
    }
}

fn count(course: &Course, cut: &Cut, now: Time, side: &[ServerId]) -> Counts {
    let until = cut.until.map_or(now, |until| until.min(now));
    let asked = course.requests.iter();
    let asked = asked.filter(|it| side.contains(&it.near) && (cut.from..until).contains(&it.at));
    let mut counts = Counts::default();
    for request in asked {
        match request.told_by(until) {
            Some(answer) if answer.done => counts.accepted += 1,
            Some(_) => counts.refused += 1,
            None if request.at.after_us(ROUND_TRIP_US) <= until => {
                counts.waiting += 1;
                let is_refused = request.told_by(now).is_some_and(|answer| !answer.done);
                counts.refused_late += usize::from(is_refused);
            }
            None => {}
        }
    }
    counts
}

/// Converts request records into input for the linearizability checker.
pub(super) fn calls(requests: &[Request]) -> Vec<Call<'_>> {
    requests
        .iter()
        .map(|request| Call {
            wish: &request.wish,
            at: request.at,
            told: request
                .told_at
                .and_then(|at| Some((at, &request.effect.as_ref()?.answer))),
        })
        .collect()
}

/// Replays the accepted requests on a single server, in execution order. Returns the indexes of
/// those that it rejects, and its final state.
fn replay(app: App, requests: &[Request]) -> (Vec<usize>, Data) {
    let done = requests.iter().enumerate().filter_map(|(place, request)| {
        let effect = request.effect.as_ref()?;
        effect
            .answer
            .done
            .then_some((effect.order, effect.at, place))
    });
    let mut done: Vec<(u64, Time, usize)> = done.collect();
    done.sort_unstable();
    let mut data = Data::default();
    let refuses = |(_, at, place): &(u64, Time, usize)| {
        let wish = &requests[*place].wish;
        let (answer, _) = app.ask(&mut data, ServerId(1), *at, wish);
        (!answer.done).then_some(*place)
    };
    let conflicts = done.iter().filter_map(refuses).collect();
    (conflicts, data)
}

/// Returns the index of the last removal of each item that is in the final cart but not in that of
/// the serial replay.
fn undone(requests: &[Request], end: &Data, all: &Data) -> Vec<usize> {
    let mut last = BTreeMap::new();
    for (place, Request { wish, .. }) in requests.iter().enumerate() {
        if wish.takes_back() && end.has_in_cart(&wish.key) && !all.has_in_cart(&wish.key) {
            last.insert(&wish.key, place);
        }
    }
    last.into_values().collect()
}

/// Returns the connected components of the network. Two servers are adjacent if neither direction
/// of their link is cut.
pub(super) fn sides(world: &World) -> Vec<Vec<ServerId>> {
    let mut left: Vec<ServerId> = world.hosts().iter().map(raftworks_sim::Host::id).collect();
    let mut sides = Vec::new();
    let reach = |a: ServerId, b: ServerId| {
        let works = |from, to| world.link(from, to).is_some_and(|link| !link.cut);
        works(a, b) && works(b, a)
    };
    while let Some(first) = left.first().copied() {
        let mut side = vec![first];
        let mut next = 0;
        while let Some(&server) = side.get(next) {
            let new = |id: &&ServerId| reach(server, **id) && !side.contains(id);
            let new: Vec<ServerId> = left.iter().filter(new).copied().collect();
            side.extend(new);
            next += 1;
        }
        left.retain(|id| !side.contains(id));
        side.sort_unstable();
        sides.push(side);
    }
    sides
}
