//! Writes the one-sentence hint that tells the user what effect a setting has. For example, a hint
//! warns when a link's round-trip time is close to the election timeout.

use super::{Consequence, labels};
use crate::i18n::duration;
use crate::t;

fn format_percent(ppm: u32) -> String {
    match ppm {
        0 => t!("consequence-zero").to_owned(),
        1..100 => t!("consequence-almost-zero").to_owned(),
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
        | Consequence::Flaps { .. } => link_hint(consequence),
        Consequence::DiskLatency { .. }
        | Consequence::Disk(_)
        | Consequence::ProcessingDelay { .. }
        | Consequence::Clock { .. } => server_hint(consequence),
        _ => option_hint(consequence),
    }
}

fn link_hint(consequence: &Consequence) -> String {
    let is_warning = consequence.is_warning();
    match *consequence {
        Consequence::RoundTrip { us, min_timeout_us } => {
            if is_warning {
                t!(
                    "consequence-round-trip-near",
                    duration = duration(us),
                    timeout = duration(min_timeout_us)
                )
            } else {
                t!(
                    "consequence-round-trip",
                    duration = duration(us),
                    timeout = duration(min_timeout_us)
                )
            }
        }
        Consequence::HeartbeatLoss {
            one_ppm: 0,
            corrupt: true,
            ..
        } => t!("consequence-no-corruption").to_owned(),
        Consequence::HeartbeatLoss { one_ppm: 0, .. } => t!("consequence-none-lost").to_owned(),
        Consequence::HeartbeatLoss {
            one_ppm,
            heartbeats,
            all_ppm,
            corrupt,
        } => {
            if corrupt {
                t!(
                    "consequence-damaged",
                    chance = format_percent(one_ppm),
                    count = heartbeats,
                    chance_of_all = format_percent(all_ppm)
                )
            } else {
                t!(
                    "consequence-misses",
                    chance = format_percent(one_ppm),
                    count = heartbeats,
                    chance_of_all = format_percent(all_ppm)
                )
            }
        }
        Consequence::Reordering { us: 0 } => t!("consequence-in-order").to_owned(),
        Consequence::Reordering { us } => t!("consequence-overtakes", duration = duration(us)),
        Consequence::Stragglers { ppm: 0, .. } => t!("consequence-none-late").to_owned(),
        Consequence::Stragglers { ppm, by_us, .. } => {
            if is_warning {
                t!(
                    "consequence-late-old",
                    duration = duration(by_us),
                    chance = format_percent(ppm)
                )
            } else {
                t!(
                    "consequence-late",
                    duration = duration(by_us),
                    chance = format_percent(ppm)
                )
            }
        }
        Consequence::Duplication { ppm: 0 } => t!("consequence-once").to_owned(),
        Consequence::Duplication { ppm } => t!("consequence-twice", chance = format_percent(ppm)),
        Consequence::TransmissionTime { us: None, .. } => t!("consequence-at-once").to_owned(),
        Consequence::TransmissionTime { us: Some(us), .. } => {
            if is_warning {
                t!("consequence-leaves-near", duration = duration(us))
            } else {
                t!("consequence-leaves", duration = duration(us))
            }
        }
        Consequence::Capacity { max_messages: 0 } => t!("consequence-any-number").to_owned(),
        Consequence::Capacity { max_messages } => t!("consequence-crowded", count = max_messages),
        Consequence::Flaps {
            down_us,
            min_timeout_us,
        } => {
            if is_warning {
                t!(
                    "consequence-flaps-long",
                    duration = duration(down_us),
                    timeout = duration(min_timeout_us)
                )
            } else {
                t!(
                    "consequence-flaps",
                    duration = duration(down_us),
                    timeout = duration(min_timeout_us)
                )
            }
        }
        _ => String::new(),
    }
}

fn server_hint(consequence: &Consequence) -> String {
    let is_warning = consequence.is_warning();
    match *consequence {
        Consequence::DiskLatency {
            us,
            commit_us,
            vote_us,
            min_timeout_us,
        } => {
            let (us, commit) = (duration(us), duration(commit_us));
            if is_warning {
                t!(
                    "consequence-writes-near",
                    write = us,
                    vote = duration(vote_us),
                    timeout = duration(min_timeout_us)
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
            excess_drift_ppm,
            ..
        } => match (timeout_us, excess_drift_ppm) {
            (None, _) => t!("consequence-clock-stopped").to_owned(),
            (_, Some(excess)) => drift_warning(excess),
            (Some(us), None) => {
                if is_warning {
                    t!("consequence-lasts-short", duration = duration(us))
                } else {
                    t!("consequence-lasts", duration = duration(us))
                }
            }
        },
        _ => String::new(),
    }
}

fn option_hint(consequence: &Consequence) -> String {
    let is_warning = consequence.is_warning();
    match *consequence {
        Consequence::HeartbeatsPerTimeout { .. } if is_warning => {
            t!("options-few-heartbeats").to_owned()
        }
        Consequence::HeartbeatsPerTimeout { heartbeats } => {
            t!("consequence-fit", count = heartbeats)
        }
        Consequence::TimeoutRange { us, round_trips } => {
            if is_warning {
                t!(
                    "consequence-spread-narrow",
                    duration = duration(us),
                    round_trips
                )
            } else {
                t!("consequence-spread", duration = duration(us), round_trips)
            }
        }
        Consequence::Lease { us: None, .. } => t!("consequence-no-lease").to_owned(),
        Consequence::Lease {
            us: Some(us),
            excess_drift_ppm,
            round_trip_us,
        } => match excess_drift_ppm {
            Some(excess) => drift_warning(excess),
            None if is_warning => t!(
                "consequence-lease-short",
                duration = duration(us),
                round_trip = duration(round_trip_us)
            ),
            None => t!("consequence-lease", duration = duration(us)),
        },
        Consequence::NoLeader => t!("members-no-leader").to_owned(),
        Consequence::ReplicationThroughput { per_second } => {
            t!("consequence-entries", rate = per_second)
        }
        Consequence::ElectionRetry { us: None, .. } => t!("consequence-again-usual").to_owned(),
        Consequence::ElectionRetry {
            us: Some(us),
            round_trip_us,
        } => {
            if is_warning {
                t!(
                    "consequence-again-soon",
                    duration = duration(us),
                    round_trip = duration(round_trip_us)
                )
            } else {
                t!(
                    "consequence-again",
                    duration = duration(us),
                    round_trip = duration(round_trip_us)
                )
            }
        }
        Consequence::RequestRate { in_ten_seconds } => {
            let (whole, tenth) = (in_ten_seconds / 10, in_ten_seconds % 10);
            t!(
                "consequence-request-rate",
                rate = format!("{whole}{}{tenth}", t!("format-decimal-separator"))
            )
        }
        Consequence::LeaderReach {
            leader, reachable, ..
        } => {
            if is_warning {
                t!("consequence-reach-few", leader, reachable)
            } else {
                t!("consequence-reach", leader, reachable)
            }
        }
        _ => String::new(),
    }
}

fn drift_warning((bound, drift): (u32, u32)) -> String {
    t!(
        "consequence-drifts",
        drift = format_percent(drift),
        bound = format_percent(bound)
    )
}
