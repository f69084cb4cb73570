//! Checks that the simulator, which only imitates message authentication and encryption, accepts
//! and rejects the same messages as real cryptography.
//!
//! For speed, the simulator only tracks which keys protect each message. [`CryptoVerifier`]
//! observes a run, really seals and opens every message between servers, and records each case in
//! which the two disagree about accepting a message.

use std::collections::BTreeMap;

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::{
    Action, Attack, Command, EquivocationProof, Event, EventKind, FailedPrecondition,
    InFlightMessage, LossReason, Message, MessageId, Packet, Protection, Seal, SkipReason,
};

use super::cryptography::Keyring;
use super::equivocation_proof::{Evidence, SignedMessage};

/// Observer that applies real cryptography to the messages of a run.
pub struct CryptoVerifier {
    keys: Keyring,
    /// Keys of an attacker who has none of the cluster's keys.
    attacker_keys: Keyring,
    in_flight: BTreeMap<MessageId, SealedMessage>,
    /// Signed messages that were delivered.
    signed: Vec<SignedMessage>,
    opened: u64,
    rejected: u64,
    /// Indexes of the events in which the simulator and the real cryptography disagreed.
    disagreements: Vec<u64>,
}

/// A sealed message in flight.
struct SealedMessage {
    bytes: Vec<u8>,
    seal: Seal,
    message: Message<Command>,
}

impl CryptoVerifier {
    /// Creates a verifier for the run with the given seed.
    pub fn new(seed: u64) -> CryptoVerifier {
        CryptoVerifier {
            keys: Keyring::new(seed),
            attacker_keys: Keyring::new(!seed),
            in_flight: BTreeMap::new(),
            signed: Vec::new(),
            opened: 0,
            rejected: 0,
            disagreements: Vec::new(),
        }
    }

    /// Returns the number of messages that were accepted and the number that failed authentication.
    pub fn counts(&self) -> [u64; 2] {
        [self.opened, self.rejected]
    }

    /// Returns the indexes of the events in which the simulator and the real cryptography
    /// disagreed. This should always be empty.
    pub fn disagreements(&self) -> &[u64] {
        &self.disagreements
    }

    /// Processes an event. Call this after every step of `world`.
    pub fn observe(&mut self, world: &ScenarioWorld, event: &Event) {
        match &event.kind {
            EventKind::Delivered { message, .. } => self.on_arrival(world, *message, None),
            EventKind::Lost {
                message, reason, ..
            } => self.on_arrival(world, *message, Some(*reason)),
            EventKind::Acted {
                action, skipped, ..
            } => self.on_membership_change(world, action, skipped.as_ref()),
            _ => {}
        }
        for sent in event
            .sent
            .iter()
            .filter_map(|&id| world.in_flight_message(id))
        {
            self.on_send(world, sent);
        }
    }

    fn on_send(&mut self, world: &ScenarioWorld, sent: &InFlightMessage) {
        let protection = world.settings().options.protection;
        let (Packet::Raft(message), Some(endpoints)) = (&sent.packet, sent.id.servers()) else {
            return;
        };
        let forged_seal = Seal {
            protection,
            endpoints,
            key_generation: world.key_rotations(),
            sequence: 0,
            time: world.now(),
            intact: false,
        };
        let seal = sent.seal.as_deref().copied().unwrap_or(forged_seal);
        // A redirected or reflected message still names its original sender and receiver.
        let (from, to) = seal.endpoints;
        let message = Message {
            from,
            to,
            ..message.clone()
        };
        let keys = if seal.intact {
            &self.keys
        } else {
            &self.attacker_keys
        };
        let bytes = keys.seal(&seal, &encode(&message));
        let sealed = SealedMessage {
            bytes,
            seal,
            message,
        };
        self.in_flight.insert(sent.id, sealed);
    }

    fn on_arrival(&mut self, world: &ScenarioWorld, id: MessageId, lost: Option<LossReason>) {
        let Some(sealed) = self.in_flight.remove(&id) else {
            return;
        };
        let protection = world.settings().options.protection;
        let is_rejected = match lost {
            None | Some(LossReason::Replayed | LossReason::TooOld | LossReason::RateLimited) => {
                false
            }
            Some(LossReason::Forged) => true,
            Some(_) => return,
        };
        if protection == Protection::Off {
            return;
        }
        // The receiver uses the keys of the link on which the message actually arrived.
        let seal = Seal {
            endpoints: id.servers().unwrap_or(sealed.seal.endpoints),
            ..sealed.seal
        };
        let plaintext = self.keys.open(&seal, &sealed.bytes);
        // The receiver also rejects valid messages that use a retired key or a weaker protection
        // level.
        let outdated = seal.key_generation < world.key_rotations() || seal.protection < protection;
        if plaintext.is_some() == is_rejected && !outdated {
            self.disagreements.push(world.events() - 1);
        }
        match plaintext {
            Some(plaintext) if !is_rejected => {
                self.opened += 1;
                if protection == Protection::Signatures {
                    self.record_signed(&sealed.message, &plaintext);
                }
            }
            _ => self.rejected += 1,
        }
    }

    /// Cross-checks the authorization of a membership change. A forged change is signed with the
    /// attacker's key instead of the administrator's.
    fn on_membership_change(
        &mut self,
        world: &ScenarioWorld,
        action: &Action,
        skipped: Option<&SkipReason>,
    ) {
        let (change, keys) = match action {
            Action::Change { change, .. } => (change, &self.keys),
            Action::Attack(Attack::ForgeChange(change)) => (change, &self.attacker_keys),
            _ => return,
        };
        if world.settings().options.protection != Protection::Signatures {
            return;
        }
        let mut signed = change.to_string().into_bytes();
        for host in world.hosts() {
            signed.extend(self.keys.public_key(host.id()));
        }
        let is_allowed = self.keys.verify_change(&signed, &keys.sign_change(&signed));
        let is_rejected = skipped == Some(&SkipReason::NotPossible(FailedPrecondition::NotSigned));
        if is_allowed == is_rejected {
            self.disagreements.push(world.events() - 1);
        }
    }

    fn record_signed(&mut self, message: &Message<Command>, bytes: &[u8]) {
        self.signed.push(SignedMessage {
            message: hex::encode(bytes),
            signature: hex::encode(self.keys.sign(message.from, bytes)),
        });
    }

    /// Returns two signed messages that prove equivocation by the server accused in `proof`, if
    /// such a pair was delivered.
    pub fn evidence(&self, proof: &EquivocationProof) -> Option<Evidence> {
        let public_key = hex::encode(self.keys.public_key(proof.culprit));
        let mut pairs = self.signed.iter().enumerate().flat_map(|(index, second)| {
            let before = self.signed[..index].iter();
            before.map(move |first| [first.clone(), second.clone()])
        });
        pairs.find_map(|statements| {
            let evidence = Evidence {
                server: proof.culprit.0,
                public_key: public_key.clone(),
                statements,
            };
            evidence.verify().is_ok().then_some(evidence)
        })
    }
}

/// Serializes a message for sending.
fn encode(message: &Message<Command>) -> Vec<u8> {
    // Postcard fails on sequences of unknown length, and messages contain none.
    postcard::to_allocvec(message).unwrap_or_default()
}
