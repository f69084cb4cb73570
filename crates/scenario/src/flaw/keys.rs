//! Finds the expectations about a key that nothing writes, or about a value with two writers.

use raftworks_sim::client::LOAD_KEY;
use raftworks_sim::settings::INITIAL_KEY;
use raftworks_sim::{Action, Attack, ClientId, ClusterSettings};

use super::Flaw;
use crate::error::{nearest, shorten};
use crate::keywords::CONDITIONS;
use crate::{Condition, Expectation, Scenario};

/// Everything in a scenario that can write to the state machines.
pub(super) struct Writers<'a> {
    cluster: &'a ClusterSettings,
    /// The key and the value of each action that writes.
    writes: Vec<(&'a str, &'a str)>,
    /// Whether an action is `load on`.
    starts_load: bool,
}

impl<'a> Writers<'a> {
    pub(super) fn new(scenario: &'a Scenario, user_actions: &'a [Action]) -> Writers<'a> {
        let mut writers = Writers {
            cluster: &scenario.cluster,
            writes: Vec::new(),
            starts_load: false,
        };
        let steps = scenario.steps.iter();
        for action in steps
            .filter_map(|step| step.directive.action())
            .chain(user_actions)
        {
            writers.writes.extend(write_of(action));
            writers.starts_load |= *action == Action::Load(true);
        }
        writers
    }

    pub(super) fn flaw(&self, expectation: &Expectation) -> Option<Flaw> {
        let (Condition::Value { key, value, .. } | Condition::Response { key, value }) =
            &expectation.condition
        else {
            return None;
        };

        let shown = shorten(key);
        let reason = if !self.is_written(key) {
            let advice = self.advice(key, &shorten(value));
            format!("nothing writes the key \u{201c}{shown}\u{201d}; {advice}")
        } else if self.writes.contains(&(key, value)) && self.load_can_write(key, value) {
            format!(
                "the load also writes numbers to {shown}, so {shown}={value} need not be the \
                 step\u{2019}s; use a key of its own, such as \u{201c}probe\u{201d}"
            )
        } else {
            return None;
        };
        Some(Flaw {
            line: expectation.line,
            is_expectation: true,
            word: key.clone(),
            reason,
        })
    }

    fn is_written(&self, key: &str) -> bool {
        let ClusterSettings { clients, logs, .. } = self.cluster;
        self.writes.iter().any(|&(written, _)| written == key)
            || clients.iter().any(|client| client.writes_key(key))
            || (key == LOAD_KEY && self.starts_load)
            || (key == INITIAL_KEY && logs.iter().any(|log| !log.terms.is_empty()))
    }

    fn load_can_write(&self, key: &str, value: &str) -> bool {
        let Some(ClientId(number)) = ClientId::that_generates(value) else {
            return false;
        };
        // The ID of the client of `load on` depends on the run.
        let client = self.cluster.clients.get(number as usize - 1);
        (key == LOAD_KEY && self.starts_load) || client.is_some_and(|client| client.writes_key(key))
    }

    /// Says what to write in place of `key=value`, where nothing writes `key`.
    fn advice(&self, key: &str, value: &str) -> String {
        // `term>=2` has the key `term>`.
        let name = key.trim_end_matches(['<', '>', '!']);
        let keyword = CONDITIONS
            .iter()
            .find(|(keyword, _)| keyword.eq_ignore_ascii_case(name));
        if let Some((keyword, _)) = keyword
            && !key.ends_with(['<', '!'])
        {
            return format!("write \u{201c}{keyword} {value}\u{201d}");
        }
        if name != key {
            return "only \u{201c}=\u{201d} compares, so use it with \u{201c}always\u{201d} or \
                    \u{201c}never\u{201d}"
                .to_owned();
        }

        let keys: Vec<&str> = self.writes.iter().map(|&(key, _)| key).collect();
        let same_letters = keys.iter().find(|other| other.eq_ignore_ascii_case(key));
        match same_letters
            .map(|&other| other.to_owned())
            .or_else(|| nearest(key, &keys))
        {
            Some(similar) => format!("a step writes \u{201c}{}\u{201d}", shorten(&similar)),
            None => format!(
                "add a step with \u{201c}write {}={value}\u{201d}",
                shorten(key)
            ),
        }
    }
}

/// Returns the key and the value that `action` writes, if it does.
fn write_of(action: &Action) -> Option<(&str, &str)> {
    match action {
        Action::Write { key, value, .. }
        | Action::WriteOnce { key, value, .. }
        | Action::CompareAndSet { key, value, .. }
        | Action::Submit {
            key,
            value: Some(value),
            ..
        } => Some((key, value)),
        Action::Attack(Attack::Alter { forgery, .. } | Attack::Forge { forgery, .. }) => {
            let (key, value) = forgery.entry.as_ref()?;
            Some((key, value))
        }
        _ => None,
    }
}
