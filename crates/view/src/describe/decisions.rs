//! Turns a Raft server's decisions, such as refusing an `AppendEntries` request, into
//! sentences for the user.

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::{
    AppendRefusal, CommitReason, ElectionReason, Index, Note, Position, Role, ServerId,
    StepDownReason, TransferEnd, VoteRefusal,
};

use super::Sentence;
use super::names::role_name;
use super::sentence::sentence;
use crate::t;

/// Ranks a decision by its importance to the user. An event is described by its heaviest decision,
/// so only the order of the weights matters. A decision of weight 0 is too minor to be chosen.
pub(super) fn weight(note: &Note) -> u8 {
    match note {
        Note::FollowerRegressed { .. } => 17,
        Note::LeaderElected { .. } => 16,
        Note::SteppedDown { .. } => 15,
        Note::ConfigurationFellBack { .. } | Note::SnapshotInstalled { .. } => 14,
        Note::TransferStarted { .. }
        | Note::TransferAsked { .. }
        | Note::TransferEnded { .. }
        | Note::ConfigurationCommitted { .. } => 13,
        Note::EntriesRemoved { .. } => 12,
        Note::CommitWithheld { .. } => 11,
        Note::ElectionStarted { .. }
        | Note::PreElectionStarted { .. }
        | Note::ConfigurationAppended { .. }
        | Note::CaughtUp { .. }
        | Note::SnapshotTaken { .. }
        | Note::SnapshotStarted { .. }
        | Note::SnapshotSent { .. }
        | Note::ReadRefused { .. } => 10,
        Note::VoteRefused { .. } | Note::PreVoteRefused { .. } => 9,
        Note::AppendRefused { .. } => 8,
        Note::NextMovedBack { .. } => 7,
        Note::CommitAdvanced { .. } => 6,
        Note::VoteGranted { .. } | Note::PreVoteGranted { .. } => 5,
        Note::VoteCounted { .. } | Note::PreVoteCounted { .. } | Note::ReadConfirmed { .. } => 4,
        Note::ReadWaits { .. } | Note::EntriesAppended { .. } => 3,
        Note::LeaderRecognized { .. } => 2,
        Note::MatchAdvanced { .. } => 1,
        Note::TermAdopted { .. } | Note::TimerReset { .. } => 0,
    }
}

pub(super) fn election_reason(reason: ElectionReason) -> &'static str {
    match reason {
        ElectionReason::TimedOut => t!("note-timed-out"),
        ElectionReason::NoWinner => t!("note-no-winner"),
        ElectionReason::Asked => t!("note-asked"),
        ElectionReason::PreVoteWon => t!("note-pre-vote-won"),
        ElectionReason::Transfer { .. } => t!("note-transfer"),
    }
}

#[expect(clippy::too_many_lines, reason = "one arm for each note")]
pub(super) fn note_sentence(server: ServerId, note: &Note) -> Sentence {
    match note {
        Note::ElectionStarted { term, reason } => {
            let cause = election_reason(*reason);
            sentence!("note-election", server, reason = cause, term)
        }
        Note::VoteGranted { candidate, term } => {
            sentence!("note-vote-granted", server, candidate, term)
        }
        Note::VoteRefused {
            candidate, reason, ..
        } => vote_refused(server, &t!("note-refuses-vote", server, candidate), reason),
        Note::VoteCounted {
            voter,
            granted,
            votes,
            needed,
        } => match (*voter == server, granted) {
            (true, _) => sentence!("note-own-vote", server, votes, needed),
            (false, true) => sentence!("note-vote-received", server, voter, votes, needed),
            (false, false) => sentence!("note-vote-denied", server, voter, votes, needed),
        },
        Note::LeaderElected { term, .. } => sentence!("note-elected", server, term),
        Note::LeaderRecognized { leader, term } => {
            sentence!("note-recognized", server, leader, term)
        }
        Note::TermAdopted { from, new, .. } => {
            sentence!("note-term-adopted", server, term = new, from)
        }
        Note::SteppedDown { was, reason } => stepped_down(server, *was, *reason),

        Note::EntriesAppended { first, last } => {
            sentence!(
                "note-appended",
                server,
                entries = entry_range(first.0, last.0)
            )
        }
        Note::EntriesRemoved { first, last } => {
            let range = entry_range(first.0, last.0);
            sentence!("note-entries-removed", server, entries = range)
        }
        Note::AppendRefused { leader, reason } => append_refused(server, *leader, reason),
        Note::MatchAdvanced {
            follower,
            match_index,
        } => sentence!("note-match-advanced", server, follower, match_index),
        Note::NextMovedBack {
            follower,
            next_index,
        } => sentence!("note-next-moved-back", server, next_index, follower),
        Note::CommitAdvanced { index, reason } => match reason {
            CommitReason::Majority => sentence!("note-committed", index, server),
            CommitReason::LeaderSaid { .. } => sentence!("note-learned-commit", server, index),
        },
        Note::CommitWithheld { index, term } => sentence!("note-withheld", index, term, server),
        Note::TimerReset { .. } => sentence!("note-timer-reset", server),

        Note::PreElectionStarted { term, reason } => {
            let cause = election_reason(*reason);
            sentence!("extension-pre-election", server, reason = cause, term)
        }
        Note::PreVoteGranted { candidate, .. } => {
            sentence!("extension-pre-vote-granted", server, candidate)
        }
        Note::PreVoteRefused {
            candidate, reason, ..
        } => vote_refused(
            server,
            &t!("extension-refuses-pre-vote", server, candidate),
            reason,
        ),
        Note::PreVoteCounted {
            voter,
            granted,
            votes,
            needed,
        } => {
            if *granted {
                sentence!("extension-would-vote", server, voter, votes, needed)
            } else {
                sentence!("extension-would-not-vote", server, voter, votes, needed)
            }
        }

        Note::FollowerRegressed {
            follower,
            match_index,
            ..
        } => sentence!("extension-regressed", server, follower, match_index),
        Note::ConfigurationAppended { index } => {
            sentence!("extension-configuration-appended", server, index)
        }
        Note::ConfigurationFellBack { index } => {
            sentence!("extension-configuration-fell-back", server, index)
        }
        Note::ConfigurationCommitted { index } => {
            sentence!("extension-configuration-committed", server, index)
        }
        Note::CaughtUp { follower, rounds } => {
            sentence!("extension-caught-up", server, follower, rounds)
        }

        Note::TransferStarted { target } => sentence!("extension-transfer-started", server, target),
        Note::TransferAsked { target } => sentence!("extension-transfer-asked", server, target),
        Note::TransferEnded { target, end } => {
            let cause = match end {
                TransferEnd::TimedOut => t!("extension-took-too-long"),
                TransferEnd::Replaced => t!("extension-replaced"),
            };
            sentence!("extension-transfer-ended", server, target, reason = cause)
        }

        Note::SnapshotTaken { last, compacted_to } => {
            sentence!(
                "extension-snapshot-taken",
                server,
                index = last.index,
                compacted_to
            )
        }
        Note::SnapshotStarted { follower, last } => {
            sentence!(
                "extension-snapshot-started",
                follower,
                server,
                index = last.index
            )
        }
        Note::SnapshotSent { follower, last } => {
            sentence!(
                "extension-snapshot-sent",
                follower,
                server,
                index = last.index
            )
        }
        Note::SnapshotInstalled { last, kept_log } => {
            if *kept_log {
                sentence!("extension-installed-log-kept", server, index = last.index)
            } else {
                sentence!(
                    "extension-installed-log-dropped",
                    server,
                    index = last.index
                )
            }
        }

        Note::ReadWaits { index, .. } => sentence!("extension-read-waits", server, index),
        Note::ReadConfirmed { index, .. } => sentence!("extension-read-confirmed", server, index),
        Note::ReadRefused { reason, .. } => {
            sentence!("extension-read-refused", server, reason)
        }
    }
}

/// Describes a decision about log entries, and names the entries with their terms. Returns `None`
/// for any other decision.
pub(super) fn log_decision(
    server: ServerId,
    note: &Note,
    before: &ScenarioWorld,
    after: &ScenarioWorld,
) -> Option<String> {
    let position = |world: &ScenarioWorld, index| {
        let term = world.host(server)?.node().log().term_at(index)?;
        Some(Position { term, index })
    };

    match *note {
        Note::EntriesAppended { first, last } => {
            let entries = entries(first, position(after, last)?);
            Some(t!("note-appended", server, entries))
        }
        Note::EntriesRemoved { first, last } => {
            let entries = entries(first, position(before, last)?);
            Some(t!("note-entries-removed", server, entries))
        }
        Note::CommitAdvanced { index, reason } => {
            let entry = entry(position(after, index)?);
            Some(match reason {
                CommitReason::Majority => t!("note-commits", server, entry),
                CommitReason::LeaderSaid { .. } => t!("note-learns-commit", server, entry),
            })
        }
        _ => None,
    }
}

/// Names an entry by its index and term, as in "entry 5 (term 2)".
pub fn entry(position: Position) -> String {
    let Position { term, index } = position;
    t!("note-entry-of-term", index, term)
}

/// Names the entries from `first` to `last`. The last entry's term identifies them all (§5.3).
pub fn entries(first: Index, last: Position) -> String {
    if first == last.index {
        return entry(last);
    }
    let Position { term, index } = last;
    t!("note-entries-to-term", first, index, term)
}

pub(crate) fn entry_range(first: u64, last: u64) -> String {
    if first == last {
        t!("note-one-entry", index = first)
    } else {
        t!("note-many-entries", first, last)
    }
}

fn stepped_down(server: ServerId, was: Role, reason: StepDownReason) -> Sentence {
    let cause = match reason {
        // The message may be old or forged, so it does not show its sender's current term.
        StepDownReason::HigherTerm { term, .. } => t!("note-higher-term", term),
        StepDownReason::LeaderExists { leader } => t!("note-leader-exists", leader),
        StepDownReason::NoQuorum => t!("note-no-quorum").to_owned(),
        StepDownReason::Removed { index } => t!("note-removed", index),
        StepDownReason::OthersCanLead => t!("note-others-can-lead").to_owned(),
        StepDownReason::NotMember => t!("note-not-member").to_owned(),
    };
    let mut sentence = sentence!(
        "note-stepped-down",
        server,
        role = role_name(was),
        reason = cause
    );

    // The paper's rule covers only these two reasons.
    if !matches!(
        reason,
        StepDownReason::HigherTerm { .. } | StepDownReason::LeaderExists { .. }
    ) {
        sentence.paper = "";
        sentence.section = "";
    }
    sentence
}

fn vote_refused(server: ServerId, prefix: &str, reason: &VoteRefusal) -> Sentence {
    match reason {
        VoteRefusal::StaleTerm { current } => {
            sentence!("note-stale-term", refusal = prefix, current)
        }
        VoteRefusal::AlreadyVoted { for_candidate } => {
            sentence!(
                "note-already-voted",
                refusal = prefix,
                candidate = for_candidate
            )
        }
        // Without the rule `vote-by-last-term`, a log that is more up to date can be refused.
        VoteRefusal::LogBehind { candidate, voter } if candidate > voter => sentence!(
            "note-log-shorter",
            refusal = prefix,
            candidate_index = candidate.index,
            index = voter.index
        ),
        VoteRefusal::LogBehind { candidate, voter } => {
            sentence!(
                "note-log-behind",
                refusal = prefix,
                candidate_index = candidate.index,
                candidate_term = candidate.term,
                index = voter.index,
                term = voter.term
            )
        }
        VoteRefusal::Leading => sentence!("note-leading", refusal = prefix),
        VoteRefusal::LeaderAlive { leader, .. } if *leader == server => {
            sentence!("note-leading", refusal = prefix)
        }
        VoteRefusal::LeaderAlive { leader, .. } => {
            sentence!("note-leader-alive", refusal = prefix, leader)
        }
        VoteRefusal::LeasePromised { .. } => sentence!("note-lease-promised", refusal = prefix),
    }
}

fn append_refused(server: ServerId, leader: ServerId, reason: &AppendRefusal) -> Sentence {
    let prefix = t!("note-refuses-entries", server, leader);
    match reason {
        AppendRefusal::StaleTerm { current } => {
            sentence!("note-stale-term", refusal = prefix, current)
        }
        AppendRefusal::TooShort { probed, last } => {
            sentence!(
                "note-too-short",
                refusal = prefix,
                probed,
                index = last.index
            )
        }
        AppendRefusal::TermMismatch { leader, follower } => {
            sentence!(
                "note-term-mismatch",
                refusal = prefix,
                index = leader.index,
                term = follower,
                leader_term = leader.term
            )
        }
    }
}
