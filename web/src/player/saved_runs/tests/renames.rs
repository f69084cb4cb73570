//! Naming a server changes nothing else, and is a step of Undo.

use raftworks_sim::ServerId;
use raftworks_view::app::history::HistoryStep;
use raftworks_view::editor::rename::BadName;
use raftworks_view::server_names::ServerNames;

use super::BrowserTab;
use crate::player::Playback;

impl BrowserTab {
    pub(super) fn name_server(&self, server: u64, name: &str) {
        self.player.rename_server(ServerId(server), name).unwrap();
        self.player.save();
    }

    pub(super) fn server_name(&self, server: u64) -> String {
        let names = self.player.with(|run, _| ServerNames::of(run.latest()));
        names.name(ServerId(server))
    }

    /// Describes what a rename must keep.
    fn unnamed_state(&self) -> String {
        let state = self.player.read(|playback| {
            let run = playback.run();
            let place = (run.world().digest(), playback.playhead(), run.frontier());
            let work = (run.actions(), run.captions(), &playback.work.draft);
            format!("{place:?} {work:?} {}", playback.run_id())
        });
        let key = self.player.open_run_key();
        let branches = self.branch_names().join(", ");
        format!(
            "{state} {key:?} {}",
            branches.replace(&self.server_name(2), "server 2")
        )
    }
}

#[test]
fn a_name_keeps_everything_else_and_can_be_undone() {
    for key in [None, Some("leader-crash")] {
        let tab = BrowserTab::new();
        if let Some(key) = key {
            tab.player.open_scenario(key);
        }
        tab.skip_ms(900);
        tab.act("crash 1");
        tab.player.seek_time(700_000);
        tab.act("crash 2");
        tab.caption("Down.");
        tab.skip_ms(800);
        tab.player.seek_time(1_000_000);
        tab.edit("servers 7");
        let before = tab.unnamed_state();

        let steps: [(&dyn Fn(), &str); 3] = [
            (&|| tab.name_server(2, "Oslo"), "Oslo"),
            (&|| tab.update(Playback::undo), "S2"),
            (&|| tab.update(Playback::redo), "Oslo"),
        ];
        for (step, name) in steps {
            let generation = tab.player.generation();
            step();
            assert_eq!(
                (tab.server_name(2), tab.unnamed_state()),
                (name.into(), before.clone())
            );
            assert_ne!(tab.player.generation(), generation);
            assert_eq!(tab.player.scenario_key(), key.filter(|_| name == "S2"));
        }

        tab.update(|playback| playback.switch_branch(0));
        assert_eq!((tab.server_name(2), tab.titles().len()), ("Oslo".into(), 1));
    }
}

#[test]
fn a_name_survives_a_reload_a_restart_a_link_and_a_file() {
    let tab = BrowserTab::new();
    tab.act("add server");
    tab.skip_ms(500);
    tab.name_server(6, "Zürich \"#6\"");
    let refused = tab.player.rename_server(ServerId(1), " Zürich \"#6\"");
    assert_eq!(refused, Err(BadName::Taken(ServerId(6))));

    let linked = BrowserTab::new();
    linked.player.open_link(&tab.history_entry().1).unwrap();
    let from_file = BrowserTab::new();
    from_file.player.open_text(&tab.player.run_text()).unwrap();
    from_file.skip_ms(1_100);
    let tab = tab.reload();
    let restarted = tab.another_tab();
    restarted.open_saved(0);

    for other in [&tab, &linked, &from_file, &restarted] {
        assert_eq!(other.server_name(6), "Zürich \"#6\"");
    }
    restarted.update(Playback::undo);
    assert_eq!(restarted.server_name(6), "S6");
}

#[test]
fn renames_take_their_turn_among_actions_and_captions() {
    let tab = BrowserTab::new();
    let mut texts = vec![tab.player.run_text()];
    let steps: [&dyn Fn(); 7] = [
        &|| tab.name_server(1, "a"),
        &|| tab.act("crash 1"),
        &|| tab.name_server(2, "b"),
        &|| tab.caption("Down."),
        &|| tab.name_server(2, "c"),
        &|| tab.name_server(1, ""),
        &|| tab.act("restart 1"),
    ];
    for step in steps {
        step();
        texts.push(tab.player.run_text());
    }

    for text in texts.iter().rev().skip(1) {
        tab.update(Playback::undo);
        assert_eq!(tab.player.run_text(), *text);
    }
    assert_eq!(
        tab.player.read(Playback::redo_step),
        Some(HistoryStep::Rename)
    );
    for text in &texts[1..] {
        tab.update(Playback::redo);
        assert_eq!(tab.player.run_text(), *text);
    }
}

#[test]
fn a_rename_keeps_the_users_text_as_a_version() {
    let text = "servers 3\nserver 1 label \"Mine\" # our primary\n";
    let tab = BrowserTab::new();
    tab.play(text);
    tab.name_server(1, "Other");
    assert_eq!(tab.versions(), [text]);
}
