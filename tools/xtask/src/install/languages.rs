//! Checks the versions of Go, Python and Node.js. The packages of Debian 12 are too old, so these
//! are never installed automatically.

use crate::process::{command, output};

/// A language whose oldest supported release must come from the system.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Language {
    name: &'static str,
    /// The program and the argument that print the version.
    version_command: [&'static str; 2],
    oldest: &'static str,
    download_url: &'static str,
}

pub(super) const GO: Language = Language {
    name: "Go",
    version_command: ["go", "version"],
    oldest: "1.27",
    download_url: "https://go.dev/dl/",
};
pub(super) const NODE: Language = Language {
    name: "Node.js",
    version_command: ["node", "--version"],
    oldest: "26",
    download_url: "https://nodejs.org/en/download",
};
pub(super) const PYTHON: Language = Language {
    name: "Python",
    version_command: ["python3", "--version"],
    oldest: "3.15",
    download_url: "https://www.python.org/downloads/",
};

impl Language {
    /// Returns whether the release in `PATH` is recent enough.
    pub(super) fn is_installed(self) -> bool {
        let [program, argument] = self.version_command;
        output(command(program).arg(argument)).is_some_and(|line| self.accepts(&line))
    }

    /// Returns a line that says how to install it.
    pub(super) fn instruction(self) -> String {
        format!(
            "{} {} or later is missing; get it from {}",
            self.name, self.oldest, self.download_url
        )
    }

    fn accepts(self, version_line: &str) -> bool {
        numbers(version_line) >= numbers(self.oldest)
    }
}

/// Returns the parts of the first version in `text`, such as 1, 27 and 5 for `go1.27.5 linux/amd64`.
fn numbers(text: &str) -> Vec<u32> {
    text.trim_start_matches(|c: char| !c.is_ascii_digit())
        .split(|c: char| !c.is_ascii_digit() && c != '.')
        .take(1)
        .flat_map(|version| version.split('.'))
        .map_while(|part| part.parse().ok())
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn versions_are_compared_by_number() {
        for (language, line, expected) in [
            (GO, "go version go1.27.5 linux/amd64", true),
            (GO, "go version go1.28rc1 darwin/arm64", true),
            (GO, "go version go1.19.8 linux/amd64", false),
            (NODE, "v26.0.0\n", true),
            (NODE, "v100.1.0\n", true),
            (NODE, "v18.20.4\n", false),
            (PYTHON, "Python 3.15.0\n", true),
            (PYTHON, "Python 3.9.6\n", false),
            (PYTHON, "", false),
        ] {
            assert_eq!(language.accepts(line), expected, "{line}");
        }
    }
}
