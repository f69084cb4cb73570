## Panels

panel-events = Events
panel-follow = Follow
panel-follow-title = Keep the playhead in view
panel-filter-text = Filter by text
panel-filter-server = Filter by server
panel-filter-kind = Filter by kind of event
panel-all-servers = All servers
panel-server = S{ $server }
panel-all-kinds = All kinds
panel-kind-elections = Elections
panel-kind-replication = Replication
panel-kind-heartbeats = Heartbeats
panel-kind-commits = Commits
panel-kind-snapshots = Snapshots
panel-kind-clients = Clients
panel-kind-losses = Losses
panel-kind-disk = Disk writes
panel-kind-actions = Actions
panel-kind-violations = Violations
panel-all-events = Showing all events. Click one to jump to it.
panel-searched = { $result }, { $percent }% searched
panel-next = Pending events
panel-next-hint = Pending timers and messages, earliest first. Each event can cancel or reschedule later ones.
panel-nothing-pending = No events are pending.
panel-waits = waiting
panel-more-pending = { $count } more pending.
panel-coming-write = S{ $server }'s disk finishes a write.
panel-coming-applied = S{ $server }'s state machine finishes applying an update.
panel-coming-poll = S{ $server } processes its pending output.
panel-coming-heartbeats = S{ $server } (leader) sends heartbeats.
panel-coming-timeout = S{ $server }'s election timeout expires, unless a heartbeat or vote resets it first.
panel-coming-transfer-timeout = A leadership transfer or read on S{ $server } times out, unless it completes first.
panel-coming-read-timeout = A read on S{ $server } times out, unless it is confirmed first.
panel-coming-retry = { $client } sends its next request, or times out if no response has arrived.
panel-coming-load = The steady load is due to send or retry a write.
panel-coming-request = { $client } sends a request.
panel-coming-message = { $message } { $endpoints }{ $contents }: { $outcome }.
panel-a-heartbeat = , heartbeat
panel-entry = , entry { $index }
panel-entries = , entries { $first } to { $last }
panel-acknowledged = , acknowledges up to index { $match_index }
panel-refused = , refused
panel-yes = , yes
panel-no = , no
panel-held = held
panel-clogged = queued on a stalled link
panel-arrives = in flight
panel-receiver-paused = will wait while the receiver is paused
panel-receiver-down = will be lost if the receiver is still down
panel-lost = will be lost
panel-cut = will be dropped (link cut)
panel-corrupt = corrupted in flight
panel-link-full = will be dropped (link full)
panel-action-now = Now
    .description = Run this event now, ahead of the others
panel-action-hold = Hold
    .description = Hold this message until it is released
panel-action-release = Release
    .description = Release this held message
panel-action-drop = Drop
    .description = Drop this message
panel-state = Key-value state of each server
panel-no-keys = No running server has applied a write. Write a value, or let the simulation run.
panel-indexes = Indexes of each server
panel-no-leader = There is no leader to track matchIndex and nextIndex.
panel-one-leader = matchIndex and nextIndex are tracked by the leader, S{ $server }.
panel-one-of-several-leaders = matchIndex and nextIndex on leader S{ $server } (term { $term }). Select S{ $other } to see its values.
panel-down = down
panel-detection = Failure detection: election timeouts on followers
panel-suspects = suspected leader
panel-suspect = S{ $leader }, since { $time }
panel-false-alarms = false alarms
panel-of-them = { $wrong } of { $count }
panel-detection-time = detection time
panel-state-hint = A value is underlined if it differs from that of the server which has applied the most.
panel-differs = Differing value
panel-more-keys = and { $count } more keys
panel-operations = Client requests and responses
panel-operations-hint = Filled: write. Hollow: read. Dashed box: no effect. Open-ended: no response. The dot marks when a request took effect. Select a request to jump to it.
panel-no-operations = No client requests yet. Write a value, or let the simulation run.
panel-operations-name = Timeline of { $count } requests. Select one with the up and down arrow keys, then press Enter to jump to it.
panel-operation = { $client }: { $invocation } sent at { $asked }{ $effect }; { $end }.
panel-took-effect = , took effect at { $time } in entry { $index }
panel-saw = , read the state as of { $time }
panel-no-answer = no response yet
panel-abandoned = abandoned at { $time }
panel-answered = S{ $server }'s response arrived at { $time }: { $outcome }
panel-stale-read = That value is stale: a later write was acknowledged before this read was sent.
panel-found =
    { $count ->
        [one] 1 event found
       *[other] { $count } events found
    }

## Members

panel-members-unapplied = * Not applied yet
panel-member-unapplied = Not applied yet. Current role: { $role }

## Expectations

panel-unmet = Line { $line } is not met:
panel-unmet-actual = At { $time }: { $actual }.
panel-unmet-list = Unmet expectations

## Properties

properties-note = The five guarantees of the Raft paper, and linearizability, up to this moment. Other checks appear here if they fail.
properties-stale-reads = Reads in the mode “stale” bypass Raft, and are not checked.
properties-committed-entries = Only entries that were committed by Raft's rules are checked.
properties-unjustified-commit = In this run, a server has broken those rules, so a later leader may lack an entry that it committed.
properties-holds = holds
properties-holds-in-part = holds in part
properties-not-checked = not checked yet
properties-violated = violated
properties-warning = warning

## Inspector

inspector-title = Selection details
inspector-name = Server name
inspector-name-save = Save name
inspector-name-taken = Server { $number } already has this name.
inspector-name-too-long = A name can have up to { $limit } characters.
inspector-number = Server { $number } in scenario lines
inspector-of-term = index { $index }, term { $term }
inspector-current-term = Term
inspector-voted-for = Voted for
inspector-last-entry = Last entry
inspector-on-disk = On disk
inspector-unknown = unknown
inspector-link = latency { $latency }, loss { $loss }
    .distant = distance { $distance } plus latency { $latency }, loss { $loss }
inspector-bytes-of = { $received } of { $size } bytes
inspector-completed = Completed requests
    .yours = Your completed requests
inspector-assumed-leader = Presumed leader
inspector-sent-to = Pending request sent to
inspector-attempts = Attempts
inspector-last = Last result
inspector-term = term
inspector-command = command
inspector-read = read
inspector-sequence = sequence number
inspector-answer = response
inspector-transfer = leadership transfer
inspector-entries = entries
inspector-no-entries = none (heartbeat)
inspector-more-entries = { $first }, … ({ $count } in all)
inspector-round = round (for reads)
inspector-success = success
inspector-yes = true
inspector-no = false
inspector-probed = refused index
inspector-hint = conflict hint
inspector-offset = offset
inspector-data = data
inspector-done = done
inspector-received = received
inspector-bytes = { $count } bytes
inspector-installed = installed
inspector-refused = refused
