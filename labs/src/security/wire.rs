//! What is on the wire: every message between servers truly sealed and opened, beside a run.
//!
//! The simulator only keeps in mind who sealed what with which keys. Here it is computed, and
//! both must come to the same about every message that arrives.

use std::collections::BTreeMap;

use raftworks_sim::{
    Action, Attack, Command, Event, EventKind, Flight, Hindrance, LossReason, Message, MessageId,
    Packet, Proof, Protection, Seal, Skipped, World,
};

use super::evidence::{Evidence, Statement};
use super::sealing::Keyring;

/// The wires of a cluster.
pub struct Wire {
    keys: Keyring,
    /// Those of an attacker who has none of the cluster's.
    other_keys: Keyring,
    flying: BTreeMap<MessageId, Sealed>,
    /// What was signed and arrived.
    signed: Vec<Statement>,
    opened: u64,
    refused: u64,
    /// The events in which the simulator says something else.
    disagreements: Vec<u64>,
}

/// A message on its way.
struct Sealed {
    bytes: Vec<u8>,
    seal: Seal,
    message: Message<Command>,
}

impl Wire {
    /// Those of a run with this seed.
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

    /// How many messages were opened, and how many could not be.
    pub fn counts(&self) -> [u64; 2] {
        [self.opened, self.refused]
    }

    /// The events in which the simulator says something else: none.
    pub fn disagreements(&self) -> &[u64] {
        &self.disagreements
    }

    /// An event is over.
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
        // What was meant for somebody else is still what it was.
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
        // The receiver goes by the ends that it sees.
        let seal = Seal {
            ends: id.servers().unwrap_or(sealed.seal.ends),
            ..sealed.seal
        };
        let plain = self.keys.open(&seal, &sealed.bytes);
        // It has thrown old keys away, and takes nothing weaker than what it asks for.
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

    /// Somebody asks for other members. Whoever is no administrator has another key.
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

    /// The two signed messages that convict a server, for everybody to check.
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

/// A message as it is sent.
fn bytes_of(message: &Message<Command>) -> Vec<u8> {
    // It fails for what has no length, and messages have one.
    postcard::to_allocvec(message).unwrap_or_default()
}
