//! The ids of all controls.

/// Defines [`ControlId`] from a table of variants and their keys in the DOM.
macro_rules! controls {
    ($($Id:ident = $key:literal,)*) => {
        /// Identifier of a control.
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
        #[expect(missing_docs, reason = "the words say what each is")]
        pub enum ControlId {
            $($Id,)*
        }

        impl ControlId {
            /// All control ids.
            pub const ALL: &[ControlId] = &[$(ControlId::$Id,)*];

            /// Returns the key that identifies the control in the DOM.
            pub fn key(self) -> &'static str {
                match self {
                    $(ControlId::$Id => $key,)*
                }
            }
        }
    };
}

controls! {
    Crash = "crash",
    CrashKeeping = "crash-keeping",
    CrashTorn = "crash-torn",
    Restart = "restart-server",
    Pause = "pause",
    Resume = "resume",
    StartElection = "campaign",
    Isolate = "isolate",
    Transfer = "transfer",
    AddVoter = "add-voter",
    AddLearner = "add-learner",
    AddWitness = "add-witness",
    Remove = "remove",
    Snapshot = "snapshot",
    Wipe = "wipe",
    Readmit = "readmit",
    ForceMembers = "force-members",
    MayLead = "may-lead",
    OwnTimeout = "own-timeout",
    Backup = "backup",
    RollBack = "rollback",
    DiskState = "disk-state",
    DiskTakes = "disk-takes",
    DiskLoses = "disk-loses",
    Slow = "slow",
    ClockRate = "clock-rate",
    ClockAhead = "clock-ahead",
    ClockBack = "clock-back",
    ClockRight = "clock-right",
    Priority = "priority",
    Drop = "drop",
    Duplicate = "duplicate",
    Hold = "hold",
    Release = "release",
    Delay = "delay",
    Deliver = "deliver",
    Cut = "cut",
    Restore = "restore",
    Clog = "clog",
    Unclog = "unclog",
    Flap = "flap",
    LatencyModel = "latency-shape",
    Latency = "latency",
    Jitter = "jitter",
    Loss = "loss",
    Repeat = "repeat",
    Corrupt = "corrupt",
    Stragglers = "stragglers",
    Bandwidth = "bandwidth",
    Capacity = "capacity",
    PlainLink = "plain-link",
    IsolateLeader = "isolate-leader",
    Majority = "majority-apart",
    LeaderMute = "leader-mute",
    LeaderDeaf = "leader-deaf",
    LeaderFlaps = "leader-flaps",
    Bridge = "bridge",
    Ring = "ring",
    Chain = "chain",
    HealAll = "heal-all",
    TimersTogether = "timers-together",
    TimersApart = "timers-apart",
    AllStartElection = "campaign-all",
    SendAgain = "client-again",
    Abandon = "client-abandon",
    Servers = "servers",
    AddClient = "add-client",
    RemoveClient = "remove-client",
    ClientLoop = "client-loop",
    ClientPause = "client-pause",
    ClientOpen = "client-outstanding",
    ClientTimeout = "client-timeout",
    ClientKeys = "client-keys",
    ClientSpread = "client-spread",
    ClientReads = "client-reads",
    ClientReadMode = "client-read-mode",
    ClientCas = "client-cas",
    ClientRetry = "client-retry",
    ClientDuplicate = "client-duplicate",
    ClientGivesUp = "client-gives-up",
}
