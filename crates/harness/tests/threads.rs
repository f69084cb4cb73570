//! Tests the exemptions for a node with threads, which may handle several delayed inputs in one step.

use raftworks_harness::NodeRole::{Candidate, Follower, Leader};
use raftworks_harness::{
    Adapter, Capabilities, EntryInfo, EntryKind, FailureKind, Harness, Input, Io, MessageInfo,
    NodeRole, Property, RaftNode, Scenario, Setup, Status,
};

/// The time between two turns, which is enough to deliver a message.
const TURN_US: u64 = 100_000;

// The values of `STALLS`.
const THREADED: bool = true;
const SEQUENTIAL: bool = false;

/// Server 2's reply in the election of term 1.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Vote {
    Granted,
    Refused,
}

/// One step of one of two servers: its new state, and its message to the other.
#[derive(Clone, Copy)]
struct Turn {
    server: u64,
    role: NodeRole,
    term: u64,
    /// The term of each entry.
    log: &'static [u64],
    is_durable: bool,
    message: MessageInfo,
}

fn turn(server: u64, role: NodeRole, term: u64, message: MessageInfo) -> Turn {
    Turn {
        server,
        role,
        term,
        log: &[],
        is_durable: true,
        message,
    }
}

/// A node that takes its turns in a script, and ignores all messages.
struct Scripted<const STALLS: bool> {
    script: std::vec::IntoIter<Turn>,
    state: Turn,
}

impl<const STALLS: bool> RaftNode for Scripted<STALLS> {
    type Message = MessageInfo;
    type Record = ();

    const NAME: &'static str = "scripted";
    const CAPABILITIES: Capabilities = Capabilities {
        reports_status: true,
        reports_log: true,
        reports_messages: true,
        persistence: true,
        stalls: STALLS,
        ..Capabilities::NONE
    };

    fn start(setup: &Setup, _: &[()], io: &mut Io<Self>) -> Self {
        io.wake_after(TURN_US);
        Scripted {
            script: Vec::new().into_iter(),
            state: turn(setup.id, Follower, 0, MessageInfo::Other),
        }
    }

    fn step(&mut self, input: Input<MessageInfo>, io: &mut Io<Self>) {
        if input != Input::Timer {
            return;
        }

        io.wake_after(TURN_US);
        if let Some(turn) = self.script.next()
            && turn.server == self.state.server
        {
            self.state = turn;
            io.write(());
            if turn.is_durable {
                io.sync();
            }
            let other = if turn.server == 1 { 2 } else { 1 };
            io.send(other, turn.message);
        }
    }

    fn status(&self) -> Status {
        Status {
            term: self.state.term,
            role: self.state.role,
            last_index: self.state.log.len() as u64,
            ..Status::default()
        }
    }

    fn entry(&self, index: u64) -> Option<EntryInfo> {
        let term = *self.state.log.get(index as usize - 1)?;
        Some(EntryInfo {
            term,
            kind: EntryKind::Noop,
        })
    }

    fn describe(message: &MessageInfo) -> MessageInfo {
        *message
    }
}

/// Lets server 1 ask for a vote in term 1, continues with `turns`, and returns the violated property.
fn violation<const STALLS: bool>(vote: Vote, turns: &[Turn]) -> Option<Property> {
    let request = MessageInfo::RequestVote {
        term: 1,
        last_log_index: 0,
        last_log_term: 0,
    };
    let granted = vote == Vote::Granted;
    let reply = MessageInfo::RequestVoteReply { term: 1, granted };
    let election = [turn(1, Candidate, 1, request), turn(2, Follower, 1, reply)];
    let script = [&election, turns].concat();

    let adapter = Adapter::with_start(move |setup, disk, io| Scripted::<STALLS> {
        script: script.clone().into_iter(),
        ..Scripted::start(setup, disk, io)
    });
    let scenario = Scenario::parse("servers 2\nuntil 1s").unwrap();
    let report = Harness::with_implementation(adapter)
        .fail_fast(true)
        .run(&scenario);

    match report.failure()?.kind {
        FailureKind::Violation(property) => Some(property),
        _ => panic!("{report}"),
    }
}

const HEARTBEAT: MessageInfo = MessageInfo::Heartbeat { term: 1 };

#[test]
fn unreported_leader_needs_threads_votes_and_a_later_term() {
    let violated = Some(Property::AppendsFromLeaders);
    let deposed = [turn(1, Follower, 2, HEARTBEAT)];
    assert_eq!(violation::<THREADED>(Vote::Granted, &deposed), None);
    assert_eq!(violation::<SEQUENTIAL>(Vote::Granted, &deposed), violated);
    assert_eq!(violation::<THREADED>(Vote::Refused, &deposed), violated);

    let in_same_term = [turn(1, Follower, 1, HEARTBEAT)];
    assert_eq!(
        violation::<THREADED>(Vote::Granted, &in_same_term),
        violated
    );
}

#[test]
fn unreported_entry_needs_threads_and_must_be_gone_in_a_later_term() {
    let violated = Some(Property::AckTruthful);
    let append = Turn {
        log: &[1],
        ..turn(1, Leader, 1, HEARTBEAT)
    };
    let ack = MessageInfo::AppendEntriesReply {
        term: 1,
        success: true,
        match_index: Some(1),
    };

    let gone = turn(2, Follower, 2, ack);
    assert_eq!(violation::<THREADED>(Vote::Granted, &[append, gone]), None);
    assert_eq!(
        violation::<SEQUENTIAL>(Vote::Granted, &[append, gone]),
        violated
    );

    let in_same_term = turn(2, Follower, 1, ack);
    assert_eq!(
        violation::<THREADED>(Vote::Granted, &[append, in_same_term]),
        violated
    );

    let only_in_memory = Turn {
        log: &[1],
        is_durable: false,
        ..gone
    };
    assert_eq!(
        violation::<THREADED>(Vote::Granted, &[append, only_in_memory]),
        violated
    );
}

#[test]
fn thread_may_compare_a_candidate_with_a_log_that_has_changed_since_the_request() {
    let violated = Some(Property::UpToDateVote);
    let request = MessageInfo::RequestVote {
        term: 2,
        last_log_index: 0,
        last_log_term: 0,
    };
    let vote = MessageInfo::RequestVoteReply {
        term: 2,
        granted: true,
    };
    let vote_with = |log| {
        [
            Turn {
                log: &[1],
                ..turn(1, Leader, 1, HEARTBEAT)
            },
            turn(2, Candidate, 2, request),
            Turn {
                log,
                ..turn(1, Follower, 2, vote)
            },
        ]
    };

    assert_eq!(violation::<THREADED>(Vote::Granted, &vote_with(&[])), None);
    assert_eq!(
        violation::<SEQUENTIAL>(Vote::Granted, &vote_with(&[])),
        violated
    );
    assert_eq!(
        violation::<THREADED>(Vote::Granted, &vote_with(&[1])),
        violated
    );
}
