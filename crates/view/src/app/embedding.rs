//! Settings for a simulation that is embedded in another web page: which views to show, which
//! controls to offer, and which part of the run to play.

use std::pin::pin;
use std::task::{Context, Poll, Waker};

use raftworks_scenario::{Run, parse_time};
use raftworks_sim::Time;

use crate::app::state::Panel;
use crate::markup::emphasis;

/// Maximum number of events that [`seek_caption`] simulates.
const MAX_SEARCHED_EVENTS: u32 = 200_000;
/// Number of events that [`seek_caption`] simulates between two pauses.
const EVENTS_PER_PAUSE: u32 = 64;

/// A view shown next to the caption.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum EmbedView {
    /// The cluster view.
    Cluster,
    /// The message sequence diagram.
    Sequence,
    /// The Raft vs. CRDTs comparison, the default for a scenario with an `application`.
    Crdt,
    /// The tabs of a recording, with its properties and steps.
    RecordingPanels,
    /// One of the playground's panels.
    Panel(Panel),
}

/// The values of the `views` attribute. The logs are part of the cluster view.
pub const VIEWS: [(&str, EmbedView); 4] = [
    ("cluster", EmbedView::Cluster),
    ("logs", EmbedView::Cluster),
    ("sequence", EmbedView::Sequence),
    ("requests", EmbedView::Panel(Panel::Requests)),
];

/// The controls offered to the user.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum EmbedControls {
    /// Playback controls and fault injection. Playback waits at `invite` and `bet`.
    #[default]
    Full,
    /// Playback controls only.
    Basic,
    /// One button that plays the steps of a [figure](crate::app::figure).
    Button,
    /// No controls. The host page drives the player.
    None,
}

/// The values of the `controls` attribute.
pub const CONTROLS: [(&str, EmbedControls); 4] = [
    ("full", EmbedControls::Full),
    ("basic", EmbedControls::Basic),
    ("button", EmbedControls::Button),
    ("none", EmbedControls::None),
];

/// The layout of an embedded player.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Embedding {
    /// The views, from top to bottom.
    pub views: Vec<EmbedView>,
    /// The controls offered to the user.
    pub controls: EmbedControls,
    /// Whether playback starts when the player scrolls into view.
    pub autoplay: bool,
}

impl Default for Embedding {
    fn default() -> Embedding {
        Embedding {
            views: vec![EmbedView::Cluster],
            controls: EmbedControls::default(),
            autoplay: true,
        }
    }
}

/// Looks up a name in [`VIEWS`] or [`CONTROLS`].
pub fn find<T: Copy>(table: &[(&str, T)], name: &str) -> Option<T> {
    table
        .iter()
        .find(|(key, _)| *key == name)
        .map(|(_, value)| *value)
}

/// A position in a run, given as a time or as a caption. The default is time zero.
#[derive(Clone, Copy, Default, Debug)]
pub struct Position {
    /// The virtual time.
    pub time: Time,
    /// The event count, if the position is that of a caption. The time alone would also include
    /// the events that follow the caption in the same instant, and one of them may replace it.
    pub caption_moment: Option<u64>,
}

impl Position {
    /// Returns the position after all events up to and including `time`.
    pub fn at(time: Time) -> Position {
        Position {
            time,
            caption_moment: None,
        }
    }

    /// Parses `text` as a time, or else advances `run` until its caption starts with `text`. The
    /// markers of bold terms are ignored.
    ///
    /// Returns `None` if the scenario ends first, or the search reaches its limit of events.
    pub fn resolve(run: &mut Run, text: &str) -> Option<Position> {
        without_pauses(Position::resolve_with_pauses(run, text, &mut async || {}))
    }

    /// Like [`Position::resolve`], but awaits `pause` every few events so that a browser stays
    /// responsive.
    pub(crate) async fn resolve_with_pauses(
        run: &mut Run,
        text: &str,
        pause: &mut impl AsyncFnMut(),
    ) -> Option<Position> {
        if let Some(time) = parse_time(text) {
            return Some(Position::at(time));
        }

        let time = seek_caption(run, text, pause).await?;
        Some(Position {
            time,
            caption_moment: Some(run.moment()),
        })
    }

    /// Moves the playhead of `run` to this position.
    pub fn seek(self, run: &mut Run) {
        if let Some(moment) = self.caption_moment {
            run.seek(moment);
        } else {
            run.seek_time(self.time);
        }
    }
}

/// Advances `run` until its caption starts with `prefix`, and returns the time.
async fn seek_caption(run: &mut Run, prefix: &str, pause: &mut impl AsyncFnMut()) -> Option<Time> {
    let prefix = emphasis::plain(prefix);
    for searched in 1..=MAX_SEARCHED_EVENTS {
        let world = run.world();
        if let Some(caption) = world.caption()
            && emphasis::plain(&caption.text).starts_with(&prefix)
        {
            return Some(world.now());
        }

        run.next_event_by(run.scenario().until)?;
        if searched % EVENTS_PER_PAUSE == 0 {
            pause().await;
        }
    }
    None
}

/// Runs a future whose pauses all complete at once.
pub(crate) fn without_pauses<T>(future: impl Future<Output = T>) -> T {
    match pin!(future).poll(&mut Context::from_waker(Waker::noop())) {
        Poll::Ready(value) => value,
        Poll::Pending => unreachable!("the future has nothing to wait for"),
    }
}
