//! Computes the practical effect of a control's value, which is shown as a hint next to the
//! control.
//!
//! Most hints compare three durations: the network round trip, a disk write and the election
//! timeout (§5.6: `broadcastTime ≪ electionTimeout`). This module produces only the numbers, which
//! are localized separately.

use raftworks_sim::{LinkSettings, Rhythm, Setting, Span, World};

use super::DiskCondition;

/// The practical effect of a control's current value.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Consequence {
    /// The round-trip time compared with the minimum election timeout.
    RoundTrip {
        /// The longest round trip, including one disk write, in microseconds.
        us: u64,
        /// The minimum election timeout.
        shortest_us: u64,
    },
    /// The probability that a follower misses heartbeats.
    Missing {
        /// Probability of missing a single heartbeat, in parts per million.
        one_ppm: u32,
        /// Number of heartbeats sent within the minimum election timeout.
        fit: u64,
        /// Probability of missing all of those heartbeats, in parts per million.
        all_ppm: u32,
        /// Whether the messages are discarded as corrupt rather than lost in transit.
        damaged: bool,
    },
    /// Messages can be reordered.
    Overtakes {
        /// The largest gap between two sends that can still be reordered, in microseconds.
        us: u64,
    },
    /// Some messages are delayed far beyond the usual latency.
    Late {
        /// Fraction of messages that are delayed, in parts per million.
        ppm: u32,
        /// The maximum extra delay.
        by_us: u64,
        /// The minimum election timeout.
        shortest_us: u64,
    },
    /// Some messages are duplicated.
    Twice {
        /// Fraction of messages that are duplicated, in parts per million.
        ppm: u32,
    },
    /// The time needed to transmit a message at the link's bandwidth.
    Leaves {
        /// Transmission time of 100 bytes, in microseconds, or `None` if bandwidth is unlimited.
        us: Option<u64>,
        /// The minimum election timeout.
        shortest_us: u64,
    },
    /// A limit on the number of messages in flight on a link.
    Capacity {
        /// The limit, or 0 for unlimited.
        most: u32,
    },
    /// A link goes down periodically.
    Flaps {
        /// Duration of each outage.
        down_us: u64,
        /// The minimum election timeout.
        shortest_us: u64,
    },
    /// The effect of disk latency on commits and votes.
    Writes {
        /// The longest disk write, in microseconds.
        us: u64,
        /// The longest round trip, including that write.
        commit_us: u64,
        /// The minimum election timeout.
        shortest_us: u64,
    },
    /// The condition of a disk.
    Disk(DiskCondition),
    /// A server needs time to process each message.
    Slow {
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
        beyond_ppm: Option<(u32, u32)>,
    },
    /// The heartbeat interval compared with the minimum election timeout.
    Fit {
        /// Number of heartbeats sent within the minimum election timeout.
        fit: u64,
    },
    /// The width of the election timeout range compared with the round-trip time.
    Spread {
        /// The maximum timeout minus the minimum, in microseconds.
        us: u64,
        /// Number of round trips that fit into that width.
        times: u64,
    },
    /// The duration of a leader lease.
    Lease {
        /// The duration in microseconds, or `None` if leases are disabled.
        us: Option<u64>,
        /// The time needed to renew the lease with a quorum.
        round_trip_us: u64,
        /// The drift bound and the actual drift, in parts per million, if the drift exceeds the
        /// bound.
        beyond_ppm: Option<(u32, u32)>,
    },
    /// The maximum replication throughput to one follower.
    Entries {
        /// Entries per second.
        per_second: u64,
    },
    /// The delay before a candidate retries an election.
    Again {
        /// The minimum delay in microseconds, or `None` if candidates use the normal election
        /// timeout.
        us: Option<u64>,
        /// The round-trip time.
        round_trip_us: u64,
    },
    /// The request rate of a client.
    Asks {
        /// Estimated maximum number of requests in ten seconds.
        in_ten_seconds: u64,
    },
    /// There is no leader whose connectivity could be reported.
    NobodyLeads,
    /// The leader's connectivity compared with the commit quorum.
    Reach {
        /// The leader's id.
        leader: u64,
        /// Number of voters that have a two-way link to the leader, including the leader.
        reaches: usize,
        /// Size of the commit quorum.
        needs: usize,
    },
}

const MILLION: u64 = 1_000_000;
/// Approximate size of a message that carries one or two entries.
const MESSAGE_BYTES: u64 = 100;

fn shortest(world: &World) -> u64 {
    world.settings().election_timeout.min_us
}

/// Returns a practical upper bound for a delay. A log-normal delay occasionally reaches twice its
/// nominal maximum.
fn longest(span: Span) -> u64 {
    match span.shape {
        raftworks_sim::Distribution::LogNormal => span.max_us * 2,
        raftworks_sim::Distribution::Uniform => span.max_us,
    }
}

/// Returns the highest one-way latency of any link, including jitter.
fn slowest_link(world: &World) -> u64 {
    let hosts = || world.hosts().iter();
    let links = hosts().flat_map(|a| hosts().filter_map(move |b| world.link(a.id(), b.id())));
    links
        .map(|link| longest(link.settings.latency) + link.settings.jitter_us)
        .max()
        .unwrap_or(0)
}

fn slowest_disk(world: &World) -> u64 {
    let takes = world.hosts().iter().filter_map(|host| host.disk().takes());
    takes
        .chain([world.settings().disk])
        .map(longest)
        .max()
        .unwrap_or(0)
}

/// Returns a practical upper bound for a request, its disk write and the response.
pub(super) fn round_trip_us(world: &World) -> u64 {
    2 * slowest_link(world) + slowest_disk(world)
}

/// Returns the lease drift bound and the drift between the fastest and slowest clocks, both in
/// parts per million, if the drift exceeds the bound.
fn beyond(world: &World) -> Option<(u32, u32)> {
    let bound = world.settings().options.lease_drift_ppm?;
    let rates = || {
        world
            .hosts()
            .iter()
            .map(|host| host.clock().rate_permille())
    };
    let (slow, fast) = (rates().min()?, rates().max()?);
    let differs = match slow {
        0 => u64::from(u32::MAX),
        slow => u64::from(fast - slow) * MILLION / u64::from(slow),
    };
    let differs = u32::try_from(differs).unwrap_or(u32::MAX);
    (differs > bound).then_some((bound, differs))
}

/// Raises a probability, given in parts per million, to a power. The exponent is capped at 64.
fn power(ppm: u32, times: u64) -> u32 {
    let mut all = MILLION;
    for _ in 0..times.min(64) {
        all = all * u64::from(ppm) / MILLION;
    }
    all as u32
}

impl Consequence {
    pub(super) fn round_trip(world: &World, latency: Span) -> Consequence {
        Consequence::RoundTrip {
            us: 2 * longest(latency) + slowest_disk(world),
            shortest_us: shortest(world),
        }
    }

    pub(super) fn loss(world: &World, ppm: u32, damaged: bool) -> Consequence {
        let fit = (shortest(world) / world.settings().heartbeat_us.max(1)).max(1);
        Consequence::Missing {
            one_ppm: ppm,
            fit,
            all_ppm: power(ppm, fit),
            damaged,
        }
    }

    pub(super) fn overtakes(link: &LinkSettings) -> Consequence {
        let span = link.latency;
        Consequence::Overtakes {
            us: longest(span) - span.min_us + 2 * link.jitter_us,
        }
    }

    pub(super) fn stragglers(world: &World, link: &LinkSettings) -> Consequence {
        Consequence::Late {
            ppm: link.straggler_ppm,
            by_us: longest(link.straggler),
            shortest_us: shortest(world),
        }
    }

    pub(super) fn bandwidth(world: &World, bytes_per_second: u64) -> Consequence {
        Consequence::Leaves {
            us: (MESSAGE_BYTES * MILLION).checked_div(bytes_per_second),
            shortest_us: shortest(world),
        }
    }

    pub(super) fn flaps(world: &World, rhythm: Rhythm) -> Consequence {
        let up = u128::from(rhythm.period_us) * u128::from(rhythm.up_ppm) / u128::from(MILLION);
        Consequence::Flaps {
            down_us: rhythm.period_us.saturating_sub(up as u64),
            shortest_us: shortest(world),
        }
    }

    pub(super) fn writes(world: &World, span: Span) -> Consequence {
        let us = longest(span);
        Consequence::Writes {
            us,
            commit_us: 2 * slowest_link(world) + us,
            shortest_us: shortest(world),
        }
    }

    pub(super) fn clock(world: &World, rate_permille: u32) -> Consequence {
        Consequence::Clock {
            timeout_us: (shortest(world) * 1_000).checked_div(rate_permille.into()),
            heartbeat_us: world.settings().heartbeat_us,
            beyond_ppm: beyond(world),
        }
    }

    /// Returns the consequence of a Raft option's current value, if the option has one.
    pub(super) fn setting(world: &World, setting: &Setting) -> Option<Consequence> {
        let settings = world.settings();
        let round_trip_us = round_trip_us(world);
        Some(match setting {
            Setting::Heartbeat(us) => Consequence::Fit {
                fit: shortest(world) / (*us).max(1),
            },
            Setting::ElectionTimeout(span) => {
                let us = span.max_us - span.min_us;
                if round_trip_us * 2 > span.min_us {
                    return Some(Consequence::RoundTrip {
                        us: round_trip_us,
                        shortest_us: span.min_us,
                    });
                }
                Consequence::Spread {
                    us,
                    times: us / round_trip_us.max(1),
                }
            }
            Setting::Lease(drift) => Consequence::Lease {
                us: drift.map(|drift| {
                    let whole = MILLION + u64::from(drift);
                    (u128::from(shortest(world)) * u128::from(MILLION) / u128::from(whole)) as u64
                }),
                round_trip_us,
                beyond_ppm: beyond(world),
            },
            Setting::Batch(_) | Setting::Window(_) => {
                let options = &settings.options;
                let at_once = options.batch.saturating_mul(options.window.into());
                Consequence::Entries {
                    per_second: at_once.saturating_mul(MILLION) / round_trip_us.max(1),
                }
            }
            Setting::Backoff(backoff) => Consequence::Again {
                us: match backoff {
                    raftworks_sim::Backoff::CandidateRange { min_us, .. }
                    | raftworks_sim::Backoff::Both { min_us, .. } => Some(*min_us),
                    _ => None,
                },
                round_trip_us,
            },
            _ => return None,
        })
    }

    /// Returns whether the value is likely to cause problems, so that the hint should be shown as a
    /// warning.
    pub fn warns(&self) -> bool {
        match *self {
            Consequence::RoundTrip { us, shortest_us }
            | Consequence::Writes {
                commit_us: us,
                shortest_us,
                ..
            } => 2 * us > shortest_us,
            Consequence::Missing { all_ppm, .. } => all_ppm >= 10_000,
            Consequence::Late {
                ppm,
                by_us,
                shortest_us,
            } => ppm > 0 && by_us >= shortest_us,
            Consequence::Leaves { us, shortest_us } => us.is_some_and(|us| 4 * us > shortest_us),
            Consequence::Flaps {
                down_us,
                shortest_us,
            } => down_us >= shortest_us,
            Consequence::Disk(condition) => condition != DiskCondition::Well,
            Consequence::NobodyLeads => true,
            Consequence::Slow { us } => us >= 10_000,
            Consequence::Clock {
                timeout_us,
                heartbeat_us,
                beyond_ppm,
            } => beyond_ppm.is_some() || timeout_us.is_none_or(|us| us < 2 * heartbeat_us),
            Consequence::Fit { fit } => fit < 2,
            Consequence::Spread { times, .. } => times < 3,
            Consequence::Lease {
                us,
                round_trip_us,
                beyond_ppm,
            } => us.is_some_and(|us| beyond_ppm.is_some() || us < round_trip_us),
            Consequence::Again { us, round_trip_us } => us.is_some_and(|us| us < round_trip_us),
            Consequence::Reach { reaches, needs, .. } => reaches < needs,
            Consequence::Capacity { most } => (1..=4).contains(&most),
            Consequence::Overtakes { .. }
            | Consequence::Twice { .. }
            | Consequence::Entries { .. }
            | Consequence::Asks { .. } => false,
        }
    }
}

/// Estimates a client's request rate from its pause and the round-trip time.
pub(super) fn pace(settings: &raftworks_sim::ClientSettings, round_trip_us: u64) -> Consequence {
    let pause = settings.pause.min_us.midpoint(settings.pause.max_us);
    let each = match settings.open {
        Some(_) => pause,
        None => pause + 2 * round_trip_us,
    };
    Consequence::Asks {
        in_ten_seconds: 10 * MILLION / each.max(1),
    }
}
