//! Searches that measure as they go: settings that are better, and the load that a cluster
//! bears.

use std::sync::Arc;

use raftworks_sim::{Scenario, Span};

use crate::experiment::metric::{Dial, Measure};
use crate::experiment::statistics::{Change, Sample};

/// What is better by less is not worth a change.
const WORTH: f64 = 0.05;
/// So often all dials are tried, while something gets better.
const MOST_ROUNDS: usize = 5;

/// A change that was tried.
#[derive(Clone, PartialEq, Debug)]
pub struct Tried {
    /// The line that was changed.
    pub line: String,
    /// How it compares with what was best until then.
    pub change: Change,
    /// Whether it was kept.
    pub is_kept: bool,
}

/// Whether a change is an improvement that is large enough, and no accident.
fn is_worth_it(measure: Measure, change: &Change) -> bool {
    let better = if measure.is_better_small() {
        1.0 - change.times
    } else {
        change.times - 1.0
    };
    change.is_clear() && better >= WORTH
}

/// Tries the values of each dial in turn, and keeps those that make it better; `measure_with`
/// measures with these lines, and says nothing where they do not go together. Returns what was
/// tried, and the lines that were kept.
pub fn tune<E>(
    measure: Measure,
    dials: &[Dial],
    mut measure_with: impl FnMut(&[String]) -> Result<Option<Sample>, E>,
) -> Result<(Vec<Tried>, Vec<String>), E> {
    let mut kept: Vec<Option<String>> = vec![None; dials.len()];
    let (mut all, mut best) = (Vec::new(), measure_with(&[])?);
    let mut known: Vec<Vec<String>> = Vec::new();
    for _ in 0..MOST_ROUNDS {
        let before = kept.clone();
        for (place, dial) in dials.iter().enumerate() {
            for line in dial.values.iter().map(|value| dial.at(value)) {
                let mut lines = kept.clone();
                lines[place] = Some(line.clone());
                let lines: Vec<String> = lines.into_iter().flatten().collect();
                if known.contains(&lines) {
                    continue;
                }
                known.push(lines.clone());
                let (Some(sample), Some(until_now)) = (measure_with(&lines)?, &best) else {
                    continue;
                };
                let change = sample.compare(until_now, measure.middle());
                let is_kept = is_worth_it(measure, &change);
                if is_kept {
                    kept[place] = Some(line.clone());
                    best = Some(sample);
                }
                all.push(Tried {
                    line,
                    change,
                    is_kept,
                });
            }
        }
        if kept == before {
            break;
        }
    }
    Ok((all, kept.into_iter().flatten().collect()))
}

/// The load that a search begins with, in requests a second, and the most that it tries.
const LOADS: (u64, u64) = (10, 10_000);
/// A cluster bears no more when half of its answers take so many times as long as with little
/// to do.
const SATURATED: f64 = 3.0;

/// How long answers took under some load.
#[derive(Clone, PartialEq, Debug)]
pub struct Load {
    /// Requests a second.
    pub a_second: u64,
    /// How long they took.
    pub latency: Sample,
    /// Whether the cluster bears it.
    pub is_borne: bool,
}

/// The client asks on, whatever it waits for: up to so many requests at the same time.
const OUTSTANDING: u32 = 1_000;

/// The scenario in which its first client, or one of its own, asks so often.
pub fn loaded(scenario: &Scenario, a_second: u64) -> Arc<Scenario> {
    let mut loaded = scenario.clone();
    let mut client = loaded.cluster.clients.first().copied().unwrap_or_default();
    // At random, so that requests come together now and then.
    client.pause = Span::between(1, 2_000_000 / a_second.max(1));
    client.open = Some(OUTSTANDING);
    loaded.cluster.clients = vec![client];
    Arc::new(loaded)
}

/// Looks for the load that a cluster just bears, to a tenth, and notes all that was tried, the
/// least first.
pub fn saturation<E>(
    all: &mut Vec<Load>,
    mut latency_at: impl FnMut(u64) -> Result<Sample, E>,
) -> Result<(), E> {
    let mut a_second = LOADS.0;
    loop {
        let latency = latency_at(a_second)?;
        let idle = all.first().map_or(&latency, |first| &first.latency);
        let is_borne = latency.quantile(0.5) <= SATURATED * idle.quantile(0.5);
        let place = all.partition_point(|load| load.a_second < a_second);
        all.insert(
            place,
            Load {
                a_second,
                latency,
                is_borne,
            },
        );
        let most = all.iter().rposition(|load| load.is_borne).unwrap_or(0);
        let borne = all[most].a_second;
        a_second = match all.get(most + 1) {
            None if borne >= LOADS.1 => return Ok(()),
            None => (2 * borne).min(LOADS.1),
            Some(less) if less.a_second - borne <= borne / 10 => return Ok(()),
            Some(more) => borne.midpoint(more.a_second),
        };
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn around(middle: f64) -> Sample {
        Sample::new(
            (0..100)
                .map(|n| middle + f64::from(n * 37 % 100) / 10.0)
                .collect(),
        )
    }

    #[test]
    fn only_what_is_clearly_better_is_kept() {
        let dial = |text| Dial::parse(text).unwrap();
        let dials = [dial("latency 3,2,1"), dial("loss 1,2,no")];
        let cost = |lines: &[String]| -> Result<Option<Sample>, ()> {
            let mut middle = 100.0;
            for line in lines {
                middle += match line.as_str() {
                    "latency 3" => 20.0,
                    "latency 2" => -20.0,
                    "latency 1" => -22.0,
                    "loss 2" => -4.0,
                    "loss no" => return Ok(None),
                    _ => 0.0,
                };
            }
            Ok(Some(around(middle)))
        };
        let (tried, kept) = tune(Measure::Latency, &dials, cost).unwrap();
        assert_eq!(kept, ["latency 2"]);
        // Nothing is tried twice, and what does not go together is left out.
        assert_eq!(tried.len(), 5, "{tried:?}");
        assert_eq!(tried.iter().filter(|it| it.is_kept).count(), 1);
    }

    #[test]
    fn the_load_is_found_to_a_tenth() {
        let bears = |most: u64| {
            let mut all = Vec::new();
            let latency = |load| Ok::<_, ()>(around(if load > most { 1_000.0 } else { 20.0 }));
            saturation(&mut all, latency).unwrap();
            all
        };
        let all = bears(1_234);
        assert!(all.is_sorted_by_key(|load| load.a_second));
        let most = all.iter().rfind(|load| load.is_borne).unwrap();
        assert!((1_100..=1_234).contains(&most.a_second), "{all:?}");
        let all = bears(u64::MAX);
        assert_eq!(all.last().unwrap().a_second, LOADS.1);
        assert!(all.iter().all(|load| load.is_borne));
    }
}
