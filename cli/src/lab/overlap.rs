//! What `raftworks lab quorum` says of quorums that need not meet.

use raftworks_labs::overlap::{Apart, Risk};
use serde::Serialize;

use super::{list, numbers, tell};
use crate::exit::NOT_SO;

/// The answer.
#[derive(Serialize)]
struct Answer {
    /// Two quorums that share no server.
    disjoint_quorums: [Vec<u64>; 2],
    /// The rule of Raft against it.
    rule: &'static str,
    #[serde(skip)]
    risk: Risk,
}

/// Tells who would decide without knowing of whom.
pub(super) fn run(apart: &Apart, json: bool) -> Result<u8, String> {
    let answer = Answer {
        disjoint_quorums: apart.quorums.each_ref().map(|ids| numbers(ids)),
        rule: apart.risk.rule(),
        risk: apart.risk,
    };
    tell(&answer, json, text)?;
    Ok(NOT_SO)
}

fn text(answer: &Answer) -> String {
    let [first, second] = answer.disjoint_quorums.each_ref().map(|ids| list(ids, " "));
    let means = match answer.risk {
        Risk::TwoLeaders => format!("{first} can elect a leader, and {second} another one"),
        Risk::LostWrite => {
            format!("{first} can elect a leader that lacks what {second} committed")
        }
    };
    let rule = answer.rule;
    format!("unsafe: {means}\nto see it happen: raftworks run scenarios/rules/{rule}.raft\n")
}
