//! The cluster view: an SVG drawing of the servers in a ring, their links, the in-flight messages
//! and the clients.
//!
//! The drawing is a list of [`SvgPart`]s, each an SVG group with a stable key, so that the front
//! end can patch only the groups that changed. [`ClusterLayout`] positions the elements, and
//! [`Painter`] draws them once per event. Between events, [`poses`] gives the positions of the
//! messages and the state of the election timeout rings for each frame.

mod client;
mod crowds;
pub mod film;
mod imagined;
pub mod layout;
mod links;
mod logs;
mod message;
pub mod moving;
mod painter;
mod server;
mod sides;
pub mod sketch;
pub mod style;
pub mod svg;

use std::ops::Range;
use std::rc::Rc;

pub use imagined::Imagined;
pub use layout::{Layout, Room};
pub use moving::{
    Drawn, Pose, message_at, message_opacity, nearest, patience_left, place_of, poses,
};
pub use painter::Painter;
pub use raftworks_sim::scenario::Topic;
use raftworks_sim::scenario::{Order, Step};
use raftworks_sim::{Action, ServerId, World};
pub use server::{Vote, votes};
pub use svg::Point;

use crate::Selection;
use crowds::Ends;

/// Returns the CSS class that emphasizes the elements related to `topic`.
pub fn class_of(topic: Topic) -> &'static str {
    match topic {
        Topic::Writes => "about-writes",
        Topic::Messages => "about-messages",
        Topic::Patience => "about-patience",
        Topic::Votes => "about-votes",
        Topic::Terms => "about-terms",
        Topic::Logs => "about-logs",
        Topic::Values => "about-values",
        Topic::Links => "about-links",
        Topic::Members => "about-members",
    }
}

/// UI state that affects how the cluster is drawn.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub struct Look<'a> {
    /// The selected element.
    pub selection: Selection,
    /// Topic of the current caption, which determines the details that are emphasized.
    pub about: Option<Topic>,
    /// Servers that the scenario invites the user to act on.
    pub invited: &'a [ServerId],
    /// Servers on one side of the partition that the user is defining.
    pub side: &'a [ServerId],
    /// Servers involved in a property violation, each with its label.
    pub wrong: &'a [(ServerId, String)],
    /// Messages that led to the violation: sender, receiver, label, and whether a rule forbids the
    /// message.
    pub arrows: &'a [(ServerId, ServerId, String, bool)],
    /// Whether the user's own client is drawn as an interactive element.
    pub has_reader: bool,
    /// Hypothetical state that a lab shows in place of the actual one.
    pub what_if: Option<&'a Imagined>,
}

/// One SVG group of a drawing.
#[derive(Clone, PartialEq, Debug)]
pub struct Part {
    /// Unique key, stable for as long as the element exists.
    pub key: String,
    /// Space-separated CSS classes.
    pub class: String,
    /// Accessible name for screen readers. Empty for decorative parts.
    pub name: String,
    /// The element that a click on this part selects.
    pub selection: Selection,
    /// Serialized `HoverTarget`, used to highlight related elements across views.
    pub of: String,
    /// SVG markup inside the group.
    pub inside: String,
    /// The animation applied between events.
    pub moves: Moves,
}

/// The animation of an [`SvgPart`] between events.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Moves {
    /// The part is static.
    Never,
    /// The part follows this in-flight message.
    Message(raftworks_sim::MessageId),
    /// The part follows the mean position of all messages between these endpoints.
    Crowd(Ends),
    /// The part contains this server's election timeout ring, which drains over time.
    Patience(ServerId),
}

impl Part {
    fn drawn(key: &str, class: &str, inside: String) -> Part {
        Part {
            key: key.to_owned(),
            class: class.to_owned(),
            name: String::new(),
            selection: Selection::Nothing,
            of: String::new(),
            inside,
            moves: Moves::Never,
        }
    }
}

/// Draws the cluster without caching and returns the parts from back to front.
pub fn picture(world: &World, layout: &Layout, look: &Look<'_>) -> Vec<Part> {
    let parts = Painter::default().paint(world, layout, look);
    parts.into_iter().map(Rc::unwrap_or_clone).collect()
}

/// Returns the IDs of the clients to draw.
///
/// The user's client (ID 0) is included only if `has_user` is set or the scenario issues requests
/// through it.
pub fn clients_of(world: &World, has_reader: bool) -> Range<u32> {
    let asks = |step: &Step| match &step.order {
        Order::Act(action) | Order::Invite(action) => matches!(
            action,
            Action::Write { .. } | Action::Read { .. } | Action::CompareAndSet { .. }
        ),
        _ => false,
    };
    let takes_part = has_reader || world.scenario().steps.iter().any(asks);
    u32::from(!takes_part)..world.clients().len() as u32
}

/// Formats `at` as the value of an SVG `transform` attribute.
pub fn translate(at: Point) -> String {
    let number = crate::fixed::tenths;
    format!("translate({} {})", number(at.x), number(at.y))
}

#[cfg(test)]
mod tests;
