//! The fault tolerance lab and `raftworks plan quorum`: which failures a cluster survives, how
//! often it has a quorum, and how to change its membership. All results are calculated, not
//! simulated.

pub mod labels;
pub mod membership_plan;
pub mod overlap;
mod page;
mod site_sizes;
pub mod tolerance;

pub use page::{TAB, form};

#[cfg(test)]
mod tests;
