//! Groups the commands in the top-level help by job. clap can only list them under one heading.

use std::fmt::Write as _;

use clap::Command;

/// Each heading with its commands.
pub(crate) const GROUPS: [(&str, &[&str]); 5] = [
    ("Run and share scenarios", &["run", "fmt", "render", "link"]),
    (
        "Find bugs in a Raft implementation",
        &["fuzz", "shrink", "merge", "go"],
    ),
    ("Write your own Raft", &["new", "test"]),
    ("Size a cluster", &["plan", "bench"]),
    ("Set up your shell", &["completions"]),
];

/// Replaces the list of commands in the help of `root` with [`GROUPS`].
pub(crate) fn group_commands(root: Command) -> Command {
    let header = root.get_styles().get_header();
    let literal = root.get_styles().get_literal();
    let width = root
        .get_subcommands()
        .map(|command| command.get_name().len())
        .max()
        .unwrap_or_default();

    let mut template = String::from("{about}\n\n{usage-heading} {usage}\n");
    for (heading, names) in GROUPS {
        let _ = writeln!(template, "\n{header}{heading}:{header:#}");
        for name in names {
            let about = root
                .find_subcommand(name)
                .and_then(Command::get_about)
                .expect("every command has a summary");
            let _ = writeln!(template, "  {literal}{name:width$}{literal:#}  {about}");
        }
    }
    let _ = write!(
        template,
        "\n{header}Options:{header:#}\n{{options}}{{after-help}}"
    );
    root.help_template(template)
}
