//! Builds a scenario in which two disjoint quorums lead to the safety violation that they allow.
//!
//! The Raft library refuses unsafe quorum sizes, so the scenario disables a rule instead, which
//! lowers one quorum to the largest unsafe size. Any smaller quorum permits the same run.

use raftworks_scenario::Scenario;
use raftworks_sim::ServerId;
use raftworks_view::i18n::join;

use super::overlap::{DisjointPair, SafetyRisk};
use crate::t;

/// Timers that are so long that only the scenario starts elections.
const TIMING: &str = "latency 10ms\ndisk 1ms\nelection-timeout 10s..11s\nheartbeat 1s\nuntil 400ms";

/// Returns a scenario with `servers` servers, in which the first server of each of the disjoint
/// quorums of `voters` becomes a leader.
pub(super) fn demonstration(
    servers: usize,
    voters: &[ServerId],
    disjoint: &DisjointPair,
) -> Option<Scenario> {
    let [mut first, mut second] = disjoint.quorums.clone();
    let (a, b) = (*first.first()?, *second.first()?);
    let mut others = voters.to_vec();
    others.retain(|id| !first.contains(id) && !second.contains(id));
    let ids = |ids: &[ServerId]| join(ids, " ");
    let (title, steps) = match disjoint.risk {
        SafetyRisk::TwoLeaders => {
            for side in [&mut first, &mut second] {
                let missing = (voters.len() / 2).saturating_sub(side.len());
                side.extend(others.drain(..missing.min(others.len())));
            }
            let sides = [first, second, others]
                .into_iter()
                .filter(|side| !side.is_empty());
            let sides = join(sides.map(|side| ids(&side)), " | ");
            let steps =
                format!("\nat 0s partition {sides}\nat 10ms timeout {a}\nat 10ms timeout {b}");
            (t!("quorum-demo-two-leaders"), steps)
        }
        SafetyRisk::LostWrite => {
            second.append(&mut others);
            let (election, commit) = (first.len(), second.len() + 1);
            let (first, second) = (ids(&first), ids(&second));
            let steps = format!(
                " quorums {election} {commit}\nat 10ms timeout {b}\n\
                 at 100ms partition {first} | {second}\nat 110ms write x=1 to {b}\nat 200ms timeout {a}"
            );
            (t!("quorum-demo-lost-write"), steps)
        }
    };
    let (rule, voters) = (disjoint.risk.rule(), ids(voters));
    let text = format!("servers {servers}\nrule {rule} off\n{TIMING}\nmembers {voters}{steps}\n");
    let mut scenario = Scenario::parse(&text).ok()?;
    title.clone_into(&mut scenario.title);
    Some(scenario)
}

#[cfg(test)]
mod tests {
    use raftworks_check::ViolationDetail;
    use raftworks_sim::Quorums;

    use super::*;
    use crate::quorum::overlap::disjoint_for_sizes;
    use crate::{ids, run_of};

    #[test]
    fn all_unsafe_sizes_fail_as_announced() {
        let mut played = 0;
        for count in 2..=7 {
            let voters = ids(2..=count as u64 + 1);
            for (election, commit) in
                (0..count * count).map(|pair| (pair / count + 1, pair % count + 1))
            {
                let Some(disjoint) = disjoint_for_sizes(&voters, Quorums { election, commit })
                else {
                    continue;
                };
                let text = demonstration(count + 1, &voters, &disjoint)
                    .unwrap()
                    .to_string();
                let run = run_of(&text, 400_000);
                let leaders = disjoint.quorums.each_ref().map(|quorum| quorum[0]);
                let is_announced = |detail: &ViolationDetail| match (disjoint.risk, detail) {
                    (SafetyRisk::TwoLeaders, ViolationDetail::TwoLeaders { first, second, .. }) => {
                        leaders.contains(first) && leaders.contains(second)
                    }
                    (SafetyRisk::LostWrite, ViolationDetail::AppliedDifferently { server, .. }) => {
                        *server == leaders[0]
                    }
                    _ => false,
                };
                let violations = run.world().violations();
                assert!(
                    violations
                        .iter()
                        .any(|violation| is_announced(&violation.detail)),
                    "{text}{violations:?}"
                );
                played += 1;
            }
        }
        assert!(played > 50, "{played}");
    }
}
