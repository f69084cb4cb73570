//! The panel that shows clients' reads and writes on a time axis. Each operation is a bar that
//! starts when the client sends its request and ends when the response arrives.
//!
//! Its canvas is repainted from the player's frame callback, outside the virtual DOM.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use raftworks_scenario::Run;
use raftworks_view::panels::operations::{
    HistoryDiagram, HistoryHighlight, describe_operation, followed_time_us, seek_target,
};
use raftworks_view::selection::Selection;
use raftworks_view::sequence::viewport::ViewWindow;
use raftworks_view::{describe, t};
use web_sys::{Element, HtmlCanvasElement, PointerEvent};
use yew::prelude::*;

use super::canvas::{self, Drag, PAN_STEP, PaletteCache, RedrawSubscriptions, ZOOM_STEP};
use super::upcoming::SelectablePanelProps;
use crate::components::button;
use crate::platform;
use crate::player::Player;

/// Hit-test radius for a mouse, in CSS pixels.
const HIT_RADIUS_PX: f64 = 4.0;
/// Hit-test radius for touch input, in CSS pixels.
const TOUCH_HIT_RADIUS_PX: f64 = 14.0;

/// The diagram's canvas, and the state needed to paint it.
#[derive(Default)]
struct OperationsSurface {
    canvas: NodeRef,
    body: NodeRef,
    size: Cell<(f64, f64)>,
    window: Cell<ViewWindow>,
    highlight: Cell<HistoryHighlight>,
    view: RefCell<HistoryDiagram>,
    palette: RefCell<PaletteCache>,
}

/// Component messages of [`OperationsPanel`].
pub(crate) enum OperationsMsg {
    /// Zooms by this factor around the playhead.
    Zoom(f64),
    /// Pans by this fraction of the visible range.
    Pan(f64),
    /// Zooms to fit the whole run.
    Fit,
    /// Toggles following the playhead.
    ToggleFollow,
    PointerDown(PointerEvent),
    PointerMove(PointerEvent),
    PointerUp(PointerEvent),
    PointerLeave,
    /// Highlights the next operation, or the previous one.
    Highlight {
        forward: bool,
    },
    /// Seeks to the highlighted operation.
    SeekToHighlighted,
    RunChanged,
}

/// The operations diagram component.
pub(crate) struct OperationsPanel {
    surface: Rc<OperationsSurface>,
    drag: Option<Drag>,
    summary: HistorySummary,
    subscriptions: RedrawSubscriptions,
}

/// The facts about the run that the panel's HTML depends on. A change triggers a re-render.
#[derive(PartialEq)]
struct HistorySummary {
    clients: usize,
    is_empty: bool,
}

impl OperationsSurface {
    fn draw(&self, run: &Run, now_us: u64) {
        let Some(canvas) = self.canvas.cast::<HtmlCanvasElement>() else {
            return;
        };
        let (width, min_height) = self.size.get();
        if width < 2.0 {
            return;
        }
        let mut window = self.window.get();
        if window.follows_playhead {
            window.reveal(followed_time_us(run, now_us) as f64);
            self.window.set(window);
        }
        let (from, to) = (window.from.max(0.0), (window.from + window.span).max(0.0));
        let view = HistoryDiagram::new(run, from as u64, to as u64, width);
        let height = view.height().max(min_height);
        if let Some(body) = self.body.cast::<web_sys::HtmlElement>() {
            let css_height = format!("{}px", view.height() as u64);
            let _ = body.style().set_property("height", &css_height);
        }
        let list = view.draw(&window, (width, height), self.highlight.get(), now_us);
        *self.view.borrow_mut() = view;
        let mut palette = self.palette.borrow_mut();
        canvas::refresh_palette(&canvas, &mut palette);
        canvas::paint(&canvas, &list, &palette.1, platform::pixel_ratio());
    }

    fn time_at(&self, x: f64) -> u64 {
        let window = self.window.get();
        let time = window.from + x / self.size.get().0.max(1.0) * window.span;
        time.max(0.0) as u64
    }

    fn hit_test(&self, point: (f64, f64), radius: f64) -> Option<(u64, u32)> {
        let view = self.view.borrow();
        let hit = view.hit_test(&self.window.get(), self.size.get().0, point, radius);
        hit.map(|bar| (bar.number, bar.client))
    }

    /// Highlights the selected client, if any, and returns the updated highlight.
    fn sync_selection(&self, selection: Selection) -> HistoryHighlight {
        let client = match selection {
            Selection::Client(client) => Some(client),
            _ => None,
        };
        let operation = self.highlight.get().operation;
        self.highlight.set(HistoryHighlight { client, operation });
        self.highlight.get()
    }

    fn highlight_operation(&self, operation: Option<u64>) -> bool {
        let highlight = self.highlight.get();
        self.highlight.set(HistoryHighlight {
            operation,
            ..highlight
        });
        highlight.operation != operation
    }

    /// Updates the visible range. `change` also receives the end of the run, in microseconds.
    fn update_window(&self, run: &Run, change: impl FnOnce(&mut ViewWindow, f64)) {
        let mut window = self.window.get();
        change(&mut window, run.frontier_time().0 as f64);
        self.window.set(window);
    }
}

fn summarize(player: &Player) -> HistorySummary {
    player.with(|run, _| HistorySummary {
        clients: run.world().clients().len(),
        is_empty: run.latest().history().is_empty(),
    })
}

fn key_message(event: &KeyboardEvent) -> Option<OperationsMsg> {
    let message = match event.key().as_str() {
        "ArrowDown" => OperationsMsg::Highlight { forward: true },
        "ArrowUp" => OperationsMsg::Highlight { forward: false },
        "Enter" => OperationsMsg::SeekToHighlighted,
        _ => return None,
    };
    event.prevent_default();
    event.stop_propagation();
    Some(message)
}

/// Returns the operation after or before the highlighted one, among those of the selected client.
fn adjacent_operation(run: &Run, highlight: HistoryHighlight, forward: bool) -> Option<u64> {
    let history = run.latest().history();
    let is_candidate = |&number: &u64| {
        history.get(number).is_some_and(|record| {
            highlight
                .client
                .is_none_or(|client| record.client.0 == client)
        })
    };
    let mut candidates = (history.evicted()..history.len()).filter(is_candidate);
    match highlight.operation {
        Some(current) if forward => candidates.find(|&number| number > current),
        Some(current) => candidates.rfind(|&number| number < current),
        // Start at the last operation that was invoked before the playhead.
        None => candidates.rfind(|&number| {
            history
                .get(number)
                .is_some_and(|record| record.invoked.event < run.moment())
        }),
    }
}

fn pointer_position(event: &PointerEvent) -> (f64, f64) {
    (f64::from(event.offset_x()), f64::from(event.offset_y()))
}

impl Component for OperationsPanel {
    type Message = OperationsMsg;
    type Properties = SelectablePanelProps;

    fn create(ctx: &Context<Self>) -> OperationsPanel {
        let player = &ctx.props().player;
        let surface = Rc::new(OperationsSurface::default());
        let draw = {
            let surface = Rc::clone(&surface);
            move |run: &Run, now_us: u64| surface.draw(run, now_us)
        };
        let changed = ctx.link().callback(|()| OperationsMsg::RunChanged);
        OperationsPanel {
            surface,
            drag: None,
            summary: summarize(player),
            subscriptions: RedrawSubscriptions::new(player, draw, changed),
        }
    }

    fn changed(&mut self, ctx: &Context<Self>, _: &SelectablePanelProps) -> bool {
        ctx.props().player.request_redraw();
        true
    }

    fn rendered(&mut self, _: &Context<Self>, first: bool) {
        let body = self.surface.body.cast::<Element>();
        let container = body.and_then(|body| body.parent_element());
        if let Some(container) = container.filter(|_| first) {
            let surface = Rc::clone(&self.surface);
            self.subscriptions
                .watch_size(&container, move |size| surface.size.set(size));
        }
    }

    fn update(&mut self, ctx: &Context<Self>, message: OperationsMsg) -> bool {
        let player = &ctx.props().player;
        let surface = &self.surface;
        let render = match message {
            OperationsMsg::Zoom(factor) => {
                player.with(|run, playhead| {
                    surface.update_window(run, |window, end| {
                        window.zoom(factor, playhead.time_us as f64, end);
                    });
                });
                true
            }
            OperationsMsg::Pan(fraction) => {
                player.with(|run, _| {
                    surface.update_window(run, |window, end| window.pan(fraction, end));
                });
                true
            }
            OperationsMsg::Fit => {
                player.with(|run, _| surface.update_window(run, ViewWindow::fit));
                true
            }
            OperationsMsg::ToggleFollow => {
                player.with(|run, _| {
                    surface.update_window(run, |window, _| {
                        window.follows_playhead = !window.follows_playhead;
                    });
                });
                true
            }
            OperationsMsg::PointerDown(event) => {
                self.drag = Some(Drag::new(pointer_position(&event)));
                false
            }
            OperationsMsg::PointerMove(event) => self.on_pointer_move(ctx, &event),
            OperationsMsg::PointerUp(event) => self.on_pointer_up(ctx, &event),
            OperationsMsg::PointerLeave => {
                self.drag = None;
                false
            }
            OperationsMsg::Highlight { forward } => self.move_highlight(player, forward),
            OperationsMsg::SeekToHighlighted => self.seek_to_highlighted(player),
            OperationsMsg::RunChanged => {
                let before = std::mem::replace(&mut self.summary, summarize(player));
                before != self.summary
            }
        };
        player.request_redraw();
        render
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let link = ctx.link();
        let highlight = self.surface.sync_selection(ctx.props().selection);
        let player = &ctx.props().player;
        let description = highlight
            .operation
            .and_then(|number| player.with(|run, _| describe_operation(run, number)));
        let hint = if self.summary.is_empty {
            t!("panel-no-operations")
        } else {
            t!("panel-operations-hint")
        };
        let count = player.with(|run, _| run.latest().history().len());
        let send =
            |label: &str, name: &str, title: &'static str, message: fn() -> OperationsMsg| {
                button(label, name, title, link.callback(move |()| message()))
            };
        let follows = self.surface.window.get().follows_playhead.to_string();
        html! {
            <section class="panel operations" data-part="operations" aria-label={t!("panel-operations")}>
                <div class="diagram-bar">
                    <div class="joined">
                        { send("−", "zoom-out", t!("sequence-zoom-out"), || OperationsMsg::Zoom(ZOOM_STEP)) }
                        { send("+", "zoom-in", t!("sequence-zoom-in"), || OperationsMsg::Zoom(1.0 / ZOOM_STEP)) }
                        { send(t!("sequence-all"), "zoom-all", t!("sequence-zoom-all"), || OperationsMsg::Fit) }
                    </div>
                    <div class="joined">
                        { send("‹", "pan-left", t!("sequence-earlier"), || OperationsMsg::Pan(-PAN_STEP)) }
                        { send("›", "pan-right", t!("sequence-later"), || OperationsMsg::Pan(PAN_STEP)) }
                        <button
                            type="button"
                            class="button"
                            data-action="follow"
                            title={t!("sequence-follow-title")}
                            aria-pressed={follows}
                            onclick={link.callback(|_: MouseEvent| OperationsMsg::ToggleFollow)}
                        >
                            { t!("sequence-follow") }
                        </button>
                    </div>
                    <div class="joined" role="group">
                        { for (0..self.summary.clients).map(|client| OperationsPanel::client_button(ctx, client as u32)) }
                    </div>
                </div>
                <div class="operations-scroll" tabindex="0" role="group" aria-label={t!("panel-operations-name", count)}
                    onkeydown={link.batch_callback(|event: KeyboardEvent| key_message(&event))}>
                    <div
                        class="operations-body"
                        ref={self.surface.body.clone()}
                        onpointerdown={link.callback(OperationsMsg::PointerDown)}
                        onpointermove={link.callback(OperationsMsg::PointerMove)}
                        onpointerup={link.callback(OperationsMsg::PointerUp)}
                        onpointercancel={link.callback(|_: PointerEvent| OperationsMsg::PointerLeave)}
                        onpointerleave={link.callback(|_: PointerEvent| OperationsMsg::PointerLeave)}
                    >
                        <canvas ref={self.surface.canvas.clone()} aria-hidden="true"></canvas>
                    </div>
                </div>
                <p class="diagram-hint quiet" data-part="operations-hint" role="status">
                    { description.unwrap_or_else(|| hint.to_owned()) }
                </p>
            </section>
        }
    }
}

impl OperationsPanel {
    fn client_button(ctx: &Context<Self>, client: u32) -> Html {
        let selection = Selection::Client(client);
        let pressed = ctx.props().selection == selection;
        let onclick = ctx.props().select.reform(move |_: MouseEvent| selection);
        html! {
            <button
                type="button"
                key={client}
                class="button"
                data-client-lane={client.to_string()}
                aria-pressed={pressed.to_string()}
                {onclick}
            >
                { describe::client_lane(client) }
            </button>
        }
    }

    fn on_pointer_move(&mut self, ctx: &Context<Self>, event: &PointerEvent) -> bool {
        let surface = &self.surface;
        if let Some(drag) = &mut self.drag {
            let (x, _) = pointer_position(event);
            let Some(fraction) = drag.move_to(x, surface.size.get().0) else {
                return false;
            };
            ctx.props().player.with(|run, _| {
                surface.update_window(run, |window, end| window.pan(fraction, end));
            });
            // Panning releases the Follow button.
            return true;
        }
        let hit = surface.hit_test(pointer_position(event), HIT_RADIUS_PX);
        hit.is_some() && surface.highlight_operation(hit.map(|(number, _)| number))
    }

    /// Handles a click by seeking to the operation under the pointer and selecting its client.
    fn on_pointer_up(&mut self, ctx: &Context<Self>, event: &PointerEvent) -> bool {
        let Some(at) = self.drag.take().and_then(Drag::release) else {
            return false;
        };
        let player = &ctx.props().player;
        let radius = if event.pointer_type() == "touch" {
            TOUCH_HIT_RADIUS_PX
        } else {
            HIT_RADIUS_PX
        };
        let time = self.surface.time_at(at.0);
        player.pause();
        match self.surface.hit_test(at, radius) {
            Some((number, client)) => {
                self.surface.highlight_operation(Some(number));
                if let Some(moment) = player.with(|run, _| seek_target(run, number, time)) {
                    player.seek(moment);
                }
                ctx.props().select.emit(Selection::Client(client));
            }
            None => player.seek_time(time),
        }
        true
    }

    /// Highlights the next or previous operation, and scrolls to it.
    fn move_highlight(&self, player: &Player, forward: bool) -> bool {
        let highlight = self.surface.highlight.get();
        player.with(|run, _| {
            let Some(number) = adjacent_operation(run, highlight, forward) else {
                return false;
            };
            self.surface.highlight_operation(Some(number));
            let record = run.latest().history().get(number);
            let invoked_us = record.map_or(0.0, |record| record.invoked.time.0 as f64);
            self.surface.update_window(run, |window, _| {
                window.follows_playhead = false;
                window.reveal(invoked_us);
            });
            true
        })
    }

    fn seek_to_highlighted(&self, player: &Player) -> bool {
        let Some(number) = self.surface.highlight.get().operation else {
            return false;
        };
        player.pause();
        if let Some(moment) = player.with(|run, _| seek_target(run, number, 0)) {
            player.seek(moment);
        }
        true
    }
}
