//! Tests that each property fails at the right event on a violating history, and holds on a valid
//! one.

mod clients;
mod elections;
mod logs;
mod membership;
mod messages;
mod naive_invariants;
mod state_machines;

use raftworks_core::{
    Body, Configuration, Entry, HardState, Index, Members, Message, Payload, Position, Role,
    ServerId, Term, Time,
};
use raftworks_sim::{ClientId, Command};

use super::{ApplySummary, Checker, ObservedState, PROPERTIES, Property, ViolationDetail};

const S1: ServerId = ServerId(1);
const S2: ServerId = ServerId(2);
const S3: ServerId = ServerId(3);

fn configuration(voters: &[u64]) -> Configuration {
    let voters = voters.iter().copied().map(ServerId).collect();
    Members::new(voters).expect("voters").into()
}

fn checker_for(servers: u64) -> Checker {
    let all: Vec<u64> = (1..=servers).collect();
    let all = configuration(&all);
    let initial = vec![all.clone(); servers as usize];
    Checker::new(&all, initial.iter())
}

fn entry(index: u64, term: u64) -> Entry<Command> {
    entry_with(index, term, "a")
}

fn entry_with(index: u64, term: u64, value: &str) -> Entry<Command> {
    Entry {
        index: Index(index),
        term: Term(term),
        payload: Payload::Command(Command::new(ClientId(1), index, "x", value)),
    }
}

fn position(index: u64, term: u64) -> Position {
    Position {
        term: Term(term),
        index: Index(index),
    }
}

fn vote(term: u64, candidate: ServerId) -> HardState {
    HardState {
        term: Term(term),
        voted_for: Some(candidate),
    }
}

/// Returns the observed state of a server, taking its last index from the checker's records.
fn observed_state(checker: &Checker, server: ServerId, term: u64, role: Role) -> ObservedState {
    ObservedState {
        term: Term(term),
        role,
        last: checker.last_log_position(server).index,
        ..ObservedState::default()
    }
}

/// Observes a server that uses the cluster's initial configuration.
fn observe(checker: &mut Checker, server: ServerId, observed_state: ObservedState) {
    let servers = checker.servers.len() as u64;
    let all: Vec<u64> = (1..=servers).collect();
    let all = configuration(&all);
    checker.observe(server, observed_state, &all, std::iter::empty());
}

/// Appends and persists `entries` on a server that is in `term`.
fn store(checker: &mut Checker, server: ServerId, term: u64, entries: &[Entry<Command>]) {
    let first = entries[0].index;
    checker.on_log_changed(server, Term(term), false, first, entries);
    checker.on_log_persisted(server, Term(term), first, entries);
}

fn message(from: ServerId, to: ServerId, term: u64, body: Body<Command>) -> Message<Command> {
    Message {
        from,
        to,
        term: Term(term),
        body,
    }
}

/// Persists a vote and delivers it to the candidate.
fn cast_vote(checker: &mut Checker, voter: ServerId, candidate: ServerId, term: u64) {
    checker.on_hard_state_persisted(voter, vote(term, candidate));
    if voter != candidate {
        let body = Body::RequestVoteReply { granted: true };
        let reply = message(voter, candidate, term, body);
        checker.on_sent(&reply);
        checker.on_delivered(&reply);
    }
}

/// Elects `leader` with its own vote and that of `voter`.
fn elect(checker: &mut Checker, leader: ServerId, voter: ServerId, term: u64) {
    cast_vote(checker, leader, leader, term);
    cast_vote(checker, voter, leader, term);
    checker.on_elected(leader, Term(term));
}

/// Elects `leader` and lets the checker observe it in its new role.
fn win_election(checker: &mut Checker, leader: ServerId, voter: ServerId, term: u64) {
    elect(checker, leader, voter, term);
    let view = observed_state(checker, leader, term, Role::Leader);
    observe(checker, leader, view);
}

/// Returns the summary of a newly executed command.
fn executed() -> ApplySummary {
    ApplySummary {
        executed: true,
        expired: false,
        result_hash: 1,
    }
}

/// Returns the summary of a duplicate that got the original response.
fn deduplicated() -> ApplySummary {
    ApplySummary {
        executed: false,
        ..executed()
    }
}

fn all_violations(checker: &Checker) -> Vec<(Property, ViolationDetail)> {
    checker
        .violations()
        .iter()
        .map(|violation| (violation.property, violation.detail))
        .collect()
}

/// Returns the violations and warnings of one property.
fn details_of(checker: &Checker, property: Property) -> Vec<ViolationDetail> {
    checker
        .violations()
        .iter()
        .chain(checker.warnings())
        .filter(|violation| violation.property == property)
        .map(|violation| violation.detail)
        .collect()
}

#[test]
fn properties_have_unique_numbers_names_and_keys() {
    for (offset, property) in PROPERTIES.into_iter().enumerate() {
        assert_eq!(property.number(), format!("I{}", offset + 1));
        assert_eq!(property.ordinal(), offset);
        for name in [property.number(), property.name(), property.key()] {
            assert_eq!(Property::from_name(name), Some(property), "{name}");
        }
    }

    assert_eq!(Property::from_name("nothing"), None);
    assert_eq!(
        Property::from_name("leader completeness"),
        Some(Property::LeaderCompleteness)
    );
}

/// Without these counts, "no violations" could mean that nothing was checked.
#[test]
fn evaluations_are_counted() {
    let mut checker = checker_for(3);
    let never = |property: &Property| checker.evaluations(*property) == 0;
    assert!(PROPERTIES.iter().all(never));

    win_election(&mut checker, S1, S2, 1);
    let count = |property: Property| checker.evaluations(property);
    assert_eq!(count(Property::ElectionSafety), 1);
    assert_eq!(count(Property::LeadershipQuorum), 1);
    assert_eq!(count(Property::VoteDurable), 1);
    assert_eq!(count(Property::LogMatching), 0);
}

#[test]
fn violation_records_its_event_and_is_deduplicated() {
    let mut checker = checker_for(3);
    checker.begin_event(16, Time(4));
    checker.on_elected(S1, Term(1));
    checker.begin_event(17, Time(5));
    checker.on_elected(S3, Term(1));
    checker.on_elected(S3, Term(1));

    let violation = checker
        .violations()
        .iter()
        .rfind(|violation| violation.property == Property::ElectionSafety)
        .expect("two leaders");
    assert_eq!((violation.event, violation.time), (17, Time(5)));
    assert_eq!(details_of(&checker, Property::ElectionSafety).len(), 1);
}
