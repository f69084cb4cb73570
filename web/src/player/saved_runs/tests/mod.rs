//! Tests of saving, in a browser that is only its two storages.

mod branches;
mod captions;
mod challenges;
mod editor;
mod fixture;
mod limits;
mod operations;
mod reload;
mod renames;
mod tabs;
mod versions;

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::rc::Rc;

use raftworks_scenario::parse_action;
use raftworks_view::app::branches::list::{branches, removal_notice};
use raftworks_view::app::state::Tab;
use raftworks_view::editor::draft::Edits;

use crate::platform::Storage;
use crate::player::{Loss, Playback, Player};

/// A storage that holds `quota` characters.
struct Memory {
    items: RefCell<BTreeMap<String, String>>,
    quota: Cell<usize>,
    /// Number of values that have been read.
    reads: Cell<usize>,
}

impl Memory {
    fn new() -> Rc<Memory> {
        Rc::new(Memory {
            items: RefCell::default(),
            quota: Cell::new(5_000_000),
            reads: Cell::default(),
        })
    }

    fn chars(&self) -> usize {
        let items = self.items.borrow();
        items.iter().map(|(key, text)| key.len() + text.len()).sum()
    }
}

impl Storage for Memory {
    fn get(&self, key: &str) -> Option<String> {
        self.reads.update(|reads| reads + 1);
        self.items.borrow().get(key).cloned()
    }

    fn set(&self, key: &str, value: &str) -> bool {
        let replaced = self.get(key).map_or(0, |old| key.len() + old.len());
        let fits = self.chars() - replaced + key.len() + value.len() <= self.quota.get();
        if fits {
            self.items.borrow_mut().insert(key.into(), value.into());
        }
        fits
    }

    fn remove(&self, key: &str) {
        self.items.borrow_mut().remove(key);
    }

    fn keys(&self) -> Vec<String> {
        self.items.borrow().keys().cloned().collect()
    }
}

/// A browser tab that shows Explore.
struct BrowserTab {
    player: Player,
    local: Rc<Memory>,
    session: Rc<Memory>,
}

impl BrowserTab {
    /// Opens the first tab of a new profile.
    fn new() -> BrowserTab {
        BrowserTab::open(Memory::new(), Memory::new())
    }

    fn open(local: Rc<Memory>, session: Rc<Memory>) -> BrowserTab {
        let player = Player::new();
        player.keep_runs(local.clone(), session.clone(), || 1_000);
        player.resume_replay();
        player.update(Playback::mark_visited);
        BrowserTab {
            player,
            local,
            session,
        }
    }

    fn another_tab(&self) -> BrowserTab {
        BrowserTab::open(Rc::clone(&self.local), Memory::new())
    }

    fn reload(self) -> BrowserTab {
        self.player.on_page_hide();
        BrowserTab::open(self.local, self.session)
    }

    /// Closes the browser, and opens a tab in it again.
    fn restart(self) -> BrowserTab {
        self.player.on_page_hide();
        self.another_tab()
    }

    /// Performs the actions of one command, which are separated by semicolons, and lets it be saved.
    fn act(&self, command: &str) {
        let actions = command.split("; ").map(|text| parse_action(text).unwrap());
        self.player.act_all(actions.collect());
        self.player.save();
    }

    fn update(&self, change: impl FnOnce(&mut Playback)) {
        self.player.update(change);
        self.player.resume_replay();
        self.player.save();
    }

    /// Opens a scenario that has this title.
    fn write_scenario(&self, title: &str) {
        let text = format!("title \"{title}\"\nservers 3\n");
        self.player.open_text(&text).unwrap();
        self.player.save();
    }

    fn edit(&self, text: &str) {
        self.player.set_draft(Some(Edits {
            original: self.player.scenario_text(),
            edited: text.to_owned(),
            is_from_file: false,
        }));
        self.player.save();
    }

    /// Changes the run's text in the editor, and presses Play scenario.
    fn play_edited(&self, from: &str, to: &str) {
        let text = self.player.run_text().replace(from, to);
        self.edit(&text);
        self.player.play_draft(&text).unwrap();
        self.player.save();
    }

    fn alert(&self) -> Option<(Loss, String)> {
        let alert = self.player.alert()?;
        Some((alert.loss, alert.run.header.title))
    }

    fn draft(&self) -> Option<String> {
        Some(self.player.draft()?.edited)
    }

    fn skip_ms(&self, ms: u64) {
        self.player
            .seek_time(self.player.playhead().time_us + 1_000 * ms);
    }

    fn actions(&self) -> Vec<String> {
        let actions = self.player.with(|run, _| run.actions().to_vec());
        actions.iter().map(|done| done.action.to_string()).collect()
    }

    fn branch_names(&self) -> Vec<String> {
        let list = self.player.read(|playback| branches(&playback.work.tree));
        list.into_iter().map(|branch| branch.name).collect()
    }

    /// Returns the titles of the saved runs, the most recent first.
    fn titles(&self) -> Vec<String> {
        self.player.on_other_tab_change(None);
        let runs = self.player.saved_runs();
        runs.iter().map(|run| run.title.clone()).collect()
    }

    /// Returns what `describe` says of each saved run, once it is open in another browser tab.
    fn saved<T>(&self, describe: impl Fn(&BrowserTab) -> T) -> Vec<T> {
        let tab = self.another_tab();
        let open = |index| {
            tab.open_saved(index);
            describe(&tab)
        };
        (0..tab.titles().len()).map(open).collect()
    }

    fn open_saved(&self, index: usize) {
        self.player.on_other_tab_change(None);
        let key = self.player.saved_runs()[index].key;
        self.player.open_saved_run(key);
        self.player.save();
    }

    /// Returns the state and the fragment that the browser's history gets now.
    fn history_entry(&self) -> (String, String) {
        let fragment = self.player.read(Playback::fragment).unwrap();
        (self.player.history_state(), fragment)
    }

    fn go_to(&self, (state, fragment): &(String, String)) {
        if !self.player.revisit(state, fragment) {
            self.player.open_link(fragment).unwrap();
            self.player.adopt_history_state(state);
        }
        self.player.resume_replay();
        self.player.save();
    }

    /// Describes all that the user can see and do, without the help of the document.
    fn screen(&self) -> String {
        assert_eq!(self.player.tab(), Tab::Explore);
        let runs = self.player.saved_runs();
        let runs: Vec<_> = runs.iter().map(|run| (&run.title, &run.summary)).collect();
        let stored = (runs, self.alert(), self.versions());

        self.player.read(|playback| {
            let run = playback.run();
            let cluster = (run.world().digest(), run.moment(), playback.playhead());
            let history = (run.actions(), run.frontier(), run.journal().lines().len());
            let steps = (playback.undo_step(), playback.redo_step());
            let tree = (
                branches(&playback.work.tree),
                removal_notice(&playback.work.tree),
            );
            let text = (&playback.work.source, &playback.work.draft, playback.origin);
            format!("{cluster:?}\n{history:?}\n{steps:?}\n{tree:?}\n{text:?}\n{stored:?}")
        })
    }
}
