//! Simulates an attack and builds a proof that a server equivocated, that is, sent two messages
//! that contradict each other. The proof contains both messages and the server's signatures on
//! them.
//!
//! Only the threat lab needs the signature code, so it is a separate download that starts when the
//! user asks for a proof.

use raftworks_labs::security::view::{Threat, describe_claim, run_with_crypto};
use raftworks_sim::Protection;

use crate::player::Player;

/// Proof that a server signed two contradictory messages.
#[derive(Clone, PartialEq)]
pub(crate) struct ProofView {
    pub(crate) server: u64,
    pub(crate) statements: [String; 2],
    /// The proof in a form that anyone can verify.
    pub(crate) json: String,
}

/// Runs an attack with signed messages, and returns the first proof of equivocation, if any.
fn find_proof(threat: Threat) -> Option<ProofView> {
    let scenario = threat.scenario(Protection::Signatures).ok()?;
    let (world, crypto) = run_with_crypto(&scenario, scenario.seed);
    let evidence = crypto.evidence(world.proofs().first()?)?;
    Some(ProofView {
        server: evidence.server,
        statements: evidence
            .verify()
            .ok()?
            .map(|statement| describe_claim(&statement)),
        json: evidence.to_json(),
    })
}

type FindProof = fn(Threat) -> Option<ProofView>;

#[cfg(feature = "split")]
#[wasm_split_helpers::wasm_split(sealing, fallible)]
fn fetch() -> Result<FindProof, wasm_split_helpers::SplitLoaderError> {
    Ok(find_proof)
}

/// Loads the signature code, and calls `on_proof` with a proof of equivocation if there is one.
pub(crate) fn prove_equivocation(
    player: &Player,
    threat: Threat,
    on_proof: impl FnOnce(ProofView) + 'static,
) {
    #[cfg(feature = "split")]
    let load = async || fetch().await.ok();
    #[cfg(not(feature = "split"))]
    let load = async || Some(find_proof as FindProof);
    let player = player.clone();
    wasm_bindgen_futures::spawn_local(async move {
        let find_proof: FindProof = player.download(load, || {}).await;
        if let Some(proof) = find_proof(threat) {
            on_proof(proof);
        }
    });
}
