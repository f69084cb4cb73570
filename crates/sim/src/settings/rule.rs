//! The rules of Raft that a user can disable to see what breaks without them. Some belong to the
//! algorithm and are implemented by the core library. The others belong to the application around
//! it and are implemented by the simulator.
//!
//! The book describes each rule and lists real bugs that broke it.

use raftworks_core::{Rule as CoreRule, RuleGroup, Rules as CoreRules};

/// A rule that can be disabled.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Rule {
    /// A rule that the core implements.
    Raft(CoreRule),
    /// If a disk write fails, the leader shuts down instead of removing the entry from its log
    /// (§5.3). Without this rule, the next entry reuses the same index and term.
    KeepUnwritten,
    /// A server that finds a corrupt log record refuses to start instead of truncating its log
    /// (Protocol-Aware Recovery, FAST 2018). Without this rule, the server loses entries that it
    /// has acknowledged.
    DetectCorruption,
    /// A command is applied only once, even if the client retries it (§8; dissertation §6.3).
    /// Without this rule, a retried command takes effect twice.
    ApplyOnce,
    /// Snapshots include the client sessions used to detect duplicate commands (dissertation §6.3).
    /// Without this rule, a server that restores a snapshot cannot recognize a retried command.
    SessionsInSnapshot,
    /// A leader that steps down does not report pending writes as failed, because they may
    /// still commit (§8). Without this rule, a write can take effect after the client was told
    /// that it failed.
    StepDownIsNoFailure,
}

/// Rules that the host application implements.
const HOST_RULES: [Rule; 5] = [
    Rule::KeepUnwritten,
    Rule::DetectCorruption,
    Rule::ApplyOnce,
    Rule::SessionsInSnapshot,
    Rule::StepDownIsNoFailure,
];

impl Rule {
    /// Returns all rules, ordered by group.
    pub fn all() -> Vec<Rule> {
        let mut all: Vec<Rule> = CoreRule::ALL.iter().copied().map(Rule::Raft).collect();
        all.extend(HOST_RULES);
        all.sort_by_key(|rule| rule.group());
        all
    }

    /// Returns the rule's stable name, in kebab case.
    pub const fn name(self) -> &'static str {
        match self {
            Rule::Raft(rule) => rule.name(),
            Rule::KeepUnwritten => "keep-unwritten",
            Rule::DetectCorruption => "detect-corruption",
            Rule::ApplyOnce => "apply-once",
            Rule::SessionsInSnapshot => "sessions-in-snapshot",
            Rule::StepDownIsNoFailure => "step-down-is-no-failure",
        }
    }

    /// Returns the rule's group.
    pub const fn group(self) -> RuleGroup {
        match self {
            Rule::Raft(rule) => rule.group(),
            Rule::KeepUnwritten => RuleGroup::Replication,
            Rule::DetectCorruption => RuleGroup::Commitment,
            Rule::ApplyOnce | Rule::SessionsInSnapshot | Rule::StepDownIsNoFailure => {
                RuleGroup::Clients
            }
        }
    }

    /// Looks up a rule by name.
    pub fn find(name: &str) -> Option<Rule> {
        Rule::all().into_iter().find(|rule| rule.name() == name)
    }
}

/// The set of rules that are disabled in a cluster.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Rules {
    /// Disabled core rules.
    pub(crate) core: CoreRules,
    /// Disabled host rules. Bit `i` stands for `HOST_RULES[i]`.
    disabled: u8,
    /// Like `disabled`, but a rule keeps its bit after it is re-enabled.
    ever_disabled: u8,
}

impl Rules {
    /// Enables or disables a rule.
    pub fn set_enabled(&mut self, rule: Rule, on: bool) {
        match (rule, on) {
            (Rule::Raft(rule), _) => self.core.set_enabled(rule, on),
            (_, true) => self.disabled &= !bit(rule),
            (_, false) => {
                self.disabled |= bit(rule);
                self.ever_disabled |= bit(rule);
            }
        }
    }

    /// Records that `rule` has been disabled on some server, without changing its cluster-wide
    /// state.
    pub(crate) fn mark_disabled_on_one_server(&mut self, rule: CoreRule) {
        // The core remembers every rule that was disabled, even after it is enabled again.
        let enabled = !self.core.contains(rule);
        self.core.set_enabled(rule, false);
        self.core.set_enabled(rule, enabled);
    }

    /// Returns whether `rule` is currently enabled.
    pub fn is_enabled(self, rule: Rule) -> bool {
        match rule {
            Rule::Raft(rule) => !self.core.contains(rule),
            _ => self.disabled & bit(rule) == 0,
        }
    }

    fn always_enabled(self, rule: Rule) -> bool {
        match rule {
            Rule::Raft(rule) => !self.core.ever_contained(rule),
            _ => self.ever_disabled & bit(rule) == 0,
        }
    }

    /// Returns whether no rule has ever been disabled.
    pub fn never_disabled(self) -> bool {
        self.core.never_disabled() && self.ever_disabled == 0
    }

    /// Returns the rules that are currently disabled.
    pub fn disabled(self) -> Vec<Rule> {
        let mut all = Rule::all();
        all.retain(|&rule| !self.is_enabled(rule));
        all
    }

    /// Returns the rules that have ever been disabled.
    pub fn ever_disabled(self) -> Vec<Rule> {
        let mut all = Rule::all();
        all.retain(|&rule| !self.always_enabled(rule));
        all
    }
}

/// Returns the bit of a host rule. A core rule has none, because `CoreRules` tracks it.
fn bit(rule: Rule) -> u8 {
    HOST_RULES
        .iter()
        .position(|&other| other == rule)
        .map_or(0, |index| 1 << index)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_rule_has_a_unique_name_and_can_be_toggled() {
        let all = Rule::all();
        for &rule in &all {
            assert_eq!(Rule::find(rule.name()), Some(rule));
            let mut rules = Rules::default();
            rules.set_enabled(rule, false);
            assert_eq!(rules.disabled(), [rule]);
            rules.set_enabled(rule, true);
            assert_eq!(rules.disabled(), []);
            assert_eq!(rules.ever_disabled(), [rule]);
            assert!(!rules.never_disabled());
        }

        // Guards against a list that has lost rules. New ones need no change here.
        assert!(all.len() >= 33, "{} rules", all.len());
        assert!(all.is_sorted_by_key(|rule| rule.group()));
    }
}
