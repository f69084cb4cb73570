//! The observations by member and time, and the settings that follow from them.

use super::clocks::Clocks;
use super::windows::{
    BURST_US, CAMPAIGN_INTERVALS_US, DEFAULT_TIMEOUT_US, NEARBY_US, SLOW_DEFAULT_TIMEOUT_US, STALL,
    Timeouts,
};
use crate::observation::{
    Kind, MemberId, MemberSet, Observation, Observations, Phase, Precision, SECOND_US, System,
};

/// Sorted observations, with fast access to those of one member or period.
pub(super) struct Index<'a> {
    pub(super) input: &'a Observations,
    pub(super) clocks: Clocks,
    /// All members that the logs name.
    pub(super) members: MemberSet,
    /// The members whose logs were read.
    pub(super) logged: MemberSet,
    /// The minimum election timeout, which is an estimate unless the input states it.
    timeout_us: i64,
    /// Whether a member logs each leader that it learns of. etcd does, but its library may not.
    pub(super) names_leaders: bool,
    /// The observations that each member has logged.
    own: Vec<Vec<&'a Observation>>,
    /// The observations that other members have logged about each member.
    about: Vec<Vec<&'a Observation>>,
    /// The lines that list the voters.
    pub(super) configurations: Vec<(&'a Observation, MemberSet)>,
    /// The members that were voters at any time, or may have been.
    pub(super) all_voters: MemberSet,
}

impl<'a> Index<'a> {
    pub(super) fn new(input: &'a Observations, clocks: Clocks) -> Index<'a> {
        let count = input.names.len();
        let (mut own, mut about) = (vec![Vec::new(); count], vec![Vec::new(); count]);
        for line in &input.list {
            own[line.member.index()].push(line);
            if let Some(peer) = line.peer.filter(|&peer| peer != line.member) {
                about[peer.index()].push(line);
            }
        }
        let names_leaders = match input.system {
            System::Etcd => input
                .list
                .iter()
                .any(|line| line.text.contains("raft.node:")),
            System::Hashicorp | System::RaftRs => false,
        };

        // An anonymous log without a recognized line may be that of any program.
        let lines = input
            .list
            .iter()
            .filter(|line| line.is_recognized() || !input.anonymous.contains(line.member));
        let logged: MemberSet = lines.map(|line| line.member).collect();
        let configurations = configurations(input.system, &own);
        let listed = configurations
            .iter()
            .fold(MemberSet::default(), |all, &(_, voters)| all.union(voters));
        let peers = input.list.iter().filter_map(|line| line.peer).collect();
        let members = logged.union(listed).union(peers);
        let all_voters = if listed.is_empty() {
            members.without(input.anonymous)
        } else {
            listed
        };
        Index {
            input,
            clocks,
            members,
            logged,
            all_voters,
            timeout_us: input
                .timeout_us
                .unwrap_or_else(|| estimate_timeout_us(input, &own)),
            names_leaders,
            configurations,
            own,
            about,
        }
    }

    /// Converts a window to microseconds.
    pub(super) fn us(&self, window: Timeouts) -> i64 {
        (window.0 * self.timeout_us as f64) as i64
    }

    /// Returns all members, and the writers of any other logs.
    pub(super) fn writers(&self) -> impl Iterator<Item = MemberId> {
        (0..self.own.len() as u16).map(MemberId)
    }

    pub(super) fn is_in_range(&self, line: &Observation) -> bool {
        line.time.us >= self.input.since_us
    }

    /// Returns the lines of all members between two times, inclusive.
    pub(super) fn between(&self, since_us: i64, until_us: i64) -> &'a [Observation] {
        let all = &self.input.list;
        let lines = &all[all.partition_point(|line| line.at_us < since_us)..];
        &lines[..lines.partition_point(|line| line.at_us <= until_us)]
    }

    pub(super) fn name(&self, member: MemberId) -> &'a str {
        &self.input.names[member.index()]
    }

    pub(super) fn own(&self, member: MemberId) -> &[&'a Observation] {
        &self.own[member.index()]
    }

    pub(super) fn about(&self, member: MemberId) -> &[&'a Observation] {
        &self.about[member.index()]
    }

    /// Returns what the writer of `line` has logged after it.
    pub(super) fn own_after(&self, line: &Observation) -> &[&'a Observation] {
        after(self.own(line.member), line)
    }

    /// Returns what the writer of `line` has logged before it.
    pub(super) fn own_before(&self, line: &Observation) -> &[&'a Observation] {
        let own = self.own(line.member);
        &own[..own.partition_point(|other| other.order < line.order)]
    }

    /// Returns whether `member` has logged a long delay of its own that overlaps a period.
    pub(super) fn has_stalled(&self, member: MemberId, since_us: i64, until_us: i64) -> bool {
        window(self.own(member), since_us, until_us + NEARBY_US)
            .iter()
            .any(|line| {
                matches!(line.kind, Kind::LateHeartbeat | Kind::SlowSync)
                    && line.duration_us >= self.us(STALL)
                    && line.at_us - line.duration_us <= until_us
            })
    }

    /// Returns the members whose logs begin by `begun_us`, and last at least until `ended_us`.
    pub(super) fn covering(&self, begun_us: i64, ended_us: i64) -> MemberSet {
        let covers = |&member: &MemberId| {
            let own = self.own(member);
            own[0].at_us <= begun_us && own[own.len() - 1].at_us >= ended_us
        };
        self.logged.iter().filter(covers).collect()
    }

    /// Returns the voters at a time, if the logs list them.
    pub(super) fn listed_voters(&self, at_us: i64) -> Option<MemberSet> {
        let begun = self
            .configurations
            .partition_point(|(line, _)| line.at_us <= at_us);
        let (_, voters) = self.configurations.get(begun.checked_sub(1)?)?;
        Some(*voters)
    }

    /// Returns the voters at a time. If the logs do not list them, any member may be one.
    pub(super) fn voters(&self, at_us: i64) -> MemberSet {
        let named = self.members.without(self.input.anonymous);
        self.listed_voters(at_us).unwrap_or(named)
    }

    /// Returns whether the logs are those of a majority, and so can speak for the cluster.
    pub(super) fn has_majority(&self) -> bool {
        // An excerpt that names one member need not come from a cluster of one.
        if self.logged.len() == 1 {
            return self.members == self.logged && !self.configurations.is_empty();
        }
        self.logged.intersection(self.all_voters).len() >= self.all_voters.majority().max(2)
    }

    /// Returns whether the logs list the voters, and each has a log.
    pub(super) fn has_all_logs(&self) -> bool {
        !self.configurations.is_empty()
            && self.has_majority()
            && self.all_voters.without(self.logged).is_empty()
    }

    /// Returns whether `earlier` certainly did not happen after `later`.
    pub(super) fn precedes(&self, earlier: &Observation, later: &Observation) -> bool {
        if earlier.member == later.member {
            return earlier.order <= later.order;
        }
        later.time.precision != Precision::Missing && self.is_apart(earlier, later, 0)
    }

    /// Returns whether `later` certainly happened at least `us` after `earlier`.
    pub(super) fn is_apart(&self, earlier: &Observation, later: &Observation, us: i64) -> bool {
        self.clocks
            .at_least_us(earlier, later)
            .is_some_and(|bound_us| bound_us >= us)
    }

    /// Returns by how much the time of `line` can be off on the clock of `member`.
    pub(super) fn margin_us(&self, line: &Observation, member: MemberId) -> i64 {
        let rounding_us = if line.time.precision == Precision::Fraction {
            0
        } else {
            SECOND_US
        };
        self.clocks.margin_us(line.member, member) + rounding_us
    }
}

/// Returns the part of `lines` between two times, inclusive.
pub(super) fn window<'a, 'b>(
    lines: &'b [&'a Observation],
    since_us: i64,
    until_us: i64,
) -> &'b [&'a Observation] {
    let lines = &lines[lines.partition_point(|line| line.at_us < since_us)..];
    &lines[..lines.partition_point(|line| line.at_us <= until_us)]
}

/// Returns the part of `lines` after `line`.
pub(super) fn after<'a, 'b>(
    lines: &'b [&'a Observation],
    line: &Observation,
) -> &'b [&'a Observation] {
    &lines[lines.partition_point(|other| other.order <= line.order)..]
}

fn configurations<'a>(
    system: System,
    own: &[Vec<&'a Observation>],
) -> Vec<(&'a Observation, MemberSet)> {
    let mut all = Vec::new();
    for lines in own {
        let mut listing = lines
            .iter()
            .filter(|line| !line.voters.is_empty())
            .peekable();
        while let Some(line) = listing.next() {
            // etcd goes through all earlier configurations when it starts.
            let is_replayed = system != System::Hashicorp
                && listing
                    .peek()
                    .is_some_and(|next| next.at_us - line.at_us <= BURST_US);
            if !is_replayed {
                all.push((*line, line.voters.iter().copied().collect()));
            }
        }
    }
    all.sort_by_key(|(line, _)| line.order);
    all
}

/// Estimates the timeout from the intervals between failed campaigns, which last from one to two
/// timeouts.
fn estimate_timeout_us(input: &Observations, own: &[Vec<&Observation>]) -> i64 {
    let mut intervals = Vec::new();
    for lines in own {
        let mut previous_us = None;
        for line in lines {
            match line.kind {
                Kind::Campaign(phase)
                    if phase > Phase::Timeout || input.system == System::Hashicorp =>
                {
                    intervals.extend(previous_us.map(|previous_us| line.at_us - previous_us));
                    previous_us = Some(line.at_us);
                }
                Kind::Elected | Kind::Leader | Kind::Follower | Kind::Start => previous_us = None,
                _ => {}
            }
        }
    }
    intervals.retain(|us| CAMPAIGN_INTERVALS_US.contains(us));
    intervals.sort_unstable();
    // hashicorp/raft reports a silent follower after its lease, which is half the timeout.
    let silences = input
        .list
        .iter()
        .filter(|line| matches!(line.kind, Kind::Unreachable(_)));
    let lease_us = silences
        .map(|line| line.duration_us)
        .filter(|&us| us > 0)
        .min();
    // Of the programs that use hashicorp/raft, Consul and Vault default to five seconds.
    let is_nomad = || input.list.iter().any(|line| line.text.contains("nomad"));
    let estimate_us = match intervals.len() {
        0 | 1 if lease_us.is_none() && input.system == System::Hashicorp && !is_nomad() => {
            SLOW_DEFAULT_TIMEOUT_US
        }
        0 | 1 => DEFAULT_TIMEOUT_US,
        count => intervals[count / 2] * 2 / 3,
    };
    estimate_us.max(2 * lease_us.unwrap_or(0))
}
