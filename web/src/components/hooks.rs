//! Yew hooks that re-render a component when the simulation or its playback state changes, or a
//! DOM element is resized. Another loads a style sheet.

use std::rc::Rc;

use raftworks_scenario::Run;
use raftworks_view::explain::narration::is_narrated;
use raftworks_view::server_names;
use web_sys::Element;
use yew::prelude::*;

use super::UiContext;
use crate::platform::{self, SizeWatcher};
use crate::player::{Player, Playhead, UpdateRate};

/// Derives a view model from the run by calling `make`.
///
/// The view model is recomputed when the player changes, but the component only re-renders if the
/// result differs.
///
/// This function is monomorphized for each view model, so most of the work is in a non-generic
/// helper.
#[hook]
pub fn use_view_model<D, V>(
    player: &Player,
    rate: UpdateRate,
    key: D,
    make: fn(&D, &Run, Playhead) -> V,
) -> Rc<V>
where
    D: Clone + 'static,
    V: PartialEq + 'static,
{
    let rendered = Rc::new(player.with(|run, playhead| make(&key, run, playhead)));
    let is_stale = {
        let player = player.clone();
        let rendered = Rc::clone(&rendered);
        Rc::new(move || player.with(|run, playhead| make(&key, run, playhead) != *rendered))
    };
    use_refresh(player, rate, is_stale);
    rendered
}

/// Like [`use_view_model`], for a view model that depends only on the player and need not be
/// updated in every frame.
#[hook]
pub fn use_player<V>(player: &Player, make: fn(&Player, &Run, Playhead) -> V) -> Rc<V>
where
    V: PartialEq + 'static,
{
    use_view_model(player, UpdateRate::Throttled, player.clone(), make)
}

/// Returns whether Explore is in *free play*, where the column beside the cluster has buttons for
/// faults and repairs, and the history of the run. A narrated scenario and a live cluster need that
/// column for their text.
#[hook]
pub fn use_free_play(ui: &UiContext) -> bool {
    let is_free = use_player(&ui.player, |player, run, _| {
        player.live().is_none() && !is_narrated(run)
    });
    *is_free && ui.is_sandbox()
}

/// Returns the width and height of an element in CSS pixels, and re-renders when they change.
#[hook]
pub fn use_size(node: &NodeRef) -> (f64, f64) {
    let size = use_state_eq(|| (0.0_f64, 0.0_f64));
    let node = node.clone();
    let setter = size.setter();
    use_effect_with((), move |()| {
        let watcher = node.cast::<Element>().and_then(|element| {
            SizeWatcher::watch(&element, move |width, height| setter.set((width, height)))
        });
        move || drop(watcher)
    });
    *size
}

/// Re-renders the component if, after a player change, `is_stale` returns `true` or the servers
/// have other names.
#[hook]
fn use_refresh(player: &Player, rate: UpdateRate, is_stale: Rc<dyn Fn() -> bool>) {
    let update = use_force_update();

    // The subscription outlives this render, so it reads the newest `is_stale` from here.
    let latest = use_mut_ref(|| None::<Rc<dyn Fn() -> bool>>);
    let names = server_names::current();
    *latest.borrow_mut() = Some(Rc::new(move || {
        is_stale() || server_names::current() != names
    }));

    use_effect_with(player.clone(), move |player| {
        let refresh = Callback::from(move |()| {
            let latest = latest.borrow().clone();
            if latest.is_some_and(|is_stale| is_stale()) {
                update.force_update();
            }
        });
        let subscription = player.on_change(rate, refresh.clone());

        // Catch up on changes between the first render and this subscription.
        refresh.emit(());
        move || drop(subscription)
    });
}

/// Downloads a style sheet of the site, and returns whether it applies.
#[hook]
pub fn use_style_sheet(player: &Player, name: &'static str) -> bool {
    let is_loaded = use_state(|| false);

    let player = player.clone();
    let set_loaded = is_loaded.setter();
    use_effect_with((), move |()| {
        wasm_bindgen_futures::spawn_local(async move {
            let load = async || platform::load_style_sheet(name).await;
            player.download(load, || {}).await;
            set_loaded.set(true);
        });
    });
    *is_loaded
}
