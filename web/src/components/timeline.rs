//! The timeline: a chart of the simulation run over time. The user drags along it, or uses the
//! keyboard, to move to any moment of the run.
//!
//! Labels mark notable events. Clicking one seeks to its event.

use std::cell::RefCell;
use std::rc::Rc;

use raftworks_sim::Time;
use raftworks_view::timeline::track_svg::{StepMarker, draw, milestone_at};
use raftworks_view::timeline::{TimelineBuilder, TimelineView};
use raftworks_view::{describe, i18n, t};
use web_sys::Element;
use yew::prelude::*;

use super::timeline_playhead::{playhead_marker, use_playhead_marker};
use super::{UiContext, use_player, use_size, use_view_model};
use crate::platform;
use crate::player::{Playback, Player, Position, UpdateRate};

/// Unscaled height of the timeline, in CSS pixels.
const HEIGHT_PX: f64 = 44.0;
/// The part of the drawing that lies above the bar. Its labels overflow, so that the bands are
/// centered.
const OVERFLOW_PX: f64 = 10.0;
/// Time budget for simulating during one movement of the pointer.
const SCRUB_BUDGET_MS: f64 = 10.0;
/// The value of `MouseEvent.button` for the left mouse button, or a touch.
const PRIMARY_BUTTON: i16 = 0;

/// Properties of [`Timeline`].
#[derive(Properties, PartialEq)]
pub struct TimelineProps {
    /// Shared UI context.
    pub ui: UiContext,
    /// Markers for the steps of the displayed counterexample, if any.
    #[prop_or_default]
    pub steps: Rc<Vec<StepMarker>>,
}

/// The timeline component.
#[component]
pub fn Timeline(props: &TimelineProps) -> Html {
    let player = &props.ui.player;
    let builder = use_mut_ref(TimelineBuilder::default);
    let key = (player.clone(), builder);
    let view = use_view_model(
        player,
        UpdateRate::Throttled,
        key,
        |(player, builder), run, playhead| {
            let mut builder = builder.borrow_mut();
            builder.set_clip(player.read(Playback::clip));
            builder.update_to(run, player.generation(), playhead.time_us)
        },
    );
    let paused_at = use_player(player, |_, run, playhead| {
        (!playhead.playing).then(|| (playhead.time_us, describe::last_event_text(run.world())))
    });
    let value_us = use_mut_ref(|| 0);

    let bar = use_node_ref();
    let drawing = use_node_ref();
    let marker = use_node_ref();

    // Scale the drawing with the bar's height, so that a taller bar has larger text.
    let (bar_width, bar_height) = use_size(&bar);
    let scale = (bar_height / HEIGHT_PX).max(1.0);
    let width = bar_width / scale;

    // Set the markup directly: hundreds of non-interactive shapes do not need the virtual DOM.
    use_effect_with((Rc::clone(&view), width, Rc::clone(&props.steps)), {
        let drawing = drawing.clone();
        move |(view, width, steps)| {
            if let Some(element) = drawing.cast::<Element>() {
                element.set_inner_html(&draw(view, *width, steps));
            }
        }
    });
    use_playhead_marker(player, &marker, view.end_us, width);

    let is_dragging = use_mut_ref(|| false);
    let scrubber = Rc::new(Scrubber {
        player: player.clone(),
        bar: bar.clone(),
        view: Rc::clone(&view),
        start_us: player.read(Playback::clip).start.time.0,
        scale,
        has_labels: props.steps.is_empty(),
        is_dragging,
    });
    let on_release = scrubber.handler(|scrubber, _| scrubber.on_release());
    let onkeydown = key_handler(player, view.end_us);

    // A screen reader speaks every change of a focused slider, so its value waits for a pause.
    let value_text = match &*paused_at {
        Some((time_us, caption)) => {
            value_us.replace(*time_us);
            format!("{}. {caption}", i18n::time(*time_us))
        }
        None => t!("player-playing").to_owned(),
    };
    let time_us = *value_us.borrow();
    html! {
        <div class="time">
            <div
                class="bar"
                ref={bar}
                data-part="bar"
                role="slider"
                tabindex="0"
                aria-label={t!("player-timeline")}
                aria-valuemin={(view.start_us / 1_000).to_string()}
                aria-valuemax={(view.end_us / 1_000).to_string()}
                aria-valuenow={(time_us / 1_000).to_string()}
                aria-valuetext={value_text}
                onpointerdown={scrubber.handler(Scrubber::on_press)}
                onpointermove={scrubber.handler(Scrubber::on_move)}
                onpointerup={on_release.clone()}
                onpointercancel={on_release}
                {onkeydown}
            >
                <svg aria-hidden="true" translate="no" viewBox={format!("0 {OVERFLOW_PX} {} {HEIGHT_PX}", width.max(1.0))}>
                    <defs>{ hatching() }</defs>
                    <g ref={drawing}></g>
                    { playhead_marker(marker) }
                </svg>
            </div>
        </div>
    }
}

/// Renders the pattern with which the style sheet fills the times without a working leader.
fn hatching() -> Html {
    html! {
        <pattern
            id="nobody"
            width="6"
            height="6"
            patternUnits="userSpaceOnUse"
            patternTransform="rotate(25)"
        >
            <line x1="0" x2="0" y1="0" y2="6" />
        </pattern>
    }
}

/// Seeks toward a time. Dragging past the simulated part of the run extends it gradually, instead
/// of blocking the page.
fn scrub_to(player: &Player, time_us: u64) {
    player.cancel_replay();
    let deadline_ms = platform::now_ms() + SCRUB_BUDGET_MS;
    let is_over_budget = |_| platform::now_ms() > deadline_ms;
    player.update(|playback| playback.seek_within(Position::at(Time(time_us)), &is_over_budget));
}

/// The pointer input of the timeline. Dragging scrubs through the run, and pressing on a label
/// seeks to its event.
struct Scrubber {
    player: Player,
    bar: NodeRef,
    view: Rc<TimelineView>,
    start_us: u64,
    /// CSS pixels per unit of the drawing.
    scale: f64,
    /// `false` while the numbers of a counterexample's steps replace the labels.
    has_labels: bool,
    /// Shared between renders, because scrubbing re-renders the timeline during the drag.
    is_dragging: Rc<RefCell<bool>>,
}

/// A position relative to the top left corner of the bar, in CSS pixels.
struct BarPosition {
    x: f64,
    y: f64,
    bar_width: f64,
}

impl Scrubber {
    fn handler(self: &Rc<Self>, handle: fn(&Scrubber, &PointerEvent)) -> Callback<PointerEvent> {
        let scrubber = Rc::clone(self);
        Callback::from(move |event: PointerEvent| handle(&scrubber, &event))
    }

    fn on_press(&self, event: &PointerEvent) {
        if event.button() != PRIMARY_BUTTON {
            return;
        }
        self.player.pause();

        if let Some(event_number) = self.label_at(event) {
            // Events count from 0, so this shows the state right after the event.
            return self.player.seek(event_number + 1);
        }

        // Capturing the pointer keeps the drag going when it leaves the bar.
        *self.is_dragging.borrow_mut() = true;
        if let Some(bar) = self.bar.cast::<Element>() {
            let _ = bar.set_pointer_capture(event.pointer_id());
        }
        self.scrub(event);
    }

    fn on_move(&self, event: &PointerEvent) {
        if *self.is_dragging.borrow() {
            self.scrub(event);
        }
    }

    fn on_release(&self) {
        *self.is_dragging.borrow_mut() = false;
    }

    fn scrub(&self, event: &PointerEvent) {
        let Some(at) = self.position(event) else {
            return;
        };
        let fraction = (at.x / at.bar_width).clamp(0.0, 1.0);
        let length_us = self.view.end_us.saturating_sub(self.start_us) as f64;
        scrub_to(&self.player, self.start_us + (fraction * length_us) as u64);
    }

    /// Returns the event number of the label under the pointer.
    fn label_at(&self, event: &PointerEvent) -> Option<u64> {
        if !self.has_labels {
            return None;
        }
        let at = self.position(event)?;
        let in_drawing = (at.x / self.scale, at.y / self.scale + OVERFLOW_PX);
        milestone_at(&self.view, at.bar_width / self.scale, in_drawing)
    }

    fn position(&self, event: &PointerEvent) -> Option<BarPosition> {
        let area = self.bar.cast::<Element>()?.get_bounding_client_rect();
        Some(BarPosition {
            x: f64::from(event.client_x()) - area.left(),
            y: f64::from(event.client_y()) - area.top(),
            bar_width: area.width().max(1.0),
        })
    }
}

/// Returns a handler for Page Up and Page Down, which move by a tenth of the timeline. The arrow
/// keys are global shortcuts.
fn key_handler(player: &Player, end_us: u64) -> Callback<KeyboardEvent> {
    let player = player.clone();
    Callback::from(move |event: KeyboardEvent| {
        let now_us = player.playhead().time_us;
        let page_us = end_us.saturating_sub(player.read(Playback::clip).start.time.0) / 10;
        let target_us = match event.key().as_str() {
            "PageUp" => now_us.saturating_sub(page_us),
            "PageDown" => now_us.saturating_add(page_us).min(end_us),
            _ => return,
        };

        // A global shortcut on the same key must not also fire.
        event.prevent_default();
        event.stop_propagation();

        player.pause();
        scrub_to(&player, target_us);
        platform::close_menus(None);
    })
}
