//! Controls a browser for the end-to-end tests through the WebDriver protocol (JSON over HTTP). It
//! includes the browser-specific code that emulates devices such as phones.

use std::time::Duration;

use serde_json::{Value, json};
use ureq::RequestBuilder;

use crate::browser::DeviceProfile;
use crate::driver::{BrowserKind, WebDriver};
use crate::error::{TestError, TestResult};

/// Approximate minimum width of a window with toolbars, in CSS pixels.
const MIN_WINDOW_WIDTH: u32 = 500;

/// HTTP timeout, which must exceed the script timeout.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(270);

/// Interval between checks of the window size. It is long enough for a resize to begin.
const RESIZE_POLL_INTERVAL: Duration = Duration::from_millis(100);

/// A WebDriver session, which ends on drop.
pub(crate) struct WebDriverSession<'a> {
    driver: &'a WebDriver,
    id: String,
    device: DeviceProfile,
}

/// Sets the timeout, and treats HTTP error statuses as responses so that their bodies can be read.
fn configure<B>(request: RequestBuilder<B>) -> RequestBuilder<B> {
    let config = request.config().http_status_as_error(false);
    config.timeout_global(Some(REQUEST_TIMEOUT)).build()
}

fn call(method: &str, url: &str, body: &Value) -> TestResult<Value> {
    let response = match method {
        "GET" => configure(ureq::get(url)).call(),
        "DELETE" => configure(ureq::delete(url)).call(),
        _ => configure(ureq::post(url)).send_json(body),
    };
    let mut response =
        response.map_err(|error| TestError::Driver(format!("{method} {url}: {error}")))?;
    // Screenshots and PDFs are large.
    let body = response.body_mut().with_config().limit(64 << 20);
    let response: Value = body
        .read_json()
        .map_err(|error| TestError::Driver(error.to_string()))?;
    let value = response["value"].clone();
    match value["error"].as_str() {
        Some(name) => {
            let message = value["message"].as_str().unwrap_or_default();
            Err(TestError::from_webdriver(name, message))
        }
        None => Ok(value),
    }
}

impl<'a> WebDriverSession<'a> {
    /// Starts a session whose window emulates the given device.
    pub(crate) fn open(
        driver: &'a WebDriver,
        device: DeviceProfile,
    ) -> TestResult<WebDriverSession<'a>> {
        let (name, options) = match driver.kind {
            BrowserKind::Chromium => ("goog:chromeOptions", chromium_options(device)),
            BrowserKind::Firefox => ("moz:firefoxOptions", firefox_options(device)),
            BrowserKind::Webkit => ("webkitgtk:browserOptions", webkit_options()?),
        };
        let mut capabilities = json!({ name: options, "unhandledPromptBehavior": "accept" });
        if driver.kind == BrowserKind::Chromium {
            capabilities["goog:loggingPrefs"] = json!({ "browser": "ALL" });
        }
        let capabilities = json!({ "capabilities": { "alwaysMatch": capabilities } });
        let value = call("POST", &driver.url("/session"), &capabilities)?;
        let id = value["sessionId"]
            .as_str()
            .ok_or("missing session ID")?
            .to_owned();
        let session = WebDriverSession { driver, id, device };
        if driver.kind == BrowserKind::Firefox && device.width < MIN_WINDOW_WIDTH {
            session.switch_to_popup()?;
        }
        // The slowest script passes a stage of the Build tab, which takes WebKit about two minutes
        // on a busy machine.
        session.post("/timeouts", &json!({ "script": 240_000 }))?;
        session.apply_device_profile()?;
        Ok(session)
    }

    /// Switches to a popup window, which has no toolbars and can therefore be as narrow as a phone.
    fn switch_to_popup(&self) -> TestResult {
        let script = "window.open('about:blank', '', 'popup,width=390,height=844')";
        self.post("/execute/sync", &json!({ "script": script, "args": [] }))?;
        let handles = self.get("/window/handles")?;
        let last = handles.as_array().and_then(|handles| handles.last());
        self.post("/window", &json!({ "handle": last })).map(drop)
    }

    /// Prepares for the next test: releases all keys and pointers, clears local storage and loads a
    /// blank page.
    pub(crate) fn reset(&self) -> TestResult {
        call("DELETE", &self.url("/actions"), &Value::Null)?;
        self.post("/frame", &json!({ "id": Value::Null }))?;
        let forget = json!({ "script": "localStorage.clear()", "args": [] });
        self.post("/execute/sync", &forget)?;
        self.post("/url", &json!({ "url": "about:blank" }))?;
        match self.kind() {
            // A download bar persists across pages and shrinks the viewport, so resize again.
            BrowserKind::Webkit => self.apply_device_profile(),
            BrowserKind::Chromium | BrowserKind::Firefox => Ok(()),
        }
    }

    pub(crate) fn device(&self) -> DeviceProfile {
        self.device
    }

    pub(crate) fn kind(&self) -> BrowserKind {
        self.driver.kind
    }

    fn url(&self, path: &str) -> String {
        self.driver.url(&format!("/session/{}{path}", self.id))
    }

    /// Sends a POST command to the session.
    pub(crate) fn post(&self, path: &str, body: &Value) -> TestResult<Value> {
        call("POST", &self.url(path), body)
    }

    /// Sends a GET command to the session.
    pub(crate) fn get(&self, path: &str) -> TestResult<Value> {
        call("GET", &self.url(path), &Value::Null)
    }

    /// Applies the parts of the device profile that can change after startup.
    fn apply_device_profile(&self) -> TestResult {
        match self.kind() {
            BrowserKind::Chromium => self.emulate(self.device),
            BrowserKind::Firefox | BrowserKind::Webkit => {
                self.resize(self.device.width, self.device.height)
            }
        }
    }

    /// Sends a Chrome `DevTools` Protocol command.
    pub(crate) fn cdp(&self, command: &str, parameters: &Value) -> TestResult<Value> {
        let body = json!({ "cmd": command, "params": parameters });
        self.post("/goog/cdp/execute", &body)
    }

    fn emulate(&self, device: DeviceProfile) -> TestResult {
        self.cdp(
            "Emulation.setDeviceMetricsOverride",
            &json!({
                "width": device.width, "height": device.height, "deviceScaleFactor": 1,
                "mobile": device.touch,
            }),
        )?;
        self.cdp(
            "Emulation.setTouchEmulationEnabled",
            &json!({ "enabled": device.touch }),
        )?;
        let scheme = if device.dark { "dark" } else { "light" };
        let motion = if device.reduced_motion {
            "reduce"
        } else {
            "no-preference"
        };
        self.cdp(
            "Emulation.setEmulatedMedia",
            &json!({ "features": [
            { "name": "prefers-color-scheme", "value": scheme },
            { "name": "prefers-reduced-motion", "value": motion },
        ] }),
        )?;
        Ok(())
    }

    /// Resizes the window until the viewport, which excludes the toolbars, has the given size.
    fn resize(&self, width: u32, height: u32) -> TestResult {
        let (mut outer_width, mut outer_height) = (i64::from(width), i64::from(height));
        let mut inner = (0, 0);
        for _ in 0..20 {
            let rect = json!({ "x": 0, "y": 0, "width": outer_width, "height": outer_height });
            self.post("/window/rect", &rect)?;
            inner = self.settled_size()?;
            let is_at_min_width = outer_width < MIN_WINDOW_WIDTH.into() && inner.0 > outer_width;
            if inner == (i64::from(width), i64::from(height))
                || is_at_min_width && inner.1 == i64::from(height)
            {
                return Ok(());
            }
            outer_width += i64::from(width) - inner.0;
            outer_height += i64::from(height) - inner.1;
        }
        let found =
            format!("cannot resize the viewport to {width}x{height}; its size is {inner:?}");
        Err(TestError::Driver(found))
    }

    /// Returns the viewport size once two consecutive readings agree. Resizing is asynchronous.
    fn settled_size(&self) -> TestResult<(i64, i64)> {
        let script = json!({ "script": "return [innerWidth, innerHeight]", "args": [] });
        let mut before = None;
        loop {
            std::thread::sleep(RESIZE_POLL_INTERVAL);
            let size = self.post("/execute/sync", &script)?;
            let number = |n: usize| size[n].as_i64().unwrap_or_default();
            let now = (number(0), number(1));
            if before.replace(now) == Some(now) {
                return Ok(now);
            }
        }
    }
}

impl Drop for WebDriverSession<'_> {
    fn drop(&mut self) {
        let _ = call("DELETE", &self.url(""), &Value::Null);
    }
}

fn chromium_options(device: DeviceProfile) -> Value {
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
    if device.reduced_motion {
        arguments.push("--force-prefers-reduced-motion");
    }
    let mut options = json!({ "args": arguments });
    if let Ok(binary) = std::env::var("CHROMIUM") {
        options["binary"] = json!(binary);
    }
    options
}

fn firefox_options(device: DeviceProfile) -> Value {
    // Pointer capability flags: 1 is coarse without hover, 6 is fine with hover.
    let pointer = if device.touch { 1 } else { 6 };
    let mut options = json!({
        "args": ["-headless"],
        "prefs": {
            "layout.css.prefers-color-scheme.content-override": i32::from(!device.dark),
            "ui.prefersReducedMotion": i32::from(device.reduced_motion),
            "ui.primaryPointerCapabilities": pointer,
            "ui.allPointerCapabilities": pointer,
            "dom.w3c_touch_events.enabled": i32::from(device.touch),
            // Phones use overlay scrollbars.
            "ui.useOverlayScrollbars": i32::from(device.touch || device.width < MIN_WINDOW_WIDTH),
            "browser.shell.checkDefaultBrowser": false,
        },
    });
    if let Ok(binary) = std::env::var("FIREFOX") {
        options["binary"] = json!(binary);
    }
    options
}

fn webkit_options() -> TestResult<Value> {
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
