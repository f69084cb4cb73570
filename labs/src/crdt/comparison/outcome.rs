//! What came of it: who got an answer while the network was cut, what has to be put right
//! afterwards, and whether the application kept its own rule.

use std::collections::BTreeMap;

use raftworks_sim::history::Told;
use raftworks_sim::{Digest, ServerId, Time, World};

use super::app::{App, Data, Shown};
use super::linearizability::{Call, is_linearizable};
use super::{Course, Request};

/// Nobody has an answer so soon, in any world: only after that they wait.
const ROUND_TRIP_US: u64 = 100_000;
/// How long the search for an order of Raft's answers may take, in steps.
const SEARCH_STEPS: u64 = 200_000;

/// While some servers did not reach the others.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Cut {
    /// Since when.
    pub from: Time,
    /// Until when, if it was mended.
    pub until: Option<Time>,
    /// Who reached whom then.
    pub sides: Vec<Vec<ServerId>>,
}

/// What came of the requests of one side while the network was cut.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Counts {
    /// They were done.
    pub accepted: usize,
    /// The application did not allow it.
    pub refused: usize,
    /// They had no answer before the cut was mended.
    pub waiting: usize,
    /// So many of those were refused later.
    pub refused_late: usize,
}

/// What is true of one world.
#[derive(Clone, PartialEq, Debug)]
pub struct Verdicts {
    /// Whether the clients could take it for a single server; `None`: nobody knows.
    pub is_linearizable: Option<bool>,
    /// Whether all servers had the same in the end.
    pub converged: bool,
    /// How long it took until all knew what any of them knew when the cut was mended.
    pub agreed_after_us: Option<u64>,
    /// The requests that were done, and would not have been, had the server known of all that
    /// was done before: what has to be put right now.
    pub conflicts: Vec<usize>,
    /// Whether the application's own rule held.
    pub rule_held: bool,
    /// What it came to in the end.
    pub shows: Shown,
    /// The requests that took something out of the cart in vain: it was put in elsewhere
    /// meanwhile, and that wins.
    pub undone: Vec<usize>,
    /// How long the slowest answer took, of those that came.
    pub slowest_us: Option<u64>,
    /// The servers that count for `converged`.
    pub servers: Vec<ServerId>,
    /// Two runs with the same digest were the same. With Raft, it is that of the run at the
    /// scenario's end.
    pub digest: Digest,
}

/// What came of it in both worlds: with Raft first.
#[derive(Clone, PartialEq, Debug)]
pub struct Outcome {
    /// The application.
    pub app: App,
    /// The first cut of the network.
    pub cut: Option<Cut>,
    /// What happened.
    pub courses: [Course; 2],
    /// What is true of it.
    pub verdicts: [Verdicts; 2],
    /// What the replicas sent.
    pub traffic: Traffic,
    /// When the scenario ends.
    pub until: Time,
}

/// What it took to keep the replicas equal.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Traffic {
    /// How many messages were sent, lost ones included.
    pub messages: u64,
    /// What was in them, as postcard encodes it.
    pub bytes: u64,
    /// The most operations that waited at one server for those before them.
    pub most_waiting: usize,
}

/// A world at its end.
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

    /// What came of the requests that were made while the network was cut, for each side: with
    /// Raft, and without.
    pub fn counts(&self) -> Vec<(&[ServerId], [Counts; 2])> {
        self.counts_by(Time(u64::MAX))
    }

    /// The same as it stood at a time.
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

/// The requests as the search for an order takes them.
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

/// Does again what was done, in the order in which it was, by one server that knows of all.
/// Returns what that server would not have done, and where it ends.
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

/// The last removal of each thing that is in the cart at the `end`, and not with `all` in order.
fn undone(requests: &[Request], end: &Data, all: &Data) -> Vec<usize> {
    let mut last = BTreeMap::new();
    for (place, Request { wish, .. }) in requests.iter().enumerate() {
        if wish.takes_back() && end.has_in_cart(&wish.key) && !all.has_in_cart(&wish.key) {
            last.insert(&wish.key, place);
        }
    }
    last.into_values().collect()
}

/// The servers in groups that reach each other, directly or by others.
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
