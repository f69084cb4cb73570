//! Parses and executes the commands in a transcript, a golden file that lists commands to a test
//! cluster together with their expected output.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;
use std::sync::Arc;

use raftworks_core::{
    Body, Change, Config, Configuration, Index, Leave, Members, Message, Position, Quorums, ReadId,
    ReadKind, Round, ServerId, Snapshot, Term, Time,
};

use crate::common::{Bytes, TestMessage, accepted, append, at, rejected, request_vote, vote};
use crate::transcripts::format;
use crate::transcripts::world::{TranscriptCluster, ids};

/// Runs the commands in `text` and returns the transcript with freshly generated output.
pub(crate) fn play(name: &str, text: &str) -> String {
    let mut world = None;
    let mut transcript = String::new();
    for line in text.lines() {
        if line.starts_with('#') || line.is_empty() {
            transcript.push_str(line);
            transcript.push('\n');
            continue;
        }
        let Some(command) = line.strip_prefix("> ") else {
            continue;
        };

        writeln!(transcript, "> {command}").expect("text");
        let line = CommandLine::new(name, command);
        if line.verb == "cluster" {
            world = Some(cluster(&line));
            line.assert_options_used();
            continue;
        }

        let world = world
            .as_mut()
            .unwrap_or_else(|| line.fail("a cluster first"));
        run_command(world, &line);
        line.assert_options_used();

        world.collect_output();
        for output in world.take_lines() {
            writeln!(transcript, "{output}").expect("text");
        }
    }
    transcript
}

/// A parsed command: a verb, positional arguments and `key=value` options.
struct CommandLine<'a> {
    file: &'a str,
    text: &'a str,
    verb: &'a str,
    args: Vec<&'a str>,
    options: BTreeMap<&'a str, &'a str>,
    /// The options that the command has not read yet.
    unused: RefCell<BTreeSet<&'a str>>,
}

impl<'a> CommandLine<'a> {
    fn new(file: &'a str, text: &'a str) -> CommandLine<'a> {
        let text = text.split(" //").next().unwrap_or_default();
        let mut parts = text.split_whitespace();
        let verb = parts.next().unwrap_or_default();
        let (keyed, words): (Vec<&str>, Vec<&str>) = parts.partition(|word| word.contains('='));
        let options: BTreeMap<&str, &str> = keyed
            .iter()
            .filter_map(|word| word.split_once('='))
            .collect();
        CommandLine {
            file,
            text,
            verb,
            args: words,
            unused: RefCell::new(options.keys().copied().collect()),
            options,
        }
    }

    fn fail<T>(&self, expected: &str) -> T {
        panic!("{}: {}: expected {expected}", self.file, self.text)
    }

    fn arg(&self, index: usize) -> &'a str {
        self.args
            .get(index)
            .copied()
            .unwrap_or_else(|| self.fail("another word"))
    }

    fn number(&self, index: usize) -> u64 {
        let word = self.arg(index);
        word.parse().unwrap_or_else(|_| self.fail("a number"))
    }

    fn id(&self, index: usize) -> ServerId {
        ServerId(self.number(index))
    }

    fn all_ids(&self) -> Vec<u64> {
        (0..self.args.len())
            .map(|index| self.number(index))
            .collect()
    }

    fn value(&self, key: &str) -> Option<&'a str> {
        self.unused.borrow_mut().remove(key);
        self.options.get(key).copied()
    }

    /// Fails on a misspelled option, which would otherwise leave the test without its premise.
    fn assert_options_used(&self) {
        if let Some(key) = self.unused.borrow().first() {
            self.fail::<()>(&format!("a known option instead of `{key}`"));
        }
    }

    fn option(&self, key: &str) -> Option<u64> {
        let value = self.value(key)?;
        Some(value.parse().unwrap_or_else(|_| self.fail("a number")))
    }

    fn has(&self, word: &str) -> bool {
        self.args.contains(&word)
    }

    /// Parses the first argument as a link, such as `2->3`.
    fn link(&self) -> (u64, u64) {
        self.arg(0)
            .split_once("->")
            .and_then(|(from, to)| Some((from.parse().ok()?, to.parse().ok()?)))
            .unwrap_or_else(|| self.fail("a link such as 1->2"))
    }

    /// Parses the option `key` as `index@term`, such as `3@2`. Defaults to the start of the log.
    fn position(&self, key: &str) -> Position {
        let Some(value) = self.value(key) else {
            return Position::default();
        };
        let (index, term) = value
            .split_once('@')
            .and_then(|(index, term)| Some((index.parse().ok()?, term.parse().ok()?)))
            .unwrap_or_else(|| self.fail("a position such as 3@2"));
        at(term, index)
    }

    fn members(&self, key: &str) -> Option<Members> {
        self.value(key)?;
        let list = |key: &str| self.value(key).map_or(Vec::new(), ids);
        let members = Members::new(list(key))
            .and_then(|members| members.with_learners(list("learners")))
            .unwrap_or_else(|error| self.fail(&error.to_string()));

        Some(match (self.option("elect"), self.option("commit")) {
            (Some(election), Some(commit)) => {
                let quorums = Quorums {
                    election: election as usize,
                    commit: commit as usize,
                };
                members
                    .with_quorums(quorums)
                    .unwrap_or_else(|error| self.fail(&error.to_string()))
            }
            (None, None) => members,
            _ => self.fail("both elect= and commit="),
        })
    }
}

/// The words that may follow the number in a `cluster` or `switch` command.
const FLAGS: [&str; 7] = [
    "pre-vote",
    "pre-vote-off",
    "check-quorum",
    "stickiness",
    "lease",
    "no-catch-up",
    "timers",
];

fn configure(line: &CommandLine<'_>, config: &mut Config) {
    if !line.args[1..].iter().all(|word| FLAGS.contains(word)) {
        line.fail::<()>(&format!("flags among {FLAGS:?}"));
    }

    config.pre_vote |= line.has("pre-vote");
    config.check_quorum |= line.has("check-quorum");
    config.leader_stickiness |= line.has("stickiness") || line.has("lease");
    config.lease_reads |= line.has("lease");
    config.require_catch_up &= !line.has("no-catch-up");

    // An option such as `batch-2=1` applies to one server, and overrides `batch=`.
    let id = config.id;
    let own = |key: &str| line.option(&format!("{key}-{id}")).or(line.option(key));

    let limits: [(&str, &mut u64); 11] = [
        ("batch", &mut config.max_entries_per_message),
        ("trailing", &mut config.trailing_entries),
        ("trailing-bytes", &mut config.max_trailing_bytes),
        ("chunk", &mut config.snapshot_chunk_bytes),
        ("uncommitted", &mut config.max_uncommitted_entries),
        ("uncommitted-bytes", &mut config.max_uncommitted_bytes),
        ("command-bytes", &mut config.max_command_bytes),
        ("in-flight-bytes", &mut config.max_bytes_in_flight),
        ("log-entries", &mut config.max_log_entries),
        ("read-timeout", &mut config.read_timeout_us),
        ("drift", &mut config.max_clock_drift_ppm),
    ];
    for (key, limit) in limits {
        *limit = own(key).unwrap_or(*limit);
    }

    let counts = [
        ("snapshots", &mut config.max_snapshots_in_flight),
        ("parts", &mut config.max_snapshot_parts_in_flight),
        ("window", &mut config.max_messages_in_flight),
    ];
    for (key, limit) in counts {
        *limit = own(key).map_or(*limit, |count| count as u32);
    }

    if line.has("pre-vote-off") {
        config.pre_vote = false;
    }
}

fn cluster(line: &CommandLine<'_>) -> TranscriptCluster {
    let servers = line.number(0);
    let members = line.members("voters").map(Configuration::from);
    let configuration = members.unwrap_or_else(|| crate::common::voters(servers));
    let config = |id: u64| {
        let mut config = Config::new(ServerId(id));
        // Use long, fixed timeouts so that timers fire only when the transcript asks for it.
        config.election_timeout_min_us = 1_000_000;
        config.election_timeout_max_us = 1_000_000;
        config.heartbeat_interval_us = 100_000;
        config.read_timeout_us = 1_000_000;
        configure(line, &mut config);
        config
    };

    let mut world = TranscriptCluster::new(servers, configuration, config);
    world.shows_timers = line.has("timers");
    world
}

fn run_command(world: &mut TranscriptCluster, line: &CommandLine<'_>) {
    match line.verb {
        "campaign" => {
            let host = world.host(line.number(0));
            host.server.campaign(host.now);
        }
        "elect" => {
            let id = line.number(0);
            let host = world.host(id);
            host.server.campaign(host.now);
            world.collect_output();
            world.stabilize(&[]);
            world.discard_output();
            if !world.hosts[&id].server.is_leader() {
                line.fail::<()>("that it wins");
            }
        }
        "timeout" | "heartbeat" => world.host(line.number(0)).time_out(),
        "wait" => world.wait(line.number(0) * 1_000),
        "quietly" => {
            world.stabilize(&line.all_ids());
            world.discard_output();
        }
        "stabilize" => world.stabilize(&line.all_ids()),
        "state" => world.record_states(),
        "followers" => world.record_followers(line.number(0)),
        "propose" => propose(world, line),
        "disk" => {
            // Example: `disk 2 term=3 vote=1 log 1 1 2`
            let log: Vec<String> = line.args.iter().skip(2).map(ToString::to_string).collect();
            let id = line.number(0);
            let term = line.option("term").unwrap_or(0);
            world.set_disk(id, term, line.option("vote"), &log);
        }
        "switch" => {
            let host = world.host(line.number(0));
            let mut config = host.server.config().clone();
            configure(line, &mut config);
            let taken = host.server.set_config(config);
            taken.unwrap_or_else(|error| line.fail(&error.to_string()));
        }
        "slow" | "quick" | "land" | "report" | "crash" | "restart" | "wipe" | "disk-of"
        | "force" => {
            run_disk_command(world, line);
        }
        "deliver" | "drop" | "repeat" | "cut" | "isolate" | "heal" | "flying" => {
            run_network_command(world, line);
        }
        "send" => forge(world, line),
        _ => run_admin_command(world, line),
    }
}

fn propose(world: &mut TranscriptCluster, line: &CommandLine<'_>) {
    let id = line.number(0);
    for word in &line.args[1..] {
        let host = world.host(id);
        let proposed = host.server.propose(host.now, word.as_bytes().to_vec());
        match proposed {
            Ok(position) => {
                let formatted = format::position(position);
                world.record(format!("{id}: {word} is entry {formatted}"));
            }
            Err(refusal) => world.record(format!("{id}: refuses {word}: {refusal}")),
        }
    }
}

/// Runs a command that controls writes, disks, crashes or restarts.
fn run_disk_command(world: &mut TranscriptCluster, line: &CommandLine<'_>) {
    let id = line.number(0);
    match line.verb {
        "slow" => world.host(id).disk_is_stalled = true,
        "quick" => world.host(id).disk_is_stalled = false,
        "land" => {
            if !world.host(id).persist_next_write() {
                line.fail::<()>("a write under way");
            }
        }
        "report" => {
            let host = world.host(id);
            let index = if line.has("last") {
                host.unreported_writes.len().saturating_sub(1)
            } else {
                0
            };
            if !host.report_write(index) {
                line.fail::<()>("a write that landed");
            }
        }
        "crash" => {
            world.down.insert(id);
            let host = world.host(id);
            host.pending_writes.clear();
            host.unreported_writes.clear();
        }
        "wipe" => {
            world.down.insert(id);
            let host = world.host(id);
            host.pending_writes.clear();
            host.unreported_writes.clear();
            host.disk = crate::common::saved(0, &[]);
        }
        "disk-of" => {
            let disk = &world.hosts[&id].disk;
            let terms: Vec<String> = disk
                .entries
                .iter()
                .map(|entry| entry.term.to_string())
                .collect();
            let term = disk.hard_state.term;
            let vote = disk
                .hard_state
                .voted_for
                .map_or("-".to_owned(), |id| id.to_string());
            world.record(format!(
                "{id}: on disk term {term}, vote {vote}, log [{}]",
                terms.join(" ")
            ));
        }
        "force" => match line.members("voters") {
            Some(members) => world.force(id, members),
            None => line.fail("voters="),
        },
        "restart" => world.restart(id),
        _ => line.fail("a disk command"),
    }
}

fn run_network_command(world: &mut TranscriptCluster, line: &CommandLine<'_>) {
    let on = |(from, to): (u64, u64)| {
        move |message: &TestMessage| (message.from.0, message.to.0) == (from, to)
    };
    match line.verb {
        "deliver" if line.args.is_empty() => {
            for message in world.take_matching(|_| true) {
                world.deliver(message);
            }
        }
        "deliver" => {
            let messages =
                world.take_from_link(line.link(), line.has("oldest"), line.has("newest"));
            if messages.is_empty() {
                line.fail::<()>("a message there");
            }
            for message in messages {
                world.deliver(message);
            }
        }
        "drop" if line.args.is_empty() => world.in_flight.clear(),
        "drop" => drop(world.take_from_link(line.link(), line.has("oldest"), line.has("newest"))),
        "repeat" => {
            let copies: Vec<TestMessage> = world
                .in_flight
                .iter()
                .filter(|message| on(line.link())(message))
                .cloned()
                .collect();
            world.in_flight.extend(copies);
        }
        "cut" => {
            world.cut_links.insert(line.link());
            world.take_matching(on(line.link()));
        }
        "isolate" => {
            let id = line.number(0);
            let others: Vec<u64> = world.hosts.keys().copied().collect();
            for other in others {
                world.cut_links.extend([(id, other), (other, id)]);
            }
            world.take_matching(|message| message.from.0 == id || message.to.0 == id);
        }
        "heal" => world.cut_links.clear(),
        "flying" => {
            let flying = world.in_flight.clone();
            for message in flying {
                let (from, to) = (message.from, message.to);
                let what = format::body(&message.body);
                world.record(format!("{from} -> {to} flies: {what}"));
            }
        }
        _ => line.fail("a network command"),
    }
}

/// Injects a handwritten message, to simulate a delayed, duplicated or forged one.
fn forge(world: &mut TranscriptCluster, line: &CommandLine<'_>) {
    let (from, to) = line.link();
    let term = line.option("term").unwrap_or_else(|| line.fail("a term"));
    let number = |key: &str| line.option(key).unwrap_or(0);
    let terms: Vec<u64> = line.value("terms").map_or(Vec::new(), |list| {
        list.split(',')
            .map(|term| term.parse().expect("a term"))
            .collect()
    });

    let body: Body<Bytes> = match line.arg(1) {
        "request-vote" => request_vote(line.position("last")),
        "vote" => vote(true),
        "no-vote" => vote(false),
        "pre-vote" => Body::RequestPreVoteReply {
            term: Term(number("for")),
            granted: true,
        },
        "request-pre-vote" => Body::RequestPreVote {
            term: Term(number("for")),
            last: line.position("last"),
        },
        "append" => append(line.position("after"), &terms, number("commit")),
        "accepted" => accepted(number("has")),
        "rejected" => rejected(number("lacks"), line.position("hint")),
        "timeout-now" => Body::TimeoutNow,
        "install" => Body::InstallSnapshot {
            snapshot: Arc::new(Snapshot {
                last: line.position("last"),
                configuration: Arc::new(world.initial_configuration.clone()),
                taken_by: ServerId(from),
                size_bytes: number("size"),
            }),
            offset: number("offset"),
            data: vec![7; number("bytes") as usize],
            done: number("offset") + number("bytes") == number("size"),
            round: Round(0),
        },
        _ => line.fail("a kind of message"),
    };

    world.deliver(Message {
        from: ServerId(from),
        to: ServerId(to),
        term: Term(term),
        body,
    });
}

/// Runs an administrative command, a read or a status query.
fn run_admin_command(world: &mut TranscriptCluster, line: &CommandLine<'_>) {
    let id = line.number(0);
    let now: Time = world.host(id).now;
    let server = &mut world.host(id).server;
    let output = match line.verb {
        "transfer" => refusal_text(server.transfer_leadership(now, line.id(1))),
        "read" => {
            let kind = if line.has("lease") {
                ReadKind::Lease
            } else {
                ReadKind::Index
            };
            match server.read(now, kind) {
                Ok(read) => Some(format!("takes read {}", read.0)),
                Err(refusal) => Some(format!("refuses: {refusal}")),
            }
        }
        "snapshot" => {
            let index = Index(line.number(1));
            let size = line.option("size").unwrap_or(10);
            refusal_text(server.snapshot_taken(index, size).map(drop))
        }
        "readmit" => {
            let did = server.readmit(line.id(1));
            (!did).then(|| "has nobody to readmit".to_owned())
        }
        "why" => {
            let status = server.commit_status(Index(line.number(1)));
            Some(format::shorten_debug(&format!("{status:?}")))
        }
        "why-read" => {
            let status = server.read_status(ReadId(line.number(1)));
            Some(format::shorten_debug(&format!("{status:?}")))
        }
        _ => refusal_text(server.change_configuration(now, change(line)).map(drop)),
    };

    if let Some(output) = output {
        world.record(format!("{id}: {output}"));
    }
}

fn change(line: &CommandLine<'_>) -> Change {
    match line.verb {
        "add-voter" => Change::AddVoter(line.id(1)),
        "add-learner" => Change::AddLearner(line.id(1)),
        "remove" => Change::Remove(line.id(1)),
        "leave" => Change::Leave,
        "quorums" => Change::SetQuorums(Quorums {
            election: line.number(1) as usize,
            commit: line.number(2) as usize,
        }),
        "replace" => Change::Replace {
            members: line
                .members("voters")
                .unwrap_or_else(|| line.fail("voters=")),
            leave: if line.has("stay") {
                Leave::OnRequest
            } else {
                Leave::Automatic
            },
        },
        _ => line.fail("a verb"),
    }
}

fn refusal_text<E: std::fmt::Display>(outcome: Result<(), E>) -> Option<String> {
    outcome.err().map(|refusal| format!("refuses: {refusal}"))
}
