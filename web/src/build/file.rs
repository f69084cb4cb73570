//! The learner's file, with their stage, passed stages and last failure.
//!
//! [`store`] decides what is written when. This module connects it to `localStorage` and to the
//! components. Nothing is read before the Build tab is first opened, so an embedded player on the
//! same origin never touches the file.

mod store;

use std::cell::RefCell;
use std::rc::Rc;

use raftworks_stages::{Stage, Trial, t};
use raftworks_view::app::commands::UiCommand;
use raftworks_view::app::state::{Dialog, UiChange};
use store::{Backup, Displaced, KEY_PREFIX, Storage, Store};
use yew::prelude::*;

use crate::components::icons::{Icon, icon};
use crate::components::menu::on_choice;
use crate::platform::{self, Listener, TaskTimer};

/// The name of the downloaded file.
pub(super) const FILE_NAME: &str = "raft.js";
/// The delay before failed writes are repeated. No event reports that this page has made room.
const RETRY_DELAY_MS: u32 = 1_000;

thread_local! {
    static STORE: RefCell<Store<LocalStorage>> = RefCell::new(open());
    /// The components that show the file.
    static SUBSCRIBERS: RefCell<Vec<Callback<()>>> = const { RefCell::new(Vec::new()) };
    /// Asks for confirmation before the page is closed with unsaved code.
    static UNLOAD_WARNING: RefCell<Option<Listener>> = const { RefCell::new(None) };
    /// Repeats the writes that have failed.
    static RETRY: TaskTimer = TaskTimer::default();
}

/// A handle to the file, which lives as long as the page.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct SavedFile(());

#[expect(clippy::unused_self, reason = "all handles refer to one file")]
impl SavedFile {
    /// Returns the handle. Components call [`use_saved_file`] instead.
    pub(super) fn get() -> SavedFile {
        SavedFile(())
    }

    /// Returns the code.
    pub(super) fn source(self) -> Rc<str> {
        STORE.with_borrow(Store::source)
    }

    /// Returns the stage that the user is working on.
    pub(super) fn stage(self) -> Stage {
        STORE.with_borrow(Store::stage)
    }

    /// Returns whether the file is anything but an unedited starting file.
    pub(super) fn has_own_code(self) -> bool {
        STORE.with_borrow(Store::has_own_code)
    }

    /// Returns whether some version of the file has passed `stage`.
    pub(super) fn has_passed(self, stage: Stage) -> bool {
        STORE.with_borrow(|store| store.has_passed(stage))
    }

    /// Returns the trial that the next test should try first.
    pub(super) fn last_failure(self) -> Option<Trial> {
        STORE.with_borrow(|store| store.last_failure().cloned())
    }

    /// Saves the text of the editor.
    pub(super) fn edit(self, text: &str) {
        change(|store| store.edit(text));
    }

    /// Switches to `stage`. The code gets stubs for the handlers that it lacks, except that an
    /// unedited starting file becomes that of `stage`. Switching back without an edit undoes this.
    pub(super) fn select_stage(self, stage: Stage) {
        change(|store| store.select_stage(stage));
    }

    /// Replaces the code and the stage. The current code is kept as an earlier version.
    pub(super) fn replace(self, source: &str, stage: Stage) {
        change(|store| store.replace(source, stage));
    }

    /// Replaces the code with a text that was pasted over it, and keeps it as an earlier version.
    pub(super) fn paste(self, source: &str) {
        change(|store| store.paste(source));
    }

    /// Replaces the code with the `source` of the file `name`, and keeps the current code as an
    /// earlier version. Returns `false` if they are equal.
    pub(super) fn open(self, name: &str, source: &str) -> bool {
        change(|store| store.open_file(name, source))
    }

    /// Replaces the code with the stage's starting file.
    pub(super) fn reset(self) {
        self.replace(self.stage().starting_file(), self.stage());
    }

    /// Records that the file has passed `stage`.
    pub(super) fn record_pass(self, stage: Stage) {
        change(|store| store.record_pass(stage));
    }

    /// Records that the file has failed `trial`.
    pub(super) fn record_failure(self, trial: Trial) {
        change(|store| store.record_failure(trial));
    }

    /// Downloads the code.
    pub(super) fn download(self) {
        download(FILE_NAME, &self.source());
    }
}

/// Returns the file, and re-renders the component whenever it changes.
#[hook]
pub(super) fn use_saved_file() -> SavedFile {
    let update = use_force_update();
    use_effect_with((), move |()| {
        let subscriber = Callback::from(move |()| update.force_update());
        SUBSCRIBERS.with_borrow_mut(|all| all.push(subscriber.clone()));
        move || SUBSCRIBERS.with_borrow_mut(|all| all.retain(|other| *other != subscriber))
    });
    SavedFile::get()
}

/// Downloads `source` as the file `name`.
pub(super) fn download(name: &str, source: &str) {
    platform::save_text(name, "text/javascript", source);
}

/// Renders a link-like button.
pub(super) fn link_button(label: &str, name: &'static str, act: impl Fn() + 'static) -> Html {
    let onclick = move |_: MouseEvent| act();
    html! { <button type="button" class="plain" data-action={name} {onclick}>{ label }</button> }
}

/// Renders the button that downloads the user's own file.
pub(super) fn download_button(file: SavedFile) -> Html {
    link_button(t!("file-download"), "download-file", move || {
        file.download();
    })
}

/// Renders a menu item for each earlier version, newest first.
pub(super) fn backup_items(file: SavedFile) -> Html {
    let source = file.source();
    let item = |backup: &Backup| {
        let count = backup.source.lines().count();
        let label = t!(
            "file-backup",
            time = platform::local_time(backup.time_ms),
            count
        );
        let restore = restorer(backup);
        let onclick = on_choice(Callback::from(move |()| restore()));
        html! { <button type="button" data-action="restore-file" {onclick}>{ label }</button> }
    };

    let items: Vec<Html> = STORE.with_borrow(|store| {
        let others = store.backups().filter(|backup| backup.source != *source);
        others.rev().map(item).collect()
    });
    html! { if !items.is_empty() { <hr />{ for items } } }
}

/// Renders the notices that the file is not saved, and that a version can be brought back.
pub(super) fn notices(file: SavedFile, run: &Callback<UiCommand>) -> Html {
    let run = run.clone();
    let show_runs = move || run.emit(UiCommand::Ui(UiChange::OpenDialog(Dialog::SavedRuns)));
    let (is_saved, displaced) =
        STORE.with_borrow(|store| (store.is_saved(), store.displaced().cloned()));
    html! {
        <>
            <div role="status">{ displaced.as_ref().map(displaced_notice) }</div>
            <div role="alert">
                if !is_saved {
                    <div class="code-notice" data-part="unsaved">
                        <p><b>{ t!("file-unsaved") }</b>{ " " }{ t!("file-unsaved.reason") }</p>
                        { download_button(file) }
                        { link_button(t!("file-unsaved.runs"), "show-saved-runs", show_runs) }
                    </div>
                }
            </div>
        </>
    }
}

fn displaced_notice(displaced: &Displaced) -> Html {
    let undo = t!("file-replaced.undo");
    let (text, label, backup) = match displaced {
        Displaced::Replaced(backup) => (t!("file-replaced").to_owned(), undo, backup),
        Displaced::Opened(name, backup) => (t!("file-opened", name), undo, backup),
        Displaced::Conflict(backup) => (
            t!("file-conflict").to_owned(),
            t!("file-conflict.undo"),
            backup,
        ),
    };
    let dismiss = |_: MouseEvent| change(Store::dismiss_displaced);
    html! {
        <div class="code-notice" data-part="displaced">
            <p>{ text }</p>
            { link_button(label, "undo-replace", restorer(backup)) }
            <button
                type="button"
                class="dismiss"
                aria-label={raftworks_view::t!("page-close")}
                onclick={dismiss}
            >
                { icon(Icon::Cross) }
            </button>
        </div>
    }
}

fn restorer(backup: &Backup) -> impl Fn() + use<> {
    let backup = backup.clone();
    move || change(|store| store.restore(&backup))
}

struct LocalStorage;

impl Storage for LocalStorage {
    fn get(&self, key: &str) -> Option<String> {
        platform::load(key)
    }

    fn set(&self, key: &str, value: &str) -> bool {
        platform::try_store(key, value)
    }
}

/// Opens the store, which then follows other browser tabs.
fn open() -> Store<LocalStorage> {
    if let Some(window) = platform::window() {
        let on_storage = |event: &Event| {
            // The key is null if the storage was cleared.
            let key = js_sys::Reflect::get(event, &"key".into())
                .ok()
                .and_then(|key| key.as_string());
            if key.is_none_or(|key| key.starts_with(KEY_PREFIX)) {
                change(Store::refresh);
            }
        };
        Listener::new(&window, "storage", on_storage).forget();

        // A page that the browser has suspended receives no storage events.
        for name in ["pageshow", "focus"] {
            Listener::new(&window, name, |_| change(Store::refresh)).forget();
        }
    }

    Store::open(LocalStorage, js_sys::Date::now)
}

fn change<R>(act: impl FnOnce(&mut Store<LocalStorage>) -> R) -> R {
    let result = STORE.with_borrow_mut(act);

    let unsaved = STORE.with_borrow(|store| (!store.is_saved()).then(|| store.source()));
    protect_unsaved(unsaved.as_deref());
    if STORE.with_borrow(Store::has_failed_writes) {
        RETRY.with(|retry| retry.schedule(RETRY_DELAY_MS, || change(Store::refresh)));
    }

    for subscriber in SUBSCRIBERS.with_borrow(Vec::clone) {
        subscriber.emit(());
    }
    result
}

/// Guards code that exists only in memory against a reload and a crash.
fn protect_unsaved(source: Option<&str>) {
    let file = source.map(|source| (t!("file-download"), source));
    platform::set_unsaved_file(FILE_NAME, file);

    UNLOAD_WARNING.set(source.and_then(|_| platform::confirm_leaving()));
}
