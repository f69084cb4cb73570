//! Tests that each tutorial chapter has the required elements and runs to its end whatever the user
//! chooses.
//!
//! The scenario tests also run every chapter with many seeds.

use std::sync::Arc;

use raftworks_scenario::{Caption, CaptionTopic, Directive, Run, Scenario, ScenarioWorld};
use raftworks_sim::{EventKind, Host, Index};

/// Maximum length of a caption's first sentence, which is shown as a headline.
const MAX_HEADLINE_CHARS: usize = 60;
/// Maximum number of words after the headline of a caption, so that it fits on a phone.
const MAX_DETAIL_WORDS: usize = 45;

/// The terms that each chapter must introduce in bold, in chapter order.
const TERMS: [&[&str]; 11] = [
    &[
        "consensus",
        "leader",
        "follower",
        "election timeout",
        "term",
    ],
    &[
        "candidate",
        "RequestVote",
        "quorum",
        "split vote",
        "currentTerm",
        "votedFor",
        "Election Safety",
    ],
    &[
        "index",
        "replication",
        "AppendEntries",
        "state machine",
        "nextIndex",
        "matchIndex",
        "Log Matching",
    ],
    &["commit index", "leaderCommit", "availability"],
    &["conflict", "truncation", "Leader Append-Only"],
    &["election restriction", "up to date", "Leader Completeness"],
    &["no-op entry", "State Machine Safety"],
    &["network partition", "split brain"],
    &[
        "configuration",
        "membership change",
        "learner",
        "joint consensus",
    ],
    &["stale read", "linearizability", "ReadIndex", "lease"],
    &["snapshot", "log compaction", "InstallSnapshot"],
];

/// Returns the chapters in order, each with its file name.
fn chapters() -> Vec<(String, Arc<Scenario>)> {
    let read = |(name, text): (String, String)| {
        let scenario = Scenario::parse(&text).unwrap_or_else(|error| panic!("{name}: {error}"));
        (name, Arc::new(scenario))
    };
    let mut chapters: Vec<_> = crate::files::scenario_files()
        .into_iter()
        .filter(|(name, _)| name.starts_with("chapters/"))
        .map(read)
        .collect();
    // A longer number has a later dash, so chapter 10 sorts after chapter 9.
    chapters.sort_by_key(|(name, _)| (name.find('-'), name.clone()));
    chapters
}

/// Returns the first sentence of `text`.
fn headline(text: &str) -> &str {
    let end = text.find(['.', '?', '!']).map_or(text.len(), |end| end + 1);
    &text[..end]
}

#[test]
fn every_chapter_has_the_required_elements() {
    let chapters = chapters();
    assert_eq!(chapters.len(), 11);

    for (name, chapter) in chapters {
        let mut texts = 0;
        let mut bets = 0;
        let mut questions = 0;
        let mut invitations = 0;
        for step in &chapter.steps {
            match &step.directive {
                Directive::Say { about, bet, .. } => {
                    assert!(about.is_some(), "{name}, line {}: about what?", step.line);
                    bets += usize::from(bet.is_some());
                    let is_explained = bet.iter().all(|bet| bet.explanation.is_some());
                    assert!(is_explained, "{name}, line {}: why?", step.line);
                }
                Directive::Ask(question) => {
                    assert!(question.topic.is_some(), "{name}, line {}", step.line);
                    questions += 1;
                }
                Directive::Invite(_) => invitations += 1,
                _ => {}
            }

            let Some(text) = step.directive.texts().first().copied() else {
                continue;
            };
            texts += 1;
            let words = text[headline(text).len()..].split_whitespace().count();
            assert!(words <= MAX_DETAIL_WORDS, "{name}: {words} words: {text}");
            let length = headline(text).replace("**", "").chars().count();
            assert!(length <= MAX_HEADLINE_CHARS, "{name}: {length}: {text}");
        }

        assert!((6..=16).contains(&texts), "{name} has {texts} texts");
        assert!(
            bets > 0 && bets + questions > 1,
            "{name} predicts too little"
        );
        assert!(invitations > 0, "{name} lets the reader do nothing");
        let last = chapter.steps.last().map(|step| &step.directive);
        assert!(matches!(last, Some(Directive::Takeaway(_))), "{name}");
    }
}

#[test]
fn every_term_is_bold_where_the_course_first_uses_it() {
    let chapters = chapters();
    let texts: Vec<(usize, String)> = chapters
        .iter()
        .zip(1..)
        .flat_map(|((_, chapter), number)| {
            chapter
                .steps
                .iter()
                .flat_map(|step| step.directive.texts())
                .map(move |text| (number, text.to_lowercase()))
        })
        .collect();

    for (terms, chapter) in TERMS.into_iter().zip(1..) {
        for term in terms.iter().map(|term| term.to_lowercase()) {
            let first_use = texts.iter().find_map(|(number, text)| {
                let before = text
                    .match_indices(&term)
                    .map(|(at, _)| &text[..at])
                    .find(|before| !before.ends_with(char::is_alphabetic))?;
                let is_bold = text[before.len() + term.len()..].starts_with("**");
                Some((*number, before.ends_with("**") && is_bold))
            });
            assert_eq!(first_use, Some((chapter, true)), "{term}");
        }
    }
}

/// Describes a server as its role, its term, the terms of its entries and its commit index.
fn server_state(host: &Host) -> String {
    let node = host.node();
    let log = node.log();
    let role = if host.is_up() {
        format!("{:?}", node.role())
    } else {
        "Down".to_owned()
    };
    let term_at = |index| {
        log.get(Index(index))
            .map_or("#".to_owned(), |entry| entry.term.to_string())
    };
    let terms: String = (1..=log.last().index.0).map(term_at).collect();
    format!("{role} t{} [{terms}] c{}", node.term(), host.committed())
}

/// Describes the leader's `nextIndex` and `matchIndex` for each follower.
fn progress(world: &ScenarioWorld) -> String {
    let leader = world
        .leader()
        .and_then(|id| world.host(id))
        .expect("a leader")
        .node();
    let followers = world.hosts().iter().filter_map(|host| {
        let progress = leader.follower(host.id())?;
        let (next, matched) = (progress.next_index, progress.match_index);
        Some(format!("S{} next {next} match {matched}", host.id()))
    });
    followers.collect::<Vec<_>>().join(" | ")
}

/// Each caption describes the state on screen, which no test can check. So `chapters.txt` records
/// that state for review: if it changes, read the caption again. Regenerate the file with
/// `UPDATE_EXPECT=1 cargo test -p raftworks-scenario chapters::`.
#[test]
fn captions_appear_in_the_recorded_states() {
    let mut lines = Vec::new();
    for (name, chapter) in chapters() {
        lines.push(format!("# {name}"));
        let mut run = Run::new(Arc::clone(&chapter), chapter.seed);
        let mut shown = 0;
        while run.next_event_by(chapter.until).is_some() {
            let world = run.world();
            let Some(caption) = world.caption().filter(|caption| caption.number > shown) else {
                continue;
            };
            shown = caption.number;

            let servers: Vec<String> = world.hosts().iter().map(server_state).collect();
            lines.push(format!(
                "{}\n    {}",
                headline(&caption.text),
                servers.join(" | ")
            ));
            if caption.about == Some(CaptionTopic::Progress) {
                lines.push(format!("    {}", progress(world)));
            }
        }
    }

    let actual = lines.join("\n") + "\n";
    expect_test::expect_file!["chapters.txt"].assert_eq(&actual);
}

/// Plays a chapter, accepting each invitation with the next of `choices`, an index into the servers
/// on offer. Once `choices` runs out, the scenario's default actions apply.
///
/// Returns the captions shown and the number of options at the first unanswered invitation.
fn play_with_choices(chapter: &Arc<Scenario>, choices: &[usize]) -> (Vec<Caption>, Option<usize>) {
    let mut run = Run::new(Arc::clone(chapter), chapter.seed);
    let mut choices = choices.iter();
    let mut captions = Vec::new();
    let mut next = None;

    while let Some(time) = run.next_time().filter(|time| *time <= chapter.until) {
        let choice = run
            .world()
            .invitation()
            .map(|invitation| (invitation, choices.next()));
        if let Some((invitation, Some(&choice))) = choice {
            let action = match invitation.servers.get(choice) {
                Some(&server) => invitation.action.with_target(server),
                None => invitation.action,
            };
            run.act(time, action);
            continue;
        }

        if let Some((invitation, None)) = choice {
            next.get_or_insert(invitation.servers.len().max(1));
        }
        let event = run.step_forward().expect("there is a next event");
        if matches!(event.kind, EventKind::Narrated) {
            captions.extend(run.world().caption().cloned());
        }
    }
    (captions, next)
}

/// Tries every server at every invitation. All captions must appear, and every bet must be possible
/// both to win and to lose.
#[test]
fn every_chapter_completes_for_all_user_choices() {
    for (name, chapter) in chapters() {
        let all: Vec<&str> = chapter
            .steps
            .iter()
            .flat_map(|step| step.directive.texts().into_iter().take(1))
            .collect();

        let mut open = vec![Vec::new()];
        let mut played = 0;
        while let Some(choices) = open.pop() {
            let (captions, next) = play_with_choices(&chapter, &choices);
            let texts: Vec<&str> = captions.iter().map(|caption| &*caption.text).collect();
            assert_eq!(texts, all, "{name}, with the choices {choices:?}");

            for pair in captions.windows(2).filter(|pair| pair[0].bet.is_some()) {
                let winners = pair[1].winners.len();
                let choices = pair[0].bet_choices.len();
                assert!((1..choices).contains(&winners), "{name}: {}", pair[0].text);
            }

            played += 1;
            for choice in 0..next.unwrap_or_default() {
                open.push([&choices[..], &[choice]].concat());
            }
        }
        assert!(played > 1, "{name} invites nobody");
    }
}

/// A bet on which election timer fires first is fair only if the earliest deadline is visibly ahead
/// of the next.
#[test]
fn bets_on_election_timers_have_a_clear_winner() {
    let mut bets = 0;
    for (name, chapter) in chapters() {
        let mut run = Run::new(Arc::clone(&chapter), chapter.seed);
        while run.next_event_by(chapter.until).is_some() {
            let world = run.world();
            let is_new = matches!(
                world.last_event().map(|event| &event.kind),
                Some(EventKind::Narrated)
            );
            let Some(caption) = world.caption().filter(|_| is_new) else {
                continue;
            };
            if caption.about != Some(CaptionTopic::ElectionTimer) || caption.bet.is_none() {
                continue;
            }

            let mut deadlines: Vec<u64> = world
                .hosts()
                .iter()
                .filter(|host| host.is_up() && !host.is_leader())
                .filter_map(|host| Some(host.deadline()?.0))
                .collect();
            deadlines.sort_unstable();

            let ahead_us = deadlines[1] - deadlines[0];
            assert!(ahead_us >= 100_000, "{name}: {ahead_us} \u{b5}s");
            bets += 1;
        }
    }
    assert!(bets >= 3, "{bets}");
}
