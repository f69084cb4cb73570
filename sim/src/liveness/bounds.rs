//! By when a healed core must have recovered: what follows from the settings.
//!
//! The time for a leader: with timeouts from T to T', another of the core's n
//! servers times out within the window w that an election takes with a chance of
//! at most (n-1)·w/(T'-T). So many rounds of T' are allowed that all of them fail
//! with a chance of one in a billion.
//!
//! That takes rounds as independent, which they are when candidates hear of each other. After a
//! change of members, one may not ask another, or know it as a learner: then it may be a step
//! ahead in every round, and the other wins only when its own timeout is the shorter one.

use raftworks_core::{Backoff, Config, ServerId};

use crate::settings::{ClusterSettings, Pace, Span};
use crate::world::Calm;

/// The chance that a correct cluster misses the bound, in parts per 10^18.
const FORGIVEN: u128 = 1_000_000_000;
const WHOLE: u128 = 1_000_000_000_000_000_000;
const MILLION: u64 = 1_000_000;

/// What doubled timeouts grow to, as a multiple.
const MOST_DOUBLED: u64 = 64;

/// How long each demand may take, in microseconds.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Bounds {
    /// From the healing until a leader is acknowledged by the whole core.
    pub leader_us: u64,
    /// How long it must go on leading.
    pub leads_us: u64,
    /// From a client's question until its answer.
    pub answer_us: u64,
    /// From that leader until the whole core has applied what it had.
    pub convergence_us: u64,
}

impl Bounds {
    /// The bounds for a core; `None` when nothing is promised.
    pub fn of(settings: &ClusterSettings, calm: &Calm, behind: &Behind) -> Option<Bounds> {
        if behind.strangers && !settings.options.own.is_empty() {
            return None;
        }
        let settings = &slowest(settings, &calm.core)?;
        let timeout = settings.election_timeout;
        let hop_us = 2 * calm.quick_us;
        let rivals = calm.core.len() as u64 - 1;
        let (spread_us, longest_us) = candidates_of(settings);
        let window_us = 2 * hop_us * (1 + u64::from(settings.options.pre_vote));
        if rivals > 0 && spread_us <= rivals * window_us {
            return None;
        }
        let failing_ppm = (rivals * window_us * MILLION)
            .checked_div(spread_us)
            .unwrap_or(0);
        let failing_ppm = if behind.strangers {
            failing_ppm.max(MILLION - overtakes_ppm(settings))
        } else {
            failing_ppm
        };
        if failing_ppm >= MILLION {
            return None;
        }
        let rounds = rounds_for(failing_ppm);
        let round_us = longest_us.max(timeout.max_us) + 4 * hop_us;
        // An old leader may have to find out that it is alone, and a server that
        // starts again with a lease keeps quiet for a while.
        let start_us = 2 * timeout.max_us;
        let steps = behind.entries + behind.snapshot_parts + 16;
        let Pace { apply_us, load_us } = settings.options.pace;
        // Its own snapshot, one that was on its way, and the leader's latest.
        let load_us = 3 * load_us;
        let step_us = 2 * hop_us + settings.heartbeat_us + apply_us;
        let asking_us: u64 = settings.servers * 2;
        let patience = settings.clients.iter().map(|client| client.timeout_us);
        let travels_us = settings.link.latency.max_us;
        Some(Bounds {
            leader_us: start_us + rounds * round_us,
            leads_us: 2 * timeout.max_us,
            answer_us: asking_us * patience.max().unwrap_or(0)
                + 16 * travels_us
                + timeout.max_us
                // Its entry may have to wait until the slowest has caught up.
                + steps * step_us
                + load_us,
            convergence_us: timeout.max_us + steps * step_us + load_us,
        })
    }
}

/// Settings for all of a core that promise no more than what each has for itself: timeouts
/// as long as the longest, drawn from a span as narrow as the narrowest. `None` when the
/// heartbeats of one would come too late for another.
fn slowest(settings: &ClusterSettings, core: &[ServerId]) -> Option<ClusterSettings> {
    let configs: Vec<Config> = core.iter().map(|&id| settings.config_of(id)).collect();
    let all = || configs.iter();
    let longest = all().map(|own| own.election_timeout_max_us).max()?;
    let spread = |own: &Config| own.election_timeout_max_us - own.election_timeout_min_us;
    let narrowest = all().map(spread).min()?;
    let heartbeat_us = all().map(|own| own.heartbeat_interval_us).max()?;
    let patience_us = all().map(|own| own.election_timeout_min_us).min()?;
    let mut slowest = settings.clone();
    slowest.election_timeout = Span::between(longest - narrowest, longest);
    slowest.heartbeat_us = heartbeat_us;
    slowest.options.pre_vote = all().any(|own| own.pre_vote);
    let paces = || core.iter().map(|&id| settings.pace_of(id));
    slowest.options.pace = Pace {
        apply_us: paces().map(|pace| pace.apply_us).max()?,
        load_us: paces().map(|pace| pace.load_us).max()?,
    };
    (heartbeat_us < patience_us).then_some(slowest)
}

/// How far the slowest server of a core is behind.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Behind {
    /// Entries, counted in messages of one entry.
    pub entries: u64,
    /// The parts that a snapshot of the state machine has.
    pub snapshot_parts: u64,
    /// Some server of the core starts elections without asking another that does, too.
    pub strangers: bool,
}

/// The spread of the timeouts of followers and candidates, and the longest one.
fn candidates_of(settings: &ClusterSettings) -> (u64, u64) {
    let timeout = settings.election_timeout;
    let (low, high, doublings) = match settings.options.backoff {
        Backoff::Redraw => (timeout.min_us, timeout.max_us, 1),
        Backoff::Exponential => (timeout.min_us, timeout.max_us, MOST_DOUBLED),
        Backoff::CandidateRange { min_us, max_us } => (min_us, max_us, 1),
        Backoff::Both { min_us, max_us } => (min_us, max_us, MOST_DOUBLED),
    };
    let spread = (high - low).min(timeout.max_us - timeout.min_us);
    (spread, high * doublings)
}

/// The chance that a follower's timeout is shorter than that of a candidate.
fn overtakes_ppm(settings: &ClusterSettings) -> u64 {
    const SAMPLES: u64 = 64;
    let timeout = settings.election_timeout;
    let (low, high) = match settings.options.backoff {
        Backoff::CandidateRange { min_us, max_us } | Backoff::Both { min_us, max_us } => {
            (min_us, max_us)
        }
        Backoff::Redraw | Backoff::Exponential => (timeout.min_us, timeout.max_us),
    };
    let width = (high - low).max(1);
    let sum: u64 = (0..SAMPLES)
        .map(|sample| {
            let spread = timeout.max_us - timeout.min_us;
            let own = timeout.min_us + spread * (2 * sample + 1) / (2 * SAMPLES);
            high.saturating_sub(own).min(width) * MILLION / width
        })
        .sum();
    sum / SAMPLES
}

/// How many rounds all fail only once in a billion times, if one fails with this chance.
fn rounds_for(failing_ppm: u64) -> u64 {
    let mut all_fail = WHOLE;
    let mut rounds = 0;
    while all_fail > FORGIVEN {
        all_fail = all_fail * u128::from(failing_ppm) / u128::from(MILLION);
        rounds += 1;
    }
    rounds
}
