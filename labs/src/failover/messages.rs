//! Messages of the failover labs.

pub(crate) use raftworks_view::describe::link_error;

pub(crate) use crate::quorum::messages::length;
