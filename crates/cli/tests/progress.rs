//! Tests the progress of `run`, `render` and `shrink` on a pseudo-terminal.
//!
//! The scenario comes from a named pipe, so a command takes as long as the test wants.

#![cfg(unix)]

use std::fs::{self, File};
use std::io::Read as _;
use std::process::{Child, Command, Stdio};
use std::sync::mpsc::{self, Receiver, RecvTimeoutError};
use std::thread;
use std::time::{Duration, Instant};

use rustix::fs::{Mode, OFlags};
use rustix::pty::{self, OpenptFlags};

use crate::common::{raftworks, scenario, stderr, stdout, temp_path};

const CLEAR_LINE: &str = "\r\x1b[2K";
/// The time after which a silent command counts as hung.
const TIMEOUT: Duration = Duration::from_secs(120);

/// A command whose standard output and standard error are a terminal.
struct Terminal {
    child: Child,
    bytes: Receiver<u8>,
    output: Vec<u8>,
}

impl Terminal {
    fn run(arguments: &[&str]) -> Terminal {
        let controller = pty::openpt(OpenptFlags::RDWR | OpenptFlags::NOCTTY).unwrap();
        pty::grantpt(&controller).unwrap();
        pty::unlockpt(&controller).unwrap();
        let name = pty::ptsname(&controller, Vec::new()).unwrap();
        let flags = OFlags::RDWR | OFlags::NOCTTY | OFlags::CLOEXEC;
        let device = rustix::fs::open(&name, flags, Mode::empty()).unwrap();

        let child = Command::new(env!("CARGO_BIN_EXE_raftworks"))
            .args(arguments)
            .env("TERM", "xterm")
            .stdout(device.try_clone().unwrap())
            .stderr(device)
            .spawn()
            .expect("the command runs");

        let (sender, bytes) = mpsc::channel();
        thread::spawn(move || {
            let reader = std::io::BufReader::new(File::from(controller));
            let mut bytes = reader.bytes().map_while(Result::ok);
            bytes.try_for_each(|byte| sender.send(byte))
        });
        Terminal {
            child,
            bytes,
            output: Vec::new(),
        }
    }

    fn text(&self) -> String {
        String::from_utf8_lossy(&self.output).replace("\r\n", "\n")
    }

    /// Reads one byte. Returns `false` if the command has ended.
    fn read(&mut self) -> bool {
        match self.bytes.recv_timeout(TIMEOUT) {
            Ok(byte) => self.output.push(byte),
            Err(RecvTimeoutError::Disconnected) => return false,
            Err(RecvTimeoutError::Timeout) => panic!("no output after {:?}", self.text()),
        }
        true
    }

    fn wait_for(&mut self, text: &str) {
        while !self.output.ends_with(text.as_bytes()) {
            assert!(self.read(), "{text:?} is not in {:?}", self.text());
        }
    }

    /// Waits for the end, and returns the text that has not been erased.
    fn final_screen(mut self) -> String {
        while self.read() {}
        let text = self.text();
        let lines = text.split_inclusive('\n');
        lines
            .map(|line| line.rsplit(CLEAR_LINE).next().unwrap())
            .collect()
    }
}

impl Drop for Terminal {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

fn named_pipe(name: &str) -> String {
    let path = temp_path(name);
    let _ = fs::remove_file(&path);
    let status = Command::new("mkfifo").arg(&path).status().unwrap();
    assert!(status.success());
    path
}

/// Checks that `command` shows `activity`, and then the `details` once it has its scenario.
fn assert_shows_progress(command: &str, activity: &str, details: &str) {
    let scenario = scenario("rules/one-vote");
    let text = fs::read(&scenario).unwrap();
    let plain = raftworks(&[command, &scenario]);

    let piped_input = named_pipe("piped.raft");
    let piped = Command::new(env!("CARGO_BIN_EXE_raftworks"))
        .args([command, &piped_input])
        .env("TERM", "xterm")
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .expect("the command runs");
    // Opening waits for the command, which is therefore older than the one on the terminal.
    let piped_writer = File::create(&piped_input).unwrap();

    let input = named_pipe("input.raft");
    let start = Instant::now();
    let mut terminal = Terminal::run(&[command, &input]);
    terminal.read();
    let delay = start.elapsed();
    terminal.wait_for(activity);
    // The second frame shows that the spinner moves while the command is busy.
    terminal.wait_for(CLEAR_LINE);

    fs::write(&piped_input, &text).unwrap();
    drop(piped_writer);
    assert_eq!(piped.wait_with_output().unwrap(), plain);

    fs::write(&input, &text).unwrap();
    terminal.wait_for(details);
    assert_eq!(terminal.final_screen(), stdout(&plain) + &stderr(&plain));
    assert!(delay >= Duration::from_secs(2), "{delay:?}");
}

#[test]
fn run_shows_progress_only_on_a_terminal() {
    assert_shows_progress("run", "simulating", " s of ");
}

#[test]
fn render_shows_progress_only_on_a_terminal() {
    assert_shows_progress("render", "simulating", "drawing");
}

#[test]
fn shrink_shows_progress_only_on_a_terminal() {
    assert_shows_progress("shrink", "shrinking", " after ");
}

#[test]
fn messages_get_lines_of_their_own() {
    let input = named_pipe("input.raft");
    let mut terminal = Terminal::run(&["run", &input, "--", "sh", "-c", "echo starting >&2"]);
    terminal.wait_for("simulating");
    fs::write(&input, "servers 3\n").unwrap();

    let screen = terminal.final_screen();
    assert!(screen.starts_with("starting\nerror: "), "{screen:?}");
    assert!(!screen.contains("simulating"), "{screen:?}");
}
