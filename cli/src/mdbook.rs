//! `raftworks mdbook`: scenarios live in a book. mdBook calls it between reading a book
//! and rendering it, and hands it over as JSON:
//! <https://rust-lang.github.io/mdBook/for_developers/preprocessors.html>.
//!
//! A block that begins with `raft play` becomes the element `<raft-playground>`, with a
//! picture for readers without scripts and for paper. Documented in `docs/embed-docs.md`.

use std::fmt::Write as _;
use std::io;
use std::ops::Range;
use std::sync::Arc;

use clap::Args;
use pulldown_cmark::{CodeBlockKind, Event, Parser, Tag};
use raftworks_sim::{Run, Scenario, Time};
use raftworks_view::embedding::{VIEWS, View, find};
use raftworks_view::page::Panel;
use raftworks_view::picture::Room;
use raftworks_view::picture::film::{Cut, Subject, film};
use raftworks_view::picture::svg::escape;
use raftworks_view::scenarios;
use serde_json::Value;

use crate::exit::{GOOD, good_if, say};
use crate::moment::moment;

/// The first words of a block that lives.
const MARK: [&str; 2] = ["raft", "play"];
/// mdBook has no colours for scenarios. Comments, strings and numbers are as in this.
const LOOKS_LIKE: &str = "python";
/// What can follow the mark: attributes of the element.
const ATTRIBUTES: [&str; 13] = [
    "start", "end", "views", "controls", "autoplay", "loop", "together", "speed", "seed", "theme",
    "lang", "loading", "title",
];
/// And this: the text of the scenario stands above the figure.
const WITH_TEXT: &str = "text";

/// What mdBook asks.
#[derive(Args)]
pub(crate) struct MdbookArguments {
    /// First of all mdBook asks `supports html`; without it, the book is expected on
    /// standard input.
    #[arg(num_args = 2, value_names = ["supports", "RENDERER"])]
    question: Vec<String>,
}

/// Answers, or makes the figures of the book live.
pub(crate) fn run(arguments: &MdbookArguments) -> Result<u8, String> {
    if let [_, renderer] = arguments.question.as_slice() {
        return Ok(good_if(renderer == "html"));
    }
    let read = serde_json::from_reader(io::stdin().lock());
    let (context, mut book): (Value, Value) =
        read.map_err(|error| format!("expected a book, as mdBook hands it over: {error}"))?;
    let player = context.pointer("/config/preprocessor/raftworks/player");
    let player = player.and_then(Value::as_str).ok_or(
        "book.toml: expected `player = \"https://…/\"` below [preprocessor.raftworks]: the folder with raft-playground.js",
    )?;
    let mut faults = Vec::new();
    enliven(&mut book, player, &mut faults);
    if !faults.is_empty() {
        return Err(faults.join("\n"));
    }
    say(&book.to_string())?;
    Ok(GOOD)
}

/// Looks for chapters, however deep they are.
fn enliven(part: &mut Value, player: &str, faults: &mut Vec<String>) {
    match part {
        Value::Array(parts) => {
            for part in parts {
                enliven(part, player, faults);
            }
        }
        Value::Object(fields) => {
            let path = fields.get("path").and_then(Value::as_str);
            let path = path.unwrap_or_default().to_owned();
            if let Some(Value::String(content)) = fields.get_mut("content") {
                match chapter(content, &path, player) {
                    Ok(living) => *content = living,
                    Err(fault) => faults.push(format!("{path}:{fault}")),
                }
            }
            for part in fields.values_mut() {
                enliven(part, player, faults);
            }
        }
        _ => {}
    }
}

/// The chapter with living figures, or the line that is wrong and why.
fn chapter(text: &str, path: &str, player: &str) -> Result<String, String> {
    let (mut living, mut from, mut lives) = (String::new(), 0, false);
    for Block {
        place,
        kind,
        scenario,
    } in blocks(text)
    {
        living.push_str(&text[from..place.start]);
        from = place.end;
        let Some(words) = marked(&kind) else {
            living.push_str(&text[place].replacen(MARK[0], LOOKS_LIKE, 1));
            continue;
        };
        let line = text[..place.start].lines().count() + 1;
        let figure = figure(words, &scenario).map_err(|error| format!("{line}: {error}"));
        living.push_str(&figure?);
        lives = true;
    }
    living.push_str(&text[from..]);
    if lives {
        let up = "../".repeat(path.matches(['/', '\\']).count());
        let up = match up.as_str() {
            _ if player.contains(':') || player.starts_with('/') => "",
            // Without it, a browser takes the folder for the name of a package.
            "" if !player.starts_with('.') => "./",
            up => up,
        };
        let player = player.trim_end_matches('/');
        // The whole book on one page is for paper: there, the pictures are all that is needed.
        let _ = write!(
            living,
            "\n\n<script type=\"module\">\nif (!location.pathname.endsWith(\"/print.html\")) import(\"{up}{player}/raft-playground.js\").catch((error) => {{\n  for (const it of document.querySelectorAll(\"raft-playground\")) it.append(`The player is not there: ${{error.message}}`);\n}});\n</script>\n"
        );
    }
    Ok(living)
}

/// A scenario in a document.
struct Block {
    place: Range<usize>,
    /// What stands behind the fence.
    kind: String,
    scenario: String,
}

fn blocks(text: &str) -> Vec<Block> {
    let mut blocks: Vec<Block> = Vec::new();
    let mut is_inside = false;
    for (event, place) in Parser::new(text).into_offset_iter() {
        match event {
            Event::Start(Tag::CodeBlock(CodeBlockKind::Fenced(kind))) => {
                is_inside = kind.split(' ').next() == Some(MARK[0]);
                if is_inside {
                    blocks.push(Block {
                        place,
                        kind: kind.to_string(),
                        scenario: String::new(),
                    });
                }
            }
            Event::Text(words) if is_inside => {
                if let Some(block) = blocks.last_mut() {
                    block.scenario.push_str(&words);
                }
            }
            _ => is_inside = false,
        }
    }
    blocks
}

/// What follows the mark, where there is one.
fn marked(words: &str) -> Option<&str> {
    let rest = words.trim().strip_prefix(MARK[0])?.trim_start();
    let rest = rest.strip_prefix(MARK[1])?;
    (rest.is_empty() || rest.starts_with(' ')).then(|| rest.trim_start())
}

/// One figure: the element, and in it the scenario and a picture of how it begins.
fn figure(words: &str, text: &str) -> Result<String, String> {
    let scenario =
        Arc::new(Scenario::parse(text).map_err(|error| format!("in this scenario, {error}"))?);
    let mut attributes = attributes(words)?;
    let has_text = attributes.iter().any(|(name, _)| *name == WITH_TEXT);
    attributes.retain(|(name, _)| *name != WITH_TEXT);
    let value_of = |wanted| {
        let mut all = attributes.iter();
        all.find_map(|(name, value)| value.as_deref().filter(|_| *name == wanted))
    };
    let seed = value_of("seed").map_or(Ok(scenario.seed), str::parse);
    let seed = seed.map_err(|_| "seed: expected a whole number")?;
    let mut run = Run::new(Arc::clone(&scenario), seed);
    let mut times = Vec::new();
    for name in ["start", "end"] {
        if let Some(words) = value_of(name) {
            times.push((name, moment(&mut run, words)?));
        }
    }
    let start = times.iter().find(|(name, _)| *name == "start");
    let picture = picture(
        Run::new(Arc::clone(&scenario), seed),
        start.map_or(Time(0), |it| it.1),
        subject(value_of("views").unwrap_or_default())?,
    );

    let mut element = String::from("<raft-playground");
    if value_of("title").is_none() {
        attributes.push(("title", Some(scenario.title.clone())));
    }
    for (name, value) in attributes {
        let time = times.iter().find(|(it, _)| *it == name);
        let value = time.map(|(_, time)| format!("{}us", time.0)).or(value);
        let value = value.map_or(String::new(), |value| format!("=\"{}\"", quoted(&value)));
        let _ = write!(element, " {name}{value}");
    }
    // One that comes along with the player is called by its name.
    let known = scenarios::LIST.iter().find(|file| file.text() == text);
    let own = if let Some(file) = known {
        let _ = write!(element, " scenario=\"{}\"", file.key);
        String::new()
    } else {
        format!("<script type=\"text/raft\">\n{text}</script>\n\n")
    };
    let shown = if has_text {
        format!("```{LOOKS_LIKE}\n{text}```\n\n")
    } else {
        String::new()
    };
    // Empty lines keep the parts apart that Markdown takes as they are.
    Ok(format!(
        "{shown}{element}>\n\n{own}{picture}\n\n</raft-playground>\n"
    ))
}

/// Reads `start=1.2s loop end="The leader is gone"`.
fn attributes(mut words: &str) -> Result<Vec<(&str, Option<String>)>, String> {
    let mut attributes = Vec::new();
    while !words.is_empty() {
        let end = words.find([' ', '=']).unwrap_or(words.len());
        let (name, rest) = words.split_at(end);
        if name != WITH_TEXT && !ATTRIBUTES.contains(&name) {
            let known = ATTRIBUTES.join(", ");
            return Err(format!("expected {WITH_TEXT}, {known}, found “{name}”"));
        }
        let (value, rest) = match rest.strip_prefix('=') {
            None => (None, rest),
            Some(rest) => {
                let (value, rest) = match rest.strip_prefix('"') {
                    Some(rest) => rest
                        .split_once('"')
                        .ok_or_else(|| format!("{name}: expected a second quotation mark"))?,
                    None => rest.split_at(rest.find(' ').unwrap_or(rest.len())),
                };
                (Some(value.to_owned()), rest)
            }
        };
        attributes.push((name, value));
        words = rest.trim_start();
    }
    Ok(attributes)
}

/// What stands in the picture, where the player shows these views: the first of them that can.
fn subject(views: &str) -> Result<Subject, String> {
    let mut subjects = Vec::new();
    for name in views.split_whitespace() {
        let view = find(&VIEWS, name);
        let known = VIEWS.map(|(name, _)| name).join(", ");
        match view.ok_or_else(|| format!("views: expected some of {known}, found “{name}”"))? {
            View::Picture => subjects.push(Subject::Cluster),
            View::Sequence => subjects.push(Subject::Sequence),
            View::Panel(Panel::Logs) => subjects.push(Subject::Logs),
            View::Panel(_) | View::Worlds => {}
        }
    }
    Ok(subjects.first().copied().unwrap_or_default())
}

/// The cluster at this moment, as an image that brings all it needs.
fn picture(mut run: Run, at: Time, subject: Subject) -> String {
    run.seek_time(at);
    let cut = Cut {
        subject,
        room: Room {
            width: 800.0,
            height: 600.0,
            ..Room::default()
        },
        from: at,
        until: at,
        has_captions: true,
        name: "f",
    };
    let film = film(run, &cut);
    let mut data = String::new();
    for letter in film.to_svg(None).chars() {
        match letter {
            '%' | '#' | '"' | '&' | '<' | '>' | '\n' => {
                let _ = write!(data, "%{:02X}", letter as u32);
            }
            _ => data.push(letter),
        }
    }
    let alt = quoted(&film.alt());
    format!(
        "<img src=\"data:image/svg+xml;charset=utf-8,{data}\" alt=\"{alt}\" width=\"800\" height=\"600\">"
    )
}

/// As the value of an attribute.
fn quoted(text: &str) -> String {
    let mut quoted = String::new();
    escape(text, &mut quoted);
    quoted
}
