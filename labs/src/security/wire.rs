//! Cross-checks the simulator's model of message protection against real cryptography.
//!
//! For speed, the simulator only tracks which keys protect each message. [`CryptoVerifier`]
//! observes a run, really seals and opens every message between servers, and records each case in
//! which the two disagree about accepting a message.

use std::collections::BTreeMap;

use raftworks_sim::{
    Action, Attack, Command, Event, EventKind, Flight, Hindrance, LossReason, Message, MessageId,
    Packet, Proof, Protection, Seal, Skipped, World,
};

use super::evidence::{Evidence, Statement};
use super::sealing::Keyring;

/// Observer that applies real cryptography to the messages of a run.
pub struct Wire {
    keys: Keyring,
    /// Keys of an attacker who has none of the cluster's keys.
    other_keys: Keyring,
    flying: BTreeMap<MessageId, Sealed>,
    /// Signed messages that were delivered.
    signed: Vec<Statement>,
    opened: u64,
    refused: u64,
    /// Indexes of the events in which the simulator and the real cryptography disagreed.
    disagreements: Vec<u64>,
}

/// A sealed message in flight.
struct Sealed {
    bytes: Vec<u8>,
    seal: Seal,
    message: Message<Command>,
}

impl Wire {
    /// Creates a verifier for the run with the given seed.
    pub fn new(seed: u64) -> Wire {
        Wire {
            keys: Keyring::new(seed),
            other_keys: Keyring::new(!seed),
            flying: BTreeMap::new(),
            signed: Vec::new(),
            opened: 0,
            refused: 0,
            disagreements: Vec::new(),
        }
    }

    /// Returns the number of messages that were accepted and the number that failed authentication.
    pub fn counts(&self) -> [u64; 2] {
        [self.opened, self.refused]
    }

    /// Returns the indexes of the events in which the simulator and the real cryptography
    /// disagreed. This should always be empty.
    pub fn disagreements(&self) -> &[u64] {
        &self.disagreements
    }

    /// Processes an event. Call this after every step of `world`.
    pub fn observe(&mut self, world: &World, event: &Event) {
        match &event.kind {
            EventKind::Delivered { message, .. } => self.arrives(world, *message, None),
            EventKind::Lost {
                message, reason, ..
            } => self.arrives(world, *message, Some(*reason)),
            EventKind::Acted {
                action, skipped, ..
            } => self.is_asked_to_change(world, action, skipped.as_ref()),
            _ => {}
        }
        for flight in event.sent.iter().filter_map(|&id| world.flight(id)) {
            self.leaves(world, flight);
        }
    }

    fn leaves(&mut self, world: &World, flight: &Flight) {
        let protection = world.settings().options.protection;
        let (Packet::Raft(message), Some(ends)) = (&flight.packet, flight.id.servers()) else {
            return;
        };
        let invented = Seal {
            protection,
            ends,
            keys: world.key_changes(),
            number: 0,
            time: world.now(),
            fits: false,
        };
        let seal = flight.seal.as_deref().copied().unwrap_or(invented);
        // A redirected or reflected message still names its original sender and receiver.
        let (from, to) = seal.ends;
        let message = Message {
            from,
            to,
            ..message.clone()
        };
        let keys = if seal.fits {
            &self.keys
        } else {
            &self.other_keys
        };
        let bytes = keys.seal(&seal, &bytes_of(&message));
        let sealed = Sealed {
            bytes,
            seal,
            message,
        };
        self.flying.insert(flight.id, sealed);
    }

    fn arrives(&mut self, world: &World, id: MessageId, lost: Option<LossReason>) {
        let Some(sealed) = self.flying.remove(&id) else {
            return;
        };
        let protection = world.settings().options.protection;
        let refused = match lost {
            None | Some(LossReason::Repeated | LossReason::TooOld | LossReason::TooMany) => false,
            Some(LossReason::Forged) => true,
            Some(_) => return,
        };
        if protection == Protection::Nothing {
            return;
        }
        // The receiver uses the keys of the link on which the message actually arrived.
        let seal = Seal {
            ends: id.servers().unwrap_or(sealed.seal.ends),
            ..sealed.seal
        };
        let plain = self.keys.open(&seal, &sealed.bytes);
        // The receiver also rejects valid messages that use a retired key or a weaker protection
        // level.
        let outdated = seal.keys < world.key_changes() || seal.protection < protection;
        if plain.is_some() == refused && !outdated {
            self.disagreements.push(world.events() - 1);
        }
        match plain {
            Some(plain) if !refused => {
                self.opened += 1;
                if protection == Protection::Signatures {
                    self.keep_signed(&sealed.message, &plain);
                }
            }
            _ => self.refused += 1,
        }
    }

    /// Cross-checks the authorization of a membership change. A forged change is signed with the
    /// attacker's key instead of the administrator's.
    fn is_asked_to_change(&mut self, world: &World, action: &Action, skipped: Option<&Skipped>) {
        let (change, keys) = match action {
            Action::Change { change, .. } => (change, &self.keys),
            Action::Attack(Attack::ForgeChange(change)) => (change, &self.other_keys),
            _ => return,
        };
        if world.settings().options.protection != Protection::Signatures {
            return;
        }
        let mut signed = change.to_string().into_bytes();
        for host in world.hosts() {
            signed.extend(self.keys.public_key(host.id()));
        }
        let is_allowed = self.keys.allows(&signed, &keys.sign_change(&signed));
        let is_refused = skipped == Some(&Skipped::NotPossible(Hindrance::NotSigned));
        if is_allowed == is_refused {
            self.disagreements.push(world.events() - 1);
        }
    }

    fn keep_signed(&mut self, message: &Message<Command>, bytes: &[u8]) {
        self.signed.push(Statement {
            message: hex::encode(bytes),
            signature: hex::encode(self.keys.sign(message.from, bytes)),
        });
    }

    /// Returns two signed messages that prove equivocation by the server accused in `proof`, if
    /// such a pair was delivered.
    pub fn evidence(&self, proof: &Proof) -> Option<Evidence> {
        let public_key = hex::encode(self.keys.public_key(proof.culprit));
        let mut pairs = self.signed.iter().enumerate().flat_map(|(place, second)| {
            let before = self.signed[..place].iter();
            before.map(move |first| [first.clone(), second.clone()])
        });
        pairs.find_map(|statements| {
            let evidence = Evidence {
                server: proof.culprit.0,
                public_key: public_key.clone(),
                statements,
            };
            evidence.check().is_ok().then_some(evidence)
        })
    }
}

/// Serializes a message for sending.
fn bytes_of(message: &Message<Command>) -> Vec<u8> {
    // Postcard fails on sequences of unknown length, and messages contain none.
    postcard::to_allocvec(message).unwrap_or_default()
}
