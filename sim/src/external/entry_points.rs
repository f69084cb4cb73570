//! The functions through which a world runs external nodes.

use raftworks_core::ServerId;

use super::{External, ExternalMessage};
use crate::client::Request;
use crate::fault::SurvivingWrites;
use crate::node::raft::{NodeInput, NodeReply};
use crate::world::World;

/// The driver's entry points. Each takes the index of a host, unless it names servers.
///
/// Only [`External::new`] refers to the functions themselves. The playground's code splitting can
/// therefore leave the driver and its checks out of the first download.
#[derive(Debug)]
pub(crate) struct EntryPoints {
    pub(crate) start_cluster: fn(&mut World, &External),
    pub(crate) reset: fn(&mut World, usize),
    pub(crate) keep_records: fn(&mut World, usize, SurvivingWrites),
    pub(crate) finish_sync: fn(&mut World, usize),
    pub(crate) fire_timer: fn(&mut World, usize),
    pub(crate) deliver: fn(&mut World, ServerId, ServerId, &ExternalMessage),
    pub(crate) serve: fn(&mut World, usize, &Request),
    pub(crate) operate: fn(&mut World, usize, NodeInput) -> NodeReply,
    pub(crate) compact: fn(&mut World, usize) -> bool,
}

pub(super) static ENTRY_POINTS: EntryPoints = EntryPoints {
    start_cluster: World::start_external_cluster,
    reset: World::reset_external,
    keep_records: World::keep_records,
    finish_sync: World::finish_sync,
    fire_timer: World::fire_external_timer,
    deliver: World::deliver_external,
    serve: World::serve_external,
    operate: World::operate_external,
    compact: World::compact_external,
};

impl World {
    /// Returns the entry points of the driver, if the servers run an external implementation.
    #[inline]
    pub(crate) fn external_driver(&self) -> Option<&'static EntryPoints> {
        Some(self.external.as_ref()?.implementation.entry_points)
    }
}
