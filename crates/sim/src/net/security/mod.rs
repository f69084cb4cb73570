//! Simulates attacks on a cluster and the defenses against them. The attacker controls the
//! network, and can impersonate a server whose keys it has stolen.
//!
//! - `attacker`: performs attacks.
//! - `defenses`: applies transport security to each message.
//! - `forgery`: builds forged messages.
//! - `channels`: authentication, replay protection, encryption and rate limits.

mod attacker;
mod channels;
mod defenses;
mod forgery;

pub(crate) use attacker::TransportSecurity;
