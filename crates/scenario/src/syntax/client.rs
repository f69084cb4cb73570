//! Parses the `client` lines of a scenario file, such as `client pause 10ms..20ms`. These lines
//! configure the requests that a simulated client sends.

use raftworks_sim::ClientSettings;
use raftworks_sim::notation::{KEY_DISTRIBUTIONS, READ_MODES};
use raftworks_sim::rng::MILLION;
use raftworks_sim::settings::MAX_KEYS;

use super::option::on_or_off;
use super::selector::server;
use super::time::{span, time};
use super::value::percentage;
use super::{Parsed, checked};
use crate::error::{ParseError, nearest};
use crate::expected_input::{InputLimit, SyntaxElement};
use crate::keywords::CLIENT_CLAUSES;
use crate::lexer::TokenCursor;

/// Default limit on the concurrent operations of an open-loop client.
const DEFAULT_OUTSTANDING: u32 = 8;
const MAX_OUTSTANDING: u32 = 1_000;

/// Parses the clauses after the `client` keyword.
pub(super) fn client(line: &mut TokenCursor<'_>) -> Parsed<ClientSettings> {
    let mut client = ClientSettings::default();

    // Each clause may appear at most once.
    let mut unused = CLIENT_CLAUSES.to_vec();
    while !line.is_at_end() {
        let word = &*line.peek_keyword();
        // A client either pauses after each response (closed loop) or does not wait (open loop).
        let contradicts = (word == "every" && !unused.contains(&"pause"))
            || (word == "pause" && !unused.contains(&"every"));
        if contradicts || !unused.contains(&word) {
            return Err(unexpected_clause(line, &unused));
        }

        line.skip();
        unused.retain(|unused| *unused != word);
        clause(word, line, &mut client)?;
    }

    if client.reads_ppm + client.cas_ppm > MILLION {
        return Err(line.expected(SyntaxElement::ReadsAndCas));
    }
    line.suggest(unused);
    Ok(client)
}

/// Builds the error for a word that is not one of the `unused` clauses, or contradicts another.
fn unexpected_clause(line: &mut TokenCursor<'_>, unused: &[&'static str]) -> ParseError {
    let mut error = line.expected_one_of(SyntaxElement::ClientSetting, unused);

    // The word may also be a misspelled argument of `reads` or `keys`.
    let modes = READ_MODES.iter().map(|&(word, _)| word);
    let distributions = KEY_DISTRIBUTIONS.iter().map(|&(word, _)| word);
    let arguments: Vec<&str> = modes.chain(distributions).collect();
    let found = line.peek_word().unwrap_or_default();
    error.suggestion = error.suggestion.or_else(|| nearest(found, &arguments));
    error
}

fn clause(word: &str, line: &mut TokenCursor<'_>, client: &mut ClientSettings) -> Parsed<()> {
    match word {
        "pause" => client.think_time = span(line)?,
        "every" => {
            client.think_time = checked(line, SyntaxElement::PositiveTime, |line| {
                Ok(Some(span(line)?).filter(|span| span.min_us > 0))
            })?;
            client.open_loop_limit = client.open_loop_limit.or(Some(DEFAULT_OUTSTANDING));
        }
        "outstanding" => client.open_loop_limit = Some(outstanding(line, client)?),
        "start" => client.start_us = time(line)?.0,
        "timeout" => client.timeout_us = time(line)?.0.max(1),
        "near" => client.colocated_with = Some(server(line)?),
        "keys" => keys(line, client)?,
        "reads" => {
            client.reads_ppm = percentage(line)?;
            client.read_mode = line.take_one_of(&READ_MODES).unwrap_or(client.read_mode);
        }
        "cas" => client.cas_ppm = percentage(line)?,
        "retry" => client.retry = on_or_off(line)?,
        "duplicate" => client.duplicate_ppm = percentage(line)?,
        "abandon" => client.abandon_ppm = percentage(line)?,
        _ => unreachable!("every word in `CLIENT_CLAUSES` has an arm"),
    }
    Ok(())
}

fn outstanding(line: &mut TokenCursor<'_>, client: &ClientSettings) -> Parsed<u32> {
    // The limit is set once `every` has been parsed.
    if client.open_loop_limit.is_none() {
        return Err(line.expected(SyntaxElement::EveryBeforeOutstanding));
    }

    let expected = (InputLimit::Operations, u64::from(MAX_OUTSTANDING));
    let is_valid = |n: &u32| (1..=MAX_OUTSTANDING).contains(n);
    line.require(expected, |word| word.parse().ok().filter(is_valid))
}

fn keys(line: &mut TokenCursor<'_>, client: &mut ClientSettings) -> Parsed<()> {
    let expected = (InputLimit::Keys, MAX_KEYS);
    let is_valid = |n: &u64| (1..=MAX_KEYS).contains(n);
    client.keys = line.require(expected, |word| word.parse().ok().filter(is_valid))?;

    client.key_distribution = line
        .take_one_of(&KEY_DISTRIBUTIONS)
        .unwrap_or(client.key_distribution);
    Ok(())
}
