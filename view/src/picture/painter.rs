//! Assembles the cluster view, caching parts from one event to the next.
//!
//! A cluster of 25 servers can have hundreds of links and messages, of which an event changes only
//! a few. Unchanged parts are reused rather than drawn again.

use std::rc::Rc;

use raftworks_sim::World;

use super::crowds::{CrowdView, crowds, is_crowded};
use super::imagined::together;
use super::links::{LinkView, arrows, cut, links};
use super::message::{MessageView, messages};
use super::{Layout, Look, Part, client, server};
use crate::i18n::{self, Language};

/// Draws the cluster view and caches its links and messages between calls.
#[derive(Default)]
pub struct Painter {
    drawn_for: Option<(Layout, Language)>,
    links: Drawings,
    messages: Drawings,
}

/// All inputs of a cached part, apart from the layout and the language.
#[derive(PartialEq)]
enum Subject {
    Link(LinkView),
    Message(MessageView),
    Crowd(CrowdView),
}

/// The parts from the previous call, in order, each with its cache key.
#[derive(Default)]
struct Drawings(Vec<(Subject, Rc<Part>)>);

impl Painter {
    /// Draws the cluster and returns the parts from back to front. Parts that persist between calls
    /// keep their relative order.
    pub fn paint(&mut self, world: &World, layout: &Layout, look: &Look<'_>) -> Vec<Rc<Part>> {
        let drawn_for = Some((layout.clone(), i18n::language()));
        if self.drawn_for != drawn_for {
            *self = Painter {
                drawn_for,
                ..Painter::default()
            };
        }
        let mut parts = Vec::new();
        let add = |parts: &mut Vec<Rc<Part>>, more: Vec<Part>| {
            parts.extend(more.into_iter().map(Rc::new));
        };
        add(&mut parts, together(world, layout, look));
        let links = links(world, layout, look).into_iter().map(Subject::Link);
        self.links.redraw(links.collect(), layout, &mut parts);
        parts.extend(cut(world, layout).map(Rc::new));
        let on_their_way = on_their_way(world, layout, look);
        self.messages.redraw(on_their_way, layout, &mut parts);
        add(&mut parts, arrows(world, layout, look));
        add(&mut parts, server::servers(world, layout, look));
        add(&mut parts, client::clients(world, layout, look));
        parts
    }
}

fn on_their_way(world: &World, layout: &Layout, look: &Look<'_>) -> Vec<Subject> {
    if !look.arrows.is_empty() || look.what_if.is_some() {
        Vec::new()
    } else if is_crowded(world) {
        crowds(world).into_iter().map(Subject::Crowd).collect()
    } else {
        let messages = messages(world, layout, look).into_iter();
        messages.map(Subject::Message).collect()
    }
}

impl Drawings {
    /// Appends a part for each key to `parts`, and draws only those that are not cached.
    fn redraw(&mut self, subjects: Vec<Subject>, layout: &Layout, parts: &mut Vec<Rc<Part>>) {
        let before = std::mem::take(&mut self.0);
        let mut rest = &before[..];
        for subject in subjects {
            let part = if let Some(place) = rest.iter().position(|(old, _)| *old == subject) {
                let part = Rc::clone(&rest[place].1);
                rest = &rest[place + 1..];
                part
            } else {
                Rc::new(match &subject {
                    Subject::Link(link) => link.draw(layout),
                    Subject::Message(message) => message.draw(layout),
                    Subject::Crowd(crowd) => crowd.draw(layout),
                })
            };
            parts.push(Rc::clone(&part));
            self.0.push((subject, part));
        }
    }
}
