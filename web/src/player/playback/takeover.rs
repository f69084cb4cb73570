//! Stops a scenario's script when the user acts on their own, and returns to the script.
//!
//! A script's words end at the run's [departure](ScenarioWorld::departure). Its steps must end there
//! too, so a `take-over` precedes that action. It also ends the words in a file that saves the run.

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::Action;
use raftworks_view::app::share_link::ScenarioSource;
use raftworks_view::explain::narration::is_narrated;
use raftworks_view::scenarios;

use super::Playback;

impl Playback {
    /// Returns the moment at which the user interrupted a script that has words. It may lie after
    /// the playhead.
    pub fn takeover(&self) -> Option<u64> {
        let mut steps = self.run.scenario().steps.iter();
        if !self.tells_story() && steps.all(|step| step.directive.texts().is_empty()) {
            return None;
        }
        self.run.departure()
    }

    /// Returns whether the user has stopped the script before the playhead.
    pub fn is_taken_over(&self) -> bool {
        self.takeover()
            .is_some_and(|moment| moment < self.run.moment())
    }

    /// Undoes the user's actions since the [takeover](Playback::takeover), and rewinds to it.
    /// Returns `false` if there is none.
    pub fn undo_takeover(&mut self) -> bool {
        let Some(moment) = self.takeover() else {
            return false;
        };
        self.undo_since(moment);
        true
    }

    /// Returns whether the script must stop before `action` is performed at the playhead.
    pub(super) fn takes_over(&self, action: &Action) -> bool {
        let world = self.run.world();
        // A challenge counts each action as a move, and has no steps left to stop.
        if *action == Action::TakeOver || self.run.scenario().is_challenge() {
            return false;
        }
        if self.accepts_invitation(action) {
            return false;
        }
        if is_narrated(&self.run) || (self.tells_story() && world.departure().is_none()) {
            return true;
        }

        // Without words, a script's faults and load still make sense after a request or a setting.
        world.has_script() && !action.is_request() && !matches!(action, Action::Switch(_))
    }

    /// Returns whether the script has invited `action`. A request may have any key and value, unless
    /// the script is a chapter, whose captions name them.
    fn accepts_invitation(&self, action: &Action) -> bool {
        let world = self.run.world();
        let is_chapter = matches!(self.work.source, ScenarioSource::BuiltIn(key) if scenarios::chapter(key).is_some());
        world.fulfills_invitation(action) && (!is_chapter || is_invited_exactly(world, action))
    }

    /// Returns whether the text on screen tells the story of the whole run.
    fn tells_story(&self) -> bool {
        self.prompts.shows_description && !self.run.scenario().description.is_empty()
    }
}

/// Returns whether `action` has the key and the value of the pending invitation, if that has any.
fn is_invited_exactly(world: &ScenarioWorld, action: &Action) -> bool {
    let Some(invitation) = world.invitation() else {
        return false;
    };

    match (invitation.action, action) {
        (
            Action::Write { key, value, .. },
            Action::Write {
                key: sent_key,
                value: sent_value,
                ..
            },
        ) => key == *sent_key && value == *sent_value,
        (
            Action::Read { key, mode, .. },
            Action::Read {
                key: sent_key,
                mode: sent_mode,
                ..
            },
        ) => key == *sent_key && mode == *sent_mode,
        _ => !action.is_request(),
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use raftworks_labs::security::THREATS;
    use raftworks_scenario::{Run, parse_action};
    use raftworks_sim::{PROTECTIONS, Rule, ServerId, Time};
    use raftworks_view::app::commands::{UiCommand, context_commands};
    use raftworks_view::explain::narration::{Audience, CaptionSource, narration};
    use raftworks_view::explain::rule_story::{RuleStory, counterexample_with_story};
    use raftworks_view::markup::emphasis;
    use raftworks_view::scenarios::ScenarioCategory;
    use raftworks_view::selection::Selection;

    use super::*;
    use crate::player::Player;
    use crate::player::playback::branches::tests::{digest, link};

    /// Actions that no chapter invites. A pending invitation's server and verb are among them.
    const UNINVITED: [&str; 9] = [
        "submit write q=1",
        "write q=1 to 1",
        "write q=1 to 2",
        "read q stale to 1",
        "read x to 1",
        "cas q nothing 1",
        "abandon",
        "switch pre-vote on",
        "pause 2",
    ];

    /// Calls `check` at every step of every chapter, with a name for the step.
    fn at_every_step(mut check: impl FnMut(&Player, &str)) {
        for file in scenarios::in_category(ScenarioCategory::Course) {
            let player = Player::new();
            player.open_scenario(file.key);
            let count = player.read(Playback::step_position).count.unwrap();
            for number in 1..=count as u64 {
                player.open_scenario(file.key);
                player.update(|playback| playback.seek_step_number(number));
                check(&player, &format!("{}, step {number}", file.key));
            }
        }
    }

    fn is_script_stopped(player: &Player) -> bool {
        player.with(|run, _| !run.world().has_script() && run.world().caption().is_none())
    }

    fn act(player: &Player, line: &str) {
        player.act(parse_action(line).unwrap());
    }

    #[test]
    fn an_uninvited_action_pauses_a_chapter_until_it_is_undone() {
        at_every_step(|player, step| {
            let before = digest(player);
            for line in UNINVITED {
                act(player, line);
                assert!(is_script_stopped(player), "{step}: {line}");
                player.update(Playback::undo);
                assert!(!is_script_stopped(player), "{step}: {line}");
                assert_eq!(digest(player), before, "{step}: {line}");
            }
            player.update(Playback::redo);
            assert!(is_script_stopped(player), "{step}");
        });
    }

    #[test]
    fn any_action_pauses_the_example_of_a_rule_until_it_is_undone() {
        for rule in Rule::all() {
            let player = Player::new();
            player.update(|playback| playback.prompts.shows_description = true);
            player
                .open_text(scenarios::rule_examples::example(rule))
                .unwrap();

            // The script has yet to start, and then has ended.
            for time_us in [1, player.with(|run, _| run.scenario().until.0)] {
                player.seek_time(time_us);
                let before = digest(&player);
                for line in ["write q=1", "switch pre-vote on", "pause 2"] {
                    let case = format!("{}: {line} at {time_us}", rule.name());
                    act(&player, line);
                    assert!(player.read(Playback::is_taken_over), "{case}");
                    assert!(is_script_stopped(&player), "{case}");
                    assert!(player.update(Playback::undo_takeover), "{case}");
                    assert_eq!(player.read(Playback::takeover), None, "{case}");
                    assert_eq!(digest(&player), before, "{case}");
                }
            }
        }
    }

    /// A link need not have the `take-over`, so the actions go directly into the run.
    #[test]
    fn no_story_of_a_rule_outlasts_an_action_before_at_or_after_its_failure() {
        for rule in Rule::all() {
            let story = RuleStory::broken(rule).unwrap();
            let description = emphasis::plain(&story.scenario.description);
            let failure_us = story.stop.time().0;
            let scenario = Arc::new(story.scenario);
            let mut unchanged = Run::new(Arc::clone(&scenario), scenario.seed).with_event_index();
            unchanged.seek_time(scenario.until);
            let is_told = |run: &Run| {
                counterexample_with_story(run)
                    .is_some_and(|found| found.is_story || found.details.contains(&description))
            };
            assert!(is_told(&unchanged), "{}", rule.name());

            for time in [failure_us / 2, failure_us, failure_us + 300_000].map(Time) {
                let mut run = unchanged.fork();
                run.seek_time(time);
                run.act(time, parse_action("write q=1").unwrap());
                run.seek_time(scenario.until.after_us(500_000));
                assert!(!is_told(&run), "{} at {time:?}", rule.name());
                run.seek(0);
                assert!(!is_told(&run), "{} at {time:?}, rewound", rule.name());
            }
        }
    }

    #[test]
    fn every_invited_action_continues_its_chapter() {
        let mut invitations = 0;
        at_every_step(|player, step| {
            let Some(invitation) = player.with(|run, _| run.world().invitation()) else {
                return;
            };
            invitations += 1;

            let count = player.read(Playback::step_position).count;
            // An action without a target ignores the server.
            let servers = invitation.servers.iter().copied();
            for server in servers.chain(invitation.servers.is_empty().then_some(ServerId(1))) {
                player.act(invitation.action.clone().with_target(server));
                assert!(!is_script_stopped(player), "{step}");
                assert_eq!(player.read(Playback::step_position).count, count, "{step}");
                player.update(Playback::undo);
            }
        });
        assert!(invitations > 10);
    }

    #[test]
    fn a_request_or_setting_stops_only_a_script_that_has_words() {
        for (steps, is_stopped) in [
            ("at 2s say \"The log has one entry.\"", true),
            ("at 2s crash 1\nthen say \"The log has one entry.\"", true),
            ("client pause 0ms\nat 9s say \"Much later.\"", true),
            ("at 2s crash 1", false),
            ("at 1ms say \"Earlier.\"\nat 2s crash 1", true),
            ("at 1ms say \"The last word.\"", true),
            ("when reply say \"Your write succeeded.\"", true),
        ] {
            for line in ["write x=1", "read x", "switch pre-vote on"] {
                let player = Player::new();
                let text = format!("servers 3\nuntil 10s\n{steps}\n");
                player.open_text(&text).unwrap();
                player.seek_time(500_000);
                act(&player, line);
                assert_eq!(is_script_stopped(&player), is_stopped, "{steps}: {line}");
            }
        }
    }

    #[test]
    fn a_write_before_an_earlier_takeover_stops_the_script_again() {
        let player = Player::new();
        player.open_text("at 2s say \"One entry.\"\n").unwrap();
        player.seek_time(1_000_000);
        act(&player, "crash 1");
        player.seek_time(500_000);
        act(&player, "write x=1");
        assert!(is_script_stopped(&player));
    }

    #[test]
    fn one_invitation_covers_only_one_action_of_a_command() {
        let player = Player::new();
        let text = "at 1s say \"Crash one.\"\nthen invite crash all\nthen say \"One is down.\"\n";
        player.open_text(text).unwrap();
        player.update(|playback| playback.seek_step_number(1));
        player.act_all(
            ["crash 1", "crash 2"]
                .map(|line| parse_action(line).unwrap())
                .into(),
        );
        assert!(is_script_stopped(&player));
    }

    mod slow {
        use super::*;

        #[test]
        #[ignore = "slow; run by `cargo xtask test --full`"]
        fn no_caption_of_an_attack_outlasts_an_action() {
            let is_scripted = |player: &Player| {
                let caption = |run: &_, playhead| narration(run, playhead, Audience::Explorer);
                player.with(caption).source == CaptionSource::Scenario
            };

            for &threat in THREATS {
                let scenario = threat.scenario(PROTECTIONS[0]).unwrap();
                for line in ["write q=1", "pause 2"] {
                    let name = format!("{}: {line}", threat.name());
                    let player = Player::new();
                    player.open_in_current_tab(scenario.clone());
                    player.update(|playback| playback.seek_step_number(1));
                    assert!(is_scripted(&player), "{name}");

                    act(&player, line);
                    assert!(!is_scripted(&player), "{name}");
                    assert!(!player.read(Playback::step_position).has_next, "{name}");

                    player.update(Playback::undo);
                    assert!(is_scripted(&player), "{name}");
                }
            }
        }

        #[test]
        #[ignore = "slow; run by `cargo xtask test --full`"]
        fn a_servers_button_either_pauses_a_chapter_or_does_what_it_invites() {
            let mut accepted_requests = 0;
            at_every_step(|player, step| {
                let invitation = player.with(|run, _| run.world().invitation());
                for id in (1..=3).map(ServerId) {
                    let selection = Selection::Server(id);
                    for item in player.with(|run, _| context_commands(run.world(), selection)) {
                        let UiCommand::Act(actions) = item.command else {
                            continue;
                        };
                        player.act_all(actions.clone());
                        if !is_script_stopped(player) {
                            let invited = invitation.clone().expect(step).action.with_target(id);
                            accepted_requests += usize::from(invited.is_request());
                            assert_eq!(actions, [invited], "{step}");
                        }
                        player.update(Playback::undo);
                    }
                }
            });
            // Chapter 3 offers two followers, and chapters 1, 5, 8 and 10 one server each.
            assert_eq!(accepted_requests, 6);
        }

        #[test]
        #[ignore = "slow; run by `cargo xtask test --full`"]
        fn a_link_to_an_experiment_is_paused_and_undoes_it_as_a_whole() {
            at_every_step(|player, step| {
                let before = digest(player);
                act(player, "submit write q=1");

                let reloaded = Player::new();
                reloaded.open_link(&link(player)).unwrap();
                assert!(is_script_stopped(&reloaded), "{step}");
                reloaded.update(Playback::undo);
                assert_eq!(digest(&reloaded), before, "{step}");
            });
        }
    }
}
