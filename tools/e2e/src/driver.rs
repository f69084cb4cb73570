//! Starts the WebDriver server for each supported browser on a free port, and kills it on drop.

use std::fmt::{self, Display};
use std::io::{BufRead, BufReader};
use std::net::{TcpListener, TcpStream};
use std::process::{Child, ChildStdout, Command, Stdio};
use std::time::{Duration, Instant};

/// Timeout for a driver to start listening.
const STARTUP_TIMEOUT: Duration = Duration::from_secs(30);

/// A supported browser.
#[derive(Clone, Copy, PartialEq, Eq, Debug, clap::ValueEnum)]
pub(crate) enum BrowserKind {
    /// Chromium, via chromedriver
    Chromium,
    /// Firefox, via geckodriver
    Firefox,
    /// The GTK port of WebKit, on a virtual display
    Webkit,
}

impl Display for BrowserKind {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(match self {
            BrowserKind::Chromium => "Chromium",
            BrowserKind::Firefox => "Firefox",
            BrowserKind::Webkit => "WebKit",
        })
    }
}

/// A running WebDriver server. Dropping it kills the processes that were started for it.
pub(crate) struct WebDriver {
    pub(crate) kind: BrowserKind,
    port: u16,
    _processes: Processes,
}

impl WebDriver {
    /// Starts the driver named by `CHROMEDRIVER`, `GECKODRIVER` or `WEBKITDRIVER`, or else the one
    /// on `PATH`.
    pub(crate) fn start(kind: BrowserKind) -> Result<WebDriver, String> {
        let mut processes = Processes::default();
        let port = match kind {
            BrowserKind::Chromium => processes.start_chromium()?,
            BrowserKind::Firefox => processes.start_firefox()?,
            BrowserKind::Webkit => processes.start_webkit()?,
        };
        Ok(WebDriver {
            kind,
            port,
            _processes: processes,
        })
    }

    pub(crate) fn url(&self) -> String {
        format!("http://127.0.0.1:{}", self.port)
    }
}

/// Child processes, which are killed on drop, also if a later one fails to start.
#[derive(Default)]
struct Processes(Vec<Child>);

impl Processes {
    fn start_chromium(&mut self) -> Result<u16, String> {
        let mut command = program("CHROMEDRIVER", "chromedriver");
        self.spawn_and_wait_for(command.arg("--port=0"), |line| {
            let (_, port) = line.split_once("started successfully on port ")?;
            port.trim_end_matches('.').trim().parse().ok()
        })
    }

    fn start_firefox(&mut self) -> Result<u16, String> {
        let mut command = program("GECKODRIVER", "geckodriver");
        // The WebSocket is unused, but needs a free port so that several drivers can run at once.
        command.args(["--port", "0", "--websocket-port", "0"]);
        self.spawn_and_wait_for(&mut command, |line| {
            let (_, address) = line.split_once("Listening on ")?;
            address.rsplit(':').next()?.trim().parse().ok()
        })
    }

    /// Starts a virtual display and the WebKit driver on it, and returns the driver's port.
    fn start_webkit(&mut self) -> Result<u16, String> {
        let mut screen = Command::new("Xvfb");
        screen.args(["-displayfd", "1", "-screen", "0", "1600x1200x24"]);
        screen.args(["-nolisten", "tcp"]);
        let display: u32 = self.spawn_and_wait_for(&mut screen, |line| line.trim().parse().ok())?;

        // This driver cannot pick a free port itself.
        let port = TcpListener::bind("127.0.0.1:0")
            .and_then(|listener| listener.local_addr())
            .map_err(|error| error.to_string())?
            .port();

        let mut command = program("WEBKITDRIVER", "WebKitWebDriver");
        command.args(["--host=127.0.0.1", &format!("--port={port}")]);
        command.env("DISPLAY", format!(":{display}"));

        // There is no GPU and no desktop session.
        command.env("LIBGL_ALWAYS_SOFTWARE", "1");
        command
            .env("NO_AT_BRIDGE", "1")
            .env("GSETTINGS_BACKEND", "memory");

        // Run WebAssembly in the baseline compiler only. With two cores, WebKitGTK 2.50 leaves hot
        // code in its interpreter while the optimizing compiler is busy, and tests time out.
        for tier in ["JSC_useWasmIPInt", "JSC_useWasmLLInt", "JSC_useOMGJIT"] {
            command.env(tier, "false");
        }

        command.stdout(Stdio::null());
        self.spawn(&mut command)?;

        let start = Instant::now();
        while TcpStream::connect(("127.0.0.1", port)).is_err() {
            if start.elapsed() > STARTUP_TIMEOUT {
                return Err(
                    "timed out waiting for WebKitWebDriver to accept connections".to_owned(),
                );
            }
            std::thread::yield_now();
        }
        Ok(port)
    }

    /// Returns the program's standard output, if that is a pipe.
    fn spawn(&mut self, command: &mut Command) -> Result<Option<ChildStdout>, String> {
        let mut process = command.stderr(Stdio::null()).spawn().map_err(|error| {
            let program = command.get_program().to_string_lossy();
            format!("cannot start {program}: {error}; the steps of `cargo xtask` install it")
        })?;
        let output = process.stdout.take();
        self.0.push(process);
        Ok(output)
    }

    /// Spawns a program and reads its output until `find` returns a value for a line.
    fn spawn_and_wait_for<T>(
        &mut self,
        command: &mut Command,
        find: impl Fn(&str) -> Option<T>,
    ) -> Result<T, String> {
        let output = self
            .spawn(command.stdout(Stdio::piped()))?
            .ok_or("cannot capture the driver's stdout")?;

        let mut lines = BufReader::new(output).lines().map_while(Result::ok);
        let found = lines.find_map(|line| find(&line));
        // Drain the remaining output so that the process never blocks on a full pipe.
        std::thread::spawn(move || lines.for_each(drop));

        found.ok_or_else(|| {
            let program = command.get_program().to_string_lossy();
            format!("{program} failed to start")
        })
    }
}

fn program(variable: &str, default: &str) -> Command {
    Command::new(std::env::var(variable).unwrap_or_else(|_| default.to_owned()))
}

impl Drop for Processes {
    fn drop(&mut self) {
        // Reverse order, so that the virtual display outlives the driver.
        for process in self.0.iter_mut().rev() {
            let _ = process.kill();
            let _ = process.wait();
        }
    }
}
