//! Locates the WebDriver servers of the test browsers. Each server finds its browser by itself.

use std::path::PathBuf;

use crate::TaskResult;
use crate::install::prerequisites::{self, Host, Prerequisite, linux_only, require};
use crate::install::tools::install_crate;

const GECKODRIVER: &str = "0.37.1";

/// Prerequisites of the tests in Chromium.
pub(crate) const CHROMIUM: &[Prerequisite] =
    &[prerequisites::CHROMIUM, prerequisites::CHROMEDRIVER];
/// Prerequisites of the tests in Firefox. [`firefox`] installs the driver.
pub(crate) const FIREFOX: &[Prerequisite] = &[prerequisites::FIREFOX];
/// Prerequisites of the tests in WebKit.
pub(crate) const WEBKIT: &[Prerequisite] = &[prerequisites::WEBKIT_DRIVER, prerequisites::XVFB];

/// Installs Chromium if needed, and returns the path of its driver.
pub(crate) fn chromium() -> TaskResult<PathBuf> {
    require(CHROMIUM)?;
    find_driver("chromedriver")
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

/// Installs Firefox if needed, and returns the path of its driver, which Debian does not package.
pub(crate) fn firefox() -> TaskResult<PathBuf> {
    require(FIREFOX)?;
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

/// Installs the WebKit driver, its browser and a virtual display if needed, and returns the
/// driver's path.
pub(crate) fn webkit() -> TaskResult<PathBuf> {
    require(WEBKIT)?;
    find_driver("WebKitWebDriver")
}

fn find_driver(program: &str) -> TaskResult<PathBuf> {
    let driver = Host::current().find(&[program]);
    driver.ok_or_else(|| format!("cannot find {program} in PATH"))
}
