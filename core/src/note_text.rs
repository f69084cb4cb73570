//! `Display` implementations that format notes as log lines.
//!
//! Each line is in the present tense, omits the server's name, and gives any reason after a colon.

use core::fmt::{Display, Formatter, Result};

use crate::note::{
    AppendRefusal, CommitReason, ElectionReason, Note, StepDownReason, TimerReason, TransferEnd,
    VoteRefusal,
};
use crate::role::Role;
use crate::types::Position;

impl Display for Note {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            Note::ElectionStarted { .. }
            | Note::PreElectionStarted { .. }
            | Note::PreVoteGranted { .. }
            | Note::PreVoteRefused { .. }
            | Note::PreVoteCounted { .. }
            | Note::VoteGranted { .. }
            | Note::VoteRefused { .. }
            | Note::VoteCounted { .. }
            | Note::LeaderElected { .. }
            | Note::LeaderRecognized { .. }
            | Note::TermAdopted { .. }
            | Note::SteppedDown { .. }
            | Note::TimerReset { .. } => election(self, f),
            Note::EntriesAppended { .. }
            | Note::EntriesRemoved { .. }
            | Note::AppendRefused { .. }
            | Note::MatchAdvanced { .. }
            | Note::NextMovedBack { .. }
            | Note::CommitAdvanced { .. }
            | Note::CommitWithheld { .. }
            | Note::FollowerRegressed { .. } => replication(self, f),
            Note::ConfigurationAppended { .. }
            | Note::ConfigurationFellBack { .. }
            | Note::ConfigurationCommitted { .. }
            | Note::CaughtUp { .. }
            | Note::TransferStarted { .. }
            | Note::TransferAsked { .. }
            | Note::TransferEnded { .. }
            | Note::SnapshotTaken { .. }
            | Note::SnapshotStarted { .. }
            | Note::SnapshotSent { .. }
            | Note::SnapshotInstalled { .. }
            | Note::ReadWaits { .. }
            | Note::ReadConfirmed { .. }
            | Note::ReadRefused { .. } => administration(self, f),
        }
    }
}

/// Formats notes about elections, terms and roles.
fn election(note: &Note, f: &mut Formatter<'_>) -> Result {
    match note {
        Note::ElectionStarted { term, reason } => {
            write!(f, "starts an election in term {term}: {reason}")
        }
        Note::PreElectionStarted { term, reason } => {
            write!(f, "asks whether it could win term {term}: {reason}")
        }
        Note::PreVoteGranted { candidate, term } => {
            write!(f, "would vote for server {candidate} in term {term}")
        }
        Note::PreVoteRefused {
            candidate,
            term,
            reason,
        } => write!(
            f,
            "would not vote for server {candidate} in term {term}: {reason}"
        ),
        Note::VoteGranted { candidate, term } => {
            write!(f, "votes for server {candidate} in term {term}")
        }
        Note::VoteRefused {
            candidate,
            term,
            reason,
        } => write!(
            f,
            "refuses server {candidate} its vote in term {term}: {reason}"
        ),
        Note::PreVoteCounted {
            voter,
            granted,
            votes,
            needed,
        }
        | Note::VoteCounted {
            voter,
            granted,
            votes,
            needed,
        } => {
            let answer = if *granted { "yes" } else { "no" };
            write!(f, "hears {answer} from server {voter}: {votes} of {needed}")
        }
        Note::LeaderElected { term, last } => {
            write!(f, "leads term {term}, after {}", At(*last))
        }
        Note::LeaderRecognized { leader, term } => {
            write!(f, "follows server {leader} in term {term}")
        }
        Note::TermAdopted { from, old, new } => {
            write!(f, "goes from term {old} to {new}, as server {from} did")
        }
        Note::SteppedDown { was, reason } => write!(f, "is {was} no more: {reason}"),
        Note::TimerReset { deadline, reason } => {
            write!(f, "waits until {} us: {reason}", deadline.0)
        }
        _ => Ok(()),
    }
}

/// Formats notes about replication and commitment.
fn replication(note: &Note, f: &mut Formatter<'_>) -> Result {
    match note {
        Note::EntriesAppended { first, last } => write!(f, "appends entries {first} to {last}"),
        Note::EntriesRemoved { first, last } => write!(
            f,
            "removes entries {first} to {last}: the leader has others there"
        ),
        Note::AppendRefused { leader, reason } => {
            write!(f, "refuses entries of server {leader}: {reason}")
        }
        Note::MatchAdvanced {
            follower,
            match_index,
        } => write!(f, "knows that server {follower} has entry {match_index}"),
        Note::NextMovedBack {
            follower,
            next_index,
        } => write!(f, "goes back to entry {next_index} for server {follower}"),
        Note::CommitAdvanced { index, reason } => {
            write!(f, "knows entry {index} to be committed: {reason}")
        }
        Note::CommitWithheld { index, term } => write!(
            f,
            "does not commit entry {index}: it is of term {term}, and counting proves nothing for it"
        ),
        Note::FollowerRegressed {
            follower,
            match_index,
            hint,
        } => write!(
            f,
            "counts server {follower} no more: it had entry {match_index}, and now it ends at {}",
            At(*hint)
        ),
        _ => Ok(()),
    }
}

/// Formats notes about membership, leadership transfers, snapshots and reads.
fn administration(note: &Note, f: &mut Formatter<'_>) -> Result {
    match note {
        Note::ConfigurationAppended { index } => {
            write!(f, "goes by the configuration in entry {index}")
        }
        Note::ConfigurationFellBack { index } => {
            write!(f, "goes by the configuration in entry {index} again")
        }
        Note::ConfigurationCommitted { index } => {
            write!(
                f,
                "knows the configuration in entry {index} to be committed"
            )
        }
        Note::CaughtUp { follower, rounds } => {
            write!(
                f,
                "finds that server {follower} has caught up in round {rounds}"
            )
        }
        Note::TransferStarted { target } => write!(f, "hands leadership to server {target}"),
        Note::TransferAsked { target } => write!(f, "asks server {target} to start an election"),
        Note::TransferEnded { target, end } => {
            write!(f, "does not hand leadership to server {target}: {end}")
        }
        Note::SnapshotTaken { last, compacted_to } => write!(
            f,
            "has a snapshot to {}, and forgets entries to {compacted_to}",
            At(*last)
        ),
        Note::SnapshotStarted { follower, last } => {
            write!(f, "sends server {follower} the snapshot to {}", At(*last))
        }
        Note::SnapshotSent { follower, last } => {
            write!(
                f,
                "knows that server {follower} has the snapshot to {}",
                At(*last)
            )
        }
        Note::SnapshotInstalled { last, kept_log } => {
            let log = if *kept_log { "goes on" } else { "is dropped" };
            write!(f, "installs the snapshot to {}; its log {log}", At(*last))
        }
        Note::ReadWaits { index, .. } => write!(
            f,
            "asks whether it still leads, for a read that has to see entry {index}"
        ),
        Note::ReadConfirmed { read, index } => {
            write!(
                f,
                "may answer read {} once entry {index} is applied",
                read.0
            )
        }
        Note::ReadRefused { read, reason } => write!(f, "refuses read {}: {reason}", read.0),
        _ => Ok(()),
    }
}

/// Displays a position as "entry 5 of term 2".
struct At(Position);

impl Display for At {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        write!(f, "entry {} of term {}", self.0.index, self.0.term)
    }
}

impl Display for Role {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        f.write_str(match self {
            Role::Follower => "follower",
            Role::Candidate => "candidate",
            Role::Leader => "leader",
            Role::PreCandidate => "pre-candidate",
        })
    }
}

impl Display for ElectionReason {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            ElectionReason::TimedOut => f.write_str("no leader was heard from in time"),
            ElectionReason::NoWinner => f.write_str("the election before had no winner"),
            ElectionReason::Asked => f.write_str("it was asked to"),
            ElectionReason::Transfer { from } => write!(f, "server {from} hands leadership on"),
            ElectionReason::PreVoteWon => f.write_str("enough servers would vote for it"),
        }
    }
}

impl Display for TransferEnd {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        f.write_str(match self {
            TransferEnd::TimedOut => "that server did not win in time",
            TransferEnd::Replaced => "another one was named",
        })
    }
}

impl Display for VoteRefusal {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            VoteRefusal::StaleTerm { current } => write!(f, "it is term {current} already"),
            VoteRefusal::AlreadyVoted { for_candidate } => {
                write!(f, "server {for_candidate} has its vote")
            }
            VoteRefusal::LogBehind { candidate, voter } => write!(
                f,
                "that log ends at {}, its own at {}",
                At(*candidate),
                At(*voter)
            ),
            VoteRefusal::Leading => f.write_str("it leads itself"),
            VoteRefusal::LeaderAlive { leader, .. } => {
                write!(f, "server {leader} leads and was heard from just now")
            }
            VoteRefusal::LowerPriority { candidate, voter } => {
                write!(f, "priority {candidate} is lower than its own, {voter}")
            }
            VoteRefusal::LeasePromised { .. } => {
                f.write_str("it may have promised a leader to wait")
            }
        }
    }
}

impl Display for AppendRefusal {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            AppendRefusal::StaleTerm { current } => write!(f, "it is term {current} already"),
            AppendRefusal::TooShort { probed, last } => {
                write!(
                    f,
                    "entry {probed} is missing, the log ends at {}",
                    At(*last)
                )
            }
            AppendRefusal::TermMismatch { leader, follower } => {
                write!(f, "{} is of term {follower} here", At(*leader))
            }
        }
    }
}

impl Display for StepDownReason {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            StepDownReason::HigherTerm { term, from } => {
                write!(f, "server {from} is in term {term}")
            }
            StepDownReason::LeaderExists { leader } => write!(f, "server {leader} leads"),
            StepDownReason::NoQuorum => f.write_str("no quorum was heard from in time"),
            StepDownReason::DiskStalled => f.write_str("its disk has not written in time"),
            StepDownReason::Removed { index } => write!(f, "entry {index} removes it"),
            StepDownReason::OthersCanLead => {
                f.write_str("it is not meant to lead, and others can now")
            }
        }
    }
}

impl Display for CommitReason {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            CommitReason::Majority => f.write_str("a majority has it"),
            CommitReason::LeaderSaid { leader } => write!(f, "server {leader} says so"),
        }
    }
}

impl Display for TimerReason {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        f.write_str(match self {
            TimerReason::Started => "it has started",
            TimerReason::ElectionStarted => "it started an election",
            TimerReason::VoteGranted => "it gave its vote",
            TimerReason::HeardFromLeader => "it heard from the leader",
            TimerReason::SteppedDown => "it leads no more",
            TimerReason::CountedAsVoter => "it was asked for a vote, and has the newer log",
            TimerReason::GaveWay => "its vote for itself does not count, and another wanted it",
            #[cfg(feature = "ablation")]
            TimerReason::VoteRefused => "it refused its vote",
        })
    }
}
