//! `raftworks mdbook`: an [mdBook preprocessor] that replaces each `raft play` code block with
//! a `<raft-playground>` element. See `docs/embed-docs.md`.
//!
//! [mdBook preprocessor]: https://rust-lang.github.io/mdBook/for_developers/preprocessors.html

mod block;
mod figure;

use std::io;
use std::path::{Path, PathBuf};

use block::{Chapter, blocks};
use clap::{Args, Subcommand};
use raftworks_view::markup::escape;
use serde_json::Value;

use crate::diagnostic::with_help;
use crate::input::TextFile;
use crate::output::{SUCCESS, print_data, success_if};

/// The end of `raftworks mdbook --help`.
pub(crate) const AFTER_HELP: &str = "\
mdBook runs this command during a build. It replaces each \"raft play\" code block
with an interactive player. To enable it, add this to book.toml:

  [preprocessor.raftworks]
  command = \"raftworks mdbook\"
  player = \"raft-playground/\"

Examples:
  raftworks mdbook supports html";

/// Arguments of `raftworks mdbook`.
#[derive(Args)]
pub(crate) struct MdbookArguments {
    #[command(subcommand)]
    query: Option<Query>,
}

#[derive(Subcommand)]
enum Query {
    /// Check whether an mdBook renderer is supported
    #[command(after_help = "Examples:\n  raftworks mdbook supports html")]
    Supports {
        /// Name of the renderer; only html is supported
        renderer: String,
    },
}

struct Config<'a> {
    /// The book's source directory.
    source: PathBuf,
    /// The URL of the directory that contains `raft-playground.js`.
    player: &'a str,
}

impl<'a> Config<'a> {
    /// Reads the settings from the context that mdBook sends with the book.
    fn from_context(context: &'a Value) -> Result<Config<'a>, String> {
        let setting = |pointer: &str| context.pointer(pointer).and_then(Value::as_str);
        let Some(player) = setting("/config/preprocessor/raftworks/player") else {
            return Err(with_help(
                "missing \"player\" under [preprocessor.raftworks] in book.toml",
                "set it to the directory of raft-playground.js, such as \"raft-playground/\"",
            ));
        };

        let root = Path::new(setting("/root").unwrap_or_default());
        let source = root.join(setting("/config/book/src").unwrap_or("src"));
        Ok(Config { source, player })
    }
}

pub(crate) fn run(arguments: &MdbookArguments) -> Result<u8, String> {
    if let Some(Query::Supports { renderer }) = &arguments.query {
        return Ok(success_if(renderer == "html"));
    }

    let (context, mut book): (Value, Value) =
        serde_json::from_reader(io::stdin().lock()).map_err(|error| {
            with_help(
                &format!("cannot read a book from standard input: {error}"),
                "mdBook runs this command for you; see \"raftworks mdbook --help\"",
            )
        })?;
    let config = Config::from_context(&context)?;

    let mut errors = Vec::new();
    visit(&mut book, &config, &mut errors);
    if !errors.is_empty() {
        return Err(errors.join("\n\nerror: "));
    }
    print_data(&book.to_string())?;
    Ok(SUCCESS)
}

/// Processes the chapters at every depth. Walking the JSON, rather than deserializing it, works
/// with every version of mdBook's format.
fn visit(value: &mut Value, config: &Config<'_>, errors: &mut Vec<String>) {
    match value {
        Value::Array(items) => {
            for item in items {
                visit(item, config, errors);
            }
        }
        Value::Object(fields) => {
            let field = |name: &str| fields.get(name).and_then(Value::as_str);
            if let (Some(path), Some(text)) = (field("path"), field("content")) {
                let file = config.source.join(field("source_path").unwrap_or(path));
                match process(&Chapter { file: &file, text }, path, config.player) {
                    Ok(content) => fields["content"] = content.into(),
                    Err(error) => errors.push(error),
                }
            }

            for field in fields.values_mut() {
                visit(field, config, errors);
            }
        }
        _ => {}
    }
}

/// Returns the chapter's Markdown with its `raft` blocks replaced.
fn process(chapter: &Chapter<'_>, path: &str, player: &str) -> Result<String, String> {
    reject_includes(chapter.file)?;

    let mut output = String::new();
    let mut copied = 0;
    let mut has_player = false;
    for block in blocks(chapter) {
        output.push_str(&chapter.text[copied..block.range.start]);
        // An HTML block that starts with a comment ends with its line. It therefore needs neither
        // blank lines nor indentation, and works the same in list items and block quotes.
        output.push_str("<!-- raft -->");
        output.push_str(&figure::html(&block)?);
        copied = block.range.end;
        has_player |= block.is_player();
    }
    output.push_str(&chapter.text[copied..]);

    if has_player {
        output.push_str(&loader(path, player));
    }
    Ok(output)
}

/// Returns the script that loads the element for the chapter at `path`. The print page keeps the
/// still images.
///
/// It is `async`, so that it does not wait for mdBook's own scripts. mdBook copies the first
/// chapter to `index.html`, so only the page knows the way to the book's root, unless its theme
/// leaves out `path_to_root`.
fn loader(path: &str, player: &str) -> String {
    let path = path.replace('\\', "/");
    let to_root = escape::script_string(&"../".repeat(path.matches('/').count()));
    let chapter = escape::script_string(&escape::url_path(&path));
    let separator = if player.is_empty() { "" } else { "/" };
    let folder = player.trim_end_matches('/');
    let script = escape::script_string(&format!("{folder}{separator}raft-playground.js"));
    format!(
        r#"

<script type="module" async>
const root = new URL(typeof path_to_root === "string" ? path_to_root : {to_root}, location);
try {{
  if (!location.pathname.endsWith("/print.html")) {{
    for (const element of document.querySelectorAll("raft-playground[recording]"))
      element.setAttribute("recording", new URL(element.getAttribute("recording"), new URL({chapter}, root)));
    await import(new URL({script}, root));
  }}
}} catch (error) {{
  for (const element of document.querySelectorAll("raft-playground"))
    element.append(`Could not load the player: ${{error.message}}`);
}}
for (const style of document.querySelectorAll("raft-playground > style")) style.remove();
</script>
"#
    )
}

/// Fails if a `raft` block uses one of mdBook's include directives.
///
/// mdBook pastes the included file into the Markdown before this preprocessor runs, so a file
/// that contains a closing fence could add any HTML to the page. Only the chapter's source file
/// still shows the directive.
fn reject_includes(file: &Path) -> Result<(), String> {
    // Chapters that other preprocessors generate have no source file.
    let Ok(TextFile { text, .. }) = TextFile::read_start(file, usize::MAX) else {
        return Ok(());
    };
    let chapter = Chapter { file, text: &text };
    for block in blocks(&chapter) {
        if has_include(&block.body) {
            return Err(block.error(
                "{{#include}} is not allowed in a raft block, because the file could inject HTML",
                Some("leave the block empty and name the file: ```raft play file=lesson.raft"),
            ));
        }
    }
    Ok(())
}

fn has_include(text: &str) -> bool {
    let includes = ["#include", "#rustdoc_include", "#playground"];
    text.split("{{")
        .skip(1)
        .map(str::trim_start)
        .any(|directive| includes.iter().any(|name| directive.starts_with(name)))
}
