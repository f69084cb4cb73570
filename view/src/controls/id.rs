//! The ids of all controls, and the struct that has words for each of them.

use crate::words::ControlText;

/// Makes all of it from one table: the field of the words, the id, and its name on the page.
macro_rules! controls {
    ($($field:ident: $Id:ident = $key:literal,)*) => {
        /// Which control it is.
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
        #[expect(missing_docs, reason = "the words say what each is")]
        pub enum ControlId {
            $($Id,)*
        }

        impl ControlId {
            /// All of them.
            pub const ALL: &[ControlId] = &[$(ControlId::$Id,)*];

            /// What it is called in the page's elements.
            pub fn key(self) -> &'static str {
                match self {
                    $(ControlId::$Id => $key,)*
                }
            }
        }

        /// The words of every control.
        #[expect(missing_docs, reason = "each is named after its control")]
        pub struct ControlTexts {
            $(pub $field: ControlText,)*
        }

        impl ControlTexts {
            /// Those of one control.
            pub fn of(&self, id: ControlId) -> ControlText {
                match id {
                    $(ControlId::$Id => self.$field,)*
                }
            }
        }
    };
}

controls! {
    crash: Crash = "crash",
    crash_keeping: CrashKeeping = "crash-keeping",
    crash_torn: CrashTorn = "crash-torn",
    restart: Restart = "restart-server",
    pause: Pause = "pause",
    resume: Resume = "resume",
    start_election: StartElection = "campaign",
    isolate: Isolate = "isolate",
    transfer: Transfer = "transfer",
    add_voter: AddVoter = "add-voter",
    add_learner: AddLearner = "add-learner",
    add_witness: AddWitness = "add-witness",
    remove: Remove = "remove",
    snapshot: Snapshot = "snapshot",
    wipe: Wipe = "wipe",
    readmit: Readmit = "readmit",
    force_members: ForceMembers = "force-members",
    may_lead: MayLead = "may-lead",
    own_timeout: OwnTimeout = "own-timeout",
    backup: Backup = "backup",
    roll_back: RollBack = "rollback",
    disk_state: DiskState = "disk-state",
    disk_takes: DiskTakes = "disk-takes",
    disk_loses: DiskLoses = "disk-loses",
    slow: Slow = "slow",
    clock_rate: ClockRate = "clock-rate",
    clock_ahead: ClockAhead = "clock-ahead",
    clock_back: ClockBack = "clock-back",
    clock_right: ClockRight = "clock-right",
    priority: Priority = "priority",
    drop: Drop = "drop",
    duplicate: Duplicate = "duplicate",
    hold: Hold = "hold",
    release: Release = "release",
    delay: Delay = "delay",
    deliver: Deliver = "deliver",
    cut: Cut = "cut",
    restore: Restore = "restore",
    clog: Clog = "clog",
    unclog: Unclog = "unclog",
    flap: Flap = "flap",
    latency_model: LatencyModel = "latency-shape",
    latency: Latency = "latency",
    jitter: Jitter = "jitter",
    loss: Loss = "loss",
    repeat: Repeat = "repeat",
    corrupt: Corrupt = "corrupt",
    stragglers: Stragglers = "stragglers",
    bandwidth: Bandwidth = "bandwidth",
    capacity: Capacity = "capacity",
    plain_link: PlainLink = "plain-link",
    isolate_leader: IsolateLeader = "isolate-leader",
    majority: Majority = "majority-apart",
    leader_mute: LeaderMute = "leader-mute",
    leader_deaf: LeaderDeaf = "leader-deaf",
    leader_flaps: LeaderFlaps = "leader-flaps",
    bridge: Bridge = "bridge",
    ring: Ring = "ring",
    chain: Chain = "chain",
    heal_all: HealAll = "heal-all",
    timers_together: TimersTogether = "timers-together",
    timers_apart: TimersApart = "timers-apart",
    all_start_election: AllStartElection = "campaign-all",
    send_again: SendAgain = "client-again",
    abandon: Abandon = "client-abandon",
    servers: Servers = "servers",
    add_client: AddClient = "add-client",
    remove_client: RemoveClient = "remove-client",
    client_loop: ClientLoop = "client-loop",
    client_pause: ClientPause = "client-pause",
    client_open: ClientOpen = "client-outstanding",
    client_timeout: ClientTimeout = "client-timeout",
    client_keys: ClientKeys = "client-keys",
    client_spread: ClientSpread = "client-spread",
    client_reads: ClientReads = "client-reads",
    client_read_mode: ClientReadMode = "client-read-mode",
    client_cas: ClientCas = "client-cas",
    client_retry: ClientRetry = "client-retry",
    client_duplicate: ClientDuplicate = "client-duplicate",
    client_gives_up: ClientGivesUp = "client-gives-up",
}
