//! Tests that the editor's text replays the run that it was made from.

use std::sync::Arc;

use raftworks_scenario::replay::export::as_scenario;
use raftworks_scenario::{Run, Scenario, parse_action};
use raftworks_sim::digest::avalanche;
use raftworks_sim::{Action, Time};
use raftworks_view::app::sandbox::new_cluster;
use raftworks_view::app::share_link::ScenarioSource;
use raftworks_view::scenarios::LIST;

use crate::journal::history;

/// `#` stands for a server, which may not exist.
const ACTIONS: [&str; 18] = [
    "crash #",
    "crash leader",
    "restart down",
    "pause #",
    "resume paused",
    "slow # 7ms",
    "timeout #",
    "isolate #",
    "cut # -> #",
    "heal",
    "write \"a key\"=#",
    "submit write x=# near #",
    "read x",
    "stop-retrying",
    "add server",
    "remove #",
    "switch pre-vote on",
    "take-over",
];

struct Rng(u64);

impl Rng {
    fn below(&mut self, bound: u64) -> u64 {
        self.0 += 1;
        avalanche(self.0) % bound
    }
}

fn open(text: &str) -> Run {
    let scenario = Scenario::parse(text).unwrap_or_else(|error| panic!("{error}\n{text}"));
    let seed = scenario.seed;
    Run::new(Arc::new(scenario), seed)
}

fn new_cluster_text() -> String {
    match new_cluster(5).source {
        ScenarioSource::Text(text) => text,
        ScenarioSource::BuiltIn(key) => panic!("a new cluster is not {key}"),
    }
}

fn random_action(run: &Run, rng: &mut Rng) -> Action {
    let world = run.world();
    if let Some(invitation) = world.invitation()
        && rng.below(4) > 0
    {
        return match invitation.servers.last() {
            Some(&server) => invitation.action.with_target(server),
            None => invitation.action,
        };
    }
    if let Some(message) = world.in_flight_messages().next()
        && rng.below(10) == 0
    {
        return Action::Drop(message.id);
    }

    let mut text = ACTIONS[rng.below(ACTIONS.len() as u64) as usize].to_owned();
    while text.contains('#') {
        text = text.replacen('#', &(1 + rng.below(6)).to_string(), 1);
    }
    parse_action(&text).unwrap_or_else(|error| panic!("{text}: {error}"))
}

/// Plays a few events, but stops at an invitation, and often just before another step.
fn play_a_little(run: &mut Run, rng: &mut Rng) {
    let events = [0, 1, rng.below(10), rng.below(150)][rng.below(4) as usize];
    for _ in 0..events {
        run.step_forward();
        let next_step = run
            .world()
            .upcoming_steps()
            .first()
            .and_then(|step| step.at);
        let is_before_step = next_step == run.next_time() && rng.below(4) == 0;
        if is_before_step || run.world().invitation().is_some() {
            return;
        }
    }
}

/// Acts on the last event, between two events, or at the time of the next one.
fn act_randomly(run: &mut Run, rng: &mut Rng) {
    for _ in 0..=rng.below(10) {
        play_a_little(run, rng);
        let now = run.world().now().0;
        let next = run.next_time().map_or(now, |time| time.0);
        let time = [now, now.midpoint(next), next][rng.below(3) as usize];
        let action = random_action(run, rng);
        run.act(Time(time), action);
    }
}

/// Acts, saves and opens the file, three times over.
fn assert_saved_runs_replay(source: &str, seed: u64) {
    let mut rng = Rng(seed << 32);
    let mut source = source.to_owned();
    for _ in 0..3 {
        let mut run = open(&source);
        if rng.below(3) == 0 {
            run = Run::new(Arc::clone(run.scenario()), rng.below(1_000));
        }
        act_randomly(&mut run, &mut rng);
        let end = run.moment() + 200;
        run.seek(rng.below(run.moment()));

        let text = as_scenario(&source, &run);
        let unplayed = Run::replay(
            Arc::clone(run.scenario()),
            run.seed(),
            run.actions().to_vec(),
        );
        assert_eq!(as_scenario(&source, &unplayed), text);
        let is_kept = |line: &&str| !line.starts_with("seed ");
        let mut kept = source
            .lines()
            .filter(is_kept)
            .zip(text.lines().filter(is_kept));
        assert!(kept.all(|(before, after)| before == after), "{text}");

        let mut saved = open(&text);
        run.seek(end);
        saved.seek(end);
        let (expected, found) = (run.world(), saved.world());
        assert_eq!(found.digest(), expected.digest(), "seed {seed}:\n{text}");
        let progress = [found, expected].map(|world| format!("{:?}", world.challenge_progress()));
        assert_eq!(progress[0], progress[1], "seed {seed}:\n{text}");

        // A caption shifts the events that the saved actions name.
        source = text;
        if rng.below(2) == 0 {
            source.insert_str(0, "at 0s say \"Edited\"\n");
        }
    }
}

#[test]
fn random_actions_on_a_new_cluster_replay() {
    let source = new_cluster_text();
    for seed in 0..100 {
        assert_saved_runs_replay(&source, seed);
    }
}

#[test]
fn random_actions_in_built_in_scenarios_replay() {
    for (file, seed) in LIST.iter().zip(0..) {
        assert_saved_runs_replay(file.text(), seed);
    }
}

#[test]
fn the_history_has_the_users_requests_and_not_the_setup() {
    let mut run = new_cluster(5).run;
    run.act(Time(600_000), parse_action("write y=7").unwrap());
    run.seek_time(Time(1_000_000));
    let expected = history(&run);
    assert!(
        expected.iter().any(|line| line.contains("y = 7")),
        "{expected:?}"
    );

    let text = as_scenario(&new_cluster_text(), &run);
    for text in [text.clone(), text + "at 700ms say \"A caption\"\n"] {
        let mut saved = open(&text).with_event_index();
        saved.seek_time(Time(1_000_000));
        assert_eq!(history(&saved), expected);
    }
}

mod slow {
    use super::*;

    #[test]
    #[ignore = "plays every built-in scenario thirty times"]
    fn many_random_actions_replay() {
        let source = new_cluster_text();
        for seed in 100..2_000 {
            assert_saved_runs_replay(&source, seed);
        }
        for (file, seed) in LIST.iter().cycle().take(30 * LIST.len()).zip(2_000..) {
            assert_saved_runs_replay(file.text(), seed);
        }
    }
}
