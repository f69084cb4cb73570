//! The incident report: who led, when nobody did, and what the members reported at that time.
//!
//! [`diagnose`] derives four lists from the observations, and rules turn these into findings.
//! Nothing is predicted or replayed. Four principles keep the report truthful:
//!
//! - A finding quotes its lines, and every time is that of a line.
//! - Only the logs of a majority speak for the cluster. Otherwise the report says what those members
//!   knew.
//! - A missing line proves nothing. Time without evidence is unknown, and a line that no rule knows
//!   is still quoted.
//! - A duration is a bound that holds for any clock skew that the logs allow.
//!
//! The modules, in the order in which they run:
//!
//! - `clocks`: the skew between the members' clocks.
//! - `index`: the observations by member and time. `windows` names the distances in time.
//! - `campaigns`, `outages`, `leaders` and `gaps`: the four lists.
//! - `findings`: the rules.
//! - `events`, `warnings`, `headline` and `report`: the result.
//! - `text`, `picture` and `words`: its presentation.

mod campaigns;
mod clocks;
mod events;
mod findings;
mod gaps;
mod headline;
mod index;
mod leaders;
mod outages;
mod picture;
mod report;
mod text;
mod warnings;
mod windows;
mod words;

use self::campaigns::{Round, Streak};
use self::clocks::Clocks;
pub use self::findings::FindingKind;
use self::gaps::Gap;
use self::index::Index;
use self::leaders::Tenure;
use self::outages::Outage;
pub use self::report::{Entry, Finding, Period, Quote, Report, Warning, Warnings};
use crate::observation::{MemberId, MemberSet, Observation, Observations};

/// Analyzes the observations of one cluster.
pub fn diagnose(mut input: Observations) -> Report {
    let clocks = Clocks::estimate(&input);
    for observation in &mut input.list {
        observation.at_us = observation.time.us - clocks.offset_us(observation.member);
    }
    input.list.sort_by_key(|observation| observation.at_us);
    for (order, observation) in (0..).zip(&mut input.list) {
        observation.order = order;
    }

    outages::mark_launches(&mut input);

    let index = Index::new(&input, clocks);
    let members = index.writers();
    let (streaks, outages) = members
        .map(|member| {
            (
                campaigns::streaks(&index, member),
                outages::outages(&index, member),
            )
        })
        .unzip();
    let mut incident = Incident {
        index,
        streaks,
        outages,
        tenures: Vec::new(),
        gaps: Vec::new(),
        witnesses: None,
    };
    incident.tenures = leaders::tenures(&incident);
    (incident.gaps, incident.witnesses) = gaps::gaps(&incident);
    report::report(&incident)
}

/// The lists that the rules work on. Each is in chronological order.
struct Incident<'a> {
    index: Index<'a>,
    /// The streaks of each member.
    streaks: Vec<Vec<Streak<'a>>>,
    /// The outages of each member.
    outages: Vec<Vec<Outage<'a>>>,
    tenures: Vec<Tenure<'a>>,
    gaps: Vec<Gap<'a>>,
    /// The members that knew no leader in the gaps, or `None` if the cluster had none.
    witnesses: Option<MemberSet>,
}

impl<'a> Incident<'a> {
    /// Returns the streak of `member` that began last before `line`, or with it.
    fn streak_before(&self, member: MemberId, line: &Observation) -> Option<&Streak<'a>> {
        let streaks = &self.streaks[member.index()];
        streaks[..streaks.partition_point(|streak| streak.start.order <= line.order)].last()
    }

    /// Returns the latest campaign in that streak, up to `line`.
    fn round_before(&self, member: MemberId, line: &Observation) -> Option<&Round<'a>> {
        let rounds = &self.streak_before(member, line)?.rounds;
        rounds[..rounds.partition_point(|round| round.line.order <= line.order)].last()
    }

    /// Returns the outage of `member` that began last before a time.
    fn outage_before(&self, member: MemberId, at_us: i64) -> Option<&Outage<'a>> {
        let outages = &self.outages[member.index()];
        outages[..outages.partition_point(|outage| outage.start.at_us <= at_us)].last()
    }

    /// Returns whether `line` begins a process, and the logs show an earlier one.
    fn is_restart(&self, line: &Observation) -> bool {
        let first = self.outages[line.member.index()]
            .iter()
            .find_map(|outage| outage.restart);
        line.is_launch && first.is_some_and(|first| first.order <= line.order)
    }

    /// Returns the gap in which `line` was written.
    fn gap_at(&self, line: &Observation) -> Option<&Gap<'a>> {
        let ended = self.gaps.partition_point(|gap| gap.end.order < line.order);
        self.gaps
            .get(ended)
            .filter(|gap| gap.start.order <= line.order)
    }

    /// Returns the tenures that began before `line`, or with it.
    fn tenures_before(&self, line: &Observation) -> &[Tenure<'a>] {
        let begun = self
            .tenures
            .partition_point(|tenure| tenure.start.order <= line.order);
        &self.tenures[..begun]
    }

    fn tenure_before(&self, line: &Observation) -> Option<&Tenure<'a>> {
        self.tenures_before(line).last()
    }

    /// Returns the tenures in the time range, beginning with the newest one at its start.
    fn tenures_in_range(&self) -> &[Tenure<'a>] {
        let earlier = self
            .tenures
            .partition_point(|tenure| !self.index.is_in_range(tenure.start));
        &self.tenures[earlier.saturating_sub(1)..]
    }
}

/// Splits `lines` wherever two of them are more than `gap_us` apart.
fn bursts<'a, 'b>(
    lines: &'b [&'a Observation],
    gap_us: i64,
) -> impl Iterator<Item = &'b [&'a Observation]> {
    lines.chunk_by(move |earlier, later| later.at_us - earlier.at_us <= gap_us)
}
