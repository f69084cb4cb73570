//! `raftworks plan`: advice on quorums, election timeouts and leader placement.

pub(crate) mod leader;
pub(crate) mod quorum;
pub(crate) mod timeouts;
