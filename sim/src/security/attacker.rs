//! The network attacker and the transport security that defends against it.
//!
//! When a server sends a message, the message is sealed and then passes any tap on its link, where
//! the attacker can capture or alter it. On arrival, the receiver checks the seal and its rate
//! limit. Cryptography is modeled rather than computed: a [`Seal`] records what a real MAC or
//! signature would prove.

use std::collections::BTreeMap;

use raftworks_core::{Body, Index, Message, Note, ServerId};

use super::handshake::Handshakes;
use crate::fault::link::server_pairs;
use crate::net::link;
use crate::net::message::{Address, Fate, MessageId, MessageKind, Packet};
use crate::node::command::Command;
use crate::security::attack::{Attack, Lie, Overheard, Passing, Trick};
use crate::security::equivocation::{Proof, Statements};
use crate::security::protection::{Door, Keys, Protection, Seal};
use crate::world::World;
use crate::world::action::{Action, Hindrance, Skipped};
use crate::world::event::LossReason;
use crate::world::execute::something;
use crate::world::settings::Limit;

/// The first sequence number for injected messages. A separate range keeps the IDs of genuine
/// messages stable.
const FIRST_FORGED: u32 = 1_000_001;

/// The sender and receiver of a directed link between servers.
type Ends = (ServerId, ServerId);

/// The security state of the network: keys, handshakes and the attacker.
#[derive(Clone, Debug, Default)]
pub(crate) struct Wire {
    pub(super) keys: Keys,
    pub(super) handshakes: Handshakes,
    /// The index of the last configuration whose commit triggered a key rotation.
    renewed_for: Index,
    taps: BTreeMap<Ends, Tap>,
    /// The servers whose keys were stolen, with the key generation at the time of the theft.
    stolen: BTreeMap<ServerId, u32>,
    /// The number of messages and membership changes that the attacker has injected.
    made: u32,
    /// The number of commands that the attacker has read. `commands_hidden` counts those that were
    /// encrypted.
    commands_read: u64,
    commands_hidden: u64,
    /// The number of membership changes refused for lack of an administrator's signature.
    changes_refused: u64,
    statements: Statements,
}

/// The attacker's state on one directed link: captured messages and tampering rules.
#[derive(Clone, Debug, Default)]
struct Tap {
    /// Whether the attacker is eavesdropping, as opposed to only tampering.
    listens: bool,
    read: BTreeMap<MessageKind, Overheard>,
    lies: Vec<(MessageKind, Lie)>,
}

impl World {
    /// Returns the number of commands that an eavesdropper has been able to read.
    pub fn commands_read(&self) -> u64 {
        self.wire.as_ref().map_or(0, |wire| wire.commands_read)
    }

    /// Returns the number of commands that encryption has hidden from an eavesdropper.
    pub fn commands_hidden(&self) -> u64 {
        self.wire.as_ref().map_or(0, |wire| wire.commands_hidden)
    }

    /// Returns the number of messages between servers that were rejected, by reason:
    /// `[forged, replayed, too old, rate-limited]`.
    pub fn refused(&self) -> [u64; 4] {
        let coverage = self.coverage();
        let reasons = [
            LossReason::Forged,
            LossReason::Repeated,
            LossReason::TooOld,
            LossReason::TooMany,
        ];
        reasons.map(|reason| {
            let items = coverage.items();
            let such = items.filter(|it| it.group == "message" && it.how == reason.word());
            such.map(|it| it.count).sum()
        })
    }

    /// Returns the number of membership changes refused for lack of an administrator's signature.
    pub fn changes_refused(&self) -> u64 {
        self.wire.as_ref().map_or(0, |wire| wire.changes_refused)
    }

    /// Returns the number of key rotations so far.
    pub fn key_changes(&self) -> u32 {
        self.wire.as_ref().map_or(0, |wire| wire.keys.renewed)
    }

    /// Returns whether an attacker has injected a message or is set up to alter messages.
    pub fn is_attacked(&self) -> bool {
        let lies = |wire: &Wire| wire.taps.values().any(|tap| !tap.lies.is_empty());
        let wire = self.wire.as_ref();
        wire.is_some_and(|wire| wire.made > 0 || lies(wire))
    }

    /// Returns the proofs of equivocation: pairs of contradictory statements signed by one server.
    pub fn proofs(&self) -> &[Proof] {
        self.wire
            .as_ref()
            .map_or(&[], |wire| wire.statements.proofs())
    }

    pub(crate) fn resolve_attack(&self, attack: &Attack) -> Result<Vec<Vec<ServerId>>, Skipped> {
        let ends = |message: &Passing| {
            let from = self.somebody(&message.from)?;
            Ok(vec![from, self.somebody(&message.to)?])
        };
        match attack {
            Attack::Tap { from, to } => Ok(vec![self.somebody(from)?, self.somebody(to)?]),
            Attack::Replay(message)
            | Attack::Alter { message, .. }
            | Attack::Forge { message, .. }
            | Attack::Hold(message)
            | Attack::Release(message) => ends(message),
            Attack::Redirect { message, to } => {
                let mut groups = ends(message)?;
                groups.push(self.somebody(to)?);
                Ok(groups)
            }
            Attack::ForgeChange(change) => {
                let change = change.clone();
                self.resolve_action(&Action::Change { change, by: None })
            }
            Attack::StealKeys(who) => Ok(vec![self.somebody(who)?]),
            Attack::RenewKeys => Ok(Vec::new()),
        }
    }

    pub(crate) fn attack(
        &mut self,
        attack: &Attack,
        groups: &[Vec<ServerId>],
    ) -> Result<(), Skipped> {
        let now = self.now;
        let protection = self.settings.options.protection;
        let wire = self.wire.get_or_insert_default();
        match attack {
            Attack::Tap { .. } => {
                let mut news = false;
                for ends in server_pairs(groups) {
                    let tap = wire.taps.entry(ends).or_default();
                    news |= !std::mem::replace(&mut tap.listens, true);
                }
                return something(news);
            }
            Attack::Alter { message, lie } => {
                for ends in server_pairs(groups) {
                    let lies = &mut wire.taps.entry(ends).or_default().lies;
                    lies.retain(|(kind, _)| *kind != message.kind);
                    lies.push((message.kind, lie.clone()));
                }
                return Ok(());
            }
            Attack::StealKeys(_) => {
                let renewed = wire.keys.renewed;
                let servers = groups.iter().flatten();
                let known = servers.map(|&id| wire.stolen.insert(id, renewed));
                return something(known.filter(|old| *old != Some(renewed)).count() > 0);
            }
            Attack::RenewKeys => {
                wire.keys.renew(now);
                return Ok(());
            }
            Attack::ForgeChange(_) if protection == Protection::Signatures => {
                wire.changes_refused += 1;
                return Err(Skipped::NotPossible(Hindrance::NotSigned));
            }
            Attack::ForgeChange(change) => {
                wire.made += 1;
                return self.change_members(change, groups);
            }
            _ => {}
        }
        let mut did = false;
        for ends in server_pairs(groups) {
            did |= match attack {
                Attack::Replay(message) => self.replay(message.kind, ends, None),
                Attack::Redirect { message, .. } => {
                    let others = groups.get(2).into_iter().flatten();
                    others.fold(false, |did, &to| {
                        self.replay(message.kind, ends, Some(to)) | did
                    })
                }
                Attack::Forge { message, lie } => self.forge(message.kind, ends, lie),
                Attack::Hold(message) => self.hold_latest(message.kind, ends),
                Attack::Release(message) => self.release_oldest(message.kind, ends),
                _ => false,
            };
        }
        if did {
            return Ok(());
        }
        Err(Skipped::NotPossible(Hindrance::NoSuchMessage))
    }

    /// Removes all taps and tampering rules. Returns whether there were any.
    pub(crate) fn throw_out(&mut self) -> bool {
        let wire = self.wire.as_mut();
        wire.is_some_and(|wire| !std::mem::take(&mut wire.taps).is_empty())
    }

    /// Creates the security state if the settings enable protection or a rate limit.
    pub(crate) fn look_after_wire(&mut self) {
        let is_limited = self
            .settings
            .moved_limit(Limit::MessagesPerSecond)
            .is_some();
        if is_limited || self.settings.options.protection != Protection::Nothing {
            self.wire.get_or_insert_default();
        }
    }

    /// Rotates the keys if the current event committed a new configuration, so that removed servers
    /// are left with outdated keys.
    pub(crate) fn renew_with_members(&mut self) {
        let committed = self.event.notes.iter().filter_map(|(_, note)| match note {
            Note::ConfigurationCommitted { index } => Some(*index),
            _ => None,
        });
        if let (Some(index), Some(wire)) = (committed.max(), &mut self.wire)
            && index > wire.renewed_for
        {
            wire.renewed_for = index;
            wire.keys.renew(self.now);
        }
    }

    /// Seals a newly sent message, exposes it to the attacker, and holds it if a key exchange is
    /// needed.
    pub(crate) fn pass_wire(&mut self, slot: u32, copy_of: Option<MessageId>) {
        self.seal_message(slot, copy_of);
        self.wait_for_key(slot);
    }

    fn seal_message(&mut self, slot: u32, copy_of: Option<MessageId>) {
        let protection = self.settings.options.protection;
        let original = copy_of.and_then(|id| self.queue.get(self.queue.find(id)?));
        let same = original.map(|flight| (flight.seal.clone(), flight.trick));
        let now = self.now;
        let (Some(wire), Some(flight)) = (&mut self.wire, self.queue.get_mut(slot)) else {
            return;
        };
        let (Some(ends), Packet::Raft(message)) = (flight.id.servers(), &mut flight.packet) else {
            return;
        };
        if let Some((seal, trick)) = same {
            (flight.seal, flight.trick) = (seal, trick);
            return;
        }
        if protection != Protection::Nothing {
            flight.seal = Some(Box::new(wire.keys.seal(protection, ends, now)));
            flight.arrives_at = flight.arrives_at.after_us(protection.cost_us());
            flight.ends_at = flight.ends_at.after_us(protection.cost_us());
        }
        let has_keys = wire.has(ends.0);
        if let Some(tap) = wire.taps.get_mut(&ends) {
            let heard = if tap.listens { commands_in(message) } else { 0 };
            if protection < Protection::Encryption || has_keys {
                wire.commands_read += heard;
            } else {
                wire.commands_hidden += heard;
            }
            let seal = flight.seal.as_deref().copied();
            let heard = Overheard {
                message: message.clone(),
                seal,
            };
            tap.read.insert(flight.id.kind, heard);
            let lie = tap.lies.iter().find(|(kind, _)| *kind == flight.id.kind);
            if lie.is_some_and(|(_, lie)| lie.alter(message)) {
                flight.trick = Some(Trick::Altered);
                if let Some(seal) = &mut flight.seal {
                    seal.fits = has_keys;
                }
            }
        }
        if protection != Protection::Nothing {
            self.queue.reschedule(slot);
        }
    }

    /// Returns the reason why the receiver rejects an arriving message, or `None` if it accepts it.
    #[inline]
    pub(crate) fn refuses(&mut self, slot: u32) -> Option<LossReason> {
        self.wire.as_ref()?;
        self.judge(slot)
    }

    fn judge(&mut self, slot: u32) -> Option<LossReason> {
        let protection = self.settings.options.protection;
        let door = Door {
            protection,
            // Accepting older messages would let delayed heartbeats suppress an election.
            fresh_us: self.settings.election_timeout.min_us / 2,
            most: self.settings.moved_limit(Limit::MessagesPerSecond),
        };
        // A message queued at a slow server was already verified on arrival.
        let flight = self.queue.get(slot).filter(|flight| !flight.waited)?;
        let ends = flight.id.servers()?;
        if matches!(flight.packet, Packet::Key { .. }) {
            // Key exchange messages are not sealed, because there is no key yet.
            return None;
        }
        let wire = self.wire.as_mut()?;
        let seal = flight.seal.as_deref();
        let reason = wire.keys.judge(&door, seal, ends, self.now);
        if protection == Protection::Signatures
            && reason.is_none()
            && let Packet::Raft(message) = &flight.packet
        {
            wire.statements.hear(message, self.events, self.now);
        }
        reason
    }

    /// Resends the last captured message of this kind, to its original receiver or to
    /// `redirect_to`. Returns `false` if none was captured.
    fn replay(&mut self, kind: MessageKind, (from, to): Ends, instead: Option<ServerId>) -> bool {
        let wire = self.wire.as_ref();
        let tap = wire.and_then(|wire| wire.taps.get(&(from, to)));
        let Some(heard) = tap.and_then(|tap| tap.read.get(&kind)).cloned() else {
            return false;
        };
        let ends = match instead {
            Some(other) if other == from => (to, from),
            Some(other) => (from, other),
            None => (from, to),
        };
        let mut message = heard.message;
        (message.from, message.to) = ends;
        let trick = instead.map_or(Trick::Replayed, |_| Trick::Redirected);
        self.launch_forged(message, heard.seal, trick)
    }

    fn forge(&mut self, kind: MessageKind, ends: Ends, lie: &Lie) -> bool {
        let protection = self.settings.options.protection;
        let Some(host) = self.host(ends.1) else {
            return false;
        };
        let message = lie.tell(kind, ends, &host.node);
        let now = self.now;
        let seal = self.wire.as_mut().and_then(|wire| {
            let stolen = *wire.stolen.get(&ends.0)?;
            let seal = wire.keys.seal(protection, ends, now);
            Some(Seal {
                keys: stolen,
                ..seal
            })
        });
        self.launch_forged(message, seal, Trick::Forged)
    }

    fn launch_forged(
        &mut self,
        message: Message<Command>,
        seal: Option<Seal>,
        trick: Trick,
    ) -> bool {
        let Some(wire) = &mut self.wire else {
            return false;
        };
        let number = FIRST_FORGED + wire.made;
        wire.made += 1;
        let (from, to) = (Address::Server(message.from), Address::Server(message.to));
        let packet = Packet::Raft(message);
        let id = MessageId {
            from,
            to,
            kind: packet.kind(),
            term: packet.term(),
            number,
        };
        let place = self.link_place(from, to);
        if self.links[place].in_flight >= link::CAPACITY {
            // The link is full, so the injected message is dropped.
            return true;
        }
        let slot = self.launch_as(place, id, packet, None);
        if let Some(flight) = self.queue.get_mut(slot) {
            flight.seal = seal.map(Box::new);
            flight.trick = Some(trick);
        }
        true
    }

    fn hold_latest(&mut self, kind: MessageKind, ends: Ends) -> bool {
        let flights = self.flights_of(kind, ends, false);
        let latest = flights.into_iter().max_by_key(|&(sent_at, ..)| sent_at);
        latest.is_some_and(|(_, _, slot)| self.hold_message(slot))
    }

    fn release_oldest(&mut self, kind: MessageKind, ends: Ends) -> bool {
        let flights = self.flights_of(kind, ends, true);
        let oldest = flights.into_iter().min_by_key(|&(sent_at, ..)| sent_at);
        oldest.is_some_and(|(_, _, slot)| self.release_message(slot))
    }

    /// Returns the send time, ID and slot of each matching message that is set to arrive. `held`
    /// selects either held or moving messages.
    fn flights_of(
        &self,
        kind: MessageKind,
        ends: Ends,
        held: bool,
    ) -> Vec<(raftworks_core::Time, MessageId, u32)> {
        let slots = self.queue.slots().into_iter();
        let found = slots.filter_map(|slot| {
            let flight = self.queue.get(slot)?;
            let fits = flight.id.kind == kind
                && flight.id.servers() == Some(ends)
                && flight.fate == Fate::Arrives
                && flight.held_at.is_some() == held;
            fits.then_some((flight.sent_at, flight.id, slot))
        });
        found.collect()
    }
}

impl Wire {
    /// Returns whether the attacker has this server's current keys.
    fn has(&self, server: ServerId) -> bool {
        self.stolen.get(&server) == Some(&self.keys.renewed)
    }
}

fn commands_in(message: &Message<Command>) -> u64 {
    match &message.body {
        Body::AppendEntries { entries, .. } => {
            let commands = entries.iter().filter(|entry| entry.command().is_some());
            commands.count() as u64
        }
        _ => 0,
    }
}
