//! Recognizes a leader and a follower that are stuck in a loop of refused requests.
//!
//! If the leader retries each refusal at once, every heartbeat starts another endless exchange. The
//! run then reaches its limit on events before the deadline for recovery, and would be
//! inconclusive. A leader that backs up, even by one entry at a time, keeps trying new indexes, and
//! is not stuck. An accepted request proves nothing, because it may be an empty heartbeat.

use std::collections::{BTreeMap, BTreeSet};

use raftworks_core::{Index, Position, ServerId, Time};
use raftworks_sim::external::MessageInfo;
use raftworks_sim::{Address, Host, MessageId, Packet, World};

use crate::liveness::LivenessFailure;

/// The number of minimum election timeouts for which a loop must last. That outlasts any pause of a
/// thread in a random run. A longer wait would let frequent heartbeats use up the events.
const MIN_ROUNDS: u64 = 4;

/// The number of refusals that make a loop. A slower exchange can wait for the deadline, and may end
/// before it, for example once a snapshot has arrived.
const MIN_REFUSALS: u64 = 10_000;

/// The requests that each follower has refused since it last made progress, by leader and follower.
#[derive(Clone, Debug, Default)]
pub(super) struct Refusals(BTreeMap<(ServerId, ServerId), Streak>);

#[derive(Clone, Debug, Default)]
struct Streak {
    /// The term of the requests.
    term: u64,
    /// The follower's [`progress`] during the streak.
    progress: (Position, Index),
    /// Each `prev_log_index` that the leader has tried.
    tried: BTreeSet<u64>,
    /// The time at which it last tried a new one.
    since: Time,
    /// The number of refusals since then.
    refusals: u64,
}

impl Refusals {
    /// Inspects the messages that the last event has sent among the `healthy` servers, and returns
    /// the failure if one of them continues a loop.
    pub(super) fn observe(
        &mut self,
        world: &World,
        healthy: &[ServerId],
    ) -> Option<LivenessFailure> {
        let healthy_host = |address| match address {
            Address::Server(id) if healthy.contains(&id) => world.host(id),
            _ => None,
        };

        for &id in &world.last_event()?.sent {
            let (Some(from), Some(to)) = (healthy_host(id.from), healthy_host(id.to)) else {
                continue;
            };

            match describe(world, id) {
                MessageInfo::AppendEntries {
                    term,
                    prev_log_index,
                    ..
                } => {
                    let streak = self.0.entry((from.id(), to.id())).or_default();
                    streak.on_request(term, prev_log_index, to, world.now());
                    if streak.is_loop(from, to, world.now()) {
                        return Some(LivenessFailure::Refusals {
                            leader: from.id(),
                            follower: to.id(),
                            prev_log_index: Index(prev_log_index),
                            count: streak.refusals,
                            within_us: world.now().0 - streak.since.0,
                        });
                    }
                }
                MessageInfo::AppendEntriesReply { success: false, .. } => {
                    self.0.entry((to.id(), from.id())).or_default().refusals += 1;
                }
                _ => {}
            }
        }
        None
    }
}

impl Streak {
    fn on_request(&mut self, term: u64, prev_log_index: u64, follower: &Host, now: Time) {
        if term != self.term || progress(follower) != self.progress {
            self.term = term;
            self.progress = progress(follower);
            self.tried.clear();
        }
        if self.tried.insert(prev_log_index) {
            self.since = now;
            self.refusals = 0;
        }
    }

    fn is_loop(&self, leader: &Host, follower: &Host, now: Time) -> bool {
        let min_us = MIN_ROUNDS * leader.node().config().election_timeout_min_us;
        if self.refusals < MIN_REFUSALS || now < self.since.after_us(min_us) {
            return false;
        }

        // Refusals do no harm if the server has been removed, or lacks nothing.
        leader.node().configuration().contains(follower.id()) && self.progress < progress(leader)
    }
}

/// Returns the end of a server's log, as far as it is reported, and its last applied index.
fn progress(host: &Host) -> (Position, Index) {
    (host.node().log().last(), host.node().last_applied())
}

fn describe(world: &World, id: MessageId) -> MessageInfo {
    match world.in_flight_message(id).map(|message| &message.packet) {
        Some(Packet::External(message)) => message.info,
        _ => MessageInfo::Other,
    }
}
