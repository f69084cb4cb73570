//! Computes the hint that appears next to a simulation setting and explains its effect. For
//! example, the hint for message loss gives the probability that a follower misses every heartbeat
//! within an election timeout.
//!
//! Most hints compare three durations: the network round trip, a disk write and the election
//! timeout (§5.6: `broadcastTime ≪ electionTimeout`). This module produces only the numbers, which
//! are localized separately.

use raftworks_sim::{DelayDistribution, DutyCycle, Host, LinkSettings, Setting, World};

use super::DiskCondition;

/// The practical effect of a control's current value.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Consequence {
    /// The time to collect a vote compared with the minimum election timeout.
    RoundTrip {
        /// The longest round trip, including a disk write on each side, in microseconds.
        us: u64,
        /// The minimum election timeout.
        min_timeout_us: u64,
    },
    /// The probability that a follower misses heartbeats.
    HeartbeatLoss {
        /// Probability of missing a single heartbeat, in parts per million.
        one_ppm: u32,
        /// Number of heartbeats sent within the minimum election timeout.
        heartbeats: u64,
        /// Probability of missing all of those heartbeats, in parts per million.
        all_ppm: u32,
        /// Whether the messages are discarded as corrupt rather than lost in transit.
        corrupt: bool,
    },
    /// Messages can be reordered.
    Reordering {
        /// The largest gap between two sends that can still be reordered, in microseconds.
        us: u64,
    },
    /// Some messages are delayed far beyond the usual latency.
    Stragglers {
        /// Fraction of messages that are delayed, in parts per million.
        ppm: u32,
        /// The maximum extra delay.
        by_us: u64,
        /// The minimum election timeout.
        min_timeout_us: u64,
    },
    /// Some messages are duplicated.
    Duplication {
        /// Fraction of messages that are duplicated, in parts per million.
        ppm: u32,
    },
    /// The time needed to transmit a message at the link's bandwidth.
    TransmissionTime {
        /// Transmission time of 100 bytes, in microseconds, or `None` if bandwidth is unlimited.
        us: Option<u64>,
        /// The minimum election timeout.
        min_timeout_us: u64,
    },
    /// A limit on the number of messages in flight on a link.
    Capacity {
        /// The limit, or 0 for unlimited.
        max_messages: u32,
    },
    /// A link goes down periodically.
    Flaps {
        /// Duration of each outage.
        down_us: u64,
        /// The minimum election timeout.
        min_timeout_us: u64,
    },
    /// The effect of disk latency on commits and votes.
    DiskLatency {
        /// The longest disk write, in microseconds.
        us: u64,
        /// The longest round trip, including that write.
        commit_us: u64,
        /// The longest round trip, including such a write on each side.
        vote_us: u64,
        /// The minimum election timeout.
        min_timeout_us: u64,
    },
    /// The condition of a disk.
    Disk(DiskCondition),
    /// A server needs time to process each message.
    ProcessingDelay {
        /// Processing time per message, in microseconds.
        us: u64,
    },
    /// The effect of a clock's rate on the election timeout.
    Clock {
        /// The minimum election timeout in true time, or `None` if the clock is stopped.
        timeout_us: Option<u64>,
        /// The heartbeat interval.
        heartbeat_us: u64,
        /// The lease drift bound and the actual drift, in parts per million. Set only if leases are
        /// enabled and the drift exceeds the bound.
        excess_drift_ppm: Option<(u32, u32)>,
    },
    /// The heartbeat interval compared with the minimum election timeout.
    HeartbeatsPerTimeout {
        /// Number of heartbeats sent within the minimum election timeout.
        heartbeats: u64,
    },
    /// The width of the election timeout range compared with the round-trip time.
    TimeoutRange {
        /// The maximum timeout minus the minimum, in microseconds.
        us: u64,
        /// Number of round trips that fit into that width.
        round_trips: u64,
    },
    /// The duration of a leader lease.
    Lease {
        /// The duration in microseconds, or `None` if leases are disabled.
        us: Option<u64>,
        /// The time needed to renew the lease with a quorum.
        round_trip_us: u64,
        /// The drift bound and the actual drift, in parts per million, if the drift exceeds the
        /// bound.
        excess_drift_ppm: Option<(u32, u32)>,
    },
    /// The maximum replication throughput to one follower.
    ReplicationThroughput {
        /// Entries per second.
        per_second: u64,
    },
    /// The delay before a candidate retries an election.
    ElectionRetry {
        /// The minimum delay in microseconds, or `None` if candidates use the normal election
        /// timeout.
        us: Option<u64>,
        /// The round-trip time.
        round_trip_us: u64,
    },
    /// The request rate of a client.
    RequestRate {
        /// Estimated maximum number of requests in ten seconds.
        in_ten_seconds: u64,
    },
    /// There is no leader whose connectivity could be reported.
    NoLeader,
    /// The leader's connectivity compared with the commit quorum.
    LeaderReach {
        /// The leader's id.
        leader: u64,
        /// Number of voters that have a two-way link to the leader, including the leader.
        reachable: usize,
        /// Whether those voters form a commit quorum.
        has_quorum: bool,
    },
}

const MILLION: u64 = 1_000_000;
/// Approximate size of a message that carries one or two entries.
const MESSAGE_BYTES: u64 = 100;

/// Returns the shortest election timeout of any server.
pub(super) fn min_election_timeout_us(world: &World) -> u64 {
    let timeouts = world.hosts().iter().map(own_timeout_us);
    timeouts.min().unwrap_or_default()
}

fn own_timeout_us(host: &Host) -> u64 {
    host.node().config().election_timeout_min_us
}

/// Returns a practical upper bound for a delay. A log-normal delay occasionally reaches twice its
/// nominal maximum.
fn upper_bound_us(delay: DelayDistribution) -> u64 {
    match delay.shape {
        raftworks_sim::DistributionShape::LogNormal => delay.max_us * 2,
        raftworks_sim::DistributionShape::Uniform => delay.max_us,
    }
}

/// Returns the longest round trip between two servers, including jitter and processing delays.
fn max_network_us(world: &World) -> u64 {
    let one_way_us = |from: &Host, to: &Host| {
        let link = world.link(from.id(), to.id())?.settings;
        Some(upper_bound_us(link.latency) + link.jitter_us + to.slow_us())
    };
    let hosts = || world.hosts().iter();
    let round_trip_us = |a, b| Some(one_way_us(a, b)? + one_way_us(b, a)?);
    let all = hosts().flat_map(|a| hosts().filter_map(move |b| round_trip_us(a, b)));
    all.max().unwrap_or(0)
}

/// Returns the shortest round trip over any link.
pub(super) fn min_network_us(world: &World) -> u64 {
    let links = world.links().map(|link| link.settings);
    let latencies = links.map(|link| link.latency.min_us.saturating_sub(link.jitter_us));
    2 * latencies.min().unwrap_or(0)
}

fn max_disk_latency_us(world: &World) -> u64 {
    let latencies = world
        .hosts()
        .iter()
        .filter_map(|host| host.disk().latency());
    latencies
        .chain([world.settings().disk])
        .map(upper_bound_us)
        .max()
        .unwrap_or(0)
}

/// Returns a practical upper bound for a request, its disk write and the response.
fn round_trip_us(world: &World) -> u64 {
    max_network_us(world) + max_disk_latency_us(world)
}

/// Returns a practical upper bound for collecting a vote. The candidate persists its term before it
/// asks, and the voter persists its vote before it replies.
pub(super) fn vote_us(world: &World) -> u64 {
    round_trip_us(world) + max_disk_latency_us(world)
}

/// Returns the lease drift bound and the drift between the fastest and slowest clocks, both in
/// parts per million, if the drift exceeds the bound.
fn excess_drift(world: &World) -> Option<(u32, u32)> {
    let bound = world.settings().options.lease_drift_ppm?;
    let rates = || {
        world
            .hosts()
            .iter()
            .map(|host| host.clock().rate_permille())
    };
    let (slow, fast) = (rates().min()?, rates().max()?);
    let drift_ppm = match slow {
        0 => u64::from(u32::MAX),
        slow => u64::from(fast - slow) * MILLION / u64::from(slow),
    };
    let drift_ppm = u32::try_from(drift_ppm).unwrap_or(u32::MAX);
    (drift_ppm > bound).then_some((bound, drift_ppm))
}

/// Raises a probability, given in parts per million, to a power. Only zero yields zero.
fn power(ppm: u32, exponent: u64) -> u32 {
    let probability = f64::from(ppm) / 1e6;
    let product = (0..exponent.min(10_000)).fold(1e6, |product, _| product * probability);
    (product.round() as u32).max(ppm.min(1))
}

impl Consequence {
    pub(super) fn round_trip(world: &World) -> Consequence {
        Consequence::RoundTrip {
            us: vote_us(world),
            min_timeout_us: min_election_timeout_us(world),
        }
    }

    pub(super) fn loss(world: &World, ppm: u32, corrupt: bool) -> Consequence {
        let heartbeats =
            (min_election_timeout_us(world) / world.settings().heartbeat_us.max(1)).max(1);
        Consequence::HeartbeatLoss {
            one_ppm: ppm,
            heartbeats,
            all_ppm: power(ppm, heartbeats),
            corrupt,
        }
    }

    pub(super) fn reordering(link: &LinkSettings) -> Consequence {
        let latency = link.latency;
        let straggler_us = u64::from(link.straggler_ppm > 0) * upper_bound_us(link.straggler);
        Consequence::Reordering {
            us: upper_bound_us(latency) - latency.min_us + 2 * link.jitter_us + straggler_us,
        }
    }

    pub(super) fn stragglers(world: &World, link: &LinkSettings) -> Consequence {
        Consequence::Stragglers {
            ppm: link.straggler_ppm,
            by_us: upper_bound_us(link.straggler),
            min_timeout_us: min_election_timeout_us(world),
        }
    }

    pub(super) fn bandwidth(world: &World, bytes_per_second: u64) -> Consequence {
        Consequence::TransmissionTime {
            us: (MESSAGE_BYTES * MILLION).checked_div(bytes_per_second),
            min_timeout_us: min_election_timeout_us(world),
        }
    }

    pub(super) fn flaps(world: &World, cycle: DutyCycle) -> Consequence {
        let up = u128::from(cycle.period_us) * u128::from(cycle.up_ppm) / u128::from(MILLION);
        Consequence::Flaps {
            down_us: cycle.period_us.saturating_sub(up as u64),
            min_timeout_us: min_election_timeout_us(world),
        }
    }

    pub(super) fn disk_latency(world: &World, latency: DelayDistribution) -> Consequence {
        let us = upper_bound_us(latency);
        Consequence::DiskLatency {
            us,
            commit_us: max_network_us(world) + us,
            vote_us: max_network_us(world) + 2 * us,
            min_timeout_us: min_election_timeout_us(world),
        }
    }

    pub(super) fn clock(world: &World, host: &Host) -> Consequence {
        let rate_permille = host.clock().rate_permille();
        Consequence::Clock {
            timeout_us: (own_timeout_us(host) * 1_000).checked_div(rate_permille.into()),
            heartbeat_us: world.settings().heartbeat_us,
            excess_drift_ppm: excess_drift(world),
        }
    }

    /// Returns the consequence of a Raft option's current value, if the option has one.
    pub(super) fn setting(world: &World, setting: &Setting) -> Option<Consequence> {
        let settings = world.settings();
        let round_trip_us = round_trip_us(world);
        Some(match setting {
            Setting::Heartbeat(us) => Consequence::HeartbeatsPerTimeout {
                heartbeats: min_election_timeout_us(world) / (*us).max(1),
            },
            Setting::ElectionTimeout(timeout) => {
                let us = timeout.max_us - timeout.min_us;
                let vote = Consequence::round_trip(world);
                if vote.is_warning() {
                    return Some(vote);
                }
                Consequence::TimeoutRange {
                    us,
                    round_trips: us / round_trip_us.max(1),
                }
            }
            Setting::Lease(drift) => Consequence::Lease {
                us: drift.map(|drift| {
                    let divisor = MILLION + u64::from(drift);
                    (u128::from(min_election_timeout_us(world)) * u128::from(MILLION)
                        / u128::from(divisor)) as u64
                }),
                round_trip_us,
                excess_drift_ppm: excess_drift(world),
            },
            Setting::Batch(_) | Setting::Window(_) => {
                let options = &settings.options;
                let in_flight = options.batch.saturating_mul(options.window.into());
                Consequence::ReplicationThroughput {
                    per_second: in_flight.saturating_mul(MILLION) / min_network_us(world).max(1),
                }
            }
            Setting::Backoff(backoff) => Consequence::ElectionRetry {
                us: match backoff {
                    raftworks_sim::Backoff::CandidateRange { min_us, .. }
                    | raftworks_sim::Backoff::Both { min_us, .. } => Some(*min_us),
                    _ => None,
                },
                round_trip_us: vote_us(world),
            },
            _ => return None,
        })
    }

    /// Returns whether the value is likely to cause problems, so that the hint should be shown as a
    /// warning.
    pub fn is_warning(&self) -> bool {
        match *self {
            Consequence::RoundTrip { us, min_timeout_us }
            | Consequence::DiskLatency {
                vote_us: us,
                min_timeout_us,
                ..
            } => 2 * us > min_timeout_us,
            Consequence::HeartbeatLoss { all_ppm, .. } => all_ppm >= 10_000,
            Consequence::Stragglers {
                ppm,
                by_us,
                min_timeout_us,
            } => ppm > 0 && by_us >= min_timeout_us,
            Consequence::TransmissionTime { us, min_timeout_us } => {
                us.is_some_and(|us| 4 * us > min_timeout_us)
            }
            Consequence::Flaps {
                down_us,
                min_timeout_us,
            } => down_us >= min_timeout_us,
            Consequence::Disk(condition) => condition != DiskCondition::Healthy,
            Consequence::NoLeader => true,
            Consequence::ProcessingDelay { us } => us >= 10_000,
            Consequence::Clock {
                timeout_us,
                heartbeat_us,
                excess_drift_ppm,
            } => excess_drift_ppm.is_some() || timeout_us.is_none_or(|us| us < 2 * heartbeat_us),
            Consequence::HeartbeatsPerTimeout { heartbeats } => heartbeats < 2,
            Consequence::TimeoutRange { round_trips, .. } => round_trips < 3,
            Consequence::Lease {
                us,
                round_trip_us,
                excess_drift_ppm,
            } => us.is_some_and(|us| excess_drift_ppm.is_some() || us < round_trip_us),
            Consequence::ElectionRetry { us, round_trip_us } => {
                us.is_some_and(|us| us < round_trip_us)
            }
            Consequence::LeaderReach { has_quorum, .. } => !has_quorum,
            Consequence::Capacity { max_messages } => (1..=4).contains(&max_messages),
            Consequence::Reordering { .. }
            | Consequence::Duplication { .. }
            | Consequence::ReplicationThroughput { .. }
            | Consequence::RequestRate { .. } => false,
        }
    }
}

/// Estimates a client's highest request rate from its pause and the shortest round trip.
pub(super) fn request_rate(
    settings: &raftworks_sim::ClientSettings,
    round_trip_us: u64,
) -> Consequence {
    let pause = settings
        .think_time
        .min_us
        .midpoint(settings.think_time.max_us);
    let interval_us = match settings.open_loop_limit {
        Some(_) => pause,
        None => pause + round_trip_us,
    };
    Consequence::RequestRate {
        in_ten_seconds: 10 * MILLION / interval_us.max(1),
    }
}
