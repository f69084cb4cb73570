//! Annual downtime by cluster size, and advice on improving the current cluster's availability.

use crate::quorum::advice::advice;
use crate::quorum::plan::{Way, plan};
use crate::quorum::tolerance::Quorums;
use raftworks_sim::{Action, Host, Members, ServerId, World};

use super::{Asked, Button};
use crate::parameters::LabParameters;
use crate::quorum::words::{self, servers};
use crate::t;
use raftworks_view::command::Command;
use raftworks_view::i18n::decimal;
use raftworks_view::settings::governing;
use raftworks_view::words::situations::number;

/// Cluster sizes in the downtime table.
const SIZES: std::ops::RangeInclusive<u64> = 3..=7;

/// Number of seconds in an average year of 365.25 days.
pub const YEAR: f64 = 365.25 * 24.0 * 3_600.0;

/// The expected downtime per year for one cluster size.
#[derive(Clone, PartialEq, Debug)]
pub struct Outage {
    /// Number of servers in the cluster.
    pub servers: u64,
    /// The downtime as localized text, such as "5 min".
    pub length: String,
    /// The downtime on a logarithmic scale from 0 (one second or less) to 1 (the whole year).
    pub part: f64,
    /// The next smaller cluster size, if it has less downtime.
    pub longer_than: Option<u64>,
}

/// Returns the annual downtime for clusters of 3 to 7 servers, each of which is down for the
/// fraction `failure_probability` of the time.
pub fn outages(down: f64) -> Vec<Outage> {
    let seconds = |servers: u64| {
        let members = Members::new((1..=servers).map(ServerId).collect()).ok()?;
        let quorums = Quorums::of(&members.into()).ok()?;
        Some((1.0 - quorums.availability(|_| down, &[])) * YEAR)
    };
    let all: Vec<(u64, f64)> = SIZES.filter_map(|n| Some((n, seconds(n)?))).collect();
    let outage = |(place, &(servers, seconds)): (usize, &(u64, f64))| {
        let before = place.checked_sub(1).and_then(|place| all.get(place));
        Outage {
            servers,
            length: words::length(seconds),
            part: (seconds.max(1.0).log10() / YEAR.log10()).clamp(0.0, 1.0),
            longer_than: before.filter(|it| it.1 < seconds).map(|it| it.0),
        }
    };
    all.iter().enumerate().map(outage).collect()
}

/// Returns a recommendation to add or remove voters and a button that acts on it, if that would
/// improve availability.
///
/// `failure_probability` is the fraction of the time that each server is down.
pub fn advised(world: &World, down: f64) -> Option<(String, Button)> {
    let configuration = governing(world)?;
    let members = configuration
        .members()
        .filter(|_| !configuration.is_joint())?;
    let (leader, voters) = (world.leader()?, members.voters());
    let runs = |id: &ServerId| {
        world
            .host(*id)
            .is_some_and(|it| it.is_up() && !it.is_paused())
    };
    let hosts = world.hosts().iter().map(Host::id);
    let others: Vec<ServerId> = hosts
        .filter(|id| !voters.contains(id) && runs(id))
        .collect();
    // Prefer to remove a follower that is down, and break ties by the highest ID.
    let followers = voters.iter().copied().filter(|id| *id != leader);
    let goes = followers.max_by_key(|id| (!runs(id), *id))?;
    let better = advice(members, &others, Some(goes), down)?;
    let (before, after) = better.availability;
    // Use enough decimal places to distinguish the value from 100%.
    let percent = |part: f64| decimal(100.0 * part, if part < 0.999_99 { 4 } else { 6 });
    let [before, after] = [before, after].map(percent);
    let comes = better
        .voters
        .iter()
        .copied()
        .filter(|id| !voters.contains(id));
    let comes: Vec<ServerId> = comes.collect();
    if comes.is_empty() {
        let gone = servers(&[goes]);
        let way = plan(
            configuration,
            &better.voters,
            Way::OneByOne,
            Some(leader),
            down,
        )
        .ok()?;
        let change = way.into_iter().next()?.change?;
        let remove = Command::Act(vec![Action::Change { change, by: None }]);
        return Some((
            t!("quorum-better-without", server = gone, before, after),
            Button::new("advice", t!("quorum-remove", server = gone), remove),
        ));
    }
    let (wanted, way) = (better.voters, Way::OneByOne);
    let add = Command::Page(Asked::Members { wanted, way }.into_change());
    let (comes, failures) = (servers(&comes), number(better.failures.1));
    Some((
        t!(
            "quorum-better-with",
            server = comes,
            failures,
            before,
            after
        ),
        Button::new("advice", t!("quorum-add", server = comes), add),
    ))
}
