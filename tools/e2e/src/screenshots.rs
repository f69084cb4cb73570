//! Takes screenshots of every view of the playground for manual review, and the screenshots
//! shown in the README.
//!
//! Each README screenshot is stored with its visible text and control names. Before a release, the
//! campaign compares those with the current playground. Both steps need the font Inter.

use std::path::{Path, PathBuf};

use crate::browser::{Browser, DeviceProfile, TestResult};
use crate::driver::{BrowserKind, WebDriver};
use crate::server::TestServer;
use crate::ui_states::VIEWS;

const SIZES: [(u32, u32); 3] = [(1280, 800), (768, 1024), (390, 844)];

/// The README's screenshots: the name of the view, and whether the theme is dark.
const README: [(&str, bool); 4] = [
    ("explore", false),
    ("build-failure", false),
    ("recording", false),
    ("two-leaders", true),
];

fn readme_file(view: &str, extension: &str) -> PathBuf {
    Path::new("docs/pictures")
        .join(view)
        .with_extension(extension)
}

/// Shows a view, and returns its visible text and control names.
fn show(browser: &Browser<'_>, server: &TestServer, name: &str) -> TestResult<String> {
    let view = VIEWS.iter().find(|view| view.name == name);
    view.ok_or("no such view")?.show(browser, server)?;
    browser.wait(
        "downloads to finish",
        "return !document.querySelector('.status-bar p')",
    )?;
    let content = browser.run(include_str!("scripts/content.js"))?;
    Ok(content.as_str().unwrap_or_default().to_owned())
}

/// Regenerates the README's screenshots.
pub(crate) fn take_for_readme(dist: &Path) -> TestResult {
    let server = TestServer::start(dist)?;
    let driver = WebDriver::start(BrowserKind::Chromium)?;
    for (name, dark) in README {
        let device = DeviceProfile {
            dark,
            ..DeviceProfile::DESKTOP
        };
        let browser = Browser::open(&driver, device)?;
        let content = show(&browser, &server, name)?;
        std::fs::write(readme_file(name, "txt"), content).map_err(|error| error.to_string())?;
        save(&browser, &readme_file(name, "png"))?;
    }
    Ok(())
}

/// Fails if a screenshot of the README no longer matches the playground.
pub(crate) fn check_readme(dist: &Path) -> TestResult {
    let server = TestServer::start(dist)?;
    let driver = WebDriver::start(BrowserKind::Chromium)?;
    let browser = Browser::open(&driver, DeviceProfile::DESKTOP)?;
    for (name, _) in README {
        let stored = std::fs::read_to_string(readme_file(name, "txt"));
        let stored = stored.map_err(|error| format!("{name}: {error}"))?;
        let current = show(&browser, &server, name)?;
        if stored != current {
            let only_in = |one: &str, other: &str| {
                let lines = one
                    .lines()
                    .filter(|line| !other.lines().any(|other_line| other_line == *line));
                lines.collect::<Vec<_>>().join(" | ")
            };
            let (removed, added) = (only_in(&stored, &current), only_in(&current, &stored));
            return Err(format!(
                "the screenshot `{name}` is stale; run `cargo xtask shots --readme`\n    removed: {removed}\n    added: {added}"
            )
            .into());
        }
    }
    Ok(())
}

fn save(browser: &Browser<'_>, file: &Path) -> TestResult {
    std::fs::write(file, browser.screenshot()?).map_err(|error| error.to_string())?;
    println!("{}", file.display());
    Ok(())
}

/// Takes screenshots of the views whose name contains `filter`, at every width or only at
/// `only_width`.
pub(crate) fn take(dist: &Path, into: &Path, filter: &str, only_width: Option<u32>) -> TestResult {
    std::fs::create_dir_all(into).map_err(|error| error.to_string())?;
    let server = TestServer::start(dist)?;
    let driver = WebDriver::start(BrowserKind::Chromium)?;
    let is_selected =
        |(width, _): &(u32, u32)| only_width.is_none_or(|only_width| only_width == *width);
    for (width, height) in SIZES.into_iter().filter(is_selected) {
        for dark in [false, true] {
            let device = DeviceProfile {
                width,
                height,
                dark,
                touch: width < 500,
                ..DeviceProfile::DESKTOP
            };
            let browser = Browser::open(&driver, device)?;
            for view in VIEWS.iter().filter(|view| view.name.contains(filter)) {
                view.show(&browser, &server)?;
                let theme = if dark { "dark" } else { "light" };
                let file = into.join(format!("{}-{width}-{theme}.png", view.name));
                save(&browser, &file)?;
            }
        }
    }
    Ok(())
}
