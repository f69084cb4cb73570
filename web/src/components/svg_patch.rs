//! Updates the SVG drawing of the cluster in the DOM. Each frame is described by a list of
//! `SvgPart` values, and each part is one SVG group, such as a server or a message.
//!
//! DOM calls dominate the cost of a frame, and garbage collection of discarded elements is the most
//! expensive of all. So only differences are written, and the element of a delivered message is
//! pooled for the next message that looks the same.

use std::collections::VecDeque;
use std::rc::Rc;

use raftworks_sim::ServerId;
use raftworks_view::cluster::{Motion, Pose, SvgPart, translate};
use raftworks_view::markup::number::Fixed;
use raftworks_view::markup::svg::{SvgEdit, edits};
use raftworks_view::selection::Selection;
use wasm_bindgen::JsCast;
use web_sys::Element;

use super::hover::HIGHLIGHT_ATTRIBUTE;
use crate::platform;

const SVG_NAMESPACE: &str = "http://www.w3.org/2000/svg";
/// Maximum number of message elements in the pool.
const MAX_POOLED: usize = 400;

/// The mounted elements of one drawing, and a pool of reusable ones.
#[derive(Default)]
pub(super) struct SvgPatcher {
    mounted: Vec<MountedPart>,
    pool: VecDeque<MountedPart>,
}

/// A part and its DOM element.
struct MountedPart {
    part: Rc<SvgPart>,
    element: Element,
    /// The election timer ring, if the part has one.
    ring: Option<Element>,
    pose: Option<Pose>,
}

impl SvgPatcher {
    /// Updates the DOM to match `parts`. Parts that were already present must keep their relative
    /// order.
    pub(super) fn patch(&mut self, svg: &Element, parts: Vec<Rc<SvgPart>>) {
        let mut rest = VecDeque::from(std::mem::take(&mut self.mounted));
        for part in parts {
            let is_same_part = |mounted: &MountedPart| {
                Rc::ptr_eq(&mounted.part, &part) || mounted.part.key == part.key
            };
            if let Some(index) = rest.iter().position(is_same_part) {
                rest.drain(..index).for_each(|removed| self.remove(removed));
                let mounted = rest.pop_front();
                self.mounted
                    .extend(mounted.map(|mounted| mounted.update(part)));
            } else if let Some(new) = self.element_for(part) {
                let next = rest.front().map(|next| &*next.element);
                let _ = svg.insert_before(&new.element, next);
                self.mounted.push(new);
            }
        }
        rest.drain(..).for_each(|removed| self.remove(removed));
    }

    fn remove(&mut self, removed: MountedPart) {
        removed.element.remove();
        if matches!(removed.part.motion, Motion::Message(_)) {
            self.pool.push_front(removed);
            self.pool.truncate(MAX_POOLED);
        }
    }

    fn element_for(&mut self, part: Rc<SvgPart>) -> Option<MountedPart> {
        let has_same_markup = |spare: &MountedPart| spare.part.markup == part.markup;
        let Some(index) = self.pool.iter().position(has_same_markup) else {
            return MountedPart::new(part);
        };
        let spare = self.pool.remove(index)?;
        let _ = spare.element.remove_attribute(HIGHLIGHT_ATTRIBUTE);
        Some(spare.update(part))
    }

    /// Applies the poses for an animation frame. They must be in the order of the parts, and may
    /// include extra ones.
    pub(super) fn apply_poses(&mut self, poses: Vec<(Motion, Pose)>) {
        let mut poses = poses.into_iter();
        for mounted in &mut self.mounted {
            let motion = mounted.part.motion;
            if motion != Motion::Static
                && let Some((_, pose)) = poses.find(|(other, _)| *other == motion)
            {
                mounted.pose(pose);
            }
        }
    }

    /// Returns whether a visible part of a server's election timeout ring was left in the last frame.
    pub(super) fn has_time_left(&self, id: ServerId) -> bool {
        self.mounted.iter().any(|mounted| {
            mounted.part.motion == Motion::ElectionTimer(id)
                && matches!(mounted.pose, Some(Pose::Ring(0.1..)))
        })
    }

    /// Plays a short animation that drains the rings of `servers`. A forced timeout takes no
    /// simulated time, so it could not be seen otherwise.
    pub(super) fn drain_rings(&mut self, servers: &[ServerId]) {
        for mounted in &mut self.mounted {
            if matches!(mounted.part.motion, Motion::ElectionTimer(id) if servers.contains(&id)) {
                // A new element restarts the animation.
                mounted.replace_children();
                if let Some(ring) = &mounted.ring {
                    set_attribute(ring, "data-drains", "");
                }
            }
        }
    }

    /// Returns the selection that `element` represents.
    pub(super) fn selection(&self, element: &Element) -> Option<Selection> {
        let mounted = self
            .mounted
            .iter()
            .find(|mounted| mounted.element == *element)?;
        Some(mounted.part.selection)
    }
}

/// Sets an attribute, ignoring errors.
pub(super) fn set_attribute(element: &Element, name: &str, value: &str) {
    let _ = element.set_attribute(name, value);
}

impl MountedPart {
    fn new(part: Rc<SvgPart>) -> Option<MountedPart> {
        let element = platform::document()?.create_element_ns(Some(SVG_NAMESPACE), "g");
        let mut mounted = MountedPart {
            part,
            element: element.ok()?,
            ring: None,
            pose: None,
        };
        let selection = mounted.part.selection;
        if selection != Selection::Nothing {
            set_attribute(&mounted.element, "role", "button");
            // Links and messages are too many for the Tab order. They have their own shortcuts.
            let is_tab_stop = matches!(selection, Selection::Server(_) | Selection::Client(_));
            set_attribute(
                &mounted.element,
                "tabindex",
                if is_tab_stop { "0" } else { "-1" },
            );
        } else if !mounted.part.accessible_name.is_empty() {
            set_attribute(&mounted.element, "role", "img");
        }
        mounted.write_attributes(None);
        mounted.replace_children();
        Some(mounted)
    }

    fn update(mut self, part: Rc<SvgPart>) -> MountedPart {
        if Rc::ptr_eq(&self.part, &part) {
            return self;
        }
        let before = std::mem::replace(&mut self.part, part);
        self.write_attributes(Some(&before));
        if before.markup != self.part.markup && self.patch_children(&before).is_none() {
            self.replace_children();
        }
        self
    }

    fn write_attributes(&self, before: Option<&SvgPart>) {
        let write = |name, text: fn(&SvgPart) -> &str| {
            if before.map_or("", text) != text(&self.part) {
                set_attribute(&self.element, name, text(&self.part));
            }
        };
        write("data-key", |part| &part.key);
        write("class", |part| &part.class);
        write("aria-label", |part| &part.accessible_name);
        write("data-of", |part| &part.hover_target);
    }

    /// Edits the existing child shapes in place. Returns `None` if they must be rebuilt instead.
    fn patch_children(&self, before: &SvgPart) -> Option<()> {
        let edits = edits(&before.markup, &self.part.markup)?;
        let shapes = self.element.query_selector_all("*").ok()?;
        for (index, edit) in edits {
            let shape: Element = shapes.item(index)?.unchecked_into();
            match edit {
                // The cached ring element may no longer be the right one.
                SvgEdit::Attribute("class", class)
                    if class == "election-timer" || Some(&shape) == self.ring.as_ref() =>
                {
                    return None;
                }
                SvgEdit::Attribute(name, value) => set_attribute(&shape, name, value),
                SvgEdit::Text(text) if text.contains('&') => shape.set_inner_html(text),
                SvgEdit::Text(text) => shape.set_text_content(Some(text)),
            }
        }
        Some(())
    }

    fn replace_children(&mut self) {
        self.element.set_inner_html(&self.part.markup);
        if matches!(self.part.motion, Motion::ElectionTimer(_)) {
            self.ring = self
                .element
                .query_selector(".election-timer")
                .ok()
                .flatten();
            self.pose = None;
        }
        if let Some(ring) = &self.ring {
            set_attribute(ring, "pathLength", "1");
            set_attribute(ring, "stroke-dasharray", "1");
        }
    }

    fn pose(&mut self, pose: Pose) {
        let before = self.pose.replace(pose);
        match (pose, &self.ring) {
            _ if before == Some(pose) => {}
            (Pose::At(at, opacity), _) => {
                set_attribute(&self.element, "transform", &translate(at));
                if opacity < 1.0 || matches!(before, Some(Pose::At(_, ..1.0))) {
                    set_attribute(&self.element, "opacity", &Fixed(opacity, 2).to_string());
                }
            }
            (Pose::Ring(remaining), Some(ring)) => {
                set_attribute(
                    ring,
                    "stroke-dashoffset",
                    &Fixed(1.0 - remaining, 3).to_string(),
                );
            }
            (Pose::Ring(_), None) => {}
        }
    }
}
