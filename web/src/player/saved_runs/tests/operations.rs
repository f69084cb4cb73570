//! Properties of any sequence of operations: a reload changes nothing, and no run is lost.

use std::collections::{BTreeMap, BTreeSet};

use proptest::prelude::*;
use proptest::test_runner::{Config, RngSeed};
use raftworks_sim::ServerId;

use super::BrowserTab;
use crate::player::Playback;

pub(super) const COMMANDS: [&str; 7] = [
    "crash leader",
    "crash 2",
    "restart down",
    "write x=\"a & b=%\"",
    "partition 1 2 | rest",
    "cut 1 -> 2; cut 2 -> 1",
    "set all -> all loss 0%; resume 3; heal; restart 2",
];

#[derive(Clone, Debug)]
enum Operation {
    Act(&'static str),
    Play(u64),
    Rewind(u64),
    StepBack,
    Toggle,
    Undo,
    Redo,
    SwitchBranch(u32),
    DeleteBranch(u32),
    KeepBranch,
    NewCluster,
    OpenScenario(&'static str),
    OpenText,
    OpenLink,
    OpenSaved(usize),
    DeleteSaved(usize),
    Restart,
    Edit(u8),
    PlayEdited(u8),
    PlayAsNew,
    NameServer(u8),
    Caption,
    Replay,
    Rename(usize),
    Back(usize),
}

fn operation() -> impl Strategy<Value = Operation> {
    let scenario = prop::sample::select(&["slow-clock", "challenge-two-leaders"][..]);
    prop_oneof![
        8 => prop::sample::select(&COMMANDS[..]).prop_map(Operation::Act),
        5 => (1..400_u64).prop_map(Operation::Play),
        4 => (1..400_u64).prop_map(Operation::Rewind),
        1 => Just(Operation::StepBack),
        1 => Just(Operation::Toggle),
        5 => Just(Operation::Undo),
        4 => Just(Operation::Redo),
        3 => (0..3_u32).prop_map(Operation::SwitchBranch),
        1 => (0..3_u32).prop_map(Operation::DeleteBranch),
        1 => Just(Operation::KeepBranch),
        1 => Just(Operation::NewCluster),
        1 => scenario.prop_map(Operation::OpenScenario),
        1 => Just(Operation::OpenText),
        1 => Just(Operation::OpenLink),
        1 => (0..3_usize).prop_map(Operation::OpenSaved),
        1 => (0..3_usize).prop_map(Operation::DeleteSaved),
        1 => Just(Operation::Restart),
        2 => any::<u8>().prop_map(Operation::Edit),
        4 => any::<u8>().prop_map(Operation::PlayEdited),
        1 => Just(Operation::PlayAsNew),
        2 => any::<u8>().prop_map(Operation::NameServer),
        2 => Just(Operation::Caption),
        1 => Just(Operation::Replay),
        1 => (0..3_usize).prop_map(Operation::Rename),
        2 => (1..6_usize).prop_map(Operation::Back),
    ]
}

fn perform(tab: &BrowserTab, operation: &Operation, history: &[(String, String)]) {
    let player = &tab.player;
    let saved_key = |index: usize| player.saved_runs().get(index).map(|run| run.key);
    match *operation {
        Operation::Act(command) => {
            tab.act(command);
            player.update(|playback| playback.resume_after_action(false));
        }
        Operation::Play(ms) => tab.skip_ms(ms),
        Operation::Rewind(ms) => {
            player.seek_time(player.playhead().time_us.saturating_sub(1_000 * ms));
        }
        Operation::StepBack => player.update(|playback| playback.step_by(-1)),
        // In a challenge, these play toward a stop, which is no part of the run.
        Operation::Toggle | Operation::Replay if player.is_challenge() => {}
        Operation::Toggle if player.is_playing() => player.pause(),
        Operation::Toggle => player.play(),
        Operation::Undo => player.update(Playback::undo),
        Operation::Redo => player.update(Playback::redo),
        Operation::SwitchBranch(id) => player.update(|playback| playback.switch_branch(id)),
        Operation::DeleteBranch(id) => player.update(|playback| playback.work.tree.delete(id)),
        Operation::KeepBranch => player.update(|playback| playback.work.tree.take_back()),
        Operation::NewCluster => player.open_new_cluster(3),
        Operation::OpenScenario(key) => player.open_scenario(key),
        Operation::OpenText => tab.write_scenario("Mine, 100% & “é”"),
        Operation::OpenLink => {
            let link = "v=2&text=servers+4&at=20&do=10+at+1ms+crash+4&do=60+at+900ms+restart+4";
            player.open_link(link).unwrap();
        }
        Operation::OpenSaved(index) => {
            if let Some(key) = saved_key(index) {
                player.open_saved_run(key);
            }
        }
        Operation::DeleteSaved(index) => {
            if let Some(key) = saved_key(index) {
                player.delete_saved_run(key);
            }
        }
        Operation::Restart => player.restart(Some(7)),
        Operation::Edit(number) => tab.edit(&format!("servers {number} # \u{e9}\n\tnot valid&")),
        Operation::PlayEdited(number) => {
            // The line of the previous edit is replaced, so that no later text contains this one.
            let old = player.run_text();
            let rest = old
                .strip_prefix("# Version")
                .and_then(|rest| rest.split_once('\n'));
            let rest = rest.map_or(&*old, |(_, rest)| rest);
            player
                .play_draft(&format!("# Version {number}\n{rest}"))
                .unwrap();
        }
        Operation::PlayAsNew => player.play_draft_as_new_run(&player.run_text()).unwrap(),
        Operation::NameServer(number) => {
            if player.can_rename_servers() {
                player
                    .rename_server(ServerId(2), &format!("n{number}"))
                    .unwrap();
            }
        }
        Operation::Caption => {
            if let Ok(Some(edit)) = tab.form().save("A caption.") {
                player.update(|playback| playback.edit_caption(edit));
            }
        }
        Operation::Replay => player.update(Playback::replay),
        Operation::Rename(index) => {
            if let Some(key) = saved_key(index) {
                player.rename_saved_run(key, "A name").unwrap();
            }
        }
        Operation::Back(entries) => tab.go_to(&history[history.len().saturating_sub(entries)]),
    }
    player.resume_replay();
    // A reload moves on from the preparation of a challenge to its start.
    if player.is_challenge() && player.with(|run, _| run.world().has_script()) {
        player.seek_time(200_000);
    }
    player.save();
}

/// Returns the screen after each operation, and then along the whole way back through Undo.
fn screens(operations: &[Operation], reloads: &[usize]) -> Vec<String> {
    let mut tab = BrowserTab::new();
    let mut history = vec![tab.history_entry()];
    let mut screens = Vec::new();

    let way_back = std::iter::repeat_n(&Operation::Undo, 8);
    for (index, operation) in operations.iter().chain(way_back).enumerate() {
        perform(&tab, operation, &history);
        history.push(tab.history_entry());
        if reloads.contains(&index) {
            tab = tab.reload();
        }
        screens.push(tab.screen());
    }
    screens
}

fn config(cases: u32) -> Config {
    Config {
        cases,
        rng_seed: RngSeed::Fixed(126),
        failure_persistence: None,
        max_shrink_iters: 200,
        ..Config::default()
    }
}

fn check_reloads(cases: u32) {
    proptest!(config(cases), |(
        operations in prop::collection::vec(operation(), 30),
        reloads in prop::collection::vec(0..30_usize, 1..4),
    )| {
        let expected = screens(&operations, &[]);
        for (index, screen) in screens(&operations, &reloads).iter().enumerate() {
            prop_assert_eq!(screen, &expected[index], "after operation {}", index);
        }
    });
}

#[test]
fn a_reload_changes_nothing() {
    check_reloads(15);
}

/// What the user has made in a run, apart from the contents of its other branches.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
struct Work {
    text: String,
    draft: Option<String>,
    /// The names of the branches, if there are several.
    branches: Vec<String>,
}

impl Work {
    fn of_text(text: String) -> Work {
        Work {
            text,
            draft: None,
            branches: Vec::new(),
        }
    }
}

fn work(tab: &BrowserTab) -> Work {
    let draft = tab.player.read(|playback| playback.work.draft.clone());
    let mut branches = tab.branch_names();
    if branches.len() == 1 {
        branches.clear();
    }
    Work {
        text: tab.player.run_text(),
        draft: draft.map(|draft| draft.edited),
        branches,
    }
}

/// Returns the run on screen and its earlier versions.
fn work_and_versions(tab: &BrowserTab) -> Vec<Work> {
    let versions = tab.versions().into_iter().map(Work::of_text);
    versions.chain([work(tab)]).collect()
}

/// Returns whether the run on screen has only moves in a challenge.
fn is_attempt(tab: &BrowserTab) -> bool {
    let document = tab.player.read(Playback::document);
    tab.player.is_challenge()
        && !document.work.is_own_text
        && document.work.draft.is_none()
        && document.branch.captions.is_none()
}

/// Performs the operations, and returns the runs that the user has changed, each in its last state.
fn changed_runs(tab: &BrowserTab, operations: &[Operation]) -> BTreeSet<Work> {
    let mut history = vec![tab.history_entry()];
    let mut changed = BTreeSet::new();
    let mut last_seen = BTreeMap::new();
    let id = || tab.player.read(|playback| playback.entry.id);

    for operation in operations {
        let (id_before, work_before) = (id(), work(tab));
        let was_own_text = tab.player.read(|playback| playback.work.is_own_text);
        perform(tab, operation, &history);
        history.push(tab.history_entry());

        // Back can return to another run, and redo its actions in the same step.
        last_seen.insert(id_before, work_before.clone());
        if matches!(operation, Operation::Back(_))
            && last_seen
                .get(&id())
                .is_some_and(|seen| changed.remove(seen))
        {
            changed.insert(work(tab));
        }

        let is_same_run = id() == id_before;
        let was_changed = changed.contains(&work_before);
        if is_same_run {
            changed.remove(&work_before);
        }

        // Playing a draft leaves the run as it was before the draft.
        let plays = matches!(operation, Operation::PlayEdited(_) | Operation::PlayAsNew);
        if plays && work_before.draft.is_some() {
            changed.remove(&work_before);
            if was_own_text {
                changed.insert(Work {
                    draft: None,
                    ..work_before.clone()
                });
            }
        }

        let is_changed = match operation {
            Operation::OpenText
            | Operation::PlayEdited(_)
            | Operation::PlayAsNew
            | Operation::Edit(_) => true,
            Operation::Act(_) | Operation::Caption | Operation::NameServer(_) => {
                was_changed || work(tab) != work_before
            }
            _ => is_same_run && was_changed,
        };
        if is_changed && !is_attempt(tab) {
            changed.insert(work(tab));
        }
    }
    changed
}

fn check_no_run_is_lost(cases: u32) {
    let is_no_deletion = |operation: &Operation| !matches!(operation, Operation::DeleteSaved(_));
    let operation = operation().prop_filter("a deletion", is_no_deletion);
    proptest!(config(cases), |(operations in prop::collection::vec(operation, 60))| {
        // These runs are older than all others.
        let tab = BrowserTab::new();
        let earlier = (0..20).map(|number| {
            tab.write_scenario(&number.to_string());
            work(&tab)
        });
        let earlier: Vec<Work> = earlier.collect();

        let tab = tab.restart();
        let changed = changed_runs(&tab, &operations);
        let saved = tab.restart().saved(work_and_versions).concat();
        for run in changed.iter().chain(&earlier[..10]) {
            prop_assert!(saved.contains(run), "lost: {:?}", run);
        }
    });
}

#[test]
fn every_changed_run_can_be_opened() {
    check_no_run_is_lost(10);
}

mod slow {
    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn a_reload_changes_nothing_in_many_sessions() {
        super::check_reloads(150);
    }

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn every_changed_run_can_be_opened_in_many_sessions() {
        super::check_no_run_is_lost(150);
    }
}
