//! Records a simulation run, so that the user can jump to any moment of it or reproduce it exactly
//! later.
//!
//! - [`run`]: a seekable run, with the user's actions.
//! - `checkpoints`: the copies of the cluster from which it seeks.
//! - `captions`: the captions that the user adds to it.
//! - `mark`: the notable events from which the timeline is built.
//! - [`event_index`]: a compact summary of every event. `event_summary` and `payload_summary`
//!   encode one.
//! - [`fingerprint`]: the digest that tells apart builds whose runs differ.
//! - `next_change`: finds the next moment at which the cluster visibly changes.
//! - [`export`]: saves a run as a scenario file.

mod captions;
mod checkpoints;
pub mod event_index;
mod event_summary;
pub mod export;
pub mod fingerprint;
mod mark;
mod next_change;
mod payload_summary;
pub mod run;
