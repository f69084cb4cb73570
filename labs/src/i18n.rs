//! The Fluent catalogs of the labs, from `locales/`. See [`raftworks_view::i18n`].

use raftworks_view::i18n::{Catalog, Signature};

include!(concat!(env!("OUT_DIR"), "/messages.rs"));

/// Like [`raftworks_view::t!`], for the messages of the labs.
#[macro_export]
macro_rules! t {
    ($($input:tt)+) => {
        raftworks_view::translate!($crate::i18n::CATALOG, $crate::i18n::SIGNATURES, $($input)+)
    };
}
