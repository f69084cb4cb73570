//! Composes the caption of a run without a script: the latest [`SignificantEvent`], and the
//! cluster's status.
//!
//! The event is the headline, in the past tense, until a newer event or an action replaces it. It
//! never hides the present: while writes do not complete, or after a violation, the status is the
//! headline, and the status's warnings are always shown.

use raftworks_scenario::{DataLoss, JoinStage, ScenarioWorld, SignificantEvent};
use raftworks_sim::{MessageId, MessageKind, Position, ServerId, StepDownReason};

use super::status::{Claim, ClusterStatus, describe_request};
use crate::describe::{self, capitalize, number_word};
use crate::timeline::split_first_sentence;
use crate::{about_servers, i18n, t};

/// Maximum length of a headline that consists of several sentences, in characters.
const MAX_HEADLINE_CHARS: usize = 60;
/// Length in characters up to which optional sentences are added to the details.
const MAX_DETAILS_CHARS: usize = 165;

/// Returns the headline and the details for `world`, which has this `status`.
pub fn caption(world: &ScenarioWorld, status: &ClusterStatus) -> (String, String) {
    let mut events = world.significant_events();
    match events.next() {
        Some(latest) if status.is_serving && world.violations().is_empty() => {
            let (headline, explanation) = describe_event(latest);
            let earlier = events
                .next()
                .map(|event| t!("news-earlier", event = describe_event(event).0));
            (headline, details(explanation, &status.claims, earlier))
        }
        latest => {
            let (mut headline, mut rest) = (status.headline.as_str(), "");
            if headline.chars().count() > MAX_HEADLINE_CHARS {
                (headline, rest) = split_first_sentence(headline);
            }
            let details = join([rest, &status.details]);
            let with_event = latest.map(|event| join([&describe_event(event).0, &details]));
            let details = with_event.filter(|text| fits(text)).unwrap_or(details);
            (headline.to_owned(), details)
        }
    }
}

/// Returns the warnings among `claims`, preceded by the `explanation` if it fits. If there is room
/// left, names the leader and ends with the `earlier` event.
pub(super) fn details(
    explanation: Option<String>,
    claims: &[Claim],
    earlier: Option<String>,
) -> String {
    let warnings = claims.iter().filter(|claim| claim.is_warning());
    let mut present = i18n::join(warnings.map(Claim::text), " ");
    if let Some(explanation) = explanation {
        let explained = join([&explanation, &present]);
        if fits(&explained) {
            present = explained;
        }
    }
    let earlier = earlier.filter(|text| fits(&join([&present, text])));
    let earlier = earlier.unwrap_or_default();
    let leader = claims.iter().find(|claim| claim.names_leader());
    let with_leader = leader.map(|claim| join([&present, &claim.text(), &earlier]));
    with_leader
        .filter(|text| fits(text))
        .unwrap_or_else(|| join([&present, &earlier]))
}

fn fits(details: &str) -> bool {
    details.chars().count() <= MAX_DETAILS_CHARS
}

pub(super) fn join<const N: usize>(sentences: [&str; N]) -> String {
    i18n::join(
        sentences
            .into_iter()
            .filter(|sentence| !sentence.is_empty()),
        " ",
    )
}

/// Returns a sentence that reports `event`, and possibly one that explains it.
pub(super) fn describe_event(event: &SignificantEvent) -> (String, Option<String>) {
    match event {
        SignificantEvent::Elected { leader, term } => (t!("news-elected", leader, term), None),
        SignificantEvent::SteppedDown { leader, reason } => {
            (describe_step_down(*leader, Some(*reason)), None)
        }
        SignificantEvent::DisruptionPrevented {
            server,
            leader,
            term,
        } => (
            t!("news-pre-vote", server),
            Some(t!("news-pre-vote-details", server, leader, term)),
        ),
        SignificantEvent::Overwritten {
            servers,
            first,
            last,
            leader,
        } => {
            let servers = describe::servers_or_count(servers);
            let entries = describe::entries(*first, *last);
            let headline = if *first == last.index {
                t!("news-overwritten-entry", entries, servers)
            } else {
                t!("news-overwritten-entries", entries, servers)
            };
            (
                capitalize(&headline),
                Some(t!("news-overwritten-details", leader)),
            )
        }
        SignificantEvent::SnapshotSent {
            leader,
            follower,
            last,
            is_installed,
        } => {
            let headline = if *is_installed {
                t!("news-snapshot-installed", leader, follower)
            } else {
                t!("news-snapshot-started", leader, follower)
            };
            let entry = describe::entry(*last);
            (headline, Some(t!("news-snapshot-details", entry)))
        }
        SignificantEvent::Dropped {
            message,
            entry,
            is_retried,
        } => describe_drop(*message, *entry, *is_retried),
        SignificantEvent::AppendedAgain { earlier, later } => {
            let details = t!(
                "news-appended-again-details",
                first = describe::entry(earlier.1),
                first_leader = earlier.0,
                entry = describe::entry(later.1),
                leader = later.0
            );
            (t!("news-appended-again").to_owned(), Some(details))
        }
        SignificantEvent::Redirected { from, to } => (
            t!("news-redirected", from, to),
            Some(t!("news-redirected-details").to_owned()),
        ),
        SignificantEvent::AbandonedWriteApplied { write } => {
            let request = describe_request(write);
            (t!("news-abandoned-applied", request), None)
        }
        SignificantEvent::AbandonedWriteOverwritten { write, entry } => {
            let (request, entry) = (describe_request(write), describe::entry(*entry));
            let details = t!("news-write-overwritten-details", entry);
            (t!("news-write-overwritten", request), Some(details))
        }
        SignificantEvent::StaleRead {
            read,
            server,
            missed,
        } => {
            let (request, write) = (describe_request(read), describe_request(missed));
            let details = t!("news-stale-read-details", server, write);
            (t!("news-stale-read", request), Some(details))
        }
        SignificantEvent::TransferTimedOut { leader, target } => {
            (t!("news-transfer-timed-out", leader, target), None)
        }
        SignificantEvent::DataErased(servers, loss) => (describe_data_loss(servers, *loss), None),
        SignificantEvent::Removed(servers) => (about_servers!(servers, "news-removed"), None),
        SignificantEvent::Joining(server, stage) => {
            let (headline, explanation) = describe_join(*server, stage);
            (headline, Some(explanation))
        }
    }
}

/// Returns a sentence that reports that `leader` stepped down, with the `reason` if it is known.
pub fn describe_step_down(leader: ServerId, reason: Option<StepDownReason>) -> String {
    match reason {
        Some(StepDownReason::HigherTerm { from, .. }) => t!("news-deposed", leader, from),
        Some(StepDownReason::NoQuorum) => t!("news-no-quorum", leader),
        Some(StepDownReason::Removed { .. }) => t!("news-no-longer-voter", leader),
        _ => t!("news-stepped-down", leader),
    }
}

/// Returns a sentence that reports the `loss` of data on `servers`.
pub(super) fn describe_data_loss(servers: &[ServerId], loss: DataLoss) -> String {
    match loss {
        DataLoss::Wiped => about_servers!(servers, "news-wiped"),
        DataLoss::RolledBack => about_servers!(servers, "news-rolled-back"),
        DataLoss::Truncated => about_servers!(servers, "news-truncated"),
    }
}

fn describe_drop(
    message: MessageId,
    entry: Option<Position>,
    is_retried: bool,
) -> (String, Option<String>) {
    let is_client_message = matches!(message.kind, MessageKind::Request | MessageKind::Response);
    let details = match entry.map(describe::entry) {
        Some(entry) if is_retried => Some(t!("news-entry-resent", entry)),
        Some(entry) => Some(t!("news-dropped-entry", entry)),
        None if !is_retried => None,
        None if is_client_message => Some(t!("news-client-retried").to_owned()),
        None => Some(t!("news-later-message").to_owned()),
    };
    let headline = t!("news-dropped", message = describe::message(message));
    (capitalize(&headline), details)
}

fn describe_join(server: ServerId, stage: &JoinStage) -> (String, String) {
    match stage {
        JoinStage::Started => (
            t!("news-started", server),
            t!("news-started-details").to_owned(),
        ),
        JoinStage::Learner => (
            t!("news-learner", server),
            t!("news-learner-details").to_owned(),
        ),
        JoinStage::CaughtUp => (
            t!("news-caught-up", server),
            t!("news-caught-up-details").to_owned(),
        ),
        JoinStage::Voter { quorum, voters } => {
            let (quorum, voters) = (number_word(*quorum), number_word(*voters));
            (
                t!("news-voter", server),
                t!("news-voter-details", quorum, voters),
            )
        }
        JoinStage::Refused(reason) => (
            t!("news-refused", server),
            capitalize(&reason.to_string()) + ".",
        ),
    }
}
