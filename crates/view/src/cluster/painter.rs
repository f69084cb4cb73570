//! Draws the cluster's servers, links and messages as a list of SVG groups, called *parts*. The
//! parts for links and messages are cached between redraws.
//!
//! A cluster of 25 servers can have hundreds of links and messages, of which an event changes only
//! a few. Unchanged parts are reused rather than drawn again.

use std::rc::Rc;

use raftworks_scenario::{Details, ScenarioWorld};

use super::links::{LinkView, links, violation_arrows};
use super::message::{MessageMarker, messages};
use super::message_groups::{MessageGroup, has_too_many_messages, message_groups};
use super::outlines::caption_outlines;
use super::partitions::partition;
use super::{ClusterLayout, DrawOptions, SvgPart, client, rows, server};

/// Draws the cluster view and caches its links and messages between calls.
#[derive(Default)]
pub struct Painter {
    cached_for: Option<ClusterLayout>,
    links: PartCache,
    messages: PartCache,
}

/// All inputs of a cached part, apart from the layout.
#[derive(PartialEq)]
enum PartKey {
    Link(LinkView),
    Message(MessageMarker),
    MessageGroup(MessageGroup),
}

/// The parts from the previous call, in order, each with its cache key.
#[derive(Default)]
struct PartCache(Vec<(PartKey, Rc<SvgPart>)>);

impl Painter {
    /// Draws the cluster and returns the parts from back to front. Parts that persist between calls
    /// keep their relative order.
    pub fn paint(
        &mut self,
        world: &ScenarioWorld,
        layout: &ClusterLayout,
        options: &DrawOptions<'_>,
    ) -> Vec<Rc<SvgPart>> {
        if self.cached_for.as_ref() != Some(layout) {
            *self = Painter {
                cached_for: Some(layout.clone()),
                ..Painter::default()
            };
        }
        let mut parts = Vec::new();
        let add = |parts: &mut Vec<Rc<SvgPart>>, more: Vec<SvgPart>| {
            parts.extend(more.into_iter().map(Rc::new));
        };
        parts.extend(rows::backdrop(world, layout, options).map(Rc::new));
        parts.extend(partition(world, layout, options).map(Rc::new));
        add(&mut parts, caption_outlines(world, layout));
        let links = links(world, layout, options).into_iter().map(PartKey::Link);
        self.links.redraw(links.collect(), layout, &mut parts);
        let in_flight_keys = in_flight_keys(world, layout, options);
        self.messages.redraw(in_flight_keys, layout, &mut parts);
        add(&mut parts, violation_arrows(world, layout, options));
        add(&mut parts, server::servers(world, layout, options));
        add(&mut parts, client::clients(world, layout, options));
        parts
    }
}

fn in_flight_keys(
    world: &ScenarioWorld,
    layout: &ClusterLayout,
    options: &DrawOptions<'_>,
) -> Vec<PartKey> {
    let has_network = layout.details.contains(Details::NETWORK);
    if !has_network || !options.violation_arrows.is_empty() {
        Vec::new()
    } else if has_too_many_messages(world) {
        message_groups(world)
            .into_iter()
            .map(PartKey::MessageGroup)
            .collect()
    } else {
        let messages = messages(world, layout, options).into_iter();
        messages.map(PartKey::Message).collect()
    }
}

impl PartCache {
    /// Appends a part for each key to `parts`, and draws only those that are not cached.
    fn redraw(&mut self, keys: Vec<PartKey>, layout: &ClusterLayout, parts: &mut Vec<Rc<SvgPart>>) {
        let before = std::mem::take(&mut self.0);
        let mut rest = &before[..];
        for key in keys {
            let part = if let Some(index) = rest.iter().position(|(old, _)| *old == key) {
                let part = Rc::clone(&rest[index].1);
                rest = &rest[index + 1..];
                part
            } else {
                Rc::new(match &key {
                    PartKey::Link(link) => link.draw(layout),
                    PartKey::Message(message) => message.draw(layout),
                    PartKey::MessageGroup(group) => group.draw(layout),
                })
            };
            parts.push(Rc::clone(&part));
            self.0.push((key, part));
        }
    }
}
