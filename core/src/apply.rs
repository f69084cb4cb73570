//! Hands committed entries and snapshots to the application's state machine (§5.3).
//!
//! This is what the log is for. Deterministic state machines that apply the same commands in the
//! same order reach the same state (§2). Applying a command cannot be undone, so a server applies
//! only committed entries, which no leader will ever replace (State Machine Safety, §5.4.3).
//!
//! The *applied index*, `lastApplied` in Figure 2, follows the commit index. Two more limits can
//! hold it back. An entry must be durable on this server, so that a persistent state machine is
//! never ahead of the log after a crash. And a slow application can set the highest index that it
//! is ready for.
//!
//! For example, a follower has applied index 4, knows that index 9 is committed, and has persisted
//! its log up to index 7. [`Server::poll`] returns entries 5 to 7 now, and entries 8 and 9 when
//! their write completes.
//!
//! If the state machine is behind the server's snapshot, it restores that snapshot first (§7).

use alloc::sync::Arc;

use crate::entry::Command;
use crate::note::Observer;
use crate::output::Output;
use crate::rule::Rule;
use crate::server::Server;
use crate::types::Index;

impl<C: Command, O: Observer> Server<C, O> {
    /// Limits [`Output::Apply`] and [`Output::Restore`] to indexes up to and including `limit`.
    ///
    /// By default there is no limit, and [`Server::poll`] returns entries as soon as they are
    /// committed and durable. A slow state machine can set a limit for backpressure and raise it
    /// when it is ready for more. The server keeps voting, replicating and committing in the
    /// meantime, and reads wait for the entries that they depend on.
    pub fn apply_up_to(&mut self, limit: Index) {
        self.apply_limit = limit;
    }

    /// Evicts commands from memory once they are both durable and applied.
    ///
    /// Calls `replace` for each such command from index `first` onward. The callback should
    /// substitute a small placeholder, such as a file offset. Returns the index to pass as `first`
    /// next time.
    ///
    /// Placeholders can later appear in messages to lagging followers, and you must load the real
    /// commands before sending those messages. Likewise, if you restart a server with placeholders
    /// in its log, load the commands when you apply them. [`Command::size_bytes`] must still return
    /// the size of the real command.
    ///
    /// # Examples
    ///
    /// ```
    /// # use raftworks_core::*;
    /// # use std::{collections::BTreeMap, sync::Arc};
    /// #[derive(Clone)]
    /// enum Page { Here(Arc<[u8]>), OnDisk { size_bytes: u64 } }
    ///
    /// impl Command for Page {
    ///     fn size_bytes(&self) -> u64 {
    ///         match self {
    ///             Page::Here(bytes) => bytes.len() as u64,
    ///             Page::OnDisk { size_bytes } => *size_bytes,
    ///         }
    ///     }
    /// }
    ///
    /// # fn main() -> Result<(), Box<dyn std::error::Error>> {
    /// # let alone = Configuration::new(vec![ServerId(1)])?;
    /// # let config = Config::new(ServerId(1));
    /// # let mut server: Server<Page> = Server::new(config, alone, Saved::default(), 1, Time(0))?;
    /// # let now = server.deadline().expect("an election timeout");
    /// # server.advance(now);
    /// # let mut disk: BTreeMap<Index, Entry<Page>> = BTreeMap::new();
    /// # for step in 0..9 {
    /// #     if step == 5 { server.propose(now, Page::Here(Arc::new([7; 4096])))?; }
    /// #     while let Some(output) = server.poll() {
    /// #         if let Output::Write(write) = output {
    /// #             disk.extend(server.entries_of(&write).map(|entry| (entry.index, entry.clone())));
    /// #             server.written(now, write.id)?;
    /// #         }
    /// #     }
    /// # }
    /// let next = server.unload(Index(1), |index, command| {
    ///     assert!(disk.contains_key(&index));
    ///     *command = Page::OnDisk { size_bytes: command.size_bytes() };
    /// });
    /// assert_eq!(next, server.last_applied().next());
    /// # let entry = server.log().get(Index(2)).and_then(Entry::command);
    /// # assert!(matches!(entry, Some(Page::OnDisk { size_bytes: 4096 })));
    /// # Ok(())
    /// # }
    /// ```
    pub fn unload(&mut self, first: Index, mut replace: impl FnMut(Index, &mut C)) -> Index {
        let last = self.applied.min(self.durability.stable());
        let mut index = first.max(self.log.base().index.next());
        while index <= last {
            if let Some(command) = self.log.command_mut(index) {
                replace(index, command);
            }
            index = index.next();
        }
        index
    }

    /// Peeks at the next [`Output::Restore`] or [`Output::Apply`], ignoring the limit set by
    /// [`Server::apply_up_to`].
    pub fn next_to_apply(&self) -> Option<Output<C>> {
        // Later entries build on the snapshot, so they wait for it even while it is being written.
        if let Some(restoring) = &self.restoring {
            let durable = restoring.after <= self.durability.durable();
            return durable.then(|| Output::Restore(Arc::clone(&restoring.snapshot)));
        }

        let first = self.applied.next();
        let last = self.last_to_apply();
        (last >= first).then(|| Output::Apply { first, last })
    }

    /// Returns the next snapshot or entries within the apply limit and advances the applied index.
    #[inline]
    pub(crate) fn poll_apply(&mut self) -> Option<Output<C>> {
        if self.restoring.is_some() {
            return self.poll_restore();
        }

        let last = self.last_to_apply().min(self.apply_limit);
        if last <= self.applied {
            return None;
        }

        let first = self.applied.next();
        self.applied = last;
        Some(Output::Apply { first, last })
    }

    #[cold]
    fn poll_restore(&mut self) -> Option<Output<C>> {
        let Some(Output::Restore(snapshot)) = self.next_to_apply() else {
            return None;
        };
        if snapshot.last.index > self.apply_limit {
            return None;
        }

        self.restoring = None;
        self.applied = snapshot.last.index;
        Some(Output::Restore(snapshot))
    }

    /// Returns the highest index that may be applied: the last entry that is both committed and
    /// locally durable.
    fn last_to_apply(&self) -> Index {
        if self.is_leader() && !self.config.rule_enabled(Rule::ApplyCommitted) {
            self.log.last().index
        } else {
            self.commit.min(self.durability.stable())
        }
    }
}
