//! Streams runs of JavaScript files, with the page's and the worker's side in one thread.

use std::cell::Cell;
use std::rc::Rc;
use std::sync::Arc;

use raftworks_scenario::{Run, Scenario, parse_action};
use raftworks_sim::{Action, EventKind, Host, ServerId, Time};
use raftworks_stages::api::Cluster;
use raftworks_stages::javascript::{QuickJs, Script};
use raftworks_stages::play::{
    Batch, Command, Ending, MAX_EVENTS, Output, Simulator, Stream, StreamError, counterexample,
    properties, status,
};
use raftworks_stages::program::Invocation;
use raftworks_stages::{Program, ProgramError, Stage};
use raftworks_view::app::commands::{UiCommand, all_commands, selection_buttons};
use raftworks_view::controls::{example_line, parse_line, pickers, refusal};
use raftworks_view::selection::Selection;
use raftworks_view::timeline::Playhead;

/// A file that counts its calls, and whose random numbers can be changed by a mask.
struct Counted {
    script: Script<QuickJs>,
    calls: Cell<u64>,
    random_mask: Cell<u32>,
}

impl Program for Counted {
    fn call(&self, invocation: &Invocation<'_>) -> Result<String, ProgramError> {
        self.calls.set(self.calls.get() + 1);
        let random = invocation.random ^ self.random_mask.get();
        self.script.call(&Invocation {
            random,
            ..*invocation
        })
    }

    fn drop_node(&self, node: u64) {
        self.script.drop_node(node);
    }
}

fn load(source: &str) -> Rc<Counted> {
    let script = Script::load(QuickJs::new().unwrap(), source).unwrap();
    Rc::new(Counted {
        script,
        calls: Cell::new(0),
        random_mask: Cell::new(0),
    })
}

/// A player with its worker.
struct Page {
    program: Rc<Counted>,
    simulator: Simulator,
    stream: Stream,
    run: Option<Run>,
    refused: Vec<Ending>,
}

impl Page {
    fn open(stage: Stage, source: &str) -> Page {
        let program = load(source);
        let mut page = Page {
            simulator: Simulator::new(Rc::clone(&program) as _, stage),
            program,
            stream: Stream::new(stage, "raft.js"),
            run: None,
            refused: Vec::new(),
        };
        page.submit(Command::Start(1));
        page
    }

    fn run(&mut self) -> &mut Run {
        self.run.as_mut().unwrap()
    }

    /// Does what the stream asks for, until it is idle.
    fn sync(&mut self) {
        loop {
            let shown = self.run.as_ref().map(|run| (run, run.world().now()));
            match self.stream.poll(shown) {
                None => return,
                Some(Output::Send(request)) => {
                    // Short time slices make the worker answer most requests only in part.
                    let mut slice = 0..100;
                    let batch = self.simulator.serve(&request, || slice.next().is_some());
                    let json = serde_json::to_string(&batch).unwrap();
                    self.stream.receive(serde_json::from_str(&json).unwrap());
                }
                Some(Output::Open(run)) => self.run = Some(*run),
                Some(Output::Act(actions)) => {
                    for action in actions {
                        self.run().act(Time(0), action);
                    }
                }
                Some(Output::Refuse(ending)) => self.refused.push(ending),
            }
        }
    }

    fn submit(&mut self, command: Command) {
        self.stream.submit(command);
        self.sync();
    }

    fn act(&mut self, action: &str) {
        self.submit(Command::Act(vec![parse_action(action).unwrap()]));
    }

    /// Plays `events` events, or fewer if the run ends.
    fn play(&mut self, events: u64) {
        let target = self.run().moment() + events;
        loop {
            self.run().seek(target);
            self.sync();
            let run = self.run.as_ref().unwrap();
            let is_over = self.stream.ending(run).is_some() || run.next_time().is_none();
            if is_over || run.moment() == target {
                return;
            }
        }
    }

    fn ending(&mut self) -> Option<Ending> {
        self.stream.ending(self.run.as_ref().unwrap())
    }

    fn headline(&mut self) -> String {
        self.ending().unwrap().notice().headline.to_string()
    }
}

/// Returns the actions of every command and control for `run`, and of some typed lines.
fn offered_actions(run: &Run) -> Vec<Vec<Action>> {
    let world = run.world();
    let mut offered = Vec::new();
    for item in all_commands(run, Selection::Nothing, Vec::new) {
        if let UiCommand::Act(actions) = item.command {
            offered.push(actions);
        }
    }

    let servers = world
        .hosts()
        .iter()
        .map(|host| Selection::Server(host.id()));
    let message = world.in_flight_messages().map(|message| message.id).min();
    let link = Selection::Link(ServerId(1), ServerId(2));
    let others = [link, Selection::Client(0), Selection::Cluster];
    for selection in servers.chain(others).chain(message.map(Selection::Message)) {
        offered.extend(
            selection_buttons(world, selection)
                .into_iter()
                .map(|button| button.actions),
        );
        for picker in pickers(world, selection) {
            offered.extend(picker.choices.into_iter().map(|choice| choice.actions));
        }
        offered.extend(
            example_line(world, selection).map(|line| parse_line(&line, world.scenario()).unwrap()),
        );
    }

    for line in [
        "partition majority | rest",
        "ring",
        "clog 1 -> 2",
        "unclog 1 -> 2",
        "duplicate 10%",
    ] {
        let actions = parse_line(line, world.scenario()).unwrap();
        if refusal(world, &actions).is_none() {
            offered.push(actions);
        }
    }

    offered.retain(|actions| !actions.is_empty());
    offered
}

/// Runs the seed and actions of `run` directly on `source`, up to the playhead.
fn direct_run(run: &Run, stage: Stage, source: &str) -> Run {
    let cluster = Cluster::new(load(source), "raft.js", stage, false);
    let scenario = Scenario {
        implementation: Some(cluster.implementation()),
        ..Scenario::clone(run.scenario())
    };
    let mut direct = Run::replay(Arc::new(scenario), run.seed(), run.actions().to_vec());
    direct.seek(run.moment());
    direct
}

#[test]
fn a_run_waits_at_the_last_event_that_has_arrived() {
    let mut page = Page::open(Stage::Heartbeats, Stage::Heartbeats.solution());
    let calls = page.program.calls.get();
    page.sync();
    assert_eq!(
        page.program.calls.get(),
        calls,
        "a paused run needs no work"
    );

    page.run().seek(u64::MAX);
    let moment = page.run().moment();
    assert!((128..=256).contains(&moment) && page.run().is_waiting());
    assert_eq!(page.ending(), None);

    page.play(1_000);
    assert_eq!(page.run().moment(), moment + 1_000);
    assert!(
        page.program.calls.get() < moment + 1_300,
        "no call is repeated"
    );
}

#[test]
fn only_actions_that_run_a_handler_wait_for_the_worker() {
    let mut page = Page::open(Stage::Persistence, Stage::Persistence.solution());
    page.play(100);
    page.act("crash 1");

    for (action, waits) in [("crash 2", false), ("restart 1", true)] {
        let run = page.run.as_ref().unwrap();
        page.stream
            .submit(Command::Act(vec![parse_action(action).unwrap()]));
        let output = page.stream.poll(Some((run, run.world().now())));
        assert_eq!(matches!(output, Some(Output::Send(_))), waits);
        assert_eq!(page.stream.is_busy(), waits);
    }
}

#[test]
fn each_stage_offers_only_its_own_actions() {
    for stage in Stage::ALL {
        let mut page = Page::open(stage, stage.solution());
        page.play(60);
        page.act("crash 5");
        let pause = parse_action("pause 5").unwrap();
        assert!(refusal(page.run().world(), &[pause]).is_some());

        let offered = offered_actions(page.run()).concat();
        let verb = |action: &Action| action.to_string().split(' ').next().unwrap().to_owned();
        let verbs: Vec<String> = offered.iter().map(verb).collect();
        let has = |verb: &str| verbs.iter().any(|offered| offered == verb);
        assert!(
            has("crash") && has("partition") && has("pause") && has("campaign"),
            "{verbs:?}"
        );
        assert_eq!(has("write"), stage >= Stage::Replication);
        assert_eq!(has("restart"), stage >= Stage::Persistence);
        for absent in "add remove snapshot transfer wipe disk clock backup option rule".split(' ') {
            assert!(!has(absent), "{absent}");
        }

        let supports = |text| {
            page.run
                .as_ref()
                .unwrap()
                .world()
                .supports(&parse_action(text).unwrap())
        };
        assert_eq!(supports("read x index"), stage == Stage::Reads);
        assert!(!supports("read x lease") && !supports("read x stale"));
    }
}

#[test]
fn stage_3_accepts_a_write_although_the_last_has_no_response() {
    let mut page = Page::open(Stage::Replication, Stage::Replication.solution());
    page.play(60);
    for write in ["write x=1 to leader", "write x=2 to leader"] {
        page.act(write);
        page.play(25);
    }

    let last_index = |host: &Host| host.node().log().last().index.0;
    assert!(
        page.run()
            .world()
            .hosts()
            .iter()
            .all(|host| last_index(host) == 2)
    );
}

#[test]
fn a_failing_handler_ends_only_its_branch() {
    for (body, expected) in [("null.x;", "TypeError"), ("for (;;) {}", "did not return")] {
        let start = "function onClientRequest(command) {";
        let source = Stage::Commit
            .solution()
            .replace(start, &format!("{start} {body}"));
        let mut page = Page::open(Stage::Commit, &source);

        page.play(60);
        page.act("write x=1 to leader");
        page.play(100);
        let headline = page.headline();
        assert!(headline.contains(expected), "{headline}");
        assert_eq!(counterexample(page.run(), Stage::Commit), None);

        page.act("crash 1");
        assert!(matches!(page.refused[..], [Ending::FailedCall(..)]));

        page.run().undo_action();
        page.play(600);
        assert_eq!((page.ending(), page.run().moment()), (None, 660));
    }
}

#[test]
fn a_file_that_fails_at_the_start_still_opens() {
    let mut page = Page::open(Stage::Election, "");
    assert!(page.headline().contains("onStart"), "{}", page.headline());
    assert_eq!(counterexample(page.run(), Stage::Election), None);
}

#[test]
fn a_program_that_behaves_differently_in_a_replay_is_reported() {
    let mut page = Page::open(Stage::Heartbeats, Stage::Heartbeats.solution());
    page.play(50);

    page.program.random_mask.set(u32::MAX);
    page.act("crash 1");
    assert_eq!(
        page.ending(),
        Some(Ending::Error(StreamError::NotRepeatable))
    );
}

#[test]
fn a_lost_worker_leaves_the_known_events_playable() {
    let mut page = Page::open(Stage::Heartbeats, Stage::Heartbeats.solution());
    page.stream.receive(Batch::from(StreamError::Unresponsive));
    page.act("campaign 1");
    let unresponsive = Ending::Error(StreamError::Unresponsive);
    assert_eq!(page.refused, std::slice::from_ref(&unresponsive));
    assert_eq!(page.ending(), None);

    page.play(1_000);
    assert!(page.run().moment() >= 128);
    assert_eq!(page.ending(), Some(unresponsive));
}

#[test]
fn a_run_ends_at_its_limit() {
    let mut page = Page::open(Stage::Heartbeats, Stage::Heartbeats.solution());
    page.play(2 * MAX_EVENTS);
    assert_eq!(page.run().moment(), MAX_EVENTS);
    assert_eq!(
        page.headline(),
        "The run has reached its limit of 20,000 events."
    );
}

#[test]
fn a_violation_mentions_the_later_stages_only_if_they_could_explain_it() {
    let stage = Stage::Commit;
    let mut page = Page::open(stage, stage.solution());
    page.play(60);
    let leader = page.run().world().leader().unwrap().0;
    let outdated = leader % 5 + 1;

    page.act(&format!("partition {outdated} | rest"));
    page.act("write x=1 to leader");
    page.play(25);
    page.act("heal");
    page.act(&format!("campaign {outdated}"));
    page.play(30);

    let details = counterexample(page.run(), stage).unwrap().details;
    assert!(details.contains("safe only from stage 6"), "{details}");
    let details = counterexample(page.run(), Stage::Restriction)
        .unwrap()
        .details;
    assert!(!details.contains("stage 6"), "{details}");

    let generous = "function onRequestVote(request) {
        currentTerm = Math.max(currentTerm, request.term);
        return { term: currentTerm, voteGranted: true };
    }";
    let mut page = Page::open(stage, &(stage.solution().to_owned() + generous));
    page.act("campaign all");
    page.play(60);
    let details = counterexample(page.run(), stage).unwrap().details;
    assert!(!details.contains("stage 6"), "{details}");
}

#[test]
fn a_property_counts_as_checked_only_once_it_was_evaluated() {
    let mut page = Page::open(Stage::Commit, Stage::Commit.solution());
    let is_checked = |page: &mut Page, name| properties(page.run().world()).checked.contains(&name);
    page.play(60);
    assert!(is_checked(&mut page, "Election Safety"));
    assert!(!is_checked(&mut page, "State Machine Safety"));

    page.act("write x=1 to leader");
    let last = page
        .run()
        .world()
        .last_event()
        .map(|event| event.kind.clone());
    assert!(matches!(last, Some(EventKind::Acted { skipped: None, .. })));

    page.play(40);
    assert!(is_checked(&mut page, "State Machine Safety"));

    let view = properties(page.run().world());
    let unchecked: usize = view.unchecked.iter().map(|group| group.names.len()).sum();
    assert_eq!(
        view.checked.len() + unchecked,
        raftworks_check::PROPERTIES.len() + 1
    );
    assert!(
        view.unchecked
            .iter()
            .any(|group| group.reason.contains("stage 7"))
    );
}

#[test]
fn the_caption_mentions_what_a_stage_lacks_once_that_shows() {
    for (stage, action, note) in [
        (Stage::Election, "heal", "heartbeats of stage 2"),
        (Stage::Replication, "write x=1", "commits of stage 4"),
        (Stage::Restriction, "crash 1", "restart from stage 7"),
    ] {
        for (stage, is_lacking) in [(stage, true), (stage.next().unwrap(), false)] {
            let mut page = Page::open(stage, stage.solution());
            let has_note = |page: &mut Page| {
                let playhead = Playhead {
                    time_us: 0,
                    playing: true,
                };
                status(page.run().world(), playhead, stage).1.contains(note)
            };
            assert!(!has_note(&mut page));

            page.act(action);
            page.play(200);
            assert_eq!(has_note(&mut page), is_lacking, "{stage}");
        }
    }
}

#[test]
fn next_index_is_shown_without_changing_the_run() {
    let play = |source: &str| {
        let mut page = Page::open(Stage::Commit, source);
        page.play(60);
        let world = page.run().world();
        let leader = world.host(world.leader().unwrap()).unwrap().node();
        let known = world
            .hosts()
            .iter()
            .filter_map(|host| leader.next_index(host.id()));
        (
            known.map(|index| index.0).collect::<Vec<_>>(),
            world.digest(),
        )
    };

    let solution = Stage::Commit.solution();
    let (shown, digest) = play(solution);
    assert_eq!(shown, [1; 4]);
    assert_eq!(
        play(&solution.replace("nextIndex", "cursor")),
        (vec![], digest)
    );
}

mod slow {
    use super::*;

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn a_streamed_run_equals_a_direct_run() {
        let stage = Stage::Reads;
        let source = stage.solution();
        for seed in 1..=4_u64 {
            let mut state = seed;
            let mut below = |limit: u64| {
                state = state
                    .wrapping_mul(6_364_136_223_846_793_005)
                    .wrapping_add(1);
                (state >> 33) % limit
            };

            let mut page = Page::open(stage, source);
            page.submit(Command::Start(seed));
            let mut branch = page.run().fork();
            for step in 1..=90 {
                match below(12) {
                    0 => page.act(["write x=1", "read x index"][below(2) as usize]),
                    1 => page.act(["restart down", "timeout follower"][below(2) as usize]),
                    2..=7 => {
                        let mut offered = offered_actions(page.run());
                        let actions = offered.swap_remove(below(offered.len() as u64) as usize);
                        page.submit(Command::Act(actions));
                    }
                    8 => {
                        let moment = page.run().moment().saturating_sub(below(60));
                        page.run().seek(moment);
                    }
                    9 => drop(page.run().undo_action()),
                    10 => std::mem::swap(page.run(), &mut branch),
                    // A view simulates ahead as far as it can.
                    _ => page.run().fork().seek(u64::MAX),
                }

                page.play(below(40));
                assert_eq!((page.ending(), &page.refused[..]), (None, &[][..]));
                if step % 30 == 0 {
                    let direct = direct_run(page.run(), stage, source);
                    assert_eq!(
                        page.run().world().digest(),
                        direct.world().digest(),
                        "{seed}"
                    );
                    assert_eq!(page.run().world().violations(), [], "{seed}");
                }
            }
        }
    }

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn large_replies_end_the_stream() {
        let padding = r#"const pad = "x".repeat(50000); const realSend = globalThis.send;
            function send(peer, name, request) { realSend(peer, name, { ...request, pad }); }"#;
        let source = Stage::Heartbeats.solution().to_owned() + padding;
        let mut page = Page::open(Stage::Heartbeats, &source);
        page.play(MAX_EVENTS);
        assert_eq!(page.ending(), Some(Ending::Error(StreamError::Full)));
    }
}
