//! The laboratory of speed, as it is shown: what the reader plays runs again and again, and
//! something is measured in it, with its own settings or with others.
//!
//! What can be asked is in `parameters`, who measures it in `measuring`.

mod measuring;
mod parameters;
pub mod search;
pub mod words;

use crate::experiment::critical_path::Limit;
use crate::experiment::metric::{Dial, Measure};
use crate::experiment::statistics::Sample;
use crate::performance::search::{Load, Tried};

pub use measuring::Measuring;
pub(crate) use measuring::work;
pub use parameters::{Asked, Experiment, WORTH_TRYING, What, experiment};

use crate::experiment::charts::{Chart, SweepPoint, Unit, measured, sweep};
use raftworks_view::fixed::cell;

/// What came of an experiment so far.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Results {
    /// How many runs are over.
    pub over: usize,
    /// Of how many, where that is known before.
    pub of: Option<usize>,
    /// Whether there is nothing left to measure.
    pub is_over: bool,
    found: Option<std::rc::Rc<Found>>,
}

/// What came of one.
#[derive(Clone, PartialEq, Debug)]
enum Found {
    /// Of some settings, in the same runs.
    Each {
        measure: Measure,
        dials: Vec<Dial>,
        names: Vec<String>,
        samples: Vec<Sample>,
        /// What holds the cluster back with the last of them.
        limit: Option<Limit>,
    },
    /// Of settings that were tried one after the other.
    Tuned {
        measure: Measure,
        tried: Vec<Tried>,
        kept: Vec<String>,
        /// As it stands, and with what was kept.
        both: [Sample; 2],
    },
    /// Of more and more requests, and what holds the cluster back when there are too many.
    Load(Vec<Load>, Option<Limit>),
}

/// What is said of an outcome.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Said {
    /// The answer.
    pub headline: String,
    /// What that means.
    pub more: String,
    /// What was tried, and what came of it.
    pub tried: Vec<(String, String)>,
}

impl Results {
    /// What is said of it; `None` as long as there is no answer.
    pub fn said(&self) -> Option<Said> {
        let found = &**self.found.as_ref()?;
        let mut said = match found {
            Found::Each {
                measure,
                dials,
                names,
                samples,
                ..
            } => each(*measure, !dials.is_empty(), names, samples),
            Found::Tuned {
                measure,
                tried,
                kept,
                both: [before, after],
            } => tuned(*measure, tried, !kept.is_empty(), before, after),
            Found::Load(all, _) => bears(all, self.is_over),
        };
        if let Found::Each { limit, .. } | Found::Load(_, limit) = found
            && let Some(limit) = limit
        {
            said.more = [&said.more, " ", &words::limit(limit)].concat();
        }
        Some(said)
    }

    /// The lines that make it better.
    pub fn better(&self) -> Option<String> {
        match &**self.found.as_ref()? {
            Found::Tuned { kept, .. } if !kept.is_empty() => Some(kept.join("; ")),
            _ => None,
        }
    }

    /// The evidence.
    pub fn chart(&self, size: (f64, f64)) -> Option<Chart> {
        let words = words::measuring();
        Some(match &**self.found.as_ref()? {
            Found::Each {
                measure,
                dials,
                names,
                samples,
                ..
            } => {
                let mut names: Vec<&str> = names.iter().map(String::as_str).collect();
                if let Some(first) = names.first_mut().filter(|_| dials.is_empty()) {
                    *first = words.as_it_stands;
                }
                measured(*measure, dials, &names, samples, size)
            }
            Found::Tuned {
                measure,
                kept,
                both,
                ..
            } => {
                let names = [words.as_it_stands, words.best];
                // Where nothing is better, there is one curve.
                let shown = if kept.is_empty() { 1 } else { 2 };
                measured(*measure, &[], &names[..shown], &both[..shown], size)
            }
            Found::Load(all, _) => {
                let point = |load: &Load| {
                    let half = load.latency.quantile(0.5);
                    SweepPoint {
                        label: load.a_second.to_string(),
                        value: half,
                        between: (half, half),
                        slow: Some(load.latency.quantile(0.99)),
                    }
                };
                let points: Vec<SweepPoint> = all.iter().map(point).collect();
                let (name, _) = words::measured(Measure::Latency);
                let title = words::experiment()
                    .by
                    .with([&name, &words.requests_a_second]);
                sweep(&title, &points, Unit::Ms, size)
            }
        })
    }

    /// The numbers, as comma-separated values: `low` and `high` are where the middle truly is,
    /// with 95 % confidence.
    pub fn table(&self) -> String {
        let (measure, rows): (Measure, Vec<(String, &Sample)>) = match self.found.as_deref() {
            None => return String::new(),
            Some(Found::Each {
                measure,
                names,
                samples,
                ..
            }) => (*measure, names.iter().cloned().zip(samples).collect()),
            Some(Found::Tuned {
                measure,
                kept,
                both: [before, after],
                ..
            }) => {
                let rows = [(String::new(), before), (kept.join("; "), after)];
                (*measure, rows.into())
            }
            Some(Found::Load(all, _)) => {
                let rows = all.iter();
                let rows = rows.map(|load| (load.a_second.to_string(), &load.latency));
                (Measure::Latency, rows.collect())
            }
        };
        let mut text = String::from("settings,mean,p50,p90,p99,max,low,high\n");
        for (name, sample) in rows {
            text += &raftworks_view::escape::csv(&name);
            let parts = [0.5, 0.9, 0.99, 1.0].map(|part| sample.quantile(part));
            let (low, high) = sample.interval(measure.middle());
            for value in [sample.mean()].into_iter().chain(parts).chain([low, high]) {
                text.push(',');
                text += &cell(value);
            }
            text.push('\n');
        }
        text
    }
}

/// What comes out in the middle, as a sentence.
fn answer(measure: Measure, sample: &Sample) -> String {
    let value = sample.value(measure.middle());
    if value.is_nan() {
        return words::measuring().nothing.to_owned();
    }
    if value.is_infinite() {
        return words::experiment().half_never.to_owned();
    }
    words::answers(measure).with([&Unit::of(measure).say(value)])
}

fn each(measure: Measure, is_swept: bool, names: &[String], samples: &[Sample]) -> Said {
    let words = words::measuring();
    let of = |place: usize, more: String| Said {
        headline: samples
            .get(place)
            .map(|it| answer(measure, it))
            .unwrap_or_default(),
        more,
        tried: Vec::new(),
    };
    if is_swept {
        let value = |place: &usize| {
            let value = samples[*place].value(measure.middle());
            if measure.is_better_small() {
                value
            } else {
                -value
            }
        };
        let known = (0..samples.len()).filter(|place| !value(place).is_nan());
        let best = known
            .min_by(|a, b| value(a).total_cmp(&value(b)))
            .unwrap_or(0);
        return of(best, words.best_of.with([&names[best], &samples.len()]));
    }
    match samples {
        [before, now] => {
            let change = now.compare(before, measure.middle());
            let percent = words::decimal((change.times - 1.0).abs() * 100.0, 0);
            let more = match change.times {
                _ if !change.is_clear() => words.same.to_owned(),
                times if times < 1.0 => words.less.with([&percent]),
                _ => words.more.with([&percent]),
            };
            of(1, more)
        }
        [sample] => {
            let unit = Unit::of(measure);
            let (low, high) = sample.interval(measure.middle());
            let (low, high) = (unit.say(low), unit.say(high));
            let mut more = words.again_and_again.to_owned();
            if low != high {
                more = [&more, " ", &words.sure.with([&low, &high])].concat();
            }
            of(0, more)
        }
        _ => Said::default(),
    }
}

fn tuned(
    measure: Measure,
    tried: &[Tried],
    is_better: bool,
    before: &Sample,
    after: &Sample,
) -> Said {
    let words = words::measuring();
    let percent = |times: f64| words::decimal((times - 1.0).abs() * 100.0, 0);
    let headline = if is_better {
        let times = after.value(measure.middle()) / before.value(measure.middle());
        words.better.with([&percent(times)])
    } else {
        words.nothing_better.to_owned()
    };
    let tried = tried.iter().map(|it| {
        let times = it.change.times;
        let is_better = (times < 1.0) == measure.is_better_small();
        let came = match () {
            () if !it.change.is_clear() || percent(times) == "0" => words.unclear.to_owned(),
            () if !times.is_finite() => words.worse.to_owned(),
            () if it.is_kept => words.kept.with([&percent(times)]),
            () if is_better => words.hardly.with([&percent(times)]),
            () => words.worse_by.with([&percent(times)]),
        };
        (it.line.clone(), came)
    });
    Said {
        headline,
        more: words.how_tried.to_owned(),
        tried: tried.collect(),
    }
}

fn bears(all: &[Load], is_over: bool) -> Said {
    let words = words::measuring();
    let most = all.iter().rfind(|load| load.is_borne);
    let most = most.map_or(0, |load| load.a_second);
    let has_end = all.last().is_some_and(|load| !load.is_borne);
    Said {
        headline: if is_over {
            words.bears.with([&most])
        } else {
            words.bears_so_far.with([&most])
        },
        more: match (is_over, has_end) {
            (false, _) => words.more_and_more,
            (true, true) => words.saturated,
            (true, false) => words.not_tried,
        }
        .to_owned(),
        tried: Vec::new(),
    }
}

#[cfg(test)]
mod tests;
