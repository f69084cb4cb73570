//! What holds a cluster back? Each answer is followed back to its question: the last thing that it
//! waited for, what that waited for, and so on. Where the time went is what would have to be
//! quicker, and nothing else.

use std::collections::BTreeMap;
use std::sync::Arc;

use raftworks_sim::{Address, EventKind, Host, Index, MessageId, Scenario, ServerId, World};

use crate::experiment::metric::Measure;
use crate::experiment::outage::{at_any_moment, watch};

/// What a request may wait for.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Part {
    /// Messages between clients and servers.
    Clients,
    /// Messages between servers.
    Network,
    /// Room on links between servers, which carry only so many bytes a second.
    Bandwidth,
    /// The leader's disk, while others are quicker.
    LeaderDisk,
    /// The disks of those who store a write.
    Disks,
    /// The state machine.
    StateMachine,
    /// A server or a link that lets messages wait.
    Turn,
    /// A leader, or a message that was lost: nothing but a timer went on.
    Timer,
    /// Nothing: the clients did not ask.
    Pauses,
}

/// All of them, with their names for programs.
pub const PARTS: [(&str, Part); 9] = [
    ("clients", Part::Clients),
    ("network", Part::Network),
    ("bandwidth", Part::Bandwidth),
    ("leader-disk", Part::LeaderDisk),
    ("disks", Part::Disks),
    ("state-machine", Part::StateMachine),
    ("stalls", Part::Turn),
    ("timer", Part::Timer),
    ("idle", Part::Pauses),
];

/// So many runs tell.
pub const RUNS: u64 = 10;
/// What happens later in a run is no different.
const MOST_EVENTS: usize = 500_000;

/// Something for each of [`PARTS`].
type Parts = [f64; PARTS.len()];

/// Where the time went, in the order of [`PARTS`]: first the shares of each answer, added up, so
/// that a long one counts no more than others; then the time of all clients, in microseconds.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub struct Spent(pub [f64; 2 * PARTS.len()]);

/// A leader whose disk takes so much of the time that goes into disks is alone with that.
const ALONE: f64 = 0.8;

/// What holds a cluster back the most.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Limit {
    /// What it is.
    pub part: Part,
    /// Its share of the time, from 0 to 1.
    pub share: f64,
}

impl Spent {
    /// What came of several runs.
    pub fn sum(runs: impl IntoIterator<Item = Spent>) -> Spent {
        let mut all = Spent::default();
        for Spent(run) in runs {
            all.0.iter_mut().zip(run).for_each(|(sum, us)| *sum += us);
        }
        all
    }

    /// What holds back the answers, or how many there are; nothing for whatever else is measured,
    /// and where there are none.
    pub fn limit(&self, measure: Measure) -> Option<Limit> {
        let (answers, time) = self.0.split_at(PARTS.len());
        let mut parts: Parts = match measure {
            Measure::Latency => answers.try_into().ok()?,
            // Whoever gets an answer sooner asks on sooner, but for their pauses.
            Measure::Throughput => time.try_into().ok()?,
            _ => return None,
        };
        let all: f64 = parts.iter().sum();
        // All disks write at the same time: while one of them is as slow as the others, it is of no
        // use that another one is quicker.
        let [leader, others] = [Part::LeaderDisk, Part::Disks].map(|part| part as usize);
        let disks = parts[leader] + parts[others];
        let is_alone = parts[leader] > ALONE * disks;
        parts[leader] = if is_alone { disks } else { 0.0 };
        parts[others] = disks - parts[leader];
        let parts = PARTS.into_iter().zip(parts);
        let (most, took) = parts.max_by(|a, b| a.1.total_cmp(&b.1))?;
        let is_answered = answers.iter().any(|share| *share > 0.0);
        is_answered.then_some(Limit {
            part: most.1,
            share: took / all,
        })
    }
}

impl Part {
    /// Its name for programs.
    pub fn name(self) -> &'static str {
        PARTS[self as usize].0
    }
}

/// A stretch of time, up to an event, that went into something.
type Stretch = (Part, u64);

/// An event, and what it followed from.
struct Step {
    time: u64,
    cause: Option<u64>,
    /// Up to when what was waited for, since the cause.
    waited: [Stretch; 3],
}

/// Everything that happened, as far as somebody waited for it.
#[derive(Default)]
struct Steps {
    all: Vec<Step>,
    /// When messages have left, and when they are to arrive.
    under_way: BTreeMap<MessageId, (u64, u64)>,
    /// Up to where each server knew its log to be committed, and since which event.
    committed: Vec<Vec<(Index, u64)>>,
}

impl Steps {
    fn add(&mut self, world: &World) {
        let Some(event) = world.last_event() else {
            return;
        };
        if event.number != self.all.len() as u64 || self.all.len() >= MOST_EVENTS {
            return;
        }
        let now = event.time.0;
        let mut cause = event.cause;
        let waited = match event.kind {
            EventKind::Delivered { message, .. } => {
                let (left, due) = self.under_way.remove(&message).unwrap_or((now, now));
                match (message.from, message.to) {
                    (Address::Server(_), Address::Server(_)) => [
                        (Part::Bandwidth, left),
                        (Part::Network, due),
                        (Part::Turn, now),
                    ],
                    _ => [(Part::Clients, due), (Part::Turn, now), (Part::Turn, now)],
                }
            }
            EventKind::Written { server, .. } => {
                let leads = world.host(server).is_some_and(Host::leads);
                let disk = if leads { Part::LeaderDisk } else { Part::Disks };
                [(disk, now); 3]
            }
            EventKind::Applied { server } => {
                cause = self.committed_in(world, server);
                [(Part::StateMachine, now); 3]
            }
            _ => [(Part::Timer, now); 3],
        };
        if let EventKind::Lost { message, .. } = event.kind {
            self.under_way.remove(&message);
        }
        for id in &event.sent {
            let Some(flight) = world.flight(*id) else {
                continue;
            };
            let link = match (id.from, id.to) {
                (Address::Server(from), Address::Server(to)) => world.link(from, to),
                _ => None,
            };
            let left = link.map_or(now, |link| link.free_at().0.max(now));
            let due = flight.arrives_at.0;
            self.under_way.insert(*id, (left.min(due), due));
        }
        self.all.push(Step {
            time: now,
            cause,
            waited,
        });
        self.note_commits(world, event.number);
    }

    fn note_commits(&mut self, world: &World, event: u64) {
        self.committed.resize(world.hosts().len(), Vec::new());
        for (host, known) in world.hosts().iter().zip(&mut self.committed) {
            let now = host.committed();
            let last = known.last().map_or(Index(0), |it| it.0);
            if now < last {
                known.clear();
            }
            if now != last {
                known.push((now, event));
            }
        }
    }

    /// In which event a server learned that what it has just applied is committed.
    fn committed_in(&self, world: &World, server: ServerId) -> Option<u64> {
        let applied = world.host(server)?.server().last_applied();
        let known = self
            .committed
            .get(world.hosts().iter().position(|it| it.id() == server)?)?;
        let place = known.partition_point(|(index, _)| *index < applied);
        known.get(place).map(|(_, event)| *event)
    }

    /// Follows an event back to a moment, and adds what was waited for on the way.
    fn follow(&self, event: u64, since: u64) -> Parts {
        let mut spent = Parts::default();
        let mut step = self.all.get(event as usize);
        while let Some(Step {
            time,
            cause,
            waited,
        }) = step.filter(|step| step.time > since)
        {
            let before = cause.and_then(|cause| self.all.get(cause as usize));
            let mut from = before.map_or(since, |before| before.time.max(since));
            let timer = [(Part::Timer, *time)];
            let waited = if before.is_some() {
                &waited[..]
            } else {
                &timer
            };
            for (part, until) in waited {
                spent[*part as usize] += until.saturating_sub(from) as f64;
                from = from.max(*until);
            }
            step = before;
        }
        spent
    }
}

/// Where the time went in one run.
pub fn of_run(scenario: &Arc<Scenario>, seed: u64) -> Spent {
    let scenario = Arc::new(at_any_moment(scenario, seed));
    let mut steps = Steps::default();
    let world = watch(&scenario, seed, |world| steps.add(world));
    let (mut answers, mut time) = (Parts::default(), Parts::default());
    // Until when each client asked something, and for how long.
    let mut asked = BTreeMap::new();
    for record in world.history().records() {
        let (since, ended) = (record.invoked.time.0, record.ended());
        if let Some(ended) = record.returned() {
            let parts = steps.follow(ended.event, since);
            let whole: f64 = parts.iter().sum();
            for (place, part) in parts
                .into_iter()
                .enumerate()
                .filter(|(_, part)| *part > 0.0)
            {
                answers[place] += part / whole;
                time[place] += part;
            }
        }
        let until = ended.map_or(scenario.until.0, |ended| ended.time.0);
        let (asks_until, asks) = asked.entry(record.client).or_insert((0, 0));
        *asks += until.saturating_sub(since.max(*asks_until));
        *asks_until = until.max(*asks_until);
    }
    // Several questions at a time take no longer than one.
    let (waited, asks): (f64, u64) = (time.iter().sum(), asked.values().map(|it| it.1).sum());
    time = time.map(|part| part * asks as f64 / waited.max(1.0));
    let whole = scenario.until.0 * asked.len() as u64;
    time[Part::Pauses as usize] = whole.saturating_sub(asks) as f64;
    let mut spent = Spent::default();
    let both = answers.into_iter().chain(time);
    spent
        .0
        .iter_mut()
        .zip(both)
        .for_each(|(part, it)| *part = it);
    spent
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::experiment::statistics::Sample;

    /// Server 1 leads.
    const CLUSTER: &str = "servers 3\nuntil 3s\nserver 2 campaign off\nserver 3 campaign off\n";
    const NEAR: &str = "latency 1ms\ndisk 1ms\n";

    /// What is said to hold a cluster back does: without it, there is more, or it is quicker.
    /// Something else changes nothing.
    fn holds_back(measure: Measure, text: &str, part: Part, with: [(&str, &str); 2]) {
        let measured = |text: &str| {
            let scenario = Arc::new(Scenario::parse(&[CLUSTER, text].concat()).unwrap());
            let values = (0..20).map(|seed| measure.of_run(&scenario, seed));
            let spent = Spent::sum((0..RUNS).map(|seed| of_run(&scenario, seed)));
            let value = Sample::of_runs(values).value(measure.middle());
            let better = if measure.is_better_small() {
                value
            } else {
                1.0 / value
            };
            (better, spent.limit(measure).unwrap())
        };
        let (before, limit) = measured(text);
        assert_eq!(limit.part, part, "{text}{limit:?}");
        let [relieved, other] = with.map(|(found, instead)| {
            assert!(text.contains(found), "{found}");
            measured(&text.replace(found, instead)).0 / before
        });
        // What is gone is about what it was said to take.
        assert!(
            relieved < 1.0 - 0.7 * limit.share,
            "{text}{limit:?}: {relieved}"
        );
        assert!((0.94..1.06).contains(&other), "{text}{limit:?}: {other}");
    }

    #[test]
    fn what_holds_answers_back_is_what_they_waited_for() {
        let asks = "client pause 5ms\n";
        let disk = ("disk 1ms\n", "disk 100us\n");
        let links = "link 1 <-> 2 latency 20ms\nlink 1 <-> 3 latency 20ms\n";
        let cases = [
            (
                ["latency 20ms\ndisk 1ms\n", &links.replace("20ms", "1ms")].concat(),
                Part::Clients,
                [("latency 20ms", "latency 1ms"), disk],
            ),
            (
                [NEAR, links].concat(),
                Part::Network,
                [("latency 20ms", "latency 1ms"), disk],
            ),
            (
                // It does not help if only the leader's is quicker.
                "latency 1ms\ndisk 20ms\nat 0s disk 1 takes 20ms\n".to_owned(),
                Part::Disks,
                [("20ms", "1ms"), ("takes 20ms", "takes 1ms")],
            ),
            (
                // The second follower is far, so that the leader's own copy counts.
                [
                    NEAR,
                    "link 1 <-> 3 latency 100ms\nat 0s disk 1 takes 30ms\n",
                ]
                .concat(),
                Part::LeaderDisk,
                [
                    ("takes 30ms", "takes 1ms"),
                    ("latency 100ms", "latency 30ms"),
                ],
            ),
            (
                [
                    NEAR,
                    "at 0s set 1 -> 2 bandwidth 5000\nat 0s set 1 -> 3 bandwidth 5000\n",
                ]
                .concat(),
                Part::Bandwidth,
                [("bandwidth 5000", "bandwidth 1000000"), disk],
            ),
            (
                [NEAR, "option apply 40ms\n"].concat(),
                Part::StateMachine,
                [("apply 40ms", "apply 1ms"), disk],
            ),
        ];
        for (text, part, with) in cases {
            holds_back(Measure::Latency, &[&text, asks].concat(), part, with);
        }
    }

    #[test]
    fn whoever_pauses_gets_few_answers() {
        let disk = ("disk 1ms\n", "disk 100us\n");
        let pauses = [NEAR, "client pause 200ms\n"].concat();
        let less = ("pause 200ms", "pause 20ms");
        holds_back(Measure::Throughput, &pauses, Part::Pauses, [less, disk]);
        let busy = "latency 1ms\ndisk 1ms\noption apply 50ms\nclient pause 1ms\n";
        let quick = ("apply 50ms", "apply 1ms");
        holds_back(Measure::Throughput, busy, Part::StateMachine, [quick, disk]);
    }

    #[test]
    fn where_nobody_is_answered_nothing_is_said() {
        let scenario = Arc::new(Scenario::parse("servers 3\nuntil 1s\n").unwrap());
        assert_eq!(of_run(&scenario, 1).limit(Measure::Latency), None);
        assert_eq!(Spent::default().limit(Measure::Elections), None);
    }
}
