//! The failover labs, which measure how long a leader crash stops a cluster.
//!
//! - [`elections`] lets the user vary the timing of their [`cluster`] with sliders.
//! - [`timeout_lab`] recommends election timeouts for that cluster, using [`timeout_advice`].
//! - [`reproduction`] compares the [`presets`] with their published results. Like the publications,
//!   it measures only the election (see [`leader_crash`]), not the time until writes commit.

pub mod cluster;
pub mod elections;
pub mod etcd;
pub mod leader_crash;
pub mod presets;
pub mod reproduction;
mod spurious_timeouts;
pub mod timeout_advice;
pub mod timeout_lab;
