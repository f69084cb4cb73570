//! The parameters of a fragment that say how the playground opens, such as its tab.

use super::parameters::{Pairs, number, pairs, shorten, value};
use super::{MAX_MOMENT, RECORDING_PARAMETER, ShareLink, encode};
use crate::app::state::Tab;

/// Fragment suffix that enables presentation mode.
pub const PRESENTATION_SUFFIX: &str = "&present=1";

/// Returns the tab that the fragment's `tab` parameter names, if any. `labs` lists the known labs.
pub fn tab(fragment: &str, labs: &[Tab]) -> Option<Tab> {
    let pairs = pairs(fragment).ok()?;
    Tab::from_key(value(&pairs, "tab")?, labs)
}

/// Returns the recording that the fragment names, if any.
pub fn recording(fragment: &str) -> Option<String> {
    value(&pairs(fragment).ok()?, RECORDING_PARAMETER).map(shorten)
}

/// Returns the rule that the fragment asks *Break it* to disable, if it names one that exists.
pub fn rule(fragment: &str) -> Option<raftworks_sim::Rule> {
    raftworks_sim::Rule::find(value(&pairs(fragment).ok()?, "rule")?)
}

/// Returns the one-based number of the caption at which the fragment opens its run, if it has one.
pub fn step(fragment: &str) -> Option<u64> {
    number(&pairs(fragment).ok()?, "step", MAX_MOMENT).ok()?
}

/// Returns whether the fragment requests that playback start immediately.
pub fn requests_autoplay(fragment: &str) -> bool {
    pairs(fragment).is_ok_and(|pairs| value(&pairs, "play").is_some())
}

/// Returns whether the fragment continues the course with its chapter, as opposed to looking it up.
pub fn resumes_chapter(fragment: &str) -> bool {
    pairs(fragment).is_ok_and(|pairs| value(&pairs, "resume") == Some("1"))
}

/// Returns whether the fragment enables presentation mode.
pub fn is_presentation(fragment: &str) -> bool {
    pairs(fragment).is_ok_and(|pairs| value(&pairs, "present") == Some("1"))
}

/// Returns a fragment that plays the linked run from the start in `tab`.
///
/// In the *Learn* tab the recorded actions are dropped, because the chapter asks the user to
/// perform them.
pub fn from_start(tab: Tab, link: ShareLink) -> String {
    let is_course = tab == Tab::Learn;
    let rewound = ShareLink {
        moment: 0,
        time_us: 0,
        actions: if is_course { Vec::new() } else { link.actions },
        provenance: None,
        ..link
    };
    with_tab(tab, "play=1", &encode(&rewound))
}

/// Returns whether the fragment names a tab but no run. Such a link switches tabs and keeps the
/// current run.
pub fn names_only_a_tab(fragment: &str, labs: &[Tab]) -> bool {
    let names_run = |(name, _): &(String, String)| matches!(&**name, "v" | "scenario" | "text");
    let has_no_run = |pairs: Pairs| !pairs.iter().any(names_run);
    tab(fragment, labs).is_some() && pairs(fragment).is_ok_and(has_no_run)
}

/// Builds a fragment from a tab, a lab's query parameters and an encoded link. Empty parts are
/// omitted.
pub fn with_tab(tab: Tab, lab_query: &str, encoded_link: &str) -> String {
    let parts = [&["tab=", tab.key()].concat(), lab_query, encoded_link];
    let parts: Vec<&str> = parts.into_iter().filter(|part| !part.is_empty()).collect();
    parts.join("&")
}
