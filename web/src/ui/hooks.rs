//! Hooks that re-render a component when the player, the language or an element's size changes.

use std::rc::Rc;

use raftworks_sim::Run;
use web_sys::Element;
use yew::prelude::*;

use crate::browser::Resized;
use crate::player::{Pace, Player, Playhead};
use raftworks_view::i18n::{self, Language};

/// Derives a view model from the run by calling `make`.
///
/// The view model is recomputed when the player changes, but the component only re-renders if the
/// result differs.
///
/// This function is monomorphized for each view model, so most of the work is in a non-generic
/// helper.
#[hook]
pub fn use_view<D, V>(
    player: &Player,
    pace: Pace,
    key: D,
    make: fn(&D, &Run, Playhead) -> V,
) -> Rc<V>
where
    D: Clone + 'static,
    V: PartialEq + 'static,
{
    let shown = Rc::new(player.with(|run, head| make(&key, run, head)));
    let is_stale = {
        let (player, shown) = (player.clone(), Rc::clone(&shown));
        Rc::new(move || player.with(|run, head| make(&key, run, head) != *shown))
    };
    use_refresh(player, pace, is_stale);
    shown
}

/// Returns the width and height of an element in CSS pixels, and re-renders when they change.
#[hook]
pub fn use_size(place: &NodeRef) -> (f64, f64) {
    let size = use_state_eq(|| (0.0_f64, 0.0_f64));
    let (place, set) = (place.clone(), size.setter());
    use_effect_with((), move |()| {
        let element = place.cast::<Element>();
        let watch = element.and_then(|element| {
            Resized::watch(&element, move |width, height| set.set((width, height)))
        });
        move || drop(watch)
    });
    *size
}

/// Re-renders when the language changes. Use this in components that show text but no view model.
#[hook]
pub fn use_words(player: &Player) {
    use_refresh(player, Pace::Calm, Rc::new(|| false));
}

/// Re-renders the component if, after a player change, `is_stale` returns `true` or the language
/// differs.
#[hook]
fn use_refresh(player: &Player, pace: Pace, is_stale: Rc<dyn Fn() -> bool>) {
    let update = use_force_update();
    // Strings outside the view model must follow the language too.
    let language = i18n::language();
    let latest = use_mut_ref(|| None::<(Language, Rc<dyn Fn() -> bool>)>);
    *latest.borrow_mut() = Some((language, is_stale));
    use_effect_with(player.clone(), move |player| {
        let refresh = move |_: u64| {
            let latest = latest.borrow().clone();
            if latest.is_some_and(|(said, is_stale)| said != i18n::language() || is_stale()) {
                update.force_update();
            }
        };
        let refresh = Callback::from(refresh);
        let subscription = player.on_change(pace, refresh.clone());
        // Catch up on changes between the first render and this subscription.
        refresh.emit(0);
        move || drop(subscription)
    });
}
