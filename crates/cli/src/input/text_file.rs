//! Turns the bytes of an input file into text. A file is UTF-8, unless its byte order mark says that
//! it is UTF-16.

use std::fs::File;
use std::io::{self, Read as _};
use std::path::Path;

use encoding_rs::{Encoding, UTF_8, UTF_16BE, UTF_16LE};

use crate::{STANDARD_INPUT, progress};

/// The decoded contents of a file, or of standard input for `-`.
pub(crate) struct TextFile {
    /// The text, without a byte order mark. U+FFFD stands for bytes that could not be decoded.
    pub(crate) text: String,
    /// The encoding that the byte order mark names, if the file has one.
    mark: Option<&'static Encoding>,
    is_malformed: bool,
}

impl TextFile {
    /// Reads a whole file. Fails if it has more than `max_bytes`, or cannot be decoded.
    pub(crate) fn read(path: &Path, max_bytes: usize) -> Result<TextFile, String> {
        let name = name(path);
        let bytes = read_bytes(path, max_bytes + 1)?;
        if bytes.len() > max_bytes {
            return Err(format!(
                "cannot read {name}: the file exceeds the limit of {max_bytes} bytes"
            ));
        }

        let file = TextFile::decode(&bytes);
        match file.encoding_problem() {
            Some(problem) => Err(format!("cannot read {name}: {problem}")),
            None => Ok(file),
        }
    }

    /// Reads the first `max_bytes` of a file, even if some cannot be decoded.
    pub(crate) fn read_start(path: &Path, max_bytes: usize) -> Result<TextFile, String> {
        Ok(TextFile::decode(&read_bytes(path, max_bytes)?))
    }

    fn decode(bytes: &[u8]) -> TextFile {
        let (text, _, is_malformed) = UTF_8.decode(bytes);
        TextFile {
            text: text.into_owned(),
            mark: Encoding::for_bom(bytes).map(|(encoding, _)| encoding),
            is_malformed,
        }
    }

    /// Says where decoding failed, if it did.
    pub(crate) fn encoding_problem(&self) -> Option<String> {
        if !self.is_malformed {
            return None;
        }

        let (before, _) = self.text.split_once(char::REPLACEMENT_CHARACTER)?;
        let line = before.replace("\r\n", "\n").split(['\r', '\n']).count();
        let encoding = self.mark.unwrap_or(UTF_8).name();
        Some(format!(
            "line {line} is not {encoding} text; save the file as UTF-8"
        ))
    }

    /// Returns `text` in the encoding of this file, with its byte order mark.
    pub(crate) fn encode(&self, text: &str) -> Vec<u8> {
        let Some(encoding) = self.mark else {
            return text.into();
        };

        // `encoding_rs` only decodes UTF-16.
        let text = format!("\u{feff}{text}");
        if encoding == UTF_16LE {
            return text.encode_utf16().flat_map(u16::to_le_bytes).collect();
        }
        if encoding == UTF_16BE {
            return text.encode_utf16().flat_map(u16::to_be_bytes).collect();
        }
        text.into_bytes()
    }
}

/// Returns the name of an input file as it appears in messages.
pub(crate) fn name(path: &Path) -> String {
    if path == Path::new(STANDARD_INPUT) {
        "<stdin>".to_owned()
    } else {
        path.display().to_string()
    }
}

/// Reads at most `max_bytes`, because the source may be endless, like `/dev/zero`.
fn read_bytes(path: &Path, max_bytes: usize) -> Result<Vec<u8>, String> {
    let limit = max_bytes as u64;
    let mut bytes = Vec::new();
    let read = if path == Path::new(STANDARD_INPUT) {
        // The user, or the previous command of a pipeline, may be writing to the terminal.
        progress::suspend(|| io::stdin().lock().take(limit).read_to_end(&mut bytes))
    } else {
        File::open(path).and_then(|file| file.take(limit).read_to_end(&mut bytes))
    };
    read.map_err(|error| format!("cannot read {}: {error}", name(path)))?;
    Ok(bytes)
}
