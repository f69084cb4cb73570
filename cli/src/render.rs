//! `raftworks picture`: the cluster at a moment, or a stretch of its run that moves by
//! itself, as one SVG file for documents and slides.

use std::path::PathBuf;

use clap::{Args, ValueEnum};
use raftworks_sim::scenario::parse_time;
use raftworks_sim::{Run, Time};
use raftworks_view::picture::Room;
use raftworks_view::picture::film::{Cut, Subject, film};
use raftworks_view::words::{self, Language};

use crate::exit::{GOOD, complain, say};
use crate::input::cannot;
use crate::moment::within;
use crate::played::Played;

/// What to draw, and how.
#[derive(Args)]
pub(crate) struct PictureArguments {
    #[command(flatten)]
    played: Played,
    /// The moment: a time such as 1.2s, or how a sentence of the scenario begins. Without it, the end, or the moment of
    /// the link.
    #[arg(long, value_name = "MOMENT", conflicts_with_all = ["from", "to"])]
    at: Option<String>,
    /// Where a moving picture begins, in the same way. It plays as slowly as its texts are read;
    /// of long ones it shows the first sentence.
    #[arg(long, value_name = "MOMENT", requires = "to")]
    from: Option<String>,
    /// Where it ends, and begins again: just before a sentence that is given.
    #[arg(long, value_name = "MOMENT", requires = "from")]
    to: Option<String>,
    /// What is drawn: the cluster on its ring, its logs, or the sequence of its messages.
    #[arg(long, value_enum, default_value_t = View::Picture)]
    view: View,
    /// The file to write; without it, the picture goes to standard output.
    #[arg(short, long, value_name = "FILE.svg", value_parser = svg)]
    output: Option<PathBuf>,
    /// How wide it is, in pixels.
    #[arg(long, default_value_t = 800, value_parser = clap::value_parser!(u16).range(280..=4000))]
    width: u16,
    /// How high it is, in pixels.
    #[arg(long, default_value_t = 560, value_parser = clap::value_parser!(u16).range(240..=4000))]
    height: u16,
    /// Its colours: those that the reader's system prefers, or always the same.
    #[arg(long, value_enum, default_value_t = Theme::Auto)]
    theme: Theme,
    /// The language of its words: en or de.
    #[arg(long, default_value = "en", value_parser = language)]
    lang: Language,
    /// Leave out what the scenario says.
    #[arg(long)]
    no_text: bool,
}

/// As in the attribute `views` of the element.
#[derive(Clone, Copy, ValueEnum)]
enum View {
    Picture,
    Logs,
    Sequence,
}

impl From<View> for Subject {
    fn from(view: View) -> Subject {
        match view {
            View::Picture => Subject::Cluster,
            View::Logs => Subject::Logs,
            View::Sequence => Subject::Sequence,
        }
    }
}

#[derive(Clone, Copy, ValueEnum)]
enum Theme {
    Auto,
    Light,
    Dark,
}

/// The name of a picture.
pub(crate) fn svg(name: &str) -> Result<PathBuf, String> {
    let path = PathBuf::from(name);
    let is_svg = path
        .extension()
        .is_some_and(|it| it.eq_ignore_ascii_case("svg"));
    is_svg
        .then_some(path)
        .ok_or_else(|| "expected a name that ends in .svg".to_owned())
}

fn language(code: &str) -> Result<Language, String> {
    Language::of(code).ok_or_else(|| "expected en or de".to_owned())
}

/// From when to when it is drawn; a still has one moment.
fn stretch(
    run: &mut Run,
    arguments: &PictureArguments,
    at: Option<Time>,
) -> Result<(Time, Time), String> {
    let end = run.scenario().until.max(at.unwrap_or_default());
    let mut find = |name: &str, words: &str| within(run, end, name, words);
    if let (Some(from), Some(to)) = (&arguments.from, &arguments.to) {
        let (from, until) = (find("from", from)?, find("to", to)?);
        // The sentence that ends it is not in it.
        let is_sentence = parse_time(to).is_none();
        let until = Time(until.0.saturating_sub(u64::from(is_sentence)));
        if until <= from {
            return Err("expected --to to be later than --from".to_owned());
        }
        return Ok((from, until));
    }
    let at = match &arguments.at {
        Some(words) => find("at", words)?,
        None => at.unwrap_or(end),
    };
    Ok((at, at))
}

/// Runs the command.
pub(crate) fn run(arguments: &PictureArguments) -> Result<u8, String> {
    words::choose(arguments.lang);
    let (mut run, moment) = arguments.played.open()?;
    let (from, until) = stretch(&mut run, arguments, moment)?;
    run.seek_time(from);
    let cut = Cut {
        subject: arguments.view.into(),
        room: Room {
            width: f64::from(arguments.width),
            height: f64::from(arguments.height),
            ..Room::default()
        },
        from,
        until,
        has_captions: !arguments.no_text,
        name: "f",
    };
    let film = film(run, &cut);
    let svg = film.to_svg(match arguments.theme {
        Theme::Auto => None,
        Theme::Light => Some("light"),
        Theme::Dark => Some("dark"),
    });
    let Some(path) = &arguments.output else {
        say(&svg)?;
        return Ok(GOOD);
    };
    std::fs::write(path, &svg).map_err(|error| cannot("write", path, &error))?;
    // What is written in Markdown, and on standard error what else there is to know.
    let alt = film.alt().replace(['[', ']'], "");
    say(&format!("![{alt}]({})\n", path.display()))?;
    let kilobytes = svg.len().div_ceil(1_000);
    complain(&if from < until {
        let seconds = film.length_ms / 1_000.0;
        format!("{kilobytes} kB, {seconds:.1} s, then it begins again")
    } else {
        format!("{kilobytes} kB")
    });
    Ok(GOOD)
}
