//! How long clusters are out of service, and what would be better for this one.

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

/// For clusters of these sizes it is said how long they are out of service.
const SIZES: std::ops::RangeInclusive<u64> = 3..=7;

/// A year, in seconds.
pub const YEAR: f64 = 365.25 * 24.0 * 3_600.0;

/// How long a cluster is out of service.
#[derive(Clone, PartialEq, Debug)]
pub struct Outage {
    /// How many servers it has.
    pub servers: u64,
    /// In a year, in words.
    pub length: String,
    /// The same on a scale from 0 to 1, where each step is ten times as long.
    pub part: f64,
    /// The smaller cluster that does better.
    pub longer_than: Option<u64>,
}

/// How long clusters of some sizes are out of service in a year, when each server is down
/// for this part of the time.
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

/// Which voters would do better than the present ones, and the button that makes it so. Each
/// server is down for this part of the time.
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
    // The last of those that are down, or else of those that follow.
    let followers = voters.iter().copied().filter(|id| *id != leader);
    let goes = followers.max_by_key(|id| (!runs(id), *id))?;
    let better = advice(members, &others, Some(goes), down)?;
    let (before, after) = better.availability;
    // As many digits as it takes to tell the difference from all the time.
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
