//! Produces the text shown for user actions and scenario steps that lie later in the run. The
//! server that a step will affect may not be known yet, so the text uses phrases such as "the
//! leader".

use raftworks_sim::scenario::{Directive, ScenarioStep, Schedule};
use raftworks_sim::{Action, Selector};

use super::actions::{action_text, targets};
use crate::t;

/// Describes a recorded user action that lies after the playhead.
pub fn planned_action(action: &Action) -> String {
    t!("planned-yours", description = planned_text(action))
}

/// Describes the membership change that is about to be requested for a joining server.
pub fn planned_join_step(action: &Action) -> String {
    t!("planned-join-step", description = planned_text(action))
}

/// Describes a scenario step that has not run yet. `localize` translates the scenario's captions
/// and questions.
pub fn planned_step(step: &ScenarioStep, localize: impl Fn(&str) -> std::sync::Arc<str>) -> String {
    match &step.directive {
        Directive::Act(action) => {
            let description = planned_text(action);
            // The caller already shows the time of a timed step.
            if matches!(step.when, Schedule::At(_)) {
                return t!("planned-scenario", description);
            }
            let (line, suffix) = (step.to_string(), action.to_string());
            let when = line.strip_suffix(&suffix).unwrap_or_default().trim();
            t!("planned-scenario-when", trigger = when, description)
        }
        Directive::Say { text, .. } | Directive::Remember(text) => {
            t!("planned-scenario-says", text = localize(text))
        }
        Directive::Ask(question) => t!("planned-scenario-asks", text = localize(&question.text)),
        Directive::Invite(_) | Directive::Name { .. } => t!("planned-scenario-line", step),
    }
}

fn planned_text(action: &Action) -> String {
    let [mut first, second] =
        targets(action).map(|selector| selector.map_or(String::new(), selector_text));
    if *action == Action::AddServer {
        t!("planned-new-server").clone_into(&mut first);
    }
    if *action == Action::Settle {
        t!("planned-core").clone_into(&mut first);
    }
    let sides: Vec<String> = match action {
        Action::Partition(sides) => sides.iter().map(|side| group_text(side)).collect(),
        _ => Vec::new(),
    };
    action_text(action, [&first, &second], &sides)
}

/// Describes a group of servers, such as one side of a partition.
fn group_text(side: &[Selector]) -> String {
    let ids = side.iter().map(|selector| match selector {
        Selector::Server(id) => Some(*id),
        _ => None,
    });
    if let Some(ids) = ids.collect::<Option<Vec<_>>>() {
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
        Selector::Witnesses => t!("planned-witnesses"),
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
    use raftworks_sim::scenario::parse_action;

    use super::*;
    use crate::describe::tests::in_german;
    use crate::{i18n, run_of};

    #[test]
    fn every_scenario_step_is_described_in_all_languages() {
        for file in crate::scenarios::LIST {
            let run = run_of(file.text(), 0);
            for step in &run.scenario().steps {
                let describe = || planned_step(step, |text| i18n::localize(run.world(), text));
                let (english, german) = (describe(), in_german(describe));
                assert_ne!(english, german, "{}", file.key);
                for text in [english, german] {
                    assert!(text.ends_with('.') && !text.contains("  "), "{text}");
                }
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
        for (text, english, german) in [
            ("pause leader", "Pause the leader:", "Pause bei dem Leader:"),
            (
                "crash all",
                "Crash all servers:",
                "Absturz von allen Servern:",
            ),
            (
                "cut leader -> followers",
                "Cut the link from the leader to all followers.",
                "Die Verbindung von dem Leader zu allen Followern wird getrennt.",
            ),
            (
                "settle",
                "Stop all faults on a quorum of servers;",
                "Alle Fehler bei einem Quorum von Servern werden behoben;",
            ),
            (
                "partition 1 2 | rest",
                "Partition the network between servers 1 and 2 and the rest.",
                "Netzwerkpartition zwischen Server 1 und 2 und dem Rest.",
            ),
            (
                "set all -> all latency 5ms",
                "All links: latency 5ms.",
                "Alle Verbindungen: „latency 5ms“.",
            ),
        ] {
            assert!(describe(text).contains(english), "{}", describe(text));
            let actual = in_german(|| describe(text));
            assert!(actual.contains(german), "{actual}");
        }
    }
}
