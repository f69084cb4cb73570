//! What an operator does when a quorum is gone for ever: other members, without asking anybody.

use alloc::sync::Arc;
use alloc::vec::Vec;

use crate::configuration::{Configuration, Members};
use crate::entry::{Entry, Payload};
use crate::output::{HardState, LogWrite, Saved, Write};
use crate::refusal::ConfigurationError;
use crate::types::{Position, ServerId, Term, WriteId};

/// So many terms are left out. Another server may have entries of the next ones, and two
/// logs that have the same index and term are taken for the same up to there.
const TERMS_LEFT_OUT: u64 = 1000;

impl<C> Saved<C> {
    /// The end of the log. Of two servers, the one where it is greater (by the term first) has
    /// all that the other knows to be committed (§5.4.1).
    pub fn last(&self) -> Position {
        let covered = self.snapshot.as_ref().map(|snapshot| snapshot.last);
        let covered = covered.unwrap_or_default();
        let last = self.entries.last().map_or(covered, Entry::position);
        if last.index < covered.index {
            covered
        } else {
            last
        }
    }

    /// The write that makes these the members without asking anybody, with the entry that it
    /// brings. This is for an operator, when **a quorum is gone for ever** and the cluster
    /// could neither elect nor commit again.
    ///
    /// **Committed entries can be lost**, with what clients were told of them: those that only
    /// the missing servers have. Where these can be repaired, repair them instead. Otherwise:
    ///
    /// 1. Make sure that the missing servers stay away. A quorum of them that came back would
    ///    elect a leader of its own and answer clients: there would be two clusters.
    /// 2. Stop the others, and choose the one whose log [ends last](Saved::last).
    ///    Only it can be elected, so a witness is refused.
    /// 3. Make this write durable there, like any other, and on no other server. The new
    ///    members must contain it.
    /// 4. Start them again. The others learn of it from this one, and so do new ones.
    ///
    /// Former members that are not among the new ones are [locked out](Members::locked_out).
    /// `founders` is the configuration that the cluster began with, as for
    /// [`Server::new`](crate::Server::new).
    ///
    /// ```
    /// use raftworks_core::{Config, Configuration, Members, Saved, Server, ServerId, Time};
    ///
    /// // Of three servers, 2 and 3 are gone.
    /// let founders = Configuration::new([1, 2, 3].map(ServerId).to_vec())?;
    /// let mut disk = Saved::<Vec<u8>>::default();
    /// let (write, entry) = disk.force_members(&founders, Members::new(vec![ServerId(1)])?)?;
    /// disk.apply(&write, [entry]);
    ///
    /// let config = Config::new(ServerId(1));
    /// let server = Server::<_, ()>::new(config, founders, disk, 1, Time(0))?;
    /// assert_eq!(server.configuration().voters(), [ServerId(1)]);
    /// # Ok::<(), Box<dyn core::error::Error>>(())
    /// ```
    pub fn force_members(
        &self,
        founders: &Configuration,
        members: Members,
    ) -> Result<(Write, Entry<C>), ConfigurationError> {
        let snapshot = self.snapshot.as_ref();
        let lacks = |entry: &Entry<C>| matches!(entry.payload, Payload::Omitted);
        if snapshot.is_some_and(|it| it.omitted) || self.entries.iter().any(lacks) {
            return Err(ConfigurationError::OnlyWitnesses);
        }
        let first = snapshot.map_or(founders, |snapshot| &*snapshot.configuration);
        let later = self.entries.iter().filter_map(Entry::configuration);
        let known = || core::iter::once(first).chain(later.clone().map(|known| &**known));
        let former = known().flat_map(Configuration::all);
        let locked_out = known().flat_map(Configuration::locked_out);
        let members = match known().last().and_then(Configuration::members) {
            Some(latest) => members.after(latest)?,
            None => members,
        };
        let gone: Vec<ServerId> = former.filter(|&id| !members.contains(id)).collect();
        let members = members.with_locked_out(locked_out.chain(gone).collect())?;

        let last = self.last();
        let term = self.hard_state.term.max(last.term);
        let entry = Entry {
            index: last.index.next(),
            term: Term(term.0.saturating_add(TERMS_LEFT_OUT)),
            payload: Payload::Configuration(Arc::new(Configuration::from(members))),
        };
        let write = Write {
            id: WriteId(0),
            hard_state: Some(HardState {
                term: entry.term,
                voted_for: None,
            }),
            snapshot: None,
            compact: snapshot.map(|snapshot| snapshot.last.index),
            log: Some(LogWrite {
                first: entry.index,
                last: entry.index,
            }),
        };
        Ok((write, entry))
    }
}
