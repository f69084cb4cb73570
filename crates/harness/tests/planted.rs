//! Plants bugs in the example library that need a slow state machine, or a very late message and a
//! second fault.

use std::collections::BTreeMap;

use raftworks_harness::{
    Adapter, Capabilities, FailureKind, Harness, Input, Property, RaftNode, Setup, Verdict,
};
use raftworks_sim::external::{Implementation, Node, NodeError, Opaque, Output, StepResult};

use crate::fixtures::raft::Update;
use crate::fixtures::{Tampered, Textbook, assert_contains, harness, scenario};

const BACKGROUND_APPLY: Capabilities = Capabilities {
    background_apply: true,
    ..Textbook::<false>::CAPABILITIES
};

#[derive(Clone, Copy, PartialEq, Eq)]
enum Bug {
    /// The queue to the state machine drops the entries that do not fit.
    QueueOverflows,
    /// A very late message resets the term on the disk, until another input repairs it.
    ResetsTerm,
}

/// The room in the queue with [`Bug::QueueOverflows`], in entries.
const QUEUE_CAPACITY: usize = 8;

/// The gap to the highest sequence number received at which a message triggers
/// [`Bug::ResetsTerm`].
const VERY_LATE_BY: u64 = 30;

/// The example library, with a queue between it and its state machine.
struct Planted(Option<Bug>);

struct PlantedNode {
    inner: Box<dyn Node>,
    bug: Option<Bug>,
    /// The entries that wait for the state machine, if it is paused.
    queue: Option<Vec<Output>>,
    term: u64,
    voted_for: Option<u64>,
    has_stale_term: bool,
    /// The number of messages sent to each server, and the highest number received from each.
    sent: BTreeMap<u64, u64>,
    received: BTreeMap<u64, u64>,
    /// The upper half of a sequence number is the sender's incarnation.
    first_number: u64,
}

impl Implementation for Planted {
    fn name(&self) -> &'static str {
        "planted"
    }

    fn capabilities(&self) -> Capabilities {
        BACKGROUND_APPLY
    }

    fn start(
        &self,
        setup: &Setup,
        disk: &[Opaque],
    ) -> Result<(Box<dyn Node>, StepResult), NodeError> {
        let (inner, result) = Adapter::<Textbook<false>>::new().start(setup, disk)?;
        let mut node = PlantedNode {
            inner,
            bug: self.0,
            queue: None,
            term: 0,
            voted_for: None,
            has_stale_term: false,
            sent: BTreeMap::new(),
            received: BTreeMap::new(),
            first_number: u64::from(setup.incarnation) << 32,
        };
        node.note_status(&result);
        Ok((Box::new(node), result))
    }
}

impl Node for PlantedNode {
    fn step(&mut self, now_us: u64, input: &Input<Opaque>) -> Result<StepResult, NodeError> {
        let mut result = self
            .inner
            .step(now_us, &input.map_message(|message| numbered(message).1))?;
        self.note_status(&result);
        self.number_messages(&mut result.outputs);

        if self.bug == Some(Bug::ResetsTerm) {
            self.reset_or_repair_term(input, &mut result.outputs);
        }

        match input {
            Input::PauseApply => self.queue = Some(Vec::new()),
            Input::ResumeApply => result.outputs.extend(self.queue.take().expect("paused")),
            _ => {}
        }
        if let Some(queue) = &mut self.queue {
            let is_apply = |output: &mut Output| matches!(output, Output::Apply { .. });
            queue.extend(result.outputs.extract_if(.., is_apply));
            if self.bug == Some(Bug::QueueOverflows) {
                queue.truncate(QUEUE_CAPACITY);
            }
        }
        Ok(result)
    }
}

impl PlantedNode {
    fn note_status(&mut self, result: &StepResult) {
        if let Some(status) = &result.status {
            (self.term, self.voted_for) = (status.term, status.voted_for);
        }
    }

    fn number_messages(&mut self, outputs: &mut [Output]) {
        for output in outputs {
            if let Output::Send { to, message, .. } = output {
                let number = self.sent.entry(*to).or_insert(self.first_number);
                *number += 1;
                *message = Opaque::new((*number, message.clone()));
            }
        }
    }

    fn reset_or_repair_term(&mut self, input: &Input<Opaque>, outputs: &mut Vec<Output>) {
        let mut is_very_late = false;
        if let Input::Message { from, message } = input {
            let (number, _) = numbered(message);
            let highest = self.received.entry(*from).or_default();
            let is_same_incarnation = number >> 32 == *highest >> 32;
            is_very_late = number + VERY_LATE_BY <= *highest && is_same_incarnation;
            *highest = number.max(*highest);
        }

        if is_very_late || self.has_stale_term {
            self.has_stale_term = is_very_late;
            let record = Opaque::new(Update::Vote {
                term: if is_very_late { 0 } else { self.term },
                voted_for: self.voted_for,
            });
            outputs.splice(..0, [Output::Write(record), Output::Sync]);
        }
    }
}

/// Returns the sequence number and the contents of a message.
fn numbered(message: &Opaque) -> (u64, Opaque) {
    message.get().cloned().expect("every message has a number")
}

fn planted(bug: Bug) -> Harness {
    harness(Planted(Some(bug)))
}

#[test]
fn a_slow_state_machine_causes_no_false_alarm() {
    let harness = harness(Planted(None));
    harness.conformance().assert_passed();

    let still_paused =
        "servers 3\nuntil 2s\nat 1s settle all\nat 1s pause-apply all\nat 1s write x=1";
    assert_ne!(
        harness.run(&scenario(still_paused)).verdict(),
        Verdict::Failed
    );

    harness.seeds(0..300).fuzz().assert_passed();
}

#[test]
fn a_paused_server_learns_on_resuming_that_its_state_machine_has_resumed() {
    let text = "
        servers 1
        until 2s
        at 500ms pause-apply 1
        at 600ms write x=1
        at 700ms pause 1
        at 800ms resume-apply 1
        at 1500ms resume 1
        expect never x=1 on 1 from 0s to 1499ms
        expect x=1 on 1 by 1501ms";
    harness(Planted(None)).run(&scenario(text)).assert_passed();
}

#[test]
fn conformance_notices_a_state_machine_that_does_not_pause() {
    let library = Tampered {
        capabilities: BACKGROUND_APPLY,
        ..Tampered::new::<Textbook<false>>()
    };
    let report = harness(library).conformance();
    assert_contains(&report, "Apply no entries after `Input::PauseApply`");
}

#[test]
fn only_a_slow_state_machine_reveals_a_queue_that_overflows() {
    let harness = planted(Bug::QueueOverflows).seeds(0..300);
    let report = harness.fuzz();
    let failure = report.failure().expect("a failure");
    assert_eq!(failure.kind, FailureKind::Violation(Property::IndexOrder));
    assert_contains(&report, "pause-apply");

    let always_fast = harness.capabilities(Textbook::<false>::CAPABILITIES);
    always_fast.fuzz().assert_passed();
}

#[test]
fn a_crash_just_after_a_very_late_message_reveals_a_stale_term() {
    let report = planted(Bug::ResetsTerm)
        .seeds(0..1_000)
        .shrink_runs(0)
        .fuzz();

    let failure = report.failure().expect("a failure");
    assert_eq!(
        failure.kind,
        FailureKind::Violation(Property::TermMonotonicity)
    );
    assert!(
        failure.detail.ends_with("in term 0 after its restart"),
        "{report}"
    );
}

/// The log no longer shows that the entry had a command, and no other server has applied it.
#[test]
fn a_command_that_is_compacted_before_it_is_applied_counts_as_skipped() {
    let library = Tampered {
        result: |_, result| {
            let Some(status) = &mut result.status else {
                return;
            };
            if status.commit_index == 0 {
                return;
            }

            (status.snapshot_index, status.snapshot_term) = (status.commit_index, status.term);
            let is_lost = |output: &Output| matches!(output, Output::Apply { index: 2, .. });
            result.outputs.retain(|output| !is_lost(output));
        },
        ..Tampered::new::<Textbook<false>>()
    };
    let text = "
        servers 3
        until 2s
        at 500ms write x=1
        at 600ms abandon
        at 600ms write x=2
        at 700ms abandon
        at 700ms write x=3";

    let report = harness(library).run(&scenario(text));
    let failure = report.failure().expect("a failure");
    assert_eq!(
        failure.kind,
        FailureKind::Violation(Property::IndexOrder),
        "{report}"
    );
}
