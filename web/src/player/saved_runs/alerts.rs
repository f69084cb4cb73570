//! The runs that are not among the saved ones, and of which the user has to be told.

use super::header::SavedRun;
use super::store::NoRoom;

/// A run that is not, or no longer, among the saved runs. The user can still keep it.
#[derive(Clone, PartialEq, Debug)]
pub struct Alert {
    /// The reason.
    pub loss: Loss,
    /// The run. If it is [not saved](Loss::NotSaved), its key is the ID of its entry.
    pub run: SavedRun,
    /// Whether the user has closed the notice, while the run still waits for room.
    pub(super) is_dismissed: bool,
}

/// The reason for an [`Alert`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Loss {
    /// The user deleted the run.
    Deleted,
    /// This browser tab shows it, but something outside this tab has removed it.
    Removed,
    /// It waits for room.
    NotSaved(NoRoom),
    /// It cannot be read.
    Damaged,
}

impl Alert {
    pub(super) fn waits_for_room(&self) -> bool {
        matches!(self.loss, Loss::NotSaved(_))
    }
}

/// One browser tab's alerts, the most recent last. Each run has at most one.
#[derive(Default)]
pub(super) struct Alerts(pub(super) Vec<Alert>);

impl Alerts {
    /// Returns the alert that the user sees.
    pub(super) fn shown(&self) -> Option<&Alert> {
        self.0.iter().rfind(|alert| !alert.is_dismissed)
    }

    pub(super) fn get(&self, key: u64) -> Option<&Alert> {
        self.0.iter().find(|alert| alert.run.header.key == key)
    }

    /// Adds an alert. If the run already waits for room, its alert only gets the run as it is now.
    pub(super) fn raise(&mut self, loss: Loss, run: SavedRun) {
        let key = run.header.key;
        let is_waiting = |alert: &&mut Alert| alert.run.header.key == key && alert.waits_for_room();
        if let Some(waiting) = self.0.iter_mut().find(is_waiting) {
            waiting.loss = loss;
            waiting.run = run;
            return;
        }

        self.remove(key);
        self.0.push(Alert {
            loss,
            run,
            is_dismissed: false,
        });
    }

    pub(super) fn remove(&mut self, key: u64) {
        self.0.retain(|alert| alert.run.header.key != key);
    }

    /// Dismisses the alert that the user sees, and the earlier ones with the same reason.
    pub(super) fn dismiss(&mut self) {
        let Some(loss) = self.shown().map(|alert| alert.loss) else {
            return;
        };
        self.0.retain_mut(|alert| {
            alert.is_dismissed |= alert.loss == loss;
            !alert.is_dismissed || alert.waits_for_room()
        });
    }
}
