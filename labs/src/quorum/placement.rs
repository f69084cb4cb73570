//! Leader placement: estimates the commit latency for each possible leader.
//!
//! A write commits as soon as the fastest quorum has stored it, so in a cluster that spans several
//! sites, the latency depends on where the leader is.

use raftworks_sim::world::settings::{Distribution, Span};
use raftworks_sim::{Configuration, Index, ServerId, World};

/// Returns each possible leader with its estimated commit latency in microseconds, fastest first.
///
/// The estimate uses median link and disk latencies. Witnesses, servers that are down or paused,
/// and servers that cannot reach a commit quorum are omitted.
pub fn leaders(world: &World, configuration: &Configuration) -> Vec<(ServerId, u64)> {
    let voters = configuration.all().into_iter();
    let full = voters.filter(|id| configuration.is_voter(*id) && !configuration.is_witness(*id));
    let commits = |id: ServerId| {
        // `quorum_index` finds the highest value that a quorum has reached. Inverting the latencies
        // makes it find the earliest time by which a quorum has acknowledged.
        let soonest = |other| Index(u64::MAX - stored(world, id, other).unwrap_or(u64::MAX));
        let reached = configuration.quorum_index(soonest);
        let runs = stored(world, id, id).is_some();
        (runs && reached > Index(0)).then_some((id, u64::MAX - reached.0))
    };
    let mut all: Vec<(ServerId, u64)> = full.filter_map(commits).collect();
    all.sort_by_key(|(id, takes)| (*takes, *id));
    all
}

/// Returns the time from the leader receiving a write until it knows that `server` has stored it,
/// or `None` if `server` is unavailable.
fn stored(world: &World, leader: ServerId, server: ServerId) -> Option<u64> {
    let host = world
        .host(server)
        .filter(|host| host.is_up() && !host.is_paused())?;
    let disk = middle(host.disk().takes().unwrap_or(world.settings().disk));
    let travels = |from, to| {
        let link = world
            .link(from, to)
            .filter(|link| !link.cut && !link.clogged)?;
        Some(middle(link.settings.latency))
    };
    if leader == server {
        return Some(disk);
    }
    Some(travels(leader, server)? + disk + travels(server, leader)?)
}

/// Returns the median of a delay distribution, in microseconds.
pub(crate) fn middle(span: Span) -> u64 {
    match span.shape {
        Distribution::Uniform => span.min_us.midpoint(span.max_us),
        Distribution::LogNormal => (span.min_us as f64 * span.max_us as f64).sqrt() as u64,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::experiment::metric::Metric;
    use raftworks_sim::Scenario;
    use std::sync::Arc;

    const SITES: &str = "servers 5\nlatency 2ms\ndisk 1ms\nlink 1 <-> 3 latency 30ms\n\
        link 1 <-> 4 latency 30ms\nlink 1 <-> 5 latency 30ms\nlink 2 <-> 3 latency 30ms\n\
        link 2 <-> 4 latency 30ms\nlink 2 <-> 5 latency 30ms\nuntil 3s\n";

    fn world(more: &str) -> World {
        let scenario = Scenario::parse(&[SITES, more].concat()).unwrap();
        World::new(Arc::new(scenario), 1)
    }

    fn of(world: &World) -> Vec<(ServerId, u64)> {
        leaders(world, world.hosts()[0].node().configuration())
    }

    #[test]
    fn where_most_servers_are_a_leader_is_quick() {
        let near = |id| (ServerId(id), 5_000);
        let far = |id| (ServerId(id), 61_000);
        assert_eq!(of(&world("")), [near(3), near(4), near(5), far(1), far(2)]);
        let mut world = world("");
        let crash = raftworks_sim::scenario::parse_action("crash 4").unwrap();
        world.act(world.now(), crash);
        let left = [(3, 61_000), (5, 61_000), (1, 61_000), (2, 61_000)];
        let mut left = left.map(|(id, takes)| (ServerId(id), takes));
        left.sort();
        assert_eq!(of(&world), left);
    }

    /// The measured latency should equal the estimate plus the client's round trip of 4 ms.
    #[test]
    fn commits_take_as_long_as_forecast() {
        for (leads, takes) in [(3, 5.0), (1, 61.0)] {
            let others = (1..=5).filter(|id| *id != leads);
            let others = others.map(|id| format!("server {id} campaign off\n"));
            let text = format!("{SITES}{}client pause 20ms\n", others.collect::<String>());
            let scenario = Arc::new(Scenario::parse(&text).unwrap());
            let mut waited = Metric::Latency.measure(&scenario, 1);
            waited.sort_by(f64::total_cmp);
            let half = waited[waited.len() / 2];
            assert!((half - takes - 4.0).abs() < 2.0, "{leads}: {half}");
        }
    }
}
