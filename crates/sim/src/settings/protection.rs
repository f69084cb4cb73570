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
    /// Messages are encrypted (ChaCha20-Poly1305).
    Encryption,
}

/// All protection levels, from weakest to strongest.
pub const PROTECTIONS: [Protection; 4] = [
    Protection::Off,
    Protection::Mac,
    Protection::AntiReplay,
    Protection::Encryption,
];

impl Protection {
    /// Returns the keyword for this level in scenario files.
    pub const fn name(self) -> &'static str {
        match self {
            Protection::Off => "off",
            Protection::Mac => "mac",
            Protection::AntiReplay => "anti-replay",
            Protection::Encryption => "encryption",
        }
    }
}

impl Display for Protection {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}
