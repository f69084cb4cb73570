//! Predicts whether a write would complete, by submitting one to a fork of the cluster.

use raftworks_core::{Note, Payload, ServerId, Term};

use super::stability::is_stable;
use crate::client::ClientId;
use crate::node::host::Host;
use crate::world::World;
use crate::world::action::Action;

/// Number of election timeouts within which the write must complete.
const HORIZON_TIMEOUTS: u64 = 10;

/// Number of election timeouts after the write within which the cluster must become stable.
const SETTLING_TIMEOUTS: u64 = 2;

/// Limit on the events of one forecast, so that a very busy cluster does not block the caller.
const MAX_EVENTS: u64 = 30_000;

/// The result of submitting a write to a fork of the cluster in which the scenario has stopped.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
#[expect(clippy::struct_excessive_bools, reason = "independent observations")]
pub struct Forecast {
    /// Time until the client received its response, in microseconds, or `None` if it had none after
    /// ten election timeouts.
    pub completed_us: Option<u64>,
    /// Whether the write was committed, even if the client never learned of it.
    pub commits: bool,
    /// Whether a leader was elected before the write completed.
    pub elects: bool,
    /// Whether the cluster had a [stable](is_stable) leader at the end.
    pub ends_stable: bool,
    /// Whether a property was violated that had held until then.
    pub violates: bool,
}

impl Forecast {
    /// Performs `actions` on a fork of `world`, then submits the write.
    pub fn new(world: &World, actions: &[Action]) -> Forecast {
        let mut fork = world.clone();
        fork.omit_packets();
        fork.set_refinement(false);
        let start = fork.now();
        fork.act(start, Action::TakeOver);
        for action in actions {
            fork.act(start, action.clone());
        }
        while fork.clients()[0].current().is_some() {
            fork.act(start, Action::Abandon);
        }
        let configs = fork.hosts().iter().map(|host| host.node().config());
        let timeout_us = configs.map(|it| it.election_timeout_max_us).max();
        let timeout_us = timeout_us.unwrap_or_default();
        let mut probe = Probe::default();
        let mut forecast = Forecast::default();
        let mut deadline = start.after_us(HORIZON_TIMEOUTS * timeout_us);
        let completed = fork.clients()[0].completed();
        let mut retry_at = start;
        while !forecast.ends_stable && fork.events() < world.events() + MAX_EVENTS {
            let is_pending = forecast.completed_us.is_none();
            if is_pending && fork.now() >= retry_at {
                probe.contacted.clear();
                retry_at = fork.now().after_us(timeout_us);
            }
            if is_pending {
                probe.send_to_leaders(&mut fork);
            }
            let Some(event) = fork.next_event_by(deadline) else {
                break;
            };
            let is_election = |(_, note): &(_, Note)| matches!(note, Note::LeaderElected { .. });
            forecast.elects |= is_pending && event.notes.iter().any(is_election);
            if fork.clients()[0].completed() == completed {
                continue;
            }
            if is_pending {
                forecast.completed_us = Some(fork.now().0 - start.0);
                deadline = fork.now().after_us(SETTLING_TIMEOUTS * timeout_us);
            }
            forecast.ends_stable = fork.hosts().iter().any(|host| is_stable(&fork, host));
        }
        let mut hosts = fork.hosts().iter();
        forecast.commits = forecast.completed_us.is_some() || hosts.any(|it| probe.is_in(it));
        forecast.violates = fork.violations().len() > world.violations().len();
        forecast
    }
}

/// A write from the user's client that is sent straight to every leader, so that the forecast does
/// not depend on the client's own timeout.
#[derive(Default)]
struct Probe {
    sequence: Option<u64>,
    contacted: Vec<(ServerId, Term)>,
}

impl Probe {
    fn send_to_leaders(&mut self, world: &mut World) {
        for index in 0..world.hosts().len() {
            let host = &world.hosts()[index];
            let leader = (host.id(), host.node().term());
            if !host.is_leader() || self.contacted.contains(&leader) {
                continue;
            }
            self.contacted.push(leader);
            let to = Some(leader.0.into());
            let client = &world.clients()[0];
            let action = if client.current().is_some() {
                Action::SendAgain { to }
            } else {
                self.sequence = Some(client.sequence + 1);
                let (key, value) = ("x".to_owned(), "0".to_owned());
                Action::Write { key, value, to }
            };
            world.act(world.now(), action);
        }
    }

    /// Returns whether `host` has committed the write, but not applied it.
    fn is_in(&self, host: &Host) -> bool {
        let node = host.node();
        let mut unapplied = node
            .log()
            .range(node.last_applied().next(), node.commit_index());
        unapplied.any(|entry| {
            matches!(&entry.payload, Payload::Command(command)
                if command.client() == ClientId::USER && Some(command.sequence()) == self.sequence)
        })
    }
}
