//! Integration tests of the view models, built as one binary to save compiling and linking.

mod attackers;
mod captions;
mod catalogs;
mod challenges;
mod claims;
mod course;
mod demonstrations;
mod distance;
mod documents;
mod elections;
mod expectations;
mod figures;
mod files;
mod first_picture;
mod journal;
mod links;
mod long_runs;
mod pacing;
mod partition;
mod prerendered;
mod recordings;
mod saved_runs;
mod script_end;
mod situations;
mod user_requests;

/// The time up to which a test plays each built-in scenario. Only Random faults is longer.
const BUILT_IN_LIMIT: raftworks_sim::Time = raftworks_sim::Time(20_000_000);
