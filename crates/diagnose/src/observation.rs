//! Observations: the input of the [incident report](crate::incident).
//!
//! An observation is one thing that one member logged, such as "became candidate at term 4". The
//! [log reader](crate::logs) and the [run reader](crate::simulation) produce them, so that the
//! analysis needs to know neither log formats nor the simulator.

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
    /// The faults that a scenario injected, each with its time.
    pub(crate) faults: Vec<(i64, String)>,
    /// Sentences about parts of the input that were left out.
    pub(crate) omissions: Vec<String>,
    /// Whether observations were dropped to save memory.
    pub(crate) is_truncated: bool,
    /// Whether the timestamps state a year.
    pub(crate) has_year: bool,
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
    /// A simulated run.
    #[serde(rename = "simulator")]
    Simulator,
}

impl System {
    /// Returns the name of the system, such as `etcd`.
    pub fn name(self) -> &'static str {
        match self {
            System::Etcd => "etcd",
            System::Hashicorp => "hashicorp/raft",
            System::RaftRs => "raft-rs",
            System::Simulator => "the simulator",
        }
    }

    /// Returns whether a candidate logs the replies to its vote requests.
    pub(crate) fn logs_replies(self) -> bool {
        self != System::Hashicorp
    }
}

/// One thing that a member logged.
#[derive(Clone, Debug)]
pub(crate) struct Observation {
    pub(crate) kind: Kind,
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
    /// For how long the log had no line at all, up to shortly before this one. Zero if unknown.
    pub(crate) silence_us: i64,
    /// Index into [`Observations::files`].
    pub(crate) file: u32,
    /// The line number, or the number of the simulator's event.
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
            silence_us: 0,
            file: 0,
            line,
            order: 0,
            text: Box::default(),
        }
    }
}

/// The meaning of an observation.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(crate) enum Kind {
    /// The first or the last line of a log, whatever it says.
    Boundary,
    /// The process has started.
    Launch,
    /// k3s or RKE2 has started an etcd on a copy of the data. The reader leaves out that run.
    TemporaryLaunch,
    /// Vault has been initialized, by a temporary instance of Raft. The reader leaves out that run.
    Initialized,
    /// The member has stated its own address, and nothing else of interest.
    Identity,
    /// Consul or Nomad has discovered a server. The first one after a start is the writer itself.
    Discovery,
    /// The member has loaded its Raft state.
    Start,
    /// The member was started with `--force-new-cluster`.
    ForcedCluster,
    /// The process has begun an orderly shutdown.
    Stop,
    /// The simulator has crashed the member.
    Crash,
    /// The member uses a configuration with these `voters`.
    Configuration,
    /// The member has entered a phase of a campaign.
    Campaign(Phase),
    /// An operator has told the member to campaign.
    Prompted,
    /// The leader `peer` has told the member to campaign.
    Transfer,
    /// The leader has begun to give up its role on request, in favor of `peer` if that is known.
    Handover,
    /// The member has won an election.
    Elected,
    /// The member has learned that `peer` leads.
    Leader,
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
    /// The simulator had paused the member for `duration_us`.
    Pause,
    /// The member could not reach `peer`.
    Unreachable(ConnectionError),
    /// The member has connected to `peer`.
    Reachable,
    /// The member has found that entries are missing from its log.
    LostEntries,
    /// One of the simulator's checks has failed.
    Violation,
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
    /// A refusal that etcd's prober reports. It repeats an error for a while after it has ended.
    RefusedEarlier,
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
    /// Microseconds since 1970, or since the start of a simulation. The true time is not earlier.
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
