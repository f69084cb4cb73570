//! Recognizes a leader and a follower that are stuck in a loop of refused requests.
//!
//! If the leader retries each refusal at once, every heartbeat starts another endless exchange. The
//! run then reaches its limit on events before the deadline for recovery, and would be
//! inconclusive. A leader that backs up, even by one entry at a time, keeps trying new indexes, and
//! is not stuck.

use std::collections::{BTreeMap, BTreeSet};

use raftworks_core::{Index, ServerId, Time};
use raftworks_sim::external::MessageInfo;
use raftworks_sim::{Address, MessageId, Packet, World};

use crate::liveness::LivenessFailure;

/// The number of maximum election timeouts for which a loop must last.
const MIN_ROUNDS: u64 = 4;

/// The number of refusals that make a loop. A slower exchange can wait for the deadline, and may end
/// before it, for example once a snapshot has arrived.
const MIN_REFUSALS: u64 = 5_000;

/// The requests that each follower has refused since it last accepted one, by leader and follower.
#[derive(Clone, Debug, Default)]
pub(super) struct Refusals(BTreeMap<(ServerId, ServerId), Streak>);

#[derive(Clone, Debug, Default)]
struct Streak {
    /// The term of the requests.
    term: u64,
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
        for &id in &world.last_event()?.sent {
            let (Address::Server(from), Address::Server(to)) = (id.from, id.to) else {
                continue;
            };
            if !healthy.contains(&from) || !healthy.contains(&to) {
                continue;
            }

            match describe(world, id) {
                MessageInfo::AppendEntries {
                    term,
                    prev_log_index,
                    ..
                } => {
                    let streak = self.0.entry((from, to)).or_default();
                    streak.on_request(term, prev_log_index, world.now());
                    if streak.is_loop(world, from, to) {
                        return Some(LivenessFailure::Refusals {
                            leader: from,
                            follower: to,
                            prev_log_index: Index(prev_log_index),
                            count: streak.refusals,
                            within_us: world.now().0 - streak.since.0,
                        });
                    }
                }
                MessageInfo::AppendEntriesReply { success: true, .. } => {
                    self.0.remove(&(to, from));
                }
                MessageInfo::AppendEntriesReply { .. } => {
                    self.0.entry((to, from)).or_default().refusals += 1;
                }
                _ => {}
            }
        }
        None
    }
}

impl Streak {
    fn on_request(&mut self, term: u64, prev_log_index: u64, now: Time) {
        if term != self.term {
            self.term = term;
            self.tried.clear();
        }
        if self.tried.insert(prev_log_index) {
            self.since = now;
            self.refusals = 0;
        }
    }

    fn is_loop(&self, world: &World, leader: ServerId, follower: ServerId) -> bool {
        let Some(leader) = world.host(leader).map(|host| host.node()) else {
            return false;
        };
        let min_us = MIN_ROUNDS * leader.config().election_timeout_max_us;

        // A server that has been removed need not catch up.
        self.refusals >= MIN_REFUSALS
            && world.now() >= self.since.after_us(min_us)
            && leader.configuration().contains(follower)
    }
}

fn describe(world: &World, id: MessageId) -> MessageInfo {
    match world.in_flight_message(id).map(|message| &message.packet) {
        Some(Packet::External(message)) => message.info,
        _ => MessageInfo::Other,
    }
}
