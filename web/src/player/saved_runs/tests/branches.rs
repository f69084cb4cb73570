//! The number of branches, and the simulations that branches and replaced runs hold.

use raftworks_view::app::branches::MAX_BRANCHES;

use super::BrowserTab;
use crate::player::Playback;

#[test]
fn the_101st_branch_continues_in_a_new_entry() {
    let tab = BrowserTab::new();
    for _ in 0..MAX_BRANCHES {
        assert!(tab.titles().len() <= 1);
        tab.player.update(|playback| playback.step_by(-1));
        tab.act("crash 1");
    }
    let notice = tab.player.notice().unwrap().replace('\u{a0}', " ");
    assert!(notice.starts_with("A run holds 100 branches"), "{notice}");
    assert_eq!(tab.actions(), ["crash 1"]);
    assert_eq!(tab.saved(|tab| tab.branch_names().len()), [1, MAX_BRANCHES]);

    let tab = tab.reload();
    tab.update(Playback::undo);
    tab.update(Playback::undo);
    assert_eq!(tab.branch_names().len(), MAX_BRANCHES);
}

#[test]
fn after_a_reload_a_branch_takes_its_past_from_the_current_one() {
    let tab = BrowserTab::new();
    tab.act("load on");
    let mut digests = Vec::new();
    let digest = |tab: &BrowserTab| tab.player.with(|run, _| run.world().digest());
    for server in 1..=3 {
        tab.player.seek_time(20_200_000);
        digests.push(digest(&tab));
        tab.player.seek_time(20_000_000 - server * 10_000);
        tab.act(&format!("crash {server}"));
    }
    tab.player.seek_time(20_200_000);
    assert!(tab.player.with(|run, _| run.frontier()) > 15_000);

    let tab = tab.reload();
    for (id, expected) in (0..).zip(digests) {
        tab.player.update(|playback| playback.switch_branch(id));
        assert!(!tab.player.read(Playback::is_restoring), "branch {id}");
        assert_eq!(digest(&tab), expected);
    }
}

#[test]
fn a_long_run_behind_undo_holds_no_simulation_and_returns_whole() {
    let tab = BrowserTab::new();
    tab.act("load on");
    tab.player.seek_time(40_000_000);
    tab.player.seek_time(39_000_000);
    tab.act("crash 1");
    let before = tab.screen();

    tab.player.open_new_cluster(3);
    tab.player.read(|playback| {
        let document = &playback.replaced.earlier[0].run.document;
        let other = document.work.tree.all()[0].stored.as_ref().unwrap();
        assert!(document.branch.run.is_none() && other.run.is_none());
    });
    tab.update(Playback::undo);
    let cluster = |screen: &str| screen.lines().take(2).collect::<String>();
    assert_eq!(cluster(&tab.screen()), cluster(&before));
}
