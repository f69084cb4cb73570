//! What the reader asks: what is measured, and with which settings.

use raftworks_view::link::{LinkError, Pairs, Wanted, value};
use raftworks_view::page::Room;

use crate::parameters::{ASK, LabParameters, parse_parameter};
use std::sync::Arc;

use crate::experiment::metric::{Dial, MEASURES, Measure, Setting, Wrong, sweep};
use raftworks_sim::scenario::{Order, Step};
use raftworks_sim::{Action, Run, Scenario, save};

use crate::performance::words;
use raftworks_view::escape;

/// How many runs there are with each setting.
pub(super) const RUNS: usize = 100;
/// The same under each load: these are long.
pub(super) const LOADED: usize = 3;
/// More runs take too long for a page.
const MOST_RUNS: usize = 10_000;
/// Settings that often make a difference.
pub const WORTH_TRYING: &str =
    "election-timeout 100ms..200ms,150ms..300ms,300ms..600ms; heartbeat 20ms,50ms";

/// What is measured.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum What {
    /// This, in each run.
    Of(Measure),
    /// How many requests a second it bears.
    Load,
}

impl What {
    /// All there is, with the names that links have for it.
    pub fn all() -> impl Iterator<Item = (&'static str, What)> {
        let measures = MEASURES.map(|(name, measure)| (name, What::Of(measure)));
        measures.into_iter().chain([("load", What::Load)])
    }

    /// Its name in links.
    pub fn key(self) -> &'static str {
        let mut all = What::all();
        all.find(|it| it.1 == self).map_or("", |it| it.0)
    }
}

/// What the reader asks.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Asked {
    /// What is measured.
    pub what: What,
    /// Lines of the scenario that are different, with semicolons between them. Where a word of
    /// one is a list, each value is measured.
    pub settings: String,
    /// Whether the best of the values are looked for, one line after the other.
    pub tunes: bool,
}

impl Default for Asked {
    fn default() -> Asked {
        Asked {
            what: What::Of(Measure::Latency),
            settings: String::new(),
            tunes: false,
        }
    }
}

/// An experiment: a scenario, and what is measured in it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Experiment {
    /// The scenario as text.
    pub text: String,
    /// What is asked of it.
    pub asked: Asked,
    /// What happens in it, and not in what the reader plays, in a sentence or two.
    pub added: String,
}

/// What is measured in each run.
#[derive(Debug)]
pub(super) enum Plan {
    Each {
        measure: Measure,
        dials: Vec<Dial>,
        settings: Vec<Setting>,
    },
    Tune {
        measure: Measure,
        dials: Vec<Dial>,
    },
    Load(Arc<Scenario>),
}

/// What is asked of the run that the reader plays, with everything that they did in it.
pub fn experiment(run: &Run, asked: &Asked) -> Experiment {
    let (mut scenario, words) = (save::with_actions(run), words::measuring());
    // What must come out belongs to the reader's own run.
    scenario.expectations.clear();
    scenario.translations.clear();
    let happens = |step: &Step| match &step.order {
        Order::Act(action) | Order::Invite(action) => {
            !action.is_request() && *action != Action::TakeOver
        }
        _ => false,
    };
    let (mut text, mut added) = (scenario.to_string(), Vec::new());
    let is_about_answers = matches!(asked.what, What::Of(Measure::Latency | Measure::Throughput));
    if is_about_answers && scenario.cluster.clients.is_empty() {
        text += "client pause 20ms\n";
        added.push(words.adds_client);
    }
    if asked.what == What::Of(Measure::WithoutLeader) && !scenario.steps.iter().any(happens) {
        text += "when leader after 1s crash leader\n";
        added.push(words.adds_crash);
    }
    Experiment {
        text,
        asked: asked.clone(),
        added: added.join(" "),
    }
}

fn told(wrong: &Wrong) -> String {
    format!("{}: {}", wrong.settings, words::problem(&wrong.error))
}

impl Experiment {
    /// What is wrong with what is asked.
    pub fn mistake(&self) -> Option<String> {
        self.plan().err()
    }

    pub(super) fn plan(&self) -> Result<Plan, String> {
        let Asked { what, settings, .. } = &self.asked;
        let measure = match what {
            What::Of(measure) => *measure,
            What::Load => {
                let all = Setting::of(&self.text, "").map_err(|wrong| told(&wrong))?;
                return Ok(Plan::Load(all.scenario));
            }
        };
        let lines = || {
            settings
                .split(';')
                .map(str::trim)
                .filter(|line| !line.is_empty())
        };
        let dials: Vec<Dial> = lines().filter_map(Dial::parse).collect();
        let (tunes, words) = (self.asked.tunes, words::measuring());
        if dials.len() < lines().count() && (tunes || !dials.is_empty()) {
            return Err(words.no_list.to_owned());
        }
        let values = dials.iter().map(|dial| dial.values.len());
        let all: usize = if tunes {
            values.sum()
        } else {
            values.product()
        };
        if all > MOST_RUNS / RUNS {
            return Err(words
                .too_many_runs
                .with([&all.saturating_mul(RUNS), &MOST_RUNS]));
        }
        let with = |lines: &str| Setting::of(&self.text, lines).map_err(|wrong| told(&wrong));
        if tunes {
            let values = dials
                .iter()
                .flat_map(|dial| dial.values.iter().map(|it| dial.at(it)));
            for line in values {
                with(&line)?;
            }
            return Ok(Plan::Tune { measure, dials });
        }
        let settings = match &dials[..] {
            [] if settings.trim().is_empty() => vec![with("")?],
            [] => vec![with("")?, with(settings)?],
            [_] | [_, _] => sweep(&self.text, &dials).map_err(|wrong| told(&wrong))?,
            _ => return Err(words.too_many_lists.to_owned()),
        };
        Ok(Plan::Each {
            measure,
            dials,
            settings,
        })
    }

    /// The scenario with other settings.
    pub fn with(&self, settings: &str) -> Option<Scenario> {
        let setting = Setting::of(&self.text, settings).ok()?;
        Some(Scenario::clone(&setting.scenario))
    }

    /// The command that measures the same in a file with the text.
    pub fn command(&self, file: &str) -> String {
        let what = self.asked.what.key();
        let Ok(plan) = self.plan() else {
            return String::new();
        };
        // A link can set these lines, and the command is meant to be pasted into a terminal.
        let option = |name: &str, line: &str| {
            format!(" --{name} {}", escape::shell(&escape::terminal(line)))
        };
        let lines = self.asked.settings.split(';').map(str::trim);
        let lines = lines.filter(|line| !line.is_empty());
        match plan {
            Plan::Load(_) => format!("raftworks load-test {file} --seeds 0..{LOADED}"),
            Plan::Tune { .. } => {
                let tried: String = lines.map(|line| option("try", line)).collect();
                format!("raftworks tune {file} --metric {what} --seeds 0..{RUNS}{tried}")
            }
            Plan::Each { dials, .. } => {
                let other = match &dials[..] {
                    [] if self.asked.settings.trim().is_empty() => String::new(),
                    [] => option("compare", &self.asked.settings),
                    _ => lines.map(|line| option("sweep", line)).collect(),
                };
                format!("raftworks bench {file} --metric {what} --seeds 0..{RUNS}{other}")
            }
        }
    }
}

impl LabParameters for Asked {
    const ROOM: Room = Room::Lab("speed");

    fn to_query(&self) -> Vec<(&'static str, String)> {
        let mut query = vec![(ASK, self.what.key().to_owned())];
        if !self.settings.is_empty() {
            query.push((
                if self.tunes { "tune" } else { "with" },
                self.settings.clone(),
            ));
        }
        query
    }

    fn from_query(query: &Pairs, _: &raftworks_sim::World) -> Result<Option<Self>, LinkError> {
        let what = parse_parameter(query, ASK, |text| {
            let known = What::all().find(|it| it.0 == text).map(|it| it.1);
            known.ok_or((text, Wanted::OneOf("latency, failover, load, \u{2026}")))
        })?;
        let tune = value(query, "tune");
        Ok(Some(Asked {
            what: what.unwrap_or(Asked::default().what),
            settings: tune.or(value(query, "with")).unwrap_or_default().to_owned(),
            tunes: tune.is_some(),
        }))
    }
}
