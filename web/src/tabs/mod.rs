//! Contents of the top-level tabs: Learn, Explore, "Break it" and the labs.

pub mod break_it;
pub(crate) mod counterexample;
pub mod explore;
pub(crate) mod lazy;
pub mod learn;
