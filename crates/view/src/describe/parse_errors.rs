//! Turns an error from parsing a scenario file into a message.

use raftworks_scenario::{Expected, InputLimit, ParseError, SyntaxElement};
use raftworks_sim::DelayDistribution;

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
        None => describe_element(SyntaxElement::EndOfLine).to_owned(),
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
        Expected::Element(element) => describe_element(*element).to_owned(),
        Expected::Within(kind, limit) => describe_limit(*kind, *limit),
        Expected::NotAfter(end) => t!(
            "parse-expected-before-end",
            end = DelayDistribution::exactly(end.0)
        ),
        Expected::Members(error) => t!("parse-expected-members", reason = members_error(error)),
    }
}

fn describe_element(element: SyntaxElement) -> &'static str {
    match element {
        SyntaxElement::EndOfLine => t!("parse-expected-end-of-line"),
        SyntaxElement::ClosingQuote => t!("parse-expected-closing-mark"),
        SyntaxElement::Escape => t!("parse-expected-escape"),
        SyntaxElement::Statement => t!("parse-expected-statement"),
        SyntaxElement::Servers => t!("parse-expected-servers"),
        SyntaxElement::NamedServers => t!("parse-expected-named-servers"),
        SyntaxElement::NewName => t!("parse-expected-new-name"),
        SyntaxElement::AnotherGroup => t!("parse-expected-another-group"),
        SyntaxElement::Direction => t!("parse-expected-direction"),
        SyntaxElement::ServerWithoutLog => t!("parse-expected-fresh-log"),
        SyntaxElement::ClientNumber => t!("parse-expected-client-number"),
        SyntaxElement::ServerCount => t!("parse-expected-how-many-servers"),
        SyntaxElement::ElectionQuorum => t!("parse-expected-election-quorum"),
        SyntaxElement::CommitQuorum => t!("parse-expected-commit-quorum"),
        SyntaxElement::MemberKind => t!("parse-expected-member-kind"),
        SyntaxElement::PositiveTime => t!("parse-expected-positive-time"),
        SyntaxElement::HeartbeatTime => t!("parse-expected-heartbeat-time"),
        SyntaxElement::ShortHeartbeat => t!("parse-expected-short-heartbeat"),
        SyntaxElement::LongTimeout => t!("parse-expected-long-timeout"),
        SyntaxElement::Time => t!("parse-expected-time"),
        SyntaxElement::TimeRange => t!("parse-expected-span"),
        SyntaxElement::PositiveTimeRange => t!("parse-expected-positive-span"),
        SyntaxElement::LaterTime => t!("parse-expected-later-time"),
        SyntaxElement::Percentage => t!("parse-expected-percentage"),
        SyntaxElement::Rate => t!("parse-expected-rate"),
        SyntaxElement::Number => t!("parse-expected-number"),
        SyntaxElement::EventNumber => t!("parse-expected-event-number"),
        SyntaxElement::TermNumber => t!("parse-expected-term-number"),
        SyntaxElement::Index => t!("parse-expected-index"),
        SyntaxElement::EntryIndex => t!("parse-expected-entry-index"),
        SyntaxElement::FirstLostEntry => t!("parse-expected-first-lost"),
        SyntaxElement::EntryCount => t!("parse-expected-entries"),
        SyntaxElement::Maximum => t!("parse-expected-most"),
        SyntaxElement::OccurrenceCount => t!("parse-expected-times"),
        SyntaxElement::MessageNumber => t!("parse-expected-which-message"),
        SyntaxElement::SurvivingWrites => t!("parse-expected-survivors"),
        SyntaxElement::SchedulingPoint => t!("parse-expected-point"),
        SyntaxElement::Bandwidth => t!("parse-expected-bandwidth"),
        SyntaxElement::Capacity => t!("parse-expected-capacity"),
        SyntaxElement::Rule => t!("parse-expected-rule"),
        SyntaxElement::Option => t!("parse-expected-option"),
        SyntaxElement::ServerOverride => t!("parse-expected-own"),
        SyntaxElement::OnOrOff => t!("parse-expected-on-or-off"),
        SyntaxElement::Lease => t!("parse-expected-lease"),
        SyntaxElement::Backoff => t!("parse-expected-backoff"),
        SyntaxElement::LimitName => t!("parse-expected-limited"),
        SyntaxElement::Application => t!("parse-expected-application"),
        SyntaxElement::Protection => t!("parse-expected-protection"),
        SyntaxElement::LinkChange => t!("parse-expected-link-change"),
        SyntaxElement::MessageKind => t!("parse-expected-message-kind"),
        SyntaxElement::ForgedKind => t!("parse-expected-forged-kind"),
        SyntaxElement::DiskFault => t!("parse-expected-disk-fault"),
        SyntaxElement::ClockFault => t!("parse-expected-clock-fault"),
        SyntaxElement::ClientSetting => t!("parse-expected-about-client"),
        SyntaxElement::EveryBeforeOutstanding => t!("parse-expected-every-first"),
        SyntaxElement::ReadsAndCas => t!("parse-expected-reads-and-cas"),
        SyntaxElement::Action => t!("parse-expected-action"),
        SyntaxElement::Directive => t!("parse-expected-order"),
        SyntaxElement::Trigger => t!("parse-expected-happening"),
        SyntaxElement::Condition => t!("parse-expected-condition"),
        SyntaxElement::ByOrAt => t!("parse-expected-by-or-at"),
        SyntaxElement::Property => t!("parse-expected-property"),
        SyntaxElement::CountBound => t!("parse-expected-how-often"),
        SyntaxElement::RightOrWrong => t!("parse-expected-right-or-wrong"),
        SyntaxElement::WrongChoice => t!("parse-expected-wrong-choice"),
        SyntaxElement::RightChoice => t!("parse-expected-right-choice"),
        SyntaxElement::Explanation => t!("parse-expected-because"),
        SyntaxElement::Topic => t!("parse-expected-topic"),
        SyntaxElement::Layout => t!("parse-expected-layout"),
        SyntaxElement::Detail => t!("parse-expected-detail"),
        SyntaxElement::Move => t!("parse-expected-move"),
    }
}

fn describe_limit(kind: InputLimit, limit: u64) -> String {
    match kind {
        InputLimit::TextBytes => t!("parse-limit-text-bytes", limit),
        InputLimit::Steps => t!("parse-limit-steps", limit),
        InputLimit::Expectations => t!("parse-limit-expectations", limit),
        InputLimit::Goals => t!("parse-limit-goals", limit),
        InputLimit::Clients => t!("parse-limit-clients", limit),
        InputLimit::LogEntries => t!("parse-limit-log-entries", limit),
        InputLimit::TextChars => t!("parse-limit-words", limit),
        InputLimit::Key => t!("parse-limit-key", limit),
        InputLimit::Value => t!("parse-limit-value", limit),
        InputLimit::ExpectedValue => t!("parse-limit-expected-value", limit),
        InputLimit::Servers => t!("parse-limit-servers", limit),
        InputLimit::Server => t!("parse-limit-server", limit),
        InputLimit::Client => t!("parse-limit-client", limit),
        InputLimit::Term => t!("parse-limit-term", limit),
        InputLimit::AttackInterval => t!("parse-limit-pause", limit),
        InputLimit::Operations => t!("parse-limit-operations", limit),
        InputLimit::Keys => t!("parse-limit-keys", limit),
        InputLimit::Batch => t!("parse-limit-batch", limit),
        InputLimit::Window => t!("parse-limit-window", limit),
        InputLimit::Snapshots => t!("parse-limit-snapshots", limit),
        InputLimit::Chunk => t!("parse-limit-chunk", limit),
    }
}

#[cfg(test)]
mod tests {
    use raftworks_scenario::{Scenario, parse_action};

    use super::*;

    fn first_error(text: &str) -> ParseError {
        Scenario::parse(text).expect_err(text)
    }

    #[test]
    fn every_expected_token_and_limit_is_described() {
        let elements = SyntaxElement::ALL
            .iter()
            .map(|&element| Expected::from(element));
        let limits = InputLimit::ALL
            .iter()
            .map(|&limit| Expected::from((limit, 7_654)));
        for expected in elements.chain(limits) {
            let error = ParseError {
                line: 12,
                column: 34,
                found: Some("crsh".to_owned()),
                expected,
                suggestion: Some("crash".to_owned()),
            };
            let message = parse_error(&error);
            assert!(message.contains(&error.expected.to_string()), "{message}");
        }
    }

    #[test]
    fn error_includes_position_and_suggestion() {
        let message = |text: &str| parse_error(&first_error(text));
        let expected = "line 2, column 7: expected an action or a caption, found “crsh”; did you mean “crash”?";
        assert_eq!(message("servers 3\nat 1s crsh leader\n"), expected);
        for (text, expected) in [
            ("seed", "expected a number, found the end of the line"),
            (
                "seed 1\nseed 2",
                "expected only one “seed” line, found “seed”",
            ),
            (
                "until 1.5s\nexpect leader by 2s",
                "1500ms at the latest, found “2s”",
            ),
            ("members 1 2 2", "twice, found “1”"),
            ("at 1s cut 1 by", "expected “->”, found “by”"),
        ] {
            assert!(message(text).ends_with(expected), "{}", message(text));
        }
    }

    #[test]
    fn problem_omits_the_position() {
        let error = parse_action("crash").expect_err("nobody");
        assert!(parse_problem(&error).starts_with("expected servers: a number"));
    }
}
