//! Parses and prints the lines that set up a scenario, such as `servers 5` or `log 2: 1 1 3`.

use std::fmt::{self, Formatter};

use raftworks_core::{Index, ServerId, Term};
use raftworks_sim::notation::{DisplayMicros, Percent};
use raftworks_sim::settings::{APPLICATIONS, MAX_SERVERS};
use raftworks_sim::world::InitialLink;
use raftworks_sim::{ClusterSettings, InitialLog, Setting};

use super::client::client;
use super::link::{endpoints, is_two_way, link_properties};
use super::option::{heartbeat, members, on_or_off, option, rule, server_override};
use super::selector::{any_server, server};
use super::time::{delay_distribution, span, time};
use super::value::{number, percentage, quoted_text};
use super::{MAX_CLIENTS, Parsed, check_limit, checked, picture};
use crate::Scenario;
use crate::expected_input::{InputLimit, SyntaxElement};
use crate::keywords::LINK_CLAUSES;
use crate::lexer::TokenCursor;
use crate::validate::ReferenceKind;

const MAX_LOG_ENTRIES: usize = 1_000;
const MAX_LOG_TERM: u64 = u32::MAX as u64;

/// The keywords that end a list of terms.
const WORDS_AFTER_TERMS: [&str; 5] = ["term", "by", "at", "from", "and"];

pub(super) fn setting(
    word: &str,
    scenario: &mut Scenario,
    line: &mut TokenCursor<'_>,
) -> Parsed<()> {
    let cluster = &mut scenario.cluster;
    match word {
        "title" => scenario.title = quoted_text(line)?,
        "about" => scenario.description = quoted_text(line)?,
        "show" => scenario.details |= picture::details(line)?,
        "hide" => scenario.details -= picture::details(line)?,
        "seed" => scenario.seed = line.require(SyntaxElement::Number, |word| word.parse().ok())?,
        "until" => scenario.until = time(line)?,
        "servers" => {
            let expected = (InputLimit::Servers, MAX_SERVERS);
            let is_valid = |n: &u64| (1..=MAX_SERVERS).contains(n);
            cluster.servers = line.require(expected, |word| word.parse().ok().filter(is_valid))?;
        }
        "election-timeout" => {
            cluster.election_timeout = span(line)?;
            line.record_reference(ReferenceKind::ElectionTimeout(None));
        }
        "heartbeat" => {
            cluster.heartbeat_us = heartbeat(line)?;
            line.record_reference(ReferenceKind::Heartbeat(None));
        }
        "latency" => cluster.link.latency = delay_distribution(line)?,
        "loss" => cluster.link.loss_ppm = percentage(line)?,
        "duplicate" => cluster.link.duplicate_ppm = percentage(line)?,
        "reorder" => cluster.reorder = on_or_off(line)?,
        "disk" => cluster.disk = delay_distribution(line)?,
        "application" => {
            let names = APPLICATIONS.map(|name| (name, name));
            cluster.application = Some(line.require_one_of(SyntaxElement::Application, &names)?);
        }
        "client" => {
            let count = cluster.clients.len();
            check_limit(InputLimit::Clients, count, MAX_CLIENTS, line)?;
            cluster.clients.push(client(line)?);
        }
        "log" => initial_log(cluster, line)?,
        "members" => cluster.members = Some(members(line)?),
        "option" => {
            cluster.set(option(line)?);
        }
        "server" => server_setting(scenario, line)?,
        "rule" => {
            let rule = rule(line)?;
            line.require_word("off")?;
            cluster.options.rules.set_enabled(rule, false);
        }
        "link" => initial_link(&mut scenario.links, line)?,
        _ => unreachable!("every word in `STATEMENTS` has an arm here or in `statement`"),
    }
    Ok(())
}

/// Parses a label or an override for one server, such as `3 campaign off`.
fn server_setting(scenario: &mut Scenario, line: &mut TokenCursor<'_>) -> Parsed<()> {
    let server = any_server(line)?;
    // The user may add this server, so no step has to.
    if line.take_word("label") {
        scenario.server_labels.push((server, picture::label(line)?));
        return Ok(());
    }

    line.record_reference(ReferenceKind::Server(server));
    let setting = server_override(server, SyntaxElement::LabelOrOverride, line)?;
    scenario.cluster.set(setting);
    Ok(())
}

/// Parses the log with which a server starts, such as `2: 1 1 3 term 4`.
fn initial_log(cluster: &mut ClusterSettings, line: &mut TokenCursor<'_>) -> Parsed<()> {
    let seen: Vec<ServerId> = cluster.logs.iter().map(|log| log.server).collect();
    let server = checked(line, SyntaxElement::ServerWithoutLog, |line| {
        Ok(Some(server(line)?).filter(|id| !seen.contains(id)))
    })?;
    line.require_symbol(":")?;
    let terms = terms_with(line, |line, index| {
        line.record_reference(ReferenceKind::InitialEntry(server, index));
    })?;
    let term = if line.take_word("term") {
        Some(Term(number(line, SyntaxElement::TermNumber)?))
    } else {
        None
    };

    cluster.logs.push(InitialLog {
        server,
        terms,
        term,
    });
    Ok(())
}

/// Parses the settings with which a link starts, such as `1 -> 3 loss 5%`.
fn initial_link(links: &mut Vec<InitialLink>, line: &mut TokenCursor<'_>) -> Parsed<()> {
    let (from, to) = endpoints(line)?;
    let (change, distance_us) = link_properties(line, &LINK_CLAUSES)?;

    if is_two_way(line) {
        links.push(InitialLink {
            from: to.clone(),
            to: from.clone(),
            change,
            distance_us,
        });
    }
    links.push(InitialLink {
        from,
        to,
        change,
        distance_us,
    });
    Ok(())
}

/// Parses the terms of a log: a non-decreasing sequence of positive integers.
pub(super) fn terms(line: &mut TokenCursor<'_>) -> Parsed<Vec<Term>> {
    terms_with(line, |_, _| {})
}

/// Parses the terms of a log, and calls `on_entry` after each with the entry's index.
fn terms_with(
    line: &mut TokenCursor<'_>,
    on_entry: impl Fn(&mut TokenCursor<'_>, Index),
) -> Parsed<Vec<Term>> {
    let mut terms: Vec<Term> = Vec::new();
    while line.peek_word().is_some() && !WORDS_AFTER_TERMS.contains(&&*line.peek_keyword()) {
        check_limit(InputLimit::LogEntries, terms.len(), MAX_LOG_ENTRIES, line)?;

        let min_term = terms.last().map_or(1, |term| term.0);
        let term = line.require((InputLimit::Term, min_term), |word| {
            word.parse()
                .ok()
                .filter(|term: &u64| (min_term..=MAX_LOG_TERM).contains(term))
        })?;
        terms.push(Term(term));
        on_entry(line, Index(terms.len() as u64));
    }
    Ok(terms)
}

pub(super) fn write_cluster(f: &mut Formatter<'_>, cluster: &ClusterSettings) -> fmt::Result {
    writeln!(f, "servers {}", cluster.servers)?;
    writeln!(f, "election-timeout {}", cluster.election_timeout)?;
    writeln!(f, "heartbeat {}", DisplayMicros(cluster.heartbeat_us))?;

    writeln!(f, "latency {}", cluster.link.latency)?;
    writeln!(f, "loss {}", Percent(cluster.link.loss_ppm))?;
    writeln!(f, "duplicate {}", Percent(cluster.link.duplicate_ppm))?;
    if cluster.reorder {
        writeln!(f, "reorder on")?;
    }
    writeln!(f, "disk {}", cluster.disk)?;

    if let Some(members) = &cluster.members {
        writeln!(f, "members {members}")?;
    }
    for setting in cluster.changed_options() {
        match setting {
            Setting::Rule(..) | Setting::Override(..) => writeln!(f, "{setting}")?,
            _ => writeln!(f, "option {setting}")?,
        }
    }

    if let Some(name) = cluster.application {
        writeln!(f, "application {name}")?;
    }
    for client in &cluster.clients {
        writeln!(f, "client {client}")?;
    }

    for log in &cluster.logs {
        write!(f, "log {}:", log.server)?;
        log.terms.iter().try_for_each(|term| write!(f, " {term}"))?;
        match log.term {
            Some(term) => writeln!(f, " term {term}")?,
            None => writeln!(f)?,
        }
    }
    Ok(())
}
