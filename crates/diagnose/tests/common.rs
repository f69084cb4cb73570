//! Loads, changes and diagnoses logs.
//!
//! The logs in `incidents/` are from etcd 3.5.16, Consul 1.7.3, Nomad 1.11.3 and Vault 2.0.1.
//! In `logs/etcd-text` and
//! `logs/etcd-json`, from etcd 3.4.16, the leader is killed and restarted, the next leader is paused,
//! and a fourth member joins. The raft-rs logs are from the `logs` example of the raft-rs adapter.

use std::io::Read as _;
use std::path::{Path, PathBuf};

use raftworks_diagnose::incident::{FindingKind, Report, diagnose};
use raftworks_diagnose::logs::{LogError, LogReader, TimeRange};

/// The names and contents of some files.
#[derive(Clone, Debug)]
pub(crate) struct Logs(pub(crate) Vec<(String, String)>);

pub(crate) fn fixture_path(folder: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR"))
        .join("tests")
        .join(folder)
}

impl Logs {
    pub(crate) fn fixture(folder: &str) -> Logs {
        Logs::read(&fixture_path(folder))
    }

    /// Reads the files in `folder` whose names contain `.log`.
    pub(crate) fn read(folder: &Path) -> Logs {
        let mut files = Vec::new();
        for entry in std::fs::read_dir(folder).expect("a folder") {
            let entry = entry.expect("a file");
            let name = entry.file_name().into_string().expect("a name");
            let Some((stem, extension)) = name.split_once(".log") else {
                continue;
            };
            let (mut file, mut text) = (
                std::fs::File::open(entry.path()).expect(&name),
                String::new(),
            );
            match extension {
                ".gz" => flate2::read::GzDecoder::new(file).read_to_string(&mut text),
                _ => file.read_to_string(&mut text),
            }
            .expect(&name);
            files.push((format!("{stem}.log"), text));
        }
        files.sort();
        Logs(files)
    }

    /// Creates one file for each text, named `a.log`, `b.log` and so on.
    pub(crate) fn of(texts: &[&str]) -> Logs {
        let file = |(text, name): (&&str, char)| (format!("{name}.log"), (*text).to_owned());
        Logs(texts.iter().zip('a'..).map(file).collect())
    }

    pub(crate) fn only(&self, index: usize) -> Logs {
        Logs(vec![self.0[index].clone()])
    }

    /// Replaces all occurrences of `from` in the file at `index`.
    pub(crate) fn replace(mut self, index: usize, from: &str, to: &str) -> Logs {
        assert!(self.0[index].1.contains(from), "{from}");
        self.0[index].1 = self.0[index].1.replace(from, to);
        self
    }

    /// Rewrites each line, given the index of its file.
    pub(crate) fn map_lines(&self, mut map: impl FnMut(usize, &str) -> String) -> Logs {
        let files = self.0.iter().enumerate().map(|(index, (name, text))| {
            (
                name.clone(),
                text.lines().map(|line| map(index, line) + "\n").collect(),
            )
        });
        Logs(files.collect())
    }

    /// Moves the clock of the file at `index`, within the same day.
    pub(crate) fn skew(&self, index: usize, by_ms: i64) -> Logs {
        self.map_lines(|other, line| {
            if other == index {
                shift(line, by_ms)
            } else {
                line.to_owned()
            }
        })
    }

    /// Removes the lines before a time of day, as a rotation does.
    pub(crate) fn cut(&self, since_ms: i64) -> Logs {
        let files = self.0.iter().map(|(name, text)| {
            let lines: Vec<&str> = text.split_inclusive('\n').collect();
            let last = lines
                .iter()
                .rposition(|line| time_of_day(line).is_some_and(|(_, ms)| ms < since_ms));
            (
                name.clone(),
                lines[last.map_or(0, |last| last + 1)..].concat(),
            )
        });
        Logs(files.collect())
    }

    pub(crate) fn try_report(&self) -> Result<Report, LogError> {
        self.report_on(TimeRange::default())
    }

    pub(crate) fn report_on(&self, range: TimeRange) -> Result<Report, LogError> {
        let mut reader = LogReader::new(range);
        for (name, text) in &self.0 {
            let mut file = reader.open(name);
            file.push(text.as_bytes())?;
            file.finish()?;
        }
        Ok(diagnose(reader.finish()?))
    }

    #[track_caller]
    pub(crate) fn report(&self) -> Report {
        self.try_report().unwrap_or_else(|error| panic!("{error}"))
    }
}

/// Returns the position of the first time of day in `text`, and that time in milliseconds.
pub(crate) fn time_of_day(text: &str) -> Option<(usize, i64)> {
    text.match_indices(':').find_map(|(colon, _)| {
        let at = colon.checked_sub(2)?;
        if text.get(at + 5..at + 6) != Some(":") {
            return None;
        }
        let number = |offset: usize, length: usize| {
            text.get(at + offset..at + offset + length)?
                .parse::<i64>()
                .ok()
        };
        let seconds = (number(0, 2)? * 60 + number(3, 2)?) * 60 + number(6, 2)?;
        let fraction = number(9, 3).filter(|_| text.get(at + 8..at + 9) == Some("."));
        Some((at, seconds * 1_000 + fraction.unwrap_or(0)))
    })
}

fn shift(line: &str, by_ms: i64) -> String {
    let Some((at, ms)) = time_of_day(line) else {
        return line.to_owned();
    };
    let ms = ms + by_ms;
    let mut time = format!(
        "{:02}:{:02}:{:02}",
        ms / 3_600_000,
        ms / 60_000 % 60,
        ms / 1_000 % 60
    );
    if line[at + 8..].starts_with('.') {
        time = format!("{time}.{:03}", ms % 1_000);
    }
    format!("{}{time}{}", &line[..at], &line[at + time.len()..])
}

/// Returns each leader and its term, in order.
pub(crate) fn leaders(report: &Report) -> Vec<(String, Option<u64>)> {
    let periods = report.periods.iter();
    let mut leaders: Vec<_> = periods
        .filter_map(|period| Some((period.leader.clone()?, period.term)))
        .collect();
    leaders.dedup();
    leaders
}

/// Returns the kind and the members of each finding.
pub(crate) fn findings(report: &Report) -> Vec<(FindingKind, Vec<String>)> {
    let findings = report.findings.iter();
    findings
        .map(|finding| (finding.kind, finding.members.clone()))
        .collect()
}

pub(crate) fn has_violation(report: &Report) -> bool {
    report
        .findings
        .iter()
        .any(|finding| finding.kind.is_violation())
}
