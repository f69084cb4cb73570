//! Localization: the current language, message lookup, and number formatting.
//!
//! User-facing text lives in [Fluent](https://projectfluent.org) catalogs,
//! `locales/<language>/<module>.ftl`. The build script checks that every language has the
//! messages and variables of English, and [`t!`](crate::t) checks each use at compile time.
//!
//! ```
//! use raftworks_view::i18n::{Language, with_language};
//! use raftworks_view::t;
//!
//! assert_eq!(t!("player-play"), "Play");
//! let german = with_language(Language::German, || t!("drawing-term", term = 3));
//! assert_eq!(german, "Term 3");
//! ```
//!
//! The architecture page of the book explains how to add a language. To give another crate catalogs
//! of its own, see [`translate!`](crate::translate).
//!
//! - `language`: the supported languages and the current one.
//! - `catalog`: message lookup.
//! - `format`: numbers, times and lists.

mod catalog;
mod format;
mod language;

use std::sync::Arc;

pub use catalog::{Catalog, Signature};
pub use format::{decimal, duration, fold_case, join, speed, time};
pub use language::{LANGUAGES, Language, language, set_language, with_language};
use raftworks_sim::World;

include!(concat!(env!("OUT_DIR"), "/messages.rs"));

/// Returns a message of this crate in the current language.
///
/// `t!("id")` and `t!("id.attribute")` return a cached `&'static str`. With arguments, as in
/// `t!("id", server = id, term)`, the result is a `String`. Arguments are borrowed and rendered
/// with `Display`; one named `count` can also select a plural form.
///
/// An unknown message does not compile, and neither does a missing or unknown argument:
///
/// ```compile_fail,E0080
/// raftworks_view::t!("no-such-message");
/// ```
///
/// ```compile_fail,E0080
/// raftworks_view::t!("drawing-term");
/// ```
#[macro_export]
macro_rules! t {
    ($($input:tt)+) => {
        $crate::translate!($crate::i18n::CATALOG, $crate::i18n::SIGNATURES, $($input)+)
    };
}

/// Like [`t!`](crate::t), for the catalogs of any crate.
///
/// Such a crate calls `raftworks_i18n_build::compile` in its build script, includes the
/// generated `messages.rs`, and defines a `t!` that passes its own `CATALOG` and `SIGNATURES`.
/// All crates share the current language.
#[macro_export]
macro_rules! translate {
    (@value $name:ident) => { $name };
    (@value $name:ident $value:expr) => { $value };
    ($catalog:path, $signatures:path, $key:expr $(,)?) => {
        $catalog.text({
            const INDEX: usize = $crate::i18n::Signature::resolve($signatures, $key, &[]);
            INDEX
        })
    };
    ($catalog:path, $signatures:path, $key:expr, $($name:ident $(= $value:expr)?),+ $(,)?) => {
        $catalog.format(
            {
                const INDEX: usize =
                    $crate::i18n::Signature::resolve($signatures, $key, &[$(stringify!($name)),+]);
                INDEX
            },
            &[$(stringify!($name)),+],
            &[$(&$crate::translate!(@value $name $($value)?)),+],
        )
    };
}

/// Translates a text from the scenario into the current language, if the scenario provides a
/// translation. The result is plain text.
pub fn localize(world: &World, text: &str) -> Arc<str> {
    crate::markup::emphasis::plain(&localize_marked(world, text)).into()
}

/// Like [`localize`], but keeps the markers of bold terms.
pub fn localize_marked(world: &World, text: &str) -> Arc<str> {
    let language = language().code();
    Arc::from(world.scenario().localize(language, text))
}
