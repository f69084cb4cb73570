//! Catches a follower up over an ordered link with limited bandwidth, such as a TCP connection.
//!
//! The sizes are realistic, because needless copies of the simulator's tiny data fill no link.

use std::collections::VecDeque;

use proptest::prelude::*;
use raftworks_core::{Body, Config, Index, ServerId, Time};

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

    /// Runs until the leader knows that the follower has caught up. Returns the time and the number
    /// of data bytes sent.
    fn run(&self, fault: Option<Fault>) -> (Time, u64) {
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
        let mut write_ends = VecDeque::new();
        let mut pending_fault = fault;
        let mut now = Time(0);

        loop {
            // Without a fault, server 2 is down, so that CheckQuorum depends on the slow follower.
            replies.deliver(now, &mut leader);
            if fault.is_some() {
                leader.receive(2, 1, accepted(last.0));
            }
            leader.flush();
            assert!(leader.server.is_leader(), "deposed at {now:?}");
            if leader.server.followers()[1].match_index() == last {
                return (now, requests.data_bytes_sent);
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

        Case { config, backlog, mbit_per_s, write_us: write_ms * 1_000 }
    }
}

proptest! {
    #[test]
    fn link_that_loses_nothing_carries_little_more_than_the_backlog(case in cases()) {
        let (_, bytes_sent) = case.run(None);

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
        let (_, bytes_sent) = case.run(Some(fault));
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
    };

    let (end, bytes_sent) = case.run(None);

    // The data alone takes 67.1 seconds.
    assert_eq!(bytes_sent, 64 * MIB);
    assert!(end < Time(68_000_000), "{end:?}");
}
