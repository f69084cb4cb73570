//! The `--to` option of `raftworks plan quorum`, which lists the steps of a membership change.

use raftworks_labs::quorum::labels::format_availability;
use raftworks_labs::quorum::membership_plan::{
    ChangeStrategy, MembershipStep, PlanError, StepWarning, plan,
};
use raftworks_sim::{ConfigurationError, MemberChange, Members, Quorums, ServerId};
use serde::Serialize;
use serde_json::json;

use super::QuorumArguments;
use crate::lab::conclude;
use crate::lab::table::{cells, table};

/// Plans for the same membership change, with single-server changes and with joint consensus.
#[derive(Serialize)]
struct PlanReport {
    /// `None` if single-server changes would be unsafe, because old and new quorums need not
    /// overlap.
    one_at_a_time: Option<Vec<PlanStep>>,
    joint_consensus: Vec<PlanStep>,
    /// The reason that etcd, or some of its releases, would refuse `one_at_a_time`.
    #[serde(skip_serializing_if = "Option::is_none")]
    etcd_refusal: Option<String>,
}

#[derive(Serialize)]
struct PlanStep {
    /// The scenario action, or `None` if the leader takes the step automatically.
    action: Option<String>,
    voters: usize,
    fault_tolerance: usize,
    availability: f64,
    #[serde(skip_serializing_if = "Option::is_none")]
    warning: Option<&'static str>,
    #[serde(skip)]
    is_joint: bool,
}

pub(super) fn run(
    from: &Members,
    to: &[ServerId],
    arguments: &QuorumArguments,
) -> Result<u8, String> {
    let json = arguments.json;
    let steps = |strategy| plan(from, to, strategy, &arguments.failures());

    let joint_consensus = match steps(ChangeStrategy::JointConsensus) {
        Ok(steps) => steps,
        Err(error @ (PlanError::InvalidConfiguration(_) | PlanError::TooManyVoters(_))) => {
            return Err(format!("--to: {error}"));
        }
        Err(
            error @ (PlanError::Unavailable | PlanError::LosesQuorum | PlanError::CannotCatchUp(_)),
        ) => {
            let reason = error.to_string();
            return conclude(json, &json!({ "no_plan": reason }), "", false, &reason);
        }
    };
    let one_at_a_time = match steps(ChangeStrategy::SingleServer) {
        Ok(steps) => Some(steps),
        Err(PlanError::InvalidConfiguration(ConfigurationError::Disjoint(_))) => None,
        Err(error) => return Err(format!("--to: {error}")),
    };

    // The plan starts by removing the other voters that are down.
    let down = to.iter().filter(|id| arguments.down().contains(id)).count();
    let report = PlanReport {
        etcd_refusal: etcd_refusal(one_at_a_time.as_deref().unwrap_or_default(), down),
        one_at_a_time: one_at_a_time.map(|steps| steps.into_iter().map(plan_step).collect()),
        joint_consensus: joint_consensus.into_iter().map(plan_step).collect(),
    };
    let summary = "the target membership can be reached safely";
    conclude(json, &report, &format_report(&report), true, summary)
}

/// Says which step etcd's `--strict-reconfig-check` refuses while `down` voters are down.
///
/// etcd adds a member, even a learner, only if the running voters would be a majority with one more
/// voter. Before 3.5.30 and 3.6.11, it required all voters.
fn etcd_refusal(steps: &[MembershipStep], down: usize) -> Option<String> {
    if down == 0 {
        return None;
    }

    // Each later addition has more running voters, so the first one decides.
    let (change, voters) = steps.iter().find_map(|step| match &step.change {
        Some(change @ MemberChange::AddLearner(_)) => Some((change, step.voters)),
        _ => None,
    })?;
    let subject = if voters - down < Quorums::majority(voters + 1).commit {
        "etcd refuses"
    } else {
        "etcd before 3.5.30 and 3.6.11 refuses"
    };
    Some(format!(
        "{subject} \"{change}\" with {down} of {voters} voters down. Restart or remove those first."
    ))
}

fn plan_step(step: MembershipStep) -> PlanStep {
    PlanStep {
        action: step.change.map(|change| change.to_string()),
        voters: step.voters,
        fault_tolerance: step.fault_tolerance,
        availability: step.availability,
        warning: step.warning.map(|warning| match warning {
            StepWarning::Fewer => "lower than before",
            StepWarning::Even => "even number of voters",
        }),
        is_joint: step.is_joint,
    }
}

fn format_report(report: &PlanReport) -> String {
    let single = match &report.one_at_a_time {
        Some(steps) => steps_table(steps),
        None => "  Unsafe: the old and new quorums may not overlap.\n".to_owned(),
    };
    let joint = steps_table(&report.joint_consensus);
    let refusal = report.etcd_refusal.as_ref();
    let refusal = refusal.map_or(String::new(), |sentence| format!("  {sentence}\n"));
    format!("One server at a time:\n{single}{refusal}With joint consensus:\n{joint}")
}

fn steps_table(steps: &[PlanStep]) -> String {
    if steps.is_empty() {
        return "  No changes are needed.\n".to_owned();
    }

    let mut rows = vec![cells([
        "  Action",
        "Fault tolerance",
        "Availability",
        "Note",
    ])];
    for step in steps {
        let action = step.action.as_deref().unwrap_or("(automatic)");
        let joint = step.is_joint.then_some("joint configuration");
        let note = step.warning.or(joint).unwrap_or_default();
        rows.push(vec![
            format!("  {action}"),
            step.fault_tolerance.to_string(),
            format_availability(step.availability),
            note.to_owned(),
        ]);
    }
    table(&rows)
}
