//! In-memory model of an imported trace, for the trace viewer.
//!
//! A trace is a sequence of observations, each of which reveals part of one server's state. To seek
//! quickly, the model keeps periodic checkpoints of the accumulated state and replays observations
//! from the nearest one.
//!
//! The viewer is for traces from other Raft implementations. A Raftworks trace is replayed as a run
//! instead, and needs the viewer only if the replay diverges.

pub mod moment;
pub mod reader;

use raftworks_sim::trace::json::{Kind, Told};
use raftworks_sim::trace::{Claim, Evidence, Judgement, Known, Name, Verdict};

/// Maximum number of observations that the viewer holds.
pub const MAX_TOLD: usize = 200_000;
/// Maximum number of checkpoints.
const MOST_STOPS: usize = 64;

/// The known state of each server, in order of first appearance.
type Servers = Vec<Known>;

/// An imported trace and the results of checking it.
#[derive(Debug)]
pub struct Trace {
    /// The trace's format.
    pub kind: Kind,
    /// The check result for each invariant.
    pub judgements: Vec<Judgement>,
    /// Number of trailing observations that were dropped because of the size limit.
    pub left_out: u64,
    told: Vec<Told>,
    names: Vec<Name>,
    /// Indexes into `names`, in display order.
    order: Vec<usize>,
    /// Sorted indexes of the observations at which an invariant is violated.
    breaches: Vec<usize>,
    stops: Stops,
}

/// Compares by identity, because comparing contents would be expensive.
impl PartialEq for Trace {
    fn eq(&self, other: &Trace) -> bool {
        std::ptr::eq(self, other)
    }
}

/// The state of all servers after every `interval` observations, starting with the empty state.
#[derive(Debug)]
struct Stops {
    every: usize,
    kept: Vec<Servers>,
}

/// Accumulates observations into a [`Trace`].
#[derive(Debug)]
pub struct Gathering {
    told: Vec<Told>,
    names: Vec<Name>,
    now: Servers,
    stops: Stops,
}

impl Default for Gathering {
    fn default() -> Gathering {
        Gathering {
            told: Vec::new(),
            names: Vec::new(),
            now: Vec::new(),
            stops: Stops {
                every: 64,
                kept: vec![Vec::new()],
            },
        }
    }
}

impl Gathering {
    /// Appends an observation, and takes a checkpoint if one is due.
    fn add(&mut self, told: Told) {
        let name = &told.seen.server;
        let place = self.names.iter().position(|known| known == name);
        let place = place.unwrap_or_else(|| {
            self.names.push(name.clone());
            self.now.push(Known::default());
            self.names.len() - 1
        });
        if let Some(known) = self.now.get_mut(place) {
            known.learn(&told.seen);
        }
        self.told.push(told);
        if self.told.len().is_multiple_of(self.stops.every) {
            self.stops.keep(self.now.clone());
        }
    }

    /// Builds the trace. `total` counts all observations in the file, including dropped ones.
    fn finish(self, kind: Kind, observations: u64, judgements: Vec<Judgement>) -> Trace {
        let mut order: Vec<usize> = (0..self.names.len()).collect();
        // Sort numeric names by value, followed by the other names alphabetically.
        let key = |place: &usize| {
            let name = self.names.get(*place).cloned().unwrap_or_default();
            (name.parse::<u64>().unwrap_or(u64::MAX), name)
        };
        order.sort_unstable_by_key(key);
        let lines = judgements
            .iter()
            .flat_map(|judgement| match &judgement.verdict {
                Verdict::Violated { breaches } => breaches.as_slice(),
                _ => &[],
            });
        let place_of = |line: u64| self.told.partition_point(|told| told.line < line);
        let places = lines.map(|breach| place_of(breach.line));
        let mut breaches: Vec<usize> = places.filter(|&place| place < self.told.len()).collect();
        breaches.sort_unstable();
        breaches.dedup();
        Trace {
            kind,
            judgements,
            left_out: observations.saturating_sub(self.told.len() as u64),
            told: self.told,
            names: self.names,
            order,
            breaches,
            stops: self.stops,
        }
    }
}

impl Stops {
    /// Appends a checkpoint. If there are too many, drops every second one and doubles the
    /// interval.
    fn keep(&mut self, servers: Servers) {
        self.kept.push(servers);
        if self.kept.len() > MOST_STOPS {
            let mut place = 0;
            self.kept.retain(|_| {
                place += 1;
                place % 2 == 1
            });
            self.every *= 2;
        }
    }
}

impl Trace {
    /// Returns the number of observations, which is at least one.
    pub fn total(&self) -> usize {
        self.told.len()
    }

    /// Returns the known state of each server after the observation at `index`.
    fn at(&self, place: usize) -> Servers {
        let count = (place + 1).min(self.told.len());
        let stop = (count / self.stops.every).min(self.stops.kept.len().saturating_sub(1));
        let mut servers = self.stops.kept.get(stop).cloned().unwrap_or_default();
        servers.resize_with(self.names.len(), Known::default);
        let since = self.told.get(stop * self.stops.every..count);
        for told in since.into_iter().flatten() {
            let server = self.names.iter().position(|name| *name == told.seen.server);
            if let Some(known) = server.and_then(|server| servers.get_mut(server)) {
                known.learn(&told.seen);
            }
        }
        servers
    }

    /// Returns the index of the first observation on or after file line `line`, or of the last
    /// observation if there is none.
    pub fn place_of(&self, line: u64) -> usize {
        let place = self.told.partition_point(|told| told.line < line);
        place.min(self.told.len().saturating_sub(1))
    }

    /// Returns the index of the first violation after observation `index`.
    pub fn next_breach(&self, place: usize) -> Option<usize> {
        self.breaches.iter().copied().find(|&breach| breach > place)
    }

    /// Returns the index of the last violation before observation `index`.
    pub fn previous_breach(&self, place: usize) -> Option<usize> {
        let mut before = self.breaches.iter().copied();
        before.rfind(|&breach| breach < place)
    }

    /// Returns the invariants violated on file line `line`, with their evidence.
    fn evidence(&self, line: u64) -> Vec<(Claim, Evidence)> {
        let mut all = Vec::new();
        for judgement in &self.judgements {
            if let Verdict::Violated { breaches } = &judgement.verdict {
                let here = breaches.iter().filter(|breach| breach.line == line);
                all.extend(here.map(|breach| (judgement.claim, breach.detail.clone())));
            }
        }
        all
    }
}
