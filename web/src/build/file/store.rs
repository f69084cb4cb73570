//! Keeps the learner's file and progress in a key-value storage that all browser tabs share.
//!
//! Three rules protect the file:
//!
//! 1. Every edit is written before [`Store::edit`] returns. The file is plain text under a key of
//!    its own, so damage to other values cannot affect it.
//! 2. A change that replaces the file, or discards most of it, writes a [`Backup`] first. Backups
//!    are never deleted.
//! 3. A tab writes only if the storage still holds the version that it last saw. Otherwise its own
//!    text becomes a backup, and it continues with the stored one.
//!
//! For example, if the storage is full when the user resets the file, the backup cannot be written.
//! The stored file then stays as it is, and [`Store::is_saved`] returns `false`. Nothing is deleted
//! to make room: [`Store::refresh`] repeats the writes, first the backups, then the file, and then
//! the progress, which describes that file.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use raftworks_stages::task::{has_handlers, with_missing_stubs, with_todos};
use raftworks_stages::{Stage, Trial};
use serde::{Deserialize, Serialize};

/// The prefix of all keys.
pub(super) const KEY_PREFIX: &str = "raftworks-build-";
const FILE_KEY: &str = "raftworks-build-file";
const STAGE_KEY: &str = "raftworks-build-stage";
const PASSED_KEY: &str = "raftworks-build-passed";
const FAILURE_KEY: &str = "raftworks-build-failure";
const VISITS_KEY: &str = "raftworks-build-visits";
const IMPORTED_KEY: &str = "raftworks-build-imported";

/// The number of lines that an edit can remove without causing a backup, however short the file is.
const FEW_LINES: usize = 5;

/// A key-value storage, such as `localStorage`.
pub(super) trait Storage {
    /// Reads a value.
    fn get(&self, key: &str) -> Option<String>;
    /// Writes a value, and returns whether that succeeded.
    fn set(&self, key: &str, value: &str) -> bool;
}

/// An earlier version of the file.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub(super) struct Backup {
    pub(super) source: String,
    pub(super) stage: Stage,
    /// The time at which it was last replaced, in milliseconds since 1970.
    pub(super) time_ms: f64,
    /// The value of [`Store::is_imported`] at that time.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    is_imported: bool,
}

/// The reason why the editor no longer shows a version, which the user may want back.
#[derive(Clone, PartialEq, Debug)]
pub(super) enum Displaced {
    /// The user replaced the file.
    Replaced(Backup),
    /// The user opened the file with this name.
    Opened(String, Backup),
    /// Another tab had saved a newer version.
    Conflict(Backup),
}

/// The text that the file has in each stage that the user has visited since their last edit.
type Visits = BTreeMap<Stage, String>;

/// One browser tab's view of the file.
pub(super) struct Store<S> {
    storage: S,
    now_ms: fn() -> f64,
    /// The file. Until the first edit, the stage's starting file takes its place.
    text: Option<Rc<str>>,
    /// The stored file, as this tab last read or wrote it.
    stored: Option<Rc<str>>,
    stage: Stage,
    /// Whether the file was opened or pasted, and has failed no test since. It may then have solved
    /// later stages in another browser.
    is_imported: bool,
    passed: BTreeSet<Stage>,
    last_failure: Option<Trial>,
    /// The stored backups. Each is under the key of its index.
    backups: Vec<Backup>,
    /// Backups that must be written before the file.
    unsaved_backups: Vec<Backup>,
    displaced: Option<Displaced>,
    /// The JSON of the other values that are not written yet, by their key.
    unsaved_progress: BTreeMap<&'static str, String>,
}

impl<S: Storage> Store<S> {
    /// Reads the storage. Opening writes nothing.
    pub(super) fn open(storage: S, now_ms: fn() -> f64) -> Store<S> {
        let mut store = Store {
            storage,
            now_ms,
            text: None,
            stored: None,
            stage: Stage::Election,
            is_imported: false,
            passed: BTreeSet::new(),
            last_failure: None,
            backups: Vec::new(),
            unsaved_backups: Vec::new(),
            displaced: None,
            unsaved_progress: BTreeMap::new(),
        };
        store.refresh();
        store
    }

    pub(super) fn source(&self) -> Rc<str> {
        let starting_file = || self.stage.starting_file().into();
        self.text.clone().unwrap_or_else(starting_file)
    }

    pub(super) fn stage(&self) -> Stage {
        self.stage
    }

    /// Returns whether the file is anything but an unedited starting file.
    pub(super) fn has_own_code(&self) -> bool {
        !is_starting_file(&self.source())
    }

    pub(super) fn has_passed(&self, stage: Stage) -> bool {
        self.passed.contains(&stage)
    }

    pub(super) fn last_failure(&self) -> Option<&Trial> {
        self.last_failure.as_ref()
    }

    /// Returns the earlier versions, in the order in which they were last replaced.
    pub(super) fn backups(&self) -> impl DoubleEndedIterator<Item = &Backup> {
        let is_queued = |backup: &Backup| {
            let mut queued = self.unsaved_backups.iter();
            queued.any(|other| other.source == backup.source)
        };
        let stored = self.backups.iter().filter(|backup| !is_queued(backup));

        let mut backups: Vec<&Backup> = stored.chain(&self.unsaved_backups).collect();
        backups.sort_by(|a, b| a.time_ms.total_cmp(&b.time_ms));
        backups.into_iter()
    }

    pub(super) fn displaced(&self) -> Option<&Displaced> {
        self.displaced.as_ref()
    }

    pub(super) fn dismiss_displaced(&mut self) {
        self.displaced = None;
    }

    /// Returns whether a reload would lose no code.
    pub(super) fn is_saved(&self) -> bool {
        self.text == self.stored && self.unsaved_backups.is_empty()
    }

    /// Returns whether [`Store::refresh`] has any write to retry.
    pub(super) fn has_failed_writes(&self) -> bool {
        !self.is_saved() || !self.unsaved_progress.is_empty()
    }

    /// Follows the changes of other tabs, and retries the writes that have failed.
    pub(super) fn refresh(&mut self) {
        self.synchronize();
        self.backups = self.read_backups();
        self.stage = self.read(STAGE_KEY).unwrap_or(self.stage);
        self.is_imported = self.read(IMPORTED_KEY).unwrap_or(self.is_imported);
        if let Some(last_failure) = self.read(FAILURE_KEY) {
            self.last_failure = last_failure;
        }

        // The passes of all tabs add up, so an unsaved list must not hide the stored one.
        let has_unsaved_passes = self.unsaved_progress.remove(PASSED_KEY).is_some();
        let passed: Vec<Stage> = self.read(PASSED_KEY).unwrap_or_default();
        self.passed.extend(passed);
        if has_unsaved_passes {
            self.write(PASSED_KEY, &self.passed.clone());
        }
        self.write_progress();
    }

    /// Saves the text of the editor.
    pub(super) fn edit(&mut self, text: &str) {
        if discards_most(&self.source(), text) {
            self.queue_backup();
        }

        // A conflict happens while the user is typing, so its notice must outlast the next key.
        self.displaced
            .take_if(|displaced| !matches!(displaced, Displaced::Conflict(_)));
        self.text = Some(text.into());
        self.synchronize();
    }

    /// Replaces the file and the stage, and keeps the current file as a backup.
    pub(super) fn replace(&mut self, source: &str, stage: Stage) {
        self.replace_text(source, false);
        self.set_stage(stage);
    }

    /// Returns to an earlier version, and keeps the current file as a backup.
    pub(super) fn restore(&mut self, backup: &Backup) {
        self.replace_text(&backup.source, backup.is_imported);
        self.set_stage(backup.stage);
    }

    /// Replaces the file with a text that was pasted over it, and keeps it as a backup.
    pub(super) fn paste(&mut self, source: &str) {
        self.replace_text(source, true);
    }

    /// Replaces the file with the `source` of the file `name`, and keeps whatever it was as a backup.
    /// Returns `false` if they are equal.
    pub(super) fn open_file(&mut self, name: &str, source: &str) -> bool {
        self.refresh();
        if *self.source() == *source {
            return false;
        }

        let backup = self.to_backup();
        self.queue(backup.clone());
        self.displaced = Some(Displaced::Opened(name.to_owned(), backup));
        self.set_text(source, true);
        true
    }

    /// Switches to `stage`. The user's code stays, and gets stubs for the handlers that it lacks.
    /// A later stage that the code has not solved yet also marks the functions to change.
    ///
    /// Until the next edit, returning to a stage restores the text that the file had there.
    pub(super) fn select_stage(&mut self, stage: Stage) {
        self.refresh();
        let Some(text) = self.text.clone() else {
            return self.set_stage(stage);
        };

        // The nearest visit below `stage` has no stubs of later stages.
        let mut visits = self.visits_up_to(&text);
        let nearest = visits.range(..=stage).next_back();
        if let Some((&from, source)) = nearest.or(visits.first_key_value()) {
            let adapted = self.adapt_to_stage(source, from, stage);
            self.text = Some(adapted.as_str().into());
            visits.insert(stage, adapted);
        }

        self.synchronize();
        self.set_stage(stage);
        self.write(VISITS_KEY, &visits);
    }

    pub(super) fn record_pass(&mut self, stage: Stage) {
        self.refresh();
        self.passed.insert(stage);
        self.write(PASSED_KEY, &self.passed.clone());

        self.last_failure.take_if(|trial| trial.stage == stage);
        self.write(FAILURE_KEY, &self.last_failure.clone());
    }

    pub(super) fn record_failure(&mut self, trial: Trial) {
        self.write(FAILURE_KEY, &trial);
        self.last_failure = Some(trial);
        self.set_imported(false);
    }

    fn replace_text(&mut self, source: &str, is_imported: bool) {
        self.refresh();
        if *self.source() != *source {
            self.displaced = self.queue_backup().map(Displaced::Replaced);
            self.set_text(source, is_imported);
        }
    }

    fn set_text(&mut self, source: &str, is_imported: bool) {
        // After Undo, the backup that did not fit would only keep the same text from being saved.
        self.unsaved_backups
            .retain(|backup| backup.source != source);
        self.text = Some(source.into());
        self.synchronize();
        self.set_imported(is_imported);
    }

    /// Returns the visits that led to `text`, which is the file. They include the current stage.
    fn visits_up_to(&self, text: &str) -> Visits {
        let visits: Visits = self.read(VISITS_KEY).unwrap_or_default();
        if visits.get(&self.stage).is_some_and(|known| known == text) {
            return visits;
        }
        Visits::from([(self.stage, text.to_owned())])
    }

    fn adapt_to_stage(&self, text: &str, from: Stage, stage: Stage) -> String {
        if stage == from {
            text.to_owned()
        } else if is_starting_file(text) {
            stage.starting_file().to_owned()
        } else if stage > from && !self.may_have_solved(text, stage) {
            with_missing_stubs(&with_todos(text, stage), stage)
        } else {
            with_missing_stubs(text, stage)
        }
    }

    fn may_have_solved(&self, text: &str, stage: Stage) -> bool {
        self.has_passed(stage) || (self.is_imported && has_handlers(text, stage))
    }

    fn set_imported(&mut self, is_imported: bool) {
        if self.is_imported != is_imported {
            self.is_imported = is_imported;
            self.write(IMPORTED_KEY, &is_imported);
        }
    }

    fn set_stage(&mut self, stage: Stage) {
        self.stage = stage;
        self.write(STAGE_KEY, &stage);
    }

    /// Makes the file and the stored file equal, unless that would lose either.
    fn synchronize(&mut self) {
        // Overwriting the stored file could destroy the only copy of a queued backup's text.
        self.write_backups();
        if !self.unsaved_backups.is_empty() {
            return;
        }

        match self.storage.get(FILE_KEY) {
            Some(theirs) if Some(&*theirs) != self.stored.as_deref() => self.adopt(theirs.into()),
            Some(_) => self.write_file(),
            None => {
                // The storage may have been cleared while this tab was open.
                self.stored = None;
                self.write_file();
            }
        }
    }

    /// Continues with the file that another tab has written.
    fn adopt(&mut self, theirs: Rc<str>) {
        let has_own_edits = self.text != self.stored && self.text.as_ref() != Some(&theirs);
        if has_own_edits && !is_starting_file(&self.source()) {
            let own = self.to_backup();
            let is_written = self.write_backup(&own);
            if !is_written {
                // `stored` stays out of date, so that a later write sees the conflict again.
                return;
            }
            self.displaced = Some(Displaced::Conflict(own));
        }

        self.text = Some(theirs);
        self.stored.clone_from(&self.text);
    }

    fn write_file(&mut self) {
        let Some(text) = &self.text else { return };
        if self.text == self.stored {
            return;
        }

        let is_written = self.storage.set(FILE_KEY, text);
        if is_written {
            self.stored.clone_from(&self.text);
        }
    }

    fn to_backup(&self) -> Backup {
        // The time orders the backups, so it must advance even if the clock was set back.
        let newest = self.backups().next_back();
        let earliest_ms = newest.map_or(0.0, |backup| backup.time_ms + 1.0);
        Backup {
            source: self.source().to_string(),
            stage: self.stage,
            time_ms: (self.now_ms)().max(earliest_ms),
            is_imported: self.is_imported,
        }
    }

    /// Queues a backup of the file and returns it, unless the file contains no work of the user's.
    fn queue_backup(&mut self) -> Option<Backup> {
        let backup = self.to_backup();
        if is_starting_file(&backup.source) || backup.source.trim().is_empty() {
            return None;
        }

        self.queue(backup.clone());
        Some(backup)
    }

    fn queue(&mut self, backup: Backup) {
        self.unsaved_backups
            .retain(|other| other.source != backup.source);
        self.unsaved_backups.push(backup);
    }

    fn write_backups(&mut self) {
        for backup in std::mem::take(&mut self.unsaved_backups) {
            let is_written = self.write_backup(&backup);
            if !is_written {
                self.unsaved_backups.push(backup);
            }
        }
    }

    /// Writes `backup`, in place of any with the same text. Returns whether that succeeded.
    fn write_backup(&mut self, backup: &Backup) -> bool {
        // Another tab may have added backups, which a stale count would overwrite.
        self.backups = self.read_backups();
        let mut stored = self.backups.iter();
        let same = stored.position(|other| other.source == backup.source);

        let key = backup_key(same.unwrap_or(self.backups.len()));
        let is_written =
            serde_json::to_string(backup).is_ok_and(|json| self.storage.set(&key, &json));
        if is_written {
            self.backups = self.read_backups();
        }
        is_written
    }

    /// Reads all backups. A damaged one is returned as it is, because it may still contain the
    /// code.
    fn read_backups(&self) -> Vec<Backup> {
        let parse = |source: String| {
            serde_json::from_str(&source).unwrap_or(Backup {
                source,
                stage: self.stage,
                time_ms: 0.0,
                is_imported: false,
            })
        };
        (0..usize::MAX)
            .map_while(|index| self.storage.get(&backup_key(index)))
            .map(parse)
            .collect()
    }

    /// Reads a value of the progress.
    fn read<T: for<'a> Deserialize<'a>>(&self, key: &str) -> Option<T> {
        let unsaved = self.unsaved_progress.get(key).cloned();
        serde_json::from_str(&unsaved.or_else(|| self.storage.get(key))?).ok()
    }

    /// Writes a value of the progress, now or once there is room.
    fn write(&mut self, key: &'static str, value: &impl Serialize) {
        if let Ok(json) = serde_json::to_string(value) {
            self.unsaved_progress.insert(key, json);
        }
        self.write_progress();
    }

    fn write_progress(&mut self) {
        // A reload must not pair the stored file with the stage of one that was never saved.
        if self.is_saved() {
            self.unsaved_progress
                .retain(|key, json| !self.storage.set(key, json));
        }
    }
}

fn backup_key(index: usize) -> String {
    format!("{KEY_PREFIX}backup-{index}")
}

fn is_starting_file(text: &str) -> bool {
    Stage::ALL.iter().any(|stage| stage.starting_file() == text)
}

/// Returns whether an edit removes most lines, as typing after "select all" does.
fn discards_most(old: &str, new: &str) -> bool {
    let [old, new] =
        [old, new].map(|source| source.lines().map(str::trim).collect::<BTreeSet<_>>());
    old.difference(&new).count() > FEW_LINES.max(old.len() / 2)
}

#[cfg(test)]
#[cfg(not(target_arch = "wasm32"))]
mod tests;
