## Roles, messages, responses and configurations

label-follower = follower
label-candidate = candidate
label-pre-candidate = pre-candidate
label-leader = leader
label-letter-follower = F
label-letter-candidate = C
label-letter-pre-candidate = P
label-letter-leader = L
label-request-vote-reply = RequestVote reply
label-append-entries-reply = AppendEntries reply
label-pre-vote-reply = RequestPreVote reply
label-install-snapshot-reply = InstallSnapshot reply
label-read-index-reply = ReadIndex reply
label-client-request = client request
label-client-reply = client reply
label-other-message = message
label-nothing = nil
label-unequal = comparison failed at index { $index }: the value is { $current }
label-forgotten = outdated request; entry { $index } had no effect
label-done = succeeded at index { $index }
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
label-embed-refused = This player cannot start: { $error }.

## Labels in the cluster view; keep them to a word or two

drawing-term = term { $term }
drawing-index = index { $index }
drawing-overwritten = overwritten
drawing-writes-in-order = the writes on each server, in order
drawing-writes-short = each server’s writes
drawing-before-crash = before the crash
drawing-before = before
drawing-after = after
drawing-leader = leader
drawing-follower = follower
drawing-candidate = candidate
drawing-pre-candidate = pre-candidate
drawing-transferring = transferring
drawing-attacker = attacker
drawing-paused = paused
drawing-forgot = lost entries
drawing-learner = learner
drawing-outside = non-member
drawing-votes-for = votes for S{ $candidate }
drawing-value-is = { $key } = { $value }
drawing-no-value = no { $key }
drawing-in-flight = write in flight
drawing-you = you
drawing-a-client = a client
drawing-client = client { $client }
drawing-the-client = client
drawing-write-waiting = { $key } = { $value } is waiting
drawing-write-succeeded = { $key } = { $value } succeeded
drawing-write-lost = { $key } = { $value } was lost
drawing-write-refused = { $key } = { $value } was refused
drawing-write-committed = { $key } = { $value } committed
drawing-write-uncommitted = { $key } = { $value } uncommitted
drawing-write-abandoned = { $key } = { $value } abandoned
drawing-writes = write { $key } = { $value }
drawing-reads = read { $key }
drawing-read-result = got { $key } = { $value }
drawing-read-unset = { $key } not found
drawing-wrote = wrote { $key } = { $value }
drawing-mismatch = { $key } did not match

## Accessible names in the cluster view and the logs

cluster-cluster = Cluster view
cluster-down = down
cluster-server = server { $server }, { $role } in term { $term }{ $status }, last index { $last }, commit index { $committed }
cluster-open = connected
cluster-cut-both-ways = cut both ways
cluster-cut-one-way = cut from { $from } to { $to }
cluster-cut = cut
cluster-flapping = flapping
cluster-loss = { $share } loss
cluster-slow = slow: { $latency }
cluster-link = link between servers { $a } and { $b }, { $state }
cluster-message = { $message } from { $from } to { $to }
cluster-crowd = { $count } messages from { $from } to { $to }
cluster-held = , held
cluster-will-not-arrive = , will not arrive
cluster-forged = , from an attacker
cluster-logs = Logs
cluster-short-candidate = cand.
cluster-short-pre-candidate = pre-c.
cluster-committed = committed
cluster-uncommitted = not known to be committed
cluster-unsynced = not yet persisted
cluster-entry = entry { $index } of term { $term }: { $payload }, { $state }

## Legend

legend-title = Legend
legend-servers = Servers
legend-logs = Log entries
legend-messages = Messages
legend-network = Network
legend-leader = Leader. The color shows the term.
legend-follower = Follower. The ring shows the time left until its election timeout.
legend-candidate = Candidate or pre-candidate
legend-down = Server that is down after a crash
legend-paused = Paused server
legend-learner = Learner: receives entries but does not vote
legend-non-member = Non-member server
legend-violator = Leader involved in a violation
legend-votes = Votes for a candidate: received, in flight, missing, refused
legend-client = Client
legend-outline = Servers mentioned in the caption
legend-second-outline = Second group mentioned in the caption
legend-cause = Message that led to a violation
legend-decisive-cause = Message that breaks a disabled rule
legend-committed = Committed entry of term 2, at index 7
legend-uncommitted = Entry that this server does not yet know is committed
legend-unsynced = Entry that is not yet persisted
legend-command = Entry labelled with its term, with the command below
legend-noop = No-op entry (rounded)
legend-configuration = Configuration entry: a membership change
legend-overwritten = Entry that has been overwritten since the last action
legend-named = Index that the caption names
legend-gap = No entry at this index
legend-snapshot = Snapshot that replaces the entries up to index 6
legend-heartbeat = Heartbeat: AppendEntries without entries
legend-entries = AppendEntries whose last entry is from term 2. An ellipsis stands for earlier entries.
legend-entries-with-command = AppendEntries showing the command in its last entry
legend-request-vote = RequestVote
legend-request-pre-vote = RequestPreVote
legend-accepted = Reply: vote granted or request accepted
legend-refused = Reply: refused
legend-install-snapshot = InstallSnapshot
legend-timeout-now = TimeoutNow, which transfers leadership
legend-write = Write from a client
legend-compare-and-set = Compare-and-set from a client
legend-read = Read from a client, or ReadIndex between servers
legend-succeeded = Response: the request succeeded
legend-redirect = Response: this server is not the leader
legend-lost = Message that will be lost
legend-held = Held message
legend-forged = Message from an attacker
legend-group = 40 messages on one link, in a busy cluster
legend-link = Link
legend-active-link = Link to a leader or candidate
legend-slow-link = Slow link: at least twice the cluster’s latency
legend-lossy-link = Lossy link: more than the cluster’s message loss
legend-flapping-link = Flapping link: fails and recovers repeatedly
legend-cut-link = Cut link
legend-one-way-link = Link cut in one direction: the sender’s lane ends at a bar
legend-partition = Boundary between the sides of a network partition
