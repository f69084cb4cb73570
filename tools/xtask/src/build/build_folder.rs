//! Keeps the scripts, style sheets and modules of a build in a folder that is named by its hash, such
//! as `build-0123456789abcdef/`. Each page names that folder, so no cache can mix two builds.

use std::fs;
use std::path::{Path, PathBuf};

use crate::TaskResult;
use crate::process::files_in;

/// The folder's name in the sources of the pages, and until its content is final.
pub(crate) const UNFINISHED: &str = "build-unknown";
const PREFIX: &str = "build-";

/// Moves the scripts, style sheets and modules that `site` has so far into the unfinished folder.
pub(crate) fn gather(site: &Path) -> TaskResult {
    for file in with_extensions(site, &["css", "js", "wasm"])? {
        let path = file.strip_prefix(site).unwrap_or(&file);
        let moved = site.join(UNFINISHED).join(path);
        fs::create_dir_all(moved.parent().unwrap_or(site))
            .and_then(|()| fs::rename(&file, &moved))
            .map_err(|error| format!("{}: {error}", file.display()))?;
        // This removes only a folder that is now empty.
        let _ = fs::remove_dir(file.parent().unwrap_or(site));
    }
    Ok(())
}

/// Returns the name of the build folder in `site`.
pub(crate) fn name(site: &Path) -> TaskResult<String> {
    let entries = fs::read_dir(site).map_err(|error| format!("{}: {error}", site.display()))?;
    entries
        .flatten()
        .filter(|entry| entry.path().is_dir())
        .map(|entry| entry.file_name().to_string_lossy().into_owned())
        .find(|name| name.starts_with(PREFIX))
        .ok_or_else(|| format!("{} has no build folder", site.display()))
}

/// Returns the path in `site` of a file, which is either in the build folder or outside it.
pub(crate) fn locate(site: &Path, file: &str) -> TaskResult<String> {
    let inside = format!("{}/{file}", name(site)?);
    let is_inside = site.join(&inside).is_file();
    Ok(if is_inside { inside } else { file.to_owned() })
}

/// Names the folder by `hash`.
pub(crate) fn finish(site: &Path, hash: &str) -> TaskResult {
    rename(site, &format!("{PREFIX}{hash}"))
}

/// Renames the folder, also in every page.
pub(crate) fn rename(site: &Path, new: &str) -> TaskResult {
    let old = name(site)?;
    for page in with_extensions(site, &["html"])? {
        fs::read_to_string(&page)
            .and_then(|html| fs::write(&page, html.replace(&old, new)))
            .map_err(|error| format!("{}: {error}", page.display()))?;
    }
    fs::rename(site.join(&old), site.join(new)).map_err(|error| format!("{old}: {error}"))
}

fn with_extensions(folder: &Path, extensions: &[&str]) -> TaskResult<Vec<PathBuf>> {
    let mut files = files_in(folder)?;
    files.retain(|file| {
        let extension = file.extension().unwrap_or_default();
        extensions.iter().any(|wanted| extension == *wanted)
    });
    Ok(files)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pages_stay_and_follow_the_folder() {
        let site = std::env::temp_dir().join(format!("raftworks-folder-{}", std::process::id()));
        fs::create_dir_all(site.join("learn")).unwrap();
        let html = "<script src=../build-unknown/learn/a.js></script>";
        fs::write(site.join("learn/index.html"), html).unwrap();
        fs::write(site.join("learn/a.js"), "").unwrap();
        fs::write(site.join("build-editor.js"), "").unwrap();
        assert!(name(&site).is_err());

        gather(&site).unwrap();
        finish(&site, "0f").unwrap();
        assert_eq!(locate(&site, "learn/a.js").unwrap(), "build-0f/learn/a.js");
        let page = locate(&site, "learn/index.html").unwrap();
        assert_eq!(
            fs::read_to_string(site.join(page)).unwrap(),
            "<script src=../build-0f/learn/a.js></script>"
        );
        fs::remove_dir_all(site).unwrap();
    }
}
