//! Access to `localStorage` and `sessionStorage`. Only [`try_store`] reports errors.

use super::window;

fn storage() -> Option<web_sys::Storage> {
    // The getter throws if storage is disabled.
    window()?.local_storage().ok().flatten()
}

/// Local storage key for the chapter that the user has reached.
pub const CHAPTER_KEY: &str = "raftworks-chapter";

/// Returns the local storage key that is set once the user has finished a chapter or a challenge.
pub fn finished_key(scenario: &str) -> String {
    ["raftworks-finished-", scenario].concat()
}

/// Writes a value to local storage. The value is lost if the storage is full or disabled.
pub fn store(key: &str, value: &str) {
    try_store(key, value);
}

/// Writes a value to local storage. Returns `false` if the storage is full or disabled.
pub fn try_store(key: &str, value: &str) -> bool {
    storage().is_some_and(|storage| storage.set_item(key, value).is_ok())
}

/// Removes a value from local storage.
pub fn remove(key: &str) {
    if let Some(storage) = storage() {
        let _ = storage.remove_item(key);
    }
}

/// Reads a value from local storage.
pub fn load(key: &str) -> Option<String> {
    storage()?.get_item(key).ok().flatten()
}

/// Session storage key for Explore's run. `static/guard.js` removes it to start over.
pub const EXPLORE_KEY: &str = "raftworks-explore";
/// Session storage key for the branches of Explore's run.
pub const BRANCHES_KEY: &str = "raftworks-branches";
/// Session storage key for the redo stack of that run.
pub const REDO_KEY: &str = "raftworks-undone";

fn session_storage() -> Option<web_sys::Storage> {
    window()?.session_storage().ok().flatten()
}

/// Writes a value to session storage, or removes it if `text` is `None`.
pub fn store_for_session(key: &str, text: Option<&str>) {
    if let Some(storage) = session_storage() {
        let _ = match text {
            Some(text) => storage.set_item(key, text),
            None => storage.remove_item(key),
        };
    }
}

/// Reads a value from session storage.
pub fn load_for_session(key: &str) -> Option<String> {
    session_storage()?.get_item(key).ok().flatten()
}
