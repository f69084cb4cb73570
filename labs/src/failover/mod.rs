//! The failover labs, which measure how long a cluster is without a leader after a crash.
//!
//! All three repeat the experiment of §9.3 of the Raft paper (see [`case`]):
//!
//! - [`elections`] lets the user vary the timing with sliders.
//! - [`timeouts`] recommends election timeouts for a network, using [`advice`].
//! - [`reproduction`] compares the [`presets`] with their published results.

pub mod advice;
pub mod case;
pub mod elections;
pub mod presets;
pub mod reproduction;
pub mod timeouts;

use raftworks_sim::{Action, DelayDistribution, Setting};

/// Returns the actions that set a running cluster's timeouts.
fn set_timeouts((min_us, max_us): case::TimeoutRange, heartbeat_us: u64) -> Vec<Action> {
    vec![
        Action::Switch(Setting::Heartbeat(heartbeat_us)),
        Action::Switch(Setting::ElectionTimeout(DelayDistribution::between(
            min_us, max_us,
        ))),
    ]
}
