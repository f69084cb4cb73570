//! The user's captions go through Undo, branches and saving like the rest of a run.

use std::collections::BTreeMap;

use raftworks_sim::Time;
use raftworks_view::app::caption_form::CaptionForm;
use raftworks_view::app::document::RunDocument;
use raftworks_view::app::history::HistoryStep;

use super::{BrowserTab, Memory};
use crate::player::Playback;

const STORAGE: &str = include_str!("../../../../../fixtures/saved-run-2/local-storage.json");
const AWKWARD: &str = "A \"**quote**\" & 100% #1 🎉\nSecond line.";

impl BrowserTab {
    pub(super) fn form(&self) -> CaptionForm {
        self.player
            .with(|run, playhead| CaptionForm::at_playhead(run, Time(playhead.time_us)))
    }

    pub(super) fn caption(&self, text: &str) {
        let edit = self.form().save(text).unwrap().unwrap();
        self.update(|playback| playback.edit_caption(edit));
    }

    pub(super) fn captions(&self) -> Vec<String> {
        let captions = self.player.with(|run, _| run.captions().to_vec());
        captions
            .iter()
            .map(|caption| caption.text.to_string())
            .collect()
    }

    fn shown_caption(&self) -> Option<String> {
        self.player
            .with(|run, _| Some(run.world().caption()?.text.to_string()))
    }

    fn work(&self) -> (Vec<String>, Vec<String>) {
        (self.actions(), self.captions())
    }
}

#[test]
fn undo_and_redo_follow_the_order_of_actions_and_edits_across_a_reload() {
    let mut tab = BrowserTab::new();
    let changes: [&dyn Fn(&BrowserTab); 7] = [
        &|tab| tab.caption("One."),
        &|tab| tab.act("crash 1"),
        &|tab| tab.caption(AWKWARD),
        &|tab| tab.caption("Two."),
        &|tab| {
            let edit = tab.form().remove();
            tab.update(|playback| playback.edit_caption(edit));
        },
        &|tab| tab.act("crash 2"),
        &|tab| tab.caption("Three."),
    ];
    let mut states = vec![tab.work()];
    for change in changes {
        change(&tab);
        assert_ne!(states.last(), Some(&tab.work()));
        states.push(tab.work());
    }
    assert_eq!(
        tab.player.read(Playback::undo_step),
        Some(HistoryStep::Caption)
    );

    for state in states.iter().rev().skip(1) {
        tab = tab.reload();
        tab.update(Playback::undo);
        assert_eq!(tab.work(), *state);
    }
    assert_eq!(tab.player.read(Playback::undo_step), None);
    for state in &states[1..] {
        tab = tab.reload();
        tab.update(Playback::redo);
        assert_eq!(tab.work(), *state);
    }
    assert_eq!(tab.branch_names().len(), 1);
}

#[test]
fn a_caption_in_the_past_makes_no_branch_and_stays_with_its_branch_after_a_fork() {
    let tab = BrowserTab::new();
    tab.skip_ms(300);
    tab.act("crash leader");
    tab.skip_ms(900);
    let end = || {
        tab.player.seek_time(1_800_000);
        tab.player
            .with(|run, _| (run.world().digest(), run.moment()))
    };
    let before = end();

    tab.player.seek_time(800_000);
    tab.caption(AWKWARD);
    assert_eq!(tab.shown_caption().unwrap(), AWKWARD);
    assert_eq!((end(), tab.branch_names().len()), (before, 1));

    tab.player.seek_time(700_000);
    assert_eq!(tab.shown_caption(), None);
    tab.act("crash 1");
    assert_ne!(
        tab.player.read(Playback::undo_step),
        Some(HistoryStep::Caption)
    );
    tab.skip_ms(200);
    assert_eq!(tab.shown_caption(), None);
    tab.caption("Only here.");

    let tab = tab.restart();
    tab.open_saved(0);
    assert_eq!(tab.captions(), ["Only here."]);
    assert_eq!(tab.shown_caption().unwrap(), "Only here.");
    tab.update(|playback| playback.switch_branch(0));
    assert_eq!(tab.captions(), [AWKWARD]);
}

#[test]
fn a_branch_inherits_the_captions_before_its_fork_and_their_edits() {
    let tab = BrowserTab::new();
    for (time_us, text) in [(900_000, "Late."), (700_000, "Early."), (950_000, "Last.")] {
        tab.player.seek_time(time_us);
        tab.caption(text);
    }
    tab.player.seek_time(800_000);
    tab.act("crash 1");
    assert_eq!(tab.captions(), ["Early."]);
    assert!(!tab.player.run_text().contains("Late."));

    let tab = tab.reload();
    tab.update(Playback::undo);
    tab.update(Playback::undo);
    assert!(tab.captions().is_empty());
    assert_eq!(tab.player.read(Playback::undo_step), None);
    tab.update(|playback| playback.switch_branch(0));
    assert_eq!(tab.captions(), ["Early.", "Late.", "Last."]);
}

#[test]
fn a_caption_stays_behind_when_its_past_changes_in_any_way() {
    let source = BrowserTab::new();
    source.act("crash 1");
    source.skip_ms(500);
    source.caption("S1 is down.");
    source.player.seek_time(700_000);

    let changes: [&dyn Fn(&BrowserTab); 3] = [
        // Neither the link nor the file has been played as far as the caption.
        &|tab| {
            tab.player.open_link(&source.history_entry().1).unwrap();
            tab.act("restart 1");
        },
        &|tab| {
            tab.player.open_text(&source.player.run_text()).unwrap();
            tab.act("crash 2");
        },
        &|tab| {
            tab.update(|playback| playback.origin = crate::player::Origin::Unused);
            tab.player.open_link(&source.history_entry().1).unwrap();
            tab.update(Playback::undo);
        },
    ];
    for change in changes {
        let tab = BrowserTab::new();
        change(&tab);
        assert!(tab.captions().is_empty());
        tab.update(|playback| playback.switch_branch(0));
        assert_eq!(tab.captions(), ["S1 is down."]);
    }
}

#[test]
fn a_caption_does_not_stop_a_script() {
    let tab = BrowserTab::new();
    tab.player.open_text("servers 3\nat 2s crash 1\n").unwrap();
    tab.player.seek_time(1_000_000);
    tab.caption("Ahead.");

    tab.player.seek_time(500_000);
    tab.act("write x=1");
    assert!(tab.player.with(|run, _| run.world().has_script()));
}

#[test]
fn replay_rewinds_and_plays_the_actions_and_the_captions() {
    let tab = BrowserTab::new();
    tab.act("crash leader");
    tab.skip_ms(500);
    tab.caption("Gone.");
    let before = tab.work();

    tab.update(Playback::replay);
    let playhead = tab.player.playhead();
    assert_eq!((playhead.time_us, playhead.playing), (0, true));
    assert_eq!((tab.work(), tab.shown_caption()), (before, None));
    assert_eq!((tab.titles().len(), tab.branch_names().len()), (1, 1));
}

#[test]
fn a_run_stores_its_captions_once() {
    let tab = BrowserTab::new();
    for number in 0..10 {
        tab.skip_ms(10);
        tab.caption(&format!("{number} {}", "Привет".repeat(15)));
    }
    let size = || tab.player.read(Playback::document).encode().text.len();
    let with_one_branch = size();

    tab.skip_ms(10);
    for number in 0..99 {
        tab.skip_ms(50);
        tab.player.seek_time(705_000 + number);
        tab.act("crash 1");
    }
    assert_eq!(tab.branch_names().len(), 100);
    assert!(size() < with_one_branch + 100 * 160, "{}", size());

    let tab = tab.restart();
    tab.open_saved(0);
    tab.update(|playback| playback.switch_branch(50));
    assert_eq!(tab.captions().len(), 10);
}

#[test]
fn back_in_the_browser_and_a_new_cluster_lose_no_caption() {
    let tab = BrowserTab::new();
    tab.act("crash 1");
    let entry = tab.history_entry();
    tab.act("crash 2");
    tab.caption("Kept.");
    tab.go_to(&entry);
    assert_eq!(tab.captions(), ["Kept."]);

    tab.player.open_new_cluster(3);
    assert_eq!(tab.captions().len(), 0);
    tab.update(Playback::undo);
    assert_eq!(tab.captions(), ["Kept."]);
}

#[test]
fn a_truncated_document_with_captions_is_refused() {
    let tab = BrowserTab::new();
    tab.caption("One.");
    tab.caption("Two.");
    let text = tab.player.read(Playback::document).encode().text;
    assert_eq!(RunDocument::decode(&text).unwrap().encode().text, text);
    for length in 0..text.len() {
        assert!(RunDocument::decode(&text[..length]).is_none(), "{length}");
    }
}

#[test]
fn the_saved_run_of_format_2_opens_whole() {
    let local = Memory::new();
    let items: BTreeMap<String, String> = serde_json::from_str(STORAGE).unwrap();
    local.items.replace(items);
    let tab = BrowserTab::open(local, Memory::new());
    tab.open_saved(0);
    assert_eq!(tab.actions(), ["crash 2"]);
    assert_eq!(tab.captions(), ["Only here.", AWKWARD]);
    assert_eq!(tab.player.saved_runs()[0].changed_ms, 1_005);
    assert_eq!(tab.player.notice(), None);

    tab.update(Playback::redo);
    assert_eq!(tab.shown_caption().unwrap(), "Edited.");
    tab.update(|playback| playback.switch_branch(0));
    assert_eq!(tab.work(), (vec!["crash 1".into()], vec![AWKWARD.into()]));
    tab.update(Playback::undo);
    assert_eq!(tab.captions().len(), 0);
}
