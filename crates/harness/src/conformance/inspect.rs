//! Finds specific mistakes of an adapter in the recorded steps of the conformance scenarios.
//!
//! Each `pub(super)` function belongs to one scenario in `checks`, whose times and servers it
//! relies on. It receives one trial per seed, and returns the first mistake that it finds.

use std::ops::Range;

use raftworks_sim::external::{
    Capabilities, EntryKind, Input, MessageInfo, NodeRole, Output, Status, TapeStep,
};

use crate::trial::{Life, Trial, outputs};

#[derive(Clone, Copy)]
pub(super) struct Mistake {
    /// The symptom, as a clause.
    pub(super) detail: &'static str,
    /// Sentences on how to fix it.
    pub(super) advice: &'static str,
}

const REPORT_STATUS: &str =
    "The adapter declares `reports_status`, so `status` must give the role and term.";

/// Checks three servers that are isolated from the start, and so can only time out.
pub(super) fn timers(trials: &[Trial], declared: &Capabilities) -> Option<Mistake> {
    if lives(trials).any(|life| timer_count(life) == 0) {
        return Some(Mistake {
            detail: "a server's timer never fired",
            advice: "Use `Io::wake_at` in `start`. Times are in microseconds.",
        });
    }
    if lives(trials).any(|life| timer_count(life) == 1) {
        return Some(Mistake {
            detail: "a server's timer fired only once",
            advice: "The timer does not repeat. Set it again whenever you handle `Input::Timer`.",
        });
    }

    if lives(trials).any(|life| send_times(life).is_empty()) {
        return Some(Mistake {
            detail: "an isolated voter sent no message for 3 seconds",
            advice: "On `Input::Timer`, advance the library's time and send its messages. \
                     Configure it with `Setup::voters` and the timeouts from `Setup`, which are in \
                     microseconds.",
        });
    }
    if trials.iter().all(sends_in_lockstep) {
        return Some(Mistake {
            detail: "all servers always time out at the same instants",
            advice: "Their random seeds collide, so their votes will always split. Seed the \
                     library with `Setup::seed`, not `Setup::cluster_seed` or a constant.",
        });
    }

    let requests_votes = has_message(trials, |info| {
        matches!(info, MessageInfo::RequestVote { .. })
    });
    if declared.reports_status && requests_votes && !has_status(trials, |status| status.term > 0) {
        return Some(Mistake {
            detail: "servers requested votes, but reported term 0",
            advice: REPORT_STATUS,
        });
    }
    None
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
    if !has_applied {
        return Some(why_nothing_was_applied(trials));
    }

    if declared.reports_messages
        && let Some(mistake) = messages(trials)
    {
        return Some(mistake);
    }
    if let Some(mistake) = reported_state(trials, declared) {
        return Some(mistake);
    }
    if declared.persistence {
        return disk_use(trials);
    }
    None
}

fn why_nothing_was_applied(trials: &[Trial]) -> Mistake {
    let has_role = |role: NodeRole| has_status(trials, |status| status.role == role);
    let has_campaigned = has_role(NodeRole::Candidate) || has_role(NodeRole::PreCandidate);
    if has_campaigned && !has_role(NodeRole::Leader) {
        return Mistake {
            detail: "no leader was elected",
            advice: "Pass every message to the library, and send all of its messages. Check that a \
                     candidate waits for longer than a round trip and two disk writes.",
        };
    }

    Mistake {
        detail: "no server applied a command",
        advice: "Pass messages and `Input::Propose` to the library. For each committed command, \
                 use `Io::apply` with the number that was proposed.",
    }
}

/// Checks that the messages that every election and write needs are described.
fn messages(trials: &[Trial]) -> Option<Mistake> {
    const ADVICE: &str = "The adapter declares `reports_messages`, so `describe` must give the \
                          meaning of this message. The checks that need it would pass unseen.";

    let lacks = |is_wanted: fn(&MessageInfo) -> bool| !has_message(trials, is_wanted);
    let detail = if lacks(|info| matches!(info, MessageInfo::RequestVote { .. })) {
        "no message was described as `RequestVote`"
    } else if lacks(|info| matches!(info, MessageInfo::RequestVoteReply { granted: true, .. })) {
        "no message was described as a granted `RequestVoteReply`"
    } else if lacks(|info| matches!(info, MessageInfo::AppendEntries { entries: 1.., .. })) {
        "no message was described as `AppendEntries` with entries"
    } else if lacks(|info| matches!(info, MessageInfo::AppendEntriesReply { success: true, .. })) {
        "no message was described as a successful `AppendEntriesReply`"
    } else {
        return None;
    };
    Some(Mistake {
        detail,
        advice: ADVICE,
    })
}

/// Checks that the declared reports show a leader that has replicated a command.
fn reported_state(trials: &[Trial], declared: &Capabilities) -> Option<Mistake> {
    let leads = |status: &Status| status.role == NodeRole::Leader && status.term > 0;
    if declared.reports_status && !has_status(trials, leads) {
        return Some(Mistake {
            detail: "no server ever reported that it leads a term",
            advice: REPORT_STATUS,
        });
    }

    let has_command = lives(trials)
        .flat_map(|life| &life.steps)
        .filter_map(|step| step.result.as_ref().ok()?.log.as_ref())
        .flat_map(|change| &change.entries)
        .any(|entry| matches!(entry.kind, EntryKind::Command(_)));
    if declared.reports_log && !has_command {
        return Some(Mistake {
            detail: "no reported log ever contained a command",
            advice: "The adapter declares `reports_log`, so it must set `Status::last_index`, and \
                     `entry` must give `EntryKind::Command` for a client's command.",
        });
    }

    let has_match = |status: &Status| status.followers.iter().any(|peer| peer.match_index > 0);
    if declared.reports_progress && !has_status(trials, has_match) {
        return Some(Mistake {
            detail: "no leader ever reported a follower's match index",
            advice: "The adapter declares `reports_progress`, so a leader must set \
                     `Status::followers`.",
        });
    }
    None
}

fn disk_use(trials: &[Trial]) -> Option<Mistake> {
    if !has_output(trials, |output| matches!(output, Output::Write(_))) {
        return Some(Mistake {
            detail: "no server ever wrote a record",
            advice: "The adapter declares `persistence`, so it must pass its state to `Io::write`.",
        });
    }
    if !has_output(trials, |output| {
        matches!(output, Output::Sync | Output::Flush(_))
    }) {
        return Some(Mistake {
            detail: "no server ever synced its records",
            advice: "Use `Io::sync` or `Io::flush`. A crash loses all other records.",
        });
    }
    None
}

/// Checks that each vote request describes a state that its sender has reported.
pub(super) fn vote_requests(trials: &[Trial], declared: &Capabilities) -> Option<Mistake> {
    if !declared.reports_log || !lives(trials).any(misdescribes_vote_request) {
        return None;
    }
    Some(Mistake {
        detail: "a `RequestVote` does not match the term and the log that its sender reported",
        advice: "`describe` must use the same terms and indexes as `status`, and must describe a \
                 pre-vote as `RequestPreVote`. If it does, the library requests votes with the \
                 wrong log position.",
    })
}

fn misdescribes_vote_request(life: &Life) -> bool {
    life.steps.iter().flat_map(outputs).any(|output| {
        let Output::Send { info, .. } = output else {
            return false;
        };
        let MessageInfo::RequestVote {
            term,
            last_log_index,
            last_log_term,
        } = *info
        else {
            return false;
        };

        let is_source =
            |status: &Status| (status.term, status.last_index) == (term, last_log_index);
        last_log_term > term || !statuses(life).any(is_source)
    })
}

/// Checks that followers react to a forced timeout at 2.02 s, well before their own timers expire.
pub(super) fn forced_elections(trials: &[Trial], _: &Capabilities) -> Option<Mistake> {
    const REACTION_US: Range<u64> = 2_020_000..2_080_000;

    let reacts = |life: &&Life| {
        send_times(life)
            .iter()
            .any(|time_us| REACTION_US.contains(time_us))
    };
    // The leader sends heartbeats anyway, so a second server must send something too.
    let has_effect = |trial: &Trial| trial.lives.iter().filter(reacts).count() > 1;
    if trials.iter().any(has_effect) {
        return None;
    }

    Some(Mistake {
        detail: "no follower sent a message after `Input::ElectionTimeout`",
        advice: "The adapter declares `forced_elections`, so this input must start an election at \
                 once.",
    })
}

/// Checks that a request for a snapshot has an effect.
pub(super) fn snapshots(trials: &[Trial], declared: &Capabilities) -> Option<Mistake> {
    let has_compacted = |life: &Life| {
        let initial = life
            .steps
            .first()
            .and_then(status)
            .map_or(0, |status| status.snapshot_index);
        statuses(life).any(|status| status.snapshot_index > initial)
    };
    if !declared.reports_log || lives(trials).any(has_compacted) {
        return None;
    }

    Some(Mistake {
        detail: "no server reported a new snapshot after `Input::Compact`",
        advice: "The adapter declares `snapshots`, so this input must compact the log. Report the \
                 result in `Status::snapshot_index` and `Status::snapshot_term`.",
    })
}

/// Checks that the terms stay the same after all servers are isolated at 2 s.
pub(super) fn pre_vote(trials: &[Trial], _: &Capabilities) -> Option<Mistake> {
    /// The time from which terms are compared, a second after the partition.
    const SETTLED_US: u64 = 3_000_000;

    let raises_term = |life: &Life| {
        let terms: Vec<u64> = life
            .steps
            .iter()
            .filter(|step| step.now_us > SETTLED_US)
            .filter_map(status)
            .map(|status| status.term)
            .collect();
        terms.first() < terms.last()
    };
    if !lives(trials).any(raises_term) {
        return None;
    }

    Some(Mistake {
        detail: "an isolated server kept raising its term although `Setup::pre_vote` was set",
        advice: "The adapter declares `pre_vote`, so it must pass this setting to the library.",
    })
}

/// Checks that server 4, which is an isolated spare, stays silent.
pub(super) fn joining(trials: &[Trial], _: &Capabilities) -> Option<Mistake> {
    const SPARE: u64 = 4;

    let speaks_first = |life: &Life| life.setup.id == SPARE && life.steps.iter().any(sends);
    if !lives(trials).any(speaks_first) {
        return None;
    }
    Some(Mistake {
        detail: "server 4 sent messages before it was added to the cluster",
        advice: "A server that is not in `Setup::voters` must not count itself as a voter. It \
                 waits until a leader contacts it.",
    })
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

fn has_message(trials: &[Trial], is_wanted: fn(&MessageInfo) -> bool) -> bool {
    has_output(
        trials,
        |output| matches!(output, Output::Send { info, .. } if is_wanted(info)),
    )
}

fn has_status(trials: &[Trial], is_wanted: impl Fn(&Status) -> bool) -> bool {
    lives(trials).flat_map(statuses).any(is_wanted)
}

fn timer_count(life: &Life) -> usize {
    life.steps
        .iter()
        .filter(|step| step.input == Some(Input::Timer))
        .count()
}

fn sends_in_lockstep(trial: &Trial) -> bool {
    trial
        .lives
        .iter()
        .all(|life| send_times(life) == send_times(&trial.lives[0]))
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

fn send_times(life: &Life) -> Vec<u64> {
    life.steps
        .iter()
        .filter(|step| sends(step))
        .map(|step| step.now_us)
        .collect()
}
