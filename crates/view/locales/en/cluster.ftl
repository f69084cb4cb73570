## Roles, messages, responses and configurations

label-follower = follower
label-candidate = candidate
label-pre-candidate = pre-candidate
label-leader = leader
label-request-vote-reply = RequestVote reply
label-append-entries-reply = AppendEntries reply
label-pre-vote-reply = RequestPreVote reply
label-install-snapshot-reply = InstallSnapshot reply
label-read-index-reply = ReadIndex reply
label-client-request = client request
label-client-reply = client reply
label-other-message = message
label-nothing = nil
label-unequal = comparison failed: the value is { $current }
label-forgotten = outdated request; entry { $index } had no effect
label-done = succeeded
label-value-is = the value is { $value }
label-no-value = the key is not set
label-ask-server = not the leader; try S{ $leader }
label-leader-unknown = not the leader; leader unknown
label-overwritten = overwritten by another leader's entry
label-busy = busy; try again later
label-failed = failed
label-set-if-unset = { $key } = { $value } if unset
label-set-if = { $key } = { $value } if currently { $expected }
label-read-of = a read of { $key }
label-by-index = using ReadIndex
label-by-lease = using the leader's lease
label-stale = from local state (may be stale)
label-by-log = through the log
label-noop = no-op
label-voters = voters { $configuration }
label-no-members = none yet
label-joint-with = joint with { $voters }
label-learner = learner
label-quorums = election quorum { $election }, commit quorum { $commit }
label-arrives = in flight
label-lost = will be lost in the network
label-cut = will be dropped: the link is cut
label-corrupt = corrupted in flight
label-link-full = will be dropped: the link is full
label-link-refused = This link cannot be opened: { $error }. The current run is unchanged.
label-action-refused = This has no effect now: { $reason }.
    .no-leader = This has no effect now: there is no leader.
label-embed-refused = This player cannot start: { $error }.

## Labels in the cluster view; keep them to a word or two

drawing-term = term { $term }
drawing-index = index
drawing-follow = follow ›
drawing-writes = each server’s writes
drawing-before-crash = before the crash
drawing-after = after
drawing-snapshot = snapshot
drawing-snapshot-to = snapshot to { $index }
drawing-outside = non-member
drawing-down-learner = down, learner
drawing-down-outside = down, non-member
drawing-quorum =
    { $count ->
        [one] 1 voter, { $sizes }
       *[other] { $count } voters, { $sizes }
    }
drawing-quorum-size = quorum { $size }
drawing-quorum-sizes = election quorum { $election }, commit quorum { $commit }
    .short = elect { $election }, commit { $commit }
drawing-joint-quorums = old: { $old } · new: { $new }
drawing-votes = { $votes } of { $voters } votes
drawing-votes-needed = { $count ->
    [1] 1 vote, needs { $needed }
   *[other] { $count } votes, needs { $needed }
}
drawing-pre-votes = { $votes } of { $voters }
drawing-transferring = transferring to S{ $server }
drawing-progress = nextIndex { $next }, matchIndex { $matched }
drawing-progress-short = next { $next }, match { $matched }
drawing-marks = ● matchIndex { $matched } ▼ nextIndex { $next }
drawing-marks-short = ● match { $matched } ▼ next { $next }
drawing-log-ends = log ends at { $index }
drawing-log-ends-earlier = log ends earlier
drawing-tag-old = old
drawing-tag-new = new
drawing-tag-both = both
drawing-in-old = in the old configuration
drawing-in-new = in the new configuration
drawing-in-both = in both configurations
drawing-paused = paused
drawing-keys-stolen = keys stolen
drawing-old-keys-stolen = old keys stolen
drawing-slow = slow
drawing-forgot = lost entries
drawing-log-full = log full
drawing-disk-stuck = disk stuck
drawing-not-stored = { $entry } not stored
drawing-cannot-send = can’t send to S{ $peer }
    .several = can’t send to { $count } servers
drawing-disk-full = disk full
drawing-disk-faulty = disk faulty
drawing-disk-slow = disk slow
drawing-disk-lying = disk lies
drawing-clock-slow = clock slow
drawing-clock-fast = clock fast
drawing-clock-set-back = clock set back
drawing-value-is = { $key } = { $value }
drawing-no-value = { $key } not set
drawing-attacker = attacker
drawing-posing-as = { $words } as S{ $server }
drawing-held = held
drawing-you = you
drawing-request = { $client }: { $request }
drawing-client = client { $client }
drawing-steady = steady
drawing-load = load
drawing-reads = read { $key }
drawing-waiting = is waiting
drawing-several-waiting = { $count } waiting
drawing-no-leader = no leader yet
drawing-retries = tries again
drawing-succeeded = succeeded
drawing-lost = was lost
drawing-unacknowledged = applied, no ack
drawing-skipped = skipped
drawing-unknown = fate unknown
drawing-refused = turned away
drawing-no-result = no result
drawing-read-result = got { $key }={ $value }
drawing-read-unset = not found
drawing-mismatch = no match
drawing-skipping = ▸▸ skipping ahead
drawing-failed-elections = { $count } elections without a winner
drawing-failed-elections-short = { $count } failed elections

## Accessible names in the cluster view and the logs

cluster-cluster = Cluster view
cluster-down = down
cluster-server = S{ $server } term { $term }
cluster-indexes = last index { $last }, commit index { $committed }
cluster-log = log of S{ $server }
cluster-cell = ; entry { $index } of term { $term }: { $command } ({ $state })
cluster-log-slider = First visible log index
cluster-clogged = clogged
cluster-open = connected
cluster-cut-both-ways = cut both ways
cluster-cut-one-way = cut from { $from } to { $to }
cluster-cut = cut
cluster-flapping = flapping
cluster-loss = { $share } loss
cluster-slow = slow: { $latency }
cluster-link = link between S{ $a } and S{ $b }, { $state }
cluster-message = { $message } from { $from } to { $to }
cluster-held = , held
cluster-will-not-arrive = , will not arrive
cluster-committed = committed
cluster-uncommitted = not known to be committed
cluster-skipped = skipped by the state machine
cluster-unsynced = not yet persisted

## Legend

legend-title = Legend
legend-servers = Servers
legend-logs = Log entries
legend-messages = Messages
legend-network = Network
legend-leader = Leader. The color shows the term.
legend-follower = Follower. The ring shows the time left until its election timeout.
legend-candidate = Candidate. A pre-candidate has thinner teeth.
legend-down = Server that is down after a crash
legend-learner = Learner: receives entries but does not vote
legend-joint = During joint consensus: votes in the old configuration, the new one, or both
legend-faults = Faulty clock and faulty disk
legend-stolen-keys = Server whose keys an attacker holds
legend-committed = Committed entry of term 2, with its command
legend-uncommitted = Entry that this server does not yet know is committed
legend-unsynced = Entry that is not yet persisted
legend-compared = Entry that a server compared or counted for its decision
legend-skipped = Entry that the state machine skipped, such as the duplicate of a retried write
legend-overwritten = Entry that has been overwritten since the last action other than a read
legend-match-index = matchIndex: the last entry that the selected leader knows this follower has
legend-next-index = nextIndex: the next entry that the selected leader will send to this follower
legend-snapshot = Snapshot that replaces the entries up to index 6
legend-sample-request = vote?
legend-sample-agreement = yes
legend-sample-refusal = no
legend-request = Request. Select any message to see its name and fields.
legend-agreement = Reply that agrees
legend-refusal = Reply that refuses
legend-entries = AppendEntries with its entries. A stack says how many more it carries.
legend-dot = Heartbeat, or another message that is routine or one of many
legend-lost = Lost message
legend-partition = Boundary between the sides of a network partition
legend-cut-link = Cut link
legend-one-way-link = Link that is cut only from left to right
legend-slow-link = Slow link: at least twice the cluster’s latency
legend-lossy-link = Link that loses messages
legend-flapping-link = Link that fails repeatedly, or is clogged

## The reasons for refusing an invited action, after "refuses:"

refused-behind = S{ $server } is behind
refused-not-leader = not the leader
refused-no-commit = no commit yet
refused-pending = change in progress
refused-transferring = handing over
refused-no-change = nothing to change
refused-disjoint = disjoint quorums
refused-invalid = invalid members
refused-no-voter = S{ $server } is no voter
refused-may-not-lead = may not lead
refused-lease = leader has a lease
