//! Computes the data for showing how far one log entry has been replicated: which servers have
//! persisted the entry, when each of them did so, and when the entry was committed.

use raftworks_scenario::{Run, ScenarioWorld};
use raftworks_sim::{Index, ServerId, Term};

use crate::describe::NO_VALUE;
use crate::{describe, i18n, t};

/// The status of a log entry on one server.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum EntryStatus {
    /// The entry is persisted, in the log or in a snapshot.
    Durable,
    /// The entry is in the log but not yet persisted.
    InMemory,
    /// The log has a conflicting entry, from this term, at the same index.
    Conflicting(Term),
    /// The log has no entry at that index.
    Absent,
}

/// One server's copy of a log entry.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct EntryReplica {
    /// The server's id.
    pub id: ServerId,
    /// The status of the entry on this server.
    pub status: EntryStatus,
    /// Number and formatted time of the event that persisted the entry. `None` if the entry is not
    /// durable or was there from the start.
    pub since: Option<(u64, String)>,
}

/// The replication status of a log entry across the cluster.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct EntryReplicationView {
    /// Description of the entry.
    pub title: String,
    /// The entry's status on each server.
    pub replicas: Vec<EntryReplica>,
    /// Number and formatted time of the event in which a server first knew that the entry was
    /// committed.
    pub committed: Option<(u64, String)>,
}

/// Returns the term of the entry that was committed at `index`, if some server has compacted it.
fn compacted_term(run: &Run, index: Index) -> Option<Term> {
    let mut hosts = run.world().hosts().iter();
    hosts.find(|host| index < host.node().log().base().index)?;
    let commits = run.event_index()?.commits();
    let commit = commits.get(commits.partition_point(|commit| commit.index < index))?;
    // Look just before the commit, because the same event can compact the entry.
    let past = run.world_at(commit.number);
    past.host(past.leader()?)?.node().log().term_at(index)
}

/// Returns the status on server `id` of the entry at `index` from `term`. Snapshots contain the
/// entry from the term `compacted`, if that is known.
fn status(
    world: &ScenarioWorld,
    id: ServerId,
    index: Index,
    (term, compacted): (Term, Option<Term>),
) -> EntryStatus {
    let Some(node) = world.host(id).map(raftworks_sim::Host::node) else {
        return EntryStatus::Absent;
    };
    if index < node.log().base().index {
        return match compacted {
            Some(compacted) if compacted == term => EntryStatus::Durable,
            Some(compacted) => EntryStatus::Conflicting(compacted),
            None => EntryStatus::Absent,
        };
    }
    match node.log().term_at(index) {
        Some(local_term) if local_term == term && index <= node.stable_index() => {
            EntryStatus::Durable
        }
        Some(local_term) if local_term == term => EntryStatus::InMemory,
        Some(local_term) => EntryStatus::Conflicting(local_term),
        None => EntryStatus::Absent,
    }
}

/// Returns the replication status of the entry at `index` in the log of server `id`, or `None` if
/// there is no such entry.
pub fn entry_replication(run: &Run, id: ServerId, index: u64) -> Option<EntryReplicationView> {
    let world = run.world();
    let index = Index(index);
    let entry = world.host(id)?.node().log().get(index)?;
    let term = entry.term;
    // A snapshot may contain another entry at this index, unless this one is known to be committed.
    let compacted = if index <= world.host(id)?.committed() {
        Some(term)
    } else {
        compacted_term(run, index)
    };
    let ids: Vec<ServerId> = world.hosts().iter().map(raftworks_sim::Host::id).collect();
    let is_committed = |world: &ScenarioWorld| {
        let hosts = world.hosts().iter();
        let mut committed = hosts.filter(|host| host.node().commit_index() >= index);
        committed.any(|host| {
            let log = host.node().log();
            log.term_at(index).or(compacted) == Some(term)
        })
    };
    // Find when each of these became true: one condition per server that has persisted the entry,
    // plus one if it is committed.
    let durable =
        |id: &&ServerId| status(world, **id, index, (term, compacted)) == EntryStatus::Durable;
    let holders: Vec<ServerId> = ids.iter().filter(durable).copied().collect();
    let conditions = holders.len() + usize::from(is_committed(world));
    let since = run.holds_since(conditions, |world, position| match holders.get(position) {
        Some(id) => status(world, *id, index, (term, compacted)) == EntryStatus::Durable,
        None => is_committed(world),
    });
    let with_time = |number: u64| {
        let summary = run
            .event_index()
            .and_then(|index| index.summaries().get(number as usize));
        (
            number,
            i18n::time(summary.map_or(0, |summary| summary.time.0)),
        )
    };
    let replicas = ids.iter().map(|&id| {
        let position = holders.iter().position(|holder| *holder == id);
        EntryReplica {
            id,
            status: status(world, id, index, (term, compacted)),
            since: position.and_then(|position| since[position]).map(with_time),
        }
    });
    Some(EntryReplicationView {
        title: entry_title(index.0, term.0, &describe::payload(&entry.payload)),
        replicas: replicas.collect(),
        committed: since.get(holders.len()).copied().flatten().map(with_time),
    })
}

/// Returns the title of an entry, with its index, term and payload.
fn entry_title(index: u64, term: u64, payload: &str) -> String {
    t!("log-entry-title", index, term, payload)
}

/// Returns the label for a replica whose [`EntryReplica::since`] is `None`. Such a replica, if
/// durable, has held the entry from the start of the run.
pub fn status_label(status: EntryStatus) -> String {
    match status {
        EntryStatus::Durable => t!("log-from-the-beginning").to_owned(),
        EntryStatus::InMemory => t!("log-in-memory").to_owned(),
        EntryStatus::Conflicting(term) => t!("log-of-term", term),
        EntryStatus::Absent => NO_VALUE.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use raftworks_sim::Time;

    use super::*;
    use crate::run_of;

    #[test]
    fn reports_when_each_server_persisted_the_entry() {
        let text = "servers 5\nclient pause 10ms\nat 900ms crash leader\nat 950ms isolate 2\n";
        let mut run = run_of(text, 3_000_000);
        run.seek_time(Time(2_600_000));
        let leader = run.world().leader().unwrap();
        let server = run.world().host(leader).unwrap().node();
        let last = server.commit_index().0;
        assert!(last > 8, "{last}");
        for index in [1, last / 2, last] {
            let view = entry_replication(&run, leader, index).unwrap();
            let term = run
                .world()
                .host(leader)
                .unwrap()
                .node()
                .log()
                .term_at(Index(index));
            let terms = (term.unwrap(), term);
            let holds = |world: &ScenarioWorld, id| status(world, id, Index(index), terms);
            assert_eq!(view.replicas.len(), 5);
            for replica in &view.replicas {
                assert_eq!(
                    replica.since.is_some(),
                    replica.status == EntryStatus::Durable,
                    "{replica:?}"
                );
                if let Some((number, _)) = replica.since {
                    assert_eq!(
                        holds(&run.world_at(number + 1), replica.id),
                        EntryStatus::Durable
                    );
                    assert_ne!(
                        holds(&run.world_at(number), replica.id),
                        EntryStatus::Durable
                    );
                }
            }
            let (committed, _) = view.committed.unwrap();
            let before = view
                .replicas
                .iter()
                .filter_map(|replica| replica.since.as_ref());
            assert!(before.filter(|(number, _)| *number <= committed).count() >= 3);
        }
        assert_eq!(entry_replication(&run, leader, 999_999), None);
    }

    #[test]
    fn conflicting_entry_is_distinguished_from_absent_entry() {
        let run = run_of("servers 3\nlog 1: 1 1 2\nlog 2: 1 1\nlog 3: 1 1 3\n", 0);
        let view = entry_replication(&run, ServerId(1), 3).unwrap();
        let statuses: Vec<EntryStatus> =
            view.replicas.iter().map(|replica| replica.status).collect();
        assert_eq!(
            statuses,
            [
                EntryStatus::Durable,
                EntryStatus::Absent,
                EntryStatus::Conflicting(Term(3))
            ]
        );
        assert_eq!(view.committed, None);
    }

    #[test]
    fn snapshots_of_other_servers_do_not_commit_a_stale_entry() {
        let text = "servers 3\noption snapshots 2\nclient pause 20ms\nat 1ms timeout 1\n\
                    at 500ms isolate 1\n";
        let run = run_of(text, 3_000_000);
        let stale = run.world().hosts()[0].node().log().last();
        assert!(stale.index < run.world().hosts()[1].node().log().base().index);
        let view = entry_replication(&run, ServerId(1), stale.index.0).unwrap();
        assert_eq!(view.committed, None);
        assert!(matches!(
            view.replicas[1].status,
            EntryStatus::Conflicting(_)
        ));
    }
}
