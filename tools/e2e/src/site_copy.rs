//! Copies the built playground, so that a test can remove files or deploy a newer version.

use std::path::{Path, PathBuf};

use crate::browser::{TestResult, check};

/// A temporary, writable copy of the built playground, removed on drop.
pub(crate) struct SiteCopy(PathBuf);

impl SiteCopy {
    pub(crate) fn new(folder: &Path, name: &str) -> TestResult<SiteCopy> {
        let unique = format!("raftworks-{name}-{}", std::process::id());
        let copy = SiteCopy(std::env::temp_dir().join(unique));
        copy.add(folder, "")?;
        Ok(copy)
    }

    /// Copies the files in the subdirectory `path` of `site`.
    pub(crate) fn add(&self, site: &Path, path: &str) -> TestResult {
        let target = self.0.join(path);
        std::fs::create_dir_all(&target).map_err(|error| error.to_string())?;

        let files = std::fs::read_dir(site.join(path)).map_err(|error| error.to_string())?;
        // Skip subdirectories such as the book, which is not part of the playground.
        for file in files.flatten().filter(|file| file.path().is_file()) {
            let to = target.join(file.file_name());
            std::fs::copy(file.path(), to).map_err(|error| error.to_string())?;
        }
        Ok(())
    }

    pub(crate) fn folder(&self) -> &Path {
        &self.0
    }

    /// Removes a file, and fails if there is none.
    pub(crate) fn remove(&self, file: &str) -> TestResult {
        std::fs::remove_file(self.0.join(file)).map_err(|error| format!("{file}: {error}").into())
    }

    /// Renames the module of each split point, as a new build does.
    pub(crate) fn rename_lazy_modules(&self) -> TestResult {
        let files = std::fs::read_dir(&self.0).map_err(|error| error.to_string())?;
        let names: Vec<String> = files
            .flatten()
            .map(|file| file.file_name().to_string_lossy().into_owned())
            .filter(|name| name.starts_with("split_"))
            .collect();

        for old in names {
            let new = old.replace(".wasm", "-newer.wasm");
            self.replace("lazy-modules.js", &old, &new)?;
            std::fs::rename(self.0.join(old), self.0.join(new))
                .map_err(|error| error.to_string())?;
        }
        Ok(())
    }

    /// Replaces the first occurrence of `old` in a file, and fails if there is none.
    pub(crate) fn replace(&self, file: &str, old: &str, new: &str) -> TestResult {
        let file = self.0.join(file);
        let text = std::fs::read_to_string(&file).map_err(|error| error.to_string())?;
        check(old, text.contains(old))?;
        std::fs::write(file, text.replacen(old, new, 1)).map_err(|error| error.to_string().into())
    }
}

impl Drop for SiteCopy {
    fn drop(&mut self) {
        let _ = std::fs::remove_dir_all(&self.0);
    }
}
