//! Controls for the Raft options, such as pre-vote and the heartbeat interval, grouped by topic.

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::{
    Action, Backoff, ClusterSettings, DelayDistribution, LIMITS, PROTECTIONS, ResourceLimit,
    ServerId, Setting,
};

use super::{Control, ControlChoice, ControlInput, labels};
use crate::t;

/// A Raft option with its control and description.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct OptionView {
    /// The option and its current value.
    pub setting: Setting,
    /// The control that changes the option.
    pub control: Control,
    /// Description of the option's purpose.
    pub purpose: &'static str,
}

/// The heading of a group of Raft options.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum OptionGroup {
    /// Election behavior and timing.
    Elections,
    /// Log replication and catch-up of new members.
    Replication,
    /// Snapshots, and reads that bypass the log.
    SnapshotsAndReads,
    /// Resource limits, beyond which work is refused or delayed.
    Limits,
}

/// Returns all Raft options with their current values, by group.
pub fn options(world: &ScenarioWorld) -> Vec<(OptionGroup, Vec<OptionView>)> {
    let cluster = world.settings();
    let (current, first) = (&cluster.options, cluster.server_config(ServerId(1)));
    let groups = [
        (
            OptionGroup::Elections,
            vec![
                Setting::PreVote(current.pre_vote),
                Setting::CheckQuorum(current.check_quorum),
                Setting::Stickiness(current.stickiness),
                Setting::Backoff(current.backoff),
                Setting::ElectionTimeout(cluster.election_timeout),
                Setting::Heartbeat(cluster.heartbeat_us),
            ],
        ),
        (
            OptionGroup::Replication,
            vec![
                Setting::Batch(current.batch),
                Setting::Window(current.window),
                Setting::CatchUp(current.catch_up),
                Setting::Protection(current.protection),
            ],
        ),
        (
            OptionGroup::SnapshotsAndReads,
            vec![
                Setting::Snapshots(current.snapshot_every),
                Setting::Trailing(current.trailing),
                Setting::Chunk(current.chunk_bytes),
                Setting::Apply(current.apply_latency.apply_us),
                Setting::Load(current.apply_latency.load_us),
                Setting::Lease(current.lease_drift_ppm),
                Setting::ReadTimeout(first.read_timeout_us),
            ],
        ),
        (
            OptionGroup::Limits,
            LIMITS
                .map(|limit| Setting::Limit(limit, limit.value_in(&first)))
                .to_vec(),
        ),
    ];
    let view = |setting| view(world, setting);
    let groups = groups.into_iter();
    groups
        .map(|(group, settings)| (group, settings.into_iter().map(view).collect()))
        .collect()
}

fn view(world: &ScenarioWorld, setting: Setting) -> OptionView {
    let text = labels::option_text(setting);
    let (key, current) = name_and_value(setting);
    OptionView {
        setting,
        control: Control {
            key,
            label: text.label.to_owned(),
            title: "",
            keywords: text.keywords,
            input: input(world, setting, current),
            enabled: true,
        },
        purpose: text.purpose,
    }
}

/// Splits a setting's scenario syntax into name and value, such as `limit reads` and `4096`.
fn name_and_value(setting: Setting) -> (String, String) {
    let text = setting.to_string();
    let name_len = match setting {
        Setting::Override(..) => 3,
        Setting::Limit(..) => 2,
        _ => 1,
    };
    let end = text.match_indices(' ').nth(name_len - 1);
    let (key, value) = text.split_at(end.map_or(text.len(), |(end, _)| end));
    (key.to_owned(), value.trim_start().to_owned())
}

fn input(world: &ScenarioWorld, setting: Setting, current: String) -> ControlInput {
    let checkbox = |on, toggled| ControlInput::Checkbox {
        on,
        toggle: Action::Switch(toggled).into(),
    };
    match setting {
        Setting::PreVote(on) => checkbox(on, Setting::PreVote(!on)),
        Setting::CheckQuorum(on) => checkbox(on, Setting::CheckQuorum(!on)),
        Setting::Stickiness(on) => checkbox(on, Setting::Stickiness(!on)),
        Setting::CatchUp(on) => checkbox(on, Setting::CatchUp(!on)),
        Setting::Rule(rule, on) => checkbox(on, Setting::Rule(rule, !on)),
        Setting::Backoff(_) => ControlInput::Select {
            current,
            choices: backoff_choices(world.settings()),
        },
        setting => {
            let choice = |preset| {
                ControlChoice::new(name_and_value(preset).1, Action::Switch(preset).into())
            };
            let choices = presets(setting).into_iter().map(choice).collect();
            ControlInput::Slider { current, choices }
        }
    }
}

/// Returns the preset values of an option's slider.
fn presets(setting: Setting) -> Vec<Setting> {
    const MS: u64 = 1_000;
    let timeout = |(min_ms, max_ms)| {
        Setting::ElectionTimeout(DelayDistribution::between(min_ms * MS, max_ms * MS))
    };
    match setting {
        Setting::Lease(_) => {
            let drifts = [0, 1_000, 10_000, 50_000, 100_000, 500_000].map(Some);
            let all = [None].into_iter().chain(drifts);
            all.map(Setting::Lease).collect()
        }
        Setting::Protection(_) => PROTECTIONS.map(Setting::Protection).to_vec(),
        Setting::Batch(_) => [1, 4, 16, 64, 256, 1_000].map(Setting::Batch).to_vec(),
        Setting::Window(_) => [1, 2, 4, 16, 64, 256].map(Setting::Window).to_vec(),
        Setting::Snapshots(_) => {
            let every = [5, 10, 20, 50, 100, 1_000].map(Some);
            let all = [None].into_iter().chain(every);
            all.map(Setting::Snapshots).collect()
        }
        Setting::Trailing(_) => [0, 5, 10, 50, 100].map(Setting::Trailing).to_vec(),
        Setting::Chunk(_) => [16, 64, 256, 1_024, 4_096, 65_536]
            .map(Setting::Chunk)
            .to_vec(),
        Setting::Apply(_) => [0, 1, 2, 5, 10, 20, 50]
            .map(|ms| Setting::Apply(ms * MS))
            .to_vec(),
        Setting::Load(_) => [0, 50, 100, 200, 500, 1_000]
            .map(|ms| Setting::Load(ms * MS))
            .to_vec(),
        Setting::ReadTimeout(_) => [50, 100, 200, 300, 500, 1_000, 2_000]
            .map(|ms| Setting::ReadTimeout(ms * MS))
            .to_vec(),
        Setting::Heartbeat(_) => [10, 20, 30, 50, 75, 100, 140]
            .map(|ms| Setting::Heartbeat(ms * MS))
            .to_vec(),
        Setting::ElectionTimeout(_) => [
            (50, 100),
            (75, 150),
            (100, 200),
            (150, 155),
            (150, 200),
            (150, 300),
            (300, 600),
            (500, 1_000),
        ]
        .map(timeout)
        .to_vec(),
        Setting::Limit(limit, _) => {
            let max = limit_presets(limit).iter();
            max.map(|&max| Setting::Limit(limit, max)).collect()
        }
        _ => Vec::new(),
    }
}

fn limit_presets(limit: ResourceLimit) -> &'static [u64] {
    match limit {
        ResourceLimit::CommandBytes | ResourceLimit::MessageBytes => {
            &[16, 256, 4_096, 65_536, 1 << 20]
        }
        ResourceLimit::InFlightBytes => &[256, 4_096, 65_536, 1 << 20, 1 << 24],
        ResourceLimit::UncommittedEntries => &[1, 4, 16, 64, 1_024, 65_536],
        ResourceLimit::UncommittedBytes => &[64, 1_024, 65_536, 1 << 20, 1 << 26],
        ResourceLimit::LogEntries => &[10, 100, 1_000, 10_000, 1 << 24],
        ResourceLimit::Reads => &[1, 4, 16, 256, 4_096],
        ResourceLimit::Snapshots => &[1, 2, 4],
        ResourceLimit::SnapshotBytes => &[64, 1_024, 65_536, 1 << 20, 1 << 30],
        ResourceLimit::SnapshotParts => &[1, 4, 16, 64],
        ResourceLimit::MessagesPerSecond => &[20, 50, 100, 200, 1_000, 10_000, 1_000_000],
    }
}

/// Returns the four backoff strategies. The separate range for candidates defaults to 15% of the
/// election timeout, which measured well for round trips of a few milliseconds.
fn backoff_choices(settings: &ClusterSettings) -> Vec<ControlChoice> {
    let timeout = settings.election_timeout;
    let (min_us, max_us) = match settings.options.backoff {
        Backoff::CandidateRange { min_us, max_us } | Backoff::Both { min_us, max_us } => {
            (min_us, max_us)
        }
        _ => (timeout.min_us * 3 / 20, timeout.max_us * 3 / 20),
    };
    let (min_us, max_us) = (min_us.max(1), max_us.max(1));
    let all = [
        (Backoff::Redraw, t!("controls-backoff-redraw")),
        (Backoff::Exponential, t!("controls-backoff-exponential")),
        (
            Backoff::CandidateRange { min_us, max_us },
            t!("controls-backoff-range"),
        ),
        (
            Backoff::Both { min_us, max_us },
            t!("controls-backoff-both"),
        ),
    ];
    let choice = |(backoff, name): (Backoff, &str)| ControlChoice {
        value: name_and_value(Setting::Backoff(backoff)).1,
        name: name.to_owned(),
        effect: Action::Switch(Setting::Backoff(backoff)).into(),
    };
    all.map(choice).to_vec()
}
