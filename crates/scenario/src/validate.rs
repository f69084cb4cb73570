//! Finds the errors in a parsed scenario that cannot be detected from one line alone.
//!
//! Checks that names are defined, that servers and clients exist, that heartbeats are shorter than
//! election timeouts, that repeated attacks are bounded, that expectation deadlines are within the
//! run, and that the initial logs are not impossible.

use raftworks_core::{Index, ServerId, Time};
use raftworks_sim::notation::SELECTORS;
use raftworks_sim::settings::MAX_SERVERS;
use raftworks_sim::{Action, Attack, ClientId, Selector, ServerOverride, Setting};

use super::error::{ParseError, nearest, shorten};
use super::expected_input::{Expected, InputLimit, SyntaxElement};
use super::impossible_log::ImpossibleLog;
use super::{Condition, Directive, Scenario, Schedule};

/// Maximum number of messages per millisecond that a repeating attack may send.
const MAX_MESSAGES_PER_MS: u64 = 100;

/// A token whose validity depends on other lines.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct Reference {
    pub(super) line: u32,
    pub(super) column: u32,
    /// Source text of the token.
    pub(super) found: String,
    pub(super) kind: ReferenceKind,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum ReferenceKind {
    /// A use of a name for a group of servers.
    Name,
    /// The definition of a name, after `as`.
    NewName,
    /// A server ID.
    Server(ServerId),
    /// A number of servers.
    ServerCount(u32),
    /// A client ID.
    Client(ClientId),
    /// The interval of a repeating step, in microseconds.
    Every(u64),
    /// The deadline of an expectation.
    Deadline(Time),
    /// The heartbeat interval of one server, or of all servers if `None`.
    Heartbeat(Option<ServerId>),
    /// The election timeout of one server, or of all servers if `None`.
    ElectionTimeout(Option<ServerId>),
    /// An entry of a server's initial log.
    InitialEntry(ServerId, Index),
}

impl ReferenceKind {
    /// Returns the keywords of the settings that must have parsed for the check to be meaningful.
    fn required_settings(self) -> &'static [&'static str] {
        match self {
            // The parser recovers the definition of a name even from a line with an error, and
            // checks initial entries only if there is no other error.
            ReferenceKind::Name | ReferenceKind::NewName | ReferenceKind::InitialEntry(..) => &[],
            ReferenceKind::Server(_) | ReferenceKind::ServerCount(_) | ReferenceKind::Every(_) => {
                &["servers"]
            }
            ReferenceKind::Client(_) => &["client"],
            ReferenceKind::Deadline(_) => &["until"],
            ReferenceKind::Heartbeat(_) | ReferenceKind::ElectionTimeout(_) => {
                &["heartbeat", "election-timeout"]
            }
        }
    }
}

/// Returns an error for each invalid reference.
///
/// `unparsed` lists the first words of the lines that failed to parse. A reference that depends on
/// one of those settings is skipped, because the value that the author intended is unknown.
pub(super) fn validate(
    scenario: &Scenario,
    references: &[Reference],
    unparsed: &[&str],
) -> impl Iterator<Item = ParseError> {
    let names: Vec<&str> = references
        .iter()
        .filter(|reference| reference.kind == ReferenceKind::NewName)
        .map(|reference| reference.found.as_str())
        .collect();

    references.iter().filter_map(move |reference| {
        let required = reference.kind.required_settings();
        let is_required = |word: &&str| required.iter().any(|key| key.eq_ignore_ascii_case(word));
        if unparsed.iter().any(is_required) {
            return None;
        }

        let mismatch = check_reference(reference, references, &names, scenario)?;
        Some(reference_error(reference, mismatch))
    })
}

/// Fails at the first of `references` that is a name other than `names`.
pub(super) fn validate_names(references: &[Reference], names: &[&str]) -> Result<(), ParseError> {
    for reference in references {
        if reference.kind == ReferenceKind::Name
            && let Some(mismatch) = check_name(reference, names)
        {
            return Err(reference_error(reference, mismatch));
        }
    }
    Ok(())
}

fn reference_error(reference: &Reference, mismatch: Mismatch) -> ParseError {
    ParseError {
        line: reference.line,
        column: reference.column,
        found: Some(shorten(&reference.found)),
        expected: mismatch.expected,
        suggestion: mismatch.suggestion,
        advice: None,
    }
}

/// Returns an error for each initial log that Raft cannot produce, at the offending entry. The
/// scenario must have no other errors.
pub(super) fn validate_logs(scenario: &Scenario, references: &[Reference]) -> Vec<ParseError> {
    let mut errors = Vec::new();
    if breaks_raft_on_purpose(scenario) {
        return errors;
    }

    for (position, log) in scenario.cluster.logs.iter().enumerate() {
        let Some(impossible) = ImpossibleLog::find(&scenario.cluster, position) else {
            continue;
        };
        let kind = ReferenceKind::InitialEntry(log.server, impossible.index);
        let entry = references
            .iter()
            .find(|reference| reference.kind == kind)
            .expect("the parser records every initial entry");
        errors.push(ParseError {
            line: entry.line,
            column: entry.column,
            found: Some(shorten(&entry.found)),
            expected: Expected::PossibleLog(impossible),
            suggestion: None,
            advice: None,
        });
    }
    errors
}

/// Returns whether `scenario` expects a violation, or disables a rule on any server at any time.
fn breaks_raft_on_purpose(scenario: &Scenario) -> bool {
    let expects_violation = scenario.expectations.iter().any(|expectation| {
        matches!(
            expectation.condition,
            Condition::Violated { .. } | Condition::ViolatedAny
        )
    });
    let disables_rule_later = scenario.steps.iter().any(|step| {
        matches!(
            step.directive.action(),
            Some(Action::Switch(
                Setting::Rule(_, false) | Setting::Override(_, ServerOverride::Rule(_, false))
            ))
        )
    });
    expects_violation || disables_rule_later || !scenario.cluster.options.rules.never_disabled()
}

struct Mismatch {
    expected: Expected,
    suggestion: Option<String>,
}

impl Mismatch {
    fn new(expected: Expected) -> Mismatch {
        Mismatch {
            expected,
            suggestion: None,
        }
    }

    fn outside(limit: InputLimit, bound: u64) -> Mismatch {
        Mismatch::new(Expected::Within(limit, bound))
    }
}

fn check_reference(
    reference: &Reference,
    references: &[Reference],
    names: &[&str],
    scenario: &Scenario,
) -> Option<Mismatch> {
    match reference.kind {
        ReferenceKind::Name => check_name(reference, names),
        ReferenceKind::NewName | ReferenceKind::InitialEntry(..) => None,
        ReferenceKind::Server(id) => check_server(reference.line, id, scenario),
        ReferenceKind::ServerCount(count) => check_server_count(count, scenario),
        ReferenceKind::Client(id) => check_client(id, scenario),
        ReferenceKind::Every(every_us) => check_attack_rate(reference.line, every_us, scenario),
        ReferenceKind::Deadline(time) => check_deadline(time, scenario),
        ReferenceKind::Heartbeat(server) | ReferenceKind::ElectionTimeout(server) => {
            // Check the cluster's timers, and each server's overrides, only at their last line.
            if last_timer(references, server) != Some(reference) {
                return None;
            }
            check_timers(reference, server, scenario)
        }
    }
}

fn check_name(reference: &Reference, names: &[&str]) -> Option<Mismatch> {
    if names.contains(&reference.found.as_str()) {
        return None;
    }

    let selectors = SELECTORS.iter().map(|&(word, _)| word);
    let known: Vec<&str> = names.iter().copied().chain(selectors).collect();
    Some(Mismatch {
        expected: SyntaxElement::NamedServers.into(),
        suggestion: nearest(&reference.found, &known),
    })
}

/// Checks that a server exists. Steps and expectations may also name one that is added later.
fn check_server(line: u32, id: ServerId, scenario: &Scenario) -> Option<Mismatch> {
    if id.0 <= scenario.cluster.servers {
        return None;
    }

    let servers = if is_setting(line, scenario) {
        scenario.cluster.servers
    } else {
        max_servers(scenario)
    };
    (id.0 > servers).then(|| Mismatch::outside(InputLimit::Server, servers))
}

fn is_setting(line: u32, scenario: &Scenario) -> bool {
    let is_step = scenario.steps.iter().any(|step| step.line == line);
    let is_expectation = scenario
        .expectations
        .iter()
        .any(|expectation| expectation.line == line);
    !is_step && !is_expectation
}

fn check_server_count(count: u32, scenario: &Scenario) -> Option<Mismatch> {
    let servers = max_servers(scenario);
    let is_possible = (1..=servers).contains(&u64::from(count));
    (!is_possible).then(|| Mismatch::outside(InputLimit::Servers, servers))
}

/// Returns an upper bound on the number of servers, including those that steps add.
fn max_servers(scenario: &Scenario) -> u64 {
    let mut servers = scenario.cluster.servers;
    let mut repeats = false;
    for step in &scenario.steps {
        // A step that follows a repeating one with `then` repeats too.
        repeats = matches!(step.when, Schedule::Every { .. }) || (repeats && step.then);
        if step.directive.action() == Some(&Action::AddServer) {
            servers = if repeats { MAX_SERVERS } else { servers + 1 };
        }
    }
    servers.min(MAX_SERVERS)
}

/// Checks that a client exists. Steps may also send requests from clients without a `client` line.
fn check_client(id: ClientId, scenario: &Scenario) -> Option<Mismatch> {
    let mut highest_id = scenario.cluster.clients.len() as u64;
    for step in &scenario.steps {
        if let Some(
            Action::WriteOnce { client, .. }
            | Action::ReadOnce { client, .. }
            | Action::Submit { client, .. },
        ) = step.directive.action()
        {
            highest_id = highest_id.max(u64::from(client.0));
        }
    }
    (u64::from(id.0) > highest_id).then(|| Mismatch::outside(InputLimit::Client, highest_id))
}

/// Rejects a repeating attack that would send enough messages to exhaust memory.
fn check_attack_rate(line: u32, every_us: u64, scenario: &Scenario) -> Option<Mismatch> {
    let step = scenario.steps.iter().find(|step| step.line == line)?;
    let Some(Action::Attack(attack)) = step.directive.action() else {
        return None;
    };
    let (Attack::Replay(message)
    | Attack::Redirect { message, .. }
    | Attack::Forge { message, .. }) = attack
    else {
        return None;
    };

    let servers = max_servers(scenario);
    let senders = max_matches(&message.from, scenario, servers);
    let receivers = max_matches(&message.to, scenario, servers);
    let messages = senders * receivers;

    // Rounding up to whole milliseconds would impose a minimum even on a single message. That
    // attack is exempt, like the repeating steps that are not attacks.
    if messages <= 1 {
        return None;
    }
    let min_interval_ms = messages.div_ceil(MAX_MESSAGES_PER_MS);
    if every_us >= min_interval_ms * 1_000 {
        return None;
    }
    Some(Mismatch::outside(
        InputLimit::AttackInterval,
        min_interval_ms,
    ))
}

/// Returns an upper bound on the number of servers that `selector` matches, out of `servers`.
fn max_matches(selector: &Selector, scenario: &Scenario, servers: u64) -> u64 {
    let max = match selector {
        Selector::Server(_)
        | Selector::Leader
        | Selector::Follower
        | Selector::Newest
        | Selector::Oldest => 1,
        Selector::Several(all) => all
            .iter()
            .map(|selector| max_matches(selector, scenario, servers))
            .sum(),
        Selector::Named(name) => max_named(name, scenario, servers),
        _ => servers,
    };
    max.min(servers)
}

/// Returns an upper bound on the number of servers that any step binds to `name`. An undefined
/// name, which [`check_name`] reports, counts as the whole cluster.
fn max_named(name: &str, scenario: &Scenario, servers: u64) -> u64 {
    let targets = scenario
        .steps
        .iter()
        .filter_map(|step| match &step.directive {
            Directive::Name {
                target,
                name: bound,
            } if bound == name => Some(target),
            _ => None,
        });

    targets
        .map(|target| match target {
            // These can refer back to `name`, so following them might never end.
            Selector::Named(_) | Selector::Several(_) => servers,
            _ => max_matches(target, scenario, servers),
        })
        .max()
        .unwrap_or(servers)
}

fn check_deadline(time: Time, scenario: &Scenario) -> Option<Mismatch> {
    let until = scenario.until;
    (time > until).then(|| Mismatch::new(Expected::NotAfter(until)))
}

fn last_timer(references: &[Reference], server: Option<ServerId>) -> Option<&Reference> {
    let timers = [
        ReferenceKind::Heartbeat(server),
        ReferenceKind::ElectionTimeout(server),
    ];
    references
        .iter()
        .rfind(|reference| timers.contains(&reference.kind))
}

/// Checks that the heartbeat interval is shorter than the minimum election timeout.
///
/// A per-server override is checked against the settings that the server inherits.
fn check_timers(
    reference: &Reference,
    server: Option<ServerId>,
    scenario: &Scenario,
) -> Option<Mismatch> {
    let cluster = &scenario.cluster;
    let is_valid = match server.map(|id| cluster.server_config(id)) {
        Some(config) => config.heartbeat_interval_us < config.election_timeout_min_us,
        None => cluster.heartbeat_us < cluster.election_timeout.min_us,
    };
    if is_valid {
        return None;
    }

    let expected = if matches!(reference.kind, ReferenceKind::Heartbeat(_)) {
        SyntaxElement::ShortHeartbeat
    } else {
        SyntaxElement::LongTimeout
    };
    Some(Mismatch::new(expected.into()))
}
