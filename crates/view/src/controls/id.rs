//! Identifiers for the playground's buttons, sliders and other controls. Each `ControlId` also has
//! a string that names the control in the DOM, such as `restart-server`.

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
    CrashPartialWrites = "crash-keeping",
    CrashTorn = "crash-torn",
    Restart = "restart-server",
    Pause = "pause",
    Resume = "resume",
    StartElection = "campaign",
    Isolate = "isolate",
    Transfer = "transfer",
    AddVoter = "add-voter",
    AddLearner = "add-learner",
    Remove = "remove",
    Snapshot = "snapshot",
    Wipe = "wipe",
    Readmit = "readmit",
    ForceMembers = "force-members",
    Electable = "may-lead",
    ElectionTimeout = "own-timeout",
    Backup = "backup",
    RollBack = "rollback",
    DiskState = "disk-state",
    DiskLatency = "disk-takes",
    LoseEntries = "disk-loses",
    ProcessingDelay = "slow",
    ClockRate = "clock-rate",
    ClockAhead = "clock-ahead",
    ClockBack = "clock-back",
    ResetClock = "clock-right",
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
    Duplication = "repeat",
    Corrupt = "corrupt",
    Stragglers = "stragglers",
    Bandwidth = "bandwidth",
    Capacity = "capacity",
    ResetLink = "plain-link",
    IsolateLeader = "isolate-leader",
    PartitionMajority = "majority-apart",
    CutLeaderOutbound = "leader-mute",
    CutLeaderInbound = "leader-deaf",
    FlapLeaderLinks = "leader-flaps",
    Bridge = "bridge",
    Ring = "ring",
    Chain = "chain",
    HealAll = "heal-all",
    SynchronizeTimers = "timers-together",
    StaggerTimers = "timers-apart",
    AllStartElection = "campaign-all",
    Resend = "client-again",
    Abandon = "client-abandon",
    Servers = "servers",
    AddClient = "add-client",
    RemoveClient = "remove-client",
    ClientLoop = "client-loop",
    ClientPause = "client-pause",
    ClientOutstanding = "client-outstanding",
    ClientTimeout = "client-timeout",
    ClientKeys = "client-keys",
    ClientKeyDistribution = "client-spread",
    ClientReads = "client-reads",
    ClientReadMode = "client-read-mode",
    ClientCas = "client-cas",
    ClientRetry = "client-retry",
    ClientDuplicate = "client-duplicate",
    ClientAbandonRate = "client-gives-up",
}
