//! Simulates attacks on a cluster and the defenses against them. An attacker controls either the
//! network or a server, which can then lie to its peers (a *Byzantine* server).
//!
//! - [`attack`]: the types of attack and the construction of forged messages.
//! - `attacker`: performs attacks, and applies transport security to each message.
//! - [`protection`]: authentication, replay protection, encryption, signatures and rate limits.
//! - `handshake`: the key exchange that precedes encrypted traffic.
//! - [`equivocation`]: proves that a server signed contradictory messages.

pub mod attack;
pub(crate) mod attacker;
pub mod equivocation;
mod handshake;
pub mod protection;
