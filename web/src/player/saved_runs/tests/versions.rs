//! Every text that was played stays, until the user deletes it.

use super::BrowserTab;
use crate::player::{Loss, Playback};

const TALK: &str = "title \"Talk\"\nservers 3\n";
const LESSON: &str = "at 1s say \"Mine, one.\"\nthen say \"Mine, two.\"\n";

impl BrowserTab {
    /// Types `text` over that in the editor, and presses Play scenario.
    pub(super) fn play(&self, text: &str) {
        self.edit(text);
        self.player.play_draft(text).unwrap();
        self.player.save();
    }

    /// Returns the texts in the editor's list, the oldest first.
    pub(super) fn versions(&self) -> Vec<String> {
        let versions = self.player.earlier_versions().into_iter();
        versions.map(|version| version.text).collect()
    }

    /// Returns the texts and the versions of all saved runs.
    pub(super) fn kept_texts(&self) -> Vec<String> {
        let texts = |tab: &BrowserTab| [tab.versions(), vec![tab.player.run_text()]].concat();
        self.saved(texts).concat()
    }

    fn names(&self) -> Vec<String> {
        self.player.on_other_tab_change(None);
        let runs = self.player.saved_runs();
        runs.iter().map(|run| run.name.clone()).collect()
    }

    fn rename_latest(&self, name: &str) {
        self.player.on_other_tab_change(None);
        let key = self.player.saved_runs()[0].key;
        self.player.rename_saved_run(key, name).unwrap();
    }
}

fn lesson() -> String {
    [TALK, LESSON].concat()
}

/// Returns a tab that has played `TALK`, and then added a lesson to it.
fn talk() -> BrowserTab {
    let tab = BrowserTab::new();
    tab.play(TALK);
    tab.play(&lesson());
    tab
}

#[test]
fn a_second_experiment_keeps_the_first() {
    let default = BrowserTab::new().player.run_text();
    for base in [&default, "servers 3\nuntil 5s\n", TALK] {
        for continues_next_day in [false, true] {
            let first = format!("{base}at 1s crash leader\nat 2s restart down\n");
            let second = format!("{base}at 1s partition 1 2 | rest\nat 4s heal\n");
            let mut tab = BrowserTab::new();
            tab.play(&first);
            tab.rename_latest("Final");
            if continues_next_day {
                tab = tab.restart();
                tab.open_saved(0);
            }
            tab.play(&second);

            let tab = tab.restart();
            assert_eq!(tab.names(), ["Final"]);
            assert_eq!(tab.kept_texts(), [first, second]);
        }
    }
}

#[test]
fn undo_keeps_the_text_that_it_replaces() {
    let endings: [&dyn Fn(&BrowserTab); 4] = [
        &|tab| tab.update(Playback::undo),
        &|tab| {
            tab.update(Playback::undo);
            tab.act("crash 1");
        },
        &|tab| {
            tab.act("write x=1");
            tab.update(Playback::undo);
            tab.update(Playback::undo);
            tab.act("crash 2");
        },
        // No save comes between these steps.
        &|tab| {
            tab.player.play_draft(&(lesson() + "seed 2\n")).unwrap();
            tab.player.update(Playback::undo);
            tab.player.update(Playback::undo);
        },
    ];
    for (index, ending) in endings.iter().enumerate() {
        let tab = talk();
        ending(&tab);
        assert_eq!(tab.player.scenario_text(), TALK, "ending {index}");

        let tab = tab.restart();
        assert_eq!(tab.titles(), ["Talk"], "ending {index}");
        assert!(tab.kept_texts().contains(&lesson()), "ending {index}");
    }
}

#[test]
fn a_text_is_kept_once_and_with_its_actions() {
    let tab = BrowserTab::new();
    tab.play(TALK);
    tab.act("crash 1");
    tab.caption("Down.");
    let first = tab.player.run_text();
    tab.play_edited("servers 3", "servers 5");
    let second = tab.player.run_text();

    for _ in 0..3 {
        tab.update(Playback::undo);
        assert_eq!(tab.versions(), std::slice::from_ref(&second));
        tab.update(Playback::redo);
        assert_eq!(tab.versions(), std::slice::from_ref(&first));
    }
    assert!(first.contains("crash 1") && first.contains("Down."));
}

#[test]
fn a_copy_by_a_second_tab_has_the_name_and_the_versions() {
    let first = talk();
    first.rename_latest("Monday");
    let second = first.another_tab();
    second.open_saved(0);

    first.play_edited("one", "first");
    second.play_edited("two", "second");
    assert_eq!(first.names(), ["Monday", "Monday"]);
    for versions in first.saved(BrowserTab::versions) {
        assert_eq!(versions, [TALK.to_owned(), lesson()]);
    }
}

#[test]
fn no_save_drops_a_version_or_revives_one() {
    let first = talk();
    let second = first.another_tab();
    second.open_saved(0);

    // The run is as the second tab knows it again, but has another version.
    first.play_edited("one", "first");
    first.update(Playback::undo);
    second.skip_ms(100);
    second.player.save();
    let reopened = first.another_tab();
    reopened.player.open_text(&lesson()).unwrap();
    assert_eq!(reopened.versions().len(), 2);
    assert_eq!(first.titles(), ["Talk"]);

    reopened.player.delete_earlier_versions().unwrap();
    let first = first.reload();
    second.act("crash 1");
    first.act("crash 2");
    let texts = first.kept_texts();
    assert!(texts.iter().all(|text| text.starts_with(&lesson())));
}

#[test]
fn deleting_the_versions_can_be_taken_back_and_spares_the_text_on_screen() {
    let tab = talk();
    let entry = tab.history_entry();
    tab.play_edited("one", "first");
    let latest = tab.player.run_text();
    tab.go_to(&entry);

    let deleted = tab.player.delete_earlier_versions().unwrap();
    assert_eq!(tab.kept_texts(), [lesson(), latest]);
    tab.player.restore_versions(&deleted).unwrap();
    assert_eq!(tab.versions(), [TALK]);
}

#[test]
fn keep_it_restores_the_name_and_the_versions_in_either_tab() {
    for keeps_in_shown in [true, false] {
        let shown = talk();
        shown.rename_latest("Friday");
        let other = shown.another_tab();
        let key = other.player.saved_runs()[0].key;
        other.player.delete_saved_run(key);
        shown.player.save();
        let alert = shown.player.alert().unwrap();
        assert_eq!(
            (alert.loss, &*alert.run.header.name),
            (Loss::Removed, "Friday")
        );

        let keeper = if keeps_in_shown { &shown } else { &other };
        keeper.player.keep_alerted_run();
        assert_eq!(other.names(), ["Friday"]);
        assert_eq!(other.kept_texts(), [TALK.to_owned(), lesson()]);
    }
}

#[test]
fn a_change_brings_a_deleted_run_back_with_its_name_but_without_its_versions() {
    for reloads in [false, true] {
        let mut shown = talk();
        shown.rename_latest("Friday");
        let other = shown.another_tab();
        let key = other.player.saved_runs()[0].key;
        other.player.delete_saved_run(key);
        if reloads {
            shown = shown.reload();
        }

        shown.act("crash 1");
        assert_eq!(shown.names(), ["Friday"]);
        assert_eq!(shown.kept_texts(), [shown.player.run_text()]);
    }
}

#[test]
fn a_new_run_leaves_the_current_one_as_it_is() {
    for text in [lesson(), lesson() + "seed 2\n"] {
        let tab = talk();
        tab.rename_latest("Final");
        assert!(tab.player.is_new_version(&text));
        tab.player.play_draft_as_new_run(&text).unwrap();
        tab.play_edited("one", "first");

        assert_eq!(tab.names(), ["", "Final"]);
        assert_eq!(tab.saved(|tab| tab.player.run_text())[1], lesson());
    }
}

#[test]
fn versions_wait_for_room_across_a_reload() {
    let tab = talk();
    tab.local.quota.set(tab.local.chars());
    let texts: Vec<String> = (1..=20)
        .map(|seed| format!("{}seed {seed}\n", lesson()))
        .collect();
    for text in &texts {
        tab.play(text);
    }
    assert!(matches!(tab.alert(), Some((Loss::NotSaved(_), _))));
    assert_eq!(tab.kept_texts(), [TALK.to_owned(), lesson()]);

    let tab = tab.reload();
    tab.local.quota.set(usize::MAX);
    tab.player.save();
    assert_eq!(tab.alert(), None);
    assert_eq!(tab.kept_texts()[2..], texts);
}

#[test]
fn a_hundred_revisions_of_a_hundred_lines_take_under_50_kb() {
    let line = |index: u64, word: &str| {
        format!("at {index}s say \"Step {index} of the talk is {word} the leader’s log.\"\n")
    };
    let mut lines: Vec<String> = (1..=100).map(|index| line(index, "about")).collect();
    let mut texts = vec![lines.concat()];
    let tab = BrowserTab::new();
    tab.play(&texts[0]);

    for revision in 0..100 {
        let index = revision * 37 % 100;
        lines[index] = line(index as u64 + 1, "now on");
        texts.push(lines.concat());
        tab.player.play_draft(&lines.concat()).unwrap();
        tab.player.save();
    }

    let tab = tab.restart();
    assert!(tab.kept_texts() == texts);
    let bytes = tab.player.saved_runs()[0].bytes();
    assert!(bytes < 50_000, "{bytes}");
}
