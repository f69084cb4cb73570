//! The failover labs, which measure how long a cluster is without a leader after a crash.
//!
//! All three repeat the experiment of §9.3 of the Raft paper (see [`leader_crash`]):
//!
//! - [`elections`] lets the user vary the timing with sliders.
//! - [`timeout_lab`] recommends election timeouts for a network, using [`timeout_advice`].
//! - [`reproduction`] compares the [`presets`] with their published results.

pub mod elections;
pub mod leader_crash;
pub mod presets;
pub mod reproduction;
pub mod timeout_advice;
pub mod timeout_lab;

use raftworks_sim::{Action, DelayDistribution, Setting};

/// Returns the actions that set a running cluster's timeouts.
fn set_timeouts((min_us, max_us): leader_crash::TimeoutRange, heartbeat_us: u64) -> Vec<Action> {
    vec![
        Action::Switch(Setting::Heartbeat(heartbeat_us)),
        Action::Switch(Setting::ElectionTimeout(DelayDistribution::between(
            min_us, max_us,
        ))),
    ]
}
