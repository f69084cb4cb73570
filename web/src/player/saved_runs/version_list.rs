//! The user's commands on the earlier versions of the current run.

use raftworks_view::editor::version::Version;

use super::versions::Versions;
use super::{Keeper, NoRoom};
use crate::player::Player;

impl Player {
    /// Returns the versions of the current run other than the one on screen, the oldest first.
    pub fn earlier_versions(&self) -> Vec<Version> {
        let mut versions = self.all_versions().0;
        let current = self.run_text();
        versions.retain(|version| version.text != current);
        versions
    }

    /// Deletes the [earlier versions](Player::earlier_versions), and returns them.
    pub fn delete_earlier_versions(&self) -> Result<Vec<Version>, NoRoom> {
        // After Undo, a version can be the only stored copy of the text on screen.
        let current = self.run_text();
        let all = self.all_versions().0.into_iter();
        let (kept, deleted) = all.partition(|version| version.text == current);

        self.store_versions(&Versions(kept))?;
        Ok(deleted)
    }

    /// Takes back the deletion of these versions.
    pub fn restore_versions(&self, deleted: &[Version]) -> Result<(), NoRoom> {
        let mut versions = Versions(deleted.to_vec());
        for later in self.all_versions().0 {
            versions.push(later);
        }
        self.store_versions(&versions)
    }

    /// Returns the stored versions, and those that wait for room.
    fn all_versions(&self) -> Versions {
        self.save();
        let entry = self.read(|playback| playback.entry.clone());
        let versions = self.with_keeper(|Keeper { saver, .. }| {
            let stored = saver.store.get(entry.key);
            saver.versions_of(&entry, stored.as_ref())
        });
        versions.unwrap_or_default()
    }

    fn store_versions(&self, versions: &Versions) -> Result<(), NoRoom> {
        let key = self.read(|playback| playback.entry.key);
        let result = self.with_keeper(|Keeper { saver, .. }| match saver.store.get(key) {
            Some(run) => saver.store.add(&run.with_versions(&versions.encode())),
            None if versions.0.is_empty() => Ok(()),
            None => Err(NoRoom::Browser),
        });
        result.unwrap_or(Ok(()))?;

        self.update(|playback| playback.entry.replaced.clear());
        // Other work may have been waiting for the room.
        self.save();
        Ok(())
    }
}
