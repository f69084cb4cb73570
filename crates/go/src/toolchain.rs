//! Finds a release of Go that the patch supports.

use std::path::{Path, PathBuf};
use std::process::{Command, Output};
use std::{fs, io};

use crate::io_error;

/// The supported releases, newest first. An installed Go may differ from one of them in its last
/// number. If it matches neither, the first release is downloaded.
pub const RELEASES: [&str; 2] = ["go1.27.3", "go1.26.8"];

/// An installation of Go whose files an overlay can replace.
#[derive(Debug)]
pub struct Toolchain {
    pub(crate) root: PathBuf,
    /// Our folder in Go's build cache.
    pub(crate) cache: PathBuf,
}

impl Toolchain {
    /// Returns the release that `go` uses in `directory` if it is supported. Otherwise, has it
    /// download one that is, and passes a sentence about that to `on_notice`.
    ///
    /// # Errors
    ///
    /// Returns an error if the directory or Go is missing, or if the download fails.
    pub fn find(directory: &Path, on_notice: &mut dyn FnMut(&str)) -> Result<Toolchain, String> {
        fs::read_dir(directory).map_err(|error| io_error("read", directory, &error))?;
        let installed = Environment::query(Command::new("go").current_dir(directory))?;
        if RELEASES
            .iter()
            .any(|release| installed.is_patch_of(release))
        {
            return installed.into_toolchain();
        }

        on_notice(&format!(
            "Raftworks does not support {}, so it uses {} through GOTOOLCHAIN.",
            installed.version, RELEASES[0]
        ));
        Toolchain::download(RELEASES[0])
    }

    pub(crate) fn download(release: &str) -> Result<Toolchain, String> {
        let downloaded = Environment::query(Command::new("go").env("GOTOOLCHAIN", release))?;
        if !downloaded.is_patch_of(release) {
            let version = downloaded.version;
            return Err(format!(
                "{version} cannot download other releases; install Go 1.21 or later"
            ));
        }
        downloaded.into_toolchain()
    }

    /// Returns the command `go`, which works in `directory`.
    pub(crate) fn go(&self, directory: &Path) -> Command {
        let mut go = Command::new(self.root.join("bin").join("go"));
        go.current_dir(directory)
            .env("GOROOT", &self.root)
            .env("GOTOOLCHAIN", "local")
            .env("GO111MODULE", "on")
            // C code would run outside our scheduler.
            .env("CGO_ENABLED", "0");
        go
    }
}

/// The output of `go env`.
struct Environment {
    version: String,
    root: PathBuf,
    build_cache: PathBuf,
    module_cache: PathBuf,
}

impl Environment {
    fn query(go: &mut Command) -> Result<Environment, String> {
        go.args(["env", "GOVERSION", "GOROOT", "GOCACHE", "GOMODCACHE"]);
        let text = standard_output(go.output())?;
        match text.lines().collect::<Vec<_>>()[..] {
            [version, root, build_cache, module_cache] => Ok(Environment {
                version: version.to_owned(),
                root: root.into(),
                build_cache: build_cache.into(),
                module_cache: module_cache.into(),
            }),
            _ => Err(format!("cannot understand the output of `go env`:\n{text}")),
        }
    }

    /// Returns whether this is `release`, or differs from it only in the last number.
    fn is_patch_of(&self, release: &str) -> bool {
        let mut parts = self.version.split('.');
        release
            .split('.')
            .take(2)
            .all(|part| parts.next() == Some(part))
    }

    fn into_toolchain(self) -> Result<Toolchain, String> {
        if !self.build_cache.is_absolute() {
            return Err("Go's build cache is off; set GOCACHE to an absolute path".to_owned());
        }

        let cache = self.build_cache.join("raftworks");
        if !self.root.starts_with(&self.module_cache) {
            return Ok(Toolchain {
                root: self.root,
                cache,
            });
        }

        // An overlay cannot replace files in the module cache, so use a copy of this release.
        let root = cache.join(&self.version);
        if !root.exists() {
            copy_atomically(&self.root, &cache, &root)
                .map_err(|error| io_error("write", &root, &error))?;
        }
        Ok(Toolchain { root, cache })
    }
}

/// Copies the folder `from` to `to`, which is in `parent`.
fn copy_atomically(from: &Path, parent: &Path, to: &Path) -> io::Result<()> {
    fs::create_dir_all(parent)?;
    let partial = tempfile::tempdir_in(parent)?;
    copy_folder(from, partial.path())?;
    match fs::rename(&partial, to) {
        // Another process may have finished its copy first.
        Err(_) if to.exists() => Ok(()),
        result => result,
    }
}

pub(crate) fn copy_folder(from: &Path, to: &Path) -> io::Result<()> {
    fs::create_dir_all(to)?;
    for entry in fs::read_dir(from)? {
        let entry = entry?;
        if entry.file_type()?.is_dir() {
            copy_folder(&entry.path(), &to.join(entry.file_name()))?;
        } else {
            fs::copy(entry.path(), to.join(entry.file_name()))?;
        }
    }
    Ok(())
}

/// Returns the standard output of a `go` command, or its standard error if it has failed.
pub(crate) fn standard_output(output: io::Result<Output>) -> Result<String, String> {
    let output = output.map_err(|error| cannot_run(&error))?;
    if !output.status.success() {
        return Err(String::from_utf8_lossy(&output.stderr).trim().to_owned());
    }
    Ok(String::from_utf8_lossy(&output.stdout).into_owned())
}

pub(crate) fn cannot_run(error: &io::Error) -> String {
    match error.kind() {
        io::ErrorKind::NotFound => {
            "`go` is not on the path; see https://go.dev/doc/install".to_owned()
        }
        _ => format!("cannot run `go`: {error}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_last_number_of_a_release_may_differ() {
        for (version, is_patch) in [
            ("go1.26.0", true),
            ("go1.26.12", true),
            ("go1.26rc1", false),
            ("go1.2", false),
            ("go1.28.0", false),
            ("", false),
        ] {
            let environment = Environment {
                version: version.to_owned(),
                root: PathBuf::new(),
                build_cache: PathBuf::new(),
                module_cache: PathBuf::new(),
            };
            assert_eq!(environment.is_patch_of("go1.26.8"), is_patch, "{version}");
        }
    }
}
