//! Builds proofs of equivocation from real signatures.
//!
//! Only the threat lab needs the signature code, so it is a separate download that starts when the
//! user asks for a proof.

use raftworks_labs::security::view::{Threat, claim, follow};
use raftworks_sim::Protection;

use crate::player::Player;

/// Proof that a server signed two contradictory messages.
#[derive(Clone, PartialEq)]
pub(crate) struct Conviction {
    pub(crate) server: u64,
    pub(crate) said: [String; 2],
    /// The proof in a form that anyone can verify.
    pub(crate) json: String,
}

/// Runs an attack with signed messages, and returns the first proof of equivocation, if any.
fn find(threat: Threat) -> Option<Conviction> {
    let scenario = threat.scenario(Protection::Signatures).ok()?;
    let (world, wire) = follow(&scenario, scenario.seed);
    let evidence = wire.evidence(world.proofs().first()?)?;
    Some(Conviction {
        server: evidence.server,
        said: evidence.check().ok()?.map(|it| claim(&it)),
        json: evidence.to_json(),
    })
}

type Find = fn(Threat) -> Option<Conviction>;

#[cfg(feature = "split")]
#[wasm_split_helpers::wasm_split(sealing, fallible)]
fn fetch() -> Result<Find, wasm_split_helpers::SplitLoaderError> {
    Ok(find)
}

/// Loads the signature code, and calls `then` with a proof of equivocation if there is one.
pub(crate) fn convict(player: &Player, threat: Threat, then: impl FnOnce(Conviction) + 'static) {
    #[cfg(feature = "split")]
    let load = async || fetch().await.ok();
    #[cfg(not(feature = "split"))]
    let load = async || Some(find as Find);
    let player = player.clone();
    wasm_bindgen_futures::spawn_local(async move {
        if let Some(conviction) = player.download(load, || {}).await(threat) {
            then(conviction);
        }
    });
}
