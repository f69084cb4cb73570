//! One run as the user sees it: its playhead, its speed, its branches and its undo history.
//!
//! The [`Pacer`] decides how fast time passes. A playback decides only whether it passes ([`Wait`])
//! and where it will stop ([`Destination`]).
//!
//! - `play`, `seek`: move the playhead gradually, or at once.
//! - `steps`, `prompts`: Next and Back; questions, bets and invitations.
//! - `clip`: the range to which an embed or a recording is limited.
//! - `actions`, `captions`, `branches`, `undo`: changes to the run.
//! - `takeover`: the actions that stop a scenario's script.
//! - `lesson`: the way back to a presented lesson after such actions.
//! - `document`, `replaced_runs`: the run as a value, and the runs that Undo returns to.
//! - `figure`: the steps of an embed with one button.
//! - `challenge`: the start of a challenge, its solution, and the way back from a mistake.
//! - `link`: share links.

mod actions;
pub(super) mod branches;
mod captions;
mod challenge;
mod clip;
mod document;
mod figure;
mod lesson;
mod link;
mod play;
mod prompts;
mod replaced_runs;
mod seek;
mod steps;
mod takeover;
mod undo;

use std::cell::RefCell;
use std::rc::Rc;
use std::sync::atomic::{AtomicU64, Ordering};

pub(super) use document::IMMEDIATE_EVENTS;
pub use prompts::Answer;
use raftworks_scenario::{Run, RunAction};
use raftworks_sim::Time;
use raftworks_view::app::document::{Bookmark, CaptionHistory, Motion, Work};
use raftworks_view::app::figure::Figure;
use raftworks_view::app::sandbox::{DEFAULT_SERVERS, NewRun, new_cluster};
pub use raftworks_view::timeline::Position;
use raftworks_view::timeline::steps::{Hold, Steps};
use raftworks_view::timeline::{Announcer, Pacer, Playhead, Speed, Stop};
pub(super) use replaced_runs::ReplacedRun;
pub use steps::StepPosition;

use super::saved_runs::Entry;

/// A run and the state of its playback.
pub struct Playback {
    run: Run,
    /// The scenario, the draft and the branches, of which `run` is the current one.
    pub work: Work,
    /// Redo stack, with the most recently undone action last.
    undone: Vec<RunAction>,
    caption_history: CaptionHistory,
    /// Number of events that had been played when the run was left, until it is restored that far.
    played: u64,
    /// The run's place among the saved runs.
    pub(super) entry: Entry,
    pub(super) replaced: replaced_runs::ReplacedRuns,
    /// Identifies the event history. No two playbacks share a generation.
    pub(super) generation: u64,
    run_id: u64,
    /// The way in which the run got here.
    pub origin: Origin,
    /// The place at which the run continues after [`Wait::Restore`].
    restores_to: Bookmark,

    pacer: Pacer,
    /// The speed that the user or the embedding page has chosen.
    pub speed: Speed,
    /// The reason why time stands still, if it does.
    wait: Option<Wait>,
    /// Survives a pause, so that Play continues toward it.
    destination: Option<Destination>,
    clip: clip::ClipState,
    /// The steps of the run, if it is played by the single button of an embed.
    figure: Option<Rc<Figure>>,
    /// Whether `figure` loops its heartbeats by itself at a step. Ignored without a figure.
    figure_idles: bool,

    /// The user's answers and bets.
    pub prompts: prompts::Prompts,
    /// Chooses the labels for screen readers.
    announcer: Announcer,
    /// The labels and the results of requests that have yet to be spoken, oldest first.
    pub(super) announcements: Vec<String>,
    pub(super) notice: Option<Notice>,
    /// Cache of the steps. Finding them simulates ahead, so it waits until a view asks.
    steps: RefCell<Option<Rc<Steps>>>,
}

/// The way in which a run got into its playback.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Origin {
    /// It is a tab's initial cluster, which nobody has seen or changed.
    Unused,
    /// It is an ordinary run.
    Opened,
    /// It comes from a share link, which pointed to this moment.
    Link(u64),
    /// It was simulated elsewhere and takes no actions: a recording, or a test run in Build.
    Finished,
}

/// The reason why playback waits.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Wait {
    /// The user has paused, stepped or sought.
    User,
    /// Playback has not started, or has stopped by itself. In Explore, an action starts it.
    Idle,
    /// A dialog covers the run. Playback continues when it closes.
    Dialog,
    /// The user has selected a message. Playback continues when they deselect it.
    Selection,
    /// A seek needs events that take long to simulate, or that a worker has yet to deliver.
    /// Playback continues afterward if `then_plays` is set.
    Seek { target: Position, then_plays: bool },
    /// The run has yet to be replayed to where it was left.
    Restore,
}

/// The point at which playback is going to pause. Any seek or action cancels it.
enum Destination {
    /// The next caption.
    Step(Hold),
    /// The caption whose step is being replayed, and the run as it is there.
    Replay(Hold, Rc<Run>),
    /// The next change, or the failure in "Break it".
    Stop(Stop),
    /// The outcome of an action by a user who prefers reduced motion.
    Outcome(Time),
}

/// A message for the user.
pub(super) struct Notice {
    pub(super) text: String,
    /// The [screen time](Pacer::screen_ms) at which the notice disappears. A notice that has one
    /// concerns the current position, so a seek removes it too.
    expiry_ms: Option<f64>,
}

impl Default for Playback {
    fn default() -> Playback {
        let mut playback = Playback::new(new_cluster(DEFAULT_SERVERS));
        playback.leave_last_event();
        playback.origin = Origin::Unused;
        playback
    }
}

impl Playback {
    /// Creates a paused playback.
    pub fn new(new: NewRun) -> Playback {
        Playback {
            pacer: Pacer::at(&new.run, new.run.world().now()),
            work: Work::new(new.source, new.run.scenario()),
            run: new.run,
            undone: Vec::new(),
            caption_history: CaptionHistory::default(),
            played: 0,
            entry: Entry::new(),
            replaced: replaced_runs::ReplacedRuns::default(),
            generation: new_generation(),
            run_id: new_generation(),
            origin: Origin::Opened,
            restores_to: Bookmark::default(),
            speed: Speed::default(),
            wait: Some(Wait::Idle),
            destination: None,
            clip: clip::ClipState::default(),
            figure: None,
            figure_idles: false,
            prompts: prompts::Prompts::default(),
            announcer: Announcer::default(),
            announcements: Vec::new(),
            notice: None,
            steps: RefCell::default(),
        }
    }

    /// Returns the run.
    pub fn run(&self) -> &Run {
        &self.run
    }

    /// Returns a number that changes when another run is loaded, but not when this one is changed
    /// or forked. No two playbacks share it.
    pub fn run_id(&self) -> u64 {
        self.run_id
    }

    pub(super) fn pacer(&self) -> &Pacer {
        &self.pacer
    }

    /// Returns the simulated time on display, and whether it is running.
    pub fn playhead(&self) -> Playhead {
        Playhead {
            time_us: self.pacer.now().0,
            playing: match self.wait {
                None => true,
                Some(Wait::Seek { then_plays, .. }) => then_plays,
                Some(Wait::Restore) => self.restores_to.motion == Motion::Playing,
                Some(Wait::User | Wait::Idle | Wait::Dialog | Wait::Selection) => false,
            },
        }
    }

    /// Records that the user sees the run. Returns whether it was unused until now.
    pub fn mark_visited(&mut self) -> bool {
        let was_unused = self.origin == Origin::Unused;
        if was_unused {
            self.origin = Origin::Opened;
        }
        was_unused
    }

    pub(super) fn notify(&mut self, text: String) {
        self.notice = Some(Notice {
            text,
            expiry_ms: None,
        });
    }

    /// Replaces the run and its branches. The speed and the replaced runs stay.
    pub(super) fn load(&mut self, new: NewRun) {
        debug_assert!(new.run.event_index().is_some(), "views need the index");
        self.work = Work::new(new.source, new.run.scenario());
        self.work.inherited = new.run.actions().to_vec();
        self.run = new.run;
        self.undone.clear();
        self.caption_history = CaptionHistory::default();
        self.played = 0;
        self.entry = Entry::new();
        self.next_generation();
        self.run_id = self.generation;

        self.origin = Origin::Opened;
        self.notice = None;
        self.clip = clip::ClipState::default();
        self.figure = None;
        self.prompts.reset();

        // It was another run that was interrupted, so this one must not resume.
        if matches!(self.wait, Some(Wait::Dialog | Wait::Selection)) {
            self.wait = Some(Wait::Idle);
        }

        self.jump_to(self.run.world().now().0);
        self.enter_challenge();
    }

    /// Invalidates everything that was derived from the event history.
    fn next_generation(&mut self) {
        self.generation = new_generation();
        self.steps.take();
    }
}

fn new_generation() -> u64 {
    static NEXT: AtomicU64 = AtomicU64::new(1);
    NEXT.fetch_add(1, Ordering::Relaxed)
}
