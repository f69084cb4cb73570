//! Messages of the failover labs.

#![allow(missing_docs, reason = "the fields are messages")]

mod elections;
mod published;
mod timeouts;

pub use elections::elections;
pub use published::published;
pub use timeouts::timeouts;

pub(crate) use raftworks_view::words::{link_error};
use raftworks_view::i18n::{decimal, span};

pub(crate) use crate::experiment::words::experiment;
pub(crate) use crate::quorum::words::length;
