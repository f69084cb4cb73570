//! Patches the cluster view's SVG elements to match a list of parts.
//!
//! DOM calls dominate the cost of a frame, and garbage collection of discarded elements is the most
//! expensive of all. So only differences are written, and the element of a delivered message is
//! pooled for the next message that looks the same.

use std::collections::VecDeque;
use std::rc::Rc;

use raftworks_view::Selection;
use raftworks_view::fixed::Fixed;
use raftworks_view::picture::svg::{Edit, edits};
use raftworks_view::picture::{Moves, Part, Pose, translate};
use wasm_bindgen::JsCast;
use web_sys::Element;

use super::pointing::LIT;
use crate::browser;

const SVG: &str = "http://www.w3.org/2000/svg";
/// Maximum number of message elements in the pool.
const MOST_SPARE: usize = 400;

/// The mounted elements of one drawing, and a pool of reusable ones.
#[derive(Default)]
pub(super) struct Parts {
    shown: Vec<Shown>,
    spare: VecDeque<Shown>,
}

/// A part and its DOM element.
struct Shown {
    part: Rc<Part>,
    element: Element,
    /// The election timer ring, if the part has one.
    ring: Option<Element>,
    pose: Option<Pose>,
}

impl Parts {
    /// Updates the DOM to match `parts`. Parts that were already present must keep their relative
    /// order.
    pub(super) fn show(&mut self, drawing: &Element, parts: Vec<Rc<Part>>) {
        let mut rest = VecDeque::from(std::mem::take(&mut self.shown));
        for part in parts {
            let is_it = |one: &Shown| Rc::ptr_eq(&one.part, &part) || one.part.key == part.key;
            if let Some(place) = rest.iter().position(is_it) {
                rest.drain(..place).for_each(|gone| self.remove(gone));
                let one = rest.pop_front();
                self.shown.extend(one.map(|one| one.become_part(part)));
            } else if let Some(new) = self.element_for(part) {
                let next = rest.front().map(|next| &*next.element);
                let _ = drawing.insert_before(&new.element, next);
                self.shown.push(new);
            }
        }
        rest.drain(..).for_each(|gone| self.remove(gone));
    }

    fn remove(&mut self, gone: Shown) {
        gone.element.remove();
        if matches!(gone.part.moves, Moves::Message(_)) {
            self.spare.push_front(gone);
            self.spare.truncate(MOST_SPARE);
        }
    }

    fn element_for(&mut self, part: Rc<Part>) -> Option<Shown> {
        let looks_the_same = |spare: &Shown| spare.part.inside == part.inside;
        let Some(place) = self.spare.iter().position(looks_the_same) else {
            return Shown::new(part);
        };
        let spare = self.spare.remove(place)?;
        let _ = spare.element.remove_attribute(LIT);
        Some(spare.become_part(part))
    }

    /// Applies the poses for an animation frame. They must be in the order of the parts, and may
    /// include extra ones.
    pub(super) fn pose(&mut self, poses: Vec<(Moves, Pose)>) {
        let mut poses = poses.into_iter();
        for one in &mut self.shown {
            let moves = one.part.moves;
            if moves != Moves::Never
                && let Some((_, pose)) = poses.find(|(other, _)| *other == moves)
            {
                one.pose(pose);
            }
        }
    }

    /// Returns the selection that `element` represents.
    pub(super) fn selection(&self, element: &Element) -> Option<Selection> {
        let one = self.shown.iter().find(|one| one.element == *element)?;
        Some(one.part.selection)
    }
}

/// Sets an attribute, ignoring errors.
pub(super) fn set(element: &Element, name: &str, value: &str) {
    let _ = element.set_attribute(name, value);
}

impl Shown {
    fn new(part: Rc<Part>) -> Option<Shown> {
        let element = browser::document()?.create_element_ns(Some(SVG), "g");
        let mut one = Shown {
            part,
            element: element.ok()?,
            ring: None,
            pose: None,
        };
        let selection = one.part.selection;
        if selection != Selection::Nothing {
            set(&one.element, "role", "button");
            // Links and messages are too many for the Tab order. They have their own shortcuts.
            let is_stop = matches!(selection, Selection::Server(_) | Selection::Client(_));
            set(&one.element, "tabindex", if is_stop { "0" } else { "-1" });
        }
        one.write_attributes(None);
        one.write_inside();
        Some(one)
    }

    fn become_part(mut self, part: Rc<Part>) -> Shown {
        if Rc::ptr_eq(&self.part, &part) {
            return self;
        }
        let before = std::mem::replace(&mut self.part, part);
        self.write_attributes(Some(&before));
        if before.inside != self.part.inside && self.edit_inside(&before).is_none() {
            self.write_inside();
        }
        self
    }

    fn write_attributes(&self, before: Option<&Part>) {
        let write = |name, text: fn(&Part) -> &str| {
            if before.map_or("", text) != text(&self.part) {
                set(&self.element, name, text(&self.part));
            }
        };
        write("data-key", |part| &part.key);
        write("class", |part| &part.class);
        write("aria-label", |part| &part.name);
        write("data-of", |part| &part.of);
    }

    /// Edits the existing child shapes in place. Returns `None` if they must be rebuilt instead.
    fn edit_inside(&self, before: &Part) -> Option<()> {
        let edits = edits(&before.inside, &self.part.inside)?;
        let shapes = self.element.query_selector_all("*").ok()?;
        for (place, edit) in edits {
            let shape: Element = shapes.item(place)?.unchecked_into();
            match edit {
                // The cached ring element may no longer be the right one.
                Edit::Attribute("class", class)
                    if class == "patience" || Some(&shape) == self.ring.as_ref() =>
                {
                    return None;
                }
                Edit::Attribute(name, value) => set(&shape, name, value),
                Edit::Words(words) if words.contains('&') => shape.set_inner_html(words),
                Edit::Words(words) => shape.set_text_content(Some(words)),
            }
        }
        Some(())
    }

    fn write_inside(&mut self) {
        self.element.set_inner_html(&self.part.inside);
        if matches!(self.part.moves, Moves::Patience(_)) {
            self.ring = self.element.query_selector(".patience").ok().flatten();
            self.pose = None;
        }
        if let Some(ring) = &self.ring {
            set(ring, "pathLength", "1");
            set(ring, "stroke-dasharray", "1");
        }
    }

    fn pose(&mut self, pose: Pose) {
        let before = self.pose.replace(pose);
        match (pose, &self.ring) {
            _ if before == Some(pose) => {}
            (Pose::At(at, opacity), _) => {
                set(&self.element, "transform", &translate(at));
                if opacity < 1.0 || matches!(before, Some(Pose::At(_, ..1.0))) {
                    set(&self.element, "opacity", &Fixed(opacity, 2).to_string());
                }
            }
            (Pose::Ring(left), Some(ring)) => {
                set(ring, "stroke-dashoffset", &Fixed(1.0 - left, 3).to_string());
            }
            (Pose::Ring(_), None) => {}
        }
    }
}
