//! Controls for a selected server. The disk and clock controls are also used for the whole cluster.

use raftworks_sim::check::availability::{Outlook, Service};
use raftworks_sim::scenario::{OrOff, Percent, Us};
use raftworks_sim::{
    Action, ClockFault, DiskFault, DiskState, Fault, Host, Index, Keeps, MemberChange,
    MemberSettings, Own, Selector, ServerId, Setting, Span, World,
};

use super::super::settings::{Part, governing, part, regressed};
use super::{Choice, Consequence, Control, ControlId, Effect, Group, Input, Topic, common, group};
use crate::words;

pub(super) fn groups(world: &World, host: &Host) -> Vec<Group> {
    let who = Selector::Server(host.id());
    vec![
        group(None, true, everyday(host, &who)),
        group(None, true, administration(world, host, &who)),
        group(Some(Topic::Disk), false, speed(world, host, &who)),
        group(Some(Topic::Damage), false, damage(host, &who)),
        group(Some(Topic::Clock), false, clocks(world, &who)),
    ]
}

/// Returns the most common controls: crash, restart, pause, campaign and isolate.
fn everyday(host: &Host, who: &Selector) -> Vec<Control> {
    let button = |id, action: fn(Selector) -> Action| Control::button(id, action(who.clone()));
    let mut controls = Vec::new();
    if host.is_up() {
        controls.push(button(ControlId::Crash, Action::Crash));
        controls.push(if host.is_paused() {
            button(ControlId::Resume, Action::Resume)
        } else {
            button(ControlId::Pause, Action::Pause)
        });
        let can = !host.leads() && !host.is_paused();
        controls.push(button(ControlId::StartElection, Action::Campaign).only_if(can));
    } else {
        controls.push(button(ControlId::Restart, Action::Restart));
    }
    controls.push(button(ControlId::Isolate, isolate));
    controls
}

/// Returns an action that isolates `target` and leaves the links between other servers unchanged.
pub(super) fn isolate(who: Selector) -> Action {
    Action::Partition(vec![vec![who]])
}

/// Returns the operator controls, such as leadership transfer, membership changes and snapshots.
fn administration(world: &World, host: &Host, who: &Selector) -> Vec<Control> {
    let button = |id, action: fn(Selector) -> Action| Control::button(id, action(who.clone()));
    let change = |id, change| Control::button(id, Action::Change { change, by: None });
    let id = host.id();
    let part = governing(world).map_or(Part::Outside, |it| part(it, id));
    let voter = || change(ControlId::AddVoter, MemberChange::AddVoter(id.into()));
    let learner = || change(ControlId::AddLearner, MemberChange::AddLearner(id.into()));
    let witness = || change(ControlId::AddWitness, MemberChange::AddWitness(id.into()));
    let remove = || change(ControlId::Remove, MemberChange::Remove(id.into()));
    let can_lead = host.is_up() && !host.leads() && part == Part::Voter;
    let transfer = |to| Action::Transfer { to, by: None };
    let mut controls = vec![button(ControlId::Transfer, transfer).only_if(can_lead)];
    controls.extend(match part {
        Part::Voter => vec![learner(), remove()],
        Part::Witness => vec![remove()],
        Part::Learner => vec![voter(), remove()],
        Part::Outside => vec![learner(), voter(), witness()],
    });
    controls.push(button(ControlId::Snapshot, Action::Snapshot).only_if(host.is_up()));
    controls.push(button(ControlId::Wipe, Action::Wipe));
    if regressed(world, id) {
        controls.push(button(ControlId::Readmit, Action::Readmit));
    }
    controls
        .extend(force_members(world, host).map(|it| Control::button(ControlId::ForceMembers, it)));
    controls
}

/// Returns an action that forces the configuration down to the voters that `host` can reach. It is
/// offered only if those voters are not a quorum and `host` can campaign.
fn force_members(world: &World, host: &Host) -> Option<Action> {
    let (outlook, configuration) = (Outlook::new(world), host.node().configuration());
    let is_left = |id: ServerId| outlook.obstacle(host.id(), id, Service::Vote).is_none();
    if !is_left(host.id()) || !host.node().may_campaign() || configuration.is_quorum(is_left) {
        return None;
    }
    let left = configuration
        .voters()
        .iter()
        .copied()
        .filter(|id| is_left(*id));
    let members = MemberSettings {
        voters: left.clone().collect(),
        witnesses: left.filter(|id| configuration.is_witness(*id)).collect(),
        ..MemberSettings::default()
    };
    let on = Selector::Server(host.id());
    Some(Action::ForceMembers { members, on })
}

/// Returns the controls for crashes with partial writes, backups and data loss.
fn damage(host: &Host, who: &Selector) -> Vec<Control> {
    let who = || who.clone();
    let crash = |writes, torn| {
        let keeps = Keeps { writes, torn };
        Action::Fault(Fault::Crash { who: who(), keeps })
    };
    let mut controls = Vec::new();
    if host.is_up() {
        controls.push(Control::button(ControlId::CrashTorn, crash(0, true)));
        controls.push(Control::field(ControlId::CrashKeeping, 1, crash(1, false)));
    }
    let backup = Action::Fault(Fault::Backup(who()));
    controls.push(Control::button(ControlId::Backup, backup));
    if host.has_backup() {
        let roll_back = Action::Fault(Fault::RollBack(who()));
        controls.push(Control::button(ControlId::RollBack, roll_back));
    }
    let last = Index(host.node().log().last().index.0.max(1));
    let loses = disk_fault(who(), DiskFault::Loses(last));
    controls.push(Control::field(ControlId::DiskLoses, last, loses));
    controls
}

fn disk_fault(who: Selector, fault: DiskFault) -> Action {
    Action::Fault(Fault::Disk { who, fault })
}

/// Returns the selected server, or all servers for any other kind of selector.
fn meant<'a>(world: &'a World, who: &Selector) -> Vec<&'a Host> {
    let is_meant = |host: &&Host| match who {
        Selector::Server(id) => host.id() == *id,
        _ => true,
    };
    world.hosts().iter().filter(is_meant).collect()
}

/// Returns the disk and speed controls, followed by the server's election priority, timeout and
/// eligibility.
fn speed(world: &World, host: &Host, who: &Selector) -> Vec<Control> {
    let mut controls = disks(world, who);
    let id = host.id();
    let config = world.settings().config_of(id);
    let now = config.priority.to_string();
    let prefer = |priority| Action::Switch(Setting::Priority(id, priority)).into();
    let steps = [0, 1, 2, 3, 5, 10];
    controls.push(Control::slider(ControlId::Priority, now, &steps, prefer));
    let own = |own| Effect::from(Action::Switch(Setting::Own(id, own)));
    let now = Span::between(
        config.election_timeout_min_us,
        config.election_timeout_max_us,
    );
    let usual = world.settings().election_timeout;
    let spans = [1, 2, 4, 8].map(|times| Span::between(usual.min_us * times, usual.max_us * times));
    let wait = |span| own(Own::ElectionTimeout(span));
    controls.push(Control::slider(
        ControlId::OwnTimeout,
        now.to_string(),
        &spans,
        wait,
    ));
    let (on, toggle) = (config.campaigns, own(Own::Campaign(!config.campaigns)));
    controls.push(Control::new(
        ControlId::MayLead,
        Input::Checkbox { on, toggle },
    ));
    controls
}

/// Returns the controls for disk condition, disk latency and processing delay.
pub(super) fn disks(world: &World, who: &Selector) -> Vec<Control> {
    const MS: u64 = 1_000;
    let usual = world.settings().disk;
    let hosts = meant(world, who);
    let takes = || {
        hosts
            .iter()
            .map(|host| host.disk().takes().unwrap_or(usual))
    };
    let longest = takes().max_by_key(|span| span.max_us).unwrap_or(usual);
    let spans = [
        Span::exactly(0),
        Span::between(500, 2 * MS),
        Span::between(2 * MS, 8 * MS),
        Span::around(10 * MS, 30 * MS),
        Span::around(20 * MS, 80 * MS),
        Span::between(100 * MS, 200 * MS),
        Span::between(300 * MS, 600 * MS),
    ];
    let take = |span| disk_fault(who.clone(), DiskFault::Takes(span)).into();
    let slow = hosts.iter().map(|host| host.slow_us()).max().unwrap_or(0);
    let slow_now = common(hosts.iter().map(|host| Delay(host.slow_us())));
    let delays = [0, 1, 2, 5, 10, 20, 50, 100].map(|ms| Delay(ms * MS));
    let delay = |Delay(us)| {
        Effect::from(Action::Fault(Fault::Slow {
            who: who.clone(),
            us,
        }))
    };
    vec![
        condition(&hosts, who),
        Control::slider(ControlId::DiskTakes, common(takes()), &spans, take)
            .with_consequence(Consequence::writes(world, longest)),
        Control::slider(ControlId::Slow, slow_now, &delays, delay)
            .with_consequence(Consequence::Slow { us: slow }),
    ]
}

/// Processing time per message, in microseconds. Zero is displayed as `off`.
#[derive(Clone, Copy)]
struct Delay(u64);

impl std::fmt::Display for Delay {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self.0 {
            0 => OrOff(0).fmt(f),
            us => Us(us).fmt(f),
        }
    }
}

/// The condition of a disk, as offered in the disk drop-down.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum DiskCondition {
    /// The disk works normally.
    Well,
    /// Writes never complete.
    Stuck,
    /// There is no space for new entries.
    Full,
    /// The next write fails.
    Failing,
    /// The disk acknowledges writes but loses them in a crash.
    Lying,
    /// The contents cannot be read.
    Rotten,
}

/// All disk conditions.
pub const DISK_CONDITIONS: [DiskCondition; 6] = [
    DiskCondition::Well,
    DiskCondition::Stuck,
    DiskCondition::Full,
    DiskCondition::Failing,
    DiskCondition::Lying,
    DiskCondition::Rotten,
];

impl DiskCondition {
    fn of(host: &Host) -> DiskCondition {
        let disk = host.disk();
        match disk.state() {
            _ if disk.is_rotten() => DiskCondition::Rotten,
            _ if disk.lies() => DiskCondition::Lying,
            DiskState::Well => DiskCondition::Well,
            DiskState::Stuck => DiskCondition::Stuck,
            DiskState::Full => DiskCondition::Full,
            DiskState::Failing => DiskCondition::Failing,
        }
    }

    /// Returns the fault that puts a disk into this condition.
    fn fault(self) -> DiskFault {
        match self {
            DiskCondition::Well => DiskFault::Well,
            DiskCondition::Stuck => DiskFault::Stuck,
            DiskCondition::Full => DiskFault::Full,
            DiskCondition::Failing => DiskFault::Failing,
            DiskCondition::Lying => DiskFault::Lying,
            DiskCondition::Rotten => DiskFault::Rotten,
        }
    }
}

fn condition(hosts: &[&Host], who: &Selector) -> Control {
    let conditions = || hosts.iter().map(|host| DiskCondition::of(host));
    let choice = |condition: DiskCondition| Choice {
        value: condition.fault().to_string(),
        name: words::disk_condition(condition).name.to_owned(),
        effect: disk_fault(who.clone(), condition.fault()).into(),
    };
    let now = common(conditions().map(DiskCondition::fault));
    let choices = DISK_CONDITIONS.map(choice).to_vec();
    let worst = conditions().max().map(Consequence::Disk);
    Control::select(ControlId::DiskState, now, choices).with_consequence(worst)
}

/// Returns the controls for clock rate and clock jumps.
pub(super) fn clocks(world: &World, who: &Selector) -> Vec<Control> {
    const JUMP_US: u64 = 100_000;
    let hosts = meant(world, who);
    // Rates are stored in permille and displayed as percentages.
    let shown = |permille: u32| Percent(permille * 1_000);
    let rates = || hosts.iter().map(|host| host.clock().rate_permille());
    let rate = rates().next().unwrap_or(1_000);
    let fault = |fault| {
        let who = who.clone();
        Effect::from(Action::Fault(Fault::Clock { who, fault }))
    };
    let steps = [0, 25, 50, 80, 90, 99, 100, 101, 110, 120, 150, 200, 400];
    let steps = steps.map(|percent| shown(percent * 10));
    let run_at = |Percent(ppm)| fault(ClockFault::Rate(ppm / 1_000));
    let jump =
        |id, jump: fn(u64) -> ClockFault| Control::field(id, Us(JUMP_US), fault(jump(JUMP_US)));
    let now = common(rates().map(shown));
    let mut controls = vec![
        Control::slider(ControlId::ClockRate, now, &steps, run_at)
            .with_consequence(Consequence::clock(world, rate)),
        jump(ControlId::ClockAhead, ClockFault::Ahead),
        jump(ControlId::ClockBack, ClockFault::Back),
    ];
    if hosts.iter().any(|host| !host.clock().is_right()) {
        let right = fault(ClockFault::Right);
        controls.push(Control::button(ControlId::ClockRight, right));
    }
    controls
}
