//! The UI text of this crate, and the `t!` macro that looks it up. The text comes from
//! the Fluent files in `locales/`, and `raftworks_view::i18n` explains how lookup works.

use raftworks_view::i18n::{Catalog, Signature};

include!(concat!(env!("OUT_DIR"), "/messages.rs"));

/// Like [`raftworks_view::t!`], for the messages of the stages.
#[macro_export]
macro_rules! t {
    ($($input:tt)+) => {
        raftworks_view::translate!($crate, $($input)+)
    };
}
