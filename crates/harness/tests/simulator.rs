//! Tests the simulator's side of the adapter interface, on the plain data that crosses it.

use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex};

use raftworks_check::{PROPERTIES, Property, Requirement, ViolationDetail};
use raftworks_harness::{Adapter, RaftNode};
use raftworks_scenario::{Run, Scenario, ScenarioWorld};
use raftworks_sim::external::{
    Capabilities, EntryInfo, EntryKind, External, Implementation, Input, LogChange, Membership,
    MessageInfo, Node, NodeError, NodeErrorKind, NodeRole, Opaque, Output, Setup, StepResult,
};
use raftworks_sim::{
    AbortReason, Action, EventKind, FailedPrecondition, Selector, SkipReason, Time,
};

use crate::core_adapter::CoreNode;

/// A run with every feature that the adapter declares.
const EVERYTHING: &str = "
    servers 5
    members 1 2 3
    option snapshots 10
    loss 2%
    duplicate 2%
    client pause 5ms..20ms
    at 600ms crash leader
    at 900ms restart down
    at 1200ms read x
    at 1400ms add voter 4
    at 1800ms isolate leader
    at 2400ms heal
    at 2800ms reconfigure 1 4 5
    at 3500ms transfer follower
    at 3700ms crash 1
    at 3800ms restart 1
    until 4s";

type Edit = dyn Fn(&Setup, &mut StepResult) + Send + Sync;

/// Our core, with other capabilities or with results that a test has altered.
struct Altered {
    capabilities: Capabilities,
    edit: Arc<Edit>,
}

struct AlteredNode {
    inner: Box<dyn Node>,
    setup: Setup,
    edit: Arc<Edit>,
}

impl Implementation for Altered {
    fn name(&self) -> &'static str {
        "altered"
    }

    fn capabilities(&self) -> Capabilities {
        self.capabilities
    }

    fn start(
        &self,
        setup: &Setup,
        disk: &[Opaque],
    ) -> Result<(Box<dyn Node>, StepResult), NodeError> {
        let (inner, mut result) = Adapter::<CoreNode>::new().start(setup, disk)?;
        (self.edit)(setup, &mut result);

        let node = AlteredNode {
            inner,
            setup: setup.clone(),
            edit: Arc::clone(&self.edit),
        };
        Ok((Box::new(node), result))
    }
}

impl Node for AlteredNode {
    fn step(&mut self, now_us: u64, input: &Input<Opaque>) -> Result<StepResult, NodeError> {
        let mut result = self.inner.step(now_us, input)?;
        (self.edit)(&self.setup, &mut result);
        Ok(result)
    }
}

fn scenario(
    text: &str,
    capabilities: Capabilities,
    edit: impl Fn(&Setup, &mut StepResult) + Send + Sync + 'static,
) -> Arc<Scenario> {
    let edit = Arc::new(edit);
    Arc::new(Scenario {
        implementation: Some(External::new(Altered { capabilities, edit })),
        ..Scenario::parse(text).unwrap()
    })
}

fn unaltered(text: &str) -> Arc<Scenario> {
    scenario(text, CoreNode::CAPABILITIES, |_, _| {})
}

fn finish(mut world: ScenarioWorld) -> ScenarioWorld {
    let until = world.scenario().until;
    while world.next_event_by(until).is_some() {}
    world
}

fn run(scenario: Arc<Scenario>) -> ScenarioWorld {
    finish(ScenarioWorld::new(scenario, 1))
}

fn run_altered(edit: impl Fn(&Setup, &mut StepResult) + Send + Sync + 'static) -> ScenarioWorld {
    run(scenario(EVERYTHING, CoreNode::CAPABILITIES, edit))
}

fn assert_passes(world: &ScenarioWorld) {
    assert_eq!((world.node_error(), world.violations()), (None, &[][..]));
    assert!(world.evaluations(Property::Linearizability) > 20);
}

fn first_violation(world: &ScenarioWorld) -> ViolationDetail {
    world.violations().first().expect("a violation").detail
}

/// Removes from `result` everything that `capabilities` does not declare.
fn hide_undeclared(capabilities: Capabilities, result: &mut StepResult) {
    if !capabilities.reports_status {
        result.status = None;
    }
    if !capabilities.reports_log {
        result.log = None;
    }
    if !capabilities.reports_progress
        && let Some(status) = &mut result.status
    {
        status.followers.clear();
    }
    if !capabilities.reports_messages {
        for output in &mut result.outputs {
            if let Output::Send { info, .. } = output {
                *info = MessageInfo::Other;
            }
        }
    }
}

#[test]
fn exactly_the_properties_that_the_reports_allow_are_evaluated() {
    for bits in 0..16 {
        let capabilities = Capabilities {
            reports_status: bits & 1 != 0,
            reports_log: bits & 2 != 0,
            reports_messages: bits & 4 != 0,
            reports_progress: bits & 8 != 0,
            ..CoreNode::CAPABILITIES
        };
        let edit = move |_: &Setup, result: &mut StepResult| hide_undeclared(capabilities, result);

        let world = run(scenario(EVERYTHING, capabilities, edit));
        assert_passes(&world);

        // Only a truncation evaluates I12, and this run need not have one.
        for property in PROPERTIES
            .into_iter()
            .filter(|&property| property != Property::NoCommittedTruncation)
        {
            let is_checkable = Requirement::missing_for(property, &capabilities).is_none();
            assert_eq!(
                world.evaluations(property) > 0,
                is_checkable,
                "{property:?}, {bits:04b}"
            );
        }
    }
}

#[test]
fn seeking_replays_the_tape_without_running_the_node() {
    let steps = Arc::new(AtomicU64::new(0));
    let counter = Arc::clone(&steps);
    let count = move |_: &Setup, _: &mut StepResult| _ = counter.fetch_add(1, Ordering::Relaxed);
    let mut run = Run::new(
        scenario("servers 3\nclient pause 5ms", CoreNode::CAPABILITIES, count),
        1,
    );

    run.seek_time(Time(2_000_000));
    let digest = run.world().digest();
    let steps_before = steps.load(Ordering::Relaxed);

    run.seek_time(Time(500_000));
    run.seek_time(Time(2_000_000));
    assert_eq!(run.world().digest(), digest);
    assert_eq!(steps.load(Ordering::Relaxed), steps_before);
}

/// Runs `scenario` for a second, lets a clone run ahead, and then takes a different turn.
fn branch(scenario: Arc<Scenario>, clone_runs_ahead: bool) -> ScenarioWorld {
    let mut world = ScenarioWorld::new(scenario, 1);
    while world.next_event_by(Time(1_000_000)).is_some() {}
    if clone_runs_ahead {
        finish(world.clone());
    }

    world.act(Time(1_000_000), Action::TimeOut(Selector::Follower));
    finish(world)
}

#[test]
fn a_branch_continues_as_if_no_clone_had_run_ahead() {
    let [plain, branched] = [false, true].map(|ahead| branch(unaltered(EVERYTHING), ahead));
    assert_passes(&branched);
    assert_eq!(branched.digest(), plain.digest());
}

#[test]
fn a_branch_detects_nondeterminism() {
    let counter = AtomicU64::new(0);
    let edit = move |_: &Setup, result: &mut StepResult| {
        let unknown_request = u64::MAX - counter.fetch_add(1, Ordering::Relaxed);
        result.outputs.push(Output::Reject(unknown_request));
    };

    let world = branch(scenario(EVERYTHING, CoreNode::CAPABILITIES, edit), true);
    assert_eq!(
        world.node_error().map(|error| error.kind),
        Some(NodeErrorKind::Nondeterminism)
    );
    assert_eq!(world.violations(), []);
}

fn empty_message(to: u64) -> Output {
    Output::Send {
        to,
        message: Opaque::new(()),
        info: MessageInfo::Other,
    }
}

#[test]
fn a_sync_holds_back_later_output_and_a_crash_discards_it() {
    let text = "servers 3\ndisk 50ms\nelection-timeout 10s..11s\nat 10ms timeout 1\nuntil 1s\n";
    let send_after_sync = |_: &Setup, result: &mut StepResult| {
        if result
            .outputs
            .iter()
            .any(|output| matches!(output, Output::Write(_)))
        {
            result.outputs = vec![Output::Sync, empty_message(2)];
        }
    };

    let first_send = |text: &str| {
        let mut world =
            ScenarioWorld::new(scenario(text, CoreNode::CAPABILITIES, send_after_sync), 1);
        loop {
            let event = world.next_event_by(Time(1_000_000))?;
            if !event.sent.is_empty() {
                return Some(event.time);
            }
        }
    };

    assert_eq!(first_send(text), Some(Time(60_000)));
    assert_eq!(
        first_send(&format!("{text}at 30ms crash 1\nat 40ms restart 1")),
        None
    );
}

#[test]
fn records_that_are_flushed_but_never_written_are_missed_at_the_restart() {
    let world = run_altered(|_, result| {
        result
            .outputs
            .retain(|output| !matches!(output, Output::Write(_)));
    });
    assert!(matches!(
        first_violation(&world),
        ViolationDetail::TermLost { .. }
    ));
    assert_eq!(world.violations()[0].time, Time(900_000));
}

#[test]
fn entries_without_a_command_need_not_be_applied() {
    let is_noop = |output: &Output| matches!(output, Output::Apply { command: None, .. });
    assert_passes(&run_altered(move |_, result| {
        result.outputs.retain(|output| !is_noop(output));
    }));
}

#[test]
fn skipping_or_changing_a_command_is_a_violation() {
    let alter = |command: Option<u64>| {
        run_altered(move |_, result| {
            for output in &mut result.outputs {
                if let Output::Apply {
                    index: 5,
                    command: applied,
                } = output
                {
                    *applied = command;
                }
            }
        })
    };
    for world in [alter(None), alter(Some(1))] {
        assert!(matches!(
            first_violation(&world),
            ViolationDetail::AppliedUnlikeLog { .. }
        ));
    }

    let is_skipped = |output: &Output| matches!(output, Output::Apply { index: 5, .. });
    let world = run_altered(move |_, result| result.outputs.retain(|output| !is_skipped(output)));
    assert!(matches!(
        first_violation(&world),
        ViolationDetail::AppliedOutOfOrder { .. }
    ));
}

#[test]
fn a_commit_index_that_decreases_is_only_a_warning() {
    let world = run_altered(|_, result| {
        let applies = result
            .outputs
            .iter()
            .any(|output| matches!(output, Output::Apply { .. }));
        if let Some(status) = &mut result.status
            && status.role == NodeRole::Leader
            && !applies
        {
            status.commit_index = status.commit_index.saturating_sub(1);
        }
    });

    assert_passes(&world);
    assert!(
        world
            .warnings()
            .iter()
            .any(|violation| violation.property == Property::IndexOrder)
    );
}

/// Lets server 2 acknowledge `index` in term 1 only after a new leader has replaced its entry 2.
fn acknowledge_late(index: u64) -> ScenarioWorld {
    let text = "
        servers 5
        election-timeout 10s..11s
        at 10ms timeout 1
        at 200ms partition 1 2 | rest
        at 210ms write x=1 to 1
        at 300ms isolate 1
        at 310ms timeout 3
        at 500ms partition 1 | rest
        until 1s";
    let acknowledgment = |term, index| MessageInfo::AppendEntriesReply {
        term,
        success: true,
        match_index: Some(index),
    };

    let held = Mutex::new(None);
    let edit = move |setup: &Setup, result: &mut StepResult| {
        let mut held = held.lock().unwrap();
        for output in std::mem::take(&mut result.outputs) {
            match output {
                Output::Send { to, message, info } if info == acknowledgment(1, 2) => {
                    assert_eq!(setup.id, 2);
                    let info = acknowledgment(1, index);
                    *held = Some(Output::Send { to, message, info });
                }
                Output::Send { info, .. } if setup.id == 2 && info == acknowledgment(2, 2) => {
                    result.outputs.push(output);
                    result.outputs.extend(held.take());
                }
                _ => result.outputs.push(output),
            }
        }
    };

    run(scenario(text, CoreNode::CAPABILITIES, edit))
}

#[test]
fn a_late_acknowledgment_may_name_a_replaced_entry_but_not_one_that_never_arrived() {
    assert_eq!(acknowledge_late(2).violations(), []);

    let detail = first_violation(&acknowledge_late(3));
    assert!(matches!(detail, ViolationDetail::FalseAck { .. }));
}

#[test]
fn invalid_reports_are_adapter_errors_and_no_violations() {
    type Case = (fn(&mut StepResult), &'static str);

    fn log(first: u64, kind: EntryKind) -> LogChange {
        let entries = vec![EntryInfo { term: 1, kind }];
        LogChange { first, entries }
    }

    let cases: [Case; 10] = [
        (
            |result| result.outputs.push(empty_message(0)),
            "named server 0",
        ),
        (
            |result| result.outputs.push(empty_message(4)),
            "sent a message to itself",
        ),
        (
            |result| {
                result.outputs.push(Output::Apply {
                    index: 0,
                    command: None,
                });
            },
            "applied index 0",
        ),
        (
            |result| {
                result.outputs.push(Output::Apply {
                    index: 1,
                    command: Some(7),
                });
            },
            "command 7",
        ),
        (
            |result| result.outputs.push(Output::Restore(u64::MAX)),
            "snapshot data for index",
        ),
        (
            |result| result.log = Some(log(2, EntryKind::Noop)),
            "log change at index 2",
        ),
        (
            |result| result.log = Some(log(1, EntryKind::Noop)),
            "`last_index` of 0",
        ),
        (
            |result| result.status.get_or_insert_default().term = u64::MAX,
            "term or index",
        ),
        (
            |result| result.status.get_or_insert_default().snapshot_index = u64::MAX,
            "a snapshot at index",
        ),
        (
            |result| {
                let voters = vec![1, 2, 3, 4];
                let membership = Membership {
                    voters,
                    ..Membership::default()
                };
                result.status.get_or_insert_default().membership = Some(membership);
            },
            "counts itself as a voter",
        ),
    ];

    for (edit, expected) in cases {
        let world = run_altered(move |setup, result| {
            if setup.id == 4 {
                edit(result);
            }
        });

        let error = world.node_error().expect(expected);
        assert!(
            error.to_string().starts_with("server 4: ") && error.message.contains(expected),
            "{error}"
        );
        assert!(matches!(
            world.abort_reason(),
            Some(AbortReason::AdapterFailed { .. })
        ));
        assert_eq!(
            (error.kind, world.violations()),
            (NodeErrorKind::Adapter, &[][..])
        );
    }
}

#[test]
fn repeated_jumps_of_the_applied_index_are_an_adapter_error() {
    let jumps = |step: u64| Output::Apply {
        index: step * 1_000,
        command: None,
    };
    let world = run_altered(move |_, result| result.outputs.extend((1..100).map(jumps)));

    let error = world.node_error().expect("an error");
    assert!(
        error.message.contains("an applied entry at index 3000"),
        "{error}"
    );
}

#[test]
fn vote_durable_is_not_evaluated_if_the_node_hides_its_vote() {
    let world = run_altered(|_, result| {
        if let Some(status) = &mut result.status {
            status.voted_for = None;
        }
    });
    assert_passes(&world);
    assert_eq!(world.evaluations(Property::VoteDurable), 0);
}

#[test]
fn a_panic_is_a_violation_with_its_message_and_location() {
    let adapter = Adapter::with_start(|setup, disk, io| {
        assert!(setup.incarnation == 0, "cannot restart");
        CoreNode::start(setup, disk, io)
    });
    let scenario = Scenario {
        implementation: Some(External::new(adapter)),
        ..Scenario::parse(EVERYTHING).unwrap()
    };

    let world = run(Arc::new(scenario));
    assert_eq!(world.violations()[0].property, Property::RunsOn);

    let error = world.node_error().unwrap();
    assert_eq!(error.kind, NodeErrorKind::Panic);
    assert!(
        error
            .message
            .contains("cannot restart (crates/harness/tests/simulator.rs:"),
        "{error}"
    );
}

#[test]
fn an_action_that_needs_an_undeclared_feature_is_skipped() {
    let capabilities = Capabilities {
        forced_elections: false,
        ..CoreNode::CAPABILITIES
    };
    let mut world = ScenarioWorld::new(scenario("servers 3", capabilities, |_, _| {}), 1);

    let event = world.act(Time(0), Action::TimeOut(Selector::All));
    let unsupported = SkipReason::NotPossible(FailedPrecondition::Unsupported);
    assert!(matches!(
        &event.kind,
        EventKind::Acted { skipped: Some(reason), .. } if *reason == unsupported
    ));
}

/// Server 3 votes for server 1, but server 2 wins the term.
const LOST_VOTE: &str = "
    servers 5
    election-timeout 10s..11s
    heartbeat 50ms
    at 0s cut 2 -> 3
    at 0s cut 1 -> 4
    at 0s cut 1 -> 5
    at 10ms timeout 1
    at 10ms timeout 2
    at 200ms heal
    at 500ms crash 3
    at 600ms restart 3
    until 1s";

fn violated_properties(scenario: Arc<Scenario>) -> Vec<Property> {
    let world = run(scenario);
    assert_eq!(world.node_error(), None);
    world
        .violations()
        .iter()
        .map(|violation| violation.property)
        .collect()
}

#[test]
fn only_the_leader_may_replace_a_recovered_vote() {
    let recover_vote = |candidate: u64| {
        let edit = move |setup: &Setup, result: &mut StepResult| {
            if setup.incarnation > 0
                && let Some(status) = &mut result.status
            {
                status.voted_for = Some(candidate);
            }
        };
        violated_properties(scenario(LOST_VOTE, CoreNode::CAPABILITIES, edit))
    };

    assert_eq!(recover_vote(2), []);
    assert_eq!(recover_vote(4), [Property::VoteDurable]);
}

#[test]
fn only_the_leader_may_get_a_second_vote() {
    let vote_again = |candidate: u64| {
        let edit = move |setup: &Setup, result: &mut StepResult| {
            if setup.id != 3 {
                return;
            }
            for output in &mut result.outputs {
                if let Output::Send { to, info, .. } = output
                    && let MessageInfo::AppendEntriesReply { term, .. } = *info
                {
                    *to = candidate;
                    *info = MessageInfo::RequestVoteReply {
                        term,
                        granted: true,
                    };
                }
            }
        };
        violated_properties(scenario(LOST_VOTE, CoreNode::CAPABILITIES, edit))
    };

    assert_eq!(vote_again(2), []);
    assert!(vote_again(4).contains(&Property::OneVotePerTerm));
}

#[test]
fn only_a_joint_change_may_follow_an_uncommitted_change() {
    let second_change = |change: &str| {
        let text = format!(
            "rule one-change off
            servers 5
            members 1 2 3
            option catch-up off
            election-timeout 10s..11s
            at 10ms timeout 1
            at 500ms add voter 4 by 1
            at 501ms {change} by 1
            until 1s"
        );
        let scenario = crate::core_adapter::behind_adapter(Scenario::parse(&text).unwrap());
        run(Arc::new(scenario))
    };

    let joint = second_change("reconfigure 1 4 5");
    assert_eq!(joint.violations(), []);
    assert!(joint.evaluations(Property::ConfigurationRules) > 0);

    let single = second_change("add voter 5");
    assert!(
        single
            .violations()
            .iter()
            .any(|violation| violation.property == Property::ConfigurationRules)
    );
}

#[test]
fn a_reply_to_a_deposed_leader_acknowledges_nothing() {
    let text = "
        servers 3
        election-timeout 10s..11s
        heartbeat 50ms
        at 10ms timeout 1
        at 200ms isolate 1
        at 300ms timeout 2
        at 500ms heal
        at 500ms cut 2 -> 1
        until 1s";
    let edit = |_: &Setup, result: &mut StepResult| {
        for output in &mut result.outputs {
            if let Output::Send { to: 1, info, .. } = output
                && let MessageInfo::AppendEntriesReply {
                    term: 2,
                    success,
                    match_index,
                } = info
            {
                (*success, *match_index) = (true, Some(2));
            }
        }
    };

    assert_eq!(
        violated_properties(scenario(text, CoreNode::CAPABILITIES, edit)),
        []
    );
}

#[test]
fn reads_that_go_through_the_log_leave_concurrent_writes_intact() {
    let capabilities = Capabilities {
        reads: false,
        ..CoreNode::CAPABILITIES
    };
    let text = "servers 3\nclient every 1ms..5ms outstanding 8 reads 50% index\nuntil 2s";

    assert_passes(&run(scenario(text, capabilities, |_, _| {})));
}

#[test]
fn a_repeated_vote_request_is_compared_with_the_current_log() {
    // Server 1 refuses server 2, which wins anyway and overwrites server 1's extra entry.
    let text = "
        servers 3
        election-timeout 10s..11s
        heartbeat 50ms
        at 10ms timeout 1
        at 200ms cut 1 -> 2 3
        at 200ms write x=1 to 1
        at 300ms timeout 2
        at 400ms heal
        until 2s";

    let is_reported = |repeats_request: bool| {
        let edit = move |_: &Setup, result: &mut StepResult| {
            for output in &mut result.outputs {
                let Output::Send { info, .. } = output else {
                    continue;
                };
                *info = match *info {
                    MessageInfo::AppendEntries { term: 2, .. } if repeats_request => {
                        MessageInfo::RequestVote {
                            term: 2,
                            last_log_index: 1,
                            last_log_term: 1,
                        }
                    }
                    MessageInfo::AppendEntriesReply {
                        term: 2,
                        match_index: Some(3),
                        ..
                    } => MessageInfo::RequestVoteReply {
                        term: 2,
                        granted: true,
                    },
                    other => other,
                };
            }
        };
        let violated = violated_properties(scenario(text, CoreNode::CAPABILITIES, edit));
        violated.contains(&Property::UpToDateVote)
    };

    assert!(is_reported(false) && !is_reported(true));
}
