//! The incident report: who led, when there was no leader, and why.
//!
//! [`diagnose`] derives four lists from the observations, and rules turn these into findings.
//! Nothing is predicted or replayed. Four principles keep the report truthful:
//!
//! - A finding quotes its lines, and every time is that of a line.
//! - Only the logs of a majority speak for the cluster. Otherwise the report says what those members
//!   knew.
//! - Only a member's own log, or a refused or closed connection, shows that it was down. A timeout
//!   means that it did not answer.
//! - A duration is a bound that holds for any clock skew that the logs allow.
//!
//! The modules, in the order in which they run:
//!
//! - `clocks`: the skew between the members' clocks.
//! - `index`: the observations by member and time.
//! - `campaigns`, `outages`, `leaders` and `gaps`: the four lists.
//! - `findings`: the rules.
//! - `headline` and `report`: the result.
//! - `text`, `picture` and `words`: its presentation.

mod campaigns;
mod clocks;
mod findings;
mod gaps;
mod headline;
mod index;
mod leaders;
mod outages;
mod picture;
mod report;
mod text;
mod words;

use self::campaigns::Streak;
use self::clocks::Clocks;
pub use self::findings::FindingKind;
use self::gaps::Gap;
use self::index::Index;
use self::leaders::Tenure;
use self::outages::Outage;
pub use self::report::{Entry, Finding, Period, Quote, Report};
use crate::observation::{MemberId, Observation, Observations};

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

    let index = Index::new(&input, clocks);
    let members = index.members.iter();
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
    };
    incident.tenures = leaders::tenures(&incident);
    incident.gaps = gaps::gaps(&incident);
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
}

impl<'a> Incident<'a> {
    /// Returns the streak of `member` that began last before `line`, or with it.
    fn streak_before(&self, member: MemberId, line: &Observation) -> Option<&Streak<'a>> {
        let streaks = &self.streaks[member.index()];
        streaks[..streaks.partition_point(|streak| streak.start.order <= line.order)].last()
    }

    /// Returns the outage in which `member` certainly was when `line` was written.
    fn outage_at(&self, member: MemberId, line: &Observation) -> Option<&Outage<'a>> {
        let outages = &self.outages[member.index()];
        let begun = outages.partition_point(|outage| outage.start.order <= line.order);
        let outage = outages[..begun].last()?;
        let is_inside = outage.is_confirmed
            && self.index.precedes(outage.start, line)
            && outage.end.is_none_or(|end| self.index.precedes(line, end));
        is_inside.then_some(outage)
    }

    /// Returns the tenure that began last before `line`.
    fn tenure_before(&self, line: &Observation) -> Option<&Tenure<'a>> {
        let begun = self
            .tenures
            .partition_point(|tenure| tenure.start.order <= line.order);
        self.tenures[..begun].last()
    }
}

/// Splits `lines` wherever two of them are more than `gap_us` apart.
fn bursts<'a, 'b>(
    lines: &'b [&'a Observation],
    gap_us: i64,
) -> impl Iterator<Item = &'b [&'a Observation]> {
    lines.chunk_by(move |earlier, later| later.at_us - earlier.at_us <= gap_us)
}
