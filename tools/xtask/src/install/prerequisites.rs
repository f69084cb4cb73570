//! Finds the programs that must come from the system, such as browsers. On Debian, root gets the
//! missing ones installed with `apt-get`. Everyone else gets instructions.

use std::path::{Path, PathBuf};
use std::process::Command;

use crate::TaskResult;
use crate::process::{output, run};

/// A program or file that must come from the system.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Prerequisite {
    /// Whether the test suite may skip the steps that need it.
    pub(crate) is_optional: bool,
    /// Alternative paths, each absolute or relative to a folder that [`Host`] searches.
    paths: &'static [&'static str],
    debian_package: &'static str,
    /// Installation instructions for macOS.
    macos_help: &'static str,
}

pub(crate) const GIT: Prerequisite = required(&["git"], "git", "run `xcode-select --install`");
pub(crate) const CURL: Prerequisite = required(&["curl"], "curl", "run `brew install curl`");
pub(crate) const NPM: Prerequisite = required(&["npm"], "npm", "run `brew install node`");
pub(crate) const PYTHON: Prerequisite =
    required(&["python3"], "python3", "run `brew install python`");
/// The part of Python that Debian packages separately. It has no program to look for.
pub(crate) const PYTHON_VENV: Prerequisite = required(
    &["python3-venv", "/usr/share/doc/python3-venv/copyright"],
    "python3-venv",
    "run `brew install python`",
);

/// Chromium or Chrome, in the places where its driver looks for it.
pub(crate) const CHROMIUM: Prerequisite = optional(
    &[
        "chromium",
        "chromium-browser",
        "google-chrome",
        "Google Chrome.app/Contents/MacOS/Google Chrome",
        "Chromium.app/Contents/MacOS/Chromium",
    ],
    "chromium",
    "run `brew install --cask google-chrome`",
);
pub(crate) const CHROMEDRIVER: Prerequisite = optional(
    &["chromedriver"],
    "chromium-driver",
    "download it from https://developer.chrome.com/docs/chromedriver/downloads into your PATH",
);
/// Firefox, in the places where its driver looks for it.
pub(crate) const FIREFOX: Prerequisite = optional(
    &[
        "firefox",
        "firefox-esr",
        "Firefox.app/Contents/MacOS/firefox",
    ],
    "firefox-esr",
    "run `brew install --cask firefox`",
);
pub(crate) const WEBKIT_DRIVER: Prerequisite =
    linux_only(&["WebKitWebDriver"], "webkit2gtk-driver");
pub(crate) const XVFB: Prerequisite = linux_only(&["Xvfb"], "xvfb");
pub(crate) const GO: Prerequisite = optional(&["go"], "golang-go", "run `brew install go`");
/// The Protocol Buffers compiler, which the build script of `sailing-proto` runs.
pub(crate) const PROTOC: Prerequisite = optional(
    &["protoc"],
    "protobuf-compiler",
    "run `brew install protobuf`",
);
pub(crate) const VALGRIND: Prerequisite = linux_only(&["valgrind"], "valgrind");
pub(crate) const SHELLCHECK: Prerequisite = optional(
    &["shellcheck"],
    "shellcheck",
    "run `brew install shellcheck`",
);

const fn required(
    paths: &'static [&'static str],
    debian_package: &'static str,
    macos_help: &'static str,
) -> Prerequisite {
    Prerequisite {
        is_optional: false,
        paths,
        debian_package,
        macos_help,
    }
}

const fn optional(
    paths: &'static [&'static str],
    debian_package: &'static str,
    macos_help: &'static str,
) -> Prerequisite {
    Prerequisite {
        is_optional: true,
        ..required(paths, debian_package, macos_help)
    }
}

/// Creates an optional prerequisite that macOS cannot provide.
pub(crate) const fn linux_only(
    paths: &'static [&'static str],
    debian_package: &'static str,
) -> Prerequisite {
    optional(paths, debian_package, "it is available only on Linux")
}

/// Installs the missing prerequisites if possible, and fails with instructions for the rest.
pub(crate) fn require(prerequisites: &[Prerequisite]) -> TaskResult {
    let host = Host::current();
    let missing = host.install(prerequisites);
    if missing.is_empty() {
        return Ok(());
    }
    Err(host.instructions(&missing))
}

/// The machine that the tasks run on.
pub(crate) struct Host {
    /// The folders in `PATH`, and those in which macOS keeps applications.
    folders: Vec<PathBuf>,
    is_macos: bool,
    pub(crate) is_root: bool,
}

impl Host {
    pub(crate) fn current() -> Host {
        let path = std::env::var_os("PATH").unwrap_or_default();
        let mut folders: Vec<PathBuf> = std::env::split_paths(&path).collect();
        let is_macos = cfg!(target_os = "macos");
        if is_macos {
            folders.push("/Applications".into());
            folders.extend(std::env::home_dir().map(|home| home.join("Applications")));
        }
        let is_root = output(Command::new("id").arg("-u")).is_some_and(|id| id.trim() == "0");
        Host {
            folders,
            is_macos,
            is_root,
        }
    }

    /// Returns the first of these paths that exists.
    pub(crate) fn find(&self, paths: &[&str]) -> Option<PathBuf> {
        let in_folders = |path| self.folders.iter().map(move |folder| folder.join(path));
        let mut files = paths.iter().map(Path::new).flat_map(in_folders);
        files.find(|file| file.is_file())
    }

    /// Installs the missing prerequisites if possible, and returns those that are still missing.
    pub(crate) fn install(&self, prerequisites: &[Prerequisite]) -> Vec<Prerequisite> {
        let missing = self.missing(prerequisites);
        if !missing.is_empty()
            && self.can_use_apt()
            && let Err(error) = apt_install(&missing)
        {
            println!("{error}");
        }
        self.missing(&missing)
    }

    /// Returns one line for each missing prerequisite, which says how to install it.
    pub(crate) fn instructions(&self, missing: &[Prerequisite]) -> String {
        let line = |prerequisite: &Prerequisite| {
            let name = prerequisite.paths[0];
            if self.is_macos {
                return format!("{name} is missing; {}", prerequisite.macos_help);
            }
            let package = prerequisite.debian_package;
            format!("{name} is missing; on Debian, run `sudo apt-get install {package}`")
        };
        missing.iter().map(line).collect::<Vec<_>>().join("\n")
    }

    fn missing(&self, prerequisites: &[Prerequisite]) -> Vec<Prerequisite> {
        let mut missing = Vec::new();
        for prerequisite in prerequisites {
            if self.find(prerequisite.paths).is_none() && !missing.contains(prerequisite) {
                missing.push(*prerequisite);
            }
        }
        missing
    }

    fn can_use_apt(&self) -> bool {
        self.is_root && self.find(&["apt-get"]).is_some()
    }
}

fn apt_install(missing: &[Prerequisite]) -> TaskResult {
    let apt_get = || {
        let mut command = Command::new("apt-get");
        // Wait for the lock if another installation is running.
        command.args(["-o", "DPkg::Lock::Timeout=300"]);
        command.env("DEBIAN_FRONTEND", "noninteractive");
        command
    };
    run(apt_get().arg("update"))?;
    let packages = missing
        .iter()
        .map(|prerequisite| prerequisite.debian_package);
    run(apt_get()
        .args(["install", "--yes", "--no-install-recommends"])
        .args(packages))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Runs `test` on a host that has only these files.
    fn with_host(name: &str, files: &[&str], test: impl FnOnce(Host)) {
        let folder = std::env::temp_dir().join(format!("raftworks-{name}-{}", std::process::id()));
        for file in files.iter().map(|file| folder.join(file)) {
            std::fs::create_dir_all(file.parent().unwrap()).unwrap();
            std::fs::write(file, "").unwrap();
        }
        test(Host {
            folders: vec![folder.clone()],
            is_macos: false,
            is_root: false,
        });
        std::fs::remove_dir_all(folder).unwrap();
    }

    #[test]
    fn finds_browsers_in_application_bundles() {
        let files = [
            "Google Chrome.app/Contents/MacOS/Google Chrome",
            "Firefox.app/Contents/MacOS/firefox",
        ];
        with_host("bundles", &files, |host| {
            let missing = host.missing(&[CHROMEDRIVER, CHROMIUM, FIREFOX, CHROMEDRIVER]);
            assert_eq!(missing, [CHROMEDRIVER]);
        });
    }

    #[test]
    fn only_root_uses_apt_get() {
        with_host("debian", &["apt-get"], |mut host| {
            assert!(!host.can_use_apt());
            host.is_root = true;
            assert!(host.can_use_apt());
        });
        with_host("fedora", &["dnf"], |mut host| {
            host.is_root = true;
            assert!(!host.can_use_apt());
        });
    }

    #[test]
    fn instructions_match_the_operating_system() {
        with_host("instructions", &["git"], |mut host| {
            assert!(
                host.instructions(&[FIREFOX])
                    .ends_with("apt-get install firefox-esr`")
            );
            host.is_macos = true;
            assert!(
                host.instructions(&[FIREFOX])
                    .ends_with("brew install --cask firefox`")
            );
        });
    }
}
