//! Numbers the values of one key, because the linearizability search works on integers.
//!
//! Appends can build exponentially many strings, but a string matters only if it is a prefix of one
//! that an operation observes. For example, if the only read returns "ab", then appending "b" leads
//! from "a" to "ab", and from every other string to [`UNOBSERVED`].

use std::collections::{BTreeSet, HashMap, HashSet};

use raftworks_sim::check::linearizability::RegisterValue;

use super::history::KeyHistory;

/// Any string that is not a prefix of an observed one.
pub(super) const UNOBSERVED: RegisterValue = RegisterValue::MAX;

/// The values before and after an append.
pub(super) type Transition = (RegisterValue, RegisterValue);

/// The numbering of one key's values. The initial value is 0.
pub(super) struct Values<'a> {
    history: &'a KeyHistory,
    strings: Trie,
    /// The node of the initial value.
    initial: u32,
    suffixes: Trie,
    /// The sorted transitions for each node of `suffixes` that is an appended string.
    transitions: HashMap<u32, Vec<Transition>>,
}

impl<'a> Values<'a> {
    pub(super) fn new(history: &'a KeyHistory) -> Values<'a> {
        let mut strings = Trie::default();
        let mut values = Values {
            history,
            initial: strings.insert(bytes(history, &history.initial)),
            strings,
            suffixes: Trie::default(),
            transitions: HashMap::new(),
        };
        let mut reachable = HashSet::from([values.initial]);
        let mut observed = BTreeSet::new();
        for action in history.operations.iter().map(|it| &it.action) {
            observed.extend(action.observed());
            if let Some(value) = action.written() {
                reachable.insert(values.strings.insert(bytes(history, value)));
            }
            if let Some(suffix) = action.appended() {
                let node = values.suffixes.insert(suffix_bytes(history, suffix));
                values.transitions.entry(node).or_default();
            }
        }
        let mut found = BTreeSet::new();
        for value in observed {
            values.add_observed(bytes(history, value), &mut reachable, &mut found);
        }
        for (suffix, transition) in found {
            let transitions = values.transitions.entry(suffix).or_default();
            transitions.push(transition);
        }
        values
    }

    /// Returns the number of a value that an operation observes or writes.
    pub(super) fn number(&self, value: &str) -> RegisterValue {
        let node = self.strings.find(bytes(self.history, value));
        node.map_or(UNOBSERVED, |node| self.node_number(node))
    }

    /// Returns the sorted transitions of an append, or `None` if the suffix is empty.
    pub(super) fn transitions(&self, suffix: &str) -> Option<&[Transition]> {
        let node = self.suffixes.find(suffix_bytes(self.history, suffix))?;
        let transitions = self.transitions.get(&node).filter(|_| node != ROOT)?;
        Some(transitions)
    }

    fn node_number(&self, node: u32) -> RegisterValue {
        node ^ self.initial
    }

    /// Adds an observed string, and finds each append that extends one of its reachable prefixes to
    /// another prefix.
    fn add_observed(
        &mut self,
        text: &[u8],
        reachable: &mut HashSet<u32>,
        found: &mut BTreeSet<(u32, Transition)>,
    ) {
        self.strings.insert(text);
        let prefixes: Vec<u32> = self.strings.path(text).collect();
        for (start, &from) in prefixes.iter().enumerate() {
            if !reachable.contains(&from) {
                continue;
            }
            let extensions = self.suffixes.path(&text[start..]).zip(&prefixes[start..]);
            for (suffix, &to) in extensions.skip(1) {
                if self.transitions.contains_key(&suffix) {
                    reachable.insert(to);
                    found.insert((suffix, (self.node_number(from), self.node_number(to))));
                }
            }
        }
    }
}

/// Returns the text of a value, without the closing quote of a string so that it can be extended.
fn bytes<'a>(history: &KeyHistory, value: &'a str) -> &'a [u8] {
    let value = history.normalize(value);
    value.strip_suffix('"').unwrap_or(value).as_bytes()
}

/// Returns the text of a string without its quotes.
fn suffix_bytes<'a>(history: &KeyHistory, suffix: &'a str) -> &'a [u8] {
    let quoted = history.normalize(suffix).as_bytes();
    &quoted[1..quoted.len() - 1]
}

const ROOT: u32 = 0;

/// A prefix tree, which gives every prefix of its strings a number.
#[derive(Default)]
struct Trie {
    children: HashMap<(u32, u8), u32>,
}

impl Trie {
    fn insert(&mut self, text: &[u8]) -> u32 {
        text.iter().fold(ROOT, |node, &byte| {
            let next = self.children.len() as u32 + 1;
            *self.children.entry((node, byte)).or_insert(next)
        })
    }

    fn find(&self, text: &[u8]) -> Option<u32> {
        self.path(text).nth(text.len())
    }

    /// Returns the nodes of the prefixes of `text`, from the empty one to the longest in the tree.
    fn path(&self, text: &[u8]) -> impl Iterator<Item = u32> {
        let mut bytes = text.iter();
        std::iter::successors(Some(ROOT), move |&node| {
            self.children.get(&(node, *bytes.next()?)).copied()
        })
    }
}
