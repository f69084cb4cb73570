//! Compares how quickly fuzzing and model checking find bugs. Each bug is created by disabling one
//! of Raft's rules, such as voting only once per term.
//!
//! For each rule, it reports the median over many trials of five strategies: swarm fuzzing, swarm
//! fuzzing without membership changes, fuzzing with fixed settings, and Stateright's breadth-first
//! and random searches of the model. A failure counts only if the same seed passes with the rule
//! enabled.
//!
//! The strategies cover different ground. A fuzzer run simulates up to ten seconds of one to seven
//! servers with disks, clocks, clients, membership changes and snapshots, and checks 30 properties
//! and liveness. The model has three servers and five safety properties. Rules that do not affect
//! the model are detected by taking the same steps with and without them, and are marked in the
//! output.

mod fixed_config;
mod fuzz;
mod model_check;
mod report;
mod search;

use std::process::ExitCode;

use fuzz::Fuzzer;
use model_check::{BreadthFirst, RandomWalks};
use raftworks_fuzz::SwarmProfile;
use raftworks_sim::Rule;
use report::{Row, Score, Summary};
use search::{Budget, Search};

/// Limits with which all rules take about ten minutes in total.
const DEFAULT_BUDGET: Budget = Budget {
    trials: 21,
    runs: 10_000,
    seconds: 0.5,
    states: 700_000,
};

const USAGE: &str =
    "usage: find [--trials N] [--runs N] [--seconds N] [--states N] [--rule NAME] [--only swarm]";

/// Command-line options.
struct Options {
    budget: Budget,
    rules: Vec<Rule>,
    /// Whether to skip the other strategies, for example when comparing two versions of the fuzzer.
    only_swarm: bool,
}

impl Options {
    fn parse(mut arguments: impl Iterator<Item = String>) -> Option<Options> {
        let mut options = Options {
            budget: DEFAULT_BUDGET,
            rules: Rule::all(),
            only_swarm: false,
        };
        while let Some(flag) = arguments.next() {
            let value = arguments.next()?;
            let budget = &mut options.budget;
            match flag.as_str() {
                "--trials" => budget.trials = value.parse().ok().filter(|&n| n > 0)?,
                "--runs" => budget.runs = value.parse().ok()?,
                "--seconds" => budget.seconds = value.parse().ok()?,
                "--states" => budget.states = value.parse().ok().filter(|&n| n > 0)?,
                "--rule" => options.rules = vec![Rule::find(&value)?],
                "--only" if value == "swarm" => options.only_swarm = true,
                _ => return None,
            }
        }
        Some(options)
    }
}

fn searches() -> [Box<dyn Search>; 5] {
    let fixed = SwarmProfile {
        membership: false,
        ..SwarmProfile::default()
    };
    let fuzzer = |name, profile| Box::new(Fuzzer { name, profile });
    [
        fuzzer("swarm", Some(SwarmProfile::default())),
        fuzzer("fixed members", Some(fixed)),
        fuzzer("fixed settings", None),
        Box::new(BreadthFirst),
        Box::new(RandomWalks),
    ]
}

/// Runs every strategy with `rule` disabled, interleaving their trials.
fn measure(rule: Rule, searches: &[Box<dyn Search>], budget: &Budget) -> Row {
    let affects_model = model_check::affects_model(rule);
    let trials = searches.iter().map(|search| {
        let applies = affects_model || !search.uses_model();
        if applies { search.trials(budget) } else { 0 }
    });
    let mut scores: Vec<Score> = trials.map(Score::new).collect();
    for trial in 0..budget.trials {
        for (search, score) in searches.iter().zip(&mut scores) {
            if score.needs_more_trials() {
                score.add(search.run_trial(rule, trial as u64, budget));
            }
        }
    }
    Row { rule, scores }
}

fn main() -> ExitCode {
    let Some(options) = Options::parse(std::env::args().skip(1)) else {
        eprintln!("{USAGE}\nrules: {}", names(&Rule::all()));
        return ExitCode::from(2);
    };
    let budget = &options.budget;
    if let Some(found) = BreadthFirst::control(budget) {
        eprintln!("{found} is violated in the model with all rules enabled");
        return ExitCode::FAILURE;
    }
    let mut searches = Vec::from(searches());
    if options.only_swarm {
        searches.truncate(1);
    }
    report::print_header(&searches, budget);
    let mut summary = Summary::default();
    for &rule in &options.rules {
        let row = measure(rule, &searches, budget);
        row.print();
        summary.add(&row);
    }
    summary.print(&searches);
    ExitCode::SUCCESS
}

fn names(rules: &[Rule]) -> String {
    let names: Vec<&str> = rules.iter().map(|rule| rule.name()).collect();
    names.join(", ")
}
