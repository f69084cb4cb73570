//! Simulates attacks on a cluster and the defenses against them. An attacker controls either the
//! network or a server, which can then lie to its peers (a *Byzantine* server).
//!
//! - `attacker`: performs attacks, and applies transport security to each message.
//! - `forgery`: builds forged messages.
//! - `channels`: authentication, replay protection, encryption and rate limits.

mod attacker;
mod channels;
mod forgery;

pub(crate) use attacker::TransportSecurity;
