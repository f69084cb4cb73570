//! Builds the controls that the playground shows when the user selects a server, such as buttons to
//! crash or restart it. The controls for the whole cluster reuse this module's disk and clock
//! settings.

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::notation::{DisplayMicros, OrOff, Percent};
use raftworks_sim::world::availability::{Contribution, QuorumAnalysis};
use raftworks_sim::{
    Action, ClockFault, DelayDistribution, DiskFault, DiskState, Fault, Host, InFlightPolicy,
    Index, MemberChange, MemberSettings, Selector, ServerId, ServerOverride, Setting,
    SurvivingWrites,
};

use super::{
    Control, ControlChoice, ControlEffect, ControlGroup, ControlId, ControlInput, ControlTopic,
    common_value, group, labels,
};
use crate::panels::members::{MemberRole, effective_configuration, is_regressed, member_role};

pub(super) fn groups(world: &ScenarioWorld, host: &Host) -> Vec<ControlGroup> {
    let target = Selector::Server(host.id());
    vec![
        group(None, true, basic_controls(host, &target)),
        group(None, true, admin_controls(world, host, &target)),
        group(
            Some(ControlTopic::Disk),
            false,
            tuning_controls(world, host, &target),
        ),
        group(
            Some(ControlTopic::Damage),
            false,
            data_loss_controls(host, &target),
        ),
        group(Some(ControlTopic::Clock), false, clocks(world, &target)),
    ]
}

/// Returns the most common controls: crash, restart, pause, campaign and isolate.
fn basic_controls(host: &Host, target: &Selector) -> Vec<Control> {
    let button = |id, action: fn(Selector) -> Action| Control::button(id, action(target.clone()));
    let mut controls = Vec::new();
    if host.is_up() {
        controls.push(button(ControlId::Crash, Action::Crash));
        controls.push(if host.is_paused() {
            button(ControlId::Resume, Action::Resume)
        } else {
            button(ControlId::Pause, Action::Pause)
        });
        let can_campaign = !host.is_leader() && !host.is_paused();
        controls.push(button(ControlId::StartElection, Action::Campaign).enabled_if(can_campaign));
    } else {
        controls.push(button(ControlId::Restart, Action::Restart));
    }
    controls.push(button(ControlId::Isolate, isolate));
    controls
}

/// Returns an action that isolates `target` and leaves the links between other servers unchanged.
pub(super) fn isolate(target: Selector) -> Action {
    Action::Partition(vec![vec![target]], InFlightPolicy::Drop)
}

/// Returns the operator controls, such as leadership transfer, membership changes and snapshots.
fn admin_controls(world: &ScenarioWorld, host: &Host, target: &Selector) -> Vec<Control> {
    let button = |id, action: fn(Selector) -> Action| Control::button(id, action(target.clone()));
    let change = |id, change| Control::button(id, Action::Change { change, by: None });
    let id = host.id();
    let role = effective_configuration(world).map_or(MemberRole::NonMember, |configuration| {
        member_role(configuration, id)
    });
    let voter = || {
        change(ControlId::AddVoter, MemberChange::AddVoter(id.into()))
            .enabled_if(can_promote(world, id))
    };
    let learner = || change(ControlId::AddLearner, MemberChange::AddLearner(id.into()));
    let remove = || change(ControlId::Remove, MemberChange::Remove(id.into()));
    let can_lead = host.is_up() && !host.is_leader() && role == MemberRole::Voter;
    let transfer = |to| Action::Transfer { to, by: None };
    let mut controls = vec![button(ControlId::Transfer, transfer).enabled_if(can_lead)];
    controls.extend(match role {
        MemberRole::Voter => vec![learner(), remove()],
        MemberRole::Learner => vec![voter(), remove()],
        MemberRole::NonMember => vec![learner(), voter()],
    });
    controls.push(button(ControlId::Snapshot, Action::Snapshot).enabled_if(host.is_up()));
    controls.push(button(ControlId::Wipe, Action::Wipe));
    if is_regressed(world, id) {
        controls.push(button(ControlId::Readmit, Action::Readmit));
    }
    controls.extend(
        force_members(world, host).map(|effect| Control::button(ControlId::ForceMembers, effect)),
    );
    controls
}

/// Returns whether the leader is ready to make server `id` a voter.
fn can_promote(world: &ScenarioWorld, id: ServerId) -> bool {
    let leader = world.leader().and_then(|leader| world.host(leader));
    let leader = leader.filter(|host| host.is_running()).map(Host::node);
    leader.is_some_and(|node| {
        // With a rule disabled, the leader may accept a change that it should have refused.
        (node.accepts_membership_change() || !world.settings().options.rules.never_disabled())
            && (node.has_caught_up(id) || !node.config().require_catch_up)
    })
}

/// Returns an action that forces the configuration down to the voters that `host` can reach. It is
/// offered only if those voters are not a quorum and `host` can campaign.
fn force_members(world: &ScenarioWorld, host: &Host) -> Option<Action> {
    let (analysis, configuration) = (QuorumAnalysis::new(world), host.node().configuration());
    let is_reachable = |id: ServerId| analysis.can_contribute(host.id(), id, Contribution::Vote);
    if !is_reachable(host.id())
        || !host.node().may_campaign()
        || configuration.is_quorum(is_reachable)
    {
        return None;
    }
    let reachable = configuration
        .voters()
        .iter()
        .copied()
        .filter(|id| is_reachable(*id));
    let members = MemberSettings {
        voters: reachable.collect(),
        ..MemberSettings::default()
    };
    let on = Selector::Server(host.id());
    Some(Action::ForceMembers { members, on })
}

/// Returns the controls for crashes with partial writes, backups and data loss.
fn data_loss_controls(host: &Host, target: &Selector) -> Vec<Control> {
    let target = || target.clone();
    let crash = |writes, torn| {
        let surviving = SurvivingWrites { writes, torn };
        Action::Fault(Fault::Crash {
            target: target(),
            surviving,
        })
    };
    let mut controls = Vec::new();
    if host.is_up() {
        controls.push(Control::button(ControlId::CrashTorn, crash(0, true)));
        controls.push(Control::field(
            ControlId::CrashPartialWrites,
            1,
            crash(1, false),
        ));
    }
    let backup = Action::Fault(Fault::Backup(target()));
    controls.push(Control::button(ControlId::Backup, backup));
    if host.has_backup() {
        let roll_back = Action::Fault(Fault::RollBack(target()));
        controls.push(Control::button(ControlId::RollBack, roll_back));
    }
    let last = Index(host.node().log().last().index.0.max(1));
    let truncate = disk_fault(target(), DiskFault::Truncate(last));
    controls.push(Control::field(ControlId::LoseEntries, last, truncate));
    controls
}

fn disk_fault(target: Selector, fault: DiskFault) -> Action {
    Action::Fault(Fault::Disk { target, fault })
}

/// Returns the selected server, or all servers for any other kind of selector.
fn selected_hosts<'a>(world: &'a ScenarioWorld, target: &Selector) -> Vec<&'a Host> {
    let is_selected = |host: &&Host| match target {
        Selector::Server(id) => host.id() == *id,
        _ => true,
    };
    world.hosts().iter().filter(is_selected).collect()
}

/// Returns the disk and speed controls, followed by the server's election timeout and eligibility.
fn tuning_controls(world: &ScenarioWorld, host: &Host, target: &Selector) -> Vec<Control> {
    let mut controls = disks(world, target);
    let id = host.id();
    let config = world.settings().server_config(id);
    let set_override =
        |set_override| ControlEffect::from(Action::Switch(Setting::Override(id, set_override)));
    let current = DelayDistribution::between(
        config.election_timeout_min_us,
        config.election_timeout_max_us,
    );
    let default = world.settings().election_timeout;
    let timeouts = [1, 2, 4, 8]
        .map(|factor| DelayDistribution::between(default.min_us * factor, default.max_us * factor));
    let set_timeout = |timeout| set_override(ServerOverride::ElectionTimeout(timeout));
    controls.push(Control::slider(
        ControlId::ElectionTimeout,
        current.to_string(),
        &timeouts,
        set_timeout,
    ));
    let (on, toggle) = (
        config.campaigns,
        set_override(ServerOverride::Campaign(!config.campaigns)),
    );
    controls.push(Control::new(
        ControlId::Electable,
        ControlInput::Checkbox { on, toggle },
    ));
    controls
}

/// Returns the controls for disk condition, disk latency and processing delay.
pub(super) fn disks(world: &ScenarioWorld, target: &Selector) -> Vec<Control> {
    const MS: u64 = 1_000;
    let default = world.settings().disk;
    let hosts = selected_hosts(world, target);
    let latencies = || {
        hosts
            .iter()
            .map(|host| host.disk().latency().unwrap_or(default))
    };
    let presets = [
        DelayDistribution::exactly(0),
        DelayDistribution::between(500, 2 * MS),
        DelayDistribution::between(2 * MS, 8 * MS),
        DelayDistribution::log_normal(10 * MS, 30 * MS),
        DelayDistribution::log_normal(20 * MS, 80 * MS),
        DelayDistribution::between(100 * MS, 200 * MS),
        DelayDistribution::between(300 * MS, 600 * MS),
    ];
    let set_latency = |latency| disk_fault(target.clone(), DiskFault::Latency(latency)).into();
    let current_delay = common_value(hosts.iter().map(|host| ProcessingDelay(host.slow_us())));
    let delays = [0, 1, 2, 5, 10, 20, 50, 100].map(|ms| ProcessingDelay(ms * MS));
    let delay = |ProcessingDelay(us)| {
        ControlEffect::from(Action::Fault(Fault::Slow {
            target: target.clone(),
            us,
        }))
    };
    vec![
        condition(&hosts, target),
        Control::slider(
            ControlId::DiskLatency,
            common_value(latencies()),
            &presets,
            set_latency,
        ),
        Control::slider(ControlId::ProcessingDelay, current_delay, &delays, delay),
    ]
}

/// Processing time per message, in microseconds. Zero is displayed as `off`.
#[derive(Clone, Copy)]
struct ProcessingDelay(u64);

impl std::fmt::Display for ProcessingDelay {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self.0 {
            0 => OrOff(0).fmt(f),
            us => DisplayMicros(us).fmt(f),
        }
    }
}

/// The condition of a disk, as offered in the disk drop-down.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum DiskCondition {
    /// The disk works normally.
    Healthy,
    /// Writes never complete.
    Stuck,
    /// There is no space for new entries.
    Full,
    /// The next write fails.
    Failing,
    /// The disk acknowledges writes but loses them in a crash.
    Lying,
    /// The contents cannot be read.
    Corrupt,
}

/// All disk conditions.
pub const DISK_CONDITIONS: [DiskCondition; 6] = [
    DiskCondition::Healthy,
    DiskCondition::Stuck,
    DiskCondition::Full,
    DiskCondition::Failing,
    DiskCondition::Lying,
    DiskCondition::Corrupt,
];

impl DiskCondition {
    fn of(host: &Host) -> DiskCondition {
        let disk = host.disk();
        match disk.state() {
            _ if disk.is_corrupt() => DiskCondition::Corrupt,
            _ if disk.is_lying() => DiskCondition::Lying,
            DiskState::Healthy => DiskCondition::Healthy,
            DiskState::Stuck => DiskCondition::Stuck,
            DiskState::Full => DiskCondition::Full,
            DiskState::Failing => DiskCondition::Failing,
        }
    }

    /// Returns the fault that puts a disk into this condition.
    fn fault(self) -> DiskFault {
        match self {
            DiskCondition::Healthy => DiskFault::Healthy,
            DiskCondition::Stuck => DiskFault::Stuck,
            DiskCondition::Full => DiskFault::Full,
            DiskCondition::Failing => DiskFault::Failing,
            DiskCondition::Lying => DiskFault::Lying,
            DiskCondition::Corrupt => DiskFault::Corrupt,
        }
    }
}

fn condition(hosts: &[&Host], target: &Selector) -> Control {
    let conditions = hosts.iter().map(|host| DiskCondition::of(host));
    let choice = |condition: DiskCondition| ControlChoice {
        value: condition.fault().to_string(),
        name: labels::disk_condition(condition).to_owned(),
        effect: disk_fault(target.clone(), condition.fault()).into(),
    };
    let current = common_value(conditions.map(DiskCondition::fault));
    let choices = DISK_CONDITIONS.map(choice).to_vec();
    Control::select(ControlId::DiskState, current, choices)
}

/// Returns the controls for clock rate and clock jumps.
pub(super) fn clocks(world: &ScenarioWorld, target: &Selector) -> Vec<Control> {
    const JUMP_US: u64 = 100_000;
    let hosts = selected_hosts(world, target);
    // Rates are stored in permille and displayed as percentages.
    let as_percent = |permille: u32| Percent(permille * 1_000);
    let rates = || hosts.iter().map(|host| host.clock().rate_permille());
    let fault = |fault| {
        let target = target.clone();
        ControlEffect::from(Action::Fault(Fault::Clock { target, fault }))
    };
    let presets = [0, 25, 50, 80, 90, 99, 100, 101, 110, 120, 150, 200, 400];
    let presets = presets.map(|percent| as_percent(percent * 10));
    let set_rate = |Percent(ppm)| fault(ClockFault::Rate(ppm / 1_000));
    let jump = |id, jump: fn(u64) -> ClockFault| {
        Control::field(id, DisplayMicros(JUMP_US), fault(jump(JUMP_US)))
    };
    let current = common_value(rates().map(as_percent));
    let mut controls = vec![
        Control::slider(ControlId::ClockRate, current, &presets, set_rate),
        jump(ControlId::ClockAhead, ClockFault::Ahead),
        jump(ControlId::ClockBack, ClockFault::Back),
    ];
    if hosts.iter().any(|host| !host.clock().is_accurate()) {
        let reset = fault(ClockFault::Reset);
        controls.push(Control::button(ControlId::ResetClock, reset));
    }
    controls
}
