//! Tests the course's cues, answers and buttons.

use raftworks_scenario::{Caption, parse_action};
use raftworks_sim::{EventKind, ServerId};
use raftworks_view::describe::invitation_label;
use raftworks_view::explain::narration::split_cue;
use raftworks_view::scenarios::{ScenarioCategory, in_category};

use crate::first_picture::run_of;

/// Returns the captions of all chapters, in order.
fn captions() -> Vec<Caption> {
    let mut captions = Vec::new();
    for file in in_category(ScenarioCategory::Course) {
        let mut run = run_of(file.text());
        while let Some(event) = run.next_event_by(run.scenario().until) {
            if matches!(event.kind, EventKind::Narrated) {
                captions.extend(run.world().caption().cloned());
            }
        }
    }
    captions
}

#[test]
fn a_step_says_what_to_watch_exactly_if_time_passes_after_it() {
    for pair in captions().windows(2).filter(|pair| !pair[0].is_takeaway) {
        let text: &str = match &pair[0].question {
            Some(question) => &question.explanation,
            None => &pair[0].text,
        };
        let has_cue = !split_cue(text).1.is_empty();
        assert_eq!(has_cue, pair[0].time < pair[1].time, "{text}");
    }
}

#[test]
fn the_position_of_the_right_answer_varies() {
    let answers: Vec<usize> = captions()
        .into_iter()
        .filter_map(|step| step.question)
        .map(|question| question.correct_index)
        .collect();

    for position in 0..3 {
        let count = answers.iter().filter(|&&right| right == position).count();
        assert!(count * 4 >= answers.len(), "{answers:?}");
        assert!(
            !answers.windows(3).any(|streak| streak == [position; 3]),
            "{answers:?}"
        );
    }
}

#[test]
fn an_invitation_reads_as_a_command() {
    for (line, label) in [
        ("crash followers", "Crash S2"),
        ("timeout 2", "Start election on S2"),
        ("write x=1 to 2", "Write x = 1 to S2"),
        ("read x stale to 2", "Read x from S2"),
        ("reconfigure 1 4 5 stay", "Make S1, S4 and S5 the voters"),
    ] {
        let action = parse_action(line).unwrap();
        assert_eq!(invitation_label(&action, Some(ServerId(2))), label);
    }
}
