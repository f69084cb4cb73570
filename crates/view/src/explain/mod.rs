//! Explanations of what is happening in a run, and why.
//!
//! - `status`: the cluster's state in a few sentences, such as who leads and what has failed.
//! - `journal`: the lines of a run's history, such as a crash or the result of a write.
//! - `narration`: the caption next to the cluster view.
//! - `selection`: the caption about a selected server, link, message or client.
//! - `answer_feedback`: feedback on answers to questions and bets.
//! - `safety`: the limits of the safety checks.
//! - `why`: the recorded causes of a selected event.
//! - `counterexample`: the few events that led to a violation or a stall.
//! - `rule_story`: the part of a disabled rule's example that Break it plays.
//! - `health_check`: the note beside an action, such as that it leaves no majority.
//! - `action_report`: what followed the user's last action, such as downtime and waiting requests.
//! - `run_history`: the faults, leaders and elections of a whole run.
//! - `condition_inputs`: the state on which its list of faults depends.

pub mod action_report;
pub mod answer_feedback;
mod condition_inputs;
pub mod counterexample;
pub mod health_check;
pub mod journal;
pub mod narration;
pub mod rule_story;
pub mod run_history;
pub mod safety;
pub mod selection;
pub mod status;
pub mod why;
