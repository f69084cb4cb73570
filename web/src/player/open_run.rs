//! Loads a simulation run into the playground, and creates links for sharing the current run. A run
//! can come from a scenario, from such a link, or from the settings of a web page that embeds the
//! playground.

use std::sync::Arc;

use raftworks_scenario::replay::export::as_scenario;
use raftworks_scenario::{ParseError, Run, Scenario};
use raftworks_sim::{ServerId, Time};
use raftworks_view::app::embedding::EmbedControls;
use raftworks_view::app::history::HistoryStep;
use raftworks_view::app::sandbox::NewRun;
use raftworks_view::app::share_link::{EmbedSettings, LinkError, ScenarioSource, ShareLink};
use raftworks_view::app::state::Tab;
use raftworks_view::app::{sandbox, share_link};
use raftworks_view::editor::rename::{self, BadName};
use raftworks_view::editor::version::is_new_version;
use raftworks_view::scenarios;

use super::{Origin, Playback, Player, Position};
use crate::platform;

impl Player {
    /// Opens a built-in scenario at its start, in the current tab. An unknown key is ignored.
    pub fn open_scenario(&self, key: &str) {
        let Some(file) = scenarios::find(key) else {
            return;
        };
        // The tests play the built-in scenarios, so they are known to parse.
        if let Ok(scenario) = Scenario::parse(file.text()) {
            let source = ScenarioSource::BuiltIn(file.key);
            self.open(unplayed(scenario, source), HistoryStep::Open);
        }
    }

    /// Opens `scenario` at its start, in the current tab.
    pub fn open_in_current_tab(&self, scenario: Scenario) {
        let text = scenario.to_string();
        self.open_with_text(scenario, text);
    }

    /// Like [`Player::open_in_current_tab`], with the `text` that links and the editor show.
    pub fn open_with_text(&self, scenario: Scenario, text: String) {
        let source = ScenarioSource::Text(text);
        self.open(unplayed(scenario, source), HistoryStep::Open);
    }

    /// Parses a scenario and opens it in Explore. On a parse error, the player is unchanged.
    pub fn open_text(&self, text: &str) -> Result<(), ParseError> {
        let scenario = Scenario::parse(text)?;
        self.show_tab(Tab::Explore);
        self.open_with_text(scenario, text.to_owned());
        self.update(|playback| playback.work.is_own_text = true);
        Ok(())
    }

    /// Like [`Player::open_text`], for the editor's `text`, which is the draft of the run on screen.
    /// A new version of that run edits it in place.
    pub fn play_draft(&self, text: &str) -> Result<(), ParseError> {
        if !self.is_new_version(text) {
            return self.play_draft_as_new_run(text);
        }

        let scenario = Scenario::parse(text)?;
        self.set_draft(None);
        self.suspend_replay();
        self.update(|playback| {
            playback.replace_in_place(unplayed(scenario, ScenarioSource::Text(text.to_owned())));
            playback.work.is_own_text = true;
        });
        Ok(())
    }

    /// Like [`Player::play_draft`], but leaves the run on screen as it is.
    pub fn play_draft_as_new_run(&self, text: &str) -> Result<(), ParseError> {
        Scenario::parse(text)?;
        let is_duplicate = text == self.run_text();
        // Without room for another run, the draft is the only stored copy of the text.
        if is_duplicate || self.save_text(text) {
            self.set_draft(None);
        }

        self.open_text(text)?;
        if is_duplicate {
            self.update(|playback| playback.entry.mark_duplicate());
        }
        // The run finds the entry of its text only while the user has added nothing.
        self.save();
        Ok(())
    }

    /// Returns whether [`Player::play_draft`] would change the run on screen.
    pub fn is_new_version(&self, text: &str) -> bool {
        let document = self.read(Playback::document);
        // Moves in someone else's challenge are an attempt, which may be the best win.
        let is_attempt = self.is_challenge() && !document.work.is_own_text;
        let draft = document.work.draft.as_ref();
        self.0.tabs.borrow().shows_explore()
            && !draft.is_some_and(|draft| draft.is_from_file)
            && document.has_work_besides_draft()
            && document.work.tree.branches().count() == 1
            && !is_attempt
            && is_new_version(&self.run_text(), text)
    }

    /// Returns whether the run on screen is one whose servers the user can name.
    pub fn can_rename_servers(&self) -> bool {
        let tabs = self.0.tabs.borrow();
        tabs.shows_explore() && !tabs.is_embed && !self.is_challenge()
    }

    /// Gives a server a name, or takes it away if `name` is empty. Nothing else changes.
    pub fn rename_server(&self, server: ServerId, name: &str) -> Result<(), BadName> {
        if self.with(|run, _| rename::label(run.scenario(), server) == name.trim()) {
            return Ok(());
        }

        let text = self.scenario_text();
        let text = self.with(|run, _| rename::renamed(&text, run.latest(), server, name))?;
        self.suspend_replay();
        self.update(|playback| playback.rename(ScenarioSource::Text(text)));
        self.resume_replay();
        Ok(())
    }

    /// Opens the cluster of the first screen, in the current tab.
    pub fn open_introduction(&self) {
        let source = ScenarioSource::Text(scenarios::introduction::TEXT.to_owned());
        let new = NewRun::new(scenarios::introduction::run(), source);
        self.open(new, HistoryStep::Open);
    }

    /// Returns whether the current run is that of the first screen.
    pub fn shows_introduction(&self) -> bool {
        self.tab() == Tab::Learn && self.scenario_key().is_none()
    }

    /// Opens a healthy, idle cluster in the current tab.
    pub fn open_new_cluster(&self, servers: u64) {
        self.open(sandbox::new_cluster(servers), HistoryStep::NewCluster);
        self.update(Playback::leave_last_event);
    }

    /// Switches to Explore, and opens a copy of the current run there, up to the playhead and
    /// without its script.
    pub fn open_in_explore(&self) {
        let copy = self.with(|run, _| sandbox::without_script(run));
        let time_us = self.playhead().time_us;

        self.switch_tab(Tab::Explore);
        self.show_own_run();

        // Undo should return to Explore's run, which `open` discards if it still counts as unused.
        self.update(Playback::mark_visited);
        self.open(copy, HistoryStep::OpenInExplore);
        self.update(|playback| playback.jump_to(time_us));
    }

    /// Closes whatever is shown in place of the current tab's own run.
    fn show_own_run(&self) {
        self.suspend_replay();
        self.close_recording();
        self.close_live();
    }

    /// Switches to `tab`'s own run. An embed has no tabs.
    pub(super) fn show_tab(&self, tab: Tab) {
        if !self.0.tabs.borrow().is_embed {
            self.switch_tab(tab);
        }
        self.show_own_run();
    }

    /// Opens a share link in the tab that it names, or else in Explore, paused at the linked
    /// position. If the link is invalid, the player is unchanged.
    pub fn open_link(&self, fragment: &str) -> Result<(), LinkError> {
        let link = share_link::decode(fragment)?;

        // Learn only shows chapters. Build and the labs do not open linked runs.
        let is_chapter = match link.source {
            ScenarioSource::BuiltIn(key) => scenarios::chapter(key).is_some(),
            ScenarioSource::Text(_) => false,
        };
        let tab = match share_link::tab(fragment, &[]) {
            Some(Tab::BreakIt) => Tab::BreakIt,
            Some(Tab::Learn) if is_chapter => Tab::Learn,
            _ => Tab::Explore,
        };
        self.open_decoded_link(&link, tab)
    }

    fn open_decoded_link(&self, link: &ShareLink, tab: Tab) -> Result<(), LinkError> {
        let run = link.unplayed_run()?;

        self.show_tab(tab);
        let step = self.undoable(HistoryStep::Open);
        self.update(|playback| playback.open_link(link, run, step));
        // An embed shows what its author chose, and does not give away what follows.
        if !self.0.tabs.borrow().is_embed {
            self.update(Playback::restore_later_actions);
        }
        self.resume_replay();
        Ok(())
    }

    /// Opens the scenario or link of an embed, and applies its settings. A recording must be open
    /// already.
    pub fn open_embed(&self, embed: &EmbedSettings) {
        self.0.tabs.borrow_mut().is_embed = true;
        if self.shows_recording() {
            self.update(|playback| playback.clip_recording(embed));
        } else {
            self.open_embedded_run(embed);
        }

        self.update(|playback| playback.speed = embed.speed);
        if let Some(theme) = &embed.theme {
            platform::set_theme(Some(theme));
        }
    }

    fn open_embedded_run(&self, embed: &EmbedSettings) {
        // Errors can be ignored: the link or text was validated when the URL was decoded.
        match (&embed.link, &embed.source) {
            (Some(link), _) => drop(self.open_decoded_link(link, Tab::Explore)),
            (_, ScenarioSource::BuiltIn(key)) => self.open_scenario(key),
            (_, ScenarioSource::Text(text)) => drop(self.open_text(text)),
        }

        // A link has its own seed, on which its actions depend.
        if embed.link.is_none()
            && let Some(seed) = embed.seed
        {
            self.restart(Some(seed));
        }
        if embed.clip.start.time > Time(0) {
            self.start_at(embed.clip.start.time, embed.link.is_some());
        }

        let settings = embed.clone();
        self.after_replay(move |player| player.update(|playback| playback.clip_run(&settings)));

        let is_interactive = embed.embedding.controls == EmbedControls::Full;
        self.update(|playback| playback.prompts.is_interactive = is_interactive);
    }

    /// Seeks to a time that may be far ahead. If a link is being replayed, waits for it, and
    /// gives up if the user cancels that replay.
    fn start_at(&self, time: Time, has_link: bool) {
        self.after_replay(move |player| {
            // The origin becomes `Link` when the replay arrives, and not if it is canceled.
            if !has_link || matches!(player.read(|playback| playback.origin), Origin::Link(_)) {
                player.replay_to(Position::at(time));
            }
        });
    }

    /// Restarts the scenario with the given seed, or with the current one if `seed` is `None`.
    /// A recording is only rewound.
    pub fn restart(&self, seed: Option<u64>) {
        if self.read(|playback| playback.origin) == Origin::Finished {
            return self.seek(0);
        }

        let seed = seed.unwrap_or(self.with(|run, _| run.seed()));
        if let Some(live) = self.live() {
            return live.restart(seed);
        }

        let scenario = self.with(|run, _| Arc::clone(run.scenario()));
        let fresh = Run::new(scenario, seed).with_event_index();
        let source = self.read(|playback| playback.work.source.clone());
        self.open(NewRun::new(fresh, source), HistoryStep::Restart);
    }

    /// Replaces the current tab's run. In Explore, this is a step that the user can undo.
    fn open(&self, new: NewRun, step: HistoryStep) {
        self.show_own_run();
        let step = self.undoable(step);
        self.update(|playback| playback.replace(new, step));
    }

    /// Returns `step` if the current tab lets the user return to a replaced run.
    fn undoable(&self, step: HistoryStep) -> Option<HistoryStep> {
        let keeps_runs = self.tab() == Tab::Explore && !self.0.tabs.borrow().is_embed;
        keeps_runs.then_some(step)
    }

    /// Returns the key of the current scenario, if it is a built-in one.
    pub fn scenario_key(&self) -> Option<&'static str> {
        self.read(|playback| match playback.work.source {
            ScenarioSource::BuiltIn(key) => Some(key),
            ScenarioSource::Text(_) => None,
        })
    }

    /// Returns the source text of the current scenario.
    pub fn scenario_text(&self) -> String {
        self.read(|playback| playback.work.source.text().to_owned())
    }

    /// Returns the current run as a scenario: its text, followed by the user's actions.
    pub fn run_text(&self) -> String {
        self.read(|playback| as_scenario(playback.work.source.text(), playback.run()))
    }

    /// Returns a share link that reproduces the current run and position. For a recording, Labs
    /// or Build, the link only names it. A live cluster links to Build. For a run that is too
    /// long for a link, the fragment is empty.
    pub fn link(&self) -> String {
        if self.tab() == Tab::Build || self.live().is_some() {
            return platform::playground_url(&share_link::with_tab(Tab::Build, "", ""));
        }
        if self.tab() == Tab::Labs {
            return platform::playground_url(&share_link::with_tab(Tab::Labs, "", ""));
        }
        if let Some(recorded) = self.recording() {
            let name = recorded.example.unwrap_or(share_link::RECORDING_FILE);
            let fragment = [share_link::RECORDING_PARAMETER, "=", name].concat();
            return platform::playground_url(&fragment);
        }
        platform::playground_url(&self.read(Playback::fragment).unwrap_or_default())
    }

    /// Returns the URL fragment for the embed code, which starts at the run's first caption, or else
    /// at the playhead. Returns `None` if the run is too long for a link.
    pub fn embed_fragment(&self) -> Option<String> {
        self.read(Playback::embed_fragment)
    }

    /// Returns whether the current run is too long for [`Player::link`].
    pub fn is_too_long_for_link(&self) -> bool {
        self.link().ends_with('#')
    }
}

/// Returns a run of `scenario` with its own seed, before the first event.
fn unplayed(scenario: Scenario, source: ScenarioSource) -> NewRun {
    let seed = scenario.seed;
    let run = Run::new(Arc::new(scenario), seed).with_event_index();
    NewRun::new(run, source)
}
