//! Tests of the store, in a browser that is only its local storage.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;

use proptest::prelude::*;

use super::*;

/// The storage of one browser. A full one refuses to grow.
#[derive(Default)]
struct Browser {
    values: RefCell<BTreeMap<String, String>>,
    is_full: Cell<bool>,
}

impl Storage for &Browser {
    fn get(&self, key: &str) -> Option<String> {
        self.values.borrow().get(key).cloned()
    }

    fn set(&self, key: &str, value: &str) -> bool {
        let fits = self.get(key).is_some_and(|old| old.len() >= value.len());
        if self.is_full.get() && !fits {
            return false;
        }
        self.values.borrow_mut().insert(key.into(), value.into());
        true
    }
}

impl Browser {
    fn open_tab(&self) -> Store<&Browser> {
        Store::open(self, || 1.0)
    }
}

/// Returns a file that has no line in common with that of another name.
fn code(name: &str) -> String {
    let lines: Vec<_> = (0..20)
        .map(|number| format!("let {name}{number};"))
        .collect();
    lines.join("\n")
}

fn backups(store: &Store<&Browser>) -> Vec<String> {
    store
        .backups()
        .map(|backup| backup.source.clone())
        .collect()
}

fn trial(stage: Stage) -> Trial {
    Trial::all(stage, 1..2).last().unwrap()
}

#[test]
fn the_file_and_the_progress_survive_a_reload() {
    let browser = Browser::default();
    let mut tab = browser.open_tab();
    assert!(browser.values.borrow().is_empty());

    tab.record_pass(Stage::Election);
    tab.select_stage(Stage::Commit);
    tab.record_failure(trial(Stage::Commit));
    tab.edit("mine");

    let tab = browser.open_tab();
    assert_eq!((&*tab.source(), tab.stage()), ("mine", Stage::Commit));
    assert!(tab.has_passed(Stage::Election) && !tab.has_passed(Stage::Commit));
    assert_eq!(tab.last_failure(), Some(&trial(Stage::Commit)));
}

#[test]
fn a_pass_clears_only_the_failure_of_its_stage() {
    let browser = Browser::default();
    let mut tab = browser.open_tab();
    tab.record_failure(trial(Stage::Commit));
    tab.record_pass(Stage::Election);
    assert!(browser.open_tab().last_failure().is_some());
    tab.record_pass(Stage::Commit);
    assert!(browser.open_tab().last_failure().is_none());
}

#[test]
fn selecting_a_stage_replaces_only_a_starting_file() {
    let browser = Browser::default();
    let mut tab = browser.open_tab();
    tab.select_stage(Stage::Repair);
    assert_eq!(&*tab.source(), Stage::Repair.starting_file());

    tab.edit(Stage::Repair.starting_file());
    tab.select_stage(Stage::Heartbeats);
    assert_eq!(&*tab.source(), Stage::Heartbeats.starting_file());

    tab.edit(&code("a"));
    tab.select_stage(Stage::Reads);
    let source = browser.open_tab().source();
    assert!(source.starts_with(&code("a")) && source.contains("onClientRead"));
}

#[test]
fn returning_to_a_stage_restores_the_file_as_it_was() {
    let own = format!("{}// mine", Stage::Replication.solution());
    for (other, is_full) in Stage::ALL
        .into_iter()
        .flat_map(|it| [(it, false), (it, true)])
    {
        let browser = Browser::default();
        let mut tab = browser.open_tab();
        tab.select_stage(Stage::Replication);
        tab.edit(&own);
        browser.is_full.set(is_full);

        tab.select_stage(Stage::Reads);
        assert!(tab.source().contains("function onClientRead("));
        tab.select_stage(other);
        if !is_full {
            tab = browser.open_tab();
        }
        tab.select_stage(Stage::Replication);
        assert_eq!(*tab.source(), own, "by way of stage {other}");
        assert_eq!(*browser.open_tab().source(), own);
    }
}

#[test]
fn a_look_at_a_later_stage_leaves_nothing_in_the_next_one() {
    let browser = Browser::default();
    let mut tab = browser.open_tab();
    let own = format!("{}// mine", Stage::Election.solution());
    tab.edit(&own);
    tab.select_stage(Stage::Reads);
    tab.select_stage(Stage::Heartbeats);

    let source = tab.source();
    assert!(source.contains("in stage 2.") && source.contains("function onAppendEntries("));
    assert!(!source.contains("in stage 8.") && !source.contains("onClientRead"));
}

#[test]
fn an_edit_in_a_later_stage_survives_the_way_back() {
    let browser = Browser::default();
    let mut tab = browser.open_tab();
    tab.edit(&code("a"));
    tab.select_stage(Stage::Reads);
    let edited = format!("{}// later", tab.source());
    tab.edit(&edited);
    tab.select_stage(Stage::Election);
    assert_eq!(*browser.open_tab().source(), edited);
}

#[test]
fn an_opened_file_always_leaves_a_backup_and_a_notice() {
    let older = Stage::Repair.starting_file();
    let one_line_more = format!("{older}// newer");
    for newer in [&one_line_more, Stage::Reads.starting_file()] {
        let browser = Browser::default();
        let mut tab = browser.open_tab();
        tab.edit(newer);
        assert!(!tab.open_file("raft.js", newer));
        assert_eq!((tab.displaced(), tab.backups().count()), (None, 0));

        assert!(tab.open_file("raft.js", older));
        assert!(matches!(
            tab.displaced(),
            Some(Displaced::Opened(name, backup)) if name == "raft.js" && backup.source == newer
        ));
        let reloaded = browser.open_tab();
        assert_eq!(&*reloaded.source(), older);
        assert_eq!(backups(&reloaded), [newer]);
    }
}

#[test]
fn every_replaced_version_survives_a_reload() {
    let browser = Browser::default();
    let mut tab = browser.open_tab();
    for name in ["a", "b", "a"] {
        tab.edit(&code(name));
        tab.replace(Stage::Election.starting_file(), Stage::Election);
        let displaced = tab.displaced();
        assert!(
            matches!(displaced, Some(Displaced::Replaced(backup)) if backup.source == code(name))
        );
    }
    assert_eq!(backups(&browser.open_tab()), [code("b"), code("a")]);
}

#[test]
fn the_newest_backup_is_the_code_that_was_just_replaced() {
    let replacements: [fn(&mut Store<&Browser>); 4] = [
        |tab| tab.replace("shared", Stage::Commit),
        |tab| _ = tab.open_file("raft.js", "opened"),
        |tab| tab.paste("pasted"),
        |tab| tab.edit("x"),
    ];
    for replace in replacements {
        for is_full in [false, true] {
            let browser = Browser::default();
            let mut tab = browser.open_tab();
            tab.edit(&code("newer"));
            tab.open_file("raft.js", &code("older"));
            let newer = tab.backups().next_back().unwrap().clone();
            tab.restore(&newer);

            browser.is_full.set(is_full);
            replace(&mut tab);
            let expected = [code("older"), code("newer")];
            assert_eq!(backups(&tab), expected);
            assert_eq!(backups(&browser.open_tab()), expected);
        }
    }
}

#[test]
fn code_from_another_browser_gets_no_todo_for_the_stages_that_it_solves() {
    let imports: [fn(&mut Store<&Browser>, &str); 3] = [
        |tab, source| _ = tab.open_file("raft.js", source),
        |tab, source| tab.paste(source),
        |tab, source| {
            tab.open_file("raft.js", source);
            tab.replace("other", Stage::Election);
            let opened = tab.backups().next_back().unwrap().clone();
            tab.restore(&opened);
        },
    ];
    for import in imports {
        for solved in Stage::ALL {
            let browser = Browser::default();
            import(&mut browser.open_tab(), solved.solution());

            let mut tab = browser.open_tab();
            let edited = format!("{}// mine", solved.solution());
            tab.edit(&edited);
            for stage in Stage::ALL.into_iter().filter(|&stage| stage <= solved) {
                tab.select_stage(stage);
                assert_eq!(*tab.source(), edited, "stage {stage} of {solved}");
                tab.record_pass(stage);
            }
        }
    }
}

#[test]
fn an_opened_file_gets_todos_once_it_lacks_a_handler_or_has_failed() {
    let browser = Browser::default();
    let mut tab = browser.open_tab();
    tab.open_file("raft.js", Stage::Heartbeats.solution());
    tab.select_stage(Stage::Replication);
    assert!(tab.source().contains("in stage 3."));

    tab.record_failure(trial(Stage::Replication));
    tab.edit(Stage::Replication.solution());
    tab.select_stage(Stage::Commit);
    assert!(tab.source().contains("in stage 4."));
}

#[test]
fn only_an_edit_that_discards_most_lines_causes_a_backup() {
    let browser = Browser::default();
    let mut tab = browser.open_tab();
    tab.edit(&code("a"));
    tab.edit(&code("a").replace("let", "  let"));
    tab.edit(&format!("first\n{}\nlast", code("a")));
    tab.edit(&code("a"));
    assert!(backups(&tab).is_empty());

    tab.edit("x");
    tab.edit("xy");
    assert_eq!(backups(&browser.open_tab()), [code("a")]);
}

#[test]
fn tabs_follow_each_other() {
    let browser = Browser::default();
    let mut first = browser.open_tab();
    let mut second = browser.open_tab();

    first.select_stage(Stage::Commit);
    first.edit("one");
    first.record_pass(Stage::Election);
    second.record_pass(Stage::Heartbeats);
    second.edit("one two");
    first.refresh();

    for tab in [first, second] {
        assert_eq!((&*tab.source(), tab.stage()), ("one two", Stage::Commit));
        assert!(tab.has_passed(Stage::Election) && tab.has_passed(Stage::Heartbeats));
        assert_eq!((tab.displaced(), tab.backups().count()), (None, 0));
    }
}

#[test]
fn a_stale_tab_does_not_overwrite_newer_work() {
    let browser = Browser::default();
    let mut current = browser.open_tab();
    let mut stale = browser.open_tab();

    current.edit("newer");
    stale.edit("older");
    assert_eq!(&*stale.source(), "newer");
    assert!(matches!(stale.displaced(), Some(Displaced::Conflict(_))));

    let reloaded = browser.open_tab();
    assert_eq!(&*reloaded.source(), "newer");
    assert_eq!(backups(&reloaded), ["older"]);
}

#[test]
fn a_full_storage_is_reported_until_a_write_succeeds() {
    let browser = Browser::default();
    let mut tab = browser.open_tab();
    browser.is_full.set(true);
    tab.edit("mine");
    assert!(!tab.is_saved());
    assert_eq!(&*tab.source(), "mine");

    browser.is_full.set(false);
    tab.refresh();
    assert!(tab.is_saved());
    assert_eq!(&*browser.open_tab().source(), "mine");
}

#[test]
fn the_stored_file_stays_until_its_backup_is_written() {
    let browser = Browser::default();
    let mut tab = browser.open_tab();
    tab.edit(&code("a"));
    browser.is_full.set(true);
    tab.replace("short", Stage::Election);
    assert!(!tab.is_saved());
    assert_eq!(backups(&tab), [code("a")]);
    assert_eq!(*browser.open_tab().source(), code("a"));
}

#[test]
fn a_full_storage_stays_as_it_is_and_gets_everything_once_there_is_room() {
    let browser = Browser::default();
    let mut tab = browser.open_tab();
    tab.replace(&code("a"), Stage::Heartbeats);
    tab.replace(&code("b"), Stage::Heartbeats);
    let stored = browser.values.borrow().clone();

    browser.is_full.set(true);
    tab.replace("shared", Stage::Commit);
    tab.edit(&code("c"));
    tab.open_file("raft.js", "opened");
    tab.record_pass(Stage::Commit);
    tab.refresh();
    assert_eq!(*browser.values.borrow(), stored);
    assert_eq!((&*tab.source(), tab.stage()), ("opened", Stage::Commit));

    browser.is_full.set(false);
    browser.open_tab().record_pass(Stage::Election);
    tab.refresh();
    assert!(!tab.has_failed_writes());
    let tab = browser.open_tab();
    assert_eq!((&*tab.source(), tab.stage()), ("opened", Stage::Commit));
    assert_eq!(backups(&tab), ["a", "b", "c"].map(code));
    assert!(tab.has_passed(Stage::Election) && tab.has_passed(Stage::Commit));
}

#[test]
fn undoing_a_replacement_needs_no_room() {
    let browser = Browser::default();
    let mut tab = browser.open_tab();
    tab.edit(&code("a"));
    browser.is_full.set(true);
    tab.replace(Stage::Election.starting_file(), Stage::Election);
    let replaced = tab.backups().next_back().unwrap().clone();
    tab.restore(&replaced);
    assert!(tab.is_saved());
}

#[test]
fn an_open_tab_saves_its_file_again_after_the_storage_is_cleared() {
    let browser = Browser::default();
    let mut tab = browser.open_tab();
    tab.edit("mine");
    browser.values.borrow_mut().clear();
    tab.refresh();
    assert_eq!(&*browser.open_tab().source(), "mine");
}

#[test]
fn damaged_values_affect_neither_the_file_nor_other_backups() {
    let browser = &Browser::default();
    browser.open_tab().edit("mine");
    for damage in ["", "9", "[0]", "{\"source\":\"cut o"] {
        for key in [
            STAGE_KEY,
            PASSED_KEY,
            FAILURE_KEY,
            VISITS_KEY,
            IMPORTED_KEY,
            &backup_key(0),
        ] {
            browser.set(key, damage);
        }
        let mut tab = browser.open_tab();
        assert_eq!((&*tab.source(), tab.stage()), ("mine", Stage::Election));
        assert_eq!(tab.last_failure(), None);
        tab.replace("other", Stage::Election);
        tab.replace("mine", Stage::Election);
        assert_eq!(backups(&browser.open_tab()), [damage, "mine", "other"]);
    }
}

enum Action {
    AppendLine,
    Replace,
    OpenFile,
    SelectStage(Stage),
    Refresh,
    Reload,
    ToggleFullStorage,
}

impl Action {
    const TOTAL_WEIGHT: u8 = 11;

    /// Appending has three times the weight of each other action, so there are lines to lose.
    fn from_draw(draw: u8) -> Action {
        match draw {
            0..=2 => Action::AppendLine,
            3 => Action::Replace,
            4 => Action::SelectStage(Stage::Heartbeats),
            5 => Action::Refresh,
            6 => Action::Reload,
            7 => Action::ToggleFullStorage,
            8 => Action::OpenFile,
            9 => Action::SelectStage(Stage::Election),
            10 => Action::SelectStage(Stage::Reads),
            _ => unreachable!("draws are below the total weight"),
        }
    }
}

proptest! {
    /// In each step, one of two tabs appends a unique line, or does something that might lose
    /// one.
    #[test]
    fn no_saved_line_is_ever_lost(
        steps in prop::collection::vec((0..2usize, 0..Action::TOTAL_WEIGHT), 0..30)
    ) {
        let browser = Browser::default();
        let mut tabs = [browser.open_tab(), browser.open_tab()];
        let mut saved = Vec::new();
        for (number, (index, draw)) in steps.into_iter().enumerate() {
            let tab = &mut tabs[index];
            match Action::from_draw(draw) {
                Action::AppendLine => {
                    let line = format!("\n// <{number}>");
                    tab.edit(&format!("{}{line}", tab.source()));
                    saved.extend(tab.is_saved().then_some(line));
                }
                Action::Replace => tab.replace("// other", Stage::Election),
                Action::OpenFile => _ = tab.open_file("raft.js", "// opened"),
                Action::SelectStage(stage) => tab.select_stage(stage),
                Action::Refresh => tab.refresh(),
                Action::Reload => *tab = browser.open_tab(),
                Action::ToggleFullStorage => browser.is_full.set(!browser.is_full.get()),
            }
            let reloaded = browser.open_tab();
            let everything = backups(&reloaded).concat() + &*reloaded.source();
            prop_assert!(saved.iter().all(|line| everything.contains(line)));
        }
    }
}
