//! Checks the sentences of an explanation against the calls and the simulator's state.
//!
//! This shares no code with the explanations. It reads each sentence as a learner would, and a
//! sentence that it does not know is an error.

use std::collections::BTreeSet;

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::{Role, ServerId};
use raftworks_stages::Replay;
use raftworks_stages::api::{Call, EffectKind, Rpc, State, Timer, Trigger};
use raftworks_stages::explain::{Explanation, Step};

/// Returns the sentences of the headline and the steps that are false or unknown.
pub(super) fn false_claims(replay: &Replay, explanation: &Explanation) -> Vec<String> {
    let mut wrong = Vec::new();
    for step in &explanation.steps {
        let text = step.text.to_string();
        for sentence in text.trim_end_matches('.').split(". ") {
            let claim = Claim::new(replay, step, sentence);
            let verdict = claim.fault().or_else(|| claim.about_call());
            if verdict != Some(true) {
                wrong.push(format!("{sentence} ({verdict:?})"));
            }
        }
    }

    let last = explanation.steps.last().unwrap();
    let text = format!("{} {}", explanation.headline, explanation.details);
    for sentence in text.trim_end_matches('.').split(". ") {
        let verdict = Claim::new(replay, last, sentence).about_run();
        if verdict == Some(false) {
            wrong.push(sentence.to_owned());
        }
    }
    wrong
}

/// Replaces each number in `text` with `#`, and returns the numbers.
pub(super) fn pattern(text: &str) -> (String, Vec<u64>) {
    let mut pattern = String::new();
    let mut numbers = Vec::<u64>::new();
    for c in text.chars() {
        match (c.to_digit(10), numbers.last_mut()) {
            (None, _) => pattern.push(c),
            (Some(digit), Some(last)) if pattern.ends_with('#') => {
                *last = *last * 10 + u64::from(digit);
            }
            (Some(digit), _) => {
                pattern.push('#');
                numbers.push(digit.into());
            }
        }
    }
    (pattern, numbers)
}

struct Claim<'a> {
    replay: &'a Replay,
    step: &'a Step,
    pattern: String,
    numbers: Vec<u64>,
    /// The duration at the end of the sentence, in whole milliseconds.
    duration_ms: Option<u64>,
}

impl<'a> Claim<'a> {
    fn new(replay: &'a Replay, step: &'a Step, sentence: &str) -> Claim<'a> {
        let split = |unit, factor: f64| {
            let (rest, number) = sentence.strip_suffix(unit)?.rsplit_once(' ')?;
            Some((
                format!("{rest} T"),
                (number.parse::<f64>().ok()? * factor + 0.01) as u64,
            ))
        };
        let duration = split(" ms", 1.0)
            .or_else(|| split(" s", 1_000.0))
            .or_else(|| split(" µs", 0.001));

        let (pattern, numbers) = pattern(duration.as_ref().map_or(sentence, |(text, _)| text));
        Claim {
            replay,
            step,
            pattern,
            numbers,
            duration_ms: duration.map(|(_, ms)| ms),
        }
    }

    fn world(&self) -> ScenarioWorld {
        let recording = &self.replay.recording;
        let mut world = ScenarioWorld::new(recording.scenario(), recording.seed());
        while world.events() < self.step.moment {
            world.step().unwrap();
        }
        world
    }

    fn fault(&self) -> Option<bool> {
        let mut world = self.world();
        let is_true = self.is_fault_active(&world)?;
        let Some(duration_ms) = self.duration_ms else {
            return Some(is_true);
        };

        // The fault must hold between any two instants until it ends, and then end.
        let elapsed_ms = |world: &ScenarioWorld| (world.now().0 - self.step.time.0) / 1_000;
        while elapsed_ms(&world) < duration_ms || self.is_fault_active(&world)? {
            let has_held = self.is_fault_active(&world)?;
            let now = world.now();
            if world.step().is_none() || (!has_held && world.now() > now) {
                return Some(false);
            }
        }
        Some(is_true && elapsed_ms(&world) == duration_ms)
    }

    /// Returns whether `world` has the fault that the sentence names, or `None` if it names none.
    fn is_fault_active(&self, world: &ScenarioWorld) -> Option<bool> {
        let ids: Vec<_> = self.numbers.iter().copied().map(ServerId).collect();
        let is_cut = |from: ServerId, to: ServerId| world.link(from, to).unwrap().cut;

        if self.pattern.contains(" crash") {
            Some(ids.iter().all(|&id| !world.host(id).unwrap().is_up()))
        } else if self.pattern.contains(" isolated") || self.pattern.contains(" separated") {
            let is_separated =
                |other: ServerId| ids.iter().all(|&id| is_cut(other, id) && is_cut(id, other));
            Some(
                world
                    .hosts()
                    .iter()
                    .all(|host| ids.contains(&host.id()) || is_separated(host.id())),
            )
        } else if self.pattern.starts_with("The link") {
            let senders = self.pattern.split(" to ").next()?.matches('#').count();
            let (from, to) = ids.split_at(senders);
            Some(from.iter().all(|&a| to.iter().all(|&b| is_cut(a, b))))
        } else {
            None
        }
    }

    fn about_call(&self) -> Option<bool> {
        if self.pattern == "The check fails" {
            return Some(self.replay.failure.as_ref()?.moment == self.step.moment);
        }

        let call = &self.replay.calls[self.step.call?];
        let after = call.after.as_ref().unwrap_or(&call.before);
        if let Some(message) = self.pattern.strip_prefix("The network delays ") {
            return Some(self.is_delayed(call, message));
        } else if self.pattern.contains(" now ha") {
            let [ids @ .., index, term] = &self.numbers[..] else {
                return None;
            };
            return Some(self.holders(*index, *term) == ids);
        } else if let Some(predicate) = self.pattern.strip_prefix("S# ") {
            let is_true = self
                .trigger(call, predicate)
                .or_else(|| self.outcome(call, after, predicate, &self.numbers[1..]));
            return Some(call.server.0 == self.numbers[0] && is_true?);
        }

        match self.pattern.strip_prefix("It ") {
            Some(predicate) => self.outcome(call, after, predicate, &self.numbers),
            None => (self.pattern == "A client writes")
                .then_some(matches!(call.trigger, Trigger::ClientRequest(_))),
        }
    }

    fn holders(&self, index: u64, term: u64) -> Vec<u64> {
        let world = self.world();
        let calls = &self.replay.calls;
        let hosts = world.hosts().iter().filter(|host| {
            let last = calls[..=self.step.call.unwrap()]
                .iter()
                .rfind(|call| call.server == host.id())
                .unwrap();
            last.after.as_ref().unwrap().log.term_at(index) == Some(term)
        });
        hosts.map(|host| host.id().0).collect()
    }

    /// Checks that a message of this event arrives after a later one, or after 100 ms.
    fn is_delayed(&self, call: &Call, message: &str) -> bool {
        let [.., from, to] = self.numbers[..] else {
            return false;
        };

        let mut world = self.world();
        let mut is_overtaken = false;
        let sent_in = self.step.moment - 1;
        while let Some(event) = world.step() {
            let Some(arrival) = self.replay.calls.iter().find(|call| {
                call.moment == event.number + 1 && call.server.0 == to && peer(call) == Some(from)
            }) else {
                continue;
            };

            is_overtaken |= event.cause > Some(sent_in);
            let is_slow = event.time.0 >= call.time.0 + 100_000;
            if event.cause == Some(sent_in)
                && is_message(arrival, message, &self.numbers)
                && (is_overtaken || is_slow)
            {
                return call.server.0 == from;
            }
        }
        false
    }

    fn trigger(&self, call: &Call, predicate: &str) -> Option<bool> {
        let mut earlier = self.replay.calls[..self.step.call?]
            .iter()
            .filter(|other| other.server == call.server);

        Some(match predicate {
            "starts" => call.trigger == Trigger::Start && earlier.next().is_none(),
            "restarts" => call.trigger == Trigger::Start && earlier.next().is_some(),
            "times out" => matches!(call.trigger, Trigger::ElectionTimeout { .. }),
            "reaches its heartbeat timeout" => call.trigger == Trigger::HeartbeatTimeout,
            "receives a command from a client" => matches!(call.trigger, Trigger::ClientRequest(_)),
            "receives a read from a client" => matches!(call.trigger, Trigger::ClientRead(_)),
            _ => {
                let message = predicate.strip_prefix("receives ")?;
                let mut numbers = self.numbers[1..].to_vec();
                let term = match &call.trigger {
                    Trigger::Request { request, .. } => request.json["term"].as_u64(),
                    Trigger::Reply { reply, .. } => Some(reply.term),
                    _ => None,
                };
                (!message.ends_with("(term #)") || numbers.pop() == term)
                    && (!message.contains("from S#") || numbers.pop() == peer(call))
                    && (!message.contains("duplicate")
                        || earlier.any(|other| other.trigger == call.trigger))
                    && is_message(call, message, &numbers)
            }
        })
    }

    /// Checks what `predicate` says that `call` did. `n` holds the numbers in the predicate.
    fn outcome(&self, call: &Call, after: &State, predicate: &str, n: &[u64]) -> Option<bool> {
        let before = &call.before;
        let verdict = call.reply.as_ref().map(|reply| reply.is_positive);

        let has = |kind: &dyn Fn(&EffectKind) -> bool| {
            call.effects.iter().any(|effect| kind(&effect.kind))
        };
        let applies = |index| has(&|kind| matches!(*kind, EffectKind::Apply(at, _) if at == index));
        let answers = has(&|kind| matches!(kind, EffectKind::Answer(_)));
        let timer_ms = |timer| call.timer_delay_us(timer).map(|us| us / 1_000);
        let appends = || {
            call.sent().filter_map(|(to, sent, _)| match &sent.rpc {
                Rpc::AppendEntries(request) => Some((to.0, request)),
                _ => None,
            })
        };

        let is_elected = before.role != Role::Leader && after.role == Role::Leader;
        let campaigns =
            |term| after.role == Role::Candidate && after.term == term && before.term < term;
        let is_changed = |index| after.log.get(index) != before.log.get(index);
        let commits = |index| before.commit_index < index && index <= after.commit_index;
        let saves_all = after.saved.as_ref().is_some_and(|saved| {
            (saved.term, saved.voted_for, &saved.log) == (after.term, after.voted_for, &after.log)
        });

        Some(match predicate {
            "becomes leader" => is_elected,
            "becomes leader of term #" | "also becomes leader of term #" => {
                is_elected && after.term == n[0]
            }
            "becomes leader without setting its heartbeat timer" => {
                is_elected && timer_ms(Timer::Heartbeat).is_none()
            }
            "acts as leader of term #" => after.role == Role::Leader && after.term == n[0],
            "has a majority, but does not become leader" => after.role != Role::Leader,
            "becomes a candidate in term #" | "also becomes a candidate in term #" => {
                campaigns(n[0])
            }
            "does not become a candidate" => after.role != Role::Candidate,
            "remains a candidate" => {
                (before.role, after.role) == (Role::Candidate, Role::Candidate)
            }
            "ends up in term #" => after.term == n[0],
            "is still the leader" => after.role == Role::Leader,
            "grants its vote while votedFor is #" => {
                verdict == Some(true) && after.voted_for == Some(ServerId(n[0]))
            }
            "replaces entry #, but keeps entry #" => {
                is_changed(n[0]) && !is_changed(n[1]) && n[0] < n[1]
            }
            "has the wrong role" => after.role != Role::Follower,
            "has the wrong commitIndex" => after.commit_index > 0,
            "steps down" | "gives up its leadership" => {
                before.role != Role::Follower && after.role != before.role
            }
            "starts term # without asking every peer" => {
                campaigns(n[0]) && call.sent().count() + 1 < self.world().hosts().len()
            }
            "votes for S# in term #" => {
                verdict == Some(true) && peer(call) == Some(n[0]) && after.term == n[1]
            }
            "votes for itself" => after.voted_for == Some(call.server),
            "votes for S#" => verdict == Some(true) && peer(call) == Some(n[0]),
            "grants its vote" | "accepts the request" | "accepts, although its entry # differs" => {
                verdict == Some(true)
            }
            "reports success without entry #" => {
                verdict == Some(true) && after.log.last_index() < n[0]
            }
            "changes its log and refuses" => verdict == Some(false) && before.log != after.log,
            "accepts, although it lacked entry #" => {
                verdict == Some(true) && before.log.last_index() < n[0]
            }
            "grants its vote while votedFor is null" => {
                verdict == Some(true) && after.voted_for.is_none()
            }
            "requests votes while votedFor is null" => {
                call.sent().count() > 0 && after.voted_for.is_none()
            }
            "sets votedFor to null" => before.voted_for.is_some() && after.voted_for.is_none(),
            "refuses" | "refuses to grant its vote" => verdict == Some(false),
            "has no entry # and refuses" => {
                verdict == Some(false) && before.log.last_index() < n[0]
            }
            "has entry # from term # and refuses" => {
                verdict == Some(false) && before.log.term_at(n[0]) == Some(n[1])
            }
            "refuses the command" | "refuses the read" => call.result != true,
            "returns true" => call.result == true,
            "returns nothing" => call.result.is_null(),
            "moves to term #" => before.term < n[0] && after.term == n[0],
            "goes back to term #" => before.term > n[0] && after.term == n[0],
            "stays in term #" => (before.term, after.term) == (n[0], n[0]),
            "replies with term #" => call.result["term"] == n[0],
            "does not set its election timer"
            | "does not set its election timer again"
            | "does not restart its election timer" => timer_ms(Timer::Election).is_none(),
            "is the leader, and does not set the timer again" => {
                before.role == Role::Leader && timer_ms(Timer::Election).is_none()
            }
            "stops its election timer" => {
                call.timer_delay_us(Timer::Election) == Some(1_000_000_000_000)
            }
            "restarts its election timer" => timer_ms(Timer::Election).is_some(),
            "sets its election timer to T" => timer_ms(Timer::Election) == self.duration_ms,
            "sets its heartbeat timer to T" => timer_ms(Timer::Heartbeat) == self.duration_ms,
            "does not set the timer again" => timer_ms(Timer::Heartbeat).is_none(),
            "appends entry # in term #" => {
                before.log.last_index() < n[0] && after.log.term_at(n[0]) == Some(n[1])
            }
            "appends entry #" | "appends entries # and #" | "appends entries # to #" => {
                before.log.last_index() + 1 == n[0] && Some(&after.log.last_index()) == n.last()
            }
            "appends the command and returns nothing" => {
                is_changed(after.log.last_index()) && call.result.is_null()
            }
            "appends the command and returns false" => {
                is_changed(after.log.last_index()) && call.result == false
            }
            "creates entry # with term #" => {
                is_changed(n[0]) && after.log.term_at(n[0]) == Some(n[1])
            }
            "creates entry #" | "stores a different entry #" => {
                is_changed(n[0]) && after.log.get(n[0]).is_some()
            }
            "stores entry # again, at index #" => {
                is_changed(n[1]) && after.log.get(n[1]) == before.log.get(n[0])
            }
            "stores entry # at index #" => is_changed(n[1]),
            "removes entry #" | "truncates its log at index #" => {
                is_changed(n[0]) && before.log.get(n[0]).is_some()
            }
            "keeps its own entry #" => !is_changed(n[0]),
            "sends AppendEntries" | "sends the wrong entry for index #" => appends().count() > 0,
            "sends no heartbeat to S#" => appends().all(|(to, _)| to != n[0]),
            "retries with prevLogIndex #" => {
                appends().any(|(to, sent)| Some(to) == peer(call) && sent.prev_log_index == n[0])
            }
            "sends S# a request that ends at index #" => {
                appends().any(|(to, sent)| to == n[0] && sent.last_index() == n[1])
            }
            "sends a request that ends at index #" => {
                appends().any(|(_, sent)| sent.last_index() == n[0])
            }
            "sends S# a request without entries" => {
                appends().any(|(to, sent)| to == n[0] && sent.entries.is_empty())
            }
            "sends entry # to S# again" => appends()
                .any(|(to, sent)| to == n[1] && sent.indexed_entries().any(|(at, _)| at == n[0])),
            "never tries an earlier index" => self
                .later_requests(call)
                .all(|(previous, _)| Some(previous) >= request_field(call, "prevLogIndex")),
            "still does not send entry #" => self.later_requests(call).all(|(_, last)| last < n[0]),
            "ends with matchIndex # for S#" => after.match_index.contains(&(ServerId(n[1]), n[0])),
            "commits entry #" | "commits up to entry #" => commits(n[0]),
            "does not commit entry #" => after.commit_index < n[0],
            "leaves commitIndex at #" | "ends with commitIndex #" => after.commit_index == n[0],
            "commits entry # without applying it" => commits(n[0]) && !applies(n[0]),
            "applies entry #"
            | "applies entry # again"
            | "applies another entry #"
            | "applies its own entry #" => applies(n[0]),
            "applies the wrong command" => has(
                &|kind| matches!(*kind, EffectKind::Apply(at, command) if after.log.get(at).unwrap().command != command),
            ),
            "saves its state" => has(&|kind| *kind == EffectKind::Save),
            "answers read #" | "answers the read without entry #" => answers,
            "has a majority, but does not answer" => !answers,
            "does not return"
            | "gives no result"
            | "overflows its stack"
            | "runs out of memory"
            | "exceeds the limit for one call"
            | "has no handler for this event" => call.after.is_err(),
            _ if predicate.contains("without saving") => !saves_all,
            _ if predicate.starts_with("replies before") => !saves_all && verdict.is_some(),
            _ if predicate.starts_with("sends a request before") => {
                !saves_all && call.sent().count() > 0
            }
            _ if predicate.starts_with("commits an entry before") => {
                !saves_all && commits(after.commit_index)
            }
            _ if predicate.starts_with("does not restore") => {
                !saves_all && call.trigger == Trigger::Start
            }
            _ if predicate.contains("invalid")
                || predicate.starts_with("throws")
                || predicate.starts_with("uses") =>
            {
                call.after.is_err()
            }
            _ if predicate.starts_with("runs ") => predicate.contains(&*call.trigger.handler()),
            _ => {
                let field = predicate.strip_prefix("sends ")?.strip_suffix(" #")?;
                call.sent().any(|(_, sent, _)| sent.json[field] == n[0])
            }
        })
    }

    /// Returns the first and last index of the requests that the server of `call` later gets
    /// through to that call's peer.
    fn later_requests(&self, call: &'a Call) -> impl Iterator<Item = (u64, u64)> {
        self.replay
            .calls
            .iter()
            .filter(|other| other.moment > call.moment)
            .filter(|other| {
                Some(other.server.0) == peer(call) && peer(other) == Some(call.server.0)
            })
            .filter_map(|other| match &other.trigger {
                Trigger::Request { request, .. } => match &request.rpc {
                    Rpc::AppendEntries(other) => Some((other.prev_log_index, other.last_index())),
                    _ => None,
                },
                _ => None,
            })
    }

    /// Counts the server of `call`, and the peers that have so far accepted a request called `name`
    /// in its term. An AppendEntries request counts only if it reaches the index `last`.
    fn supporters(&self, call: &Call, name: &str, last: u64) -> u64 {
        let peers: BTreeSet<_> = self
            .replay
            .calls
            .iter()
            .filter(|other| other.server == call.server && other.moment <= call.moment)
            .filter_map(|other| match &other.trigger {
                Trigger::Reply {
                    from,
                    request,
                    reply,
                } if reply.is_positive && request.name == name => {
                    let covers = match &request.rpc {
                        Rpc::AppendEntries(append) => append.last_index() >= last,
                        _ => true,
                    };
                    (covers && request.json["term"] == call.before.term).then_some(*from)
                }
                _ => None,
            })
            .collect();
        1 + peers.len() as u64
    }

    /// Checks the counts and conclusions in a headline or its details.
    fn about_run(&self) -> Option<bool> {
        let calls = &self.replay.calls;
        let n = &self.numbers[..];
        let call = &calls[self.step.call?];
        let start = self.replay.plan.recovery_at();

        let elections = calls.iter().filter(|other| {
            other.before.role != Role::Leader
                && other
                    .after
                    .as_ref()
                    .is_ok_and(|state| state.role == Role::Leader)
        });
        let recent = elections
            .clone()
            .filter(|other| Some(other.time) >= start)
            .count() as u64;
        let own = || calls.iter().filter(|other| other.server == call.server);
        let supporters = |name: &str, last: u64| self.supporters(call, name, last);
        let size = self.replay.plan.faults.cluster.servers;
        let mut delays_ms = calls
            .iter()
            .filter(|other| Some(other.time) >= start)
            .filter_map(|other| Some(other.timer_delay_us(Timer::Election)? / 1_000));

        Some(match self.pattern.as_str() {
            "No leader was elected within # seconds" => elections.count() == 0,
            "No new leader was elected within # seconds" => recent == 0,
            "No leader lasted: # were elected in # seconds" => recent == n[0],
            "S# became leader with only # of # votes" => {
                [supporters("RequestVote", 0), size] == n[1..] && 2 * n[1] <= size
            }
            "In term #, it had only its own vote, but a majority is #" => call
                .after
                .as_ref()
                .is_ok_and(|state| state.voted_for == Some(call.server)),
            "onStart did not call setTimer for it, so the server kept waiting instead of starting an election" => {
                own()
                    .filter(|other| other.moment > call.moment)
                    .filter(|other| other.before.role == Role::Follower)
                    .all(|other| other.sent().count() == 0)
            }
            "S# won # of # votes, but did not become leader" => {
                [supporters("RequestVote", 0), size] == n[1..] && 2 * n[1] > size
            }
            "Leader # knew that # of # servers had entry #" => {
                [supporters("AppendEntries", n[3]), size] == n[1..3] && 2 * n[1] > size
            }
            "Every election timeout was T" => {
                // Code that polls a deadline has other delays, so also accept the time it took.
                let times: Vec<_> = own()
                    .filter(|other| other.sent().any(|(_, sent, _)| sent.name == "RequestVote"))
                    .map(|other| other.time)
                    .filter(|&time| Some(time) >= start)
                    .collect();
                let is_timeout = |ms| Some(ms) == self.duration_ms;
                delays_ms.all(is_timeout)
                    || times
                        .windows(2)
                        .all(|pair| is_timeout((pair[1].0 - pair[0].0) / 1_000))
            }
            "It committed entry #, but never applied it" => own()
                .flat_map(|other| &other.effects)
                .all(|effect| !matches!(effect.kind, EffectKind::Apply(at, _) if at == n[0])),
            "S# refused # requests in a row, and none had a prevLogIndex below #" => {
                let requests = calls.iter().rev().filter(|other| {
                    other.server.0 == n[0] && other.trigger.handler() == "onAppendEntries"
                });
                let refused: Vec<_> = requests
                    .take_while(|other| other.result["success"] == false)
                    .take(n[1] as usize)
                    .collect();
                refused.len() as u64 == n[1]
                    && refused
                        .iter()
                        .all(|other| request_field(other, "prevLogIndex") >= Some(n[2]))
            }
            _ => return None,
        })
    }
}

fn peer(call: &Call) -> Option<u64> {
    match call.trigger {
        Trigger::Request { from, .. } | Trigger::Reply { from, .. } => Some(from.0),
        _ => None,
    }
}

fn request_field(call: &Call, name: &str) -> Option<u64> {
    match &call.trigger {
        Trigger::Request { request, .. } | Trigger::Reply { request, .. } => {
            request.json[name].as_u64()
        }
        _ => None,
    }
}

/// Returns whether the start of `words` names the message of `call`.
fn is_message(call: &Call, words: &str, numbers: &[u64]) -> bool {
    let is = |names: &[&str]| {
        let name = words.split(" from ").next().unwrap();
        names.contains(
            &name
                .trim_start_matches("the old ")
                .trim_start_matches("an ")
                .trim_start_matches("a "),
        )
    };

    let (rpc, verdict) = match &call.trigger {
        Trigger::Request { request, .. } => (&request.rpc, None),
        Trigger::Reply { request, reply, .. } => (&request.rpc, Some(reply.is_positive)),
        _ => return false,
    };
    match (rpc, verdict) {
        (Rpc::Custom, _) => words.contains("request") || words.contains("reply"),
        (_, Some(false)) => is(&["refusal"]),
        (Rpc::RequestVote(_), None) => is(&["vote request"]),
        (Rpc::RequestVote(_), Some(true)) => is(&["vote"]),
        (Rpc::AppendEntries(append), Some(true)) => {
            is(&["reply", "acknowledgment"])
                || (is(&["heartbeat reply"]) && append.entries.is_empty())
                || (is(&["acknowledgment of entry #"]) && numbers[0] == append.last_index())
        }
        (Rpc::AppendEntries(append), None) if append.entries.is_empty() => is(&["heartbeat"]),
        (Rpc::AppendEntries(append), None) => {
            let range = [append.prev_log_index + 1, append.last_index()];
            is(&["request"])
                || (is(&["entry #"]) && range == [numbers[0]; 2])
                || (is(&["entries # and #", "entries # to #"]) && numbers.starts_with(&range))
        }
    }
}
