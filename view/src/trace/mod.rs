//! Imports traces and logs, and describes them in the player.
//!
//! A Raftworks trace is replayed as a run. Any other trace is
//! [played](raftworks_sim::trace::playback) like a recording.
//!
//! - `reader`: reads the files incrementally.
//! - `playback`: the caption and the panels of a trace that is being played.
//! - `labels`: text for observations, check results and errors.

pub mod labels;
pub mod playback;
pub mod reader;

/// Maximum number of observations that the player holds.
pub const MAX_OBSERVATIONS: usize = 200_000;
