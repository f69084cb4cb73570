//! Draws the playhead, which is the marker that shows the current time on the timeline, and moves
//! it on every frame.

use std::cell::Cell;
use std::rc::Rc;

use raftworks_scenario::Run;
use raftworks_view::markup::number::tenths;
use raftworks_view::timeline::Pacer;
use web_sys::Element;
use yew::prelude::*;

use crate::player::{Playback, Player};

/// The distance from the ends of the axis at which the marker stops, in units of the drawing.
const MARGIN: f64 = 1.0;
/// Movements up to this distance are too small to see, and are not written to the DOM.
const MIN_MOVEMENT: f64 = 0.04;

pub(super) fn playhead_marker(marker: NodeRef) -> Html {
    html! {
        <g ref={marker} class="playhead"><line y1="19" y2="45" /></g>
    }
}

/// Moves the playhead `marker` on every frame, along an axis that is `width` units wide and
/// ends at `end_us`.
#[hook]
pub(super) fn use_playhead_marker(player: &Player, marker: &NodeRef, end_us: u64, width: f64) {
    let marker = marker.clone();
    let start_us = player.read(Playback::clip).start.time.0;
    let key = (player.clone(), start_us, end_us, width);

    use_effect_with(key, move |(player, ..)| {
        let length_us = end_us.saturating_sub(start_us).max(1) as f64;
        let drawn_x = Cell::new(None::<f64>);
        let sink = move |_: &Run, pacer: &Pacer| {
            let progress = pacer.now().0.saturating_sub(start_us) as f64 / length_us;
            let x = (progress * width).clamp(MARGIN, (width - MARGIN).max(MARGIN));

            // Compare with the drawn position, so that small movements add up.
            let has_moved = drawn_x
                .get()
                .is_none_or(|drawn| (drawn - x).abs() > MIN_MOVEMENT);
            if has_moved && let Some(marker) = marker.cast::<Element>() {
                drawn_x.set(Some(x));
                let _ = marker.set_attribute("transform", &format!("translate({} 0)", tenths(x)));
            }
        };

        let subscription = player.on_frame(Rc::new(sink));
        player.redraw_now();
        move || drop(subscription)
    });
}
