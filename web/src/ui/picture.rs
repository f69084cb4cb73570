//! Renders the cluster as SVG, outside Yew's virtual DOM.
//!
//! The SVG parts are rebuilt only when the position in the run, the size, the options or the
//! language changes. Other frames merely move messages and timer rings. HTML overlays are
//! positioned next to the element that they refer to.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use raftworks_sim::{Run, ServerId, World};
use raftworks_view::Selection;
use raftworks_view::i18n::{self, Language};
use raftworks_view::picture::layout::Side;
use raftworks_view::picture::{
    Drawn, Imagined, Layout, Look, Painter, Point, Room, clients_of, nearest, poses,
};
use raftworks_view::t;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement};
use yew::prelude::*;

use super::parts::{Parts, set};
use crate::browser::{self, Resized};
use crate::player::Player;

/// Hit-test tolerance for touch input, in CSS pixels.
const FINGER: f64 = 18.0;
/// Hit-test tolerance for a mouse, in CSS pixels.
const POINTER: f64 = 8.0;
/// Selector for overlays that have not been positioned yet.
const NOT_PLACED: &str = "[data-at]:not([data-placed])";
/// Minimum distance between an overlay and the edge of the view, in CSS pixels.
const MARGIN: f64 = 8.0;

/// Display options and highlights of the cluster view.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Looks {
    /// The current selection.
    pub selection: Selection,
    /// Servers on one side of the partition that the user is defining.
    pub side: Vec<ServerId>,
    /// Servers involved in a violation, each with a label.
    pub wrong: Vec<(ServerId, String)>,
    /// Messages that led to a violation: sender, receiver, label, and whether a rule forbids the
    /// message.
    pub arrows: Vec<(ServerId, ServerId, String, bool)>,
    /// Whether to draw the user's client, with its write button.
    pub has_reader: bool,
    /// Hypothetical state that a lab overlays on the cluster.
    pub what_if: Option<Imagined>,
    /// Whether to draw for presentation mode, to be legible from a distance.
    pub wall: bool,
    /// Whether buttons occupy the lower corners.
    pub corners: bool,
}

/// Properties of [`ClusterSvg`].
#[derive(Properties, PartialEq)]
pub struct PictureProps {
    /// Shared player handle.
    pub player: Player,
    /// Display options and highlights.
    pub looks: Rc<Looks>,
    /// Called when the user selects something.
    pub select: Callback<Selection>,
    /// Overlays. An element with a `data-at` attribute is positioned next to the server that it
    /// names, or else next to the selection.
    #[prop_or_default]
    pub children: Html,
}

/// Rendering state, shared between the component and the frame callback.
#[derive(Default)]
struct Surface {
    place: NodeRef,
    drawing: NodeRef,
    size: Cell<(f64, f64)>,
    looks: RefCell<Rc<Looks>>,
    layout: RefCell<Option<Layout>>,
    /// CSS class for the topic of the current caption.
    about: Cell<&'static str>,
    painter: RefCell<Painter>,
    parts: RefCell<Parts>,
    /// Inputs of the last full redraw.
    drawn: RefCell<Option<Moment>>,
}

/// The inputs whose change requires a full redraw.
#[derive(PartialEq)]
struct Moment {
    generation: u64,
    event: u64,
    size: (f64, f64),
    looks: Rc<Looks>,
    language: Language,
}

/// The animated cluster drawing, with pointer and keyboard selection.
#[component]
pub fn Picture(props: &PictureProps) -> Html {
    let surface = use_memo((), |()| Surface::default());
    {
        let surface = Rc::clone(&surface);
        use_effect_with(props.player.clone(), move |player| {
            let frames = {
                let (surface, player) = (Rc::clone(&surface), player.clone());
                let calm = browser::prefers_reduced_motion();
                let generation = move || player.generation();
                Rc::new(move |run: &Run, now_us: u64| surface.show(run, now_us, generation(), calm))
            };
            let subscription = player.on_frame(frames);
            let watch = surface.place.cast::<Element>().and_then(|place| {
                let (surface, player) = (Rc::clone(&surface), player.clone());
                Resized::watch(&place, move |width, height| {
                    surface.size.set((width, height));
                    player.redraw();
                })
            });
            move || drop((subscription, watch))
        });
    }
    {
        // Runs after every render, because the overlays may have changed.
        let (surface, player) = (Rc::clone(&surface), props.player.clone());
        let looks = Rc::clone(&props.looks);
        use_effect(move || {
            *surface.looks.borrow_mut() = looks;
            player.redraw();
        });
    }
    let onclick = {
        let (surface, player, select) = (
            Rc::clone(&surface),
            props.player.clone(),
            props.select.clone(),
        );
        Callback::from(move |event: MouseEvent| {
            select.emit(surface.meant(&player, &event).unwrap_or_default());
        })
    };
    let onkeydown = {
        let (surface, select) = (Rc::clone(&surface), props.select.clone());
        Callback::from(move |event: KeyboardEvent| {
            if !matches!(event.key().as_str(), "Enter" | " ") {
                return;
            }
            let focused = surface.focused(&event);
            // Enter on the current selection bubbles up to the global shortcut, which opens its
            // controls.
            let chosen = surface.looks.borrow().selection;
            if let Some(selection) = focused.filter(|focused| *focused != chosen) {
                event.prevent_default();
                event.stop_propagation();
                select.emit(selection);
            }
        })
    };
    let onfocusin = {
        let (surface, select) = (Rc::clone(&surface), props.select.clone());
        Callback::from(move |event: FocusEvent| {
            // Elements outside the Tab order are reached by shortcut. Select them as soon as they
            // get the focus.
            let is_led_to = |it: &Element| it.matches("[tabindex='-1']:focus-visible") == Ok(true);
            if event
                .target_dyn_into::<Element>()
                .is_some_and(|it| is_led_to(&it))
                && let Some(selection) = surface.focused(&event)
            {
                select.emit(selection);
            }
        })
    };
    html! {
        <section class="picture" data-part="picture" role="group" ref={surface.place.clone()} aria-label={t!("cluster-cluster")}>
            <svg ref={surface.drawing.clone()} class="cluster" role="group" aria-label={t!("cluster-cluster")} {onclick} {onkeydown} {onfocusin}></svg>
            { props.children.clone() }
        </section>
    }
}

impl Surface {
    /// Renders one frame: redraws if the inputs have changed, then animates and positions the
    /// overlays.
    fn show(&self, run: &Run, now_us: u64, generation: u64, calm: bool) {
        let size = self.size.get();
        if size.0 < 2.0 {
            return;
        }
        let moment = Moment {
            generation,
            event: run.moment(),
            size,
            looks: Rc::clone(&self.looks.borrow()),
            language: i18n::language(),
        };
        let world = run.world();
        let mut has_moved = false;
        if self.drawn.borrow().as_ref() != Some(&moment) {
            let before = self.layout.take();
            self.draw(world, &moment);
            let is_same = |drawn: &Moment| drawn.looks == moment.looks;
            has_moved = before != *self.layout.borrow()
                || !self.drawn.borrow().as_ref().is_some_and(is_same);
            *self.drawn.borrow_mut() = Some(moment);
        }
        self.animate(world, now_us, calm);
        // Overlays can appear without a redraw, so always position new ones.
        let which = if has_moved { "[data-at]" } else { NOT_PLACED };
        self.lay_out(world, now_us, which);
    }

    fn draw(&self, world: &World, moment: &Moment) {
        let looks = &moment.looks;
        let room = Room {
            width: moment.size.0,
            height: moment.size.1,
            wall: looks.wall,
            corners: looks.corners,
        };
        let layout = Layout::new(
            room,
            world.hosts().len(),
            clients_of(world, looks.has_reader),
        );
        let (about, invited) = super::invitation::asked(world);
        let look = Look {
            selection: looks.selection,
            about,
            invited: &invited,
            side: &looks.side,
            wrong: &looks.wrong,
            arrows: &looks.arrows,
            has_reader: looks.has_reader,
            what_if: looks.what_if.as_ref(),
        };
        let parts = self.painter.borrow_mut().paint(world, &layout, &look);
        if let Some(drawing) = self.drawing.cast::<Element>() {
            let about = about.map_or("", raftworks_view::picture::class_of);
            if self.about.replace(about) != about {
                set(&drawing, "class", &["cluster ", about].concat());
            }
            self.parts.borrow_mut().show(&drawing, parts);
        }
        *self.layout.borrow_mut() = Some(layout);
    }

    fn animate(&self, world: &World, now_us: u64, calm: bool) {
        let layout = self.layout.borrow();
        let Some(layout) = layout.as_ref() else {
            return;
        };
        let drawn = Drawn {
            now_us,
            steps: calm,
        };
        self.parts.borrow_mut().pose(poses(world, layout, drawn));
        // The context menu of a message moves with it.
        if matches!(self.looks.borrow().selection, Selection::Message(_)) {
            self.lay(world, layout, drawn, "[data-at]");
        }
    }

    /// Positions the overlays that match `selector` next to their anchors.
    fn lay_out(&self, world: &World, now_us: u64, which: &str) {
        if let Some(layout) = self.layout.borrow().as_ref() {
            let steps = false;
            self.lay(world, layout, Drawn { now_us, steps }, which);
        }
    }

    fn lay(&self, world: &World, layout: &Layout, drawn: Drawn, which: &str) {
        let Some(place) = self.place.cast::<Element>() else {
            return;
        };
        let Ok(all) = place.query_selector_all(which) else {
            return;
        };
        let selection = self.looks.borrow().selection;
        for item in (0..all.length()).filter_map(|place| all.item(place)) {
            let Ok(element) = item.dyn_into::<HtmlElement>() else {
                continue;
            };
            let at = element.get_attribute("data-at");
            if at.as_deref() == Some("you") {
                // Next to the user's client icon, which scales with the viewport.
                let beside = layout.client_size() + 12.0 * layout.scale;
                stand(
                    &element,
                    layout,
                    layout.client(0).plus(beside, -16.0),
                    Side::Right,
                );
                set(&element, "data-placed", "");
                continue;
            }
            let server = at.and_then(|at| at.parse::<u64>().ok());
            let at = server.map_or(selection, |id| Selection::Server(ServerId(id)));
            if let Some((at, side)) = anchor(world, layout, at, drawn) {
                stand(&element, layout, at, side);
                set(&element, "data-placed", "");
            }
        }
    }

    /// Returns the nearest selectable element within the hit-test tolerance of a click.
    fn meant(&self, player: &Player, event: &MouseEvent) -> Option<Selection> {
        let reach = if browser::is_touched() {
            FINGER
        } else {
            POINTER
        };
        let area = self.drawing.cast::<Element>()?.get_bounding_client_rect();
        let at = Point {
            x: f64::from(event.client_x()) - area.left(),
            y: f64::from(event.client_y()) - area.top(),
        };
        let steps = browser::prefers_reduced_motion();
        let layout = self.layout.borrow();
        let layout = layout.as_ref()?;
        player.with(|run, head| {
            let drawn = Drawn {
                now_us: head.time_us,
                steps,
            };
            nearest(run.world(), layout, drawn, at, reach)
        })
    }

    /// Returns the selection for the element that has the keyboard focus.
    fn focused(&self, event: &Event) -> Option<Selection> {
        let target: Element = event.target()?.dyn_into().ok()?;
        self.parts.borrow().selection(&target)
    }
}

/// Returns the anchor point of a selection's overlay, and the side on which the overlay goes.
fn anchor(
    world: &World,
    layout: &Layout,
    selection: Selection,
    drawn: Drawn,
) -> Option<(Point, Side)> {
    match selection {
        Selection::Server(id) => {
            let (at, side) = layout.server(id);
            // Below the log and its index labels.
            let below = layout.cell_height() + 27.0;
            Some(match side {
                Side::Right => (at.plus(layout.off() - 13.0, below), side),
                Side::Left => (at.plus(13.0 - layout.off(), below), side),
                Side::Above => (at.plus(0.0, layout.radius + 16.0), Side::Below),
                Side::Below => (at.plus(0.0, -layout.radius - 16.0), Side::Above),
            })
        }
        Selection::Link(a, b) => {
            let middle = layout.server(a).0.towards(layout.server(b).0, 0.5);
            Some((middle.plus(12.0, 8.0), Side::Right))
        }
        Selection::Message(id) => {
            let at = raftworks_view::picture::message_at(layout, world.flight(id)?, drawn);
            Some((at.plus(18.0, 10.0), Side::Right))
        }
        Selection::Client(id) => {
            let at = layout.client(id);
            Some((at.plus(-20.0, layout.client_size() + 14.0), Side::Right))
        }
        Selection::Cluster | Selection::Nothing => None,
    }
}

/// Positions an overlay at a point, clamped to the view.
///
/// CSS percentages account for the element's own size, because measuring it would force a layout in
/// mid-frame.
fn stand(element: &HtmlElement, layout: &Layout, at: Point, side: Side) {
    let (left, above) = match side {
        Side::Right => (0, 0),
        Side::Left => (100, 0),
        Side::Above => (50, 100),
        Side::Below => (50, 0),
    };
    let along = |at: f64, share: u32, room: f64| {
        let (at, last) = (at.floor(), (room - MARGIN).floor());
        format!("max({MARGIN}px, min({at}px - {share}%, {last}px - 100%))")
    };
    let x = along(at.x, left, layout.room.width);
    let y = along(at.y, above, layout.room.height);
    let _ = element
        .style()
        .set_property("translate", &format!("{x} {y}"));
}
