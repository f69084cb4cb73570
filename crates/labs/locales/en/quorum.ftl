## Quorum lab

quorum-tolerates-one = This cluster of { $voters } tolerates one failure.
quorum-tolerates-many = This cluster of { $voters } tolerates { $more } failures.
quorum-one-down = One server is down.
quorum-many-down = { $off } servers are down.
quorum-one-more = The cluster tolerates one more failure.
quorum-more = The cluster tolerates { $more } more failures.
quorum-all-are-needed = This cluster cannot tolerate any failures.
quorum-each-is-needed = One more failure would stop the cluster.
quorum-is-needed = The cluster needs { $servers } to form a quorum.
quorum-are-needed = The cluster needs { $servers } to form a quorum.
quorum-unavailable = The cluster is unavailable.
quorum-no-quorum = No voter can reach a quorum, so writes cannot commit.
quorum-writes-blocked = Writes cannot complete.
quorum-leader-blocks-election = S{ $leader } cannot complete writes, but its heartbeats prevent the election of another leader.
quorum-no-candidate = None of the servers that can reach a quorum can be elected.
quorum-log-behind =
    { $count ->
        [one] { $servers } cannot win an election: its log is behind.
       *[other] { $servers } cannot win an election: their logs are behind.
    }
quorum-too-few-votes =
    { $count ->
        [one] { $servers } cannot win an election: it cannot reach enough running voters.
       *[other] { $servers } cannot win an election: they cannot reach enough running voters.
    }
quorum-may-not-lead =
    { $count ->
        [one] { $servers } does not start elections.
       *[other] { $servers } do not start elections.
    }
quorum-depends-on-chance = Unreliable links or tight timeouts can change this result.
quorum-assumes-equal-logs = This assumes that the followers keep up with the leader.
quorum-too-many = Cannot analyse a cluster with { $count } voters.
quorum-tap = Select a server to preview its failure or recovery. Select a link to cut it.
quorum-critical = critical
quorum-down = down
quorum-outage = Downtime by cluster size
quorum-each-down = Downtime of each server
quorum-percent = each server down { $percent }%
quorum-of-servers = { $servers } servers
quorum-reset = Reset
quorum-members = More membership options
quorum-leaders-equal = All eligible leaders have similar latency.
quorum-no-suitable-leader = No server can both become leader and reach a commit quorum.
quorum-only-suitable-leader = { $server } is the only eligible leader.
quorum-good-leader = { $server } is a good choice of leader.
quorum-should-lead = { $server } should be the leader.
quorum-commits-after = Commit latency is about { $duration }.
quorum-others-take = Its commit latency is about { $duration }, compared with up to { $slowest } for other servers.
quorum-instead-of = Commit latency would drop to about { $duration }, from { $current } with { $leader }.
quorum-equally-fast = { $servers } would be just as fast.
quorum-commit-explanation = Each eligible server is labelled with the commit latency that it would have as leader.
quorum-two-leaders = Two leaders are possible.
quorum-elected-by = One leader could be elected by { $first }, the other by { $second }. No server is in both quorums.
quorum-lost-write = A committed write can be lost.
quorum-lost-write-explanation = A leader elected by { $first } may be missing entries that were committed on { $second }.
quorum-only-partitioned = Servers that appear to be down may just be partitioned and could form their own quorum.
quorum-recount = Count only running servers
quorum-watch = Show example run
quorum-all-overlap = Every election quorum overlaps every other election quorum and every commit quorum.
quorum-election-size = Election quorum
quorum-commit-size = Commit quorum
quorum-one-by-one = One at a time
quorum-joint-consensus = Joint consensus
quorum-one-voter = The cluster has one voter.
quorum-voters = The cluster has { $voters } voters.
quorum-tap-members = Select a server to add or remove it. You can review the steps before applying them.
quorum-one-step = The membership change needs one more step.
quorum-steps = The membership change needs { $count } more steps.
quorum-during-change = Throughout the change, the cluster { $may_fail }.
quorum-plan-impossible = There is no plan for this change.
quorum-plan-has-no-margin = At some point during the change, one more failure can stop the cluster.
quorum-plan-unavailable = A plan requires a cluster that can commit entries, and this one cannot.
quorum-plan-loses-quorum = With the current faults, the cluster would lose its quorum during this change.
quorum-plan-cannot-catch-up = S{ $server } cannot receive the log, so it cannot catch up.
quorum-joining = joining
quorum-leaving = leaving
quorum-add-learners = Replicate the log to { $servers }
quorum-add = Add { $server }
quorum-remove = Remove { $server }
quorum-enter-joint = Start joint consensus
quorum-leave-joint = Leave joint consensus
quorum-automatic-step = Joint consensus ends automatically
quorum-none-fails = tolerates no failures
quorum-one-fails = tolerates one failure
quorum-many-fail = tolerates { $failures } failures
quorum-fewer = fewer than before
quorum-even-no-gain = no gain from an even number of voters
quorum-during-joint = during joint consensus
quorum-better-without = Removing { $server } keeps the same fault tolerance and raises availability from { $before }% to { $after }%.
quorum-better-with = With { $server }, the cluster { $may_fail }, and availability rises from { $before }% to { $after }%.
quorum-under-a-second = under 1 s
quorum-in-seconds = { $value } s
quorum-in-minutes = { $value } min
quorum-in-hours = { $value } h
quorum-in-days = { $value } days
quorum-leader = leader
quorum-new-leader = new leader
quorum-has-write = has the write
quorum-demo-two-leaders = Two quorums elect two leaders
quorum-demo-lost-write = A new leader is missing a committed write
quorum-strategy = Reconfiguration method
quorum-extra-delays = What if a server were further away?
quorum-extra-delay = Extra latency for S{ $server }
quorum-link-latencies = One-way latency from row to column (ms)
quorum-downtime-axis = Downtime per year, log scale
quorum-downtime-reading = A fourth server raises the downtime from { $three } to { $four } per year, and a fifth lowers it to { $five }.
