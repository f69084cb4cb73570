//! Catches a follower up over an ordered link with limited bandwidth, such as a TCP connection.
//!
//! The sizes are realistic, because needless copies of the simulator's tiny data fill no link.

use std::collections::{BTreeSet, VecDeque};

use proptest::prelude::*;
use raftworks_core::{Body, Config, Index, Round, ServerId, Time};

use crate::common::{Host, TestMessage, accepted, saved, voters};
use crate::properties::data_bytes;

const MIB: u64 = 1 << 20;
const HEADER_BYTES: u64 = 50;
const LATENCY_US: u64 = 1_000;
const TIME_LIMIT: Time = Time(3_600_000_000);

/// The data that the follower lacks.
#[derive(Clone, Copy, Debug)]
enum Backlog {
    Snapshot { bytes: u64 },
    Entries { count: u64, bytes_each: u64 },
}

impl Backlog {
    fn bytes(self) -> u64 {
        match self {
            Backlog::Snapshot { bytes } => bytes,
            Backlog::Entries { count, bytes_each } => count * bytes_each,
        }
    }
}

/// Steady writes, and the snapshots that the leader takes of them.
#[derive(Clone, Copy, Debug)]
struct Load {
    interval_us: u64,
    bytes_each: u64,
    entries_per_snapshot: u64,
}

impl Load {
    /// Commits a write with the help of server 2, and takes a snapshot if one is due.
    fn write(self, leader: &mut Host) {
        let index = leader.propose(&vec![0; self.bytes_each as usize]).index;
        leader.flush();
        leader.receive(2, 1, accepted(index.0));

        let snapshot = leader.server.snapshot().unwrap();
        if index.0 >= snapshot.last.index.0 + self.entries_per_snapshot {
            leader
                .server
                .snapshot_taken(index, snapshot.size_bytes)
                .unwrap();
        }
        assert!(leader.server.log().len() <= leader.server.config().max_log_entries);
    }
}

struct Outcome {
    end: Time,
    data_bytes_sent: u64,
    /// Number of snapshots that the follower installed.
    snapshots: usize,
}

#[derive(Clone, Copy, PartialEq, Debug)]
enum Fault {
    /// Every fiftieth message in each direction is lost.
    SteadyLoss,
    /// Halfway through, everything in flight to the follower is lost.
    LostWindow,
    /// The first reply that acknowledges everything is lost.
    LostLastReply,
    /// Halfway through, the follower restarts.
    Restart,
}

/// One direction of a connection.
#[derive(Default)]
struct Link {
    mbit_per_s: u64,
    is_lossy: bool,
    busy_until: Time,
    in_flight: VecDeque<(Time, TestMessage)>,
    messages_sent: u64,
    data_bytes_sent: u64,
}

impl Link {
    fn send(&mut self, now: Time, message: TestMessage) {
        let bytes = data_bytes(&message) as u64;
        self.messages_sent += 1;
        self.data_bytes_sent += bytes;

        let duration_us = (HEADER_BYTES + bytes) * 8 / self.mbit_per_s;
        self.busy_until = self.busy_until.max(now).after_us(duration_us);
        if !self.is_lossy || !self.messages_sent.is_multiple_of(50) {
            let arrival = self.busy_until.after_us(LATENCY_US);
            self.in_flight.push_back((arrival, message));
        }
    }

    fn next_arrival(&self) -> Option<Time> {
        self.in_flight.front().map(|&(arrival, _)| arrival)
    }

    /// Advances the host's clock, and delivers the next message if it has arrived.
    fn deliver(&mut self, now: Time, host: &mut Host) {
        host.now = now;
        if self.next_arrival() == Some(now) {
            let (_, message) = self.in_flight.pop_front().unwrap();
            host.server.receive(now, message).unwrap();
        }
        host.server.advance(now);
        host.poll();
    }
}

/// A transfer from server 1, the leader, to server 3.
#[derive(Clone, Debug)]
struct Case {
    config: Config,
    backlog: Backlog,
    mbit_per_s: u64,
    /// Duration of each of the follower's writes.
    write_us: u64,
    load: Option<Load>,
}

impl Case {
    /// Returns a leader that has committed the backlog with the help of server 2.
    fn leader(&self) -> Host {
        let mut leader = Host::new(self.config.clone(), 3, saved(0, &[]), 1).elected();

        // A snapshot is needed only for entries that are older than the trailing ones.
        let (count, bytes_each) = match self.backlog {
            Backlog::Snapshot { .. } => (self.config.trailing_entries + 1, 0),
            Backlog::Entries { count, bytes_each } => (count, bytes_each),
        };
        for _ in 0..count {
            leader.propose(&vec![0; bytes_each as usize]);
        }
        leader.flush();

        let last = leader.server.log().last().index;
        leader.receive(2, 1, accepted(last.0));
        if let Backlog::Snapshot { bytes } = self.backlog {
            leader.server.snapshot_taken(last, bytes).unwrap();
        }
        leader
    }

    /// Runs until the leader knows that the follower has caught up. Under load, that means that
    /// it also has the entries that were written while it received the backlog.
    fn run(&self, fault: Option<Fault>) -> Outcome {
        let start_follower = |disk, now| {
            let config = Config {
                id: ServerId(3),
                ..self.config.clone()
            };
            Host::starting_at(config, voters(3), disk, 3, now)
        };
        let mut leader = self.leader();
        let mut follower = start_follower(saved(1, &[]), Time(0));
        let [mut requests, mut replies] = [(); 2].map(|()| Link {
            mbit_per_s: self.mbit_per_s,
            is_lossy: fault == Some(Fault::SteadyLoss),
            ..Link::default()
        });
        let last = leader.server.log().last().index;
        let mut goal = None;
        let mut next_write = self.load.map(|load| Time(load.interval_us));
        let mut snapshots = BTreeSet::new();
        let mut write_ends = VecDeque::new();
        let mut pending_fault = fault;
        let mut now = Time(0);

        loop {
            // Without a fault or load, server 2 is down, so CheckQuorum depends on the follower.
            replies.deliver(now, &mut leader);
            if fault.is_some() {
                leader.receive(2, 1, accepted(last.0));
            }
            if let Some(load) = self.load
                && next_write == Some(now)
            {
                load.write(&mut leader);
                next_write = Some(now.after_us(load.interval_us));
            }
            leader.flush();
            assert!(leader.server.is_leader(), "deposed at {now:?}");

            let progress = &leader.server.followers()[1];
            snapshots.extend(follower.server.snapshot().map(|snapshot| snapshot.last));
            if progress.match_index() >= last {
                goal.get_or_insert(leader.server.log().last().index);
            }
            if goal.is_some_and(|goal| progress.match_index() >= goal) {
                return Outcome {
                    end: now,
                    data_bytes_sent: requests.data_bytes_sent,
                    snapshots: snapshots.len(),
                };
            }
            for message in leader
                .sent
                .drain(..)
                .filter(|message| message.to == ServerId(3))
            {
                requests.send(now, message);
            }

            requests.deliver(now, &mut follower);
            if write_ends.front() == Some(&now) {
                write_ends.pop_front();
                follower.complete_write();
            }
            write_ends.resize(follower.pending_writes.len(), now.after_us(self.write_us));

            let is_halfway = requests.data_bytes_sent > self.backlog.bytes() / 2;
            let is_due = |fault: &mut Fault| match fault {
                Fault::LostLastReply => follower.sent.iter().any(|reply| acknowledges(reply, last)),
                _ => is_halfway,
            };
            match pending_fault.take_if(is_due) {
                Some(Fault::LostWindow) => requests.in_flight.clear(),
                Some(Fault::LostLastReply) => follower.sent.clear(),
                Some(Fault::Restart) => {
                    follower = start_follower(follower.disk, now);
                    write_ends.clear();
                }
                Some(Fault::SteadyLoss) | None => {}
            }
            for message in follower
                .sent
                .drain(..)
                .filter(|message| message.to == ServerId(1))
            {
                replies.send(now, message);
            }

            let events = [
                leader.server.deadline(),
                requests.next_arrival(),
                replies.next_arrival(),
                write_ends.front().copied(),
                next_write,
            ];
            now = events.into_iter().flatten().min().unwrap();
            assert!(now < TIME_LIMIT, "unfinished after an hour");
        }
    }
}

fn acknowledges(reply: &TestMessage, last: Index) -> bool {
    match reply.body {
        Body::AppendEntriesAccepted { match_index, .. } => match_index == last,
        Body::InstallSnapshotReply { installed, .. } => installed,
        _ => false,
    }
}

/// Generates numbers up to 2 to the power of `max_exponent`, of every order of magnitude.
fn up_to_power(max_exponent: u32) -> impl Strategy<Value = u64> {
    (0..max_exponent).prop_flat_map(|exponent| 1_u64 << exponent..=2 << exponent)
}

prop_compose! {
    fn cases()(
        backlog in prop_oneof![
            up_to_power(16).prop_map(|kib| Backlog::Snapshot { bytes: kib << 10 }),
            (1..60_u64, up_to_power(10))
                .prop_map(|(count, kib)| Backlog::Entries { count, bytes_each: kib << 10 }),
        ],
        mbit_per_s in up_to_power(10),
        write_ms in up_to_power(10),
    ) -> Case {
        let mut config = Config::recommended(ServerId(1));
        config.trailing_entries = 0;
        config.max_bytes_in_flight = 2 * MIB;

        // This is the rule in the documentation of `election_timeout_min_us`.
        let message_bytes = match backlog {
            Backlog::Snapshot { .. } => config.snapshot_chunk_bytes,
            Backlog::Entries { .. } => config.max_bytes_per_message,
        };
        let timeout_us = config.election_timeout_min_us.max(3 * message_bytes * 8 / mbit_per_s);
        config.election_timeout_min_us = timeout_us;
        config.election_timeout_max_us = 2 * timeout_us;

        Case { config, backlog, mbit_per_s, write_us: write_ms * 1_000, load: None }
    }
}

prop_compose! {
    /// Generates snapshot transfers during which writes take less than a third of the link.
    fn loaded_cases()(
        case in cases(),
        kib in up_to_power(12),
        interval_ms in 5..100_u64,
        bytes_each in up_to_power(7),
        entries_per_snapshot in up_to_power(6),
    ) -> Case {
        let load = Load { interval_us: interval_ms * 1_000, bytes_each, entries_per_snapshot };
        Case { backlog: Backlog::Snapshot { bytes: kib << 10 }, load: Some(load), ..case }
    }
}

proptest! {
    #[test]
    fn follower_needs_one_snapshot_under_steady_writes(case in loaded_cases()) {
        prop_assert_eq!(case.run(None).snapshots, 1);
    }

    #[test]
    fn follower_catches_up_after_a_fault_under_steady_writes(
        case in loaded_cases(),
        fault in prop::sample::select(
            &[Fault::SteadyLoss, Fault::LostWindow, Fault::LostLastReply, Fault::Restart][..]
        ),
    ) {
        // A fault can silence the follower before its first reply, so that nothing is kept for it.
        prop_assert!(case.run(Some(fault)).snapshots <= 2);
    }

    #[test]
    fn link_that_loses_nothing_carries_little_more_than_the_backlog(case in cases()) {
        let bytes_sent = case.run(None).data_bytes_sent;

        let needed = case.backlog.bytes();
        let allowed = match case.backlog {
            Backlog::Snapshot { .. } => needed,
            Backlog::Entries { .. } => needed * 11 / 10 + case.config.max_bytes_in_flight,
        };
        prop_assert!((needed..=allowed).contains(&bytes_sent), "sent {bytes_sent} bytes");
    }

    #[test]
    fn follower_catches_up_after_a_fault(
        case in cases(),
        fault in prop::sample::select(
            &[Fault::SteadyLoss, Fault::LostWindow, Fault::LostLastReply, Fault::Restart][..]
        ),
    ) {
        let bytes_sent = case.run(Some(fault)).data_bytes_sent;
        prop_assert!(bytes_sent >= case.backlog.bytes());
    }
}

#[test]
fn recommended_settings_send_a_large_snapshot_at_the_speed_of_a_slow_link() {
    let case = Case {
        config: Config::recommended(ServerId(1)),
        backlog: Backlog::Snapshot { bytes: 64 * MIB },
        mbit_per_s: 8,
        write_us: 1_000,
        load: None,
    };

    let Outcome {
        end,
        data_bytes_sent,
        ..
    } = case.run(None);

    // The data alone takes 67.1 seconds.
    assert_eq!(data_bytes_sent, 64 * MIB);
    assert!(end < Time(68_000_000), "{end:?}");
}

#[test]
fn follower_catches_up_under_load_at_the_speed_of_its_link() {
    for (trailing_entries, entries_per_snapshot, writes_per_s, mbit_per_s) in [
        (5_000, 5_000, 2_000, 100),
        (5_000, 5_000, 500, 20),
        // The settings of the example store.
        (500, 1_000, 300, 100),
    ] {
        let case = Case {
            config: Config {
                trailing_entries,
                ..Config::recommended(ServerId(1))
            },
            backlog: Backlog::Snapshot { bytes: 64 * MIB },
            mbit_per_s,
            write_us: 1_000,
            load: Some(Load {
                interval_us: 1_000_000 / writes_per_s,
                bytes_each: 100,
                entries_per_snapshot,
            }),
        };

        let Outcome { end, snapshots, .. } = case.run(None);

        let limit_us = 64 * MIB * 8 / mbit_per_s;
        assert_eq!(snapshots, 1, "{case:?}");
        assert!(end.0 <= limit_us * 11 / 10, "{end:?} in {case:?}");
    }
}

/// A load under which the leader compacts every entry that it does not keep for a follower.
const COMPACTING: Load = Load {
    interval_us: 0,
    bytes_each: 10,
    entries_per_snapshot: 1,
};

/// Returns a leader with an empty log after a snapshot at index 2, which it has offered to server 3.
fn leader_offering_snapshot(configure: fn(&mut Config)) -> Host {
    let mut config = Config::new(ServerId(1));
    configure(&mut config);
    let case = Case {
        config,
        backlog: Backlog::Snapshot { bytes: MIB },
        mbit_per_s: 1,
        write_us: 0,
        load: None,
    };
    let mut leader = case.leader();
    leader.time_out();
    leader.flush();
    leader
}

/// Like [`leader_offering_snapshot`], but server 3 has acknowledged the first byte.
fn leader_in_transfer(configure: fn(&mut Config)) -> Host {
    let mut leader = leader_offering_snapshot(configure);
    let last = leader.server.snapshot().unwrap().last;
    let reply = Body::InstallSnapshotReply {
        last,
        received: 1,
        installed: false,
        round: Round(0),
    };
    leader.receive(3, 1, reply);
    leader
}

/// Returns the length of the log after each of `count` writes.
fn log_lengths(leader: &mut Host, count: usize) -> Vec<u64> {
    let write = |_| {
        COMPACTING.write(leader);
        leader.server.log().len()
    };
    (0..count).map(write).collect()
}

#[test]
fn kept_entries_are_released_at_a_limit_and_cause_no_refusal() {
    let mut leader = leader_in_transfer(|config| config.max_log_entries = 4);
    assert_eq!(log_lengths(&mut leader, 3), [1, 2, 3]);
    for _ in 0..4 {
        leader.propose(b"without a snapshot");
    }
    assert_eq!(leader.server.log().len(), 4);

    let mut leader = leader_in_transfer(|config| config.max_trailing_bytes = 30);
    assert_eq!(log_lengths(&mut leader, 5), [1, 2, 3, 0, 0]);
}

#[test]
fn snapshot_of_a_full_log_keeps_no_entries() {
    let mut leader = leader_in_transfer(|config| config.max_log_entries = 4);
    for _ in 0..3 {
        leader.propose(b"without a snapshot");
    }
    assert_eq!(log_lengths(&mut leader, 1), [0]);
}

#[test]
fn unanswered_snapshot_keeps_entries_for_only_one_election_timeout() {
    let mut leader = leader_offering_snapshot(|_| {});
    assert_eq!(log_lengths(&mut leader, 2), [1, 2]);

    let timeout_us = leader.server.config().election_timeout_max_us;
    leader.now = leader.now.after_us(timeout_us);
    assert_eq!(log_lengths(&mut leader, 1), [0]);
}

#[test]
fn entries_are_kept_only_until_the_follower_has_caught_up() {
    let mut leader = leader_in_transfer(|_| {});
    assert_eq!(log_lengths(&mut leader, 3), [1, 2, 3]);

    leader.receive(3, 1, accepted(4));
    leader.time_out();
    assert_eq!(log_lengths(&mut leader, 1), [2]);

    leader.receive(3, 1, accepted(6));
    leader.time_out();
    assert_eq!(log_lengths(&mut leader, 1), [0]);
}

#[test]
fn kept_entries_outlast_a_short_silence_but_not_a_long_one() {
    let mut leader = leader_in_transfer(|_| {});
    leader.now = leader.now.after_us(5_000_000);
    assert_eq!(log_lengths(&mut leader, 2), [1, 2]);

    leader.now = leader.now.after_us(1_000_000);
    assert_eq!(log_lengths(&mut leader, 1), [0]);
}

#[test]
fn deposed_leader_releases_the_kept_entries() {
    let mut leader = leader_in_transfer(|_| {});
    assert_eq!(log_lengths(&mut leader, 2), [1, 2]);

    leader.receive(2, 2, accepted(0));
    assert_eq!(leader.server.log().len(), 0);
}
