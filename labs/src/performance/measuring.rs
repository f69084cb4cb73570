//! Runs are measured in portions, by the page itself or by its workers. What was measured is
//! remembered, so that a search can begin anew whenever it knows more, and gets a step further.

use std::fmt::Write as _;
use std::ops::Range;
use std::rc::Rc;
use std::sync::Arc;

use crate::experiment::critical_path::{self, Limit, Spent};
use crate::experiment::metric::{MEASURES, Measure, Setting};
use crate::experiment::statistics::Sample;
use crate::performance::search::{Load, loaded, saturation, tune};
use raftworks_sim::Scenario;

use super::parameters::{Experiment, LOADED, Plan, RUNS};
use super::{Found, Results};
use crate::experiment::portions::Measures;
use crate::experiment::portions::Portions;

/// A worker gets no more runs than this at a time, so that all of them are done at the same time.
const AT_ONCE: usize = 5;
/// Asks where the time went.
const LIMITS: &str = "limits";
const TELLING: usize = critical_path::RUNS as usize;
/// So many settings are remembered.
const MOST_KNOWN: usize = 200;

/// What is known of a scenario.
struct Known {
    /// Its number in orders.
    number: u64,
    /// What is measured in it, and its text.
    what: String,
    runs: Portions<Vec<f64>>,
}

/// Everything that was measured, and what is missing.
#[derive(Default)]
struct Store {
    all: Vec<Known>,
    /// The places of those that are to be measured now.
    missing: Vec<usize>,
    count: u64,
}

impl Store {
    /// What came of a scenario; `None` as long as it is not measured, which is next.
    fn sample(&mut self, measure: Measure, scenario: &Scenario, runs: usize) -> Option<Sample> {
        let name = MEASURES.iter().find(|it| it.1 == measure)?.0;
        let runs = self.runs(name, scenario, runs)?;
        Some(Sample::of_runs(runs.map(|values| values.iter().copied())))
    }

    /// What holds it back, in the same way.
    fn limit(&mut self, measure: Measure, scenario: &Scenario, runs: usize) -> Option<Limit> {
        if !matches!(measure, Measure::Latency | Measure::Throughput) {
            return None;
        }
        let runs = self.runs(LIMITS, scenario, runs)?;
        let spent = runs.filter_map(|values| values[..].try_into().ok().map(Spent));
        Spent::sum(spent).limit(measure)
    }

    fn runs(
        &mut self,
        name: &str,
        scenario: &Scenario,
        runs: usize,
    ) -> Option<impl Iterator<Item = &Vec<f64>>> {
        let what = format!("{name}\n{scenario}");
        let place = self.all.iter().position(|known| known.what == what);
        let place = place.unwrap_or_else(|| {
            self.count += 1;
            self.all.push(Known {
                number: self.count,
                what,
                runs: Portions::new(runs),
            });
            self.all.len() - 1
        });
        let runs = &self.all.get(place)?.runs;
        if !runs.are_known() {
            if !self.missing.contains(&place) {
                self.missing.push(place);
            }
            return None;
        }
        Some(runs.known().map(|(_, values)| values))
    }

    fn missing(&mut self) -> impl Iterator<Item = &mut Known> {
        let missing = &self.missing;
        let all = self.all.iter_mut().enumerate();
        all.filter_map(|(place, known)| missing.contains(&place).then_some(known))
    }
}

/// An experiment under way.
#[derive(Default)]
pub struct Measuring {
    plan: Option<(Experiment, Plan)>,
    store: Store,
    found: Option<Rc<Found>>,
}

impl Measuring {
    /// Looks how far one comes with what is known.
    fn look(&mut self) {
        self.store.missing.clear();
        let (Some((experiment, plan)), store) = (&self.plan, &mut self.store) else {
            return;
        };
        let found = match plan {
            Plan::Each {
                measure,
                dials,
                settings,
            } => {
                let samples = settings.iter();
                let samples = samples.map(|it| store.sample(*measure, &it.scenario, RUNS));
                // All of them are asked for before one that is missing ends it.
                let samples: Vec<Option<Sample>> = samples.collect();
                let samples: Option<Vec<Sample>> = samples.into_iter().collect();
                let is_alone = samples.is_some() && dials.is_empty();
                let last = settings.last().filter(|_| is_alone);
                let limit = last.and_then(|it| store.limit(*measure, &it.scenario, TELLING));
                samples.map(|samples| Found::Each {
                    measure: *measure,
                    limit,
                    dials: dials.clone(),
                    names: settings.iter().map(|it| it.name.clone()).collect(),
                    samples,
                })
            }
            Plan::Tune { measure, dials } => {
                let with = |lines: &[String]| Setting::of(&experiment.text, &lines.join(";"));
                let mut sample = |lines: &[String]| match with(lines) {
                    Ok(setting) => store.sample(*measure, &setting.scenario, RUNS).map(Some),
                    // Each value is fine; two of them may not go together.
                    Err(_) => Some(None),
                };
                let tuned = tune(*measure, dials, |lines| sample(lines).ok_or(()));
                tuned.ok().and_then(|(tried, kept)| {
                    Some(Found::Tuned {
                        measure: *measure,
                        both: [sample(&[])??, sample(&kept)??],
                        tried,
                        kept,
                    })
                })
            }
            Plan::Load(scenario) => {
                let (all, is_over) = load(store, scenario);
                let most = all.iter().find(|load| !load.is_borne).or(all.last());
                let limit = most.filter(|_| is_over).and_then(|most| {
                    let scenario = loaded(scenario, most.a_second);
                    store.limit(Measure::Latency, &scenario, LOADED)
                });
                (!all.is_empty()).then_some(Found::Load(all, limit))
            }
        };
        self.found = found.map(Rc::new);
    }
}

/// What is known of more and more requests, and whether that is all.
fn load(store: &mut Store, scenario: &Scenario) -> (Vec<Load>, bool) {
    let mut all = Vec::new();
    let is_over = saturation(&mut all, |a_second| {
        let scenario = loaded(scenario, a_second);
        let sample = store.sample(Measure::Latency, &scenario, LOADED);
        sample.ok_or(())
    });
    (all, is_over.is_ok())
}

impl Measures for Measuring {
    type Asked = Experiment;
    type Results = Results;

    fn want(&mut self, experiment: &Experiment) {
        if self.store.all.len() > MOST_KNOWN {
            self.store.all.clear();
        }
        let plan = experiment.plan().ok();
        self.plan = plan.map(|plan| (experiment.clone(), plan));
        self.found = None;
        self.look();
    }

    fn next(&mut self, most: usize) -> Option<String> {
        if self.store.missing().all(|known| known.runs.are_given()) {
            self.store
                .missing()
                .for_each(|known| known.runs.give_again());
        }
        self.store.missing().find_map(|known| {
            let Range { start, end } = known.runs.give(most.min(AT_ONCE))?;
            Some(format!("try {} {start} {end} {}", known.number, known.what))
        })
    }

    fn hear(&mut self, answer: &str) -> bool {
        let Some((number, runs, values)) = read(answer) else {
            return false;
        };
        let mut all = self.store.all.iter_mut();
        let known = all.find(|known| known.number == number);
        let is_complete = known.is_some_and(|known| {
            known.runs.take(runs, values);
            known.runs.are_known()
        });
        if is_complete {
            self.look();
        }
        true
    }

    fn results(&self) -> Results {
        let (experiment, all) = (self.plan.as_ref(), &self.store.all);
        let of = experiment.and_then(|(_, plan)| match plan {
            Plan::Each { settings, .. } => Some(settings.len() * RUNS),
            _ => None,
        });
        let missing = self
            .store
            .missing
            .iter()
            .filter_map(|place| all.get(*place));
        let missing = missing.filter(|known| !known.what.starts_with(LIMITS));
        let open: usize = missing.map(|known| RUNS - known.runs.known().count()).sum();
        Results {
            over: of.map_or(0, |of| of.saturating_sub(open)),
            of,
            is_over: experiment.is_some() && self.store.missing.is_empty(),
            found: self.found.clone(),
        }
    }
}

/// Does what `next` ordered; `None` if this is something else.
pub(crate) fn work(order: &str) -> Option<String> {
    let (head, text) = order.strip_prefix("try ")?.split_once('\n')?;
    let mut head = head.split(' ');
    let mut number = || head.next()?.parse::<u64>().ok();
    let (id, start, end) = (number()?, number()?, number()?);
    let name = head.next()?;
    let measure = MEASURES.into_iter().find(|it| it.0 == name);
    if measure.is_none() && name != LIMITS {
        return None;
    }
    let scenario = Scenario::parse(text).ok().map(Arc::new)?;
    let mut answer = format!("tried {id} {start} {end}");
    for seed in start..end {
        answer.push('\n');
        let values = match measure {
            Some((_, measure)) => measure.of_run(&scenario, seed),
            None => critical_path::of_run(&scenario, seed).0.into(),
        };
        for value in values {
            let _ = write!(answer, "{value} ");
        }
    }
    Some(answer)
}

/// Reads what `work` answered: the number of the scenario, its runs, and what came of each.
fn read(answer: &str) -> Option<(u64, Range<usize>, Vec<Vec<f64>>)> {
    let mut lines = answer.strip_prefix("tried ")?.lines();
    let mut head = lines.next()?.split(' ');
    let number = head.next()?.parse().ok()?;
    let (start, end) = (head.next()?.parse().ok()?, head.next()?.parse().ok()?);
    let values = |line: &str| line.split_whitespace().map(|it| it.parse().ok()).collect();
    let values: Vec<Vec<f64>> = lines.map(values).collect::<Option<_>>()?;
    (values.len() == end - start).then_some((number, start..end, values))
}
