//! Carries out simulated attacks on the network. The attacker taps links to read, capture or alter
//! messages, and can replay, redirect, forge or hold them.

use std::collections::BTreeMap;

use raftworks_core::{Body, Index, Message, ServerId};

use crate::action::{Attack, FailedPrecondition, Forgery, SkipReason, require_change};
use crate::context::Context;
use crate::host::{Host, host_index};
use crate::kv::Command;
use crate::message::{
    Address, DeliveryOutcome, InFlightMessage, MessageId, MessageKind, Packet, Seal, Tampering,
};
use crate::net::link_faults::server_pairs;
use crate::net::security::channels::SecureChannels;
use crate::net::security::forgery::CapturedMessage;
use crate::net::{Network, link};
use crate::settings::Protection;

/// The sender and receiver of a directed link between servers.
type ServerPair = (ServerId, ServerId);

/// The security state of the network: the keys and the attacker.
#[derive(Clone, Debug, Default)]
pub(crate) struct TransportSecurity {
    pub(super) channels: SecureChannels,
    /// The index of the last configuration whose commit triggered a key rotation.
    pub(super) rotated_at_index: Index,
    taps: BTreeMap<ServerPair, Tap>,
    /// The servers whose keys were stolen, with the key generation at the time of the theft.
    stolen: BTreeMap<ServerId, u32>,
    /// The number of messages and membership changes that the attacker has injected.
    injected: u32,
    /// The number of commands that the attacker has read on tapped links.
    commands_read: u64,
    /// The number of commands on tapped links that encryption has kept from the attacker.
    commands_hidden: u64,
}

/// The attacker's state on one directed link: captured messages and tampering rules.
#[derive(Clone, Debug, Default)]
struct Tap {
    /// Whether the attacker is eavesdropping, as opposed to only tampering.
    eavesdropping: bool,
    /// The latest message of each kind, ready to be replayed.
    captured: BTreeMap<MessageKind, CapturedMessage>,
    /// The false content to write into passing messages, at most one per kind.
    forgeries: Vec<(MessageKind, Forgery)>,
}

impl Network {
    /// Returns the security state, unless nothing has needed it so far.
    pub(crate) fn security(&self) -> Option<&TransportSecurity> {
        self.security.as_deref()
    }

    /// Applies the part of an attack that happens in the network. For
    /// [`Attack::ForgeChange`], that is only getting the request accepted.
    pub(crate) fn attack(
        &mut self,
        cx: &mut Context,
        hosts: &[Host],
        attack: &Attack,
        groups: &[Vec<ServerId>],
    ) -> Result<(), SkipReason> {
        let security = self.security.get_or_insert_default();
        match attack {
            Attack::Tap { .. } => require_change(security.eavesdrop(groups)),
            Attack::StealKeys(_) => require_change(security.steal_keys(groups)),
            Attack::Alter { message, forgery } => {
                security.start_altering(groups, message.kind, forgery);
                Ok(())
            }
            Attack::RenewKeys => {
                security.channels.rotate_keys(cx.now);
                Ok(())
            }
            Attack::ForgeChange(_) => {
                security.injected += 1;
                Ok(())
            }
            Attack::Replay(message) => self.attack_links(groups, &mut |network, ends| {
                network.replay(cx, hosts, message.kind, ends, None)
            }),
            Attack::Redirect { message, .. } => self.attack_links(groups, &mut |network, ends| {
                // The third group holds the new receivers.
                let mut redirected = false;
                for &to in groups.get(2).into_iter().flatten() {
                    redirected |= network.replay(cx, hosts, message.kind, ends, Some(to));
                }
                redirected
            }),
            Attack::Forge { message, forgery } => self
                .attack_links(groups, &mut |network, ends| {
                    network.forge(cx, hosts, message.kind, ends, forgery)
                }),
            Attack::Hold(message) => self.attack_links(groups, &mut |network, ends| {
                network.hold_latest(cx, message.kind, ends)
            }),
            Attack::Release(message) => self.attack_links(groups, &mut |network, ends| {
                network.release_oldest(cx, message.kind, ends)
            }),
        }
    }

    fn attack_links(
        &mut self,
        groups: &[Vec<ServerId>],
        act: &mut dyn FnMut(&mut Network, ServerPair) -> bool,
    ) -> Result<(), SkipReason> {
        let mut changed = false;
        for ends in server_pairs(groups) {
            changed |= act(self, ends);
        }

        if !changed {
            return Err(SkipReason::NotPossible(FailedPrecondition::NoSuchMessage));
        }
        Ok(())
    }

    /// Removes all taps and tampering rules. Returns whether there were any.
    pub(crate) fn remove_taps(&mut self) -> bool {
        self.security
            .as_mut()
            .is_some_and(|security| !std::mem::take(&mut security.taps).is_empty())
    }

    /// Resends the last captured message of this kind, to its original receiver or to
    /// `redirect_to`. Returns `false` if none was captured.
    fn replay(
        &mut self,
        cx: &mut Context,
        hosts: &[Host],
        kind: MessageKind,
        (from, to): ServerPair,
        redirect_to: Option<ServerId>,
    ) -> bool {
        let security = self.security.as_ref();
        let tap = security.and_then(|security| security.taps.get(&(from, to)));
        let Some(captured) = tap.and_then(|tap| tap.captured.get(&kind)).cloned() else {
            return false;
        };

        let ends = match redirect_to {
            // A message reflected to its sender appears to come from its original receiver.
            Some(other) if other == from => (to, from),
            Some(other) => (from, other),
            None => (from, to),
        };
        let mut message = captured.message;
        (message.from, message.to) = ends;
        let tampering = match redirect_to {
            Some(_) => Tampering::Redirected,
            None => Tampering::Replayed,
        };
        self.inject_message(cx, hosts, message, captured.seal, tampering)
    }

    fn forge(
        &mut self,
        cx: &mut Context,
        hosts: &[Host],
        kind: MessageKind,
        ends: ServerPair,
        forgery: &Forgery,
    ) -> bool {
        let (from, to) = ends;
        let Some(host) = hosts.get(host_index(to)) else {
            return false;
        };
        let message = forgery.forge(kind, ends, &host.node);

        // The attacker can seal the message only with stolen keys, which may be outdated by now.
        let protection = cx.settings.options.protection;
        let seal = self.security.as_mut().and_then(|security| {
            let generation = *security.stolen.get(&from)?;
            let seal = security.channels.seal(protection, ends);
            Some(Seal {
                key_generation: generation,
                ..seal
            })
        });
        self.inject_message(cx, hosts, message, seal, Tampering::Forged)
    }

    /// Puts an attacker's message on its link, without passing it through any tap. Returns
    /// whether it was sent, which includes a message that a full link drops.
    fn inject_message(
        &mut self,
        cx: &mut Context,
        hosts: &[Host],
        message: Message<Command>,
        seal: Option<Seal>,
        tampering: Tampering,
    ) -> bool {
        let Some(security) = &mut self.security else {
            return false;
        };

        let number = MessageId::FIRST_INJECTED_NUMBER + security.injected;
        security.injected += 1;
        let from = Address::Server(message.from);
        let to = Address::Server(message.to);
        let packet = Packet::Raft(message);
        let id = MessageId {
            from,
            to,
            kind: packet.kind(),
            term: packet.term(),
            number,
        };

        let link_index = self.link_index(from, to);
        if self.links[link_index].in_flight >= link::DEFAULT_CAPACITY {
            // The link is full, so the injected message is dropped.
            return true;
        }

        let slot = self.enqueue_packet(cx, hosts, link_index, id, packet, None);
        if let Some(in_flight) = self.queue.get_mut(slot) {
            in_flight.seal = seal.map(Box::new);
            in_flight.tampering = Some(tampering);
        }
        true
    }

    fn hold_latest(&mut self, cx: &Context, kind: MessageKind, ends: ServerPair) -> bool {
        let latest = self
            .matching_messages(kind, ends)
            .filter(|(_, message)| message.held_at.is_none())
            .max_by_key(|(_, message)| message.sent_at)
            .map(|(slot, _)| slot);
        latest.is_some_and(|slot| self.hold_message(cx, slot))
    }

    fn release_oldest(&mut self, cx: &Context, kind: MessageKind, ends: ServerPair) -> bool {
        let oldest = self
            .matching_messages(kind, ends)
            .filter(|(_, message)| message.held_at.is_some())
            .min_by_key(|(_, message)| message.sent_at)
            .map(|(slot, _)| slot);
        oldest.is_some_and(|slot| self.release_message(cx, slot))
    }

    fn matching_messages(
        &self,
        kind: MessageKind,
        ends: ServerPair,
    ) -> impl Iterator<Item = (u32, &InFlightMessage)> {
        self.queue.slots().into_iter().filter_map(move |slot| {
            let message = self.queue.get(slot)?;
            let is_match = message.id.kind == kind
                && message.id.servers() == Some(ends)
                && message.outcome == DeliveryOutcome::Arrives;
            is_match.then_some((slot, message))
        })
    }
}

impl TransportSecurity {
    pub(crate) fn commands_read(&self) -> u64 {
        self.commands_read
    }

    pub(crate) fn commands_hidden(&self) -> u64 {
        self.commands_hidden
    }

    pub(crate) fn key_rotations(&self) -> u32 {
        self.channels.generation
    }

    pub(crate) fn stolen_key_generation(&self, server: ServerId) -> Option<u32> {
        self.stolen.get(&server).copied()
    }

    pub(crate) fn is_attacked(&self) -> bool {
        self.injected > 0 || self.taps.values().any(|tap| !tap.forgeries.is_empty())
    }

    /// Returns whether the attacker was not yet eavesdropping on one of the links.
    fn eavesdrop(&mut self, groups: &[Vec<ServerId>]) -> bool {
        let mut changed = false;
        for ends in server_pairs(groups) {
            let tap = self.taps.entry(ends).or_default();
            changed |= !tap.eavesdropping;
            tap.eavesdropping = true;
        }
        changed
    }

    fn start_altering(&mut self, groups: &[Vec<ServerId>], kind: MessageKind, forgery: &Forgery) {
        for ends in server_pairs(groups) {
            let forgeries = &mut self.taps.entry(ends).or_default().forgeries;
            forgeries.retain(|(other, _)| *other != kind);
            forgeries.push((kind, forgery.clone()));
        }
    }

    /// Returns whether the attacker lacked the current keys of one of the servers.
    fn steal_keys(&mut self, groups: &[Vec<ServerId>]) -> bool {
        let generation = self.channels.generation;
        let mut changed = false;
        for &server in groups.iter().flatten() {
            changed |= self.stolen.insert(server, generation) != Some(generation);
        }
        changed
    }

    pub(super) fn intercept(
        &mut self,
        in_flight: &mut InFlightMessage,
        ends: ServerPair,
        protection: Protection,
    ) {
        let (sender, _) = ends;
        let has_keys = self.attacker_has_keys(sender);
        let (Some(tap), Packet::Raft(message)) = (self.taps.get_mut(&ends), &mut in_flight.packet)
        else {
            return;
        };

        if tap.eavesdropping {
            let commands = count_commands(message);
            if protection < Protection::Encryption || has_keys {
                self.commands_read += commands;
            } else {
                self.commands_hidden += commands;
            }
        }

        // Capture before altering, so that a replay resends the genuine message.
        let kind = in_flight.id.kind;
        let captured = CapturedMessage {
            message: message.clone(),
            seal: in_flight.seal.as_deref().copied(),
        };
        tap.captured.insert(kind, captured);

        if let Some((_, forgery)) = tap.forgeries.iter().find(|(other, _)| *other == kind)
            && forgery.alter(message)
        {
            in_flight.tampering = Some(Tampering::Altered);
            // With the sender's keys, the attacker can seal the altered message again.
            if let Some(seal) = &mut in_flight.seal {
                seal.intact = has_keys;
            }
        }
    }

    fn attacker_has_keys(&self, server: ServerId) -> bool {
        self.stolen.get(&server) == Some(&self.channels.generation)
    }
}

fn count_commands(message: &Message<Command>) -> u64 {
    let Body::AppendEntries { entries, .. } = &message.body else {
        return 0;
    };
    entries
        .iter()
        .filter(|entry| entry.command().is_some())
        .count() as u64
}
