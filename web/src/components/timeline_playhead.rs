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

/// Renders the playhead.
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
    use_effect_with(
        (
            player.clone(),
            player.read(Playback::clip).start_us,
            end_us,
            width,
        ),
        move |(player, start_us, end_us, width)| {
            let (start_us, end_us, width) = (*start_us, *end_us, *width);
            let length_us = end_us.saturating_sub(start_us).max(1) as f64;
            let last = Cell::new(-1.0_f64);
            let sink = move |_: &Run, pacer: &Pacer| {
                let x = pacer.now().0.saturating_sub(start_us) as f64 / length_us * width;
                let x = x.clamp(1.0, (width - 1.0).max(1.0));
                // Compare with the drawn position, so that small movements add up.
                if (last.get() - x).abs() > 0.04
                    && let Some(marker) = marker.cast::<Element>()
                {
                    last.set(x);
                    let _ =
                        marker.set_attribute("transform", &format!("translate({} 0)", tenths(x)));
                }
            };
            let subscription = player.on_frame(Rc::new(sink));
            player.redraw_now();
            move || drop(subscription)
        },
    );
}
