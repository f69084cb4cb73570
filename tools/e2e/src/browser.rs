//! High-level browser automation for tests: navigation, scripts, pointer and keyboard input, and
//! assertions.

use std::fmt::Debug;
use std::time::{Duration, Instant};

use fantoccini::Client;
use fantoccini::actions::{
    Actions, InputSource, KeyAction, KeyActions, MOUSE_BUTTON_LEFT, MouseActions, PointerAction,
    TouchActions,
};
use fantoccini::key::Key;
use fantoccini::wd::{PrintConfiguration, PrintOrientation, PrintSize};
use serde_json::{Value, json};

pub(crate) use crate::device::DeviceProfile;
use crate::driver::{BrowserKind, WebDriver};
pub(crate) use crate::error::TestResult;
use crate::server::TestServer;
pub(crate) use crate::session::Download;
use crate::session::{BrowserProfile, WebDriverSession};

/// Timeout for [`Browser::wait`]. Tests poll for a condition instead of sleeping.
const WAIT_TIMEOUT: Duration = Duration::from_secs(40);

/// Script that polls `test()` for up to 500 ms. Exceptions are ignored until then, because the page
/// may still be loading.
const POLL_SCRIPT: &str = r"
    const start = performance.now();
    return (async () => {
        for (;;) {
            let found = null;
            try {
                found = await test();
            } catch (error) {
                if (performance.now() - start > 500) throw error;
            }
            if (found || performance.now() - start > 500) return found ?? null;
            await new Promise((soon) => setTimeout(soon, 8));
        }
    })();";

const FRAME_REQUESTS_SCRIPT: &str = include_str!("scripts/frame_requests.js");

/// Duration of each pointer movement within a drag.
const DRAG_STEP: Duration = Duration::from_millis(30);

/// A browser window, which closes on drop.
pub(crate) struct Browser<'a> {
    session: WebDriverSession<'a>,
}

impl<'a> Browser<'a> {
    /// Opens a window that emulates the given device.
    pub(crate) fn open(driver: &'a WebDriver, device: DeviceProfile) -> TestResult<Browser<'a>> {
        Browser::open_with(driver, device, None)
    }

    /// Like [`Browser::open`], with a profile that outlasts the window.
    pub(crate) fn open_with(
        driver: &'a WebDriver,
        device: DeviceProfile,
        profile: Option<&BrowserProfile>,
    ) -> TestResult<Browser<'a>> {
        let session = WebDriverSession::open(driver, device, profile)?;
        Ok(Browser { session })
    }

    /// Resets the window for another test.
    pub(crate) fn reset(&self, server: &TestServer) -> TestResult {
        self.session.reset(server)
    }

    /// Collects the findings of `inspect` with the viewport at the size of each of `screens`, and
    /// then restores it. This is much faster than reaching the page's state again. Chromium only.
    pub(crate) fn inspect_on(
        &self,
        screens: &[DeviceProfile],
        inspect: impl Fn() -> TestResult<Vec<String>>,
    ) -> TestResult<Vec<String>> {
        let mut all = Vec::new();
        for screen in screens {
            self.session.emulate_screen(*screen)?;
            for finding in inspect()? {
                all.push(format!("at {}x{}, {finding}", screen.width, screen.height));
            }
        }

        self.session.emulate_screen(self.session.device())?;
        self.wait_for_render()?;
        Ok(all)
    }

    pub(crate) fn kind(&self) -> BrowserKind {
        self.session.kind()
    }

    /// Navigates to a URL.
    pub(crate) fn navigate(&self, url: &str) -> TestResult {
        self.session.call(|client| client.goto(url))
    }

    /// Loads a URL as a new page, even if it differs from the current one only in its fragment.
    /// As in a new browser tab, Explore does not keep its run.
    pub(crate) fn load(&self, url: &str) -> TestResult {
        // The playground saves for the last time at `pagehide`. Firefox can lose what is cleared
        // during the real event, so it is sent early. A blank page has no storage.
        let end_session = r"
            if (origin === 'null') return;
            dispatchEvent(new Event('pagehide'));
            sessionStorage.clear();";
        self.run(end_session)?;
        self.navigate("about:blank")?;
        self.navigate(url)
    }

    /// Reloads the page, and waits until the playground is ready.
    pub(crate) fn reload(&self) -> TestResult {
        self.session.call(Client::refresh)?;
        self.wait_ready()
    }

    /// Opens `url` in a second browser tab, runs `steps` there, and closes it again.
    pub(crate) fn open_window(&self, url: &str, steps: impl FnOnce() -> TestResult) -> TestResult {
        let first = self.session.call(Client::window)?;
        let second = self.session.call(|client| client.new_window(true))?;
        self.session
            .call(|client| client.switch_to_window(second.handle))?;

        // A new tab has the size of the window, in which a narrow layout may hide controls.
        self.session.apply_device_profile()?;

        // The screenshot of a failure shows only the first tab.
        let outcome = self.navigate(url).and_then(|()| steps()).map_err(|error| {
            let page = self.run("return `${innerWidth}x${innerHeight} ${document.body.innerText}`");
            error.context(format!("in a second tab with {}", page.unwrap_or_default()))
        });
        self.session.call(Client::close_window)?;
        self.session.call(|client| client.switch_to_window(first))?;
        outcome
    }

    /// Runs a script and returns its result, awaiting it if it is a promise.
    pub(crate) fn run(&self, script: &str) -> TestResult<Value> {
        self.run_with(script, &json!([]))
    }

    /// Like [`Browser::run`], and passes a JSON array to the script as `arguments`.
    pub(crate) fn run_with(&self, script: &str, arguments: &Value) -> TestResult<Value> {
        let arguments = arguments
            .as_array()
            .ok_or("expected an array of arguments")?;
        self.session
            .call(|client| client.execute(script, arguments.clone()))
    }

    /// Returns the cluster state from the playground's JavaScript API.
    pub(crate) fn state(&self) -> TestResult<Value> {
        self.run("return raftworks.state()")
    }

    /// Returns the digest of the run, up to the playhead.
    pub(crate) fn digest(&self) -> TestResult<Value> {
        self.run("return raftworks.digest()")
    }

    /// Waits until a script returns something other than `null`, `undefined` or `false`, and
    /// returns that value.
    ///
    /// Polling happens inside the page, because a WebDriver request per poll would use too much
    /// CPU.
    pub(crate) fn wait(&self, description: &str, script: &str) -> TestResult<Value> {
        self.wait_up_to(WAIT_TIMEOUT, description, script)
    }

    /// Like [`wait`](Browser::wait), for a computation that may take longer than its timeout.
    pub(crate) fn wait_up_to(
        &self,
        timeout: Duration,
        description: &str,
        script: &str,
    ) -> TestResult<Value> {
        let start = Instant::now();
        let poll_script = format!("const test = () => {{ {script} }}; {POLL_SCRIPT}");
        loop {
            match self.run(&poll_script) {
                Ok(value) if !matches!(value, Value::Null | Value::Bool(false)) => {
                    return Ok(value);
                }
                // Errors are retried too, because the page may still be loading.
                _ if start.elapsed() < timeout => {}
                Ok(_) => return Err(format!("timed out waiting for {description}").into()),
                Err(error) => return Err(error.context(format!("waiting for {description}"))),
            }
        }
    }

    pub(crate) fn wait_for(&self, selector: &str) -> TestResult {
        let script = format!("return !!document.querySelector({})", json!(selector));
        self.wait(selector, &script).map(drop)
    }

    /// Waits until the playground has rendered a cluster or an error.
    pub(crate) fn wait_ready(&self) -> TestResult {
        // A module that is still loading would change the controls under the test's pointer.
        let is_ready = r"
            const has = (selector) => !!document.querySelector(selector);
            return (
                has('.refused') ||
                (typeof raftworks === 'object' &&
                    !has('[data-part=loading]') &&
                    has(`
                        .cluster [data-key^=server], .balance, .rules,
                        [data-part=gallery], .site-picture, [data-brief]`))
            );";
        self.wait("the playground to load", is_ready).map(drop)
    }

    /// Waits a few animation frames for pending changes to render. Returns immediately if the app
    /// has panicked.
    pub(crate) fn wait_for_render(&self) -> TestResult {
        let script = r"
            return (
                window.raftworksGuard?.isDown() ||
                new Promise((done) => {
                    let framesLeft = 4;
                    const next = () =>
                        framesLeft-- > 0 ? requestAnimationFrame(next) : done(true);
                    next();
                })
            );";
        self.run(script).map(drop)
    }

    /// Returns how many animation frames the page requests while the browser draws 20.
    pub(crate) fn frame_requests(&self) -> TestResult<Value> {
        self.run(FRAME_REQUESTS_SCRIPT)
    }

    /// Waits until the page has stopped requesting animation frames.
    pub(crate) fn wait_until_idle(&self) -> TestResult {
        let requests = format!("(() => {{ {FRAME_REQUESTS_SCRIPT} }})()");
        let is_idle = format!("return {requests}.then((requests) => requests === 0)");
        self.wait("rendering to stop", &is_idle).map(drop)
    }

    /// Clicks an element, or taps it on a touchscreen.
    pub(crate) fn click(&self, selector: &str) -> TestResult {
        let position = self.center_of(selector)?;
        self.drag(&[position])
            .map_err(|error| error.context(format!("clicking {selector}")))
    }

    /// Waits until an element stops moving, and returns the center of its visible part.
    pub(crate) fn center_of(&self, selector: &str) -> TestResult<(f64, f64)> {
        let script =
            include_str!("scripts/place.js").replace("SELECTOR", &json!(selector).to_string());
        Ok(number_pair(&self.wait(selector, &script)?))
    }

    /// Moves the mouse to a position in the viewport.
    pub(crate) fn hover_at(&self, x: f64, y: f64) -> TestResult {
        self.perform(MouseActions::new("mouse".into()).then(pointer_move((x, y), Duration::ZERO)))
    }

    /// Presses at the first point, moves through the rest and releases. A single point is a click
    /// or tap.
    pub(crate) fn drag(&self, points: &[(f64, f64)]) -> TestResult {
        let (first, rest) = points.split_first().ok_or("a drag needs a point")?;
        let button = MOUSE_BUTTON_LEFT;
        let mut steps = vec![
            pointer_move(*first, Duration::ZERO),
            PointerAction::Down { button },
        ];
        steps.extend(rest.iter().map(|point| pointer_move(*point, DRAG_STEP)));
        steps.push(PointerAction::Up { button });

        let steps = steps.into_iter();
        if self.session.device().touch {
            self.perform(steps.fold(TouchActions::new("touch".into()), InputSource::then))
        } else {
            self.perform(steps.fold(MouseActions::new("mouse".into()), InputSource::then))
        }
    }

    fn perform(&self, actions: impl Into<Actions>) -> TestResult {
        self.session.call(|client| client.perform_actions(actions))
    }

    /// Presses keys in sequence. Each is a name that [`key_code`] knows, a character, or a chord
    /// such as `Ctrl+z`.
    pub(crate) fn press(&self, keys: &[&str]) -> TestResult {
        let mut actions = KeyActions::new("keys".into());
        for name in keys {
            // On its own, `+` is the key and does not join a chord.
            let codes: Vec<char> = if *name == "+" {
                vec!['+']
            } else {
                name.split('+').map(key_code).collect()
            };

            for &value in &codes {
                actions = actions.then(KeyAction::Down { value });
            }
            for &value in codes.iter().rev() {
                actions = actions.then(KeyAction::Up { value });
            }
        }
        self.perform(actions)
    }

    /// Types into the focused element.
    pub(crate) fn type_text(&self, text: &str) -> TestResult {
        let characters: Vec<String> = text.chars().map(String::from).collect();
        let keys: Vec<&str> = characters.iter().map(String::as_str).collect();
        self.press(&keys)
    }

    /// Returns the `innerText` of an element.
    pub(crate) fn text(&self, selector: &str) -> TestResult<String> {
        let script = format!(
            "return document.querySelector({})?.innerText ?? null",
            json!(selector)
        );
        let text = self.run(&script)?;
        text.as_str()
            .map(str::to_owned)
            .ok_or_else(|| format!("no element matches {selector}").into())
    }

    /// Switches to an iframe, or to the top-level page for `None`.
    pub(crate) fn switch_to_frame(&self, selector: Option<&str>) -> TestResult {
        let Some(selector) = selector else {
            return self.session.switch_to_frame(&Value::Null);
        };
        let script = format!("return document.querySelector({})", json!(selector));
        self.session.switch_to_frame(&self.wait(selector, &script)?)
    }

    /// Switches to the frame in the shadow root of a `<raft-playground>`.
    pub(crate) fn switch_to_player_frame(&self, selector: &str) -> TestResult {
        let player = format!("document.querySelector({})", json!(selector));
        let script = format!("return {player}.shadowRoot.querySelector('iframe')");
        let frame = self.wait("the player's frame", &script)?;
        self.session.switch_to_frame(&frame)
    }

    /// Clicks an element, and returns the file that the browser then saves. Not in WebKit, whose
    /// driver cannot choose the folder.
    pub(crate) fn download(&self, selector: &str) -> TestResult<Download> {
        self.download_after(|| self.click(selector))
            .map_err(|error| error.context(format!("downloading with {selector}")))
    }

    /// Like [`download`](Browser::download), for a download that `steps` start.
    pub(crate) fn download_after(
        &self,
        steps: impl FnOnce() -> TestResult,
    ) -> TestResult<Download> {
        // Chromium's headless shell ignores the preference that names the folder.
        if self.kind() == BrowserKind::Chromium {
            let folder = self.session.downloads.path();
            let behavior = json!({ "behavior": "allow", "downloadPath": folder });
            self.cdp("Browser.setDownloadBehavior", &behavior)?;
        }

        self.session.downloads.clear()?;
        steps()?;
        self.session.downloads.wait_for_file(WAIT_TIMEOUT)
    }

    /// Returns a PNG screenshot of the viewport.
    pub(crate) fn screenshot(&self) -> TestResult<Vec<u8>> {
        self.session.call(fantoccini::Client::screenshot)
    }

    /// Sends a Chrome `DevTools` Protocol command.
    pub(crate) fn cdp(&self, command: &str, parameters: &Value) -> TestResult<Value> {
        self.session.cdp(command, parameters)
    }

    /// Adds latency to every subsequent request. Chromium only.
    pub(crate) fn set_network_latency(&self, latency_ms: u32) -> TestResult {
        self.cdp("Network.enable", &json!({}))?;
        // A throughput of -1 is unlimited.
        let conditions = json!({
            "offline": false,
            "latency": latency_ms,
            "downloadThroughput": -1,
            "uploadThroughput": -1,
        });
        self.cdp("Network.emulateNetworkConditions", &conditions)
            .map(drop)
    }

    /// Prints the page to a PDF, on US Letter paper in landscape.
    pub(crate) fn print_to_pdf(&self) -> TestResult<Vec<u8>> {
        let page = PrintConfiguration::builder()
            .size(PrintSize::US_LETTER)
            .orientation(PrintOrientation::Landscape)
            .build()
            .map_err(|error| error.to_string())?;
        self.session.call(|client| client.print(page))
    }

    /// Turns emulation of print media on or off. Chromium only.
    pub(crate) fn print_media(&self, print: bool) -> TestResult {
        let media = json!({ "media": if print { "print" } else { "" } });
        self.cdp("Emulation.setEmulatedMedia", &media).map(drop)
    }

    /// Returns the console errors and warnings since the last call, including Content Security
    /// Policy violations.
    ///
    /// Only Chromium's driver exposes the console. For other browsers, the test server injects a
    /// script that records errors.
    pub(crate) fn take_console_errors(&self) -> TestResult<Vec<String>> {
        if self.kind() != BrowserKind::Chromium {
            let recorded = self.run("return (window.witness ?? []).splice(0)")?;
            let errors = recorded.as_array().into_iter().flatten();
            return Ok(errors.map(ToString::to_string).collect());
        }

        let log = self.session.post("se/log", &json!({ "type": "browser" }))?;
        let errors = log
            .as_array()
            .into_iter()
            .flatten()
            .filter(|entry| matches!(entry["level"].as_str(), Some("SEVERE" | "WARNING")))
            .map(|entry| entry["message"].to_string())
            .collect();
        Ok(errors)
    }
}

/// Returns the first two numbers of an array that a script has returned. A missing one is 0.
pub(crate) fn number_pair(array: &Value) -> (f64, f64) {
    let number = |index: usize| array[index].as_f64().unwrap_or_default();
    (number(0), number(1))
}

fn pointer_move((x, y): (f64, f64), duration: Duration) -> PointerAction {
    PointerAction::MoveTo {
        duration: Some(duration),
        x: x.round(),
        y: y.round(),
    }
}

/// Returns the WebDriver code for a key name or character.
fn key_code(name: &str) -> char {
    match name {
        "Enter" => Key::Enter.into(),
        "Tab" => Key::Tab.into(),
        "Ctrl" => Key::Control.into(),
        "Shift" => Key::Shift.into(),
        "Escape" => Key::Escape.into(),
        "Left" => Key::Left.into(),
        "Right" => Key::Right.into(),
        "Up" => Key::Up.into(),
        "Down" => Key::Down.into(),
        "Home" => Key::Home.into(),
        "End" => Key::End.into(),
        "F1" => Key::F1.into(),
        "Space" => ' ',
        character => character.chars().next().unwrap_or(' '),
    }
}

/// Fails with both values if they differ.
#[expect(
    clippy::needless_pass_by_value,
    reason = "calls read better without borrows"
)]
pub(crate) fn check_eq<T: PartialEq + Debug>(
    description: &str,
    actual: T,
    expected: T,
) -> TestResult {
    if actual == expected {
        return Ok(());
    }
    Err(format!("{description}: expected {expected:?}, found {actual:?}").into())
}

/// Fails if the condition is false.
pub(crate) fn check(description: &str, condition: bool) -> TestResult {
    if condition {
        Ok(())
    } else {
        Err(format!("check failed: {description}").into())
    }
}
