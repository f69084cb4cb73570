//! Text for the playground's controls, such as the button that crashes a server. The text
//! includes labels, tooltips, and the names of the values and Raft options that the user can
//! choose.

use raftworks_sim::{ResourceLimit, Rule, ServerOverride, Setting};

use super::{ControlId, ControlTopic, DiskCondition, LatencyModel, LinkScope, OptionGroup};
use crate::describe::rule_text;
use crate::t;

/// The text of a control.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ControlText {
    /// The visible label.
    pub label: &'static str,
    /// Short description, used as a tooltip.
    pub title: &'static str,
    /// Additional search keywords.
    pub keywords: &'static str,
}

/// Looks up a [`ControlText`] by message id.
macro_rules! control_text {
    ($id:literal) => {
        ControlText {
            label: t!($id),
            title: t!(concat!($id, ".title")),
            keywords: t!(concat!($id, ".also")),
        }
    };
}

/// Returns the label, tooltip and search keywords of a control.
pub fn control_text(id: ControlId) -> ControlText {
    match id {
        ControlId::Crash => control_text!("control-crash"),
        ControlId::CrashPartialWrites => control_text!("control-crash-keeping"),
        ControlId::CrashTorn => control_text!("control-crash-torn"),
        ControlId::Restart => control_text!("control-restart"),
        ControlId::Pause => control_text!("control-pause"),
        ControlId::Resume => control_text!("control-resume"),
        ControlId::StartElection => control_text!("control-start-election"),
        ControlId::Isolate => control_text!("control-isolate"),
        ControlId::Transfer => control_text!("control-transfer"),
        ControlId::AddVoter => control_text!("control-add-voter"),
        ControlId::AddLearner => control_text!("control-add-learner"),
        ControlId::Remove => control_text!("control-remove"),
        ControlId::Snapshot => control_text!("control-snapshot"),
        ControlId::Wipe => control_text!("control-wipe"),
        ControlId::Readmit => control_text!("control-readmit"),
        ControlId::ForceMembers => control_text!("control-force-members"),
        ControlId::Electable => control_text!("control-may-lead"),
        ControlId::ElectionTimeout => control_text!("control-own-timeout"),
        ControlId::Backup => control_text!("control-backup"),
        ControlId::RollBack => control_text!("control-roll-back"),
        ControlId::DiskState => control_text!("control-disk-state"),
        ControlId::DiskLatency => control_text!("control-disk-latency"),
        ControlId::LoseEntries => control_text!("control-disk-loses"),
        ControlId::ProcessingDelay => control_text!("control-slow"),
        ControlId::ClockRate => control_text!("control-clock-rate"),
        ControlId::ClockAhead => control_text!("control-clock-ahead"),
        ControlId::ClockBack => control_text!("control-clock-back"),
        ControlId::ResetClock => control_text!("control-clock-reset"),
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
        ControlId::Duplication => control_text!("control-repeat"),
        ControlId::Corrupt => control_text!("control-corrupt"),
        ControlId::Stragglers => control_text!("control-stragglers"),
        ControlId::Bandwidth => control_text!("control-bandwidth"),
        ControlId::Capacity => control_text!("control-capacity"),
        ControlId::ResetLink => control_text!("control-reset-link"),
        ControlId::IsolateLeader => control_text!("control-isolate-leader"),
        ControlId::PartitionMajority => control_text!("control-majority"),
        ControlId::CutLeaderOutbound => control_text!("control-leader-mute"),
        ControlId::CutLeaderInbound => control_text!("control-leader-deaf"),
        ControlId::FlapLeaderLinks => control_text!("control-leader-flaps"),
        ControlId::Bridge => control_text!("control-bridge"),
        ControlId::Ring => control_text!("control-ring"),
        ControlId::Chain => control_text!("control-chain"),
        ControlId::HealAll => control_text!("control-heal-all"),
        ControlId::SynchronizeTimers => control_text!("control-timers-together"),
        ControlId::StaggerTimers => control_text!("control-timers-apart"),
        ControlId::AllStartElection => control_text!("control-all-start-election"),
        ControlId::Resend => control_text!("control-send-again"),
        ControlId::Abandon => control_text!("control-abandon"),
        ControlId::Servers => control_text!("control-servers"),
        ControlId::AddClient => control_text!("control-add-client"),
        ControlId::RemoveClient => control_text!("control-remove-client"),
        ControlId::ClientLoop => control_text!("control-client-loop"),
        ControlId::ClientPause => control_text!("control-client-pause"),
        ControlId::ClientOutstanding => control_text!("control-client-open"),
        ControlId::ClientTimeout => control_text!("control-client-timeout"),
        ControlId::ClientKeys => control_text!("control-client-keys"),
        ControlId::ClientKeyDistribution => control_text!("control-client-spread"),
        ControlId::ClientReads => control_text!("control-client-reads"),
        ControlId::ClientReadMode => control_text!("control-client-read-mode"),
        ControlId::ClientCas => control_text!("control-client-cas"),
        ControlId::ClientRetry => control_text!("control-client-retry"),
        ControlId::ClientDuplicate => control_text!("control-client-duplicate"),
        ControlId::ClientAbandonRate => control_text!("control-client-gives-up"),
    }
}

/// Returns the heading of a group of controls.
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

/// Returns the name of a disk condition.
pub fn disk_condition(condition: DiskCondition) -> &'static str {
    match condition {
        DiskCondition::Healthy => t!("controls-disk-healthy"),
        DiskCondition::Stuck => t!("controls-disk-stuck"),
        DiskCondition::Full => t!("controls-disk-full"),
        DiskCondition::Failing => t!("controls-disk-failing"),
        DiskCondition::Lying => t!("controls-disk-lying"),
        DiskCondition::Corrupt => t!("controls-disk-corrupt"),
    }
}

/// Returns the label of `scope` for the link between servers `a` and `b`.
pub fn scope(scope: LinkScope, a: u64, b: u64) -> String {
    match scope {
        LinkScope::Forward => format!("{a} → {b}"),
        LinkScope::Reverse => format!("{b} → {a}"),
        LinkScope::Both => t!("controls-both-ways").to_owned(),
        LinkScope::All => t!("controls-all-links").to_owned(),
    }
}

/// Returns the name of a latency distribution.
pub fn latency_model(model: LatencyModel) -> &'static str {
    match model {
        LatencyModel::Constant => t!("controls-latency-constant"),
        LatencyModel::Uniform => t!("controls-latency-uniform"),
        LatencyModel::LogNormal => t!("controls-latency-log-normal"),
    }
}

/// The text of a Raft option.
#[derive(Clone, Copy)]
pub struct OptionText {
    /// The visible label.
    pub label: &'static str,
    /// Description of the option's purpose. Empty for rules.
    pub purpose: &'static str,
    /// Additional search keywords.
    pub keywords: &'static str,
}

/// Looks up an [`OptionText`] by message id.
macro_rules! option_text {
    ($id:literal) => {
        OptionText {
            label: t!($id),
            purpose: t!(concat!($id, ".purpose")),
            keywords: t!(concat!($id, ".also")),
        }
    };
}

/// Returns the label, purpose and search keywords of an option. For a rule, the label is the
/// sentence that states the rule.
pub fn option_text(setting: Setting) -> OptionText {
    match setting {
        Setting::PreVote(_) => option_text!("option-pre-vote"),
        Setting::CheckQuorum(_) => option_text!("option-check-quorum"),
        Setting::Stickiness(_) => option_text!("option-stickiness"),
        Setting::CatchUp(_) => option_text!("option-catch-up"),
        Setting::Lease(_) => option_text!("option-lease"),
        Setting::Backoff(_) => option_text!("option-backoff"),
        Setting::Batch(_) => option_text!("option-batch"),
        Setting::Window(_) => option_text!("option-window"),
        Setting::Snapshots(_) => option_text!("option-snapshots"),
        Setting::Trailing(_) => option_text!("option-trailing"),
        Setting::Chunk(_) => option_text!("option-chunk"),
        Setting::ReadTimeout(_) => option_text!("option-read-timeout"),
        Setting::Limit(limit, _) => match limit {
            ResourceLimit::UncommittedEntries => option_text!("option-limit-uncommitted-entries"),
            ResourceLimit::UncommittedBytes => option_text!("option-limit-uncommitted-bytes"),
            ResourceLimit::LogEntries => option_text!("option-limit-log-entries"),
            ResourceLimit::CommandBytes => option_text!("option-limit-command-bytes"),
            ResourceLimit::MessageBytes => option_text!("option-limit-message-bytes"),
            ResourceLimit::InFlightBytes => option_text!("option-limit-in-flight-bytes"),
            ResourceLimit::Reads => option_text!("option-limit-reads"),
            ResourceLimit::Snapshots => option_text!("option-limit-snapshots-sent"),
            ResourceLimit::SnapshotBytes => option_text!("option-limit-snapshot-bytes"),
            ResourceLimit::SnapshotParts => option_text!("option-limit-snapshot-chunks"),
            ResourceLimit::MessagesPerSecond => option_text!("option-limit-messages-per-second"),
        },
        Setting::ElectionTimeout(_) => option_text!("option-election-timeout"),
        Setting::Heartbeat(_) => option_text!("option-heartbeat"),
        Setting::Apply(_) => option_text!("option-apply"),
        Setting::Load(_) => option_text!("option-load"),
        Setting::PollDelay(_) => option_text!("option-poll-delay"),
        Setting::ApiFuzzing(_) => option_text!("option-api-fuzzing"),
        Setting::Protection(_) => option_text!("option-protection"),
        Setting::Override(_, server_override) => match server_override {
            ServerOverride::ElectionTimeout(_) => option_text!("option-election-timeout"),
            ServerOverride::Heartbeat(_) => option_text!("option-heartbeat"),
            ServerOverride::PreVote(_) => option_text!("option-pre-vote"),
            ServerOverride::CheckQuorum(_) => option_text!("option-check-quorum"),
            ServerOverride::Stickiness(_) => option_text!("option-stickiness"),
            ServerOverride::Campaign(_) => option_text!("option-campaign"),
            ServerOverride::Apply(_) => option_text!("option-apply"),
            ServerOverride::Load(_) => option_text!("option-load"),
            ServerOverride::Rule(rule, _) => rule_option(Rule::Raft(rule)),
        },
        Setting::Rule(rule, _) => rule_option(rule),
    }
}

fn rule_option(rule: Rule) -> OptionText {
    let text = rule_text(rule);
    OptionText {
        label: text.sentence,
        purpose: "",
        keywords: text.keywords,
    }
}

/// Returns the heading of a group of Raft options.
pub fn option_group(group: OptionGroup) -> &'static str {
    match group {
        OptionGroup::Elections => t!("options-group-elections"),
        OptionGroup::Replication => t!("options-group-replication"),
        OptionGroup::SnapshotsAndReads => t!("options-group-snapshots-and-reads"),
        OptionGroup::Limits => t!("options-group-limits"),
    }
}
