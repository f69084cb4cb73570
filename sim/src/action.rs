//! What a reader or a scenario does to the cluster.

use raftworks_core::{Index, ServerId};

use crate::attack::Attack;
use crate::client::ReadMode;
use crate::fault::Fault;
use crate::flight::MessageId;
use crate::link::LinkChange;
use crate::refusal::Refusal;
use crate::settings::{MemberSettings, Setting};

/// One action. It becomes one event of the run.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Action {
    /// Stop these servers; what their disks have not finished writing is lost.
    Crash(Selector),
    /// Start these servers again from what their disks hold.
    Restart(Selector),
    /// Stall these servers: memory stays, nothing happens in them.
    Pause(Selector),
    /// End the stall; what was due happens now.
    Resume(Selector),
    /// Let these servers' election timeouts run out now.
    TimeOut(Selector),
    /// Let these servers start elections now, without asking first whether they can win.
    Campaign(Selector),
    /// Cut the links from each of the first to each of the second; the other
    /// direction is as it was.
    Cut {
        /// Senders.
        from: Selector,
        /// Receivers.
        to: Selector,
    },
    /// Undo [`Action::Cut`].
    Restore {
        /// Senders.
        from: Selector,
        /// Receivers.
        to: Selector,
    },
    /// Change how links treat messages, one direction.
    SetLink {
        /// Senders.
        from: Selector,
        /// Receivers.
        to: Selector,
        /// What changes.
        change: LinkChange,
    },
    /// Cut all links between different groups, both ways, and restore those
    /// within each. Servers in no group are as they were. A group that stands alone is
    /// cut off from all others, and their links are as they were.
    Partition(Vec<Vec<Selector>>),
    /// Restore all links.
    Heal,
    /// Heal a core for good, which the simulator chooses, and leave the rest
    /// broken for good: what a chaotic run ends with, to see whether the cluster
    /// recovers.
    Settle,
    /// The reader's client writes, asking this server first.
    Write {
        /// The key to set.
        key: String,
        /// The value to set it to.
        value: String,
        /// Whom it asks first; the leader, when nobody is named.
        to: Option<Selector>,
    },
    /// The reader's client reads, asking this server first.
    Read {
        /// The key to read.
        key: String,
        /// What makes the answer current, if anything.
        mode: ReadMode,
        /// Whom it asks first; the leader, when nobody is named.
        to: Option<Selector>,
    },
    /// The reader's client sets a key if it has the expected value.
    CompareAndSet {
        /// The key.
        key: String,
        /// The value that it must have; none, if there must be none.
        expected: Option<String>,
        /// The value that it gets.
        value: String,
        /// Whom it asks first; the leader, when nobody is named.
        to: Option<Selector>,
    },
    /// The reader's client sends its last request once more.
    SendAgain {
        /// Whom it asks; the leader, when nobody is named.
        to: Option<Selector>,
    },
    /// The reader's client gives up what it waits for, and never knows what
    /// became of it.
    Abandon,
    /// Hand leadership to this server (dissertation 3.10).
    Transfer {
        /// The next leader.
        to: Selector,
        /// Who is asked to do it; the leader, when nobody is named.
        by: Option<Selector>,
    },
    /// Change who takes part (§6).
    Change {
        /// How.
        change: MemberChange,
        /// Who is asked to do it; the leader, when nobody is named.
        by: Option<Selector>,
    },
    /// What an operator does when a quorum is gone for ever: this server starts again, and
    /// takes these for the members, without asking anybody. Committed entries can be lost.
    ForceMembers {
        /// The members from now on.
        members: MemberSettings,
        /// The server.
        on: Selector,
    },
    /// Let these servers take a snapshot and compact their logs (§7).
    Snapshot(Selector),
    /// Crash these servers, and lose everything that is on their disks.
    Wipe(Selector),
    /// Let servers count again that lost what they had acknowledged.
    Readmit(Selector),
    /// Change an option of Raft, on all servers.
    Switch(Setting),
    /// Lose this message.
    Drop(MessageId),
    /// Send a copy of this message after it, with an identity of its own.
    Duplicate(MessageId),
    /// Stop this message where it is.
    Hold(MessageId),
    /// Let a held message go on.
    Release(MessageId),
    /// A fault of another kind, or the undoing of one.
    Fault(Fault),
    /// What an attacker does, or what keeps it out.
    Attack(Attack),
    /// The scenario steps back: it does and says nothing any more. Where a line of a
    /// scenario says so, that concerns the lines above it.
    TakeOver,
}

/// The body of [`Action::selectors`] and `Action::selectors_mut`, which differ only in mutability.
macro_rules! selectors_of {
    ($action:expr) => {
        match $action {
            Action::Crash(who)
            | Action::Restart(who)
            | Action::Pause(who)
            | Action::Resume(who)
            | Action::TimeOut(who)
            | Action::Campaign(who)
            | Action::Snapshot(who)
            | Action::Wipe(who)
            | Action::Readmit(who)
            | Action::ForceMembers { on: who, .. } => [Some(who), None],
            Action::Cut { from, to }
            | Action::Restore { from, to }
            | Action::SetLink { from, to, .. } => [Some(from), Some(to)],
            Action::Write { to, .. }
            | Action::Read { to, .. }
            | Action::CompareAndSet { to, .. }
            | Action::SendAgain { to } => [to.into(), None],
            Action::Transfer { to, by } => [Some(to), by.into()],
            Action::Change { change, by } => match change {
                MemberChange::AddVoter(who)
                | MemberChange::AddLearner(who)
                | MemberChange::AddWitness(who)
                | MemberChange::Remove(who) => [Some(who), by.into()],
                MemberChange::Replace { .. } | MemberChange::Leave | MemberChange::Quorums(_) => {
                    [None, by.into()]
                }
            },
            Action::Partition(_)
            | Action::Heal
            | Action::Settle
            | Action::Abandon
            | Action::Switch(_)
            | Action::Drop(_)
            | Action::Duplicate(_)
            | Action::Hold(_)
            | Action::Release(_)
            | Action::Fault(_)
            | Action::Attack(_)
            | Action::TakeOver => [None, None],
        }
    };
}

impl Action {
    /// Returns the action's server arguments: first the servers that it acts on, then the other
    /// end of a link or the server that receives an operator's request.
    ///
    /// Selectors nested in a partition, a [`Fault`] or an [`Attack`] are not included.
    pub fn selectors(&self) -> [Option<&Selector>; 2] {
        selectors_of!(self)
    }

    /// Returns mutable references to the [selectors](Action::selectors).
    pub(crate) fn selectors_mut(&mut self) -> [Option<&mut Selector>; 2] {
        selectors_of!(self)
    }

    /// The same for this server, where it can be done to any.
    #[must_use]
    pub fn aimed_at(mut self, server: ServerId) -> Action {
        if let Some(target) = self.target_mut() {
            *target = Selector::Server(server);
        }
        self
    }

    /// Whether a client asks for something, and nobody touches the cluster.
    pub fn is_request(&self) -> bool {
        matches!(
            self,
            Action::Write { .. }
                | Action::Read { .. }
                | Action::CompareAndSet { .. }
                | Action::SendAgain { .. }
                | Action::Abandon
        )
    }

    /// The servers that it is done to or that are asked first, where they are all that it
    /// says of servers.
    pub(crate) fn target(&self) -> Option<Selector> {
        self.clone().target_mut().cloned()
    }

    fn target_mut(&mut self) -> Option<&mut Selector> {
        match self {
            Action::Transfer { to: who, .. }
            | Action::Fault(
                Fault::Crash { who, .. }
                | Fault::Slow { who, .. }
                | Fault::Backup(who)
                | Fault::RollBack(who)
                | Fault::Disk { who, .. }
                | Fault::Clock { who, .. },
            ) => Some(who),
            Action::Campaign(_) | Action::Change { .. } | Action::ForceMembers { .. } => None,
            other => match other.selectors_mut() {
                [who, None] => who,
                [_, Some(_)] => None,
            },
        }
    }
}

/// A change of the members.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum MemberChange {
    /// One more voter, or a learner becomes one.
    AddVoter(Selector),
    /// One more learner, or a voter becomes one.
    AddLearner(Selector),
    /// One more voter that keeps no commands.
    AddWitness(Selector),
    /// One server less.
    Remove(Selector),
    /// These instead, by joint consensus; it ends by itself, or stays joint.
    Replace {
        /// The new members.
        members: MemberSettings,
        /// Whether it waits for [`MemberChange::Leave`].
        stay: bool,
    },
    /// End a joint configuration.
    Leave,
    /// Quorums of other sizes.
    Quorums(raftworks_core::Quorums),
}

impl MemberChange {
    /// The one server that comes or goes.
    pub fn whom(&self) -> Option<&Selector> {
        match self {
            MemberChange::AddVoter(who)
            | MemberChange::AddLearner(who)
            | MemberChange::AddWitness(who)
            | MemberChange::Remove(who) => Some(who),
            _ => None,
        }
    }
}

/// Which servers an action means. Resolved at the moment it happens.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Selector {
    /// This one.
    Server(ServerId),
    /// The leader: of several, the one with the highest term that is up.
    Leader,
    /// The lowest-numbered server that is up and does not lead.
    Follower,
    /// All servers that are up and do not lead.
    Followers,
    /// The servers that are down.
    Down,
    /// All servers.
    All,
    /// All servers that are up.
    Up,
    /// The servers that are stalled.
    Paused,
    /// The servers that are up and ask for votes, or whether they would get them.
    Candidates,
    /// Those who vote, in the leader's configuration; without a leader, in the
    /// latest one that a server has.
    Voters,
    /// Those who receive the log without a vote, in the same configuration.
    Learners,
    /// The voters that keep no commands, in the same configuration.
    Witnesses,
    /// The fewest voters that are more than half of them: the leader, then those
    /// that are up, then those that are down, each by their numbers.
    Majority,
    /// The voters that are not in [`Selector::Majority`].
    Minority,
    /// The server that is up and whose log is the most up-to-date (§5.4.1); the
    /// lowest-numbered of several.
    Newest,
    /// The server that is up and whose log is the least up-to-date.
    Oldest,
    /// The servers whose logs have an entry at this index, or had it before a
    /// snapshot took its place.
    With(Index),
    /// The servers whose logs end before this index.
    Without(Index),
    /// In a partition: the servers that no other group names.
    Rest,
    /// The servers that the scenario gave this name.
    Named(String),
    /// All that these mean.
    Several(Vec<Selector>),
}

impl From<ServerId> for Selector {
    fn from(id: ServerId) -> Selector {
        Selector::Server(id)
    }
}

/// Who did it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Author {
    /// A line of the scenario.
    Scenario,
    /// The reader.
    Reader,
}

/// What keeps an action from being done.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Hindrance {
    /// This server is down.
    Down(ServerId),
    /// This server is stalled.
    Paused(ServerId),
    /// This server leads, and waits for no election timeout.
    Leads(ServerId),
    /// This server may not lead, and starts no election.
    MayNotLead(ServerId),
    /// This server promised its leader to keep quiet while a lease runs.
    Promised(ServerId),
    /// This server has nothing to put into a new snapshot.
    NothingApplied(ServerId),
    /// A server is to be parted from itself.
    NoLink(ServerId),
    /// Healing would promise nothing.
    TooFewMayLead,
    /// No copy of this server's disk was taken.
    NoCopy(ServerId),
    /// The reader's client asked for nothing yet, or waits for nothing.
    NothingAsked,
    /// No such message was read there, or is on its way, or is held.
    NoSuchMessage,
    /// No administrator has signed it.
    NotSigned,
}

/// Why an action could not be done. It is recorded all the same, and changes
/// nothing.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Skipped {
    /// The selector means no server at this moment.
    Nobody(Selector),
    /// The selector means several servers, and this is done to one.
    Several(Selector),
    /// There is no such server.
    NoSuchServer(ServerId),
    /// There is no such message any more, or not yet.
    NoSuchMessage(MessageId),
    /// Everything it would do is so already (a server that is down cannot crash).
    NothingToDo,
    /// Somebody is in no state for it.
    NotPossible(Hindrance),
    /// Its disk cannot be read.
    Unreadable(ServerId),
    /// The reader's client still waits for an answer to many requests.
    ClientBusy,
    /// The server that was asked said no, for this reason.
    Refused(Refusal),
}
