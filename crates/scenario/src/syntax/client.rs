//! Parses and prints the `client` lines of a scenario file, such as `client pause 10ms..20ms`.
//! These lines configure the requests that a simulated client sends.

use raftworks_sim::ClientSettings;
use raftworks_sim::notation::{KEY_DISTRIBUTIONS, READ_MODES};
use raftworks_sim::rng::MILLION;
use raftworks_sim::settings::MAX_KEYS;

use super::action::server;
use super::value::{percentage, span, time};
use super::{Parsed, checked};
use crate::error::nearest;
use crate::expected_input::{InputLimit, SyntaxElement};
use crate::keywords::CLIENT_CLAUSES;
use crate::lexer::TokenCursor;

/// Default limit on the concurrent operations of an open-loop client.
const DEFAULT_OUTSTANDING: u32 = 8;
const MAX_OUTSTANDING: u32 = 1_000;

/// Parses the clauses after the `client` keyword.
pub(super) fn client(line: &mut TokenCursor<'_>) -> Parsed<ClientSettings> {
    let mut client = ClientSettings::default();
    let mut is_closed_loop = false;
    // Each clause may appear at most once.
    let mut unused = CLIENT_CLAUSES.to_vec();
    while !line.is_at_end() {
        let word = line.peek_word().unwrap_or_default();
        let contradicts = (word == "every" && is_closed_loop)
            || (word == "pause" && client.open_loop_limit.is_some());
        if contradicts || !unused.contains(&word) {
            let mut error = line.expected_one_of(SyntaxElement::ClientSetting, &unused);
            // The word may also be a misspelled argument of `reads` or `keys`.
            let modes = READ_MODES.iter().map(|&(mode, _)| mode);
            let words: Vec<&str> = modes
                .chain(KEY_DISTRIBUTIONS.iter().map(|&(word, _)| word))
                .collect();
            error.suggestion = error.suggestion.or_else(|| nearest(word, &words));
            return Err(error);
        }
        line.skip();
        unused.retain(|unused| *unused != word);
        match word {
            "pause" => {
                client.think_time = span(line)?;
                is_closed_loop = true;
            }
            "every" => {
                client.think_time = checked(line, SyntaxElement::PositiveTime, |line| {
                    Ok(Some(span(line)?).filter(|span| span.min_us > 0))
                })?;
                client.open_loop_limit = client.open_loop_limit.or(Some(DEFAULT_OUTSTANDING));
            }
            "outstanding" => client.open_loop_limit = Some(outstanding(line, &client)?),
            "start" => client.start_us = time(line)?.0,
            "timeout" => client.timeout_us = time(line)?.0.max(1),
            "near" => client.colocated_with = Some(server(line)?),
            "keys" => keys(line, &mut client)?,
            "reads" => {
                client.reads_ppm = percentage(line)?;
                client.read_mode = line.take_one_of(&READ_MODES).unwrap_or(client.read_mode);
            }
            "cas" => client.cas_ppm = percentage(line)?,
            "retry" => {
                client.retry =
                    line.require_one_of(SyntaxElement::OnOrOff, &[("on", true), ("off", false)])?;
            }
            "duplicate" => client.duplicate_ppm = percentage(line)?,
            _ => client.abandon_ppm = percentage(line)?,
        }
    }
    if client.reads_ppm + client.cas_ppm > MILLION {
        return Err(line.expected(SyntaxElement::ReadsAndCas));
    }
    line.suggest(unused);
    Ok(client)
}

fn outstanding(line: &mut TokenCursor<'_>, client: &ClientSettings) -> Parsed<u32> {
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
