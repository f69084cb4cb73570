//! Tests of the cluster view and of its export as still and animated SVG.

use raftworks_sim::Time;

use super::*;
use crate::timeline::caption_pacing;
use crate::{run_of, selection};

fn viewport(width: f64, height: f64) -> Viewport {
    Viewport {
        width,
        height,
        is_presentation: false,
        has_corner_buttons: true,
    }
}

fn draw_scenario(text: &str, until_us: u64, options: &DrawOptions<'_>) -> Vec<SvgPart> {
    let run = run_of(text, until_us);
    let world = run.world();
    let layout = ClusterLayout::new(
        viewport(816.0, 656.0),
        world.hosts().len(),
        visible_clients(world, true),
    );
    draw_cluster(world, &layout, options)
}

#[test]
fn initial_writes_are_not_attributed_to_the_user() {
    let mut run = run_of("servers 3\nwhen leader write x=1 to leader\n", 1_000_000);
    let mentions_write = |world: &raftworks_scenario::ScenarioWorld| {
        let layout = ClusterLayout::new(viewport(816.0, 656.0), 3, visible_clients(world, true));
        let parts = draw_cluster(world, &layout, &DrawOptions::default());
        parts
            .iter()
            .any(|part| part.accessible_name.contains("wrote"))
    };
    assert!(!mentions_write(run.world()));
    let write = raftworks_scenario::parse_action("write x=2").unwrap();
    run.act(Time(1_000_000), write);
    run.seek_time(Time(2_000_000));
    assert!(mentions_write(run.world()));
}

/// Covers an election, a partition, individual and grouped messages, and seeking in both
/// directions.
#[test]
fn cached_parts_match_a_fresh_drawing() {
    let text = "servers 9\nlatency 100ms\nheartbeat 5ms\nelection-timeout 1s..2s\n\
                client pause 5ms\nat 2500ms partition 1 2 | rest\n";
    let (mut run, mut painter) = (run_of(text, 1), Painter::default());
    let (mut before, mut kept, mut grouped) = (Vec::<Rc<SvgPart>>::new(), 0, 0);
    for (step, ms) in (1_000..3_000).step_by(20).chain([1_500, 0]).enumerate() {
        run.seek_time(Time(ms * 1_000));
        let world = run.world();
        let width = if step < 70 { 816.0 } else { 390.0 };
        let layout = ClusterLayout::new(viewport(width, 656.0), 9, visible_clients(world, true));
        let first = world.in_flight_messages().next().filter(|_| step % 3 == 0);
        let options = DrawOptions {
            selection: first.map_or(selection::Selection::Nothing, |message| {
                selection::Selection::Message(message.id)
            }),
            ..DrawOptions::default()
        };
        let parts = painter.paint(world, &layout, &options);
        let uncached = draw_cluster(world, &layout, &options);
        assert!(parts.iter().map(|part| &**part).eq(&uncached), "at {ms} ms");
        let old_index = |part: &Rc<SvgPart>| before.iter().position(|old| old.key == part.key);
        assert!(parts.iter().filter_map(old_index).is_sorted(), "at {ms} ms");
        let motion = uncached.iter().map(|part| part.motion);
        let poses = poses(world, &layout, AnimationFrame::at(world.now()));
        let posed = poses.iter().map(|(motion, _)| *motion);
        assert!(posed.eq(motion.filter(|motion| *motion != Motion::Static)));
        let is_kept = |part: &&Rc<SvgPart>| before.iter().any(|old| Rc::ptr_eq(old, part));
        kept += parts.iter().filter(is_kept).count();
        grouped += usize::from(uncached.iter().any(|part| part.class.contains("crowd")));
        before = parts;
    }
    assert!(
        kept > 3_000 && (1..90).contains(&grouped),
        "{kept} {grouped}"
    );
}

#[test]
fn large_cluster_draws_only_active_cut_or_selected_links() {
    let links = |text: &str, selection| {
        let options = DrawOptions {
            selection,
            ..DrawOptions::default()
        };
        let parts = draw_scenario(text, 900_000, &options);
        parts
            .iter()
            .filter(|part| part.key.starts_with("link"))
            .count()
    };
    let many = "servers 25\nat 10ms campaign 1\n";
    assert_eq!(links("servers 9\n", selection::Selection::Nothing), 36);
    assert_eq!(links(many, selection::Selection::Nothing), 24);
    assert_eq!(
        links(many, selection::Selection::Link(ServerId(2), ServerId(3))),
        25
    );
    assert_eq!(
        links(
            &format!("{many}at 1ms cut 2 -> 3\n"),
            selection::Selection::Nothing
        ),
        25
    );
}

#[test]
fn parts_have_unique_keys_and_accessible_names() {
    let parts = draw_scenario(
        "servers 5\nclient pause 5ms\n",
        1_000_000,
        &DrawOptions::default(),
    );
    let mut keys: Vec<&str> = parts.iter().map(|part| part.key.as_str()).collect();
    let count = keys.len();
    keys.sort_unstable();
    keys.dedup();
    assert_eq!(keys.len(), count);
    let servers = parts
        .iter()
        .filter(|part| part.class.starts_with("server "));
    let leaders = servers.filter(|part| part.markup.contains(">leader<"));
    let leaders: Vec<_> = leaders.collect();
    assert_eq!(leaders.len(), 1);
    assert!(
        leaders[0].accessible_name.contains("leader in term 1"),
        "{}",
        leaders[0].accessible_name
    );
    for part in parts
        .iter()
        .filter(|part| part.selection != selection::Selection::Nothing)
    {
        assert!(
            !part.accessible_name.is_empty() && !part.hover_target.is_empty(),
            "{part:?}"
        );
    }
}

#[test]
fn crashed_server_still_shows_its_log() {
    let text = "servers 3\nclient pause 20ms\nat 1s crash follower\n";
    let parts = draw_scenario(text, 1_000_000, &DrawOptions::default());
    let down = parts
        .iter()
        .find(|part| part.class.contains(" down"))
        .unwrap();
    let cells = down.markup.matches("\"cell t1").count();
    assert!(cells >= 4, "{}", down.markup);
    assert!(down.markup.contains(">down<"));
}

#[test]
fn logs_and_indexes_do_not_depend_on_the_caption_topic() {
    let text = "servers 5\nclient pause 20ms\nat 1s crash leader\nat 1s campaign follower\n";
    let logs = |topic| {
        let options = DrawOptions {
            topic,
            ..DrawOptions::default()
        };
        let parts = draw_scenario(text, 1_000_000, &options);
        let log = |part: &SvgPart| {
            Some(
                part.markup
                    .split_once("<g class=\"tail\">")?
                    .1
                    .split_once("</g>")?
                    .0
                    .to_owned(),
            )
        };
        parts.iter().filter_map(log).collect::<Vec<_>>()
    };
    let plain = logs(None);
    let indexes = plain
        .iter()
        .map(|log| log.matches("class=\"index\"").count());
    assert!(indexes.eq([6; 5]));
    for topic in [
        CaptionTopic::Logs,
        CaptionTopic::ElectionTimer,
        CaptionTopic::Votes,
        CaptionTopic::Values,
    ] {
        assert_eq!(logs(Some(topic)), plain, "{topic:?}");
    }
}

/// Server 1 leads, and commits a no-op entry and two writes.
const WRITES: &str =
    "servers 3\nat 1ms timeout 1\nat 100ms write x=8 to 1\nat 200ms write y=2 to 1\n";

#[test]
fn caption_about_values_shows_each_state_machine() {
    let options = DrawOptions {
        topic: Some(CaptionTopic::Values),
        ..DrawOptions::default()
    };
    let parts = draw_scenario(WRITES, 400_000, &options);
    assert_eq!(
        parts
            .iter()
            .filter(|part| part.markup.contains(">x=8 y=2<"))
            .count(),
        3
    );
}

#[test]
fn caption_about_progress_shows_next_and_match_index_of_each_follower() {
    let options = DrawOptions {
        topic: Some(CaptionTopic::Progress),
        ..DrawOptions::default()
    };
    let parts = draw_scenario(WRITES, 400_000, &options);
    let count = |text| {
        parts
            .iter()
            .filter(|part| part.markup.contains(text))
            .count()
    };
    assert_eq!([count(">nextIndex 4<"), count(">matchIndex 3<")], [2, 2]);
    assert_eq!(count(">leader<"), 1);
}

#[test]
fn long_violation_label_stays_inside_a_narrow_view() {
    let (run, label) = (run_of(WRITES, 400_000), "committed too early");
    let layout = ClusterLayout::new(viewport(358.0, 256.0), 3, 0..0);
    let options = DrawOptions {
        violators: &[(ServerId(2), label.to_owned())],
        ..DrawOptions::default()
    };
    let parts = draw_cluster(run.world(), &layout, &options);
    let mut texts = parts.iter().flat_map(|part| part.markup.split("<text"));
    let text = texts.find(|text| text.contains("role is-wrong")).unwrap();
    let x = text.split(" x=\"").nth(1).unwrap().split('"').next();
    let x: f64 = x.unwrap().parse().unwrap();
    let half_width = crate::markup::svg::text_width(label, 13.0) / 2.0;
    assert!(x + half_width < 358.0, "{text}");
}

#[test]
fn scenario_can_show_commands_in_cells_and_messages() {
    let count = |subject, text: &str, at| {
        record_subject(subject, text, (at, at))
            .markup
            .matches(">x=8<")
            .count()
    };
    let shown = format!("show commands\n{WRITES}");
    for subject in [
        animated_svg::ImageSubject::Cluster,
        animated_svg::ImageSubject::Logs,
    ] {
        assert_eq!(
            [
                count(subject, &shown, 400_000),
                count(subject, WRITES, 400_000)
            ],
            [3, 0]
        );
    }
    // The leader has the entry, and two messages carry it.
    assert_eq!(
        count(animated_svg::ImageSubject::Cluster, &shown, 115_000),
        3
    );
}

#[test]
fn snapshot_is_one_labelled_block() {
    let text =
        format!("{WRITES}at 300ms write z=1 to 1\nat 400ms write z=2 to 1\nat 500ms snapshot 1\n");
    let parts = draw_scenario(&text, 600_000, &DrawOptions::default());
    let markup = &parts
        .iter()
        .find(|part| part.key == "server-1")
        .unwrap()
        .markup;
    assert!(markup.contains(">snapshot to 5<"), "{markup}");
    assert_eq!(
        markup.matches("<rect").count(),
        2,
        "the block and an empty cell"
    );
}

#[test]
fn slow_links_are_wavy_and_labelled() {
    let text = "servers 3\nlink 2 -> 1 latency 300ms\nlink 1 <-> 3 latency 60ms\nlink 2 <-> 3 latency 15ms\n";
    let parts = draw_scenario(text, 0, &DrawOptions::default());
    let link = |key| parts.iter().find(|part| part.key == key).unwrap();
    for (key, label) in [("link-1-2", ">S2→S1 300"), ("link-1-3", ">60")] {
        assert!(
            link(key).markup.starts_with("<path") && link(key).markup.contains(label),
            "{:?}",
            link(key)
        );
        assert!(link(key).accessible_name.contains("slow"));
    }
    assert_eq!(link("link-2-3").class, "link");
}

#[test]
fn messages_on_one_link_do_not_cover_each_other() {
    let mut run = run_of(
        &format!("link 1 -> 2 latency 40ms\nduplicate 100%\n{WRITES}"),
        0,
    );
    let layout = ClusterLayout::new(viewport(816.0, 656.0), 3, 0..1);
    let mut pairs = 0;
    while run.moment() < 300 && run.step_forward().is_some() {
        let (world, frame) = (run.world(), AnimationFrame::at(run.world().now()));
        let ends = [1, 2].map(|id| raftworks_sim::Address::Server(ServerId(id)));
        let messages = world
            .in_flight_messages()
            .filter(|message| [message.id.from, message.id.to] == ends);
        let points: Vec<Point> = messages
            .map(|message| message_position(world, &layout, message, frame))
            .collect();
        for (index, at) in points.iter().enumerate() {
            assert!(
                points[..index]
                    .iter()
                    .all(|other| at.distance(*other) > 22.0),
                "{points:?}"
            );
            pairs += index;
        }
    }
    assert!(pairs > 50, "{pairs}");
}

#[test]
fn votes_are_received_in_flight_or_pending() {
    let mut run = run_of("servers 3\n", 0);
    let mut seen = Vec::new();
    while run.moment() < 60 && run.world().leader().is_none() {
        run.step_forward();
        for host in run.world().hosts() {
            seen.extend(votes(run.world(), host));
        }
    }
    for vote in [
        VoteStatus::Received,
        VoteStatus::InFlight,
        VoteStatus::Pending,
    ] {
        assert!(seen.contains(&vote), "{vote:?} was never seen");
    }
}

#[test]
fn partition_has_a_boundary_between_neighbours_on_different_sides() {
    // Returns the numbers of boundaries and links.
    let count = |steps: &str, partition_side: &[ServerId]| {
        let options = DrawOptions {
            partition_side,
            ..DrawOptions::default()
        };
        let parts = draw_scenario(&format!("servers 5\n{steps}\n"), 1_100_000, &options);
        let part = parts.iter().find(|part| part.key == "partition");
        let zigzags = part.and_then(|part| part.markup.split("class=\"boundary\"").nth(1));
        let links = parts.iter().filter(|part| part.key.starts_with("link-"));
        (
            zigzags.unwrap_or_default().matches('M').count(),
            links.count(),
        )
    };
    assert_eq!(count("at 1s partition 1 2 | rest", &[]), (2, 4));
    assert_eq!(count("at 1s partition 1 3 | rest", &[]), (4, 4));
    assert_eq!(count("at 1s partition 1 | 2 3 | rest", &[]), (3, 2));
    assert_eq!(count("", &[ServerId(1), ServerId(4)]), (4, 10));
    // Messages still reach server 1, so this is not a partition.
    assert_eq!(count("at 1s cut 1 -> all", &[]), (0, 10));
}

#[test]
fn each_link_fault_has_its_own_style_and_label() {
    for (steps, class, label) in [
        ("at 1s cut 1 -> 2; then cut 2 -> 1", "cut", "cut"),
        ("at 1s cut 2 -> 1", "one-way", "S2→S1 cut"),
        (
            "at 1s flap 1 -> 2 every 200ms up 50%",
            "flapping",
            "S1→S2 flapping",
        ),
        ("loss 1%; link 1 <-> 2 loss 30%", "lossy", "30% loss"),
        (
            "link 1 -> 2 loss 5%; link 2 -> 1 loss 50%",
            "lossy",
            "S2→S1 50% loss",
        ),
    ] {
        let text = format!("servers 3\n{}\n", steps.replace("; ", "\n"));
        let parts = draw_scenario(&text, 1_010_000, &DrawOptions::default());
        let link = |key| parts.iter().find(|part| part.key == key).unwrap();
        let (faulty, healthy) = (link("link-1-2"), link("link-2-3"));
        assert!(faulty.class.ends_with(class), "{faulty:?}");
        assert!(faulty.markup.contains(&format!(">{label}<")), "{faulty:?}");
        assert!(
            faulty
                .accessible_name
                .contains(label.rsplit(' ').next().unwrap())
        );
        assert!(!healthy.class.contains(class) && !healthy.markup.contains("<text"));
    }
}

#[test]
fn one_way_link_names_its_cut_direction() {
    let parts = draw_scenario(
        "servers 3\nat 1s cut 2 -> 1\n",
        1_100_000,
        &DrawOptions::default(),
    );
    let link = parts.iter().find(|part| part.key == "link-1-2").unwrap();
    assert!(link.class.contains("one-way") && link.accessible_name.ends_with("cut from 2 to 1"));
}

#[test]
fn messages_move_towards_receiver_and_lost_ones_fade() {
    let mut run = run_of("servers 3\nloss 100%\n", 0);
    while run.world().in_flight_messages().next().is_none() {
        run.step_forward();
    }
    let world = run.world();
    let layout = ClusterLayout::new(viewport(816.0, 656.0), 3, 0..1);
    let message = world.in_flight_messages().next().unwrap();
    let early = message_opacity(message, message.sent_at.0);
    let late = message_opacity(message, message.ends_at.0);
    assert!(
        early > 0.99 && (0.5..0.6).contains(&late),
        "{early} to {late}"
    );
    let at = |now_us| {
        let frame = AnimationFrame {
            now_us,
            reduced_motion: false,
        };
        message_position(world, &layout, message, frame)
    };
    let to = layout.endpoint(message.id.to).0;
    assert!(at(message.arrives_at.0).distance(to) < at(message.sent_at.0).distance(to));
    // A click that narrowly misses a message still selects it.
    let frame = AnimationFrame {
        now_us: message.sent_at.0,
        reduced_motion: false,
    };
    let near = at(message.sent_at.0).offset(0.0, 14.0);
    let hit = nearest(world, &layout, frame, near, 22.0);
    assert_eq!(hit, Some(selection::Selection::Message(message.id)));
    let corner = Point { x: 800.0, y: 5.0 };
    assert_eq!(nearest(world, &layout, frame, corner, 22.0), None);
}

/// Records the cluster view over a time range, in a small viewport.
fn record_cluster(text: &str, from_us: u64, until_us: u64) -> animated_svg::Animation {
    record_subject(
        animated_svg::ImageSubject::Cluster,
        text,
        (from_us, until_us),
    )
}

fn record_subject(
    subject: animated_svg::ImageSubject,
    text: &str,
    (from_us, until_us): (u64, u64),
) -> animated_svg::Animation {
    let options = animated_svg::RecordOptions {
        subject,
        viewport: viewport(640.0, 420.0),
        from: Time(from_us),
        until: Time(until_us),
        has_captions: true,
        css_prefix: "f",
    };
    animated_svg::record(run_of(text, from_us), &options)
}

/// Asserts that all tags are balanced and that every referenced animation is defined.
fn assert_well_formed(svg: &str) {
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
fn still_image_has_no_animation() {
    let still = record_cluster("servers 5\nclient pause 20ms\n", 1_003_000, 1_003_000);
    assert_eq!((still.css.as_str(), still.duration_ms), ("", 0.0));
    let svg = still.to_svg(Some("dark"));
    assert_well_formed(&svg);
    assert!(svg.contains("stroke-dashoffset") && svg.contains("data-theme=\"dark\""));
    assert!(!svg.contains("visibility=\"hidden\""));
}

#[test]
fn animation_shows_captions_long_enough_to_read() {
    let text = "servers 3\nwhen election say \"One asks for votes. So it begins.\"\n\
                then when leader say \"It leads.\"\n";
    let animation = record_cluster(text, 0, 600_000);
    assert_eq!(
        animation.alt_text(),
        "One asks for votes. So it begins. It leads."
    );
    let needed: f64 = animation
        .captions
        .iter()
        .map(|caption| caption_pacing::reading_ms(caption))
        .sum();
    assert!(
        animation.duration_ms > needed,
        "{} ms",
        animation.duration_ms
    );
    let svg = animation.to_svg(None);
    assert_well_formed(&svg);
    assert!(svg.contains(">So it begins.</text>"));
    // Vote messages move, and are visible only while in flight.
    assert!(svg.contains("transform:translate(") && svg.contains("visibility=\"hidden\""));
    assert!(animation.css.contains("prefers-reduced-motion"));
}

#[test]
fn heartbeats_reuse_sprites() {
    let markup = |until_us| record_cluster("servers 3\n", 1_000_000, until_us).markup;
    let messages = |svg: &str| svg.matches("message t").count();
    let (short, long) = (markup(1_200_000), markup(1_900_000));
    assert!(messages(&short) > 0);
    assert!(
        messages(&long) <= messages(&short) + 2,
        "{}",
        messages(&long)
    );
}

#[test]
fn log_cells_appear_without_moving() {
    let text = "servers 3\nclient pause 20ms\n";
    let still = |at| record_subject(animated_svg::ImageSubject::Logs, text, (at, at)).to_svg(None);
    let (early, late) = (still(400_000), still(900_000));
    assert_well_formed(&late);
    let entries = |svg: &str| svg.matches("class=\"cell t1\"").count();
    assert!(entries(&early) < entries(&late), "{}", entries(&late));
    let animation = record_subject(animated_svg::ImageSubject::Logs, text, (400_000, 900_000));
    let svg = animation.to_svg(None);
    assert_well_formed(&svg);
    // Cells appear and disappear, but nothing moves.
    assert!(svg.contains("visibility=\"hidden\"") && !svg.contains("transform:translate("));
    assert!(svg.contains(">S3</text>") && svg.contains(">leader</text>"));
}

#[test]
fn sequence_animation_moves_only_the_playhead() {
    let text = "servers 3\nclient pause 20ms\n";
    let animation = record_subject(
        animated_svg::ImageSubject::Sequence,
        text,
        (400_000, 500_000),
    );
    let svg = animation.to_svg(None);
    assert_well_formed(&svg);
    assert!(svg.contains(">S3</text>") && svg.contains("class=\"needle\""));
    assert_eq!(
        svg.matches("@keyframes").count(),
        1,
        "only the playhead moves"
    );
    let still = record_subject(
        animated_svg::ImageSubject::Sequence,
        text,
        (500_000, 500_000),
    )
    .to_svg(None);
    assert!(!still.contains("@keyframes") && still.contains("var(--t1)"));
}

#[test]
fn theme_is_escaped() {
    let still = record_cluster("servers 5\nclient pause 20ms\n", 1_003_000, 1_003_000);
    let svg = still.to_svg(Some("\"><script>"));
    assert!(svg.contains("data-theme=\"&quot;&gt;&lt;script&gt;\""));
}

#[test]
fn lost_vote_is_not_in_flight() {
    let run = run_of("servers 2\nat 0s cut 2 -> 1\nat 1ms timeout 1\n", 100_000);
    let (world, hosts) = (run.world(), run.world().hosts());
    assert_eq!(hosts[1].node().voted_for(), Some(ServerId(1)));
    assert_eq!(
        votes(world, &hosts[0]),
        [VoteStatus::Received, VoteStatus::Pending]
    );
}

#[test]
fn candidate_in_the_largest_cluster_has_a_body() {
    let text = "servers 100\nat 10ms timeout 1\n";
    let parts = draw_scenario(text, 10_001, &DrawOptions::default());
    let draws = |markup: &str| parts.iter().any(|part| part.markup.contains(markup));
    assert!(draws(" r=\"") && !draws(" r=\"-"));
}

#[test]
fn heavy_loss_shows_even_if_every_link_has_it() {
    let parts = draw_scenario("servers 5\nloss 30%\n", 0, &DrawOptions::default());
    let lossy = parts.iter().filter(|part| part.class.contains("lossy"));
    assert_eq!(lossy.count(), 10);
}

#[test]
fn client_shows_only_the_outcome_of_its_last_request() {
    let label = |steps: &str| {
        let text = format!(
            "servers 3\nat 10ms timeout 1\nat 100ms write x=1\nat 200ms isolate 1\n{steps}"
        );
        let parts = draw_scenario(&text, 260_000, &DrawOptions::default());
        let client = parts.iter().find(|part| part.key == "client-0").unwrap();
        client.accessible_name.clone()
    };
    assert_eq!(label(""), "you: wrote x = 1");
    assert_eq!(label("at 210ms write x=2 to 1\nat 250ms abandon\n"), "you");
    let once = label("at 210ms write x=2 to 1 from client 0\nat 250ms abandon\n");
    assert!(
        once.contains("x = 2") && once.ends_with("committed"),
        "{once}"
    );
}

#[test]
fn client_shows_the_result_of_each_kind_of_command() {
    for (request, expected) in [
        ("cas x 1 2", "you: wrote x = 2"),
        ("cas x 5 2", "you: x did not match"),
        ("read x log", "you: got x = 1"),
    ] {
        let text =
            format!("servers 3\nat 10ms timeout 1\nat 100ms write x=1\nat 200ms {request}\n");
        let parts = draw_scenario(&text, 400_000, &DrawOptions::default());
        let client = parts.iter().find(|part| part.key == "client-0").unwrap();
        assert_eq!(client.accessible_name, expected);
    }
}
