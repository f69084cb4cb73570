//! Human-readable messages for violations.

use std::fmt;

use super::violation::Detail;

impl fmt::Display for Detail {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Detail::TwoLeaders { .. }
            | Detail::TwoVotes { .. }
            | Detail::VoteNotDurable { .. }
            | Detail::VoteForOutdated { .. }
            | Detail::LeadsWithoutQuorum { .. }
            | Detail::TermWrong { .. }
            | Detail::TermNotDurable { .. } => elections(self, f),
            Detail::LeaderRemoved { .. }
            | Detail::LogsDiffer { .. }
            | Detail::LeaderLacks { .. }
            | Detail::GivenUp { .. }
            | Detail::CommittedTwice { .. }
            | Detail::CommitUnjustified { .. }
            | Detail::CommittedRemoved { .. }
            | Detail::IndicesOutOfOrder { .. }
            | Detail::IndexWentBack { .. } => logs(self, f),
            Detail::AckUntrue { .. }
            | Detail::MatchUntrue { .. }
            | Detail::MatchWentBack { .. }
            | Detail::NextOutOfRange { .. }
            | Detail::AppendFromStranger { .. }
            | Detail::AppendNotInLog { .. } => replication(self, f),
            Detail::ConfigurationBreaksRule { .. }
            | Detail::DisjointQuorums { .. }
            | Detail::SnapshotWrong { .. } => membership(self, f),
            Detail::AppliedDifferently { .. }
            | Detail::StatesDiffer { .. }
            | Detail::AppliedOutOfTurn { .. }
            | Detail::ChangedTwice { .. }
            | Detail::AnsweredDifferently { .. }
            | Detail::AnsweredWithoutEffect { .. }
            | Detail::WriteOutOfOrder { .. }
            | Detail::WrongAnswer { .. }
            | Detail::NoOrder { .. }
            | Detail::StaleRead { .. } => clients(self, f),
            Detail::Stopped(finding) => finding.fmt(f),
        }
    }
}

fn elections(detail: &Detail, f: &mut fmt::Formatter<'_>) -> fmt::Result {
    match detail {
        Detail::TwoLeaders {
            term,
            first,
            second,
        } => write!(f, "servers {first} and {second} both lead term {term}"),
        Detail::TwoVotes {
            voter,
            term,
            first,
            second,
        } => write!(
            f,
            "server {voter} voted for server {first} and for server {second} in term {term}"
        ),
        Detail::VoteNotDurable {
            voter,
            candidate,
            term,
        } => write!(
            f,
            "server {voter} sent its vote for server {candidate} in term {term} before \
             persisting it"
        ),
        Detail::VoteForOutdated {
            voter,
            candidate,
            theirs,
            own,
        } => write!(
            f,
            "server {voter}, whose log ends with entry {} of term {}, voted for server \
             {candidate}, whose log ends with entry {} of term {}",
            own.index, own.term, theirs.index, theirs.term
        ),
        Detail::LeadsWithoutQuorum {
            leader,
            term,
            votes,
        } => {
            write!(f, "server {leader} leads term {term} with ")?;
            let mut voters = (0..128_u32).filter(|place| votes >> place & 1 == 1);
            match voters.next() {
                None => return f.write_str("no votes"),
                Some(first) => write!(f, "the votes of {}", first + 1)?,
            }
            voters.try_for_each(|place| write!(f, ", {}", place + 1))?;
            f.write_str(" only")
        }
        Detail::TermWrong {
            server,
            term,
            before,
        } => write!(f, "server {server} moved to term {term} from term {before}"),
        Detail::TermNotDurable {
            server,
            term,
            durable,
        } => write!(
            f,
            "server {server} sent a message in term {term} but has only persisted term {durable}"
        ),
        _ => Ok(()),
    }
}

fn logs(detail: &Detail, f: &mut fmt::Formatter<'_>) -> fmt::Result {
    match detail {
        Detail::LeaderRemoved {
            leader,
            term,
            index,
        } => write!(
            f,
            "server {leader}, leader of term {term}, removed its entry {index}"
        ),
        Detail::LogsDiffer {
            server,
            index,
            term,
        } => write!(
            f,
            "server {server} and another server both have entry {index} of term {term}, but \
             their earlier entries differ"
        ),
        Detail::LeaderLacks {
            leader,
            term,
            index,
            committed_in,
        } => write!(
            f,
            "server {leader}, leader of term {term}, lacks entry {index}, which was \
             committed in term {committed_in}"
        ),
        Detail::CommittedTwice { index, term } => write!(
            f,
            "entry {index} was committed in term {term}, but a different entry was already \
             committed at that index"
        ),
        Detail::CommitUnjustified {
            server,
            commit,
            committed,
        } => write!(
            f,
            "server {server} considers entry {commit} committed, but the committed log ends at \
             entry {committed} or differs from its log"
        ),
        Detail::GivenUp {
            server,
            first,
            last,
        } => write!(
            f,
            "committed entries after {} up to {last} are lost: the configuration was forced on \
             server {server}, which does not have them",
            first.previous()
        ),
        Detail::CommittedRemoved {
            server,
            index,
            commit,
            committed,
        } => write!(
            f,
            "server {server} removed entry {index}; its commit index was {commit}, and entries \
             up to {committed} are committed"
        ),
        Detail::IndicesOutOfOrder {
            server,
            applied,
            commit,
            last,
        } => write!(
            f,
            "server {server} has applied up to {applied}, committed up to {commit}, and its \
             log ends at {last}"
        ),
        Detail::IndexWentBack { server, from, to } => write!(
            f,
            "commitIndex or lastApplied of server {server} went back from {from} to {to}"
        ),
        _ => Ok(()),
    }
}

fn replication(detail: &Detail, f: &mut fmt::Formatter<'_>) -> fmt::Result {
    match detail {
        Detail::AckUntrue {
            server,
            leader,
            term,
            claimed,
        } => write!(
            f,
            "server {server} told server {leader}, leader of term {term}, that it has all \
             entries up to {claimed}, but has not persisted them"
        ),
        Detail::MatchUntrue {
            leader,
            follower,
            match_index,
            acknowledged,
        } => write!(
            f,
            "leader {leader} has matchIndex {match_index} for server {follower}, which has only \
             acknowledged entries up to {acknowledged} in this term"
        ),
        Detail::MatchWentBack {
            leader,
            follower,
            from,
            to,
        } => write!(
            f,
            "the matchIndex that leader {leader} keeps for server {follower} decreased from \
             {from} to {to}"
        ),
        Detail::NextOutOfRange {
            leader,
            follower,
            next_index,
            match_index,
            last,
        } => write!(
            f,
            "leader {leader}, whose log ends at {last}, has nextIndex {next_index} and \
             matchIndex {match_index} for server {follower}"
        ),
        Detail::AppendFromStranger { server, term } => write!(
            f,
            "server {server} sends AppendEntries of term {term}, which it does not lead"
        ),
        Detail::AppendNotInLog {
            server,
            term,
            index,
        } => write!(
            f,
            "server {server}, leader of term {term}, sends an entry {index} that is not in \
             its log"
        ),
        _ => Ok(()),
    }
}

fn membership(detail: &Detail, f: &mut fmt::Formatter<'_>) -> fmt::Result {
    match detail {
        Detail::ConfigurationBreaksRule {
            server,
            index,
            rule,
        } => write!(
            f,
            "the configuration in entry {index} of server {server}: {}",
            rule.broken()
        ),
        Detail::DisjointQuorums {
            server,
            index,
            other,
            other_index,
        } => write!(
            f,
            "the configurations in entry {index} of server {server} and in entry {other_index} \
             of server {other} have quorums that share no server"
        ),
        Detail::SnapshotWrong { server, last, what } => write!(
            f,
            "the snapshot of server {server} up to entry {} of term {}: {}",
            last.index,
            last.term,
            what.words()
        ),
        _ => Ok(()),
    }
}

fn clients(detail: &Detail, f: &mut fmt::Formatter<'_>) -> fmt::Result {
    match detail {
        Detail::AppliedDifferently { server, index } => write!(
            f,
            "server {server} applied a different entry at index {index} than another server did"
        ),
        Detail::StatesDiffer { server, index } => write!(
            f,
            "the state machine of server {server} differs from another server's after entry {index}"
        ),
        Detail::AppliedOutOfTurn {
            server,
            index,
            before,
        } => write!(
            f,
            "server {server} applied entry {index} after entry {before}"
        ),
        Detail::ChangedTwice {
            client,
            sequence,
            index,
        } => write!(
            f,
            "command {sequence} of client {} changed the state again in entry {index}",
            client.0
        ),
        Detail::AnsweredDifferently {
            client,
            sequence,
            index,
        } => write!(
            f,
            "command {sequence} of client {}, repeated in entry {index}, got a different \
             response than the first time",
            client.0
        ),
        Detail::AnsweredWithoutEffect { client, sequence } => write!(
            f,
            "client {} was told that its command {sequence} succeeded, but no entry applied it",
            client.0
        ),
        Detail::WriteOutOfOrder {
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
        Detail::WrongAnswer {
            client,
            sequence,
            index,
        } => write!(
            f,
            "the response to client {} for operation {sequence} contradicts the log at entry \
             {index}",
            client.0
        ),
        Detail::NoOrder { client, sequence } => write!(
            f,
            "the key's history is not linearizable once client {} receives the response to \
             operation {sequence}",
            client.0
        ),
        Detail::StaleRead {
            client,
            missed,
            applied,
        } => write!(
            f,
            "client {} read the state after entry {applied}, although entry {missed}, \
             which changed the key, was acknowledged before the read began",
            client.0
        ),
        _ => Ok(()),
    }
}
