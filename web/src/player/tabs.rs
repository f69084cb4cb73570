//! Keeps a separate run for each tab of the playground.
//!
//! The player always works on the current tab's run. The others stand still until the user returns
//! to them. A recording or a live cluster takes the place of Explore's run until it is closed.

use std::rc::Rc;

use raftworks_view::app::state::{HEADER_TABS, Tab};
use raftworks_view::recording::RecordedRun;

use super::saved_runs::Entry;
use super::{LiveCluster, Playback, Player};

/// The playbacks of all tabs.
pub(super) struct Tabs {
    /// Each tab's own playback, in the order of [`HEADER_TABS`].
    own: [Box<Playback>; HEADER_TABS.len()],
    /// The current tab, which is one of [`HEADER_TABS`].
    tab: Tab,
    /// The recording that covers Explore's run and any live cluster.
    pub(super) recording: Option<Cover<RecordedRun>>,
    /// The tab to return to when the recording is closed. Switching tabs resets it to Explore.
    pub(super) before_recording: Tab,
    /// The live cluster that covers Explore's run.
    pub(super) live: Option<Cover<dyn LiveCluster>>,
    /// Whether the player is embedded in another page, where it never leaves Explore.
    pub(super) is_embed: bool,
    /// Whether the view on screen has a Next button for its captions.
    pub(super) is_self_paced: bool,
}

/// A playback that Explore shows in place of its own, and the source of its run.
pub(super) struct Cover<T: ?Sized> {
    pub(super) source: Rc<T>,
    pub(super) playback: Box<Playback>,
}

impl Default for Tabs {
    fn default() -> Tabs {
        Tabs {
            own: Default::default(),
            tab: Tab::Explore,
            recording: None,
            before_recording: Tab::Explore,
            live: None,
            is_embed: false,
            is_self_paced: false,
        }
    }
}

impl Tabs {
    /// Returns a tab's own playback, even if it is not shown.
    pub(super) fn own(&self, tab: Tab) -> &Playback {
        &self.own[index_of(tab)]
    }

    /// Returns whether any tab has a run whose entry satisfies `is_wanted`, or returns to one with
    /// Undo or Redo.
    pub(super) fn holds(&self, is_wanted: &dyn Fn(&Entry) -> bool) -> bool {
        self.own.iter().any(|playback| {
            let mut replaced = playback
                .replaced
                .earlier
                .iter()
                .chain(&playback.replaced.later);
            is_wanted(&playback.entry) || replaced.any(|other| is_wanted(&other.run.entry))
        })
    }

    /// Returns whether Explore's own run is on screen.
    pub(super) fn shows_explore(&self) -> bool {
        self.tab == Tab::Explore && self.recording.is_none() && self.live.is_none()
    }

    pub(super) fn current(&self) -> &Playback {
        match (self.tab, &self.recording, &self.live) {
            (Tab::Explore, Some(recording), _) => &recording.playback,
            (Tab::Explore, None, Some(live)) => &live.playback,
            (tab, ..) => &self.own[index_of(tab)],
        }
    }

    pub(super) fn current_mut(&mut self) -> &mut Playback {
        match (self.tab, &mut self.recording, &mut self.live) {
            (Tab::Explore, Some(recording), _) => &mut recording.playback,
            (Tab::Explore, None, Some(live)) => &mut live.playback,
            (tab, ..) => &mut self.own[index_of(tab)],
        }
    }
}

fn index_of(tab: Tab) -> usize {
    // The search cannot fail: `switch_tab` turns a single lab into `Tab::Labs`.
    HEADER_TABS
        .iter()
        .position(|other| *other == tab)
        .unwrap_or_default()
}

impl Player {
    /// Returns the tab whose run is playing. All labs count as [`Tab::Labs`].
    pub fn tab(&self) -> Tab {
        self.0.tabs.borrow().tab
    }

    /// Switches to another tab's run, as the user left it. The playground's UI follows.
    pub fn switch_tab(&self, tab: Tab) {
        if tab.in_header() != self.tab() {
            self.switch_playback(|tabs| {
                tabs.tab = tab.in_header();
                tabs.before_recording = Tab::Explore;
            });
        }
    }

    /// Sets whether playback pauses at every caption, instead of waiting for its reading time.
    pub fn set_self_paced(&self, is_self_paced: bool) {
        self.0.tabs.borrow_mut().is_self_paced = is_self_paced;
    }

    /// Calls `f` with a tab's own playback, even if it is not shown. Views are not notified.
    pub(super) fn in_tab<R>(&self, tab: Tab, f: impl FnOnce(&mut Playback) -> R) -> R {
        f(&mut self.0.tabs.borrow_mut().own[index_of(tab)])
    }

    /// Leaves the current playback for the one that `switch` makes current.
    pub(super) fn switch_playback(&self, switch: impl FnOnce(&mut Tabs)) {
        self.suspend_replay();
        self.update(Playback::resume);
        switch(&mut self.0.tabs.borrow_mut());
        self.show_names();
    }
}

#[cfg(test)]
mod tests {
    use raftworks_scenario::parse_action;
    use raftworks_view::app::history::HistoryStep;
    use raftworks_view::timeline::Speed;

    use super::*;
    use crate::player::playback::branches::tests::{digest, link, player};

    #[test]
    fn each_tab_keeps_its_own_run() {
        let player = player();
        player.act(parse_action("crash 1").unwrap());
        player.update(|playback| playback.speed = Speed::fixed(0.5));
        player.play();
        let before = (digest(&player), player.playhead());

        for tab in [Tab::Learn, Tab::BreakIt] {
            player.switch_tab(tab);
            assert!(!player.playhead().playing && player.read(Playback::undo_step).is_none());
            player.open_scenario("leader-election");
            player.seek_time(900_000);
            player.act(parse_action("crash 2").unwrap());
            player.update(|playback| playback.speed = Speed::fixed(0.01));
            let explore = player.in_tab(Tab::Explore, |explore| {
                (explore.run().world().digest(), explore.playhead())
            });
            assert_eq!(explore, before);
        }

        player.switch_tab(Tab::Explore);
        assert_eq!((digest(&player), player.playhead()), before);
        assert_eq!(player.read(|playback| playback.speed), Speed::Fixed(0.5));
        assert_eq!(
            player.read(|playback| playback.work.tree.branches().count()),
            1
        );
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
        assert_eq!(
            player.read(Playback::undo_step),
            Some(HistoryStep::OpenInExplore)
        );

        player.update(Playback::undo);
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
        assert_eq!(
            player.in_tab(Tab::Explore, |explore| explore.fragment().unwrap()),
            own
        );

        player.open_link("tab=learn&v=2&text=servers+7").unwrap();
        assert_eq!(player.tab(), Tab::Explore, "Learn only shows chapters");
        player.update(Playback::undo);
        assert_eq!(link(&player), own);

        player.open_link("tab=build&v=2&text=servers+7").unwrap();
        assert_eq!(player.tab(), Tab::Explore, "Build only shows test runs");
    }

    #[test]
    fn navigating_back_to_explore_keeps_its_redo_stack() {
        let player = player();
        player.act(parse_action("crash 1").unwrap());
        player.update(Playback::undo);
        let (own, step) = (link(&player), player.read(Playback::redo_step));
        player.switch_tab(Tab::Learn);
        player.open_link(&own).unwrap();
        assert!(step.is_some());
        assert_eq!(player.read(Playback::redo_step), step);
    }
}
