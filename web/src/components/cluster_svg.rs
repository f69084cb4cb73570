//! Renders the cluster as SVG, outside Yew's virtual DOM.
//!
//! The SVG parts are rebuilt only when the position in the run, the size or the options
//! change. Other frames merely move messages and timer rings. HTML overlays are
//! positioned next to the element that they refer to.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use raftworks_scenario::{EventFlags, Run, ScenarioWorld};
use raftworks_sim::ServerId;
use raftworks_view::cluster::layout::LabelSide;
use raftworks_view::cluster::{
    AnimationFrame, ClusterLayout, DrawOptions, Painter, Picture, Viewport, nearest, poses,
};
use raftworks_view::markup::svg::Point;
use raftworks_view::selection::Selection;
use raftworks_view::t;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement};
use yew::prelude::*;

use super::svg_patch::{SvgPatcher, set_attribute};
use crate::platform;
use crate::platform::SizeWatcher;
use crate::player::Player;

/// Hit-test tolerance for touch input, in CSS pixels.
const TOUCH_TOLERANCE_PX: f64 = 18.0;
/// Hit-test tolerance for a mouse, in CSS pixels.
const MOUSE_TOLERANCE_PX: f64 = 8.0;
/// Selector for overlays that have not been positioned yet.
const UNPLACED_OVERLAYS: &str = "[data-at]:not([data-placed])";
/// Minimum distance between an overlay and the edge of the view, in CSS pixels.
const OVERLAY_MARGIN_PX: f64 = 8.0;
/// Approximate width and height of a server's menu.
const MENU_SIZE_PX: (f64, f64) = (184.0, 250.0);
/// Maximum number of events between two frames for which a forced timeout is animated. More than
/// that is a jump in time.
const MAX_ANIMATED_EVENTS: u64 = 16;

/// Width of the view below which the screen has no room for the logs beside it, in CSS pixels.
const MIN_WIDTH_BESIDE_LOGS_PX: f64 = 500.0;

/// The view that draws the logs.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum LogsPlace {
    /// In the cluster view, as the scenario chooses.
    #[default]
    Included,
    /// In another view, or in a panel. Phones hide the panel, so the cluster view includes them there.
    Elsewhere,
    /// In this view, which shows nothing else.
    Alone,
}

/// Display options and highlights of the cluster view.
#[derive(Clone, PartialEq, Debug, Default)]
#[expect(clippy::struct_excessive_bools, reason = "the flags are independent")]
pub struct DisplayOptions {
    /// The current selection.
    pub selection: Selection,
    /// Servers on one side of the partition that the user is defining.
    pub partition_side: Vec<ServerId>,
    /// Servers involved in a violation, each with a label.
    pub violation_labels: Vec<(ServerId, String)>,
    /// Messages that led to a violation: sender, receiver, label, and whether a rule forbids the
    /// message.
    pub arrows: Vec<(ServerId, ServerId, String, bool)>,
    /// Whether to draw the user's client, even if it has sent no request.
    pub has_user_client: bool,
    /// The view that draws the logs.
    pub logs: LogsPlace,
    /// The number of writes that came before a crash, after which aligned logs draw a line.
    pub writes_before_crash: Option<u64>,
    /// Whether the drawing is only a picture, in which nothing can be selected.
    pub is_static: bool,
    /// Whether to draw for presentation mode, to be legible from a distance.
    pub is_presentation: bool,
    /// Whether buttons occupy the lower corners.
    pub has_corner_buttons: bool,
}

/// Properties of [`ClusterSvg`].
#[derive(Properties, PartialEq)]
pub struct ClusterSvgProps {
    /// Shared player handle.
    pub player: Player,
    /// Display options and highlights.
    pub options: Rc<DisplayOptions>,
    /// Called when the user selects something.
    pub select: Callback<Selection>,
    /// Overlays. An element with a `data-at` attribute is positioned next to the server or the
    /// client that it names, or else next to the selection.
    #[prop_or_default]
    pub children: Html,
}

/// Rendering state, shared between the component and the frame callback.
#[derive(Default)]
struct ClusterSurface {
    container: NodeRef,
    svg: NodeRef,
    size: Cell<(f64, f64)>,
    options: RefCell<Rc<DisplayOptions>>,
    layout: RefCell<Option<ClusterLayout>>,
    /// CSS class for the topic of the current caption.
    topic_class: Cell<&'static str>,
    painter: RefCell<Painter>,
    patcher: RefCell<SvgPatcher>,
    /// Inputs of the last full redraw.
    last_key: RefCell<Option<RedrawKey>>,
}

/// The inputs whose change requires a full redraw.
#[derive(PartialEq)]
struct RedrawKey {
    generation: u64,
    event: u64,
    size: (f64, f64),
    options: Rc<DisplayOptions>,
}

/// The animated cluster drawing, with pointer and keyboard selection.
#[component]
pub fn ClusterSvg(props: &ClusterSvgProps) -> Html {
    let surface = use_memo((), |()| ClusterSurface::default());
    {
        let surface = Rc::clone(&surface);
        use_effect_with(props.player.clone(), move |player| {
            let on_frame = {
                let (surface, player) = (Rc::clone(&surface), player.clone());
                let reduced_motion = platform::prefers_reduced_motion();
                let generation = move || player.generation();
                Rc::new(move |run: &Run, pacer: &raftworks_view::timeline::Pacer| {
                    let now_us = pacer.now().0;
                    surface.render_frame(run, now_us, generation(), reduced_motion);
                })
            };
            let subscription = player.on_frame(on_frame);
            let watcher = surface.container.cast::<Element>().and_then(|container| {
                let (surface, player) = (Rc::clone(&surface), player.clone());
                SizeWatcher::watch(&container, move |width, height| {
                    surface.size.set((width, height));
                    player.redraw_now();
                })
            });
            move || drop((subscription, watcher))
        });
    }
    {
        // Runs after every render, because the overlays may have changed.
        let (surface, player) = (Rc::clone(&surface), props.player.clone());
        let options = Rc::clone(&props.options);
        use_effect(move || {
            *surface.options.borrow_mut() = options;
            player.redraw_now();
        });
    }
    let onclick = {
        let (surface, player, select) = (
            Rc::clone(&surface),
            props.player.clone(),
            props.select.clone(),
        );
        Callback::from(move |event: MouseEvent| {
            select.emit(surface.hit_test(&player, &event).unwrap_or_default());
        })
    };
    let onkeydown = {
        let (surface, select) = (Rc::clone(&surface), props.select.clone());
        // Not from `surface`, which an effect updates. A key can arrive before the effects run.
        let selected = props.options.selection;
        Callback::from(move |event: KeyboardEvent| {
            if !matches!(event.key().as_str(), "Enter" | " ") {
                return;
            }
            let focused = surface.focused(&event);
            // Enter on the current selection bubbles up to the global shortcut, which opens its
            // controls.
            if let Some(selection) = focused.filter(|focused| *focused != selected) {
                event.prevent_default();
                event.stop_propagation();
                select.emit(selection);
            }
        })
    };
    // Links and messages are outside the Tab order. Their shortcuts focus and select them at once.
    let onselect = {
        let (surface, select) = (Rc::clone(&surface), props.select.clone());
        Callback::from(move |event: Event| {
            if let Some(selection) = surface.focused(&event) {
                select.emit(selection);
            }
        })
    };
    let label = match props.options.logs {
        LogsPlace::Alone => t!("cluster-logs"),
        LogsPlace::Included | LogsPlace::Elsewhere => t!("cluster-cluster"),
    };
    html! {
        <section
            class={classes!("stage", (props.options.logs == LogsPlace::Alone).then_some("logs-view"))}
            data-part="cluster"
            role="group"
            ref={surface.container.clone()}
            aria-label={label}
        >
            <svg
                ref={surface.svg.clone()}
                class="cluster"
                role="group"
                aria-label={label}
                {onclick}
                {onkeydown}
                {onselect}
            >
            </svg>
            { props.children.clone() }
        </section>
    }
}

impl ClusterSurface {
    /// Renders one frame: redraws if the inputs have changed, then animates and positions the
    /// overlays.
    fn render_frame(&self, run: &Run, now_us: u64, generation: u64, reduced_motion: bool) {
        let size = self.size.get();
        if size.0 < 2.0 {
            return;
        }
        let key = RedrawKey {
            generation,
            event: run.moment(),
            size,
            options: Rc::clone(&self.options.borrow()),
        };
        let world = run.world();
        let mut has_moved = false;
        if self.last_key.borrow().as_ref() != Some(&key) {
            let before = self.layout.take();
            let forced = self.forced_candidates(run);
            self.draw(world, &key);
            self.patcher.borrow_mut().drain_rings(&forced);
            let is_same = |last: &RedrawKey| last.options == key.options;
            has_moved = before != *self.layout.borrow()
                || !self.last_key.borrow().as_ref().is_some_and(is_same);
            *self.last_key.borrow_mut() = Some(key);
        }
        self.animate(world, now_us, reduced_motion);
        // Overlays can appear without a redraw, so always position new ones.
        let selector = if has_moved {
            "[data-at]"
        } else {
            UNPLACED_OVERLAYS
        };
        self.position_overlays(world, now_us, selector);
    }

    /// Returns the servers that an action has made start an election since the last frame, although
    /// their rings were not empty.
    fn forced_candidates(&self, run: &Run) -> Vec<ServerId> {
        let since = self.last_key.borrow().as_ref().map(|key| key.event);
        let since =
            since.filter(|since| run.moment().saturating_sub(*since) <= MAX_ANIMATED_EVENTS);
        let (Some(since), Some(index)) = (since, run.event_index()) else {
            return Vec::new();
        };
        let events =
            (since..run.moment()).filter_map(|number| index.summaries().get(number as usize));
        let forced = events.filter(|summary| {
            summary.flags.intersects(EventFlags::ACTION)
                && summary.flags.intersects(EventFlags::ELECTION)
        });
        let servers = forced.filter_map(|event| Some(ServerId(event.lane()? as u64 + 1)));
        servers
            .filter(|id| self.patcher.borrow().has_time_left(*id))
            .collect()
    }

    fn draw(&self, world: &ScenarioWorld, key: &RedrawKey) {
        let options = &key.options;
        let viewport = Viewport {
            width: key.size.0,
            height: key.size.1,
            is_presentation: options.is_presentation,
            has_corner_buttons: options.has_corner_buttons,
        };
        let picture = Picture {
            has_user: options.has_user_client,
            ..Picture::of(world)
        };
        let picture = match options.logs {
            LogsPlace::Elsewhere
                if viewport.width >= MIN_WIDTH_BESIDE_LOGS_PX || !options.has_corner_buttons =>
            {
                picture.beside_logs()
            }
            LogsPlace::Included | LogsPlace::Elsewhere => picture,
            LogsPlace::Alone => Picture::logs_of(world),
        };
        let layout = ClusterLayout::of(world, viewport, picture);
        let (topic, invited) = super::bets_and_invitations::topic_and_invited_servers(world);
        let draw_options = DrawOptions {
            selection: options.selection,
            topic,
            invited: &invited,
            partition_side: &options.partition_side,
            violators: &options.violation_labels,
            violation_arrows: &options.arrows,
            writes_before_crash: options.writes_before_crash,
        };
        let mut parts = self
            .painter
            .borrow_mut()
            .paint(world, &layout, &draw_options);
        if options.is_static {
            for part in &mut parts {
                Rc::make_mut(part).selection = Selection::Nothing;
            }
        }
        if let Some(svg) = self.svg.cast::<Element>() {
            let topic = topic.map_or("", raftworks_view::cluster::topic_class);
            if self.topic_class.replace(topic) != topic {
                set_attribute(&svg, "class", &["cluster ", topic].concat());
            }
            let _ =
                svg.toggle_attribute_with_force("data-client-buttons", layout.has_client_buttons());
            let _ = svg.toggle_attribute_with_force("data-rows", layout.is_in_rows());
            self.patcher.borrow_mut().patch(&svg, parts);
        }
        *self.layout.borrow_mut() = Some(layout);
    }

    fn animate(&self, world: &ScenarioWorld, now_us: u64, reduced_motion: bool) {
        let layout = self.layout.borrow();
        let Some(layout) = layout.as_ref() else {
            return;
        };
        let frame = AnimationFrame {
            now_us,
            reduced_motion,
        };
        self.patcher
            .borrow_mut()
            .apply_poses(poses(world, layout, frame));
        // The context menu of a message moves with it.
        if matches!(self.options.borrow().selection, Selection::Message(_)) {
            self.position_overlays_in(world, layout, frame, "[data-at]");
        }
    }

    /// Positions the overlays that match `selector` next to their anchors.
    fn position_overlays(&self, world: &ScenarioWorld, now_us: u64, selector: &str) {
        if let Some(layout) = self.layout.borrow().as_ref() {
            let reduced_motion = false;
            self.position_overlays_in(
                world,
                layout,
                AnimationFrame {
                    now_us,
                    reduced_motion,
                },
                selector,
            );
        }
    }

    fn position_overlays_in(
        &self,
        world: &ScenarioWorld,
        layout: &ClusterLayout,
        frame: AnimationFrame,
        selector: &str,
    ) {
        let Some(container) = self.container.cast::<Element>() else {
            return;
        };
        let Ok(overlays) = container.query_selector_all(selector) else {
            return;
        };
        let selection = self.options.borrow().selection;
        for item in (0..overlays.length()).filter_map(|index| overlays.item(index)) {
            let Ok(element) = item.dyn_into::<HtmlElement>() else {
                continue;
            };
            let at = element.get_attribute("data-at");
            let at = at.unwrap_or_default();
            let server = at.parse::<u64>().ok();
            let client = at.strip_prefix("client-").and_then(|id| id.parse().ok());
            let at = match (server, client) {
                (Some(id), _) => Selection::Server(ServerId(id)),
                (_, Some(id)) => Selection::Client(id),
                (None, None) => selection,
            };
            if let Some((mut point, mut side)) = anchor(world, layout, at, frame) {
                match at {
                    Selection::Server(id) if server.is_none() => {
                        (point, side) = menu_anchor(layout, id, world.hosts().len(), (point, side));
                    }
                    Selection::Server(id) if element.tag_name() == "BUTTON" => {
                        point.y = button_top(layout, id, point.y);
                    }
                    _ => {}
                }
                position_overlay(&element, layout, point, side);
                set_attribute(&element, "data-placed", "");
            }
        }
    }

    /// Returns the nearest selectable element within the hit-test tolerance of a click.
    fn hit_test(&self, player: &Player, event: &MouseEvent) -> Option<Selection> {
        let tolerance = if platform::has_coarse_pointer() {
            TOUCH_TOLERANCE_PX
        } else {
            MOUSE_TOLERANCE_PX
        };
        let area = self.svg.cast::<Element>()?.get_bounding_client_rect();
        let at = Point {
            x: f64::from(event.client_x()) - area.left(),
            y: f64::from(event.client_y()) - area.top(),
        };
        let reduced_motion = platform::prefers_reduced_motion();
        let layout = self.layout.borrow();
        let layout = layout.as_ref()?;
        player.with(|run, playhead| {
            let frame = AnimationFrame {
                now_us: playhead.time_us,
                reduced_motion,
            };
            nearest(run.world(), layout, frame, at, tolerance)
        })
    }

    /// Returns the selection for the element that has the keyboard focus.
    fn focused(&self, event: &Event) -> Option<Selection> {
        let target: Element = event.target()?.dyn_into().ok()?;
        self.patcher.borrow().selection(&target)
    }
}

/// Returns the anchor point of a selection's overlay, and the side on which the overlay goes.
fn anchor(
    world: &ScenarioWorld,
    layout: &ClusterLayout,
    selection: Selection,
    frame: AnimationFrame,
) -> Option<(Point, LabelSide)> {
    match selection {
        Selection::Server(id) => {
            let (at, side) = layout.server(id);
            if layout.is_in_rows() {
                return Some((at.offset(layout.radius + 14.0, -20.0), LabelSide::Right));
            }
            // Below the log and its index labels.
            let below = layout.cell_height() + 27.0;
            Some(match side {
                LabelSide::Right => (at.offset(layout.label_offset() - 13.0, below), side),
                LabelSide::Left => (at.offset(13.0 - layout.label_offset(), below), side),
                LabelSide::Above => (at.offset(0.0, layout.radius + 16.0), LabelSide::Below),
                LabelSide::Below => (at.offset(0.0, -layout.radius - 16.0), LabelSide::Above),
            })
        }
        Selection::Link(a, b) => {
            let middle = layout.server(a).0.lerp(layout.server(b).0, 0.5);
            Some((middle.offset(12.0, 8.0), LabelSide::Right))
        }
        Selection::Message(id) => {
            let at = raftworks_view::cluster::message_position(
                world,
                layout,
                world.in_flight_message(id)?,
                frame,
            );
            Some((at.offset(18.0, 10.0), LabelSide::Right))
        }
        Selection::Client(id) => {
            let at = layout.client(id);
            Some((
                at.offset(-layout.client_half_size(), layout.client_half_size() + 10.0),
                LabelSide::Right,
            ))
        }
        Selection::Cluster | Selection::Nothing => None,
    }
}

/// Returns an anchor at which the menu of server `id` covers none of the `count` servers: the `usual`
/// one if possible, or else one on another side.
fn menu_anchor(
    layout: &ClusterLayout,
    id: ServerId,
    count: usize,
    usual: (Point, LabelSide),
) -> (Point, LabelSide) {
    let (at, gap) = (layout.server(id).0, layout.radius + 16.0);
    let (width, height) = MENU_SIZE_PX;
    let covers_no_server = |(point, side): &(Point, LabelSide)| {
        let (left, above) = overhang_percent(*side);
        let start = |at: f64, percent: u32, size: f64, extent: f64| {
            let wanted = at - size * f64::from(percent) / 100.0;
            wanted
                .min(extent - OVERLAY_MARGIN_PX - size)
                .max(OVERLAY_MARGIN_PX)
        };
        let x = start(point.x, left, width, layout.viewport.width);
        let y = start(point.y, above, height, layout.viewport.height);
        (1..=count as u64).all(|id| {
            let server = layout.server(ServerId(id)).0;
            let nearest = Point {
                x: server.x.clamp(x, x + width),
                y: server.y.clamp(y, y + height),
            };
            nearest.distance(server) >= layout.radius
        })
    };
    let candidates = [
        usual,
        (at.offset(0.0, gap), LabelSide::Below),
        (at.offset(0.0, -gap), LabelSide::Above),
        (at.offset(gap, -height / 2.0), LabelSide::Right),
        (at.offset(-gap, -height / 2.0), LabelSide::Left),
        (layout.centre.offset(0.0, -height / 2.0), LabelSide::Below),
    ];
    candidates
        .into_iter()
        .find(covers_no_server)
        .unwrap_or(usual)
}

/// Returns how much of an overlay is to the left of its anchor, and how much is above it.
fn overhang_percent(side: LabelSide) -> (u32, u32) {
    match side {
        LabelSide::Right => (0, 0),
        LabelSide::Left => (100, 0),
        LabelSide::Above => (50, 100),
        LabelSide::Below => (50, 0),
    }
}

/// Returns the top of a server's button: `below` its log, or above its label if that would leave
/// the view.
fn button_top(layout: &ClusterLayout, id: ServerId, below: f64) -> f64 {
    const HEIGHT_PX: f64 = 44.0;
    let (at, side) = layout.server(id);
    let is_beside = matches!(side, LabelSide::Left | LabelSide::Right);
    if is_beside && below + HEIGHT_PX > layout.viewport.height {
        at.y - 28.0 * layout.scale.max(1.0) - HEIGHT_PX
    } else {
        below
    }
}

/// Positions an overlay at a point, clamped to the view.
///
/// CSS percentages account for the element's own size, because measuring it would force a layout in
/// mid-frame.
fn position_overlay(element: &HtmlElement, layout: &ClusterLayout, at: Point, side: LabelSide) {
    let (left, above) = overhang_percent(side);
    let clamp = |at: f64, percent: u32, extent: f64| {
        let (at, max) = (at.floor(), (extent - OVERLAY_MARGIN_PX).floor());
        format!("max({OVERLAY_MARGIN_PX}px, min({at}px - {percent}%, {max}px - 100%))")
    };
    let x = clamp(at.x, left, layout.viewport.width);
    let y = clamp(at.y, above, layout.viewport.height);
    let _ = element
        .style()
        .set_property("translate", &format!("{x} {y}"));
}
