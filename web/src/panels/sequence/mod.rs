//! The sequence (space-time) diagram, with one lane per server and client.
//!
//! Its canvas is repainted from the player's frame callback, outside the virtual DOM.

mod surface;
mod toolbar;

use std::rc::Rc;

use raftworks_scenario::Run;
use raftworks_sim::EventKind;
use raftworks_view::selection::Selection;
use raftworks_view::selection::hover::{HoverTarget, lane_of_address};
use raftworks_view::sequence::EventCategory;
use raftworks_view::{describe, sequence, t};
use surface::{DiagramSurface, highlight_for};
use web_sys::{Element, HtmlCanvasElement, PointerEvent, WheelEvent};
use yew::prelude::*;

use super::canvas::{Drag, RedrawSubscriptions};
use crate::components::hover;
use crate::platform;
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
    /// Pans by this fraction of the visible range.
    Pan(f64),
    /// Zooms to fit the whole run.
    Fit,
    /// Toggles following the playhead.
    ToggleFollow,
    /// Sets the axis to event indexes (`true`) or time (`false`).
    Compact(bool),
    /// Toggles the visibility of an event category.
    ToggleCategory(EventCategory),
    /// Toggles the visibility of a lane.
    ToggleLane(usize),
    /// Toggles showing only the events that involve the selected server.
    ToggleSelectedOnly,
    /// Folds or unfolds the idle heartbeats.
    ToggleHeartbeats,
    PointerDown(PointerEvent),
    PointerMove(PointerEvent),
    PointerUp(PointerEvent),
    /// The pointer left the diagram, or the browser canceled its gesture.
    PointerLeave,
    /// Exports the visible range as SVG.
    SaveSvg,
    /// The run has changed, and with it possibly the number of lanes.
    RunChanged,
}

/// The sequence diagram component.
pub(crate) struct SequenceDiagram {
    surface: Rc<DiagramSurface>,
    drag: Option<Drag>,
    lanes: (usize, usize),
    hovered: Option<(u64, String)>,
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
        let changed = ctx.link().callback(|_: u64| DiagramMsg::RunChanged);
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
            DiagramMsg::Pan(fraction) => player.with(|run, _| surface.pan(fraction, run)),
            DiagramMsg::Fit => player.with(|run, _| surface.fit(run)),
            DiagramMsg::ToggleFollow => surface.toggle_follow(),
            DiagramMsg::Compact(compact) => {
                player.with(|run, playhead| surface.set_compact(compact, run, playhead));
            }
            DiagramMsg::ToggleCategory(kind) => surface.filter.borrow_mut().toggle(kind),
            DiagramMsg::ToggleLane(lane) => surface.filter.borrow_mut().toggle_lane(lane),
            DiagramMsg::ToggleSelectedOnly => {
                let mut filter = surface.filter.borrow_mut();
                filter.selected_lane_only = !filter.selected_lane_only;
            }
            DiagramMsg::ToggleHeartbeats => surface.filter.borrow_mut().unfolds_heartbeats ^= true,
            DiagramMsg::PointerDown(event) => render = self.on_pointer_down(&event),
            DiagramMsg::PointerMove(event) => render = self.on_pointer_move(ctx, &event),
            DiagramMsg::PointerUp(event) => render = self.on_pointer_up(ctx, &event),
            DiagramMsg::PointerLeave => {
                self.drag = None;
                self.surface.hover.set(None);
                hover::set_hovered(None);
                render = self.hovered.take().is_some();
            }
            DiagramMsg::SaveSvg => {
                let svg = player.with(|run, playhead| surface.svg(run, playhead.time_us));
                platform::save_text("raftworks.svg", "image/svg+xml", &svg);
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
        let hint = self
            .hovered
            .as_ref()
            .map_or(t!("sequence-hint"), |(_, text)| text);
        let events = ctx.props().player.with(|run, _| run.frontier());
        html! {
            <section class="diagram" data-part="diagram" aria-label={t!("sequence-name")}>
                { toolbar::toolbar(self, link) }
                <div class="diagram-body">
                    <div class="lane-names">
                        {
                            for (0..servers + clients)
                                .filter(|lane| !self.surface.is_hidden(*lane))
                                .map(|lane| self.lane_name(ctx, lane))
                        }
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
                            aria-label={sequence::labels::aria_label(servers + clients, events)}></canvas>
                    </div>
                </div>
                <p class="diagram-hint quiet" data-part="diagram-hint">{ hint }</p>
            </section>
        }
    }
}

impl SequenceDiagram {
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
            player.with(|run, _| self.surface.pan(dx / width.max(1.0), run));
            return true;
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
            player.with(|run, _| self.surface.pan(fraction, run));
            // Panning releases the Follow button.
            return true;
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
        self.hovered = hit.and_then(|number| {
            player.with(|run, _| {
                Some((
                    number,
                    sequence::labels::event_label(&run.event_at(number)?),
                ))
            })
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
