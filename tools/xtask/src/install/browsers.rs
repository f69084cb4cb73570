//! Locates the WebDriver servers of the test browsers. Each server finds its browser by itself.

use std::path::PathBuf;

use crate::TaskResult;
use crate::install::prerequisites::{self, Host, Prerequisite, linux_only, require};
use crate::install::tools::install_crate;

const GECKODRIVER: &str = "0.37.1";

/// A browser in which tests run.
#[derive(Clone, Copy)]
pub(crate) enum Browser {
    Chromium,
    Firefox,
    Webkit,
}

impl Browser {
    /// Returns the value of `e2e --browser`.
    pub(crate) fn name(self) -> &'static str {
        match self {
            Browser::Chromium => "chromium",
            Browser::Firefox => "firefox",
            Browser::Webkit => "webkit",
        }
    }

    /// Returns the programs that must come from the system.
    pub(crate) fn prerequisites(self) -> &'static [Prerequisite] {
        match self {
            Browser::Chromium => &[prerequisites::CHROMIUM, prerequisites::CHROMEDRIVER],
            Browser::Firefox => &[prerequisites::FIREFOX],
            Browser::Webkit => &[prerequisites::WEBKIT_DRIVER, prerequisites::XVFB],
        }
    }

    /// Installs the browser if needed. Returns the environment variable that names its driver, and
    /// the driver's path.
    pub(crate) fn driver(self) -> TaskResult<(&'static str, PathBuf)> {
        require(self.prerequisites())?;
        Ok(match self {
            Browser::Chromium => ("CHROMEDRIVER", find_driver("chromedriver")?),
            Browser::Firefox => ("GECKODRIVER", geckodriver()?),
            Browser::Webkit => ("WEBKITDRIVER", find_driver("WebKitWebDriver")?),
        })
    }
}

/// Returns the path of Chromium's headless shell, which runs the tests in half the time. Returns
/// `None` if it is unavailable or `CHROMIUM` is set.
///
/// This is the binary itself, because killing the wrapper script on `PATH` leaves the browser
/// running.
pub(crate) fn headless_shell() -> Option<PathBuf> {
    const PATHS: &[&str] = &["/usr/lib/chromium/chromium-headless-shell"];
    if std::env::var_os("CHROMIUM").is_some() {
        return None;
    }
    require(&[linux_only(PATHS, "chromium-headless-shell")]).ok()?;
    Host::current().find(PATHS)
}

/// Installs Firefox's driver, which Debian does not package, and returns its path.
fn geckodriver() -> TaskResult<PathBuf> {
    if let Ok(driver) = find_driver("geckodriver") {
        return Ok(driver);
    }

    let reason = "needed for the Firefox tests";
    let folder = install_crate(
        "geckodriver",
        GECKODRIVER,
        "geckodriver",
        reason,
        &["--locked"],
    )?;
    Ok(folder.join("geckodriver"))
}

fn find_driver(program: &str) -> TaskResult<PathBuf> {
    Host::current()
        .find(&[program])
        .ok_or_else(|| format!("cannot find {program} in PATH"))
}
