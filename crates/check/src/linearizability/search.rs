//! Searches by backtracking for a *linearization*: a sequential order of the client operations that
//! explains their results and respects their order in real time.
//!
//! The search keeps a doubly linked list of invocation and response events, a stack of linearized
//! operations, and a cache of visited states.
//!
//! It also prunes: it never overwrites a value that a remaining response needs and that no
//! remaining operation writes. This is very effective when most values are distinct, but it hides
//! the cause of a failure. So if no linearization exists, a second, bounded pass without pruning
//! finds the longest partial one.

use super::event_list::{EventId, EventList};
use super::linearized::LinearizedSet;
use super::value_counts::ValueCounts;
use super::visited::VisitedStates;
use super::{RegisterCall, RegisterOp, RegisterValue, SearchVerdict, UNSET};

/// Total step limit for the diagnostic pass, as a multiple of the steps that the first pass took.
const DIAGNOSTIC_STEP_FACTOR: u64 = 4;
/// Lower bound on that limit.
const MIN_DIAGNOSTIC_STEPS: u64 = 20_000;

/// Stack frame for a linearized operation.
#[derive(Clone, Copy, Debug)]
struct StackFrame {
    invocation: EventId,
    /// Value of the register before the operation.
    value: RegisterValue,
    /// Whether backtracking need not try alternatives. Linearizing a read-only operation now is as
    /// good as doing so later.
    is_final: bool,
}

/// A resumable linearizability search over the history of one register.
#[derive(Clone, Debug)]
pub struct LinearizabilitySearch {
    ops: Vec<RegisterOp>,
    events: EventList,
    linearized: LinearizedSet,
    /// Number of completed operations that are not linearized yet.
    remaining: usize,
    /// The event to try next, or `None` at the end of the list.
    cursor: Option<EventId>,
    /// The register's value after the operations on `stack`.
    value: RegisterValue,
    /// The linearized operations, in order. `push` and `undo` keep `events`, `linearized`,
    /// `remaining`, `value` and `values` consistent with it.
    stack: Vec<StackFrame>,
    visited: VisitedStates,
    values: ValueCounts,
    /// The longest partial linearization that has reached a dead end.
    longest: Vec<usize>,
    /// Number of leading operations that `longest` is known to share with the stack.
    shared: usize,
    /// Operation that blocked the longest partial linearization, and the register's value at that
    /// point.
    stuck: Option<(usize, RegisterValue)>,
    steps_done: u64,
    /// Step limit for the diagnostic pass. Set once the history is known not to be linearizable.
    diagnostic_limit: Option<u64>,
    /// Whether a linearization was found, or the diagnostic pass has ended.
    finished: bool,
}

impl LinearizabilitySearch {
    /// Prepares a search over `calls`, which may be in any order. The register is initially unset.
    pub fn new(calls: &[RegisterCall]) -> Self {
        let events = EventList::new(calls);
        let completed_count = calls.iter().filter(|call| call.returned.is_some()).count();

        let mut search = LinearizabilitySearch {
            ops: calls.iter().map(|call| call.op).collect(),
            linearized: LinearizedSet::new(calls, events.invocation_order()),
            cursor: events.first(),
            events,
            remaining: completed_count,
            value: UNSET,
            stack: Vec::new(),
            visited: VisitedStates::new(),
            values: ValueCounts::new(calls),
            longest: Vec::new(),
            shared: 0,
            stuck: None,
            steps_done: 0,
            diagnostic_limit: None,
            finished: completed_count == 0,
        };

        search.visit(UNSET);
        search
    }

    /// Runs at most `budget` steps. Returns the verdict, or `None` if the search has not finished.
    pub fn step(&mut self, budget: u64) -> Option<SearchVerdict> {
        let mut steps = 0;
        while !self.finished && steps < budget {
            steps += 1;
            self.steps_done += 1;
            self.advance();
            // Operations without a response need not be linearized at all.
            self.finished |= self.remaining == 0;
        }

        if !self.finished {
            return None;
        }
        Some(self.verdict())
    }

    /// Runs at most `budget` steps and returns the verdict so far.
    pub fn finish(&mut self, budget: u64) -> SearchVerdict {
        self.step(budget).unwrap_or_else(|| self.verdict())
    }

    /// Returns the number of steps taken.
    pub fn steps(&self) -> u64 {
        self.steps_done
    }

    /// Returns the verdict so far.
    pub fn verdict(&self) -> SearchVerdict {
        if self.remaining == 0 {
            return SearchVerdict::Linearizable {
                order: self.current_order(),
            };
        }

        // A dead end proves nothing until the first pass has run out of alternatives.
        if let Some((stuck, value)) = self.stuck
            && self.diagnostic_limit.is_some()
        {
            return SearchVerdict::NotLinearizable {
                order: self.longest.clone(),
                stuck,
                value,
            };
        }

        let order = if self.stack.len() > self.longest.len() {
            self.current_order()
        } else {
            self.longest.clone()
        };
        SearchVerdict::Unknown { order }
    }

    fn current_order(&self) -> Vec<usize> {
        self.stack
            .iter()
            .map(|frame| self.events.operation(frame.invocation))
            .collect()
    }

    /// Takes one step: linearizes an operation, skips it, or backtracks.
    fn advance(&mut self) {
        if self
            .diagnostic_limit
            .is_some_and(|end| self.steps_done > end)
        {
            self.finished = true;
            return;
        }

        let Some(event) = self.cursor else {
            self.backtrack();
            return;
        };

        // An operation that has returned must precede every later invocation. This one is not
        // linearized yet, so the branch fails.
        if self.events.is_response(event) {
            self.record_dead_end(self.events.operation(event));
            self.backtrack();
            return;
        }

        let op = self.ops[self.events.operation(event)];
        if let Some(after) = self.try_apply(op, self.events.has_response(event)) {
            let is_new_state = self.push(event, after);
            if is_new_state {
                return;
            }
            // The resulting state has already failed, and postponing a read that is valid here
            // cannot do better.
            if op.is_read_only() {
                self.backtrack();
                return;
            }
        }
        self.cursor = self.events.after(event);
    }

    /// Returns the register's value after `op`, or `None` if linearizing it now is impossible or
    /// pointless.
    fn try_apply(&self, op: RegisterOp, is_completed: bool) -> Option<RegisterValue> {
        let after = op.apply(self.value)?;
        if after == self.value {
            // An operation without a response need not be linearized if it changes nothing.
            return if is_completed { Some(after) } else { None };
        }

        // The diagnostic pass does not prune, so that it gets as far as possible.
        let prunes = self.diagnostic_limit.is_none();
        if prunes && !self.values.can_overwrite(self.value, op, is_completed) {
            return None;
        }
        Some(after)
    }

    /// Linearizes the operation of `invocation`, which leaves the value `after`. Returns `false`
    /// and changes nothing if that state has been explored.
    fn push(&mut self, invocation: EventId, after: RegisterValue) -> bool {
        debug_assert!(
            !self.events.is_response(invocation),
            "only an invocation can be linearized"
        );
        let operation = self.events.operation(invocation);

        self.linearized.insert(operation);
        let is_new = self.visit(after);
        if !is_new {
            self.linearized.remove(operation);
            return false;
        }

        let op = self.ops[operation];
        self.stack.push(StackFrame {
            invocation,
            value: self.value,
            is_final: op.is_read_only(),
        });
        self.value = after;

        let is_completed = self.events.has_response(invocation);
        self.remaining -= usize::from(is_completed);
        self.values.remove(op, is_completed);
        self.events.unlink(invocation);
        self.cursor = self.events.first();
        true
    }

    /// Records the state in which the linearized operations leave `value`, and returns whether it
    /// is new.
    fn visit(&mut self, value: RegisterValue) -> bool {
        self.visited.insert(
            self.linearized.completed(),
            self.linearized.pending(),
            value,
        )
    }

    /// Undoes operations up to and including the latest one that has an alternative.
    fn backtrack(&mut self) {
        while let Some(frame) = self.stack.pop() {
            self.undo(frame);
            if !frame.is_final {
                self.cursor = self.events.after(frame.invocation);
                return;
            }
        }

        // No alternative is left, so the history is not linearizable.
        if self.diagnostic_limit.is_some() {
            self.finished = true;
        } else {
            self.start_diagnostic_pass();
        }
    }

    fn undo(&mut self, frame: StackFrame) {
        let operation = self.events.operation(frame.invocation);
        self.shared = self.shared.min(self.stack.len());
        self.value = frame.value;
        self.linearized.remove(operation);

        let is_completed = self.events.has_response(frame.invocation);
        self.remaining += usize::from(is_completed);
        self.values.add(self.ops[operation], is_completed);
        self.events.relink(frame.invocation);
    }

    /// Starts over without pruning, to find the longest partial linearization.
    fn start_diagnostic_pass(&mut self) {
        debug_assert_eq!(
            self.value, UNSET,
            "backtracking has restored the initial state"
        );
        self.diagnostic_limit = Some(
            self.steps_done
                .saturating_mul(DIAGNOSTIC_STEP_FACTOR)
                .max(MIN_DIAGNOSTIC_STEPS),
        );
        self.visited = VisitedStates::new();
        self.cursor = self.events.first();
    }

    /// Keeps the current order, which `blocker` has ended, if it is the longest so far.
    fn record_dead_end(&mut self, blocker: usize) {
        if self.stuck.is_some() && self.stack.len() <= self.longest.len() {
            return;
        }

        // Copying the whole stack each time would take quadratic time.
        self.longest.truncate(self.shared);
        for frame in &self.stack[self.shared..] {
            self.longest.push(self.events.operation(frame.invocation));
        }
        debug_assert_eq!(self.longest.len(), self.stack.len());

        self.shared = self.stack.len();
        self.stuck = Some((blocker, self.value));
    }
}
