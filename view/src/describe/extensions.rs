//! What the dissertation adds to the paper, in sentences.

use raftworks_sim::{Note, ServerId, TransferEnd};

use super::Sentence;
use super::decisions::{election_reason, why_refused};
use super::refusals::read_refusal;
use super::sentence::sentence;
use crate::t;

/// PreVote, members, transfers, snapshots and reads.
pub(super) fn extension_sentence(server: ServerId, note: &Note) -> Sentence {
    match note {
        Note::PreElectionStarted { term, reason } => {
            let why = election_reason(*reason);
            sentence!("extension-pre-election", server, reason = why, term)
        }
        Note::PreVoteGranted { candidate, .. } => {
            sentence!("extension-pre-vote-granted", server, candidate)
        }
        Note::PreVoteRefused {
            candidate, reason, ..
        } => why_refused(&t!("extension-refuses-pre-vote", server, candidate), reason),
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
        other => more(server, other),
    }
}

fn more(server: ServerId, note: &Note) -> Sentence {
    match note {
        Note::TransferStarted { target } => sentence!("extension-transfer-started", server, target),
        Note::TransferAsked { target } => sentence!("extension-transfer-asked", server, target),
        Note::TransferEnded { target, end } => {
            let why = match end {
                TransferEnd::TimedOut => t!("extension-took-too-long"),
                TransferEnd::Replaced => t!("extension-replaced"),
            };
            sentence!("extension-transfer-ended", server, target, reason = why)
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
            sentence!(
                "extension-read-refused",
                server,
                reason = read_refusal(reason)
            )
        }
        _ => sentence!("extension-decides", server),
    }
}
