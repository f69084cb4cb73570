//! Prints the report of `raftworks plan quorum` for an unsafe configuration: two quorums that share
//! no server, and the safety violation that they allow.

use raftworks_labs::quorum::overlap::{DisjointPair, SafetyRisk};
use serde_json::json;

use crate::lab::{conclude, format_set, raw_ids};

/// Prints the two disjoint quorums and the safety violation that they allow.
pub(super) fn run(disjoint: &DisjointPair, json: bool) -> Result<u8, String> {
    let quorums = disjoint.quorums.each_ref().map(|ids| raw_ids(ids));
    let [first, second] = quorums.each_ref().map(|ids| format_set(ids));
    let risk = match disjoint.risk {
        SafetyRisk::TwoLeaders => {
            format!("Servers {first} and {second} can each elect a leader in the same term.")
        }
        SafetyRisk::LostWrite => {
            format!("Servers {first} can elect a leader that lacks entries committed by {second}.")
        }
    };

    let rule = disjoint.risk.rule();
    let text = format!("{risk}\nFor an example, run: raftworks run {rule}\n");
    let report = json!({ "disjoint_quorums": quorums, "rule": rule });
    conclude(json, &report, &text, false, "two quorums do not overlap")
}
