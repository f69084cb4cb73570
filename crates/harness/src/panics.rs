//! Turns a panic in the library under test into a finding.

use std::cell::{Cell, RefCell};
use std::panic::{self, AssertUnwindSafe, PanicHookInfo};
use std::path::{Component, Path};
use std::sync::Once;

use raftworks_sim::external::{NodeError, NodeErrorKind};

thread_local! {
    /// Whether this thread is inside [`catch`], where the hook stores a panic instead of printing
    /// it.
    static CATCHING: Cell<bool> = const { Cell::new(false) };
    /// The latest panic that the hook has stored, until [`catch`] takes it.
    static CAUGHT: RefCell<Option<NodeError>> = const { RefCell::new(None) };
}

/// Calls `function`. If it panics, returns the message and location instead of printing them.
pub(crate) fn catch<T>(function: impl FnOnce() -> T) -> Result<T, NodeError> {
    static HOOK: Once = Once::new();
    HOOK.call_once(install_hook);

    let was_catching = CATCHING.replace(true);
    let result = panic::catch_unwind(AssertUnwindSafe(function));
    CATCHING.set(was_catching);

    // The payload has no location, so use the error that the hook has stored.
    result.map_err(|_| {
        let unknown = || NodeError::new(NodeErrorKind::Panic, "unknown panic");
        CAUGHT.take().unwrap_or_else(unknown)
    })
}

/// Wraps the current panic hook, which still handles all panics outside [`catch`].
fn install_hook() {
    let previous = panic::take_hook();
    panic::set_hook(Box::new(move |info| {
        if CATCHING.get() {
            CAUGHT.set(Some(to_error(info)));
        } else {
            previous(info);
        }
    }));
}

fn to_error(info: &PanicHookInfo<'_>) -> NodeError {
    let payload = info.payload();
    let text = if let Some(text) = payload.downcast_ref::<String>() {
        text.as_str()
    } else if let Some(text) = payload.downcast_ref::<&str>() {
        text
    } else {
        "unknown panic"
    };

    let Some(location) = info.location() else {
        return NodeError::new(NodeErrorKind::Panic, text);
    };
    let file = short_path(location.file());
    NodeError::panic_at(text, &format!("{file}:{}", location.line()))
}

/// Returns `file` from its crate's folder on, so that reports are the same on every machine.
fn short_path(file: &str) -> String {
    let parts: Vec<_> = Path::new(file).components().collect();
    let src = parts.iter().rposition(|part| part.as_os_str() == "src");
    let start = src.map_or(0, |src| src.saturating_sub(1));

    parts[start..]
        .iter()
        .filter_map(|part| match part {
            Component::Normal(name) => name.to_str(),
            _ => None,
        })
        .collect::<Vec<_>>()
        .join("/")
}
