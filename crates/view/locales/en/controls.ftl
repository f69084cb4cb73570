## Pickers; .also lists extra search terms

picker-disk = Disk
    .purpose = { "" }
    .also = storage fsync latency
picker-network = Network
    .purpose = { "" }
    .also = links latency delay packet loss
picker-quality = Quality, in both directions
    .purpose = { "" }
    .also = link network latency delay packet loss
picker-clock = Clock
    .purpose = { "" }
    .also = drift skew rate
picker-pre-vote = PreVote
    .purpose = A server checks that it could win before it starts an election.
    .also = pre-vote disruptive server
picker-check-quorum = CheckQuorum
    .purpose = A leader steps down when it no longer hears from a quorum.
    .also = check-quorum stale leader
picker-lease = Leases
    .purpose = The leader trusts the clocks, and answers the line “read x lease” without a quorum.
    .also = fast reads
picker-snapshots = Snapshots
    .purpose = Each server compacts its log. “On” does so after every five entries.
    .also = compaction
picker-election-timeout = Election timeout
    .purpose = { "" }
    .also = timer failure detection
picker-heartbeat = Heartbeat interval
    .purpose = { "" }
    .also = keep-alive ping
choice-normal = Normal
choice-slow = Slow
choice-fast = Fast
choice-stuck = Stuck
choice-full = Full
choice-lossy = Lossy
choice-narrow = Narrow
choice-short = Short
choice-long = Long
choice-off = Off
choice-on = On
choice-custom = Custom: { $value }
choice-set-back = set back
choice-links-differ = differs between links
choice-servers-differ = differs between servers
choice-command = { $picker }: { $choice }
choice-server-command = { $picker } of S{ $server }: { $choice }

## The selection

selected-not-yet = This does not exist yet.
selected-leader = S{ $server } leads term { $term }.
selected-candidate = S{ $server } is a candidate.
selected-pre-candidate = S{ $server } is holding a pre-vote.
selected-follows = S{ $server } follows S{ $leader }.
selected-follower = S{ $server } is a follower.
selected-learner = S{ $server } is a learner.
selected-non-member = S{ $server } is not a member.
selected-unreported = S{ $server } does not report its role.
selected-unstored =
    { $count ->
        [one] Entry { $first } is in its log, but not on its disk.
       *[other] Entries { $first } to { $last } are in its log, but not on its disk.
    }
selected-snapshot = S{ $server } has a snapshot up to entry { $index }.
selected-lease = By its own clock, S{ $server } holds a lease.
selected-lease-expired = S{ $server }'s lease has expired.
selected-committed = S{ $server } considers its log committed up to entry { $index }.
selected-link-open = S{ $from } → S{ $to } is connected.
selected-link-cut = S{ $from } → S{ $to } is cut.
selected-link-clogged = S{ $from } → S{ $to } holds back all messages.
selected-link-flapping = S{ $from } → S{ $to } goes down periodically.
selected-route = From { $from } to { $to }.
selected-tampered = From an attacker to { $to }, in the name of { $from }.
selected-due = It is due at { $time }.
selected-receiver-down = It is due at { $time }, but its receiver is down.
selected-waits-for-resume = It waits until S{ $server } resumes.
selected-queued = It has arrived, and has not been processed yet.
selected-held = It is being held.
selected-gone = It is not in flight at this time.
selected-idle = { $client } is idle.
selected-waiting = { $client } is waiting.
selected-pending = Its { $request } has no result yet.
selected-steady-load = { $client } is the steady load.
selected-generates = { $client } generates load.
selected-note = { $buttons }: { $note }.
selected-link-to = Link to
selected-type-line = For anything else, type a scenario line after /, such as

## Typed scenario lines

line-misleading = This would select { $servers }: { $reason }.
line-needs-editor = This line cannot change a running cluster. Add it to the scenario in the editor.

## Keyboard shortcuts that are not global commands

keys-server = server
keys-link = link
keys-message = message
keys-or = { " / " }
keys-on-selection = { $commands } (selected { $kind })
keys-search = Search, or type a scenario line
keys-select-server = Select a server
keys-next-link = Go to the next link; with Shift, the previous
keys-next-message = Go to the next message; with Shift, the previous
keys-confirm = Select, or apply the partition
keys-close = Close, or clear the selection

## Membership

members-server-new-role = New role of S{ $server }
members-voter = Voter
members-learner = Learner
members-outside = Non-member
members-change-jointly = Apply with joint consensus
members-leader = Changes are sent to the leader, S{ $leader }.
members-paused-leader = S{ $leader } was paused while it was the leader.
members-no-leader = There is currently no leader.
members-quorums = The election quorum is { $election } and the commit quorum is { $commit }. { $leader }
members-custom-quorums = Applying a change here resets both quorums to a majority.
members-joint = The cluster is in a joint configuration, so elections and commits also need a quorum among the old voters, { $servers }. { $leader }

## The faults and repairs that Explore always shows

command-crash-leader = Crash the leader
    .also = { "" }
command-isolate-leader = Isolate the leader
    .also = { "" }
command-lossy-network = Lossy network
    .also = { "" }
faults-title = Faults and repairs
faults-hint = Select any server, link or message to break it.
repair-any = Repair
repair-all = all faults
repair-readmit = readmit S{ $server }
repair-stop = stop S{ $server }
repair-servers = { $count } servers
repair-any-servers = servers
repair-cut-links = cut links
repair-lossy-links = lossy links
repair-slow-links = slow links
repair-first-step = first step
journal-earlier = Show earlier lines
journal-replay = Replay from here
journal-repeated = { $count } times
