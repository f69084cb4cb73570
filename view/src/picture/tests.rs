//! Tests of the cluster view and of its export as still and animated SVG.

use super::*;
use crate::run_of;
use raftworks_sim::{Role, Time};

fn room(width: f64, height: f64) -> Room {
    Room {
        width,
        height,
        wall: false,
        corners: true,
    }
}

fn shown(text: &str, until_us: u64, look: &Look<'_>) -> Vec<Part> {
    let run = run_of(text, until_us);
    let world = run.world();
    let layout = Layout::new(
        room(816.0, 656.0),
        world.hosts().len(),
        clients_of(world, true),
    );
    picture(world, &layout, look)
}

/// Covers an election, a partition, individual and grouped messages, and seeking in both
/// directions.
#[test]
fn what_is_not_drawn_again_is_as_it_would_be_drawn() {
    let text = "servers 9\nlatency 100ms\nheartbeat 5ms\nelection-timeout 1s..2s\n\
                client pause 5ms\nat 2500ms partition 1 2 | rest\n";
    let (mut run, mut painter) = (run_of(text, 1), Painter::default());
    let (mut before, mut kept, mut crowds) = (Vec::<Rc<Part>>::new(), 0, 0);
    for (step, ms) in (1_000..3_000).step_by(20).chain([1_500, 0]).enumerate() {
        run.seek_time(Time(ms * 1_000));
        let world = run.world();
        let width = if step < 70 { 816.0 } else { 390.0 };
        let layout = Layout::new(room(width, 656.0), 9, clients_of(world, true));
        let first = world.flights().next().filter(|_| step % 3 == 0);
        let look = Look {
            selection: first.map_or(Selection::Nothing, |it| Selection::Message(it.id)),
            ..Look::default()
        };
        let parts = painter.paint(world, &layout, &look);
        let anew = picture(world, &layout, &look);
        assert!(parts.iter().map(|part| &**part).eq(&anew), "at {ms} ms");
        let place = |part: &Rc<Part>| before.iter().position(|old| old.key == part.key);
        assert!(parts.iter().filter_map(place).is_sorted(), "at {ms} ms");
        let moves = anew.iter().map(|part| part.moves);
        let poses = poses(world, &layout, Drawn::at(world.now()));
        let posed = poses.iter().map(|(moves, _)| *moves);
        assert!(posed.eq(moves.filter(|moves| *moves != Moves::Never)));
        let is_kept = |part: &&Rc<Part>| before.iter().any(|old| Rc::ptr_eq(old, part));
        kept += parts.iter().filter(is_kept).count();
        crowds += usize::from(anew.iter().any(|part| part.class.contains("crowd")));
        before = parts;
    }
    assert!(kept > 3_000 && (1..90).contains(&crowds), "{kept} {crowds}");
}

#[test]
fn between_many_servers_only_links_are_drawn_that_matter() {
    let links = |text: &str, selection| {
        let look = Look {
            selection,
            ..Look::default()
        };
        let parts = shown(text, 900_000, &look);
        parts.iter().filter(|it| it.key.starts_with("link")).count()
    };
    let many = "servers 25\nat 10ms campaign 1\n";
    assert_eq!(links("servers 9\n", Selection::Nothing), 36);
    assert_eq!(links(many, Selection::Nothing), 24);
    assert_eq!(links(many, Selection::Link(ServerId(2), ServerId(3))), 25);
    assert_eq!(
        links(&format!("{many}at 1ms cut 2 -> 3\n"), Selection::Nothing),
        25
    );
}

#[test]
fn each_part_has_a_name_of_its_own_and_says_what_it_is() {
    let parts = shown("servers 5\nclient pause 5ms\n", 1_000_000, &Look::default());
    let mut keys: Vec<&str> = parts.iter().map(|part| part.key.as_str()).collect();
    let count = keys.len();
    keys.sort_unstable();
    keys.dedup();
    assert_eq!(keys.len(), count);
    let servers = parts
        .iter()
        .filter(|part| part.class.starts_with("server "));
    let leaders = servers.filter(|part| part.inside.contains(">leader<"));
    let leaders: Vec<_> = leaders.collect();
    assert_eq!(leaders.len(), 1);
    assert!(
        leaders[0].name.contains("leader of term 1"),
        "{}",
        leaders[0].name
    );
    for part in parts
        .iter()
        .filter(|part| part.selection != Selection::Nothing)
    {
        assert!(!part.name.is_empty() && !part.of.is_empty(), "{part:?}");
    }
}

#[test]
fn a_crashed_server_keeps_its_cells_as_they_were() {
    let text = "servers 3\nclient pause 20ms\nat 1s crash follower\n";
    let parts = shown(text, 1_000_000, &Look::default());
    let down = parts
        .iter()
        .find(|part| part.class.contains(" down"))
        .unwrap();
    let cells = down.inside.matches("\"cell t1\"").count();
    assert!(cells >= 4, "{}", down.inside);
    assert!(down.inside.contains(">crashed<"));
}

#[test]
fn what_the_moment_is_about_stands_beside_the_servers() {
    let text = "servers 5\nclient pause 20ms\nat 1s crash leader\n";
    let with = |topic| {
        let look = Look {
            about: Some(topic),
            ..Look::default()
        };
        let parts = shown(text, 1_000_000, &look);
        let servers = parts
            .iter()
            .filter(|part| part.class.starts_with("server "));
        servers.map(|part| part.inside.clone()).collect::<String>()
    };
    // Log indexes appear only if the caption is about logs.
    let (logs, terms) = (with(Topic::Logs), with(Topic::Terms));
    assert!(logs.contains("cell") && logs.contains("note"));
    assert!(terms.contains("cell") && !terms.contains("note"));
    let rings = with(Topic::Patience);
    assert!(!rings.contains("cell") && !rings.contains(">follower<"));
    assert!(rings.contains(">crashed<"));
    assert!(with(Topic::Values).contains("class=\"value\""));
}

#[test]
fn what_is_imagined_says_only_what_there_is_to_say() {
    let imagined = Imagined {
        labels: vec![(ServerId(2), "needed".to_owned())],
        ..Imagined::default()
    };
    let look = Look {
        what_if: Some(&imagined),
        ..Look::default()
    };
    let parts = shown("servers 3\n", 1_000_000, &look);
    let servers = parts
        .iter()
        .filter(|part| part.class.starts_with("server "));
    let all: String = servers.map(|part| &*part.inside).collect();
    assert!(
        all.contains(">needed<") && !all.contains("></text>"),
        "{all}"
    );
}

#[test]
fn votes_are_held_travelling_or_unknown() {
    let mut run = run_of("servers 3\n", 0);
    let mut seen = Vec::new();
    while run.moment() < 60 && run.world().leader().is_none() {
        run.step_forward();
        for host in run.world().hosts() {
            seen.extend(votes(run.world(), host));
        }
    }
    for vote in [Vote::Held, Vote::Travelling, Vote::Open] {
        assert!(seen.contains(&vote), "{vote:?} was never seen");
    }
}

#[test]
fn a_partition_is_one_line_where_there_are_two_sides() {
    let has_line = |text: &str| {
        let parts = shown(text, 1_100_000, &Look::default());
        parts.iter().any(|part| part.key == "partition")
    };
    assert!(has_line("servers 5\nat 1s partition 1 2 | rest\n"));
    assert!(!has_line("servers 5\nat 1s partition 1 3 | rest\n"));
    let parts = shown("servers 3\nat 1s cut 2 -> 1\n", 1_100_000, &Look::default());
    let link = parts.iter().find(|part| part.key == "link-1-2").unwrap();
    assert!(link.class.contains("one-way") && link.name.ends_with("cut from 2 to 1"));
}

#[test]
fn messages_travel_from_end_to_end_and_doomed_ones_fade() {
    let mut run = run_of("servers 3\nloss 100%\n", 0);
    while run.world().flights().next().is_none() {
        run.step_forward();
    }
    let world = run.world();
    let layout = Layout::new(room(816.0, 656.0), 3, 0..1);
    let flight = world.flights().next().unwrap();
    let early = message_opacity(flight, flight.sent_at.0);
    let late = message_opacity(flight, flight.ends_at.0);
    assert!(early > 0.99 && late < 0.2, "{early} to {late}");
    let at = |now_us| {
        let drawn = Drawn {
            now_us,
            steps: false,
        };
        message_at(&layout, flight, drawn)
    };
    let to = layout.end(flight.id.to).0;
    assert!(at(flight.arrives_at.0).distance(to) < at(flight.sent_at.0).distance(to));
    // A click that narrowly misses a message still selects it.
    let drawn = Drawn {
        now_us: flight.sent_at.0,
        steps: false,
    };
    let near = at(flight.sent_at.0).plus(0.0, 14.0);
    let meant = nearest(world, &layout, drawn, near, 22.0);
    assert_eq!(meant, Some(Selection::Message(flight.id)));
    let corner = Point { x: 800.0, y: 5.0 };
    assert_eq!(nearest(world, &layout, drawn, corner, 22.0), None);
}

#[test]
fn patience_drains_and_a_leader_needs_none() {
    let run = run_of("servers 3\n", 0);
    let host = &run.world().hosts()[0];
    let full = patience_left(run.world(), host, 0);
    assert!(full > 0.45 && patience_left(run.world(), host, 100_000) < full - 0.3);
    let run = run_of("servers 3\n", 1_000_000);
    let hosts = run.world().hosts().iter();
    let leader = hosts
        .clone()
        .find(|host| host.node().role() == Role::Leader);
    let left = patience_left(run.world(), leader.unwrap(), 1_000_000);
    assert!(left < 1e-9);
}

/// Records the cluster view over a time range, in a small viewport.
fn filmed(text: &str, from_us: u64, until_us: u64) -> film::Film {
    filmed_as(film::Subject::Cluster, text, (from_us, until_us))
}

fn filmed_as(subject: film::Subject, text: &str, (from_us, until_us): (u64, u64)) -> film::Film {
    let cut = film::Cut {
        subject,
        room: room(640.0, 420.0),
        from: Time(from_us),
        until: Time(until_us),
        has_captions: true,
        name: "f",
    };
    film::film(run_of(text, from_us), &cut)
}

/// Asserts that all tags are balanced and that every referenced animation is defined.
fn assert_whole(svg: &str) {
    assert!(svg.starts_with("<svg ") && svg.ends_with("</svg>\n"));
    assert_eq!(svg.matches("<g ").count(), svg.matches("</g>").count());
    assert_eq!(
        svg.matches("<text ").count(),
        svg.matches("</text>").count()
    );
    let used = svg.split("class=\"f").skip(1);
    for rule in used.filter_map(|rest| rest.split([' ', '"']).next()) {
        if rule.chars().all(|letter| letter.is_ascii_digit()) {
            assert!(svg.contains(&format!("@keyframes f{rule}{{")), "f{rule}");
        }
    }
}

#[test]
fn a_still_is_a_file_and_nothing_moves_in_it() {
    let still = filmed("servers 5\nclient pause 20ms\n", 1_003_000, 1_003_000);
    assert_eq!((still.motion.as_str(), still.length_ms), ("", 0.0));
    let svg = still.to_svg(Some("dark"));
    assert_whole(&svg);
    assert!(svg.contains("stroke-dashoffset") && svg.contains("data-theme=\"dark\""));
    assert!(!svg.contains("visibility=\"hidden\""));
}

#[test]
fn a_film_tells_the_story_and_leaves_time_to_read_it() {
    let text = "servers 3\nwhen election say \"One asks for votes. So it begins.\"\n\
                then when leader say \"It leads.\"\n";
    let film = filmed(text, 0, 600_000);
    assert_eq!(film.alt(), "One asks for votes. So it begins. It leads.");
    let needed: f64 = film
        .said
        .iter()
        .map(|said| crate::narration::reading_ms(said))
        .sum();
    assert!(film.length_ms > needed, "{} ms", film.length_ms);
    let svg = film.to_svg(None);
    assert_whole(&svg);
    assert!(svg.contains(">So it begins.</text>"));
    // Vote messages move, and are visible only while in flight.
    assert!(svg.contains("transform:translate(") && svg.contains("visibility=\"hidden\""));
    assert!(film.motion.contains("prefers-reduced-motion"));
}

#[test]
fn one_heartbeat_is_drawn_for_all() {
    let film = |until_us| filmed("servers 3\n", 1_000_000, until_us).picture;
    let messages = |picture: &str| picture.matches("message t").count();
    let (short, long) = (film(1_200_000), film(1_900_000));
    assert!(messages(&short) > 0);
    assert!(
        messages(&long) <= messages(&short) + 2,
        "{}",
        messages(&long)
    );
}

#[test]
fn logs_grow_in_their_places() {
    let text = "servers 3\nclient pause 20ms\n";
    let still = |at| filmed_as(film::Subject::Logs, text, (at, at)).to_svg(None);
    let (early, late) = (still(400_000), still(900_000));
    assert_whole(&late);
    let entries = |svg: &str| svg.matches("class=\"cell t1\"").count();
    assert!(entries(&early) < entries(&late), "{}", entries(&late));
    let film = filmed_as(film::Subject::Logs, text, (400_000, 900_000));
    let svg = film.to_svg(None);
    assert_whole(&svg);
    // Cells appear and disappear, but nothing moves.
    assert!(svg.contains("visibility=\"hidden\"") && !svg.contains("transform:translate("));
    assert!(svg.contains(">S3</text>") && svg.contains(">leader</text>"));
}

#[test]
fn a_sequence_is_uncovered_as_it_happens() {
    let text = "servers 3\nclient pause 20ms\n";
    let film = filmed_as(film::Subject::Sequence, text, (400_000, 500_000));
    let svg = film.to_svg(None);
    assert_whole(&svg);
    assert!(svg.contains(">S3</text>") && svg.contains("class=\"needle\""));
    assert_eq!(
        svg.matches("@keyframes").count(),
        1,
        "only the playhead moves"
    );
    let still = filmed_as(film::Subject::Sequence, text, (500_000, 500_000)).to_svg(None);
    assert!(!still.contains("@keyframes") && still.contains("var(--t1)"));
}
