//! Access to `localStorage` and `sessionStorage`. Storage errors are ignored.

use super::window;

fn storage() -> Option<web_sys::Storage> {
    // The getter throws if storage is disabled.
    window()?.local_storage().ok().flatten()
}

/// Local storage key for the chapter that the user has reached.
pub const CHAPTER: &str = "raftworks-chapter";

/// Writes a value to local storage.
pub fn store(name: &str, word: &str) {
    if let Some(storage) = storage() {
        let _ = storage.set_item(name, word);
    }
}

/// Removes a value from local storage.
pub fn forget(name: &str) {
    if let Some(storage) = storage() {
        let _ = storage.remove_item(name);
    }
}

/// Reads a value from local storage.
pub fn load(name: &str) -> Option<String> {
    storage()?.get_item(name).ok().flatten()
}

/// Session storage key for the branches of the run that was open when the page was unloaded.
pub const BRANCHES: &str = "raftworks-branches";
/// Session storage key for the redo stack of that run.
pub const UNDONE: &str = "raftworks-undone";

fn window_storage() -> Option<web_sys::Storage> {
    window()?.session_storage().ok().flatten()
}

/// Writes a value to session storage, or removes it if `text` is `None`.
pub fn store_for_session(name: &str, text: Option<&str>) {
    if let Some(storage) = window_storage() {
        let _ = match text {
            Some(text) => storage.set_item(name, text),
            None => storage.remove_item(name),
        };
    }
}

/// Reads a value from session storage.
pub fn load_for_session(name: &str) -> Option<String> {
    window_storage()?.get_item(name).ok().flatten()
}
