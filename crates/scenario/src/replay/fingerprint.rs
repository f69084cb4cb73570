//! Tells apart builds whose runs differ, so that their results are not mixed.

use std::sync::Arc;

use raftworks_sim::Digest;

use super::run::Run;
use crate::Scenario;

/// A scenario that exercises many features.
const FINGERPRINT_SCENARIO: &str = "servers 3\nseed 5\nloss 3%\nduplicate 3%\nclient pause 1ms..9ms\n\
                     option pre-vote on\noption snapshots 20\nat 500ms crash leader\n\
                     at 800ms restart down\nat 900ms read x\nat 1s isolate leader\n\
                     at 1.4s heal\nat 1.5s transfer follower\nuntil 2s\n";

/// Returns a fingerprint of the simulator's behavior: the digest of a fixed scenario. Builds that
/// can replay each other's runs return the same value.
///
/// # Panics
///
/// Only if the built-in scenario fails to parse, which the tests rule out.
pub fn engine_digest() -> Digest {
    let scenario = Scenario::parse(FINGERPRINT_SCENARIO).expect("the built-in scenario is valid");
    let until = scenario.until;
    let seed = scenario.seed;

    let mut run = Run::new(Arc::new(scenario), seed);
    run.seek_time(until);
    run.world().digest()
}
