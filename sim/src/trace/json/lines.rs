//! Parses each line of a trace file as JSON. The file is untrusted, so a line is rejected before
//! parsing if it is too long or too deeply nested, or if the file has too many lines.

use serde_json::Value;

use super::error::TraceErrorKind;

/// Maximum number of events in a trace.
pub const MAX_EVENTS: u64 = 2_000_000;
/// Maximum line length in bytes. This is enough for a header with a scenario and 1,000 actions.
pub const MAX_LINE_BYTES: usize = 1 << 20;
/// Maximum nesting depth of objects and arrays.
const MAX_DEPTH: usize = 32;
/// Maximum number of lines: one per event, plus the header and the footer.
pub(super) const MAX_LINES: u64 = MAX_EVENTS + 2;

/// Parses line `number` of a trace as JSON, with or without its terminator. Returns `None` for a
/// blank line.
///
/// # Errors
///
/// Returns an error if the line is not valid JSON or a limit is exceeded.
pub fn decode(bytes: &[u8], number: u64) -> Result<Option<Value>, TraceErrorKind> {
    if bytes.len() > MAX_LINE_BYTES {
        return Err(TraceErrorKind::LineTooLong);
    }
    if number > MAX_LINES {
        return Err(TraceErrorKind::TooManyLines);
    }
    if depth(bytes) > MAX_DEPTH {
        return Err(TraceErrorKind::TooDeep);
    }
    if bytes.iter().all(u8::is_ascii_whitespace) {
        return Ok(None);
    }
    let value = serde_json::from_slice(bytes);
    value
        .map(Some)
        .map_err(|error: serde_json::Error| TraceErrorKind::InvalidJson {
            column: error.column(),
            message: error.to_string(),
        })
}

/// Returns the maximum bracket nesting depth of `bytes`, which need not be valid JSON.
fn depth(bytes: &[u8]) -> usize {
    let (mut current, mut max_depth): (usize, usize) = (0, 0);
    let (mut quoted, mut escaped) = (false, false);
    for byte in bytes {
        match byte {
            _ if escaped => escaped = false,
            b'\\' if quoted => escaped = true,
            b'"' => quoted = !quoted,
            b'[' | b'{' if !quoted => {
                current += 1;
                max_depth = max_depth.max(current);
            }
            b']' | b'}' if !quoted => current = current.saturating_sub(1),
            _ => {}
        }
    }
    max_depth
}
