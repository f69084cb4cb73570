//! Golden test for two generated animations.
//!
//! One is the placeholder that shows the first screen while the WebAssembly module loads, after
//! which the app resumes from the same point. The other is the election shown in the README.
//!
//! Regenerate them with `UPDATE_EXPECT=1 cargo test -p raftworks-view --test first_picture`.

#![cfg(not(target_arch = "wasm32"))]

use std::fmt::Write as _;
use std::sync::Arc;

use expect_test::expect_file;
use raftworks_scenario::{Run, Scenario};
use raftworks_sim::Time;
use raftworks_view::cluster::Viewport;
use raftworks_view::cluster::animated_svg::{ImageSubject, RecordOptions, record};
use raftworks_view::markup::{emphasis, escape};
use raftworks_view::scenarios::{chapter_file, introduction};
use raftworks_view::t;
use raftworks_view::timeline::caption_pacing::until_next_caption;

const PLACEHOLDER_HTML: &str = "../../../static/first.html";
const PLACEHOLDER_CSS: &str = "../../../static/first.css";

const README_SVG: &str = "../../../docs/pictures/election.svg";

/// CSS class, width and height of the cluster view in a 1280×800 window and on a phone.
const SIZES: [(&str, f64, f64); 2] = [("wide", 816.0, 656.0), ("narrow", 358.0, 317.0)];

/// Simulated time that the placeholder covers, in microseconds. It plays for three seconds.
const PLACEHOLDER_US: u64 = 150_000;

/// Returns the first screen's text, with the markup of `web/src/tabs/learn.rs`.
fn introduction_text() -> String {
    let headline = t!("player-introduction-headline");
    let details = t!("player-introduction");
    let mut html = format!(
        "<div class=\"sentence\"><h1 class=\"headline\">{}</h1><p class=\"more\">",
        escape::xml(headline)
    );
    for (span, is_bold) in emphasis::spans(details) {
        let (open, close) = if is_bold {
            ("<strong>", "</strong>")
        } else {
            ("", "")
        };
        write!(html, "{open}{}{close}", escape::xml(span)).unwrap();
    }
    html + "</p></div>"
}

/// Returns a run of the first chapter, positioned at the bet on its election.
fn first_chapter() -> Run {
    let scenario = Scenario::parse(chapter_file(1).unwrap().text()).unwrap();
    let seed = scenario.seed;
    let mut run = Run::new(Arc::new(scenario), seed);
    while run
        .world()
        .caption()
        .is_none_or(|caption| caption.bet.is_none())
    {
        let (next, _) = until_next_caption(&run).unwrap();
        run.seek(next + 1);
    }
    run
}

/// Renders the chapter's first election as an animated SVG.
fn election_svg() -> String {
    let run = first_chapter();
    let from = run.world().now();
    let options = RecordOptions {
        subject: ImageSubject::default(),
        viewport: Viewport {
            width: 440.0,
            height: 480.0,
            ..Viewport::default()
        },
        from,
        until: Time(from.0 + 200_000),
        has_captions: true,
        css_prefix: "f",
    };
    record(run, &options).to_svg(None)
}

fn placeholder() -> (String, String) {
    let run = introduction::run();
    let from = run.world().now();
    let mut html = "<section class=\"narration introduction\">".to_owned();
    html += &introduction_text();
    html += "</section>\n<section class=\"stage\" aria-hidden=\"true\">\n";
    let mut style = "@layer drawing {\n".to_owned();
    for (name, width, height) in SIZES {
        let viewport = Viewport {
            width,
            height,
            ..Viewport::default()
        };
        let animation = record(
            run.fork(),
            &RecordOptions {
                subject: ImageSubject::default(),
                viewport,
                from,
                until: Time(from.0 + PLACEHOLDER_US),
                has_captions: false,
                css_prefix: name,
            },
        );
        let markup = &animation.markup;
        writeln!(
            html,
            "<svg class=\"cluster animation {name}\" viewBox=\"0 0 {width} {height}\">{markup}</svg>"
        )
        .unwrap();
        style += &animation.css;
    }
    (html + "</section>\n", style + "}\n")
}

#[test]
fn generated_animations_are_up_to_date() {
    let (html, style) = placeholder();
    expect_file![PLACEHOLDER_HTML].assert_eq(&html);
    expect_file![PLACEHOLDER_CSS].assert_eq(&style);
    expect_file![README_SVG].assert_eq(&election_svg());
}
