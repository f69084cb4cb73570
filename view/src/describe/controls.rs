//! What can be done to the cluster: the names of all controls and of their values.

use crate::controls::{ControlId, ControlTopic, DiskCondition, LatencyModel, LinkScope};
use crate::t;

/// What a control is called.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ControlText {
    pub label: &'static str,
    /// What it does, in a few words.
    pub title: &'static str,
    /// What people type to find it, besides its label.
    pub also: &'static str,
}

/// Looks up a [`ControlText`] by message id.
macro_rules! control_text {
    ($id:literal) => {
        ControlText {
            label: t!($id),
            title: t!(concat!($id, ".title")),
            also: t!(concat!($id, ".also")),
        }
    };
}

/// A condition of a disk, and what follows from it.
#[derive(Clone, Copy)]
pub struct DiskText {
    pub name: &'static str,
    pub consequence: &'static str,
}

/// Looks up a [`DiskText`] by message id.
macro_rules! disk_text {
    ($id:literal) => {
        DiskText {
            name: t!($id),
            consequence: t!(concat!($id, ".consequence")),
        }
    };
}

/// What a control is called, what it does, and what people type to find it.
pub fn control_text(id: ControlId) -> ControlText {
    match id {
        ControlId::Crash => control_text!("control-crash"),
        ControlId::CrashKeeping => control_text!("control-crash-keeping"),
        ControlId::CrashTorn => control_text!("control-crash-torn"),
        ControlId::Restart => control_text!("control-restart"),
        ControlId::Pause => control_text!("control-pause"),
        ControlId::Resume => control_text!("control-resume"),
        ControlId::StartElection => control_text!("control-start-election"),
        ControlId::Isolate => control_text!("control-isolate"),
        ControlId::Transfer => control_text!("control-transfer"),
        ControlId::AddVoter => control_text!("control-add-voter"),
        ControlId::AddLearner => control_text!("control-add-learner"),
        ControlId::AddWitness => control_text!("control-add-witness"),
        ControlId::Remove => control_text!("control-remove"),
        ControlId::Snapshot => control_text!("control-snapshot"),
        ControlId::Wipe => control_text!("control-wipe"),
        ControlId::Readmit => control_text!("control-readmit"),
        ControlId::ForceMembers => control_text!("control-force-members"),
        ControlId::MayLead => control_text!("control-may-lead"),
        ControlId::OwnTimeout => control_text!("control-own-timeout"),
        ControlId::Backup => control_text!("control-backup"),
        ControlId::RollBack => control_text!("control-roll-back"),
        ControlId::DiskState => control_text!("control-disk-state"),
        ControlId::DiskTakes => control_text!("control-disk-takes"),
        ControlId::DiskLoses => control_text!("control-disk-loses"),
        ControlId::Slow => control_text!("control-slow"),
        ControlId::ClockRate => control_text!("control-clock-rate"),
        ControlId::ClockAhead => control_text!("control-clock-ahead"),
        ControlId::ClockBack => control_text!("control-clock-back"),
        ControlId::ClockRight => control_text!("control-clock-right"),
        ControlId::Priority => control_text!("control-priority"),
        ControlId::Drop => control_text!("control-drop"),
        ControlId::Duplicate => control_text!("control-duplicate"),
        ControlId::Hold => control_text!("control-hold"),
        ControlId::Release => control_text!("control-release"),
        ControlId::Delay => control_text!("control-delay"),
        ControlId::Deliver => control_text!("control-deliver"),
        ControlId::Cut => control_text!("control-cut"),
        ControlId::Restore => control_text!("control-restore"),
        ControlId::Clog => control_text!("control-clog"),
        ControlId::Unclog => control_text!("control-unclog"),
        ControlId::Flap => control_text!("control-flap"),
        ControlId::LatencyModel => control_text!("control-latency-model"),
        ControlId::Latency => control_text!("control-latency"),
        ControlId::Jitter => control_text!("control-jitter"),
        ControlId::Loss => control_text!("control-loss"),
        ControlId::Repeat => control_text!("control-repeat"),
        ControlId::Corrupt => control_text!("control-corrupt"),
        ControlId::Stragglers => control_text!("control-stragglers"),
        ControlId::Bandwidth => control_text!("control-bandwidth"),
        ControlId::Capacity => control_text!("control-capacity"),
        ControlId::PlainLink => control_text!("control-plain-link"),
        ControlId::IsolateLeader => control_text!("control-isolate-leader"),
        ControlId::Majority => control_text!("control-majority"),
        ControlId::LeaderMute => control_text!("control-leader-mute"),
        ControlId::LeaderDeaf => control_text!("control-leader-deaf"),
        ControlId::LeaderFlaps => control_text!("control-leader-flaps"),
        ControlId::Bridge => control_text!("control-bridge"),
        ControlId::Ring => control_text!("control-ring"),
        ControlId::Chain => control_text!("control-chain"),
        ControlId::HealAll => control_text!("control-heal-all"),
        ControlId::TimersTogether => control_text!("control-timers-together"),
        ControlId::TimersApart => control_text!("control-timers-apart"),
        ControlId::AllStartElection => control_text!("control-all-start-election"),
        ControlId::SendAgain => control_text!("control-send-again"),
        ControlId::Abandon => control_text!("control-abandon"),
        ControlId::Servers => control_text!("control-servers"),
        ControlId::AddClient => control_text!("control-add-client"),
        ControlId::RemoveClient => control_text!("control-remove-client"),
        ControlId::ClientLoop => control_text!("control-client-loop"),
        ControlId::ClientPause => control_text!("control-client-pause"),
        ControlId::ClientOpen => control_text!("control-client-open"),
        ControlId::ClientTimeout => control_text!("control-client-timeout"),
        ControlId::ClientKeys => control_text!("control-client-keys"),
        ControlId::ClientSpread => control_text!("control-client-spread"),
        ControlId::ClientReads => control_text!("control-client-reads"),
        ControlId::ClientReadMode => control_text!("control-client-read-mode"),
        ControlId::ClientCas => control_text!("control-client-cas"),
        ControlId::ClientRetry => control_text!("control-client-retry"),
        ControlId::ClientDuplicate => control_text!("control-client-duplicate"),
        ControlId::ClientGivesUp => control_text!("control-client-gives-up"),
    }
}

/// What controls that belong together are about.
pub fn topic(topic: ControlTopic) -> &'static str {
    match topic {
        ControlTopic::Network => t!("controls-topic-network"),
        ControlTopic::Partitions => t!("controls-topic-partitions"),
        ControlTopic::Damage => t!("controls-topic-damage"),
        ControlTopic::Disk => t!("controls-topic-disk"),
        ControlTopic::Clock => t!("controls-topic-clock"),
        ControlTopic::Timers => t!("controls-topic-timers"),
        ControlTopic::Setup => t!("controls-topic-setup"),
    }
}

/// The condition of a disk.
pub fn disk_condition(condition: DiskCondition) -> DiskText {
    match condition {
        DiskCondition::Healthy => disk_text!("controls-disk-healthy"),
        DiskCondition::Stuck => disk_text!("controls-disk-stuck"),
        DiskCondition::Full => disk_text!("controls-disk-full"),
        DiskCondition::Failing => disk_text!("controls-disk-failing"),
        DiskCondition::Lying => disk_text!("controls-disk-lying"),
        DiskCondition::Corrupt => disk_text!("controls-disk-rotten"),
    }
}

/// Which links the dials turn, of a link between these two.
pub fn scope(scope: LinkScope, a: u64, b: u64) -> String {
    match scope {
        LinkScope::Forward => format!("{a} → {b}"),
        LinkScope::Reverse => format!("{b} → {a}"),
        LinkScope::Both => t!("controls-both-ways").to_owned(),
        LinkScope::All => t!("controls-all-links").to_owned(),
    }
}

/// How latencies are drawn.
pub fn latency_model(model: LatencyModel) -> &'static str {
    match model {
        LatencyModel::Constant => t!("controls-latency-constant"),
        LatencyModel::Uniform => t!("controls-latency-uniform"),
        LatencyModel::LogNormal => t!("controls-latency-log-normal"),
    }
}
