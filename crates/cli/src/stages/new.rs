//! `raftworks new`: writes a starting project, with the tasks of all stages in its README.

use std::fmt::Write as _;
use std::fs;
use std::path::{Path, PathBuf};

use clap::{Args, ValueEnum};
use raftworks_harness::create_file;
use raftworks_stages::Stage;
use raftworks_stages::explain::SourceLanguage;
use raftworks_stages::task::{Task, with_missing_stubs};
use raftworks_view::describe::capitalize;

use crate::diagnostic::{io_error, with_help};
use crate::input::{PYTHON, refuse_link};
use crate::output::{SUCCESS, print};
use crate::program::shell_quote;

const DEFAULT_DIRECTORY: &str = "raft";
const OTHER_DIRECTORY_HELP: &str = "name another directory; nothing was written";

/// Arguments of `raftworks new`.
#[derive(Args)]
pub(crate) struct NewArguments {
    /// Directory to write the project to [default: raft]
    #[arg(value_name = "DIR")]
    directory: Option<PathBuf>,
    /// Programming language
    #[arg(long, value_enum)]
    lang: Language,
    /// Stage to start at, with the earlier ones solved; JavaScript only
    #[arg(long, value_name = "N", default_value = "1", value_parser = super::parse_stage)]
    stage: Stage,
}

#[derive(Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Language {
    Js,
    Python,
    Go,
}

/// Returns the name and the contents of a file in `templates/`.
macro_rules! template {
    ($language:literal, $name:literal) => {
        (
            $name,
            include_str!(concat!("../../templates/", $language, "/", $name)),
        )
    };
}

impl Language {
    /// Returns the name and contents of each file of a project, except its README. The file that
    /// the learner edits comes first.
    fn files(self, stage: Stage) -> Vec<(&'static str, &'static str)> {
        match self {
            Language::Js => vec![("raft.js", stage.starting_file())],
            Language::Python => vec![
                template!("python", "raft.py"),
                template!("python", "raftworks_stages.py"),
            ],
            Language::Go => vec![
                template!("go", "raft.go"),
                template!("go", "go.mod"),
                template!("go", "stages/stages.go"),
            ],
        }
    }

    /// Returns the README's description of the API.
    fn api(self) -> &'static str {
        match self {
            Language::Js => include_str!("../../templates/js/api.md"),
            Language::Python => include_str!("../../templates/python/api.md"),
            Language::Go => include_str!("../../templates/go/api.md"),
        }
    }

    fn test_command(self, stage: Stage) -> String {
        let code = match self {
            Language::Js => "raft.js",
            Language::Python => &format!("-- {PYTHON} raft.py"),
            Language::Go => "-- go run .",
        };
        format!("raftworks test --stage {stage} {code}")
    }

    /// Translates the JavaScript names in a task, such as `prevLogIndex`, to those of the project.
    fn translate(self, text: &str) -> String {
        let is_separator = |c: char| !c.is_ascii_alphanumeric();
        let mut translated = String::new();
        for part in text.split_inclusive(is_separator) {
            let word = part.trim_end_matches(is_separator);
            let name = match self {
                // A word before `(` is a function, which Go capitalizes to export it.
                Language::Go if part.ends_with('(') => capitalize(word),
                _ => self.translate_word(word),
            };
            translated.push_str(&name);
            translated.push_str(&part[word.len()..]);
        }
        translated
    }

    fn translate_word(self, word: &str) -> String {
        let is_camel_case =
            word.starts_with(char::is_lowercase) && word.contains(char::is_uppercase);
        match self {
            Language::Python if is_camel_case => snake_case(word),
            Language::Python => SourceLanguage::Python.name(word),
            Language::Go if is_camel_case => match word.strip_suffix("Id") {
                Some(start) => capitalize(start) + "ID",
                None => capitalize(word),
            },
            _ => word.to_owned(),
        }
    }
}

fn snake_case(word: &str) -> String {
    let mut separated = String::new();
    for letter in word.chars() {
        if letter.is_uppercase() {
            separated.push('_');
        }
        separated.push(letter);
    }
    separated.to_lowercase()
}

pub(crate) fn run(arguments: &NewArguments) -> Result<u8, String> {
    let language = arguments.lang;
    let stage = arguments.stage;
    if stage != Stage::Election && language != Language::Js {
        return Err("only --lang js has a starting file for each --stage".to_owned());
    }

    let default = Path::new(DEFAULT_DIRECTORY);
    let directory = arguments.directory.as_deref().unwrap_or(default);
    if arguments.directory.is_none() {
        refuse_link(default, OTHER_DIRECTORY_HELP)?;
    }

    let readme = readme(language, stage);
    let mut files = language.files(stage);
    files.push(("README.md", &readme));
    write_files(directory, &files)?;

    let directory = shell_quote(directory.display().to_string());
    let test = language.test_command(stage);
    print(&format!(
        "\nREADME.md has the tasks. To run the tests:\n  cd {directory}\n  {test}\n"
    ))?;
    Ok(SUCCESS)
}

/// Writes nothing if one of the files already exists, or if a subdirectory is a symbolic link.
fn write_files(directory: &Path, files: &[(&str, &str)]) -> Result<(), String> {
    for (subdirectory, _) in files.iter().filter_map(|(name, _)| name.split_once('/')) {
        refuse_link(&directory.join(subdirectory), OTHER_DIRECTORY_HELP)?;
    }

    let files: Vec<(PathBuf, &str)> = files
        .iter()
        .map(|&(name, text)| (directory.join(name), text))
        .collect();

    // Unlike `exists`, this also finds a dangling symbolic link.
    if let Some((path, _)) = files
        .iter()
        .find(|(path, _)| path.symlink_metadata().is_ok())
    {
        let message = format!("{} already exists", path.display());
        return Err(with_help(&message, OTHER_DIRECTORY_HELP));
    }

    for parent in files.iter().filter_map(|(path, _)| path.parent()) {
        fs::create_dir_all(parent).map_err(|error| io_error("create", parent, &error))?;
    }
    for (path, text) in &files {
        create_file(path, text).map_err(|error| io_error("write", path, &error))?;
        print(&format!("Wrote {}\n", path.display()))?;
    }
    Ok(())
}

fn readme(language: Language, first: Stage) -> String {
    let (main_file, _) = language.files(first)[0];
    let mut readme = include_str!("../../templates/introduction.md")
        .replace("{file}", main_file)
        .replace("{command}", &language.test_command(first));
    readme.extend(["\n", language.api()]);

    let mut file = first.starting_file().to_owned();
    for stage in Stage::ALL {
        readme.push_str(&task(language, stage));

        // The other languages have all stubs from the start.
        let extended = with_missing_stubs(&file, stage);
        let stubs = extended[file.len()..].trim();
        if language == Language::Js && !stubs.is_empty() {
            let _ = write!(
                readme,
                "\nAdd these stubs to your file:\n\n```js\n{stubs}\n```\n"
            );
        }

        let _ = write!(readme, "\n```sh\n{}\n```\n", language.test_command(stage));
        file = extended;
    }
    readme
}

fn task(language: Language, stage: Stage) -> String {
    let task = Task::of(stage);
    let title = task.title;
    let headline = task.headline;
    let goal = language.translate(task.goal);
    let mut text = format!(
        "\n## Stage {stage}: {title}\n\n**{headline}** {goal}\n\n{}:\n\n",
        task.rules_heading
    );

    for rule in task.rules {
        let function = language.translate_word(rule.function);
        let rule_text = language.translate(rule.text);
        let _ = writeln!(text, "- `{function}`: {rule_text} ({})", rule.section);
    }
    text
}
