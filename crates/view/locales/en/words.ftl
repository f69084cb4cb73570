## Log cells, at most 6 characters

cell-noop = no-op
cell-joint = joint
cell-configuration = config

## Messages in flight

says-vote = vote?
says-pre-vote = would you vote?
    .short = pre-vote?
says-would = I would
says-yes = yes
says-no = no
says-no-because = no: { $reason }
says-heartbeat = heartbeat
says-ok = ok
says-leader = I lead
says-entry = entry { $index }
says-entry-range = entries { $first }–{ $last }
says-entries = { $count ->
    [1] 1 entry
   *[other] { $count } entries
}
says-stored = stored
says-accepted = accepted
says-snapshot = snapshot
says-snapshot-query = have it all?
says-snapshot-part = part of a snapshot
says-installed = have it all
says-incomplete = not complete
says-reply = reply
says-take-over = take over
says-still-leader = still leader?
says-read-index = may I read?
says-read = read { $key }
says-done = done
says-value = it is { $value }
says-unset = not set
says-value-differs = no: value differs
says-duplicate = a duplicate
says-ask = ask S{ $leader }
says-not-leader = not leader
says-overwritten = lost my copy
says-busy = try later
says-failed = failed
says-request = request
says-load = entries
says-undescribed = message
says-forged = forged
says-altered = altered
says-replayed = replayed
says-tampered = { $how }: { $text }

## Reasons for a refusal: in the reply, and in the label of the server that refuses

reason-old-term = old term
    .label = refuses S{ $peer }: term { $term } is over
reason-outdated = out of date
    .label = refuses S{ $peer }’s old message
reason-voted = already voted
    .label = refuses S{ $peer }: voted for S{ $other }
    .itself = refuses S{ $peer }: voted for self
reason-behind = log is behind
    .label = refuses: S{ $peer }’s log is behind
reason-shorter = log is shorter
    .label = refuses: S{ $peer }’s log is short
reason-leading = I lead
    .label = refuses S{ $peer }: still leads
reason-has-leader = have a leader
    .label = refuses S{ $peer }: follows S{ $leader }
reason-lease = lease may hold
    .label = refuses S{ $peer }: lease may hold
reason-lacks = lacks entry { $index }
    .short = behind
reason-lacks-some = lacks an entry
reason-differs = entry { $index } differs
    .short = differs
reason-differs-some = logs differ

## Labels of servers. They follow the server's name, and have at most 28 characters.

does-refuse = refuses: { $reason }
does-time-out = times out, now candidate
does-time-out-again = times out, tries again
does-time-out-early = times out early, candidate
    .pre-vote = times out early, asks first
does-campaign = is told to run for leader
does-take-over = runs at S{ $from }’s request
does-win-pre-vote = wins pre-vote, now runs
does-ask-pre-votes = times out, asks pre-votes
does-pre-vote = would vote for S{ $candidate }
does-vote = votes for S{ $candidate }
does-win = wins with { $votes } of { $voters } votes
does-win-by-count = { $count ->
    [1] counts 1 vote and wins
   *[other] counts { $count } votes and wins
}
does-step-down = steps down
    .term = sees term { $term }, steps down
    .outdated = is out of date, steps down
    .leader = steps down for S{ $leader }
    .quorum = hears too few, steps down
    .removed = is no voter, steps down
    .vote = steps down, votes for S{ $candidate }
    .drop = steps down, drops { $what }
does-overwrite = overwrites { $what }
does-drop = drops { $what }
does-commit = commits { $what }
    .named = commits: majority has { $what }
    .noop = commits the no-op entry
    .duplicate = commits duplicate of { $what }
    .majority = commits: a majority has it
    .joint = commits: both majorities
    .copies = commits with { $copies } of { $voters } copies
does-withhold = cannot commit: old term
    .plain = cannot commit an old entry
does-add-learner = adds S{ $server } as a learner
does-add-voter = adds S{ $server } as a voter
does-promote = makes S{ $server } a voter
does-demote = makes S{ $server } a learner
does-remove = removes S{ $server }
does-enter-joint = starts joint consensus
does-leave-joint = ends joint consensus
does-reconfigure = changes the configuration
does-see-caught-up = sees S{ $follower } has caught up
does-see-loss = finds S{ $follower } lost entries
does-transfer = starts a transfer to S{ $target }
does-end-transfer = gives up transfer to S{ $target }
does-take-snapshot = takes a snapshot
does-send-snapshot = sends S{ $follower } a snapshot
does-install-snapshot = installs the snapshot
does-answer = answers the read
    .confirmed = checked who leads: answers
    .lease = trusts its lease: answers
    .stale = answers without checking
does-refuse-request = refuses the request
    .redirect = redirects the client to S{ $leader }
    .no-leader = refuses: knows no leader
    .disk = refuses: disk is full
    .log = refuses: log is full
    .size = refuses: write is too large
    .backlog = refuses: too much pending
    .transfer = refuses: transfer pending
    .lease = refuses: has no lease
    .unconfirmed = cannot confirm the read
    .timeout = refuses: the read timed out
does-reject = rejects: not authentic
    .replay = rejects a possible replay
    .flood = rejects: too many messages
    .request = refuses attacker’s message

## Labels that state only what was observed, for other implementations

does-become-candidate = becomes a candidate
does-become-pre-candidate = becomes a pre-candidate
does-become-leader = becomes the leader
does-refuse-vote = refuses to vote for S{ $peer }
does-refuse-pre-vote = would not vote for S{ $peer }
does-refuse-append = refuses S{ $peer }’s request

## Labels of faults

does-crash = crashes
does-stop = stops: disk write failed
does-start = starts
does-restart = restarts
does-force-members = gets new members by force
does-pause = is paused
does-resume = resumes
does-reconnect = is reconnected
does-regain-link = regains its link to S{ $peer }
does-lose-disk = loses its disk
does-roll-back = is reset to its backup
does-truncate = has its log cut off
does-slow-down = becomes slow
does-speed-up = runs at full speed
does-pause-apply = stops applying entries
does-resume-apply = applies entries again
does-lose-keys = has its keys stolen
has-disk = has a healthy disk
    .slow = has a slow disk
    .latency = has a new disk latency
    .stuck = has a stuck disk
    .full = has a full disk
    .failing = has a failing disk
    .lying = has a lying disk
    .corrupt = has a corrupt disk
has-clock = has a steady clock
    .stopped = has a stopped clock
    .slow = has a slow clock
    .fast = has a fast clock
    .ahead = has its clock set ahead
    .back = has its clock set back

## Labels of clients

result-succeeded = { $request } succeeded
result-unchanged = { $request } changed nothing
result-value = { $request } got { $value }
result-stale = { $request } got stale { $value }
result-unknown = { $request } outcome unknown
result-lost = { $request } was lost
result-applied = { $request } was applied
result-overwritten = { $request } was overwritten
result-refused = { $request } was refused
result-failed = { $request } reported failed
result-retry = { $request } retried at S{ $to }

## A label with its subject

spoken-server-label = S{ $server } { $text }.
spoken-client-label = Request { $text }.
