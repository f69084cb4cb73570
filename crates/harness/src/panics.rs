//! Turns a panic in the library under test into a finding.

use std::cell::{Cell, RefCell};
use std::panic::{self, AssertUnwindSafe, PanicHookInfo};
use std::path::{Component, Path};
use std::sync::Once;

use raftworks_sim::external::{NodeError, NodeErrorKind};

thread_local! {
    static CATCHING: Cell<bool> = const { Cell::new(false) };
    static MESSAGE: RefCell<Option<String>> = const { RefCell::new(None) };
}

/// Calls `function`. If it panics, returns the message and location instead of printing them.
pub(crate) fn catch<T>(function: impl FnOnce() -> T) -> Result<T, NodeError> {
    static HOOK: Once = Once::new();
    HOOK.call_once(install_hook);
    let was_catching = CATCHING.replace(true);
    let result = panic::catch_unwind(AssertUnwindSafe(function));
    CATCHING.set(was_catching);
    result.map_err(|_| {
        let message = MESSAGE.take().unwrap_or_else(|| "unknown panic".into());
        NodeError::new(NodeErrorKind::Panic, message)
    })
}

/// Wraps the current panic hook, which still handles all panics outside [`catch`].
fn install_hook() {
    let previous = panic::take_hook();
    panic::set_hook(Box::new(move |info| {
        if CATCHING.get() {
            MESSAGE.set(Some(describe(info)));
        } else {
            previous(info);
        }
    }));
}

fn describe(info: &PanicHookInfo<'_>) -> String {
    let payload = info.payload();
    let owned = payload.downcast_ref::<String>().map(String::as_str);
    let text = owned.or_else(|| payload.downcast_ref::<&str>().copied());
    let text = text.unwrap_or("unknown panic");
    match info.location() {
        Some(location) => format!(
            "{text} ({}:{})",
            short_path(location.file()),
            location.line()
        ),
        None => text.to_owned(),
    }
}

/// Returns `file` from its crate's folder on, so that reports are the same on every machine.
fn short_path(file: &str) -> String {
    let parts: Vec<_> = Path::new(file).components().collect();
    let src = parts.iter().rposition(|part| part.as_os_str() == "src");
    let start = src.map_or(0, |src| src.saturating_sub(1));
    let names = parts[start..].iter().filter_map(|part| match part {
        Component::Normal(name) => name.to_str(),
        _ => None,
    });
    names.collect::<Vec<_>>().join("/")
}
