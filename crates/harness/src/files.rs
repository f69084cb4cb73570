//! Writes files in a folder that other people may have filled, for example with symbolic links.

use std::fs::{self, File, Metadata};
use std::io::{self, ErrorKind, Write as _};
use std::path::{Path, PathBuf};

/// Creates or replaces the file at `path`, by renaming a new temporary file.
///
/// A symbolic link at `path` is replaced, not followed. A regular file keeps its permissions,
/// except for setuid and setgid, and its owner and group if we may set them.
///
/// # Errors
///
/// Returns the first I/O error. Whatever was at `path` is then unchanged.
pub fn replace_file(path: &Path, text: &str) -> io::Result<()> {
    let (temporary, file) = create_temporary(path)?;
    let result = fill(file, text, path).and_then(|()| fs::rename(&temporary, path));
    if result.is_err() {
        _ = fs::remove_file(&temporary);
    }
    result
}

/// Returns the text at `path` if that is a regular file. A link could lead to a pipe or a device,
/// which may never end.
pub fn read_regular_file(path: &Path) -> Option<String> {
    regular_file(path)?;
    fs::read_to_string(path).ok()
}

/// Creates a file next to `path`, under the first name that is free.
fn create_temporary(path: &Path) -> io::Result<(PathBuf, File)> {
    let mut number = 1_u64;
    loop {
        let temporary = path.with_file_name(format!(".raftworks-{number}.tmp"));
        match File::create_new(&temporary) {
            Err(error) if error.kind() == ErrorKind::AlreadyExists => number += 1,
            result => return result.map(|file| (temporary, file)),
        }
    }
}

/// Writes and closes the file that is to replace `old`.
fn fill(mut file: File, text: &str, old: &Path) -> io::Result<()> {
    if let Some(metadata) = regular_file(old) {
        copy_access(&metadata, &file)?;
    }
    file.write_all(text.as_bytes())?;

    // Some file systems report a full disk only now.
    file.sync_all()
}

#[cfg(unix)]
fn copy_access(old: &Metadata, file: &File) -> io::Result<()> {
    use std::os::unix::fs::{MetadataExt as _, PermissionsExt as _, fchown};

    // Any member of a group may set that group, but only root may give a file away.
    _ = fchown(file, None, Some(old.gid()));
    _ = fchown(file, Some(old.uid()), None);
    file.set_permissions(fs::Permissions::from_mode(old.mode() & 0o777))
}

#[cfg(not(unix))]
fn copy_access(old: &Metadata, file: &File) -> io::Result<()> {
    file.set_permissions(old.permissions())
}

fn regular_file(path: &Path) -> Option<Metadata> {
    path.symlink_metadata().ok().filter(Metadata::is_file)
}
