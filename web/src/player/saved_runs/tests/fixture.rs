//! The saved runs of each format open whole. Format 2 is tested in `captions`.

use super::{BrowserTab, Memory};
use crate::player::Playback;

const FORMAT_1: &str = include_str!("../../../../../fixtures/saved-run-1/local-storage.json");
const FORMAT_3: &str = include_str!("../../../../../fixtures/saved-run-3/local-storage.json");
const FORMAT_4: &str = include_str!("../../../../../fixtures/saved-run-4/local-storage.json");

fn with_storage(json: &str) -> BrowserTab {
    let local = Memory::new();
    local.items.replace(serde_json::from_str(json).unwrap());
    BrowserTab::open(local, Memory::new())
}

#[test]
fn the_saved_runs_of_format_1_open_whole() {
    let tab = with_storage(FORMAT_1);
    assert_eq!(
        tab.titles(),
        ["Zürich & 100%", "Lease reads with a slow clock"]
    );
    let digest = || tab.player.with(|run, _| run.world().digest().to_string());

    tab.open_saved(1);
    assert_eq!(tab.player.scenario_key(), Some("slow-clock"));
    assert_eq!(tab.actions(), ["crash 3", "take-over", "restart 3"]);
    assert_eq!(digest(), "673dca746c71eb54");

    tab.open_saved(0);
    assert!(tab.player.scenario_text().starts_with("# Mine\n"));
    assert_eq!(tab.draft().unwrap(), "servers 7 # a draft\n");
    assert_eq!(tab.player.playhead().time_us, 600_000);
    assert_eq!(tab.player.with(|run, _| run.frontier()), 74);
    assert_eq!(
        (digest().as_str(), tab.player.notice()),
        ("e65489d6f85ab709", None)
    );

    tab.update(Playback::redo);
    assert_eq!(
        tab.actions()[1..],
        ["crash 2", "pause 3", "resume 3", "restart 2"]
    );
    tab.update(|playback| playback.work.tree.take_back());
    assert_eq!(tab.branch_names(), ["original", "Crash: S2", "Pause: S3"]);
    tab.update(|playback| playback.switch_branch(0));
    assert_eq!(tab.actions(), ["write x=\"a b\"", "crash 1"]);
    assert_eq!(tab.player.with(|run, _| run.frontier()), 140);
}

#[test]
fn a_branch_that_format_1_had_evicted_is_back() {
    let tab = with_storage(&FORMAT_1.replace("evicted=0", "evicted=1"));
    tab.open_saved(0);
    assert_eq!(tab.branch_names(), ["original", "Crash: S2", "Pause: S3"]);
}

#[test]
fn the_saved_runs_of_format_3_open_whole() {
    let tab = with_storage(FORMAT_3);
    let runs = tab.player.saved_runs();
    assert_eq!(runs[0].name, "Friday’s talk");
    assert_eq!(runs[1].winning_moves, Some(2));
    assert_eq!(runs[1].challenge, "challenge-two-leaders");

    tab.open_saved(1);
    assert_eq!(tab.actions(), ["isolate 1", "campaign 2"]);
    assert_eq!(tab.player.notice(), None);

    tab.open_saved(0);
    assert_eq!(tab.player.notice(), None);
    let draft = tab.player.draft().unwrap();
    assert_eq!((&*draft.edited, draft.is_from_file), ("servers 7\n", true));
    assert_eq!(tab.actions(), ["crash 1", "restart 1"]);
    assert_eq!(tab.captions(), ["Früh & 100%.", "S1 is down."]);

    tab.update(|playback| playback.switch_branch(1));
    assert_eq!(tab.actions(), ["crash 2"]);
    assert_eq!(tab.captions(), ["Früh & 100%."]);
    tab.update(Playback::undo);
    tab.update(Playback::undo);
    assert!(tab.captions().is_empty());
}

#[test]
fn the_saved_run_of_format_4_opens_whole() {
    let tab = with_storage(FORMAT_4);
    assert_eq!(tab.player.saved_runs()[0].name, "Friday’s talk");
    tab.open_saved(0);
    assert_eq!(tab.player.notice(), None);

    let versions = tab.versions();
    let first = "title \"Zürich & 100%\"\nservers 3\nuntil 5s\n";
    assert!(versions[0].starts_with(first) && versions[0].ends_with(" crash 1\n"));
    assert_eq!(versions[1], versions[0].replace("servers 3", "servers 5"));
    assert_eq!(versions[2], versions[1].replace("5s\n", "5s\nloss 1%\n"));
    assert!(versions.len() == 4 && versions[3].contains("Bern"));

    let names = || [1, 2].map(|server| tab.server_name(server));
    assert_eq!(names(), ["Oslo", "S2"]);
    tab.update(Playback::redo);
    assert_eq!(names(), ["Oslo", "Bern"]);
    for _ in 0..3 {
        tab.update(Playback::undo);
    }
    assert_eq!(tab.player.run_text(), versions[2]);
}
