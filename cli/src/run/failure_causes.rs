//! Explains why an `expect` line of a scenario failed, if the cause is a missing leader or an
//! unanswered client request. The web playground shows the same explanation.

use std::sync::Arc;

use raftworks_sim::analysis::causes::CausalQuery;
use raftworks_sim::{Client, Run, Time, World};
use raftworks_view::explain::why::answer;

use crate::run::RunResult;

/// Returns the causes of the first failed expectation that can be explained, one sentence each. The
/// list is empty if there is no such expectation.
pub(crate) fn failure_causes(result: &RunResult) -> Vec<String> {
    // The explanations need another run, and assume the decisions of the core.
    if result.program.is_some() {
        return Vec::new();
    }
    let mut failed = result.expectations.iter().filter(|verdict| !verdict.holds);
    let reasons = failed.find_map(|failed| {
        let at = failed.decided_at.unwrap_or(result.until);
        let run = replay_with_index(&result.run, at);
        let steps = answer(&run, choose_query(run.world())?, 0).steps;
        Some(steps.iter().map(|step| step.sentence().text).collect())
    });
    reasons.unwrap_or_default()
}

/// Replays the run up to `until` with the event index that explanations require.
fn replay_with_index(run: &Run, until: Time) -> Run {
    let (scenario, actions) = (Arc::clone(run.scenario()), run.actions().to_vec());
    let mut run = Run::replay(scenario, run.seed(), actions).with_event_index();
    run.seek_time(until);
    run
}

/// Chooses what to explain: the missing leader, else the user's pending request, else the oldest
/// pending request.
fn choose_query(world: &World) -> Option<CausalQuery> {
    if world.leader().is_none() {
        return Some(CausalQuery::NoProgress);
    }
    let is_waiting = |client: &&Client| client.current().is_some();
    let user = world.clients().first().filter(is_waiting);
    let others = world.clients().iter().filter(is_waiting);
    let oldest = || others.min_by_key(|client| client.current().and_then(|it| it.first_sent_at));
    let client = user.or_else(oldest)?;
    Some(CausalQuery::Waiting(client.id()))
}
