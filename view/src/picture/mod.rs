//! The picture of a cluster: servers on a ring, links, messages on their way, clients.
//!
//! It is made as parts, each an SVG group with a name of its own, so that the page
//! changes only those that are different. `film` makes files of them that move by themselves.
//! `layout` says where things stand, `painter` puts servers, links and messages together, and
//! `moving` knows what moves between two events.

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

/// The class of a picture that is about this.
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

/// How the cluster is looked at.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub struct Look<'a> {
    /// What is selected.
    pub selection: Selection,
    /// What the moment is about.
    pub about: Option<Topic>,
    /// The servers that the reader is asked to do something to.
    pub invited: &'a [ServerId],
    /// The servers on one side of a partition that is being drawn.
    pub side: &'a [ServerId],
    /// Servers at which a property failed, and what stands beside them.
    pub wrong: &'a [(ServerId, String)],
    /// Messages that led there: from, to, what it was, and whether a rule forbids it.
    pub arrows: &'a [(ServerId, ServerId, String, bool)],
    /// Whether the reader is drawn, too: as a client that can write.
    pub has_reader: bool,
    /// What a laboratory takes to be so.
    pub what_if: Option<&'a Imagined>,
}

/// One part of the picture: a group of its own.
#[derive(Clone, PartialEq, Debug)]
pub struct Part {
    /// Tells it from all others, for as long as it is there.
    pub key: String,
    /// Its classes.
    pub class: String,
    /// What it is, for those who hear the page; nothing for what is only drawn.
    pub name: String,
    /// What it selects.
    pub selection: Selection,
    /// What it shows, for views that light up together.
    pub of: String,
    /// What is inside, as SVG.
    pub inside: String,
    /// What moves it.
    pub moves: Moves,
}

/// What moves a part between two events.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Moves {
    /// Nothing.
    Never,
    /// It is on its way.
    Message(raftworks_sim::MessageId),
    /// So are all of one direction, drawn as one.
    Crowd(Ends),
    /// Its ring drains.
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

/// The picture of a cluster at a moment, from the back to the front.
pub fn picture(world: &World, layout: &Layout, look: &Look<'_>) -> Vec<Part> {
    let parts = Painter::default().paint(world, layout, look);
    parts.into_iter().map(Rc::unwrap_or_clone).collect()
}

/// The clients that take part: the reader only when asked for, or where the scenario asks for
/// something in their name.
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

/// As an attribute.
pub fn translate(at: Point) -> String {
    let number = crate::fixed::tenths;
    format!("translate({} {})", number(at.x), number(at.y))
}

#[cfg(test)]
mod tests;
