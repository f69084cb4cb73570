//! Copies the built playground, so that a test can remove files or deploy a newer version.

use std::path::{Path, PathBuf};

use crate::browser::{TestResult, check};

/// The folder of the build that [`SiteCopy::deploy_newer_build`] deploys.
pub(crate) const NEWER_BUILD: &str = "build-0000000000000002";

/// Returns the name of the build folder in `site`.
pub(crate) fn build_folder(site: &Path) -> TestResult<String> {
    let entries = std::fs::read_dir(site).map_err(|error| error.to_string())?;
    let mut names = entries
        .flatten()
        .flat_map(|entry| entry.file_name().into_string());
    let folder = names.find(|name| name.starts_with("build-") && site.join(name).is_dir());
    Ok(folder.ok_or("the site has no build folder")?)
}

/// A temporary, writable copy of the built playground, removed on drop.
pub(crate) struct SiteCopy {
    folder: PathBuf,
    /// The name of the original's build folder.
    build: String,
}

impl SiteCopy {
    pub(crate) fn new(site: &Path, name: &str) -> TestResult<SiteCopy> {
        let unique = format!("raftworks-{name}-{}", std::process::id());
        let copy = SiteCopy {
            folder: std::env::temp_dir().join(unique),
            build: build_folder(site)?,
        };
        copy.add(site, "")?;
        for folder in ["", "learn", "raft-in-ten-minutes"] {
            copy.add(site, &format!("{}/{folder}", copy.build))?;
        }
        Ok(copy)
    }

    /// Copies the files in the subdirectory `path` of `site`.
    pub(crate) fn add(&self, site: &Path, path: &str) -> TestResult {
        let target = self.folder.join(path);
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
        &self.folder
    }

    /// Removes a file from the build folder, and fails if there is none.
    pub(crate) fn remove(&self, file: &str) -> TestResult {
        std::fs::remove_file(self.folder.join(&self.build).join(file))
            .map_err(|error| format!("{file}: {error}").into())
    }

    /// Replaces the build folder and the pages, as a deployment does.
    pub(crate) fn deploy_newer_build(&self) -> TestResult {
        self.replace_build_folder()?;
        self.replace_pages()
    }

    /// Renames the build folder, which leaves the pages without their files.
    pub(crate) fn replace_build_folder(&self) -> TestResult {
        std::fs::rename(self.folder.join(&self.build), self.folder.join(NEWER_BUILD))
            .map_err(|error| error.to_string().into())
    }

    /// Makes the playground and the player name [`NEWER_BUILD`].
    pub(crate) fn replace_pages(&self) -> TestResult {
        for page in ["index.html", "embed.html"].map(|name| self.folder.join(name)) {
            std::fs::read_to_string(&page)
                .and_then(|html| std::fs::write(&page, html.replace(&self.build, NEWER_BUILD)))
                .map_err(|error| error.to_string())?;
        }
        Ok(())
    }

    /// Replaces the first occurrence of `old` in a file, and fails if there is none.
    pub(crate) fn replace(&self, file: &str, old: &str, new: &str) -> TestResult {
        let file = self.folder.join(file);
        let text = std::fs::read_to_string(&file).map_err(|error| error.to_string())?;
        check(old, text.contains(old))?;
        std::fs::write(file, text.replacen(old, new, 1)).map_err(|error| error.to_string().into())
    }
}

impl Drop for SiteCopy {
    fn drop(&mut self) {
        let _ = std::fs::remove_dir_all(&self.folder);
    }
}
