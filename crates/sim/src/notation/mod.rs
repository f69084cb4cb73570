//! The one-line text form of actions and settings, such as `crash leader` or `latency 5ms..10ms`.
//!
//! This module implements `Display` for them. The scenario language is built on this notation, and
//! its parser uses the same keyword tables.

mod action;
mod excerpt;
mod fault;
mod keywords;
mod settings;
mod value;

pub use excerpt::{printable, shorten};
pub use keywords::{
    DROP_IN_FLIGHT, KEY_DISTRIBUTIONS, LIMIT_KEYWORDS, MESSAGE_KEYWORDS, NOTHING, READ_MODES,
    SELECTORS, VERBS, keyword_for, kind_keyword, verb_index,
};
pub use value::{DisplayMicros, DisplayTime, MaybeQuoted, OrOff, Percent, Quoted};
