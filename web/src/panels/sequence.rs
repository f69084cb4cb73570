//! The sequence (space-time) diagram, with one lane per server and client.

use std::cell::{Cell, RefCell};

use raftworks_scenario::Run;
use raftworks_sim::Time;
use raftworks_view::app::state::UiChange;
use raftworks_view::selection::Selection;
use raftworks_view::sequence::display_list::DisplayList;
use raftworks_view::sequence::{self, Framing, Plot, Transcript, draw};
use raftworks_view::{describe, i18n, t};
use yew::prelude::*;

use super::diagram::{Chart, Diagram, use_diagram};
use crate::components::caption::with_identifiers;
use crate::components::{UiContext, use_player};
use crate::platform::label_id;

/// The sequence diagram, with its buttons and the names of its lanes.
#[component]
pub(crate) fn SequenceDiagram(ui: &UiContext) -> Html {
    let chart = use_memo((), |()| Sequence::default());
    let diagram = use_diagram(ui, chart.clone());
    let unfolds = use_state(|| false);
    chart.unfolds_heartbeats.set(*unfolds);
    let (servers, clients) = *use_player(&ui.player, |_, run, _| {
        (run.server_lanes(), run.world().clients().len())
    });
    let is_playing = *use_player(&ui.player, |_, _, playhead| playhead.playing);

    let lanes = servers + clients;
    let events = ui.player.with(|run, _| run.frontier());
    let hovered = diagram.highlight.get().hover;
    let hint = ui.player.with(|run, _| describe_event(run, hovered?));
    let is_pressed = unfolds.to_string();

    html! {
        <section class="diagram" data-part="diagram" aria-labelledby={label_id(t!("sequence-name"))}>
            <div class="diagram-bar">
                { diagram.zoom_buttons() }
                <button
                    type="button"
                    class="button"
                    data-action="unfold-heartbeats"
                    title={t!("sequence-unfold-title")}
                    aria-pressed={is_pressed}
                    onclick={move |_| unfolds.set(!*unfolds)}
                >
                    { t!("sequence-unfold") }
                </button>
            </div>
            <div class="diagram-body">
                <div class="lane-names">
                    if !is_playing && ui.is_sandbox() {
                        <b class="pause-note">{ t!("drawing-paused") }</b>
                    }
                    { for (0..lanes).map(|lane| lane_name(ui, lane, servers)) }
                </div>
                { diagram.surface(ui, t!("sequence-spoken", events, lanes)) }
            </div>
            <p class="diagram-hint quiet" data-part="diagram-hint">
                { hint.as_deref().unwrap_or(t!("sequence-hint")) }
            </p>
        </section>
    }
}

fn lane_name(ui: &UiContext, lane: usize, servers: usize) -> Html {
    let selection = Selection::from_lane(lane, servers);
    let name = ui.player.with(|run, _| describe::lane(run, lane));
    html! {
        <button
            type="button"
            class="bare"
            data-lane={lane.to_string()}
            aria-pressed={(ui.state.selection == selection).to_string()}
            onclick={ui.change_on_click(UiChange::Select(selection))}
        >
            <b>{ with_identifiers(&name) }</b>
        </button>
    }
}

fn describe_event(run: &Run, number: u64) -> Option<String> {
    // Undo may have removed the event since the user pointed at it.
    let time = run.event_index()?.summaries().get(number as usize)?.time;
    let sentence = describe::event_sentence(&run.event_at(number)?).text;
    Some(format!("#{number} · {} · {sentence}", i18n::time(time.0)))
}

/// The [`Chart`] of the sequence diagram, whose items are events.
#[derive(Default)]
struct Sequence {
    transcript: RefCell<Transcript>,
    /// A copy of the component's state, which each render updates for the frame callback.
    unfolds_heartbeats: Cell<bool>,
}

impl Sequence {
    fn plot<'a>(&self, diagram: &Diagram, run: &'a Run) -> Option<Plot<'a>> {
        let mut plot = Plot::new(run, diagram.window.get(), diagram.size.get())?;
        plot.unfolds_heartbeats = self.unfolds_heartbeats.get();
        Some(plot)
    }
}

impl Chart for Sequence {
    /// Leaves room for the words on a typical message.
    fn initial_us_per_px(&self) -> f64 {
        250.0
    }

    fn followed_us(&self, _: &Run, now: Time) -> u64 {
        now.0
    }

    fn draw(&self, diagram: &Diagram, run: &Run, now: Time) -> Option<DisplayList> {
        let plot = self.plot(diagram, run)?;
        diagram.player.set_sequence_framing(Framing {
            window: plot.window,
            width: plot.width,
            unfolds_heartbeats: plot.unfolds_heartbeats,
        });

        let mut transcript = self.transcript.borrow_mut();
        Some(draw(&plot, &mut transcript, diagram.highlight.get(), now))
    }

    fn item_at(&self, diagram: &Diagram, run: &Run, (x, y): (f64, f64), reach: f64) -> Option<u64> {
        self.plot(diagram, run)?.nearest(x, y, reach)
    }

    fn destination(&self, run: &Run, number: u64, time_us: u64) -> Option<(u64, Selection)> {
        sequence::destination(run, number, Time(time_us))
    }
}
