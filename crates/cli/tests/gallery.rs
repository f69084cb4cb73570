//! Checks that `docs/gallery.md` lists exactly the built-in scenarios, and that the book's recap
//! matches the playground's.

use std::path::Path;

use raftworks_view::app::share_link;
use raftworks_view::app::share_link::ScenarioSource;
use raftworks_view::app::state::Tab;
use raftworks_view::scenarios;

const GALLERY: &str = include_str!("../../../docs/gallery.md");

/// A table row that describes a scenario.
struct Entry {
    name: &'static str,
    /// The URL fragment of the row's playground link.
    fragment: &'static str,
    /// The scenario's file, relative to `scenarios/`.
    file: String,
}

fn entries() -> Vec<Entry> {
    GALLERY
        .lines()
        .filter_map(|line| line.strip_prefix("| [`"))
        .map(parse_entry)
        .collect()
}

/// Parses a table row, starting at the scenario's name.
fn parse_entry(row: &'static str) -> Entry {
    let (name, rest) = row.split_once("`](../index.html#").expect(row);
    let (fragment, rest) = rest.split_once(") | ").expect(row);

    // Only the table of course chapters has a column for the file.
    let file = match rest.split_once(" | ") {
        Some((file, _)) => format!("chapters/{}", file.trim_matches('`')),
        None => format!("{name}.raft"),
    };
    Entry {
        name,
        fragment,
        file,
    }
}

#[test]
fn lists_every_built_in_scenario_once() {
    let mut listed: Vec<&str> = entries().iter().map(|entry| entry.name).collect();
    let mut built_in: Vec<&str> = scenarios::LIST.iter().map(|file| file.key).collect();
    listed.sort_unstable();
    built_in.sort_unstable();
    assert_eq!(listed, built_in);
}

#[test]
fn lists_every_figure_once() {
    let mut listed: Vec<&str> = GALLERY
        .lines()
        .filter_map(|line| line.strip_prefix("| `")?.split_once(".raft` | "))
        .map(|(name, _)| name)
        .collect();
    listed.sort_unstable();
    // The figures share one folder in the package, so two of the same name must fail.
    listed.dedup();

    let mut figures = Vec::new();
    for folder in ["../../static/article", "../../static/questions"] {
        let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join(folder);
        for file in folder.read_dir().unwrap() {
            let name = file.unwrap().file_name().into_string().unwrap();
            figures.extend(name.strip_suffix(".raft").map(str::to_owned));
        }
    }
    // The Finder and editors leave hidden files behind.
    figures.retain(|name| !name.starts_with('.'));
    figures.sort_unstable();

    assert_eq!(listed, figures);
}

#[test]
fn links_open_the_named_scenario() {
    for Entry { name, fragment, .. } in entries() {
        let source = share_link::decode(fragment).map(|link| link.source);
        assert_eq!(source, Ok(ScenarioSource::BuiltIn(name)));

        let opens_learn_tab = share_link::tab(fragment, &[]) == Some(Tab::Learn);
        let is_chapter = scenarios::chapter(name).is_some();
        assert_eq!(opens_learn_tab, is_chapter, "{name}");
    }
}

#[test]
fn files_contain_the_named_scenario() {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../scenarios");
    for Entry { name, file, .. } in entries() {
        let text = std::fs::read_to_string(folder.join(&file)).expect(&file);
        assert_eq!(
            ScenarioSource::from_text(text),
            ScenarioSource::BuiltIn(name),
            "{file}"
        );
    }
}

#[test]
fn the_book_and_the_playground_have_the_same_recap() {
    let book = include_str!("../../../docs/chapters/recap.md");
    let rows: Vec<&str> = book
        .lines()
        .filter(|line| line.ends_with(".md) |"))
        .collect();

    let lines = scenarios::recap::sections()
        .into_iter()
        .flat_map(|section| section.lines);
    let row = |(text, number)| {
        let file = scenarios::chapter_file(number).expect("a chapter");
        format!("| {text} | [{number}. {}]({}.md) |", file.title(), file.key)
    };
    assert_eq!(rows, lines.map(row).collect::<Vec<_>>());
}
