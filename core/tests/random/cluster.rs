//! Runs clusters of three or five voters under random schedules, checking safety after every step
//! and liveness once the faults stop.

use std::fmt;

use proptest::prelude::*;
use raftworks_core::{
    Backoff, Change, Config, Index, Leave, Members, Payload, Quorums, ReadKind, ServerId, Time,
};

use crate::random::world::CheckedCluster;
use crate::random::{cases, read_kind};

/// One step of a schedule. Indexes are taken modulo the number of servers, messages or writes.
#[derive(Clone, Copy, Debug)]
enum ScheduleStep {
    TimeOut(usize),
    Propose(usize),
    Deliver(usize),
    Duplicate(usize),
    Lose(usize),
    PersistWrite(usize),
    ReportWrite(usize, usize),
    Flush(usize),
    Crash(usize),
    Transfer(usize, usize),
    /// A membership change: the server to submit it to, the kind of change, and its target.
    Change(usize, ChangeKind, usize),
    Snapshot(usize, u64),
    Read(usize, ReadKind),
}

#[derive(Clone, Copy, Debug)]
enum ChangeKind {
    AddVoter,
    AddLearner,
    Remove,
    Leave,
    SetQuorums,
    Replace(Leave),
}

#[derive(Clone)]
struct Schedule {
    size: u64,
    /// Bit mask of the enabled options.
    options: u8,
    steps: Vec<ScheduleStep>,
}

impl fmt::Debug for Schedule {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (Ok((_, lines)) | Err((_, lines))) = self.run();
        let Schedule { size, options, .. } = self;
        write!(
            f,
            "{size} servers, options {options:b}\n  {}",
            lines.join("\n  ")
        )
    }
}

fn change_kind() -> impl Strategy<Value = ChangeKind> {
    (0..7_u8).prop_map(|choice| match choice {
        0 => ChangeKind::AddVoter,
        1 => ChangeKind::AddLearner,
        2 => ChangeKind::Remove,
        3 => ChangeKind::Leave,
        4 => ChangeKind::SetQuorums,
        5 => ChangeKind::Replace(Leave::Automatic),
        _ => ChangeKind::Replace(Leave::OnRequest),
    })
}

fn step() -> impl Strategy<Value = ScheduleStep> {
    let n = any::<usize>;
    prop_oneof![
        2 => n().prop_map(ScheduleStep::TimeOut),
        6 => n().prop_map(ScheduleStep::Propose),
        40 => n().prop_map(ScheduleStep::Deliver),
        3 => n().prop_map(ScheduleStep::Duplicate),
        3 => n().prop_map(ScheduleStep::Lose),
        8 => n().prop_map(ScheduleStep::PersistWrite),
        8 => (n(), n()).prop_map(|(slot, which)| ScheduleStep::ReportWrite(slot, which)),
        12 => n().prop_map(ScheduleStep::Flush),
        1 => n().prop_map(ScheduleStep::Crash),
        1 => (n(), n()).prop_map(|(from, to)| ScheduleStep::Transfer(from, to)),
        3 => (n(), change_kind(), n())
            .prop_map(|(of, kind, target)| ScheduleStep::Change(of, kind, target)),
        1 => (n(), 0..3_u64).prop_map(|(of, back)| ScheduleStep::Snapshot(of, back)),
        1 => (n(), read_kind()).prop_map(|(of, kind)| ScheduleStep::Read(of, kind)),
    ]
}

fn schedule() -> impl Strategy<Value = Schedule> {
    let size = prop_oneof![3 => Just(3), 1 => Just(5)];
    let steps = prop::collection::vec(step(), 50..700);
    (size, any::<u8>(), steps).prop_map(|(size, options, steps)| Schedule {
        size,
        options,
        steps,
    })
}

/// Executes `step` and returns a description of it, or `None` if it did not apply.
fn execute_step(world: &mut CheckedCluster, step: ScheduleStep) -> Result<Option<String>, String> {
    let size = world.hosts.len();
    let in_flight = world.network.len();
    let server = |slot: usize| format!("server {}", slot % size + 1);

    let done = match step {
        ScheduleStep::Deliver(_) | ScheduleStep::Duplicate(_) | ScheduleStep::Lose(_)
            if in_flight == 0 =>
        {
            return Ok(None);
        }
        ScheduleStep::Deliver(which) => {
            let message = world.network.remove(which % in_flight);
            let description = format!("arrives: {message:?}");
            world
                .deliver(message)
                .map_err(|why| format!("{description}: {why}"))?;
            return Ok(Some(description));
        }
        ScheduleStep::Duplicate(which) => {
            let message = world.network[which % in_flight].clone();
            let description = format!("is repeated: {message:?}");
            world.network.push(message);
            return Ok(Some(description));
        }
        ScheduleStep::Lose(which) => {
            let message = world.network.remove(which % in_flight);
            return Ok(Some(format!("is lost: {message:?}")));
        }
        ScheduleStep::TimeOut(slot) => {
            world.hosts[slot % size].time_out();
            Some(format!("{} times out", server(slot)))
        }
        ScheduleStep::Propose(slot) => {
            let host = &mut world.hosts[slot % size];
            let proposed = host.server.propose(host.now, vec![slot as u8]);
            host.poll();
            proposed
                .ok()
                .map(|at| format!("{} appends {at:?}", server(slot)))
        }
        ScheduleStep::PersistWrite(slot) => {
            let landed = world.hosts[slot % size].persist_next_write();
            landed.then(|| format!("a write of {} is on its disk", server(slot)))
        }
        ScheduleStep::ReportWrite(slot, which) => {
            let reported = world.hosts[slot % size].report_write(which);
            reported.then(|| format!("{} hears of a write", server(slot)))
        }
        ScheduleStep::Flush(slot) => {
            world.hosts[slot % size].flush();
            Some(format!("{} completes its writes", server(slot)))
        }
        ScheduleStep::Transfer(from, to) => {
            let to = ServerId((to % size) as u64 + 1);
            let host = &mut world.hosts[from % size];
            let begun = host.server.transfer_leadership(host.now, to);
            host.poll();
            let describe = || format!("{} hands leadership to {to}", server(from));
            begun.ok().map(|()| describe())
        }
        ScheduleStep::Change(of, kind, target) => {
            let host = &mut world.hosts[of % size];
            let change = change(host.server.configuration(), kind, target, size);
            let description = format!("{} is asked for {change:?}", server(of));
            let done = change.map(|change| host.server.change_configuration(host.now, change));
            host.poll();
            done.and_then(Result::ok)
                .map(|at| format!("{description}: {at:?}"))
        }
        ScheduleStep::Snapshot(of, back) => {
            let host = &mut world.hosts[of % size];
            let index = Index(host.server.last_applied().0.saturating_sub(back));
            let taken = host.server.snapshot_taken(index, 3);
            host.poll();
            taken
                .ok()
                .map(|snapshot| format!("{} takes {snapshot:?}", server(of)))
        }
        ScheduleStep::Read(of, kind) => {
            let host = &mut world.hosts[of % size];
            let read = host.server.read(host.now, kind);
            host.poll();
            read.ok()
                .map(|read| format!("{} reads: {read:?}", server(of)))
        }
        ScheduleStep::Crash(slot) => {
            world.crash(slot % size);
            Some(format!("{} restarts from its disk", server(slot)))
        }
    };
    Ok(done)
}

/// Builds a membership change of the given kind for the current configuration.
fn change(
    current: &raftworks_core::Configuration,
    kind: ChangeKind,
    target: usize,
    size: usize,
) -> Option<Change> {
    let id = ServerId((target % size) as u64 + 1);
    let members = current.members()?;
    Some(match kind {
        ChangeKind::AddVoter => Change::AddVoter(id),
        ChangeKind::AddLearner => Change::AddLearner(id),
        ChangeKind::Remove => Change::Remove(id),
        ChangeKind::Leave => Change::Leave,
        ChangeKind::SetQuorums => {
            let voters = members.voters().len();
            let election = (target % voters) + 1;
            Change::SetQuorums(Quorums {
                election,
                commit: voters + 1 - election,
            })
        }
        ChangeKind::Replace(leave) => {
            // Use the bits of `target` to choose an arbitrary set of voters.
            let voters = (0..size)
                .filter(|slot| target >> slot & 1 == 1)
                .map(|slot| ServerId(slot as u64 + 1))
                .collect();
            Change::Replace {
                members: Members::new(voters).ok()?,
                leave,
            }
        }
    })
}

type ScheduleResult = Result<(CheckedCluster, Vec<String>), (String, Vec<String>)>;

impl Schedule {
    fn configure(&self, config: &mut Config) {
        let has = |bit: u8| self.options >> bit & 1 == 1;
        config.pre_vote = has(0);
        config.check_quorum = has(1);
        config.leader_stickiness = has(2);
        config.lease_reads = has(2) && has(3);
        config.require_catch_up = has(4);
        config.trailing_entries = if has(5) { 2 } else { 0 };
        config.snapshot_chunk_bytes = if has(6) { 1 } else { 8 };
        if has(5) {
            config.backoff = Backoff::Both {
                min_us: 50_000,
                max_us: 100_000,
            };
        }
    }

    /// Runs all steps and returns the final cluster or the first violation, with a trace in both
    /// cases.
    fn run(&self) -> ScheduleResult {
        let mut world = CheckedCluster::new(self.size, |config| self.configure(config));
        let mut trace = Vec::new();
        for &step in &self.steps {
            let done = execute_step(&mut world, step).and_then(|done| {
                trace.extend(done);
                world.observe()
            });
            if let Err(problem) = done {
                return Err((problem, trace));
            }
        }
        Ok((world, trace))
    }
}

/// Synchronizes the clocks and runs without faults until a new command is applied everywhere.
/// Returns the number of deadlines that passed.
fn heal(world: &mut CheckedCluster) -> Result<u32, String> {
    let mut now = world
        .hosts
        .iter()
        .map(|host| host.now)
        .max()
        .unwrap_or(Time(0));
    let command = b"healed".to_vec();

    for deadlines in 0..100 {
        exchange(world)?;
        let leading = world
            .hosts
            .iter_mut()
            .filter(|host| host.server.is_leader());
        if let Some(leader) = leading.max_by_key(|host| host.server.term()) {
            let _ = leader.server.propose(leader.now, command.clone());
        }
        exchange(world)?;
        if applied_by_all(world, &command) {
            return Ok(deadlines);
        }

        let next = world
            .hosts
            .iter()
            .filter_map(|host| host.server.deadline())
            .min();
        now = now.max(next.unwrap_or(now));
        for host in &mut world.hosts {
            host.now = now;
            host.server.advance(now);
        }
    }
    Err("no progress although nothing fails any more".into())
}

/// Returns whether there is a leader and all its members have applied `command`.
fn applied_by_all(world: &CheckedCluster, command: &[u8]) -> bool {
    let leading = world.hosts.iter().filter(|host| host.server.is_leader());
    let Some(leader) = leading.max_by_key(|host| host.server.term()) else {
        return false;
    };

    let configuration = leader.server.configuration();
    let healed = Payload::Command(command.to_vec());
    world
        .hosts
        .iter()
        .filter(|host| configuration.contains(host.server.id()))
        .all(|host| host.applied.iter().any(|entry| entry.payload == healed))
}

/// Completes writes and delivers messages until the network is empty.
fn exchange(world: &mut CheckedCluster) -> Result<(), String> {
    for _ in 0..1_000 {
        world.hosts.iter_mut().for_each(crate::common::Host::flush);
        world.observe()?;
        if world.network.is_empty() {
            return Ok(());
        }
        for message in std::mem::take(&mut world.network) {
            world.deliver(message)?;
        }
    }
    Err("messages go round and round".into())
}

/// Figure 3: Election Safety, Log Matching, Leader Completeness, State
/// Machine Safety; and progress once the faults end.
fn check_safety_and_recovery(schedule: &Schedule) -> Result<(), TestCaseError> {
    let (mut world, _) = schedule
        .run()
        .map_err(|(problem, _)| TestCaseError::fail(problem))?;
    let committed = world.committed();
    heal(&mut world).map_err(TestCaseError::fail)?;
    prop_assert!(world.committed() > committed);
    Ok(())
}

proptest! {
    #![proptest_config(cases(128))]

    #[test]
    fn cluster_stays_safe_and_recovers_after_healing(schedule in schedule()) {
        check_safety_and_recovery(&schedule)?;
    }
}

mod slow {
    use super::*;

    proptest! {
        #![proptest_config(cases(1_024))]

        #[test]
        #[ignore = "slow; run by `cargo xtask test --full`"]
        fn many_clusters_stay_safe_and_recover_after_healing(schedule in schedule()) {
            check_safety_and_recovery(&schedule)?;
        }
    }
}
