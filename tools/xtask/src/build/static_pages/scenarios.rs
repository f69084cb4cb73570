//! Reads titles and captions from scenario files. Using the real parser would make every task wait
//! for a build of the simulator.

use super::page::{Page, read};
use crate::TaskResult;
use crate::process::files_in;

/// The keywords that make a line a step of its chapter.
const CAPTIONS: [&str; 3] = ["say", "ask", "takeaway"];

/// A scenario file and the page that describes it.
struct ScenarioFile {
    /// The number at the start of the file name, or 0.
    number: u32,
    text: String,
    page: Page,
}

/// Returns the chapters and their steps.
pub(super) fn course() -> TaskResult<(Vec<Page>, Vec<Page>)> {
    let files = read_folder("chapters", "learn", "tab=learn&v=2&play=1&scenario=")?;

    let mut chapters = Vec::new();
    let mut steps = Vec::new();
    for (number, file) in (1..).zip(files) {
        let mut chapter = file.page;
        chapter.section = format!("Chapter {number}");
        for (step, caption) in (1..).zip(file.text.lines().filter_map(caption)) {
            steps.push(step_page(&chapter, step, &caption));
        }
        chapters.push(chapter);
    }
    Ok((chapters, steps))
}

pub(super) fn challenges() -> TaskResult<Vec<Page>> {
    let fragment = "tab=explore&v=2&scenario=challenge-";
    let files = read_folder("challenges", "challenge", fragment)?;
    Ok(files.into_iter().map(|file| file.page).collect())
}

pub(super) fn rules() -> TaskResult<Vec<Page>> {
    let files = read_folder("rules", "rule", "tab=break-it&rule=")?;
    Ok(files.into_iter().map(|file| file.page).collect())
}

/// Returns the page of a chapter's step. The first sentence of the caption is its title.
fn step_page(chapter: &Page, step: u32, caption: &str) -> Page {
    let plain = caption.replace("**", "");
    let end = [". ", "? "].iter().filter_map(|end| plain.find(end)).min();
    let (headline, details) = plain.split_at(end.map_or(plain.len(), |end| end + 1));

    // A term is bold in the step that defines it.
    let terms = caption.split("**").skip(1).step_by(2);
    Page {
        url: format!("#{}&step={step}", chapter.fragment),
        title: headline.to_owned(),
        section: format!("{}, step {step}", chapter.section),
        text: details.trim().to_owned(),
        aliases: terms.map(str::to_owned).collect(),
        ..Page::default()
    }
}

/// Returns the first string in `scenario` that follows `keyword`.
fn quoted(scenario: &str, keyword: &str) -> Option<String> {
    let (_, rest) = scenario
        .lines()
        .filter(|line| !line.starts_with('#'))
        .find_map(|line| line.split_once(&format!("{keyword} \"")))?;
    let (end, _) = rest
        .match_indices('"')
        .find(|(end, _)| !rest[..*end].ends_with('\\'))?;
    Some(rest[..end].replace("\\\"", "\""))
}

/// Reads the scenarios in a folder, in the order of their numbers. Each name completes `fragment`.
fn read_folder(folder: &str, section: &str, fragment: &str) -> TaskResult<Vec<ScenarioFile>> {
    let mut scenarios = Vec::new();
    for file in files_in(format!("scenarios/{folder}"))? {
        // Chapters and challenges are numbered, but their addresses are not.
        let stem = file.file_stem().unwrap_or_default().to_string_lossy();
        let (number, name): (u32, &str) = stem
            .split_once('-')
            .and_then(|(number, name)| Some((number.parse().ok()?, name)))
            .unwrap_or((0, &stem));

        let text = read(&file)?;
        let (title, about) = quoted(&text, "title")
            .zip(quoted(&text, "about"))
            .ok_or_else(|| format!("{} needs a title and a description", file.display()))?;
        let goals = text
            .lines()
            .filter_map(|line| quoted(line, "goal"))
            .collect::<Vec<_>>()
            .join(" ");

        let page = Page {
            name: name.to_owned(),
            url: format!("{section}/{name}/"),
            title,
            text: if goals.is_empty() { about } else { goals },
            fragment: format!("{fragment}{name}"),
            ..Page::default()
        };
        scenarios.push(ScenarioFile { number, text, page });
    }

    scenarios.sort_by_key(|scenario| scenario.number);
    Ok(scenarios)
}

/// Returns the caption on a line, followed by the explanation if it is a question.
fn caption(line: &str) -> Option<String> {
    let caption = CAPTIONS.iter().find_map(|keyword| quoted(line, keyword))?;
    let text = [caption, quoted(line, "because").unwrap_or_default()].join(" ");
    // The closing cue makes sense only beside the picture.
    text.split(" Watch ").next().map(str::to_owned)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn captions_leave_out_choices_cues_and_comments() {
        let line =
            r#"then ask "Is it \"safe\"?" wrong "Yes" right "No" because "It is old. Watch S1.""#;
        assert_eq!(caption(line).unwrap(), "Is it \"safe\"? It is old.");
        assert_eq!(caption("# then say \"Hello.\""), None);
    }
}
