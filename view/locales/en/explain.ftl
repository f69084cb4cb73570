## Cluster status

status-count = { $count } servers

## Status: faults and settings

status-down =
    { $count ->
        [one] { $servers } is down.
       *[other] { $servers } are down.
    }
status-voters-down = { $down } of { $voters } voters are down.
status-all-voters-down = All voters are down.
status-all-down = All servers are down.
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
status-slow-state-machine =
    { $count ->
        [one] { $servers } has a slow state machine.
       *[other] { $servers } have slow state machines.
    }
status-long-timer =
    { $count ->
        [one] { $servers } has an unusually long election timer running.
       *[other] { $servers } have unusually long election timers running.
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
status-route-between = between server { $server } and { $others }
status-route-all = between all members
status-route-pairs = between { $pairs } pairs of servers
status-links-cut = Links { $route } are cut.
status-links-clogged = Messages { $route } are being held.
status-links-dropping = Every message { $route } is lost.
status-links-flapping = Connectivity { $route } is intermittent.
status-links-lossy = Some messages { $route } are lost.
status-links-slow = Messages { $route } may be delayed.
status-links-throttled = Traffic { $route } is throttled.
status-timeout-too-short = Votes can take longer than the election timeout. Collecting a vote can take { $vote }, and the timeout can be as short as { $timeout }.
status-timeout-not-random = The election timeout range is too narrow to avoid split votes.
status-log-full = The leader's log is full.
status-limit = The “{ $limit }” limit is low.
status-attack = An attacker has interfered with messages.
status-rule-disabled = A Raft rule is disabled.
status-rules-disabled = { $rules } Raft rules are disabled.
status-disabled-rule = This rule is not enforced: “{ $rule }”

## Status: leaders and elections

status-healthy = Server { $leader } leads a healthy cluster.
status-single-voter = Server { $leader } is the leader and the only voter.
status-writes-continue = Server { $leader } is the leader, and writes continue.
status-leads = Server { $leader } is the leader.
status-quorum-remains = A quorum remains.
status-transferring = Writes are blocked while server { $leader } transfers leadership to server { $target }.
status-no-leader = There is no leader.
status-unnoticed = The followers still regard server { $leader } as the leader until an election timeout expires.
status-stale-leader =
    { $count ->
        [one] { $servers } still considers itself the leader, but cannot commit new writes.
       *[other] { $servers } still consider themselves leaders, but cannot commit new writes.
    }
status-locked-out-leader = Server { $leader } still considers itself the leader, although the forced configuration of server { $server } excludes it.
status-leader-lacks-quorum =
    { $count ->
        [0] Server { $leader } needs { $needed } of { $voters } voters to commit, but none are available.
        [one] Server { $leader } needs { $needed } of { $voters } voters to commit, but only one is available.
       *[other] Server { $leader } needs { $needed } of { $voters } voters to commit, but only { $available } are available.
    }
status-still-follow =
    { $count ->
        [one] { $servers } still follows it.
       *[other] { $servers } still follow it.
    }
status-steps-down = CheckQuorum will make it step down.
status-election-follows = An election will follow.
status-rivals = { $servers } are candidates in the same term and may split the vote.
status-logs-behind =
    { $count ->
        [one] { $servers } cannot win yet, because its log is behind.
       *[other] { $servers } cannot win yet, because their logs are behind.
    }
status-may-disrupt = Elections started by { $servers } may depose it and interrupt writes.

## Status: writes

status-writes-interrupted = Writes are interrupted.
status-writes-stalled = Writes are stalled.
status-writes-may-stall = Writes may stall.
status-writes-unanswered = Writes commit, but clients receive no response.
status-cannot-commit = New writes cannot commit.
status-cannot-elect = No leader can be elected.
status-nothing-committed-for = Nothing has been committed for about { $duration }.
status-cause-unknown = The cause is unknown.

## Status: quorums and members

status-commit-quorum = An entry is committed once { $commit } of { $total } voters have stored it.
status-quorums = An election requires { $elect } of { $total } voters, and a commit requires { $commit }.
status-votes-needed = A candidate needs { $needed } of { $total } votes.
status-joint = The cluster is in joint consensus.
status-joint-quorums = Every decision needs a quorum of { $old } and a quorum of { $new }.
status-tolerates =
    { $count ->
        [0] Any further failure may stop writes.
        [one] The cluster tolerates one more failure.
       *[other] The cluster tolerates { $failures } more failures.
    }
status-no-successor = If the leader fails, no other server can replace it.
status-learners =
    { $count ->
        [one] { $servers } is a learner and does not vote.
       *[other] { $servers } are learners and do not vote.
    }
status-witnesses =
    { $count ->
        [one] { $servers } is a witness: it votes, but stores no commands.
       *[other] { $servers } are witnesses: they vote, but store no commands.
    }
status-end-joint = Leave joint consensus

## Status: pending requests

status-write = write { $write }
status-read = read of { $key }
status-your-request-waits = Your { $request } has been waiting since { $since }.
status-client-waits = Client { $client } has been waiting since { $since }.
status-uncommitted = Server { $server } has appended the request as entry { $index }, which is not committed yet.
status-unapplied = Server { $server } has committed the request as entry { $index }, but has not applied it yet.
status-at-former-leader = Server { $server } accepted the request, but is not the current leader.
status-read-held = Server { $server } is deferring the read until it can serve it safely.
status-in-flight = The request or its response is in flight.
status-at-stopped-server = The request was sent to server { $server }, which is not running.
status-leases-disabled = The request is a lease read, but leases are disabled.
status-no-result = The last attempt was refused or lost.
status-retries-at = If no response arrives, your client will retry at { $time }.

## Status: suggested repairs

remedy-restart = Restart { $servers }
remedy-resume = Resume { $servers }
remedy-repair-disk =
    { $count ->
        [one] Repair the disk of { $servers }
       *[other] Repair the disks of { $servers }
    }
remedy-remove = Remove and shut down { $servers }
remedy-speed-up = Speed up { $servers }
remedy-repair-clock =
    { $count ->
        [one] Repair the clock of { $servers }
       *[other] Repair the clocks of { $servers }
    }
remedy-shut-down = Shut down { $servers }
remedy-allow-campaign = Allow { $servers } to campaign
remedy-time-out = Make { $servers } time out now
remedy-heal = Heal the network
remedy-unclog = Release the messages
remedy-stop-loss = Stop dropping messages
remedy-speed-up-links = Reduce link latency
remedy-longer-timeout = Use a longer election timeout
remedy-wider-timeout = Widen the range of election timeouts
remedy-raise-limit = Raise the limit
remedy-enable-rules =
    { $count ->
        [one] Enable the rule
       *[other] Enable the rules
    }
remedy-all = Apply all fixes
remedy-send-to-leader = Resend to the current leader

## Status: warnings before an action

preflight-writes-stop = This would stop all writes.
preflight-writes-may-stall = This may stall writes.
preflight-may-lose-writes = Committed writes may be lost.
preflight-why-lost = Two leaders could commit entries concurrently, or a server that lacks committed entries could become leader.
preflight-afterwards = Afterwards: { $state }
preflight-first = { $remedy } first
preflight-anyway = { $label } anyway

## Significant events

news-earlier = Earlier: { $event }
news-elected = Server { $leader } won the election for term { $term }.
news-deposed = Server { $leader } was deposed by a higher term from server { $from }.
news-no-quorum = Server { $leader } stepped down: it did not hear from a quorum.
news-disk-stalled = Server { $leader } stepped down: its disk was too slow.
news-stepped-down = Server { $leader } stepped down as leader.
news-pre-vote = PreVote kept server { $server } from disrupting the cluster.
news-pre-vote-details = Server { $server } timed out but stayed in term { $term }, so server { $leader } remained the leader.
news-overwritten-entry = Entry { $first } on { $servers } was overwritten.
news-overwritten-entries = Entries { $first } to { $last } on { $servers } were overwritten.
news-overwritten-details = The new entries came from server { $leader }.
news-snapshot-started = Server { $leader } started sending a snapshot to server { $follower }.
news-snapshot-installed = Server { $follower } installed a snapshot from server { $leader }.
news-snapshot-details = The snapshot covers the log up to entry { $last }.
news-dropped = { $message } was dropped.
news-dropped-entry = It carried entry { $index }.
news-entry-resent = The leader resent entry { $index }, and it was delivered.
news-client-retried = The client has since retried.
news-later-message = A later message has since arrived.
news-appended-again = Your request was resent and appended to the log again.
news-applied-once = The request is applied at most once.
news-appended-again-details = It was appended as entry { $first } on server { $first_leader }, then as entry { $index } on server { $leader }.
news-redirected = Server { $from } redirected your request to server { $to }.
news-redirected-details = Only the leader accepts writes.
news-abandoned = You stopped waiting for your { $request }; it has not been applied yet.
news-abandoned-applied = You stopped waiting for your { $request }, but it was applied.
news-started = Server { $server } started with an empty log.
news-started-details = A new server joins as a learner before it becomes a voter.
news-learner = Server { $server } was added as a learner.
news-learner-details = A learner receives log entries, but does not vote.
news-caught-up = Server { $server } caught up with the leader.
news-caught-up-details = A learner is promoted only after it has caught up.
news-voter = Server { $server } became a voter.
news-voter-details = The quorum size changed to { $quorum } of { $voters } voters.
news-refused = The leader refused to add server { $server }.

## Report on the last action

report-title = Effect of “{ $action }”
report-downtime = Write downtime
report-none = none
report-caught-up = Catch-up
report-not-yet = incomplete
report-immediately = immediately
report-after = after { $duration }
report-max-latency = Slowest request
report-replicas = Logs and values
report-agree = agree
report-diverged = { $servers } have applied different commands
report-conflicting =
    { $count ->
        [one] { $servers } differs from server { $reference }, starting at entry { $index }
       *[other] { $servers } differ from server { $reference }, starting at entry { $index }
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

## "Why?" questions and their explanations

why-go = Go to this event
why-asked = Why { $question }
why-no-progress = stuck, hangs, no progress, no leader
why-event = did this happen?
why-election = did server { $server } start an election?
why-refusal = did server { $server } refuse the request?
why-not-elected = has server { $server } not been elected?
why-stepped-down = did server { $server } step down?
why-entries-overwritten = were entries on server { $server } overwritten?
why-server-down = is server { $server } down?
why-not-committed = is entry { $index } not committed?
why-waiting = is { $client } still waiting?
why-stale-read = did { $client } read this value?
why-stalled = is nothing happening?
why-your-client = your client
why-client = client { $client }
why-your-client-first = Your client
why-client-first = Client { $client }
why-timed-out = Server { $server } has not heard from a leader since its election timer started at { $time }.
    .paper = election timeout
    .section = §5.2
why-old-term = Entry { $index } is stored on a majority, but it is from term { $term }, so another leader could still overwrite it. It commits together with entry { $waits_for }, the first entry from the leader's current term.
    .paper = only entries from the leader's current term are committed by counting replicas
    .section = §5.4.2, Figure 8
why-committed = Entry { $index } is committed.
    .paper = replicated on a majority
    .section = §5.3
why-no-such-entry = The leader's log has no entry { $index }. The entry can commit only if a server that has it becomes leader.
    .paper = the leader's log is authoritative
    .section = §5.3
why-not-accepting = Server { $leader } is the leader, but cannot complete writes right now.
why-works = Server { $leader } is the leader and can reach a quorum.
    .paper = { "" }
    .section = { "" }
why-no-leader = There is no leader, so nothing can be committed.
    .paper = leader election
    .section = §5.2
why-may-not-campaign = Server { $server } is not allowed to campaign, and refuses to vote for any candidate whose log is behind its own.
    .paper = election restriction
    .section = §5.4.1
why-no-electable-server = No server can win an election right now.
    .paper = a candidate needs a majority
    .section = §5.2
why-election-pending = Server { $server } is due to time out at { $time } and could then win an election.
    .paper = election timeout
    .section = §5.2
why-log-behind = Server { $voter } would not vote for server { $candidate }, because its own log is more up to date.
    .paper = election restriction
    .section = §5.4.1
why-request-pending = { $client } has been waiting since { $since }. It last sent the request to server { $server }{ $attempt }.
    .paper = { "" }
    .section = §8
why-attempt = { " " }(attempt { $attempt })
why-in-log = Server { $server } has appended the request as entry { $index } and will respond after applying it.
    .paper = { "" }
    .section = §5.3
why-read-waits = Server { $server } will serve the read once a quorum confirms that it is still the leader.
    .paper = { "" }
    .section = dissertation 6.4
why-waits-to-apply = Server { $server } will respond once it has applied entry { $index }. Its last applied index is { $applied }.
    .paper = { "" }
    .section = dissertation 6.4
why-in-flight = The request or its response is still in flight.
    .paper = { "" }
    .section = { "" }
why-will-retry = The client will retry at { $time }.
    .paper = { "" }
    .section = §8
why-read-saw = The server that served the read had applied its log up to index { $applied }. The highest commit index in the cluster was { $committed }.
    .paper = { "" }
    .section = dissertation 6.4
why-read-saw-unconfirmed = The server that served the read had applied its log up to index { $applied }, and did not check whether its state was up to date. The highest commit index in the cluster was { $committed }.
    .paper = { "" }
    .section = dissertation 6.4
why-needs-all = To make progress, the cluster needs { $servers }.
    .paper = { "" }
    .section = { "" }
why-needs-any = To make progress, the cluster needs any { $enough } of { $servers }.
    .paper = { "" }
    .section = { "" }
why-elect = Server { $server } needs { $needed } votes to win. It can get votes from { $have }, but not from { $missing }.
    .paper = a candidate needs a majority
    .section = §5.2
why-commit = Entry { $index } must be stored on { $needed } servers to commit. It is stored on { $have }, but has not yet been acknowledged by { $missing }.
    .paper = replicated on a majority
    .section = §5.3
why-lead = Server { $server } is the leader, but needs { $needed } servers to commit. It can rely on { $have }, but not on { $missing }.
    .paper = replicated on a majority
    .section = §5.3
why-missing = Server { $server } { $obstacle }.
why-down = is down
why-paused = is paused
why-disk-stuck = cannot persist anything because its disk is stuck
why-disk-full = cannot store entries because its disk is full
why-cut-to = is unreachable: messages to it are not delivered
why-cut-from = cannot respond: its messages are not delivered
why-regressed = has lost entries that it had acknowledged, and does not count toward a quorum until an operator intervenes
why-writing = is still writing to disk
why-not-arrived = has not responded yet: messages are still in flight
why-probing = is behind, and the leader is still searching for the last index at which their logs match
why-refused = refused the request
why-silent = has not responded yet
why-figure-2 = Figure 2

## Counterexamples

counterexample-two-leaders = Two leaders in term { $term }.
    .consequence = Each leader accepts writes independently, so their logs will diverge.
counterexample-leader-lacks = The new leader is missing entry { $index }.
    .consequence = The entry was committed and clients rely on it, but it will now be overwritten.
counterexample-disagree = Two servers disagree on entry { $index }.
    .consequence = The result of a read now depends on which server handles it.
counterexample-committed-removed = Committed entry { $index } was removed.
    .consequence = A client may already have been told that its write succeeded.
counterexample-committed-early = Server { $server } commits an entry too early.
    .consequence = The entry can still be lost, even if a client was told that its write succeeded.
counterexample-logs-differ = Two logs match at entry { $index } but differ before it.
    .consequence = Raft will not detect this, because the consistency check compares only one entry.
counterexample-leader-removed = Server { $leader } removes entries while it is the leader.
    .consequence = The followers still have the removed entries.
counterexample-copy-missing = The leader assumes that server { $follower } has entries that it actually lacks.
    .consequence = An entry can then be committed with too few replicas and later be lost.
counterexample-loses-track = The leader loses track of server { $follower }'s progress.
    .consequence = The leader will resend entries that were already acknowledged.
counterexample-stale-read = A client reads a stale value.
    .consequence = The value had been overwritten before the read began.
counterexample-impossible = A client receives an impossible result.
    .consequence = No ordering of the requests is consistent with the responses that clients received.
counterexample-twice = A request is applied twice.
    .consequence = The duplicate overwrites any intervening writes.
counterexample-rule-forbids = The rule would have prevented this step ({ $section }).
counterexample-raft-forbids = Raft does not allow this step ({ $property }).
counterexample-believed = Raft cannot detect that this information is false.
counterexample-only-cause = Disabling this rule alone is enough to cause the failure.
counterexample-proven = Raft cannot detect that this information is false. However, server { $culprit } signed two contradictory messages, which proves that it equivocated.
counterexample-is-violated = { $property } is violated
counterexample-second-leader = Server { $server } also becomes leader in term { $term }.
counterexample-applies-other = Server { $server } and the other servers apply different entries at index { $index }.
counterexample-applies-again = Entry { $index } repeats a request that was already applied.
counterexample-stall-persists = The problem persists until the end of the run.
counterexample-heals-later = The network heals { $delay } later.
counterexample-restarts-later = Server { $server } restarts { $delay } later.
counterexample-no-progress = No progress
counterexample-leader = leader
counterexample-lacks = missing entry { $index }
counterexample-other-entry = entry { $index } differs
counterexample-vote = vote
counterexample-second-vote = second vote
counterexample-fault-vote-up-to-date = Server { $server } votes for a candidate whose log is less up to date than its own.
    .mark = voted for an outdated log
counterexample-fault-vote-by-last-term = Server { $server } votes for a candidate whose log is longer than its own but ends in an earlier term.
    .mark = voted for an outdated log
counterexample-fault-save-vote = Server { $server } grants its vote without persisting it.
    .mark = forgot its vote
counterexample-fault-save-term = Server { $server } votes in a new term without persisting the term.
    .mark = forgot its term
counterexample-fault-vote-after-write = Server { $server } sends its vote before persisting it.
    .mark = forgot its vote
counterexample-fault-one-vote = Server { $server } votes a second time in the same term.
    .mark = voted twice
counterexample-fault-vote-for-self = Server { $server } becomes a candidate without recording its vote for itself.
    .mark = voted twice
counterexample-fault-keep-vote = Server { $server } clears its vote when it hears from the leader.
    .mark = voted twice
counterexample-fault-votes-of-this-term = Server { $server } counts a vote from an earlier term.
    .mark = counted a stale vote
counterexample-fault-count-voters-once = Server { $server } counts the same vote twice.
    .mark = counted one vote twice
counterexample-fault-strict-majority = Server { $server } wins the election without a majority of the votes.
    .mark = won without a majority
counterexample-fault-both-majorities = Server { $server } wins the election without a majority of the old configuration.
    .mark = won without the old majority
counterexample-fault-timer-after-grant = Server { $server } rejects a vote request, but still resets its election timer.
    .mark = reset its timer
counterexample-fault-timer-after-append = Server { $server } hears from the leader, but does not reset its election timer.
    .mark = did not reset its timer
counterexample-fault-random-timeouts = Server { $server } times out at the same time as the other server.
    .mark = same election timeout
counterexample-fault-terms-in-replies = Server { $server } ignores a higher term in a response.
    .mark = still acts as leader
counterexample-fault-match-previous = Server { $server } accepts an entry even though the preceding entry does not match the leader's.
    .mark = log differs
counterexample-fault-match-first = Server { $server } accepts entries even though its first entry does not match the leader's.
    .mark = first entry differs
counterexample-fault-keep-matching = Server { $server } receives a duplicate of an old message and truncates the entries that it appended after the original.
    .mark = truncated its log
counterexample-fault-remove-tail = Server { $server } replaces a conflicting entry, but keeps the entries after it.
    .mark = kept conflicting entries
counterexample-fault-refuse-old-terms = Server { $server } accepts a request from an earlier term.
    .mark = followed a stale leader
counterexample-fault-ack-verified = Server { $server } acknowledges entries that were never checked against the leader's log.
    .mark = acked unverified entries
counterexample-fault-match-acknowledged = Server { $server } treats the response to one request as an acknowledgement of the next request too.
    .mark = matchIndex too high
counterexample-fault-acks-of-this-term = Server { $server } counts an acknowledgement from an earlier term.
    .mark = matchIndex too high
counterexample-fault-forget-match = Server { $server } reuses a matchIndex from an earlier term in which it was the leader.
    .mark = matchIndex too high
counterexample-fault-ignore-old-refusals = Server { $server } acts on a stale rejection.
    .mark = used a stale response
counterexample-fault-next-moves-back = Server { $server } receives a rejection, but retries without lowering nextIndex.
    .mark = repeats the same request
counterexample-fault-leader-appends = Server { $server } appends a new entry even though it is not the leader.
    .mark = appended its own entry
counterexample-fault-snapshot-matches = Server { $server } treats an entry covered by its snapshot as a conflict and truncates its log.
    .mark = truncated its log
counterexample-fault-keep-unwritten = Server { $server } fails to persist an entry and removes it from its log.
    .mark = removed an entry
counterexample-fault-commit-own-term = Server { $server } commits an entry from an earlier term because a majority has stored it.
    .mark = committed too early
counterexample-fault-commit-majority = Server { $server } commits an entry before a majority has stored it.
    .mark = committed too early
counterexample-fault-commit-verified = Server { $server } commits entries that were never checked against the leader's log.
    .mark = commit index too high
counterexample-fault-refusal-is-no-match = Server { $server } treats a rejection as an acknowledgement.
    .mark = counted a rejection
counterexample-fault-apply-committed = Server { $server } applies an uncommitted entry.
    .mark = applied too early
counterexample-fault-ack-after-write = Server { $server } acknowledges an entry before persisting it.
    .mark = acknowledged too early
counterexample-fault-count-own-writes = Server { $server } counts itself toward the majority before it has persisted the entry.
    .mark = counted itself too early
counterexample-fault-restart-uncommitted = Server { $server } restarts and treats its entire log as committed.
    .mark = applied too early
counterexample-fault-noop = Server { $server } becomes leader, but does not append a no-op entry.
    .mark = cannot commit
counterexample-fault-detect-corruption = Server { $server } discards a corrupt entry on startup.
    .mark = lost an entry
counterexample-fault-confirm-reads = Server { $server } serves a read without confirming that it is still the leader.
    .mark = served a stale read
counterexample-fault-read-own-term = Server { $server } accepts a read before it has committed an entry from its own term.
    .mark = served a read too early
counterexample-fault-read-majority = Server { $server } considers its leadership confirmed by only two of five servers.
    .mark = served a stale read
counterexample-fault-lease-ends = Server { $server } serves a read after its lease has expired.
    .mark = served a stale read
counterexample-fault-lease-ends-with-transfer = Server { $server } still relies on its lease after starting a leadership transfer.
    .mark = served a stale read
counterexample-fault-lease-outlives-restart = Server { $server } votes right after a restart, while the leader's lease may still be valid.
    .mark = voted during a lease
counterexample-fault-apply-once = Server { $server } applies a request without recording it for duplicate detection.
    .mark = applied a request twice
counterexample-fault-sessions-in-snapshot = Server { $server } omits the client sessions from its snapshot.
    .mark = lost the client sessions
counterexample-fault-step-down-is-no-failure = Server { $server } reports a write as failed even though it may still commit.
    .mark = reported failure too early
counterexample-fault-change-in-own-term = Server { $server } starts a membership change before it has committed an entry from its own term.
    .mark = reconfigured too early
counterexample-fault-one-change = Server { $server } starts a membership change before the previous change is committed.
    .mark = reconfigured too early
counterexample-fault-leave-committed = Server { $server } leaves joint consensus before the joint configuration is committed.
    .mark = left joint consensus too early
counterexample-fault-latest-configuration = Server { $server } uses the old configuration even though its log contains a newer one.
    .mark = uses an old configuration
counterexample-fault-configuration-in-snapshot = Server { $server } loses the configuration that its snapshot should contain.
    .mark = lost the configuration
counterexample-fault-snapshot-drops-configuration = Server { $server } replaces its log with a snapshot, but keeps the configuration from the discarded log.
    .mark = uses an old configuration
counterexample-fault-newer-snapshots = Server { $server } installs a snapshot that is older than its current state.
    .mark = rolled back its state
counterexample-fault-removed-campaigns = Server { $server } is being removed, so it does not start an election.
    .mark = does not campaign
# $lowercase_rule is the same sentence as $rule, with a lowercase first letter.
# Optional: $rule $lowercase_rule
counterexample-prevents = This rule prevents the failure: { $lowercase_rule }

## The "Break it" tab

break-it-invitation = Disable a rule to see why Raft needs it.
break-it-what-happens = A short simulation runs with the rule disabled and stops when the failure occurs.
break-it-find = Search rules
break-it-none = No matches.
break-it-found = This failure was found by fuzzing your cluster without the rule, and then minimized.
break-it-enable = Enable rule
break-it-holds = With the rule enabled, no failure occurs.
break-it-holds-more = This is the same scenario, with the rule enforced.
break-it-disable = Disable rule
break-it-back-to-the-course = Back to the course
break-it-all-rules = All rules
break-it-in-your-cluster = Reproduce in my cluster
break-it-another-way = Find another failure
break-it-searching = Fuzzing your cluster with the rule disabled. Runs so far: { $count }.
break-it-not-found = Fuzzing did not reproduce this failure in your cluster.
break-it-disable-row = Disable
break-it-enable-row = Enable
break-it-disable-another = Disable another rule
break-it-disabled-rules = Disabled rules
break-it-add-invitation = Choose another rule to disable.
break-it-stay-disabled =
    { $count ->
        [one] The crossed-out rule stays disabled.
       *[other] The { $count } crossed-out rules stay disabled.
    }
break-it-several = Raft is running with { $count } of its rules disabled.
break-it-several-more = The simulation stops when the failure occurs and explains the cause.
break-it-masked = No failure is detected in this scenario. That does not mean that Raft is correct without these rules.
