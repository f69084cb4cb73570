//! Lets an operator replace a cluster's members without consensus. This is not part of Raft.
//!
//! A membership change must be committed like any other entry (§6). A cluster that has permanently
//! lost its quorum therefore cannot even remove the lost servers. As a last resort, an operator
//! stops a survivor and appends a configuration entry directly to its disk. A server uses the
//! latest configuration in its log, so the survivor restarts with the new members.
//!
//! For example, suppose that servers 2 and 3 of three are destroyed. The operator makes server 1
//! the only voter, and it elects itself. Any entry that only servers 2 and 3 had stored is lost,
//! even if it was committed. The two are also locked out, so their messages are rejected if they
//! return after all.

use alloc::sync::Arc;
use alloc::vec::Vec;

use crate::configuration::{Configuration, Members};
use crate::entry::{Entry, Payload};
use crate::error::ConfigurationError;
use crate::output::{HardState, LogWrite, Saved, Write};
use crate::types::{Position, ServerId, Term, WriteId};

/// Number of terms that a forced entry skips. Other servers may have entries from the next few
/// terms, and reusing one of their index and term pairs would violate Log Matching.
const SKIPPED_TERMS: u64 = 1000;

impl<C> Saved<C> {
    /// Returns the position of the last entry, taking the snapshot into account.
    ///
    /// Among an election quorum, the server with the greatest position has every committed entry
    /// (§5.4.1). Among fewer servers, it is only the best guess, and can lack an entry that another
    /// of them has applied, as with the logs of Figure 8.
    pub fn last(&self) -> Position {
        let covered = self
            .snapshot
            .as_ref()
            .map_or(Position::default(), |snapshot| snapshot.last);
        self.valid_entries().last().map_or(covered, Entry::position)
    }

    /// Returns the stored entries, or none if they end before the snapshot or conflict with it. A
    /// crash leaves such entries behind if it interrupts the installation of a snapshot.
    fn valid_entries(&self) -> &[Entry<C>] {
        let Some(snapshot) = &self.snapshot else {
            return &self.entries;
        };

        let covered = self
            .entries
            .partition_point(|entry| entry.index <= snapshot.last.index);
        let last_covered = covered.checked_sub(1).and_then(|at| self.entries.get(at));
        if last_covered.is_none_or(|entry| entry.position() == snapshot.last) {
            &self.entries
        } else {
            &[]
        }
    }

    /// Builds a write and a log entry that replace the cluster's members without consensus.
    ///
    /// This is a last resort for when **a quorum is permanently lost**, so that the cluster can
    /// neither elect a leader nor commit. **Committed entries can be lost**, including writes
    /// already acknowledged to clients. Only the chosen server's log is kept, and even the most
    /// up-to-date survivor can lack an entry that another survivor has applied. Repair the missing
    /// servers if you can. Otherwise:
    ///
    /// 1. Make sure that the missing servers stay down. If a quorum of them returned, it would
    ///    elect its own leader and cause split brain.
    /// 2. Stop the surviving servers and copy their disks. Choose the one with the [most up-to-date
    ///    log](Saved::last). It must be able to lead, because the new entry will put its log ahead
    ///    of all others.
    /// 3. Call this method for that server only, and persist the write, including its
    ///    [compaction](Write::compact). `members` must include the server as a voter.
    /// 4. Restart the survivors. They, and any new servers, receive the configuration from the
    ///    chosen server.
    ///
    /// If you choose a server that lacks an entry which another survivor still knows to be
    /// committed after its restart, that survivor refuses the new log with
    /// [`ConflictsWithCommitted`](crate::ReceiveError::ConflictsWithCommitted), and may keep
    /// starting elections. Stop it, save any data that you need from it, and
    /// [remove](crate::Change::Remove) it. Then erase its disk and add it under a new ID. If the
    /// others have no quorum without it, force the members again, leaving it out.
    ///
    /// Former members that are not in `members` are [locked out](Members::locked_out).
    /// `initial_configuration` is the configuration that the cluster was created with, as for
    /// [`Server::new`](crate::Server::new).
    ///
    /// # Errors
    ///
    /// Returns [`ConfigurationError::LockedOut`] if `members` includes a locked-out server.
    ///
    /// # Examples
    ///
    /// ```
    /// use raftworks_core::{Config, Configuration, Members, Saved, Server, ServerId, Time};
    ///
    /// // Servers 2 and 3 of a three-server cluster are permanently lost.
    /// let initial = Configuration::new([1, 2, 3].map(ServerId).to_vec())?;
    /// let mut disk = Saved::<Vec<u8>>::default();
    /// let (write, entry) = disk.force_members(&initial, Members::new(vec![ServerId(1)])?)?;
    /// disk.apply(&write, [entry]);
    ///
    /// let config = Config::new(ServerId(1));
    /// let server = Server::<_, ()>::new(config, initial, disk, 1, Time(0))?;
    /// assert_eq!(server.configuration().voters(), [ServerId(1)]);
    /// # Ok::<(), Box<dyn core::error::Error>>(())
    /// ```
    pub fn force_members(
        &self,
        initial_configuration: &Configuration,
        members: Members,
    ) -> Result<(Write, Entry<C>), ConfigurationError> {
        let members = self.lock_out_former_members(initial_configuration, members)?;

        let last = self.last();
        let term = self.hard_state.term.max(last.term);
        let entry = Entry {
            index: last.index.next(),
            term: Term(term.0.saturating_add(SKIPPED_TERMS)),
            payload: Payload::Configuration(Arc::new(Configuration::from(members))),
        };

        let write = Write {
            // No server issued this write, so it takes the ID that servers never use.
            id: WriteId(0),
            hard_state: Some(HardState {
                term: entry.term,
                voted_for: None,
            }),
            snapshot: None,
            // Stale entries that the snapshot covers must not stay in front of the new entry.
            compact: self.snapshot.as_ref().map(|snapshot| snapshot.last.index),
            log: Some(LogWrite {
                first: entry.index,
                last: entry.index,
            }),
        };
        Ok((write, entry))
    }

    /// Completes `members` with addresses from the latest configuration, and locks out every other
    /// server that a known configuration includes or has locked out.
    fn lock_out_former_members(
        &self,
        initial_configuration: &Configuration,
        mut members: Members,
    ) -> Result<Members, ConfigurationError> {
        let first = self
            .snapshot
            .as_ref()
            .map_or(initial_configuration, |snapshot| &*snapshot.configuration);
        let later = self.valid_entries().iter().filter_map(Entry::configuration);
        let known = core::iter::once(first).chain(later.map(|configuration| &**configuration));

        let latest = known.clone().last().unwrap_or(first);
        if let Some(incoming) = latest.members() {
            members = members.inherit_from(incoming)?;
        }

        // If a joint configuration was removing a survivor, only its outgoing set has the address.
        for (id, address) in latest.outgoing().into_iter().flat_map(Members::addresses) {
            if members.contains(id) && members.address(id).is_none() {
                members = members.with_address(id, Arc::clone(address));
            }
        }

        let removed = known
            .clone()
            .flat_map(Configuration::all)
            .filter(|&id| !members.contains(id));
        let locked_out: Vec<ServerId> = known
            .flat_map(Configuration::locked_out)
            .chain(removed)
            .collect();
        members.with_locked_out(locked_out)
    }
}
