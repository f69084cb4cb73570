//! The output of `raftworks test --junit`.
//!
//! Each stage is a test suite. Its test cases are the scenarios, and the stage as a whole, which
//! includes the seeds.

use std::fmt::Write as _;

use raftworks_view::markup::escape;

use super::StageReport;
use super::json::ScenarioStatus;

struct TestCase<'a> {
    name: &'a str,
    result: TestResult<'a>,
}

enum TestResult<'a> {
    Passed,
    Failed,
    Skipped(&'a str),
}

pub(super) fn report(stages: &[StageReport]) -> String {
    let suites: String = stages.iter().map(suite).collect();
    format!("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites>\n{suites}</testsuites>\n")
}

fn suite(stage: &StageReport) -> String {
    let cases = test_cases(stage);
    let name = format!("Stage {}", stage.json.stage);
    let failures = cases
        .iter()
        .filter(|case| matches!(case.result, TestResult::Failed))
        .count();
    let skipped = cases
        .iter()
        .filter(|case| matches!(case.result, TestResult::Skipped(_)))
        .count();

    let mut xml = format!(
        "  <testsuite name=\"{name}\" tests=\"{}\" failures=\"{failures}\" errors=\"0\" skipped=\"{skipped}\">\n",
        cases.len()
    );
    for case in cases {
        let content = case_content(&case.result, stage);
        let case_name = escape::xml(case.name);
        let _ = writeln!(
            xml,
            "    <testcase classname=\"{name}\" name=\"{case_name}\">{content}</testcase>"
        );
    }
    xml + "  </testsuite>\n"
}

fn case_content(result: &TestResult<'_>, stage: &StageReport) -> String {
    match result {
        TestResult::Passed => String::new(),
        TestResult::Failed => format!(
            "<failure message=\"{}\">{}</failure>",
            escape::xml(&stage.json.headline),
            escape::xml(&stage.text)
        ),
        TestResult::Skipped(reason) => format!("<skipped message=\"{reason}\"/>"),
    }
}

fn test_cases(stage: &StageReport) -> Vec<TestCase<'_>> {
    let scenarios = stage.json.scenarios.iter().map(|scenario| TestCase {
        name: &scenario.title,
        result: match scenario.status {
            ScenarioStatus::Passed => TestResult::Passed,
            ScenarioStatus::Failed => TestResult::Failed,
            ScenarioStatus::Inconclusive => TestResult::Skipped("inconclusive"),
            ScenarioStatus::NotRun => TestResult::Skipped("not run"),
        },
    });

    let whole = TestCase {
        name: "All scenarios and seeds",
        result: if stage.json.ok {
            TestResult::Passed
        } else {
            TestResult::Failed
        },
    };
    scenarios.chain([whole]).collect()
}
