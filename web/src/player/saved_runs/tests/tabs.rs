//! The list of saved runs, and what several browser tabs do to it.

use super::BrowserTab;
use crate::player::{Loss, Playback};

/// Returns the actions of every saved run, in a fixed order.
fn saved_actions(tab: &BrowserTab) -> Vec<String> {
    let mut all = tab.saved(|tab| tab.actions().join(", "));
    all.sort();
    all
}

#[test]
fn only_a_run_that_the_user_has_changed_is_listed() {
    let tab = BrowserTab::new();
    tab.skip_ms(500);
    tab.player.open_scenario("slow-clock");
    tab.player
        .open_link("v=2&text=servers+4&at=2&do=1+at+0ms+crash+4")
        .unwrap();
    tab.player.save();
    assert!(tab.titles().is_empty());

    tab.player.open_new_cluster(3);
    tab.act("crash 2");
    tab.write_scenario("Mine");
    let tab = tab.restart();
    assert_eq!(tab.titles(), ["Mine", "My cluster"]);
    assert!(
        tab.player.saved_runs()[1]
            .summary
            .starts_with("Crash: S2 at 0.")
    );
    assert!(tab.player.read(Playback::is_fresh));

    // Looking at a run does not move it up, but its playhead is kept.
    tab.open_saved(1);
    tab.player.seek_time(2_000_000);
    let tab = tab.restart();
    assert_eq!(tab.titles(), ["Mine", "My cluster"]);
    tab.open_saved(1);
    assert_eq!(tab.player.playhead().time_us, 2_000_000);
    tab.act("crash 3");
    assert_eq!(tab.titles(), ["My cluster", "Mine"]);
}

#[test]
fn a_link_to_the_same_cluster_starts_an_entry_of_its_own() {
    let other = BrowserTab::new();
    other.act("crash 1");
    let tab = BrowserTab::new();
    tab.act("crash 2");

    tab.player.open_link(&other.history_entry().1).unwrap();
    tab.act("crash 3");
    assert_eq!(saved_actions(&tab), ["crash 1, crash 3", "crash 2"]);
}

#[test]
fn a_run_is_saved_although_it_is_dropped_before_the_next_save() {
    let tab = BrowserTab::new();
    tab.player.open_text("title \"Brief\"").unwrap();
    tab.player.update(Playback::undo);
    tab.act("crash 1");
    assert_eq!(tab.titles(), ["My cluster", "Brief"]);
}

#[test]
fn two_tabs_never_overwrite_each_other() {
    let first = BrowserTab::new();
    first.act("crash 1");
    let second = first.another_tab();
    second.open_saved(0);
    second.skip_ms(100);
    second.player.save();

    first.act("crash 2");
    second.player.save();
    assert_eq!(first.titles().len(), 1, "the second tab has only looked");

    second.act("crash 3");
    first.act("crash 4");
    second.act("crash 5");
    assert_eq!(
        saved_actions(&first),
        ["crash 1, crash 2, crash 4", "crash 1, crash 3, crash 5"]
    );
}

#[test]
fn a_tab_keeps_its_version_when_another_one_undoes_it() {
    let first = BrowserTab::new();
    first.act("crash 1");
    let second = first.another_tab();
    second.open_saved(0);
    second.update(Playback::undo);
    second.act("crash 2");

    let first = first.reload();
    assert_eq!(first.actions(), ["crash 1"]);
    assert_eq!(saved_actions(&first), ["crash 1", "crash 2"]);
}

#[test]
fn a_deletion_can_be_taken_back_and_spares_the_open_run() {
    let tab = BrowserTab::new();
    for title in ["A", "B", "C"] {
        tab.write_scenario(title);
    }
    for run in tab.player.saved_runs().iter() {
        tab.player.delete_saved_run(run.key);
    }
    let tab = tab.reload();
    assert_eq!(tab.titles(), ["C"]);

    assert_eq!(tab.alert(), Some((Loss::Deleted, "A".to_owned())));
    tab.player.keep_alerted_run();
    tab.player.dismiss_alert();
    assert_eq!(tab.player.alert(), None);
    assert_eq!(tab.restart().titles(), ["C", "A"]);
}

#[test]
fn a_run_that_another_tab_shows_is_deleted_until_it_is_kept_or_changed() {
    let shown = BrowserTab::new();
    shown.act("crash 1");
    let other = shown.another_tab();
    let delete = || {
        other.titles();
        other
            .player
            .delete_saved_run(other.player.saved_runs()[0].key);
        shown.skip_ms(100);
        shown.player.save();
        assert!(shown.titles().is_empty());
        assert_eq!(other.alert().unwrap().0, Loss::Deleted);
        assert_eq!(shown.alert().unwrap().0, Loss::Removed);
    };

    delete();
    shown.player.keep_alerted_run();
    other.player.keep_alerted_run();
    assert_eq!(saved_actions(&shown), ["crash 1"]);
    assert_eq!((shown.alert(), other.alert()), (None, None));

    shown.player.save();
    delete();
    shown.act("crash 2");
    assert_eq!(saved_actions(&shown), ["crash 1, crash 2"]);
    assert_eq!(shown.alert(), None);
}

#[test]
fn a_name_changes_only_the_list_and_outlasts_changes_in_any_tab() {
    let first = BrowserTab::new();
    first.write_scenario("Mine");
    first.player.open_new_cluster(3);
    first.act("crash 1");
    let second = first.another_tab();
    let key = second.player.saved_runs()[1].key;
    let name = "100% <b>&name=é, \"x\".";
    second.player.rename_saved_run(key, name).unwrap();
    assert_eq!(second.titles(), ["My cluster", "Mine"]);

    first.update(Playback::undo);
    first.update(Playback::undo);
    first.play_edited("servers 3", "servers 5");
    first.act("crash 2");
    let tab = first.restart();
    let runs = tab.player.saved_runs();
    assert_eq!((runs.len(), runs[0].name.as_str()), (2, name));
    assert_eq!(runs[0].title, "Mine");
}

#[test]
fn a_summary_names_the_first_faults() {
    let summary = |tab: &BrowserTab| tab.player.saved_runs()[0].summary.replace('\u{a0}', " ");
    let tab = BrowserTab::new();
    for command in ["write x=4", "partition 1 2 | rest", "crash 3", "heal"] {
        tab.skip_ms(100);
        tab.act(command);
    }
    tab.player.seek_time(2_000_000);
    tab.act("write x=5");
    let faults = summary(&tab);
    assert!(faults.starts_with("Partition at 0.7"), "{faults}");
    assert!(faults.contains(" · Crash: S3 at 0.8"), "{faults}");
    assert!(faults.ends_with("last: Write x = 5 at 2.000 s"), "{faults}");

    let text = "servers 3\nat 1s write a=1\nat 2s crash leader\n";
    tab.player.open_text(text).unwrap();
    tab.caption("Two\nlines");
    assert_eq!(
        summary(&tab),
        "3 servers · at 2s crash leader · “Two lines”"
    );
}
