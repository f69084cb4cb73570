//! Describes how far a client's request has come.

use raftworks_scenario::RequestStage;
use raftworks_sim::{ClientId, CommandResult, Invocation};

use super::names::{self, MAX_QUOTED_CHARS};
use crate::markup::shorten;
use crate::t;

/// Describes a stage of a request, as in "your write x = 4 succeeds".
pub(crate) fn request_stage(
    client: ClientId,
    invocation: &Invocation,
    stage: &RequestStage,
) -> String {
    let operation = names::request(invocation);
    let request = match client {
        ClientId::USER => t!("request-yours", request = operation),
        ClientId(client) => t!("request-of-client", client, request = operation),
    };

    let is_command = matches!(invocation, Invocation::Command(_));
    match stage {
        RequestStage::Waiting if is_command => t!("request-waiting.write", request),
        RequestStage::Waiting => t!("request-waiting", request),
        RequestStage::Sent(server) => t!("request-sent", request, server),
        RequestStage::NoQuorum(server) if is_command => {
            t!("request-no-quorum.write", request, server)
        }
        RequestStage::NoQuorum(server) => t!("request-no-quorum", request, server),
        RequestStage::Retried(server) => t!("request-retried", request, server),
        RequestStage::Repeated(server) => t!("request-repeated", request, server),
        RequestStage::NotLeader(server) => t!("request-not-leader", request, server),
        RequestStage::Refused(server) => t!("request-refused", request, server),
        RequestStage::Overwritten(server) => t!("request-overwritten", request, server),
        RequestStage::Failed(server) => t!("request-failed", request, server),
        RequestStage::Completed(result) => result_text(&request, result),
        RequestStage::Stale(result) => t!("request-stale", result = result_text(&request, result)),
        RequestStage::Abandoned if is_command => t!("request-abandoned.write", request),
        RequestStage::Abandoned => t!("request-abandoned", request),
        RequestStage::Lost => t!("request-lost", request),
        RequestStage::AppliedUnacknowledged => t!("request-unacknowledged", request),
        RequestStage::DuplicateSkipped => t!("request-skipped.duplicate", request),
        RequestStage::Expired => t!("request-skipped", request),
    }
}

fn result_text(request: &str, result: &CommandResult) -> String {
    match result {
        CommandResult::Done => t!("request-succeeded", request),
        CommandResult::Value { value } => {
            let value = shorten(names::value_or_nothing(value.as_deref()), MAX_QUOTED_CHARS);
            t!("request-value", request, value)
        }
        CommandResult::Mismatch { .. } => t!("request-mismatch", request),
        CommandResult::Expired => t!("request-expired", request),
    }
}
