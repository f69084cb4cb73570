//! Tests that a program that misbehaves gets a clear error and leaves no process behind.

#![cfg(unix)]

use std::io::Read as _;
use std::process::{Command, Stdio};
use std::sync::mpsc::{self, Receiver};
use std::time::Duration;

use crate::common::python::{assert_contains, command, example, exits_with, install};
use crate::common::{file, json_lines, temp_path};

/// Shell code that completes the handshake, logs a line and reads the first `start`.
const STARTED: &str =
    r#"read input; echo '{"seq":1,"protocol":1,"name":"bad"}'; echo oops >&2; read input"#;

/// Shell code that starts a grandchild, which keeps the FIFO and the program's own pipes open.
const GRANDCHILD: &str = "exec 3>fifo; sleep 600 &";

const TIMEOUT: Duration = Duration::from_secs(60);

fn prepare() {
    install(&example(&[]));
    file("a.raft", b"servers 3\nuntil 100ms\n");
}

/// Runs `script` as the program, and returns the error message.
#[track_caller]
fn error(arguments: &str, script: &str) -> String {
    let output = command(arguments, &["sh", "-c", script]).output();
    let text = exits_with(2, &output.expect("the command runs"));
    assert!(text.len() < 30_000, "{} bytes", text.len());
    text
}

/// Watches the processes that have the FIFO open.
struct Fifo(Receiver<()>);

impl Fifo {
    fn create() -> Fifo {
        let path = temp_path("fifo");
        let _ = std::fs::remove_file(&path);
        let status = Command::new("mkfifo").arg(&path).status().expect("mkfifo");
        assert!(status.success());

        // Opening blocks until there is a writer, and reading ends once the last writer is gone.
        let (sender, receiver) = mpsc::channel();
        std::thread::spawn(move || {
            let mut fifo = std::fs::File::open(path).expect("the FIFO");
            sender.send(()).expect("the test waits");
            fifo.read_to_end(&mut Vec::new()).expect("its end");
        });
        Fifo(receiver)
    }

    fn wait_until_open(&self) {
        self.0.recv_timeout(TIMEOUT).expect("the program starts");
    }

    #[track_caller]
    fn assert_closes(&self) {
        let result = self.0.recv_timeout(TIMEOUT);
        assert_eq!(
            result,
            Err(mpsc::RecvTimeoutError::Disconnected),
            "a process is left"
        );
    }
}

#[test]
fn a_program_that_hangs_exits_or_floods_is_ended() {
    prepare();
    for (script, timeout, message) in [
        ("sleep 600", "1s", "did not reply within 1s"),
        ("exit 3", "60s", "exited without replying (exit status: 3)"),
        ("kill -KILL $$", "60s", "exited without replying (signal: 9"),
        (
            "yes",
            "60s",
            "not a JSON object (expected value at column 1)",
        ),
        (
            r"yes | tr -d '\n'",
            "60s",
            "wrote a line of more than 16 MiB",
        ),
        (
            "yes oops >&2",
            "60s",
            "wrote more than 1 MiB to standard error",
        ),
        (
            r#"yes '{"seq":2}'"#,
            "60s",
            "replied with `seq` 2 to input 3",
        ),
    ] {
        let fifo = Fifo::create();
        let arguments = format!("fuzz a.raft --seeds 0..1 --reply-timeout {timeout}");
        let text = error(&arguments, &format!("{GRANDCHILD} {STARTED}; {script}"));

        let context = [
            r#""type":"start""#,
            "standard error:\n    oops",
            "help: reproduce",
        ];
        assert_contains(&text, &[&[message][..], &context].concat());

        fifo.wait_until_open();
        fifo.assert_closes();
    }
}

#[test]
fn an_invalid_reply_is_quoted_and_its_field_is_named() {
    prepare();
    let all = r#""bad","capabilities":{"reports_status":true,"reports_log":true,"reports_messages":true}"#;
    let declaring = STARTED.replace(r#""bad""#, all);

    for (fields, message) in [
        (r#""output":[]"#, "unknown field `output`"),
        (
            r#""outputs":[7]"#,
            "invalid `outputs[0]`: expected an object",
        ),
        (
            r#""outputs":[{"type":"fsync"}]"#,
            "`outputs[0].type`: unknown variant `fsync`",
        ),
        (
            r#""outputs":[{"type":"sync"},{"type":"wake_at"}]"#,
            "without `outputs[1].time_us`",
        ),
        (
            r#""outputs":[{"type":"wake_at","time_us":1.5}]"#,
            "expected a non-negative integer",
        ),
        (
            r#""outputs":[{"type":"send","to":2,"message":null}]"#,
            "without `outputs[0].info`",
        ),
        (
            r#""status":{"commitIndex":1}"#,
            "unknown field `commitIndex`",
        ),
        (
            r#""status":{"followers":[{"id":-1}]}"#,
            "`status.followers[0].id`",
        ),
        (
            r#""log":{"first":1,"entries":[{"term":1,"cmd":1}]}"#,
            "`log.entries[0].cmd`",
        ),
    ] {
        let reply = format!(r#"{{"seq":2,{fields}}}"#);
        let text = error("run a.raft", &format!("{declaring}; echo '{reply}'"));
        let output = format!("output: {reply}\n");
        assert_contains(
            &text,
            &[message, &output, r#"last input: {"seq":2,"type":"start""#],
        );
    }

    for (script, message) in [
        (
            r#"echo '{"seq":2,"status":{}}'"#,
            "did not declare the capability `reports_status`",
        ),
        // A well-formed reply leaves the process running, so another seed may use it next.
        (
            r#"seq=2
            while echo '{"seq":'$seq',"outputs":[{"type":"send","to":9,"message":0}]}' && read input
            do seq=$((seq + 1)); done"#,
            "named server 9",
        ),
        (r"printf '\033[2J\377\n'", r"output: \u{1b}[2J"),
    ] {
        for subcommand in ["run a.raft", "shrink a.raft", "fuzz a.raft"] {
            assert_contains(
                &error(subcommand, &format!("{STARTED}; {script}")),
                &[message],
            );
        }
    }
}

#[test]
fn a_failed_handshake_is_explained() {
    prepare();
    let hello = |fields: &str| format!(r#"read input; echo '{{"seq":1,{fields}}}'"#);
    for (script, message) in [
        (
            "echo 'syntax error' >&2; exit 1".to_owned(),
            "\n    syntax error",
        ),
        ("cat".to_owned(), "replied without `name`"),
        (hello(r#""protocol":2"#), "speaks protocol version 2"),
        (hello(r#""protocol":1,"name":" ""#), "invalid `name`"),
        (
            hello(r#""protocol":1,"name":"x","capabilities":{"snapshot":true}"#),
            "`snapshot`",
        ),
    ] {
        assert_contains(&error("fuzz", &script), &[message, r#""type":"hello""#]);
    }

    assert_contains(
        &error("fuzz --reply-timeout 20ms", "sleep 600"),
        &["within 120ms"],
    );

    let missing = command("fuzz", &["./missing"])
        .output()
        .expect("the command runs");
    assert_contains(&exits_with(2, &missing), &["cannot start ./missing"]);
}

mod python {
    use super::*;

    /// The seed in which the program broke is left out, so that `--resume` runs it again.
    #[test]
    #[ignore = "needs Python; run by `cargo xtask test`"]
    fn the_seeds_before_an_error_are_kept() {
        prepare();
        let start = "def on_start(self, disk):";
        let exit = format!("{start}\n        if self.setup.node == 7: raise SystemExit(4)");
        file("raft.py", example(&[(start, &exit)]).as_bytes());

        let arguments = "fuzz a.raft --seeds 0..9 --threads 1 --json-lines a.jsonl";
        let text = error(arguments, "python3 -S raft.py");
        assert_contains(
            &text,
            &["missing: seeds 2..9", "error: seed 2 ", "exit status: 4"],
        );
        assert_eq!(json_lines(&temp_path("a.jsonl"))[0]["to"], 2);
    }

    #[test]
    #[ignore = "needs Python; run by `cargo xtask test`"]
    fn each_thread_uses_one_process() {
        prepare();
        let counted = ["sh", "-c", "echo 1 >> starts; exec python3 -S raft.py"];
        let output = command("fuzz a.raft --seeds 0..30 --threads 2", &counted).output();
        exits_with(0, &output.expect("the command runs"));
        assert!(json_lines(&temp_path("starts")).len() <= 2);
    }

    #[test]
    #[ignore = "needs Python; run by `cargo xtask test`"]
    fn no_process_is_left_after_success() {
        prepare();
        let fifo = Fifo::create();

        let script = format!("{GRANDCHILD} python3 -S raft.py; touch exited");
        let output = command("run a.raft", &["sh", "-c", &script]).output();
        exits_with(0, &output.expect("the command runs"));
        assert!(
            std::fs::exists(temp_path("exited")).expect("a path"),
            "it may exit by itself"
        );

        fifo.wait_until_open();
        fifo.assert_closes();
    }

    #[test]
    #[ignore = "needs Python; run by `cargo xtask test`"]
    fn no_process_is_left_after_a_signal() {
        use std::os::unix::process::CommandExt as _;

        prepare();
        let stubborn = format!("trap '' INT TERM; {STARTED}; {GRANDCHILD} sleep 600");
        let fuzzing = format!("{STARTED}; {GRANDCHILD} exec python3 -S replies.py");
        let replies = "import json, sys\nprint('{\"seq\":2}', flush=True)\n\
            for line in sys.stdin: print(json.dumps({'seq': json.loads(line)['seq']}), flush=True)\n";
        file("replies.py", replies.as_bytes());

        // This search is inconclusive however many seeds precede the signal.
        file("short.raft", b"servers 1\nuntil 1s\nat 2s settle");

        for (signal, arguments, script, code) in [
            // Not INT, which a background job inherits as ignored unless it installs a handler.
            ("TERM", "run a.raft", &stubborn, None),
            ("KILL", "fuzz --threads 1", &stubborn, None),
            (
                "INT",
                "fuzz short.raft --seeds 0..1000000000 --threads 1",
                &fuzzing,
                Some(1),
            ),
        ] {
            let fifo = Fifo::create();
            let mut child = command(arguments, &["sh", "-c", script])
                .process_group(0)
                .stdout(Stdio::null())
                .stderr(Stdio::null())
                .spawn()
                .expect("the command runs");
            fifo.wait_until_open();

            // Like a terminal, signal the whole process group.
            let kill = format!("kill -s {signal} -- -{}", child.id());
            let status = Command::new("sh").args(["-c", &kill]).status().expect("sh");
            assert!(status.success());

            assert_eq!(child.wait().expect("it ends").code(), code, "{arguments}");
            fifo.assert_closes();
        }
    }
}
