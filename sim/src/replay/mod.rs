//! Records a simulation run, so that the user can jump to any moment of it or reproduce it exactly
//! later.
//!
//! - [`run`]: a seekable run, with its checkpoints and the user's actions.
//! - [`event_index`]: a compact summary of every event.
//! - [`commit_metrics`]: commit latency and leadership, recorded with the event index.
//! - [`significant`]: the latest events that are worth reporting, such as a deposed leader.
//! - [`digest`] and `event_hash`: the hash that identifies a run, and each event's part in it.
//! - `action_hash`: the stable codes by which actions and rules are hashed.
//! - [`export`]: saves a run as a scenario file or a Rust test.
//! - [`chunked_vec`]: a vector with cheap clones, which keeps checkpoints small.

pub(crate) mod action_hash;
pub mod chunked_vec;
pub mod commit_metrics;
pub mod digest;
pub(crate) mod event_hash;
pub mod event_index;
pub mod export;
pub mod run;
pub mod significant;
