//! Access to `localStorage` and `sessionStorage`.

use super::window;

/// Local storage key for the chapter that the user has reached.
pub const CHAPTER_KEY: &str = "raftworks-chapter";

/// A key-value storage.
pub trait Storage {
    /// Reads a value.
    fn get(&self, key: &str) -> Option<String>;
    /// Writes a value. Returns `false` if the storage is full or disabled.
    fn set(&self, key: &str, value: &str) -> bool;
    /// Removes a value.
    fn remove(&self, key: &str);
    /// Returns all keys.
    fn keys(&self) -> Vec<String>;
}

/// One of the browser's storages.
#[derive(Clone, Copy)]
pub enum BrowserStorage {
    /// `localStorage`, which all browser tabs share.
    Local,
    /// `sessionStorage`, which ends with its browser tab.
    Session,
}

impl BrowserStorage {
    fn open(self) -> Option<web_sys::Storage> {
        // The getters throw if storage is disabled.
        match self {
            BrowserStorage::Local => window()?.local_storage().ok()?,
            BrowserStorage::Session => window()?.session_storage().ok()?,
        }
    }
}

impl Storage for BrowserStorage {
    fn get(&self, key: &str) -> Option<String> {
        self.open()?.get_item(key).ok()?
    }

    fn set(&self, key: &str, value: &str) -> bool {
        self.open()
            .is_some_and(|storage| storage.set_item(key, value).is_ok())
    }

    fn remove(&self, key: &str) {
        if let Some(storage) = self.open() {
            let _ = storage.remove_item(key);
        }
    }

    fn keys(&self) -> Vec<String> {
        let Some(storage) = self.open() else {
            return Vec::new();
        };
        (0..storage.length().unwrap_or_default())
            .filter_map(|index| storage.key(index).ok()?)
            .collect()
    }
}

/// Returns the local storage key that is set once the user has finished a chapter or a challenge.
pub fn finished_key(scenario: &str) -> String {
    ["raftworks-finished-", scenario].concat()
}

/// Writes a value to local storage. The value is lost if the storage is full or disabled.
pub fn store(key: &str, value: &str) {
    BrowserStorage::Local.set(key, value);
}

/// Writes a value to local storage. Returns `false` if the storage is full or disabled.
pub fn try_store(key: &str, value: &str) -> bool {
    BrowserStorage::Local.set(key, value)
}

/// Removes a value from local storage.
pub fn remove(key: &str) {
    BrowserStorage::Local.remove(key);
}

/// Reads a value from local storage.
pub fn load(key: &str) -> Option<String> {
    BrowserStorage::Local.get(key)
}
