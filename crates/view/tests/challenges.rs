//! Plays the built-in challenges with the commands that the playground offers.

use std::collections::BTreeSet;
use std::sync::Arc;

use raftworks_scenario::{Run, Scenario, parse_action};
use raftworks_sim::{Action, ServerId, Time};
use raftworks_view::app::commands::{UiCommand, context_commands};
use raftworks_view::scenarios::challenges::{self, ChallengeView, LIST, Outcome};
use raftworks_view::selection::Selection;

use crate::claims::runs::Rng;

/// The method that each challenge's chapter teaches. A step is a server or a link and an item of its
/// menu, an action of the toolbar, or a press of "Run to next change". After the last step, the player
/// keeps pressing it.
const METHODS: [&str; 6] = [
    "2-4 Cut link; 2 Start election; 5 Start election",
    "partition 1 2 | rest drop-in-flight; 3 Start election",
    "1 Isolate; 1 Write here; run; 2 Start election; run; heal",
    "partition 1 2 | rest drop-in-flight; 3 Start election; run; 3 Write here; \
     run; run; run; run; run; run; 1 Read here",
    "5 Start election; run; 5 Crash; 1 Start election; run; run; run; 1 Crash; 5 Restart; \
     5 Start election; run; 5 Start election",
    "1-2 Cut link; 1-3 Cut link; 1-4 Cut link; 2-3 Cut link; 2-4 Cut link; 3-4 Cut link",
];

// Indexes into `LIST` and `METHODS`.
const SPLIT_VOTE: usize = 0;
const FIGURE_8: usize = 4;
const FEWEST_CUTS: usize = 5;

struct Attempt {
    run: Run,
    now: Time,
}

impl Attempt {
    fn new(challenge: usize, seed: u64) -> Attempt {
        let scenario = Scenario::parse(LIST[challenge].text()).unwrap();
        let mut run = Run::new(Arc::new(scenario), seed).with_event_index();
        run.seek_challenge_start();
        let now = run.world().now();
        Attempt { run, now }
    }

    fn view(&self) -> ChallengeView {
        challenges::view(&self.run, self.now).unwrap()
    }

    fn is_solved(&self) -> bool {
        Outcome::of(self.run.world()) == Some(Outcome::Solved)
    }

    fn actions_of(&self, step: &str) -> Vec<Action> {
        let (target, name) = step.split_once(' ').unwrap_or((step, ""));
        let server = |id: &str| id.parse().ok().map(ServerId);
        let selection = match (server(target), target.split_once('-')) {
            (Some(id), _) => Selection::Server(id),
            (_, Some((a, b))) => Selection::Link(server(a).unwrap(), server(b).unwrap()),
            _ => return vec![parse_action(step).unwrap()],
        };

        let command = context_commands(self.run.world(), selection)
            .into_iter()
            .find(|item| item.name == name)
            .map(|item| item.command);
        match command {
            Some(UiCommand::Act(actions)) => actions,
            other => panic!("{step} is {other:?}"),
        }
    }

    fn perform(&mut self, step: &str) {
        if step == "run" {
            self.now = self.run.next_change(self.now);
            return self.run.seek_time(self.now);
        }
        for action in self.actions_of(step) {
            self.run.act(self.now, action);
        }
    }

    /// Performs `steps`, and then presses Run until the challenge is solved, up to 20 times.
    fn play<'a>(mut self, steps: impl IntoIterator<Item = &'a str>) -> Attempt {
        for step in steps {
            self.perform(step);
        }
        for _ in 0..20 {
            if !self.is_solved() {
                self.perform("run");
            }
        }
        self
    }
}

fn method(challenge: usize) -> impl Iterator<Item = &'static str> {
    METHODS[challenge].split("; ")
}

#[test]
fn every_challenge_is_solved_at_par_with_many_seeds() {
    for (challenge, file) in LIST.iter().enumerate() {
        for seed in 1..=20 {
            let run = Attempt::new(challenge, seed).run;
            let par = run.scenario().challenge.par;
            assert_eq!(challenges::check_solution(&run), Ok(par), "{}", file.key);

            let shown = challenges::demonstration(&run).unwrap();
            assert_eq!(Outcome::of(shown.latest()), Some(Outcome::Watched));
            // Only the stale read is a violation, as the texts after solving say.
            let is_safe = shown.latest().violations().is_empty();
            assert_eq!(is_safe, file.key != "challenge-stale-read", "{}", file.key);
        }
    }
}

#[test]
fn the_method_of_each_chapter_wins_without_a_near_miss() {
    for (challenge, file) in LIST.iter().enumerate() {
        let mut attempt = Attempt::new(challenge, 1);
        for step in method(challenge).chain(["run"; 20]) {
            attempt.perform(step);
            let view = attempt.view();
            assert!(
                matches!(view.outcome, Outcome::Open | Outcome::Solved),
                "{view:?}"
            );
            if attempt.is_solved() {
                break;
            }
        }
        assert!(attempt.is_solved(), "{}", file.key);
    }
}

#[test]
fn no_challenge_is_solved_without_its_last_move() {
    for (challenge, file) in LIST.iter().enumerate() {
        let mut steps: Vec<&str> = method(challenge).collect();
        steps.pop();
        for steps in [steps, Vec::new()] {
            let attempt = Attempt::new(challenge, 1).play(steps);
            assert!(!attempt.is_solved(), "{}", file.key);
        }
    }
}

#[test]
fn other_solutions_count_too() {
    let hinted = "5 Start election; run; 5 Isolate; run; 1 Start election; run; run; run; 1 Crash; \
                  heal; run; 5 Start election";
    let view = Attempt::new(FIGURE_8, 1).play(hinted.split("; ")).view();
    assert_eq!(view.headline, "Solved in 6 moves. Par is 5.");

    let steps =
        "partition 2 3 | rest drop-in-flight; 2 Start election; 4 Start election".split("; ");
    assert!(Attempt::new(SPLIT_VOTE, 1).play(steps).is_solved());
}

#[test]
fn a_move_that_is_not_permitted_voids_the_attempt() {
    for cheat in ["crash 1 2 3", "isolate 1", "cut all -> all"] {
        let attempt = Attempt::new(FEWEST_CUTS, 1).play([cheat]);
        assert!(
            attempt.run.world().challenge_progress().unwrap().is_void,
            "{cheat}"
        );
        assert!(!attempt.is_solved(), "{cheat}");
    }
}

#[test]
fn no_five_cuts_stop_the_cluster() {
    let links: Vec<String> = (1..=5)
        .flat_map(|a| (a + 1..=5).map(move |b| format!("{a}-{b} Cut link")))
        .collect();

    for set in (0..1_u32 << links.len()).filter(|set| set.count_ones() == 5) {
        let cuts = links
            .iter()
            .enumerate()
            .filter(|(link, _)| set & (1 << link) != 0);
        let mut attempt = Attempt::new(FEWEST_CUTS, 1);
        for step in cuts.map(|(_, step)| step.as_str()).chain(["run"]) {
            attempt.perform(step);
        }

        assert!(attempt.run.world().leader().is_some(), "{set:#b}");
    }
}

#[test]
fn failed_attempts_are_explained() {
    let mut report = String::new();
    for line in include_str!("challenge_attempts.txt").lines() {
        let Some((number, steps)) = line.split_once(": ").filter(|_| !line.starts_with(' ')) else {
            continue;
        };

        let mut attempt = Attempt::new(number.parse::<usize>().unwrap() - 1, 1);
        for step in steps.split("; ") {
            attempt.perform(step);
        }

        let view = attempt.view();
        let setback = view.setback.as_deref().unwrap_or("(no setback)");
        report += &[line, "\n  ", setback, "\n  ", &view.status, "\n"].concat();
    }
    expect_test::expect_file!["challenge_attempts.txt"].assert_eq(&report);
}

mod slow {
    use super::*;

    /// Plays a part of the chapter's method, which leads to the close positions, and then at random.
    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn no_lost_game_is_won() {
        let mut losses = BTreeSet::new();
        let mut wins = 0;
        for seed in 0..1_000 {
            let mut rng = Rng::new(seed);
            let mut attempt = Attempt::new(FIGURE_8, 1);
            for step in method(FIGURE_8).take(rng.between(0, 11) as usize) {
                attempt.perform(step);
            }

            for _ in 0..60 {
                let (a, b) = (rng.between(1, 5), rng.between(1, 5));
                match rng.between(0, 11) {
                    0 | 1 => attempt.perform(&format!("campaign {a}")),
                    2 => attempt.perform(&format!("crash {a}")),
                    3 | 4 => attempt.perform(&format!("restart {a}")),
                    5 => attempt.perform(&format!("partition {a} {b} | rest")),
                    6 => attempt.perform("heal"),
                    // The user can also act in the middle of an animation.
                    _ => {
                        attempt.run.seek(attempt.run.moment() + a * b);
                        attempt.now = attempt.run.world().now();
                    }
                }

                let loss = attempt.run.world().challenge_progress().unwrap().loss;
                losses.extend(loss.map(|loss| loss.position));
                assert!(loss.is_none() || !attempt.is_solved(), "seed {seed}");
            }
            wins += usize::from(attempt.is_solved());
        }

        assert!(losses.len() == 6 && wins > 20, "{losses:?}, {wins} wins");
    }
}
