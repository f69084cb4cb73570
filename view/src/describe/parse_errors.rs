//! Messages for errors in the scenario language.

use raftworks_sim::DelayDistribution;
use raftworks_sim::scenario::{Expected, Limit, ParseError, Thing};

use super::refusals::members_error;
use crate::t;

/// Describes a parse error, with its line and column.
pub fn parse_error(error: &ParseError) -> String {
    t!(
        "parse-error",
        line = error.line,
        column = error.column,
        problem = parse_problem(error)
    )
}

/// Describes a parse error without its position, for single-line input.
pub fn parse_problem(error: &ParseError) -> String {
    let found = match &error.found {
        Some(word) => t!("parse-quoted", word),
        None => describe_thing(Thing::EndOfLine).to_owned(),
    };
    let problem = t!(
        "parse-problem",
        expected = describe_expected(&error.expected),
        found
    );
    match &error.suggestion {
        Some(word) => t!("parse-suggestion", problem, word),
        None => problem,
    }
}

fn describe_expected(expected: &Expected) -> String {
    match expected {
        Expected::Word(word) => t!("parse-quoted", word),
        Expected::Once(word) => t!("parse-expected-once", word),
        Expected::Thing(thing) => describe_thing(*thing).to_owned(),
        Expected::Within(kind, limit) => describe_limit(*kind, *limit),
        Expected::NotAfter(end) => t!(
            "parse-expected-before-end",
            end = DelayDistribution::exactly(end.0)
        ),
        Expected::Members(error) => t!("parse-expected-members", reason = members_error(error)),
    }
}

fn describe_thing(thing: Thing) -> &'static str {
    match thing {
        Thing::EndOfLine => t!("parse-expected-end-of-line"),
        Thing::ClosingMark => t!("parse-expected-closing-mark"),
        Thing::Escape => t!("parse-expected-escape"),
        Thing::Statement => t!("parse-expected-statement"),
        Thing::Servers => t!("parse-expected-servers"),
        Thing::NamedServers => t!("parse-expected-named-servers"),
        Thing::NewName => t!("parse-expected-new-name"),
        Thing::AnotherGroup => t!("parse-expected-another-group"),
        Thing::Direction => t!("parse-expected-direction"),
        Thing::FreshLog => t!("parse-expected-fresh-log"),
        Thing::ClientNumber => t!("parse-expected-client-number"),
        Thing::HowManyServers => t!("parse-expected-how-many-servers"),
        Thing::ElectionQuorum => t!("parse-expected-election-quorum"),
        Thing::CommitQuorum => t!("parse-expected-commit-quorum"),
        Thing::MemberKind => t!("parse-expected-member-kind"),
        Thing::PositiveTime => t!("parse-expected-positive-time"),
        Thing::HeartbeatTime => t!("parse-expected-heartbeat-time"),
        Thing::ShortHeartbeat => t!("parse-expected-short-heartbeat"),
        Thing::LongTimeout => t!("parse-expected-long-timeout"),
        Thing::Time => t!("parse-expected-time"),
        Thing::Span => t!("parse-expected-span"),
        Thing::PositiveSpan => t!("parse-expected-positive-span"),
        Thing::LaterTime => t!("parse-expected-later-time"),
        Thing::Percentage => t!("parse-expected-percentage"),
        Thing::Rate => t!("parse-expected-rate"),
        Thing::Number => t!("parse-expected-number"),
        Thing::EventNumber => t!("parse-expected-event-number"),
        Thing::TermNumber => t!("parse-expected-term-number"),
        Thing::Index => t!("parse-expected-index"),
        Thing::EntryIndex => t!("parse-expected-entry-index"),
        Thing::FirstLost => t!("parse-expected-first-lost"),
        Thing::Entries => t!("parse-expected-entries"),
        Thing::Priority => t!("parse-expected-priority"),
        Thing::Most => t!("parse-expected-most"),
        Thing::Times => t!("parse-expected-times"),
        Thing::WhichMessage => t!("parse-expected-which-message"),
        Thing::Survivors => t!("parse-expected-survivors"),
        Thing::Bandwidth => t!("parse-expected-bandwidth"),
        Thing::Capacity => t!("parse-expected-capacity"),
        Thing::Rule => t!("parse-expected-rule"),
        Thing::Option => t!("parse-expected-option"),
        Thing::Own => t!("parse-expected-own"),
        Thing::OnOrOff => t!("parse-expected-on-or-off"),
        Thing::Lease => t!("parse-expected-lease"),
        Thing::Backoff => t!("parse-expected-backoff"),
        Thing::Limited => t!("parse-expected-limited"),
        Thing::Application => t!("parse-expected-application"),
        Thing::Protection => t!("parse-expected-protection"),
        Thing::LinkChange => t!("parse-expected-link-change"),
        Thing::MessageKind => t!("parse-expected-message-kind"),
        Thing::ForgedKind => t!("parse-expected-forged-kind"),
        Thing::DiskFault => t!("parse-expected-disk-fault"),
        Thing::ClockFault => t!("parse-expected-clock-fault"),
        Thing::AboutClient => t!("parse-expected-about-client"),
        Thing::EveryFirst => t!("parse-expected-every-first"),
        Thing::ReadsAndCas => t!("parse-expected-reads-and-cas"),
        Thing::Action => t!("parse-expected-action"),
        Thing::Order => t!("parse-expected-order"),
        Thing::Happening => t!("parse-expected-happening"),
        Thing::Condition => t!("parse-expected-condition"),
        Thing::ByOrAt => t!("parse-expected-by-or-at"),
        Thing::Property => t!("parse-expected-property"),
        Thing::HowOften => t!("parse-expected-how-often"),
        Thing::RightOrWrong => t!("parse-expected-right-or-wrong"),
        Thing::WrongChoice => t!("parse-expected-wrong-choice"),
        Thing::RightChoice => t!("parse-expected-right-choice"),
        Thing::Because => t!("parse-expected-because"),
        Thing::Topic => t!("parse-expected-topic"),
        Thing::TextAbove => t!("parse-expected-text-above"),
        Thing::LanguageCode => t!("parse-expected-language-code"),
        Thing::OneTranslation => t!("parse-expected-one-translation"),
    }
}

fn describe_limit(kind: Limit, limit: u64) -> String {
    match kind {
        Limit::TextBytes => t!("parse-limit-text-bytes", limit),
        Limit::Steps => t!("parse-limit-steps", limit),
        Limit::Expectations => t!("parse-limit-expectations", limit),
        Limit::Clients => t!("parse-limit-clients", limit),
        Limit::LogEntries => t!("parse-limit-log-entries", limit),
        Limit::Words => t!("parse-limit-words", limit),
        Limit::Key => t!("parse-limit-key", limit),
        Limit::Value => t!("parse-limit-value", limit),
        Limit::ExpectedValue => t!("parse-limit-expected-value", limit),
        Limit::Servers => t!("parse-limit-servers", limit),
        Limit::Server => t!("parse-limit-server", limit),
        Limit::Client => t!("parse-limit-client", limit),
        Limit::Term => t!("parse-limit-term", limit),
        Limit::Pause => t!("parse-limit-pause", limit),
        Limit::Operations => t!("parse-limit-operations", limit),
        Limit::Keys => t!("parse-limit-keys", limit),
        Limit::Batch => t!("parse-limit-batch", limit),
        Limit::Window => t!("parse-limit-window", limit),
        Limit::Snapshots => t!("parse-limit-snapshots", limit),
        Limit::Chunk => t!("parse-limit-chunk", limit),
    }
}

#[cfg(test)]
mod tests {
    use raftworks_sim::Scenario;
    use raftworks_sim::scenario::parse_action;

    use super::*;
    use crate::describe::tests::{in_german, numbers};

    fn first_error(text: &str) -> ParseError {
        Scenario::parse(text).expect_err(text)
    }

    #[test]
    fn every_expected_token_and_limit_is_translated() {
        let things = Thing::ALL.iter().map(|&thing| Expected::from(thing));
        let limits = Limit::ALL
            .iter()
            .map(|&limit| Expected::from((limit, 7_654)));
        for expected in things.chain(limits) {
            let error = ParseError {
                line: 12,
                column: 34,
                found: Some("crsh".to_owned()),
                expected,
                suggestion: Some("crash".to_owned()),
            };
            let (english, german) = (parse_error(&error), in_german(|| parse_error(&error)));
            assert_eq!(numbers(&english), numbers(&german), "{german}");
            assert!(english.contains(&error.expected.to_string()), "{english}");
            assert!(!german.contains(&error.expected.to_string()), "{german}");
            for word in ["„crsh“", "„crash“"] {
                assert!(german.contains(word), "{german}");
            }
        }
    }

    #[test]
    fn error_includes_position_and_suggestion() {
        let messages = |text: &str| {
            let error = first_error(text);
            (parse_error(&error), in_german(|| parse_error(&error)))
        };
        let (english, german) = messages("servers 3\nat 1s crsh leader\n");
        let expected = "line 2, column 7: expected an action or a caption, found “crsh”; did you mean “crash”?";
        assert_eq!(english, expected);
        let expected = "Zeile 2, Spalte 7: erwartet: etwas, das zu tun ist; gefunden: „crsh“; ist „crash“ gemeint?";
        assert_eq!(german, expected);
        for (text, expected) in [
            (
                "at",
                "erwartet: eine Zeit wie 150ms, höchstens 3600s; gefunden: das Ende der Zeile",
            ),
            (
                "seed 1\nseed 2",
                "erwartet: nur eine Zeile, die mit „seed“ beginnt; gefunden: „seed“",
            ),
            (
                "until 1.5s\nexpect leader by 2s",
                "erwartet: eine Zeit vor dem Ende des Szenarios, spätestens 1500ms; gefunden: „2s“",
            ),
            (
                "members 1 2 2",
                "erwartet: Mitglieder, die entscheiden können (ein Server ist zweimal genannt); gefunden: „1“",
            ),
            ("seed", "erwartet: eine Zahl; gefunden: das Ende der Zeile"),
            ("at 1s cut 1 by", "erwartet: „->“; gefunden: „by“"),
        ] {
            let (_, german) = messages(text);
            assert!(german.ends_with(expected), "{german}");
        }
    }

    #[test]
    fn problem_omits_the_position() {
        let error = parse_action("crash").expect_err("nobody");
        assert!(parse_problem(&error).starts_with("expected servers: a number"));
        let german = in_german(|| parse_problem(&error));
        assert!(
            german.starts_with("erwartet: Server: eine Zahl"),
            "{german}"
        );
    }
}
