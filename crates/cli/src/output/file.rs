//! Writes the file that an option such as `--output` names.

use std::fs::{self, File};
use std::io::{self, ErrorKind, Seek as _, SeekFrom, Write as _};
use std::path::{Path, PathBuf};

use raftworks_harness::replace_file;

use crate::diagnostic::io_error;
use crate::progress;

/// Creates or replaces a file. If that fails, the old file is unchanged.
///
/// The user has named `path`, so a symbolic link is followed, and a device or pipe is written to.
pub(crate) fn write_file(path: &Path, contents: impl AsRef<[u8]>) -> Result<(), String> {
    progress::clear_spinner();
    write(path, contents.as_ref()).map_err(|error| io_error("write", path, &error))
}

fn write(path: &Path, contents: &[u8]) -> io::Result<()> {
    let exists = path.try_exists()?;
    if exists && !path.is_file() {
        return fs::write(path, contents);
    }
    let Some(target) = follow_links(path)? else {
        return fs::write(path, contents);
    };
    if !exists {
        return replace_file(&target, contents);
    }

    // Renaming would also replace a file that is write-protected.
    let open = || File::options().write(true).open(path);
    open()?;
    match replace_file(&target, contents) {
        Err(error) if forbids_renaming(&error) => overwrite(open()?, contents),
        result => result,
    }
}

/// Returns the name at the end of the symbolic links, which need not exist. Returns `None` for a
/// file descriptor such as `/dev/stdout`, whose owner would not see a replaced file.
///
/// The links must not form a cycle.
fn follow_links(path: &Path) -> io::Result<Option<PathBuf>> {
    let mut path = Path::new(".").join(path);
    loop {
        let folder = path.parent().unwrap_or(&path);
        let is_descriptor = folder
            .canonicalize()
            .is_ok_and(|folder| folder.starts_with("/proc") || folder == Path::new("/dev/fd"));
        if is_descriptor {
            return Ok(None);
        }
        if !path.is_symlink() {
            return Ok(Some(path));
        }
        path = folder.join(path.read_link()?);
    }
}

/// Returns whether the folder is read-only, or the file is a mount point, as in a container.
fn forbids_renaming(error: &io::Error) -> bool {
    matches!(
        error.kind(),
        ErrorKind::PermissionDenied | ErrorKind::ReadOnlyFilesystem | ErrorKind::ResourceBusy
    )
}

/// Writes a file in place. It grows first, so that a full disk leaves the old contents whole.
fn overwrite(mut file: File, contents: &[u8]) -> io::Result<()> {
    let old_length = file.seek(SeekFrom::End(0))?;
    let (start, growth) = contents.split_at(contents.len().min(old_length as usize));
    if let Err(error) = file.write_all(growth).and_then(|()| file.sync_all()) {
        _ = file.set_len(old_length);
        return Err(error);
    }

    file.rewind()?;
    file.write_all(start)?;
    file.set_len(contents.len() as u64)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_grows_and_shrinks_in_place() {
        let file = tempfile::NamedTempFile::new().unwrap();
        for text in ["first", "the second", "third", ""] {
            overwrite(file.reopen().unwrap(), text.as_bytes()).unwrap();
            assert_eq!(fs::read_to_string(&file).unwrap(), text);
        }
    }
}
