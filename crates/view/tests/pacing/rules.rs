//! Tests each of the pacer's nine rules.

use raftworks_sim::Term;
use raftworks_view::describe::{LabelKind, WordsKind};
use raftworks_view::timeline::{Plan, Speed, Stop};

use super::film::{Film, assert_close, ms};

/// S1 wins at 22 ms, and sends a heartbeat every 50 ms from then on.
const CLUSTER: &str = "servers 3\nlatency 10ms\ndisk 1ms\nat 0s timeout 1\n";
/// Both servers time out together, every 150 ms.
const SPLIT_VOTES: &str = "servers 2\nlatency 10ms\ndisk 1ms\nrule random-timeouts off\n";

/// Returns a healthy cluster with further `lines`, between two heartbeats at 200 ms.
pub(super) fn healthy(lines: &str) -> Film {
    Film::of(&format!("{CLUSTER}{lines}\n"), ms(200))
}

/// Plays up to the caption with this number.
fn play_to_caption(film: &mut Film, plan: Plan, number: u32) -> f64 {
    film.play(plan, |film| {
        film.run
            .world()
            .caption()
            .is_some_and(|caption| caption.number == number)
    })
}

#[test]
fn rule_1_concurrent_messages_share_their_second() {
    let mut film = healthy("");
    film.act("write x=1 to 1");
    film.watch_for(LabelKind::Commit);

    let entries = film.messages_of(WordsKind::Entries);
    assert_eq!(entries.len(), 2);
    for seen in entries {
        assert_close(seen.from_ms, 1_000.0);
        assert_close(seen.shown_ms, 1_000.0);
    }
}

#[test]
fn rule_1_a_short_step_between_captions_takes_a_second() {
    let mut film = healthy("at 200ms say \"One.\"\nat 201ms say \"Two.\"");
    assert_close(play_to_caption(&mut film, Plan::default(), 2), 1_000.0);
}

#[test]
fn rule_2_a_wave_of_faults_gets_one_beat() {
    for action in ["crash 2", "crash followers", "partition 1 | rest"] {
        let mut film = healthy("");
        film.act(action);
        assert_close(film.watch_until(ms(202)), 700.0);
    }
}

#[test]
fn rule_2_a_granted_vote_gets_no_beat() {
    let mut film = Film::of(CLUSTER, ms(0));
    film.watch_for(LabelKind::Vote);
    assert!(film.watch_for(LabelKind::Win) < 1_100.0);
}

#[test]
fn rule_3_a_label_lingers() {
    let mut film = healthy("");
    film.act("crash 2");
    film.watch_until(ms(500));
    assert_close(film.labels_of(LabelKind::Fault)[0].shown_ms, 2_400.0);
    assert_close(film.held_ms, 0.0);
}

#[test]
fn rule_3_the_clock_holds_before_the_event_that_ends_a_label() {
    let mut film = healthy("at 201ms crash 2\nthen crash 3\nthen restart 2");
    film.watch_for(LabelKind::Recovery);
    let [first_crash_ms, second_crash_ms, restart_ms] = film.events_ms[..] else {
        panic!("{:?}", film.events_ms);
    };
    assert_close(second_crash_ms, first_crash_ms);
    assert_close(restart_ms, first_crash_ms + 1_200.0);
}

#[test]
fn rule_3_two_refusals_of_one_server_take_turns() {
    let text = "servers 3\nlatency 10ms\nlog 3: 1\nlog 1: term 1\nlog 2: term 1\n\
        at 0s timeout 1\nat 1ms timeout 2";
    let mut film = Film::of(text, ms(0));
    film.watch_until(ms(100));

    let refusals = film.labels_of(LabelKind::LogBehind);
    let texts: Vec<_> = refusals.iter().map(|seen| &*seen.thing.text).collect();
    assert_eq!(
        texts,
        ["refuses: S1’s log is behind", "refuses: S2’s log is behind"]
    );
}

#[test]
fn rule_3_the_script_waits_for_labels_but_the_user_does_not() {
    let mut film = Film::of(
        &format!("{CLUSTER}when leader cut 2 -> 3\nthen crash 2"),
        ms(0),
    );
    film.watch_for(LabelKind::Win);
    assert_close(film.watch_for(LabelKind::Fault), 1_200.0);

    film.act("restart 2");
    assert_close(film.watch_for(LabelKind::Recovery), 0.0);
}

#[test]
fn rule_3_a_timed_caption_is_read_at_any_speed() {
    for (speed, held_ms) in [(Speed::Normal, 0.0), (Speed::REAL_TIME, 4_990.0)] {
        let mut film = healthy("at 200ms say \"One.\"\nat 210ms say \"Two.\"");
        film.pacer.start_reading(5_000.0);
        let plan = Plan {
            speed,
            ..Plan::default()
        };

        assert_close(play_to_caption(&mut film, plan, 2), 5_000.0);
        assert_close(film.held_ms, held_ms);
    }
}

#[test]
fn rule_3_the_user_can_skip_the_reading_time() {
    let mut film = healthy("at 201ms say \"One.\"\nthen say \"Two.\"");
    play_to_caption(&mut film, Plan::default(), 1);
    film.pacer.start_reading(5_000.0);

    film.frame_ms = 16.0;
    film.advance(Plan::default());
    assert_eq!(film.run.world().caption().unwrap().number, 1);

    film.pacer.skip_reading();
    assert_close(play_to_caption(&mut film, Plan::default(), 2), 0.0);
}

#[test]
fn rule_4_routine_has_a_steady_pace() {
    // A heartbeat and its reply take 300 ms each, and the 30 idle milliseconds take 360.
    let table = [
        ("", 960.0),
        ("hide heartbeats", 600.0),
        ("client every 1ms", 1_500.0),
    ];
    for (lines, interval_ms) in table {
        let mut film = healthy(lines);
        film.watch_until(ms(522));
        assert_close(film.watch_until(ms(572)), interval_ms);
    }
}

#[test]
fn rule_4_a_hidden_no_op_claims_no_time() {
    let mut film = Film::of(&format!("{CLUSTER}hide indexes"), ms(0));
    film.watch_until(ms(200));
    assert!(film.messages_of(WordsKind::Stored).is_empty());
    assert!(film.labels_of(LabelKind::Commit).is_empty());
}

#[test]
fn rule_5_an_election_timeout_of_any_length_is_one_wait() {
    for timeout in ["250ms..300ms", "1s..2s", "100s..200s"] {
        let mut film = healthy(&format!("election-timeout {timeout}"));
        film.act("crash leader");
        assert_close(film.watch_for(LabelKind::Election), 700.0 + 1_500.0);
        assert_close(film.skipped_ms, 1_500.0);
        assert!(!film.pacer.is_skipping());
    }
}

#[test]
fn rule_5_a_timer_under_a_leader_counts_once_it_has_missed_a_heartbeat() {
    let mut film = healthy("election-timeout 5s..6s");
    film.watch_until(ms(1_000));
    assert_close(film.skipped_ms, 0.0);

    film.act("isolate 3");
    assert!(film.watch_for(LabelKind::Election) < 4_500.0);
}

#[test]
fn rule_5_a_distant_stop_is_one_wait() {
    // The second lies beyond the events that the pacer simulates ahead.
    for time in ["2s", "40s"] {
        let mut film = healthy(&format!("until 60s\nat {time} crash 2"));
        film.watch_until(ms(232));
        assert_close(film.watch_for(LabelKind::Fault), 1_500.0);
    }
}

#[test]
fn rule_6_the_fourth_election_is_gray_and_counted() {
    let mut film = Film::of(SPLIT_VOTES, ms(0));
    film.play_to(Stop::Time(ms(1_000)));
    assert_eq!(film.labels_of(LabelKind::Election).len(), 2 * 3);
    assert_eq!(film.messages_of(WordsKind::VoteRequest).len(), 2 * 3);

    let after_seek = Film::of(SPLIT_VOTES, ms(1_000));
    for pacer in [film.pacer, after_seek.pacer] {
        assert_eq!(pacer.failed_elections(), 5);
        assert!(!pacer.is_gray(Term(3)) && pacer.is_gray(Term(4)));
    }
}

#[test]
fn rule_6_a_contested_election_is_one_wave() {
    let text = "servers 4\nseed 51\nat 0s campaign 2\nat 150ms write x=1 to 2\n\
        at 210ms crash 2\nat 250ms timeout 4\nat 251ms timeout 3";
    let mut film = Film::of(text, ms(240));
    film.watch_for(LabelKind::Win);

    let elections = film.labels_of(LabelKind::Election);
    assert!(elections.iter().any(|seen| seen.thing.term == Term(4)));
}

#[test]
fn rule_6_the_deciding_vote_is_news_after_any_number_of_elections() {
    let mut film = Film::of(
        &format!("{SPLIT_VOTES}server 2 election-timeout 151ms"),
        ms(0),
    );
    film.watch_for(LabelKind::Win);

    let term = film.labels_of(LabelKind::Win)[0].thing.term;
    assert!(term > Term(4) && !film.pacer.is_gray(term));
    assert_eq!(film.messages_of(WordsKind::DecidingVote).len(), 1);
    assert_eq!(film.pacer.failed_elections(), 0);
}

#[test]
fn rule_7_a_script_gets_old_but_the_user_does_not() {
    let mut film = healthy("until 2s\nat 300ms every 100ms write x=1 to 1");
    film.watch_until(ms(2_100));
    // The third write is the last fresh start, and the first of three waves.
    assert_eq!(film.messages_of(WordsKind::ClientRequest).len(), 5);

    for _ in 0..10 {
        film.act("write x=1 to 1");
        film.watch_for(LabelKind::ClientResult);
    }
    assert_eq!(film.messages_of(WordsKind::ClientRequest).len(), 15);
}

#[test]
fn rule_7_a_caption_makes_elections_news_again() {
    let mut film = Film::of(&format!("{SPLIT_VOTES}at 1s say \"Again.\""), ms(0));
    film.play_to(Stop::Time(ms(2_000)));
    assert_eq!(film.messages_of(WordsKind::VoteRequest).len(), 2 * 6);
}

#[test]
fn rule_7_only_the_first_of_many_leaders_is_a_fresh_start() {
    let mut film = Film::of("servers 3\nrule timer-after-append off", ms(0));
    film.watch_until(ms(3_000));
    assert!(film.run.world().hosts()[0].node().term() > Term(10));
    assert_eq!(film.labels_of(LabelKind::Win).len(), 3);

    let requests = film.messages_of(WordsKind::VoteRequest);
    let mut terms: Vec<_> = requests.iter().map(|seen| seen.thing.id.term).collect();
    terms.dedup();
    assert_eq!(terms.len(), 1 + 3);
}

#[test]
fn rule_8_only_the_first_heartbeat_and_an_announcement_have_words() {
    let mut film = healthy("");
    film.watch_until(ms(500));
    assert_eq!(film.messages_of(WordsKind::Heartbeat).len(), 2);

    film.act("crash 2");
    film.act("restart 2");
    film.watch_until(ms(800));
    assert_eq!(film.messages_of(WordsKind::Heartbeat).len(), 2);
    assert_eq!(film.messages_of(WordsKind::Announcement).len(), 1);
}

#[test]
fn rule_8_resending_to_an_unreachable_server_is_routine() {
    for fault in ["crash 3", "isolate 3"] {
        let mut film = healthy("");
        film.act(fault);
        film.act("write x=1 to 1");
        film.watch_until(ms(500));
        assert_eq!(film.messages_of(WordsKind::Entries).len(), 2, "{fault}");
    }
}

#[test]
fn rule_9_a_crowd_has_words_for_eight_messages_of_two_servers() {
    for (servers, worded) in [(3, 4), (5, 8), (25, 8)] {
        let mut film = Film::of(&format!("servers {servers}\nat 0s timeout 1 2 3"), ms(0));
        film.watch_until(ms(5));
        let requests = film.messages_of(WordsKind::VoteRequest);
        assert_eq!(requests.len(), worded);
    }
}

#[test]
fn rule_9_a_follower_gets_one_worded_read_check_at_a_time() {
    // The read arrives just before a heartbeat is due.
    let mut film = healthy("at 208ms read x");
    film.watch_until(ms(223));

    let have_words: Vec<bool> = film
        .pacer
        .messages()
        .filter(|shown| shown.words.kind == WordsKind::ReadCheck)
        .map(|shown| shown.has_words)
        .collect();
    assert_eq!(have_words, [true, true, false, false]);
}
