//! Tests the mark on a server whose keys an attacker holds.

use raftworks_sim::Time;

use super::{LAPTOP, PHONE, Screen, WRITES};
use crate::cluster::animated_svg::{ImageSubject, RecordOptions, record};
use crate::cluster::legend::legend;
use crate::run_of;
use crate::timeline::Position;

/// Returns the outline of the key, as the legend draws it.
fn key_icon() -> String {
    let mut entries = legend().into_iter().flat_map(|(_, entries)| entries);
    let entry = entries.find(|entry| entry.description.contains("keys"));
    let svg = entry.unwrap().svg;
    let (_, icon) = svg.split_once("badge-icon").unwrap();
    let (_, outline) = icon.split_once(" d=\"").unwrap();
    outline.split('"').next().unwrap().to_owned()
}

#[test]
fn a_server_is_marked_while_an_attacker_holds_its_keys() {
    let icon = key_icon();
    for (steps, marked, words) in [
        ("steal-keys 2", &[2][..], ", keys stolen"),
        ("steal-keys 1 3; then heal", &[1, 3], ", keys stolen"),
        ("steal-keys 2; then crash 2", &[2], ", keys stolen"),
        ("steal-keys 2; then rotate-keys", &[], "stolen"),
        (
            "steal-keys 2; then rotate-keys; then steal-keys 3",
            &[3],
            ", keys stolen",
        ),
        ("steal-keys 2 3; then remove 3", &[3], ", old keys stolen"),
        (
            "disk 2 stuck; then clock 2 rate 50%; then pause 2; then steal-keys 2",
            &[2],
            ", keys stolen",
        ),
    ] {
        for viewport in [LAPTOP, PHONE] {
            let scenario = format!("election-timeout 5s..6s; {WRITES}; at 400ms {steps}");
            let mut screen = Screen::new(viewport, &scenario, 900);
            for id in 1..=3 {
                let server = screen.part(&format!("server-{id}"));
                let shown = [
                    server.markup.contains(&icon),
                    server.accessible_name.contains(words),
                ];
                assert_eq!(shown, [marked.contains(&id); 2], "{steps}: S{id}");

                let status = screen.text(&format!("status-{id}"));
                assert_eq!(
                    status.contains("stolen"),
                    marked.contains(&id),
                    "{steps}: {status}"
                );
            }

            screen.seek(399);
            assert!(screen.parts.iter().all(|part| !part.markup.contains(&icon)));
        }
    }
}

#[test]
fn an_exported_picture_has_the_mark() {
    let export = |time_us| {
        let at = Position::at(Time(time_us));
        let options = RecordOptions {
            subject: ImageSubject::Cluster,
            viewport: LAPTOP,
            from: at,
            until: at,
            has_captions: false,
            css_prefix: "f",
        };
        let run = run_of("servers 3\nat 500ms steal-keys 2\n", time_us);
        record(run, &options).unwrap().to_svg(None)
    };

    for mark in [key_icon(), "keys stolen".to_owned()] {
        assert!(!export(400_000).contains(&mark) && export(900_000).contains(&mark));
    }
}
