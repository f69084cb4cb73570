//! Compares the reports on fuzzer runs with the simulator's state.
//!
//! `DIAGNOSE_RUNS` sets the number of runs.

use std::collections::BTreeMap;
use std::sync::Arc;

use raftworks_diagnose::incident::{Finding, FindingKind, Report, diagnose};
use raftworks_diagnose::simulation::RunReader;
use raftworks_fuzz::{SwarmProfile, swarm};
use raftworks_scenario::Run;
use raftworks_sim::{EventKind, Host, MessageKind, Note, World};

/// A leader with its term, or `None`.
type Leadership = Option<(String, u64)>;

/// The true history of a run.
#[derive(Default)]
struct Truth {
    /// The newest leader, from each time on.
    periods: Vec<(i64, Leadership)>,
    /// The leader that was elected last.
    newest: Leadership,
    /// The servers that were leaders after the previous event.
    leaders: Vec<(String, u64)>,
    /// For each event, the state after it.
    states: Vec<State>,
    /// The event, sender, receiver and kind of each delivered message.
    delivered: Vec<(u64, String, String, MessageKind)>,
    /// The event and server of each campaign that began with a timeout or on request.
    campaigns: Vec<(u64, String)>,
}

struct State {
    down: Vec<String>,
    paused: Vec<String>,
    leader: Leadership,
}

impl Truth {
    fn observe(&mut self, world: &World) {
        let name = |host: &Host| format!("S{}", host.id());
        let leading = world.hosts().iter().filter(|host| host.is_leader());
        let leaders: Vec<(String, u64)> = leading
            .map(|host| (name(host), host.node().term().0))
            .collect();
        for elected in leaders
            .iter()
            .filter(|leader| !self.leaders.contains(leader))
        {
            // A server that wins an old term with late votes has been replaced already.
            if self
                .newest
                .as_ref()
                .is_none_or(|newest| newest.1 <= elected.1)
            {
                self.newest = Some(elected.clone());
            }
        }
        let leader = self
            .newest
            .clone()
            .filter(|newest| leaders.contains(newest));
        self.leaders = leaders;
        if self.periods.last().map(|(_, last)| last) != Some(&leader) {
            let now_us = world.now().0.cast_signed();
            self.periods.pop_if(|last| *last == (now_us, None));
            self.periods.push((now_us, leader.clone()));
        }
        let names = |is_wanted: fn(&Host) -> bool| {
            world
                .hosts()
                .iter()
                .filter(|host| is_wanted(host))
                .map(name)
                .collect()
        };
        let (down, paused) = (names(|host| !host.is_up()), names(Host::is_paused));
        let Some(event) = world.last_event() else {
            return;
        };
        self.states.push(State {
            down,
            paused,
            leader,
        });
        if let EventKind::Delivered { message, .. } = event.kind
            && let Some((from, to)) = message.servers()
        {
            self.delivered.push((
                event.number,
                format!("S{from}"),
                format!("S{to}"),
                message.kind,
            ));
        }
        for (server, note) in &event.notes {
            if matches!(
                note,
                Note::ElectionStarted { .. } | Note::PreElectionStarted { .. }
            ) {
                self.campaigns.push((event.number, format!("S{server}")));
            }
        }
    }

    fn was_delivered(
        &self,
        from: &str,
        to: &str,
        kinds: [MessageKind; 2],
        events: std::ops::Range<u64>,
    ) -> bool {
        let mut delivered = self.delivered.iter();
        delivered.any(|(event, sender, receiver, kind)| {
            events.contains(event) && sender == from && receiver == to && kinds.contains(kind)
        })
    }

    /// Returns whether the finding is true, or `None` if it makes no claim about the state.
    fn check(&self, finding: &Finding) -> Option<bool> {
        let first = &finding.evidence[0];
        let (state, member) = (&self.states[first.line as usize], finding.members.first()?);
        let campaigns = finding.evidence.iter().filter_map(|quote| {
            let mut campaigns = self.campaigns.iter();
            campaigns
                .find(|(event, server)| *event == quote.line && finding.members.contains(server))
        });
        let campaigns: Vec<&(u64, String)> = campaigns.collect();
        Some(match finding.kind {
            FindingKind::Down | FindingKind::RestartLoop => state.down.contains(member),
            // The quoted event ends the pause, unless the run ends first.
            FindingKind::Stalled => {
                let before = &self.states[(first.line as usize).saturating_sub(1)];
                before.paused.contains(member) || state.paused.contains(member)
            }
            FindingKind::CutOff | FindingKind::CutLink => {
                let (since, candidate) = campaigns[0];
                let (until, _) = campaigns
                    .iter()
                    .skip(1)
                    .find(|(_, other)| other == candidate)?;
                let (leader, _) = self.states[*since as usize].leader.as_ref()?;
                let requests = [MessageKind::RequestVote, MessageKind::RequestPreVote];
                let states = &self.states[*since as usize..*until as usize];
                !self.was_delivered(candidate, leader, requests, *since..*until)
                    && states.iter().all(|state| !state.down.contains(leader))
            }
            FindingKind::NoQuorum => {
                let (event, candidate) = campaigns.first()?;
                let next = self
                    .campaigns
                    .iter()
                    .find(|(other, server)| other > event && server == candidate);
                let round = *event..next.map_or(*event, |(next, _)| *next);
                let reasons = finding.text.split_once("majority (")?.1.split_once(')')?.0;
                reasons.split("; ").all(|reason| {
                    let mut servers = reason
                        .split([' ', ','])
                        .filter(|word| word.starts_with('S'));
                    let replies = [
                        MessageKind::RequestVoteReply,
                        MessageKind::RequestPreVoteReply,
                    ];
                    if reason.ends_with("down") {
                        servers.all(|server| {
                            self.states[*event as usize]
                                .down
                                .iter()
                                .any(|down| down == server)
                        })
                    } else {
                        servers.all(|server| {
                            !self.was_delivered(server, candidate, replies, round.clone())
                        })
                    }
                })
            }
            _ => return None,
        })
    }
}

fn run(seed: u64) -> (Report, Truth) {
    let scenario = swarm::scenario(seed, &SwarmProfile::default());
    let until = scenario.until;
    let mut run = Run::new(Arc::new(scenario), seed);
    let (mut reader, mut truth) = (RunReader::default(), Truth::default());
    loop {
        reader.observe(run.world());
        truth.observe(run.world());
        if run.next_event_by(until).is_none() {
            break;
        }
    }
    truth
        .periods
        .pop_if(|last| *last == (until.0.cast_signed(), None));
    (diagnose(reader.finish(until)), truth)
}

#[test]
fn reports_match_the_simulator() {
    let runs = std::env::var("DIAGNOSE_RUNS").map_or(300, |runs| runs.parse().expect("a number"));
    let mut checked: BTreeMap<FindingKind, u64> = BTreeMap::new();
    let mut failures = Vec::new();
    for seed in 0..runs {
        let (report, truth) = run(seed);
        let periods = report.periods.iter();
        let periods: Vec<(i64, Leadership)> = periods
            .map(|period| {
                (
                    period.start.time_us.expect("a time"),
                    period.leader.clone().zip(period.term),
                )
            })
            .collect();
        if periods != truth.periods {
            failures.push(format!(
                "seed {seed}: {periods:?} instead of {:?}",
                truth.periods
            ));
        }
        for finding in &report.findings {
            let Some(is_true) = truth.check(finding) else {
                continue;
            };
            *checked.entry(finding.kind).or_default() += 1;
            if !is_true {
                failures.push(format!("seed {seed}: {finding:?}"));
            }
        }
    }
    println!("{runs} runs, {checked:?}");
    assert!(
        failures.is_empty(),
        "{} failures:\n{}",
        failures.len(),
        failures.join("\n")
    );
    for kind in [
        FindingKind::Down,
        FindingKind::Stalled,
        FindingKind::CutOff,
        FindingKind::NoQuorum,
    ] {
        assert!(checked.contains_key(&kind), "no run has {kind:?}");
    }
}
