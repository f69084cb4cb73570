//! Ends a child process together with its descendants, such as the program behind `sh -c` or
//! `go run`.
//!
//! On Unix, the child leads a process group of its own. A small shell, the *guard*, waits for the
//! end of a pipe from this process and then kills the group. The pipe also ends if this process is
//! interrupted, killed or aborted, so no signal handler is needed.
//!
//! On Windows, `taskkill` ends the tree, and the console sends Ctrl-C to all of its processes.

use std::io;
use std::process::{Child, Command, ExitStatus, Stdio};
use std::thread;
use std::time::{Duration, Instant};

const POLL_INTERVAL: Duration = Duration::from_millis(2);

/// A child process and its descendants. Dropping it kills them.
pub(super) struct ProcessTree {
    pub(super) child: Child,
    /// `None` after the kill, or on a system without a shell, where only the child is killed.
    #[cfg(unix)]
    guard: Option<Child>,
}

impl ProcessTree {
    /// Waits up to `timeout` for the child to exit.
    pub(super) fn wait(&mut self, timeout: Duration) -> Option<ExitStatus> {
        let start = Instant::now();
        loop {
            let status = self.child.try_wait().ok()?;
            if status.is_some() || start.elapsed() >= timeout {
                return status;
            }
            thread::sleep(POLL_INTERVAL);
        }
    }

    /// Kills all processes that are still running.
    pub(super) fn kill(&mut self) {
        self.kill_descendants();
        // These calls fail only if the child is already gone.
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

#[cfg(unix)]
impl ProcessTree {
    pub(super) fn spawn(command: &mut Command) -> io::Result<ProcessTree> {
        use std::io::Write as _;
        use std::os::unix::process::CommandExt as _;

        // The first `read` receives the ID of the group, and the second waits for the pipe to end.
        const GUARD: &str = r#"read group || exit; read end; kill -s KILL -- "-$group""#;
        let mut shell = Command::new("/bin/sh");
        shell
            .args(["-c", GUARD])
            .process_group(0)
            .stdin(Stdio::piped());
        let mut guard = silence(&mut shell).spawn().ok();

        // Without a guard, the child stays in our group, where Ctrl-C still reaches it.
        if guard.is_some() {
            command.process_group(0);
        }
        let child = command.spawn().inspect_err(|_| release(guard.take()))?;
        let tree = ProcessTree { child, guard };

        // The child leads its group, so its id is also the group's.
        if let Some(mut pipe) = tree.guard.as_ref().and_then(|guard| guard.stdin.as_ref()) {
            pipe.write_all(format!("{}\n", tree.child.id()).as_bytes())?;
        }
        Ok(tree)
    }

    fn kill_descendants(&mut self) {
        release(self.guard.take());
    }
}

/// Closes the guard's pipe, and waits until it has killed the group.
#[cfg(unix)]
fn release(guard: Option<Child>) {
    if let Some(mut guard) = guard {
        // `wait` closes standard input first.
        let _ = guard.wait();
    }
}

#[cfg(not(unix))]
impl ProcessTree {
    pub(super) fn spawn(command: &mut Command) -> io::Result<ProcessTree> {
        let child = command.spawn()?;
        Ok(ProcessTree { child })
    }

    fn kill_descendants(&mut self) {
        if matches!(self.child.try_wait(), Ok(None)) {
            let mut taskkill = Command::new("taskkill");
            taskkill.args(["/T", "/F", "/PID", &self.child.id().to_string()]);
            let _ = silence(&mut taskkill).status();
        }
    }
}

fn silence(command: &mut Command) -> &mut Command {
    command.stdout(Stdio::null()).stderr(Stdio::null())
}

impl Drop for ProcessTree {
    fn drop(&mut self) {
        self.kill();
    }
}
