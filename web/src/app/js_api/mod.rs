//! The JavaScript API that is exposed as `window.raftworks`.
//!
//! The API is documented in `docs/javascript-api.md`.

mod state;

use js_sys::{Array, Error, Object, Reflect};
use raftworks_scenario::ParseError;
use raftworks_sim::{Action, EventKind, FailedPrecondition, SkipReason, Time};
use raftworks_view::timeline::Speed;
use serde::Serialize;
use wasm_bindgen::JsValue;
use wasm_bindgen::closure::Closure;

use crate::platform;
use crate::player::{Origin, Playback, Player};

/// The limit up to which a JavaScript number can represent every integer.
const MAX_EXACT_INTEGER: f64 = (1_u64 << 53) as f64;
/// Maximum number of events by which one call of `step` moves, in either direction.
const MAX_STEP_EVENTS: f64 = 1e6;

/// Error object returned to JavaScript for a syntax error or an action that cannot be performed.
#[derive(Serialize)]
struct ApiError {
    line: u32,
    column: u32,
    message: String,
}

impl ApiError {
    /// Creates the error for an action that parses but cannot be performed. It points to the start
    /// of the action.
    fn refusal(message: String) -> ApiError {
        ApiError {
            line: 1,
            column: 1,
            message,
        }
    }
}

impl From<ParseError> for ApiError {
    fn from(error: ParseError) -> ApiError {
        ApiError {
            line: error.line,
            column: error.column,
            message: error.to_string(),
        }
    }
}

fn to_js(value: &impl Serialize) -> Result<JsValue, JsValue> {
    let serializer = serde_wasm_bindgen::Serializer::json_compatible();
    value
        .serialize(&serializer)
        .map_err(|error| js_error(&error.to_string()))
}

fn js_error(message: &str) -> JsValue {
    Error::new(message).into()
}

/// Converts the argument `name` to a non-negative integer, or returns a JavaScript error that names
/// it.
fn u64_argument(value: &JsValue, name: &str) -> Result<u64, JsValue> {
    match value.as_f64() {
        Some(number) if (0.0..=MAX_EXACT_INTEGER).contains(&number) && number.fract() == 0.0 => {
            Ok(number as u64)
        }
        _ => Err(js_error(&format!("{name} must be a non-negative integer"))),
    }
}

fn string_argument(value: &JsValue, name: &str) -> Result<String, JsValue> {
    value
        .as_string()
        .ok_or_else(|| js_error(&format!("{name} must be a string")))
}

/// A method of `window.raftworks`. It takes at most one argument, and an `Err` is thrown.
type Method = fn(&Player, &JsValue) -> Result<JsValue, JsValue>;

const METHODS: &[(&str, Method)] = &[
    ("state", |player, _| to_js(&state::capture(player))),
    ("play", |player, _| {
        player.play();
        Ok(JsValue::UNDEFINED)
    }),
    ("pause", |player, _| {
        player.pause();
        Ok(JsValue::UNDEFINED)
    }),
    ("toggle", |player, _| {
        player.update(Playback::toggle);
        Ok(JsValue::UNDEFINED)
    }),
    ("act", act),
    ("seek", |player, moment| {
        player.seek(u64_argument(moment, "the number of events")?);
        Ok(JsValue::UNDEFINED)
    }),
    ("seekTime", |player, time_us| {
        player.seek_time(u64_argument(time_us, "the time in microseconds")?);
        Ok(JsValue::UNDEFINED)
    }),
    ("step", |player, count| {
        let count = count.as_f64().unwrap_or(1.0);
        let events = count.clamp(-MAX_STEP_EVENTS, MAX_STEP_EVENTS) as i64;
        player.update(|playback| playback.step_by(events));
        Ok(JsValue::UNDEFINED)
    }),
    ("speed", set_speed),
    ("restart", restart),
    ("digest", |player, _| {
        let digest = player.with(|run, _| run.world().digest());
        Ok(digest.to_string().into())
    }),
    ("link", |player, _| {
        if player.is_too_long_for_link() {
            return Err(js_error(raftworks_view::t!("page-too-long-for-link")));
        }
        Ok(player.link().into())
    }),
    ("open", open),
    ("frames", |player, _| {
        let frames = player.frame_times_ms().into_iter().map(JsValue::from_f64);
        Ok(frames.collect::<Array>().into())
    }),
    ("panic", |_, _| force_panic()),
];

/// Parses and performs an action. Returns `null`, or an [`ApiError`].
fn act(player: &Player, source: &JsValue) -> Result<JsValue, JsValue> {
    let text = string_argument(source, "the action")?;
    let action = match player.with(|run, _| run.scenario().parse_action(&text)) {
        Ok(action) => action,
        Err(error) => return to_js(&ApiError::from(error)),
    };

    if player.read(|playback| playback.origin) == Origin::Finished {
        let message = raftworks_view::t!("recording-note").to_owned();
        return to_js(&ApiError::refusal(message));
    }
    if let Some(reason) = skip_reason(player, &action) {
        return to_js(&ApiError::refusal(reason.to_string()));
    }

    player.act(action);
    Ok(JsValue::NULL)
}

/// Tries `action` on a copy, so that an impossible action neither enters the run nor stops the
/// scenario's script.
fn skip_reason(player: &Player, action: &Action) -> Option<SkipReason> {
    player.with(|run, playhead| {
        // The servers of a live cluster cannot be tried on a copy.
        if player.live().is_some() {
            let unsupported = SkipReason::NotPossible(FailedPrecondition::Unsupported);
            return (!run.world().supports(action)).then_some(unsupported);
        }

        let mut world = run.world().clone();
        match &world.act(Time(playhead.time_us), action.clone()).kind {
            EventKind::Acted { skipped, .. } => skipped.clone(),
            _ => None,
        }
    })
}

fn set_speed(player: &Player, speed: &JsValue) -> Result<JsValue, JsValue> {
    let speed = match speed.as_f64() {
        Some(rate) if rate > 0.0 => Speed::fixed(rate),
        None if speed.is_null() => Speed::Normal,
        _ => return Err(js_error("the speed must be a positive number or null")),
    };
    player.update(|playback| playback.speed = speed);
    Ok(JsValue::UNDEFINED)
}

fn restart(player: &Player, seed: &JsValue) -> Result<JsValue, JsValue> {
    let seed = if seed.is_undefined() || seed.is_null() {
        None
    } else {
        Some(u64_argument(seed, "the seed")?)
    };
    player.restart(seed);
    Ok(JsValue::UNDEFINED)
}

/// Opens a share link or the text of a scenario. Returns `null`, or an [`ApiError`] for a syntax
/// error in the text. An invalid link throws.
fn open(player: &Player, source: &JsValue) -> Result<JsValue, JsValue> {
    let source = string_argument(source, "the scenario")?;

    if let Some(fragment) = link_fragment(&source) {
        player
            .open_link(fragment)
            .map_err(|error| js_error(&error.to_string()))?;
    } else if let Err(error) = player.open_text(&source) {
        return to_js(&ApiError::from(error));
    }
    Ok(JsValue::NULL)
}

/// Returns the fragment of `source` if it is a share link. A `#` alone does not make it one,
/// because that also starts a comment in a scenario.
fn link_fragment(source: &str) -> Option<&str> {
    let (base_url, fragment) = source.split_once('#')?;
    let has_version = fragment
        .split('&')
        .any(|parameter| parameter.starts_with("v="));
    (has_version && !base_url.contains('\n')).then_some(fragment)
}

/// Panics, so that tests can exercise the crash guard.
#[allow(clippy::panic, reason = "the guard has to be tested with a real one")]
fn force_panic() -> Result<JsValue, JsValue> {
    panic!("deliberate panic for testing")
}

/// Installs `window.raftworks` and dispatches the `raftworks:ready` event.
///
/// Does nothing if the API is already installed.
pub fn install(player: &Player) {
    let Some(window) = platform::window() else {
        return;
    };
    if Reflect::has(&window, &"raftworks".into()) == Ok(true) {
        return;
    }

    let object = Object::new();
    for &(name, method) in METHODS {
        let player = player.clone();
        let function: Closure<dyn Fn(JsValue) -> Result<JsValue, JsValue>> =
            Closure::new(move |argument: JsValue| method(&player, &argument));
        // Leak the closure: the API lives as long as the page.
        let _ = Reflect::set(&object, &name.into(), &function.into_js_value());
    }

    let _ = Reflect::set(&window, &"raftworks".into(), &object);
    platform::dispatch_event("raftworks:ready");
}
