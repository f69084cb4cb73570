//! The saved runs of format 1 open whole.

use std::collections::BTreeMap;

use super::{BrowserTab, Memory};
use crate::player::Playback;

const STORAGE: &str = include_str!("../../../../../fixtures/saved-run-1/local-storage.json");

#[test]
fn the_saved_runs_of_format_1_open_whole() {
    let local = Memory::new();
    let items: BTreeMap<String, String> = serde_json::from_str(STORAGE).unwrap();
    local.items.replace(items);
    let tab = BrowserTab::open(local, Memory::new());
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
