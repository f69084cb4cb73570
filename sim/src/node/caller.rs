//! Varies how the driver calls a Raft server, within what the core's API allows.
//!
//! By default, the driver polls after every input, reports each write at once and in order, and
//! takes snapshots synchronously. Real applications differ, and some bugs need those differences.
//! For example, a server that forgets the first of two appends is harmless as long as every append
//! gets its own write. `option poll-delay` batches inputs, and `option api-fuzzing` enables the
//! other variations at random.

use std::sync::Arc;

use raftworks_core::{Index, SnapshotWrite, Time, Write, WriteId};

use crate::node::host::Host;
use crate::node::kv_store::Store;
use crate::node::raft::{NodeInput, NodeReply};
use crate::replay::digest::{avalanche, mix};
use crate::rng::Purpose;
use crate::world::World;

/// Upper bound on the poll delay, which keeps it within the range of the RNG.
const MAX_POLL_DELAY_US: u64 = u32::MAX as u64;

/// First bytes of a scrambled snapshot. A plain one starts with its number of sessions.
const SCRAMBLED: [u8; 2] = [0xFF; 2];

/// Calls that a host has postponed. A crash discards them.
#[derive(Clone, Debug, Default)]
pub(crate) struct Caller {
    /// Time of the next poll, if the server may have outputs.
    pub(crate) poll_at: Option<Time>,
    /// Whether the last poll loop stopped before the server ran out of outputs.
    pub(crate) interrupted: bool,
    /// Oldest write that is durable but has not been reported.
    pub(super) unreported_write: Option<WriteId>,
    /// Index and data of a snapshot that is being saved in the background.
    pub(super) unreported_snapshot: Option<(Index, Arc<[u8]>)>,
    /// Number of random choices so far, which is the RNG key of the next one.
    choices: u64,
}

/// Batching.
impl World {
    /// Returns whether to postpone polling, so that more inputs can join the batch.
    #[inline]
    pub(super) fn delays_poll(&mut self, host_index: usize) -> bool {
        if self.hosts[host_index].caller.poll_at.is_none() && !self.schedule_poll(host_index) {
            return false;
        }
        let caller = &mut self.hosts[host_index].caller;
        let is_due = caller.poll_at.take_if(|at| *at <= self.now).is_some();
        caller.interrupted &= !is_due;
        !is_due
    }

    /// Returns whether to stop polling early and handle the remaining outputs later.
    #[inline]
    pub(super) fn interrupts_poll(&mut self, host_index: usize) -> bool {
        let interrupts = self.one_in(host_index, 8) && self.schedule_poll(host_index);
        self.hosts[host_index].caller.interrupted = interrupts;
        interrupts
    }

    /// Schedules a poll after a random delay. Returns `false` if polls are not delayed.
    #[inline]
    fn schedule_poll(&mut self, host_index: usize) -> bool {
        let max_us = self.settings.options.poll_delay_us;
        // The time limits of the recovery phase assume that servers react at once.
        if max_us == 0 || self.healed_quorum.is_some() {
            return false;
        }
        let delay_us = self.choose(host_index, max_us.min(MAX_POLL_DELAY_US));
        self.hosts[host_index].caller.poll_at = Some(self.now.after_us(delay_us));
        true
    }
}

/// Storage.
impl World {
    /// Reports that write `id` is durable. With API fuzzing, reports can be grouped, reordered and
    /// repeated.
    pub(super) fn report_write(&mut self, host_index: usize, id: WriteId) {
        let host = &mut self.hosts[host_index];
        let first = host.caller.unreported_write.take().unwrap_or(id);
        let can_wait = host.disk.pending().next().is_some() && self.healed_quorum.is_none();
        if can_wait && self.one_in(host_index, 3) {
            self.hosts[host_index].caller.unreported_write = Some(first);
            if first < id && self.one_in(host_index, 2) {
                self.report(host_index, NodeInput::Written(id));
            }
        } else if self.one_in(host_index, 3) {
            self.report(host_index, NodeInput::WrittenUpTo(id));
        } else {
            for id in (first.0..=id.0).rev() {
                self.hosts[host_index].caller.unreported_write = (first.0 < id).then_some(first);
                self.report(host_index, NodeInput::Written(WriteId(id)));
            }
        }
        if first.0 > 1 && self.one_in(host_index, 16) {
            let old = WriteId(first.0 - 1);
            let input = if self.one_in(host_index, 2) {
                NodeInput::Written(old)
            } else {
                NodeInput::WrittenUpTo(old)
            };
            self.report(host_index, input);
        }
    }

    fn report(&mut self, host_index: usize, completion: NodeInput) {
        if self.drive(host_index, completion) != NodeReply::Accepted {
            let id = self.hosts[host_index].id;
            self.checker.check_contract(id, "Server::written", false);
        }
    }

    /// Returns whether to leave compacted entries on the disk, which only wastes space.
    pub(super) fn skips_compaction(&mut self, host_index: usize) -> bool {
        self.one_in(host_index, 4)
    }

    /// Returns the factor by which to multiply the latency of `write`. Installing a snapshot can be
    /// slow, which lets other inputs and crashes happen in the meantime.
    #[inline]
    pub(super) fn write_slowdown(&mut self, host_index: usize, write: &Write) -> u64 {
        let installs = matches!(
            write.snapshot.as_deref(),
            Some(SnapshotWrite::Part {
                installs: Some(_),
                ..
            })
        );
        if installs && self.one_in(host_index, 3) {
            20
        } else {
            1
        }
    }

    /// Lets the state machine of a crashing server survive on its disk, at random. Otherwise, the
    /// server restarts with an older copy or with none.
    pub(crate) fn maybe_persist_state_machine(&mut self, host_index: usize) {
        let is_sound = self.settings.options.rules.never_disabled();
        if is_sound && self.one_in(host_index, 3) {
            let host = &mut self.hosts[host_index];
            let applied = host.node.last_applied();
            host.disk.store_state_machine(applied, host.store.clone());
        }
    }
}

/// Snapshots.
impl World {
    /// Returns whether the snapshot that is due is saved in the background, while the server
    /// continues to apply entries. Starts saving it if necessary.
    pub(super) fn snapshots_in_background(&mut self, host_index: usize) -> bool {
        let host = &self.hosts[host_index];
        if host.caller.unreported_snapshot.is_some() {
            return true;
        }
        let starts = self.one_in(host_index, 2);
        if starts {
            let snapshot = self.serialize_store(host_index);
            self.hosts[host_index].caller.unreported_snapshot = Some(snapshot);
        }
        starts
    }

    /// Finishes saving the background snapshot, at random.
    pub(super) fn maybe_report_snapshot(&mut self, host_index: usize) {
        if self.choose(host_index, 7) == 0
            && let Some((index, image)) = self.hosts[host_index].caller.unreported_snapshot.take()
        {
            self.report_snapshot(host_index, index, image);
        }
    }

    /// Scrambles a serialized state machine if API fuzzing is on. Two snapshots of the same state
    /// then differ throughout, so mixing their chunks corrupts the state.
    pub(super) fn vary_image(&self, host: &Host, image: Vec<u8>) -> Vec<u8> {
        if !self.settings.options.api_fuzzing {
            return image;
        }
        let (id, index) = (host.id.0, host.node.last_applied().0);
        let bits = |incarnation| {
            self.rng
                .bits(Purpose::ApiUsage, [id, incarnation, index, 1])
        };
        // Sizes must often be equal too, or they alone would tell two snapshots apart.
        let padding = (bits(0) % 2) as u8 * 3;
        scramble(image, bits(u64::from(host.incarnation) + 1) as u16, padding)
    }
}

/// Random choices.
impl World {
    /// Returns `true` with a probability of 1 in `n` if API fuzzing is on, and otherwise `false`.
    #[inline]
    pub(super) fn one_in(&mut self, host_index: usize, n: u64) -> bool {
        self.settings.options.api_fuzzing && self.choose(host_index, n - 1) == 0
    }

    /// Returns a uniformly distributed number in `0..=max`.
    fn choose(&mut self, host_index: usize, max: u64) -> u64 {
        let host = &mut self.hosts[host_index];
        host.caller.choices += 1;
        let key = [host.id.0, host.incarnation.into(), host.caller.choices, 0];
        self.rng.between(Purpose::ApiUsage, key, 0, max)
    }
}

/// Deserializes a snapshot, which may be scrambled. Returns `None` if it is malformed.
pub(super) fn load_image(image: &[u8]) -> Option<Store> {
    let Some(scrambled) = image.strip_prefix(&SCRAMBLED) else {
        return Store::from_image(image);
    };
    let (salt, body) = scrambled.split_first_chunk()?;
    let mut body = body.to_vec();
    apply_keystream(&mut body, u16::from_le_bytes(*salt));
    let padding = usize::from(body.pop()?);
    Store::from_image(&body[..body.len().checked_sub(padding)?])
}

fn scramble(mut image: Vec<u8>, salt: u16, padding: u8) -> Vec<u8> {
    image.extend((0..=padding).map(|_| padding));
    apply_keystream(&mut image, salt);
    [&SCRAMBLED[..], &salt.to_le_bytes(), &image].concat()
}

fn apply_keystream(bytes: &mut [u8], salt: u16) {
    for (block, number) in bytes.chunks_mut(8).zip(0..) {
        let key = avalanche(mix(salt.into(), number)).to_le_bytes();
        for (byte, key) in block.iter_mut().zip(key) {
            *byte ^= key;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::client::ClientId;
    use crate::node::command::Command;

    #[test]
    fn mixing_two_snapshots_of_the_same_state_corrupts_it() {
        let mut store = Store::default();
        store.apply(&Command::new(ClientId(1), 1, "x", "1"), true);
        let [first, second] = [1, 2].map(|salt| scramble(store.image(true), salt, 0));
        let digest = |image: &[u8]| load_image(image).map(|store| store.digest());
        assert_eq!(digest(&first), Some(store.digest()));
        assert_eq!(digest(&scramble(store.image(true), 3, 3)), digest(&first));
        for split in 4..first.len() {
            let mixed = [&first[..split], &second[split..]].concat();
            assert_ne!(digest(&mixed), Some(store.digest()), "split at {split}");
        }
    }
}
