//! Replication status of a single log entry: which servers have persisted it, since when, and when
//! it was committed.

use raftworks_sim::{Index, Run, ServerId, Term, World};

use crate::i18n;
use crate::words;

/// The status of a log entry on one server.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Stand {
    /// The entry is persisted, in the log or in a snapshot.
    Durable,
    /// The entry is in the log but not yet persisted.
    Memory,
    /// The log has a conflicting entry, from this term, at the same index.
    Other(Term),
    /// The log has no entry at that index.
    Nothing,
}

/// One server's copy of a log entry.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct StopView {
    /// The server's id.
    pub id: ServerId,
    /// The status of the entry on this server.
    pub stand: Stand,
    /// Number and formatted time of the event that persisted the entry. `None` if the entry is not
    /// durable or was there from the start.
    pub since: Option<(u64, String)>,
}

/// The replication status of a log entry across the cluster.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct JourneyView {
    /// Description of the entry.
    pub title: String,
    /// The entry's status on each server.
    pub stops: Vec<StopView>,
    /// Number and formatted time of the event in which a server first knew that the entry was
    /// committed.
    pub committed: Option<(u64, String)>,
}

fn stand(world: &World, id: ServerId, index: Index, term: Term) -> Stand {
    let Some(server) = world.host(id).map(raftworks_sim::Host::node) else {
        return Stand::Nothing;
    };
    if index < server.log().base().index {
        return Stand::Durable;
    }
    match server.log().term_at(index) {
        Some(own) if own == term && index <= server.stable_index() => Stand::Durable,
        Some(own) if own == term => Stand::Memory,
        Some(own) => Stand::Other(own),
        None => Stand::Nothing,
    }
}

/// Returns the replication status of the entry at `index` in the log of server `id`, or `None` if
/// there is no such entry.
pub fn journey(run: &Run, id: ServerId, index: u64) -> Option<JourneyView> {
    let world = run.world();
    let index = Index(index);
    let entry = world.host(id)?.node().log().get(index)?;
    let term = entry.term;
    let ids: Vec<ServerId> = world.hosts().iter().map(raftworks_sim::Host::id).collect();
    let knows = |world: &World| {
        let hosts = world.hosts().iter();
        let mut knowing = hosts.filter(|host| host.node().commit_index() >= index);
        knowing.any(|host| {
            let log = host.node().log();
            log.term_at(index).is_none_or(|own| own == term)
        })
    };
    // Find when each of these became true: one condition per server that has persisted the entry,
    // plus one if it is committed.
    let durable = |id: &&ServerId| stand(world, **id, index, term) == Stand::Durable;
    let having: Vec<ServerId> = ids.iter().filter(durable).copied().collect();
    let asked = having.len() + usize::from(knows(world));
    let since = run.since(asked, |world, place| match having.get(place) {
        Some(id) => stand(world, *id, index, term) == Stand::Durable,
        None => knows(world),
    });
    let told = |number: u64| {
        let brief = run
            .outline()
            .and_then(|it| it.briefs().get(number as usize));
        (number, i18n::time(brief.map_or(0, |brief| brief.time.0)))
    };
    let stops = ids.iter().map(|&id| {
        let place = having.iter().position(|it| *it == id);
        StopView {
            id,
            stand: stand(world, id, index, term),
            since: place.and_then(|place| since[place]).map(told),
        }
    });
    Some(JourneyView {
        title: words::entry_title(index.0, term.0, &words::payload(&entry.payload)),
        stops: stops.collect(),
        committed: since.get(having.len()).copied().flatten().map(told),
    })
}

#[cfg(test)]
mod tests {
    use super::super::run_of;
    use super::*;
    use raftworks_sim::Time;

    #[test]
    fn an_entry_is_followed_from_disk_to_disk() {
        let text = "servers 5\nclient pause 10ms\nat 900ms crash leader\nat 950ms isolate 2\n";
        let mut run = run_of(text, 3_000_000);
        run.seek_time(Time(2_600_000));
        let leader = run.world().leader().unwrap();
        let server = run.world().host(leader).unwrap().node();
        let last = server.commit_index().0;
        assert!(last > 8, "{last}");
        for index in [1, last / 2, last] {
            let view = journey(&run, leader, index).unwrap();
            let term = run
                .world()
                .host(leader)
                .unwrap()
                .node()
                .log()
                .term_at(Index(index));
            let holds = |world: &World, id| stand(world, id, Index(index), term.unwrap());
            assert_eq!(view.stops.len(), 5);
            for stop in &view.stops {
                assert_eq!(
                    stop.since.is_some(),
                    stop.stand == Stand::Durable,
                    "{stop:?}"
                );
                if let Some((number, _)) = stop.since {
                    assert_eq!(holds(&run.world_at(number + 1), stop.id), Stand::Durable);
                    assert_ne!(holds(&run.world_at(number), stop.id), Stand::Durable);
                }
            }
            let (committed, _) = view.committed.unwrap();
            let before = view.stops.iter().filter_map(|it| it.since.as_ref());
            assert!(before.filter(|(number, _)| *number <= committed).count() >= 3);
        }
        assert_eq!(journey(&run, leader, 999_999), None);
    }

    #[test]
    fn who_has_another_entry_there_is_told_apart() {
        let run = run_of("servers 3\nlog 1: 1 1 2\nlog 2: 1 1\nlog 3: 1 1 3\n", 0);
        let view = journey(&run, ServerId(1), 3).unwrap();
        let stands: Vec<Stand> = view.stops.iter().map(|stop| stop.stand).collect();
        assert_eq!(
            stands,
            [Stand::Durable, Stand::Nothing, Stand::Other(Term(3))]
        );
        assert_eq!(view.committed, None);
    }
}
