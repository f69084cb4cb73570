//! States what has become of the latest read or write that the user has sent.

use raftworks_check::OperationRecord;
use raftworks_check::downtime::Downtime;
use raftworks_check::history::OperationStatus;
use raftworks_scenario::{Run, ScenarioWorld, SignificantEvent};
use raftworks_sim::{Client, ClientId, CommandResult, Invocation, ServerId};

use super::news;
use super::status::{Claim, ClusterStatus, describe_request, truncate};
use crate::{i18n, t};

/// A request of a client that the user operates, and its outcome so far.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct RequestResult {
    /// The sender.
    pub client: ClientId,
    /// The request.
    pub request: Invocation,
    /// The server that responded or, until then, the one to which the request was last sent.
    pub server: ServerId,
    /// The outcome.
    pub outcome: Outcome,
    /// The event that sent the request or, once it has ended, the one that ended it.
    event: u64,
}

/// The outcome of a request, as its client knows it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Outcome {
    /// The client has no result yet.
    Waiting,
    /// The server responded that it is not the leader, and the client gave up.
    Redirected,
    /// The server responded that it could not serve the request, and the client gave up.
    Refused,
    /// The client got this result, this many microseconds after its first attempt.
    Completed(CommandResult, u64),
}

impl RequestResult {
    /// Returns the request that was last sent or ended, unless it ended without a response.
    pub fn latest(world: &ScenarioWorld) -> Option<RequestResult> {
        let clients = world
            .clients()
            .iter()
            .filter(|client| !client.is_generated());
        let records = clients.filter_map(|client| last_sent(world, client));
        let record = records.max_by_key(|record| last_change(record))?;

        let contacted = record.contacted.servers().last()?;
        let (server, outcome) = match &record.status {
            OperationStatus::Pending => (contacted, Outcome::Waiting),
            OperationStatus::Completed {
                at, by, outcome, ..
            } => {
                let latency_us = at.time.0 - record.invoked.time.0;
                (*by, Outcome::Completed(outcome.clone(), latency_us))
            }
            OperationStatus::Abandoned { .. } => (contacted, refusal_of(world, record)?),
            OperationStatus::Failed { .. } => return None,
        };
        Some(RequestResult {
            client: record.client,
            request: record.invocation.clone(),
            server,
            outcome,
            event: last_change(record),
        })
    }

    /// Returns the sentence that states the outcome.
    pub fn headline(&self, world: &ScenarioWorld) -> String {
        // The user operates the clients on both sides of a partition, so neither is "you".
        let has_sides = world
            .side_clients()
            .is_some_and(|clients| clients.sides.is_some());
        let (who, whose) = match self.client {
            ClientId::USER if !has_sides => {
                (t!("latest-you").to_owned(), t!("latest-your").to_owned())
            }
            ClientId(client) => (t!("latest-client", client), t!("latest-clients", client)),
        };
        let request = describe_request(&self.request);
        let key = truncate(self.request.key());
        match &self.outcome {
            Outcome::Waiting => t!("latest-waiting", whose, request),
            Outcome::Redirected | Outcome::Refused => t!("latest-refused", whose, request),
            Outcome::Completed(result, _) => match result {
                CommandResult::Done => t!("latest-succeeded", whose, request),
                CommandResult::Value { value: Some(value) } => {
                    t!("latest-value", who, key, value = truncate(value))
                }
                CommandResult::Value { value: None } => t!("latest-no-value", who, key),
                CommandResult::Mismatch { .. } => t!("latest-mismatch", whose, key),
                _ => t!("latest-unknown", whose, request),
            },
        }
    }

    fn details(&self) -> String {
        let server = self.server;
        match self.outcome {
            Outcome::Waiting => t!("latest-sent", server),
            Outcome::Refused => t!("latest-not-served", server),
            Outcome::Redirected => t!("fate-refused-details", server),
            Outcome::Completed(_, latency_us) => t!(
                "latest-latency",
                server,
                duration = i18n::duration(latency_us)
            ),
        }
    }

    /// Returns whether the user has sent requests, and has injected no fault since this result.
    fn is_news(&self, run: &Run) -> bool {
        let mut has_requested = false;
        for action in run
            .actions()
            .iter()
            .take_while(|action| action.number < run.moment())
        {
            if action.action.is_request() {
                has_requested |= action.number <= self.event;
            } else if action.number > self.event {
                return false;
            }
        }
        has_requested
    }
}

/// Returns the headline and the details, if the result of a request is the latest news.
pub(super) fn caption(run: &Run, status: &ClusterStatus) -> Option<(String, String)> {
    let world = run.world();
    let result = RequestResult::latest(world).filter(|result| result.is_news(run))?;

    // The status says more about a request that is overdue.
    if result.outcome == Outcome::Waiting && result.client == ClientId::USER && !status.is_serving {
        return None;
    }
    if has_weightier_news(world) {
        let (headline, details) = news::caption(world, status);
        return Some((headline, news::join([&result.headline(world), &details])));
    }

    let mut explanation = result.details();
    let quorum = status
        .claims
        .iter()
        .find(|claim| matches!(claim, Claim::Available { .. }));
    if let (Outcome::Waiting, Invocation::Command(_), Some(quorum)) =
        (&result.outcome, &result.request, quorum)
    {
        explanation = news::join([&explanation, &quorum.text()]);
    }

    let event = world.significant_events().next();
    let event = event.map(|event| news::describe_event(event).0);
    let details = news::details(Some(explanation), &status.claims, event);
    Some((result.headline(world), details))
}

/// Returns whether there is an outage, a violation or a surprise that the result must not hide.
fn has_weightier_news(world: &ScenarioWorld) -> bool {
    let outage = world.downtime().and_then(Downtime::unavailable_since);
    let is_surprising = matches!(
        world.significant_events().next(),
        Some(
            SignificantEvent::StaleRead { .. }
                | SignificantEvent::AbandonedWriteApplied { .. }
                | SignificantEvent::AbandonedWriteOverwritten { .. }
        )
    );
    outage.is_some() || is_surprising || !world.violations().is_empty()
}

/// Returns the outcome of an abandoned request, if its client gave up because of a refusal.
fn refusal_of(world: &ScenarioWorld, record: &OperationRecord) -> Option<Outcome> {
    let refusal = world.side_clients()?.refusal?;
    let is_same =
        (refusal.client, refusal.sequence) == (record.client, record.invocation.sequence());
    // If the request went to another server too, that one may still serve it.
    let is_only_recipient =
        record.contacted.count() == 1 && record.contacted.servers().last() == Some(refusal.server);
    if !is_same || !is_only_recipient {
        return None;
    }
    Some(if refusal.is_redirect {
        Outcome::Redirected
    } else {
        Outcome::Refused
    })
}

fn last_sent<'a>(world: &'a ScenarioWorld, client: &Client) -> Option<&'a OperationRecord> {
    let sequence = client.sequence - client.queued().count() as u64;
    world.history().get_by_sequence(client.id(), sequence)
}

fn last_change(record: &OperationRecord) -> u64 {
    record.ended().unwrap_or(record.invoked).event
}
