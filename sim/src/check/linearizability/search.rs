//! Backtracking search for a linearization.
//!
//! The search keeps a doubly linked list of invocation and response events, a stack of linearized
//! operations, and a cache of visited states.
//!
//! It also prunes: it never overwrites a value that a remaining response needs and that no
//! remaining operation writes. This is very effective when most values are distinct, but it hides
//! the cause of a failure. So if no linearization exists, a second, bounded pass without pruning
//! finds the longest partial one.

use super::values::Values;
use super::visited::Visited;
use super::{Call, Step, Value, Verdict};

/// Total step limit for the diagnostic pass, as a multiple of the steps that the first pass took.
const EXPLAINING: u64 = 4;
/// Lower bound on that limit.
const MIN_EXPLAINING: u64 = 20_000;

/// Sentinel for the end of the list, and for the response of an operation that has none.
const NONE: u32 = u32::MAX;

/// An invocation or response event in the list of operations that are not linearized yet.
#[derive(Clone, Copy, Debug)]
struct Entry {
    operation: u32,
    /// Index of the matching response. `NONE` if there is none, or if this event is itself a
    /// response.
    end: u32,
    is_end: bool,
    previous: u32,
    next: u32,
}

/// Stack frame for a linearized operation.
#[derive(Clone, Copy, Debug)]
struct Taken {
    entry: u32,
    /// Value of the register before the operation.
    value: Value,
    /// Whether the operation is read-only. Linearizing it now is as good as doing so later, so
    /// backtracking need not try alternatives.
    forced: bool,
}

/// A resumable linearizability search over the history of one register.
#[derive(Clone, Debug)]
pub struct Search {
    steps: Vec<Step>,
    /// Linked list of events. Element 0 is the head sentinel.
    entries: Vec<Entry>,
    /// For each operation, whether it has a response, and its bit in the corresponding bit set.
    bits: Vec<(bool, u32)>,
    answered: Vec<u64>,
    open: Vec<u64>,
    /// Number of completed operations that are not linearized yet.
    left: usize,
    at: u32,
    value: Value,
    stack: Vec<Taken>,
    visited: Visited,
    values: Values,
    longest: Vec<u32>,
    /// Operation that blocked the longest partial linearization, and the register's value at that
    /// point.
    stuck: Option<(u32, Value)>,
    steps_done: u64,
    /// Step limit for the diagnostic pass. Set once the history is known not to be linearizable.
    refuted: Option<u64>,
    finished: bool,
}

impl Search {
    /// Prepares a search over `calls`, which may be in any order. The register is initially unset.
    pub fn new(calls: &[Call]) -> Search {
        // A read-only operation without a response constrains nothing.
        let matters = |call: &Call| {
            call.returned.is_some() || !matches!(call.step, Step::Read(_) | Step::Kept(..))
        };
        let mut events: Vec<(u64, bool, usize)> = Vec::with_capacity(calls.len() * 2);
        let (mut bits, mut with_answer, mut without) = (Vec::with_capacity(calls.len()), 0, 0);
        for (place, call) in calls.iter().enumerate() {
            let count = match call.returned {
                Some(_) => &mut with_answer,
                None => &mut without,
            };
            bits.push((call.returned.is_some(), *count));
            *count += 1;
            if !matters(call) {
                continue;
            }
            events.push((call.invoked, true, place));
            if let Some(at) = call.returned {
                events.push((at, false, place));
            }
        }
        // At equal times, responses sort before invocations.
        events.sort_unstable();
        let mut steps: Vec<Step> = calls.iter().map(|call| call.step).collect();
        let values = Values::new(&mut steps, calls);
        let mut search = Search {
            steps,
            entries: Vec::with_capacity(events.len() + 1),
            bits,
            answered: vec![0; (with_answer as usize).div_ceil(64)],
            open: vec![0; (without as usize).div_ceil(64)],
            left: with_answer as usize,
            at: 0,
            value: 0,
            stack: Vec::new(),
            visited: Visited::new(),
            values,
            longest: Vec::new(),
            stuck: None,
            steps_done: 0,
            refuted: None,
            finished: with_answer == 0,
        };
        search.link(&events, calls.len());
        search.number_in_order();
        search.at = search.first();
        search.visited.insert(&search.answered, &search.open, 0);
        search
    }

    fn link(&mut self, events: &[(u64, bool, usize)], operations: usize) {
        let mut begins = vec![NONE; operations];
        self.entries.push(Entry {
            operation: NONE,
            end: NONE,
            is_end: false,
            previous: NONE,
            next: if events.is_empty() { NONE } else { 1 },
        });
        for (place, &(_, begins_here, operation)) in events.iter().enumerate() {
            let here = place as u32 + 1;
            if begins_here {
                begins[operation] = here;
            } else if let Some(begin) = self.entries.get_mut(begins[operation] as usize) {
                begin.end = here;
            }
            self.entries.push(Entry {
                operation: operation as u32,
                end: NONE,
                is_end: !begins_here,
                previous: here - 1,
                next: if here as usize == events.len() {
                    NONE
                } else {
                    here + 1
                },
            });
        }
    }

    /// Assigns bits in order of invocation, so that the bit sets tend to fill from the front.
    fn number_in_order(&mut self) {
        let mut counts = [0_u32; 2];
        for entry in self.entries.iter().skip(1).filter(|entry| !entry.is_end) {
            let (is_answered, number) = &mut self.bits[entry.operation as usize];
            let count = &mut counts[usize::from(*is_answered)];
            *number = *count;
            *count += 1;
        }
    }

    /// Runs at most `budget` steps. Returns the verdict, or `None` if the search has not finished.
    pub fn step(&mut self, budget: u64) -> Option<Verdict> {
        let mut steps = 0;
        while !self.finished && steps < budget {
            steps += 1;
            self.steps_done += 1;
            self.advance();
            self.finished |= self.left == 0;
        }
        self.finished.then(|| self.verdict())
    }

    /// Runs at most `budget` steps and returns the verdict so far.
    pub fn finish(&mut self, budget: u64) -> Verdict {
        self.step(budget).unwrap_or_else(|| self.verdict())
    }

    /// Returns the number of steps taken.
    pub fn steps(&self) -> u64 {
        self.steps_done
    }

    /// Returns the verdict so far.
    pub fn verdict(&self) -> Verdict {
        let places = |order: &[u32]| order.iter().map(|&place| place as usize).collect();
        if self.left == 0 {
            let order: Vec<u32> = self.order().collect();
            return Verdict::Linearizable {
                order: places(&order),
            };
        }
        match self.stuck {
            Some((stuck, value)) if self.refuted.is_some() => Verdict::NotLinearizable {
                order: places(&self.longest),
                stuck: stuck as usize,
                value: self.values.name(value),
            },
            _ => {
                let now: Vec<u32> = self.order().collect();
                let longer = now.len() > self.longest.len();
                Verdict::Unknown {
                    order: places(if longer { &now } else { &self.longest }),
                }
            }
        }
    }

    fn order(&self) -> impl Iterator<Item = u32> + '_ {
        let taken = self.stack.iter();
        taken.map(|taken| self.entries[taken.entry as usize].operation)
    }

    fn first(&self) -> u32 {
        self.entries[0].next
    }

    /// Takes one step: linearizes an operation, skips it, or backtracks.
    fn advance(&mut self) {
        if self.refuted.is_some_and(|end| self.steps_done > end) {
            self.finished = true;
            return;
        }
        let Some(&entry) = self.entries.get(self.at as usize).filter(|e| !e.is_end) else {
            // Reached the response of an operation that is not linearized yet, so this branch
            // fails.
            self.note_longest();
            self.put_back();
            return;
        };
        let before = self.value;
        let step = self.steps[entry.operation as usize];
        let looks = matches!(step, Step::Read(_) | Step::Kept(..));
        let after = step.apply(before);
        let unanswered = entry.end == NONE;
        // An operation without a response need not be linearized if it changes nothing.
        let after = after.filter(|&after| !(unanswered && after == before));
        let after = after.filter(|&after| self.leaves_hope(step, before, after));
        if let Some(after) = after {
            self.mark(entry.operation, true);
            if self.visited.insert(&self.answered, &self.open, after) {
                self.stack.push(Taken {
                    entry: self.at,
                    value: before,
                    forced: looks,
                });
                self.value = after;
                self.left -= usize::from(!unanswered);
                self.values.take(step, !unanswered);
                self.take_out(self.at);
                self.at = self.first();
                return;
            }
            self.mark(entry.operation, false);
            if looks {
                // The read-only operation is valid here, and the resulting state has already been
                // explored.
                self.put_back();
                return;
            }
        }
        self.at = entry.next;
    }

    /// Returns whether the step survives pruning: the value it overwrites is no longer needed, or
    /// can be written again.
    fn leaves_hope(&self, step: Step, before: Value, after: Value) -> bool {
        let needs_it = matches!(step, Step::Swapped(..));
        before == after || self.refuted.is_some() || self.values.can_lose(before, needs_it)
    }

    /// Undoes operations up to and including the latest one that has an alternative.
    fn put_back(&mut self) {
        while let Some(taken) = self.stack.pop() {
            let entry = self.entries[taken.entry as usize];
            self.value = taken.value;
            self.mark(entry.operation, false);
            self.left += usize::from(entry.end != NONE);
            let step = self.steps[entry.operation as usize];
            self.values.put_back(step, entry.end != NONE);
            self.put_in(taken.entry);
            if !taken.forced {
                self.at = entry.next;
                return;
            }
        }
        if self.refuted.is_some() {
            self.finished = true;
            return;
        }
        // The search space is exhausted and the state is back to the initial one. Start the
        // diagnostic pass.
        self.refuted = Some(
            self.steps_done
                .saturating_mul(EXPLAINING)
                .max(MIN_EXPLAINING),
        );
        self.visited = Visited::new();
        self.at = self.first();
    }

    fn note_longest(&mut self) {
        let blocks = self.entries.get(self.at as usize);
        if (self.stuck.is_none() || self.stack.len() > self.longest.len())
            && let Some(blocks) = blocks
        {
            self.longest = self.order().collect();
            self.stuck = Some((blocks.operation, self.value));
        }
    }

    fn mark(&mut self, operation: u32, taken: bool) {
        let (is_answered, number) = self.bits[operation as usize];
        let set = if is_answered {
            &mut self.answered
        } else {
            &mut self.open
        };
        let bit = 1 << (number % 64);
        let word = &mut set[number as usize / 64];
        *word = if taken { *word | bit } else { *word & !bit };
    }

    /// Unlinks an invocation and its response from the list.
    fn take_out(&mut self, place: u32) {
        for place in [place, self.entries[place as usize].end] {
            let Some(&Entry { previous, next, .. }) = self.entries.get(place as usize) else {
                continue;
            };
            self.entries[previous as usize].next = next;
            if let Some(next) = self.entries.get_mut(next as usize) {
                next.previous = previous;
            }
        }
    }

    /// Relinks an invocation and its response, in the reverse order of unlinking.
    fn put_in(&mut self, place: u32) {
        for place in [self.entries[place as usize].end, place] {
            let Some(&Entry { previous, next, .. }) = self.entries.get(place as usize) else {
                continue;
            };
            self.entries[previous as usize].next = place;
            if let Some(next) = self.entries.get_mut(next as usize) {
                next.previous = place;
            }
        }
    }
}
