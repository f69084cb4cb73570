//! Turns the assessed timeout ranges into advice, and describes that advice.

use raftworks_sim::Setting;
use raftworks_view::i18n;

use crate::experiment::statistics::{Sample, Statistic};
use crate::failover::cluster::Cluster;
use crate::t;

/// The highest acceptable number of spurious timeouts per year.
pub const MAX_SPURIOUS_PER_YEAR: f64 = 1.0;

/// The highest ratio of median failover times that justifies a change.
const MAX_FAILOVER_RATIO: f64 = 0.9;

/// The conclusion of a [`TimeoutSearch`](super::TimeoutSearch).
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum TimeoutAdvice {
    /// Use the best candidate. There is no current range to compare it with.
    Use,
    /// Switch, because only the best candidate stays within [`MAX_SPURIOUS_PER_YEAR`].
    FewerSpuriousTimeouts,
    /// Switch, because the median failover time is significantly and at least 10% lower.
    FasterFailover,
    /// Keep the current range. It stays within [`MAX_SPURIOUS_PER_YEAR`], most of its failovers
    /// complete, and the best candidate is not clearly faster.
    Keep,
    /// No advice: the cluster has no quorum left once its leader has crashed.
    NoQuorumAfterCrash,
    /// No advice: no candidate stays within [`MAX_SPURIOUS_PER_YEAR`].
    Unreliable,
    /// No advice: even with the best candidate, most failovers did not complete.
    NoFailover,
}

/// The result of a [`TimeoutSearch`](super::TimeoutSearch).
#[derive(Clone, PartialEq, Debug)]
pub struct TimeoutReport {
    /// The conclusion.
    pub advice: TimeoutAdvice,
    /// The best candidate, if there is a usable one.
    pub best: Option<TimeoutAssessment>,
    /// The range in use, if there is one.
    pub current: Option<TimeoutAssessment>,
}

/// The behavior of a cluster with one timeout range.
#[derive(Clone, PartialEq, Debug)]
pub struct TimeoutAssessment {
    /// The cluster with that range.
    pub cluster: Cluster,
    /// A pessimistic estimate of how often a server times out although the leader is healthy: the
    /// calculated bound, or the simulated rate if that is higher.
    pub spurious_per_year: f64,
    /// The failover times after a crash of the leader.
    pub failover_ms: Sample,
}

fn advise(
    fastest: Option<&TimeoutAssessment>,
    current: Option<&TimeoutAssessment>,
) -> TimeoutAdvice {
    if let Some(fastest) = fastest
        && fastest.is_usable()
    {
        compare(fastest, current)
    } else if current.is_some_and(TimeoutAssessment::is_usable) {
        TimeoutAdvice::Keep
    } else if fastest.is_some_and(|fastest| !fastest.fails_over()) {
        TimeoutAdvice::NoFailover
    } else {
        TimeoutAdvice::Unreliable
    }
}

/// Chooses between a usable candidate and the current range.
fn compare(best: &TimeoutAssessment, current: Option<&TimeoutAssessment>) -> TimeoutAdvice {
    let Some(current) = current else {
        return TimeoutAdvice::Use;
    };

    let ratio = best
        .failover_ms
        .ratio_to(&current.failover_ms, Statistic::MEDIAN);
    if !current.fails_over() {
        TimeoutAdvice::FasterFailover
    } else if !current.is_stable() {
        TimeoutAdvice::FewerSpuriousTimeouts
    } else if ratio.is_significant() && ratio.value <= MAX_FAILOVER_RATIO {
        TimeoutAdvice::FasterFailover
    } else {
        TimeoutAdvice::Keep
    }
}

impl TimeoutAdvice {
    /// Gives the reason for the advice.
    pub fn reason(self) -> &'static str {
        match self {
            TimeoutAdvice::Use => t!("timeouts-reason-best"),
            TimeoutAdvice::FewerSpuriousTimeouts => t!("timeouts-reason-spurious"),
            TimeoutAdvice::FasterFailover => t!("timeouts-reason-faster"),
            TimeoutAdvice::Keep => t!("timeouts-reason-keep"),
            TimeoutAdvice::NoQuorumAfterCrash => t!("timeouts-reason-no-quorum"),
            TimeoutAdvice::Unreliable => t!("timeouts-reason-unreliable"),
            TimeoutAdvice::NoFailover => t!("timeouts-reason-no-failover"),
        }
    }
}

impl TimeoutReport {
    pub(super) fn new(
        fastest: Option<TimeoutAssessment>,
        current: Option<TimeoutAssessment>,
    ) -> TimeoutReport {
        TimeoutReport {
            advice: advise(fastest.as_ref(), current.as_ref()),
            best: fastest.filter(TimeoutAssessment::is_usable),
            current,
        }
    }

    /// Returns the range to switch to, if there is one.
    pub fn recommended(&self) -> Option<&TimeoutAssessment> {
        if self.advice == TimeoutAdvice::Keep {
            return None;
        }
        self.best.as_ref()
    }

    /// Returns the per-server timers of `running` that must be removed to follow the advice.
    pub fn obsolete_overrides(&self, running: &Cluster) -> Vec<Setting> {
        let Some(chosen) = self.recommended().or(self.current.as_ref()) else {
            return Vec::new();
        };

        let kept = chosen.cluster.timer_overrides();
        let mut overrides = running.timer_overrides();
        overrides.retain(|setting| !kept.contains(setting));
        overrides
    }

    /// Says what the advice means for the per-server timers of `running`.
    pub fn describe_overrides(&self, running: &Cluster) -> Vec<String> {
        let obsolete = self.obsolete_overrides(running);
        let mut kept = running.timer_overrides();
        kept.retain(|setting| !obsolete.contains(setting));

        let mut sentences = Vec::new();
        if !obsolete.is_empty() {
            sentences.push(t!(
                "timeouts-remove-overrides",
                settings = list_settings(&obsolete)
            ));
        }
        if !kept.is_empty() {
            sentences.push(t!(
                "timeouts-keep-overrides",
                settings = list_settings(&kept)
            ));
        }
        sentences
    }

    /// Returns the assessed ranges with their labels, starting with the one to use.
    pub fn assessments(&self) -> Vec<(&'static str, &TimeoutAssessment)> {
        let mut assessments = Vec::new();
        if let Some(recommended) = self.recommended() {
            assessments.push((t!("timeouts-recommended"), recommended));
        }
        if let Some(current) = &self.current {
            assessments.push((t!("timeouts-current"), current));
        }
        assessments
    }
}

fn list_settings(settings: &[Setting]) -> String {
    let lines: Vec<String> = settings.iter().map(Setting::to_string).collect();
    lines.join("; ")
}

impl TimeoutAssessment {
    /// Formats the spurious timeouts per year, rounded up to two significant digits.
    pub fn spurious_text(&self) -> String {
        i18n::decimal(self.spurious_bound(), 1)
    }

    fn spurious_bound(&self) -> f64 {
        let unit = 10_f64.powf(self.spurious_per_year.max(1.0).log10().floor() - 1.0);
        (self.spurious_per_year / unit).ceil() * unit
    }

    fn is_usable(&self) -> bool {
        self.is_stable() && self.fails_over()
    }

    fn is_stable(&self) -> bool {
        self.spurious_per_year <= MAX_SPURIOUS_PER_YEAR
    }

    /// Returns whether at least half of the failovers completed.
    fn fails_over(&self) -> bool {
        self.failover_ms.quantile(0.5).is_finite()
    }
}
