## Quorum lab

quorum-title = How many may fail?
quorum-yours = your cluster, now
quorum-any-one-may-fail = Any one of { $voters } may fail.
quorum-any-may-fail = Any { $more } of { $voters } may fail.
quorum-one-is-off = One is off.
quorum-are-off = { $off } are off.
quorum-one-more = One more may fail, whichever it is.
quorum-more = Any { $more } more may fail.
quorum-all-are-needed = None may fail: each of them is needed.
quorum-each-is-needed = Now each of the others is needed.
quorum-is-needed = Now { $servers } is needed.
quorum-are-needed = Now { $servers } are needed.
quorum-nobody = Nobody can lead any more.
quorum-no-quorum = No voter reaches a quorum of working voters, so no write can commit.
quorum-writes-blocked = Writes cannot complete.
quorum-leader-blocks-election = Server { $leader } cannot complete writes, but its heartbeats prevent the election of another leader.
quorum-no-candidate = None of the servers that reach a quorum can be elected.
quorum-log-behind =
    { $count ->
        [one] { $servers } cannot win an election: its log is behind.
       *[other] { $servers } cannot win an election: their logs are behind.
    }
quorum-too-few-votes =
    { $count ->
        [one] { $servers } cannot win an election: it reaches too few working voters.
       *[other] { $servers } cannot win an election: they reach too few working voters.
    }
quorum-may-not-lead =
    { $count ->
        [one] { $servers } does not start elections.
       *[other] { $servers } do not start elections.
    }
quorum-depends-on-chance = Unreliable links or tight timeouts can change this result.
quorum-assumes-equal-logs = The count assumes that the leader's followers keep up.
quorum-too-many = { $count } servers vote. The sets of so many cannot all be tried.
quorum-tap = Tap a server to take it off, or a link to cut it. Your cluster goes on as it is.
quorum-needed = needed
quorum-off = off
quorum-outage = Out of service, in a year
quorum-each-down = How much of the time each server is down
quorum-percent = each down { $percent } %
quorum-of-servers = { $servers } servers
quorum-longer-than = longer than { $duration }
quorum-put-back = Put them back
quorum-do-it = Do it to the cluster
quorum-members = Other changes
quorum-who-decides = Who shall decide?
    .also = voters add remove server joint consensus reconfigure plan
quorum-is-less-enough = Is less than a majority enough?
    .also = quorum size flexible unsafe half
quorum-who-leads = Who should lead?
    .also = leader latency geo region data centre site round trip commit transfer place where
quorum-any-may-lead = All suitable leaders are about equally fast.
quorum-no-suitable-leader = No server can both become leader and reach a commit quorum.
quorum-only-suitable-leader = { $server } is the only suitable leader.
quorum-leads-well = { $server } is a good leader.
quorum-should-lead = { $server } should lead.
quorum-commits-after = A write commits after about { $duration }.
quorum-others-take = With it, a write is committed after about { $duration }, and after up to { $slowest } with others.
quorum-instead-of = With it, a write is committed after about { $duration }, instead of { $current } with { $leader }.
quorum-how-soon = That is when the fastest quorum has stored it.
quorum-two-leaders = Two leaders are possible.
quorum-elected-by = One could be elected by { $first }, the other by { $second }. No server is in both quorums.
quorum-lost-write = A leader may lack a write.
quorum-unknown-to = A leader elected by { $first } need not have what { $second } committed.
quorum-only-cut-off = Those that are silent may only be cut off, and count themselves, too.
quorum-recount = Count only those that run?
quorum-watch = See it happen
quorum-all-meet = Every election shares a server with every other one, and with every commit.
quorum-votes-elect = Votes for a leader
quorum-copies-commit = Servers for a commit
quorum-one-by-one = One at a time
quorum-at-once = All at once
quorum-one-decides = One server decides.
quorum-decide = { $voters } servers decide.
quorum-tap-members = Tap a server to remove or add it. You see the steps before anything is done.
quorum-one-step = One step to go.
quorum-steps = { $count } steps to go.
quorum-on-the-way = At any time, { $may_fail }.
quorum-no-way = Not like this.
quorum-plan-has-no-margin = For at least part of the change, one more failure can stop the cluster.
quorum-plan-unavailable = The cluster cannot commit a membership change in its current state.
quorum-plan-loses-quorum = With the current faults, the cluster would lose its quorum during this change.
quorum-plan-cannot-catch-up = Server { $server } cannot receive the log, so it cannot catch up.
quorum-comes = comes
quorum-goes = goes
quorum-teach = Send { $servers } the log
quorum-add = Add { $server }
quorum-remove = Remove { $server }
quorum-all-change = Change all at once
quorum-by-itself = Then, by itself
quorum-none-fails = none may fail
quorum-one-fails = any one may fail
quorum-many-fail = any { $failures } may fail
quorum-fewer = fewer than before
quorum-even-buys-nothing = an even number buys nothing
quorum-while-both = while both configurations decide
quorum-better-without = Without { $server }, as many may fail, and the cluster works { $after } % of the time instead of { $before } %.
quorum-better-with = With { $server }, { $may_fail }, and the cluster works { $after } % of the time instead of { $before } %.
quorum-guess = Which is out of service for longest?
quorum-guessed = Four servers are down more often than three: only one may fail in both, and four have one more that can.
quorum-in-seconds = { $value } s
quorum-in-minutes = { $value } min
quorum-in-hours = { $value } h
quorum-in-days = { $value } days
