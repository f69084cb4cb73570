//! English: what can be done to the cluster.

use crate::controls::ControlTexts;
use crate::words::controls::{Controls, DiskText, DiskTexts, LatencyModels, Topics, control};

/// The controls, and their values.
pub(in crate::words) const CONTROLS: Controls = Controls {
    controls: ControlTexts {
        crash: control(
            "Crash",
            "Memory and unfinished disk writes are lost (C)",
            "kill, stop, power loss, power failure, server down",
        ),
        crash_keeping: control(
            "Crash, but some writes survive",
            "So many of the writes under way reach the disk, the oldest first; or all",
            "partial write, power loss, fsync",
        ),
        crash_torn: control(
            "Crash in the middle of a write",
            "A part of the last write is there; a checksum finds that out",
            "torn write, power loss, half a record",
        ),
        restart: control(
            "Restart",
            "Start again from the disk (C)",
            "reboot, start, recover, bring back",
        ),
        pause: control(
            "Pause",
            "A stall: memory stays, nothing happens (P)",
            "freeze, hang, stuck, garbage collection, GC pause, slow",
        ),
        resume: control(
            "Resume",
            "What was due happens now (P)",
            "continue, unfreeze, go on",
        ),
        start_election: control(
            "Start an election",
            "Ask all others for votes now (T)",
            "timeout, campaign, candidate, vote, new leader",
        ),
        isolate: control(
            "Cut off",
            "Cut all its links, both ways",
            "isolate, partition, split brain, unplug, network failure",
        ),
        transfer: control(
            "Hand over to it",
            "The leader hands over, without an election timeout",
            "transfer leadership, make it the leader, switchover",
        ),
        add_voter: control(
            "Make it a voter",
            "It votes from the moment the entry is in a log",
            "add a server, join, promote, membership change, reconfigure",
        ),
        add_learner: control(
            "Make it a learner",
            "It receives the log without a vote",
            "add a server, join, non-voting member, replica",
        ),
        add_witness: control(
            "Make it a witness",
            "It votes and keeps no commands",
            "add a server, arbiter, tie breaker",
        ),
        remove: control(
            "Remove",
            "It leaves the cluster",
            "decommission, leave, shrink, membership change",
        ),
        snapshot: control(
            "Take a snapshot",
            "Keep the state, and remove the entries that made it",
            "compact the log, truncate, checkpoint",
        ),
        wipe: control(
            "Wipe the disk",
            "It crashes, and everything that it ever wrote is lost",
            "lose data, delete, new disk, disk failure",
        ),
        force_members: control(
            "Go on without the missing",
            "Forces new members on it: the voters that it still reaches. Committed writes can be lost",
            "force members, quorum gone for ever, disaster recovery",
        ),
        may_lead: control(
            "May lead",
            "If not, it stores and votes, and starts no election",
            "never leads, campaign off",
        ),
        own_timeout: control(
            "Its election timeout",
            "How long this server alone waits for a leader",
            "own timeout, distant server",
        ),
        readmit: control(
            "Let it count again",
            "You say that it may vote again, although it forgot what it had confirmed",
            "readmit, trust again, lost data",
        ),
        backup: control(
            "Back up the disk",
            "To bring the copy back later",
            "copy, save, image",
        ),
        roll_back: control(
            "Restore the backup",
            "It crashes, and its disk is what it was when it was copied",
            "old data, rollback, bring the copy back",
        ),
        disk_state: control(
            "Disk",
            "What is wrong with it",
            "full, stuck, broken, corrupt, bit rot, lost write, fsync lies",
        ),
        disk_takes: control(
            "Time per disk write",
            "How long a disk write takes",
            "slow disk, fsync latency, storage",
        ),
        disk_loses: control(
            "Lose entries from",
            "It crashes, and drops its entries from this one on",
            "lost write, data loss, truncated log",
        ),
        slow: control(
            "Time per message",
            "How long the server needs for each message",
            "slow server, overload, busy, CPU",
        ),
        clock_rate: control(
            "Clock rate",
            "How fast the clock runs; 0% stops it",
            "clock drift, skew, slow clock, fast clock",
        ),
        clock_ahead: control(
            "Set ahead by",
            "The clock jumps forward",
            "clock jump, step, NTP, leap second",
        ),
        clock_back: control(
            "Set back by",
            "The clock jumps back; the server's own time waits",
            "clock jump, step, NTP",
        ),
        clock_right: control(
            "Set the clock right",
            "It runs as it should from now on",
            "repair, synchronize",
        ),
        priority: control(
            "Priority",
            "Of servers with equal logs, the highest tends to lead",
            "preferred leader, weight",
        ),
        drop: control("Drop", "Lose this message", "lose, discard, packet loss"),
        duplicate: control("Duplicate", "Send a copy after it", "twice, repeat, replay"),
        hold: control("Hold", "Stop it where it is", "delay, stop, reorder"),
        release: control("Release", "Let it go on", "continue, let go"),
        delay: control(
            "Delay by",
            "It arrives so much later",
            "late, slow, reorder",
        ),
        deliver: control(
            "Deliver now",
            "It arrives at once, before those in front of it",
            "overtake, reorder, first",
        ),
        cut: control(
            "Cut",
            "Only this direction",
            "disconnect, one-way partition, unplug",
        ),
        restore: control("Reconnect", "Only this direction", "restore, heal, repair"),
        clog: control(
            "Hold back",
            "Everything on its way here stops, and waits",
            "clog, stuck, queue, congestion",
        ),
        unclog: control(
            "Let go",
            "What waited goes on, in its order",
            "unclog, release",
        ),
        flap: control(
            "Flap every",
            "Cut it again and again; Reconnect ends it",
            "flaky, unstable, on and off, loose cable",
        ),
        latency_model: control(
            "Distribution",
            "How latencies are drawn",
            "tail latency, log-normal, uniform",
        ),
        latency: control(
            "Latency",
            "How long a message travels",
            "slow network, ping, round trip, distance",
        ),
        jitter: control(
            "Jitter",
            "How much earlier or later a message may be",
            "reorder, out of order",
        ),
        loss: control(
            "Loss",
            "How many messages get lost",
            "packet loss, drop, unreliable network",
        ),
        repeat: control(
            "Duplication",
            "How many messages arrive twice",
            "duplicate, retransmission",
        ),
        corrupt: control(
            "Corruption",
            "How many messages arrive damaged",
            "bit flip, checksum, damaged",
        ),
        stragglers: control(
            "Stragglers",
            "How many messages take longer, and by how much",
            "tail latency, late, old messages",
        ),
        bandwidth: control(
            "Bandwidth",
            "How many bytes leave per second",
            "slow network, throughput, congestion",
        ),
        capacity: control(
            "Queue",
            "How many messages are on their way at once",
            "buffer, overflow, capacity",
        ),
        plain_link: control(
            "Back to normal",
            "Latency of 8 to 12 ms, and nothing wrong",
            "reset, repair, healthy network",
        ),
        isolate_leader: control(
            "Cut off the leader",
            "Cut all its links, both ways",
            "isolate, partition, split brain, two leaders",
        ),
        majority: control(
            "Majority from minority",
            "A quorum on one side, the others on the other",
            "partition, split brain, network split",
        ),
        leader_mute: control(
            "Nobody hears the leader",
            "One way: it still hears the others",
            "one-way partition, asymmetric, half-open",
        ),
        leader_deaf: control(
            "The leader hears nobody",
            "One way: the others still hear it",
            "one-way partition, asymmetric, half-open, stuck",
        ),
        leader_flaps: control(
            "The leader's links flap",
            "What it sends passes, and does not, and passes",
            "flaky, unstable, on and off",
        ),
        bridge: control(
            "Two halves and a bridge",
            "One server sees both halves, which do not see each other",
            "partial partition, no leader lasts",
        ),
        ring: control(
            "Ring",
            "Everybody sees a majority, and no two see the same one",
            "partial partition, majorities ring",
        ),
        chain: control(
            "Chain",
            "Everybody sees its neighbours only",
            "partial partition, line",
        ),
        heal_all: control(
            "Reconnect all",
            "Restore all links (H)",
            "heal, repair, end the partition",
        ),
        timers_together: control(
            "All timeouts together",
            "All election timeouts end at the same moment: clocks jump",
            "split vote, tie, simultaneous candidates",
        ),
        timers_apart: control(
            "Timeouts far apart",
            "Election timeouts end one after the other: clocks jump",
            "no split vote, quick election",
        ),
        all_start_election: control(
            "All start an election",
            "Every server asks for votes now",
            "split vote, tie, timeout",
        ),
        send_again: control(
            "Send again",
            "Send the last request once more: it has no second effect",
            "retry, repeat, duplicate request",
        ),
        abandon: control(
            "Stop waiting",
            "You will never know what became of it",
            "give up, cancel, timeout",
        ),
        servers: control(
            "Servers",
            "How many there are",
            "cluster size, nodes, more servers",
        ),
        add_client: control(
            "Add a client",
            "It asks as the last one does",
            "more load, workload",
        ),
        remove_client: control(
            "Remove a client",
            "The last one leaves",
            "less load, workload",
        ),
        client_loop: control(
            "Load",
            "Whether it waits for answers",
            "open loop, closed loop, workload",
        ),
        client_pause: control(
            "Time between requests",
            "After an answer; or, in an open loop, after the last request",
            "request rate, load, requests per second",
        ),
        client_open: control(
            "Requests at once",
            "How many it has under way at most",
            "concurrency, outstanding, pipelining",
        ),
        client_timeout: control(
            "Request timeout",
            "How long it waits before it asks another server",
            "patience, retry",
        ),
        client_keys: control("Keys", "How many it asks for", "contention, conflicts"),
        client_spread: control(
            "Choice of keys",
            "How it chooses among them",
            "hot key, Zipf, skew",
        ),
        client_reads: control(
            "Reads",
            "How many of its requests are reads",
            "read ratio, get",
        ),
        client_read_mode: control(
            "Reads are answered",
            "What makes the answers current",
            "stale read, linearizable, ReadIndex, lease, consistency",
        ),
        client_cas: control(
            "Compare and set",
            "How many of its requests",
            "CAS, conditional write, lock",
        ),
        client_retry: control(
            "Retry without an answer",
            "Otherwise it stops waiting, and never knows",
            "ask again, repeat",
        ),
        client_duplicate: control(
            "Requests sent twice",
            "How many of its requests",
            "duplicate, exactly once",
        ),
        client_gives_up: control(
            "Requests given up early",
            "How many of its requests",
            "abandon, cancel, unknown outcome",
        ),
    },
    topics: Topics {
        network: "How messages travel",
        partitions: "Who hears whom",
        damage: "Crash and damage",
        disk: "Disk, speed, priority",
        clock: "Clock",
        timers: "Election timeouts",
        setup: "From the start: the same seed, played again beside this run",
    },
    cluster: "The whole cluster",
    differs: "differs",
    scope: "These sliders change",
    both_ways: "both ways",
    all_links: "all links",
    when: "When it happens",
    now: "Now, in this run",
    from_start: "Same seed, from the start",
    beside_hint: "The same seed and everything you did are played again with the one option that you change, and both runs are shown side by side.",
    latency_models: LatencyModels {
        constant: "always the same",
        uniform: "evenly between two bounds",
        log_normal: "log-normal: a few far above",
    },
    disks: DiskTexts {
        well: DiskText {
            name: "well",
            consequence: "What it confirms is on it.",
        },
        stuck: DiskText {
            name: "stuck: no write ends",
            consequence: "No write ends: it confirms nothing, and counts as a server less.",
        },
        full: DiskText {
            name: "full: no entry fits",
            consequence: "It can still vote; entries wait, and clients are told to come back.",
        },
        failing: DiskText {
            name: "failing: the next write",
            consequence: "The next write fails, and the server stops: it promises nothing that it does not have.",
        },
        lying: DiskText {
            name: "lying: forgets in a crash",
            consequence: "It says that it has written, and forgets that in a crash: outside what Raft can bear.",
        },
        rotten: DiskText {
            name: "rotten: cannot be read",
            consequence: "A checksum fails: the server cannot start from it.",
        },
    },
    backoff_redraw: "draw a new timeout",
    backoff_exponential: "double it after a refusal",
    backoff_range: "a shorter range",
    backoff_both: "a shorter range that doubles",
    closed_loop: "closed: one request at a time",
    open_loop: "open: asks on schedule",
    spread_uniform: "each as often",
    spread_zipf: "Zipf: the first most",
    spread_hot: "nine in ten the first",
    read_index: "by ReadIndex",
    read_lease: "by lease",
    read_stale: "as the server has it",
    read_log: "through the log",
};
