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

/// The requests, responses and server values recorded for one of the two systems.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Course {
    /// The requests, in the order in which they were sent. Both systems receive the same requests.
    pub requests: Vec<Request>,
    /// Each change of a server's displayed value, in chronological order.
    pub shown: Vec<(Time, ServerId, Shown)>,
    /// Time at which every running server had all the updates that existed anywhere when the
    /// partition healed.
    pub agreed_at: Option<Time>,
}

/// A client request and its result.
#[derive(Clone, PartialEq, Debug)]
pub struct Request {
    /// The request that the client sent.
    pub wish: Wish,
    /// The server that the client is colocated with.
    pub near: ServerId,
    /// Time at which the client sent the request.
    pub at: Time,
    /// The execution of the request, or `None` if it was never executed.
    pub effect: Option<Effect>,
    /// Time at which the client received the response, if it did.
    pub told_at: Option<Time>,
}

/// The execution of a request by the application.
#[derive(Clone, PartialEq, Debug)]
pub struct Effect {
    /// Sort key that gives the order in which this system executed its requests.
    pub order: u64,
    /// Time of execution.
    pub at: Time,
    /// The application's response.
    pub answer: Answer,
}

impl Request {
    /// Returns the response, if the client had received it by `time`.
    pub fn told_by(&self, time: Time) -> Option<&Answer> {
        let effect = self.effect.as_ref()?;
        let is_told = self.told_at.is_some_and(|at| at <= time);
        is_told.then_some(&effect.answer)
    }
}

impl Course {
    /// Returns the value that `server` displayed at `time`.
    pub fn shown_at(&self, server: ServerId, time: Time) -> Option<&Shown> {
        let mut before = self.shown.iter().rev();
        let latest = before.find(|(at, id, _)| *id == server && *at <= time);
        latest.map(|(_, _, shown)| shown)
    }
}

#[cfg(test)]
mod tests;
