//! Plays the built-in challenges with the commands that the playground offers.

use std::sync::Arc;

use raftworks_scenario::{Run, Scenario, parse_action};
use raftworks_sim::{Action, ServerId, Time};
use raftworks_view::app::commands::{UiCommand, context_commands};
use raftworks_view::scenarios::challenges::{self, ChallengeView, LIST};
use raftworks_view::selection::Selection;

/// The best known solution of each challenge. A step is a server or a link and an item of its menu,
/// an action of the toolbar, or a press of "Run to next change". After the last step, the player keeps
/// pressing it.
const SOLUTIONS: [&str; 6] = [
    "2 Start election; 3 Start election; 4 Start election",
    "1 Isolate; 2 Start election",
    "1 Write here; 2 Start election",
    "1 Isolate; 2 Start election; run; 2 Write here; run; run; run; run; run; run; 1 Read here",
    "5 Start election; run; 5 Isolate; 2 Start election; run; partition 2 3 | rest drop-in-flight; \
     run; run; 5 Start election",
    "1-2 Cut link; 1-3 Cut link; 1-4 Cut link; 2-3 Cut link; 2-4 Cut link; 3-4 Cut link",
];

struct Attempt {
    run: Run,
    now: Time,
    /// The number of moves and presses of Run.
    actions: usize,
}

impl Attempt {
    fn new(challenge: usize, seed: u64) -> Attempt {
        let scenario = Scenario::parse(LIST[challenge].text()).unwrap();
        let mut run = Run::new(Arc::new(scenario), seed).with_event_index();
        run.seek_challenge_start();
        let now = run.world().now();
        Attempt {
            run,
            now,
            actions: 0,
        }
    }

    fn view(&self) -> ChallengeView {
        challenges::view(&self.run, self.now).unwrap()
    }

    fn actions_of(&self, step: &str) -> Vec<Action> {
        let (target, name) = step.split_once(' ').unwrap_or((step, ""));
        let server = |id: &str| id.parse().ok().map(ServerId);
        let selection = match (server(target), target.split_once('-')) {
            (Some(id), _) => Selection::Server(id),
            (_, Some((a, b))) => Selection::Link(server(a).unwrap(), server(b).unwrap()),
            _ => return vec![parse_action(step).unwrap()],
        };
        let mut menu = context_commands(self.run.world(), selection).into_iter();
        match menu.find(|item| item.name == name).map(|item| item.command) {
            Some(UiCommand::Act(actions)) => actions,
            other => panic!("{step} is {other:?}"),
        }
    }

    fn perform(&mut self, step: &str) {
        self.actions += 1;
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
            if !self.view().is_solved {
                self.perform("run");
            }
        }
        self
    }
}

fn solution(challenge: usize) -> impl Iterator<Item = &'static str> {
    SOLUTIONS[challenge].split("; ")
}

#[test]
fn every_challenge_is_solved_at_par_with_many_seeds() {
    for (challenge, file) in LIST.iter().enumerate() {
        for seed in 1..=20 {
            let attempt = Attempt::new(challenge, seed).play(solution(challenge));
            let headline = attempt.view().headline;
            assert!(
                headline.ends_with("That is par."),
                "{}, seed {seed}: {headline}",
                file.key
            );
            // Only the stale read is a violation, as the texts after solving say.
            let is_safe = attempt.run.world().violations().is_empty();
            assert_eq!(is_safe, file.key != "challenge-stale-read", "{}", file.key);
        }
    }
}

#[test]
fn figure_8_takes_at_most_fifteen_actions() {
    let actions = Attempt::new(4, 1).play(solution(4)).actions;
    assert!(actions <= 15, "{actions}");
}

#[test]
fn no_challenge_is_solved_without_its_last_move() {
    for (challenge, file) in LIST.iter().enumerate() {
        let mut steps: Vec<&str> = solution(challenge).collect();
        steps.pop();
        assert!(
            !Attempt::new(challenge, 1).play(steps).view().is_solved,
            "{}",
            file.key
        );
        assert!(
            !Attempt::new(challenge, 1).play([]).view().is_solved,
            "{}",
            file.key
        );
    }
}

#[test]
fn other_solutions_count_too() {
    let steps = "1 Isolate; 1 Write here; run; 2 Start election; run; heal".split("; ");
    let view = Attempt::new(2, 1).play(steps).view();
    assert_eq!(view.headline, "Solved in 4 moves. Par is 2.");
    let steps =
        "partition 2 3 | rest drop-in-flight; 2 Start election; 4 Start election".split("; ");
    assert!(Attempt::new(0, 1).play(steps).view().is_solved);
}

#[test]
fn a_move_that_is_not_permitted_voids_the_attempt() {
    for cheat in ["crash 1 2 3", "isolate 1", "cut all -> all"] {
        let attempt = Attempt::new(5, 1).play([cheat]);
        assert!(
            attempt.run.world().challenge_progress().unwrap().is_void,
            "{cheat}"
        );
        assert!(!attempt.view().is_solved, "{cheat}");
    }
}

#[test]
fn no_five_cuts_stop_the_cluster() {
    let pairs = (1..=5).flat_map(|a| (a + 1..=5).map(move |b| format!("{a}-{b} Cut link")));
    let links: Vec<String> = pairs.collect();
    for set in (0..1_u32 << links.len()).filter(|set| set.count_ones() == 5) {
        let cuts = links
            .iter()
            .enumerate()
            .filter(|(link, _)| set & (1 << link) != 0);
        let mut attempt = Attempt::new(5, 1);
        for step in cuts.map(|(_, step)| step.as_str()).chain(["run"]) {
            attempt.perform(step);
        }
        assert!(attempt.run.world().leader().is_some(), "{set:#b}");
    }
}

#[test]
fn the_player_is_told_when_running_changes_nothing() {
    let mut attempt = Attempt::new(0, 1);
    attempt.perform("2 Start election");
    assert!(!attempt.view().status.contains("Nothing changes"));
    let status = attempt.play([]).view().status;
    assert!(status.ends_with("make a move or undo one."), "{status}");
}
