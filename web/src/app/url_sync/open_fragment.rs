//! Opens the tab and the run that a URL fragment describes.

use raftworks_labs::LAB_TABS;
use raftworks_view::app::share_link::{self, RECORDING_FILE};
use raftworks_view::app::state::{Tab, UiChange};

use crate::player::Player;
use crate::tabs::{self, lazy, learn};
use crate::{platform, progress};

/// Opens the tab and the run that a fragment describes, or returns a notice that explains why it is
/// invalid. If it names only a tab, that tab keeps its run.
///
/// Returns the tab, and a state change that queues its lab query, if any, for parsing.
pub(crate) fn open(player: &Player, fragment: &str) -> Result<(Tab, UiChange), String> {
    if fragment.is_empty() {
        learn::open_introduction(player);
        return Ok((Tab::Learn, UiChange::SetPendingLabQuery(None)));
    }
    if let Some(name) = share_link::recording(fragment) {
        open_recording(player, name);
        return Ok((Tab::Explore, UiChange::SetPendingLabQuery(None)));
    }

    let tab = open_run(player, fragment)?;
    tabs::enter(player, tab);

    if tab == Tab::BreakIt
        && let Some(rule) = share_link::rule(fragment)
    {
        tabs::disable_rule(player, rule);
    }
    queue_playback(player, fragment);

    let lab_query = matches!(tab.in_header(), Tab::Labs | Tab::Build).then(|| fragment.into());
    Ok((tab, UiChange::SetPendingLabQuery(lab_query)))
}

fn open_run(player: &Player, fragment: &str) -> Result<Tab, String> {
    let named = share_link::tab(fragment, &LAB_TABS).unwrap_or(Tab::Explore);
    // A pending update may have overwritten the history entry since the navigation.
    let is_current = platform::fragment() == fragment;
    let state = if is_current {
        platform::history_state()
    } else {
        String::new()
    };
    if player.revisit(&state, fragment) {
        return Ok(player.tab());
    }
    if share_link::names_only_a_tab(fragment, &LAB_TABS) {
        return Ok(named);
    }

    player
        .open_link(fragment)
        .map_err(|error| share_link::errors::invalid_link_notice(&error))?;
    player.adopt_history_state(&state);

    // The player opens a run in Explore if the named tab cannot show it.
    if named.belongs_to(player.tab()) {
        Ok(named)
    } else {
        Ok(player.tab())
    }
}

fn queue_playback(player: &Player, fragment: &str) {
    progress::follow(None);
    if share_link::resumes_chapter(fragment) {
        player.after_replay(learn::resume_chapter);
    }
    if let Some(step) = share_link::step(fragment) {
        player
            .after_replay(move |player| player.update(|playback| playback.seek_step_number(step)));
    }
    if share_link::requests_autoplay(fragment) {
        player.after_replay(learn::start_playback);
        if share_link::is_presentation(fragment) {
            player.after_replay(Player::autoplay);
        }
    }
}

/// Switches to Explore and opens the recording with this name, unless it is open already.
fn open_recording(player: &Player, name: String) {
    tabs::enter(player, Tab::Explore);

    let shown = player
        .recording()
        .map(|recording| recording.example.unwrap_or(RECORDING_FILE));
    if shown == Some(name.as_str()) {
        return;
    }

    let opening = lazy::open_recording(player, name);
    let player = player.clone();
    wasm_bindgen_futures::spawn_local(async move {
        if let Err(message) = opening.await {
            player.notify(message);
        }
    });
}
