//! Keeps a keyboard user's place when the control that has the focus disappears.
//!
//! Many buttons remove, hide or disable themselves. The focus then falls to the page, and a screen
//! reader starts again from its title. So after each rendering, a lost focus moves to the main
//! control of the nearest container that is left.

use std::cell::RefCell;
use std::rc::Rc;

use wasm_bindgen::JsCast as _;
use web_sys::{Element, MouseEvent};

use crate::platform;

/// The controls that can take the focus in a container: its main button, or else its first.
const CONTROLS: [&str; 2] = [".pill", "button, a[href], summary, [tabindex='0']"];

/// The containers that have a better successor than a nearby control, and the candidates for it.
const SUCCESSORS: [(&str, &[&str]); 6] = [
    ("[data-panel=more]", &["[data-command=more-tools]"]),
    ("[data-part=gallery]", &["[data-command=lab-back]"]),
    ("[data-part=verbs]", &[".cluster .chosen[tabindex]"]),
    (
        "[data-part=sides]",
        &["[data-command=partition]", "[data-command=heal]"],
    ),
    // The nearest control is a server, whose focus ring the audience would take for a highlight.
    (
        ".presenting .narration",
        &[".step-next", "[data-command=play]"],
    ),
    (".work", &[".brief-text", ".code-text", "[data-pane=code]"]),
];

/// The element that last had the focus, followed by its ancestors. A removed element no longer
/// knows them.
#[derive(Default)]
struct FocusPath(RefCell<Vec<Element>>);

/// Starts rescuing the focus inside `root`.
pub(crate) fn install(root: &Element) {
    let path = Rc::new(FocusPath::default());

    let focused = Rc::clone(&path);
    platform::capture_events("focusin", move |event| {
        if let Some(element) = event.target().and_then(|target| target.dyn_into().ok()) {
            focused.record(element);
        }
    });

    // A pointer needs no focus, and without one, Space plays and pauses. `detail` counts pointer
    // clicks, and is 0 if a key has pressed the button.
    let clicked = Rc::clone(&path);
    platform::capture_events("click", move |event| {
        if event
            .dyn_ref()
            .is_some_and(|click: &MouseEvent| click.detail() > 0)
        {
            clicked.0.take();
        }
    });

    for name in ["keydown", "click"] {
        platform::capture_events(name, |_| platform::confirm_focus());
    }

    // This must not wait for another task: by then, Orca has started to read the page's title.
    let page = root.clone();
    let attributes = ["class", "disabled", "hidden", "open"];
    platform::on_render(root, &attributes, Box::new(move || path.rescue(&page)));
}

impl FocusPath {
    fn record(&self, focused: Element) {
        // A dialog returns the focus to the control that opened it, which may be gone by then.
        if let Ok(Some(_)) = focused.closest("dialog") {
            return;
        }
        let path = std::iter::successors(Some(focused), |element| element.parent_element());
        self.0.replace(path.collect());
    }

    fn rescue(&self, page: &Element) {
        let path = self.0.borrow().clone();
        let Some(focused) = path.first() else {
            return;
        };
        if is_usable(focused) || platform::has_focus_elsewhere(focused) {
            return;
        }

        // Nothing outside a modal dialog can take the focus, so wait until it has closed.
        if let Ok(Some(_)) = page.query_selector("dialog[open]") {
            return;
        }

        self.0.take();
        if let Some(control) = named_successor(page, &path).or_else(|| nearest_control(&path)) {
            platform::focus_provisionally(control);
        }
    }
}

fn named_successor(page: &Element, path: &[Element]) -> Option<Element> {
    let is_in_path = |container: &str| {
        path.iter()
            .any(|ancestor| ancestor.matches(container) == Ok(true))
    };
    let (_, candidates) = SUCCESSORS
        .iter()
        .find(|(container, _)| is_in_path(container))?;
    first_usable(page, candidates)
}

fn nearest_control(path: &[Element]) -> Option<Element> {
    path.iter()
        .find_map(|ancestor| first_usable(ancestor, &CONTROLS))
}

/// Returns the first usable element inside `container`, trying `selectors` in turn.
fn first_usable(container: &Element, selectors: &[&str]) -> Option<Element> {
    selectors
        .iter()
        .flat_map(|selector| platform::query_all(container, selector))
        .find(is_usable)
}

fn is_usable(element: &Element) -> bool {
    !element.has_attribute("disabled") && platform::is_visible(element)
}
