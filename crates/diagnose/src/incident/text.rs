//! Prints a report as text.

use std::fmt;

use super::report::{Entry, Finding, Period, Quote, Report, Warnings};

/// Maximum number of rows in a list. The middle of a longer one is left out.
const MAX_ROWS: usize = 24;
/// Maximum number of different warnings for each member.
const MAX_WARNINGS: usize = 20;

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "{}", self.headline)?;
        let findings = (1..)
            .zip(&self.findings)
            .flat_map(|(number, finding)| finding_rows(number, finding));
        section(f, "Findings", &findings.collect::<Vec<_>>())?;
        section(f, "Events", &shorten(entries(&self.events)))?;
        section(f, "Leaders", &shorten(periods(&self.periods)))?;
        section(f, "Elections", &entries(&self.elections))?;
        for warnings in &self.warnings {
            let title = format!(
                "Warnings and errors of {} (similar lines are counted together)",
                warnings.member
            );
            section(f, &title, &warning_rows(warnings))?;
        }

        let mut suggestions = self.suggestions.clone();
        for (number, finding) in (1..).zip(&self.findings) {
            let Some(scenario) = finding.scenario else {
                continue;
            };
            let link = format!("#v=2&scenario={scenario}");
            if !suggestions.iter().any(|row| row.ends_with(&link)) {
                suggestions.push(format!(
                    "To see a case like finding {number} simulated, add this to the playground's URL: {link}"
                ));
            }
        }
        section(f, "Suggestions", &suggestions)?;
        section(f, "Limits of this report", &self.limits)
    }
}

fn section(f: &mut fmt::Formatter<'_>, title: &str, rows: &[String]) -> fmt::Result {
    if !rows.is_empty() {
        writeln!(f, "\n{title}")?;
    }
    rows.iter()
        .try_for_each(|row| writeln!(f, "  {}", row.trim_end()))
}

fn shorten(mut rows: Vec<String>) -> Vec<String> {
    if rows.len() > MAX_ROWS {
        let middle = MAX_ROWS / 2..rows.len() - MAX_ROWS / 3;
        let summary = format!("\u{2026} {} more", middle.len());
        rows.splice(middle, [summary]);
    }
    rows
}

/// Aligns the columns of a table. A column that is empty throughout takes no space.
fn table<const N: usize>(rows: &[[String; N]]) -> Vec<String> {
    let width = |column: usize| {
        rows.iter()
            .map(|row| row[column].chars().count())
            .max()
            .unwrap_or(0)
    };
    let widths: [usize; N] = std::array::from_fn(width);
    let line = |row: &[String; N]| {
        let cells = row.iter().zip(widths).filter(|(_, width)| *width > 0);
        let cells: Vec<String> = cells
            .map(|(cell, width)| format!("{cell:width$}"))
            .collect();
        cells.join("  ")
    };
    rows.iter().map(line).collect()
}

fn finding_rows(number: usize, finding: &Finding) -> Vec<String> {
    let row = |quote: &Quote| {
        [
            quote.time.clone().unwrap_or_default(),
            quote.position(),
            message(quote),
        ]
    };
    let quotes = table(&finding.evidence.iter().map(row).collect::<Vec<_>>());
    let quotes = quotes.into_iter().map(|quote| format!("     {quote}"));
    [format!("{number}. {}", finding.text)]
        .into_iter()
        .chain(quotes)
        .collect()
}

fn warning_rows(warnings: &Warnings) -> Vec<String> {
    let shown = warnings.messages.iter().take(MAX_WARNINGS).map(|warning| {
        let quote = &warning.source;
        [
            quote.time.clone().unwrap_or_default(),
            quote.position(),
            format!("{}\u{d7}", warning.count),
            message(quote),
        ]
    });
    let mut rows = table(&shown.collect::<Vec<_>>());
    let omitted = warnings.messages.len() - rows.len() + warnings.omitted;
    if omitted > 0 {
        rows.push(format!(
            "\u{2026} {omitted} more; see --json, or select a time range"
        ));
    }
    rows
}

/// Shortens the random IDs in a message.
fn message(quote: &Quote) -> String {
    let is_id = |c: char| c.is_ascii_hexdigit() || c == '-';
    let mut text = String::new();
    for part in quote.text.split_inclusive(|c| !is_id(c)) {
        let id = part.trim_end_matches(|c| !is_id(c));
        if id.len() >= 14 && id.contains(|c: char| c.is_ascii_alphabetic()) {
            text.extend([&id[..4], "\u{2026}", &part[id.len()..]]);
        } else {
            text.push_str(part);
        }
    }
    text
}

fn entries(entries: &[Entry]) -> Vec<String> {
    let row = |entry: &Entry| {
        [
            entry.source.time.clone().unwrap_or_default(),
            entry.source.position(),
            entry.text.clone(),
        ]
    };
    table(&entries.iter().map(row).collect::<Vec<_>>())
}

fn periods(periods: &[Period]) -> Vec<String> {
    let row = |period: &Period| {
        let time = period.start.time.clone().unwrap_or_default();
        [
            time,
            period.start.position(),
            period.text.clone(),
            period.duration.clone().unwrap_or_default(),
        ]
    };
    table(&periods.iter().map(row).collect::<Vec<_>>())
}
