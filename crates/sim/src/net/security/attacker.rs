//! Carries out simulated attacks on the network, such as forging a message, and applies the
//! servers' defenses to each message.
//!
//! When a server sends a message, the message is sealed and then passes any tap on its link, where
//! the attacker can capture or alter it. On arrival, the receiver checks the seal and its rate
//! limit. Cryptography is modeled rather than computed: a [`Seal`] records what a real MAC
//! would prove.

use std::collections::BTreeMap;

use raftworks_core::{Body, Index, Message, Note, ServerId};

use crate::action::{Attack, FailedPrecondition, Forgery, SkipReason, require_change};
use crate::context::Context;
use crate::event::LossReason;
use crate::host::{Host, host_index};
use crate::kv::Command;
use crate::message::{Address, DeliveryOutcome, MessageId, MessageKind, Packet, Seal, Tampering};
use crate::net::link_faults::server_pairs;
use crate::net::security::channels::{ReceiverPolicy, SecureChannels};
use crate::net::security::forgery::CapturedMessage;
use crate::net::{Network, link};
use crate::settings::{Protection, ResourceLimit};

/// The first sequence number for injected messages. A separate range keeps the IDs of genuine
/// messages stable.
const FIRST_FORGED_NUMBER: u32 = 1_000_001;

/// The sender and receiver of a directed link between servers.
type ServerPair = (ServerId, ServerId);

/// The security state of the network: the keys and the attacker.
#[derive(Clone, Debug, Default)]
pub(crate) struct TransportSecurity {
    channels: SecureChannels,
    /// The index of the last configuration whose commit triggered a key rotation.
    rotated_at_index: Index,
    taps: BTreeMap<ServerPair, Tap>,
    /// The servers whose keys were stolen, with the key generation at the time of the theft.
    stolen: BTreeMap<ServerId, u32>,
    /// The number of messages and membership changes that the attacker has injected.
    injected: u32,
    /// The number of commands that the attacker has read. `commands_hidden` counts those that were
    /// encrypted.
    commands_read: u64,
    commands_hidden: u64,
}

/// The attacker's state on one directed link: captured messages and tampering rules.
#[derive(Clone, Debug, Default)]
struct Tap {
    /// Whether the attacker is eavesdropping, as opposed to only tampering.
    eavesdropping: bool,
    captured: BTreeMap<MessageKind, CapturedMessage>,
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
            Attack::Tap { .. } => {
                let mut changed = false;
                for ends in server_pairs(groups) {
                    let tap = security.taps.entry(ends).or_default();
                    changed |= !std::mem::replace(&mut tap.eavesdropping, true);
                }
                return require_change(changed);
            }
            Attack::Alter { message, forgery } => {
                for ends in server_pairs(groups) {
                    let forgeries = &mut security.taps.entry(ends).or_default().forgeries;
                    forgeries.retain(|(kind, _)| *kind != message.kind);
                    forgeries.push((message.kind, forgery.clone()));
                }
                return Ok(());
            }
            Attack::StealKeys(_) => {
                let generation = security.channels.generation;
                let servers = groups.iter().flatten();
                let previous = servers.map(|&id| security.stolen.insert(id, generation));
                return require_change(previous.filter(|old| *old != Some(generation)).count() > 0);
            }
            Attack::RenewKeys => {
                security.channels.rotate_keys(cx.now);
                return Ok(());
            }
            Attack::ForgeChange(_) => {
                security.injected += 1;
                return Ok(());
            }
            _ => {}
        }
        let mut changed = false;
        for ends in server_pairs(groups) {
            changed |= match attack {
                Attack::Replay(message) => self.replay(cx, hosts, message.kind, ends, None),
                Attack::Redirect { message, .. } => {
                    let targets = groups.get(2).into_iter().flatten();
                    targets.fold(false, |changed, &to| {
                        self.replay(cx, hosts, message.kind, ends, Some(to)) | changed
                    })
                }
                Attack::Forge { message, forgery } => {
                    self.forge(cx, hosts, message.kind, ends, forgery)
                }
                Attack::Hold(message) => self.hold_latest(cx, message.kind, ends),
                Attack::Release(message) => self.release_oldest(cx, message.kind, ends),
                _ => false,
            };
        }
        if changed {
            return Ok(());
        }
        Err(SkipReason::NotPossible(FailedPrecondition::NoSuchMessage))
    }

    /// Removes all taps and tampering rules. Returns whether there were any.
    pub(crate) fn remove_taps(&mut self) -> bool {
        let security = self.security.as_mut();
        security.is_some_and(|security| !std::mem::take(&mut security.taps).is_empty())
    }

    /// Creates the security state if the settings enable protection or a rate limit.
    pub(crate) fn init_transport_security(&mut self, cx: &Context) {
        let is_limited = cx
            .settings
            .limit_override(ResourceLimit::MessagesPerSecond)
            .is_some();
        if is_limited || cx.settings.options.protection != Protection::Off {
            self.security.get_or_insert_default();
        }
    }

    /// Rotates the keys if the current event committed a new configuration, so that removed servers
    /// are left with outdated keys.
    #[inline]
    pub(crate) fn rotate_keys_on_membership_change(&mut self, cx: &Context) {
        let Some(security) = &mut self.security else {
            return;
        };
        let committed = cx.event.notes.iter().filter_map(|(_, note)| match note {
            Note::ConfigurationCommitted { index } => Some(*index),
            _ => None,
        });
        if let Some(index) = committed.max()
            && index > security.rotated_at_index
        {
            security.rotated_at_index = index;
            security.channels.rotate_keys(cx.now);
        }
    }

    /// Seals a newly sent message, and exposes it to the attacker.
    pub(crate) fn seal_message(&mut self, cx: &Context, slot: u32, copy_of: Option<MessageId>) {
        let protection = cx.settings.options.protection;
        let original = copy_of.and_then(|id| self.queue.get(self.queue.find(id)?));
        let inherited = original.map(|in_flight| (in_flight.seal.clone(), in_flight.tampering));
        let (Some(security), Some(in_flight)) = (&mut self.security, self.queue.get_mut(slot))
        else {
            return;
        };
        let (Some(ends), Packet::Raft(message)) = (in_flight.id.servers(), &mut in_flight.packet)
        else {
            return;
        };
        if let Some((seal, tampering)) = inherited {
            (in_flight.seal, in_flight.tampering) = (seal, tampering);
            return;
        }
        if protection != Protection::Off {
            in_flight.seal = Some(Box::new(security.channels.seal(protection, ends)));
        }
        let has_keys = security.attacker_has_keys(ends.0);
        if let Some(tap) = security.taps.get_mut(&ends) {
            let captured = if tap.eavesdropping {
                count_commands(message)
            } else {
                0
            };
            if protection < Protection::Encryption || has_keys {
                security.commands_read += captured;
            } else {
                security.commands_hidden += captured;
            }
            let seal = in_flight.seal.as_deref().copied();
            let captured = CapturedMessage {
                message: message.clone(),
                seal,
            };
            tap.captured.insert(in_flight.id.kind, captured);
            let forgery = tap
                .forgeries
                .iter()
                .find(|(kind, _)| *kind == in_flight.id.kind);
            if forgery.is_some_and(|(_, forgery)| forgery.alter(message)) {
                in_flight.tampering = Some(Tampering::Altered);
                if let Some(seal) = &mut in_flight.seal {
                    seal.intact = has_keys;
                }
            }
        }
    }

    /// Returns the reason why the receiver rejects an arriving message, or `None` if it accepts it.
    #[inline]
    pub(crate) fn rejection_reason(&mut self, cx: &Context, slot: u32) -> Option<LossReason> {
        self.security.as_ref()?;
        self.verify_message(cx, slot)
    }

    fn verify_message(&mut self, cx: &Context, slot: u32) -> Option<LossReason> {
        let protection = cx.settings.options.protection;
        let policy = ReceiverPolicy {
            protection,
            rate_limit: cx.settings.limit_override(ResourceLimit::MessagesPerSecond),
        };
        // A message queued at a slow server was already verified on arrival.
        let in_flight = self
            .queue
            .get(slot)
            .filter(|in_flight| !in_flight.was_queued)?;
        let ends = in_flight.id.servers()?;
        let security = self.security.as_mut()?;
        let seal = in_flight.seal.as_deref();
        security.channels.verify(&policy, seal, ends, cx.now)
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
            Some(other) if other == from => (to, from),
            Some(other) => (from, other),
            None => (from, to),
        };
        let mut message = captured.message;
        (message.from, message.to) = ends;
        let tampering = redirect_to.map_or(Tampering::Replayed, |_| Tampering::Redirected);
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
        let protection = cx.settings.options.protection;
        let Some(host) = hosts.get(host_index(ends.1)) else {
            return false;
        };
        let message = forgery.forge(kind, ends, &host.node);
        let seal = self.security.as_mut().and_then(|security| {
            let generation = *security.stolen.get(&ends.0)?;
            let seal = security.channels.seal(protection, ends);
            Some(Seal {
                key_generation: generation,
                ..seal
            })
        });
        self.inject_message(cx, hosts, message, seal, Tampering::Forged)
    }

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
        let number = FIRST_FORGED_NUMBER + security.injected;
        security.injected += 1;
        let (from, to) = (Address::Server(message.from), Address::Server(message.to));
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
        let messages = self.matching_messages(kind, ends, false);
        let latest = messages.into_iter().max_by_key(|&(sent_at, ..)| sent_at);
        latest.is_some_and(|(_, _, slot)| self.hold_message(cx, slot))
    }

    fn release_oldest(&mut self, cx: &Context, kind: MessageKind, ends: ServerPair) -> bool {
        let messages = self.matching_messages(kind, ends, true);
        let oldest = messages.into_iter().min_by_key(|&(sent_at, ..)| sent_at);
        oldest.is_some_and(|(_, _, slot)| self.release_message(cx, slot))
    }

    /// Returns the send time, ID and slot of each matching message that is set to arrive. `held`
    /// selects either held or moving messages.
    fn matching_messages(
        &self,
        kind: MessageKind,
        ends: ServerPair,
        held: bool,
    ) -> Vec<(raftworks_core::Time, MessageId, u32)> {
        let slots = self.queue.slots().into_iter();
        let found = slots.filter_map(|slot| {
            let message = self.queue.get(slot)?;
            let is_match = message.id.kind == kind
                && message.id.servers() == Some(ends)
                && message.outcome == DeliveryOutcome::Arrives
                && message.held_at.is_some() == held;
            is_match.then_some((message.sent_at, message.id, slot))
        });
        found.collect()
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

    pub(crate) fn is_attacked(&self) -> bool {
        self.injected > 0 || self.taps.values().any(|tap| !tap.forgeries.is_empty())
    }

    /// Returns whether the attacker has this server's current keys.
    fn attacker_has_keys(&self, server: ServerId) -> bool {
        self.stolen.get(&server) == Some(&self.channels.generation)
    }
}

fn count_commands(message: &Message<Command>) -> u64 {
    match &message.body {
        Body::AppendEntries { entries, .. } => {
            let commands = entries.iter().filter(|entry| entry.command().is_some());
            commands.count() as u64
        }
        _ => 0,
    }
}
