//! The cluster view: an SVG drawing of the servers, their logs and links, the in-flight messages
//! and the clients. The servers form a ring, or rows in which the logs are aligned by index.
//!
//! The drawing is a list of [`SvgPart`]s, each an SVG group with a stable key, so that the front
//! end can patch only the groups that changed. [`ClusterLayout`] positions the elements, and
//! [`Painter`] draws them once per event. Between events, [`poses`] gives the positions of the
//! messages and the state of the election timeout rings for each frame.
//!
//! - `server`, `client`, `message`, `message_groups`, `links`, `partitions`, `cells`: the drawn
//!   elements.
//! - `mentions`: the indexes and servers that a caption names, which are highlighted.
//! - `layout`, `rows`, `painter`, `motion`, `timers`: positioning, assembly and animation.
//! - `cluster.css`: the colour palette and the styles of all drawn elements.
//! - `legend`: the key to the shapes.
//! - `animated_svg`, `export_style`: self-contained SVG files.

pub mod animated_svg;
mod cells;
mod client;
pub mod export_style;
pub mod layout;
pub mod legend;
mod links;
mod message;
mod message_groups;
pub mod motion;
mod outlines;
mod painter;
mod partitions;
mod rows;
mod server;
mod timers;

use std::ops::Range;
use std::rc::Rc;

pub use layout::{ClusterLayout, Picture, Viewport};
use message_groups::Endpoints;
pub use motion::{
    AnimationFrame, Pose, message_opacity, message_position, nearest, poses, position_of,
};
pub use painter::Painter;
pub use raftworks_scenario::CaptionTopic;
use raftworks_scenario::{Directive, ScenarioStep, ScenarioWorld};
use raftworks_sim::{Action, ServerId};
pub use server::{VoteStatus, votes};
pub use timers::ElectionTimers;

use crate::markup::svg::Point;
use crate::selection::Selection;

/// Returns the CSS class that emphasizes the elements related to `topic`.
pub fn topic_class(topic: CaptionTopic) -> &'static str {
    match topic {
        CaptionTopic::Writes => "about-writes",
        CaptionTopic::Messages => "about-messages",
        CaptionTopic::ElectionTimer => "about-timers",
        CaptionTopic::Votes => "about-votes",
        CaptionTopic::Terms => "about-terms",
        CaptionTopic::Logs => "about-logs",
        CaptionTopic::Values => "about-values",
        CaptionTopic::Links => "about-links",
        CaptionTopic::Members => "about-members",
        CaptionTopic::Progress => "about-progress",
    }
}

/// UI state that affects how the cluster is drawn.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub struct DrawOptions<'a> {
    /// The selected element.
    pub selection: Selection,
    /// Topic of the current caption, which determines the details that are emphasized.
    pub topic: Option<CaptionTopic>,
    /// Servers that the scenario invites the user to act on.
    pub invited: &'a [ServerId],
    /// Servers on one side of the partition that the user is defining.
    pub partition_side: &'a [ServerId],
    /// Servers involved in a property violation, each with its label.
    pub violators: &'a [(ServerId, String)],
    /// Messages that led to the violation: sender, receiver, label, and whether a rule forbids the
    /// message.
    pub violation_arrows: &'a [(ServerId, ServerId, String, bool)],
    /// The number of writes that came before a crash, after which aligned logs draw a line.
    pub writes_before_crash: Option<u64>,
}

/// One SVG group of a drawing.
#[derive(Clone, PartialEq, Debug)]
pub struct SvgPart {
    /// Unique key, stable for as long as the element exists.
    pub key: String,
    /// Space-separated CSS classes.
    pub class: String,
    /// Accessible name for screen readers. Empty for decorative parts.
    pub accessible_name: String,
    /// The element that a click on this part selects.
    pub selection: Selection,
    /// Serialized `HoverTarget`, used to highlight related elements across views.
    pub hover_target: String,
    /// SVG markup inside the group.
    pub markup: String,
    /// The animation applied between events.
    pub motion: Motion,
}

/// The animation of an [`SvgPart`] between events.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Motion {
    /// The part is static.
    Static,
    /// The part follows this in-flight message.
    Message(raftworks_sim::MessageId),
    /// The part follows the mean position of all messages between these endpoints.
    MessageGroup(Endpoints),
    /// The part contains this server's election timeout ring, which drains over time.
    ElectionTimer(ServerId),
}

impl SvgPart {
    fn decorative(key: &str, class: &str, markup: String) -> SvgPart {
        SvgPart {
            key: key.to_owned(),
            class: class.to_owned(),
            accessible_name: String::new(),
            selection: Selection::Nothing,
            hover_target: String::new(),
            markup,
            motion: Motion::Static,
        }
    }
}

/// Appends the name of each state that is set to `class`. The names start with a space.
fn with_states(mut class: String, states: &[(bool, &str)]) -> String {
    for (_, name) in states.iter().filter(|(is_set, _)| *is_set) {
        class.push_str(name);
    }
    class
}

/// Draws the cluster without caching and returns the parts from back to front.
pub fn draw_cluster(
    world: &ScenarioWorld,
    layout: &ClusterLayout,
    options: &DrawOptions<'_>,
) -> Vec<SvgPart> {
    let parts = Painter::default().paint(world, layout, options);
    parts.into_iter().map(Rc::unwrap_or_clone).collect()
}

/// Returns the IDs of the clients to draw.
///
/// The user's client (ID 0) is included only if `has_user` is set or the scenario issues requests
/// through it.
pub fn visible_clients(world: &ScenarioWorld, has_user: bool) -> Range<u32> {
    let is_client_request = |step: &ScenarioStep| match &step.directive {
        Directive::Act(action) | Directive::Invite(action) => matches!(
            action,
            Action::Write { .. }
                | Action::WriteOnce { .. }
                | Action::Read { .. }
                | Action::CompareAndSet { .. }
        ),
        _ => false,
    };
    let includes_user = has_user || world.scenario().steps.iter().any(is_client_request);
    // A client that an action has created is drawn only while its write is of interest.
    let writes = world
        .side_clients()
        .into_iter()
        .flat_map(|clients| &clients.writes);
    let senders = writes.map(|write| write.client.0);
    let last = senders.fold(world.settings().clients.len() as u32, u32::max);
    u32::from(!includes_user)..last + 1
}

/// Formats `at` as the value of an SVG `transform` attribute.
pub fn translate(at: Point) -> String {
    let number = crate::markup::number::tenths;
    format!("translate({} {})", number(at.x), number(at.y))
}

#[cfg(test)]
mod tests;
