//! Defines the operations that the benchmarks measure, such as electing a leader. They use only the
//! `Library` trait, so the same code runs on every Raft library being compared.

use crate::library::Library;

/// Number of committed commands after which the commit workloads compact the logs.
pub const COMMANDS_PER_COMPACTION: u64 = 1_024;
/// Number of elections after which the election workloads compact the logs.
pub const ELECTIONS_PER_COMPACTION: u64 = 256;

/// Number of commands that [`fill_log`] proposes at once.
const FILL_BATCH: usize = 100;
const FILL_COMMAND_BYTES: usize = 16;

const MAX_ELECTION_ATTEMPTS: u32 = 10;
const MAX_HEARTBEATS_TO_CONVERGE: u32 = 10_000;

/// An operation to benchmark on a cluster of a given size.
#[derive(Clone, Copy)]
pub struct Workload {
    pub name: &'static str,
    pub description: &'static str,
    pub servers: usize,
    pub kind: WorkloadKind,
    /// Number of timed iterations, which are divided among the samples.
    pub iterations: u64,
    /// Number of operations per iteration. Costs are reported per operation.
    pub operations: u64,
}

#[derive(Clone, Copy)]
pub enum WorkloadKind {
    /// Proposes `batch` commands of `bytes` bytes each, and waits until the leader applies them.
    Commit { batch: usize, bytes: usize },
    /// Elects servers 1 and 2 alternately, and commits one command each time. Without the command,
    /// a library that appends no entry after an election would do less work than the others.
    Election,
    /// Runs one heartbeat round.
    Idle,
    /// Catches up a follower that missed `entries` committed entries.
    CatchUp { entries: usize },
    /// Repairs the log of a deposed leader that has `entries` conflicting entries.
    Divergent { entries: usize },
}

const fn commit(
    name: &'static str,
    description: &'static str,
    servers: usize,
    batch: usize,
    bytes: usize,
) -> Workload {
    Workload {
        name,
        description,
        servers,
        kind: WorkloadKind::Commit { batch, bytes },
        iterations: 20_000 / batch as u64,
        operations: batch as u64,
    }
}

/// The name of a commit workload spells out its arguments: `commit-SERVERS-BATCH-BYTES`.
pub const WORKLOADS: [Workload; 13] = [
    commit("commit-3-1-16", "commit, 3 servers, 16 bytes", 3, 1, 16),
    commit("commit-3-1-1024", "commit, 3 servers, 1 KiB", 3, 1, 1_024),
    commit(
        "commit-3-64-16",
        "commit, 3 servers, batch of 64, 16 bytes",
        3,
        64,
        16,
    ),
    commit(
        "commit-3-64-1024",
        "commit, 3 servers, batch of 64, 1 KiB",
        3,
        64,
        1_024,
    ),
    commit("commit-5-1-16", "commit, 5 servers, 16 bytes", 5, 1, 16),
    commit("commit-5-1-1024", "commit, 5 servers, 1 KiB", 5, 1, 1_024),
    commit(
        "commit-5-64-16",
        "commit, 5 servers, batch of 64, 16 bytes",
        5,
        64,
        16,
    ),
    Workload {
        name: "election-3",
        description: "election and first commit, 3 servers",
        servers: 3,
        kind: WorkloadKind::Election,
        iterations: 2_000,
        operations: 1,
    },
    Workload {
        name: "election-5",
        description: "election and first commit, 5 servers",
        servers: 5,
        kind: WorkloadKind::Election,
        iterations: 2_000,
        operations: 1,
    },
    Workload {
        name: "idle-3",
        description: "idle round, 3 servers",
        servers: 3,
        kind: WorkloadKind::Idle,
        iterations: 5_000,
        operations: 1,
    },
    Workload {
        name: "idle-5",
        description: "idle round, 5 servers",
        servers: 5,
        kind: WorkloadKind::Idle,
        iterations: 5_000,
        operations: 1,
    },
    Workload {
        name: "catch-up",
        description: "catch-up of 10,000 entries, per entry",
        servers: 3,
        kind: WorkloadKind::CatchUp { entries: 10_000 },
        iterations: 4,
        operations: 10_000,
    },
    Workload {
        name: "divergent",
        description: "divergent tail of 1,000 entries, per entry",
        servers: 3,
        kind: WorkloadKind::Divergent { entries: 1_000 },
        iterations: 10,
        operations: 1_000,
    },
];

/// Creates a cluster for the workload and elects server 1.
pub fn set_up<L: Library>(workload: &Workload) -> L {
    let mut cluster = L::new(workload.servers);
    elect(&mut cluster, 1);
    cluster
}

fn elect<L: Library>(cluster: &mut L, id: usize) {
    for _ in 0..MAX_ELECTION_ATTEMPTS {
        if cluster.is_leader(id) {
            return;
        }
        cluster.campaign(id);
        cluster.deliver_all();
    }
    panic!("{}: server {id} was not elected", L::NAME);
}

/// Runs one iteration. The iteration number determines when logs are compacted.
pub fn run_iteration<L: Library>(cluster: &mut L, kind: WorkloadKind, iteration: u64) {
    match kind {
        WorkloadKind::Commit { batch, bytes } => {
            let before = cluster.applied(1);
            cluster.propose(1, batch, bytes);
            cluster.deliver_all();
            assert_eq!(cluster.applied(1) - before, batch as u64, "{}", L::NAME);

            if iteration % (COMMANDS_PER_COMPACTION / batch as u64) == 0 {
                compact(cluster);
            }
        }
        WorkloadKind::Election => {
            let id = if cluster.is_leader(1) { 2 } else { 1 };
            elect(cluster, id);

            let before = cluster.applied(id);
            cluster.propose(id, 1, FILL_COMMAND_BYTES);
            cluster.deliver_all();
            assert!(cluster.applied(id) > before, "{}", L::NAME);

            if iteration % ELECTIONS_PER_COMPACTION == 0 {
                compact(cluster);
            }
        }
        WorkloadKind::Idle => {
            cluster.tick();
            cluster.deliver_all();
        }
        WorkloadKind::CatchUp { entries } => {
            cluster.isolate(3, true);
            fill_log(cluster, 1, entries);

            cluster.isolate(3, false);
            converge(cluster, &[1, 3]);
        }
        WorkloadKind::Divergent { entries } => {
            elect(cluster, 1);
            converge(cluster, &[1, 2, 3]);

            // Give server 1 entries that are never replicated.
            cluster.isolate(1, true);
            fill_log(cluster, 1, entries);

            elect(cluster, 2);
            fill_log(cluster, 2, entries);

            cluster.isolate(1, false);
            converge(cluster, &[2, 1]);
        }
    }
}

fn compact<L: Library>(cluster: &mut L) {
    // A heartbeat brings the commit index to the followers, so that they apply the last entries.
    cluster.tick();
    cluster.deliver_all();
    cluster.compact();
}

fn fill_log<L: Library>(cluster: &mut L, leader: usize, entries: usize) {
    for _ in 0..entries / FILL_BATCH {
        cluster.propose(leader, FILL_BATCH, FILL_COMMAND_BYTES);
        cluster.deliver_all();
    }
}

/// Sends heartbeats until the given servers have applied the same number of commands.
fn converge<L: Library>(cluster: &mut L, ids: &[usize]) {
    for _ in 0..MAX_HEARTBEATS_TO_CONVERGE {
        let first = cluster.applied(ids[0]);
        if ids.iter().all(|&id| cluster.applied(id) == first) {
            return;
        }
        cluster.tick();
        cluster.deliver_all();
    }
    panic!("{}: the servers did not converge", L::NAME);
}
