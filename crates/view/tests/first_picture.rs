//! Golden tests for the generated pictures.
//!
//! They are the placeholder that shows the first screen while the WebAssembly module loads, after
//! which the app resumes from the same point, and the README's animation.
//!
//! Regenerate them with `UPDATE_EXPECT=1 cargo test -p raftworks-view first_picture`.

use std::fmt::Write as _;
use std::sync::Arc;

use expect_test::expect_file;
use raftworks_scenario::{Run, Scenario};
use raftworks_sim::Time;
use raftworks_view::cluster::Viewport;
use raftworks_view::cluster::animated_svg::{ImageSubject, RecordOptions, record};
use raftworks_view::markup::{emphasis, escape};
use raftworks_view::scenarios::introduction;
use raftworks_view::t;
use raftworks_view::timeline::Position;

const PLACEHOLDER_HTML: &str = "../../../static/first.html";
const PLACEHOLDER_CSS: &str = "../../../static/first.css";
const README_SVG: &str = "../../../docs/pictures/election.svg";

/// The CSS class for each of [`introduction::PICTURE_SIZES`].
const SIZE_CLASSES: [&str; 2] = ["wide", "narrow"];

/// Simulated time that the placeholder covers, in microseconds. It includes one write.
const PLACEHOLDER_US: u64 = 76_000;

/// The steps that tell the first screen's story without a user.
const README_STEPS: &str = "
at 224ms say \"A leader copies each write to the other servers.\"
then at 320ms crash 1
then say \"The leader crashes.\"
then when leader say \"The other two elect a new one.\"
then when reply say \"Writes resume, and none was lost.\"
";

pub(crate) fn run_of(text: &str) -> Run {
    let scenario = Scenario::parse(text).unwrap();
    let seed = scenario.seed;
    Run::new(Arc::new(scenario), seed).with_event_index()
}

fn options((width, height): (f64, f64), from: Time, until: Time) -> RecordOptions {
    RecordOptions {
        subject: ImageSubject::default(),
        viewport: Viewport {
            width,
            height,
            ..Viewport::default()
        },
        from: Position::at(from),
        until: Position::at(until),
        has_captions: false,
        css_prefix: "f",
    }
}

/// Returns the first screen's text, with the markup of `web/src/tabs/introduction.rs`.
fn introduction_text() -> String {
    let headline = t!("introduction-headline");
    let details = t!("introduction-details");
    let mut html = format!(
        "<div class=\"sentence\"><h1 class=\"headline\">{}</h1><p class=\"more\">",
        escape::xml(headline)
    );
    for span in emphasis::spans(details) {
        let (open, close) = if span.is_bold {
            ("<strong>", "</strong>")
        } else {
            ("", "")
        };
        write!(html, "{open}{}{close}", escape::xml(span.text)).unwrap();
    }
    html + "</p></div>"
}

fn readme_svg() -> String {
    let mut run = run_of(&[introduction::TEXT, README_STEPS].concat());
    let from = Time(224_000);
    run.seek_time(from);

    let options = RecordOptions {
        has_captions: true,
        ..options((800.0, 440.0), from, Time(600_000))
    };
    record(run, &options).unwrap().to_svg(None)
}

fn placeholder() -> (String, String) {
    let run = introduction::run();
    let from = run.world().now();
    let mut html = format!(
        "<section class=\"narration introduction\">{}</section>\n\
         <div class=\"first-steps\"><button type=\"button\" class=\"pill\" data-command=\"crash-leader\">{}</button>\
         <div class=\"button-row\"><a class=\"plain\" href=\"raft-in-ten-minutes/\">{}</a>\
         <span class=\"plain\">{}</span><a class=\"plain\" href=\"learn/\">{}</a></div>\
         <p class=\"real-library\"><a href=\"book/simulation.html\">{}</a></p></div>\n\
         <section class=\"stage\" aria-hidden=\"true\">\n",
        introduction_text(),
        t!("introduction-crash"),
        t!("introduction-article"),
        t!("player-start-course"),
        t!("player-contents"),
        t!("introduction-real"),
    );

    let mut style = "@layer drawing {\n".to_owned();
    for (name, (width, height)) in SIZE_CLASSES.into_iter().zip(introduction::PICTURE_SIZES) {
        let mut options = options((width, height), from, from.after_us(PLACEHOLDER_US));
        options.css_prefix = name;
        let animation = record(run.fork(), &options).unwrap();
        let markup = &animation.markup;
        writeln!(
            html,
            "<svg class=\"cluster animation {name}\" viewBox=\"0 0 {width} {height}\" translate=\"no\">{markup}</svg>"
        )
        .unwrap();
        style += &animation.css;
    }

    writeln!(html, "<p class=\"tap-hint\">{}</p>", t!("figure-hint")).unwrap();
    (html + "</section>\n", style + "}\n")
}

#[test]
fn generated_animations_are_up_to_date() {
    let (html, style) = placeholder();
    expect_file![PLACEHOLDER_HTML].assert_eq(&html);
    expect_file![PLACEHOLDER_CSS].assert_eq(&style);
    expect_file![README_SVG].assert_eq(&readme_svg());
}
