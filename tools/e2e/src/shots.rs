//! Screenshots: all views for review, and the two in the README.
//!
//! Each README screenshot is stored with its visible text and control names. A test compares
//! those with the current playground, so a screenshot cannot go stale unnoticed.

use std::path::{Path, PathBuf};

use crate::browser::{Browser, Look, Step};
use crate::driver::{Driver, Kind};
use crate::server::Server;
use crate::tests::{Test, once, test};
use crate::views::VIEWS;

const SIZES: [(u32, u32); 3] = [(1280, 800), (768, 1024), (390, 844)];

/// The README's screenshots: the name of the view, and whether the theme is dark.
const README: [(&str, bool); 2] = [("explore", false), ("two-leaders", true)];

pub(crate) const TESTS: &[Test] = &[once(test(
    "the_readme_screenshots_are_current",
    "index.html",
    compare,
))];

fn readme_file(view: &str, extension: &str) -> PathBuf {
    Path::new("docs/pictures")
        .join(view)
        .with_extension(extension)
}

/// Shows a view, and returns its visible text and control names.
fn show(browser: &Browser<'_>, server: &Server, name: &str) -> Step<String> {
    let view = VIEWS.iter().find(|view| view.name == name);
    view.ok_or("no such view")?.show(browser, server, None)?;
    browser.wait(
        "downloads to finish",
        "return !document.querySelector('.status-bar p')",
    )?;
    let content = browser.run(include_str!("scripts/content.js"))?;
    Ok(content.as_str().unwrap_or_default().to_owned())
}

/// Regenerates the README's screenshots.
pub(crate) fn take_for_readme(dist: &Path) -> Step {
    let server = Server::start(dist)?;
    let driver = Driver::start(Kind::Chromium)?;
    for (name, dark) in README {
        let look = Look {
            dark,
            ..Look::DESKTOP
        };
        let browser = Browser::open(&driver, look)?;
        let content = show(&browser, &server, name)?;
        std::fs::write(readme_file(name, "txt"), content).map_err(|error| error.to_string())?;
        save(&browser, &readme_file(name, "png"))?;
    }
    Ok(())
}

fn compare(browser: &Browser<'_>, server: &Server) -> Step {
    for (name, _) in README {
        let stored = std::fs::read_to_string(readme_file(name, "txt"));
        let stored = stored.map_err(|error| format!("{name}: {error}"))?;
        let current = show(browser, server, name)?;
        if stored != current {
            let only_in = |one: &str, other: &str| {
                let lines = one
                    .lines()
                    .filter(|line| !other.lines().any(|it| it == *line));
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

fn save(browser: &Browser<'_>, file: &Path) -> Step {
    std::fs::write(file, browser.picture()?).map_err(|error| error.to_string())?;
    println!("{}", file.display());
    Ok(())
}

/// Takes screenshots of the views whose name contains `filter`, at every width or only at
/// `only_width`.
pub(crate) fn take(
    dist: &Path,
    into: &Path,
    filter: &str,
    language: Option<&str>,
    only: Option<u32>,
) -> Step {
    std::fs::create_dir_all(into).map_err(|error| error.to_string())?;
    let server = Server::start(dist)?;
    let driver = Driver::start(Kind::Chromium)?;
    let asked = |(width, _): &(u32, u32)| only.is_none_or(|only| only == *width);
    for (width, height) in SIZES.into_iter().filter(asked) {
        for dark in [false, true] {
            let look = Look {
                width,
                height,
                dark,
                touch: width < 500,
                ..Look::DESKTOP
            };
            let browser = Browser::open(&driver, look)?;
            for view in VIEWS.iter().filter(|view| view.name.contains(filter)) {
                view.show(&browser, &server, language)?;
                let theme = if dark { "dark" } else { "light" };
                let file = into.join(format!("{}-{width}-{theme}.png", view.name));
                save(&browser, &file)?;
            }
        }
    }
    Ok(())
}
