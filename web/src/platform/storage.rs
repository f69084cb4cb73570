//! Access to `localStorage` and `sessionStorage`.

use std::cell::RefCell;
use std::rc::Rc;

use super::window;

/// Local storage key for the chapter that the user has reached.
pub const CHAPTER_KEY: &str = "raftworks-chapter";

/// Frees space until the given write succeeds, and returns whether it did.
type MakeRoom = Rc<dyn Fn(&dyn Fn() -> bool) -> bool>;

thread_local! {
    static MAKE_ROOM: RefCell<Option<MakeRoom>> = const { RefCell::new(None) };
}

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

/// Writes a value to local storage, for which saved runs make room if they must. Returns `false` if
/// the storage is still full, or is disabled.
pub fn try_store(key: &str, value: &str) -> bool {
    let write = || BrowserStorage::Local.set(key, value);
    if write() {
        return true;
    }
    let make_room = MAKE_ROOM.with_borrow(Clone::clone);
    make_room.is_some_and(|make_room| make_room(&write))
}

/// Sets the function that [`try_store`] calls when local storage is full.
pub fn on_storage_full(make_room: MakeRoom) {
    MAKE_ROOM.set(Some(make_room));
}

/// Removes a value from local storage.
pub fn remove(key: &str) {
    BrowserStorage::Local.remove(key);
}

/// Reads a value from local storage.
pub fn load(key: &str) -> Option<String> {
    BrowserStorage::Local.get(key)
}
