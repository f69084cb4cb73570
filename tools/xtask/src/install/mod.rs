//! Installs external programs, such as build tools and browsers, when a `cargo xtask` command needs
//! them.
//!
//! - [`tools`]: build tools and Rust components.
//! - [`pinned`]: the tools of the quick start, built with our own lock file.
//! - [`releases`]: the official binaries of Trunk and wasm-bindgen.
//! - [`prerequisites`]: programs that must come from the system, including [`languages`].
//! - [`browsers`]: browsers and their drivers for the end-to-end tests.

pub(crate) mod browsers;
mod languages;
pub(crate) mod pinned;
pub(crate) mod prerequisites;
mod releases;
pub(crate) mod tools;
