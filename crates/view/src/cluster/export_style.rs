//! Provides the CSS to embed when the user exports the cluster view or a chart as an SVG file. The
//! CSS is extracted from the playground's own style sheet.

/// The CSS comment that starts the section for charts.
const CHARTS_MARKER: &str = "/* Charts.";

fn split_sheet() -> (&'static str, &'static str) {
    let sheet = include_str!("cluster.css");
    sheet.split_once(CHARTS_MARKER).unwrap_or((sheet, ""))
}

/// Strips the comments from CSS, and puts each rule on one line.
fn minify(mut rest: &str) -> String {
    let mut style = String::new();
    while let Some((before, after)) = rest.split_once("/*") {
        style.push_str(before);
        rest = after.split_once("*/").map_or("", |(_, after)| after);
    }
    style.push_str(rest);
    let words: Vec<&str> = style.split_whitespace().collect();
    words.join(" ").replace("} ", "}\n")
}

/// Returns the CSS for the cluster view.
pub(crate) fn cluster_css() -> String {
    minify(split_sheet().0)
}

/// Returns the CSS for charts: the colour definitions and the chart rules.
pub fn chart_css() -> String {
    let (before, charts) = split_sheet();
    let colours = before.split("@layer drawing {").next().unwrap_or_default();
    minify(&[colours, "/*", charts].concat())
}
