//! Downloads a run as a scenario file, when neither a link nor the browser's storage can hold it.

use raftworks_view::app::document::RunDocument;
use raftworks_view::editor::draft::EditSession;
use raftworks_view::editor::file::file_name;
use raftworks_view::t;

use crate::platform;
use crate::player::SavedRun;

/// Downloads a saved run. A damaged one is downloaded as it is stored.
pub(crate) fn save_run_file(saved: &SavedRun) {
    let document = saved.document();
    let Some((text, document)) = document.as_ref().and_then(RunDocument::text).zip(document) else {
        return platform::save_text("unreadable-run.txt", "text/plain", &saved.text);
    };

    // A draft has the run's actions too, unless the run has changed in another way since.
    let title = &document.work.title;
    let session = EditSession::open(&text, document.work.draft.clone());
    if session.is_outdated() {
        save_scenario(title, &text);
        save_scenario(&t!("runs-draft-file", title), session.text());
    } else {
        save_scenario(title, session.text());
    }
}

/// Downloads a scenario, in a file that is named after its title.
pub(super) fn save_scenario(title: &str, text: &str) {
    platform::save_text(&file_name(title), "text/plain", text);
}
