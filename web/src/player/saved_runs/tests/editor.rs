//! One piece of work is one entry, however often the editor plays it.

use super::BrowserTab;
use crate::player::Playback;

const TEXT: &str = "title \"Homework\"\nservers 3\nat 500ms crash leader\n";

fn homework() -> BrowserTab {
    let tab = BrowserTab::new();
    tab.player.open_text(TEXT).unwrap();
    tab.player.save();
    tab
}

fn saved_texts(tab: &BrowserTab) -> Vec<String> {
    tab.saved(|tab| tab.player.run_text())
}

#[test]
fn the_editor_edits_in_place_and_undo_returns_to_the_earlier_version() {
    let mut tab = homework();
    for ms in 500..525 {
        tab.play_edited(&format!("{ms}ms"), &format!("{}ms", ms + 1));
    }
    assert_eq!(saved_texts(&tab), [TEXT.replace("500", "525")]);

    for (step, ms) in [
        (Playback::undo as fn(&mut Playback), "524"),
        (Playback::undo, "523"),
        (Playback::redo, "524"),
    ] {
        tab = tab.reload();
        tab.update(step);
        assert_eq!(tab.player.scenario_text(), TEXT.replace("500", ms));
        assert_eq!(saved_texts(&tab), [TEXT.replace("500", ms)]);
    }

    let tab = tab.restart();
    tab.open_saved(0);
    tab.play_edited("servers 3", "servers 5");
    assert_eq!((tab.titles().len(), tab.alert()), (1, None));
}

#[test]
fn actions_and_captions_that_the_text_keeps_stay_in_the_entry() {
    let tab = BrowserTab::new();
    tab.act("crash 1");
    tab.caption("Down.");
    tab.play_edited("servers 5", "servers 7");
    tab.play_edited("seed 3", "seed 4");
    let [text] = &saved_texts(&tab)[..] else {
        panic!("{:?}", tab.titles());
    };
    for line in ["servers 7", "seed 4", "crash 1", "Down."] {
        assert!(text.contains(line), "{line}");
    }
}

#[test]
fn other_work_starts_another_entry() {
    let changes: [&dyn Fn(&BrowserTab); 5] = [
        &|tab| tab.play_edited("Homework", "Exam"),
        &|tab| tab.play_edited("servers 3\nat 500ms crash leader", "servers 5"),
        &|tab| {
            tab.act("crash 2");
            tab.play_edited("crash 2", "crash 3");
        },
        &|tab| {
            tab.caption("Mine.");
            tab.play_edited("Mine.", "Yours.");
        },
        &|tab| {
            tab.skip_ms(400);
            tab.player.seek_time(0);
            tab.act("crash 2");
            tab.play_edited("500ms", "600ms");
        },
    ];
    for (index, change) in changes.iter().enumerate() {
        let tab = homework();
        change(&tab);
        let texts = saved_texts(&tab);
        assert_eq!(texts.len(), 2, "change {index}");
        assert!(texts[1].starts_with(TEXT), "change {index}");
    }
}

#[test]
fn the_same_file_is_one_entry_until_the_user_has_changed_it() {
    let tab = homework().restart();
    for _ in 0..3 {
        tab.player.open_text(TEXT).unwrap();
        tab.skip_ms(700);
        tab.player.save();
    }
    assert_eq!(tab.titles(), ["Homework"]);

    tab.act("crash 2");
    tab.player.open_text(TEXT).unwrap();
    tab.player.save();
    assert_eq!(tab.saved(|tab| tab.actions().len()), [0, 1]);
}

#[test]
fn an_earlier_version_never_overwrites_what_came_after_the_edit() {
    for uses_back in [true, false] {
        let tab = homework();
        let entry = tab.history_entry();
        tab.play_edited("servers 3", "servers 5");
        tab.skip_ms(700);
        tab.act("crash 2");
        let later = tab.player.run_text();

        if uses_back {
            tab.go_to(&entry);
        } else {
            tab.player.seek_time(0);
            tab.update(Playback::undo);
        }
        assert_eq!(tab.player.scenario_text(), TEXT);
        let tab = tab.reload();
        assert_eq!(saved_texts(&tab), std::slice::from_ref(&later));

        tab.act("crash 1");
        assert_eq!(saved_texts(&tab), [tab.player.run_text(), later]);
    }
}

#[test]
fn undo_of_an_edit_leaves_other_runs_alone() {
    let tab = homework();
    tab.play_edited("servers 3", "servers 5");
    tab.write_scenario("Other");
    // The edited version leaves the undo stack, so that the earlier one lies below the other run.
    tab.open_saved(1);
    tab.update(Playback::undo);
    tab.update(Playback::undo);

    assert_eq!(tab.player.scenario_text(), TEXT);
    assert_eq!(tab.titles(), ["Other", "Homework"]);
}

#[test]
fn an_edit_does_not_overwrite_the_change_of_another_tab() {
    let first = homework();
    let second = first.another_tab();
    second.open_saved(0);
    second.act("crash 2");

    first.play_edited("servers 3", "servers 5");
    let texts = saved_texts(&first);
    assert_eq!(texts.len(), 2);
    assert!(texts.contains(&first.player.run_text()) && texts.contains(&second.player.run_text()));
}

#[test]
fn other_work_leaves_the_draft_of_an_earlier_visit_alone() {
    let draft = "title \"Unfinished\"\nservers 3\nat 1s\n";
    let finished = draft.replace("at 1s", "at 1s heal");
    let renamed = finished.replace("Unfinished", "Other");
    for (text, is_other) in [(&*finished, false), (&renamed, true), ("seed 9", true)] {
        let tab = BrowserTab::new();
        tab.edit(draft);
        let tab = tab.restart();
        assert_eq!(tab.draft().unwrap(), draft);

        tab.edit(text);
        tab.player.play_draft(text).unwrap();
        let saved = tab
            .restart()
            .saved(|tab| tab.draft().unwrap_or(tab.player.run_text()));
        assert_eq!(saved, [text, draft][..=usize::from(is_other)]);
    }
}
