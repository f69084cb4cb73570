//! Parses and prints `client` lines, which configure a client's workload.

use std::fmt::{self, Display, Formatter};

use super::action::server;
use super::value::{Percent, Us, percentage, span, time};
use super::{Parsed, checked};
use crate::client::workload::{ClientSettings, MAX_KEYS};
use crate::rng::MILLION;
use crate::scenario::error::nearest;
use crate::scenario::expected_input::{Limit, Thing};
use crate::scenario::keywords::{CLIENT_WORDS, READ_MODES, SPREADS, word_for};
use crate::scenario::lexer::Line;

/// Default limit on the concurrent operations of an open-loop client.
const OUTSTANDING: u32 = 8;
const MAX_OUTSTANDING: u32 = 1_000;

/// Parses the clauses after the `client` keyword.
pub(super) fn client(line: &mut Line<'_>) -> Parsed<ClientSettings> {
    let mut client = ClientSettings::default();
    let mut waits = false;
    // Each clause may appear at most once.
    let mut free = CLIENT_WORDS.to_vec();
    while !line.is_done() {
        let word = line.peek_word().unwrap_or_default();
        let contradicts = (word == "every" && waits) || (word == "pause" && client.open.is_some());
        if contradicts || !free.contains(&word) {
            let mut error = line.expected_one_of(Thing::AboutClient, &free);
            // The word may also be a misspelled argument of `reads` or `keys`.
            let modes = READ_MODES.iter().map(|&(mode, _)| mode);
            let words: Vec<&str> = modes.chain(SPREADS.iter().map(|&(word, _)| word)).collect();
            error.nearest = error.nearest.or_else(|| nearest(word, &words));
            return Err(error);
        }
        line.skip();
        free.retain(|free| *free != word);
        match word {
            "pause" => {
                client.pause = span(line)?;
                waits = true;
            }
            "every" => {
                client.pause = checked(line, Thing::PositiveTime, |line| {
                    Ok(Some(span(line)?).filter(|span| span.min_us > 0))
                })?;
                client.open = client.open.or(Some(OUTSTANDING));
            }
            "outstanding" => client.open = Some(outstanding(line, &client)?),
            "timeout" => client.timeout_us = time(line)?.0.max(1),
            "near" => client.near = Some(server(line)?),
            "keys" => keys(line, &mut client)?,
            "reads" => {
                client.reads_ppm = percentage(line)?;
                client.read_mode = one_of(line, &READ_MODES).unwrap_or(client.read_mode);
            }
            "cas" => client.cas_ppm = percentage(line)?,
            "retry" => {
                client.retry = line.need_one_of(Thing::OnOrOff, &[("on", true), ("off", false)])?;
            }
            "duplicate" => client.duplicate_ppm = percentage(line)?,
            _ => client.abandon_ppm = percentage(line)?,
        }
    }
    if client.reads_ppm + client.cas_ppm > MILLION {
        return Err(line.expected(Thing::ReadsAndCas));
    }
    line.want(free);
    Ok(client)
}

/// Consumes one of the keywords in `words`, if present, and returns its value.
fn one_of<T: Copy>(line: &mut Line<'_>, words: &[(&'static str, T)]) -> Option<T> {
    line.want(words.iter().map(|&(word, _)| word));
    let named = line.peek_word()?;
    let (_, value) = words.iter().find(|(word, _)| *word == named)?;
    line.skip();
    Some(*value)
}

fn outstanding(line: &mut Line<'_>, client: &ClientSettings) -> Parsed<u32> {
    if client.open.is_none() {
        return Err(line.expected(Thing::EveryFirst));
    }
    let expected = (Limit::Operations, u64::from(MAX_OUTSTANDING));
    let fits = |n: &u32| (1..=MAX_OUTSTANDING).contains(n);
    line.need(expected, |word| word.parse().ok().filter(fits))
}

fn keys(line: &mut Line<'_>, client: &mut ClientSettings) -> Parsed<()> {
    let expected = (Limit::Keys, MAX_KEYS);
    let fits = |n: &u64| (1..=MAX_KEYS).contains(n);
    client.keys = line.need(expected, |word| word.parse().ok().filter(fits))?;
    client.spread = one_of(line, &SPREADS).unwrap_or(client.spread);
    Ok(())
}

impl Display for ClientSettings {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let plain = ClientSettings::default();
        match self.open {
            None => write!(f, "pause {}", self.pause)?,
            Some(most) => write!(f, "every {} outstanding {most}", self.pause)?,
        }
        write!(f, " timeout {}", Us(self.timeout_us))?;
        if let Some(server) = self.near {
            write!(f, " near {server}")?;
        }
        if (self.keys, self.spread) != (plain.keys, plain.spread) {
            let spread = word_for(&SPREADS, &self.spread);
            write!(f, " keys {} {spread}", self.keys)?;
        }
        if self.reads_ppm > 0 || self.read_mode != plain.read_mode {
            let mode = word_for(&READ_MODES, &self.read_mode);
            write!(f, " reads {} {mode}", Percent(self.reads_ppm))?;
        }
        if self.cas_ppm > 0 {
            write!(f, " cas {}", Percent(self.cas_ppm))?;
        }
        if !self.retry {
            f.write_str(" retry off")?;
        }
        if self.duplicate_ppm > 0 {
            write!(f, " duplicate {}", Percent(self.duplicate_ppm))?;
        }
        if self.abandon_ppm > 0 {
            write!(f, " abandon {}", Percent(self.abandon_ppm))?;
        }
        Ok(())
    }
}
