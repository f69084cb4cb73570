//! What follows from the value of a control, in a sentence.

use crate::controls::Consequence;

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

/// What follows from a control's value, in a sentence.
pub fn consequence(consequence: &Consequence) -> String {
    match consequence {
        Consequence::RoundTrip { .. }
        | Consequence::Missing { .. }
        | Consequence::Overtakes { .. }
        | Consequence::Late { .. }
        | Consequence::Twice { .. }
        | Consequence::Leaves { .. }
        | Consequence::Capacity { .. }
        | Consequence::Flaps { .. } => of_links(consequence),
        Consequence::Writes { .. }
        | Consequence::Disk(_)
        | Consequence::Slow { .. }
        | Consequence::Clock { .. } => of_servers(consequence),
        _ => of_settings(consequence),
    }
}

fn of_links(consequence: &Consequence) -> String {
    let warns = consequence.warns();
    match *consequence {
        Consequence::RoundTrip { us, shortest_us } => {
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
        Consequence::Missing {
            one_ppm: 0,
            damaged: true,
            ..
        } => t!("consequence-whole").to_owned(),
        Consequence::Missing { one_ppm: 0, .. } => t!("consequence-none-lost").to_owned(),
        Consequence::Missing {
            one_ppm,
            fit,
            all_ppm,
            damaged,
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
        Consequence::Overtakes { us: 0 } => t!("consequence-in-order").to_owned(),
        Consequence::Overtakes { us } => t!("consequence-overtakes", duration = span(us)),
        Consequence::Late { ppm: 0, .. } => t!("consequence-none-late").to_owned(),
        Consequence::Late { ppm, by_us, .. } => {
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
        Consequence::Twice { ppm: 0 } => t!("consequence-once").to_owned(),
        Consequence::Twice { ppm } => t!("consequence-twice", chance = chance(ppm)),
        Consequence::Leaves { us: None, .. } => t!("consequence-at-once").to_owned(),
        Consequence::Leaves { us: Some(us), .. } => {
            if warns {
                t!("consequence-leaves-near", duration = span(us))
            } else {
                t!("consequence-leaves", duration = span(us))
            }
        }
        Consequence::Capacity { most: 0 } => t!("consequence-any-number").to_owned(),
        Consequence::Capacity { most } => t!("consequence-crowded", count = most),
        Consequence::Flaps {
            down_us,
            shortest_us,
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
    let warns = consequence.warns();
    match *consequence {
        Consequence::Writes {
            us,
            commit_us,
            shortest_us,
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
        Consequence::Disk(condition) => super::disk_condition(condition).consequence.to_owned(),
        Consequence::Slow { us: 0 } => t!("consequence-handles-at-once").to_owned(),
        Consequence::Slow { us } => t!("consequence-handles", count = 1_000_000 / us.max(1)),
        Consequence::Clock {
            timeout_us,
            beyond_ppm,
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
    let warns = consequence.warns();
    match *consequence {
        Consequence::Fit { .. } if warns => t!("options-few-heartbeats").to_owned(),
        Consequence::Fit { fit } => t!("consequence-fit", count = fit),
        Consequence::Spread { us, times } => {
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
            beyond_ppm,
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
        Consequence::NobodyLeads => t!("members-nobody-is-asked").to_owned(),
        Consequence::Entries { per_second } => t!("consequence-entries", rate = per_second),
        Consequence::Again { us: None, .. } => t!("consequence-again-usual").to_owned(),
        Consequence::Again {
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
        Consequence::Asks { in_ten_seconds } => {
            let (whole, tenth) = (in_ten_seconds / 10, in_ten_seconds % 10);
            t!(
                "consequence-asks",
                rate = format!("{whole}{}{tenth}", t!("format-decimal-separator"))
            )
        }
        Consequence::Reach {
            leader,
            reaches,
            needs,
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
