//! Integration tests for the simulator, built as one binary so that shared helpers compile once.

mod add_server;
mod api_usage;
mod chaos;
mod clients;
mod faults;
mod forced;
mod hash;
mod message_order;
mod network;
mod rare_faults;
mod reported;
mod selectors;
mod settings;
mod slow_disk;
mod support;
