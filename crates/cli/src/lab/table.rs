//! Lays out experiment results as plain-text tables with aligned columns.

use std::fmt::Write as _;

use raftworks_view::describe;

/// Formats a measurement. NaN stands for an empty sample, and infinity for a failover that did
/// not complete.
pub(super) fn cell(value: f64) -> String {
    match value {
        _ if value.is_nan() => describe::NO_VALUE.to_owned(),
        _ if value.is_infinite() => "\u{221e}".to_owned(),
        _ if value > 0.0 && value < 1.0 => format!("{value:.3}"),
        _ if value < 100.0 => format!("{value:.1}"),
        _ => format!("{value:.0}"),
    }
}

pub(crate) fn cells<'a>(texts: impl IntoIterator<Item = &'a str>) -> Vec<String> {
    texts.into_iter().map(str::to_owned).collect()
}

/// Lays out rows in left-aligned columns.
pub(crate) fn table(rows: &[Vec<String>]) -> String {
    let mut text = String::new();
    for row in rows {
        let mut line = String::new();
        for (column, cell) in row.iter().enumerate() {
            let width = column_width(rows, column);
            let _ = write!(line, "{cell:width$}  ");
        }
        text.push_str(line.trim_end());
        text.push('\n');
    }
    text
}

fn column_width(rows: &[Vec<String>], column: usize) -> usize {
    rows.iter()
        .filter_map(|row| row.get(column))
        .map(|cell| cell.chars().count())
        .max()
        .unwrap_or(0)
}
