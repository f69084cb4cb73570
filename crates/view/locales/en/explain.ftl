## Cluster status

status-count = { $count } servers

## Status: faults

status-down =
    { $count ->
        [one] { $servers } is down.
       *[other] { $servers } are down.
    }
status-paused =
    { $count ->
        [one] { $servers } is paused.
       *[other] { $servers } are paused.
    }
status-disk-stuck =
    { $count ->
        [one] { $servers } has a stuck disk.
       *[other] { $servers } have stuck disks.
    }
status-disk-full =
    { $count ->
        [one] { $servers } has a full disk.
       *[other] { $servers } have full disks.
    }
status-disk-failed =
    { $count ->
        [one] { $servers } has a faulty disk.
       *[other] { $servers } have faulty disks.
    }
status-disk-slow =
    { $count ->
        [one] { $servers } has a slow disk.
       *[other] { $servers } have slow disks.
    }
status-disk-lying =
    { $count ->
        [one] { $servers } has a disk that ignores fsync.
       *[other] { $servers } have disks that ignore fsync.
    }
status-log-full =
    { $count ->
        [one] { $servers } has a full log.
       *[other] { $servers } have full logs.
    }
status-regressed =
    { $count ->
        [one] { $servers } has lost entries that it had acknowledged.
       *[other] { $servers } have lost entries that they had acknowledged.
    }
status-slow =
    { $count ->
        [one] { $servers } is slow.
       *[other] { $servers } are slow.
    }
status-clock =
    { $count ->
        [one] { $servers } has a faulty clock.
       *[other] { $servers } have faulty clocks.
    }
status-removed =
    { $count ->
        [one] { $servers } is no longer a member, but can still campaign.
       *[other] { $servers } are no longer members, but can still campaign.
    }
status-may-not-campaign =
    { $count ->
        [one] { $servers } is not allowed to campaign.
       *[other] { $servers } are not allowed to campaign.
    }
status-isolated =
    { $count ->
        [one] { $servers } is isolated.
       *[other] { $servers } are isolated.
    }
status-partitioned =
    { $count ->
        [one] { $servers } is partitioned from the rest.
       *[other] { $servers } are partitioned from the rest.
    }
status-partitions = The network is split into { $groups } partitions.
status-cannot-reach =
    { $count ->
        [one] { $from } cannot reach { $to }.
       *[other] { $from } cannot reach { $to }.
    }
status-cannot-reach-each-other = { $servers } cannot reach each other.
status-route-from = from { $from } to { $to }
status-route-between = between S{ $server } and { $others }
status-route-all = between all members
status-route-pairs = between { $pairs } pairs of servers
status-links-cut = Links { $route } are cut.
status-links-clogged = Messages { $route } are being held.
status-links-dropping = Every message { $route } is lost.
status-links-flapping = Connectivity { $route } is intermittent.
status-links-lossy = Some messages { $route } are lost.
status-links-slow = Links { $route } are slow.
status-links-throttled = Traffic { $route } is throttled.
status-many-faults = { $fault } Other faults: { $others }.
    .crash = crash
    .pause = pause
    .stuck-disk = stuck disk
    .full-disk = full disk
    .faulty-disk = faulty disk
    .slow-disk = slow disk
    .ignored-fsync = ignored fsync
    .full-log = full log
    .lost-entries = lost entries
    .slow-server = slow server
    .faulty-clock = faulty clock
    .removed-server = removed server
    .cut-link = cut link
    .held-messages = held messages
    .dead-link = dead link
    .lossy-link = lossy link
    .intermittent-link = intermittent link
    .slow-link = slow link
    .throttled-link = throttled link
    .partition = partition
    .attack = attack
    .disabled-rule = disabled rule
status-attack = An attacker has interfered with messages.
status-rule-disabled = A Raft rule is disabled.
status-rules-disabled = { $rules } Raft rules are disabled.
status-disabled-rule = This rule is not enforced: “{ $rule }”

## Status: leaders and elections

status-leads = S{ $leader } is the leader.
status-single-voter = S{ $leader } is the leader and the only voter.
status-leads-without-quorum = S{ $leader } leads without a quorum.
status-cannot-store = S{ $leader } leads, but cannot store writes.
status-awaits-first-commit = S{ $leader } leads, but has committed no entry of its term.
status-transferring = Writes are blocked while S{ $leader } transfers leadership to S{ $target }.
status-other-leader = S{ $leader } still considers itself the leader of term { $term }.
status-locked-out-leader = S{ $leader } still considers itself the leader, although the forced configuration of S{ $server } excludes it.
status-no-leader = There is no leader.
status-no-running-leader = No leader is running.
status-unnoticed = The running members still regard S{ $leader } as the leader.
status-rivals = { $servers } are candidates in term { $term }.

## Status: quorums and members

status-all-available =
    { $count ->
        [2] Both voters are available.
       *[other] All { $voters } voters are available.
    }
status-available =
    { $count ->
        [0] None of the { $voters } voters is available to S{ $leader }.
        [one] One of { $voters } voters is available to S{ $leader }.
       *[other] { $available } of { $voters } voters are available to S{ $leader }.
    }
status-commit-needs = A commit needs { $needed }.
status-all-running =
    { $count ->
        [2] Both voters are running.
       *[other] All { $voters } voters are running.
    }
status-running =
    { $count ->
        [0] None of the { $voters } voters is running.
        [one] One of { $voters } voters is running.
       *[other] { $running } of { $voters } voters are running.
    }
status-election-needs = An election needs { $needed }.
status-no-majority-side = No side has a majority, which takes { $needed } running voters.
status-joint = The cluster is in joint consensus. Every decision needs a quorum among { $old } and another among { $new }.
status-change-uncommitted = S{ $leader } has not committed the membership change in entry { $index }.
status-learners =
    { $count ->
        [one] { $servers } is a learner and does not vote.
       *[other] { $servers } are learners and do not vote.
    }

## The history of a run

journal-newest = Latest: { $line }.
journal-script = The script ends
    .stopped = The script stops: you take over
    .repeated = The script stops repeating: the scenario ends at { $until }
journal-crash =
    { $count ->
        [one] { $servers } crashes
       *[other] { $servers } crash
    }
journal-restart =
    { $count ->
        [one] { $servers } restarts
       *[other] { $servers } restart
    }
journal-no-majority = S{ $candidate } gets no majority
    .again = S{ $candidate } gets no majority, and tries again
journal-log-behind = S{ $candidate } is refused a vote: its log is behind
    .pre-vote = S{ $candidate } is refused a pre-vote: its log is behind
journal-elected = S{ $leader } wins the election for term { $term }
journal-deposed = S{ $leader } sees S{ $from }’s higher term, steps down
    .attacker = S{ $leader } sees an attacker’s higher term, steps down
journal-pre-vote = S{ $server } wins no pre-vote: S{ $leader } keeps term { $term }
journal-snapshot-installed = S{ $follower } installs a snapshot from S{ $leader }
journal-transfer-timed-out = S{ $leader }’s leadership transfer to S{ $target } times out
journal-removed =
    { $count ->
        [one] { $servers } is removed from the cluster
       *[other] { $servers } are removed from the cluster
    }
journal-started = S{ $server } starts with an empty log
journal-learner = S{ $server } becomes a learner
journal-caught-up = S{ $server } catches up with the leader
journal-voter = S{ $server } becomes a voter
journal-not-added = S{ $server } cannot be added: { $reason }

## The history of a request

request-write = write { $key } = { $value }
request-read = read of { $key }
request-compare-and-set = compare-and-set of { $key } to { $value }
request-yours = your { $request }
request-of-client = client { $client }’s { $request }
request-waiting = { $request } waits for a leader
    .write = { $request } waits for a leader, in no log yet
request-sent = { $request } is sent to S{ $server }
request-no-quorum = { $request } waits: S{ $server } has no quorum
    .write = { $request } waits in S{ $server }’s log: no quorum
request-retried = { $request } tries again at S{ $server }
request-repeated = { $request } is resent to S{ $server }, but the client keeps its first result
request-not-leader = S{ $server } refuses { $request }: not the leader
request-refused = S{ $server } refuses { $request }
request-overwritten = S{ $server } reports { $request } as overwritten
request-failed = S{ $server } reports { $request } as failed
request-succeeded = { $request } succeeds
request-value = { $request } returns { $value }
request-stale = { $result }, which is stale
request-mismatch = { $request } does not match
request-expired = { $request } gets a response without a result
request-abandoned = { $request } is abandoned
    .write = { $request } is abandoned: its outcome is unknown
request-lost = { $request } is lost: it was never committed
request-unacknowledged = { $request } is applied, but not acknowledged
request-skipped = { $request } is skipped: the client has moved on
    .duplicate = a duplicate of { $request } is skipped

## The end of a leadership

tenure-deposed = S{ $leader } was deposed by a higher term from S{ $from }.
tenure-no-quorum = S{ $leader } stepped down: it did not hear from a quorum.
tenure-no-longer-voter = S{ $leader } stepped down: it was no longer a voter.
tenure-stepped-down = S{ $leader } stepped down as leader.

## Health check before an action

health-no-majority = Leaves no majority
health-no-joint-majority = Leaves no joint majority
health-no-commit-quorum = Leaves no commit quorum
health-no-election-quorum = Leaves no election quorum
health-leader-loses-quorum = Leaves S{ $leader } without a quorum
health-others-keep-quorum = The others keep a quorum
health-behind =
    { $count ->
        [one] S{ $server } is 1 entry behind
       *[other] S{ $server } is { $count } entries behind
    }

## Report on the last action

report-title = After “{ $action }”
report-and-others = { $action }, among other actions
report-downtime = Time without a working leader
report-wait = Longest wait of a request
report-abandoned = Requests given up
report-at-least = at least { $amount }
report-none = none
report-downtime-spanning = { $total }, { $after } of it after this action
report-so-far = { $total } so far
report-replicas = Logs and values
report-agree = agree
report-no-conflicts = no conflicts
report-inconclusive = entries of the same term may differ, because Log Matching was violated
report-diverged = { $servers } do not all have the same values
report-conflicting =
    { $count ->
        [one] { $servers } differs from S{ $reference }, starting at entry { $index }
       *[other] { $servers } differ from S{ $reference }, the earliest at entry { $index }
    }
report-behind =
    { $count ->
        [one] { $servers } lacks committed entries
       *[other] { $servers } lack committed entries
    }
report-unapplied =
    { $count ->
        [one] { $servers } has not applied all committed entries yet
       *[other] { $servers } have not applied all committed entries yet
    }
report-not-compared =
    { $count ->
        [one] { $servers } is not running and was not compared
       *[other] { $servers } are not running and were not compared
    }

## "Why?" on an event

why-question = Why did event { $event } happen?
why-go = Go to this event
why-no-cause = No earlier cause is recorded.
why-timer-reset = S{ $server } resets its election timer for the last time before it expires.

## Broken assumptions

assumption-broken = Broken assumption: { $happened }
assumption-wiped =
    { $count ->
        [one] The disk of { $servers } was wiped.
       *[other] The disks of { $servers } were wiped.
    }
assumption-rolled-back =
    { $count ->
        [one] The disk of { $servers } was restored from a backup.
       *[other] The disks of { $servers } were restored from backups.
    }
assumption-truncated =
    { $count ->
        [one] The log on the disk of { $servers } was truncated.
       *[other] The logs on the disks of { $servers } were truncated.
    }
assumption-lying =
    { $count ->
        [one] The disk of { $servers } ignored fsync.
       *[other] The disks of { $servers } ignored fsync.
    }
assumption-forced = A configuration was forced on { $servers }.
assumption-clock =
    { $count ->
        [one] The clock of { $servers } exceeded the drift bound of lease reads.
       *[other] The clocks of { $servers } exceeded the drift bound of lease reads.
    }
assumption-attack = An attacker tampered with messages.
assumption-rules = Disabled rules: { $names }.

## Counterexamples

counterexample-two-leaders = Two leaders in term { $term }.
counterexample-leader-lacks = The new leader is missing committed entry { $index }.
counterexample-disagree = Two servers disagree on the entry at index { $index }.
counterexample-committed-removed = Committed entry { $index } was removed.
counterexample-committed-early = S{ $server } commits an entry too early.
counterexample-logs-differ = Equal index and term no longer mean equal logs.
counterexample-leader-removed = S{ $leader } removes entries while it is the leader.
counterexample-copy-missing = The leader assumes that S{ $follower } has entries that it actually lacks.
counterexample-loses-track = The leader loses track of S{ $follower }'s progress.
counterexample-stale-read = A client reads a stale value.
counterexample-impossible = A client receives an impossible result.
counterexample-twice = A request is applied twice.
counterexample-rule-forbids = The disabled rule forbids this step ({ $section }).
counterexample-no-longer-holds = { $property } ({ $source }) no longer holds after this step.
counterexample-believed = Raft cannot detect that this information is false.
counterexample-is-violated = { $property } is violated
counterexample-two-applied = Two entries applied at index { $index }.
counterexample-applied = S{ $server } applied { $earlier }, but later S{ $second } applied { $later }.
counterexample-entry = { $value } (term { $term })
counterexample-applied-twice = The request { $write } was applied again at index { $index }.
counterexample-read-misses = { $client } was told that { $write } succeeded, and then read { $seen }.
counterexample-read-finds = { $client } was told that { $write } failed, and then read { $write }.
counterexample-heals-later = The network heals { $delay } later.
counterexample-restarts-later = S{ $server } restarts { $delay } later.
counterexample-no-progress = No progress
counterexample-leader = leader
counterexample-lacks = missing entry { $index }
counterexample-other-entry = entry { $index } differs
counterexample-vote = vote
counterexample-forged-vote = forged vote
counterexample-redirected-vote = redirected vote
counterexample-second-vote = second vote
counterexample-fault-vote-up-to-date = S{ $server } votes for a candidate whose log is less up to date than its own.
    .mark = voted for an outdated log
counterexample-fault-vote-by-last-term = S{ $server } votes for a candidate whose log is longer than its own but ends in an earlier term.
    .mark = voted for an outdated log
counterexample-fault-save-vote = S{ $server } grants its vote without persisting it.
    .mark = forgot its vote
counterexample-fault-save-term = S{ $server } votes in a new term without persisting the term.
    .mark = forgot its term
counterexample-fault-vote-after-write = S{ $server } sends its vote before persisting it.
    .mark = forgot its vote
counterexample-fault-one-vote = S{ $server } votes a second time in the same term.
    .mark = voted twice
counterexample-fault-vote-for-self = S{ $server } becomes a candidate without recording its vote for itself.
    .mark = voted twice
counterexample-fault-keep-vote = S{ $server } clears its vote when it hears from the leader.
    .mark = voted twice
counterexample-fault-votes-of-this-term = S{ $server } counts a vote from an earlier term.
    .mark = counted a stale vote
counterexample-fault-count-voters-once = S{ $server } counts the same vote twice.
    .mark = counted one vote twice
counterexample-fault-strict-majority = S{ $server } wins the election without a majority of the votes.
    .mark = won without a majority
counterexample-fault-both-majorities = S{ $server } wins the election without a majority of the old configuration.
    .mark = won without the old majority
counterexample-fault-timer-after-grant = S{ $server } refuses a vote request, but still resets its election timer.
    .mark = reset its timer
counterexample-fault-timer-after-append = S{ $server } hears from the leader, but does not reset its election timer.
    .mark = did not reset its timer
counterexample-fault-random-timeouts = S{ $server } times out at the same time as the other server.
    .mark = same election timeout
counterexample-fault-terms-in-replies = S{ $server } ignores a higher term in a response.
    .mark = still acts as leader
counterexample-fault-match-previous = S{ $server } accepts an entry even though the preceding entry does not match the leader's.
    .mark = log differs
counterexample-fault-match-first = S{ $server } accepts entries even though its first entry does not match the leader's.
    .mark = first entry differs
counterexample-fault-keep-matching = S{ $server } receives a duplicate of an old message and truncates the entries that it appended after the original.
    .mark = truncated its log
counterexample-fault-remove-tail = S{ $server } replaces a conflicting entry, but keeps the entries after it.
    .mark = kept conflicting entries
counterexample-fault-refuse-old-terms = S{ $server } accepts a request from an earlier term.
    .mark = followed a stale leader
counterexample-fault-ack-verified = S{ $server } acknowledges entries that were never checked against the leader's log.
    .mark = acked unverified entries
counterexample-fault-match-acknowledged = S{ $server } treats the response to one request as an acknowledgment of the next request too.
    .mark = matchIndex too high
counterexample-fault-acks-of-this-term = S{ $server } counts an acknowledgment from an earlier term.
    .mark = matchIndex too high
counterexample-fault-forget-match = S{ $server } reuses a matchIndex from an earlier term in which it was the leader.
    .mark = matchIndex too high
counterexample-fault-ignore-old-refusals = S{ $server } acts on a stale refusal.
    .mark = used a stale response
counterexample-fault-next-moves-back = S{ $server } receives a refusal, but retries without lowering nextIndex.
    .mark = repeats the same request
counterexample-fault-leader-appends = S{ $server } appends a new entry even though it is not the leader.
    .mark = appended its own entry
counterexample-fault-snapshot-matches = S{ $server } treats an entry covered by its snapshot as a conflict and truncates its log.
    .mark = truncated its log
counterexample-fault-keep-unwritten = S{ $server } fails to persist an entry and removes it from its log.
    .mark = removed an entry
counterexample-fault-commit-own-term = S{ $server } commits an entry from an earlier term because a majority has stored it.
    .mark = committed too early
counterexample-fault-commit-majority = S{ $server } commits an entry before a majority has stored it.
    .mark = committed too early
counterexample-fault-commit-verified = S{ $server } commits entries that were never checked against the leader's log.
    .mark = commit index too high
counterexample-fault-refusal-is-no-match = S{ $server } treats a refusal as an acknowledgment.
    .mark = counted a refusal
counterexample-fault-apply-committed = S{ $server } applies an uncommitted entry.
    .mark = applied too early
counterexample-fault-ack-after-write = S{ $server } acknowledges an entry before persisting it.
    .mark = acknowledged too early
counterexample-fault-count-own-writes = S{ $server } counts itself toward the majority before it has persisted the entry.
    .mark = counted itself too early
counterexample-fault-restart-uncommitted = S{ $server } treats its entire log as committed on startup.
    .mark = applied too early
counterexample-fault-noop = S{ $server } becomes leader, but does not append a no-op entry.
    .mark = cannot commit
counterexample-fault-detect-corruption = S{ $server } discards a corrupt entry on startup.
    .mark = lost an entry
counterexample-fault-confirm-reads = S{ $server } serves a read without confirming that it is still the leader.
    .mark = served a stale read
counterexample-fault-read-own-term = S{ $server } accepts a read before it has committed an entry from its own term.
    .mark = served a read too early
counterexample-fault-read-majority = S{ $server } considers its leadership confirmed by only two of five servers.
    .mark = served a stale read
counterexample-fault-lease-ends = S{ $server } serves a read after its lease has expired.
    .mark = served a stale read
counterexample-fault-lease-ends-with-transfer = S{ $server } still relies on its lease after starting a leadership transfer.
    .mark = served a stale read
counterexample-fault-lease-outlives-restart = S{ $server } votes right after a restart, while the leader's lease may still be valid.
    .mark = voted during a lease
counterexample-fault-apply-once = S{ $server } applies a request without recording it for duplicate detection.
    .mark = applied a request twice
counterexample-fault-sessions-in-snapshot = S{ $server } omits the client sessions from its snapshot.
    .mark = lost the client sessions
counterexample-fault-step-down-is-no-failure = S{ $server } reports a write as failed even though it may still commit.
    .mark = reported failure too early
counterexample-fault-change-in-own-term = S{ $server } starts a membership change before it has committed an entry from its own term.
    .mark = reconfigured too early
counterexample-fault-one-change = S{ $server } starts a membership change before the previous change is committed.
    .mark = reconfigured too early
counterexample-fault-leave-committed = S{ $server } leaves joint consensus before the joint configuration is committed.
    .mark = left joint consensus too early
counterexample-fault-latest-configuration = S{ $server } uses the old configuration even though its log contains a newer one.
    .mark = uses an old configuration
counterexample-fault-configuration-in-snapshot = S{ $server } loses the configuration that its snapshot should contain.
    .mark = lost the configuration
counterexample-fault-snapshot-drops-configuration = S{ $server } replaces its log with a snapshot, but keeps the configuration from the discarded log.
    .mark = uses an old configuration
counterexample-fault-newer-snapshots = S{ $server } installs a snapshot that is older than its current state.
    .mark = rolled back its state
counterexample-fault-removed-campaigns = S{ $server } is being removed, so it does not start an election.
    .mark = does not campaign
# $lowercase_rule is the rule's sentence with a lowercase first letter.
counterexample-disabled-rule = This rule is disabled: { $lowercase_rule }

## The "Break it" tab

break-it-invitation = Disable a rule to see why Raft needs it.
break-it-what-happens = A short simulation runs with the rule disabled and stops when the failure occurs.
break-it-find = Search rules
break-it-none = No matches.
break-it-skip = Skip to the failure
break-it-enable = Enable rule
break-it-holds = With the rule, nothing goes wrong.
break-it-prevented = The rule prevents this step: “{ $step }”
break-it-forbidden = This step broke the rule: “{ $step }”
break-it-paused = The example is paused while you experiment.
break-it-resume = Undo and resume
break-it-more = { $count } more rules
break-it-disable = Disable rule
break-it-back-to-the-course = Back to the course
break-it-another-rule = Try another rule
break-it-disable-row = Disable
break-it-several = Raft is running with { $count } of its rules disabled.
break-it-several-more = If a failure occurs, the simulation stops and shows the steps that led to it.
