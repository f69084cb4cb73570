//! Turns the state of a simulation run into what the user sees. This crate produces SVG drawings,
//! text, and plain data for the playground's panels (view models).
//!
//! This is an internal crate. Its API is not stable.
//!
//! This crate does not depend on a browser. It is tested natively, and the CLI and the playground
//! share it, so they describe a run in the same way.
//!
//! Each module imports only those listed after it, which `cargo xtask check` enforces.
//!
//! - `export`: the pictures and animations that the Share dialog saves.
//! - `app`: UI state, commands and their keyboard shortcuts, share links and branches.
//! - `recording`: the verdicts and captions of a recorded run of another implementation.
//! - `explain`: status text, captions, counterexamples and the causes of an event.
//! - `cluster`: the drawing of the cluster, its colors and its export as SVG.
//! - `controls`: the table of named scenario lines that act on the cluster.
//! - `panels`: events, state and the other panels.
//! - `editor`: error highlighting and completion for the scenario editor.
//! - `sequence`: the sequence diagram.
//! - `timeline`: the timeline, the playhead and the playback speed.
//! - `selection`: what is selected, shared by all views.
//! - `setup`: the writes that prepare a new cluster.
//! - `scenarios`: the built-in scenarios.
//! - `describe`: names and sentences for the simulator's values.
//! - `i18n`: the message catalogs and number formatting.
//! - `server_names`: the authors' names for their servers.
//! - `markup`: escaping, SVG and number formatting.

#![cfg_attr(
    not(test),
    deny(clippy::unwrap_used, clippy::expect_used, clippy::panic)
)]

pub mod app;
pub mod cluster;
pub mod controls;
pub mod describe;
pub mod editor;
pub mod explain;
pub mod export;
pub mod i18n;
pub mod markup;
mod mentions;
pub mod panels;
pub mod recording;
pub mod scenarios;
pub mod selection;
pub mod sequence;
pub mod server_names;
mod setup;
pub mod timeline;

#[cfg(test)]
pub(crate) fn run_of(text: &str, until_us: u64) -> raftworks_scenario::Run {
    let scenario = raftworks_scenario::Scenario::parse(text).unwrap();
    let seed = scenario.seed;
    let mut run =
        raftworks_scenario::Run::new(std::sync::Arc::new(scenario), seed).with_event_index();
    run.seek_time(raftworks_sim::Time(until_us));
    run
}
