//! Reads a recording, plays it in short time slices, and verifies it. The player shows it only once
//! that has succeeded.

use raftworks_scenario::recording::{Recording, RecordingError};
use raftworks_view::app::share_link::RECORDING_FILE;
use raftworks_view::recording::examples::{self, Example};
use raftworks_view::recording::{RecordedRun, Review, error_text};
use raftworks_view::t;
use web_sys::File;

use crate::platform::{self, ReadError};
use crate::player::{Player, SLICE_MS};

/// The style sheet of everything in this module except the dialog.
pub(crate) const STYLE_SHEET: &str = "recording.css";
/// Number of events between checks of the time budget.
const BATCH_EVENTS: u64 = 16;
const COMPLETE_PERCENT: u64 = 100;

/// The place that a recording comes from.
pub(crate) enum Source {
    /// A selected or dropped file.
    File(File),
    /// A built-in example.
    Example(Example),
    /// The `recording` attribute of `<raft-playground>`.
    Element,
}

/// Opens the recording that a URL names. `id` is from [`Player::begin_loading`].
pub(crate) async fn open_named(player: Player, id: u64, name: String) -> Result<(), String> {
    let source = examples::find(&name).map_or(Source::Element, Source::Example);
    if matches!(source, Source::Element) && name != RECORDING_FILE {
        player.cancel_replay();
        return Err(t!("recording-error-read").to_owned());
    }
    open(&player, id, source).await
}

/// Opens a recording, unless the user cancels. `id` is from [`Player::begin_loading`].
///
/// Returns a message if the recording cannot be played.
pub(crate) async fn open(player: &Player, id: u64, source: Source) -> Result<(), String> {
    let result = load(player, id, source).await;
    let is_wanted = player.continue_loading(id, COMPLETE_PERCENT);
    if !is_wanted {
        return Ok(());
    }

    // This ends the loading task, and so removes its progress, also after an error.
    player.cancel_replay();
    if let Some(recorded) = result? {
        player.open_recording(recorded);
    }
    Ok(())
}

/// Reads, plays and verifies a recording. Returns `None` if the user has canceled.
async fn load(player: &Player, id: u64, source: Source) -> Result<Option<RecordedRun>, String> {
    let recording = Recording::parse(&read(&source).await?).map_err(|error| error_text(&error))?;

    let mut review = Review::new(recording.scenario());
    let has_ended = play(player, id, &mut review).await?;
    if !has_ended {
        return Ok(None);
    }
    recording
        .verify(review.world())
        .map_err(|error| error_text(&error))?;

    let mut recorded = review.finish();
    if let Source::Example(example) = source {
        recorded.example = Some(example.key);
    }
    Ok(Some(recorded))
}

async fn read(source: &Source) -> Result<String, String> {
    match source {
        Source::File(file) => platform::read_text(file, Recording::MAX_BYTES)
            .await
            .map_err(|error| read_error_text(&error)),
        Source::Example(example) => platform::fetch_text(&example.path())
            .await
            .ok_or_else(|| t!("recording-error-read").to_owned()),
        Source::Element => platform::recording_from_element()
            .await
            .ok_or_else(|| t!("recording-not-in-link").to_owned()),
    }
}

fn read_error_text(error: &ReadError) -> String {
    match *error {
        ReadError::TooLarge => error_text(&RecordingError::TooLarge),
        ReadError::Unreadable => t!("recording-error-read").to_owned(),
        ReadError::Binary => t!("recording-error-binary").to_owned(),
        ReadError::Undecodable { line } => t!("recording-error-encoding", line),
    }
}

/// Plays `review` to its end, and loads the styles that showing it needs. Returns `false` if the
/// user has canceled.
async fn play(player: &Player, id: u64, review: &mut Review) -> Result<bool, String> {
    platform::load_style_sheet(STYLE_SHEET)
        .await
        .ok_or_else(|| t!("recording-error-read").to_owned())?;

    while player.continue_loading(id, review.percent()) {
        let started = platform::now_ms();
        while platform::now_ms() - started < SLICE_MS {
            let has_ended = review.advance(BATCH_EVENTS);
            if has_ended {
                return Ok(true);
            }
        }

        // Let the browser paint the progress and handle input.
        platform::TimeoutFuture::new(0).await;
    }
    Ok(false)
}
