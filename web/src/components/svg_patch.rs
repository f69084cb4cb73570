//! Updates the SVG drawing of the cluster in the DOM. Each frame is described by a list of
//! `SvgPart` values, and each part is one SVG group, such as a server or a message.
//!
//! DOM calls dominate the cost of a frame, and garbage collection of discarded elements is the most
//! expensive of all. So only differences are written, and the element of a delivered message is
//! pooled for the next message that looks the same.

use std::collections::VecDeque;
use std::rc::Rc;

use raftworks_view::cluster::{Control, Pose, SvgPart, translate};
use raftworks_view::i18n;
use raftworks_view::markup::number::Fixed;
use raftworks_view::markup::svg::{SvgEdit, edits};
use raftworks_view::selection::Selection;
use wasm_bindgen::JsCast;
use web_sys::Element;

use crate::platform;

const SVG_NAMESPACE: &str = "http://www.w3.org/2000/svg";
/// Maximum number of message elements in the pool.
const MAX_POOLED: usize = 400;

/// The mounted elements of one drawing, and a pool of reusable ones.
#[derive(Default)]
pub(super) struct SvgPatcher {
    /// In document order, which is also the order of the poses.
    mounted: Vec<MountedPart>,
    /// Detached elements of transient parts, the most recently removed first.
    pool: VecDeque<MountedPart>,
}

struct MountedPart {
    part: Rc<SvgPart>,
    element: Element,
    pose: Pose,
    /// Whether the part is a message that [`SvgPatcher::hide_messages`] has hidden.
    is_hidden: bool,
    /// The value of a server's `aria-expanded`, from [`SvgPatcher::mark_expanded`].
    expanded: &'static str,
}

impl SvgPatcher {
    /// Updates the DOM to match `parts`. Parts that were already present must keep their relative
    /// order.
    pub(super) fn patch(&mut self, svg: &Element, parts: Vec<Rc<SvgPart>>) {
        let mut unmatched = VecDeque::from(std::mem::take(&mut self.mounted));
        for part in parts {
            let is_same_part = |mounted: &MountedPart| {
                Rc::ptr_eq(&mounted.part, &part) || mounted.part.key == part.key
            };
            if let Some(index) = unmatched.iter().position(is_same_part) {
                // Parts keep their order, so those before the match cannot appear later.
                unmatched
                    .drain(..index)
                    .for_each(|removed| self.remove(removed));
                let mounted = unmatched.pop_front();
                self.mounted
                    .extend(mounted.map(|mounted| mounted.update(part)));
            } else if let Some(new) = self.element_for(part) {
                let next = unmatched.front().map(|next| &*next.element);
                let _ = svg.insert_before(&new.element, next);
                self.mounted.push(new);
            }
        }

        unmatched.drain(..).for_each(|removed| self.remove(removed));
    }

    fn remove(&mut self, removed: MountedPart) {
        removed.element.remove();
        if removed.part.is_transient {
            self.pool.push_front(removed);
            self.pool.truncate(MAX_POOLED);
        }
    }

    fn element_for(&mut self, part: Rc<SvgPart>) -> Option<MountedPart> {
        let has_same_markup =
            |spare: &MountedPart| part.is_transient && spare.part.markup == part.markup;
        let Some(index) = self.pool.iter().position(has_same_markup) else {
            return MountedPart::new(part);
        };
        let spare = self.pool.remove(index)?;
        Some(spare.update(part))
    }

    /// Applies the poses for an animation frame, one for each part.
    pub(super) fn apply_poses(&mut self, poses: Vec<Pose>) {
        for (mounted, pose) in self.mounted.iter_mut().zip(poses) {
            mounted.pose(pose);
        }
    }

    /// Hides the messages from screen readers during playback, except for the `selected` one. A
    /// reader whose cursor is on a message when it arrives would be thrown out of the drawing.
    pub(super) fn hide_messages(&mut self, is_playing: bool, selected: Selection) {
        for mounted in &mut self.mounted {
            let Some(Control::Select(message @ Selection::Message(_))) = mounted.part.control
            else {
                continue;
            };
            let is_hidden = is_playing && message != selected;
            if is_hidden != mounted.is_hidden {
                mounted.is_hidden = is_hidden;
                mounted.write_attribute("aria-hidden", if is_hidden { "true" } else { "" });
            }
        }
    }

    /// Tells screen readers whose moves are `open`. `None` means that servers have no moves to open.
    pub(super) fn mark_expanded(&mut self, open: Option<Selection>) {
        for mounted in &mut self.mounted {
            let Some(Control::Select(server @ Selection::Server(_))) = mounted.part.control else {
                continue;
            };
            let expanded = match open {
                None => "",
                Some(open) if open == server => "true",
                Some(_) => "false",
            };
            if expanded != mounted.expanded {
                mounted.expanded = expanded;
                mounted.write_attribute("aria-expanded", expanded);
            }
        }
    }

    pub(super) fn control(&self, element: &Element) -> Option<Control> {
        self.mounted
            .iter()
            .find(|mounted| mounted.element.contains(Some(element)))?
            .part
            .control
    }
}

fn set_attribute(element: &Element, name: &str, value: &str) {
    let _ = element.set_attribute(name, value);
}

/// Returns the attributes of a part's group. An empty value means that the attribute is absent.
fn attributes(part: &SvgPart) -> [(&'static str, &str); 6] {
    let (role, tab_index) = match part.control {
        Some(Control::Select(Selection::Server(_) | Selection::Client(_))) => ("button", "0"),
        // Links and messages are too many for the Tab order. They have their own shortcuts.
        Some(Control::Select(_)) => ("button", "-1"),
        Some(Control::LogSlider { .. }) => ("slider", "0"),
        None if part.accessible_name.is_empty() => ("", ""),
        None => ("img", ""),
    };
    [
        ("data-key", &part.key),
        ("class", &part.class),
        ("role", role),
        ("tabindex", tab_index),
        ("aria-label", &part.accessible_name),
        ("aria-hidden", if role.is_empty() { "true" } else { "" }),
    ]
}

impl MountedPart {
    fn new(part: Rc<SvgPart>) -> Option<MountedPart> {
        let element = platform::document()?
            .create_element_ns(Some(SVG_NAMESPACE), "g")
            .ok()?;
        element.set_inner_html(&part.markup);

        let mounted = MountedPart {
            part,
            element,
            pose: Pose::Fixed,
            is_hidden: false,
            expanded: "",
        };
        mounted.write_attributes(None);
        Some(mounted)
    }

    fn update(mut self, part: Rc<SvgPart>) -> MountedPart {
        if Rc::ptr_eq(&self.part, &part) {
            return self;
        }

        let before = std::mem::replace(&mut self.part, part);
        self.write_attributes(Some(&before));
        // A lost message is decorative, and `write_attributes` has taken over its `aria-hidden`.
        self.is_hidden &= self.part.control.is_some();
        if before.markup == self.part.markup {
            return self;
        }

        let patched = self.patch_children(&before);
        if patched.is_none() {
            self.element.set_inner_html(&self.part.markup);
        }
        self
    }

    fn write_attributes(&self, before: Option<&SvgPart>) {
        // A new element has no attributes, which is what empty values stand for.
        let old = before.map_or_default(attributes);
        for ((name, value), (_, old_value)) in attributes(&self.part).into_iter().zip(old) {
            if value != old_value {
                self.write_attribute(name, value);
            }
        }

        let range = slider_range(&self.part);
        if range != before.and_then(slider_range) {
            let names = ["aria-valuemin", "aria-valuenow", "aria-valuemax"];
            let values = range.map_or_default(|range| range.map(|value| value.to_string()));
            for (name, value) in names.into_iter().zip(values) {
                self.write_attribute(name, &value);
            }
        }
    }

    fn write_attribute(&self, name: &str, value: &str) {
        if value.is_empty() {
            let _ = self.element.remove_attribute(name);
        } else {
            set_attribute(&self.element, name, value);
        }
    }

    /// Edits the existing child shapes in place. Returns `None` if they must be rebuilt instead.
    fn patch_children(&self, before: &SvgPart) -> Option<()> {
        let edits = edits(&before.markup, &self.part.markup)?;
        let shapes = self.element.query_selector_all("*").ok()?;
        for (index, edit) in edits {
            let shape: Element = shapes.item(index)?.unchecked_into();
            match edit {
                SvgEdit::Attribute(name, value) => set_attribute(&shape, name, value),
                // The text is still markup, so its entities need the parser.
                SvgEdit::Text(text) if text.contains('&') => shape.set_inner_html(text),
                SvgEdit::Text(text) => shape.set_text_content(Some(text)),
            }
        }
        Some(())
    }

    fn pose(&mut self, pose: Pose) {
        let before = std::mem::replace(&mut self.pose, pose);
        if pose == before {
            return;
        }

        match pose {
            Pose::Fixed => {}
            Pose::At(at, opacity) => {
                self.write_attribute("transform", &translate(at));
                // Opaque is the default, so it is written only to end a fade.
                if opacity < 1.0 || matches!(before, Pose::At(_, ..1.0)) {
                    self.write_attribute("opacity", &Fixed(opacity, 2).to_string());
                }
            }
            // The ring or trail inherits the offset from its group.
            Pose::Stroke(visible) => {
                self.write_attribute("stroke-dashoffset", &Fixed(1.0 - visible, 3).to_string());
            }
            Pose::Clock(time) => {
                if let Some(text) = self.element.first_child() {
                    text.set_text_content(Some(&i18n::time(time.0)));
                }
            }
        }
    }
}

/// Returns the minimum, the value and the maximum of a part that is a slider.
fn slider_range(part: &SvgPart) -> Option<[u64; 3]> {
    match part.control? {
        Control::LogSlider { first, max } => Some([1, first, max]),
        Control::Select(_) => None,
    }
}
