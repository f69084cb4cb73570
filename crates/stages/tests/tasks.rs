//! Checks the tasks, the stubs and the API documentation against the files that they describe.

use std::collections::BTreeSet;

use raftworks_stages::api::Trigger;
use raftworks_stages::reference::{ApiKind, api_items};
use raftworks_stages::task::{HANDLERS, Task, with_missing_stubs, with_todos};
use raftworks_stages::{Report, Stage};

use crate::common::{outcomes, test, trials};
use crate::variants::designs;

fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|character: char| !character.is_alphanumeric())
}

fn text(stage: Stage) -> String {
    let task = Task::of(stage);
    let rules: Vec<&str> = task.rules.iter().map(|rule| rule.text).collect();
    format!("{} {} {}", task.headline, task.goal, rules.join(" "))
}

#[test]
fn every_rule_names_a_function_in_the_file_that_a_learner_keeps() {
    for stage in Stage::ALL {
        let kept = with_missing_stubs(Stage::Election.starting_file(), stage);
        for rule in Task::of(stage).rules {
            let declaration = format!("function {}(", rule.function);
            assert!(kept.contains(&declaration), "{rule:?}");
        }
    }
}

#[test]
fn every_function_with_a_new_rule_is_marked_once() {
    for stage in Stage::ALL {
        let marked = with_todos(stage.solution(), stage);
        for rule in Task::of(stage).rules {
            let mark = format!("in stage {stage}.\nfunction {}(", rule.function);
            assert!(marked.contains(&mark), "{rule:?}");
        }
        assert_eq!(with_todos(&marked, stage), marked);
    }
}

#[test]
fn every_field_of_a_request_is_named_by_the_time_that_it_is_checked() {
    let mut known = String::new();
    for stage in [Stage::Election, Stage::Heartbeats] {
        known += &text(stage);
        let calls =
            outcomes(stage.solution(), trials(stage, 0)).flat_map(|(_, outcome)| outcome.calls);
        for call in calls {
            for (_, request, _) in call.sent() {
                for field in request.json.as_object().unwrap().keys() {
                    assert!(words(&known).any(|word| word == field), "{field}");
                }
            }
        }
    }
}

/// A leader that appends a no-op entry never shows the bug of Figure 8.
#[test]
fn only_the_last_stage_mentions_no_op_entries() {
    for stage in Stage::ALL {
        let mentions = [&text(stage), stage.solution()].map(|text| text.contains("no-op"));
        assert_eq!(mentions, [stage == Stage::Reads; 2], "stage {stage}");
    }
}

#[test]
fn stubs_are_appended_once_and_keep_the_earlier_stage_passing() {
    for stage in [Stage::Election, Stage::Heartbeats, Stage::Persistence] {
        let source = format!("{}// onClientRead comes later", stage.solution());
        let extended = with_missing_stubs(&source, Stage::Reads);
        assert!(extended.starts_with(&source));
        for (handler, _) in HANDLERS {
            let declaration = format!("\nfunction {handler}(");
            assert_eq!(extended.matches(&declaration).count(), 1, "{handler}");
        }

        assert_eq!(with_missing_stubs(&extended, Stage::Reads), extended);
        let report = test(stage, 1, &extended);
        assert!(matches!(report, Report::Passed(_)), "stage {stage}");
    }
}

#[test]
fn a_handler_gets_no_stub_however_it_is_declared() {
    for design in designs() {
        assert_eq!(
            with_missing_stubs(&design.source, Stage::Reads),
            design.source
        );
    }

    let has_stub = |code: &str| {
        let source = format!("{}{code}", Stage::Persistence.solution());
        with_missing_stubs(&source, Stage::Reads) != source
    };
    for code in [
        "const { onClientRead } = server;",
        "const url = 'http://ü\\''; var onClientRead;",
        "const quote = /\"/; let onClientRead;",
        "/**/ let onClientRead; /* */",
    ] {
        assert!(!has_stub(code), "{code}");
    }

    for code in [
        "/* function onClientRead() {}\n*/",
        "console.log(\"onClientRead\", `\nonClientRead`);",
        "function onClientReady() {}",
        "/* '",
    ] {
        assert!(has_stub(code), "{code}");
    }
}

#[test]
fn a_file_without_handlers_gets_stubs_that_run() {
    let stage = Stage::Commit;
    assert_eq!(with_missing_stubs(" \n", stage), stage.starting_file());

    let (state, _) = stage.solution().split_once("function").unwrap();
    let source = with_missing_stubs(state, stage);
    let (_, outcome) = outcomes(&source, trials(stage, 0)).next().unwrap();
    assert_eq!(outcome.calls[0].trigger, Trigger::Start);
    assert!(outcome.calls.iter().all(|call| call.after.is_ok()));
}

#[test]
fn every_handler_and_field_is_documented_once() {
    let items = api_items();
    let names: BTreeSet<&str> = items.iter().map(|item| item.name).collect();
    assert_eq!(names.len(), items.len());

    let handlers = items.iter().filter(|item| item.kind == ApiKind::Handler);
    assert!(
        handlers
            .clone()
            .map(|item| item.name)
            .eq(HANDLERS.map(|(name, _)| name))
    );
    for handler in handlers {
        assert!(Stage::Reads.solution().contains(handler.signature));
    }

    let stage = Stage::Persistence;
    let (_, outcome) = outcomes(stage.solution(), trials(stage, 0)).next().unwrap();
    for call in &outcome.calls {
        let fields = call
            .sent()
            .map(|(_, request, _)| &request.json)
            .chain([&call.result])
            .filter_map(|value| value.as_object())
            .flat_map(|object| object.keys());
        for field in fields {
            assert!(names.contains(field.as_str()), "{field}");
        }
    }
}
