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
label-key-request = Key exchange
label-key-reply = Key exchange reply
label-nothing = nothing
label-unequal = not set, in entry { $index }: the value is { $current }
label-forgotten = done long ago; entry { $index } changed nothing
label-done = done, in entry { $index }
label-value-is = the value is { $value }
label-no-value = there is no value
label-ask-server = not the leader; ask server { $leader }
label-ask-nobody = not the leader, and none is known
label-overwritten = another leader's entry took its place
label-busy = too busy, try later
label-failed = it has failed
label-set-if-unset = { $key } = { $value } if it has no value
label-set-if = { $key } = { $value } if it is { $expected }
label-read-of = a read of { $key }
label-by-index = confirmed by a majority
label-by-lease = trusting the leader's lease
label-stale = as the server has it
label-by-log = as an entry of the log
label-noop = no-op
label-voters = voters { $configuration }
label-omitted = a command, not kept here
label-nobody-yet = nobody yet
label-until-agreed = until they agree also { $voters }
label-witness = witness
label-learner = learner
label-quorums = { $election } elect, { $commit } commit
label-probing = , probing
label-gets-snapshot = , snapshot: { $received } of { $size_bytes } bytes
label-needs-snapshot = , snapshot
label-lost-entries = , lost entries: does not count
label-arrives = will arrive
label-lost = will be lost by the network
label-cut = will die where the link is cut
label-corrupt = will arrive damaged, and be thrown away
label-crowded = has to go: the link is full
label-link-refused = This link cannot be opened: { $error }. What you see is as it was.
label-embed-refused = This player cannot start: { $error }.
label-properties-note = Checked after every event. Sections (§) and figures are those of the Raft paper.
label-holds = { " " }holds
label-warns = { " " }warns
label-violated = { " " }is violated

## Labels in the cluster drawing; keep them to a word or two

picture-term = term { $term }
picture-leader = leader
picture-follower = follower
picture-candidate = candidate
picture-pre-candidate = asks first
picture-transferring = hands over
picture-crashed = crashed
picture-paused = paused
picture-forgot = lost entries
picture-learner = learner
picture-witness = witness
picture-outside = no member
picture-votes-for = votes for S{ $candidate }
picture-value-is = { $key } = { $value }
picture-no-value = no { $key }
picture-in-flight = the write, on its way
picture-you = you
picture-a-client = a client
picture-client = client { $client }
picture-writes = writes { $key } = { $value }
picture-reads = reads { $key }
picture-heard = was told { $key } = { $value }
picture-heard-nothing = was told: no { $key }
picture-done = wrote { $key }

## Accessible names in the cluster drawing and the logs

cluster-cluster = The cluster
cluster-down = down
cluster-server = server { $server }, { $role } of term { $term }{ $status }, log to { $last }, committed { $committed }
cluster-open = open
cluster-cut-both-ways = cut both ways
cluster-cut-one-way = cut from { $from } to { $to }
cluster-link = link between servers { $a } and { $b }, { $state }
cluster-message = { $message } from { $from } to { $to }
cluster-crowd = { $count } messages from { $from } to { $to }
cluster-held = , held
cluster-will-not-arrive = , will not arrive
cluster-forged = , from an attacker
cluster-logs = Logs
cluster-first-entries = The first entries
cluster-earlier-entries = Earlier entries
cluster-later-entries = Later entries
cluster-latest-entries = The latest entries, following the end
cluster-range = { $first } to { $last } of { $total }
cluster-server-head = Server
cluster-in-snapshot = in the snapshot
cluster-short-candidate = cand.
cluster-short-pre-candidate = pre-c.
cluster-committed = committed
cluster-uncommitted = not known to be committed
cluster-unsynced = not on the disk yet
cluster-entry = entry { $index } of term { $term }: { $payload }, { $state }
cluster-voter = voter
cluster-witness = witness
cluster-learner = learner
cluster-outside = no member
