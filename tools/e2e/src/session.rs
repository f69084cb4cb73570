//! WebDriver sessions (JSON over HTTP), including the browser-specific code for device emulation.

use std::time::Duration;

use serde_json::{Value, json};
use ureq::RequestBuilder;

use crate::browser::Look;
use crate::driver::{Driver, Kind};
use crate::failure::{Failure, Step};

/// Approximate minimum width of a window with toolbars, in CSS pixels.
const NARROWEST: u32 = 500;

/// HTTP timeout, which must exceed the script timeout.
const PATIENCE: Duration = Duration::from_secs(150);

/// Interval between checks of the window size. It is long enough for a resize to begin.
const MOMENT: Duration = Duration::from_millis(100);

/// A WebDriver session, which ends on drop.
pub(crate) struct Session<'a> {
    driver: &'a Driver,
    id: String,
    look: Look,
}

/// Sets the timeout, and treats HTTP error statuses as responses so that their bodies can be read.
fn patient<B>(request: RequestBuilder<B>) -> RequestBuilder<B> {
    let config = request.config().http_status_as_error(false);
    config.timeout_global(Some(PATIENCE)).build()
}

fn call(method: &str, url: &str, body: &Value) -> Step<Value> {
    let answer = match method {
        "GET" => patient(ureq::get(url)).call(),
        "DELETE" => patient(ureq::delete(url)).call(),
        _ => patient(ureq::post(url)).send_json(body),
    };
    let mut answer = answer.map_err(|error| Failure::Driver(format!("{method} {url}: {error}")))?;
    // Screenshots and PDFs are large.
    let body = answer.body_mut().with_config().limit(64 << 20);
    let answer: Value = body
        .read_json()
        .map_err(|error| Failure::Driver(error.to_string()))?;
    let value = answer["value"].clone();
    match value["error"].as_str() {
        Some(name) => {
            let says = value["message"].as_str().unwrap_or_default();
            Err(Failure::answered(name, says))
        }
        None => Ok(value),
    }
}

impl<'a> Session<'a> {
    /// Starts a session whose window emulates the given device.
    pub(crate) fn open(driver: &'a Driver, look: Look) -> Step<Session<'a>> {
        let (name, options) = match driver.kind {
            Kind::Chromium => ("goog:chromeOptions", chromium(look)),
            Kind::Firefox => ("moz:firefoxOptions", firefox(look)),
            Kind::Webkit => ("webkitgtk:browserOptions", webkit()?),
        };
        let mut wanted = json!({ name: options, "unhandledPromptBehavior": "accept" });
        if driver.kind == Kind::Chromium {
            wanted["goog:loggingPrefs"] = json!({ "browser": "ALL" });
        }
        let wanted = json!({ "capabilities": { "alwaysMatch": wanted } });
        let value = call("POST", &driver.url("/session"), &wanted)?;
        let id = value["sessionId"]
            .as_str()
            .ok_or("missing session ID")?
            .to_owned();
        let session = Session { driver, id, look };
        if driver.kind == Kind::Firefox && look.width < NARROWEST {
            session.go_to_popup()?;
        }
        // Scripts that audit a whole page are slow on a busy machine.
        session.post("/timeouts", &json!({ "script": 120_000 }))?;
        session.take_look()?;
        Ok(session)
    }

    /// Switches to a popup window, which has no toolbars and can therefore be as narrow as a phone.
    fn go_to_popup(&self) -> Step {
        let script = "window.open('about:blank', '', 'popup,width=390,height=844')";
        self.post("/execute/sync", &json!({ "script": script, "args": [] }))?;
        let handles = self.get("/window/handles")?;
        let last = handles.as_array().and_then(|handles| handles.last());
        self.post("/window", &json!({ "handle": last })).map(drop)
    }

    /// Prepares for the next test: releases all keys and pointers, clears local storage and loads a
    /// blank page.
    pub(crate) fn clear(&self) -> Step {
        call("DELETE", &self.url("/actions"), &Value::Null)?;
        self.post("/frame", &json!({ "id": Value::Null }))?;
        let forget = json!({ "script": "localStorage.clear()", "args": [] });
        self.post("/execute/sync", &forget)?;
        self.post("/url", &json!({ "url": "about:blank" }))?;
        match self.kind() {
            // A download bar persists across pages and shrinks the viewport, so resize again.
            Kind::Webkit => self.take_look(),
            Kind::Chromium | Kind::Firefox => Ok(()),
        }
    }

    pub(crate) fn look(&self) -> Look {
        self.look
    }

    pub(crate) fn kind(&self) -> Kind {
        self.driver.kind
    }

    fn url(&self, path: &str) -> String {
        self.driver.url(&format!("/session/{}{path}", self.id))
    }

    /// Sends a POST command to the session.
    pub(crate) fn post(&self, path: &str, body: &Value) -> Step<Value> {
        call("POST", &self.url(path), body)
    }

    /// Sends a GET command to the session.
    pub(crate) fn get(&self, path: &str) -> Step<Value> {
        call("GET", &self.url(path), &Value::Null)
    }

    /// Applies the parts of the device profile that can change after startup.
    fn take_look(&self) -> Step {
        match self.kind() {
            Kind::Chromium => self.emulate(self.look),
            Kind::Firefox | Kind::Webkit => self.resize(self.look.width, self.look.height),
        }
    }

    /// Sends a Chrome `DevTools` Protocol command.
    pub(crate) fn chromium(&self, command: &str, parameters: &Value) -> Step<Value> {
        let body = json!({ "cmd": command, "params": parameters });
        self.post("/goog/cdp/execute", &body)
    }

    fn emulate(&self, look: Look) -> Step {
        self.chromium(
            "Emulation.setDeviceMetricsOverride",
            &json!({
                "width": look.width, "height": look.height, "deviceScaleFactor": 1,
                "mobile": look.touch,
            }),
        )?;
        self.chromium(
            "Emulation.setTouchEmulationEnabled",
            &json!({ "enabled": look.touch }),
        )?;
        let scheme = if look.dark { "dark" } else { "light" };
        let motion = if look.calm { "reduce" } else { "no-preference" };
        self.chromium(
            "Emulation.setEmulatedMedia",
            &json!({ "features": [
            { "name": "prefers-color-scheme", "value": scheme },
            { "name": "prefers-reduced-motion", "value": motion },
        ] }),
        )?;
        Ok(())
    }

    /// Resizes the window until the viewport, which excludes the toolbars, has the given size.
    fn resize(&self, width: u32, height: u32) -> Step {
        let (mut wide, mut high) = (i64::from(width), i64::from(height));
        let mut inner = (0, 0);
        for _ in 0..20 {
            let rect = json!({ "x": 0, "y": 0, "width": wide, "height": high });
            self.post("/window/rect", &rect)?;
            inner = self.settled_size()?;
            let as_narrow_as_can_be = wide < NARROWEST.into() && inner.0 > wide;
            if inner == (i64::from(width), i64::from(height))
                || as_narrow_as_can_be && inner.1 == i64::from(height)
            {
                return Ok(());
            }
            wide += i64::from(width) - inner.0;
            high += i64::from(height) - inner.1;
        }
        let found =
            format!("cannot resize the viewport to {width}x{height}; its size is {inner:?}");
        Err(Failure::Driver(found))
    }

    /// Returns the viewport size once two consecutive readings agree. Resizing is asynchronous.
    fn settled_size(&self) -> Step<(i64, i64)> {
        let script = json!({ "script": "return [innerWidth, innerHeight]", "args": [] });
        let mut before = None;
        loop {
            std::thread::sleep(MOMENT);
            let size = self.post("/execute/sync", &script)?;
            let number = |n: usize| size[n].as_i64().unwrap_or_default();
            let now = (number(0), number(1));
            if before.replace(now) == Some(now) {
                return Ok(now);
            }
        }
    }
}

impl Drop for Session<'_> {
    fn drop(&mut self) {
        let _ = call("DELETE", &self.url(""), &Value::Null);
    }
}

fn chromium(look: Look) -> Value {
    let mut arguments = vec![
        "--headless=new",
        "--no-sandbox",
        "--disable-gpu",
        "--disable-dev-shm-usage",
        "--disable-background-networking",
        "--no-first-run",
        "--disable-component-update",
        "--disable-sync",
        "--disable-quic",
        // Chromium otherwise ignores navigations beyond 200 in ten seconds, and tests are that fast.
        "--disable-ipc-flooding-protection",
        "--force-device-scale-factor=1",
        "--hide-scrollbars",
    ];
    if look.calm {
        arguments.push("--force-prefers-reduced-motion");
    }
    let mut options = json!({ "args": arguments });
    if let Ok(binary) = std::env::var("CHROMIUM") {
        options["binary"] = json!(binary);
    }
    options
}

fn firefox(look: Look) -> Value {
    // Pointer capability flags: 1 is coarse without hover, 6 is fine with hover.
    let pointer = if look.touch { 1 } else { 6 };
    let mut options = json!({
        "args": ["-headless"],
        "prefs": {
            "layout.css.prefers-color-scheme.content-override": i32::from(!look.dark),
            "ui.prefersReducedMotion": i32::from(look.calm),
            "ui.primaryPointerCapabilities": pointer,
            "ui.allPointerCapabilities": pointer,
            "dom.w3c_touch_events.enabled": i32::from(look.touch),
            // Phones use overlay scrollbars.
            "ui.useOverlayScrollbars": i32::from(look.touch || look.width < NARROWEST),
            "browser.shell.checkDefaultBrowser": false,
        },
    });
    if let Ok(binary) = std::env::var("FIREFOX") {
        options["binary"] = json!(binary);
    }
    options
}

fn webkit() -> Step<Value> {
    let binary = match std::env::var("MINIBROWSER") {
        Ok(binary) => binary,
        Err(_) => mini_browser().ok_or("cannot find MiniBrowser; set MINIBROWSER to its path")?,
    };
    Ok(json!({ "binary": binary, "args": ["--automation"] }))
}

/// Finds WebKit's `MiniBrowser` in Debian's per-architecture library directories.
fn mini_browser() -> Option<String> {
    let folders = std::fs::read_dir("/usr/lib").ok()?;
    let files = folders.filter_map(|folder| {
        let folder = folder.ok()?.path();
        Some(folder.join("webkit2gtk-4.1").join("MiniBrowser"))
    });
    let file = files.into_iter().find(|file| file.is_file())?;
    Some(file.to_string_lossy().into_owned())
}
