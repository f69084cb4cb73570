//! Nothing goes silently when a limit is reached, or the storage fails.

use raftworks_view::app::branches::MAX_BRANCHES;
use raftworks_view::app::branches::list::removal_notice;

use super::BrowserTab;
use crate::platform::Storage;
use crate::player::{Loss, MAX_RUNS};

fn alert(tab: &BrowserTab) -> Option<(Loss, String)> {
    let alert = tab.player.alert()?;
    Some((alert.loss, alert.run.title))
}

fn with_runs(count: usize) -> BrowserTab {
    let tab = BrowserTab::new();
    for number in 0..count {
        tab.write_scenario(&number.to_string());
    }
    tab.restart()
}

#[test]
fn the_oldest_run_is_named_and_can_be_kept() {
    let tab = with_runs(MAX_RUNS);
    assert_eq!(alert(&tab), None);
    tab.write_scenario("New");
    let tab = tab.reload();
    assert_eq!(alert(&tab), Some((Loss::Evicted, "0".to_owned())));

    tab.player.keep_alerted_run();
    assert_eq!(alert(&tab), Some((Loss::Evicted, "1".to_owned())));
    let titles = tab.titles();
    assert_eq!(
        (titles.len(), &titles[..2]),
        (MAX_RUNS, &["0".into(), "New".into()][..])
    );
}

#[test]
fn a_run_that_another_tab_shows_is_not_evicted() {
    let tab = with_runs(MAX_RUNS);
    let other = tab.another_tab();
    other.open_saved(MAX_RUNS - 1);
    tab.write_scenario("New");
    assert_eq!(alert(&tab), Some((Loss::Evicted, "1".to_owned())));
}

#[test]
fn a_page_that_is_closing_evicts_nothing() {
    let tab = with_runs(MAX_RUNS);
    tab.player.open_text("servers 3").unwrap();
    assert_eq!(tab.restart().titles().len(), MAX_RUNS + 1);
}

#[test]
fn runs_take_at_most_two_megabytes() {
    let tab = BrowserTab::new();
    for title in ["A", "B", "C", "D"] {
        tab.write_scenario(title);
        tab.edit(&"x".repeat(300_000));
        assert!(2 * tab.local.chars() <= 2_000_000);
    }
    assert_eq!(tab.titles(), ["D", "C", "B"]);
    assert_eq!(alert(&tab), Some((Loss::Evicted, "A".to_owned())));

    tab.edit(&"x".repeat(1_000_000));
    assert_eq!(tab.titles(), ["D", "C", "B"]);
    assert_eq!(alert(&tab), Some((Loss::NotSaved, "D".to_owned())));
}

#[test]
fn full_storage_costs_no_other_run_and_offers_this_one() {
    let tab = with_runs(2);
    tab.local.quota.set(tab.local.chars());
    tab.act("crash 1");
    tab.act("crash 2");
    assert_eq!(tab.titles(), ["1", "0"]);
    let offered = tab.player.alert().unwrap();
    assert_eq!(offered.loss, Loss::NotSaved);
    assert_eq!(offered.run.document().unwrap().branch.actions.len(), 2);

    let tab = tab.reload();
    assert_eq!(tab.actions(), ["crash 1", "crash 2"]);
    tab.local.quota.set(usize::MAX);
    tab.player.save();
    assert_eq!((tab.titles().len(), alert(&tab)), (3, None));
}

#[test]
fn runs_yield_to_other_work_only_if_that_helps() {
    let tab = with_runs(3);
    tab.local.quota.set(tab.local.chars());
    let write = |chars: usize| {
        let write = || tab.local.set("code", &"x".repeat(chars));
        tab.player.make_room(&write)
    };

    assert!(!write(100_000));
    assert_eq!((tab.titles().len(), alert(&tab)), (3, None));
    assert!(write(100));
    assert_eq!(tab.titles(), ["2", "1"]);
    assert_eq!(alert(&tab), Some((Loss::Yielded, "0".to_owned())));
}

#[test]
fn a_damaged_run_is_reported_and_leaves_the_others() {
    let tab = with_runs(2);
    let damaged = tab.player.saved_runs()[0].clone();
    let key = format!("raftworks-run-{}", damaged.key);
    let text = &damaged.text[..damaged.text.len() - 9];
    tab.local.set(&key, text);

    tab.open_saved(0);
    assert_eq!(alert(&tab), Some((Loss::Damaged, "1".to_owned())));
    assert_eq!(tab.local.get(&key).unwrap(), text);
    tab.open_saved(1);
    assert!(tab.player.scenario_text().contains("\"0\""));
}

#[test]
fn a_damaged_session_costs_only_the_run_concerned() {
    let tab = BrowserTab::new();
    tab.act("crash 1");
    tab.write_scenario("Mine");
    tab.player.on_page_hide();
    let session = tab.session.get("raftworks-session").unwrap();
    tab.session
        .set("raftworks-session", &session.replace("crash", "crsh"));

    let tab = BrowserTab::open(tab.local, tab.session);
    assert!(tab.player.scenario_text().contains("Mine"));
    assert_eq!(alert(&tab).unwrap().0, Loss::Damaged);
    assert_eq!(tab.titles().len(), 2);
}

#[test]
fn the_oldest_branch_is_named_and_can_be_kept() {
    let tab = BrowserTab::new();
    let notice = |tab: &BrowserTab| {
        tab.player
            .read(|playback| removal_notice(&playback.work.tree))
    };
    for _ in 0..MAX_BRANCHES {
        assert_eq!(notice(&tab), None);
        tab.player.update(|playback| playback.step_by(-1));
        tab.act("crash 1");
    }

    let tab = tab.reload();
    assert_eq!(
        notice(&tab).unwrap().replace('\u{a0}', " "),
        "The branch “original” was removed, because a run holds 100 branches."
    );
    tab.update(|playback| playback.work.tree.take_back());
    assert_eq!(tab.branch_names().len(), MAX_BRANCHES);
    assert_eq!(tab.branch_names().last().unwrap(), "original");
}
