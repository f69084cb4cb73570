//! Explanations of what is happening in a run, and why.
//!
//! - `status`: the cluster's health in a sentence, such as that a majority is down, with remedies.
//! - `news`: the latest significant event, such as a deposed leader, combined with the status.
//! - `narration`: the caption next to the cluster view.
//! - `answer_feedback`: feedback on answers to questions and bets.
//! - `safety`: the limits of the safety checks.
//! - `why`: chains of causes, such as why a server was elected.
//! - `counterexample`: the few events that led to a violation or a stall.
//! - `confirmation`: a warning before a harmful action.
//! - `action_report`: how the cluster recovered from the last action.

pub mod action_report;
pub mod answer_feedback;
pub mod confirmation;
pub mod counterexample;
pub mod narration;
pub mod news;
pub mod safety;
pub mod status;
pub mod why;
