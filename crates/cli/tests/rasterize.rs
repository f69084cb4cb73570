//! Rasterizes exported SVG files outside a browser, and checks their pixels.

use std::process::Command;

use resvg::tiny_skia::{Pixmap, Transform};
use resvg::usvg::{Options, Resolvers, Tree};

use crate::common::{file, raftworks, stderr, stdout, temp_path, words};

/// S1 leads in term 1 and crashes. S2 then leads in term 2.
const FAILOVER: &[u8] = b"servers 3
election-timeout 300ms..301ms
at 1ms timeout 1
at 100ms crash 1
at 380ms timeout 2
";

/// The colors of a theme, as in `cluster.css`.
struct Palette {
    theme: &'static str,
    stage: &'static str,
    muted: &'static str,
    second_term: &'static str,
}

const LIGHT: Palette = Palette {
    theme: "light",
    stage: "f5f4f0",
    muted: "5b5f66",
    second_term: "0b7767",
};
const DARK: Palette = Palette {
    theme: "dark",
    stage: "191b1f",
    muted: "a4a8ae",
    second_term: "4cc9b3",
};

type Rasterizer = fn(&str) -> Pixmap;

#[test]
fn images_are_right_in_resvg() {
    check_images(|svg| {
        let tree =
            Tree::from_str(svg, &Options::default(), &Resolvers::default()).expect("valid SVG");
        let size = tree.size().to_int_size();
        let mut image = Pixmap::new(size.width(), size.height()).expect("a size");
        resvg::render(&tree, Transform::default(), &mut image.as_mut());
        image
    });
}

#[test]
#[ignore = "needs rsvg-convert; run by `cargo xtask test --full`"]
fn images_are_right_in_librsvg() {
    check_images(|svg| {
        let output = Command::new("rsvg-convert")
            .arg(file("image.svg", svg.as_bytes()))
            .output()
            .expect("rsvg-convert is installed");
        Pixmap::decode_png(&output.stdout).expect("a PNG file")
    });
}

fn check_images(rasterize: Rasterizer) {
    check_views(rasterize, &LIGHT);
    check_views(rasterize, &DARK);
    check_timers(rasterize);
    check_charts(rasterize);
}

fn check_views(rasterize: Rasterizer, palette: &Palette) {
    for view in ["cluster", "sequence"] {
        // An animation must show its end, because term 2 is not there at its start.
        for when in ["--at 450ms", "--from 370ms --to 450ms"] {
            let options = format!("--view {view} {when} --theme {}", palette.theme);
            let image = check_colors(rasterize, &render(&options), palette);
            assert!(count(&image, palette.second_term) > 50, "{options}");
        }
    }
}

fn check_timers(rasterize: Rasterizer) {
    let [full, drained] =
        ["--at 110ms", "--at 370ms"].map(|when| count(&rasterize(&render(when)), LIGHT.muted));
    assert!(full > drained + 200, "{full} and {drained} pixels");
}

fn check_charts(rasterize: Rasterizer) {
    let path = temp_path("chart.svg");
    for options in [&[][..], &["--sweep", "latency 1ms,20ms"]] {
        let bench = ["bench", "leader-crash", "--seeds", "0..12", "-o", &path];
        let output = raftworks(&[&bench[..], options].concat());
        assert!(output.status.success(), "{}", stderr(&output));

        let svg = std::fs::read_to_string(&path).expect("a chart");
        let image = check_colors(rasterize, &svg, &LIGHT);

        let document = roxmltree::Document::parse(&svg).expect("XML");
        let curve = document
            .descendants()
            .find(|node| node.attribute("class") == Some("curve is-yours"));
        let stroke = curve
            .and_then(|curve| curve.attribute("stroke"))
            .expect("a curve");
        assert!(count(&image, &stroke[1..]) > 50, "{options:?}");
    }
}

/// Checks that the background is visible and that nothing has the default color, which is black.
fn check_colors(rasterize: Rasterizer, svg: &str, palette: &Palette) -> Pixmap {
    let image = rasterize(svg);
    assert!(count(&image, palette.stage) > image.pixels().len() / 10);
    assert_eq!(count(&image, "000000"), 0);

    // Without fonts, text leaves no pixels to check.
    let document = roxmltree::Document::parse(svg).expect("XML");
    let fonts = document.root_element().attribute("font-family");
    assert!(fonts.is_some_and(|fonts| fonts.contains("DejaVu Sans")));
    for text in document
        .descendants()
        .filter(|node| node.has_tag_name("text"))
    {
        let fill = text.attribute("fill").unwrap_or_default();
        assert!(fill.starts_with('#'), "{text:?}");
    }
    image
}

fn render(options: &str) -> String {
    let path = file("failover.raft", FAILOVER);
    let output = raftworks(&[vec!["render", &path], words(options)].concat());
    assert!(output.status.success(), "{}", stderr(&output));
    stdout(&output)
}

/// Counts the opaque pixels of a color, which is given in hexadecimal.
fn count(image: &Pixmap, color: &str) -> usize {
    let [_, red, green, blue] = u32::from_str_radix(color, 16).expect(color).to_be_bytes();
    image
        .data()
        .chunks(4)
        .filter(|pixel| *pixel == [red, green, blue, u8::MAX])
        .count()
}
