//! A challenge keeps its latest attempt and its best win.

use super::BrowserTab;
use crate::player::Playback;

const CHALLENGE: &str = "challenge-two-leaders";
const WIN: [&str; 2] = ["isolate 1", "campaign 2"];
const LONG_WIN: [&str; 3] = ["crash 5", "isolate 1", "campaign 2"];

fn attempt(tab: &BrowserTab, moves: &[&str]) {
    tab.player.open_scenario(CHALLENGE);
    for command in moves {
        tab.act(command);
    }
    tab.skip_ms(100);
    tab.player.save();
}

/// Returns the number of actions of each saved run, and its winning moves.
fn attempts(tab: &BrowserTab) -> Vec<(usize, Option<u32>)> {
    let counts = tab.saved(|tab| tab.actions().len());
    tab.titles();
    let runs = tab.player.saved_runs();
    let wins = runs.iter().map(|run| run.winning_moves);
    counts.into_iter().zip(wins).collect()
}

#[test]
fn retries_leave_the_latest_attempt_the_best_win_and_all_other_runs() {
    let tab = BrowserTab::new();
    tab.write_scenario("Lecture");
    attempt(&tab, &LONG_WIN);
    for _ in 0..22 {
        tab.player.restart(None);
        tab.act("campaign 2");
    }
    assert_eq!(attempts(&tab), [(1, None), (3, Some(3)), (0, None)]);

    let tab = tab.restart();
    attempt(&tab, &WIN);
    assert_eq!(attempts(&tab), [(2, Some(2)), (0, None)]);
    attempt(&tab, &LONG_WIN);
    assert_eq!(attempts(&tab), [(3, Some(3)), (2, Some(2)), (0, None)]);

    tab.player.open_scenario("challenge-split-vote");
    tab.act("campaign 2");
    assert_eq!((tab.titles().len(), tab.alert()), (4, None));
}

#[test]
fn a_win_stays_when_its_moves_are_undone_or_its_text_is_edited() {
    let tab = BrowserTab::new();
    attempt(&tab, &WIN);
    tab.update(Playback::undo);
    assert_eq!(attempts(&tab), [(1, None), (2, Some(2))]);

    tab.open_saved(1);
    tab.play_edited("title", "# Mine\ntitle");
    assert_eq!(attempts(&tab).len(), 2);
    assert_eq!(attempts(&tab)[1], (2, Some(2)));
}

#[test]
fn a_link_replaces_neither() {
    let other = BrowserTab::new();
    attempt(&other, &WIN[..1]);
    let tab = BrowserTab::new();
    attempt(&tab, &LONG_WIN);
    attempt(&tab, &["campaign 2"]);
    let own = attempts(&tab);

    tab.player.open_link(&other.history_entry().1).unwrap();
    tab.player.save();
    assert_eq!(attempts(&tab), own);
    tab.act(WIN[1]);
    tab.skip_ms(100);
    tab.player.save();
    assert_eq!(attempts(&tab)[1..], own);
}

#[test]
fn a_renamed_or_captioned_attempt_is_an_ordinary_run() {
    let tab = BrowserTab::new();
    attempt(&tab, &["campaign 2"]);
    let key = tab.player.saved_runs()[0].key;
    tab.player.rename_saved_run(key, "For class").unwrap();
    tab.act("campaign 3");

    attempt(&tab, &["campaign 3"]);
    tab.caption("Look.");
    attempt(&tab, &WIN);
    assert_eq!(attempts(&tab), [(2, Some(2)), (1, None), (2, None)]);
}
