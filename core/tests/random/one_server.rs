//! Fuzzes a single server with arbitrary messages, API calls and write completions, checking its
//! invariants after every step.

use std::sync::Arc;

use proptest::prelude::*;
use raftworks_core::{
    Body, Change, Config, Configuration, Entry, Index, Payload, Position, ReadId, ReadKind, Round,
    ServerId, Snapshot, Term, WriteId,
};

use crate::common::invariants::{StateSample, check};
use crate::common::{Bytes, Host, saved};
use crate::random::{cases, read_kind};

/// A number chosen relative to the server's current state, so that fuzzing hits boundary cases.
#[derive(Clone, Copy, Debug)]
enum RelativeValue {
    Below(u64),
    Above(u64),
    Small(u64),
    Maximum,
}

impl RelativeValue {
    fn resolve(self, current: u64) -> u64 {
        match self {
            RelativeValue::Below(by) => current.saturating_sub(by),
            RelativeValue::Above(by) => current.saturating_add(by),
            RelativeValue::Small(number) => number,
            RelativeValue::Maximum => u64::MAX,
        }
    }
}

#[derive(Clone, Debug)]
enum MessageSpec {
    RequestVote(RelativeValue, RelativeValue),
    Vote(bool),
    Append {
        previous_index: RelativeValue,
        /// Whether the previous term is taken from the server's log.
        matches_log: bool,
        /// One element per entry, which is added to the preceding term.
        term_steps: Vec<u64>,
        well_formed: bool,
        commit: RelativeValue,
    },
    Accepted(RelativeValue),
    Rejected(RelativeValue, RelativeValue, RelativeValue),
    PreVote(RelativeValue, RelativeValue, RelativeValue),
    PreVoteReply(RelativeValue, bool),
    Chunk {
        last_term: RelativeValue,
        last_index: RelativeValue,
        size_bytes: u64,
        offset: u64,
        length: u64,
    },
    ChunkReply(RelativeValue, u64, bool),
    TimeoutNow,
    ReadIndex(u64),
    ReadIndexReply(u64, Option<RelativeValue>),
}

#[derive(Clone, Debug)]
enum FuzzStep {
    Receive(u64, RelativeValue, MessageSpec),
    TimeOut,
    Campaign,
    Propose,
    PersistWrite,
    ReportWrite(usize),
    /// Reports an arbitrary write that has already reached the disk, possibly for a second time.
    ReportAgain(u64),
    Flush,
    Transfer(u64),
    Change(u64, u64),
    Snapshot(RelativeValue),
    Read(ReadKind),
}

fn near() -> impl Strategy<Value = RelativeValue> {
    prop_oneof![
        8 => (0..3_u64).prop_map(RelativeValue::Below),
        4 => (0..3_u64).prop_map(RelativeValue::Above),
        2 => (0..6_u64).prop_map(RelativeValue::Small),
        1 => Just(RelativeValue::Maximum),
    ]
}

fn term() -> impl Strategy<Value = RelativeValue> {
    prop_oneof![
        30 => Just(RelativeValue::Below(0)),
        4 => (1..3_u64).prop_map(RelativeValue::Above),
        4 => (1..3_u64).prop_map(RelativeValue::Below),
        2 => (0..6_u64).prop_map(RelativeValue::Small),
    ]
}

fn append_spec() -> impl Strategy<Value = MessageSpec> {
    let term_steps = prop::collection::vec(prop_oneof![4 => Just(0_u64), 1 => 1..3_u64], 0..4);
    let likely = || prop::bool::weighted(0.8);
    (near(), likely(), term_steps, likely(), near()).prop_map(
        |(previous_index, matches_log, term_steps, well_formed, commit)| MessageSpec::Append {
            previous_index,
            matches_log,
            term_steps,
            well_formed,
            commit,
        },
    )
}

fn chunk_spec() -> impl Strategy<Value = MessageSpec> {
    (near(), near(), 0..4_u64, 0..4_u64, 0..4_u64).prop_map(
        |(last_term, last_index, size_bytes, offset, length)| MessageSpec::Chunk {
            last_term,
            last_index,
            size_bytes,
            offset,
            length,
        },
    )
}

fn message_spec() -> impl Strategy<Value = MessageSpec> {
    prop_oneof![
        2 => (near(), near()).prop_map(|(term, index)| MessageSpec::RequestVote(term, index)),
        3 => any::<bool>().prop_map(MessageSpec::Vote),
        8 => append_spec(),
        4 => near().prop_map(MessageSpec::Accepted),
        3 => (near(), near(), near())
            .prop_map(|(at, term, index)| MessageSpec::Rejected(at, term, index)),
        1 => (term(), near(), near())
            .prop_map(|(of, term, index)| MessageSpec::PreVote(of, term, index)),
        2 => (term(), any::<bool>())
            .prop_map(|(term, granted)| MessageSpec::PreVoteReply(term, granted)),
        3 => chunk_spec(),
        1 => (near(), 0..4_u64, any::<bool>())
            .prop_map(|(last, got, done)| MessageSpec::ChunkReply(last, got, done)),
        1 => Just(MessageSpec::TimeoutNow),
        1 => (0..4_u64).prop_map(MessageSpec::ReadIndex),
        1 => (0..4_u64, prop::option::of(near()))
            .prop_map(|(read, index)| MessageSpec::ReadIndexReply(read, index)),
    ]
}

fn step() -> impl Strategy<Value = FuzzStep> {
    prop_oneof![
        20 => (1..5_u64, term(), message_spec())
            .prop_map(|(from, term, spec)| FuzzStep::Receive(from, term, spec)),
        2 => Just(FuzzStep::TimeOut),
        1 => Just(FuzzStep::Campaign),
        4 => Just(FuzzStep::Propose),
        4 => Just(FuzzStep::PersistWrite),
        4 => any::<usize>().prop_map(FuzzStep::ReportWrite),
        1 => any::<u64>().prop_map(FuzzStep::ReportAgain),
        4 => Just(FuzzStep::Flush),
        1 => (1..5_u64).prop_map(FuzzStep::Transfer),
        1 => (0..5_u64, 1..5_u64).prop_map(|(kind, id)| FuzzStep::Change(kind, id)),
        1 => near().prop_map(FuzzStep::Snapshot),
        1 => read_kind().prop_map(FuzzStep::Read),
    ]
}

fn position(last: Position, term: RelativeValue, index: RelativeValue) -> Position {
    Position {
        term: Term(term.resolve(last.term.0)),
        index: Index(index.resolve(last.index.0)),
    }
}

/// Builds the body of a message in `term`, resolving relative numbers against the server's log.
fn body(host: &Host, term: u64, spec: &MessageSpec) -> Body<Bytes> {
    let last = host.server.log().last();
    let last_index = last.index.0;
    match *spec {
        MessageSpec::RequestVote(term, index) => Body::RequestVote {
            last: position(last, term, index),
            transfer: index.resolve(0) > 0,
        },
        MessageSpec::Vote(granted) => Body::RequestVoteReply { granted },
        MessageSpec::Append {
            previous_index,
            matches_log,
            ref term_steps,
            well_formed,
            commit,
        } => {
            let mut previous = position(last, RelativeValue::Below(0), previous_index);
            if matches_log && let Some(term) = host.server.log().term_at(previous.index) {
                previous.term = term;
            }
            Body::AppendEntries {
                previous,
                entries: entries(previous, term, term_steps, well_formed),
                commit: Index(commit.resolve(last_index)),
                round: Round(last_index),
            }
        }
        MessageSpec::Accepted(index) => Body::AppendEntriesAccepted {
            match_index: Index(index.resolve(last_index)),
            round: Round(index.resolve(3)),
        },
        MessageSpec::Rejected(probed, term, index) => Body::AppendEntriesRejected {
            probed: Index(probed.resolve(last_index)),
            hint: position(last, term, index),
            round: Round(probed.resolve(3)),
        },
        ref other => extension_body(other, term, last),
    }
}

/// Builds the messages for pre-votes, snapshots, leadership transfer and reads.
fn extension_body(spec: &MessageSpec, term: u64, last: Position) -> Body<Bytes> {
    match *spec {
        MessageSpec::PreVote(of, at, index) => Body::RequestPreVote {
            term: Term(of.resolve(term.saturating_add(1))),
            last: position(last, at, index),
        },
        MessageSpec::PreVoteReply(of, granted) => Body::RequestPreVoteReply {
            term: Term(of.resolve(term.saturating_add(1))),
            granted,
        },
        MessageSpec::Chunk {
            last_term,
            last_index,
            size_bytes,
            offset,
            length,
        } => Body::InstallSnapshot {
            snapshot: Arc::new(Snapshot {
                last: position(last, last_term, last_index),
                configuration: Arc::new(
                    Configuration::new((1..=3).map(ServerId).collect()).expect("three voters"),
                ),
                taken_by: ServerId(1),
                size_bytes,
            }),
            offset,
            data: vec![7; length as usize],
            done: offset + length == size_bytes,
            round: Round(1),
        },
        MessageSpec::ChunkReply(index, received, installed) => Body::InstallSnapshotReply {
            last: position(last, RelativeValue::Below(0), index),
            received,
            installed,
            round: Round(received),
        },
        MessageSpec::ReadIndex(read) => Body::ReadIndex { read: ReadId(read) },
        MessageSpec::ReadIndexReply(read, index) => Body::ReadIndexReply {
            read: ReadId(read),
            index: index.map(|index| Index(index.resolve(last.index.0))),
        },
        _ => Body::TimeoutNow,
    }
}

fn entries(previous: Position, term: u64, steps: &[u64], well_formed: bool) -> Vec<Entry<Bytes>> {
    let mut at = previous;
    let entry = |step: &u64| {
        let highest = if well_formed { term } else { u64::MAX };
        at.term = Term(at.term.0.max(1).saturating_add(*step).min(highest));
        at.index = Index(
            at.index
                .0
                .wrapping_add(if well_formed { 1 } else { 2 - step % 3 }),
        );
        Entry {
            index: at.index,
            term: at.term,
            payload: Payload::Noop,
        }
    };
    steps.iter().map(entry).collect()
}

/// Executes `step` and returns a description of it.
fn execute_step(host: &mut Host, step: &FuzzStep) -> Result<String, String> {
    match step {
        FuzzStep::Receive(from, term, message_spec) => {
            return deliver(host, *from, *term, message_spec);
        }
        FuzzStep::TimeOut => host.time_out(),
        FuzzStep::Campaign => _ = host.server.campaign(host.now),
        FuzzStep::Propose => drop(host.server.propose(host.now, vec![7])),
        FuzzStep::PersistWrite => drop(host.persist_next_write()),
        FuzzStep::ReportWrite(index) => drop(host.report_write(*index)),
        FuzzStep::ReportAgain(id) => {
            let last_persisted = host
                .pending_writes
                .front()
                .map_or(0, |write| write.id.0 - 1);
            let _ = host
                .server
                .written(host.now, WriteId(id % (last_persisted + 1)));
        }
        FuzzStep::Flush => host.flush(),
        FuzzStep::Transfer(to) => drop(host.server.transfer_leadership(host.now, ServerId(*to))),
        FuzzStep::Change(kind, id) => {
            let id = ServerId(*id);
            let change = match kind {
                0 => Change::AddVoter(id),
                1 => Change::AddLearner(id),
                2 => Change::Leave,
                _ => Change::Remove(id),
            };
            drop(host.server.change_configuration(host.now, change));
        }
        FuzzStep::Snapshot(index) => {
            let index = Index(index.resolve(host.server.last_applied().0));
            let _ = host.server.snapshot_taken(index, 3);
        }
        FuzzStep::Read(kind) => {
            let _ = host.server.read(host.now, *kind);
        }
    }
    host.poll();
    Ok(format!("{step:?}"))
}

fn deliver(
    host: &mut Host,
    from: u64,
    term: RelativeValue,
    spec: &MessageSpec,
) -> Result<String, String> {
    let term = term.resolve(host.server.term().0);
    let body = body(host, term, spec);
    let before = format!("{:?}", host.server);

    let refused = host.try_receive(from, term, body.clone()).err();
    if refused.is_some() && format!("{:?}", host.server) != before {
        return Err(format!("a refused message changed something: {body:?}"));
    }
    host.poll();
    Ok(format!(
        "hears from {from} in term {term}: {body:?}: {refused:?}"
    ))
}

/// Checks the invariants that must hold even if every peer is Byzantine.
fn check_invariants(host: &mut Host, before: &StateSample) -> Result<(), String> {
    check(before, &host.server)?;

    for entry in &host.applied {
        let log = host.server.log();
        let here = entry.index > log.base().index;
        if here && log.get(entry.index) != Some(entry) {
            return Err(format!("applied and changed later: {entry:?}"));
        }
    }

    for message in host.sent.drain(..) {
        if message.term > host.disk.hard_state.term {
            return Err(format!("sent before its term was durable: {message:?}"));
        }
    }
    Ok(())
}

// The bits of the `options` of `run`.
const PRE_VOTE: u8 = 1;
const CHECK_QUORUM: u8 = 2;
const STICKINESS: u8 = 4;
const LEASE_READS: u8 = 8;
const REQUIRE_CATCH_UP: u8 = 16;

fn run(options: u8, steps: &[FuzzStep]) -> Result<Host, String> {
    let has = |option: u8| options & option != 0;
    let config = Config {
        pre_vote: has(PRE_VOTE),
        check_quorum: has(CHECK_QUORUM),
        leader_stickiness: has(STICKINESS),
        lease_reads: has(STICKINESS) && has(LEASE_READS),
        require_catch_up: has(REQUIRE_CATCH_UP),
        ..Config::new(ServerId(2))
    };
    let mut host = Host::new(config, 3, saved(2, &[1, 2]), 2);

    let mut trace = Vec::new();
    for step in steps {
        let before = StateSample::of(&host.server);
        let done = execute_step(&mut host, step).and_then(|description| {
            trace.push(description);
            check_invariants(&mut host, &before)
        });
        done.map_err(|problem| format!("{problem}\nafter\n  {}", trace.join("\n  ")))?;
    }
    Ok(host)
}

/// Votes that were never requested elect the server before its term is on disk.
#[test]
fn snapshot_waits_until_the_term_is_durable() {
    use MessageSpec::{Chunk, Rejected, RequestVote, Vote};
    const SAME: RelativeValue = RelativeValue::Below(0);
    let chunk = Chunk {
        last_term: SAME,
        last_index: SAME,
        size_bytes: 1,
        offset: 0,
        length: 1,
    };
    let steps = [
        FuzzStep::Receive(1, SAME, chunk),
        FuzzStep::Receive(1, SAME, RequestVote(SAME, SAME)),
        FuzzStep::Campaign,
        FuzzStep::Receive(3, SAME, Vote(true)),
        FuzzStep::Receive(1, SAME, Vote(true)),
        FuzzStep::Receive(3, SAME, Rejected(RelativeValue::Below(1), SAME, SAME)),
    ];

    let host = run(REQUIRE_CATCH_UP, &steps).unwrap();
    assert!(host.server.is_leader());
}

proptest! {
    #![proptest_config(cases(256))]

    #[test]
    fn invariants_hold_for_arbitrary_input(
        options in 0..32_u8,
        steps in prop::collection::vec(step(), 1..120)
    ) {
        run(options, &steps).map_err(TestCaseError::fail)?;
    }
}

mod slow {
    use super::*;

    proptest! {
        #![proptest_config(cases(2_048))]

        #[test]
        #[ignore = "slow; run by `cargo xtask test --full`"]
        fn invariants_hold_for_many_inputs(
            options in 0..32_u8,
            steps in prop::collection::vec(step(), 1..120)
        ) {
            run(options, &steps).map_err(TestCaseError::fail)?;
        }
    }
}
