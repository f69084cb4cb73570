//! Names a server, by changing the line `server N label "…"` in a scenario's text.

use raftworks_scenario::{Scenario, ScenarioWorld, lines};
use raftworks_sim::notation::Quoted;
use raftworks_sim::{Host, ServerId};

use crate::server_names::ServerNames;
use crate::t;

/// The length of the longest label that a scenario can have.
const MAX_NAME_CHARS: usize = 16;

/// The reason why a server cannot have a name.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum BadName {
    /// The server with this ID has it, or is shown under it.
    Taken(ServerId),
    /// It has too many characters.
    TooLong,
}

impl BadName {
    /// Returns the message for the user.
    pub fn message(self) -> String {
        match self {
            BadName::Taken(number) => t!("inspector-name-taken", number),
            BadName::TooLong => t!("inspector-name-too-long", limit = MAX_NAME_CHARS),
        }
    }
}

/// Returns the label of `server`, which is empty if it has none.
pub fn label(scenario: &Scenario, server: ServerId) -> &str {
    last_label(&scenario.server_labels, server)
}

/// Returns `text`, the scenario of `world`, with `name` as the label of `server`. An empty name
/// removes the label.
pub fn renamed(
    text: &str,
    world: &ScenarioWorld,
    server: ServerId,
    name: &str,
) -> Result<String, BadName> {
    let name = name.trim();
    if name.chars().count() > MAX_NAME_CHARS {
        return Err(BadName::TooLong);
    }

    let scenario = world.scenario();
    let names = ServerNames::of(world);
    let labeled = scenario.server_labels.iter().map(|(id, _)| *id);
    let servers = world.hosts().iter().map(Host::id).chain(labeled);
    for other in servers.filter(|other| *other != server && !name.is_empty()) {
        if label(scenario, other) == name || names.name(other) == name {
            return Err(BadName::Taken(other));
        }
    }
    Ok(with_label(text, server, name))
}

/// Returns `text` with the labels that differ between `before` and `after`, as they are in `after`.
/// A label that `text` has changed by itself stays. Any of the three may have errors.
pub(super) fn with_same_renames(text: &str, before: &str, after: &str) -> String {
    let [own, old, new] = [text, before, after].map(labels_in);
    let mut text = text.to_owned();
    for &(server, _) in old.iter().chain(&new) {
        let [own, old, new] = [&own, &old, &new].map(|labels| last_label(labels, server));
        if own == old && old != new {
            text = with_label(&text, server, new);
        }
    }
    text
}

/// Sets or removes a label. The result does not depend on the order in which servers are named.
fn with_label(text: &str, server: ServerId, name: &str) -> String {
    let mut lines: Vec<String> = lines(text).map(str::to_owned).collect();
    let is_own = |line: &String| labeled_server(line) == Some(server);
    let index = lines.iter().position(is_own);
    let index = index.unwrap_or_else(|| index_for_label(&lines, server));

    lines.retain(|line| !is_own(line));
    if !name.is_empty() {
        lines.insert(index, format!("server {server} label {}", Quoted(name)));
    }
    lines.join("\n") + "\n"
}

/// Returns the place for a new label: in order among the others, or else after the line `servers`,
/// or else after the opening comments.
fn index_for_label(lines: &[String], server: ServerId) -> usize {
    let is_later = |line: &String| labeled_server(line).is_some_and(|other| other > server);
    if let Some(index) = lines.iter().position(is_later) {
        return index;
    }

    let last_label = lines
        .iter()
        .rposition(|line| labeled_server(line).is_some());
    let servers = lines.iter().position(|line| line.starts_with("servers "));
    match last_label.or(servers) {
        Some(index) => index + 1,
        None => lines
            .iter()
            .take_while(|line| line.starts_with('#'))
            .count(),
    }
}

fn last_label(labels: &[(ServerId, String)], server: ServerId) -> &str {
    let last = labels.iter().rfind(|(id, _)| *id == server);
    last.map_or("", |(_, label)| label.trim())
}

fn labels_in(text: &str) -> Vec<(ServerId, String)> {
    lines(text).filter_map(parse_label).collect()
}

fn labeled_server(line: &str) -> Option<ServerId> {
    Some(parse_label(line)?.0)
}

fn parse_label(line: &str) -> Option<(ServerId, String)> {
    if !line.to_ascii_lowercase().contains("label") {
        return None;
    }
    Scenario::parse(line).ok()?.server_labels.pop()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::editor::draft::EditSession;

    fn rename(text: &str, server: u64, name: &str) -> Result<String, BadName> {
        let world = ScenarioWorld::new(Scenario::parse(text).unwrap().into(), 1);
        renamed(text, &world, ServerId(server), name)
    }

    #[test]
    fn a_name_changes_one_line() {
        for (text, name, expected) in [
            ("servers 3", " b ", "servers 3\nserver 2 label \"b\"\n"),
            (
                "# Hi\nseed 2\n",
                "b",
                "# Hi\nserver 2 label \"b\"\nseed 2\n",
            ),
            (
                "server 3 label \"c\"\n",
                "\"#\\",
                "server 2 label \"\\\"#\\\\\"\nserver 3 label \"c\"\n",
            ),
            (
                "SERVER S2 LABEL \"x\"\nseed 2\nserver 2 label \"y\"\n",
                "b",
                "server 2 label \"b\"\nseed 2\n",
            ),
            ("servers 3\nserver 2 label \"b\"\n", "", "servers 3\n"),
        ] {
            assert_eq!(rename(text, 2, name).unwrap(), expected);
            let scenario = Scenario::parse(expected).unwrap();
            assert_eq!(label(&scenario, ServerId(2)), name.trim());
        }
    }

    #[test]
    fn a_name_is_refused_if_another_server_has_it_or_no_scenario_can() {
        let text = "servers 3\nserver 1 label \"a\"\n";
        assert_eq!(rename(text, 2, "a "), Err(BadName::Taken(ServerId(1))));
        assert_eq!(rename(text, 2, "S3"), Err(BadName::Taken(ServerId(3))));
        assert!(rename(text, 2, "S1").is_ok() && rename(text, 1, "a").is_ok());

        let longest = "é".repeat(MAX_NAME_CHARS);
        let named = rename(text, 2, &longest).unwrap();
        assert!(Scenario::parse(&named).is_ok());
        assert!(Scenario::parse(&named.replacen('é', "éé", 1)).is_err());
        assert_eq!(rename(text, 2, &(longest + "é")), Err(BadName::TooLong));
    }

    #[test]
    fn a_draft_follows_the_names_of_its_run_unless_it_has_its_own() {
        let run = "servers 3\n";
        let mut session = EditSession::open(run, None);
        session.edit("servers 3\nserver 1 label \"mine\"\nat 1s crsh\n".to_owned());

        let named = rename(&rename(run, 3, "c").unwrap(), 1, "a").unwrap();
        let later = EditSession::open(&named, session.draft());
        let expected = "servers 3\nserver 1 label \"mine\"\nserver 3 label \"c\"\nat 1s crsh\n";
        assert_eq!((later.text(), later.is_outdated()), (expected, false));

        assert_eq!(EditSession::open(run, later.draft()), session);
    }
}
