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
use raftworks_view::escape;
use raftworks_view::i18n::{self, Language};
use raftworks_view::narration::{split, until_next_sentence};
use raftworks_view::picture::Room;
use raftworks_view::picture::film::{Cut, Subject, film};
use raftworks_view::scenarios::{chapter_file, chapters};
use raftworks_view::t;

const PAGE: &str = "../static/first.html";
const STYLE: &str = "../static/first.css";

const README: &str = "../docs/pictures/election.svg";

/// CSS class, width and height of the cluster view in a 1280×800 window and on a phone.
const SIZES: [(&str, f64, f64); 2] = [("wide", 816.0, 656.0), ("narrow", 358.0, 446.0)];

/// Returns an HTML element with English text and its German translation in `data-de`.
fn in_both(tag: &str, class: &str, english: &str, german: &str) -> String {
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
    let (first, _) = until_next_sentence(&run).unwrap();
    run.seek(first + 1);
    run
}

/// Renders the chapter's first election as an animated SVG.
fn election() -> String {
    let run = first_chapter();
    let from = run.world().now();
    let cut = Cut {
        subject: Subject::default(),
        room: Room {
            width: 440.0,
            height: 480.0,
            ..Room::default()
        },
        from,
        until: Time(from.0 + 275_000),
        has_captions: true,
        name: "f",
    };
    film(run, &cut).to_svg(None)
}

fn first_picture() -> (String, String) {
    let run = first_chapter();
    let from = run.world().now();
    let (_, length_us) = until_next_sentence(&run).unwrap();
    let said = run.world().caption().unwrap().text.to_string();
    let german = run.scenario().in_language("de", &said);

    let title = &run.scenario().title;
    let place = |language| {
        i18n::with_language(language, || {
            t!("player-chapter", chapter = 1, chapters = chapters())
        })
    };
    let mut page = "<section class=\"words\"><div class=\"where\">".to_owned();
    page += &in_both("b", "", title, run.scenario().in_language("de", title));
    page += &in_both(
        "span",
        "",
        &place(Language::English),
        &place(Language::German),
    );
    page += "</div><div class=\"sentence\">";
    page += &in_both("h1", "say", split(&said).0, split(german).0);
    page += &in_both("p", "more", split(&said).1, split(german).1);
    page += "</div></section>\n<section class=\"picture\" aria-hidden=\"true\">\n";
    let mut style = "@layer picture {\n".to_owned();
    for (name, width, height) in SIZES {
        let room = Room {
            width,
            height,
            ..Room::default()
        };
        let film = film(
            run.fork(),
            &Cut {
                subject: Subject::default(),
                room,
                from,
                until: Time(from.0 + length_us - 1),
                has_captions: false,
                name,
            },
        );
        let picture = &film.picture;
        writeln!(
            page,
            "<svg class=\"cluster film {name}\" viewBox=\"0 0 {width} {height}\">{picture}</svg>"
        )
        .unwrap();
        style += &film.motion;
    }
    (page + "</section>\n", style + "}\n")
}

#[test]
fn the_page_and_the_readme_begin_with_the_first_chapter() {
    let (page, style) = first_picture();
    for (path, text) in [(PAGE, page), (STYLE, style), (README, election())] {
        if std::env::var_os("RAFTWORKS_BLESS").is_some() {
            std::fs::write(path, text).unwrap();
        } else {
            let there = std::fs::read_to_string(path).unwrap_or_default();
            assert!(there == text, "{path} is not what the chapter shows");
        }
    }
}
