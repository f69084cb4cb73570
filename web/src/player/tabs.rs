//! Keeps a separate run for each tab of the playground.
//!
//! The player always works on the current tab's run. The others stand still until the user returns
//! to them. A recording or a live cluster takes the place of Explore's run until it is closed.

use std::cell::{Cell, OnceCell, RefCell};
use std::rc::Rc;

use raftworks_scenario::{Run, RunAction};
use raftworks_view::app::branches::{BranchTree, SavedRun};
use raftworks_view::app::sandbox::{DEFAULT_SERVERS, new_cluster};
use raftworks_view::app::share_link::ScenarioSource;
use raftworks_view::app::state::{HEADER_TABS, Tab};
use raftworks_view::recording::RecordedRun;
use raftworks_view::timeline::playback_rate::PlaybackRate;

use super::next_change::NextChange;
use super::{LiveCluster, Player, caption_pacing, clip, prompts, undo};

/// A tab's run, with its playhead, playback settings and undo history.
pub(super) struct TabRun {
    pub(super) run: RefCell<Run>,
    pub(super) source: RefCell<ScenarioSource>,
    pub(super) tree: RefCell<BranchTree<SavedRun>>,
    /// Redo stack, with the most recently undone action last.
    pub(super) redo_stack: RefCell<Vec<RunAction>>,
    pub(super) history: RefCell<undo::History>,
    pub(super) time_us: Cell<f64>,
    pub(super) playing: Cell<bool>,
    /// Whether a dialog has interrupted playback, which continues when it closes.
    pub(super) is_interrupted: Cell<bool>,
    pub(super) playback_rate: Cell<PlaybackRate>,
    /// The change at which playback is going to pause, if any.
    pub(super) next_change: Cell<Option<NextChange>>,
    pub(super) pacer: caption_pacing::CaptionPacer,
    pub(super) prompts: prompts::PromptState,
    pub(super) clipping: RefCell<clip::ClipState>,
    pub(super) notice: RefCell<Option<String>>,
    /// Whether the tab still has its initial cluster, which the user has never seen.
    pub(super) is_unused: Cell<bool>,
}

impl TabRun {
    fn new() -> TabRun {
        let SavedRun { run, source, .. } = new_cluster(DEFAULT_SERVERS);
        TabRun {
            time_us: Cell::new(run.world().now().0 as f64),
            run: RefCell::new(run),
            source: RefCell::new(source),
            tree: RefCell::new(BranchTree::new("")),
            redo_stack: RefCell::default(),
            history: RefCell::default(),
            playing: Cell::new(false),
            is_interrupted: Cell::new(false),
            playback_rate: Cell::new(PlaybackRate::Reading),
            next_change: Cell::default(),
            pacer: caption_pacing::CaptionPacer::default(),
            prompts: prompts::PromptState::default(),
            clipping: RefCell::default(),
            notice: RefCell::default(),
            is_unused: Cell::new(true),
        }
    }
}

/// The runs of all tabs, each created on first use.
pub(super) struct Tabs {
    runs: [OnceCell<TabRun>; HEADER_TABS.len()],
    current: Cell<Tab>,
    /// The recording that Explore shows instead of its own run, and the run that plays it.
    pub(super) recording: RefCell<Option<Rc<RecordedRun>>>,
    recording_run: OnceCell<TabRun>,
    /// The tab to return to when the recording is closed.
    pub(super) before_recording: Cell<Tab>,
    /// The live cluster that Explore shows instead of its own run, and the run that plays it.
    pub(super) live: RefCell<Option<Rc<dyn LiveCluster>>>,
    live_run: OnceCell<TabRun>,
}

impl Default for Tabs {
    fn default() -> Tabs {
        Tabs {
            runs: Default::default(),
            current: Cell::new(Tab::Explore),
            recording: RefCell::default(),
            recording_run: OnceCell::new(),
            before_recording: Cell::new(Tab::Explore),
            live: RefCell::default(),
            live_run: OnceCell::new(),
        }
    }
}

impl Tabs {
    pub(super) fn current(&self) -> &TabRun {
        if self.shows_recording() {
            return self.recording_run.get_or_init(TabRun::new);
        }
        if self.shows_live() {
            return self.live_run.get_or_init(TabRun::new);
        }
        self.get(self.current.get())
    }

    pub(super) fn shows_live(&self) -> bool {
        let is_open = self.current.get() == Tab::Explore && self.live.borrow().is_some();
        is_open && !self.shows_recording()
    }

    pub(super) fn shows_recording(&self) -> bool {
        self.current.get() == Tab::Explore && self.recording.borrow().is_some()
    }

    fn get(&self, tab: Tab) -> &TabRun {
        let index = HEADER_TABS.iter().position(|other| *other == tab);
        self.runs[index.unwrap_or_default()].get_or_init(TabRun::new)
    }
}

impl Player {
    /// Returns the tab whose run is playing. All labs count as [`Tab::Labs`].
    pub fn tab(&self) -> Tab {
        self.0.tabs.current.get()
    }

    /// Switches to another tab's run, as the user left it. The playground's UI follows.
    pub fn switch_tab(&self, tab: Tab) {
        if tab.in_header() == self.tab() {
            return;
        }
        self.cancel_replay();
        self.resume();
        self.0.tabs.current.set(tab.in_header());
        self.0.tabs.before_recording.set(Tab::Explore);
        self.0.last_frame_ms.set(None);
        self.next_generation();
        self.mark_changed();
    }

    /// Returns whether the user has seen the current tab, or has changed its run from a script.
    pub fn is_visited(&self) -> bool {
        !self.0.is_unused.get() || !self.0.run.borrow().actions().is_empty()
    }

    /// Records that the user sees the current tab. Returns whether it still has its initial
    /// cluster and this is the first visit.
    pub fn mark_visited(&self) -> bool {
        self.0.is_unused.replace(false)
    }

    /// Calls `f` while Explore's own run is current, without notifying the views of a switch.
    pub fn in_explore<R>(&self, f: impl FnOnce(&Player) -> R) -> R {
        let current = self.0.tabs.current.replace(Tab::Explore);
        let recording = self.0.tabs.recording.take();
        let live = self.0.tabs.live.take();
        let result = f(self);
        self.0.tabs.live.replace(live);
        self.0.tabs.recording.replace(recording);
        self.0.tabs.current.set(current);
        result
    }
}

#[cfg(test)]
mod tests {
    use raftworks_scenario::parse_action;
    use raftworks_view::app::history::HistoryStep;

    use super::*;
    use crate::player::branches::tests::{digest, link, player};

    #[test]
    fn each_tab_keeps_its_own_run() {
        let player = player();
        player.act(parse_action("crash 1").unwrap());
        player.set_speed(0.5);
        player.play();
        let before = (digest(&player), player.playhead());
        for tab in [Tab::Learn, Tab::BreakIt] {
            player.switch_tab(tab);
            assert!(!player.playhead().playing && player.undo_step().is_none());
            player.open_scenario("leader-election");
            player.seek_time(900_000);
            player.act(parse_action("crash 2").unwrap());
            player.set_speed(0.01);
            let explore = player.in_explore(|explore| (digest(explore), explore.playhead()));
            assert_eq!(explore, before);
        }
        player.switch_tab(Tab::Explore);
        assert_eq!((digest(&player), player.playhead()), before);
        assert_eq!(player.with_tree(|tree| tree.branches().len()), 1);
    }

    #[test]
    fn open_in_explore_is_undone_in_one_step() {
        let player = player();
        let own = digest(&player);
        player.switch_tab(Tab::Learn);
        player.open_scenario("leader-crash");
        player.seek_time(2_000_000);
        let chapter = digest(&player);
        player.open_in_explore();
        assert_eq!(player.tab(), Tab::Explore);
        assert_eq!(player.playhead().time_us, 2_000_000);
        assert!(player.with(|run, _| !run.actions().is_empty()));
        assert_eq!(player.undo_step(), Some(HistoryStep::OpenInExplore));
        player.undo();
        assert_eq!(digest(&player), own);
        player.switch_tab(Tab::Learn);
        assert_eq!(digest(&player), chapter);
    }

    #[test]
    fn links_and_texts_open_in_the_right_tab() {
        let player = player();
        let own = link(&player);
        for (fragment, tab) in [
            ("tab=learn&v=2&scenario=leader-election", Tab::Learn),
            ("tab=break-it&v=2&scenario=leader-election", Tab::BreakIt),
        ] {
            player.open_link(fragment).unwrap();
            assert_eq!(player.tab(), tab);
        }
        assert_eq!(player.in_explore(link), own);
        player.open_link("tab=learn&v=2&text=servers+7").unwrap();
        assert_eq!(player.tab(), Tab::Explore, "Learn only shows chapters");
        player.undo();
        assert_eq!(link(&player), own);
        player.open_link("tab=build&v=2&text=servers+7").unwrap();
        assert_eq!(player.tab(), Tab::Explore, "Build only shows test runs");
    }

    #[test]
    fn navigating_back_to_explore_keeps_its_redo_stack() {
        let player = player();
        player.act(parse_action("crash 1").unwrap());
        player.undo();
        let (own, step) = (link(&player), player.redo_step());
        player.switch_tab(Tab::Learn);
        player.open_link(&own).unwrap();
        assert!(step.is_some());
        assert_eq!(player.redo_step(), step);
    }

    #[test]
    fn a_restored_run_keeps_its_time_between_events() {
        let (player, reloaded) = (player(), Player::new());
        reloaded.restore_run(&link(&player));
        assert!(player.with(|run, at| run.world().now().0 < at.time_us));
        assert_eq!(reloaded.playhead().time_us, player.playhead().time_us);
    }
}
