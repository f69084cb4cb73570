//! Records a simulation run, so that the user can jump to any moment of it or reproduce it exactly
//! later.
//!
//! - [`run`]: a seekable run, with its checkpoints and the user's actions.
//! - [`event_index`]: a compact summary of every event.
//! - [`significant`]: the latest events that are worth reporting, such as a deposed leader.
//! - [`digest`] and `event_hash`: the hash that identifies a run, and each event's part in it.
//! - [`fingerprint`]: the digest that identifies a version of the simulator.
//! - `action_hash`: the stable codes by which actions and rules are hashed.
//! - [`export`]: saves a run as a scenario file or a Rust test.
//! - [`chunked_vec`]: a vector with cheap clones, which keeps checkpoints small.

pub(crate) mod action_hash;
pub mod chunked_vec;
pub mod digest;
pub(crate) mod event_hash;
pub mod event_index;
pub mod export;
pub mod fingerprint;
pub mod run;
pub mod significant;
