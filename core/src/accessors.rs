//! Read-only accessors for a server's state.

use crate::config::Config;
use crate::log::{Log, Range};
use crate::message::Message;
use crate::output::{LogWrite, Write};
use crate::progress::Progress;
use crate::role::{Role, RoleState};
use crate::server::Server;
use crate::types::{Index, Round, ServerId, Term, Time, WriteId};

impl<C, O> Server<C, O> {
    /// Returns this server's ID.
    pub fn id(&self) -> ServerId {
        self.config.id
    }

    /// Returns this server's settings.
    pub fn config(&self) -> &Config {
        &self.config
    }

    /// Returns the current role.
    pub fn role(&self) -> Role {
        match self.role {
            RoleState::Follower { .. } => Role::Follower,
            RoleState::PreCandidate { .. } => Role::PreCandidate,
            RoleState::Candidate { .. } => Role::Candidate,
            RoleState::Leader(_) => Role::Leader,
        }
    }

    /// Returns whether this server is the leader of its current term. A newer term may already have
    /// another leader.
    pub fn is_leader(&self) -> bool {
        matches!(self.role, RoleState::Leader(_))
    }

    /// Returns the leader of the current term, if known.
    pub fn leader(&self) -> Option<ServerId> {
        match &self.role {
            RoleState::Follower { leader } => *leader,
            RoleState::PreCandidate { .. } | RoleState::Candidate { .. } => None,
            RoleState::Leader(_) => Some(self.config.id),
        }
    }

    /// Returns the current term.
    pub fn term(&self) -> Term {
        self.hard_state.term
    }

    /// Returns the candidate that this server voted for in the current term, if any.
    pub fn voted_for(&self) -> Option<ServerId> {
        self.hard_state.voted_for
    }

    /// Returns the log, including entries that are not durable yet.
    pub fn log(&self) -> &Log<C> {
        &self.log
    }

    /// Returns the entries that `write` appends.
    ///
    /// Call this before you pass the server another input, which could replace the entries. Calling
    /// [`Server::poll`] in between is safe.
    pub fn entries_of(&self, write: &Write) -> Range<'_, C> {
        let empty_range = LogWrite {
            first: Index(1),
            last: Index::ZERO,
        };
        let LogWrite { first, last } = write.log.unwrap_or(empty_range);
        self.log.range(first, last)
    }

    /// Returns the highest index that this server knows to be committed.
    pub fn commit_index(&self) -> Index {
        self.commit
    }

    /// Returns the highest index that [`Server::poll`] has delivered for applying. An asynchronous
    /// state machine may still be behind it.
    pub fn last_applied(&self) -> Index {
        self.applied
    }

    /// Returns the highest index up to which the log is durable.
    pub fn stable_index(&self) -> Index {
        self.durability.stable()
    }

    /// Returns the next time at which to call [`Server::advance`].
    ///
    /// This is the earliest of the election timeout, the next heartbeat, and the timeouts of any
    /// leadership transfer and pending reads. Returns `None` if no timer is running, for example on
    /// an idle learner.
    pub fn deadline(&self) -> Option<Time> {
        let own = self.timer();
        let transfer = match &self.role {
            RoleState::Leader(leader) => leader.transfer.map(|transfer| transfer.deadline),
            _ => None,
        };
        let read = self
            .reads
            .front()
            .map(|read| read.started.after_us(self.config.read_timeout_us));

        // The first arm is a fast path: usually no transfer or read is pending.
        match (own, transfer.or(read)) {
            (own, None) => own,
            _ => [own, transfer, read].into_iter().flatten().min(),
        }
    }

    /// Returns the time of the leader's next heartbeat or of any other server's election timeout,
    /// or `None` for a follower that may not campaign.
    pub fn timer(&self) -> Option<Time> {
        (self.may_campaign || self.is_leader()).then_some(self.deadline)
    }

    /// Returns whether this server may start elections.
    ///
    /// Normally, it must be a voter in the last committed configuration or a later one, and have
    /// [`Config::campaigns`] enabled.
    pub fn may_campaign(&self) -> bool {
        self.may_campaign
    }

    /// Returns the index of the first entry in this leader's term, or `None` if this server is not
    /// the leader.
    ///
    /// Until that entry is committed, the leader's commit index may be out of date.
    pub fn first_index_of_term(&self) -> Option<Index> {
        match &self.role {
            RoleState::Leader(leader) => Some(leader.first_index),
            _ => None,
        }
    }

    /// Returns the full duration of the current election timeout, in microseconds. The value is
    /// meaningless on a leader.
    pub fn election_timeout_us(&self) -> u64 {
        self.election_timeout_us
    }

    /// Returns the replication state of each follower, or an empty slice if this server is not the
    /// leader.
    pub fn followers(&self) -> &[Progress] {
        match &self.role {
            RoleState::Leader(leader) => &leader.followers,
            _ => &[],
        }
    }

    /// Returns the latest heartbeat round that a quorum has acknowledged, or zero if this server is
    /// not the leader. It increases for as long as the leader is in contact with a quorum.
    pub fn confirmed_round(&self) -> Round {
        match &self.role {
            RoleState::Leader(leader) => leader.confirmed_round,
            _ => Round(0),
        }
    }

    /// Returns the replies counted in the current election or PreVote round, as `(voter, granted)`
    /// pairs. The iterator is empty if this server is not campaigning.
    pub fn votes(&self) -> impl Iterator<Item = (ServerId, bool)> + '_ {
        let votes = match &self.role {
            RoleState::PreCandidate { votes } | RoleState::Candidate { votes } => votes.as_slice(),
            _ => &[],
        };
        votes.iter().map(|vote| (vote.voter, vote.granted))
    }

    /// Returns the messages that are held back until a write is durable, each with the ID of that
    /// write.
    pub fn held(&self) -> impl Iterator<Item = (WriteId, &Message<C>)> {
        let durable = self.durability.durable();
        self.outbox
            .iter()
            .filter(move |(after, _)| *after > durable)
            .map(|(after, message)| (*after, message))
    }
}
