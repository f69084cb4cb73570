//! On-demand installation of the programs that other tasks need.
//!
//! - [`tools`]: build tools and Rust components.
//! - [`trunk`]: downloads of released binaries, verified by checksum.
//! - [`browsers`]: browsers and their drivers for the end-to-end tests.

pub(crate) mod browsers;
pub(crate) mod tools;
pub(crate) mod trunk;
