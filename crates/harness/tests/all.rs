//! All integration tests of the harness, in one binary so that they are linked only once.

mod acknowledged;
mod conformance;
mod core_adapter;
mod declarations;
mod explanations;
mod fixtures;
mod guide;
mod harm;
mod interrupted_step;
mod liveness;
mod omissions;
mod planted;
mod pool;
mod resumed_leader;
mod rules;
mod search;
mod simulator;
mod threads;
mod verdicts;
