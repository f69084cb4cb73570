//! Generates the requests of the user's client.

use raftworks_core::ServerId;
use raftworks_sim::{Action, ClientId, Host};

use super::{FaultGenerator, Injection};
use crate::swarm::cluster_settings;

/// The key of the user's requests. Every workload uses it too.
const KEY: &str = "x";

#[derive(Clone, Copy)]
enum RequestKind {
    /// Repeats the user's pending request, or writes if there is none.
    SendAgain,
    Write,
    CompareAndSet,
    Read,
}

const REQUEST_KINDS: [(RequestKind, u64); 4] = [
    (RequestKind::SendAgain, 1),
    (RequestKind::Write, 2),
    (RequestKind::CompareAndSet, 1),
    (RequestKind::Read, 6),
];

impl FaultGenerator<'_> {
    /// Generates a request of the user's client. Unlike the workload's requests, it can go to any
    /// server at any moment.
    pub(super) fn request(&mut self) -> Option<Injection> {
        let id = self.pick_host(Host::is_running)?.id();
        let to = Some(id.into());
        let request = match self.rng.weighted(&REQUEST_KINDS) {
            RequestKind::SendAgain if self.is_user_busy() => {
                return Some(Injection::without_repair(Action::SendAgain { to }).aimed_at(id));
            }
            RequestKind::SendAgain | RequestKind::Write => self.write(id),
            RequestKind::CompareAndSet => Action::CompareAndSet {
                key: KEY.to_owned(),
                expected: None,
                value: self.value(),
                to,
            },
            RequestKind::Read => self.read(id),
        };
        Some(self.submit(request).aimed_at(id))
    }

    /// Generates the request that is most likely to reveal a stale read: a write if the server in
    /// focus is a new leader, and otherwise a read from a server that is still in an earlier term.
    pub(super) fn probe(&mut self) -> Option<Injection> {
        let leader = self.world.host(self.world.leader()?)?;
        let is_stale = |host: &Host| {
            host.is_up()
                && host.node().term() < leader.node().term()
                && host.node().leader().is_some()
        };

        let is_leader_in_focus = self.focus.server == Some(leader.id());
        let stale = self.pick_host(is_stale)?.id();
        let request = if is_leader_in_focus {
            self.write(leader.id())
        } else {
            self.read(stale)
        };
        Some(self.submit(request).aimed_at(stale))
    }

    fn value(&self) -> String {
        format!("u{}", self.world.events())
    }

    fn write(&self, to: ServerId) -> Action {
        Action::Write {
            key: KEY.to_owned(),
            value: self.value(),
            to: Some(to.into()),
        }
    }

    fn read(&mut self, to: ServerId) -> Action {
        let leases = self.world.settings().options.lease_drift_ppm.is_some();
        let is_leader = self.world.host(to).is_some_and(Host::is_leader);
        Action::Read {
            key: KEY.to_owned(),
            mode: cluster_settings::read_mode(self.rng, leases && is_leader),
            to: Some(to.into()),
        }
    }

    /// Sends `request` at once, instead of queuing it behind the user's pending request.
    fn submit(&self, request: Action) -> Injection {
        let mut injection = Injection::without_repair(request);
        if self.is_user_busy() {
            injection.actions.insert(0, Action::Abandon(ClientId::USER));
        }
        injection
    }

    fn is_user_busy(&self) -> bool {
        self.world
            .clients()
            .first()
            .is_some_and(|user| user.current().is_some())
    }
}
