//! Switches between the light and dark themes, and reads their colors.

use web_sys::Element;

use super::media_queries::media;
use super::{Listener, document, remove, root_attribute, store, window};

const DARK_MODE_QUERY: &str = "(prefers-color-scheme: dark)";
/// The key in local storage, from which `static/theme.js` restores the theme.
const THEME_KEY: &str = "raftworks-theme";

/// Sets the theme to `light` or `dark`. `None` follows the system setting.
pub fn set_theme(theme: Option<&str>) {
    if let Some(root) = document().and_then(|document| document.document_element()) {
        let _ = match theme {
            Some(theme) => root.set_attribute("data-theme", theme),
            None => root.remove_attribute("data-theme"),
        };
    }
}

/// Switches to the theme that is not on screen, and remembers it. A switch back to the system's
/// theme follows the system again.
pub fn cycle_theme() {
    let (_, prefers_dark) = theme();
    let wants_dark = shown_theme() == "light";
    if wants_dark == prefers_dark {
        set_theme(None);
        return remove(THEME_KEY);
    }

    let chosen = if wants_dark { "dark" } else { "light" };
    set_theme(Some(chosen));
    store(THEME_KEY, chosen);
}

/// Returns the explicitly selected theme, if any, and whether the system prefers dark mode.
///
/// Colors only change when this pair does, so it can serve as a cache key.
pub fn theme() -> (Option<String>, bool) {
    let chosen = root_attribute("data-theme");
    let prefers_dark = media(DARK_MODE_QUERY).is_some_and(|query| query.matches());
    (chosen, prefers_dark)
}

/// Returns the theme on screen: `light` or `dark`.
pub fn shown_theme() -> &'static str {
    let (chosen, prefers_dark) = theme();
    match chosen.as_deref() {
        Some("dark") => "dark",
        Some("light") => "light",
        _ if prefers_dark => "dark",
        _ => "light",
    }
}

/// Calls `changed` when the system switches between light and dark mode.
pub fn on_system_theme(changed: impl Fn() + 'static) -> Option<Listener> {
    let query = media(DARK_MODE_QUERY)?;
    Some(Listener::new(&query, "change", move |_| changed()))
}

/// Returns the computed values of these CSS custom properties on `element`. A property that is
/// not set or cannot be read has an empty value.
pub fn custom_properties(element: &Element, names: &[&str]) -> Vec<String> {
    let style = window().and_then(|window| window.get_computed_style(element).ok().flatten());
    let value = |name: &&str| {
        let value = style
            .as_ref()
            .and_then(|style| style.get_property_value(name).ok());
        value.unwrap_or_default().trim().to_owned()
    };
    names.iter().map(value).collect()
}
