//! Downloads the parts of the playground's code that are loaded on demand. A failed download is
//! retried until it succeeds.

use super::{Change, Player};
use crate::platform;

/// Delay before the first retry. It doubles up to [`MAX_RETRY_DELAY_MS`].
const FIRST_RETRY_DELAY_MS: u32 = 500;
const MAX_RETRY_DELAY_MS: u32 = 4_000;

/// Counts of unfinished downloads.
#[derive(Clone, Copy, Default, PartialEq, Eq, Debug)]
pub struct Downloads {
    /// Number of unfinished downloads.
    pub pending: u32,
    /// Number of unfinished downloads that have failed at least once.
    pub retrying: u32,
}

/// Guard that counts as a pending download until it is dropped.
pub struct PendingDownload(Player);

impl Drop for PendingDownload {
    fn drop(&mut self) {
        self.0.count_downloads(|downloads| downloads.pending -= 1);
    }
}

impl Player {
    /// Makes the status bar report a download for as long as the result lives.
    pub fn begin_download(&self) -> PendingDownload {
        self.count_downloads(|downloads| downloads.pending += 1);
        PendingDownload(self.clone())
    }

    /// Returns the unfinished downloads.
    pub fn downloads(&self) -> Downloads {
        self.0.downloads.get()
    }

    /// Calls `fetch` until it succeeds, with exponential backoff. The status bar reports the
    /// download meanwhile. `on_failure` is called once, if the first attempt fails.
    pub async fn download<T>(
        &self,
        fetch: impl AsyncFn() -> Option<T>,
        on_failure: impl FnOnce(),
    ) -> T {
        let _pending = self.begin_download();
        if let Some(module) = fetch().await {
            return module;
        }

        self.count_downloads(|downloads| downloads.retrying += 1);
        on_failure();

        let mut delay_ms = FIRST_RETRY_DELAY_MS;
        loop {
            platform::report_failed_download();
            platform::TimeoutFuture::new(delay_ms).await;
            if let Some(module) = fetch().await {
                self.count_downloads(|downloads| downloads.retrying -= 1);
                break module;
            }
            delay_ms = (delay_ms * 2).min(MAX_RETRY_DELAY_MS);
        }
    }

    fn count_downloads(&self, change: impl FnOnce(&mut Downloads)) {
        let mut downloads = self.0.downloads.get();
        change(&mut downloads);
        self.0.downloads.set(downloads);
        self.mark_changed(Change::Progress);
    }
}
