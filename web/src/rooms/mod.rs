//! The rooms: what stands under the sentence in each of them.

pub mod break_it;
pub(crate) mod elections;
pub mod explore;
pub(crate) mod failure;
pub(crate) mod figure;
pub(crate) mod labs;
pub(crate) mod lazy;
pub mod learn;
mod measuring;
mod proof;
mod saving;
pub(crate) mod speed;
pub(crate) mod threats;
pub(crate) mod timeouts;
pub(crate) mod worlds;
