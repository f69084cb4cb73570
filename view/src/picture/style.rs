//! The page's own sheet for pictures, as files bring it along.

/// What the rules for charts begin with.
const CHARTS: &str = "/* Charts.";

fn sheet() -> (&'static str, &'static str) {
    let whole = include_str!("picture.css");
    whole.split_once(CHARTS).unwrap_or((whole, ""))
}

/// Without what is only for those who read it.
fn plain(mut rest: &str) -> String {
    let mut style = String::new();
    while let Some((before, after)) = rest.split_once("/*") {
        style.push_str(before);
        rest = after.split_once("*/").map_or("", |(_, after)| after);
    }
    style.push_str(rest);
    let lines = style.lines().map(str::trim).filter(|line| !line.is_empty());
    lines.collect::<Vec<_>>().join("\n")
}

/// What pictures of clusters need.
pub(crate) fn of_clusters() -> String {
    plain(sheet().0)
}

/// What charts need: the colours, and rules of their own.
pub fn of_charts() -> String {
    let (before, charts) = sheet();
    let colours = before.split("@layer picture {").next().unwrap_or_default();
    plain(&[colours, "/*", charts].concat())
}
