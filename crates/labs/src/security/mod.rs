//! The Security lab: a table of attacks on a Raft cluster against the levels of message protection.
//!
//! Each [`Threat`] is a built-in scenario in which a network attacker or a Byzantine server
//! interferes with the cluster. [`run_attack`] simulates one and measures the damage.
//!
//! - `attacks`: the table.
//! - `captions`: the captions that depend on the protection.
//! - `attack_outcome`: the measurement.
//! - `view`: the view model, with its names in `labels` and its URL in `url_parameter`.

mod attack_outcome;
mod attacks;
mod captions;
pub mod labels;
mod url_parameter;
pub mod view;

pub use attack_outcome::{AttackOutcome, AttackResult, run_attack};
pub use attacks::{Attacker, THREATS, Threat};
