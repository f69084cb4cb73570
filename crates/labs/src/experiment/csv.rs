//! CSV output for the playground and the CLI.
//!
//! The `csv` crate would only add the commas: it does not defuse formulas, as [`escape::csv`] does.

use raftworks_view::markup::escape;
use raftworks_view::markup::number::Fixed;

/// A CSV document under construction.
#[derive(Default)]
pub struct CsvWriter(String);

impl CsvWriter {
    /// Starts a document with a header row.
    pub fn with_header(names: impl IntoIterator<Item = impl AsRef<str>>) -> CsvWriter {
        let mut writer = CsvWriter::default();
        writer.row(names);
        writer
    }

    /// Appends a row, escaping each field.
    pub fn row(&mut self, fields: impl IntoIterator<Item = impl AsRef<str>>) {
        for (column, field) in fields.into_iter().enumerate() {
            if column > 0 {
                self.0.push(',');
            }
            self.0 += &escape::csv(field.as_ref());
        }
        self.0.push('\n');
    }

    /// Appends a row that consists of a label and numbers.
    pub fn labeled_row(&mut self, label: &str, numbers: impl IntoIterator<Item = f64>) {
        let numbers = numbers.into_iter().map(format_number);
        self.row(std::iter::once(label.to_owned()).chain(numbers));
    }

    /// Returns the document.
    pub fn finish(self) -> String {
        self.0
    }
}

/// Formats a number with up to three decimal places, or as an empty field if it is not finite.
pub fn format_number(value: f64) -> String {
    if value.is_finite() {
        Fixed(value, 3).to_string()
    } else {
        String::new()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fields_are_escaped_and_missing_numbers_are_empty() {
        let mut csv = CsvWriter::with_header(["name", "a,b", "c"]);
        csv.labeled_row("=1+1", [1.23456, f64::INFINITY]);
        assert_eq!(csv.finish(), "name,\"a,b\",c\n\"'=1+1\",1.235,\n");
    }
}
