//! TODO-DOC

pub mod events;
pub mod inspector;
pub mod entry_replication;
pub mod logs;
pub mod metrics;
pub mod upcoming;
pub mod operations;
pub mod virtual_list;
pub mod members;
pub mod state;
pub mod run_checks;
