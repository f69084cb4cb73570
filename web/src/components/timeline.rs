//! The timeline: a chart of the simulation run over time. The user drags along it, or uses the
//! keyboard, to move to any moment of the run.
//!
//! Labels mark notable events. Clicking one seeks to its event.

use std::cell::RefCell;
use std::rc::Rc;

use raftworks_view::timeline::TimelineBuilder;
use raftworks_view::timeline::track_svg::{StepMarker, draw, milestone_at};
use raftworks_view::{describe, i18n, t};
use web_sys::Element;
use yew::prelude::*;

use super::timeline_playhead::{playhead_marker, use_playhead_marker};
use super::{UiContext, use_player, use_size, use_view_model};
use crate::platform;
use crate::player::{Playback, Player, Position, UpdateRate};

/// Unscaled height of the timeline, in CSS pixels.
const HEIGHT_PX: f64 = 44.0;
/// The part of the drawing that lies above the bar. Its labels overflow, so that the bands are centered.
const OVERFLOW_PX: f64 = 10.0;
/// Time budget for simulating during one movement of the pointer.
const SCRUB_BUDGET_MS: f64 = 10.0;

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
        |(player, builder), run, _| {
            builder.borrow_mut().set_clip(player.read(Playback::clip));
            builder.borrow_mut().update(run, player.generation())
        },
    );
    let now = use_player(player, |_, run, playhead| {
        (playhead.time_us, describe::last_event_text(run.world()))
    });
    let (bar, drawing, marker) = (use_node_ref(), use_node_ref(), use_node_ref());
    // Scale the drawing with the bar's height, so that a taller bar has larger text.
    let (bar_width, bar_height) = use_size(&bar);
    let scale = (bar_height / HEIGHT_PX).max(1.0);
    let width = bar_width / scale;
    {
        // Set the markup directly: hundreds of non-interactive shapes do not need the virtual DOM.
        let (drawing, key) = (
            drawing.clone(),
            (Rc::clone(&view), width, Rc::clone(&props.steps)),
        );
        use_effect_with(key, move |(view, width, steps)| {
            if let Some(element) = drawing.cast::<Element>() {
                element.set_inner_html(&draw(view, *width, steps));
            }
        });
    }
    use_playhead_marker(player, &marker, view.end_us, width);
    let label_at = {
        // The numbers of steps replace the labels.
        let (view, has_labels) = (Rc::clone(&view), props.steps.is_empty());
        Callback::from(move |(x, y, width): (f64, f64, f64)| {
            milestone_at(&view, width / scale, (x / scale, y / scale + OVERFLOW_PX))
                .filter(|_| has_labels)
        })
    };
    let scrub = use_scrubbing(player, &bar, view.end_us, &label_at);
    let (time_us, caption) = &*now;
    let value_text = format!("{}. {caption}", i18n::time(*time_us));
    let onkeydown = key_handler(player, view.end_us);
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
                onpointerdown={scrub.0}
                onpointermove={scrub.1}
                onpointerup={scrub.2.clone()}
                onpointercancel={scrub.2}
                {onkeydown}
            >
                <svg aria-hidden="true" viewBox={format!("0 {OVERFLOW_PX} {} {HEIGHT_PX}", width.max(1.0))}>
                    <defs>
                        <pattern
                            id="nobody"
                            width="6"
                            height="6"
                            patternUnits="userSpaceOnUse"
                            patternTransform="rotate(25)"
                        >
                            <line x1="0" x2="0" y1="0" y2="6" />
                        </pattern>
                    </defs>
                    <g ref={drawing}></g>
                    { playhead_marker(marker) }
                </svg>
            </div>
        </div>
    }
}

/// Seeks toward a time. Dragging past the simulated part of the run extends it gradually, instead
/// of blocking the page.
fn scrub_to(player: &Player, time_us: u64) {
    player.cancel_replay();
    let deadline_ms = platform::now_ms() + SCRUB_BUDGET_MS;
    let is_over_budget = |_| platform::now_ms() > deadline_ms;
    player.update(|playback| playback.seek_within(Position::Time(time_us), &is_over_budget));
}

type PointerHandler = Callback<PointerEvent>;

/// Returns `pointerdown`, `pointermove` and `pointerup` handlers that scrub through the run.
///
/// `label_at` maps `(x, y, bar width)` to the event whose label is at that point. Pressing on a
/// label seeks to its event instead.
#[hook]
fn use_scrubbing(
    player: &Player,
    bar: &NodeRef,
    end_us: u64,
    label_at: &Callback<(f64, f64, f64), Option<u64>>,
) -> (PointerHandler, PointerHandler, PointerHandler) {
    let dragging = use_mut_ref(|| false);
    let pointer_position = {
        let bar = bar.clone();
        move |event: &PointerEvent| {
            let area = bar.cast::<Element>()?.get_bounding_client_rect();
            let x = f64::from(event.client_x()) - area.left();
            Some((
                x,
                f64::from(event.client_y()) - area.top(),
                area.width().max(1.0),
            ))
        }
    };
    let start_us = player.read(Playback::clip).start_us;
    let length_us = end_us.saturating_sub(start_us) as f64;
    let seek = {
        let (player, pointer_position) = (player.clone(), pointer_position.clone());
        move |event: &PointerEvent| {
            if let Some((x, _, width)) = pointer_position(event) {
                scrub_to(
                    &player,
                    start_us + ((x / width).clamp(0.0, 1.0) * length_us) as u64,
                );
            }
        }
    };
    let down = {
        let (player, bar, label_at) = (player.clone(), bar.clone(), label_at.clone());
        let (seek, dragging) = (seek.clone(), Rc::clone(&dragging));
        Callback::from(move |event: PointerEvent| {
            if event.button() != 0 {
                return;
            }
            player.pause();
            let at = pointer_position(&event);
            if let Some(number) = at.and_then(|at| label_at.emit(at)) {
                return player.seek(number + 1);
            }
            *dragging.borrow_mut() = true;
            if let Some(bar) = bar.cast::<Element>() {
                let _ = bar.set_pointer_capture(event.pointer_id());
            }
            seek(&event);
        })
    };
    let moved = {
        let dragging: Rc<RefCell<bool>> = Rc::clone(&dragging);
        Callback::from(move |event: PointerEvent| {
            if *dragging.borrow() {
                seek(&event);
            }
        })
    };
    let up = Callback::from(move |_: PointerEvent| *dragging.borrow_mut() = false);
    (down, moved, up)
}

/// Returns a handler for Page Up and Page Down, which move by a tenth of the timeline. The arrow
/// keys are global shortcuts.
fn key_handler(player: &Player, end_us: u64) -> Callback<KeyboardEvent> {
    let player = player.clone();
    Callback::from(move |event: KeyboardEvent| {
        let now = player.playhead().time_us;
        let step = end_us.saturating_sub(player.read(Playback::clip).start_us) / 10;
        let to = match event.key().as_str() {
            "PageUp" => now.saturating_sub(step),
            "PageDown" => now.saturating_add(step).min(end_us),
            _ => return,
        };
        event.prevent_default();
        event.stop_propagation();
        player.pause();
        scrub_to(&player, to);
        platform::close_menus(None);
    })
}
