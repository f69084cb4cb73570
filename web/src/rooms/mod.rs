//! The rooms: what stands under the sentence in each of them.

pub mod break_it;
pub mod explore;
pub(crate) mod failure;
pub(crate) mod lazy;
pub mod learn;
