//! Why an expectation did not come out, when that is because nobody leads or an answer is
//! missing: what the page answers to "why?", in English.

use std::sync::Arc;

use raftworks_sim::analysis::causes::Question;
use raftworks_sim::{Client, Run, Time, World};
use raftworks_view::why::answer;

use crate::run::Outcome;

/// The reasons of the first that has any, one sentence each; none when it is not for these
/// reasons.
pub(crate) fn why(outcome: &Outcome) -> Vec<String> {
    let mut failed = outcome.verdicts.iter().filter(|verdict| !verdict.holds);
    let reasons = failed.find_map(|failed| {
        let at = failed.decided_at.unwrap_or(outcome.until);
        let run = again(&outcome.run, at);
        let steps = answer(&run, question(run.world())?, 0).steps;
        Some(steps.iter().map(|step| step.sentence().text).collect())
    });
    reasons.unwrap_or_default()
}

/// The same run up to this time, with the outline that answers rest on.
fn again(run: &Run, until: Time) -> Run {
    let (scenario, actions) = (Arc::clone(run.scenario()), run.actions().to_vec());
    let mut run = Run::replay(scenario, run.seed(), actions).with_outline();
    run.seek_time(until);
    run
}

/// Nobody leads, or a client waits: the reader's, or else the one that asked first.
fn question(world: &World) -> Option<Question> {
    if world.leader().is_none() {
        return Some(Question::Silence);
    }
    let waits = |client: &&Client| client.current().is_some();
    let reader = world.clients().first().filter(waits);
    let others = world.clients().iter().filter(waits);
    let first = || others.min_by_key(|client| client.current().and_then(|it| it.asked_at));
    let client = reader.or_else(first)?;
    Some(Question::Waiting(client.id()))
}
