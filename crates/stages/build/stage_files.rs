//! Generates the starting file and the solution of each stage from one annotated source. The top of
//! `js/solution.js` explains the directives.
//!
//! The files form a sequence: start 1, solution 1, start 2, and so on. Each line of the source
//! belongs to one range of that sequence. For example, `persist(); //@ solution 7` is in the last
//! three files.

use std::ops::Range;

const STAGES: usize = 8;
/// Each stage has a starting file and a solution.
const FILES: usize = 2 * STAGES;

/// A mistake in the annotations.
#[derive(PartialEq, Eq, Debug)]
pub(crate) struct AnnotationError {
    /// The line, starting at 1.
    pub(crate) line: usize,
    pub(crate) message: String,
}

/// Returns the name and the text of each file, from `1-start.js` to `8-solution.js`.
pub(crate) fn generate(source: &str) -> Result<Vec<(String, String)>, AnnotationError> {
    let mut generator = Generator::default();
    for (text, line) in source.lines().zip(1..) {
        generator
            .read_line(text, line)
            .map_err(|message| AnnotationError { line, message })?;
    }
    if let Some(block) = generator.blocks.last() {
        return Err(AnnotationError {
            line: block.line,
            message: "this block has no `//@ end`".to_owned(),
        });
    }

    let names = (1..=STAGES)
        .flat_map(|stage| [format!("{stage}-start.js"), format!("{stage}-solution.js")]);
    Ok(names.zip(generator.files).collect())
}

#[derive(Default)]
struct Generator {
    files: [String; FILES],
    /// The open blocks, innermost last.
    blocks: Vec<Block>,
    /// If the previous line was part of a TODO comment, the file that it went to. A comment on the
    /// next line continues it. `read_line` clears this field, and `append_todo` sets it.
    todo_file: Option<usize>,
}

/// The lines from a `start` or `solution` directive to its `end`.
struct Block {
    line: usize,
    first_file: usize,
}

impl Generator {
    fn read_line(&mut self, text: &str, line: usize) -> Result<(), String> {
        let content = text.trim_start();
        let indent = &text[..text.len() - content.len()];
        let todo_file = self.todo_file.take();

        if content.starts_with("//!") {
            return Ok(());
        }
        if let Some(directive) = content.strip_prefix("//@") {
            return self.read_directive(directive.trim(), indent, line);
        }
        if let Some((code, directive)) = text.split_once("//@") {
            let first_file = self.first_file(directive.trim())?;
            return self.append(code.trim_end(), first_file..FILES);
        }

        if content.starts_with("// TODO") {
            let rest = content.strip_prefix("// TODO(");
            let Some((stage, task)) = rest.and_then(|rest| rest.split_once("): ")) else {
                return Err("expected `// TODO(N): TEXT`".to_owned());
            };
            let file = starting_file(stage)?;
            return self.append_todo(&format!("{indent}// TODO: {task}"), file);
        }
        if let Some(file) = todo_file
            && content.starts_with("//")
        {
            return self.append_todo(text, file);
        }

        self.append(text, 0..FILES)
    }

    /// Reads a directive that has a line of its own.
    fn read_directive(&mut self, directive: &str, indent: &str, line: usize) -> Result<(), String> {
        if directive == "end" {
            if self.blocks.pop().is_none() {
                return Err("there is no block to end".to_owned());
            }
            return Ok(());
        }

        if let Some(rest) = directive.strip_prefix("until ") {
            let Some((stage, code)) = rest.split_once(": ") else {
                return Err("expected `//@ until N: CODE`".to_owned());
            };
            return self.append(&format!("{indent}{code}"), 0..solution_file(stage)?);
        }

        let first_file = self.first_file(directive)?;
        self.blocks.push(Block { line, first_file });
        Ok(())
    }

    /// Returns the file in which the code of a `start` or `solution` directive first appears.
    fn first_file(&self, directive: &str) -> Result<usize, String> {
        let first_file = match directive.split_once(' ') {
            Some(("start", stage)) => starting_file(stage)?,
            Some(("solution", stage)) => solution_file(stage)?,
            _ => return Err(format!("unexpected directive `{directive}`")),
        };
        if let Some(block) = self.blocks.last()
            && first_file < block.first_file
        {
            return Err(format!(
                "`{directive}` is earlier than the enclosing block on line {}",
                block.line
            ));
        }
        Ok(first_file)
    }

    fn append_todo(&mut self, text: &str, file: usize) -> Result<(), String> {
        self.todo_file = Some(file);
        self.append(text, file..file + 1)
    }

    /// Appends a line to those of `files` that contain the enclosing block.
    fn append(&mut self, text: &str, mut files: Range<usize>) -> Result<(), String> {
        if let Some(block) = self.blocks.last() {
            files.start = files.start.max(block.first_file);
            if files.is_empty() {
                return Err(format!(
                    "this line is in no file, because the block on line {} appears later",
                    block.line
                ));
            }
        }

        for file in &mut self.files[files] {
            file.push_str(text);
            file.push('\n');
        }
        Ok(())
    }
}

/// Returns the position of a stage's starting file in the sequence.
fn starting_file(stage: &str) -> Result<usize, String> {
    match stage.parse::<usize>() {
        Ok(number @ 1..=STAGES) => Ok(2 * (number - 1)),
        _ => Err(format!(
            "expected a stage from 1 to {STAGES}, found `{stage}`"
        )),
    }
}

/// Returns the position of a stage's solution in the sequence.
fn solution_file(stage: &str) -> Result<usize, String> {
    Ok(starting_file(stage)? + 1)
}
