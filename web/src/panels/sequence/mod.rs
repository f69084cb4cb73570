//! The sequence (space-time) diagram, with one lane per server and client.
//!
//! Its canvas is repainted from the player's frame callback, outside the virtual DOM.

mod surface;

use std::rc::Rc;

use raftworks_scenario::Run;
use raftworks_sim::EventKind;
use raftworks_view::selection::Selection;
use raftworks_view::selection::hover::{HoverTarget, lane_of_address};
use raftworks_view::{describe, i18n, t};
use surface::{DiagramSurface, highlight_for};
use web_sys::{Element, HtmlCanvasElement, PointerEvent, WheelEvent};
use yew::prelude::*;

use super::canvas::{Drag, RedrawSubscriptions, ZOOM_STEP};
use crate::components::{button, hover};
use crate::player::Player;

/// Hit-test radius for a mouse, in CSS pixels.
const HIT_RADIUS_PX: f64 = 9.0;
/// Hit-test radius for touch input, in CSS pixels.
const TOUCH_HIT_RADIUS_PX: f64 = 18.0;

/// Properties of [`SequenceDiagram`].
#[derive(Properties, PartialEq)]
pub(crate) struct SequenceDiagramProps {
    pub player: Player,
    pub selection: Selection,
    /// Called when the user selects something.
    pub select: Callback<Selection>,
}

/// Component messages of [`SequenceDiagram`].
pub(crate) enum DiagramMsg {
    /// Zooms by this factor around the playhead.
    Zoom(f64),
    /// Zooms around the pointer, or pans, in response to the mouse wheel.
    Wheel(WheelEvent),
    /// Zooms to fit the whole run.
    Fit,
    /// Folds or unfolds the idle heartbeats.
    ToggleHeartbeats,
    PointerDown(PointerEvent),
    PointerMove(PointerEvent),
    PointerUp(PointerEvent),
    /// The pointer left the diagram, or the browser canceled its gesture.
    PointerLeave,
    /// The run has changed, and with it possibly the number of lanes.
    RunChanged,
}

/// The sequence diagram component.
pub(crate) struct SequenceDiagram {
    surface: Rc<DiagramSurface>,
    drag: Option<Drag>,
    lanes: (usize, usize),
    hovered: Option<String>,
    subscriptions: RedrawSubscriptions,
}

fn lane_counts(run: &Run) -> (usize, usize) {
    (run.server_lanes(), run.world().clients().len())
}

impl Component for SequenceDiagram {
    type Message = DiagramMsg;
    type Properties = SequenceDiagramProps;

    fn create(ctx: &Context<Self>) -> SequenceDiagram {
        let player = &ctx.props().player;
        let surface = Rc::new(DiagramSurface::default());
        let draw = {
            let surface = Rc::clone(&surface);
            move |run: &Run, now_us: u64| surface.draw(run, now_us)
        };
        let changed = ctx.link().callback(|()| DiagramMsg::RunChanged);
        let diagram = SequenceDiagram {
            surface,
            drag: None,
            lanes: player.with(|run, _| lane_counts(run)),
            hovered: None,
            subscriptions: RedrawSubscriptions::new(player, draw, changed),
        };
        diagram.sync_selection(ctx);
        diagram
    }

    fn changed(&mut self, ctx: &Context<Self>, _: &SequenceDiagramProps) -> bool {
        self.sync_selection(ctx);
        true
    }

    fn rendered(&mut self, _: &Context<Self>, first: bool) {
        let canvas = self.surface.canvas.cast::<Element>();
        if let Some(canvas) = canvas.filter(|_| first) {
            let surface = Rc::clone(&self.surface);
            self.subscriptions
                .watch_size(&canvas, move |size| surface.size.set(size));
        }
    }

    fn update(&mut self, ctx: &Context<Self>, message: DiagramMsg) -> bool {
        let player = &ctx.props().player;
        let surface = &self.surface;
        let mut render = true;
        match message {
            DiagramMsg::Zoom(factor) => {
                player.with(|run, playhead| surface.zoom(factor, None, run, playhead));
            }
            DiagramMsg::Wheel(event) => render = self.on_wheel(ctx, &event),
            DiagramMsg::Fit => player.with(|run, _| surface.fit(run)),
            DiagramMsg::ToggleHeartbeats => surface
                .unfolds_heartbeats
                .set(!surface.unfolds_heartbeats.get()),
            DiagramMsg::PointerDown(event) => render = self.on_pointer_down(&event),
            DiagramMsg::PointerMove(event) => render = self.on_pointer_move(ctx, &event),
            DiagramMsg::PointerUp(event) => render = self.on_pointer_up(ctx, &event),
            DiagramMsg::PointerLeave => {
                self.drag = None;
                self.surface.hover.set(None);
                hover::set_hovered(None);
                render = self.hovered.take().is_some();
            }
            DiagramMsg::RunChanged => {
                let lanes = player.with(|run, _| lane_counts(run));
                render = lanes != self.lanes;
                self.lanes = lanes;
            }
        }
        player.request_redraw();
        render
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let link = ctx.link();
        let (servers, clients) = self.lanes;
        let hint = self.hovered.as_deref().unwrap_or(t!("sequence-hint"));
        let events = ctx.props().player.with(|run, _| run.frontier());
        html! {
            <section class="diagram" data-part="diagram" aria-label={t!("sequence-name")}>
                { self.toolbar(ctx) }
                <div class="diagram-body">
                    <div class="lane-names">
                        { for (0..servers + clients).map(|lane| self.lane_name(ctx, lane)) }
                    </div>
                    <div
                        class="diagram-surface"
                        onpointerdown={link.callback(DiagramMsg::PointerDown)}
                        onpointermove={link.callback(DiagramMsg::PointerMove)}
                        onpointerup={link.callback(DiagramMsg::PointerUp)}
                        onpointercancel={link.callback(|_: PointerEvent| DiagramMsg::PointerLeave)}
                        onpointerleave={link.callback(|_: PointerEvent| DiagramMsg::PointerLeave)}
                        onwheel={link.callback(wheel_message)}
                    >
                        <canvas ref={self.surface.canvas.clone()} role="img"
                            aria-label={t!("sequence-spoken", events, lanes = servers + clients)}></canvas>
                    </div>
                </div>
                <p class="diagram-hint quiet" data-part="diagram-hint">{ hint }</p>
            </section>
        }
    }
}

impl SequenceDiagram {
    fn toolbar(&self, ctx: &Context<Self>) -> Html {
        let link = ctx.link();
        let zoom_out = link.callback(|()| DiagramMsg::Zoom(ZOOM_STEP));
        let zoom_in = link.callback(|()| DiagramMsg::Zoom(1.0 / ZOOM_STEP));
        let fit = link.callback(|()| DiagramMsg::Fit);
        html! {
            <div class="diagram-bar">
                { button(t!("sequence-zoom-out"), "zoom-out", t!("sequence-zoom-out"), zoom_out) }
                { button(t!("sequence-zoom-in"), "zoom-in", t!("sequence-zoom-in"), zoom_in) }
                { button(t!("sequence-all"), "zoom-all", t!("sequence-zoom-all"), fit) }
                <button
                    type="button"
                    class="button"
                    data-action="unfold-heartbeats"
                    title={t!("sequence-unfold-title")}
                    aria-pressed={self.surface.unfolds_heartbeats.get().to_string()}
                    onclick={link.callback(|_| DiagramMsg::ToggleHeartbeats)}
                >
                    { t!("sequence-unfold") }
                </button>
            </div>
        }
    }

    /// Pans by a fraction of the visible range. Pauses, or the view would return to the playhead.
    fn pan(&self, player: &Player, fraction: f64) {
        player.pause();
        player.with(|run, _| self.surface.pan(fraction, run));
    }

    /// Highlights the application's current selection.
    fn sync_selection(&self, ctx: &Context<Self>) {
        let (player, selection) = (&ctx.props().player, ctx.props().selection);
        let highlight =
            player.with(|run, _| highlight_for(selection, run, self.surface.last_message.get()));
        self.surface
            .last_message
            .set(highlight.message.and(self.surface.last_message.get()));
        if let (Selection::Message(id), Some(message)) = (selection, highlight.message) {
            self.surface.last_message.set(Some((id, message)));
        }
        self.surface.highlight.set(highlight);
        player.request_redraw();
    }

    fn lane_name(&self, ctx: &Context<Self>, lane: usize) -> Html {
        let (servers, _) = self.lanes;
        let selection = Selection::from_lane(lane, servers);
        let pressed = ctx.props().selection == selection;
        let onclick = ctx.props().select.reform(move |_: MouseEvent| selection);
        html! {
            <button
                type="button"
                key={lane}
                class="bare"
                data-lane={lane.to_string()}
                data-of={HoverTarget::lane(lane, servers).to_string()}
                aria-pressed={pressed.to_string()}
                {onclick}
            >
                <b>{ describe::lane(lane, servers) }</b>
            </button>
        }
    }

    /// Zooms on Ctrl+wheel and pans on horizontal scrolling. Vertical scrolling is left to the
    /// page.
    fn on_wheel(&mut self, ctx: &Context<Self>, event: &WheelEvent) -> bool {
        let (dx, dy) = (event.delta_x(), event.delta_y());
        let player = &ctx.props().player;
        let (width, _) = self.surface.size.get();
        if event.ctrl_key() {
            // Approximates an exponential. This is close enough and compiles to less code.
            let fraction = (dy / 300.0).clamp(-0.5, 0.5);
            let factor = if fraction >= 0.0 {
                1.0 + fraction
            } else {
                1.0 / (1.0 - fraction)
            };
            let x = f64::from(event.offset_x());
            player.with(|run, playhead| self.surface.zoom(factor, Some(x), run, playhead));
        } else if dx.abs() > dy.abs() {
            self.pan(player, dx / width.max(1.0));
        }
        false
    }

    fn on_pointer_down(&mut self, event: &PointerEvent) -> bool {
        if event.button() == 0 {
            let at = (f64::from(event.offset_x()), f64::from(event.offset_y()));
            self.drag = Some(Drag::new(at));
            if let Some(canvas) = self.surface.canvas.cast::<HtmlCanvasElement>() {
                let _ = canvas.set_pointer_capture(event.pointer_id());
            }
        }
        false
    }

    fn on_pointer_move(&mut self, ctx: &Context<Self>, event: &PointerEvent) -> bool {
        let (x, y) = (f64::from(event.offset_x()), f64::from(event.offset_y()));
        let player = &ctx.props().player;
        if let Some(drag) = &mut self.drag {
            let Some(fraction) = drag.move_to(x, self.surface.size.get().0) else {
                return false;
            };
            self.pan(player, fraction);
            return false;
        }
        let hit = player.with(|run, _| self.surface.nearest(run, x, y, HIT_RADIUS_PX));
        if self.surface.hover.replace(hit) == hit {
            return false;
        }
        hover::set_hovered(hit.and_then(|number| {
            let summary = |run: &Run| run.event_index()?.summaries().get(number as usize).copied();
            player
                .with(|run, _| summary(run))
                .map(|summary| HoverTarget::from_event(&summary, self.lanes.0))
        }));
        let event = hit.and_then(|number| player.with(|run, _| run.event_at(number)));
        self.hovered = event.map(|event| {
            let sentence = describe::event_sentence(&event).text;
            format!(
                "#{} · {} · {sentence}",
                event.number,
                i18n::time(event.time.0)
            )
        });
        true
    }

    /// Handles a click by seeking to the nearest event, or else to the time under the pointer.
    ///
    /// A click on an arrow also selects its message. On the first half of the arrow, it seeks to
    /// the send event.
    fn on_pointer_up(&mut self, ctx: &Context<Self>, event: &PointerEvent) -> bool {
        let Some((x, y)) = self.drag.take().and_then(Drag::release) else {
            return false;
        };
        let player = &ctx.props().player;
        let radius = if event.pointer_type() == "touch" {
            TOUCH_HIT_RADIUS_PX
        } else {
            HIT_RADIUS_PX
        };
        let hit = player.with(|run, _| self.surface.nearest(run, x, y, radius));
        let Some(number) = hit else {
            let time = player.with(|run, _| self.surface.time_at(run, x));
            player.pause();
            player.seek_time(time);
            return false;
        };
        let near_start = player.with(|run, _| self.surface.is_near_start(run, number, x));
        let Some(event) = player.with(|run, _| run.event_at(number)) else {
            return false;
        };
        let (moment, selection) = match (&event.kind, event.cause) {
            (
                EventKind::Delivered { message, .. } | EventKind::Lost { message, .. },
                Some(cause),
            ) => {
                self.surface.last_message.set(Some((
                    *message,
                    (cause, lane_of_address(message.to, self.lanes.0)),
                )));
                let moment = if near_start { cause + 1 } else { number + 1 };
                (moment, Some(Selection::Message(*message)))
            }
            (
                EventKind::Written { server, .. }
                | EventKind::WriteFailed { server, .. }
                | EventKind::Applied { server }
                | EventKind::Polled { server }
                | EventKind::DeadlinePassed { server },
                _,
            ) => (number + 1, Some(Selection::Server(*server))),
            (EventKind::Acted { groups, .. }, _) => match groups.as_slice() {
                [group] if group.len() == 1 => (number + 1, Some(Selection::Server(group[0]))),
                _ => (number + 1, None),
            },
            _ => (number + 1, None),
        };
        player.pause();
        player.seek(moment);
        if let Some(selection) = selection {
            ctx.props().select.emit(selection);
        }
        false
    }
}

/// Prevents the default scrolling for wheel events that the diagram handles.
///
/// This must happen in the listener, because Yew processes the message later.
fn wheel_message(event: WheelEvent) -> DiagramMsg {
    if event.ctrl_key() || event.delta_x().abs() > event.delta_y().abs() {
        event.prevent_default();
    }
    DiagramMsg::Wheel(event)
}
