//! Everything that a user has made in a run, as one value.
//!
//! A [`RunDocument`] is what Undo returns to, what a reload restores and what the list of saved runs
//! holds. It describes the run without simulating it, so a document of any length opens at once.
//!
//! `format` has its only writer and its only reader.

mod caption_history;
mod format;
mod renames;

use std::rc::Rc;
use std::sync::Arc;

pub use caption_history::{CaptionEdit, CaptionHistory};
pub use format::EncodedDocument;
use raftworks_scenario::replay::export::as_scenario;
use raftworks_scenario::{Run, RunAction, RunCaption, Scenario};
use raftworks_sim::Action;
pub use renames::{HistoryMark, Rename, RenameHistory};

use crate::app::branches::BranchTree;
use crate::app::share_link::{Provenance, ScenarioSource};
use crate::describe::is_reverse;
use crate::editor::draft::Edits;
use crate::markup::emphasis;
use crate::timeline::Position;

/// A run with its branches, its undo history and the place where the user left it.
#[derive(Clone, Debug)]
pub struct RunDocument {
    /// The part that stays the same while the run plays.
    pub work: Work,
    /// The seed of every branch.
    pub seed: u64,
    /// The current branch.
    pub branch: BranchState,
    /// The playhead.
    pub bookmark: Bookmark,
}

/// The contents of a run apart from its current branch.
#[derive(Clone, Debug)]
pub struct Work {
    /// The scenario of every branch.
    pub source: ScenarioSource,
    /// The scenario's title, as plain text.
    pub title: String,
    /// Whether the user supplied the scenario's text, which is then worth keeping by itself.
    pub is_own_text: bool,
    /// The branches.
    pub tree: BranchTree<Rc<BranchState>>,
    /// The actions that the run came with, as from a link.
    pub inherited: Vec<RunAction>,
    /// The actions of each command that performed more than one. They are looked up by value, so a
    /// group stays valid when its actions are undone and redone.
    pub groups: Vec<Vec<RunAction>>,
    /// The editor's changes that have not been played.
    pub draft: Option<Edits>,
    /// The undo and redo stacks of the servers' names.
    pub renames: RenameHistory,
}

/// One history of a run.
#[derive(Clone, Default, Debug)]
pub struct BranchState {
    /// The user's actions, including those after the playhead.
    pub actions: Vec<RunAction>,
    /// Redo stack, with the most recently undone action last.
    pub undone: Vec<RunAction>,
    /// The user's captions, unless they are those of the scenario's text.
    pub captions: Option<Vec<RunCaption>>,
    /// The undo and redo stacks of the captions.
    pub caption_history: CaptionHistory,
    /// Number of events that have been played.
    pub played: u64,
    /// The simulation, if it is at hand. It only saves a replay, and is not stored.
    pub run: Option<Rc<Run>>,
}

/// The place at which a run continues.
#[derive(Clone, Default, Debug)]
pub struct Bookmark {
    /// The playhead.
    pub position: Position,
    /// Whether time passes there.
    pub motion: Motion,
    /// The moment to which a share link pointed, if the run comes from one.
    pub linked_moment: Option<u64>,
    /// The digest at the playhead, which detects a replay that diverges.
    pub provenance: Option<Provenance>,
    /// The number of moves, if the current branch has been played until it solved a challenge.
    pub winning_moves: Option<u32>,
}

/// The state of the Play button.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub enum Motion {
    /// The run is playing.
    Playing,
    /// The user has paused it.
    Paused,
    /// It stands still until the user acts.
    #[default]
    Idle,
}

impl RunDocument {
    /// Returns the document of an unplayed run of the user's own `text`, if that is valid.
    pub fn of_text(text: &str) -> Option<RunDocument> {
        let mut document = RunDocument::unplayed(ScenarioSource::Text(text.to_owned()))?;
        document.work.is_own_text = true;
        Some(document)
    }

    /// Returns the document of a run that has only a draft, which edits the scenario `original`.
    pub fn of_draft(draft: Edits) -> Option<RunDocument> {
        let mut document =
            RunDocument::unplayed(ScenarioSource::from_text(draft.original.clone()))?;
        document.work.draft = Some(draft);
        Some(document)
    }

    fn unplayed(source: ScenarioSource) -> Option<RunDocument> {
        let scenario = Scenario::parse(source.text()).ok()?;
        Some(RunDocument {
            work: Work::new(source, &scenario),
            seed: scenario.seed,
            branch: BranchState::default(),
            bookmark: Bookmark::default(),
        })
    }

    /// Returns the current branch's run, at any position. Returns `None` if the scenario is invalid.
    pub fn run(&self) -> Option<Run> {
        if let Some(run) = &self.branch.run {
            return Some(run.fork());
        }
        let scenario = Scenario::parse(self.work.source.text()).ok()?;
        let run = Run::replay(Arc::new(scenario), self.seed, self.branch.actions.clone());
        let captions = self.branch.captions.as_deref();
        Some(run.with_event_index().with_captions(captions))
    }

    /// Returns the current branch as a scenario: its text, followed by the user's actions.
    pub fn text(&self) -> Option<String> {
        Some(as_scenario(self.work.source.text(), &self.run()?))
    }

    /// Returns whether the user has made anything here that they could lose.
    pub fn has_work(&self) -> bool {
        self.work.draft.is_some() || self.has_work_besides_draft()
    }

    /// Returns whether the run would be worth keeping without its draft.
    pub fn has_work_besides_draft(&self) -> bool {
        self.work.is_own_text
            || self.work.tree.all().len() > 1
            || !self.work.renames.is_empty()
            || !self.branch.undone.is_empty()
            || !self.branch.caption_history.is_empty()
            || self.branch.actions != self.work.inherited
    }

    /// Returns whether the user has supplied the scenario's text, and has added nothing to it.
    pub fn is_only_text(&self) -> bool {
        self.work.is_own_text
            && self.work.draft.is_none()
            && self.work.tree.branches().count() == 1
            && self.branch.actions.is_empty()
            && self.branch.captions.is_none()
    }

    /// Returns whether the user has changed a caption in any branch.
    pub fn has_edited_captions(&self) -> bool {
        self.work.tree.all().iter().any(|branch| {
            let state = branch.stored.as_deref().unwrap_or(&self.branch);
            !state.caption_history.is_empty()
        })
    }

    /// Drops the simulations of all other branches, and that of the current one if it has more than
    /// `max_events`. They are replayed when they are needed.
    pub fn drop_simulations(&mut self, max_events: u64) {
        self.branch.run.take_if(|run| run.frontier() > max_events);
        for state in self.work.tree.stored_mut() {
            Rc::make_mut(state).run = None;
        }
    }
}

impl Work {
    /// Creates the contents of a run of `scenario` that the user has not changed.
    pub fn new(source: ScenarioSource, scenario: &Scenario) -> Work {
        Work {
            source,
            title: emphasis::plain(&scenario.title),
            is_own_text: false,
            tree: BranchTree::default(),
            inherited: Vec::new(),
            groups: Vec::new(),
            draft: None,
            renames: RenameHistory::default(),
        }
    }

    /// Returns the actions at the end of `actions` that one command performed.
    pub fn last_command<'a>(&self, actions: &'a [RunAction]) -> &'a [RunAction] {
        let group = self.groups.iter().rfind(|group| actions.ends_with(group));
        let length = group.map_or_else(
            || ungrouped_length(actions.last_chunk(), actions.last_chunk()),
            Vec::len,
        );
        &actions[actions.len().saturating_sub(length)..]
    }

    /// Returns the actions at the start of `actions` that one command performed.
    pub fn first_command<'a>(&self, actions: &'a [RunAction]) -> &'a [RunAction] {
        let group = self.groups.iter().rfind(|group| actions.starts_with(group));
        let length = group.map_or_else(
            || ungrouped_length(actions.first_chunk(), actions.first_chunk()),
            Vec::len,
        );
        &actions[..length.min(actions.len())]
    }
}

impl BranchState {
    /// Returns the branch's run, at any position. Unless it was at hand, it takes the past that it
    /// has in common with `sibling`, which is another branch of the same run.
    pub fn to_run(&self, sibling: &Run) -> Run {
        if let Some(run) = &self.run {
            return run.fork();
        }
        let captions = self.captions.as_ref();
        let mut run = sibling.fork_with_actions(self.actions.clone(), self.played);
        run.set_captions(captions.unwrap_or(&sibling.scenario().captions));
        run
    }
}

/// Returns the number of actions in a command that has no recorded group, as in a link. `pair` is
/// the next two actions to undo or redo, and `triple` the next three, in the order of the run.
///
/// The playground may insert `TakeOver` directly before the user's action, and `StopRetrying`
/// directly after it. They then form one step, and so do the two directions of a link.
fn ungrouped_length(pair: Option<&[RunAction; 2]>, triple: Option<&[RunAction; 3]>) -> usize {
    if let Some([first, _, last]) = triple
        && first.action == Action::TakeOver
        && last.action == Action::StopRetrying
        && first.number + 2 == last.number
    {
        return 3;
    }

    let is_one_step = pair.is_some_and(|[first, second]| {
        let is_implied = first.action == Action::TakeOver || second.action == Action::StopRetrying;
        (is_implied || is_reverse(&first.action, &second.action))
            && first.number + 1 == second.number
    });
    if is_one_step { 2 } else { 1 }
}
