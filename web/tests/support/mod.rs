//! Runs the real playground or embed under a hand-driven clock, and operates it as a user would.
//!
//! ```ignore
//! let page = Page::open("#tab=explore").await;
//! page.click("Add server").await;
//! page.advance_until(|| page.count(".cluster .server") == 6).await;
//! ```
//!
//! Each [`Page`] is an iframe with a new instance of this WebAssembly module. It has its own size,
//! URL and storage, so media queries apply, and a failed test cannot affect the next one. No time
//! passes in it, except during [`Page::advance`] and its relatives.
//!
//! During playback the views take turns to update, so their text can lag by a few frames. Pause, or
//! use [`Page::wait_for_text`].

use serde_json::{Value, json};
use wasm_bindgen::prelude::*;

/// Screen time between two animation frames.
pub(crate) const FRAME_MS: u32 = 50;
/// The most screen time that passes while waiting for a condition.
const MAX_WAIT_MS: u32 = 60_000;
/// Real time for the browser's own work, such as encoding a PNG, which no hand-driven clock speeds up.
const MAX_BROWSER_WORK_MS: u32 = 20_000;
/// The most screen time between a change and its announcement.
const ANNOUNCER_DELAY_MS: u32 = 800;

const CLUSTER_CSS: &str = include_str!("../../../crates/view/src/cluster/cluster.css");
const STYLE_CSS: &str = include!("../../../static/style/parts.in");
const EMBED_CSS: &str = concat!(
    include_str!("../../../static/embed.css"),
    include_str!("../../../crates/view/src/app/figure/figure.css")
);
const PANELS_CSS: &str = include!("../../../static/panels/parts.in");
const PLAYGROUND_CSS: &str = include!("../../../static/playground/parts.in");
const LABS_CSS: &str = include_str!("../../../static/labs.css");
const PICTURES_CSS: &str = include_str!("../../../static/pictures.css");
/// The style sheets of the playground, except that of Build.
pub(crate) const PAGE_STYLES: [&str; 6] = [
    CLUSTER_CSS,
    STYLE_CSS,
    PANELS_CSS,
    PLAYGROUND_CSS,
    LABS_CSS,
    PICTURES_CSS,
];
pub(crate) const BUILD_CSS: &str = include!("../../../static/build/parts.in");
const VISIBILITY_JS: &str = include_str!("../../../tools/e2e/src/scripts/visibility.js");
const THEME_JS: &str = include_str!("../../../static/theme.js");
const TRANSLATORS_JS: &str = include_str!("../../../static/translators.js");

/// A window's size in CSS pixels, and its user's preference.
#[derive(Clone, Copy)]
pub(crate) struct Device {
    pub(crate) width: u32,
    pub(crate) height: u32,
    pub(crate) reduced_motion: bool,
}

impl Device {
    pub(crate) const LAPTOP: Device = Device {
        width: 1366,
        height: 768,
        reduced_motion: false,
    };
    pub(crate) const PHONE: Device = Device {
        width: 390,
        height: 664,
        reduced_motion: false,
    };
    pub(crate) const REDUCED_MOTION: Device = Device {
        reduced_motion: true,
        ..Device::LAPTOP
    };
}

/// A running playground or embed. Every method panics if it fails, or if the app does.
pub(crate) struct Page(Frame);

/// Opening.
impl Page {
    /// Opens the playground on a laptop, at a fragment such as `#tab=explore`.
    pub(crate) async fn open(fragment: &str) -> Page {
        Page::open_on(Device::LAPTOP, fragment).await
    }

    pub(crate) async fn open_on(device: Device, fragment: &str) -> Page {
        Page::start(device, "page", fragment, &PAGE_STYLES).await
    }

    /// Opens a scenario's text in Explore, paused at its start.
    pub(crate) async fn scenario(text: &str) -> Page {
        Page::scenario_on(Device::LAPTOP, text).await
    }

    pub(crate) async fn scenario_on(device: Device, text: &str) -> Page {
        if let Err(error) = raftworks_scenario::Scenario::parse(text) {
            panic!("invalid scenario: {error}");
        }
        let text = js_sys::encode_uri_component(text);
        Page::open_on(device, &format!("#v=2&text={text}")).await
    }

    /// Opens the embedded player with a query such as `scenario=leader-crash`.
    pub(crate) async fn embed(query: &str) -> Page {
        Page::embed_on(Device::LAPTOP, query).await
    }

    pub(crate) async fn embed_on(device: Device, query: &str) -> Page {
        let styles = [CLUSTER_CSS, STYLE_CSS, EMBED_CSS, PANELS_CSS];
        Page::start(device, "embed", &format!("?{query}"), &styles).await
    }

    /// Reloads the page, which keeps its URL and its storage.
    pub(crate) async fn reload(&self) {
        self.perform("reload", json!([])).await;
    }

    /// Reloads the page as on a touch screen, which has larger controls and no scroll bars.
    pub(crate) async fn use_touch(&self) {
        self.perform("useTouch", json!([])).await;
    }

    /// Enters a different fragment in the address bar.
    pub(crate) async fn navigate(&self, fragment: &str) {
        self.perform("navigate", json!([fragment])).await;
    }

    /// Presses the browser's Back button.
    pub(crate) async fn back(&self) {
        self.perform("go", json!([-1])).await;
    }

    /// Presses the browser's Forward button.
    pub(crate) async fn forward(&self) {
        self.perform("go", json!([1])).await;
    }

    /// Leaves the page and opens a new one in the same browser tab, as the site's own links do.
    pub(crate) async fn visit(&self, fragment: &str) {
        self.perform("visit", json!([fragment])).await;
    }

    /// Ends the browser without an event, and opens a new tab. Only local storage survives.
    pub(crate) async fn kill_and_open(&self, fragment: &str) {
        self.perform("killAndOpen", json!([fragment])).await;
    }

    async fn start(device: Device, mode: &str, address: &str, styles: &[&str]) -> Page {
        let settings = frame_settings(device, mode, address, styles);
        let page = Page(Frame::new(wasm_bindgen::module()));
        page.perform("open", json!([settings])).await;
        page
    }
}

/// Returns the argument of `Frame.open` in `frame.js`.
pub(crate) fn frame_settings(device: Device, mode: &str, address: &str, styles: &[&str]) -> Value {
    let script = match mode {
        "page" => [THEME_JS, TRANSLATORS_JS].concat(),
        _ => TRANSLATORS_JS.to_owned(),
    };
    json!({
        "width": device.width,
        "height": device.height,
        "reducedMotion": device.reduced_motion,
        "mode": mode,
        "address": address,
        "styles": styles.concat(),
        "script": script,
        "visibility": VISIBILITY_JS,
    })
}

/// Input.
impl Page {
    /// Clicks the control with this text or label, or else the first whose name starts with it. It
    /// must be visible, enabled and not covered.
    pub(crate) async fn click(&self, name: &str) {
        self.perform("click", json!([name])).await;
    }

    /// Clicks the first visible element that matches a CSS selector.
    pub(crate) async fn click_on(&self, selector: &str) {
        self.perform("clickOn", json!([selector])).await;
    }

    pub(crate) async fn click_server(&self, id: u64) {
        self.click_on(&format!("[data-key=server-{id}]")).await;
    }

    /// Moves the focus to the first visible match of a CSS selector, and presses Enter.
    pub(crate) async fn enter_on(&self, selector: &str) {
        self.perform("focusOn", json!([selector])).await;
        self.press("Enter").await;
    }

    /// Presses a key, such as `c`, `ArrowLeft`, `Shift+U` or `Control+z`.
    pub(crate) async fn press(&self, key: &str) {
        self.perform("press", json!([key])).await;
    }

    /// Presses a key that is given by the properties of its `KeyboardEvent`.
    pub(crate) async fn key_down(&self, properties: Value) {
        self.perform("keyDown", Value::Array(vec![properties]))
            .await;
    }

    /// Presses the key of each character in turn.
    pub(crate) async fn type_text(&self, text: &str) {
        self.perform("press", text.chars().map(String::from).collect())
            .await;
    }

    /// Replaces the text of the field with this name, or chooses one of its options.
    pub(crate) async fn fill(&self, name: &str, text: &str) {
        self.perform("fill", json!([name, text])).await;
    }

    /// Calls a method of the JavaScript API, such as `seekTime(1e6)`.
    pub(crate) async fn api(&self, call: &str) -> Value {
        self.perform("evaluate", json!([format!("raftworks.{call}")]))
            .await
    }

    /// Performs an action of the scenario language, which must be possible.
    pub(crate) async fn act(&self, action: &str) {
        let error = self.api(&format!("act({})", json!(action))).await;
        assert!(error.is_null(), "{action}: {error}");
    }
}

/// Time.
impl Page {
    /// Lets screen time pass, one frame at a time.
    pub(crate) async fn advance(&self, screen_ms: u32) {
        for elapsed_ms in (0..screen_ms).step_by(FRAME_MS as usize) {
            let frame_ms = FRAME_MS.min(screen_ms - elapsed_ms);
            self.perform("tick", json!([frame_ms])).await;
        }
    }

    /// Seeks forward, to a time between two events.
    pub(crate) async fn skip(&self, virtual_ms: u64) {
        let now_us = self.state()["time_us"].as_u64().unwrap();
        self.api(&format!("seekTime({})", now_us + 1_000 * virtual_ms + 1))
            .await;
    }

    /// Lets screen time pass until `condition` holds. Returns how long that took, in milliseconds.
    pub(crate) async fn advance_until(&self, mut condition: impl FnMut() -> bool) -> u32 {
        let mut elapsed_ms = 0;
        let mut idle_ms = 0;
        while !condition() {
            if elapsed_ms < MAX_WAIT_MS {
                self.advance(FRAME_MS).await;
                elapsed_ms += FRAME_MS;
            } else {
                assert!(
                    idle_ms < MAX_BROWSER_WORK_MS,
                    "the condition never held. The page says: {}",
                    self.text("body")
                );
                self.perform("idle", json!([FRAME_MS])).await;
                idle_ms += FRAME_MS;
            }
        }
        elapsed_ms
    }

    /// Lets screen time pass until the page shows `text`.
    pub(crate) async fn wait_for_text(&self, text: &str) {
        self.advance_until(|| self.shows(text)).await;
    }

    /// Returns the number of animation frames that the app has run.
    pub(crate) fn frames(&self) -> u64 {
        self.read("frames", json!([]))
    }
}

/// Output.
impl Page {
    /// Returns the text of each visible element that matches a CSS selector.
    pub(crate) fn texts(&self, selector: &str) -> Vec<String> {
        self.read("texts", json!([selector]))
    }

    /// Returns the text of the first visible match, which is empty if there is none.
    pub(crate) fn text(&self, selector: &str) -> String {
        self.texts(selector).into_iter().next().unwrap_or_default()
    }

    /// Returns the visible lines of Explore's history, oldest first.
    pub(crate) fn history(&self) -> Vec<String> {
        self.texts("[data-part=line]")
    }

    /// Lets the announcer finish, and returns what it has spoken since the last call.
    pub(crate) async fn listen(&self) -> String {
        self.advance(ANNOUNCER_DELAY_MS).await;
        self.read::<Vec<String>>("takeSpeech", json!([])).join(" ")
    }

    /// Returns whether the focused element matches a CSS selector.
    pub(crate) fn has_focus_on(&self, selector: &str) -> bool {
        let script = format!("document.activeElement.matches({})", json!(selector));
        self.read("evaluate", json!([script]))
    }

    pub(crate) fn count(&self, selector: &str) -> usize {
        self.texts(selector).len()
    }

    pub(crate) fn shows(&self, text: &str) -> bool {
        self.text("body").contains(text)
    }

    /// Returns whether [`Page::click`] would find a control.
    pub(crate) fn has_control(&self, name: &str) -> bool {
        self.read("hasControl", json!([name]))
    }

    /// Describes each text and control that is covered, clipped or too short to read.
    pub(crate) fn layout_problems(&self) -> Vec<String> {
        self.read("layoutProblems", json!([]))
    }

    /// Returns `raftworks.state()`.
    pub(crate) fn state(&self) -> Value {
        self.eval("raftworks.state()")
    }

    pub(crate) fn digest(&self) -> String {
        self.read("evaluate", json!(["raftworks.digest()"]))
    }

    /// Evaluates a JavaScript expression in the page.
    pub(crate) fn eval(&self, script: &str) -> Value {
        self.read("evaluate", json!([script]))
    }
}

/// Calls into `frame.js`.
#[allow(clippy::needless_pass_by_value, reason = "all callers pass a literal")]
impl Page {
    fn read<T: serde::de::DeserializeOwned>(&self, method: &str, arguments: Value) -> T {
        decode(self.0.call(method, &arguments.to_string()))
    }

    async fn perform(&self, method: &str, arguments: Value) -> Value {
        decode(self.0.perform(method, &arguments.to_string()).await)
    }
}

impl Drop for Page {
    fn drop(&mut self) {
        self.0.close();
    }
}

fn decode<T: serde::de::DeserializeOwned>(result: Result<JsValue, JsValue>) -> T {
    let json = match result {
        Ok(json) => json.as_string().expect("the result should be JSON"),
        Err(error) => panic!("{}", error.unchecked_into::<js_sys::Error>().message()),
    };
    serde_json::from_str(&json).expect("the result should have the expected type")
}

/// The entry point of the instance in the iframe.
#[wasm_bindgen]
#[allow(unreachable_pub, reason = "wasm-bindgen exports only public functions")]
pub fn start_app() {
    raftworks_web::start();
}

// The test runner serves the folder of this crate.
#[wasm_bindgen(raw_module = "/tests/support/frame.js")]
extern "C" {
    type Frame;

    #[wasm_bindgen(constructor)]
    fn new(module: JsValue) -> Frame;

    #[wasm_bindgen(method, catch)]
    fn call(this: &Frame, method: &str, json: &str) -> Result<JsValue, JsValue>;

    #[wasm_bindgen(method, catch)]
    async fn perform(this: &Frame, method: &str, json: &str) -> Result<JsValue, JsValue>;

    #[wasm_bindgen(method)]
    fn close(this: &Frame);
}
