//! The observations by member and time, and the settings that follow from them.

use super::clocks::Clocks;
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
    pub(super) timeout_us: i64,
    /// Whether a member logs each leader that it learns of. etcd does, but its library may not.
    pub(super) names_leaders: bool,
    /// The observations that each member has logged.
    own: Vec<Vec<&'a Observation>>,
    /// The observations that other members have logged about each member.
    about: Vec<Vec<&'a Observation>>,
    /// The voters, from each time on.
    configurations: Vec<(i64, MemberSet)>,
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
            System::Simulator => true,
            System::Etcd => input
                .list
                .iter()
                .any(|line| line.text.contains("raft.node:")),
            System::Hashicorp | System::RaftRs => false,
        };
        Index {
            input,
            clocks,
            members: (0..count as u16).map(MemberId).collect(),
            logged: input.list.iter().map(|line| line.member).collect(),
            timeout_us: input
                .timeout_us
                .unwrap_or_else(|| estimate_timeout_us(input, &own)),
            names_leaders,
            configurations: configurations(input.system, &own),
            own,
            about,
        }
    }

    pub(super) fn is_simulated(&self) -> bool {
        self.input.system == System::Simulator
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
        let own = self.own(line.member);
        &own[own.partition_point(|other| other.order <= line.order)..]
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
            .partition_point(|&(since_us, _)| since_us <= at_us);
        let (_, voters) = self.configurations.get(begun.saturating_sub(1))?;
        Some(*voters)
    }

    /// Returns whether a configuration that was logged by a time has left out `member`.
    pub(super) fn is_removed(&self, member: MemberId, at_us: i64) -> bool {
        let first = self.configurations.first();
        first.is_some_and(|&(since_us, _)| since_us <= at_us)
            && !self.input.anonymous.contains(member)
            && !self.voters(at_us).contains(member)
    }

    /// Returns the voters at a time. If the logs do not list them, any member may be one.
    pub(super) fn voters(&self, at_us: i64) -> MemberSet {
        let named = self.members.without(self.input.anonymous);
        self.listed_voters(at_us).unwrap_or(named)
    }

    /// Returns whether the logs are those of a majority, and so can speak for the cluster.
    pub(super) fn has_majority(&self) -> bool {
        let voters = self.voters(i64::MAX);
        let logged = self.logged.intersection(voters.union(self.input.anonymous));
        // An excerpt that names one member need not come from a cluster of one.
        let is_complete = logged.len() > 1 || !self.configurations.is_empty();
        self.is_simulated() || (is_complete && logged.len() >= voters.majority())
    }

    /// Returns whether `earlier` certainly did not happen after `later`.
    pub(super) fn precedes(&self, earlier: &Observation, later: &Observation) -> bool {
        if earlier.member == later.member || self.is_simulated() {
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

fn configurations(system: System, own: &[Vec<&Observation>]) -> Vec<(i64, MemberSet)> {
    let mut all = Vec::new();
    for lines in own {
        let mut listing = lines
            .iter()
            .filter(|line| !line.voters.is_empty())
            .peekable();
        while let Some(line) = listing.next() {
            // etcd goes through all earlier configurations when it starts.
            let is_replayed = system != System::Simulator
                && listing
                    .peek()
                    .is_some_and(|next| next.at_us - line.at_us <= 2 * SECOND_US);
            if !is_replayed {
                all.push((line.at_us, line.voters.iter().copied().collect()));
            }
        }
    }
    all.sort_by_key(|&(at_us, _)| at_us);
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
    // Shorter intervals are between the phases of one campaign.
    intervals.retain(|us| (SECOND_US / 10..=120 * SECOND_US).contains(us));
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
            5 * SECOND_US
        }
        0 | 1 => SECOND_US,
        count => intervals[count / 2] * 2 / 3,
    };
    estimate_us.max(2 * lease_us.unwrap_or(0))
}
