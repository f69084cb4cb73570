//! The writes that give a new cluster its first entries. The user did not send them, so the history,
//! and the card, the panel and the buttons of the user's client, leave them out.

use raftworks_scenario::{Scenario, ScenarioWorld};
use raftworks_sim::{Action, Client, ClientId};

/// The steps of the writes.
pub(crate) const STEPS: &str = "when leader write x=1 to leader\n\
                                then when reply write x=2\n\
                                then when reply write x=3\n";

/// Returns whether the request of `client` with this sequence number is one of [`STEPS`].
pub(crate) fn is_setup_write(scenario: &Scenario, client: &Client, sequence: u64) -> bool {
    client.id() == ClientId::USER && !client.is_user_request(sequence) && is_new_cluster(scenario)
}

/// Returns whether `action` could only resend or abandon one of [`STEPS`].
pub(crate) fn concerns_setup_write(world: &ScenarioWorld, action: &Action) -> bool {
    let Some(user) = world.clients().first() else {
        return false;
    };
    let request = match action {
        Action::SendAgain { .. } => user.request_to_resend(),
        Action::Abandon(ClientId::USER) if user.last_user_request().is_none() => {
            user.current().map(|pending| &pending.invocation)
        }
        _ => None,
    };
    request.is_some_and(|request| is_setup_write(world.scenario(), user, request.sequence()))
}

/// Returns whether `scenario` has a step that acts, other than [`STEPS`] and the saved actions.
pub(crate) fn has_scripted_action(scenario: &Scenario) -> bool {
    let actions = scenario
        .steps
        .iter()
        .filter(|step| !step.is_saved_action() && step.directive.action().is_some());
    match actions.count() {
        0 => false,
        count => count > STEPS.lines().count() || !is_new_cluster(scenario),
    }
}

/// Returns whether [`STEPS`] are the only requests that `scenario` sends. It may have captions,
/// faults and saved actions as well.
pub(crate) fn is_new_cluster(scenario: &Scenario) -> bool {
    let requests = scenario.steps.iter().filter(|step| {
        !step.is_saved_action() && step.directive.action().is_some_and(Action::is_request)
    });
    requests.map(ToString::to_string).eq(STEPS.lines())
}
