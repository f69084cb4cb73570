//! Plays the run of the Raft vs. CRDTs lab: the drawing, its caption, and a slider that marks the
//! partition and the requests.

use std::rc::Rc;

use raftworks_labs::crdt::CrdtParameters;
use raftworks_labs::crdt::comparison::CrdtComparison;
use raftworks_labs::crdt::view::{
    ComparisonView, SliderMarks, draw, lab_chart, time_of_difference, view,
};
use raftworks_labs::{LabParameters, t};
use raftworks_sim::Time;
use raftworks_view::i18n;
use web_sys::{Element, HtmlInputElement};
use yew::prelude::*;

use super::save_buttons::SaveButtons;
use crate::components::icons::{Icon, icon};
use crate::components::use_size;
use crate::platform::{TaskTimer, VisibilityWatcher, prefers_reduced_motion};

/// The time between two frames. The run plays in real time.
const FRAME_MS: u32 = 50;

#[derive(Properties)]
pub(super) struct CrdtPlayerProps {
    /// The inputs that produced `comparison`.
    pub(super) parameters: CrdtParameters,
    pub(super) comparison: Rc<CrdtComparison>,
}

impl PartialEq for CrdtPlayerProps {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.comparison, &other.comparison)
    }
}

#[derive(Clone, Copy, PartialEq)]
struct Playhead {
    now: Time,
    is_playing: bool,
}

impl Playhead {
    const START: Playhead = Playhead {
        now: Time(0),
        is_playing: true,
    };

    fn paused(now: Time) -> Playhead {
        Playhead {
            now,
            is_playing: false,
        }
    }
}

/// A change of the [`Playhead`]. It applies to the latest one, so that a frame cannot undo a press.
#[derive(Clone, Copy)]
enum Move {
    /// Shows the next frame, unless the run is paused.
    Frame { until: Time },
    /// Pauses or plays. At the end, starts over.
    Toggle { until: Time },
    /// Pauses at a time.
    Seek(Time),
}

impl Reducible for Playhead {
    type Action = Move;

    fn reduce(self: Rc<Self>, action: Move) -> Rc<Self> {
        let Playhead { now, is_playing } = *self;
        Rc::new(match action {
            Move::Frame { .. } if !is_playing => return self,
            Move::Frame { until } => {
                let now = now.after_us(u64::from(FRAME_MS) * 1_000).min(until);
                Playhead {
                    now,
                    is_playing: now < until,
                }
            }
            Move::Toggle { until } if now >= until => Playhead::START,
            Move::Toggle { .. } => Playhead {
                now,
                is_playing: !is_playing,
            },
            Move::Seek(time) => Playhead::paused(time),
        })
    }
}

/// Plays the comparison once, starting when the component is created.
#[component]
pub(super) fn CrdtPlayer(props: &CrdtPlayerProps) -> Html {
    let comparison = &props.comparison;
    let until = comparison.until;
    let playhead = use_reducer_eq(|| {
        if prefers_reduced_motion() {
            Playhead::paused(time_of_difference(comparison).unwrap_or(until))
        } else {
            Playhead::START
        }
    });

    // On a phone, the drawing starts below the first screen. The run waits for the user to get there.
    let lower_half = use_node_ref();
    let is_in_view = use_is_in_view(&lower_half);

    let dispatcher = playhead.dispatcher();
    use_effect_with((*playhead, is_in_view), move |&(current, is_in_view)| {
        let next_frame = TaskTimer::default();
        if current.is_playing && is_in_view {
            next_frame.schedule(FRAME_MS, move || dispatcher.dispatch(Move::Frame { until }));
        }
        move || next_frame.cancel()
    });

    // At the end, the view's headline is the lab's answer, which is already on the page.
    let shown = view(comparison, playhead.now);
    let caption = if shown.is_over {
        t!("crdt-ended").to_owned()
    } else {
        shown.headline.clone()
    };

    let chart = {
        let (parameters, now) = (props.parameters, playhead.now);
        let comparison = Rc::clone(comparison);
        Callback::from(move |()| Rc::new(lab_chart(&parameters, &comparison, now)))
    };

    html! {
        <div class="crdt-player">
            <div class="lower-half" ref={lower_half} />
            <div class="lab-chart"><ComparisonChart view={Rc::new(Some(shown))} /></div>
            <div class="crdt-time">
                { play_button(&playhead, until) }
                <div class="crdt-slider">
                    { slider(&playhead, until) }
                    { marks(&SliderMarks::of(comparison)) }
                </div>
                <span aria-hidden="true" translate="no">{ i18n::time(playhead.now.0) }</span>
            </div>
            <div class="crdt-notes">
                <p data-part="moment" data-announce={caption.clone()}>{ caption }</p>
                <p class="crdt-legend" aria-hidden="true">
                    <svg><rect class="crdt-partition" width="22" height="14" rx="4" /></svg>
                    { t!("crdt-legend-partition") }
                    <svg><rect class="crdt-request" x="20" width="2" height="14" /></svg>
                    { t!("crdt-legend-request") }
                </p>
            </div>
            <SaveButtons name={CrdtParameters::TAB.key()} {chart} />
        </div>
    }
}

/// Returns whether any part of an element is in the viewport.
#[hook]
fn use_is_in_view(node: &NodeRef) -> bool {
    let is_in_view = use_state_eq(|| true);
    let setter = is_in_view.setter();
    use_effect_with(node.clone(), move |node| {
        let watcher = node.cast::<Element>().and_then(|element| {
            VisibilityWatcher::watch(&element, move |is_visible| setter.set(is_visible))
        });
        move || drop(watcher)
    });
    *is_in_view
}

fn play_button(playhead: &UseReducerHandle<Playhead>, until: Time) -> Html {
    let (label, glyph) = if playhead.is_playing {
        (raftworks_view::t!("player-pause"), Icon::Pause)
    } else if playhead.now < until {
        (raftworks_view::t!("player-play"), Icon::Play)
    } else {
        (raftworks_view::t!("player-replay"), Icon::Replay)
    };

    let dispatcher = playhead.dispatcher();
    let onclick = move |_: MouseEvent| dispatcher.dispatch(Move::Toggle { until });
    html! {
        <button type="button" data-command="play-comparison" data-keeps-focus="" {onclick}>
            { icon(glyph) }<span class="hidden">{ label }</span>
        </button>
    }
}

/// Renders the slider, whose value is in percent of the run. Moving it pauses the run.
fn slider(playhead: &UseReducerHandle<Playhead>, until: Time) -> Html {
    let dispatcher = playhead.dispatcher();
    let oninput = Callback::from(move |event: InputEvent| {
        let slider: HtmlInputElement = event.target_unchecked_into();
        let percent: u64 = slider.value().parse().unwrap_or_default();
        dispatcher.dispatch(Move::Seek(Time(until.0 * percent / 100)));
    });

    html! {
        <input
            type="range"
            name="time"
            value={(100 * playhead.now.0 / until.0).to_string()}
            aria-label={t!("crdt-time")}
            aria-valuetext={i18n::time(playhead.now.0)}
            {oninput}
        />
    }
}

/// Renders the marks as SVG, because the Content Security Policy forbids `style` attributes.
fn marks(marks: &SliderMarks) -> Html {
    let has_labels = marks.has_room_for_labels();
    let requests = marks.requests.iter().map(|&(position, server)| {
        html! {
            <>
                <rect class="crdt-request" x={percentage(position)} width="2" height="11" />
                if has_labels {
                    <text x={percentage(position)} y="-4">{ format!("S{server}") }</text>
                }
            </>
        }
    });
    let partition = marks.partition.as_ref().map(|during| {
        let [x, width] = [during.start, during.end - during.start].map(percentage);
        html! { <rect class="crdt-partition" {x} {width} height="100%" rx="4" /> }
    });

    html! {
        <svg class="crdt-marks" aria-hidden="true" translate="no">{ partition }{ for requests }</svg>
    }
}

fn percentage(value: f64) -> String {
    format!("{}%", i18n::decimal(value, 2))
}

#[derive(Properties, PartialEq)]
pub(super) struct ComparisonChartProps {
    pub(super) view: Rc<Option<ComparisonView>>,
}

/// Chart of both runs, sized to fill its container.
#[component]
pub(super) fn ComparisonChart(props: &ComparisonChartProps) -> Html {
    let svg_ref = use_node_ref();
    let size = use_size(&svg_ref);

    let target = svg_ref.clone();
    use_effect_with((Rc::clone(&props.view), size), move |(view, size)| {
        if let (Some(svg), Some(view)) = (target.cast::<Element>(), &**view) {
            svg.set_inner_html(&draw(view, *size).drawing);
        }
    });

    let summary = (*props.view).as_ref().map(|view| view.headline.clone());
    html! { <svg class="chart comparison" translate="no" ref={svg_ref} role="img" aria-label={summary} /> }
}
