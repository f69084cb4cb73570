//! The performance lab and `raftworks bench`, which measure latency and throughput.

pub mod benchmark;
pub mod bottleneck;
mod export;
pub mod load_level;
pub mod load_test;
mod page;

pub use page::{TAB, form};

#[cfg(test)]
mod tests;
