//! Locates the test browsers and their WebDriver servers, and installs missing ones from Debian
//! packages.

use std::path::PathBuf;
use std::process::Command;

use crate::TaskResult;
use crate::install::tools::install_crate;
use crate::process::run;

const GECKODRIVER: &str = "0.37.1";

/// Installs Chromium if needed, and returns the path of its driver.
pub(crate) fn chromium() -> TaskResult<PathBuf> {
    let needs = [
        ("chromedriver", "chromium-driver"),
        ("chromium", "chromium"),
    ];
    apt_install("Chromium", &needs)?;
    require_on_path("chromedriver")
}

/// Returns the path of Chromium's headless shell, which runs the tests in half the time. Returns
/// `None` if it is unavailable or `CHROMIUM` is set.
///
/// This is the binary itself, because killing the wrapper script on `PATH` leaves the browser
/// running.
pub(crate) fn headless_shell() -> Option<PathBuf> {
    const NAME: &str = "chromium-headless-shell";
    if std::env::var_os("CHROMIUM").is_some() {
        return None;
    }
    apt_install("Chromium", &[(NAME, NAME)]).ok()?;
    Some(PathBuf::from("/usr/lib/chromium").join(NAME)).filter(|shell| shell.is_file())
}

/// Installs Firefox if needed, and returns the path of its driver, which Debian does not package.
pub(crate) fn firefox() -> TaskResult<PathBuf> {
    if find_on_path("firefox").is_none() {
        apt_install("Firefox", &[("firefox-esr", "firefox-esr")])?;
    }
    if let Some(driver) = find_on_path("geckodriver") {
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
    let needs = [("WebKitWebDriver", "webkit2gtk-driver"), ("Xvfb", "xvfb")];
    apt_install("WebKit", &needs)?;
    require_on_path("WebKitWebDriver")
}

/// Installs the Debian package of each `(program, package)` pair whose program is missing.
pub(crate) fn apt_install(subject: &str, needs: &[(&str, &str)]) -> TaskResult {
    let missing = needs
        .iter()
        .filter(|(program, _)| find_on_path(program).is_none());
    let missing: Vec<(&str, &str)> = missing.copied().collect();
    if missing.is_empty() {
        return Ok(());
    }
    let programs: Vec<&str> = missing.iter().map(|(program, _)| *program).collect();
    let packages: Vec<&str> = missing.iter().map(|(_, package)| *package).collect();
    let (programs, listed) = (programs.join(" and "), packages.join(" "));
    let help = format!("the {subject} tests need {programs} in PATH");
    if find_on_path("apt-get").is_none() {
        return Err(format!("{help}; install them and try again"));
    }
    println!("Installing {listed}: needed for the {subject} tests.");
    let install = |arguments: &[&str]| {
        let mut command = Command::new("apt-get");
        // Wait for the lock if another installation is running.
        command.args(["-o", "DPkg::Lock::Timeout=300"]);
        command
            .args(arguments)
            .env("DEBIAN_FRONTEND", "noninteractive");
        run(&mut command)
            .map_err(|error| format!("{error}\n{help}; run `apt-get install {listed}` as root"))
    };
    install(&["update"])?;
    let mut arguments = vec!["install", "--yes", "--no-install-recommends"];
    arguments.extend(packages);
    install(&arguments)
}

fn require_on_path(program: &str) -> TaskResult<PathBuf> {
    find_on_path(program).ok_or_else(|| format!("cannot find {program} in PATH"))
}

fn find_on_path(program: &str) -> Option<PathBuf> {
    let path = std::env::var_os("PATH")?;
    let mut files = std::env::split_paths(&path).map(|folder| folder.join(program));
    files.find(|file| file.is_file())
}
