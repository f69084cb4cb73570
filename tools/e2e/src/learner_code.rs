//! Files that a learner might write in the Build tab, and the script that opens the tab on one.

use raftworks_stages::Stage;

/// The line with the bug of [`truncating`].
pub(crate) const TRUNCATION: &str = "log.length = prevLogIndex + 1;";

/// Declares `build(stage, code)`, which saves a file and opens the Build tab on it. The tab must not
/// have been open since the page loaded.
pub(crate) const OPEN_BUILD: &str = r"
    const build = (stage, code) => {
        for (const key of Object.keys(localStorage))
            if (key.startsWith('raftworks-build-')) localStorage.removeItem(key);
        localStorage.setItem('raftworks-build-stage', stage);
        if (code) localStorage.setItem('raftworks-build-file', code);
        document.querySelector('[data-nav=build]').click();
    };";

/// Returns code for stage 3 whose followers lose entries when an old request arrives.
pub(crate) fn truncating() -> String {
    let solution = Stage::Replication.solution();
    let append_at = solution
        .find("  entries.forEach(")
        .expect("the solution appends entries");
    let (before, after) = solution.split_at(append_at);

    // The comment above that loop says to keep the matching entries. The bug does the opposite, so
    // it takes the comment's place.
    let (before, _comment) = before
        .rsplit_once("\n\n")
        .expect("a blank line precedes the comment");

    let print = r#"console.log("keep", prevLogIndex, "add", entries.length);"#;
    format!("{before}\n\n  {print}\n  {TRUNCATION}\n{after}")
}
