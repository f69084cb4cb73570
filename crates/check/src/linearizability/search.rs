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

use super::value_counts::ValueCounts;
use super::visited::VisitedStates;
use super::{RegisterCall, RegisterOp, RegisterValue, SearchVerdict, UNSET};

/// Total step limit for the diagnostic pass, as a multiple of the steps that the first pass took.
const DIAGNOSTIC_STEP_FACTOR: u64 = 4;
/// Lower bound on that limit.
const MIN_DIAGNOSTIC_STEPS: u64 = 20_000;

/// Sentinel for the end of the list, and for the response of an operation that has none. It is out
/// of range, so `entries.get` returns `None` for it.
const NONE: u32 = u32::MAX;

/// An invocation or a response. Events sort by time, and at equal times, responses come first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct CallEvent {
    time: u64,
    is_invocation: bool,
    operation: usize,
}

/// An invocation or response event in the list of operations that are not linearized yet.
#[derive(Clone, Copy, Debug)]
struct ListNode {
    operation: u32,
    /// Index of the matching response. `NONE` if there is none, or if this event is itself a
    /// response.
    response: u32,
    is_response: bool,
    previous: u32,
    next: u32,
}

/// The bit that records whether an operation is linearized.
#[derive(Clone, Copy, Debug)]
struct OperationBit {
    /// Whether the operation has a response, which decides the bit set that it belongs to.
    is_completed: bool,
    index: u32,
}

/// Stack frame for a linearized operation.
#[derive(Clone, Copy, Debug)]
struct StackFrame {
    /// Index of the operation's invocation in the list.
    entry: u32,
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
    /// Linked list of events. Element 0 is the head sentinel.
    entries: Vec<ListNode>,
    /// The bit of each element of `ops`.
    bits: Vec<OperationBit>,
    /// The linearized operations that have a response.
    completed_bits: Vec<u64>,
    /// The linearized operations that have no response.
    pending_bits: Vec<u64>,
    /// Number of completed operations that are not linearized yet.
    remaining: usize,
    /// Index in `entries` of the event to try next.
    cursor: u32,
    /// The register's value after the operations on `stack`.
    value: RegisterValue,
    /// The linearized operations, in order. `push` and `undo` keep `entries`, the bit sets,
    /// `remaining`, `value` and `values` consistent with it.
    stack: Vec<StackFrame>,
    visited: VisitedStates,
    values: ValueCounts,
    /// The longest partial linearization that has reached a dead end.
    longest: Vec<u32>,
    /// Number of leading operations that `longest` is known to share with the stack.
    shared: usize,
    /// Operation that blocked the longest partial linearization, and the register's value at that
    /// point.
    stuck: Option<(u32, RegisterValue)>,
    steps_done: u64,
    /// Step limit for the diagnostic pass. Set once the history is known not to be linearizable.
    diagnostic_limit: Option<u64>,
    /// Whether a linearization was found, or the diagnostic pass has ended.
    finished: bool,
}

impl LinearizabilitySearch {
    /// Prepares a search over `calls`, which may be in any order. The register is initially unset.
    pub fn new(calls: &[RegisterCall]) -> Self {
        let entries = link(&sorted_events(calls), calls.len());
        let completed_count = calls.iter().filter(|call| call.returned.is_some()).count();
        let pending_count = calls.len() - completed_count;

        let mut search = LinearizabilitySearch {
            ops: calls.iter().map(|call| call.op).collect(),
            bits: assign_bits(calls, &entries),
            cursor: entries[0].next,
            entries,
            completed_bits: vec![0; completed_count.div_ceil(64)],
            pending_bits: vec![0; pending_count.div_ceil(64)],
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

        search
            .visited
            .insert(&search.completed_bits, &search.pending_bits, UNSET);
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
        let to_indexes = |order: &[u32]| order.iter().map(|&index| index as usize).collect();
        if self.remaining == 0 {
            let order: Vec<u32> = self.order().collect();
            return SearchVerdict::Linearizable {
                order: to_indexes(&order),
            };
        }

        match self.stuck {
            Some((stuck, value)) if self.diagnostic_limit.is_some() => {
                SearchVerdict::NotLinearizable {
                    order: to_indexes(&self.longest),
                    stuck: stuck as usize,
                    value,
                }
            }
            _ => {
                let current: Vec<u32> = self.order().collect();
                let is_longer = current.len() > self.longest.len();
                SearchVerdict::Unknown {
                    order: to_indexes(if is_longer { &current } else { &self.longest }),
                }
            }
        }
    }

    fn order(&self) -> impl Iterator<Item = u32> + '_ {
        self.stack
            .iter()
            .map(|frame| self.entries[frame.entry as usize].operation)
    }

    fn first(&self) -> u32 {
        self.entries[0].next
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

        let entry = match self.entries.get(self.cursor as usize) {
            Some(&entry) if !entry.is_response => entry,
            // An operation that has returned must precede every later invocation. This one is not
            // linearized yet, so the branch fails.
            _ => {
                self.update_longest();
                self.backtrack();
                return;
            }
        };

        let op = self.ops[entry.operation as usize];
        if let Some(after) = self.try_apply(op, entry.response != NONE) {
            let is_new_state = self.push(self.cursor, after, op.is_read_only());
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
        self.cursor = entry.next;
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

    /// Linearizes the operation that is invoked at `index`, which leaves the value `after`. Returns
    /// `false` and changes nothing if that state has been explored.
    fn push(&mut self, index: u32, after: RegisterValue, is_final: bool) -> bool {
        let entry = self.entries[index as usize];
        debug_assert!(!entry.is_response, "only an invocation can be linearized");

        self.mark(entry.operation, true);
        let is_new = self
            .visited
            .insert(&self.completed_bits, &self.pending_bits, after);
        if !is_new {
            self.mark(entry.operation, false);
            return false;
        }

        self.stack.push(StackFrame {
            entry: index,
            value: self.value,
            is_final,
        });
        self.value = after;

        let is_completed = entry.response != NONE;
        self.remaining -= usize::from(is_completed);
        let op = self.ops[entry.operation as usize];
        self.values.remove(op, is_completed);
        self.unlink(index);
        self.cursor = self.first();
        true
    }

    /// Undoes operations up to and including the latest one that has an alternative.
    fn backtrack(&mut self) {
        while let Some(frame) = self.stack.pop() {
            self.undo(frame);
            if !frame.is_final {
                self.cursor = self.entries[frame.entry as usize].next;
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

    /// Reverts the operation of a frame that has just been popped.
    fn undo(&mut self, frame: StackFrame) {
        let entry = self.entries[frame.entry as usize];
        self.shared = self.shared.min(self.stack.len());
        self.value = frame.value;
        self.mark(entry.operation, false);

        let is_completed = entry.response != NONE;
        self.remaining += usize::from(is_completed);
        let op = self.ops[entry.operation as usize];
        self.values.add(op, is_completed);
        self.relink(frame.entry);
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
        self.cursor = self.first();
    }

    fn update_longest(&mut self) {
        if self.stuck.is_some() && self.stack.len() <= self.longest.len() {
            return;
        }
        let Some(blocker) = self.entries.get(self.cursor as usize) else {
            return;
        };

        // Copying the whole stack each time would take quadratic time.
        self.longest.truncate(self.shared);
        for frame in &self.stack[self.shared..] {
            self.longest
                .push(self.entries[frame.entry as usize].operation);
        }
        debug_assert_eq!(self.longest.len(), self.stack.len());

        self.shared = self.stack.len();
        self.stuck = Some((blocker.operation, self.value));
    }

    fn mark(&mut self, operation: u32, linearized: bool) {
        let OperationBit {
            is_completed,
            index,
        } = self.bits[operation as usize];
        let set = if is_completed {
            &mut self.completed_bits
        } else {
            &mut self.pending_bits
        };

        let bit = 1 << (index % 64);
        let word = &mut set[index as usize / 64];
        debug_assert_ne!(*word & bit != 0, linearized, "every call flips the bit");
        *word ^= bit;
    }

    /// Unlinks an invocation and its response from the list. They keep their own links, so that
    /// `relink` can restore them.
    fn unlink(&mut self, index: u32) {
        for index in [index, self.entries[index as usize].response] {
            let Some(&ListNode { previous, next, .. }) = self.entries.get(index as usize) else {
                continue;
            };
            self.entries[previous as usize].next = next;
            if let Some(next) = self.entries.get_mut(next as usize) {
                next.previous = previous;
            }
        }
    }

    /// Relinks an invocation and its response, in the reverse order of unlinking.
    fn relink(&mut self, index: u32) {
        for index in [self.entries[index as usize].response, index] {
            let Some(&ListNode { previous, next, .. }) = self.entries.get(index as usize) else {
                continue;
            };
            self.entries[previous as usize].next = index;
            if let Some(next) = self.entries.get_mut(next as usize) {
                next.previous = index;
            }
        }
    }
}

fn sorted_events(calls: &[RegisterCall]) -> Vec<CallEvent> {
    let mut events = Vec::with_capacity(calls.len() * 2);
    for (operation, call) in calls.iter().enumerate() {
        // A read-only operation without a response constrains nothing.
        if call.returned.is_none() && call.op.is_read_only() {
            continue;
        }

        events.push(CallEvent {
            time: call.invoked,
            is_invocation: true,
            operation,
        });
        if let Some(time) = call.returned {
            events.push(CallEvent {
                time,
                is_invocation: false,
                operation,
            });
        }
    }
    events.sort_unstable();
    events
}

/// Builds the list of `events`, and points each invocation at its response.
fn link(events: &[CallEvent], operations: usize) -> Vec<ListNode> {
    let mut entries: Vec<ListNode> = Vec::with_capacity(events.len() + 1);
    entries.push(ListNode {
        operation: NONE,
        response: NONE,
        is_response: false,
        previous: NONE,
        next: if events.is_empty() { NONE } else { 1 },
    });

    let mut invocations = vec![NONE; operations];
    for (index, event) in events.iter().enumerate() {
        let CallEvent {
            is_invocation,
            operation,
            ..
        } = *event;
        let node = index as u32 + 1;
        if is_invocation {
            invocations[operation] = node;
        } else if let Some(invocation) = entries.get_mut(invocations[operation] as usize) {
            invocation.response = node;
        }

        entries.push(ListNode {
            operation: operation as u32,
            response: NONE,
            is_response: !is_invocation,
            previous: node - 1,
            next: if node as usize == events.len() {
                NONE
            } else {
                node + 1
            },
        });
    }
    entries
}

/// Assigns bits in order of invocation, so that the bit sets tend to fill from the front.
fn assign_bits(calls: &[RegisterCall], entries: &[ListNode]) -> Vec<OperationBit> {
    // An operation that is not in `entries` is never linearized, so its bit stays unused.
    let unused = OperationBit {
        is_completed: false,
        index: 0,
    };
    let mut bits = vec![unused; calls.len()];

    let mut completed = 0;
    let mut pending = 0;
    for entry in entries[1..].iter().filter(|entry| !entry.is_response) {
        let operation = entry.operation as usize;
        let is_completed = calls[operation].returned.is_some();
        let count = if is_completed {
            &mut completed
        } else {
            &mut pending
        };
        bits[operation] = OperationBit {
            is_completed,
            index: *count,
        };
        *count += 1;
    }
    bits
}
