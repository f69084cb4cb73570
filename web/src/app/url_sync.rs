//! Keeps the URL fragment in sync with the UI, so that reload, Back and Forward restore it.

use std::cell::RefCell;
use std::mem::{Discriminant, discriminant};
use std::rc::Rc;

use raftworks_labs::quorum::view::QuorumQuestion;
use raftworks_labs::security::view::AttackCase;
use raftworks_labs::{LAB_TABS, LabParameters};
use raftworks_view::app::commands::UiCommand;
use raftworks_view::app::share_link;
use raftworks_view::app::state::{AppState, Tab, UiChange};
use wasm_bindgen::JsCast as _;
use web_sys::HashChangeEvent;
use yew::prelude::*;

use crate::components::UiContext;
use crate::platform;
use crate::platform::{BRANCHES_KEY, Listener, REDO_KEY, TaskTimer};
use crate::player::{Notice, Player, UpdateRate};
use crate::tabs::learn;

/// Delay between a change and the URL update, in milliseconds.
///
/// Browsers reject more than a few hundred history updates a minute. The first update is not
/// delayed, so that Back returns to the initial state even if the user acts immediately.
const UPDATE_DELAY_MS: u32 = 700;

/// The state whose change creates a history entry: run generation, number of actions, tab, kind of
/// lab query, and selected attack and protection.
type HistoryKey = (u64, usize, Tab, Discriminant<QuorumQuestion>, AttackCase);

/// The history key and fragment most recently written to the URL.
#[derive(Default)]
struct LastUrl {
    history_key: Option<HistoryKey>,
    fragment: String,
}

/// Returns the tab that a fragment names, and a state change that queues its lab query, if any, for
/// parsing.
pub(crate) fn tab_and_lab_query(fragment: &str) -> (Tab, UiChange) {
    let tab = share_link::tab(fragment, &LAB_TABS).unwrap_or(Tab::Explore);
    let lab_query = tab.belongs_to(Tab::Labs).then(|| fragment.into());
    (tab, UiChange::SetPendingLabQuery(lab_query))
}

/// Opens the run that a fragment describes, or returns a notice that explains why it is invalid.
///
/// A fragment that names only a tab keeps the current run, or opens the tutorial if nothing has
/// been simulated yet.
pub(crate) fn open(player: &Player, fragment: &str) -> Result<(), Notice> {
    if !share_link::names_only_a_tab(fragment, &LAB_TABS) {
        player.open_fragment(fragment)?;
        if share_link::requests_autoplay(fragment) {
            player.after_replay(learn::start_playback);
        }
        return Ok(());
    }
    if player.with(|run, _| run.frontier() == 0) {
        learn::enter_tab(player, Tab::Learn);
    }
    Ok(())
}

/// Updates the URL when the state changes, and updates the state when the user navigates back or
/// forward.
#[hook]
pub(crate) fn use_url_sync(ui: &UiContext) {
    let last_url = use_mut_ref(LastUrl::default);
    let timer = use_mut_ref(TaskTimer::default);
    let url_state = use_mut_ref(UrlState::default);
    let lab_query = ui.state.lab_query().to_owned();
    *url_state.borrow_mut() = UrlState {
        state: Rc::clone(&ui.state),
        lab_query: lab_query.clone(),
    };
    {
        let (last_url, run) = (Rc::clone(&last_url), ui.run.clone());
        let (timer, url_state) = (Rc::clone(&timer), Rc::clone(&url_state));
        use_effect_with(ui.player.clone(), move |player| {
            let (player, to_save) = (player.clone(), player.clone());
            let follow = move |event: &web_sys::Event| {
                // Not the current URL: a pending write may have replaced it since the navigation.
                let url = event.unchecked_ref::<HashChangeEvent>().new_url();
                let fragment = url.split_once('#').map_or("", |(_, it)| it).to_owned();
                if fragment.is_empty() || fragment == last_url.borrow().fragment {
                    return;
                }
                // Make the next update replace this history entry. Pushing one would break Forward.
                *last_url.borrow_mut() = LastUrl::default();
                timer.borrow().cancel();
                match open(&player, &fragment) {
                    Ok(()) => {
                        let (tab, lab_query) = tab_and_lab_query(&fragment);
                        let was_presenting = url_state.borrow().state.is_presenting;
                        if share_link::is_presentation(&fragment) != was_presenting {
                            run.emit(UiCommand::Ui(UiChange::TogglePresentation));
                        }
                        run.emit(UiCommand::Ui(UiChange::SwitchTab(tab)));
                        run.emit(UiCommand::Ui(lab_query));
                    }
                    Err(notice) => player.notify(notice),
                }
            };
            // The URL cannot hold other branches or the redo stack, so save them for a reload.
            let on_page_hide = move |_: &web_sys::Event| {
                platform::store_for_session(BRANCHES_KEY, to_save.save_branches().as_deref());
                platform::store_for_session(REDO_KEY, to_save.save_redo_stack().as_deref());
            };
            let listeners = platform::window().map(|window| {
                let follow = Listener::new(&window, "hashchange", follow);
                (follow, Listener::new(&window, "pagehide", on_page_hide))
            });
            move || drop(listeners)
        });
    }
    let is_parsed = ui.state.pending_lab_query.is_none();
    let shown = (ui.state.tab, ui.state.is_presenting);
    let key = (ui.player.clone(), shown, lab_query, is_parsed);
    use_effect_with(key, move |(player, ..)| {
        let shown = player.clone();
        let follow = move || {
            let (player, url_state) = (shown.clone(), Rc::clone(&url_state));
            let last_url = Rc::clone(&last_url);
            let is_first = last_url.borrow().history_key.is_none();
            let write = move || write_url(&player, &url_state.borrow(), &last_url);
            timer
                .borrow()
                .schedule(if is_first { 0 } else { UPDATE_DELAY_MS }, write);
        };
        follow();
        let subscription =
            player.on_change(UpdateRate::Throttled, Callback::from(move |_| follow()));
        move || drop(subscription)
    });
}

/// The UI state that is encoded in the URL.
#[derive(Default)]
struct UrlState {
    state: Rc<AppState>,
    lab_query: String,
}

fn write_url(
    player: &Player,
    UrlState { state, lab_query }: &UrlState,
    last_url: &Rc<RefCell<LastUrl>>,
) {
    // Do not overwrite the URL before the lab has parsed its query, or while a replay is still
    // heading for the position that it names.
    if state.pending_lab_query.is_some() || player.replay_progress().is_some() {
        return;
    }
    let link = player.link();
    let run_fragment = link
        .split_once('#')
        .map_or("", |(_, run_fragment)| run_fragment);
    let mut fragment = share_link::with_tab(state.tab, lab_query, run_fragment);
    if state.is_presenting {
        fragment.push_str(share_link::PRESENTATION_SUFFIX);
    }
    let mut last_url = last_url.borrow_mut();
    if fragment == last_url.fragment || fragment.len() > share_link::MAX_BYTES {
        return;
    }
    let actions = player.with(|run, _| run.actions().len());
    let key = (
        player.generation(),
        actions,
        state.tab,
        discriminant(&QuorumQuestion::of(state)),
        AttackCase::of(state),
    );
    let is_new = last_url.history_key.is_some_and(|last| last != key);
    platform::set_fragment(&fragment, is_new);
    *last_url = LastUrl {
        history_key: Some(key),
        fragment,
    };
}
