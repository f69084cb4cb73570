//! The documents that the page leads to, as plain pages beside it: they are there without a
//! connection and while the page is developed. Where the book is, too, `document.js` leads on
//! to the same page of it.

use std::path::Path;

use pulldown_cmark::{CowStr, Event, Options, Parser, Tag, TagEnd, html};

use crate::Outcome;

/// Those for readers of the page, in the order of the menu.
const DOCUMENTS: [&str; 20] = [
    "reproduce-an-outage",
    "check-traces",
    "fuzz-on-many-machines",
    "embed-web-page",
    "embed-docs",
    "recipes",
    "write-a-scenario",
    "scenarios",
    "faults",
    "rules",
    "properties",
    "size-a-cluster",
    "failover",
    "measure",
    "threats",
    "crdts",
    "event-filter",
    "cli",
    "json",
    "trace",
];

/// Writes them into the folder of the page that Trunk is building.
pub(crate) fn write() -> Outcome {
    let folder = std::env::var_os("TRUNK_STAGING_DIR");
    let folder = folder.ok_or("Trunk calls this and names the folder; see Trunk.toml")?;
    let folder = Path::new(&folder);
    let read = |name: &str| {
        let path = format!("docs/{name}");
        std::fs::read_to_string(&path).map_err(|error| format!("{path}: {error}"))
    };
    let texts = DOCUMENTS.map(|name| read(&format!("{name}.md")));
    let texts: Vec<String> = texts.into_iter().collect::<Outcome<_>>()?;
    let menu: Vec<(&str, &str)> = DOCUMENTS
        .into_iter()
        .zip(texts.iter().map(|it| title(it)))
        .collect();
    for ((name, title), text) in menu.iter().zip(&texts) {
        let file = folder.join(format!("{name}.html"));
        if file.exists() {
            let file = file.display();
            return Err(format!(
                "{file} is there already: call docs/{name}.md otherwise"
            ));
        }
        let written = std::fs::write(&file, page(name, title, text, &menu));
        written.map_err(|error| format!("{}: {error}", file.display()))?;
    }
    let schema = "trace.schema.json";
    std::fs::write(folder.join(schema), read(schema)?).map_err(|error| error.to_string())
}

/// The first heading.
fn title(text: &str) -> &str {
    let first = text.lines().find_map(|line| line.strip_prefix("# "));
    first.unwrap_or_default()
}

fn page(name: &str, title: &str, text: &str, menu: &[(&str, &str)]) -> String {
    let mut body = String::new();
    html::push_html(&mut body, linked(text).into_iter());
    let menu = menu.iter().map(|(other, title)| {
        let here = if *other == name {
            " aria-current=\"page\""
        } else {
            ""
        };
        format!("<a href=\"{other}.html\"{here}>{title}</a>")
    });
    let menu = menu.collect::<Vec<_>>().join("\n");
    format!(
        r#"<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8" />
<meta name="viewport" content="width=device-width, initial-scale=1" />
<meta name="color-scheme" content="light dark" />
<title>{title} · Raftworks</title>
<link rel="icon" href="icon.svg" type="image/svg+xml" />
<link rel="stylesheet" href="picture.css" />
<link rel="stylesheet" href="document.css" />
<script src="document.js" async></script>
</head>
<body>
<nav><a class="home" href="./">Raftworks</a>
{menu}</nav>
<main>
{body}</main>
</body>
</html>
"#
    )
}

/// The document, with names for its headings, and links that lead from page to page.
fn linked(text: &str) -> Vec<Event<'_>> {
    let options = Options::ENABLE_TABLES | Options::ENABLE_STRIKETHROUGH;
    let mut events: Vec<Event<'_>> = Parser::new_ext(text, options).collect();
    let mut heading = None;
    for place in 0..events.len() {
        match &mut events[place] {
            Event::Start(Tag::Heading { .. }) => heading = Some((place, String::new())),
            Event::End(TagEnd::Heading(_)) => {
                if let Some((begin, words)) = heading.take()
                    && let Event::Start(Tag::Heading { id, .. }) = &mut events[begin]
                {
                    *id = Some(anchor(&words).into());
                }
            }
            Event::Text(words) | Event::Code(words) => {
                if let Some((_, heading)) = &mut heading {
                    heading.push_str(words);
                }
            }
            Event::Start(Tag::Link { dest_url, .. }) => {
                let (file, place) = dest_url.split_once('#').unwrap_or((dest_url, ""));
                if file == "../index.html" {
                    // What the book sees above it is beside these.
                    *dest_url = "./".into();
                } else if let Some(name) = file.strip_suffix(".md") {
                    let place = if place.is_empty() {
                        String::new()
                    } else {
                        format!("#{place}")
                    };
                    *dest_url = CowStr::from(format!("{name}.html{place}"));
                }
            }
            _ => {}
        }
    }
    events
}

/// What hosts of code call a heading in links.
fn anchor(heading: &str) -> String {
    let letters = heading.chars().filter_map(|letter| match letter {
        ' ' => Some('-'),
        '-' | '_' => Some(letter),
        _ if letter.is_alphanumeric() => letter.to_lowercase().next(),
        _ => None,
    });
    letters.collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_link_between_documents_leads_somewhere() {
        let read = |name: &str| std::fs::read_to_string(format!("../docs/{name}.md")).unwrap();
        let pages = DOCUMENTS.map(|name| page(name, "", &read(name), &[]));
        for (name, text) in DOCUMENTS.iter().zip(&pages) {
            for link in text
                .split("href=\"")
                .skip(1)
                .filter_map(|it| it.split('"').next())
            {
                let (file, place) = link.split_once('#').unwrap_or((link, ""));
                let to = match file.strip_suffix(".html") {
                    _ if file.contains(':') => continue,
                    Some(other) => DOCUMENTS.iter().position(|it| *it == other),
                    None if file.is_empty() => DOCUMENTS.iter().position(|it| it == name),
                    None => continue,
                };
                let to = to.unwrap_or_else(|| panic!("{name}: {link}"));
                let anchor = format!("id=\"{place}\"");
                assert!(
                    place.is_empty() || pages[to].contains(&anchor),
                    "{name}: {link}"
                );
            }
        }
    }
}
