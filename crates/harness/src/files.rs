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
pub fn replace_file(path: &Path, contents: impl AsRef<[u8]>) -> io::Result<()> {
    // Unlike `tempfile_in`, this gives a new file the usual permissions.
    let (file, temporary) = tempfile::Builder::new()
        .prefix(".raftworks-")
        .make_in(path.parent().unwrap_or(path), |name| File::create_new(name))?
        .into_parts();
    fill(file, contents.as_ref(), path)?;
    Ok(temporary.persist(path)?)
}

/// Creates a file that must not exist yet, not even as a symbolic link.
///
/// # Errors
///
/// Returns the first I/O error, and leaves no partial file.
pub fn create_file(path: &Path, text: &str) -> io::Result<()> {
    let written = File::create_new(path)?.write_all(text.as_bytes());
    if written.is_err() {
        _ = fs::remove_file(path);
    }
    written
}

/// The file that [`write_numbered`] has chosen.
#[derive(Debug)]
pub struct NumberedFile {
    /// The path, including the directory.
    pub path: PathBuf,
    /// False if the file already existed.
    pub is_new: bool,
}

/// Writes to the first of `stem.extension`, `stem_2.extension` and so on that is new or already has
/// the contents, which `text_at` returns for a path. An existing file is never changed, because it
/// may be the input of this run or have the user's notes. The comments at its top may differ.
///
/// # Errors
///
/// Returns the first I/O error.
pub fn write_numbered(
    directory: &Path,
    stem: &str,
    extension: &str,
    text_at: impl Fn(&Path) -> String,
) -> io::Result<NumberedFile> {
    fs::create_dir_all(directory)?;

    let mut path = directory.join(format!("{stem}.{extension}"));
    let mut number = 1_u64;
    loop {
        let text = text_at(&path);
        match create_file(&path, &text) {
            Ok(()) => return Ok(NumberedFile { path, is_new: true }),
            Err(error) if error.kind() != ErrorKind::AlreadyExists => return Err(error),
            Err(_) if has_text(&path, &text) => {
                return Ok(NumberedFile {
                    path,
                    is_new: false,
                });
            }
            Err(_) => number += 1,
        }
        path = directory.join(format!("{stem}_{number}.{extension}"));
    }
}

/// Returns whether `path` is a regular file with this text. A link could lead to a pipe or a
/// device, which may never end.
fn has_text(path: &Path, text: &str) -> bool {
    let is_same = |old: String| without_header(&old).eq(without_header(text));
    regular_file(path).is_some() && fs::read_to_string(path).is_ok_and(is_same)
}

/// Skips the leading comments, which quote line numbers and so change when the file is run again.
fn without_header(text: &str) -> impl Iterator<Item = &str> {
    text.lines().skip_while(|line| line.starts_with('#'))
}

/// Writes and closes the file that is to replace `old`.
fn fill(mut file: File, contents: &[u8], old: &Path) -> io::Result<()> {
    if let Some(metadata) = regular_file(old) {
        copy_access(&metadata, &file)?;
    }
    file.write_all(contents)?;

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
