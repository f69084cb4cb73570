//! Writes a short static address for each chapter, challenge and rule, such as
//! `learn/leader-election/`. Each page has the tags for a link preview, and leads to the playground.

use std::path::{Path, PathBuf};

use crate::TaskResult;
use crate::process::files_in;

/// The image of link previews, relative to the playground.
const PREVIEW: &str = "preview.png";

/// A folder of the site, the folder of its scenarios, and the playground's fragment for a page, in
/// which `NAME` stands for the page's name.
const SECTIONS: [(&str, &str, &str); 3] = [
    ("learn", "chapters", "tab=learn&v=2&scenario=NAME&play=1"),
    (
        "challenge",
        "challenges",
        "tab=explore&v=2&scenario=challenge-NAME",
    ),
    ("rule", "rules", "tab=break-it&rule=NAME"),
];

/// Writes the pages into the build that Trunk is assembling. A hook in `Trunk.toml` calls this, so
/// every kind of build has them.
pub(crate) fn write() -> TaskResult {
    let dist = std::env::var_os("TRUNK_STAGING_DIR").ok_or("only Trunk can run this task")?;
    let dist = Path::new(&dist);
    for (section, scenarios, fragment) in SECTIONS {
        for file in files_in(Path::new("scenarios").join(scenarios))? {
            let fail = |error: std::io::Error| format!("{}: {error}", file.display());
            let stem = file.file_stem().unwrap_or_default().to_string_lossy();
            // Chapters and challenges are numbered, but their addresses are not.
            let name = stem.trim_start_matches(|letter: char| letter.is_ascii_digit());
            let name = name.trim_start_matches('-');
            let scenario = std::fs::read_to_string(&file).map_err(fail)?;
            let html = page(&scenario, &fragment.replace("NAME", name))
                .ok_or_else(|| format!("{} needs a title and a description", file.display()))?;
            let folder = dist.join(section).join(name);
            std::fs::create_dir_all(&folder).map_err(fail)?;
            std::fs::write(folder.join("index.html"), html).map_err(fail)?;
        }
    }
    Ok(())
}

/// Makes the address of the preview image absolute in every page that has one, as most services
/// that show link previews require.
pub(crate) fn set_base_url(dist: &Path, base_url: &str) -> TaskResult {
    let mut pages: Vec<PathBuf> = vec![
        dist.join("index.html"),
        dist.join("raft-in-ten-minutes/index.html"),
    ];
    for (section, ..) in SECTIONS {
        pages.extend(files_in(dist.join(section))?);
    }
    for page in pages {
        let fail = |error: std::io::Error| format!("{}: {error}", page.display());
        let mut html = std::fs::read_to_string(&page).map_err(fail)?;
        for up in ["", "../", "../../"] {
            html = html.replace(
                &format!("\"{up}{PREVIEW}\""),
                &format!("\"{base_url}{PREVIEW}\""),
            );
        }
        std::fs::write(&page, html).map_err(fail)?;
    }
    Ok(())
}

/// Returns the page for `scenario`. All its links are relative, so it works under any path.
fn page(scenario: &str, fragment: &str) -> Option<String> {
    let title = quoted_text(scenario, "title")?;
    let goal = quoted_text(scenario, "goal").map_or(String::new(), |goal| goal + " ");
    let description = goal + &quoted_text(scenario, "about")?;
    let link = format!("../../#{}", escape(fragment));
    Some(format!(
        r#"<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>{title} · Raftworks</title>
<meta name="description" content="{description}">
<meta property="og:type" content="website">
<meta property="og:site_name" content="Raftworks">
<meta property="og:title" content="{title}">
<meta property="og:description" content="{description}">
<meta property="og:image" content="../../{PREVIEW}">
<meta name="twitter:card" content="summary_large_image">
<meta http-equiv="refresh" content="0; url={link}">
<link rel="icon" href="../../icon.svg" type="image/svg+xml">
<main>
<h1>{title}</h1>
<p>{description}</p>
<p><a href="{link}">Open it in the playground</a></p>
</main>
</html>
"#
    ))
}

/// Returns the text of the first line that starts with `keyword`, escaped for HTML.
fn quoted_text(scenario: &str, keyword: &str) -> Option<String> {
    let start = format!("{keyword} \"");
    let rest = scenario
        .lines()
        .find_map(|line| line.strip_prefix(&start))?;
    let (text, _) = rest.rsplit_once('"')?;
    Some(escape(&text.replace("\\\"", "\"")))
}

fn escape(text: &str) -> String {
    text.replace('&', "&amp;")
        .replace('<', "&lt;")
        .replace('"', "&quot;")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn page_has_the_escaped_title_goal_and_description() {
        let scenario = "title \"A <b> & \\\"c\\\"\"\nabout \"Rules.\"\ngoal \"Win.\" leader\n";
        let html = page(scenario, "tab=explore&v=2").unwrap();
        assert!(html.contains(r#"og:title" content="A &lt;b> &amp; &quot;c&quot;">"#));
        assert!(html.contains(r#"og:description" content="Win. Rules.">"#));
        assert!(html.contains("url=../../#tab=explore&amp;v=2"));
        assert_eq!(page("servers 3\n", ""), None);
    }
}
