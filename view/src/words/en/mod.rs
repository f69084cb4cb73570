//! English.

pub(super) mod broken;
pub(super) mod controls;
pub(super) mod events;
pub(super) mod explanations;
pub(super) mod options;
pub(super) mod page;
pub(super) mod player;
pub(super) mod rules;
pub(super) mod scenarios;
pub(super) mod situations;
pub(super) mod threats;
pub(super) mod views;
