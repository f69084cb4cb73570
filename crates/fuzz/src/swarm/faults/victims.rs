//! Picks the servers, links and messages that a fault hits.

use raftworks_core::ServerId;
use raftworks_sim::{DeliveryOutcome, Host, MessageId, Selector};

use super::{FaultGenerator, select};

/// The servers that are preferred as the victim of a fault.
#[derive(Clone, Copy)]
enum Favored {
    InFocus,
    /// The servers that consider themselves leader, including deposed ones.
    Leaders,
    Nobody,
}

const FAVORED: [(Favored, u64); 3] = [
    (Favored::InFocus, 4),
    (Favored::Leaders, 3),
    (Favored::Nobody, 3),
];

/// The servers that a fault hits together with its first victim.
#[derive(Clone, Copy)]
enum Spread {
    Alone,
    AboutHalf,
    Everyone,
}

const SPREADS: [(Spread, u64); 3] = [
    (Spread::Alone, 6),
    (Spread::AboutHalf, 1),
    (Spread::Everyone, 1),
];

/// Servers that suffer a fault together.
pub(super) struct Group {
    /// The member that was picked first. The others joined it at random.
    pub(super) victim: ServerId,
    pub(super) target: Selector,
}

/// Links in one direction between `victim` and its peers. Either `from` or `to` is the victim.
pub(super) struct Links {
    pub(super) victim: ServerId,
    pub(super) from: Selector,
    pub(super) to: Selector,
}

impl<'a> FaultGenerator<'a> {
    pub(super) fn pick_host(&mut self, is_eligible: impl Fn(&Host) -> bool) -> Option<&'a Host> {
        let focus = self.focus.server;
        let favored = match self.rng.weighted(&FAVORED) {
            Favored::InFocus => self.eligible(|host| is_eligible(host) && Some(host.id()) == focus),
            Favored::Leaders => self.eligible(|host| is_eligible(host) && host.is_leader()),
            Favored::Nobody => Vec::new(),
        };
        let id = match self.rng.pick(&favored) {
            Some(id) => id,
            None => self.rng.pick(&self.eligible(is_eligible))?,
        };
        self.world.host(id)
    }

    pub(super) fn pick_group(&mut self, is_eligible: impl Fn(&Host) -> bool) -> Option<Group> {
        let victim = self.pick_host(&is_eligible)?.id();
        let join_percent = match self.rng.weighted(&SPREADS) {
            Spread::Alone => 0,
            Spread::AboutHalf => 50,
            Spread::Everyone => 100,
        };

        let mut members = self.eligible(is_eligible);
        members.retain(|&id| id == victim || self.rng.percent(join_percent));
        Some(Group {
            victim,
            target: select(&members),
        })
    }

    /// Picks a running server that considers itself leader. Also returns the `by` field of an
    /// action that is addressed to it, in which `None` stands for the current leader.
    pub(super) fn pick_leader(&mut self) -> Option<(&'a Host, Option<Selector>)> {
        let leader = self.pick_host(|host| host.is_running() && host.is_leader())?;
        if self.world.leader() == Some(leader.id()) {
            return Some((leader, None));
        }
        Some((leader, Some(leader.id().into())))
    }

    /// Picks the links from or to one server: all of them, or a single one.
    pub(super) fn pick_links(&mut self) -> Option<Links> {
        let id = self.pick_host(|_| true)?.id();
        let others = self.eligible(|host| host.id() != id);
        let peer = self.rng.pick(&others)?;
        let peers = if self.rng.percent(50) {
            select(&others)
        } else {
            peer.into()
        };

        let is_outgoing = self.rng.percent(50);
        let (from, to) = if is_outgoing {
            (id.into(), peers)
        } else {
            (peers, id.into())
        };
        Some(Links {
            victim: id,
            from,
            to,
        })
    }

    /// Picks a message between servers: the one in focus, or else one of a random kind, so that
    /// heartbeats do not crowd out the rare kinds.
    pub(super) fn pick_message(&mut self) -> Option<MessageId> {
        let mut ids = Vec::new();
        for message in self.world.in_flight_messages() {
            let moving = message.held_at.is_none() && message.outcome == DeliveryOutcome::Arrives;
            let receiver = message.id.servers().and_then(|(_, to)| self.world.host(to));
            if moving && receiver.is_some_and(Host::is_running) {
                ids.push(message.id);
            }
        }

        if let Some(id) = self.focus.message.filter(|id| ids.contains(id)) {
            return Some(id);
        }

        let mut kinds = Vec::new();
        for id in &ids {
            if !kinds.contains(&id.kind) {
                kinds.push(id.kind);
            }
        }
        let kind = self.rng.pick(&kinds)?;
        ids.retain(|id| id.kind == kind);
        self.rng.pick(&ids)
    }
}
