//! `raftworks plan`: advice on quorums and election timeouts.

pub(crate) mod quorum;
pub(crate) mod timeouts;
