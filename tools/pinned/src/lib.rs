//! Empty, because Cargo requires a target. See `Cargo.toml`.
