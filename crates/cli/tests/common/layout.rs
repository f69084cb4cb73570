//! Checks the layout that every front end gives a program's failure.

const MAX_LINES: usize = 36;
const MAX_COLUMNS: usize = 100;

/// Checks the size of `report`, and that its last line names the failure. Returns the lines from
/// the headline to the end of the scenario, without the scenario's heading.
#[track_caller]
pub(crate) fn failure_lines<'a>(report: &'a str, name: &str) -> Vec<&'a str> {
    let lines: Vec<&str> = report.lines().collect();
    let position = |starts: &[&str]| {
        lines
            .iter()
            .position(|line| starts.iter().any(|start| line.starts_with(start)))
            .expect(report)
    };

    let headline = lines
        .iter()
        .position(|line| line.contains(" (seed "))
        .expect(report);
    let heading = position(&["Scenario", "The scenario has"]);
    let scenario: Vec<&str> = lines[heading + 1..]
        .iter()
        .copied()
        .take_while(|line| line.starts_with("  "))
        .collect();

    assert!(lines.len() - scenario.len() <= MAX_LINES, "{report}");
    assert_eq!(position(&[&format!("FAILED: {name}")]), lines.len() - 1);

    // Paths and commands must stay in one piece, so that they can be copied.
    for line in lines
        .iter()
        .filter(|line| !line.contains(".raft") && !scenario.contains(line))
    {
        assert!(line.chars().count() <= MAX_COLUMNS, "{line}");
    }

    [&lines[headline..heading], &scenario].concat()
}
