//! Packs and tests the `raft-playground` npm package, which embeds a simulated Raft cluster in a
//! web page. The package contains a custom HTML element and the scripts, styles and WebAssembly
//! that the element loads, as well as ready-made figures.

use std::ffi::OsStr;
use std::fs;
use std::path::{Path, PathBuf};

use crate::TaskResult;
use crate::build::playground::{self, DIST};
use crate::build::static_pages::FIGURES;
use crate::build::{build_folder, bundles, jekyll, notices, offline};
use crate::install::browsers::Browser;
use crate::install::prerequisites::{NPM, require};
use crate::install::tools;
use crate::process::{command, copy_folder, npm_install, output, run};
use crate::workspace::target;

const TARBALL: &str = concat!("raft-playground-", env!("CARGO_PKG_VERSION"), ".tgz");

/// Files that are packed from the repository instead of from the build.
const SOURCES: [&str; 5] = [
    "embed/package.json",
    "embed/README.md",
    "embed/raft-playground.d.ts",
    "LICENSE-APACHE",
    "LICENSE-MIT",
];
/// Extensions of the player's files in the build, apart from `embed.html`.
const ASSET_EXTENSIONS: [&str; 4] = ["css", "js", "svg", "wasm"];
/// Name prefixes of the assets that only the full playground loads, apart from those of the Build tab.
const PLAYGROUND_ONLY_PREFIXES: [&str; 10] = [
    "first.css",
    "labs.css",
    offline::WORKER,
    "pictures.css",
    "playground.css",
    "prerendered.js",
    "split_dialogs",
    "split_pictures",
    "theme.js",
    "worker.js",
];
/// The attribute with which `embed.html` links to the playground next to it.
const PLAYGROUND_LINK: &str = "data-playground=\"index.html\"";

/// Runs `cargo xtask package`, which builds the playground and packs its player.
pub(crate) fn build(base_url: Option<&str>) -> TaskResult {
    require(&[NPM])?;
    playground::build()?;
    println!("The npm package is {}.", pack(base_url)?.display());
    Ok(())
}

/// Packs the player in `dist/` and returns the tarball's path.
///
/// The packed player links to the playground at `base_url`, which
/// [`parse_base_url`](crate::build::site::parse_base_url) has validated. Without one, it has no link.
pub(crate) fn pack(base_url: Option<&str>) -> TaskResult<PathBuf> {
    require(&[NPM])?;
    let staging = &staging_folder();
    create_empty(staging)?;

    for path in SOURCES.map(Path::new) {
        let copy = staging.join(path.file_name().unwrap_or_default());
        fs::copy(path, copy).map_err(with_path(path))?;
    }
    for folder in ["", &build_folder::name(Path::new(DIST))?] {
        copy_assets(&Path::new(DIST).join(folder), &staging.join(folder))?;
    }
    copy_folder(Path::new(DIST).join(FIGURES), &staging.join(FIGURES))?;

    let built = Path::new(DIST).join("embed.html");
    let packed = staging.join("embed.html");
    let html = fs::read_to_string(&built).map_err(with_path(&built))?;
    fs::write(&packed, link_to_playground(&html, base_url)?).map_err(with_path(&packed))?;
    jekyll::check(staging)?;

    run(command("npm")
        .args(["pack", "--silent", "--pack-destination", DIST])
        .arg(staging))?;
    tarball()
}

/// Returns the folder with the uncompressed files of the package that [`pack`] made last.
pub(crate) fn staging_folder() -> PathBuf {
    target("raft-playground")
}

/// Tests the tarball in `dist/` as a dependency of two projects: strict TypeScript without
/// React's types, and a React app that is rendered in Node and then hydrated in Chromium.
pub(crate) fn test() -> TaskResult {
    playground::build()?;
    pack(None)?;

    let esbuild =
        tools::esbuild().ok_or("the package tests need npm; install Node and try again")?;
    let tsc = tools::typescript()?;

    let plain = install("plain")?;
    let react = install("react")?;
    for project in [&plain, &react] {
        run(command(&tsc).current_dir(project))?;
    }

    render_react_app(&react, &esbuild)?;
    let mut test = playground::end_to_end(Browser::Chromium)?;
    test.args(["test", "--filter", "react_app"]);
    run(test.env("REACT_APP", &react))
}

fn render_react_app(project: &Path, esbuild_folder: &Path) -> TaskResult {
    let esbuild = |arguments: &[&str]| {
        let mut command = command(esbuild_folder.join("esbuild"));
        command.args(["--bundle", "--format=esm", "--log-level=warning"]);
        run(command.args(arguments).current_dir(project))
    };
    // The packages stay external, so that Node itself imports the element.
    esbuild(&["server.tsx", "--packages=external", "--outfile=server.js"])?;
    esbuild(&["client.tsx", "--outfile=client.js"])?;

    let html = output(command("node").arg("server.js").current_dir(project))
        .ok_or_else(|| format!("failed: node server.js in {}", project.display()))?;
    let index = project.join("index.html");
    fs::write(&index, html).map_err(with_path(&index))
}

/// Copies a project from `embed/tests` and installs the tarball in it. Returns its folder.
fn install(name: &str) -> TaskResult<PathBuf> {
    let project = target("raft-playground-tests").join(name);
    create_empty(&project)?;
    copy_folder(Path::new("embed/tests").join(name), &project)?;

    let mut npm = npm_install("install");
    npm.args(["--no-package-lock", "--prefer-offline"]);
    run(npm.arg(tarball()?).current_dir(&project))?;
    Ok(project)
}

fn tarball() -> TaskResult<PathBuf> {
    let path = Path::new(DIST).join(TARBALL);
    if !path.is_file() {
        return Err(format!(
            "{DIST}/{TARBALL} is missing; run `cargo xtask package`"
        ));
    }
    std::path::absolute(&path).map_err(with_path(&path))
}

/// Copies those files that are directly in `from` and that the player needs.
fn copy_assets(from: &Path, to: &Path) -> TaskResult {
    fs::create_dir_all(to).map_err(with_path(to))?;
    for entry in fs::read_dir(from).map_err(with_path(from))?.flatten() {
        let path = entry.path();
        if is_asset(&path) {
            fs::copy(&path, to.join(entry.file_name())).map_err(with_path(&path))?;
        }
    }
    Ok(())
}

fn is_asset(path: &Path) -> bool {
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    let is_playground_only = PLAYGROUND_ONLY_PREFIXES
        .iter()
        .any(|prefix| name.starts_with(prefix));
    if is_playground_only || bundles::belongs_to_build_tab(&name) {
        return false;
    }

    name == notices::FILE
        || ASSET_EXTENSIONS
            .iter()
            .any(|extension| path.extension() == Some(OsStr::new(extension)))
}

/// Points `embed.html` at the hosted playground, or at none.
fn link_to_playground(html: &str, base_url: Option<&str>) -> TaskResult<String> {
    if !html.contains(PLAYGROUND_LINK) {
        return Err(format!("embed.html does not contain {PLAYGROUND_LINK}"));
    }
    let url = base_url.map(|base| format!("{}/index.html", base.trim_end_matches('/')));
    let link = format!("data-playground=\"{}\"", url.unwrap_or_default());
    Ok(html.replace(PLAYGROUND_LINK, &link))
}

fn create_empty(folder: &Path) -> TaskResult {
    if folder.exists() {
        fs::remove_dir_all(folder).map_err(with_path(folder))?;
    }
    fs::create_dir_all(folder).map_err(with_path(folder))
}

/// Prefixes an I/O error with the path that caused it.
fn with_path(path: &Path) -> impl Fn(std::io::Error) -> String {
    move |error| format!("{}: {error}", path.display())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_package_has_the_workspace_version() {
        let manifest = include_str!("../../../../embed/package.json");
        let manifest: serde_json::Value = serde_json::from_str(manifest).unwrap();
        assert_eq!(manifest["version"], env!("CARGO_PKG_VERSION"));
    }

    #[test]
    fn the_package_has_the_third_party_notices() {
        assert!(is_asset(&Path::new(DIST).join(notices::FILE)));
    }

    #[test]
    fn the_package_omits_the_build_tab() {
        let is_packed = |name: &&str| is_asset(&Path::new(DIST).join(name));
        assert!(["boot.js", "split_panels.wasm"].iter().all(is_packed));
        let own = ["build.css", "split_build.wasm"];
        let build = [&bundles::EDITOR[..], &bundles::ENGINE, &own].concat();
        assert_eq!(build.into_iter().find(is_packed), None);
    }

    #[test]
    fn the_packed_player_links_to_the_base_url_or_to_nothing() {
        let html = include_str!("../../../../embed.html");
        let hosted = link_to_playground(html, Some("https://example.com/raftworks/")).unwrap();
        assert!(hosted.contains("data-playground=\"https://example.com/raftworks/index.html\""));
        let unhosted = link_to_playground(html, None).unwrap();
        assert!(unhosted.contains("data-playground=\"\""));
    }
}
