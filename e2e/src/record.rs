//! What of the program runs until a first visitor's click is answered.
//!
//! `cargo xtask build` calls this with a page whose program takes notes, and cuts it by them.

use std::path::Path;
use std::time::Duration;

use base64::Engine as _;
use serde_json::json;

use crate::browser::{Browser, Look, Step};
use crate::driver::{Driver, Kind};
use crate::server::Server;

/// How long somebody looks.
const WHILE: Duration = Duration::from_secs(3);

/// How much slower than this machine another one may be.
const SLOW: u32 = 8;

/// The smallest phone.
const SMALL: Look = Look {
    width: 320,
    height: 568,
    ..Look::PHONE
};

/// A phone on its side, with little motion.
const LYING: Look = Look {
    width: 640,
    height: 400,
    calm: true,
    ..Look::PHONE
};

/// Who looks, how many times slower their machine is, and what they do. A slow machine leaves out
/// frames, and does other things instead.
type Visit = (Look, u32, fn(&Browser<'_>, &Server) -> Step);
const VISITS: [Visit; 13] = [
    (Look::DESKTOP, 1, in_a_hurry),
    (Look::DESKTOP, 1, coming_back),
    (Look::DESKTOP, 1, over_a_line::<600>),
    (Look::DESKTOP, 1, over_a_line::<3000>),
    (Look::DESKTOP, SLOW, in_a_hurry),
    (Look::DESKTOP, SLOW, reading),
    (Look::DESKTOP, 1, embed),
    (Look::PHONE, 1, reading),
    (Look::PHONE, SLOW, reading),
    (Look::PHONE, SLOW, embed),
    (SMALL, 1, reading),
    (LYING, 1, reading),
    (LYING, 1, embed),
];

/// Plays first visits, and writes the notes: a byte for each path, whether it was taken.
pub(crate) fn write(dist: &Path, into: &Path) -> Step {
    let server = Server::start(dist)?;
    let driver = Driver::start(Kind::Chromium)?;
    let mut ran = Vec::new();
    for (look, slowness, visit) in VISITS {
        let browser = Browser::open(&driver, look)?;
        let slowness = json!({ "rate": slowness });
        browser.chromium("Emulation.setCPUThrottlingRate", &slowness)?;
        visit(&browser, &server)?;
        // Some things are done now and then only.
        std::thread::sleep(WHILE);
        let notes = notes(&browser)?;
        ran.resize(notes.len(), 0);
        for (ran, note) in ran.iter_mut().zip(notes) {
            *ran |= note;
        }
    }
    std::fs::write(into, ran).map_err(|error| error.to_string().into())
}

/// Somebody reads.
fn reading(browser: &Browser<'_>, server: &Server) -> Step {
    browser.go(&server.url("index.html"))?;
    browser.wait_ready()
}

/// Somebody goes on to the next sentence at once, and crashes a server.
fn in_a_hurry(browser: &Browser<'_>, server: &Server) -> Step {
    browser.go(&server.url("index.html"))?;
    browser.wait_ready()?;
    browser.press(&["Right"])?;
    browser.click(".cluster [data-key=server-3] .body")?;
    browser.click("[data-does=Crash]")
}

/// The same for somebody who has been here before: their chapter is known.
fn coming_back(browser: &Browser<'_>, server: &Server) -> Step {
    in_a_hurry(browser, server)?;
    browser.go("about:blank")?;
    in_a_hurry(browser, server)
}

/// The same where each file takes so many milliseconds: the program has to catch up with the film
/// that was watched meanwhile.
fn over_a_line<const DELAY_MS: u32>(browser: &Browser<'_>, server: &Server) -> Step {
    browser.delay_files(DELAY_MS, true)?;
    in_a_hurry(browser, server)
}

/// Somebody watches a lesson in another page.
fn embed(browser: &Browser<'_>, server: &Server) -> Step {
    browser.go(&server.url("embed.html?scenario=clean-election"))?;
    browser.wait_ready()?;
    browser.run("raftworks.play()").map(drop)
}

fn notes(browser: &Browser<'_>) -> Step<Vec<u8>> {
    let read = "return import(new URL('raftworks-web.js', location)).then(({ initSync }) => btoa(Array.from(new Uint8Array(initSync().notes.buffer), (note) => String.fromCharCode(note)).join('')))";
    let text = browser.run(read)?;
    let text = text.as_str().ok_or("the program took no notes")?;
    let bytes = base64::engine::general_purpose::STANDARD.decode(text);
    bytes.map_err(|error| error.to_string().into())
}
