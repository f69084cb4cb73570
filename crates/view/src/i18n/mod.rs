//! User-facing text: message lookup and number formatting.
//!
//! The text lives in [Fluent](https://projectfluent.org) catalogs, `locales/en/<module>.ftl`.
//! [`t!`](crate::t) checks each use of a message at compile time.
//!
//! ```
//! use raftworks_view::t;
//!
//! assert_eq!(t!("player-play"), "Play");
//! assert_eq!(t!("drawing-term", term = 3), "term 3");
//! ```
//!
//! To give another crate catalogs of its own, see [`translate!`](crate::translate).
//!
//! - `catalog`: message lookup.
//! - `format`: numbers, times and lists.

mod catalog;
mod format;

pub use catalog::{Catalog, Signature};
pub use format::{decimal, duration, join, time};

include!(concat!(env!("OUT_DIR"), "/messages.rs"));

/// Returns a message of this crate.
///
/// `t!("id")` and `t!("id.attribute")` return a cached `&'static str`. With arguments, as in
/// `t!("id", server = id, term)`, the result is a `String`. Arguments are borrowed and rendered
/// with `Display`; one named `count` can also select a plural form. A server, written
/// `S{ $server }`, gets its [name](crate::server_names).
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
        $crate::translate!($crate, $($input)+)
    };
}

/// Like [`t!`](crate::t), for the catalogs of any crate.
///
/// Such a crate calls `raftworks_i18n_build::compile` in its build script, includes the
/// generated `messages.rs` in its module `i18n`, and defines a `t!` that passes its own `$crate`.
#[macro_export]
macro_rules! translate {
    (@value $name:ident) => { $name };
    (@value $name:ident $value:expr) => { $value };
    (@signature $owner:tt, $key:expr $(, $name:ident)*) => {
        $crate::i18n::Signature::resolve($owner::i18n::SIGNATURES, $key, &[$(stringify!($name)),*])
    };
    ($owner:tt, $key:expr $(,)?) => {
        $owner::i18n::catalog::<{ $crate::translate!(@signature $owner, $key).file }>()
            .text(const { $crate::translate!(@signature $owner, $key).index })
    };
    ($owner:tt, $key:expr, $($name:ident $(= $value:expr)?),+ $(,)?) => {
        $owner::i18n::catalog::<{ $crate::translate!(@signature $owner, $key $(, $name)+).file }>()
            .format(
                const { $crate::translate!(@signature $owner, $key $(, $name)+).index },
                &[$(stringify!($name)),+],
                &[$(&$crate::translate!(@value $name $($value)?)),+],
            )
    };
}
