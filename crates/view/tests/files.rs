//! Finds the repository's files that tests read.

use std::path::{Path, PathBuf};

/// Lists the files with `extension` below `folder`, except for the hidden files that the Finder and
/// editors leave behind.
pub(crate) fn files_in(folder: &Path, extension: &str) -> Vec<PathBuf> {
    let mut files = Vec::new();
    for entry in folder.read_dir().unwrap() {
        let path = entry.unwrap().path();
        let is_hidden = path.file_name().unwrap().to_string_lossy().starts_with('.');
        if path.is_dir() {
            files.extend(files_in(&path, extension));
        } else if path.extension() == Some(extension.as_ref()) && !is_hidden {
            files.push(path);
        }
    }
    files
}
