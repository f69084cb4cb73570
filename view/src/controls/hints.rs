//! Text of the hint that explains the effect of a control's value.

use super::{Consequence, labels};
use crate::i18n::span;
use crate::t;

fn chance(ppm: u32) -> String {
    match ppm {
        0 => t!("consequence-never").to_owned(),
        1..100 => t!("consequence-almost-never").to_owned(),
        100..10_000 => format!(
            "{}{}{:02} %",
            ppm / 10_000,
            t!("format-decimal-separator"),
            ppm / 100 % 100
        ),
        _ => format!("{} %", ppm / 10_000),
    }
}

/// Returns a one-sentence hint that explains `consequence`.
pub fn consequence(consequence: &Consequence) -> String {
    match consequence {
        Consequence::RoundTrip { .. }
        | Consequence::HeartbeatLoss { .. }
        | Consequence::Reordering { .. }
        | Consequence::Stragglers { .. }
        | Consequence::Duplication { .. }
        | Consequence::TransmissionTime { .. }
        | Consequence::Capacity { .. }
        | Consequence::Flaps { .. } => of_links(consequence),
        Consequence::DiskLatency { .. }
        | Consequence::Disk(_)
        | Consequence::ProcessingDelay { .. }
        | Consequence::Clock { .. } => of_servers(consequence),
        _ => of_settings(consequence),
    }
}

fn of_links(consequence: &Consequence) -> String {
    let warns = consequence.is_warning();
    match *consequence {
        Consequence::RoundTrip {
            us,
            min_timeout_us: shortest_us,
        } => {
            if warns {
                t!(
                    "consequence-round-trip-near",
                    duration = span(us),
                    timeout = span(shortest_us)
                )
            } else {
                t!(
                    "consequence-round-trip",
                    duration = span(us),
                    timeout = span(shortest_us)
                )
            }
        }
        Consequence::HeartbeatLoss {
            one_ppm: 0,
            corrupt: true,
            ..
        } => t!("consequence-whole").to_owned(),
        Consequence::HeartbeatLoss { one_ppm: 0, .. } => t!("consequence-none-lost").to_owned(),
        Consequence::HeartbeatLoss {
            one_ppm,
            heartbeats: fit,
            all_ppm,
            corrupt: damaged,
        } => {
            if damaged {
                t!(
                    "consequence-damaged",
                    chance = chance(one_ppm),
                    count = fit,
                    chance_of_all = chance(all_ppm)
                )
            } else {
                t!(
                    "consequence-misses",
                    chance = chance(one_ppm),
                    count = fit,
                    chance_of_all = chance(all_ppm)
                )
            }
        }
        Consequence::Reordering { us: 0 } => t!("consequence-in-order").to_owned(),
        Consequence::Reordering { us } => t!("consequence-overtakes", duration = span(us)),
        Consequence::Stragglers { ppm: 0, .. } => t!("consequence-none-late").to_owned(),
        Consequence::Stragglers { ppm, by_us, .. } => {
            if warns {
                t!(
                    "consequence-late-old",
                    duration = span(by_us),
                    chance = chance(ppm)
                )
            } else {
                t!(
                    "consequence-late",
                    duration = span(by_us),
                    chance = chance(ppm)
                )
            }
        }
        Consequence::Duplication { ppm: 0 } => t!("consequence-once").to_owned(),
        Consequence::Duplication { ppm } => t!("consequence-twice", chance = chance(ppm)),
        Consequence::TransmissionTime { us: None, .. } => t!("consequence-at-once").to_owned(),
        Consequence::TransmissionTime { us: Some(us), .. } => {
            if warns {
                t!("consequence-leaves-near", duration = span(us))
            } else {
                t!("consequence-leaves", duration = span(us))
            }
        }
        Consequence::Capacity { max_messages: 0 } => t!("consequence-any-number").to_owned(),
        Consequence::Capacity { max_messages: most } => t!("consequence-crowded", count = most),
        Consequence::Flaps {
            down_us,
            min_timeout_us: shortest_us,
        } => {
            if warns {
                t!(
                    "consequence-flaps-long",
                    duration = span(down_us),
                    timeout = span(shortest_us)
                )
            } else {
                t!(
                    "consequence-flaps",
                    duration = span(down_us),
                    timeout = span(shortest_us)
                )
            }
        }
        _ => String::new(),
    }
}

fn of_servers(consequence: &Consequence) -> String {
    let warns = consequence.is_warning();
    match *consequence {
        Consequence::DiskLatency {
            us,
            commit_us,
            min_timeout_us: shortest_us,
        } => {
            let (us, commit) = (span(us), span(commit_us));
            if warns {
                t!(
                    "consequence-writes-near",
                    write = us,
                    commit,
                    timeout = span(shortest_us)
                )
            } else {
                t!("consequence-writes", write = us, commit)
            }
        }
        Consequence::Disk(condition) => labels::disk_condition(condition).consequence.to_owned(),
        Consequence::ProcessingDelay { us: 0 } => t!("consequence-handles-at-once").to_owned(),
        Consequence::ProcessingDelay { us } => {
            t!("consequence-handles", count = 1_000_000 / us.max(1))
        }
        Consequence::Clock {
            timeout_us,
            excess_drift_ppm: beyond_ppm,
            ..
        } => match (timeout_us, beyond_ppm) {
            (None, _) => t!("consequence-stands-still").to_owned(),
            (_, Some(beyond)) => drifts(beyond),
            (Some(us), None) => {
                if warns {
                    t!("consequence-lasts-short", duration = span(us))
                } else {
                    t!("consequence-lasts", duration = span(us))
                }
            }
        },
        _ => String::new(),
    }
}

fn of_settings(consequence: &Consequence) -> String {
    let warns = consequence.is_warning();
    match *consequence {
        Consequence::HeartbeatsPerTimeout { .. } if warns => {
            t!("options-few-heartbeats").to_owned()
        }
        Consequence::HeartbeatsPerTimeout { heartbeats: fit } => t!("consequence-fit", count = fit),
        Consequence::TimeoutRange {
            us,
            round_trips: times,
        } => {
            if warns {
                t!(
                    "consequence-spread-narrow",
                    duration = span(us),
                    round_trips = times
                )
            } else {
                t!(
                    "consequence-spread",
                    duration = span(us),
                    round_trips = times
                )
            }
        }
        Consequence::Lease { us: None, .. } => t!("consequence-no-lease").to_owned(),
        Consequence::Lease {
            us: Some(us),
            excess_drift_ppm: beyond_ppm,
            round_trip_us,
        } => match beyond_ppm {
            Some(beyond) => drifts(beyond),
            None if warns => t!(
                "consequence-lease-short",
                duration = span(us),
                round_trip = span(round_trip_us)
            ),
            None => t!("consequence-lease", duration = span(us)),
        },
        Consequence::NoLeader => t!("members-nobody-is-asked").to_owned(),
        Consequence::ReplicationThroughput { per_second } => {
            t!("consequence-entries", rate = per_second)
        }
        Consequence::ElectionRetry { us: None, .. } => t!("consequence-again-usual").to_owned(),
        Consequence::ElectionRetry {
            us: Some(us),
            round_trip_us,
        } => {
            if warns {
                t!(
                    "consequence-again-soon",
                    duration = span(us),
                    round_trip = span(round_trip_us)
                )
            } else {
                t!(
                    "consequence-again",
                    duration = span(us),
                    round_trip = span(round_trip_us)
                )
            }
        }
        Consequence::RequestRate { in_ten_seconds } => {
            let (whole, tenth) = (in_ten_seconds / 10, in_ten_seconds % 10);
            t!(
                "consequence-asks",
                rate = format!("{whole}{}{tenth}", t!("format-decimal-separator"))
            )
        }
        Consequence::LeaderReach {
            leader,
            reachable: reaches,
            quorum: needs,
        } => {
            if warns {
                t!("consequence-reach-few", leader, reaches, needs)
            } else {
                t!("consequence-reach", leader, reaches, needs)
            }
        }
        _ => String::new(),
    }
}

fn drifts((bound, differs): (u32, u32)) -> String {
    t!(
        "consequence-drifts",
        drift = chance(differs),
        bound = chance(bound)
    )
}
