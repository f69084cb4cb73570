//! Lays out experiment results as plain-text tables with aligned columns.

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

/// Builds a table row from fixed text.
pub(crate) fn cells<'a>(texts: impl IntoIterator<Item = &'a str>) -> Vec<String> {
    texts.into_iter().map(str::to_owned).collect()
}

/// Lays out rows in left-aligned columns.
pub(crate) fn table(rows: &[Vec<String>]) -> String {
    let width = |column: usize| {
        let cells = rows.iter().filter_map(|row| row.get(column));
        cells.map(|cell| cell.chars().count()).max().unwrap_or(0)
    };
    let line = |row: &Vec<String>| {
        let cells = row.iter().enumerate();
        let cells = cells.map(|(column, cell)| format!("{cell:0$}  ", width(column)));
        cells.collect::<String>().trim_end().to_owned() + "\n"
    };
    rows.iter().map(line).collect()
}
