//! The picture of an author's own material: their names, writes, quorums and logs.

use raftworks_sim::ServerId;

use super::geometry::number;
use super::{LAPTOP, PHONE, Screen, viewport};
use crate::cluster::{LogScroll, Painter, Viewport};

const NARROW_FIGURE: Viewport = viewport(358.0, 390.0);
const WIDE_FIGURE: Viewport = viewport(680.0, 390.0);

const LEARNER: &str = "servers 4; members 1 2 3; server 1 label \"infra0\"; \
    server 2 label \"infra1\"; server 3 label \"infra2\"; server 4 label \"infra3\"; at 0s campaign 1";

impl Screen {
    /// Plays up to the caption that starts with `words`, and pauses there.
    fn pause_at_caption(&mut self, words: &str) {
        let is_shown = |screen: &Screen| {
            let caption = screen.run.world().caption();
            caption.is_some_and(|caption| caption.text.starts_with(words))
        };
        self.play_until(is_shown);
        self.viewport.is_playing = false;
        self.paint();
    }
}

#[test]
fn distinct_labels_name_the_servers_everywhere() {
    let scenario = format!(
        "{LEARNER}; at 200ms add learner 4; at 400ms say \"Now infra3 learns. infra0 leads.\""
    );
    let mut screen = Screen::new(LAPTOP, &scenario, 0);
    screen.play_until(|screen| screen.text("status-2") == "infra1 votes for infra0");

    screen.seek(400);
    assert_eq!(screen.text("status-1"), "infra0 leader");
    assert_eq!(screen.text("server-1"), "infra0 term 1");
    assert!(screen.text("log-2").ends_with("+infra3"));
    assert!(screen.part("log-2").accessible_name.contains("infra1"));

    let named: Vec<&str> = screen
        .all("is-named")
        .iter()
        .map(|lane| &*lane.key)
        .collect();
    assert_eq!(named, ["lane-4"]);
}

#[test]
fn shared_labels_leave_the_numbers_and_long_names_are_shortened() {
    let regions =
        "servers 3; server 1 label \"east\"; server 2 label \"east\"; server 3 label \"west\"";
    assert_eq!(
        Screen::new(LAPTOP, regions, 0).text("status-3"),
        "S3 follower"
    );

    let wide = "servers 3; server 1 label \"WWWWWWWWWWWWWWWW\"; at 0s campaign 1";
    let mut screen = Screen::new(PHONE, wide, 0);
    screen.play_until(|screen| screen.text("status-2") == "votes for WWW…");
    screen.seek(200);
    assert_eq!(screen.text("status-1"), "WWW… leader");
}

#[test]
fn names_replace_the_numbers_on_the_discs_if_all_fit() {
    for (labels, expected) in [
        (["A", "B", "C"], ["A", "B", "C"]),
        (["n1", "n2", ""], ["n1", "n2", "S3"]),
        (["S0", "S1", "S2"], ["S0", "S1", "S2"]),
        (["S3", "B", ""], ["S3", "B", "#3"]),
        (["A", "B", "Frankfurt"], ["S1", "S2", "S3"]),
        (["S2", "Frankfurt", ""], ["S2", "Fra…", "S3"]),
    ] {
        let lines = (1..).zip(labels).filter(|(_, name)| !name.is_empty());
        let lines = lines.map(|(id, name)| format!("; server {id} label \"{name}\""));
        let scenario = format!("servers 3{}", lines.collect::<String>());
        for size in [LAPTOP, PHONE, NARROW_FIGURE] {
            let screen = Screen::new(size, &scenario, 0);
            for (id, name) in (1..).zip(expected) {
                let text = screen.text(&format!("server-{id}"));
                assert_eq!(text.split(' ').next(), Some(name), "{scenario}: {text}");
            }
        }
    }
}

#[test]
fn ordinary_writes_are_whole() {
    for (size, write, columns) in [
        (NARROW_FIGURE, "foo=bar", 3),
        (NARROW_FIGURE, "name=bob", 3),
        (WIDE_FIGURE, "username=margaret", 2),
        (WIDE_FIGURE, "MAX_CONN=10000000", 2),
        (viewport(1_900.0, 900.0), "username=margaret", 4),
    ] {
        for settings in [
            "servers 3",
            "servers 5; hide terms",
            "servers 9",
            "servers 3; log 1: 1 1 1",
        ] {
            let scenario = format!("{settings}; at 0s campaign 1; at 200ms write {write} to 1");
            let mut screen = Screen::new(size, &scenario, 0);
            let before = screen.painter.window.columns;
            screen.seek(400);

            let text = screen.text("log-1");
            let shows_commands = text.contains("no-op") || text.contains('=');
            assert!(
                text.contains(write) || !shows_commands,
                "{scenario}: {text}"
            );
            assert!(
                shows_commands || settings.contains("log"),
                "{scenario}: {text}"
            );
            assert!(before >= columns, "{scenario}: {before} columns");
        }
    }
}

#[test]
fn the_quorum_is_stated_for_each_kind_of_configuration() {
    for (lines, expected) in [
        ("servers 1", "1 voter, quorum 1"),
        (
            "servers 5; members 1 2 3 4 learners 5",
            "4 voters, quorum 3",
        ),
        (
            "servers 5; members 1 2 3 4 5 quorums 4 2",
            "5 voters, election quorum 4, commit quorum 2",
        ),
        (
            "servers 5; members 1 2 3; option catch-up off; at 200ms reconfigure 1 2 3 4 5 stay",
            "old: 3 voters, quorum 2 · new: 5 voters, quorum 3",
        ),
    ] {
        let scenario = format!("{lines}; at 0s campaign 1");
        for size in [NARROW_FIGURE, LAPTOP] {
            let screen = Screen::new(size, &format!("show quorum; {scenario}"), 500);
            assert_eq!(screen.text("quorum"), expected);
        }
        assert!(Screen::new(LAPTOP, &scenario, 500).all("quorum").is_empty());
    }
}

#[test]
fn a_server_that_is_down_still_says_if_it_is_no_voter() {
    let scenario = format!(
        "{LEARNER}; option catch-up off; at 0s crash 4; at 200ms add learner 4; at 400ms add voter 4"
    );
    let texts = [100, 300, 500].map(|ms| Screen::new(LAPTOP, &scenario, ms).text("status-4"));
    assert_eq!(
        texts,
        [
            "infra3 down, non-member",
            "infra3 down, learner",
            "infra3 down"
        ]
    );
}

#[test]
fn without_logs_an_outline_frames_the_servers() {
    let scenario = "servers 4; hide logs; at 0s say \"These.\" outline 1 2 3";
    let screen = Screen::new(WIDE_FIGURE, scenario, 1);
    let left = number(&screen.part("outline-1").markup, "x").unwrap();
    let layout = &screen.painter.layout;
    for id in [1, 2, 3].map(ServerId) {
        assert!(left <= layout.server(id).center.x - layout.radius, "S{id}");
    }
}

#[test]
fn without_a_network_the_servers_stand_in_a_column_beside_wide_logs() {
    for (size, count) in [(PHONE, 3), (LAPTOP, 7), (viewport(358.0, 200.0), 9)] {
        let screen = Screen::new(size, &format!("servers {count}; hide network"), 0);
        let layout = &screen.painter.layout;
        let x = |id| layout.server(ServerId(id)).center.x;
        assert!(
            (1..=count).all(|id| (x(id) - x(1)).abs() < 0.1),
            "{layout:?}"
        );
        assert!(layout.logs_width() > 0.68 * size.width, "{layout:?}");
    }
}

#[test]
fn the_lane_says_why_an_invited_action_is_refused() {
    for (steps, lane, expected) in [
        (
            "add learner 4; then invite add voter 4",
            1,
            "infra0 refuses: change in progress",
        ),
        (
            "crash 4; then add learner 4; then after 200ms invite add voter 4",
            1,
            "infra0 refuses: infra3 is behind",
        ),
        ("invite add voter 2", 1, "infra0 refuses: nothing to change"),
        ("invite remove 3 by 2", 2, "infra1 refuses: not the leader"),
        ("invite transfer 4", 1, "infra0 refuses: infra3 is no voter"),
        ("invite campaign 4", 4, "infra3 refuses: may not lead"),
    ] {
        let scenario = format!("{LEARNER}; at 200ms {steps}; then after 1ms say \"Refused.\"");
        let mut screen = Screen::new(LAPTOP, &scenario, 190);
        screen.pause_at_caption("Refused");
        assert_eq!(screen.text(&format!("status-{lane}")), expected, "{steps}");
    }
}

#[test]
fn a_value_that_the_user_types_is_never_taken_for_a_server() {
    let mut screen = Screen::new(LAPTOP, LEARNER, 400);
    screen.act("write owner=S2");
    screen.seek(600);
    assert!(screen.text("log-1").ends_with("=S2"));

    screen.act("read owner");
    screen.play_until(|screen| {
        let mut parts = screen.parts.iter();
        parts.any(|part| part.markup.contains("it is S2"))
    });
}

const FAILOVER: &str = "servers 6; members 1 2 3 learners 4 5 6; hide timers heartbeats; \
    server 1 label \"controller-1\"; server 2 label \"controller-2\"; server 3 label \"controller-3\"; \
    at 0s timeout 1; at 300ms crash 1; at 301ms timeout 3; \
    then when leader after 20ms write topic=users to leader; then after 50ms say \"It takes over.\"";

#[test]
fn at_a_caption_every_lane_of_a_narrow_figure_has_its_name() {
    let mut screen = Screen::new(NARROW_FIGURE, FAILOVER, 0);
    screen.pause_at_caption("It takes over");
    for id in 1..=3 {
        let text = screen.text(&format!("status-{id}"));
        assert!(text.starts_with(&format!("controller-{id} ")), "{text}");
    }
}

#[test]
fn the_words_of_lost_messages_do_not_pile_up() {
    let mut screen = Screen::new(WIDE_FIGURE, "servers 2; at 0s campaign 1", 300);
    screen.act("crash 2");
    screen.act("write a=1 to 1 from client 1");
    screen.act("write b=2 to 1 from client 2");
    screen.play_until(|screen| {
        let lost = screen.pacer.messages().filter(|shown| shown.loss.is_some());
        lost.filter(|shown| shown.has_words).count() > 1
    });
    let words = screen
        .painter
        .flights
        .iter()
        .filter(|flight| flight.course.shape.has_words());
    assert_eq!(
        words
            .filter(|flight| flight.part.key.starts_with("lost "))
            .count(),
        1
    );
}

#[test]
fn a_candidates_name_stays_beside_its_votes() {
    let scenario = "servers 5; server 4 label \"rabbit@d\"; at 0s isolate 4; at 1ms campaign 4";
    let screen = Screen::new(NARROW_FIGURE, scenario, 50);
    assert_eq!(screen.text("status-4"), "rabbit@d 1 vote, needs 3");
}

#[test]
fn at_a_caption_no_label_covers_a_log_on_a_short_phone() {
    let scenario = "servers 5; at 0s campaign 2; when leader say \"Compare the logs.\"";
    let mut screen = Screen::new(viewport(344.0, 196.0), scenario, 0);
    screen.play_until(|screen| screen.part("status-2").markup.contains("behind"));
    screen.pause_at_caption("Compare");
    for id in 1..=5 {
        assert_eq!(screen.text(&format!("status-{id}")), format!("S{id}"));
    }
}

#[test]
fn another_painter_continues_with_the_same_lanes_and_scroll_position() {
    let scenario = "servers 5; client pause 5ms; at 0s campaign 1; at 500ms partition 1 4 | rest; at 510ms heal";
    let mut screen = Screen::new(viewport(1_400.0, 700.0), scenario, 505);
    screen.seek(900);
    screen.painter.scroll_logs(LogScroll::Pages(-1));
    screen.paint();
    let shown = (
        screen.painter.layout.seating.order.clone(),
        screen.text("log-head"),
    );
    assert_ne!(shown.0[1], ServerId(2));

    screen.painter = Painter::arranged(screen.run.world(), &screen.painter.arrangement());
    screen.viewport = LAPTOP;
    screen.paint();
    assert_eq!(
        (
            screen.painter.layout.seating.order.clone(),
            screen.text("log-head")
        ),
        shown
    );
}
