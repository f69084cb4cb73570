//! A blocking wrapper around a `fantoccini` WebDriver session. It includes the browser-specific code
//! that emulates devices such as phones.

mod capabilities;
mod download_folder;
mod profile;

use std::time::Duration;

use fantoccini::error::CmdError;
use fantoccini::wd::{TimeoutConfiguration, WebDriverCompatibleCommand};
use fantoccini::{Client, ClientBuilder};
use hyper::Method;
use hyper_util::client::legacy::connect::HttpConnector;
use serde_json::{Value, json};
use tokio::runtime::Runtime;
use url::Url;

pub(crate) use self::download_folder::{Download, DownloadFolder};
pub(crate) use self::profile::{BrowserProfile, INSECURE_HOST};
use crate::device::DeviceProfile;
use crate::driver::{BrowserKind, WebDriver};
use crate::error::TestResult;
use crate::server::TestServer;

/// Approximate minimum width of a window with toolbars, in CSS pixels.
const MIN_WINDOW_WIDTH: u32 = 500;

/// Timeout for a script. The slowest passes a stage of the Build tab, which takes WebKit about two
/// minutes on a busy machine.
const SCRIPT_TIMEOUT: Duration = Duration::from_secs(240);

/// Timeout for the driver's response, which must exceed the script timeout.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(270);

/// Interval between checks of the window size. It is long enough for a resize to begin.
const RESIZE_POLL_INTERVAL: Duration = Duration::from_millis(100);

/// Number of resizes after which a viewport size counts as unattainable.
const MAX_RESIZE_ATTEMPTS: usize = 20;

/// A WebDriver session, which ends on drop.
pub(crate) struct WebDriverSession<'a> {
    driver: &'a WebDriver,
    runtime: Runtime,
    client: Client,
    device: DeviceProfile,
    pub(crate) downloads: DownloadFolder,
}

impl<'a> WebDriverSession<'a> {
    /// Starts a session whose window emulates the given device.
    pub(crate) fn open(
        driver: &'a WebDriver,
        device: DeviceProfile,
        profile: Option<&BrowserProfile>,
    ) -> TestResult<WebDriverSession<'a>> {
        let downloads = DownloadFolder::new()?;
        let capabilities =
            capabilities::for_device(driver.kind, device, downloads.path(), profile)?;
        let runtime = Runtime::new().map_err(|error| error.to_string())?;
        let mut builder = ClientBuilder::new(HttpConnector::new());
        let client = block_on(
            &runtime,
            builder.capabilities(capabilities).connect(&driver.url()),
        )?;
        let session = WebDriverSession {
            driver,
            runtime,
            client,
            device,
            downloads,
        };

        if driver.kind == BrowserKind::Firefox && device.width < MIN_WINDOW_WIDTH {
            session.switch_to_popup()?;
        }
        let timeouts = TimeoutConfiguration::new(Some(SCRIPT_TIMEOUT), None, None);
        session.call(|client| client.update_timeouts(timeouts))?;
        session.apply_device_profile()?;
        Ok(session)
    }

    /// Switches to a popup window, which has no toolbars and can therefore be as narrow as a phone.
    fn switch_to_popup(&self) -> TestResult {
        let script = "window.open('about:blank', '', 'popup,width=390,height=844')";
        self.call(|client| client.execute(script, Vec::new()))?;
        let popup = self.call(Client::windows)?.pop().ok_or("no popup window")?;
        self.call(|client| client.switch_to_window(popup))
    }

    /// Prepares for the next test: releases all keys and pointers, clears the storage and loads a
    /// blank page.
    pub(crate) fn reset(&self, server: &TestServer) -> TestResult {
        self.call(Client::release_actions)?;
        self.switch_to_frame(&Value::Null)?;

        // The last page may be reloading, or may be an error page, which has no storage.
        let blank = server.url("blank/host.html");
        self.call(|client| client.goto(&blank))?;
        let clear = "localStorage.clear(); sessionStorage.clear()";
        self.call(|client| client.execute(clear, Vec::new()))?;
        self.call(|client| client.goto("about:blank"))?;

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

    /// Runs a command of the client, and waits for its result.
    pub(crate) fn call<'s, T, F>(&'s self, command: impl FnOnce(&'s Client) -> F) -> TestResult<T>
    where
        F: Future<Output = Result<T, CmdError>>,
    {
        block_on(&self.runtime, command(&self.client))
    }

    /// Sends a command for which the client has no method.
    pub(crate) fn post(&self, path: &'static str, body: &Value) -> TestResult<Value> {
        let body = body.to_string();
        self.call(|client| client.issue_cmd(Post { path, body }))
    }

    /// Switches to a frame element that a script has returned, or to the top-level page for `null`.
    pub(crate) fn switch_to_frame(&self, frame: &Value) -> TestResult {
        self.post("frame", &json!({ "id": frame })).map(drop)
    }

    /// Applies the parts of the device profile that can change after startup.
    pub(crate) fn apply_device_profile(&self) -> TestResult {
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
        self.post("goog/cdp/execute", &body)
    }

    /// Gives the viewport the size of `device`. Chromium only.
    pub(crate) fn emulate_screen(&self, device: DeviceProfile) -> TestResult {
        let metrics = json!({
            "width": device.width,
            "height": device.height,
            "deviceScaleFactor": 1,
            "mobile": device.touch,
        });
        self.cdp("Emulation.setDeviceMetricsOverride", &metrics)
            .map(drop)
    }

    fn emulate(&self, device: DeviceProfile) -> TestResult {
        self.emulate_screen(device)?;

        let touch = json!({ "enabled": device.touch });
        self.cdp("Emulation.setTouchEmulationEnabled", &touch)?;

        let scheme = if device.dark { "dark" } else { "light" };
        let motion = if device.reduced_motion {
            "reduce"
        } else {
            "no-preference"
        };
        let forced_colors = if device.forced_colors {
            "active"
        } else {
            "none"
        };
        let media = json!({
            "features": [
                { "name": "prefers-color-scheme", "value": scheme },
                { "name": "prefers-reduced-motion", "value": motion },
                { "name": "forced-colors", "value": forced_colors },
            ],
        });
        self.cdp("Emulation.setEmulatedMedia", &media).map(drop)
    }

    /// Resizes the window until the viewport, which excludes the toolbars, has the given size.
    fn resize(&self, width: u32, height: u32) -> TestResult {
        let mut outer_width = width;
        let mut outer_height = height;
        for _ in 0..MAX_RESIZE_ATTEMPTS {
            self.call(|client| client.set_window_rect(0, 0, outer_width, outer_height))?;
            let (inner_width, inner_height) = self.settled_size()?;

            // A window that refuses to get narrower is as close as it can be.
            let is_at_min_width = outer_width < MIN_WINDOW_WIDTH && inner_width > outer_width;
            if inner_height == height && (inner_width == width || is_at_min_width) {
                return Ok(());
            }

            outer_width = (outer_width + width).saturating_sub(inner_width);
            outer_height = (outer_height + height).saturating_sub(inner_height);
        }

        let size = self.settled_size()?;
        Err(format!("cannot resize the viewport to {width}x{height}; its size is {size:?}").into())
    }

    /// Returns the viewport size once two consecutive readings agree. Resizing is asynchronous.
    fn settled_size(&self) -> TestResult<(u32, u32)> {
        let script = "return [innerWidth, innerHeight]";
        let mut before = None;
        loop {
            std::thread::sleep(RESIZE_POLL_INTERVAL);
            let size = self.call(|client| client.execute(script, Vec::new()))?;
            let size: (u32, u32) =
                serde_json::from_value(size).map_err(|error| error.to_string())?;
            if before == Some(size) {
                return Ok(size);
            }
            before = Some(size);
        }
    }
}

impl Drop for WebDriverSession<'_> {
    fn drop(&mut self) {
        let _ = self.call(|client| client.clone().close());
    }
}

/// Waits for the driver's response.
fn block_on<T, E: std::error::Error>(
    runtime: &Runtime,
    request: impl Future<Output = Result<T, E>>,
) -> TestResult<T> {
    match runtime.block_on(async { tokio::time::timeout(REQUEST_TIMEOUT, request).await }) {
        Ok(response) => response.map_err(|error| error.to_string().into()),
        Err(_) => Err("the WebDriver server does not respond".into()),
    }
}

/// A POST request to a path below the session's URL.
#[derive(Debug)]
struct Post {
    path: &'static str,
    body: String,
}

impl WebDriverCompatibleCommand for Post {
    fn endpoint(&self, base: &Url, session: Option<&str>) -> Result<Url, url::ParseError> {
        let session = session.unwrap_or_default();
        base.join(&format!("session/{session}/{}", self.path))
    }

    fn method_and_body(&self, _: &Url) -> (Method, Option<String>) {
        (Method::POST, Some(self.body.clone()))
    }
}
