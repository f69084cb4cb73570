//! Checks each lab's sentences against the chart or table that they describe. The tests read the
//! drawing as a person would, from its shapes and axis labels. Those of the performance lab are
//! next to its other tests.

mod failover;
mod quorum;

use raftworks_view::app::state::Tab;

use crate::gallery;

/// Returns the scenario on which a section opens.
pub(crate) fn example(tab: Tab) -> &'static str {
    let (_, section) = gallery::find(tab).unwrap();
    section.example.unwrap()
}

/// Returns the SVG elements whose markup starts with `start`, such as `line class="grid"`.
fn elements<'a>(drawing: &'a str, start: &str) -> Vec<&'a str> {
    let all = drawing.split('<');
    all.filter(|element| element.starts_with(start)).collect()
}

/// Returns the text of an SVG element.
fn content(element: &str) -> &str {
    element.split_once('>').unwrap().1
}

fn attribute_text<'a>(element: &'a str, name: &str) -> &'a str {
    let (_, rest) = element.split_once(&format!(" {name}=\"")).unwrap();
    rest.split('"').next().unwrap()
}

/// Returns the number in an attribute of an SVG element.
pub(crate) fn attribute(element: &str, name: &str) -> f64 {
    attribute_text(element, name).parse().unwrap()
}

/// Returns the numbers that a sentence states in digits.
fn numbers(sentence: &str) -> Vec<f64> {
    let words = sentence.split_whitespace();
    words
        .filter_map(|word| word.trim_end_matches([',', '.', '%']).parse().ok())
        .collect()
}

/// Returns the durations that a sentence states outside parentheses, in milliseconds.
pub(crate) fn durations_ms(sentence: &str) -> Vec<f64> {
    let outside = sentence.split(['(', ')']).step_by(2);
    let words: Vec<&str> = outside.flat_map(str::split_whitespace).collect();
    let duration = |pair: &[&str]| {
        let unit_ms = match pair[1].trim_end_matches([',', '.']) {
            "µs" => 1e-3,
            "ms" => 1.0,
            "s" => 1e3,
            "min" => 60e3,
            "h" => 3_600e3,
            "days" => 86_400e3,
            _ => return None,
        };
        Some(unit_ms * pair[0].parse::<f64>().ok()?)
    };
    words.windows(2).filter_map(duration).collect()
}

/// Asserts that `sentence` states exactly the `plotted` durations, apart from rounding.
#[track_caller]
pub(crate) fn assert_states(sentence: &str, plotted: &[f64]) {
    let stated = durations_ms(sentence);
    let is_close =
        |(stated, plotted): (&f64, &f64)| (stated - plotted).abs() < 0.6 + 0.01 * plotted;
    assert!(
        stated.len() == plotted.len() && stated.iter().zip(plotted).all(is_close),
        "{sentence}, but the chart shows {plotted:?}"
    );
}
