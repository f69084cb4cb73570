//! Simulates attacks on a cluster and the defenses against them. An attacker controls either the
//! network or a server, which can then lie to its peers (a *Byzantine* server).
//!
//! - `attacker`: performs attacks, and applies transport security to each message.
//! - `forgery`: builds forged messages.
//! - `channels`: authentication, replay protection, encryption, signatures and rate limits.
//! - `handshake`: the key exchange that precedes encrypted traffic.
//! - `equivocation`: proves that a server signed contradictory messages.

mod attacker;
mod channels;
mod equivocation;
mod forgery;
mod handshake;

pub(crate) use attacker::TransportSecurity;
pub use equivocation::{Equivocation, EquivocationProof};
