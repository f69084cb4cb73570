//! Accessibility and layout tests: every view in each size and theme, both languages, keyboard
//! navigation, screen reader labels and printing.

use serde_json::{Value, json};

use super::ways::find;
use super::{Test, once, test};
use crate::browser::{Browser, Look, Step, check, equal};
use crate::driver::Kind;
use crate::server::Server;
use crate::views::{VIEWS, View};

const fn every(name: &'static str, look: Look, run: fn(&Browser<'_>, &Server) -> Step) -> Test {
    once(Test {
        look,
        every_view: true,
        ..test(name, "index.html", run)
    })
}

/// Views that are checked in every browser, because layout differs between engines: the tabs and
/// the states that replace the caption.
const MAIN_VIEWS: [&str; 15] = [
    "first",
    "bet",
    "reveal",
    "explore",
    "violation",
    "break-it",
    "find",
    "contents",
    "lecture",
    "gate",
    "labs",
    "speed",
    "worlds",
    "attacks",
    "embed",
];

const fn main_views(name: &'static str, look: Look) -> Test {
    Test {
        look,
        not_in: &[(Kind::Chromium, "covered by the tests of every view")],
        ..test(name, "index.html", in_main_views)
    }
}

pub(super) const TESTS: &[Test] = &[
    every(
        "every_view_is_accessible_on_a_laptop",
        Look::DESKTOP,
        in_english,
    ),
    every(
        "every_view_is_accessible_on_a_phone",
        Look::PHONE,
        in_english,
    ),
    every(
        "every_view_is_accessible_on_a_tablet_in_german",
        Look::TABLET,
        in_german,
    ),
    main_views("main_views_are_accessible_on_a_laptop", Look::DESKTOP),
    main_views("main_views_are_accessible_on_a_tablet", Look::TABLET),
    main_views(
        "main_views_are_accessible_on_a_phone",
        Look {
            touch: false,
            ..Look::PHONE
        },
    ),
    test(
        "text_on_term_colors_has_enough_contrast",
        "index.html",
        contrast,
    ),
    test(
        "every_control_is_reachable_with_the_tab_key",
        "index.html#v=2&scenario=leader-crash&at=224",
        tab,
    ),
    test(
        "servers_and_messages_have_accessible_names",
        "index.html#v=2&scenario=leader-crash&at=224",
        names,
    ),
    test(
        "switching_the_language_preserves_the_run",
        "index.html#v=2&scenario=leader-crash&at=224",
        language,
    ),
    once(Test {
        look: Look {
            dark: true,
            ..Look::DESKTOP
        },
        ..test(
            "printing_produces_one_page_in_light_colors",
            "index.html#v=2&scenario=leader-crash&at=224",
            paper,
        )
    }),
];

/// Fails with a list of all findings, if there are any.
fn none(found: &[String]) -> Step {
    if found.is_empty() {
        return Ok(());
    }
    let found = format!("{} findings:\n    {}", found.len(), found.join("\n    "));
    Err(found.into())
}

fn texts(value: &Value) -> Vec<String> {
    let texts = value.as_array().into_iter().flatten();
    texts
        .map(|text| text.as_str().unwrap_or_default().to_owned())
        .collect()
}

fn in_english(browser: &Browser<'_>, server: &Server) -> Step {
    judge(browser, server, VIEWS.iter(), None)
}

/// German strings are longer, and no English may remain.
fn in_german(browser: &Browser<'_>, server: &Server) -> Step {
    judge(browser, server, VIEWS.iter(), Some("de"))
}

fn in_main_views(browser: &Browser<'_>, server: &Server) -> Step {
    let views = VIEWS.iter().filter(|view| MAIN_VIEWS.contains(&view.name));
    equal("views", views.clone().count(), MAIN_VIEWS.len())?;
    judge(browser, server, views, None)
}

/// Audits each view in the light and dark themes, and fails with all findings.
fn judge<'a>(
    browser: &Browser<'_>,
    server: &Server,
    views: impl Iterator<Item = &'a View>,
    language: Option<&str>,
) -> Step {
    // Names and roles are the same in every browser, so only Chromium checks them. Colors are
    // checked everywhere.
    let light = (browser.kind() != Kind::Chromium).then_some("light");
    let mut found = Vec::new();
    for view in views {
        view.show(browser, server, language)?;
        let look = |script: &str, arguments: &Value| {
            let said = browser.run_with(script, arguments);
            said.map_err(|error| error.while_at(view.name))
        };
        let axe = include_str!("../scripts/axe.js");
        let mut said = vec![
            look(include_str!("../scripts/judge.js"), &json!([]))?,
            look(axe, &json!([light]))?,
            look(axe, &json!(["dark"]))?,
        ];
        if language.is_some() {
            said.push(look(include_str!("../scripts/english.js"), &json!([]))?);
        }
        let said = said.iter().flat_map(texts);
        found.extend(said.map(|text| format!("{}: {text}", view.name)));
        // Discard console errors, because the crash screen's view causes a deliberate panic.
        browser.errors()?;
    }
    none(&found)
}

fn contrast(browser: &Browser<'_>, _: &Server) -> Step {
    let mut found = Vec::new();
    for theme in ["light", "dark"] {
        browser.run(&format!(
            "document.documentElement.dataset.theme = '{theme}'"
        ))?;
        let faint = browser.run(include_str!("../scripts/contrast.js"))?;
        found.extend(texts(&faint).iter().map(|text| format!("{theme}: {text}")));
    }
    none(&found)
}

/// Presses Tab until focus leaves the page, and checks that every control was reached.
fn tab(browser: &Browser<'_>, _: &Server) -> Step {
    let script = include_str!("../scripts/focus.js");
    let all = texts(&browser.run(script)?["all"]);
    check("more than 20 controls are found", all.len() > 20)?;
    let mut reached = Vec::new();
    let mut found = Vec::new();
    // Some browsers also stop at scrollable containers.
    for _ in 0..2 * all.len() {
        browser.press(&["Tab"])?;
        let now = browser.run(script)?;
        let Some(at) = now["at"].as_str() else {
            break;
        };
        // An unfocused window shows no focus ring, and no window has focus on WebKit's virtual
        // display.
        if now["seen"] != true && browser.kind() != Kind::Webkit {
            found.push(format!("{at}: no visible focus indicator"));
        }
        if now["named"] != true {
            found.push(format!("{at}: no accessible name"));
        }
        if let Some(by) = now["covered"].as_str() {
            found.push(format!("{at}: covered by {by}"));
        }
        if reached.iter().any(|known| known == at) && reached.len() >= all.len() {
            break;
        }
        reached.push(at.to_owned());
    }
    let missed = all.iter().filter(|control| !reached.contains(control));
    found.extend(missed.map(|control| format!("{control}: not reachable with Tab")));
    none(&found)
}

fn names(browser: &Browser<'_>, _: &Server) -> Step {
    let name = |selector: &str| {
        browser.wait(
            selector,
            &format!("return document.querySelector('{selector}')?.getAttribute('aria-label')"),
        )
    };
    let leader = name("[data-key=server-5]")?;
    let begins = |name: &Value, with: &str| name.as_str().is_some_and(|it| it.starts_with(with));
    check(
        &format!("the label {leader} describes the leader"),
        begins(&leader, "server 5, leader of term 2"),
    )?;
    let message = name(".message")?;
    check(
        &format!("the label {message} describes the message"),
        begins(&message, "AppendEntries"),
    )?;
    let told = browser.run(
        "return document.querySelector('.say').closest('[aria-live]')?.getAttribute('aria-live')",
    )?;
    equal("the caption's aria-live attribute", told, json!("polite"))
}

fn language(browser: &Browser<'_>, _: &Server) -> Step {
    browser.press(&["2"])?;
    let untouched = "const s = raftworks.state(); return [s.event, s.speed, s.playing, raftworks.digest(), document.querySelector('.server.chosen')?.dataset.key]";
    browser.wait(
        "server 2 to be selected",
        "return !!document.querySelector('[data-key=server-2].chosen')",
    )?;
    let before = browser.run(untouched)?;
    for (word, code) in [("deutsch", "de"), ("english", "en")] {
        find(browser, word)?;
        browser.wait(
            "the language to change",
            &format!("return document.documentElement.lang === '{code}'"),
        )?;
        browser.settle()?;
        equal(
            "the player's state",
            browser.run(untouched)?,
            before.clone(),
        )?;
        let links = format!("return raftworks.link().includes('?lang={code}#')");
        equal(
            "links include the language",
            browser.run(&links)?,
            json!(true),
        )?;
        if code == "de" {
            let english = browser.run(include_str!("../scripts/english.js"))?;
            none(&texts(&english))?;
        }
    }
    Ok(())
}

/// The printed page uses light colors, fits on one sheet and keeps the cluster and caption.
fn paper(browser: &Browser<'_>, _: &Server) -> Step {
    let pdf = browser.print()?;
    check(
        "the output is a PDF",
        pdf.starts_with(b"%PDF") && pdf.len() > 10_000,
    )?;
    let pages = pdf
        .windows(12)
        .filter(|part| part.starts_with(b"/Type /Page") && !part.ends_with(b"s"));
    equal("pages", pages.count(), 1)?;
    browser.print_media(true)?;
    let seen = "const seen = s => [...document.querySelectorAll(s)].filter(e => e.checkVisibility() && e.getClientRects().length).length; return [seen('.cluster .server'), seen('.say'), getComputedStyle(document.body).backgroundColor]";
    let seen = browser.run(seen)?;
    browser.print_media(false)?;
    equal(
        "visible servers, captions and the background color",
        seen,
        json!([5, 1, "rgb(255, 255, 255)"]),
    )
}
