//! Tests that files give the same result as Windows saves them, or an error that names the cause.

use std::fs;
use std::process::{Command, Output};

use raftworks_scenario::MAX_TEXT_BYTES;
use raftworks_scenario::recording::Recording;
use raftworks_stages::Stage;
use raftworks_stages::javascript::MAX_SOURCE_BYTES;

use crate::common::{
    assert_stderr_contains, assert_stdout_contains, file, json, stderr, stdout, temp_path, words,
};

const SCENARIO: &str = "title \"Café 🙂\"\nservers 3\nuntil 1s\nat 500ms write x=é\n";
const RECORDING: &str = include_str!("../../../docs/recordings/noraft-0.4.0.raftrec");
const RESUME: &str = "fuzz --seeds 0..3 --resume --json-lines input";

/// The encodings that a byte order mark can name.
pub(crate) const MARKED: [fn(&str) -> Vec<u8>; 3] = [utf8_with_mark, utf16_le, utf16_be];

fn utf8_with_mark(text: &str) -> Vec<u8> {
    format!("\u{feff}{text}").into_bytes()
}

fn utf16_le(text: &str) -> Vec<u8> {
    let text = format!("\u{feff}{text}");
    text.encode_utf16().flat_map(u16::to_le_bytes).collect()
}

fn utf16_be(text: &str) -> Vec<u8> {
    let text = format!("\u{feff}{text}");
    text.encode_utf16().flat_map(u16::to_be_bytes).collect()
}

fn latin_1(text: &str) -> Vec<u8> {
    text.chars().map(|c| c.try_into().unwrap_or(b'?')).collect()
}

/// Runs `command` in the test's directory, where `bytes` are both the file `input` and standard input.
fn run_on(command: &str, bytes: &[u8]) -> Output {
    Command::new(env!("CARGO_BIN_EXE_raftworks"))
        .args(words(command))
        .stdin(fs::File::open(file("input", bytes)).unwrap())
        .current_dir(temp_path(""))
        .output()
        .expect("the command runs")
}

#[track_caller]
fn assert_same_in_every_form(command: &str, text: &str) {
    let clean = run_on(command, text.as_bytes());
    assert!(clean.status.success(), "{}", stderr(&clean));

    let crlf = text.replace('\n', "\r\n");
    assert_eq!(run_on(command, crlf.as_bytes()), clean, "{command}");
    for encode in MARKED {
        assert_eq!(run_on(command, &encode(text)), clean, "{command}");
        assert_eq!(run_on(command, &encode(&crlf)), clean, "{command}");
    }
}

#[track_caller]
fn assert_refused(command: &str, bytes: &[u8], message: &str) {
    let output = run_on(command, bytes);
    assert_eq!(output.status.code(), Some(2), "{command}");
    assert_stderr_contains(&output, message);
    assert!(fs::read(temp_path("input")).unwrap() == bytes, "{command}");
}

#[test]
fn a_scenario_is_read_in_every_form() {
    for command in ["run --json input", "run --json -", "render input"] {
        assert_same_in_every_form(command, SCENARIO);
    }
}

#[test]
fn a_recording_is_recognized_and_played_in_every_form() {
    assert_same_in_every_form("render input --at 0s", RECORDING);
    assert_refused("run input", &utf16_le(RECORDING), "is a recording");
}

#[test]
fn a_build_file_is_read_in_every_form() {
    let command = "test --stage 1 --seeds 0..0 input";
    assert_same_in_every_form(command, Stage::Election.solution());
}

#[test]
fn undecodable_bytes_are_named_with_their_line() {
    for line_end in ["\n", "\r\n", "\r"] {
        let text = ["servers 3", "", "at 1s write x=é"].join(line_end);
        for command in ["run input", "run -", "fmt input", "fmt --stdin"] {
            assert_refused(command, &latin_1(&text), "line 3 is not UTF-8 text");
        }
    }

    let cut_off = [utf16_le("servers 3\n"), vec![b'a']].concat();
    assert_refused("run input", &cut_off, "line 2 is not UTF-16LE text");

    let recording = latin_1(&RECORDING.replacen("noraft", "noräft", 1));
    assert_refused("render input", &recording, "is not UTF-8 text");
}

#[test]
fn a_replacement_character_in_the_file_is_text() {
    assert_same_in_every_form("run input", "servers 1\nuntil 1s\n# \u{fffd}\n");
}

#[test]
fn a_build_file_with_undecodable_bytes_gets_a_warning_and_a_report() {
    let output = run_on("test --stage 1 input", &latin_1("\nlet é;"));
    assert_eq!(output.status.code(), Some(1));
    assert_stderr_contains(&output, "warning: input: line 2 is not UTF-8 text");
}

#[test]
fn a_large_file_is_never_cut_off_silently() {
    let scenario = format!("servers 3\n{}", "\n".repeat(MAX_TEXT_BYTES / 2));
    assert_refused("run input", &utf16_le(&scenario), "exceeds the limit");

    let recording = RECORDING.to_owned() + &" ".repeat(Recording::MAX_BYTES);
    assert_refused("render input", recording.as_bytes(), "exceeds the limit");

    let code = Stage::Election.solution().to_owned() + &" ".repeat(2 * MAX_SOURCE_BYTES);
    let output = run_on("test --stage 1 input", &utf16_le(&code));
    assert_stdout_contains(&output, "The file is too large");
}

#[test]
fn fmt_keeps_the_encoding_and_the_mark() {
    let untidy = SCENARIO.replace("servers 3", "servers   3");
    for encode in MARKED {
        let status = |text| run_on("fmt --check input", &encode(text)).status.code();
        assert_eq!((status(SCENARIO), status(&untidy)), (Some(0), Some(1)));

        assert!(run_on("fmt input", &encode(&untidy)).status.success());
        assert_eq!(fs::read(temp_path("input")).unwrap(), encode(SCENARIO));
        assert_eq!(stdout(&run_on("fmt --stdin", &encode(&untidy))), SCENARIO);
    }
}

/// Returns a result file with a line for each of the seeds 0 and 1.
fn results() -> String {
    let output = run_on("fuzz --seeds 0..2 --chunk 1 --json-lines input", b"");
    assert!(output.status.success(), "{}", stderr(&output));
    fs::read_to_string(temp_path("input")).unwrap()
}

#[test]
fn results_may_have_a_utf8_mark() {
    let results = results();
    let clean = run_on("merge input", results.as_bytes());
    assert_stdout_contains(&clean, "PASSED: 2 seeds");

    let concatenated = results.split_inclusive('\n').flat_map(utf8_with_mark);
    for bytes in [
        utf8_with_mark(&results),
        utf8_with_mark(&results.replace('\n', "\r\n")),
        concatenated.collect(),
    ] {
        assert_eq!(run_on("merge input", &bytes), clean);
        assert_eq!(run_on("merge -", &bytes), clean);
    }

    let first_line = results.lines().next().unwrap();
    for text in [results.as_str(), first_line, &first_line[..40], ""] {
        let resumed = run_on(RESUME, &utf8_with_mark(text));
        assert!(resumed.status.success(), "{}", stderr(&resumed));

        let merged = json(&["merge", "--json", &temp_path("input")]);
        assert_eq!(merged["seeds"], 3);
        assert_eq!(merged["duplicates"], 0);
    }
}

#[test]
fn results_in_another_encoding_are_refused() {
    let results = results();
    let first_line = results.lines().next().unwrap();
    for bytes in [
        utf16_le(&results),
        utf16_be(&results),
        utf16_le(first_line),
        utf16_le(&results.replace("{\"caveats\"", "{ \"caveats\"")),
        latin_1(&results.replace("swarm", "swärm")),
    ] {
        for command in ["merge input", "merge -", RESUME] {
            assert_refused(command, &bytes, "result files must be UTF-8");
        }
    }
}

#[test]
fn only_an_unfinished_result_counts_as_truncated() {
    let results = results();
    let in_a_character = [results.as_bytes(), b"{\"caveats\":[\"\xc3"].concat();
    assert_stdout_contains(&run_on("merge input", &in_a_character), "PASSED: 2 seeds");

    let long_line = format!("{}{results}", " ".repeat(1 << 20));
    assert_refused("merge input", long_line.as_bytes(), "longer than 1 MiB");

    let one_line = results.replace('\n', "\r");
    for command in ["merge input", RESUME] {
        assert_refused(command, one_line.as_bytes(), "one JSON object on each line");
    }
}
