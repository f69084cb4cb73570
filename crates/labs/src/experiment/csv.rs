//! CSV output for the playground and the CLI.
//!
//! The `csv` crate would only add the commas: it does not defuse formulas, as [`escape::csv`] does.

use raftworks_view::markup::escape;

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

    /// Returns the document.
    pub fn finish(self) -> String {
        self.0
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fields_are_escaped() {
        let mut csv = CsvWriter::with_header(["name", "a,b", "c"]);
        csv.row(["=1+1", "1.235", ""]);
        assert_eq!(csv.finish(), "name,\"a,b\",c\n\"'=1+1\",1.235,\n");
    }
}
