//! Installs external programs, such as build tools and browsers, when a `cargo xtask` command needs
//! them.
//!
//! - [`tools`]: build tools and Rust components.
//! - [`pinned`]: the tools of the quick start, built with our own lock file.
//! - [`trunk`]: downloads of released binaries, verified by checksum.
//! - [`prerequisites`]: programs that must come from the system, including [`languages`].
//! - [`browsers`]: browsers and their drivers for the end-to-end tests.

pub(crate) mod browsers;
mod languages;
pub(crate) mod pinned;
pub(crate) mod prerequisites;
pub(crate) mod tools;
pub(crate) mod trunk;
