//! Checks that the book's pages about the stages match the code.

use raftworks_stages::Stage;
use raftworks_stages::reference::api_items;
use raftworks_stages::task::{HANDLERS, Task};
use raftworks_stages::trial::SCENARIOS;

const TUTORIAL: &str = include_str!("../../../docs/write-your-own-raft.md");
const REFERENCE: &str = include_str!("../../../docs/build-api.md");

#[test]
fn the_tutorial_has_each_task_under_the_heading_that_it_links_to() {
    let tutorial = TUTORIAL.replace('`', "");
    for stage in Stage::ALL {
        let task = Task::of(stage);
        let heading = format!("Stage {stage}: {}", task.title);
        let section = tutorial
            .split("\n## ")
            .find(|section| section.starts_with(&heading))
            .unwrap();

        assert!(section.contains(task.goal), "{}", task.goal);
        for rule in task.rules {
            let row = format!("| {} | {} | {} |", rule.function, rule.text, rule.section);
            assert!(section.contains(&row), "{row}");
        }

        let anchor = heading.to_lowercase().replace(':', "").replace(' ', "-");
        let url = task.book_url;
        assert_eq!(url, format!("book/write-your-own-raft.html#{anchor}"));
    }
}

#[test]
fn the_reference_lists_every_name_handler_and_scenario() {
    let code: Vec<&str> = REFERENCE.split('`').skip(1).step_by(2).collect();
    for item in api_items() {
        let is_listed = code
            .iter()
            .flat_map(|snippet| snippet.split(|character: char| !character.is_alphanumeric()))
            .any(|word| word == item.name);
        assert!(is_listed, "{}", item.name);
    }

    for (item, (_, stage)) in api_items().iter().zip(HANDLERS) {
        let row = format!("| `{}` | {stage} |", item.signature);
        assert!(REFERENCE.contains(&row), "{row}");
    }

    for scenario in SCENARIOS {
        let start = format!("| {} |", scenario.first_stage);
        let name = format!("`{}`", scenario.key);
        let mut rows = REFERENCE.lines().filter(|line| line.starts_with(&start));
        assert!(rows.any(|row| row.contains(&name)), "{name}");
    }
}
