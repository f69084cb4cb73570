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
label-key-request = key exchange request
label-key-reply = key exchange reply
label-nothing = nil
label-unequal = comparison failed at index { $index }: the value is { $current }
label-forgotten = outdated request; entry { $index } had no effect
label-done = succeeded at index { $index }
label-value-is = the value is { $value }
label-no-value = the key is not set
label-ask-server = not the leader; try server { $leader }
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
label-omitted = command not stored
label-no-members = none yet
label-joint-with = joint with { $voters }
label-witness = witness
label-learner = learner
label-quorums = election quorum { $election }, commit quorum { $commit }
label-probing = , probing
label-gets-snapshot = , snapshot: { $received } of { $size_bytes } bytes
label-needs-snapshot = , snapshot
label-lost-entries = , lost entries (not counted)
label-arrives = will arrive
label-lost = will be lost in the network
label-cut = will be dropped: the link is cut
label-corrupt = will arrive corrupted and be discarded
label-link-full = will be dropped: the link is full
label-link-refused = This link cannot be opened: { $error }. The current run is unchanged.
label-embed-refused = This player cannot start: { $error }.
label-properties-note = These properties are checked after every event. Section (
label-holds = { " " }holds
label-warns = { " " }has a warning
label-violated = { " " }is violated

## Labels in the cluster view; keep them to a word or two

picture-term = term { $term }
picture-leader = leader
picture-follower = follower
picture-candidate = candidate
picture-pre-candidate = pre-candidate
picture-transferring = transferring
picture-crashed = crashed
picture-paused = paused
picture-forgot = lost entries
picture-learner = learner
picture-witness = witness
picture-outside = non-member
picture-votes-for = votes for S{ $candidate }
picture-value-is = { $key } = { $value }
picture-no-value = no { $key }
picture-in-flight = write in flight
picture-you = you
picture-a-client = a client
picture-client = client { $client }
picture-writes = write { $key } = { $value }
picture-reads = read { $key }
picture-read-result = got { $key } = { $value }
picture-read-unset = { $key } not found
picture-done = wrote { $key }

## Accessible names in the cluster view and the logs

cluster-cluster = Cluster view
cluster-down = down
cluster-server = server { $server }, { $role } in term { $term }{ $status }, last index { $last }, commit index { $committed }
cluster-open = connected
cluster-cut-both-ways = cut both ways
cluster-cut-one-way = cut from { $from } to { $to }
cluster-link = link between servers { $a } and { $b }, { $state }
cluster-message = { $message } from { $from } to { $to }
cluster-crowd = { $count } messages from { $from } to { $to }
cluster-held = , held
cluster-will-not-arrive = , will not arrive
cluster-forged = , from an attacker
cluster-logs = Logs
cluster-first-entries = First entries
cluster-earlier-entries = Earlier entries
cluster-later-entries = Later entries
cluster-latest-entries = Follow the latest entries
cluster-range = { $first } to { $last } of { $total }
cluster-server-head = Server
cluster-in-snapshot = in the snapshot
cluster-short-candidate = cand.
cluster-short-pre-candidate = pre-c.
cluster-committed = committed
cluster-uncommitted = not known to be committed
cluster-unsynced = not yet persisted
cluster-entry = entry { $index } of term { $term }: { $payload }, { $state }
cluster-voter = voter
cluster-witness = witness
cluster-learner = learner
cluster-outside = non-member
