//! The panel that shows clients' reads and writes on a time axis. Each operation is a bar that
//! starts when the client sends its request and ends when the response arrives.

use std::cell::RefCell;
use std::rc::Rc;

use raftworks_scenario::Run;
use raftworks_sim::Time;
use raftworks_view::panels::operations::{
    HistoryDiagram, describe_operation, followed_time_us, operation, seek_target,
};
use raftworks_view::selection::Selection;
use raftworks_view::sequence::display_list::DisplayList;
use raftworks_view::t;
use wasm_bindgen::JsCast;
use web_sys::HtmlElement;
use yew::prelude::*;

use super::diagram::{Chart, Diagram, use_diagram};
use crate::components::{UiContext, use_player};
use crate::platform::label_id;
use crate::player::Player;

/// The requests diagram, with its buttons and a sentence about the highlighted request.
#[component]
pub(crate) fn OperationsPanel(ui: &UiContext) -> Html {
    let diagram = use_diagram(ui, Rc::new(Operations::default()));
    let count = *use_player(&ui.player, |_, run, _| run.latest().history().len());
    let hovered = diagram.highlight.get().hover;
    let description = ui.player.with(|run, _| describe_operation(run, hovered?));
    let hint = match &description {
        Some(description) => description,
        None if count == 0 => t!("panel-no-operations"),
        None => t!("panel-operations-hint"),
    };

    let player = ui.player.clone();
    let onkeydown = diagram.handler(move |diagram, event: &KeyboardEvent| {
        match event.key().as_str() {
            "ArrowDown" => move_highlight(&player, diagram, 1),
            "ArrowUp" => move_highlight(&player, diagram, -1),
            "Enter" => seek_to_highlight(&player, diagram),
            _ => return,
        }
        event.prevent_default();
        event.stop_propagation();
    });

    html! {
        <section class="panel operations" data-part="operations" aria-labelledby={label_id(t!("panel-operations"))}>
            <div class="diagram-bar">{ diagram.zoom_buttons() }</div>
            <div
                class="operations-scroll"
                tabindex="0"
                role="group"
                aria-label={t!("panel-operations-name", count)}
                {onkeydown}
            >
                { diagram.surface(ui, t!("panel-operations").to_owned()) }
            </div>
            <p class="diagram-hint quiet" data-part="operations-hint" role="status">{ hint }</p>
        </section>
    }
}

/// Highlights the next or the previous operation, and scrolls to it.
fn move_highlight(player: &Player, diagram: &Diagram, step: i64) {
    let number = match diagram.highlight.get().hover {
        Some(current) => current.saturating_add_signed(step),
        // Start at the last operation that was invoked before the playhead.
        None => player.with(|run, _| run.world().history().len().saturating_sub(1)),
    };
    let Some(invoked) = player.with(|run, _| Some(operation(run, number)?.invoked)) else {
        return;
    };

    player.pause();
    diagram.move_window(|window, _| window.reveal(invoked.time.0 as f64));
    diagram.point_at(Some(number));
}

fn seek_to_highlight(player: &Player, diagram: &Diagram) {
    let Some(number) = diagram.highlight.get().hover else {
        return;
    };

    // The moment of an operation that is nearest to time 0 is its invocation.
    if let Some(moment) = player.with(|run, _| seek_target(run, number, 0)) {
        player.pause_at(moment);
    }
}

/// The bars of the last frame. `draw` stores them, so that `item_at` tests what is on screen.
#[derive(Default)]
struct Operations(RefCell<HistoryDiagram>);

impl Chart for Operations {
    /// Fits a failover into the column.
    fn initial_us_per_px(&self) -> f64 {
        1_000.0
    }

    fn followed_us(&self, run: &Run, now: Time) -> u64 {
        followed_time_us(run, now.0)
    }

    fn draw(&self, diagram: &Diagram, run: &Run, now: Time) -> Option<DisplayList> {
        let window = diagram.window.get();
        let size = diagram.size.get();
        let to_us = (window.from + window.span) as u64;
        let mut bars = self.0.borrow_mut();
        *bars = HistoryDiagram::new(run, window.from as u64, to_us, size.0);

        // Many lanes make the canvas taller than the panel, which then scrolls.
        let surface: HtmlElement = diagram.canvas.get()?.parent_element()?.unchecked_into();
        let height = format!("{}px", bars.height() as u64);
        let _ = surface.style().set_property("height", &height);

        Some(bars.draw(window, size, diagram.highlight.get(), now))
    }

    fn item_at(&self, diagram: &Diagram, _: &Run, at: (f64, f64), reach: f64) -> Option<u64> {
        let bars = self.0.borrow();
        let bar = bars.hit_test(diagram.window.get(), diagram.size.get().0, at, reach)?;
        Some(bar.number)
    }

    fn destination(&self, run: &Run, number: u64, time_us: u64) -> Option<(u64, Selection)> {
        let client = operation(run, number)?.client;
        let moment = seek_target(run, number, time_us)?;
        Some((moment, Selection::Client(client.0)))
    }
}
