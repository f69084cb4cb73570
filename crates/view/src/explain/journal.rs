//! Words the lines of a run's [journal](Run::journal), which the playground calls its history.
//!
//! Each line stands alone: it names its server or its request, and refers to no other line. Like
//! the labels of the cluster view, it is in the present tense.

use raftworks_scenario::significant::{JournalLine, ScriptEnd};
use raftworks_scenario::{JoinStage, RequestStage, Run, Scenario, SignificantEvent};
use raftworks_sim::{Action, ServerId, StepDownReason, Time};

use crate::describe::{self, capitalize, is_reverse};
use crate::i18n;
use crate::server_names::server_name;
use crate::setup::{has_scripted_action, is_new_cluster};
use crate::{about_servers, t};

/// A line of the history, as it is shown.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Line {
    /// The position in the journal.
    pub index: usize,
    /// The sentence, without a period.
    pub text: String,
    /// The time of the first occurrence.
    pub time: Time,
    /// The number of occurrences.
    pub count: u32,
    /// Whether the line gives the outcome of a request.
    pub is_outcome: bool,
    /// Whether the line is about a request of the user.
    is_from_user: bool,
    /// Whether the line is about the script rather than the cluster.
    is_about_script: bool,
}

/// Returns the first `end` lines of the journal of `run`, newest first.
///
/// It omits the writes that prepare a new cluster.
pub fn lines(run: &Run, end: usize) -> impl Iterator<Item = Line> {
    (0..end).rev().filter_map(move |index| line(run, index))
}

/// Returns the last line about the cluster before the playhead, for views that have no room for the
/// list.
pub fn newest_line(run: &Run) -> Option<String> {
    let newest = newest_about_cluster(run)?;
    Some(t!("journal-newest", line = newest.text))
}

/// Returns the [`newest_line`] for a screen reader. It is empty if [`user_requests_since`] reports
/// that line.
pub fn spoken_newest_line(run: &Run) -> String {
    match newest_about_cluster(run) {
        Some(newest) if !newest.is_from_user => t!("journal-newest", line = newest.text),
        _ => String::new(),
    }
}

/// Returns the lines about the user's requests from event `moment` up to the playhead, oldest
/// first.
pub fn user_requests_since(run: &Run, moment: u64) -> impl Iterator<Item = String> {
    let journal = run.journal();
    (journal.lines_before(moment)..journal.lines_before(run.moment()))
        .filter_map(|index| line(run, index))
        .filter(|line| line.is_from_user)
        .map(|line| line.text)
}

/// Skips the end of the script, which would always hide the script's last action.
fn newest_about_cluster(run: &Run) -> Option<Line> {
    lines(run, run.journal().lines_before(run.moment())).find(|line| !line.is_about_script)
}

fn line(run: &Run, index: usize) -> Option<Line> {
    let all = run.journal().lines();
    let line = all.get(index)?;

    // A fault in both directions of a link takes two actions, and gets one line.
    if index > 0 && is_way_back(all.get(index - 1)?, line) {
        return None;
    }
    let is_two_way = all
        .get(index + 1)
        .is_some_and(|next| is_way_back(line, next));

    let is_from_user = match line.event {
        SignificantEvent::Request {
            is_from_user: false,
            ..
        } if is_new_cluster(run.scenario()) => return None,
        SignificantEvent::Request { is_from_user, .. } => is_from_user,
        // Captions, and the writes that prepare a new cluster, leave no gap when they end.
        SignificantEvent::Script(ScriptEnd::Finished) if !has_scripted_action(run.scenario()) => {
            return None;
        }
        _ => false,
    };

    let is_tampered = line.tampering.is_some();
    let text = match line.event {
        // These lines would take an attacker's message for that of its apparent sender.
        SignificantEvent::LogBehind { .. } if is_tampered => return None,
        SignificantEvent::SteppedDown {
            leader,
            reason: StepDownReason::HigherTerm { .. },
        } if is_tampered => t!("journal-deposed.attacker", leader),
        SignificantEvent::SnapshotSent {
            follower,
            is_installed: true,
            ..
        } if is_tampered => does(follower, t!("does-install-snapshot")),
        _ => event_text(&line.event, is_two_way, run.scenario()),
    };
    Some(Line {
        index,
        text: capitalize(text.trim_end_matches('.')),
        time: line.time,
        count: line.count,
        is_outcome: is_outcome(&line.event),
        is_from_user,
        is_about_script: matches!(line.event, SignificantEvent::Script(_)),
    })
}

fn is_outcome(event: &SignificantEvent) -> bool {
    use RequestStage::{NoQuorum, NotLeader, Retried, Sent, Waiting};

    let SignificantEvent::Request { stage, .. } = event else {
        return false;
    };
    !matches!(
        stage,
        Waiting | Sent(_) | Retried(_) | NoQuorum(_) | NotLeader(_)
    )
}

fn is_way_back(first: &JournalLine, second: &JournalLine) -> bool {
    match (&first.event, &second.event) {
        (
            SignificantEvent::Acted { action: there, .. },
            SignificantEvent::Acted { action: back, .. },
        ) => {
            let has_two_way_wording = matches!(
                there,
                Action::Cut { .. } | Action::Restore { .. } | Action::SetLink { .. }
            );
            has_two_way_wording && first.time == second.time && is_reverse(there, back)
        }
        _ => false,
    }
}

fn event_text(event: &SignificantEvent, is_two_way: bool, scenario: &Scenario) -> String {
    match event {
        SignificantEvent::Crashed(servers) => about_servers!(servers, "journal-crash"),
        SignificantEvent::Restarted(servers) => about_servers!(servers, "journal-restart"),
        SignificantEvent::Acted { action, groups } => {
            describe::performed_action(action, groups, is_two_way, &scenario.cluster)
        }
        SignificantEvent::Campaigned(server) => does(*server, t!("does-become-candidate")),
        SignificantEvent::NoMajority {
            candidate,
            tries_again: true,
        } => t!("journal-no-majority.again", candidate),
        SignificantEvent::NoMajority { candidate, .. } => t!("journal-no-majority", candidate),
        SignificantEvent::LogBehind {
            candidate,
            is_pre_vote: true,
        } => t!("journal-log-behind.pre-vote", candidate),
        SignificantEvent::LogBehind { candidate, .. } => t!("journal-log-behind", candidate),
        SignificantEvent::Elected { leader, term } => t!("journal-elected", leader, term),
        SignificantEvent::SteppedDown { leader, reason } => match reason {
            StepDownReason::HigherTerm { from, .. } => t!("journal-deposed", leader, from),
            StepDownReason::NoQuorum => does(*leader, t!("does-step-down.quorum")),
            _ => does(*leader, t!("does-step-down")),
        },
        SignificantEvent::DisruptionPrevented {
            server,
            leader,
            term,
        } => t!("journal-pre-vote", server, leader, term),
        SignificantEvent::Overwritten {
            server,
            first,
            last,
        } => does(
            *server,
            &t!("does-overwrite", what = describe::entries(*first, *last)),
        ),
        SignificantEvent::SnapshotTaken(server) => does(*server, t!("does-take-snapshot")),
        SignificantEvent::SnapshotSent {
            leader,
            follower,
            is_installed,
        } => {
            if *is_installed {
                t!("journal-snapshot-installed", leader, follower)
            } else {
                does(*leader, &t!("does-send-snapshot", follower))
            }
        }
        SignificantEvent::Request {
            client,
            request,
            stage,
            ..
        } => describe::request_stage(*client, request, stage),
        SignificantEvent::TransferTimedOut { leader, target } => {
            t!("journal-transfer-timed-out", leader, target)
        }
        SignificantEvent::Removed(servers) => about_servers!(servers, "journal-removed"),
        SignificantEvent::Joining(server, stage) => match stage {
            JoinStage::Started => t!("journal-started", server),
            JoinStage::Learner => t!("journal-learner", server),
            JoinStage::CaughtUp => t!("journal-caught-up", server),
            JoinStage::Voter => t!("journal-voter", server),
            JoinStage::Refused(reason) => t!("journal-not-added", server, reason),
        },
        SignificantEvent::Script(end) => match end {
            ScriptEnd::Stopped => t!("journal-script.stopped").to_owned(),
            ScriptEnd::Canceled {
                line,
                has_others: false,
            } => t!("take-over-cancels", line),
            ScriptEnd::Canceled { line, .. } => t!("take-over-cancels.several", line),
            ScriptEnd::LastRepetition => {
                t!(
                    "journal-script.repeated",
                    until = i18n::duration(scenario.until.0)
                )
            }
            ScriptEnd::Finished => t!("journal-script").to_owned(),
        },
    }
}

fn does(server: ServerId, label: &str) -> String {
    format!("{} {label}", server_name(server))
}
