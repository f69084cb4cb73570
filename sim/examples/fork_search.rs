//! Disables each Raft rule in turn in a healthy run, and measures how quickly fuzzing from that
//! state finds a violation.
//!
//! Run it with `cargo run --release -p raftworks-sim --example fork_search`.

use std::sync::Arc;
use std::time::Instant;

use raftworks_sim::fuzz::fork_search::{FaultCategory, ForkSearch};
use raftworks_sim::{Action, Rule, Run, Scenario, Setting, Time};

/// Fork time. By then, a leader has been elected and a client has written.
const FORK_TIME: Time = Time(1_500_000);
const SPAN_US: u64 = 5_000_000;
const MAX_EVENTS: u64 = 8_000_000;

fn main() {
    let text = raftworks_scenarios::EXAMPLES.get("clean-election");
    let scenario = Scenario::parse(text.expect("a built-in scenario"));
    let scenario = Arc::new(scenario.expect("the scenario is one"));
    let all = Rule::all();
    let mut caught = Vec::new();
    for &rule in &all {
        let mut run = Run::new(Arc::clone(&scenario), scenario.seed);
        run.seek_time(FORK_TIME);
        run.act(FORK_TIME, Action::Switch(Setting::Rule(rule, false)));
        let mut search =
            ForkSearch::new(&run, FORK_TIME, SPAN_US, FaultCategory::ALL.to_vec(), None);
        let start = Instant::now();
        let found = search.advance(MAX_EVENTS);
        let seconds = start.elapsed().as_secs_f64();
        let summary = match found {
            Some(found) => {
                caught.push(seconds);
                let name = found.violation.property.name();
                format!("{name}, after {} actions", found.actions.len())
            }
            None => "nothing".to_owned(),
        };
        let (name, tried, events) = (rule.name(), search.completed_forks(), search.events());
        println!("{name:28} {tried:6} futures {events:8} events {seconds:6.2} s  {summary}");
    }
    let soon = caught.iter().filter(|&&seconds| seconds < 0.25).count();
    let (caught, all) = (caught.len(), all.len());
    println!("{caught} of {all} rules are caught, {soon} of them within a quarter of a second");
}
