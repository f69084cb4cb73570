//! Tests a leader that continues in its term after a restart, and reuses the index of a lost entry.

use raftworks_harness::{
    Adapter, Capabilities, EntryInfo, EntryKind, FailureKind, Harness, Input, Io, NodeRole,
    Property, RaftNode, Report, Scenario, Setup, Status,
};

const SCENARIO: &str = "
    servers 2
    members 1
    at 100ms disk 1 stuck
    at 200ms write x=1 to 1
    at 300ms abandon
    at 300ms crash 1
    at 300ms disk 1 ok
    at 400ms restart 1
    at 500ms write x=2 to 1
    until 1s";

/// Server 1 is the only voter, and always leads term 1. Other servers do nothing.
struct Dictator {
    is_leader: bool,
    /// Whether the leader sends each command to server 2 before it is durable.
    sends: bool,
    log: Vec<u64>,
    commit_index: u64,
}

impl RaftNode for Dictator {
    type Message = u64;
    /// A command, or `None` for the term.
    type Record = Option<u64>;

    const NAME: &'static str = "dictator";
    const CAPABILITIES: Capabilities = Capabilities {
        reports_status: true,
        reports_log: true,
        persistence: true,
        ..Capabilities::NONE
    };

    fn start(setup: &Setup, disk: &[Option<u64>], io: &mut Io<Self>) -> Self {
        io.write(None);
        io.sync();
        Dictator {
            is_leader: setup.id == 1,
            sends: false,
            log: disk.iter().flatten().copied().collect(),
            commit_index: 0,
        }
    }

    fn step(&mut self, input: Input<u64>, io: &mut Io<Self>) {
        match input {
            Input::Propose(command) if self.is_leader => {
                self.log.push(command);
                io.write(Some(command));
                io.flush(self.log.len() as u64);
                if self.sends {
                    io.send(2, command);
                }
            }
            Input::Flushed(last) => {
                for index in self.commit_index + 1..=last {
                    io.apply(index, Some(self.log[index as usize - 1]));
                }
                self.commit_index = last;
            }
            _ => {}
        }
    }

    fn status(&self) -> Status {
        let role = if self.is_leader {
            NodeRole::Leader
        } else {
            NodeRole::Follower
        };
        Status {
            term: 1,
            role,
            commit_index: self.commit_index,
            last_index: self.log.len() as u64,
            ..Status::default()
        }
    }

    fn entry(&self, index: u64) -> Option<EntryInfo> {
        let kind = EntryKind::Command(*self.log.get(index as usize - 1)?);
        Some(EntryInfo { term: 1, kind })
    }
}

fn run(sends: bool) -> Report {
    let adapter = Adapter::with_start(move |setup, disk, io| Dictator {
        sends,
        ..Dictator::start(setup, disk, io)
    });
    Harness::with_implementation(adapter)
        .fail_fast(true)
        .run(&Scenario::parse(SCENARIO).unwrap())
}

#[test]
fn an_entry_that_never_left_the_leader_may_be_replaced() {
    let sends = false;
    run(sends).assert_passed();
}

#[test]
fn replacing_an_entry_that_was_sent_violates_log_matching() {
    let sends = true;
    let report = run(sends);

    let kind = report.failure().map(|failure| &failure.kind);
    let expected = FailureKind::Violation(Property::LogMatching);
    assert_eq!(kind, Some(&expected), "{report}");
}
