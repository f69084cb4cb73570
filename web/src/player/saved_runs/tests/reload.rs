//! A reload changes nothing, and Back loses nothing.

use raftworks_view::app::document::RunDocument;
use raftworks_view::app::state::Tab;

use super::BrowserTab;
use super::operations::COMMANDS;
use crate::player::{Playback, Player};

/// Returns a tab with a write, a crash and a second write, which is rewound to after the first.
fn rewound() -> BrowserTab {
    let tab = BrowserTab::new();
    tab.act("write x=4");
    for command in ["crash leader", "write x=5"] {
        tab.skip_ms(500);
        tab.act(command);
    }
    tab.skip_ms(500);
    tab.player.seek_time(700_000);
    tab
}

#[test]
fn acting_in_the_past_keeps_the_future_after_a_reload_and_in_a_link() {
    let reloaded = rewound().reload();
    let linked = BrowserTab::new();
    linked
        .player
        .open_link(&rewound().history_entry().1)
        .unwrap();

    for tab in [reloaded, linked] {
        assert_eq!(tab.player.playhead().time_us, 700_000);
        let last_number = tab.player.with(|run, _| run.actions()[2].number);
        assert!(tab.player.with(|run, _| run.frontier() > last_number));

        tab.act("crash 3");
        assert_eq!(tab.branch_names(), ["original", "Crash: S3"]);
        tab.update(|playback| playback.switch_branch(0));
        assert_eq!(tab.actions(), ["write x=4", "crash leader", "write x=5"]);
    }
}

#[test]
fn a_replaced_run_keeps_its_branches_and_redo_leads_on() {
    let tab = rewound();
    tab.act("crash 3");
    tab.player.open_new_cluster(3);

    let tab = tab.reload();
    tab.update(Playback::undo);
    assert_eq!(tab.branch_names().len(), 2);

    let tab = tab.reload();
    tab.update(Playback::redo);
    assert_eq!(tab.player.with(|run, _| run.world().hosts().len()), 3);
}

#[test]
fn another_branch_keeps_its_redo_stack_and_a_command_stays_one_step() {
    let tab = rewound();
    tab.act(COMMANDS[6]);
    tab.update(Playback::undo);
    tab.update(|playback| playback.switch_branch(0));

    let tab = tab.reload();
    tab.update(|playback| playback.switch_branch(1));
    assert_eq!(
        tab.player.read(Playback::redo_step).unwrap().label(),
        "Repair"
    );
    tab.update(Playback::redo);
    assert_eq!(tab.actions().len(), 5);

    let tab = tab.reload();
    tab.update(Playback::undo);
    assert_eq!(tab.actions(), ["write x=4"]);
}

#[test]
fn each_run_has_its_own_draft() {
    let tab = BrowserTab::new();
    tab.edit("my scenario");
    tab.player.open_new_cluster(5);
    assert_eq!(tab.draft(), None);
    tab.edit("x");

    let tab = tab.reload();
    tab.update(Playback::undo);
    assert_eq!(tab.draft().unwrap(), "my scenario");
}

#[test]
fn a_draft_in_a_chapter_returns_with_the_chapter_until_it_is_played() {
    let open_chapter = |tab: &BrowserTab| {
        tab.player.switch_tab(Tab::Learn);
        tab.player.open_scenario("leader-election");
    };
    let tab = BrowserTab::new();
    open_chapter(&tab);
    tab.edit("my chapter");

    let tab = tab.restart();
    assert_eq!(tab.draft(), None);
    open_chapter(&tab);
    assert_eq!(tab.draft().unwrap(), "my chapter");

    tab.player.set_draft(None);
    assert!(tab.restart().titles().is_empty());
}

#[test]
fn a_run_beyond_the_limits_of_a_link_survives_a_restart() {
    let tab = BrowserTab::new();
    for number in 0..1_001 {
        let write = format!("write x={number}");
        tab.player
            .act(raftworks_scenario::parse_action(&write).unwrap());
    }
    assert!(tab.player.read(Playback::fragment).is_none());
    let before = tab.player.with(|run, _| run.world().digest());

    let tab = tab.restart();
    tab.open_saved(0);
    assert_eq!(tab.player.with(|run, _| run.world().digest()), before);
    assert_eq!(tab.actions().len(), 1_001);
}

#[test]
fn a_page_that_was_left_does_not_overwrite_the_next_one() {
    let tab = rewound();
    let left = tab.player.clone();
    let tab = tab.reload();
    tab.player.open_new_cluster(3);
    tab.player.save();

    left.seek_time(0);
    left.save();
    let tab = BrowserTab::open(tab.local, tab.session);
    assert_eq!(tab.player.with(|run, _| run.world().hosts().len()), 3);
}

#[test]
fn a_run_is_not_simulated_until_it_is_shown() {
    let tab = rewound();
    let before = tab.player.read(Playback::document).encode();
    tab.player.on_page_hide();

    let player = Player::new();
    player.keep_runs(tab.local.clone(), tab.session.clone(), || 0);
    assert_eq!(player.with(|run, _| run.frontier()), 0);
    assert_eq!(player.read(Playback::document).encode(), before);
}

#[test]
fn canceling_a_replay_keeps_the_later_actions() {
    let tab = rewound();
    tab.player.on_page_hide();
    let player = Player::new();
    player.keep_runs(tab.local.clone(), tab.session.clone(), || 0);
    let tab = BrowserTab { player, ..tab };

    tab.act("crash 3");
    tab.update(|playback| playback.switch_branch(0));
    assert_eq!(tab.actions(), ["write x=4", "crash leader", "write x=5"]);
}

#[test]
fn back_stays_in_its_run_and_keeps_what_came_later() {
    let tab = BrowserTab::new();
    let start = tab.history_entry();
    tab.act("crash 1");
    let crashed = tab.history_entry();
    tab.skip_ms(100);
    tab.act("crash 2");
    let latest = tab.history_entry();
    tab.player.open_new_cluster(5);

    tab.go_to(&crashed);
    assert_eq!(tab.actions(), ["crash 1", "crash 2"]);
    assert!(tab.player.with(|run, _| run.world().hosts()[1].is_up()));
    tab.go_to(&start);
    assert!(tab.player.with(|run, _| run.world().hosts()[0].is_up()));

    // Undone actions, and those that a later action has replaced.
    tab.go_to(&latest);
    tab.update(Playback::undo);
    tab.go_to(&latest);
    assert_eq!(tab.history_entry(), latest);
    assert_eq!(tab.branch_names(), ["original"]);
    tab.update(Playback::undo);
    tab.act("crash 3");
    tab.go_to(&latest);
    assert_eq!(tab.history_entry(), latest);
    assert_eq!(tab.branch_names(), ["original", "Crash: S2"]);

    // A browser that restores its tabs after a crash may have only their history.
    let tab = tab.restart();
    tab.go_to(&latest);
    assert_eq!((tab.branch_names().len(), tab.titles().len()), (2, 1));
}

#[test]
fn back_and_forward_retrace_an_undo() {
    let tab = BrowserTab::new();
    tab.act("crash 1");
    tab.act("crash 2");
    let done = tab.history_entry();
    tab.update(Playback::undo);
    let (undone, screen) = (tab.history_entry(), tab.screen());

    tab.go_to(&done);
    assert_eq!(tab.actions(), ["crash 1", "crash 2"]);
    tab.go_to(&undone);
    assert_eq!(tab.screen(), screen);

    // The user has never undone this action, so Back must not leave it to Redo alone.
    tab.act("crash 3");
    tab.go_to(&undone);
    assert_eq!(tab.actions(), ["crash 1", "crash 3"]);
}

#[test]
fn a_document_that_is_cut_off_is_never_read_as_a_shorter_one() {
    let tab = rewound();
    tab.act(COMMANDS[6]);
    tab.edit("draft");
    let text = tab.player.read(Playback::document).encode().text;

    assert_eq!(RunDocument::decode(&text).unwrap().encode().text, text);
    for length in 0..text.len() {
        assert!(RunDocument::decode(&text[..length]).is_none(), "{length}");
    }
    for (valid, damaged) in [
        ("run=4", "run=1"),
        ("run=4", "run=5"),
        ("parent=0", "parent=1"),
        ("branch=1", "branch=0"),
        ("current=1", "current=2"),
        ("actions=1", "actions=9"),
        ("heal", "hael"),
    ] {
        assert!(text.contains(valid), "{valid}");
        assert!(
            RunDocument::decode(&text.replace(valid, damaged)).is_none(),
            "{damaged}"
        );
    }
}
