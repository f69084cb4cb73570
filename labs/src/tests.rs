//! Tests of the labs' URLs, page state and search entries.

use raftworks_sim::{Protection, Quorums, ServerId};
use raftworks_view::Selection;
use raftworks_view::command::{all, found};
use raftworks_view::link::in_room;
use raftworks_view::page::{Page, Projection};

use super::*;
use crate::failover::case::ElectionTiming;
use crate::failover::timeouts::ConditionField;
use crate::performance::PerformanceGoal;
use crate::quorum::plan::Way;
use crate::quorum::reduce;
use crate::quorum::view::{Asked, Turned};
use crate::security::Threat;

/// Returns the typed parameters of all labs, which comparing pages ignores.
fn parameters(page: &Page) -> impl PartialEq + std::fmt::Debug + use<> {
    (
        Asked::of(page),
        PerformanceParameters::of(page),
        ElectionParameters::of(page),
        TimeoutParameters::of(page),
        Tested::of(page),
    )
}

fn page(changes: impl IntoIterator<Item = Change>) -> Page {
    let start = Page::default();
    changes
        .into_iter()
        .fold(start, |page, it| reduce(&page, &it))
}

#[test]
fn lab_parameters_round_trip_through_a_url() {
    let run = crate::run_of("servers 5\n", 600_000);
    let ids = |ids: &[u64]| ids.iter().copied().map(ServerId).collect::<Vec<_>>();
    let way = Way::AtOnce;
    let turned = Turned {
        servers: ids(&[3, 5]),
        links: vec![(ServerId(1), ServerId(2))],
        recounts: true,
    };
    let sizes = Quorums {
        election: 2,
        commit: 4,
    };
    let timing = ElectionTiming {
        round_trip_us: 30_000,
        ..ElectionTiming::PAPER
    };
    let baseline = Some(ElectionTiming::PAPER);
    for (original, lab_query) in [
        (vec![Change::Room(Room::Labs)], ""),
        (
            vec![LabParameters::into_change(Asked::Failures(turned))],
            "ask=turned+3+5+1-2+recounted",
        ),
        (
            vec![LabParameters::into_change(Asked::Members {
                wanted: ids(&[1, 4]),
                way,
            })],
            "ask=voters+1+4+at-once",
        ),
        (
            vec![LabParameters::into_change(Asked::Leader)],
            "ask=leader",
        ),
        (
            vec![LabParameters::into_change(Asked::Sizes(sizes))],
            "ask=quorums+2+4",
        ),
        (vec![Change::Room(Room::Lab("speed"))], ""),
        (
            vec![
                Change::Room(Room::Lab("speed")),
                LabParameters::into_change(PerformanceParameters {
                    goal: PerformanceGoal::MaxLoad,
                    overrides: "latency 1ms,5ms".to_owned(),
                    tunes: true,
                }),
            ],
            "ask=load&tune=latency+1ms%2C5ms",
        ),
        (vec![Change::Room(Room::Lab("elections"))], ""),
        (
            vec![
                Change::Room(Room::Lab("elections")),
                LabParameters::into_change(ElectionParameters { timing, baseline }),
            ],
            "ask=election-timeout+150ms..300ms+round-trip+30ms+disk+2780us&before=election-timeout+150ms..300ms+round-trip+250us+disk+2780us",
        ),
        (vec![Change::Room(Room::Lab("timeouts"))], ""),
        (
            vec![
                Change::Room(Room::Lab("timeouts")),
                LabParameters::into_change(
                    TimeoutParameters::default()
                        .with(ConditionField::RoundTrip, "80ms")
                        .with(ConditionField::Disk, "5ms"),
                ),
            ],
            "ask=round-trip+80ms+disk+5ms",
        ),
        (vec![Change::Room(Room::Lab("figure-16"))], ""),
        (vec![Change::Room(Room::Lab("threats"))], ""),
        (
            vec![
                Change::Room(Room::Lab("threats")),
                LabParameters::into_change(Tested {
                    threat: Threat::VotesTwice,
                    protection: Protection::Signatures,
                }),
            ],
            "ask=double-vote+signatures",
        ),
    ] {
        let original = page(original);
        assert_eq!(original.lab_query(), lab_query);
        let link = in_room(original.room, lab_query, "v=2");
        let again = recall(&link, run.world()).unwrap();
        let restored = page([Change::Room(original.room), again]);
        assert_eq!(restored, original);
        assert_eq!(parameters(&restored), parameters(&original));
    }
}

#[test]
fn invalid_lab_parameters_in_a_url_are_explained() {
    let run = crate::run_of("servers 3\n", 600_000);
    for (link, why) in [
        (
            "room=labs&ask=turned+9",
            "\u{201c}9\u{201d}; expected a number from 1 to 3",
        ),
        ("room=labs&ask=voters+x", "a number from"),
        ("room=labs&ask=quorums+2", "such as quorums 2 2"),
        (
            "room=labs&ask=nothing",
            "one of turned, voters, leader, quorums",
        ),
        ("room=elections&ask=disk+1min", "a time from 50"),
        ("room=elections&before=disk", "a time from 50"),
        ("room=speed&ask=speed", "one of latency"),
        ("room=timeouts&ask=ping+5ms", "one of round-trip"),
        (
            "room=threats&ask=forge-votes",
            "one of replay-heartbeat keys",
        ),
    ] {
        let refused = recall(link, run.world()).unwrap_err().to_string();
        assert!(refused.contains(why), "{refused}");
    }
}

#[test]
fn clicking_a_server_in_the_quorum_lab_toggles_it_instead_of_selecting_it() {
    let server = |id| Change::Select(Selection::Server(ServerId(id)));
    let sequence = Change::Projection(Projection::Sequence);
    let labs = Change::Room(Room::Labs);
    let page = page([sequence, labs.clone(), server(3), server(1), server(3)]);
    let Asked::Failures(turned) = Asked::of(&page) else {
        panic!("{page:?}");
    };
    assert_eq!(turned.servers, [ServerId(1)]);
    assert_eq!(page.projection, Projection::Ring);
    assert_eq!(page.selection, Selection::Nothing);
    for reset in [Change::Done, Asked::default().into_change(), labs] {
        assert_eq!(Asked::of(&reduce(&page, &reset)), Asked::default());
    }
}

#[test]
fn the_search_finds_every_lab() {
    let offers = all(
        &run_of("servers 3\n", 600_000),
        Selection::Nothing,
        commands,
    );
    for lab in &LABS {
        let opens = Command::Page(Change::Room(lab.room));
        let found = found(&offers, (lab.command)().name);
        assert!(
            found.iter().any(|offer| offer.command == opens),
            "{opens:?}"
        );
    }
    let leader = Command::Page(Asked::Leader.into_change());
    assert_eq!(found(&offers, "who should lead")[0].command, leader);
}
