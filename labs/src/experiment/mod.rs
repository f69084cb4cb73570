//! Machinery that the measuring labs share.

pub mod charts;
pub mod critical_path;
pub mod metric;
pub mod outage;
pub mod portions;
pub mod statistics;
pub mod words;
