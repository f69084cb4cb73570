//! Produces the text shown for user actions and scenario steps that lie later in the run. The
//! server that a step will affect may not be known yet, so the text uses phrases such as "the
//! leader".

use raftworks_scenario::{Directive, ScenarioStep, Schedule};
use raftworks_sim::{Action, Fault, Selector};

use super::actions::{action_text, targets};
use super::faults::link_action_text;
use crate::markup::emphasis;
use crate::t;

/// Describes a recorded user action that lies after the playhead.
pub fn planned_action(action: &Action) -> String {
    t!("planned-yours", description = planned_text(action))
}

/// Describes the membership change that is about to be requested for a joining server.
pub fn planned_join_step(action: &Action) -> String {
    t!("planned-join-step", description = planned_text(action))
}

/// Describes a scenario step that has not run yet.
pub fn planned_step(step: &ScenarioStep) -> String {
    match &step.directive {
        Directive::Act(action) => {
            let description = planned_text(action);
            // The caller already shows the time of a timed step.
            if matches!(step.when, Schedule::At(_) | Schedule::Saved { .. }) {
                return t!("planned-scenario", description);
            }

            // A step's line is its trigger, followed by its action.
            let line = step.to_string();
            let trigger = line
                .strip_suffix(&action.to_string())
                .unwrap_or_default()
                .trim();
            t!("planned-scenario-when", trigger, description)
        }
        Directive::Say { text, .. } | Directive::Takeaway(text) => {
            t!("planned-scenario-says", text = emphasis::plain(text))
        }
        Directive::Ask(question) => t!(
            "planned-scenario-asks",
            text = emphasis::plain(&question.text)
        ),
        Directive::Invite(_) | Directive::Name { .. } => t!("planned-scenario-line", step),
    }
}

/// Returns a short title for actions that are performed together, such as "Crash S3". A pair
/// that does the same to both directions of a link is described as one action. Otherwise the first
/// action gives the title, which is empty if there are no actions.
pub fn action_title(actions: &[Action]) -> String {
    let both_ways = match actions {
        [there, back, ..] if is_reverse(there, back) => both_ways_text(there),
        _ => None,
    };
    let text = both_ways.or_else(|| actions.first().map(planned_text));
    without_effect(&text.unwrap_or_default()).to_owned()
}

/// Shortens the sentence about an action to the part before its effect, without a final period.
///
/// This relies on a convention of the catalogs: a colon or a semicolon introduces the effect.
pub fn without_effect(sentence: &str) -> &str {
    // A name such as `10.0.0.1:2379` has no space after its colon.
    let effect = [": ", "; "]
        .iter()
        .filter_map(|mark| sentence.find(mark))
        .min();
    let action = &sentence[..effect.unwrap_or(sentence.len())];
    action.trim_end_matches('.')
}

/// Returns whether `back` does to the opposite direction of some links what `there` does to them.
pub fn is_reverse(there: &Action, back: &Action) -> bool {
    let mut reversed = there.clone();
    match &mut reversed {
        Action::Cut { from, to, .. }
        | Action::Restore { from, to }
        | Action::SetLink { from, to, .. }
        | Action::Fault(
            Fault::Clog { from, to } | Fault::Unclog { from, to } | Fault::Flap { from, to, .. },
        ) => std::mem::swap(from, to),
        _ => return false,
    }
    reversed == *back && there != back
}

/// Describes an action on links as affecting both directions: "between S1 and S2".
fn both_ways_text(action: &Action) -> Option<String> {
    let [from, to] = targets(action);
    let one = selector_text(from?);
    let other = selector_text(to?);

    if matches!(action, Action::Cut { .. }) && to == Some(&Selector::All) {
        return Some(t!("action-isolate", sides = one));
    }
    link_action_text(action, &t!("action-route-between", one, other))
}

fn planned_text(action: &Action) -> String {
    // An action's text does not use the name of a target that the action lacks.
    let [first, second] =
        targets(action).map(|selector| selector.map_or(String::new(), selector_text));
    let first: &str = match action {
        // These two actions affect servers, but have no selector for them.
        Action::AddServer => t!("planned-new-server"),
        Action::Settle => t!("planned-core"),
        _ => &first,
    };

    let sides: Vec<String> = match action {
        Action::Partition(sides, _) => sides.iter().map(|side| group_text(side)).collect(),
        _ => Vec::new(),
    };
    action_text(action, [&first, &second], &sides)
}

/// Describes a group of servers, such as one side of a partition.
fn group_text(side: &[Selector]) -> String {
    let ids: Option<Vec<_>> = side
        .iter()
        .map(|selector| match selector {
            Selector::Server(id) => Some(*id),
            _ => None,
        })
        .collect();
    if let Some(ids) = ids {
        return super::servers(&ids);
    }

    let names: Vec<String> = side.iter().map(selector_text).collect();
    names.join(", ")
}

/// Describes the servers that a selector matches, such as "the leader".
fn selector_text(selector: &Selector) -> String {
    let name = match selector {
        Selector::Server(id) => return t!("event-one-server", server = id),
        Selector::With(index) => return t!("planned-with-entry", index),
        Selector::Without(index) => return t!("planned-without-entry", index),
        Selector::Named(name) => return t!("planned-named", name),
        Selector::Several(all) => return group_text(all),
        Selector::All => t!("action-all-servers"),
        Selector::Leader => t!("planned-leader"),
        Selector::Follower => t!("planned-follower"),
        Selector::Followers => t!("planned-followers"),
        Selector::Down => t!("planned-down"),
        Selector::Up => t!("planned-up"),
        Selector::Paused => t!("planned-paused"),
        Selector::Candidates => t!("planned-candidates"),
        Selector::Voters => t!("planned-voters"),
        Selector::Learners => t!("planned-learners"),
        Selector::Majority => t!("planned-majority"),
        Selector::Minority => t!("planned-minority"),
        Selector::Newest => t!("planned-newest"),
        Selector::Oldest => t!("planned-oldest"),
        Selector::Rest => t!("planned-rest"),
    };
    name.to_owned()
}

#[cfg(test)]
mod tests {
    use raftworks_scenario::parse_action;

    use super::*;
    use crate::run_of;

    #[test]
    fn every_scenario_step_is_described() {
        for file in crate::scenarios::LIST {
            let run = run_of(file.text(), 0);
            for step in &run.scenario().steps {
                let text = planned_step(step);
                assert!(text.ends_with(['.', '\u{201d}']), "{text}");
                assert!(!text.contains("  "), "{text}");
            }
        }
    }

    #[test]
    fn selectors_are_described_in_words() {
        let describe = |text: &str| {
            t!(
                "planned-scenario",
                description = planned_text(&parse_action(text).unwrap())
            )
        };
        for (text, expected) in [
            ("pause leader", "Pause the leader:"),
            ("crash all", "Crash all servers:"),
            (
                "cut leader -> followers",
                "Cut the link from the leader to all followers.",
            ),
            ("settle", "Stop all faults on a quorum of servers;"),
            (
                "partition 1 2 | rest",
                "Partition the network: S1 and S2 on one side, the rest on another.",
            ),
            (
                "set all -> all latency 5ms",
                "Change all links (latency 5.0 ms).",
            ),
        ] {
            assert!(describe(text).contains(expected), "{}", describe(text));
        }
    }

    #[test]
    fn titles_describe_faults_in_words() {
        for (lines, expected) in [
            ("crash 3", "Crash S3"),
            ("cut 2 -> 3; cut 3 -> 2", "Cut the link between S2 and S3"),
            ("cut 2 -> 3; cut 3 -> 4", "Cut the link from S2 to S3"),
            (
                "cut 2 -> all; cut all -> 2",
                "Isolate S2 from the rest of the cluster",
            ),
            (
                "clog 1 -> 2; clog 2 -> 1",
                "Clog the link between S1 and S2",
            ),
            (
                "set 1 -> 2 loss 30% bandwidth off",
                "Change the link from S1 to S2 (loss 30%, unlimited bandwidth)",
            ),
            (
                "disk 3 latency 20ms~80ms",
                "Set the disk latency of S3 to mostly 20 ms to 80 ms",
            ),
            ("disk leader corrupt", "Corrupt the disk of the leader"),
            ("clock 3 rate 120%", "Run the clock of S3 at 120% speed"),
            (
                "drop append 3 from 2 to 5 in term 4",
                "Drop the AppendEntries from S2 to S5",
            ),
        ] {
            let actions: Vec<Action> = lines
                .split("; ")
                .map(|line| parse_action(line).unwrap())
                .collect();
            assert_eq!(action_title(&actions), expected);
        }
    }
}
