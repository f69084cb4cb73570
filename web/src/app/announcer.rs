//! The one live region through which screen readers follow the run.
//!
//! A view marks the text that it wants spoken with an attribute:
//!
//! ```html
//! <div data-announce="S1 leads. S3 is down."><h1>S1 leads.</h1><p>S3 is down.</p></div>
//! ```
//!
//! After each rendering, the announcer speaks the lines of these attributes that were not there
//! before, in document order. Playback adds the decisive labels and the results of the user's
//! requests.
//!
//! The visible text cannot be a live region itself. Yew changes its elements one by one, and Orca
//! ignores a change that closely follows another, unless it inserts text directly into a live
//! `<div>`. Page translators rewrite visible text too, but leave the attribute alone.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use raftworks_view::timeline::join_sentences;
use wasm_bindgen::JsCast as _;
use web_sys::{Element, Event, KeyboardEvent};
use yew::Callback;

use crate::platform::{self, TaskTimer, TimeoutFuture};
use crate::player::{Player, UpdateRate};

const ATTRIBUTE: &str = "data-announce";

/// The time for which the region is empty before each announcement. A screen reader is told only
/// what differs, so it would miss a text that repeats all or part of the previous one.
const GAP_MS: u32 = 150;
/// The least time for which an announcement stays in the region, so that a screen reader can fetch
/// it. Texts that arrive meanwhile are announced together.
const HOLD_MS: u32 = 450;

/// The events with which a user can start to use the player. `static/embed.js` sends the last one
/// for controls that belong to the embedding page.
const USE_EVENTS: [&str; 4] = ["click", "keydown", "hashchange", "raftworks:used"];

struct Announcer {
    player: Player,
    root: Element,
    region: Element,
    /// The marked lines that the page had after the last rendering.
    shown: RefCell<Vec<String>>,
    /// The texts that wait for the region, oldest first.
    queue: RefCell<Vec<String>>,
    is_speaking: Cell<bool>,
    is_muted: Cell<bool>,
}

/// Starts announcing the marked text inside `root`. If `waits_for_user` is set, nothing is spoken
/// until the first press.
pub(crate) fn install(player: &Player, root: &Element, waits_for_user: bool) {
    let Some(region) = create_region() else {
        return;
    };
    let announcer = Rc::new(Announcer {
        player: player.clone(),
        root: root.clone(),
        region,
        shown: RefCell::default(),
        queue: RefCell::default(),
        is_speaking: Cell::new(false),
        is_muted: Cell::new(waits_for_user),
    });

    for name in USE_EVENTS {
        let announcer = Rc::clone(&announcer);
        platform::capture_events(name, move |event| {
            if !is_reading_key(event) {
                announcer.is_muted.set(false);
            }
        });
    }

    // The arrow keys move through the page, unless a shortcut has taken them.
    if let Some(window) = platform::window() {
        let announcer = Rc::clone(&announcer);
        let on_key = move |event: &Event| {
            if event.default_prevented() {
                announcer.is_muted.set(false);
            }
        };
        platform::Listener::new(&window, "keydown", on_key).forget();
    }

    // Collecting in a task of its own skips the text that one rendering shows and the next replaces.
    let timer = TaskTimer::default();
    let collect = Callback::from(move |()| {
        let announcer = Rc::clone(&announcer);
        timer.schedule(0, move || announcer.collect());
    });

    // Playback can have something to say without a rendering. The announcer never unsubscribes.
    std::mem::forget(player.on_change(UpdateRate::Throttled, collect.clone()));
    platform::on_render(root, &[ATTRIBUTE], Box::new(move || collect.emit(())));
}

fn create_region() -> Option<Element> {
    let document = platform::document()?;
    let region = document.create_element("div").ok()?;
    let attributes = [
        ("class", "hidden"),
        ("data-part", "announcer"),
        ("aria-live", "polite"),
        ("aria-atomic", "true"),
        // A translator would have each text spoken twice, first in English.
        ("translate", "no"),
        ("lang", "en"),
    ];
    for (name, value) in attributes {
        region.set_attribute(name, value).ok()?;
    }

    document.body()?.append_child(&region).ok()?;
    Some(region)
}

/// Returns whether `event` is a key that only moves through the page, such as Tab or Down.
fn is_reading_key(event: &Event) -> bool {
    let Some(key) = event.dyn_ref::<KeyboardEvent>().map(KeyboardEvent::key) else {
        return false;
    };
    key.chars().count() > 1 && key != "Enter"
}

impl Announcer {
    /// Queues everything that is new since the last call.
    fn collect(self: &Rc<Self>) {
        let mut new = self.player.take_announcements();
        let before = self.shown.replace(self.marked_lines());
        for line in self.shown.borrow().iter() {
            if !before.contains(line) && !new.contains(line) {
                new.push(line.clone());
            }
        }
        if new.is_empty() || self.is_muted.get() {
            return;
        }

        self.queue.borrow_mut().extend(new);
        if !self.is_speaking.replace(true) {
            wasm_bindgen_futures::spawn_local(Rc::clone(self).speak());
        }
    }

    fn marked_lines(&self) -> Vec<String> {
        let mut lines = Vec::new();
        for element in platform::query_all(&self.root, &["[", ATTRIBUTE, "]"].concat()) {
            let text = element.get_attribute(ATTRIBUTE).unwrap_or_default();
            lines.extend(
                text.split('\n')
                    .filter(|line| !line.is_empty())
                    .map(str::to_owned),
            );
        }
        lines
    }

    /// Writes the queue into the region, until nothing more arrives.
    async fn speak(self: Rc<Self>) {
        while !self.queue.borrow().is_empty() {
            self.region.set_text_content(None);
            TimeoutFuture::new(GAP_MS).await;

            let queue = self.queue.take();
            let texts: Vec<&str> = queue.iter().map(String::as_str).collect();
            self.region.set_text_content(Some(&join_sentences(&texts)));
            TimeoutFuture::new(HOLD_MS).await;
        }
        self.is_speaking.set(false);
    }
}
