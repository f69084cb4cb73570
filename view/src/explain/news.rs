//! Composes the caption of a run without a script: the latest [`SignificantEvent`], and the
//! cluster's status.
//!
//! The event is the headline, in the past tense, until a newer event or an action replaces it. It
//! never hides the present: while writes do not complete, or after a violation, the status is the
//! headline, and the status's warnings are always shown.

use raftworks_sim::check::history::OperationStatus;
use raftworks_sim::{
    ClientId, CommandKind, Invocation, JoinStage, MessageKind, ServerId, SignificantEvent,
    StepDownReason, World,
};

use super::status::{Claim, ClusterStatus, describe_request};
use crate::describe::{self, capitalize, number_word};
use crate::timeline::caption_pacing::split_first_sentence;
use crate::{i18n, t};

/// Maximum length of a headline that consists of several sentences, in characters.
const MAX_HEADLINE_CHARS: usize = 60;
/// Length in characters up to which optional sentences are added to the details.
const MAX_DETAILS_CHARS: usize = 165;
/// Number of recent operations, of all clients, among which an abandoned write is reported.
const RECENT_OPERATIONS: usize = 256;

/// Returns the headline and the details for `world`, which has this `status`.
pub fn caption(world: &World, status: &ClusterStatus) -> (String, String) {
    let abandoned = abandoned_write(world).unwrap_or_default();
    let mut events = world.significant_events();
    match events.next() {
        Some(latest) if status.is_serving && world.violations().is_empty() => {
            let (headline, explanation) = describe_event(latest);
            let earlier = events
                .next()
                .map(|it| t!("news-earlier", event = describe_event(it).0));
            let is_harmless = matches!(latest, SignificantEvent::AppendedAgain { .. })
                && world.ever_disabled_rules().is_empty();
            let reassurance = is_harmless.then(|| t!("news-applied-once").to_owned());
            let context = [reassurance, explanation];
            (
                headline,
                details(context, &abandoned, &status.claims, earlier),
            )
        }
        latest => {
            let (mut headline, mut rest) = (status.headline.as_str(), "");
            if headline.chars().count() > MAX_HEADLINE_CHARS {
                (headline, rest) = split_first_sentence(headline);
            }
            let details = join([rest, &abandoned, &status.details]);
            let with_event = latest.map(|it| join([&describe_event(it).0, &details]));
            let details = with_event.filter(|it| fits(it)).unwrap_or(details);
            (headline.to_owned(), details)
        }
    }
}

/// Reports the outcome of a write that the user stopped waiting for, while it is one of their last
/// two requests.
fn abandoned_write(world: &World) -> Option<String> {
    let history = world.history();
    let recent = (0..history.len()).rev().take(RECENT_OPERATIONS);
    let records = recent.filter_map(|number| history.get(number));
    let mut own = records.filter(|it| it.client == ClientId::USER).take(2);
    let record = own.find(|it| {
        matches!(it.status, OperationStatus::Abandoned { .. })
            && matches!(&it.invocation, Invocation::Command(command)
                if !matches!(command.kind(), CommandKind::Get))
    })?;
    let request = describe_request(&record.invocation);
    Some(if record.effect.is_some() {
        t!("news-abandoned-applied", request)
    } else {
        t!("news-abandoned", request)
    })
}

/// Returns `notice` and the warnings among `claims`, preceded by as much `context` as fits. If there
/// is room left, names the leader and ends with the `earlier` event.
fn details(
    context: [Option<String>; 2],
    notice: &str,
    claims: &[Claim],
    earlier: Option<String>,
) -> String {
    let warnings = claims.iter().filter(|claim| is_warning(claim));
    let warnings = join([notice, &i18n::join(warnings.map(Claim::text), " ")]);
    let mut opening = String::new();
    for sentence in context.into_iter().flatten() {
        if fits(&join([&opening, &sentence, &warnings])) {
            opening = join([&opening, &sentence]);
        }
    }
    let present = join([&opening, &warnings]);
    let earlier = earlier.filter(|it| fits(&join([&present, it])));
    let earlier = earlier.unwrap_or_default();
    let leader = claims.iter().find(|claim| names_leader(claim));
    let with_leader = leader.map(|claim| join([&present, &claim.text(), &earlier]));
    with_leader
        .filter(|it| fits(it))
        .unwrap_or_else(|| join([&present, &earlier]))
}

fn names_leader(claim: &Claim) -> bool {
    matches!(
        claim,
        Claim::Healthy(_) | Claim::SingleVoter(_) | Claim::WritesContinue(_) | Claim::Leads(_)
    )
}

fn is_warning(claim: &Claim) -> bool {
    let is_background = matches!(
        claim,
        Claim::QuorumRemains(_)
            | Claim::Quorums(..)
            | Claim::JointQuorums(..)
            | Claim::Tolerates(_)
            | Claim::Learners(_)
            | Claim::Witnesses(_)
    );
    !is_background && !names_leader(claim)
}

fn fits(details: &str) -> bool {
    details.chars().count() <= MAX_DETAILS_CHARS
}

fn join<const N: usize>(sentences: [&str; N]) -> String {
    i18n::join(sentences.into_iter().filter(|it| !it.is_empty()), " ")
}

/// Returns a sentence that reports `event`, and possibly one that explains it.
fn describe_event(event: &SignificantEvent) -> (String, Option<String>) {
    match event {
        SignificantEvent::Elected { leader, term } => (t!("news-elected", leader, term), None),
        SignificantEvent::SteppedDown { leader, reason } => {
            let headline = match reason {
                StepDownReason::HigherTerm { from, .. } => t!("news-deposed", leader, from),
                StepDownReason::NoQuorum => t!("news-no-quorum", leader),
                StepDownReason::DiskStalled => t!("news-disk-stalled", leader),
                _ => t!("news-stepped-down", leader),
            };
            (headline, None)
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
            let headline = if first == last {
                t!("news-overwritten-entry", first, servers)
            } else {
                t!("news-overwritten-entries", first, last, servers)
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
            (headline, Some(t!("news-snapshot-details", last)))
        }
        SignificantEvent::Dropped {
            message,
            entry,
            is_retried,
        } => {
            let retry = is_retried.then(|| match (entry, message.kind) {
                (Some(index), _) => t!("news-entry-resent", index),
                (_, MessageKind::Request | MessageKind::Response) => {
                    t!("news-client-retried").to_owned()
                }
                _ => t!("news-later-message").to_owned(),
            });
            let contents = entry.map(|index| t!("news-dropped-entry", index));
            let headline = t!("news-dropped", message = describe::message(*message));
            (capitalize(&headline), retry.or(contents))
        }
        SignificantEvent::AppendedAgain {
            earlier: (first_leader, first),
            later: (leader, index),
        } => (
            t!("news-appended-again").to_owned(),
            Some(t!(
                "news-appended-again-details",
                first,
                first_leader,
                index,
                leader
            )),
        ),
        SignificantEvent::Redirected { from, to } => (
            t!("news-redirected", from, to),
            Some(t!("news-redirected-details").to_owned()),
        ),
        SignificantEvent::Joining(server, stage) => {
            let (headline, explanation) = describe_join(*server, stage);
            (headline, Some(explanation))
        }
    }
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
            capitalize(&describe::skip_reason(reason)) + ".",
        ),
    }
}
