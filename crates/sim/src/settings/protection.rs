//! The levels of transport security between servers.

use std::fmt::{self, Display, Formatter};

/// Level of transport security. Each level includes the ones before it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub enum Protection {
    /// No protection, as in the paper.
    #[default]
    Off,
    /// Each message is authenticated with a key shared by its sender and receiver (HMAC-SHA-256).
    Mac,
    /// Each message has a sequence number, which is accepted only once (RFC 4303, section 3.4.3).
    AntiReplay,
    /// Messages are encrypted (ChaCha20-Poly1305), and expired ones are rejected.
    Encryption,
    /// Messages are signed (Ed25519), which makes equivocation provable.
    Signatures,
}

/// All protection levels, from weakest to strongest.
pub const PROTECTIONS: [Protection; 5] = [
    Protection::Off,
    Protection::Mac,
    Protection::AntiReplay,
    Protection::Encryption,
    Protection::Signatures,
];

impl Protection {
    /// Returns the keyword for this level in scenario files.
    pub const fn name(self) -> &'static str {
        match self {
            Protection::Off => "off",
            Protection::Mac => "mac",
            Protection::AntiReplay => "anti-replay",
            Protection::Encryption => "encryption",
            Protection::Signatures => "signatures",
        }
    }

    /// Returns the simulated cost of sealing and opening one message, in microseconds.
    ///
    /// The cost is the same whether or not real cryptography runs. It was measured with
    /// `cargo run --release -p raftworks-labs --example sealing`.
    pub const fn cost_us(self) -> u64 {
        match self {
            Protection::Off => 0,
            Protection::Mac | Protection::AntiReplay => 2,
            Protection::Encryption => 5,
            Protection::Signatures => 180,
        }
    }
}

impl Display for Protection {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}
