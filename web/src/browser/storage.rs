//! What is kept on the reader's own machine.

use super::window;

fn storage() -> Option<web_sys::Storage> {
    // A browser that keeps nothing says so with an error.
    window()?.local_storage().ok().flatten()
}

/// The chapter that the reader has come to.
pub const CHAPTER: &str = "raftworks-chapter";

/// Keeps a word on the reader's own machine.
pub fn store(name: &str, word: &str) {
    if let Some(storage) = storage() {
        let _ = storage.set_item(name, word);
    }
}

/// Keeps it no longer.
pub fn forget(name: &str) {
    if let Some(storage) = storage() {
        let _ = storage.remove_item(name);
    }
}

/// The word that was kept.
pub fn load(name: &str) -> Option<String> {
    storage()?.get_item(name).ok().flatten()
}

/// The branches of the run that was played when the page was left.
pub const BRANCHES: &str = "raftworks-branches";
/// What could be redone in it.
pub const UNDONE: &str = "raftworks-undone";

fn window_storage() -> Option<web_sys::Storage> {
    window()?.session_storage().ok().flatten()
}

/// Keeps a text until this window is closed, or keeps none.
pub fn store_for_session(name: &str, text: Option<&str>) {
    if let Some(storage) = window_storage() {
        let _ = match text {
            Some(text) => storage.set_item(name, text),
            None => storage.remove_item(name),
        };
    }
}

/// The text that was kept in this window.
pub fn load_for_session(name: &str) -> Option<String> {
    window_storage()?.get_item(name).ok().flatten()
}
