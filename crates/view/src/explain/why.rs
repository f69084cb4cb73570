//! View model for "Why?" on a selected event. The answer is the event, followed by its recorded
//! [`causes`].

use raftworks_scenario::Run;
use raftworks_scenario::analysis::causes::{CausalLink, causes};
use raftworks_sim::EventKind;

use crate::{describe, t};

/// One event in an answer.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct WhyStep {
    /// The event number.
    pub event: u64,
    /// Virtual time of the event, in microseconds.
    pub time_us: u64,
    /// Description of the event.
    pub text: String,
}

/// Returns the number of the selected event, which is the last one before the playhead, if "Why?"
/// can be asked about it.
pub fn selected_event(run: &Run) -> Option<u64> {
    // The answers rely on the reasons that only the core gives for its decisions.
    if run.world().capabilities().is_some() {
        return None;
    }

    let event = run.world().last_event()?;
    // The user or the scenario chose these, so the run does not know why.
    if matches!(event.kind, EventKind::Acted { .. } | EventKind::Narrated) {
        return None;
    }
    Some(event.number)
}

/// Returns the question about event `number`.
pub fn question(number: u64) -> String {
    t!("why-question", event = number)
}

/// Returns event `number`, followed by its causes.
pub fn answer(run: &Run, number: u64) -> Vec<WhyStep> {
    let Some(mut effect) = step(run, number) else {
        return Vec::new();
    };

    let causes = causes(run, number);
    if causes.is_empty() {
        effect.text = [&effect.text, " ", t!("why-no-cause")].concat();
    }

    let mut steps = vec![effect];
    for cause in causes {
        let Some(mut step) = step(run, cause.event) else {
            continue;
        };
        // The event's own sentence is often about something else, such as the entries it appends.
        if let CausalLink::TimerReset(server) = cause.link {
            step.text = t!("why-timer-reset", server);
        }
        steps.push(step);
    }
    steps
}

fn step(run: &Run, number: u64) -> Option<WhyStep> {
    let mut cursor = run.cursor_at(number);
    let before = cursor.world().clone();
    let after = cursor.step(run)?;
    Some(WhyStep {
        event: number,
        time_us: after.now().0,
        text: describe::event_with_terms(&before, after),
    })
}

#[cfg(test)]
mod tests {
    use raftworks_sim::{Index, Time};

    use super::*;
    use crate::run_of;

    fn texts(run: &Run) -> Vec<String> {
        let steps = answer(run, selected_event(run).unwrap());
        steps.into_iter().map(|step| step.text).collect()
    }

    #[test]
    fn answers_in_all_scenarios_are_short_sentences() {
        for file in crate::scenarios::LIST {
            let until = run_of(file.text(), 0).scenario().until.0.min(3_000_000);
            for part in 1..=3 {
                let run = run_of(file.text(), until * part / 3);
                let Some(number) = selected_event(&run) else {
                    continue;
                };
                let steps = answer(&run, number);
                assert_eq!(steps[0].event, number, "{}", file.key);
                for WhyStep { text, .. } in steps {
                    let is_good = text.ends_with('.') && text.len() < 230;
                    assert!(is_good, "{}: {text:?}", file.key);
                }
            }
        }
    }

    #[test]
    fn action_has_no_cause() {
        let run = run_of("servers 3\nat 1s crash 2\n", 1_000_000);
        assert_eq!(selected_event(&run), None);
        let steps = answer(&run, run.moment() - 1);
        assert!(steps[0].text.ends_with(" No earlier cause is recorded."));
    }

    /// Server 1 has appended a write at the index at which the majority commits its no-op entry.
    #[test]
    fn committed_entry_is_identified_by_index_and_term() {
        let text = "servers 5\nat 10ms timeout 1\nat 1s partition 1 2 | rest\n\
                    at 1010ms write x=4 to 1\nat 1100ms campaign 5\n";
        let mut run = run_of(text, 1_100_000);
        while run.world().hosts()[4].committed() < Index(2) {
            run.next_event_by(Time(2_000_000)).unwrap();
        }
        let texts = texts(&run);
        let committed = "S5 commits entry 2 (term 2).";
        assert_eq!(texts[0], committed, "{texts:#?}");
        assert!(!texts.concat().contains("disk write"), "{texts:#?}");
    }
}
