//! Starts the WebDriver server for each supported browser on a free port, and kills it on drop.

use std::fmt::{self, Display};
use std::io::{BufRead, BufReader};
use std::net::{TcpListener, TcpStream};
use std::process::{Child, Command, Stdio};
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
    processes: Vec<Child>,
    port: u16,
}

impl WebDriver {
    /// Starts the driver named by `CHROMEDRIVER`, `GECKODRIVER` or `WEBKITDRIVER`, or else the one
    /// on `PATH`.
    pub(crate) fn start(kind: BrowserKind) -> Result<WebDriver, String> {
        let mut driver = WebDriver {
            kind,
            processes: Vec::new(),
            port: 0,
        };
        driver.port = match kind {
            BrowserKind::Chromium => driver.start_chromium()?,
            BrowserKind::Firefox => driver.start_firefox()?,
            BrowserKind::Webkit => driver.start_webkit()?,
        };
        Ok(driver)
    }

    /// Starts chromedriver, and returns its port.
    fn start_chromium(&mut self) -> Result<u16, String> {
        let mut command = program("CHROMEDRIVER", "chromedriver");
        self.spawn_and_wait_for(command.arg("--port=0"), |line| {
            let (_, port) = line.split_once("started successfully on port ")?;
            port.trim_end_matches('.').trim().parse().ok()
        })
    }

    /// Starts geckodriver, and returns its port.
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

    fn spawn(&mut self, command: &mut Command) -> Result<&mut Child, String> {
        let process = command.stderr(Stdio::null()).spawn().map_err(|error| {
            let program = command.get_program().to_string_lossy();
            format!("cannot start {program}: {error}; the steps of `cargo xtask` install it")
        })?;
        self.processes.push(process);
        self.processes.last_mut().ok_or_else(String::new)
    }

    /// Spawns a program and reads its output until `find` returns a value for a line.
    fn spawn_and_wait_for<T>(
        &mut self,
        command: &mut Command,
        find: impl Fn(&str) -> Option<T>,
    ) -> Result<T, String> {
        let process = self.spawn(command.stdout(Stdio::piped()))?;
        let output = process
            .stdout
            .take()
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

    /// Returns the URL of the server.
    pub(crate) fn url(&self) -> String {
        format!("http://127.0.0.1:{}", self.port)
    }
}

fn program(variable: &str, default: &str) -> Command {
    Command::new(std::env::var(variable).unwrap_or_else(|_| default.to_owned()))
}

impl Drop for WebDriver {
    fn drop(&mut self) {
        // Reverse order, so that the virtual display outlives the driver.
        for process in self.processes.iter_mut().rev() {
            let _ = process.kill();
            let _ = process.wait();
        }
    }
}
