//! English texts of the labs.

pub(super) mod labs;
pub(super) mod measuring;
pub(super) mod published;
pub(super) mod threats;
pub(super) mod timeouts;
pub(super) mod worlds;
