//! The picture while a run plays.

use std::rc::Rc;

use raftworks_sim::Tampering;

use super::{LAPTOP, PHONE, Screen};
use crate::cluster::geometry::RoundedBox;
use crate::cluster::{Painter, Pose};
use crate::selection::Selection;

/// The overlap that goes unnoticed, in pixels.
const TOLERATED_OVERLAP: f64 = 2.0;

fn worded_areas(screen: &Screen) -> Vec<RoundedBox> {
    let shown: Vec<_> = screen.pacer.messages().collect();
    screen
        .painter
        .flights
        .iter()
        .filter(|flight| flight.course.shape.has_words())
        .map(|flight| flight.course.area(shown[flight.position].progress))
        .collect()
}

#[test]
fn a_broadcast_covers_neither_itself_nor_a_server() {
    for (viewport, count) in [(PHONE, 3), (PHONE, 4), (PHONE, 5), (LAPTOP, 5), (LAPTOP, 7)] {
        for candidate in 1..=count {
            let mut screen = Screen::new(
                viewport,
                &format!("servers {count}; latency 10ms; disk 1ms; at 1ms timeout {candidate}"),
                0,
            );
            for kind in [">vote?<", ">no-op<"] {
                screen.play_until(|screen| {
                    screen
                        .all("worded")
                        .iter()
                        .filter(|part| part.markup.contains(kind))
                        .count()
                        == count - 1
                });

                let areas = worded_areas(&screen);
                for (index, area) in areas.iter().enumerate() {
                    let obstacles = screen.painter.layout.obstacles();
                    for other in obstacles.chain(areas[..index].to_vec()) {
                        assert!(
                            area.gap(other) > -TOLERATED_OVERLAP,
                            "{kind} of {candidate} in {count}: {area:?} {other:?}"
                        );
                    }
                }
            }
        }
    }
}

#[test]
fn duplicates_travel_apart_and_can_be_selected() {
    let mut screen = Screen::new(
        LAPTOP,
        "servers 2; latency 10ms; duplicate 100%; at 1ms timeout 1",
        6,
    );
    let before = worded_areas(&screen);
    screen.play(100.0);
    let after = worded_areas(&screen);
    assert!(after[0].gap(after[1]) > 0.0 && after[0].center.y > before[0].center.y);

    for (area, flight) in after.iter().zip(&screen.painter.flights) {
        assert_eq!(
            screen.painter.selection_at(&screen.pacer, area.center, 8.0),
            Selection::Message(flight.id)
        );
    }
}

#[test]
fn a_message_dies_at_the_wall_and_fades() {
    let mut screen = Screen::new(
        LAPTOP,
        "servers 5; latency 10ms; at 0s partition 1 3 | rest; at 1ms timeout 1",
        0,
    );
    screen.play_until(|screen| screen.all("lost").len() == 3);

    // The three requests to the other side stop just above the wall, still fully opaque.
    let wall = screen.painter.layout.wall(2)[0].y;
    for part in screen.all("lost") {
        assert!(part.markup.contains("cross") && part.control.is_none());
        assert!(
            matches!(screen.pose(&part.key), Pose::At(at, 1.0) if (10.0..20.0).contains(&(wall - at.y)))
        );
    }

    screen
        .play_until(|screen| matches!(screen.pose(&screen.all("lost")[0].key), Pose::At(_, ..0.7)));
}

#[test]
fn the_messages_of_an_isolated_server_stay_on_its_side() {
    for (viewport, count) in [(PHONE, 3), (PHONE, 5), (LAPTOP, 5)] {
        let mut screen = Screen::new(
            viewport,
            &format!("servers {count}; latency 10ms; at 0s isolate 1; at 1ms timeout 1"),
            0,
        );
        screen.play_until(|screen| !screen.all("lost").is_empty());

        let layout = &screen.painter.layout;
        let areas = worded_areas(&screen);
        assert!(!areas.is_empty());
        for area in areas {
            assert!(area.center.y + area.height / 2.0 < layout.wall(1)[0].y);
            assert!(
                layout
                    .obstacles()
                    .all(|server| area.gap(server) > -TOLERATED_OVERLAP)
            );
        }
    }
}

#[test]
fn servers_slide_to_their_seats_unless_motion_is_reduced() {
    for reduced_motion in [false, true] {
        let mut screen = Screen::new(PHONE, "servers 5", 0);
        screen.viewport.reduced_motion = reduced_motion;
        screen.play(10.0);
        let second_seat = [screen.pose("server-2"), screen.pose("log-2")];
        let has_arrived =
            |screen: &Screen| [screen.pose("server-3"), screen.pose("log-3")] == second_seat;

        // S3 takes the second seat. Sliding there takes 700 ms.
        screen.act("partition 1 3 | rest");
        screen.play(350.0);
        assert_eq!(has_arrived(&screen), reduced_motion);
        screen.play(400.0);
        assert!(has_arrived(&screen) && !screen.all("link").is_empty());
    }
}

#[test]
fn with_reduced_motion_the_same_words_rest() {
    let [mut moving, mut resting] =
        [(); 2].map(|()| Screen::new(PHONE, "servers 5; at 1ms timeout 1", 0));
    resting.viewport.reduced_motion = true;

    let mut poses = std::collections::BTreeMap::new();
    for _ in 0..60 {
        moving.play(100.0);
        resting.play(100.0);
        assert_eq!(moving.all("worded"), resting.all("worded"));
        assert_eq!(moving.all("status-line"), resting.all("status-line"));
        for part in resting.all("worded") {
            let pose = resting.pose(&part.key);
            assert_eq!(*poses.entry(part.key.clone()).or_insert(pose), pose);
        }
    }
    assert!(poses.len() >= 12, "too few messages were compared");
}

#[test]
fn a_forged_message_comes_from_the_attacker() {
    let mut screen = Screen::new(
        LAPTOP,
        "servers 3; at 1ms campaign 2; then forge vote-reply from 3 to 2",
        0,
    );
    screen.play_until(|screen| {
        screen
            .pacer
            .messages()
            .any(|shown| shown.message.tampering == Some(Tampering::Forged))
    });

    let key = &screen.all("forged")[0].key;
    assert!(screen.text(key).ends_with("as S3") && screen.text("attacker") == "attacker");
    assert!(matches!(screen.pose(key), Pose::At(at, _) if at.y < LAPTOP.height / 2.0));
}

#[test]
fn a_wait_and_failed_elections_are_stated() {
    let mut screen = Screen::new(LAPTOP, "servers 3; loss 100%; election-timeout 1s..2s", 0);
    for words in ["skipping ahead", "3 elections without a winner"] {
        screen.play_until(|screen| {
            screen
                .all("omissions")
                .iter()
                .any(|part| part.markup.contains(words))
        });
    }
}

#[test]
fn unchanged_parts_are_reused_and_match_a_fresh_drawing() {
    let mut screen = Screen::new(
        LAPTOP,
        "servers 7; at 1ms timeout 1; at 50ms write x=1 to 1; at 80ms crash 1",
        0,
    );
    let mut kept = 0;
    let mut total = 0;
    for _ in 0..80 {
        let before = screen.parts.clone();
        screen.play(200.0);
        screen.paint();

        let fresh = Painter::default().paint(
            screen.run.world(),
            &screen.pacer,
            screen.viewport,
            &screen.options,
        );
        assert_eq!(screen.parts, fresh);

        let old_positions = screen
            .parts
            .iter()
            .filter_map(|part| before.iter().position(|old| old.key == part.key));
        assert!(
            old_positions.is_sorted_by(|a, b| a < b),
            "keys are unique and keep their order"
        );

        kept += screen
            .parts
            .iter()
            .filter(|part| before.iter().any(|old| Rc::ptr_eq(old, part)))
            .count();
        total += screen.parts.len();
    }

    // More than 80% of the parts are reused.
    assert!(5 * kept > 4 * total, "{kept} of {total}");
}

#[test]
fn mixed_faults_keep_keys_unique_and_messages_in_the_picture() {
    let faults = [
        "isolate 2",
        "write x=1",
        "crash leader",
        "partition 1 | 3 | rest",
        "read x",
        "heal",
        "cut 1 -> 2",
        "restart all",
        "load on",
        "snapshot all",
    ];

    for (seed, count) in [3, 4, 5, 8, 12].into_iter().enumerate() {
        let mut screen = Screen::new(
            PHONE,
            &format!("servers {count}; seed {seed}; loss 5%; duplicate 5%"),
            400,
        );
        for frame in 0..100 {
            if frame % 10 == 0 {
                screen.act(faults[(seed + frame / 10) % faults.len()]);
            }
            screen.play(300.0);

            let poses = screen.painter.poses(screen.run.world(), &screen.pacer);
            for (index, (part, pose)) in screen.parts.iter().zip(poses).enumerate() {
                assert_eq!(screen.position(&part.key), index, "{}", part.key);
                if let Pose::At(at, _) = pose {
                    assert!(
                        (0.0..screen.painter.layout.logs_left).contains(&at.x)
                            && (0.0..PHONE.height).contains(&at.y),
                        "{} {at:?}",
                        part.key
                    );
                }
            }
        }
    }
}

#[test]
fn a_flood_is_drawn_as_a_sample() {
    let screen = Screen::new(
        LAPTOP,
        "servers 9; latency 100ms; heartbeat 5ms; election-timeout 1s..2s; at 0s timeout 1",
        420,
    );
    assert!(screen.pacer.messages().count() > 200);
    assert!((40..160).contains(&screen.all("message").len()));
}
