//! Messages of the failover labs.

pub(crate) use raftworks_view::words::link_error;

pub(crate) use crate::quorum::words::length;
