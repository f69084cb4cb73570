//! The message for each kind of violation.

use std::fmt;

use raftworks_core::Index;
use raftworks_sim::ClientId;
use raftworks_sim::notation::DisplayTime;

use super::{Violation, ViolationDetail};

impl fmt::Display for Violation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.property.name(), self.detail)
    }
}

impl fmt::Display for ViolationDetail {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            // Elections and terms.
            ViolationDetail::TwoLeaders {
                term,
                first,
                second,
            } => write!(f, "S{first} and S{second} are both leaders of term {term}"),
            ViolationDetail::TwoVotes {
                voter,
                term,
                first,
                second,
            } => write!(
                f,
                "S{voter} voted for S{first} and for S{second} in term {term}"
            ),
            ViolationDetail::VoteNotDurable {
                voter,
                candidate,
                term,
            } => write!(
                f,
                "S{voter} sent its vote for S{candidate} in term {term} before \
                 persisting it"
            ),
            ViolationDetail::VoteLost {
                voter,
                candidate,
                term,
            } => write!(
                f,
                "S{voter} voted for S{candidate} in term {term}, but has no such vote after its \
                 restart"
            ),
            ViolationDetail::VoteForOutdated {
                voter,
                candidate,
                theirs,
                own,
            } => write!(
                f,
                "S{voter}, whose log ends with entry {} of term {}, voted for \
                 S{candidate}, whose log ends with entry {} of term {}",
                own.index, own.term, theirs.index, theirs.term
            ),
            ViolationDetail::LeadsWithoutQuorum {
                leader,
                term,
                votes,
            } => {
                write!(f, "S{leader} became leader of term {term} with ")?;
                write_votes(f, *votes)
            }
            ViolationDetail::TermWrong {
                server,
                term,
                before,
            } => write!(f, "S{server} moved from term {before} to term {term}"),
            ViolationDetail::TermLost {
                server,
                term,
                before,
            } => write!(
                f,
                "S{server} had reached term {before}, but is in term {term} after its restart"
            ),
            ViolationDetail::TermNotDurable {
                server,
                term,
                durable,
            } => write!(
                f,
                "S{server} sent a message in term {term} but has only persisted term {durable}"
            ),

            // Logs and commitment.
            ViolationDetail::LeaderRemoved {
                leader,
                term,
                index,
            } => write!(
                f,
                "S{leader}, leader of term {term}, removed its entry {index}"
            ),
            ViolationDetail::LogsDiffer {
                server,
                index,
                term,
            } => write!(
                f,
                "S{server} stores entry {index} of term {term}, but that entry or an earlier one \
                 differs from the first log that had it"
            ),
            ViolationDetail::LeaderLacks {
                leader,
                term,
                index,
                committed_in,
            } => write!(
                f,
                "S{leader}, leader of term {term}, lacks entry {index}, which was \
                 committed in term {committed_in}"
            ),
            ViolationDetail::CommittedTwice { index, term } => write!(
                f,
                "entry {index} was committed in term {term}, but a different entry was already \
                 committed at that index"
            ),
            ViolationDetail::CommitUnjustified {
                server,
                commit,
                committed,
            } if commit > committed => write!(
                f,
                "S{server} considers entry {commit} committed, but the committed log ends at \
                 index {committed}"
            ),
            ViolationDetail::CommitUnjustified { server, commit, .. } => write!(
                f,
                "S{server} considers its log committed up to entry {commit}, but lacks a \
                 committed entry"
            ),
            ViolationDetail::LostByForcedReconfiguration {
                server,
                first,
                last,
            } => write!(
                f,
                "committed data was lost from index {first} through index {last}: the configuration \
                 was forced on S{server}, which lacks it"
            ),
            ViolationDetail::CommittedRemoved {
                server,
                index,
                commit,
                committed,
            } if committed < index => write!(
                f,
                "S{server} removed entry {index}, although its commit index was {commit}"
            ),
            ViolationDetail::CommittedRemoved {
                server,
                index,
                commit,
                committed,
            } => write!(
                f,
                "S{server} removed entry {index}; its commit index was {commit}, and entries \
                 up to {committed} are committed"
            ),
            ViolationDetail::IndicesOutOfOrder {
                server,
                applied,
                commit,
                last,
            } => write!(
                f,
                "S{server} has lastApplied {applied}, commitIndex {commit} and last log \
                 index {last}"
            ),
            ViolationDetail::IndexDecreased { server, from, to } => write!(
                f,
                "S{server}'s commitIndex or lastApplied decreased from {from} to {to}"
            ),

            // Replication.
            ViolationDetail::FalseAck {
                server,
                leader,
                winner,
                term,
                claimed,
            } if winner != leader => write!(
                f,
                "S{server} acknowledged entries up to {claimed} to S{leader} in term {term}, \
                 although S{winner} won that term"
            ),
            ViolationDetail::FalseAck {
                server,
                leader,
                term,
                claimed,
                ..
            } => write!(
                f,
                "S{server} acknowledged entries up to {claimed} to S{leader}, leader of \
                 term {term}, but its disk lacks the leader's entry {claimed}"
            ),
            ViolationDetail::EntryLost {
                server,
                leader,
                term,
                index,
            } => write!(
                f,
                "S{server} acknowledged entry {index} to S{leader} in term {term}, but has no such \
                 entry after its restart"
            ),
            ViolationDetail::MatchUnacknowledged {
                leader,
                follower,
                match_index,
                acknowledged: Index::ZERO,
            } => write!(
                f,
                "leader S{leader} has matchIndex {match_index} for S{follower}, without a valid \
                 acknowledgment of any entry in this term"
            ),
            ViolationDetail::MatchUnacknowledged {
                leader,
                follower,
                match_index,
                acknowledged,
            } => write!(
                f,
                "leader S{leader} has matchIndex {match_index} for S{follower}, whose valid \
                 acknowledgments in this term end at entry {acknowledged}"
            ),
            ViolationDetail::MatchNotStored {
                leader,
                follower,
                match_index,
            } => write!(
                f,
                "leader S{leader} has matchIndex {match_index} for S{follower}, which has not \
                 persisted the leader's entry at that index"
            ),
            ViolationDetail::MatchDecreased {
                leader,
                follower,
                from,
                to,
            } => write!(
                f,
                "leader S{leader}'s matchIndex for S{follower} decreased from {from} to {to}"
            ),
            ViolationDetail::NextOutOfRange {
                leader,
                follower,
                next_index,
                match_index,
                last,
            } => write!(
                f,
                "leader S{leader}, whose log ends at {last}, has nextIndex {next_index} and \
                 matchIndex {match_index} for S{follower}"
            ),
            ViolationDetail::AppendFromNonLeader {
                server,
                term,
                message,
                is_rival: true,
            } => write!(
                f,
                "S{server} sent {message} in term {term}, which another server had won first"
            ),
            ViolationDetail::AppendFromNonLeader {
                server,
                term,
                message,
                is_rival: false,
            } => write!(
                f,
                "S{server} sent {message} in term {term} but is not the leader of that term"
            ),
            ViolationDetail::WrongPreviousTerm {
                server,
                index,
                sent,
                actual,
            } => write!(
                f,
                "S{server} sent prevLogTerm {sent}, but its entry {index} has term {actual}"
            ),
            ViolationDetail::AppendNotInLog {
                server,
                term,
                index,
            } => write!(
                f,
                "S{server}, leader of term {term}, sent an entry at index {index} that is not \
                 in its log"
            ),

            // Configurations and snapshots.
            ViolationDetail::ConfigurationBreaksRule {
                server,
                index,
                rule,
            } => write!(
                f,
                "invalid configuration in entry {index} of S{server}: {}",
                rule.violation_message()
            ),
            ViolationDetail::DisjointQuorums {
                server,
                index,
                other,
                other_index,
            } => write!(
                f,
                "the configurations in entry {index} of S{server} and in entry {other_index} \
                 of S{other} have disjoint quorums"
            ),
            ViolationDetail::SnapshotWrong {
                server,
                last,
                fault,
            } => write!(
                f,
                "invalid snapshot on S{server}, up to entry {} of term {}: {}",
                last.index,
                last.term,
                fault.description()
            ),

            // State machines and clients.
            ViolationDetail::AppliedDifferently { server, index } => write!(
                f,
                "S{server} applied a different entry at index {index} than was applied before"
            ),
            ViolationDetail::AppliedUnlikeLog { server, index } => write!(
                f,
                "S{server} applied a different command at index {index} than its log holds"
            ),
            ViolationDetail::StatesDiffer { server, index } => write!(
                f,
                "the state machine of S{server} differs from another server's after entry {index}"
            ),
            ViolationDetail::AppliedOutOfOrder {
                server,
                index,
                before,
            } => write!(f, "S{server} applied entry {index} after entry {before}"),
            ViolationDetail::AppliedTwice {
                client,
                sequence,
                index,
            } => write!(
                f,
                "command {sequence} of client {} was applied a second time at index {index}",
                client.0
            ),
            ViolationDetail::ResponsesDiffer {
                client,
                sequence,
                index,
            } => write!(
                f,
                "command {sequence} of client {}, repeated in entry {index}, returned a different \
                 response on retry",
                client.0
            ),
            ViolationDetail::AcknowledgedButNotApplied { client, sequence } => write!(
                f,
                "client {} was told that its command {sequence} succeeded, but it was never applied",
                client.0
            ),
            ViolationDetail::WriteOutOfOrder {
                client,
                sequence,
                index,
                after,
            } => write!(
                f,
                "command {sequence} of client {} took effect in entry {index}, although entry \
                 {after} was acknowledged before the command was sent",
                client.0
            ),
            ViolationDetail::WrongResponse {
                client,
                sequence,
                index,
            } => write!(
                f,
                "the response to client {} for operation {sequence} contradicts the log at entry \
                 {index}",
                client.0
            ),
            ViolationDetail::NotLinearizable { client, sequence } => write!(
                f,
                "no order of the operations on the key explains the response to operation \
                 {sequence} of client {}",
                client.0
            ),
            ViolationDetail::StaleRead {
                client,
                missed,
                applied,
            } => {
                match client {
                    // The playground's buttons and a scenario's `read` steps use this client.
                    ClientId(0) => f.write_str("your client")?,
                    ClientId(number) => write!(f, "client {number}")?,
                }
                write!(
                    f,
                    " read the state after entry {applied}, although entry {missed}, which \
                     changed the key, was acknowledged before the read began"
                )
            }
            ViolationDetail::LostCommand {
                server,
                command,
                later,
            } => write!(
                f,
                "S{server} acknowledged command {command}, but the later command {later} was \
                 applied without it"
            ),
            ViolationDetail::UnconfirmedRead { server, arrived_at } => write!(
                f,
                "S{server} answered a read that no quorum had confirmed since it arrived at {}",
                DisplayTime(arrived_at.0)
            ),

            // The step monitor, and aborted runs.
            ViolationDetail::ContractBroken { server, item } => {
                write!(f, "{item} does not behave as documented on S{server}")
            }
            ViolationDetail::Aborted(reason) => reason.fmt(f),
            ViolationDetail::PromiseBroken { server, promise } => {
                write!(f, "S{server} {}", promise.breach())
            }
        }
    }
}

/// Lists the voters in the bit set `votes`, in which bit 0 is server 1.
fn write_votes(f: &mut fmt::Formatter<'_>, votes: u128) -> fmt::Result {
    let mut voters = (0..u128::BITS)
        .filter(|bit| (votes >> bit) & 1 == 1)
        .map(|bit| bit + 1);
    let Some(first) = voters.next() else {
        return f.write_str("no valid votes");
    };

    write!(f, "valid votes from S{first}")?;
    for voter in voters {
        write!(f, ", S{voter}")?;
    }
    f.write_str(" only")
}
