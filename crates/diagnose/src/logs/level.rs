//! Finds the severity of a line, whatever its message is.

use std::sync::LazyLock;

use regex::bytes::Regex;

use super::parser::compile;
use crate::observation::Level;

/// The notations of hclog and slog, of JSON and logfmt, of capnslog, of zap's console format, and
/// of Go's runtime. The first in a line counts, because the message may contain another.
static MARKER: LazyLock<Regex> = LazyLock::new(|| {
    compile(concat!(
        r"\b(?:TRACE|DEBU?G|INFO|WARN(?:ING)?|ERR(?:OR?)?|CRIT|FATAL|PANIC)\b",
        r#"|\blevel(?:\\?": ?|=)\\?"?[a-zA-Z]+"#,
        r"| [DINWEC] \| ",
        r"|\t(?:debug|info|warn|error|fatal|panic)\t",
        r"|\bpanic: |\bfatal error: ",
    ))
});
/// Signs of trouble in a line without a level. Programs print such lines when they cannot start,
/// and to continue a long error.
static TROUBLE: LazyLock<Regex> = LazyLock::new(|| {
    compile(
        r"(?i)^(?:==>|\*|\|) |error|fail|cannot|could not|unable|invalid|denied|killed|out of memory|not defined|unknown|missing|must",
    )
});
/// The ordinary lines of a banner, and the frames of a stack trace.
static FILLER: LazyLock<Regex> = LazyLock::new(|| {
    compile(concat!(
        r"^==> (?:Starting|Loaded|Log data|Caught|Gracefully|Vault s|\w+ agent )",
        r"|^\S+$|[({+]0x|^created by ",
    ))
});

/// Returns the level of a line, if it is a warning or worse.
pub(super) fn level(line: &str) -> Option<Level> {
    let Some(marker) = MARKER.find(line.as_bytes()) else {
        let is_trouble = TROUBLE.is_match(line.as_bytes()) && !FILLER.is_match(line.as_bytes());
        return is_trouble.then_some(Level::Error);
    };

    let mut words = line[marker.range()].split(|c: char| !c.is_ascii_alphabetic());
    let word = words.find(|word| !matches!(*word, "" | "level"))?;
    match &*word.to_ascii_lowercase() {
        "w" | "warn" | "warning" => Some(Level::Warning),
        "e" | "err" | "erro" | "error" | "dpanic" => Some(Level::Error),
        "c" | "crit" | "fatal" | "panic" => Some(Level::Fatal),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::Level::{Error, Fatal, Warning};
    use super::*;

    #[test]
    fn first_marker_decides_in_every_notation() {
        for (line, expected) in [
            ("12:00:00 [WARN]  agent: panic: no", Some(Warning)),
            ("12:00:00 [INFO]  agent: check failed: ERROR", None),
            (r#"{"@level":"error","@message":"x"}"#, Some(Error)),
            (r#"{"log":"{\"level\":\"fatal\"}"}"#, Some(Fatal)),
            ("12:00:00 C | etcdmain: address in use", Some(Fatal)),
            ("12:00:00\twarn\tslow", Some(Warning)),
            ("panic: page 2 already freed", Some(Fatal)),
            ("==> data_dir is empty", Some(Error)),
            ("==> Consul agent running!", None),
            ("main.fail({0x1, 0x2})", None),
        ] {
            assert_eq!(level(line), expected, "{line}");
        }
    }
}
