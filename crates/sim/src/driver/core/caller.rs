//! Varies how the driver calls a Raft server, within what the core's API allows.
//!
//! By default, the driver polls after every input, reports each write at once and in order, and
//! takes snapshots synchronously. Real applications differ, and some bugs need those differences.
//! For example, a server that forgets the first of two appends is harmless as long as every append
//! gets its own write. `option poll-delay` batches inputs, and `option api-fuzzing` enables the
//! other variations at random.

use raftworks_core::{SnapshotWrite, Write, WriteId};

use crate::digest::{avalanche, mix};
use crate::driver::Driver;
use crate::host::{Host, NodeInput, NodeReply};
use crate::kv::Store;
use crate::rng::Purpose;

/// Upper bound on the poll delay, which keeps it within the range of the RNG.
const MAX_POLL_DELAY_US: u64 = u32::MAX as u64;

const SLOW_INSTALL_FACTOR: u64 = 20;

/// Each poll loop finishes the background snapshot with a probability of 1 in this number.
const SNAPSHOT_FINISH_ODDS: u64 = 8;

/// Filler that about half of the scrambled snapshots get.
const PADDING_BYTES: u8 = 3;

/// First bytes of a scrambled snapshot. A plain one starts with its number of sessions.
const SCRAMBLED: [u8; 2] = [0xFF; 2];

/// Batching.
impl Driver<'_> {
    /// Returns whether to poll the server now. Otherwise, a poll is scheduled for later, so that
    /// more inputs can join the batch.
    #[inline]
    pub(super) fn try_begin_poll(&mut self) -> bool {
        if self.hosts[self.index].caller.poll_at.is_none() {
            if !self.may_delay_polls() {
                return true;
            }
            self.schedule_poll();
        }

        let caller = &mut self.hosts[self.index].caller;
        if caller.poll_at.is_some_and(|at| at > self.cx.now) {
            return false;
        }
        caller.poll_at = None;
        caller.interrupted = false;
        true
    }

    /// Postpones the remaining outputs to a later poll, at random. Returns whether it did.
    #[inline]
    pub(super) fn maybe_interrupt_poll(&mut self) -> bool {
        let interrupts = self.one_in(8) && self.may_delay_polls();
        if interrupts {
            self.schedule_poll();
        }
        self.hosts[self.index].caller.interrupted = interrupts;
        interrupts
    }

    #[inline]
    fn may_delay_polls(&self) -> bool {
        // The time limits of the recovery phase assume that servers react at once.
        self.cx.settings.options.poll_delay_us > 0 && !self.is_recovering
    }

    fn schedule_poll(&mut self) {
        let max_us = self.cx.settings.options.poll_delay_us;
        let delay_us = self.choose(max_us.min(MAX_POLL_DELAY_US));
        self.hosts[self.index].caller.poll_at = Some(self.cx.now.after_us(delay_us));
    }
}

/// Storage.
impl Driver<'_> {
    /// Reports that write `id` is durable. With API fuzzing, reports can be grouped, reordered and
    /// repeated.
    pub(super) fn report_write(&mut self, id: WriteId) {
        let host = &mut self.hosts[self.index];
        let first = host.caller.unreported_write.take().unwrap_or(id);

        // A postponed report is made when a later write completes, so there must be one.
        let can_wait = host.disk.pending().next().is_some() && !self.is_recovering;
        if can_wait && self.one_in(3) {
            self.hosts[self.index].caller.unreported_write = Some(first);
            if first < id && self.one_in(2) {
                self.report(NodeInput::Written(id));
            }
        } else if self.one_in(3) {
            self.report(NodeInput::WrittenUpTo(id));
        } else {
            // Report the newest write first, so `first` stays unreported until the last round.
            for write in (first.0..=id.0).rev().map(WriteId) {
                self.hosts[self.index].caller.unreported_write = (first < write).then_some(first);
                self.report(NodeInput::Written(write));
            }
        }

        // The server must tolerate a second report of an earlier write.
        if first.0 > 1 && self.one_in(16) {
            let old = WriteId(first.0 - 1);
            let input = if self.one_in(2) {
                NodeInput::Written(old)
            } else {
                NodeInput::WrittenUpTo(old)
            };
            self.report(input);
        }
    }

    fn report(&mut self, completion: NodeInput) {
        if self.drive(completion) != NodeReply::Accepted {
            let id = self.hosts[self.index].id;
            self.observer.on_api_used(id, "Server::written", false);
        }
    }

    /// Returns whether to leave compacted entries on the disk, which only wastes space.
    pub(super) fn skips_compaction(&mut self) -> bool {
        self.one_in(4)
    }

    /// Returns the factor by which to multiply the latency of `write`. Installing a snapshot can be
    /// slow, which lets other inputs and crashes happen in the meantime.
    #[inline]
    pub(super) fn write_slowdown(&mut self, write: &Write) -> u64 {
        let installs = matches!(
            write.snapshot.as_deref(),
            Some(SnapshotWrite::Part {
                installs: Some(_),
                ..
            })
        );
        if installs && self.one_in(3) {
            SLOW_INSTALL_FACTOR
        } else {
            1
        }
    }

    /// Lets the state machine of a crashing server survive on its disk, at random. Otherwise, the
    /// server restarts with an older copy or with none.
    pub(in crate::driver) fn maybe_persist_state_machine(&mut self) {
        let is_sound = self.cx.settings.options.rules.never_disabled();
        if is_sound && self.one_in(3) {
            let host = &mut self.hosts[self.index];
            let applied = host.node.last_applied();
            host.disk.store_state_machine(applied, host.store.clone());
        }
    }
}

/// Snapshots.
impl Driver<'_> {
    /// Takes the snapshot that is due. With API fuzzing, it may instead be saved in the background,
    /// while the server continues to apply entries. No other is started here in the meantime.
    pub(super) fn begin_snapshot(&mut self) {
        if self.hosts[self.index].caller.unreported_snapshot.is_some() {
            return;
        }

        if self.one_in(2) {
            let snapshot = self.serialize_store();
            self.hosts[self.index].caller.unreported_snapshot = Some(snapshot);
        } else {
            self.take_snapshot();
        }
    }

    /// Finishes saving the background snapshot, at random.
    pub(super) fn maybe_report_snapshot(&mut self) {
        if self.choose(SNAPSHOT_FINISH_ODDS - 1) == 0
            && let Some((index, image)) = self.hosts[self.index].caller.unreported_snapshot.take()
        {
            self.report_snapshot(index, image);
        }
    }

    /// Scrambles a serialized state machine if API fuzzing is on. Two snapshots of the same state
    /// then differ throughout, so mixing their chunks corrupts the state.
    pub(super) fn vary_image(&self, host: &Host, image: Vec<u8>) -> Vec<u8> {
        if !self.cx.settings.options.api_fuzzing {
            return image;
        }

        // The final 1 separates these keys from those of `choose`.
        let index = host.node.last_applied().0;
        let bits = |incarnation| {
            let key = [host.id.0, incarnation, index, 1];
            self.cx.rng.bits(Purpose::ApiUsage, key)
        };
        // The salt changes with each restart. Its keys start at 1, because the padding uses 0.
        let salt = bits(u64::from(host.incarnation) + 1) as u16;

        // Sizes must often be equal too, or they alone would tell two snapshots apart.
        let padding = (bits(0) % 2) as u8 * PADDING_BYTES;
        scramble(image, salt, padding)
    }
}

/// Random choices.
impl Driver<'_> {
    /// Offers the observer a random sample of the server's states for costly checks.
    pub(super) fn sample_api(&mut self) {
        if !self.one_in(16) || !self.cx.settings.options.rules.never_disabled() {
            return;
        }

        let is_thorough = self.one_in(16);
        self.observer
            .on_state_sampled(&self.hosts[self.index], is_thorough);
    }

    /// Offers the observer the oldest pending write for costly checks. That covers every write that
    /// replaces entries, and a random sample of the others.
    pub(super) fn sample_crash_recovery(&mut self) {
        let is_sampled = self.one_in(64);
        let host = &self.hosts[self.index];
        let replaces_entries = host.disk.pending().next().is_some_and(|write| {
            let overwritten = write.log.and_then(|log| host.disk.entry(log.first));
            write.installed().is_some() || overwritten.is_some()
        });

        if (is_sampled || replaces_entries) && self.cx.settings.options.rules.never_disabled() {
            self.observer.on_write_sampled(host, &self.cx.settings);
        }
    }

    /// Returns `true` with a probability of 1 in `n` if API fuzzing is on, and otherwise `false`.
    /// Each draw advances the host's counter of choices, so the order of calls affects the run.
    #[inline]
    pub(super) fn one_in(&mut self, n: u64) -> bool {
        self.cx.settings.options.api_fuzzing && self.choose(n - 1) == 0
    }

    /// Returns a uniformly distributed number in `0..=max`.
    fn choose(&mut self, max: u64) -> u64 {
        let host = &mut self.hosts[self.index];
        host.caller.choices += 1;
        let key = [host.id.0, host.incarnation.into(), host.caller.choices, 0];
        self.cx.rng.between(Purpose::ApiUsage, key, 0, max)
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

/// Returns [`SCRAMBLED`], the salt, and then, masked by the salt's keystream: the image, `padding`
/// filler bytes, and one byte that holds their number.
fn scramble(mut image: Vec<u8>, salt: u16, padding: u8) -> Vec<u8> {
    image.extend((0..=padding).map(|_| padding));
    apply_keystream(&mut image, salt);
    [&SCRAMBLED[..], &salt.to_le_bytes(), &image].concat()
}

/// Masks `bytes` with a keystream derived from `salt`. A second call undoes the first.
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
    use crate::kv::ClientId;
    use crate::kv::Command;

    #[test]
    fn mixing_two_snapshots_of_the_same_state_corrupts_it() {
        let mut store = Store::default();
        store.apply(&Command::new(ClientId(1), 1, "x", "1"), true);
        let [first, second] = [1, 2].map(|salt| scramble(store.image(true), salt, 0));

        let digest = |image: &[u8]| load_image(image).map(|store| store.digest());
        assert_eq!(digest(&first), Some(store.digest()));
        assert_eq!(digest(&scramble(store.image(true), 3, 3)), digest(&first));

        // Splitting within the header could reproduce the second snapshot.
        let header_bytes = SCRAMBLED.len() + size_of::<u16>();
        for split in header_bytes..first.len() {
            let mixed = [&first[..split], &second[split..]].concat();
            assert_ne!(digest(&mixed), Some(store.digest()), "split at {split}");
        }
    }
}
