//! Keeps the URL fragment in sync with the UI, so that reload, Back and Forward restore it.

use std::cell::RefCell;
use std::mem::{Discriminant, discriminant};
use std::rc::Rc;

use raftworks_labs::quorum::view::Asked;
use raftworks_labs::security::view::Tested;
use raftworks_labs::{LAB_ROOMS, LabParameters};
use raftworks_view::command::Command;
use raftworks_view::link;
use raftworks_view::page::{Change, Page, Room};
use wasm_bindgen::JsCast as _;
use web_sys::HashChangeEvent;
use yew::prelude::*;

use crate::browser::{self, BRANCHES, Listener, Turns, UNDONE};
use crate::player::{Notice, Pace, Player};
use crate::rooms::learn;
use crate::ui::Ui;

/// Delay between a change and the URL update, in milliseconds.
///
/// Browsers reject more than a few hundred history updates a minute. The first update is not
/// delayed, so that Back returns to the initial state even if the user acts immediately.
const AFTER_MS: u32 = 700;

/// The state whose change creates a history entry: run generation, number of actions, tab, kind of
/// lab query, and selected attack and protection.
type Step = (u64, usize, Room, Discriminant<Asked>, Tested);

/// The history key and fragment most recently written to the URL.
#[derive(Default)]
struct Written {
    step: Option<Step>,
    fragment: String,
}

/// Returns the tab that a fragment names, and a state change that queues its lab query, if any, for
/// parsing.
pub(crate) fn place_in(fragment: &str) -> (Room, Change) {
    let room = link::room(fragment, &LAB_ROOMS).unwrap_or(Room::Explore);
    let lab_query = room.is_in(Room::Labs).then(|| fragment.into());
    (room, Change::Follow(lab_query))
}

/// Opens the run that a fragment describes, or returns a notice that explains why it is invalid.
///
/// A fragment that names only a tab keeps the current run, or opens the tutorial if nothing has
/// been simulated yet.
pub(crate) fn open(player: &Player, fragment: &str) -> Result<(), Notice> {
    if !link::names_room_alone(fragment, &LAB_ROOMS) {
        player.open_fragment(fragment)?;
        if link::plays(fragment) {
            player.after_replay(learn::begin);
        }
        return Ok(());
    }
    if player.with(|run, _| run.frontier() == 0) {
        learn::enter(player, Room::Learn);
    }
    Ok(())
}

/// Updates the URL when the state changes, and updates the state when the user navigates back or
/// forward.
#[hook]
pub(crate) fn use_address(ui: &Ui) {
    let written = use_mut_ref(Written::default);
    let turns = use_mut_ref(Turns::default);
    let place = use_mut_ref(Place::default);
    let lab_query = ui.page.lab_query().to_owned();
    *place.borrow_mut() = Place {
        page: Rc::clone(&ui.page),
        lab_query: lab_query.clone(),
    };
    {
        let (written, run) = (Rc::clone(&written), ui.run.clone());
        let (turns, place) = (Rc::clone(&turns), Rc::clone(&place));
        use_effect_with(ui.player.clone(), move |player| {
            let (player, kept) = (player.clone(), player.clone());
            let follow = move |event: &web_sys::Event| {
                // Not the current URL: a pending write may have replaced it since the navigation.
                let url = event.unchecked_ref::<HashChangeEvent>().new_url();
                let fragment = url.split_once('#').map_or("", |(_, it)| it).to_owned();
                if fragment.is_empty() || fragment == written.borrow().fragment {
                    return;
                }
                // Make the next update replace this history entry. Pushing one would break Forward.
                *written.borrow_mut() = Written::default();
                turns.borrow().cancel();
                match open(&player, &fragment) {
                    Ok(()) => {
                        let (room, lab_query) = place_in(&fragment);
                        let was_lecture = place.borrow().page.is_lecture;
                        if link::is_lecture(&fragment) != was_lecture {
                            run.emit(Command::Page(Change::Lecture));
                        }
                        run.emit(Command::Page(Change::Room(room)));
                        run.emit(Command::Page(lab_query));
                    }
                    Err(refused) => player.notify(refused),
                }
            };
            // The URL cannot hold other branches or the redo stack, so save them for a reload.
            let left = move |_: &web_sys::Event| {
                browser::store_for_session(BRANCHES, kept.save_branches().as_deref());
                browser::store_for_session(UNDONE, kept.save_undone().as_deref());
            };
            let listeners = browser::window().map(|window| {
                let follow = Listener::new(&window, "hashchange", follow);
                (follow, Listener::new(&window, "pagehide", left))
            });
            move || drop(listeners)
        });
    }
    let is_read = ui.page.followed.is_none();
    let shown = (ui.page.room, ui.page.is_lecture);
    let key = (ui.player.clone(), shown, lab_query, is_read);
    use_effect_with(key, move |(player, ..)| {
        let shown = player.clone();
        let follow = move || {
            let (player, place) = (shown.clone(), Rc::clone(&place));
            let written = Rc::clone(&written);
            let is_first = written.borrow().step.is_none();
            let write = move || write(&player, &place.borrow(), &written);
            turns
                .borrow()
                .next(if is_first { 0 } else { AFTER_MS }, write);
        };
        follow();
        let subscription = player.on_change(Pace::Calm, Callback::from(move |_| follow()));
        move || drop(subscription)
    });
}

/// The UI state that is encoded in the URL.
#[derive(Default)]
struct Place {
    page: Rc<Page>,
    lab_query: String,
}

fn write(player: &Player, Place { page, lab_query }: &Place, written: &Rc<RefCell<Written>>) {
    // Do not overwrite the URL before the lab has parsed its query, or while a replay is still
    // heading for the position that it names.
    if page.followed.is_some() || player.replay_progress().is_some() {
        return;
    }
    let link = player.link();
    let moment = link.split_once('#').map_or("", |(_, moment)| moment);
    let mut fragment = link::in_room(page.room, lab_query, moment);
    if page.is_lecture {
        fragment.push_str(link::LECTURE);
    }
    let mut written = written.borrow_mut();
    if fragment == written.fragment || fragment.len() > link::MAX_BYTES {
        return;
    }
    let actions = player.with(|run, _| run.actions().len());
    let step = (
        player.generation(),
        actions,
        page.room,
        discriminant(&Asked::of(page)),
        Tested::of(page),
    );
    let is_new = written.step.is_some_and(|before| before != step);
    browser::set_fragment(&fragment, is_new);
    *written = Written {
        step: Some(step),
        fragment,
    };
}
