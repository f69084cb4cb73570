//! The stored runs stay when a limit is reached or the storage fails, and the user is told.

use super::BrowserTab;
use crate::platform::Storage;
use crate::player::{Loss, NoRoom, Playback};

fn with_runs(count: usize) -> BrowserTab {
    let tab = BrowserTab::new();
    for number in 0..count {
        tab.write_scenario(&number.to_string());
    }
    tab.restart()
}

#[test]
fn there_is_no_limit_on_the_number_of_runs_and_a_save_reads_no_other() {
    let tab = with_runs(300);
    assert_eq!((tab.titles().len(), tab.alert()), (300, None));

    tab.local.reads.set(0);
    tab.act("crash 1");
    assert!(tab.local.reads.get() < 5, "{}", tab.local.reads.get());
    assert_eq!(tab.titles().len(), 301);
}

#[test]
fn at_two_megabytes_saving_waits_until_the_user_makes_room() {
    let tab = BrowserTab::new();
    for title in ["A", "B", "C", "D"] {
        tab.write_scenario(title);
        tab.edit(&"x".repeat(300_000));
        assert!(2 * tab.local.chars() <= 2_000_000);
    }
    let draft_sizes = |tab: &BrowserTab| tab.saved(|tab| tab.draft().map(|draft| draft.len()));
    let whole = Some(300_000);
    assert_eq!(draft_sizes(&tab), [None, whole, whole, whole]);
    let not_saved = (Loss::NotSaved(NoRoom::Limit), "D".to_owned());
    assert_eq!(tab.alert(), Some(not_saved));

    tab.player.dismiss_alert();
    tab.act("crash 1");
    assert_eq!((tab.alert(), tab.player.unsaved_runs().len()), (None, 1));

    tab.player.delete_saved_run(tab.player.saved_runs()[3].key);
    assert_eq!(tab.titles(), ["D", "C", "B"]);
    assert_eq!(draft_sizes(&tab), [whole; 3]);
    assert!(tab.player.unsaved_runs().is_empty());

    // The deleted run does not push another out either.
    tab.player.keep_alerted_run();
    assert_eq!(tab.titles(), ["D", "C", "B"]);
    assert_eq!(tab.alert().unwrap().0, Loss::NotSaved(NoRoom::Limit));
}

#[test]
fn all_work_that_found_no_room_is_saved_later_and_once() {
    let tab = with_runs(1);
    tab.local.quota.set(tab.local.chars());
    for number in 1..=25 {
        tab.write_scenario(&number.to_string());
        tab.play_edited("servers 3", "servers 5");
        tab.player.dismiss_alert();
    }
    tab.update(Playback::undo);

    let tab = tab.reload();
    assert_eq!(tab.player.unsaved_runs().len(), 25);
    tab.local.quota.set(usize::MAX);
    tab.player.save();
    assert_eq!((tab.titles().len(), tab.alert()), (26, None));
    let texts = tab.saved(|tab| tab.player.scenario_text());
    let edited = texts.iter().filter(|text| text.contains("servers 5"));
    assert_eq!(edited.count(), 24);
}

#[test]
fn full_storage_costs_no_other_run_and_offers_this_one() {
    let tab = with_runs(2);
    tab.local.quota.set(tab.local.chars());
    tab.act("crash 1");
    tab.act("crash 2");
    assert_eq!(tab.titles(), ["1", "0"]);
    let offered = tab.player.alert().unwrap();
    assert_eq!(offered.loss, Loss::NotSaved(NoRoom::Browser));
    assert_eq!(offered.run.document().unwrap().branch.actions.len(), 2);

    let tab = tab.reload();
    assert_eq!(tab.actions(), ["crash 1", "crash 2"]);
    tab.local.quota.set(usize::MAX);
    tab.player.save();
    assert_eq!((tab.titles().len(), tab.alert()), (3, None));
}

#[test]
fn a_damaged_run_is_reported_and_leaves_the_others() {
    let tab = with_runs(2);
    let key = format!("raftworks-run-{}", tab.player.saved_runs()[0].key);
    let whole = tab.local.get(&key).unwrap();
    let text = &whole[..whole.len() - 9];
    tab.local.set(&key, text);

    tab.open_saved(0);
    assert_eq!(tab.alert(), Some((Loss::Damaged, "1".to_owned())));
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
    assert_eq!(tab.alert().unwrap().0, Loss::Damaged);
    assert_eq!(tab.titles().len(), 2);
}

#[test]
fn a_played_draft_stays_stored_until_its_run_is() {
    let text = "title \"Other\"\nservers 7\n";
    for has_own_text in [true, false] {
        for has_room in [true, false] {
            let tab = BrowserTab::new();
            if has_own_text {
                tab.write_scenario("First");
            }
            tab.edit(text);
            let summary = &tab.player.saved_runs()[0].summary;
            assert!(summary.ends_with("draft of “Other”"), "{summary}");
            if !has_room {
                tab.local.quota.set(tab.local.chars());
            }
            tab.player.play_draft(text).unwrap();

            let saved = tab
                .restart()
                .saved(|tab| tab.draft().unwrap_or(tab.player.run_text()));
            let copies = saved.iter().filter(|saved| *saved == text).count();
            assert_eq!((copies, saved[0].as_str()), (1, text), "{saved:?}");
        }
    }
}
