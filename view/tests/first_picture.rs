//! Golden test for the animated SVGs that are generated from the tutorial's first chapter.
//!
//! One is the placeholder that the playground shows while the WebAssembly module loads, after which
//! the app resumes from the same point. The other is the election shown in the README.
//!
//! Regenerate them with `RAFTWORKS_BLESS=1 cargo test -p raftworks-view --test first_picture`.

#![cfg(not(target_arch = "wasm32"))]

use std::fmt::Write as _;
use std::sync::Arc;

use raftworks_sim::{Run, Scenario, Time};
use raftworks_view::cluster::Viewport;
use raftworks_view::cluster::animated_svg::{ImageSubject, RecordOptions, record};
use raftworks_view::i18n::{self, Language};
use raftworks_view::markup::escape;
use raftworks_view::scenarios::{chapter_count, chapter_file};
use raftworks_view::t;
use raftworks_view::timeline::caption_pacing::{split_first_sentence, until_next_caption};

const PLACEHOLDER_HTML: &str = "../static/first.html";
const PLACEHOLDER_CSS: &str = "../static/first.css";

const README_SVG: &str = "../docs/pictures/election.svg";

/// CSS class, width and height of the cluster view in a 1280×800 window and on a phone.
const SIZES: [(&str, f64, f64); 2] = [("wide", 816.0, 656.0), ("narrow", 358.0, 446.0)];

/// Returns an HTML element with English text and its German translation in `data-de`.
fn bilingual_element(tag: &str, class: &str, english: &str, german: &str) -> String {
    let (text, other) = (escape::xml(english), escape::xml(german));
    let class = match class {
        "" => String::new(),
        class => format!(" class=\"{class}\""),
    };
    format!("<{tag}{class} data-de=\"{other}\">{text}</{tag}>")
}

/// Returns a run of the first chapter, positioned at its first caption.
fn first_chapter() -> Run {
    let scenario = Scenario::parse(chapter_file(1).unwrap().text()).unwrap();
    let seed = scenario.seed;
    let mut run = Run::new(Arc::new(scenario), seed);
    let (first, _) = until_next_caption(&run).unwrap();
    run.seek(first + 1);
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
        until: Time(from.0 + 275_000),
        has_captions: true,
        css_prefix: "f",
    };
    record(run, &options).to_svg(None)
}

fn placeholder() -> (String, String) {
    let run = first_chapter();
    let from = run.world().now();
    let (_, length_us) = until_next_caption(&run).unwrap();
    let english = run.world().caption().unwrap().text.to_string();
    let german = run.scenario().localize("de", &english);

    let title = &run.scenario().title;
    let chapter_label = |language| {
        i18n::with_language(language, || {
            t!("player-chapter", chapter = 1, chapters = chapter_count())
        })
    };
    let mut html = "<section class=\"narration\"><div class=\"breadcrumb\">".to_owned();
    html += &bilingual_element("b", "", title, run.scenario().localize("de", title));
    html += &bilingual_element(
        "span",
        "",
        &chapter_label(Language::English),
        &chapter_label(Language::German),
    );
    html += "</div><div class=\"sentence\">";
    html += &bilingual_element(
        "h1",
        "headline",
        split_first_sentence(&english).0,
        split_first_sentence(german).0,
    );
    html += &bilingual_element(
        "p",
        "more",
        split_first_sentence(&english).1,
        split_first_sentence(german).1,
    );
    html += "</div></section>\n<section class=\"stage\" aria-hidden=\"true\">\n";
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
                until: Time(from.0 + length_us - 1),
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
    for (path, text) in [
        (PLACEHOLDER_HTML, html),
        (PLACEHOLDER_CSS, style),
        (README_SVG, election_svg()),
    ] {
        if std::env::var_os("RAFTWORKS_BLESS").is_some() {
            std::fs::write(path, text).unwrap();
        } else {
            let on_disk = std::fs::read_to_string(path).unwrap_or_default();
            assert!(on_disk == text, "{path} is not what the chapter shows");
        }
    }
}
