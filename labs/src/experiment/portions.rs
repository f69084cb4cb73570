//! Runs that are measured in portions, by whoever has time for one. Each run has its number, so
//! that it does not matter who measures it, or when.

use std::ops::Range;

/// What is known of some runs.
pub(crate) struct Portions<T> {
    runs: Vec<Option<T>>,
    /// Up to which run all were given to somebody.
    given: usize,
}

impl<T> Portions<T> {
    /// So many runs, of which nothing is known.
    pub(crate) fn new(count: usize) -> Portions<T> {
        Portions {
            runs: (0..count).map(|_| None).collect(),
            given: 0,
        }
    }

    /// The first run that is neither known nor given to somebody.
    fn open(&self) -> Option<usize> {
        (self.given..self.runs.len()).find(|run| self.runs[*run].is_none())
    }

    /// Whether all of them are known, or given to somebody.
    pub(crate) fn are_given(&self) -> bool {
        self.open().is_none()
    }

    /// Up to so many of them, for somebody.
    pub(crate) fn give(&mut self, most: usize) -> Option<Range<usize>> {
        let start = self.open()?;
        let left = self.runs[start..].iter().take(most);
        let end = start + left.take_while(|run| run.is_none()).count();
        self.given = end;
        Some(start..end)
    }

    /// Gives what is not known once more: those who have it may be gone.
    pub(crate) fn give_again(&mut self) {
        self.given = 0;
    }

    /// Somebody is done with these.
    pub(crate) fn take(&mut self, runs: Range<usize>, values: impl IntoIterator<Item = T>) {
        let places = self.runs.get_mut(runs).into_iter().flatten();
        for (place, value) in places.zip(values) {
            *place = Some(value);
        }
    }

    /// Whether all of them are known.
    pub(crate) fn are_known(&self) -> bool {
        self.runs.iter().all(Option::is_some)
    }

    /// Those that are known, with their numbers.
    pub(crate) fn known(&self) -> impl Iterator<Item = (usize, &T)> {
        let runs = self.runs.iter().enumerate();
        runs.filter_map(|(number, run)| Some((number, run.as_ref()?)))
    }
}

/// Something that is measured in portions, by whoever has time for one: the page itself, or its
/// workers.
pub trait Measures: Default {
    /// What is measured.
    type Asked;
    /// What came of it.
    type Results;

    /// Begins with this, or goes on with it. What is known already stays.
    fn want(&mut self, asked: &Self::Asked);

    /// An order for `work`, of up to so many runs; `None` when all is known. What was given to
    /// somebody who has not answered yet is given again when nothing else is left: they may be
    /// gone.
    fn next(&mut self, most: usize) -> Option<String>;

    /// Takes what came of an order. Says whether it is that.
    fn hear(&mut self, answer: &str) -> bool;

    /// What came out so far.
    fn results(&self) -> Self::Results;
}
