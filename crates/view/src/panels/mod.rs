//! View models of the panels next to the cluster view. The components that render them have the
//! same names in `web/src/panels/`.
//!
//! - `events`: the event list, with its filter.
//! - `upcoming`: the events that can happen next.
//! - `state`: the servers' state machines.
//! - `operations`: the client history.
//! - `inspector`: the fields of the selected server, message or client.
//! - `members`: the cluster's membership.
//! - `properties`: safety properties.
//! - `expectations`: the scenario's `expect` lines that have failed.
//! - `virtual_list`: scrolling of long lists.

pub mod events;
pub mod expectations;
pub mod inspector;
pub mod members;
pub mod operations;
pub mod properties;
pub mod state;
pub mod upcoming;
pub mod virtual_list;
