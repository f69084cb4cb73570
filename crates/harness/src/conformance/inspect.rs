//! Finds specific mistakes of an adapter in the recorded steps of the conformance scenarios.

use raftworks_sim::external::{
    Capabilities, EntryKind, Input, MessageInfo, NodeRole, Output, Status, TapeStep,
};

use crate::trial::{Life, Trial, outputs};

/// A description of the node's mistake, with advice on fixing it.
pub(super) type Mistake = (&'static str, &'static str);

const REPORT_STATUS: &str =
    "The adapter declares `reports_status`, so `status` must give the role and term.";

/// Checks three servers that are isolated from the start, and so can only time out.
pub(super) fn timers(trials: &[Trial], declared: &Capabilities) -> Option<Mistake> {
    let any_life = |is_wrong: &dyn Fn(&Life) -> bool| lives(trials).any(is_wrong);
    let timers = |life: &Life| {
        life.steps
            .iter()
            .filter(|step| step.input == Some(Input::Timer))
            .count()
    };
    let collides = |trial: &Trial| {
        trial
            .lives
            .iter()
            .all(|life| send_times(life) == send_times(&trial.lives[0]))
    };
    let requests_votes = has_output(trials, |output| {
        matches!(
            output,
            Output::Send {
                info: MessageInfo::RequestVote { .. },
                ..
            }
        )
    });
    let reports_term = lives(trials)
        .flat_map(statuses)
        .any(|status| status.term > 0);
    first([
        (
            any_life(&|life| timers(life) == 0),
            "a server's timer never fired",
            "Use `Io::wake_at` in `start`. Times are in microseconds.",
        ),
        (
            any_life(&|life| timers(life) == 1),
            "a server's timer fired only once",
            "The timer does not repeat. Set it again whenever you handle `Input::Timer`.",
        ),
        (
            any_life(&|life| send_times(life).is_empty()),
            "an isolated voter sent no message for 3 seconds",
            "On `Input::Timer`, advance the library's time and send its messages. Configure it \
             with `Setup::voters` and the timeouts from `Setup`, which are in microseconds.",
        ),
        (
            trials.iter().all(collides),
            "all servers always time out at the same instants",
            "Their random seeds collide, so their votes will always split. Seed the library with \
             `Setup::seed`, not `Setup::cluster_seed` or a constant.",
        ),
        (
            declared.reports_status && requests_votes && !reports_term,
            "servers requested votes, but reported term 0",
            REPORT_STATUS,
        ),
    ])
}

/// Checks the reports of a fault-free cluster that has received two writes.
pub(super) fn replication(trials: &[Trial], declared: &Capabilities) -> Option<Mistake> {
    let has_applied = has_output(trials, |output| {
        matches!(
            output,
            Output::Apply {
                command: Some(_),
                ..
            }
        )
    });
    let has_role = |role| {
        lives(trials)
            .flat_map(statuses)
            .any(|status| status.role == role)
    };
    let has_campaigned = has_role(NodeRole::Candidate) || has_role(NodeRole::PreCandidate);
    if !has_applied && has_campaigned && !has_role(NodeRole::Leader) {
        return Some((
            "no leader was elected",
            "Pass every message to the library, and send all of its messages. Check that a \
             candidate waits for longer than a round trip and two disk writes.",
        ));
    }
    if !has_applied {
        return Some((
            "no server applied a command",
            "Pass messages and `Input::Propose` to the library. For each committed command, use \
             `Io::apply` with the number that was proposed.",
        ));
    }
    if declared.reports_messages
        && let Some(mistake) = messages(trials)
    {
        return Some(mistake);
    }
    let has_status = |is_right: fn(&Status) -> bool| lives(trials).flat_map(statuses).any(is_right);
    let results = lives(trials)
        .flat_map(|life| &life.steps)
        .filter_map(|step| step.result.as_ref().ok());
    let mut entries = results
        .filter_map(|result| result.log.as_ref())
        .flat_map(|change| &change.entries);
    first([
        (
            declared.reports_status
                && !has_status(|status| status.role == NodeRole::Leader && status.term > 0),
            "no server ever reported that it leads a term",
            REPORT_STATUS,
        ),
        (
            declared.reports_log
                && !entries.any(|entry| matches!(entry.kind, EntryKind::Command(_))),
            "no reported log ever contained a command",
            "The adapter declares `reports_log`, so it must set `Status::last_index`, and `entry` \
             must give `EntryKind::Command` for a client's command.",
        ),
        (
            declared.reports_progress
                && !has_status(|status| status.followers.iter().any(|peer| peer.match_index > 0)),
            "no leader ever reported a follower's match index",
            "The adapter declares `reports_progress`, so a leader must set `Status::followers`.",
        ),
        (
            declared.persistence
                && !has_output(trials, |output| matches!(output, Output::Write(_))),
            "no server ever wrote a record",
            "The adapter declares `persistence`, so it must pass its state to `Io::write`.",
        ),
        (
            declared.persistence
                && !has_output(trials, |output| {
                    matches!(output, Output::Sync | Output::Flush(_))
                }),
            "no server ever synced its records",
            "Use `Io::sync` or `Io::flush`. A crash loses all other records.",
        ),
    ])
}

/// Checks that the messages that every election and write needs are described.
fn messages(trials: &[Trial]) -> Option<Mistake> {
    const ADVICE: &str = "The adapter declares `reports_messages`, so `describe` must give the \
                          meaning of this message. The checks that need it would pass unseen.";
    let lacks = |is_wanted: fn(&MessageInfo) -> bool| {
        !has_output(
            trials,
            |output| matches!(output, Output::Send { info, .. } if is_wanted(info)),
        )
    };
    first([
        (
            lacks(|info| matches!(info, MessageInfo::RequestVote { .. })),
            "no message was described as `RequestVote`",
            ADVICE,
        ),
        (
            lacks(|info| matches!(info, MessageInfo::RequestVoteReply { granted: true, .. })),
            "no message was described as a granted `RequestVoteReply`",
            ADVICE,
        ),
        (
            lacks(|info| matches!(info, MessageInfo::AppendEntries { entries: 1.., .. })),
            "no message was described as `AppendEntries` with entries",
            ADVICE,
        ),
        (
            lacks(|info| matches!(info, MessageInfo::AppendEntriesReply { success: true, .. })),
            "no message was described as a successful `AppendEntriesReply`",
            ADVICE,
        ),
    ])
}

/// Checks that each vote request describes a state that its sender has reported.
pub(super) fn vote_requests(trials: &[Trial], declared: &Capabilities) -> Option<Mistake> {
    let is_misdescribed = |life: &Life| {
        life.steps
            .iter()
            .flat_map(outputs)
            .any(|output| match *output {
                Output::Send {
                    info:
                        MessageInfo::RequestVote {
                            term,
                            last_log_index,
                            last_log_term,
                        },
                    ..
                } => {
                    let is_source = |status: &Status| {
                        (status.term, status.last_index) == (term, last_log_index)
                    };
                    last_log_term > term || !statuses(life).any(is_source)
                }
                _ => false,
            })
    };
    first([(
        declared.reports_log && lives(trials).any(is_misdescribed),
        "a `RequestVote` does not match the term and the log that its sender reported",
        "`describe` must use the same terms and indexes as `status`, and must describe a pre-vote \
         as `RequestPreVote`. If it does, the library requests votes with the wrong log position.",
    )])
}

/// Checks that followers react to a forced timeout at 2.02 s, well before their own timers expire.
pub(super) fn forced_elections(trials: &[Trial], _: &Capabilities) -> Option<Mistake> {
    let reacts = |life: &&Life| {
        send_times(life)
            .iter()
            .any(|time_us| (2_020_000..2_080_000).contains(time_us))
    };
    // One sender may be the leader.
    let has_effect = |trial: &Trial| trial.lives.iter().filter(reacts).count() > 1;
    first([(
        !trials.iter().any(has_effect),
        "no follower sent a message after `Input::ElectionTimeout`",
        "The adapter declares `forced_elections`, so this input must start an election at once.",
    )])
}

/// Checks that a request for a snapshot has an effect.
pub(super) fn snapshots(trials: &[Trial], declared: &Capabilities) -> Option<Mistake> {
    let has_compacted = |life: &Life| {
        let mut indexes = statuses(life).map(|status| status.snapshot_index);
        let initial = life
            .steps
            .first()
            .and_then(status)
            .map_or(0, |status| status.snapshot_index);
        indexes.any(|index| index > initial)
    };
    first([(
        declared.reports_log && !lives(trials).any(has_compacted),
        "no server reported a new snapshot after `Input::Compact`",
        "The adapter declares `snapshots`, so this input must compact the log. Report the result \
         in `Status::snapshot_index` and `Status::snapshot_term`.",
    )])
}

/// Checks that the terms stay the same after all servers are isolated at 2 s.
pub(super) fn pre_vote(trials: &[Trial], _: &Capabilities) -> Option<Mistake> {
    let raises_term = |life: &Life| {
        let late = life.steps.iter().filter(|step| step.now_us > 3_000_000);
        let terms: Vec<u64> = late.filter_map(status).map(|status| status.term).collect();
        terms.first() < terms.last()
    };
    first([(
        lives(trials).any(raises_term),
        "an isolated server kept raising its term although `Setup::pre_vote` was set",
        "The adapter declares `pre_vote`, so it must pass this setting to the library.",
    )])
}

/// Checks that server 4, which is an isolated spare, stays silent.
pub(super) fn joining(trials: &[Trial], _: &Capabilities) -> Option<Mistake> {
    let speaks_first = |life: &Life| life.setup.id == 4 && life.steps.iter().any(sends);
    first([(
        lives(trials).any(speaks_first),
        "server 4 sent messages before it was added to the cluster",
        "A server that is not in `Setup::voters` must not count itself as a voter. It waits until \
         a leader contacts it.",
    )])
}

fn first<const N: usize>(candidates: [(bool, &'static str, &'static str); N]) -> Option<Mistake> {
    for (is_wrong, detail, advice) in candidates {
        if is_wrong {
            return Some((detail, advice));
        }
    }
    None
}

fn lives(trials: &[Trial]) -> impl Iterator<Item = &Life> {
    trials.iter().flat_map(|trial| &trial.lives)
}

fn has_output(trials: &[Trial], is_wanted: impl Fn(&Output) -> bool) -> bool {
    lives(trials)
        .flat_map(|life| &life.steps)
        .flat_map(outputs)
        .any(is_wanted)
}

fn status(step: &TapeStep) -> Option<&Status> {
    step.result.as_ref().ok()?.status.as_ref()
}

fn statuses(life: &Life) -> impl Iterator<Item = &Status> {
    life.steps.iter().filter_map(status)
}

fn sends(step: &TapeStep) -> bool {
    outputs(step)
        .iter()
        .any(|output| matches!(output, Output::Send { .. }))
}

/// Returns the times of the steps that send messages.
fn send_times(life: &Life) -> Vec<u64> {
    life.steps
        .iter()
        .filter(|step| sends(step))
        .map(|step| step.now_us)
        .collect()
}
