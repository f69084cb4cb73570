//! Real signatures, which only one laboratory needs: what computes them is a download of its
//! own, and comes when somebody wants to see a proof.

use raftworks_labs::security::view::{Threat, claim, follow};
use raftworks_sim::Protection;

use crate::player::Player;

/// A server that signed two messages of which one must be false.
#[derive(Clone, PartialEq)]
pub(crate) struct Conviction {
    pub(crate) server: u64,
    pub(crate) said: [String; 2],
    /// For everybody to check.
    pub(crate) json: String,
}

/// Plays an attack with all messages signed, and finds the two that convict somebody.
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
