//! Two worlds: the same requests, to the same servers, over the same links. In one of them the
//! servers agree on an order first, by Raft; in the other each answers by itself, and they
//! tell each other afterwards.
//!
//! What the applications do is in `app`, how both worlds run in `simulation`, what came of it in
//! `outcome`.

mod app;
mod guided;
mod linearizability;
mod outcome;
mod replicas;
mod simulation;

pub use app::{APPS, Answer, App, Shown, Version, Wish};
pub use outcome::{Counts, Cut, Outcome, Traffic, Verdicts};
pub use simulation::{play, play_each_way};

use raftworks_sim::{ServerId, Time};

/// One world: what was asked for, what was answered, and what the servers showed.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Course {
    /// The requests, as they were made. They are the same in both worlds.
    pub requests: Vec<Request>,
    /// What a server shows from a time on.
    pub shown: Vec<(Time, ServerId, Shown)>,
    /// When all servers that run knew what any of them knew when the cut was mended.
    pub agreed_at: Option<Time>,
}

/// A request and what came of it.
#[derive(Clone, PartialEq, Debug)]
pub struct Request {
    /// What the client wants.
    pub wish: Wish,
    /// The server that the client is beside.
    pub near: ServerId,
    /// When the client asked.
    pub at: Time,
    /// What it came to.
    pub effect: Option<Effect>,
    /// When the client was told.
    pub told_at: Option<Time>,
}

/// What a request came to.
#[derive(Clone, PartialEq, Debug)]
pub struct Effect {
    /// Counts what takes effect in its world, in the order in which it does.
    pub order: u64,
    /// When.
    pub at: Time,
    /// The answer.
    pub answer: Answer,
}

impl Request {
    /// What the client was told, if it was told by this time.
    pub fn told_by(&self, time: Time) -> Option<&Answer> {
        let effect = self.effect.as_ref()?;
        let is_told = self.told_at.is_some_and(|at| at <= time);
        is_told.then_some(&effect.answer)
    }
}

impl Course {
    /// What a server shows at a time.
    pub fn shown_at(&self, server: ServerId, time: Time) -> Option<&Shown> {
        let mut before = self.shown.iter().rev();
        let latest = before.find(|(at, id, _)| *id == server && *at <= time);
        latest.map(|(_, _, shown)| shown)
    }
}

#[cfg(test)]
mod tests;
