//! Still and animated SVG files.

use raftworks_sim::Time;

use super::viewport;
use crate::cluster::animated_svg::{Animation, ImageSubject, RecordOptions, record};
use crate::run_of;
use crate::timeline::{Pacer, Plan, Position, Stop, reading_ms};

/// Records the cluster view over a time range, in a small viewport.
fn record_cluster(text: &str, from_us: u64, until_us: u64) -> Animation {
    record_subject(ImageSubject::Cluster, text, (from_us, until_us))
}

fn record_subject(subject: ImageSubject, text: &str, (from_us, until_us): (u64, u64)) -> Animation {
    let options = RecordOptions {
        subject,
        viewport: viewport(640.0, 420.0),
        from: Position::at(Time(from_us)),
        until: Position::at(Time(until_us)),
        has_captions: true,
        css_prefix: "f",
    };
    record(run_of(text, from_us), &options).unwrap()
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
                then when leader say \"It leads\"\n";
    let animation = record_cluster(text, 0, 600_000);
    assert_eq!(
        animation.alt_text(),
        "One asks for votes. So it begins. It leads."
    );

    let needed: f64 = animation
        .captions
        .iter()
        .map(|caption| reading_ms(caption))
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
fn captions_without_spaces_stay_inside_the_image() {
    let chinese = "一个跟随者的选举计时器超时，它发起选举并获得多数票。".repeat(3);
    let japanese =
        "フォロワーのタイマーが切れて、「S2」がRequestVoteを送り、過半数の票を得ました。";
    for caption in [&chinese, japanese, &"x".repeat(120)] {
        let text = format!("servers 3\nat 1ms say \"{caption}\"\n");
        for from_us in [0, 2_000] {
            let svg = record_cluster(&text, from_us, 2_000).to_svg(None);
            let mut shown = String::new();
            for element in svg.split("<text ").skip(1) {
                let (attributes, rest) = element.split_once('>').unwrap();
                if !attributes.contains("caption") {
                    continue;
                }
                let (line, _) = rest.split_once('<').unwrap();
                let (_, size) = attributes.split_once("font-size=\"").unwrap();
                let size: f64 = size.split_once('"').unwrap().0.parse().unwrap();

                let ems = |letter: char| if letter.is_ascii() { 0.5 } else { 1.0 };
                assert!(line.chars().map(ems).sum::<f64>() * size < 640.0, "{line}");
                assert!(!line.starts_with(['。', '，', '、', '」']), "{line}");
                shown += line;
            }
            assert!(shown.contains(caption), "{shown}");
        }
    }
}

#[test]
fn a_chinese_caption_stays_long_enough_to_read() {
    let text = "servers 3\nat 1ms say \"一个跟随者的选举计时器超时，它发起选举并获得多数票。\"\n";
    assert!(record_cluster(text, 0, 2_000).duration_ms > 4_500.0);
}

#[test]
fn heartbeats_reuse_sprites() {
    let markup = |until_us| record_cluster("servers 3\n", 1_000_000, until_us).markup;
    let messages = |svg: &str| svg.matches("message t").count();
    let short = markup(1_200_000);
    let long = markup(1_900_000);

    assert!(messages(&short) > 0);
    assert!(
        messages(&long) <= messages(&short) + 2,
        "{}",
        messages(&long)
    );
}

#[test]
fn animation_has_the_words_and_the_pace_of_the_playground() {
    let text = "servers 3\nat 1ms timeout 1\n";
    let animation = record_cluster(text, 0, 60_000);
    for words in [">vote?<", ">yes<", ">no-op<", "votes for S1<"] {
        assert!(animation.markup.contains(words), "{words}");
    }

    let mut run = run_of(text, 0);
    let mut pacer = Pacer::at(&run, Time(0));
    let plan = Plan {
        stop: Some(Stop::End(Position::at(Time(60_000)))),
        ..Plan::default()
    };
    while pacer.advance(&mut run, &mut 1_000.0, plan).can_continue() {}
    assert!((animation.duration_ms - pacer.screen_ms()).abs() < 1.0);
}

#[test]
fn sequence_animation_moves_only_the_playhead() {
    let text = "servers 3\nclient pause 20ms\n";
    let animation = record_subject(ImageSubject::Sequence, text, (400_000, 500_000));
    let svg = animation.to_svg(None);
    assert_well_formed(&svg);
    assert!(svg.contains(">S3</text>") && svg.contains("class=\"needle\""));
    assert_eq!(
        svg.matches("@keyframes").count(),
        1,
        "only the playhead moves"
    );

    let still = record_subject(ImageSubject::Sequence, text, (500_000, 500_000)).to_svg(None);
    assert!(!still.contains("@keyframes") && still.contains("var(--t1)"));
}

#[test]
fn theme_is_escaped() {
    let still = record_cluster("servers 5\nclient pause 20ms\n", 1_003_000, 1_003_000);
    let svg = still.to_svg(Some("\"><script>"));
    assert!(svg.contains("data-theme=\"&quot;&gt;&lt;script&gt;\""));
}
