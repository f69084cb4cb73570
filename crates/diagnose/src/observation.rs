//! Observations: the input of the [incident report](crate::incident).
//!
//! An observation is one thing that one member logged, such as "became candidate at term 4". The
//! [log reader](crate::logs) produces them, so that the analysis needs to know no log format.

use serde::Serialize;

/// One second, in microseconds.
pub(crate) const SECOND_US: i64 = 1_000_000;
/// Maximum number of members, including those that were removed.
pub(crate) const MAX_MEMBERS: usize = 64;

/// Everything that was read about one cluster.
#[derive(Debug)]
pub struct Observations {
    pub(crate) system: System,
    /// The name of each member, indexed by [`MemberId`].
    pub(crate) names: Vec<String>,
    /// The members whose logs do not say by which ID or address the others know them.
    pub(crate) anonymous: MemberSet,
    /// The name of each file.
    pub(crate) files: Vec<String>,
    /// The observations. Those that have the same time are in the order in which they happened.
    pub(crate) list: Vec<Observation>,
    /// The minimum election timeout, if the input states it.
    pub(crate) timeout_us: Option<i64>,
    /// The start of the time range. Earlier observations only provide context.
    pub(crate) since_us: i64,
    /// Sentences about parts of the input that were left out, or may have been misread.
    pub(crate) omissions: Vec<String>,
    /// Whether observations were dropped to save memory.
    pub(crate) is_truncated: bool,
}

/// The Raft implementation that was observed.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize)]
pub enum System {
    /// etcd, or a program that embeds its Raft library.
    #[serde(rename = "etcd")]
    Etcd,
    /// hashicorp/raft, as in Consul, Vault and Nomad.
    #[serde(rename = "hashicorp/raft")]
    Hashicorp,
    /// raft-rs, as in `TiKV`.
    #[serde(rename = "raft-rs")]
    RaftRs,
}

impl System {
    /// Returns the name of the system, such as `etcd`.
    pub fn name(self) -> &'static str {
        match self {
            System::Etcd => "etcd",
            System::Hashicorp => "hashicorp/raft",
            System::RaftRs => "raft-rs",
        }
    }
}

/// The severity of a line. Lower levels are not distinguished.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Level {
    /// A warning.
    Warning,
    /// An error, or a line without a level that reads like one.
    Error,
    /// A fatal error or a panic.
    Fatal,
}

/// One thing that a member logged.
#[derive(Clone, Debug)]
pub(crate) struct Observation {
    pub(crate) kind: Kind,
    /// The system whose pattern has matched the line.
    pub(crate) system: Option<System>,
    pub(crate) level: Option<Level>,
    /// The member that logged it.
    pub(crate) member: MemberId,
    /// The other member that it concerns.
    pub(crate) peer: Option<MemberId>,
    /// The member's term afterwards. hashicorp/raft logs only the term that it campaigns for.
    pub(crate) term: Option<u64>,
    /// Whether it belongs to a PreVote round.
    pub(crate) is_pre_vote: bool,
    /// The duration that the line reports, or zero.
    pub(crate) duration_us: i64,
    /// The voters, for [`Kind::Configuration`].
    pub(crate) voters: Box<[MemberId]>,
    /// The time on the member's own clock.
    pub(crate) time: Time,
    /// The time on a clock that is common to all members, as far as their skew is known.
    pub(crate) at_us: i64,
    /// Whether this is the first recognized line of a new process.
    pub(crate) is_launch: bool,
    /// A hash that is equal for messages that differ only in details, such as numbers.
    pub(crate) signature: u64,
    /// The number of similar lines that this one stands for, including itself.
    pub(crate) count: u64,
    /// Index into [`Observations::files`].
    pub(crate) file: u32,
    /// The line number.
    pub(crate) line: u64,
    /// The position among all observations, once they are sorted.
    pub(crate) order: u32,
    /// The message, for quoting.
    pub(crate) text: Box<str>,
}

impl Observation {
    pub(crate) fn new(kind: Kind, member: MemberId, time: Time, line: u64) -> Observation {
        Observation {
            kind,
            member,
            peer: None,
            term: None,
            is_pre_vote: false,
            duration_us: 0,
            voters: Box::default(),
            time,
            at_us: time.us,
            system: None,
            level: None,
            is_launch: false,
            signature: 0,
            count: 1,
            file: 0,
            line,
            order: 0,
            text: Box::default(),
        }
    }

    pub(crate) fn has_time(&self) -> bool {
        self.time.precision != Precision::Missing
    }

    pub(crate) fn is_fatal(&self) -> bool {
        self.level == Some(Level::Fatal)
    }

    /// Returns whether a pattern has matched the line.
    pub(crate) fn is_recognized(&self) -> bool {
        !matches!(self.kind, Kind::Boundary | Kind::Warning)
    }
}

/// The meaning of an observation.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(crate) enum Kind {
    /// A line of which only the time matters: the first, the last, or one next to a banner.
    Boundary,
    /// A warning or an error that no pattern matches.
    Warning,
    /// The process is starting. One start may log several such lines.
    Launch,
    /// Vault is starting, and logs at the info level. It runs no Raft until it is unsealed.
    SealedLaunch,
    /// Vault has been sealed, on request or during a shutdown.
    Sealed,
    /// Vault has been unsealed.
    Unsealed,
    /// k3s or RKE2 has started an etcd on a copy of the data. The reader leaves out that run.
    TemporaryLaunch,
    /// Vault has been initialized, by a temporary instance of Raft. The reader leaves out that run.
    Initialized,
    /// The member has stated its own name, and nothing else of interest.
    Identity,
    /// Consul or Nomad has discovered a server. The first one after a start is the writer itself.
    Discovery,
    /// The member has loaded its Raft state.
    Start,
    /// The member was started with `--force-new-cluster`.
    ForcedCluster,
    /// The process has begun an orderly shutdown.
    Stop,
    /// The member has learned of its removal from the cluster.
    Removed,
    /// The member has found a `peers.json`, which replaces its configuration.
    Recovery,
    /// The member uses a configuration with these `voters`.
    Configuration,
    /// The member has entered a phase of a campaign.
    Campaign(Phase),
    /// The leader `peer` has told the member to campaign.
    Transfer,
    /// The leader has begun to give up its role on request, in favor of `peer` if that is known.
    Handover,
    /// The member has won an election.
    Elected,
    /// The member has learned that `peer` leads.
    Leader,
    /// Consul's gossip says that `peer` was elected. That may be old news.
    Announcement,
    /// The application has noticed that the member no longer leads.
    Deposed,
    /// The member knows no leader. `peer` is the one that it knew until now.
    LostLeader,
    /// The member has become a follower.
    Follower,
    /// The leader has stepped down because it did not hear from a majority.
    QuorumLost,
    /// The member has learned of a higher term from `peer`.
    HigherTerm,
    /// The candidate has requested the vote of `peer`.
    Request,
    /// The member has decided on the vote request of `peer`.
    Vote(Answer),
    /// The candidate has received the decision of `peer`.
    Reply { is_granted: bool },
    /// The member has received a decision of `peer` on an election that has ended.
    LateReply,
    /// A write to the disk took `duration_us`.
    SlowSync,
    /// The leader has sent a heartbeat `duration_us` late.
    LateHeartbeat,
    /// The member could not reach `peer`.
    Unreachable(ConnectionError),
    /// The member has connected to `peer`.
    Reachable,
    /// The member has found that entries are missing from its log.
    LostEntries,
}

/// The phases of one campaign, in order. A system may skip any of them.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub(crate) enum Phase {
    Timeout,
    PreVote,
    Vote,
}

/// A voter's decision.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(crate) enum Answer {
    Granted,
    Refused,
    /// Refused, because the voter has a leader.
    HasLeader,
    /// Refused, because the candidate is not in the voter's configuration.
    NotMember,
}

/// The reason that a peer could not be reached.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(crate) enum ConnectionError {
    Refused,
    Closed,
    Timeout,
    Tls,
    Dns,
    ClusterId,
    Other,
}

/// A time as it was logged.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Time {
    /// Microseconds since 1970. The true time is not earlier.
    pub(crate) us: i64,
    pub(crate) precision: Precision,
}

/// The precision of a logged time.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Precision {
    Fraction,
    Seconds,
    /// The line has no timestamp, and has the time of an adjacent line.
    Missing,
}

impl Time {
    /// Returns the latest time at which the line can have been written.
    pub(crate) fn latest_us(self) -> Option<i64> {
        match self.precision {
            Precision::Fraction => Some(self.us),
            Precision::Seconds => Some(self.us - self.us % SECOND_US + SECOND_US),
            Precision::Missing => None,
        }
    }
}

/// Index of a member in [`Observations::names`].
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub(crate) struct MemberId(pub(crate) u16);

impl MemberId {
    pub(crate) fn index(self) -> usize {
        usize::from(self.0)
    }
}

/// A set of up to [`MAX_MEMBERS`] members.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub(crate) struct MemberSet(u64);

impl MemberSet {
    pub(crate) fn of(member: MemberId) -> MemberSet {
        MemberSet(1 << member.0)
    }

    pub(crate) fn insert(&mut self, member: MemberId) {
        self.0 |= 1 << member.0;
    }

    pub(crate) fn contains(self, member: MemberId) -> bool {
        self.0 & (1 << member.0) != 0
    }

    pub(crate) fn len(self) -> usize {
        self.0.count_ones() as usize
    }

    pub(crate) fn is_empty(self) -> bool {
        self.0 == 0
    }

    pub(crate) fn union(self, other: MemberSet) -> MemberSet {
        MemberSet(self.0 | other.0)
    }

    pub(crate) fn intersection(self, other: MemberSet) -> MemberSet {
        MemberSet(self.0 & other.0)
    }

    pub(crate) fn without(self, other: MemberSet) -> MemberSet {
        MemberSet(self.0 & !other.0)
    }

    /// Returns the size of a majority of this set.
    pub(crate) fn majority(self) -> usize {
        self.len() / 2 + 1
    }

    pub(crate) fn iter(self) -> impl Iterator<Item = MemberId> {
        let end = (u64::BITS - self.0.leading_zeros()) as u16;
        (0..end).map(MemberId).filter(move |&id| self.contains(id))
    }
}

impl FromIterator<MemberId> for MemberSet {
    fn from_iter<I: IntoIterator<Item = MemberId>>(members: I) -> MemberSet {
        let sets = members.into_iter().map(MemberSet::of);
        sets.fold(MemberSet::default(), MemberSet::union)
    }
}
