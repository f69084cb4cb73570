//! What the application gets: committed entries and snapshots, as far as it wants them.

use alloc::sync::Arc;

use crate::entry::Command;
use crate::note::Observer;
use crate::output::Output;
use crate::rule::Rule;
use crate::server::Server;
use crate::types::Index;

impl<C: Command, O: Observer> Server<C, O> {
    /// Hands out entries and snapshots up to here, and no further, until this is called
    /// again. Without a call, everything that is committed is handed out at once.
    ///
    /// This is for an application that takes time: it asks for as much as it can do next.
    /// Meanwhile the server votes, replicates and commits, and reads wait for what they
    /// must see. The next [`Server::poll`] brings what may be handed out now.
    pub fn apply_up_to(&mut self, limit: Index) {
        self.apply_limit = limit;
    }

    /// Lets commands leave memory that are on the disk and applied, from `first` on. `replace`
    /// puts something smaller in the place of each, such as where it stands in a file. The answer
    /// is where to go on the next time.
    ///
    /// From then on, only messages to followers that are behind bring such a command: whoever
    /// sends one fetches what it says. So does whoever starts a server with them, when they are
    /// applied. [`Command::size_bytes`] still has to tell the size of all that is sent.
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

    /// What the application gets next, whether it wants it already or not: an
    /// [`Output::Restore`], or an [`Output::Apply`] with all entries that could be applied.
    pub fn next_to_apply(&self) -> Option<Output<C>> {
        if let Some(restoring) = &self.restoring {
            let durable = restoring.after <= self.durability.durable();
            return durable.then(|| Output::Restore(Arc::clone(&restoring.snapshot)));
        }
        let (first, last) = (self.applied.next(), self.last_to_apply());
        (last >= first).then(|| Output::Apply { first, last })
    }

    /// The same, as far as the application wants it: it has that now.
    #[inline]
    pub(crate) fn hand_out(&mut self) -> Option<Output<C>> {
        if self.restoring.is_some() {
            return self.hand_out_snapshot();
        }
        let first = self.applied.next();
        let last = self.last_to_apply().min(self.apply_limit);
        if last < first {
            return None;
        }
        self.applied = last;
        Some(Output::Apply { first, last })
    }

    #[cold]
    fn hand_out_snapshot(&mut self) -> Option<Output<C>> {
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

    /// The last entry that could be applied.
    fn last_to_apply(&self) -> Index {
        if self.is_leader() && !self.config.keeps(Rule::ApplyCommitted) {
            self.log.last().index
        } else {
            self.commit.min(self.durability.stable())
        }
    }
}
