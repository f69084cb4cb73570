//! Tests for notes, the structured records in which a server reports each decision and its reason
//! to an observer.

use raftworks_core::{
    AppendRefusal, Body, CommitReason, Config, ElectionReason, Index, Message, Note, Observer,
    Output, ProposalStatus, Role, Server, ServerId, StepDownReason, Term, Time, TimerReason,
    VoteRefusal,
};

use crate::common::cluster::Cluster;
use crate::common::{Bytes, accepted, append, at, request_vote, saved, vote, voters};

/// An observer that records every note.
#[derive(Default)]
struct NoteRecorder(Vec<Note>);

impl Observer for NoteRecorder {
    fn note(&mut self, note: Note) {
        self.0.push(note);
    }
}

struct RecordedServer(Server<Bytes, NoteRecorder>);

impl RecordedServer {
    /// Starts server 1 of three, in term 3 with two entries.
    fn start() -> RecordedServer {
        let config = Config::new(ServerId(1));
        let disk = saved(3, &[1, 3]);
        let server = Server::new(config, voters(3), disk, 1, Time(0));
        RecordedServer(server.expect("a good start"))
    }

    fn elected() -> RecordedServer {
        let mut recorded = RecordedServer::start();
        recorded.0.campaign(Time(0));
        recorded.flush();
        recorded.deliver(2, 4, vote(true));
        recorded
    }

    fn flush(&mut self) {
        while let Some(output) = self.0.poll() {
            if let Output::Write(write) = output {
                self.0.written(Time(0), write.id).expect("issued");
            }
        }
    }

    fn deliver(&mut self, from: u64, term: u64, body: Body<Bytes>) {
        let message = Message {
            from: ServerId(from),
            to: ServerId(1),
            term: Term(term),
            body,
        };
        self.0.receive(Time(0), message).expect("a fair message");
        self.flush();
    }

    /// Drains the recorded notes, leaving out timer resets.
    fn take_notes(&mut self) -> Vec<Note> {
        let mut notes = std::mem::take(&mut self.0.observer_mut().0);
        notes.retain(|note| !matches!(note, Note::TimerReset { .. }));
        notes
    }
}

#[test]
fn refused_votes_report_their_reason() {
    let current = Term(4);
    let behind = VoteRefusal::LogBehind {
        candidate: at(1, 9),
        voter: at(4, 3),
    };
    let table = [
        (3, at(9, 9), VoteRefusal::StaleTerm { current }),
        (4, at(9, 9), VoteRefusal::Leading),
        (5, at(1, 9), behind),
    ];
    for (term, last, reason) in table {
        let mut recorded = RecordedServer::elected();
        recorded.take_notes();

        recorded.deliver(2, term, request_vote(last));
        let refused = Note::VoteRefused {
            candidate: ServerId(2),
            term: Term(term),
            reason,
        };
        assert_eq!(recorded.take_notes().last(), Some(&refused));
    }

    let mut recorded = RecordedServer::start();
    recorded.deliver(3, 4, request_vote(at(3, 2)));
    recorded.deliver(2, 4, request_vote(at(3, 2)));
    let refused = Note::VoteRefused {
        candidate: ServerId(2),
        term: Term(4),
        reason: VoteRefusal::AlreadyVoted {
            for_candidate: ServerId(3),
        },
    };
    assert_eq!(recorded.take_notes().last(), Some(&refused));
}

#[test]
fn refused_appends_report_their_reason() {
    let mismatch = AppendRefusal::TermMismatch {
        leader: at(2, 2),
        follower: Term(3),
    };
    let short = AppendRefusal::TooShort {
        probed: Index(3),
        last: at(3, 2),
    };
    let stale = AppendRefusal::StaleTerm { current: Term(3) };

    for (term, previous, reason) in [
        (2, at(1, 1), stale),
        (3, at(2, 2), mismatch),
        (3, at(3, 3), short),
    ] {
        let mut recorded = RecordedServer::start();
        recorded.deliver(2, term, append(previous, &[], 0));
        let leader = ServerId(2);
        let refused = Note::AppendRefused { leader, reason };
        assert_eq!(recorded.take_notes().last(), Some(&refused));
    }
}

#[test]
fn election_reports_its_cause_votes_and_result() {
    let mut recorded = RecordedServer::start();
    let counted = |voter, granted, votes| Note::VoteCounted {
        voter: ServerId(voter),
        granted,
        votes,
        needed: 2,
    };

    for (term, reason) in [(4, ElectionReason::TimedOut), (5, ElectionReason::NoWinner)] {
        let deadline = recorded.0.deadline().expect("a voter");
        recorded.0.advance(deadline);
        recorded.flush();
        let term = Term(term);
        let started = Note::ElectionStarted { term, reason };
        assert_eq!(recorded.take_notes(), [started, counted(1, true, 1)]);
    }

    recorded.deliver(2, 5, vote(false));
    recorded.deliver(3, 5, vote(true));
    let elected = Note::LeaderElected {
        term: Term(5),
        last: at(3, 2),
    };
    let noop = Note::EntriesAppended {
        first: Index(3),
        last: Index(3),
    };
    let refused = counted(2, false, 1);
    let granted = counted(3, true, 2);
    assert_eq!(recorded.take_notes(), [refused, granted, elected, noop]);
}

// §5.4.2: the decision not to commit an entry is reported too.
#[test]
fn commits_and_withheld_commits_are_reported() {
    let mut recorded = RecordedServer::elected();
    recorded.take_notes();

    let follower = ServerId(2);
    let index = Index(2);
    recorded.deliver(2, 4, accepted(2));
    let matched = |match_index| Note::MatchAdvanced {
        follower,
        match_index,
    };
    let withheld = Note::CommitWithheld {
        index,
        term: Term(3),
    };
    assert_eq!(recorded.take_notes(), [matched(index), withheld]);

    recorded.deliver(2, 4, accepted(3));
    let committed = Note::CommitAdvanced {
        index: Index(3),
        reason: CommitReason::Majority,
    };
    assert_eq!(recorded.take_notes(), [matched(Index(3)), committed]);
}

#[test]
fn stepping_down_and_following_are_reported() {
    let mut recorded = RecordedServer::elected();
    recorded.take_notes();

    recorded.deliver(3, 6, append(at(3, 2), &[6], 2));

    let from = ServerId(3);
    let leader = from;
    let term = Term(6);
    let expected = [
        Note::TermAdopted {
            from,
            old: Term(4),
            new: term,
        },
        Note::SteppedDown {
            was: Role::Leader,
            reason: StepDownReason::HigherTerm { term, from },
        },
        Note::LeaderRecognized { leader, term },
        Note::EntriesRemoved {
            first: Index(3),
            last: Index(3),
        },
        Note::EntriesAppended {
            first: Index(3),
            last: Index(3),
        },
        Note::CommitAdvanced {
            index: Index(2),
            reason: CommitReason::LeaderSaid { leader },
        },
    ];
    assert_eq!(recorded.take_notes(), expected);
}

#[test]
fn election_timer_resets_report_their_deadline() {
    let mut recorded = RecordedServer::start();
    let last_timer = |server: &mut Server<Bytes, NoteRecorder>| {
        let notes = std::mem::take(&mut server.observer_mut().0);
        notes.into_iter().rev().find_map(|note| match note {
            Note::TimerReset { deadline, reason } => Some((Some(deadline), reason)),
            _ => None,
        })
    };
    let expect = |recorded: &mut RecordedServer, reason| {
        let timer = last_timer(&mut recorded.0);
        assert_eq!(timer, Some((recorded.0.deadline(), reason)));
    };

    expect(&mut recorded, TimerReason::Started);

    recorded.deliver(2, 4, request_vote(at(9, 9)));
    expect(&mut recorded, TimerReason::VoteGranted);

    recorded.deliver(2, 4, append(at(0, 0), &[], 0));
    expect(&mut recorded, TimerReason::HeardFromLeader);

    recorded.0.campaign(Time(0));
    expect(&mut recorded, TimerReason::ElectionStarted);

    recorded.flush();
    recorded.deliver(3, 5, vote(true));
    recorded.deliver(3, 6, vote(false));
    expect(&mut recorded, TimerReason::SteppedDown);
}

// §8, dissertation §6.3: a client needs the outcome of a proposal even after its leader is deposed.
#[test]
fn proposal_status_tracks_commit_overwrite_and_compaction() {
    use ProposalStatus::{Committed, Compacted, Overwritten, Pending, Undecided};
    let mut cluster = Cluster::new(0, &[&[], &[], &[]], |_| {});
    cluster.campaign_until(1, 1, &[1, 2, 3]);
    cluster.heartbeat_among(1, &[1, 2, 3]);
    let lost = cluster.host(1).propose(b"never leaves server 1");
    let later = cluster.host(1).propose(b"nor does this");
    let status =
        |cluster: &mut Cluster, id, position| cluster.host(id).server.proposal_status(position);

    cluster.host(1).flush();
    assert_eq!(status(&mut cluster, 1, lost), Pending);
    assert_eq!(status(&mut cluster, 2, lost), Undecided);

    cluster.campaign_until(2, 2, &[2, 3]);
    let kept = cluster.host(2).propose(b"kept");
    assert_eq!(kept, at(2, 3));
    assert_eq!(
        status(&mut cluster, 2, lost),
        Undecided,
        "nothing newer is committed"
    );

    cluster.heartbeat_among(2, &[2, 3]);
    assert_eq!(status(&mut cluster, 2, kept), Committed);
    assert_eq!(status(&mut cluster, 2, lost), Overwritten { by: Term(2) });

    // This index is past the end of the log, but an entry of a later term is committed before it.
    let beyond = at(1, 9);
    assert_eq!(status(&mut cluster, 2, beyond), Overwritten { by: Term(2) });
    assert_eq!(status(&mut cluster, 2, at(2, 9)), Undecided);
    assert_eq!(
        status(&mut cluster, 1, later),
        Pending,
        "it does not know better"
    );

    cluster.heartbeat_among(2, &[1, 2, 3]);
    cluster.heartbeat_among(2, &[1, 2, 3]);
    for proposed in [lost, later] {
        let overwritten = Overwritten { by: Term(2) };
        assert_eq!(status(&mut cluster, 1, proposed), overwritten);
    }

    let host = cluster.host(2);
    let taken = host.server.snapshot_taken(Index(3), 1);
    taken.expect("entry 3 is applied");
    assert_eq!(status(&mut cluster, 2, lost), Compacted);
}

#[test]
fn notes_display_as_log_lines() {
    let refused = Note::VoteRefused {
        candidate: ServerId(3),
        term: Term(5),
        reason: VoteRefusal::LogBehind {
            candidate: at(2, 7),
            voter: at(4, 6),
        },
    };
    let stepped_down = Note::SteppedDown {
        was: Role::Leader,
        reason: StepDownReason::NoQuorum,
    };

    let table = [
        (
            refused,
            "refuses to vote for server 3 in term 5: the candidate's log ends at entry 7 of term \
             2, but its own ends at entry 6 of term 4",
        ),
        (
            stepped_down,
            "steps down as leader: it did not hear from a quorum in time",
        ),
        (
            Note::CommitAdvanced {
                index: Index(9),
                reason: CommitReason::Majority,
            },
            "advances its commit index to 9: a quorum has stored the entry",
        ),
    ];
    for (note, text) in table {
        assert_eq!(note.to_string(), text);
    }
}
