//! Tests that share links (URLs that reproduce a run) stay valid. Each link in a golden file, which
//! covers many kinds of user action, must decode and round-trip.

use raftworks_view::app::share_link::{ScenarioSource, decode, encode};

const GOLDEN: &str = include_str!("golden/links-v2.txt");

#[test]
fn golden_links_decode_and_round_trip() {
    let mut actions = 0;
    for line in GOLDEN.lines() {
        let link = decode(line).unwrap_or_else(|error| panic!("{line}: {error}"));
        assert_eq!(link.actions.len(), line.matches("&do=").count(), "{line}");
        actions += link.actions.len();

        let seed = format!("&seed={}&", link.seed);
        let time = format!("&time={}", link.time_us);
        assert!(line.contains(&seed) && line.contains(&time), "{line}");
        assert!(line.contains(&format!("&at={}&", link.moment)), "{line}");
        match &link.source {
            ScenarioSource::BuiltIn(key) => assert!(line.contains(&format!("&scenario={key}&"))),
            ScenarioSource::Text(text) => assert!(text.contains("at 1s crash leader"), "{line}"),
        }

        assert_eq!(decode(&encode(&link)).as_ref(), Ok(&link), "{line}");
    }

    assert_eq!((GOLDEN.lines().count(), actions), (10, 34));
}
