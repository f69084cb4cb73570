//! `cargo xtask serve`: serves the playground and the documentation (the book) locally. It uses the
//! development server of Trunk, a build tool for Rust web apps.

use std::net::TcpListener;
use std::path::Path;
use std::process::{Child, Command};
use std::time::{Duration, SystemTime};

use clap::Args;

use crate::TaskResult;
use crate::build::{bundles, site};
use crate::install::tools;
use crate::process::{copy_folder, files_in, format_command, run as run_command};

/// The folder of the development build. `dist/` is reserved for the optimized one.
pub(crate) const SITE: &str = "target/serve";
/// The book is kept here, because Trunk empties [`SITE`] on every rebuild.
const BOOK: &str = "target/serve-book";
/// Stands in for the book while the CLI, its preprocessor, is compiling.
const BOOK_PLACEHOLDER: &str = "<!doctype html><html lang=en><meta http-equiv=refresh content=5>\
    <title>Raftworks</title><p>The book is being built. The terminal shows the progress.";
const POLL_INTERVAL: Duration = Duration::from_millis(500);

/// Options of `cargo xtask serve`.
#[derive(Args)]
pub(crate) struct ServeArguments {
    /// Port to listen on; falls back to the next free port
    #[arg(long, default_value_t = 8080)]
    port: u16,
    /// Build with optimizations
    #[arg(long)]
    release: bool,
}

/// Serves the playground until Trunk exits.
pub(crate) fn run(arguments: &ServeArguments) -> TaskResult {
    let ServeArguments { port, release } = *arguments;
    // These two report a missing Rust target or npm. Installing the tools can take minutes.
    tools::wasm_target()?;
    let mut bundled_at = None;
    bundle_if_changed(&mut bundled_at);
    let mut command = trunk("serve")?;
    let port = free_port(port)?;
    command.args(["--port", &port.to_string()]);
    command.args(release.then_some("--release"));
    println!("$ {}", format_command(&command));
    let started = SystemTime::now();
    let trunk = command.spawn();
    let mut trunk = trunk.map_err(|error| format!("cannot run trunk: {error}"))?;

    let index = Path::new(SITE).join("index.html");
    let is_built = || {
        index
            .metadata()
            .and_then(|metadata| metadata.modified())
            .is_ok_and(|modified| modified > started)
    };
    while !is_built() {
        if !is_still_running(&mut trunk)? {
            return Ok(());
        }
    }
    let url = format!("http://127.0.0.1:{port}/");
    println!("\nThe playground is at {url} (reload it after a change; Ctrl+C stops the server).");
    println!("Building the book in the meantime.\n");
    let served_book = Path::new(SITE).join("book");
    if let Err(error) = write_placeholders(&served_book) {
        println!("{error}");
    }
    let has_book = site::book(Path::new(BOOK), Some(&url), None);
    match &has_book {
        Ok(()) => println!("\nThe playground is at {url} and the book is at {url}book/"),
        Err(error) => println!("\n{error}\nThe playground is at {url}, without the book."),
    }
    let _ = std::fs::remove_dir_all(&served_book);
    loop {
        bundle_if_changed(&mut bundled_at);
        if has_book.is_ok() && !served_book.exists() && copy_folder(BOOK, &served_book).is_err() {
            // Trunk emptied the folder during the copy. Start again on the next round.
            let _ = std::fs::remove_dir_all(&served_book);
        }
        if !is_still_running(&mut trunk)? {
            return Ok(());
        }
    }
}

/// Builds the files that [`run`] serves, for the tests.
pub(crate) fn build() -> TaskResult {
    bundles::build()?;
    run_command(&mut trunk("build")?)?;
    site::book(
        &Path::new(SITE).join("book"),
        None,
        Some(site::test_preprocessor()?),
    )
}

/// Installs the build tools, and returns a Trunk command for the development build.
fn trunk(subcommand: &str) -> TaskResult<Command> {
    // Trunk does not create the parents of its output folder.
    std::fs::create_dir_all(SITE).map_err(|error| format!("{SITE}: {error}"))?;
    let mut command = Command::new("trunk");
    command.args([subcommand, "--dist", SITE]);
    command.env("PATH", tools::for_playground(false)?.path);
    Ok(command)
}

/// Writes [`BOOK_PLACEHOLDER`] at the address of each page of the book.
fn write_placeholders(book: &Path) -> TaskResult {
    let mut sources = files_in("docs")?;
    sources.retain(|file| file.extension() == Some("md".as_ref()));
    let pages = sources
        .iter()
        .filter_map(|file| file.strip_prefix("docs").ok());
    for page in pages.chain([Path::new("index")]) {
        let file = book.join(page).with_extension("html");
        std::fs::create_dir_all(file.parent().unwrap_or(book))
            .and_then(|()| std::fs::write(&file, BOOK_PLACEHOLDER))
            .map_err(|error| format!("{}: {error}", file.display()))?;
    }
    Ok(())
}

/// Bundles the npm packages if their sources have changed since `bundled_at`. A failure affects only
/// the Build tab, so the server continues.
fn bundle_if_changed(bundled_at: &mut Option<SystemTime>) {
    let changed_at = bundles::last_change();
    if std::mem::replace(bundled_at, changed_at) != changed_at
        && let Err(error) = bundles::build()
    {
        println!("{error}");
    }
}

/// Waits for one poll interval. Fails if Trunk has exited with an error.
fn is_still_running(trunk: &mut Child) -> TaskResult<bool> {
    std::thread::sleep(POLL_INTERVAL);
    match trunk.try_wait().map_err(|error| error.to_string())? {
        Some(status) if !status.success() => Err(format!("trunk serve failed: {status}")),
        status => Ok(status.is_none()),
    }
}

fn free_port(wanted: u16) -> TaskResult<u16> {
    let mut ports = wanted..=wanted.saturating_add(50);
    let free = ports.find(|&port| TcpListener::bind(("127.0.0.1", port)).is_ok());
    free.ok_or_else(|| format!("no free port at or above {wanted}; choose another with --port"))
}
