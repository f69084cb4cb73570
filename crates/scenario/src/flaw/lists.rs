//! Finds the lists of selectors that read as English, and mean something else.
//!
//! A list is a union, so `crash 2 followers` crashes S2 and every follower.

use raftworks_sim::{Action, Attack, Fault, MessageFilter, Selector, Topology};

use super::Flaw;
use crate::{Condition, Directive, ScenarioStep, Schedule, ServerScope};

/// A list of selectors that reads as English, and means something else.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct MisleadingList<'a> {
    /// The whole list.
    pub list: &'a Selector,
    /// The two neighbors in it that seem to belong together.
    pair: (&'a Selector, &'a Selector),
}

impl<'a> MisleadingList<'a> {
    /// Returns the first such list in `action`.
    pub fn in_action(action: &'a Action) -> Option<MisleadingList<'a>> {
        let among = |selectors: &[&'a Selector]| selectors.iter().copied().find_map(Self::new);
        let in_filter = |filter: &'a MessageFilter| among(&[&filter.from, &filter.to]);
        match action {
            // `isolate` takes a list. The selectors of a `partition` are not one.
            Action::Partition(groups, _) => Self::new(groups.first()?.first()?),
            Action::Fault(
                Fault::Clog { from, to }
                | Fault::Unclog { from, to }
                | Fault::Flap { from, to, .. },
            )
            | Action::Attack(Attack::Tap { from, to }) => among(&[from, to]),
            Action::Fault(
                Fault::Shape(Topology::Bridge(target))
                | Fault::Crash { target, .. }
                | Fault::Slow { target, .. }
                | Fault::PauseApply(target)
                | Fault::ResumeApply(target)
                | Fault::Stall(target, _)
                | Fault::Backup(target)
                | Fault::RollBack(target)
                | Fault::Disk { target, .. }
                | Fault::Clock { target, .. },
            )
            | Action::Attack(Attack::StealKeys(target)) => Self::new(target),
            Action::Attack(
                Attack::Replay(message)
                | Attack::Hold(message)
                | Attack::Release(message)
                | Attack::Alter { message, .. }
                | Attack::Forge { message, .. },
            ) => in_filter(message),
            Action::Attack(Attack::Redirect { message, to }) => {
                in_filter(message).or_else(|| Self::new(to))
            }
            _ => action.selectors().into_iter().flatten().find_map(Self::new),
        }
    }

    pub(super) fn in_step(step: &'a ScenarioStep) -> Option<MisleadingList<'a>> {
        if let Schedule::On(trigger) = &step.when
            && let Some(list) = trigger.at.as_ref().and_then(Self::new)
        {
            return Some(list);
        }
        match &step.directive {
            Directive::Name { target, .. } => Self::new(target),
            directive => Self::in_action(directive.action()?),
        }
    }

    pub(super) fn in_condition(condition: &'a Condition) -> Option<MisleadingList<'a>> {
        match condition {
            Condition::Leader(selector) => Self::new(selector),
            Condition::Committed { at, .. } | Condition::Value { at, .. } => match at {
                ServerScope::Any(selector)
                | ServerScope::Every(selector)
                | ServerScope::Exactly(_, selector) => Self::new(selector),
                ServerScope::Majority => None,
            },
            Condition::EventCount { trigger, .. } => Self::new(trigger.at.as_ref()?),
            _ => None,
        }
    }

    fn new(list: &'a Selector) -> Option<MisleadingList<'a>> {
        use Selector::{All, Candidates, Follower, Followers, Learners, Server, Voters};

        let Selector::Several(parts) = list else {
            return None;
        };
        let pair = parts.iter().zip(parts.iter().skip(1)).find(|pair| {
            matches!(
                pair,
                (All, _)
                    | (_, All)
                    | (
                        Server(_),
                        Follower | Followers | Candidates | Voters | Learners
                    )
                    | (Follower, Server(_))
            )
        })?;
        Some(MisleadingList { list, pair })
    }

    /// Says what the list means, and what to write instead.
    pub fn reason(&self) -> String {
        let (first, second) = self.pair;
        let meaning = match self.pair {
            (Selector::All, other) | (other, Selector::All) => {
                format!("every server; write \u{201c}{other}\u{201d} without \u{201c}all\u{201d}")
            }
            (Selector::Follower, _) => {
                format!("the first follower and S{second}; write \u{201c}{second}\u{201d} alone")
            }
            _ => format!(
                "S{first} and \u{201c}{second}\u{201d}, not a number of servers; list their IDs, \
                 or write \u{201c}{second}\u{201d} alone"
            ),
        };
        format!("\u{201c}{first} {second}\u{201d} means {meaning}")
    }

    pub(super) fn flaw(&self, line: u32, is_expectation: bool) -> Flaw {
        // An ID has several spellings.
        let word = match self.pair {
            (Selector::Server(_), word) | (word, _) => word,
        };
        Flaw {
            line,
            is_expectation,
            word: word.to_string(),
            reason: self.reason(),
        }
    }
}
