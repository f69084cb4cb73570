//! Real signatures, which only one laboratory needs: what computes them is a download of its
//! own, and comes when somebody wants to see a proof.

use raftworks_sim::Protection;
use raftworks_view::threats::{Threat, claim, follow};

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

/// Hands over what convicts somebody, as soon as it is there.
#[cfg(feature = "split")]
pub(crate) fn convict(threat: Threat, then: impl FnOnce(Conviction) + 'static) {
    wasm_bindgen_futures::spawn_local(async move {
        if crate::browser::rest::arrives().await
            && let Ok(find) = fetch().await
            && let Some(conviction) = find(threat)
        {
            then(conviction);
        }
    });
}

/// The same when everything is there.
#[cfg(not(feature = "split"))]
pub(crate) fn convict(threat: Threat, then: impl FnOnce(Conviction) + 'static) {
    let find: Find = find;
    if let Some(conviction) = find(threat) {
        then(conviction);
    }
}
