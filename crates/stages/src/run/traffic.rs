//! Ends runs that have too many messages, and decides whether the code or the network is to blame.

use std::ops::Range;

use super::{End, Runner};
use crate::api::{Rpc, Trigger};
use crate::check::{MAX_CALLS, Problem};

/// The maximum size of all replies in one run.
const MAX_RUN_BYTES: usize = 16 << 20;
/// The number of calls, several times that of an ordinary run, at which a run is checked for
/// traffic that the network's duplicates have caused. See [`Runner::is_catch_up_amplified`].
const AMPLIFIED_CALLS: usize = 4_000;
/// The number of calls within [`BURST_US`] that counts as a flood. At this rate, a run would reach
/// [`MAX_CALLS`] in a tenth of the time that it has for its goal.
const BURST_CALLS: usize = 5_000;
const BURST_US: u64 = 100_000;

impl Runner<'_> {
    /// Ends a run whose messages multiply without bound.
    pub(super) fn check_traffic(&self, new_calls: Range<usize>) -> Option<End> {
        let earlier = self.calls.iter().nth_back(BURST_CALLS);
        let is_burst = earlier.is_some_and(|call| self.world.now().0 - call.time.0 < BURST_US);
        let is_busy = is_burst || new_calls.contains(&AMPLIFIED_CALLS);
        if is_busy && self.is_catch_up_amplified() {
            return Some(End::INCONCLUSIVE);
        }
        if is_burst || self.calls.len() > MAX_CALLS || self.cluster.reply_bytes() > MAX_RUN_BYTES {
            return Some(self.fail(Problem::Flood, new_calls.last(), None));
        }
        None
    }

    /// Returns whether the network duplicates messages, and most AppendEntries serve to catch up.
    ///
    /// A leader that answers each reply with the next step doubles its traffic with each duplicate
    /// until the follower has caught up. That is harmless on a real network, which rarely
    /// duplicates.
    fn is_catch_up_amplified(&self) -> bool {
        if self.plan.faults.cluster.link.duplicate_ppm == 0 {
            return false;
        }

        let mut catch_ups = 0;
        let mut heartbeats = 0;
        for call in &self.calls {
            if let Trigger::Request { request, .. } = &call.trigger
                && let Rpc::AppendEntries(append) = &request.rpc
            {
                // A refused heartbeat is a step in the search for the last matching entry.
                let is_refused = call.reply.as_ref().is_some_and(|reply| !reply.is_positive);
                if !append.entries.is_empty() || is_refused {
                    catch_ups += 1;
                } else if call.reply.is_some() {
                    heartbeats += 1;
                }
            }
        }

        catch_ups > heartbeats
    }
}
