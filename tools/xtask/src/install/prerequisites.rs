//! Finds the programs that must come from the system, such as browsers. On Debian, root gets the
//! missing ones installed with `apt-get`. Everyone else gets instructions.

use std::path::{Path, PathBuf};

use super::languages::{self, Language};
use crate::TaskResult;
use crate::process::{command, output, run};

/// The release of Rust with which lints, sizes and instruction counts are checked. Each release has
/// lints and generates code of its own.
const REFERENCE_RUST_VERSION: &str = "1.100.1";

/// Something that must come from the system.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Prerequisite {
    /// A program or another file.
    File {
        /// Alternative paths, each absolute or relative to a folder that [`Host`] searches.
        paths: &'static [&'static str],
        debian_package: &'static str,
        /// Installation instructions for macOS.
        macos_help: &'static str,
    },
    /// A recent release of a language.
    Language(Language),
    /// The part of Python that creates virtual environments, which Debian packages separately.
    PythonVenv,
    /// [`REFERENCE_RUST_VERSION`] as the active compiler.
    ReferenceRust,
}

pub(crate) const GIT: Prerequisite = program(&["git"], "git", "run `xcode-select --install`");
pub(crate) const GO: Prerequisite = Prerequisite::Language(languages::GO);
/// Node.js, which comes with npm.
pub(crate) const NPM: Prerequisite = Prerequisite::Language(languages::NODE);
pub(crate) const PYTHON: Prerequisite = Prerequisite::Language(languages::PYTHON);

/// Chromium or Chrome, in the places where its driver looks for it.
pub(crate) const CHROMIUM: Prerequisite = program(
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
pub(crate) const CHROMEDRIVER: Prerequisite = program(
    &["chromedriver"],
    "chromium-driver",
    "download it from https://developer.chrome.com/docs/chromedriver/downloads into your PATH",
);
/// Firefox, in the places where its driver looks for it.
pub(crate) const FIREFOX: Prerequisite = program(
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
/// The Protocol Buffers compiler, which the build script of `sailing-proto` runs.
pub(crate) const PROTOC: Prerequisite = program(
    &["protoc"],
    "protobuf-compiler",
    "run `brew install protobuf`",
);
pub(crate) const HUGO: Prerequisite = program(&["hugo"], "hugo", "run `brew install hugo`");
pub(crate) const JEKYLL: Prerequisite = program(&["jekyll"], "jekyll", "run `gem install jekyll`");
pub(crate) const LIBRSVG: Prerequisite = program(
    &["rsvg-convert"],
    "librsvg2-bin",
    "run `brew install librsvg`",
);
/// A font with the metrics of Arial, as on Debian, Fedora, Arch Linux and macOS. Without one, a
/// browser on Linux falls back to a font that is much wider than that of any phone.
pub(crate) const ARIAL: Prerequisite = program(
    &[
        "/usr/share/fonts/truetype/liberation/LiberationSans-Regular.ttf",
        "/usr/share/fonts/liberation-sans-fonts/LiberationSans-Regular.ttf",
        "/usr/share/fonts/liberation/LiberationSans-Regular.ttf",
        "/System/Library/Fonts/Supplemental/Arial.ttf",
    ],
    "fonts-liberation",
    "restore Arial in Font Book",
);
pub(crate) const VALGRIND: Prerequisite = linux_only(&["valgrind"], "valgrind");
pub(crate) const SHELLCHECK: Prerequisite = program(
    &["shellcheck"],
    "shellcheck",
    "run `brew install shellcheck`",
);

const fn program(
    paths: &'static [&'static str],
    debian_package: &'static str,
    macos_help: &'static str,
) -> Prerequisite {
    Prerequisite::File {
        paths,
        debian_package,
        macos_help,
    }
}

/// Creates a prerequisite that macOS cannot provide.
pub(crate) const fn linux_only(
    paths: &'static [&'static str],
    debian_package: &'static str,
) -> Prerequisite {
    program(paths, debian_package, "it is available only on Linux")
}

impl Prerequisite {
    fn debian_package(self) -> Option<&'static str> {
        match self {
            Prerequisite::File { debian_package, .. } => Some(debian_package),
            // Debian's `python3-venv` would bring its own Python.
            Prerequisite::Language(_) | Prerequisite::PythonVenv | Prerequisite::ReferenceRust => {
                None
            }
        }
    }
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

        let is_root = output(command("id").arg("-u")).is_some_and(|id| id.trim() == "0");
        Host {
            folders,
            is_macos,
            is_root,
        }
    }

    /// Returns the first of these paths that exists.
    pub(crate) fn find(&self, paths: &[&str]) -> Option<PathBuf> {
        let in_folders = |path| self.folders.iter().map(move |folder| folder.join(path));
        paths
            .iter()
            .map(Path::new)
            .flat_map(in_folders)
            .find(|file| file.is_file())
    }

    /// Installs the missing prerequisites if possible, and returns those that are still missing.
    pub(crate) fn install(&self, prerequisites: &[Prerequisite]) -> Vec<Prerequisite> {
        let missing = self.missing(prerequisites);
        let packages: Vec<&str> = missing
            .iter()
            .filter_map(|prerequisite| prerequisite.debian_package())
            .collect();

        if !packages.is_empty() && self.can_use_apt() {
            // A failure is only printed, because the result lists what is still missing.
            apt_install(&packages).unwrap_or_else(|error| println!("{error}"));
        }
        self.missing(&missing)
    }

    /// Returns one line for each missing prerequisite, which says how to install it.
    pub(crate) fn instructions(&self, missing: &[Prerequisite]) -> String {
        let lines: Vec<String> = missing
            .iter()
            .map(|&prerequisite| self.instruction(prerequisite))
            .collect();
        lines.join("\n")
    }

    fn instruction(&self, prerequisite: Prerequisite) -> String {
        let (name, macos_help) = match prerequisite {
            Prerequisite::File {
                paths, macos_help, ..
            } => (paths[0], macos_help),
            Prerequisite::Language(language) => return language.instruction(),
            Prerequisite::PythonVenv => {
                return "Python's venv module is missing; install it for the `python3` in your PATH".to_owned();
            }
            Prerequisite::ReferenceRust => {
                let version = REFERENCE_RUST_VERSION;
                return format!(
                    "lints, sizes and instruction counts are checked with Rust {version}; \
                     run `rustup toolchain install {version}` and set RUSTUP_TOOLCHAIN={version}"
                );
            }
        };

        if self.is_macos {
            return format!("{name} is missing; {macos_help}");
        }
        if cfg!(windows) {
            return format!("{name} is missing; install it, and add it to your PATH");
        }
        let package = prerequisite.debian_package().unwrap_or(name);
        format!("{name} is missing; on Debian, run `sudo apt-get install {package}`")
    }

    /// Returns whether the machine has a prerequisite.
    pub(crate) fn has(&self, prerequisite: Prerequisite) -> bool {
        match prerequisite {
            Prerequisite::File { paths, .. } => self.find(paths).is_some(),
            Prerequisite::Language(language) => language.is_installed(),
            Prerequisite::PythonVenv => {
                output(command("python3").args(["-c", "import ensurepip"])).is_some()
            }
            Prerequisite::ReferenceRust => output(command("rustc").arg("--version"))
                .is_some_and(|line| line.split(' ').nth(1) == Some(REFERENCE_RUST_VERSION)),
        }
    }

    fn missing(&self, prerequisites: &[Prerequisite]) -> Vec<Prerequisite> {
        let mut missing = Vec::new();
        for &prerequisite in prerequisites {
            if !missing.contains(&prerequisite) && !self.has(prerequisite) {
                missing.push(prerequisite);
            }
        }
        missing
    }

    fn can_use_apt(&self) -> bool {
        self.is_root && self.find(&["apt-get"]).is_some()
    }
}

fn apt_install(packages: &[&str]) -> TaskResult {
    let apt_get = || {
        let mut apt_get = command("apt-get");
        // Wait for the lock if another installation is running.
        apt_get.args(["-o", "DPkg::Lock::Timeout=300"]);
        apt_get.env("DEBIAN_FRONTEND", "noninteractive");
        apt_get
    };

    run(apt_get().arg("update"))?;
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
    fn continuous_integration_uses_the_reference_rust() {
        let action = include_str!("../../../../.github/actions/rust/action.yml");
        assert!(action.contains(&format!("default: \"{REFERENCE_RUST_VERSION}\"")));
        let script = include_str!("../../../../.ci/run");
        assert!(script.contains(&format!("rust={REFERENCE_RUST_VERSION}\n")));
    }

    #[test]
    fn no_language_comes_from_debian() {
        for language in [GO, NPM, PYTHON, Prerequisite::PythonVenv] {
            assert_eq!(language.debian_package(), None);
            assert!(!Host::current().instructions(&[language]).contains("apt"));
        }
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
