//! Experiments: running a scenario with many seeds, and summarizing the measurements.
//!
//! A [`Trial`] is one run with one seed, and a [`Series`] is the trials of one scenario for a range
//! of seeds. An experiment lists its series in advance, and builds a report from their trials.
//!
//! A [`Runner`] splits the series into jobs for threads or Web Workers. Trials are deterministic,
//! so the report does not depend on where or in which order they ran.
//!
//! ```
//! use raftworks_labs::experiment::metric::Metric;
//! use raftworks_labs::experiment::statistics::Sample;
//! use raftworks_labs::experiment::{Probe, Series};
//! use raftworks_scenario::Scenario;
//!
//! let scenario = Scenario::parse("servers 3\nuntil 3s\nwhen leader after 1s crash leader\n")?;
//! let series = Series {
//!     scenario: scenario.into(),
//!     probe: Probe::Metric(Metric::Failover),
//!     seeds: 0..20,
//! };
//! let median_ms = Sample::of(&series.run()).quantile(0.5);
//! assert!((100.0..400.0).contains(&median_ms));
//! # Ok::<(), raftworks_scenario::ParseError>(())
//! ```

pub mod charts;
pub mod csv;
mod idle_cluster;
pub mod labels;
pub mod metric;
pub mod no_measurement;
pub mod outage;
mod runner;
mod series;
pub mod skipped;
pub mod statistics;
pub mod variant;

pub use runner::{Runner, run_all};
pub use series::{Probe, Series, Trial};
