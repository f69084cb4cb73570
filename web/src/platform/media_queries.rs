//! Uses CSS media queries to learn about the user's device, such as whether it has a touchscreen,
//! and whether the user prefers reduced motion.

use super::window;

pub(super) fn media(query: &str) -> Option<web_sys::MediaQueryList> {
    window()?.match_media(query).ok().flatten()
}

/// Returns whether the user prefers reduced motion.
pub fn prefers_reduced_motion() -> bool {
    media("(prefers-reduced-motion: reduce)").is_some_and(|query| query.matches())
}

/// Returns whether the primary pointer is coarse, as on a touchscreen.
pub fn has_coarse_pointer() -> bool {
    media("(pointer: coarse)").is_some_and(|query| query.matches())
}
