//! Keeps the URL fragment in sync with the UI, so that reload, Back and Forward restore it.

mod open_fragment;

use std::cell::RefCell;
use std::rc::Rc;

pub(crate) use open_fragment::open;
use raftworks_labs::LabParameters;
use raftworks_labs::security::view::AttackCase;
use raftworks_view::app::commands::UiCommand;
use raftworks_view::app::state::{AppState, Tab, UiChange};
use raftworks_view::app::{header, share_link};
use raftworks_view::t;
use wasm_bindgen::JsCast as _;
use web_sys::HashChangeEvent;
use yew::prelude::*;

use crate::components::UiContext;
use crate::platform::{self, Listener, TaskTimer};
use crate::player::{Player, UpdateRate};

/// Delay between a change and the URL update, in milliseconds.
///
/// Browsers reject more than a few hundred history updates a minute. The first update is not
/// delayed, so that Back returns to the initial state even if the user acts immediately.
const UPDATE_DELAY_MS: u32 = 700;

/// The fragment while a live cluster is shown. A reload ends the cluster, so it leads to the code.
/// The extra parameter only makes Back a navigation.
const LIVE_FRAGMENT: &str = "tab=build&view=cluster";

/// The state whose change creates a history entry. Other changes, such as a move of the playhead,
/// replace the current entry.
#[derive(Clone, Copy, PartialEq)]
struct HistoryKey {
    generation: u64,
    action_count: usize,
    tab: Tab,
    attack_case: AttackCase,
}

/// The history key and fragment most recently written to the URL.
#[derive(Default)]
struct LastUrl {
    /// `None` until the first write after loading or a navigation. That write is not delayed, and
    /// replaces the current history entry.
    history_key: Option<HistoryKey>,
    fragment: String,
    /// The state of the history entry, which names the run.
    run: String,
}

/// Updates the URL when the state changes, and updates the state when the user navigates back or
/// forward.
#[hook]
pub(crate) fn use_url_sync(ui: &UiContext) {
    let sync = UrlSync {
        last_url: use_mut_ref(LastUrl::default),
        timer: use_mut_ref(TaskTimer::default),
        state: use_mut_ref(|| Rc::clone(&ui.state)),
    };
    let previous = sync.state.replace(Rc::clone(&ui.state));
    if previous.tab != ui.state.tab {
        sync.finish_lab_entry(&ui.player, &previous);
    }

    use_effect_with(ui.player.clone(), {
        let sync = sync.clone();
        let run = ui.run.clone();
        move |player| {
            let listeners = sync.listen(player, run);
            move || drop(listeners)
        }
    });

    // The subscription covers changes of the player. The parts of the UI state that affect the URL
    // are in the effect's key instead.
    let shown = (ui.state.tab, ui.state.is_presenting);
    let lab_query = ui.state.lab_query().to_owned();
    let is_parsed = ui.state.pending_lab_query.is_none();
    let key = (ui.player.clone(), shown, lab_query, is_parsed);
    use_effect_with(key, move |(player, ..)| {
        sync.schedule_write(player);

        let handle = player.clone();
        let on_change = Callback::from(move |()| sync.schedule_write(&handle));
        let subscription = player.on_change(UpdateRate::Throttled, on_change);
        move || drop(subscription)
    });
}

#[derive(Clone)]
struct UrlSync {
    last_url: Rc<RefCell<LastUrl>>,
    timer: Rc<RefCell<TaskTimer>>,
    /// The UI state of the latest render.
    state: Rc<RefCell<Rc<AppState>>>,
}

impl UrlSync {
    fn listen(self, player: &Player, run: Callback<UiCommand>) -> Option<Listener> {
        let window = platform::window()?;

        let handle = player.clone();
        Some(Listener::new(&window, "hashchange", move |event| {
            self.follow_navigation(&handle, &run, event.unchecked_ref());
        }))
    }

    /// Writes the last input of the lab that the user has just left, so that Back returns to it.
    fn finish_lab_entry(&self, player: &Player, left: &AppState) {
        // If it was Back that left the lab, the current entry is no longer the lab's.
        let Some(last) = self.last_url.borrow().history_key else {
            return;
        };
        if left.tab.is_lab() && left.pending_lab_query.is_none() {
            let key = HistoryKey {
                tab: left.tab,
                attack_case: AttackCase::of(left),
                ..last
            };
            write_entry(
                key,
                current_fragment(player, left),
                String::new(),
                &self.last_url,
            );
        }
    }

    fn follow_navigation(
        &self,
        player: &Player,
        run: &Callback<UiCommand>,
        event: &HashChangeEvent,
    ) {
        // Read the URL from the event: a pending write may have changed the location since.
        let url = event.new_url();
        let fragment = url.split_once('#').map_or("", |(_, fragment)| fragment);
        if fragment == self.last_url.borrow().fragment {
            return;
        }

        // Make the next update replace this history entry. Pushing one would break Forward.
        *self.last_url.borrow_mut() = LastUrl::default();
        self.timer.borrow().cancel();

        match open(player, fragment) {
            Ok((tab, lab_query)) => {
                let was_presenting = self.state.borrow().is_presenting;
                if share_link::is_presentation(fragment) != was_presenting {
                    run.emit(UiCommand::Ui(UiChange::TogglePresentation));
                }
                run.emit(UiCommand::Ui(UiChange::SwitchTab(tab)));
                run.emit(UiCommand::Ui(lab_query));
            }
            Err(notice) => player.notify(notice),
        }
    }

    fn schedule_write(&self, player: &Player) {
        let is_first = self.last_url.borrow().history_key.is_none();
        let delay_ms = if is_first { 0 } else { UPDATE_DELAY_MS };

        // A clone of `self` would make the timer own itself, and so outlive the component.
        let player = player.clone();
        let state = Rc::clone(&self.state);
        let last_url = Rc::clone(&self.last_url);
        let write = move || write_url(&player, &state.borrow(), &last_url);
        self.timer.borrow().schedule(delay_ms, write);
    }
}

fn write_url(player: &Player, state: &AppState, last_url: &Rc<RefCell<LastUrl>>) {
    // Do not overwrite the URL before the lab has parsed its query, before the UI has followed the
    // player to another tab, or while a replay is still heading for the position that it names.
    if state.pending_lab_query.is_some()
        || !state.tab.belongs_to(player.tab())
        || player.replay_progress().is_some()
    {
        return;
    }

    let key = HistoryKey {
        generation: player.generation(),
        action_count: player.with(|run, _| run.actions().len()),
        tab: state.tab,
        attack_case: AttackCase::of(state),
    };
    write_entry(
        key,
        current_fragment(player, state),
        player.history_state(),
        last_url,
    );

    // The title belongs to the new history entry, so it comes second.
    if let Some(document) = platform::document() {
        document.set_title(&page_title(player));
    }
}

fn write_entry(key: HistoryKey, fragment: String, run: String, last_url: &RefCell<LastUrl>) {
    let mut last_url = last_url.borrow_mut();
    let is_same_url = last_url.history_key.is_some() && fragment == last_url.fragment;
    if (is_same_url && run == last_url.run) || fragment.len() > share_link::MAX_BYTES {
        return;
    }

    // Back does nothing between two entries with the same URL.
    let is_new_entry = !is_same_url && last_url.history_key.is_some_and(|last| last != key);

    // Writing an empty fragment would add a `#` to the plain URL.
    let stays_plain = fragment.is_empty() && platform::fragment().is_empty();
    if !stays_plain {
        platform::set_fragment(&fragment, &run, is_new_entry);
    }
    *last_url = LastUrl {
        history_key: Some(key),
        fragment,
        run,
    };
}

/// Returns the page's title, which names the run in bookmarks and in the browser's history.
fn page_title(player: &Player) -> String {
    let shows_run = matches!(player.tab(), Tab::Learn | Tab::Explore)
        && !player.shows_introduction()
        && !player.shows_recording()
        && player.live().is_none();
    if !shows_run {
        return t!("page-title").to_owned();
    }
    player.read(|playback| {
        t!(
            "page-title-of-run",
            title = header::title_or_default(&playback.work.title)
        )
    })
}

fn current_fragment(player: &Player, state: &AppState) -> String {
    let link = player.link();
    let links_to_run = !matches!(state.tab.in_header(), Tab::Build | Tab::Labs);
    let run_fragment = match link.split_once('#') {
        Some((_, run_fragment)) if links_to_run => run_fragment,
        _ => "",
    };

    let mut fragment = match player.live() {
        Some(_) if links_to_run => LIVE_FRAGMENT.to_owned(),
        _ => share_link::with_tab(state.tab, state.lab_query(), run_fragment),
    };
    if state.is_presenting {
        fragment.push_str(share_link::PRESENTATION_SUFFIX);
    } else if links_to_run && player.shows_introduction() {
        // The first screen has the playground's plain URL.
        fragment.clear();
    }
    fragment
}
