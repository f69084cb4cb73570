//! `cargo xtask serve`: serves the playground and the documentation (the book) locally. It uses the
//! development server of Trunk, a build tool for Rust web apps.

use std::net::{TcpListener, TcpStream};
use std::path::{Path, PathBuf};
use std::process::{Child, Command};
use std::time::{Duration, SystemTime};

use clap::Args;

use crate::TaskResult;
use crate::build::bundles;
use crate::build::site::{self, BookOptions, Findings};
use crate::install::tools;
use crate::process::{command, copy_folder, files_in, format_command, run as run_command};
use crate::workspace::target;

/// Stands in for the book while the CLI, its preprocessor, is compiling.
const BOOK_PLACEHOLDER: &str = "<!doctype html><html lang=en><meta http-equiv=refresh content=5>\
    <title>Raftworks</title><p>The book is being built. The terminal shows the progress.";
/// The address in `Trunk.toml`.
const HOST: &str = "127.0.0.1";
/// Number of ports to try above the requested one.
const FALLBACK_PORTS: u16 = 50;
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

/// Returns the folder of the development build. `dist/` is reserved for the optimized one.
pub(crate) fn site_folder() -> PathBuf {
    target("serve")
}

/// Serves the playground until Trunk exits.
pub(crate) fn run(arguments: &ServeArguments) -> TaskResult {
    println!("The first run takes several minutes. Later runs start in seconds.");
    println!("\n[1/3] Installing the build tools");
    // Report a missing Rust target or npm first, because installing Trunk can take minutes.
    tools::wasm_target()?;
    let mut bundled_at = None;
    bundle_if_changed(&mut bundled_at);

    let mut serve = trunk("serve")?;

    println!("\n[2/3] Building the playground");
    let port = free_port(arguments.port)?;
    serve.args(["--port", &port.to_string()]);
    serve.args(arguments.release.then_some("--release"));
    let mut trunk = start_server(&mut serve, port)?;

    let url = format!("http://{HOST}:{port}/");
    println!("\nThe playground is at {url} (reload it after a change; Ctrl+C stops the server).");
    let served_book = site_folder().join("book");
    let book = build_book(&served_book, &url);

    loop {
        std::thread::sleep(POLL_INTERVAL);
        if has_exited(&mut trunk)? {
            return Ok(());
        }

        bundle_if_changed(&mut bundled_at);
        if let Some(book) = &book {
            restore_book(book, &served_book);
        }
    }
}

/// Copies the book back after Trunk has emptied its folder, as each successful rebuild does.
fn restore_book(book: &Path, served_book: &Path) {
    if served_book.exists() {
        return;
    }

    // Another rebuild can interrupt the copy. Remove what is left, so that the next call retries.
    let copied = copy_folder(book, served_book);
    if copied.is_err() {
        let _ = std::fs::remove_dir_all(served_book);
    }
}

/// Builds the files that [`run`] serves, for the tests.
pub(crate) fn build() -> TaskResult {
    bundles::build()?;
    run_command(&mut trunk("build")?)?;
    site::book(&site_folder().join("book"), &book_options(None))
}

/// Installs the build tools, and returns a Trunk command for the development build.
fn trunk(subcommand: &str) -> TaskResult<Command> {
    let mut trunk = command("trunk");
    trunk.args([subcommand, "--dist"]).arg(site_folder());
    trunk.env("PATH", tools::for_development_build()?);
    Ok(trunk)
}

/// Starts `trunk serve`, and waits for its first build. Stops it if that build fails.
fn start_server(serve: &mut Command, port: u16) -> TaskResult<Child> {
    // Only a successful build writes this file.
    let index = site_folder().join("index.html");
    let _ = std::fs::remove_file(&index);

    println!("$ {}", format_command(serve));
    let mut trunk = serve
        .spawn()
        .map_err(|error| format!("cannot run trunk: {error}"))?;

    // Trunk starts to listen after its first build, even if that build has failed.
    while !has_listener(port) {
        std::thread::sleep(POLL_INTERVAL);
        if has_exited(&mut trunk)? {
            return Err("trunk serve stopped before it had built the playground".to_owned());
        }
    }

    if !index.is_file() {
        let _ = trunk.kill();
        let _ = trunk.wait();
        return Err(format!(
            "the playground failed to build; see the error above\n\
             If there is none, another program took port {port} during the build."
        ));
    }
    Ok(trunk)
}

/// Returns the options of a book that only this machine sees, and that may therefore be complete.
fn book_options(base_url: Option<&str>) -> BookOptions<'_> {
    BookOptions {
        base_url,
        findings: Findings::Published,
    }
}

/// Builds the book while placeholders are served from `served_book`. Returns the book's folder, or
/// `None` after a failure, which does not affect the playground.
fn build_book(served_book: &Path, url: &str) -> Option<PathBuf> {
    println!("\n[3/3] Building the book, and the CLI that draws its figures");
    if let Err(error) = write_placeholders(served_book) {
        println!("{error}");
    }

    let folder = target("serve-book");
    let outcome = site::book(&folder, &book_options(Some(url)));
    let _ = std::fs::remove_dir_all(served_book);

    if let Err(error) = outcome {
        println!("\n{error}\nThe playground is at {url}, without the book.");
        return None;
    }
    restore_book(&folder, served_book);
    println!("\nThe playground is at {url} and the book is at {url}book/");
    Some(folder)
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
    if *bundled_at == changed_at {
        return;
    }

    *bundled_at = changed_at;
    if let Err(error) = bundles::build() {
        println!("{error}");
    }
}

/// Fails if Trunk has exited with an error.
fn has_exited(trunk: &mut Child) -> TaskResult<bool> {
    match trunk.try_wait().map_err(|error| error.to_string())? {
        Some(status) if !status.success() => Err(format!("trunk serve failed: {status}")),
        Some(_) => Ok(true),
        None => Ok(false),
    }
}

fn free_port(wanted: u16) -> TaskResult<u16> {
    // On macOS, binding succeeds even if another program listens on all addresses.
    let is_free = |&port: &u16| !has_listener(port) && TcpListener::bind((HOST, port)).is_ok();
    (wanted..=wanted.saturating_add(FALLBACK_PORTS))
        .find(is_free)
        .ok_or_else(|| format!("no free port at or above {wanted}; choose another with --port"))
}

fn has_listener(port: u16) -> bool {
    TcpStream::connect((HOST, port)).is_ok()
}
