//! The security lab, which simulates attacks on a Raft cluster. It shows how each attack fares as
//! messages get stronger protection, from none at all to encryption and signatures.
//!
//! Each [`Threat`] is a scenario in which a network attacker or a Byzantine server interferes with
//! the cluster. [`run_attack`] simulates one and classifies the damage as an [`AttackOutcome`].
//!
//! - `attacks`: the list of attacks.
//! - `attack_outcome`: runs an attack and classifies the damage.
//! - `alerts`: intrusion alerts.
//! - `equivocation_proof`: proof that a server signed conflicting messages.
//! - `cryptography`: real keys, encryption and signatures.
//! - `crypto_verifier`: checks the simulator's model against them.
//! - `view`: the view model, with its text in `labels` and its URL in `url_parameter`.

mod alerts;
mod attack_outcome;
mod attacks;
mod crypto_verifier;
mod cryptography;
mod equivocation_proof;
pub mod labels;
mod url_parameter;
pub mod view;

use std::sync::Arc;

pub use alerts::{ALERTS, Alert, AlertScore, score_alerts};
pub use attack_outcome::{
    AttackOutcome, AttackResult, LEADERLESS_LIMIT_US, NotApplicable, run_attack,
};
pub use attacks::{Attacker, THREATS, Threat, with_protection};
pub use crypto_verifier::CryptoVerifier;
pub use cryptography::Keyring;
pub use equivocation_proof::{Evidence, EvidenceError, SignedClaim, SignedMessage};
use raftworks_scenario::{Scenario, ScenarioWorld};

/// Runs a scenario while applying real cryptography to every message. Returns the final world and
/// the verifier, which can export evidence.
pub fn run_with_crypto(scenario: &Arc<Scenario>, seed: u64) -> (ScenarioWorld, CryptoVerifier) {
    let mut world = ScenarioWorld::new(Arc::clone(scenario), seed);
    let mut verifier = CryptoVerifier::new(seed);
    while world.next_time().is_some_and(|time| time <= scenario.until) {
        let Some(event) = world.step().cloned() else {
            break;
        };
        verifier.observe(&world, &event);
    }
    (world, verifier)
}
