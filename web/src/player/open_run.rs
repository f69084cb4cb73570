//! Loads a simulation run into the playground, and creates links for sharing the current run. A run
//! can come from a scenario, from such a link, or from the settings of a web page that embeds the
//! playground.

use std::sync::Arc;

use raftworks_scenario::{ParseError, Run, Scenario};
use raftworks_sim::Time;
use raftworks_view::app::branches::{BranchTree, SavedRun};
use raftworks_view::app::embedding::EmbedControls;
use raftworks_view::app::history::HistoryStep;
use raftworks_view::app::share_link::{EmbedSettings, LinkError, ScenarioSource, ShareLink};
use raftworks_view::app::state::Tab;
use raftworks_view::app::{sandbox, share_link};
use raftworks_view::{scenarios, t};

use super::Player;
use super::replay::ReplayTarget;
use crate::platform;

/// Loading runs and performing actions.
impl Player {
    /// Opens a built-in scenario at its start, in the current tab. An unknown key is ignored.
    pub fn open_scenario(&self, key: &str) {
        let Some(file) = scenarios::find(key) else {
            return;
        };
        if let Ok(scenario) = Scenario::parse(file.text()) {
            let source = ScenarioSource::BuiltIn(file.key);
            self.open(unplayed(scenario, source), HistoryStep::Open);
        }
    }

    /// Opens `scenario` at its start, in the current tab.
    pub fn open_in_current_tab(&self, scenario: Scenario) {
        let source = ScenarioSource::Text(scenario.to_string());
        self.open(unplayed(scenario, source), HistoryStep::Open);
    }

    /// Parses a scenario and opens it in Explore, or in Labs if it has an application. On a parse
    /// error, the player is unchanged.
    pub fn open_text(&self, text: &str) -> Result<(), ParseError> {
        let scenario = Scenario::parse(text)?;
        self.show_tab(Tab::Explore);
        let source = ScenarioSource::Text(text.to_owned());
        self.open(unplayed(scenario, source), HistoryStep::Open);
        Ok(())
    }

    /// Opens the cluster of the first screen, in the current tab.
    pub fn open_introduction(&self) {
        let source = ScenarioSource::Text(scenarios::introduction::TEXT.to_owned());
        self.load(SavedRun::new(scenarios::introduction::run(), source));
    }

    /// Returns whether the current run is that of the first screen.
    pub fn shows_introduction(&self) -> bool {
        self.tab() == Tab::Learn && self.scenario_key().is_none()
    }

    /// Opens a healthy, idle cluster in the current tab.
    pub fn open_new_cluster(&self, servers: u64) {
        self.open(sandbox::new_cluster(servers), HistoryStep::NewCluster);
    }

    /// Switches to Explore, and opens a copy of the current run there, up to the playhead and
    /// without its script.
    pub fn open_in_explore(&self) {
        let copy = self.with(|run, _| sandbox::without_script(run));
        let time_us = self.0.time_us.get();
        self.switch_tab(Tab::Explore);
        self.show_own_run();
        self.mark_visited();
        self.open(copy, HistoryStep::OpenInExplore);
        self.0.time_us.set(time_us);
    }

    /// Closes whatever is shown in place of the current tab's own run.
    fn show_own_run(&self) {
        self.close_recording();
        self.close_live();
    }

    /// Switches to `tab`'s own run. An embed has no tabs.
    fn show_tab(&self, tab: Tab) {
        if !self.0.is_embed.get() {
            self.switch_tab(tab);
        }
        self.show_own_run();
    }

    /// Opens a share link in the tab that it names, or else in Explore, paused at the linked
    /// position. If the link is invalid, the player is unchanged.
    pub fn open_link(&self, fragment: &str) -> Result<(), LinkError> {
        let link = share_link::decode(fragment)?;
        let is_chapter = matches!(link.source, ScenarioSource::BuiltIn(key) if scenarios::chapter(key).is_some());
        let tab = share_link::tab(fragment, &[]);
        let tab = tab.filter(|tab| *tab == Tab::BreakIt || (*tab == Tab::Learn && is_chapter));
        self.open_decoded_link(link, tab.unwrap_or(Tab::Explore))
    }

    fn open_decoded_link(&self, link: ShareLink, tab: Tab) -> Result<(), LinkError> {
        let run = link.unplayed_run()?;
        self.show_tab(tab);
        self.cancel_replay();
        self.0.playing.set(false);
        // Keep the other branches when the user navigates back to a link into the same tree.
        let is_same_tree = self.switch_to_linked_branch(&link);
        let tree = is_same_tree.then(|| self.0.tree.borrow().clone());
        let is_same_run = is_same_tree && self.with(|own, _| own.actions() == link.actions);
        let linked = SavedRun::new(run, link.source.clone());
        if is_same_run {
            let undone = self.0.redo_stack.take();
            self.load(SavedRun { undone, ..linked });
        } else {
            self.open(linked, HistoryStep::Open);
        }
        if let Some(tree) = tree {
            self.0.tree.replace(tree);
        }
        self.replay_to(ReplayTarget::Moment(link.moment), move |player| {
            player.arrive_at(&link);
        });
        Ok(())
    }

    /// Restores a run from a link at once, in the current tab. An invalid link is ignored.
    pub fn restore_run(&self, fragment: &str) {
        if let Ok(link) = share_link::decode(fragment)
            && let Ok(run) = link.run()
        {
            self.load(SavedRun::new(run, link.source.clone()));
            self.arrive_at(&link);
        }
    }

    /// Completes opening a link, once the run has reached the linked event.
    fn arrive_at(&self, link: &ShareLink) {
        let run = self.0.run.borrow();
        let now = run.world().now().0;
        let next = run.next_time().map_or(u64::MAX, |time| time.0.max(now));
        self.0.time_us.set(link.time_us.clamp(now, next) as f64);
        self.0
            .link_position
            .set(Some((self.generation(), run.moment())));
        let other_engine = link.mismatched_version(&run).map(str::to_owned);
        drop(run);
        if let Some(engine) = other_engine {
            self.notify(t!("page-version-mismatch", version = engine));
        }
        self.enter_challenge();
        self.restart_reading_time();
    }

    /// Returns whether the playhead is still where a link put it, exactly at the time of a caption.
    pub fn is_at_linked_caption(&self, run: &Run) -> bool {
        let caption_us = run.world().caption().map(|caption| caption.time.0);
        self.0.link_position.get() == Some((self.generation(), run.moment()))
            && caption_us == Some(self.playhead().time_us)
    }

    /// Opens the scenario or link of an embed, and applies its settings. A recording must be open
    /// already.
    pub fn open_embed(&self, embed: &EmbedSettings) {
        self.0.is_embed.set(true);
        if self.shows_recording() {
            self.clip_recording(embed);
        } else {
            self.open_embedded_run(embed);
        }
        if let Some(speed) = embed.speed {
            self.set_speed(speed);
        }
        if let Some(theme) = &embed.theme {
            platform::set_theme(Some(theme));
        }
    }

    fn open_embedded_run(&self, embed: &EmbedSettings) {
        // Errors can be ignored: the link or text was validated when the URL was decoded.
        match (&embed.link, &embed.source) {
            (Some(link), _) => drop(self.open_decoded_link(link.clone(), Tab::Explore)),
            (_, ScenarioSource::BuiltIn(key)) => self.open_scenario(key),
            (_, ScenarioSource::Text(text)) => drop(self.open_text(text)),
        }
        if let Some(seed) = embed.seed.filter(|_| embed.link.is_none()) {
            self.restart(Some(seed));
        }
        if embed.start > Time(0) {
            self.start_at(embed.start, embed.link.is_some());
        }
        let settings = embed.clone();
        self.after_replay(move |player| player.set_clip(&settings));
        self.set_interactive(matches!(
            embed.embedding.controls,
            EmbedControls::Full | EmbedControls::Button
        ));
    }

    /// Seeks to a time that may be far ahead. If a link is being replayed, waits for it, and
    /// gives up if the user cancels that replay.
    fn start_at(&self, time: Time, has_link: bool) {
        self.after_replay(move |player| {
            if has_link && player.0.link_position.get().is_none() {
                return;
            }
            player.replay_to(ReplayTarget::Time(time.0), move |player| {
                if player.with(|run, _| run.moment()) < super::MAX_EVENTS {
                    player.seek_time(time.0);
                }
            });
        });
    }

    /// Restarts the scenario with the given seed, or with the current one if `seed` is `None`.
    /// A recording is only rewound.
    pub fn restart(&self, seed: Option<u64>) {
        if self.is_read_only() {
            return self.seek_first();
        }
        let seed = seed.unwrap_or(self.with(|run, _| run.seed()));
        if let Some(live) = self.live() {
            return live.restart(seed);
        }
        let run = self.0.run.borrow();
        let fresh = Run::new(Arc::clone(run.scenario()), seed).with_event_index();
        drop(run);
        let source = self.0.source.borrow().clone();
        self.open(SavedRun::new(fresh, source), HistoryStep::Restart);
    }

    /// Replaces the current tab's run. In Explore, this is a step that the user can undo.
    fn open(&self, saved: SavedRun, step: HistoryStep) {
        self.show_own_run();
        self.record_replacement(step, saved.run.actions());
        self.load(saved);
    }

    /// Replaces the current tab's run and its branches.
    pub(super) fn load(&self, saved: SavedRun) {
        debug_assert!(saved.run.event_index().is_some(), "views need the index");
        self.cancel_replay();
        let now = saved.run.world().now();
        self.replace_run(saved);
        *self.0.tree.borrow_mut() = BranchTree::new("");
        self.0.is_unused.set(false);
        self.0.is_interrupted.set(false);
        *self.0.notice.borrow_mut() = None;
        self.0.clipping.take();
        self.0.prompts.reset();
        self.0.pacer.reset();
        self.0.time_us.set(now.0 as f64);
        self.0.next_change.set(None);
        self.enter_challenge();
        self.mark_changed();
    }

    /// Returns the key of the current scenario, if it is a built-in one.
    pub fn scenario_key(&self) -> Option<&'static str> {
        match &*self.0.source.borrow() {
            ScenarioSource::BuiltIn(key) => Some(key),
            ScenarioSource::Text(_) => None,
        }
    }

    /// Returns the source text of the current scenario.
    pub fn scenario_text(&self) -> String {
        match &*self.0.source.borrow() {
            ScenarioSource::BuiltIn(key) => {
                scenarios::find(key).map_or("", |f| f.text()).to_owned()
            }
            ScenarioSource::Text(text) => text.clone(),
        }
    }

    /// Returns a share link that reproduces the current run and position. For a recording, Labs
    /// or Build, the link only names it. A live cluster links to Build.
    pub fn link(&self) -> String {
        if self.tab() == Tab::Build || self.live().is_some() {
            return platform::playground_url(&share_link::with_tab(Tab::Build, "", ""));
        }
        if self.tab() == Tab::Labs {
            return platform::playground_url(&share_link::with_tab(Tab::Labs, "", ""));
        }
        if let Some(recorded) = self.recording() {
            let name = recorded.example.unwrap_or(share_link::RECORDING_FILE);
            return platform::playground_url(
                &[share_link::RECORDING_PARAMETER, "=", name].concat(),
            );
        }
        let (run, source) = (self.0.run.borrow(), self.0.source.borrow().clone());
        let link = ShareLink::from_run(&run, source, self.0.time_us.get() as u64);
        platform::playground_url(&share_link::encode(&link))
    }

    /// Opens the share link in a URL fragment. Returns a notice for the user if it is invalid.
    pub fn open_fragment(&self, fragment: &str) -> Result<(), String> {
        let opened = self.open_link(fragment);
        opened.map_err(|error| share_link::errors::invalid_link_notice(&error))
    }
}

/// Returns a run of `scenario` with its own seed, before the first event.
fn unplayed(scenario: Scenario, source: ScenarioSource) -> SavedRun {
    let seed = scenario.seed;
    SavedRun::new(
        Run::new(Arc::new(scenario), seed).with_event_index(),
        source,
    )
}
