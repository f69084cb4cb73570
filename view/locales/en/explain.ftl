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
status-links-clogged = Messages { $route } are held back.
status-links-dropping = Every message { $route } is lost.
status-links-flapping = Connectivity { $route } is intermittent.
status-links-lossy = Some messages { $route } are lost.
status-links-slow = Messages { $route } can be slow.
status-links-throttled = Traffic { $route } is throttled.
status-timeout-too-short = Votes can take longer than the election timeout. A vote can take { $vote }, and the timeout can be as short as { $timeout }.
status-timeout-not-random = The election timeouts vary too little to avoid split votes.
status-log-full = The leader's log is full.
status-limit = The “{ $limit }” limit is low.
status-attack = An attacker has interfered with messages.
status-rule-disabled = A rule of Raft is disabled.
status-rules-disabled = { $rules } rules of Raft are disabled.
status-disabled-rule = This rule is not enforced: “{ $rule }”

## Status: leaders and elections

status-healthy = Server { $leader } leads a healthy cluster.
status-single-voter = Server { $leader } is the leader and the only voter.
status-writes-continue = Server { $leader } is the leader, and writes continue.
status-leads = Server { $leader } is the leader.
status-quorum-remains = A quorum remains.
status-transferring = Writes wait while server { $leader } transfers leadership to server { $target }.
status-no-leader = There is no leader.
status-unnoticed = The followers still regard server { $leader } as the leader, until an election timeout expires.
status-stale-leader =
    { $count ->
        [one] { $servers } still considers itself the leader, but cannot commit new writes.
       *[other] { $servers } still consider themselves leaders, but cannot commit new writes.
    }
status-leader-lacks-quorum =
    { $count ->
        [0] Server { $leader } needs { $needed } of { $voters } voters to commit, and none are available.
        [one] Server { $leader } needs { $needed } of { $voters } voters to commit, and only one is available to it.
       *[other] Server { $leader } needs { $needed } of { $voters } voters to commit, and only { $available } are available to it.
    }
status-still-follow =
    { $count ->
        [one] { $servers } still follows it.
       *[other] { $servers } still follow it.
    }
status-steps-down = CheckQuorum will make it step down.
status-election-follows = An election will follow.
status-rivals = { $servers } are candidates in the same term, and may split the vote.
status-logs-behind =
    { $count ->
        [one] { $servers } cannot win yet, because its log is behind.
       *[other] { $servers } cannot win yet, because their logs are behind.
    }
status-may-disrupt = Elections by { $servers } may depose it and interrupt writes.

## Status: writes

status-writes-interrupted = Writes are interrupted.
status-writes-stalled = Writes are stalled.
status-writes-may-stall = Writes may stall.
status-writes-unanswered = Writes commit, but get no response.
status-cannot-commit = New writes cannot commit.
status-cannot-elect = No leader can be elected.
status-nothing-committed-for = Nothing has been committed for about { $duration }.
status-cause-unknown = The cause is unknown.

## Status: quorums and members

status-commit-quorum = An entry is committed once { $commit } of { $total } voters have stored it.
status-quorums = An election takes { $elect } of { $total } voters, and a commit takes { $commit }.
status-votes-needed = A candidate needs { $needed } of { $total } votes.
status-joint = The cluster is in joint consensus.
status-joint-quorums = Every decision needs a quorum of { $old }, and a quorum of { $new }.
status-tolerates =
    { $count ->
        [0] Any further failure may stop writes.
        [one] The cluster tolerates one more failure.
       *[other] The cluster tolerates { $failures } more failures.
    }
status-no-successor = If the leader fails, no other server can replace it.
status-learners =
    { $count ->
        [one] { $servers } is a learner, and does not vote.
       *[other] { $servers } are learners, and do not vote.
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
status-read-held = Server { $server } is holding the read until it can answer safely.
status-in-flight = The request or its response is in flight.
status-at-stopped-server = The request went to server { $server }, which is not running.
status-leases-disabled = It is a lease read, and leases are disabled.
status-no-result = The last attempt was refused or lost.
status-retries-at = Without a response, your client retries at { $time }.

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
remedy-heal = Reconnect all
remedy-unclog = Release the messages
remedy-stop-loss = Stop the message loss
remedy-speed-up-links = Speed up the links
remedy-longer-timeout = Use a longer election timeout
remedy-wider-timeout = Widen the range of election timeouts
remedy-raise-limit = Raise the limit
remedy-enable-rules =
    { $count ->
        [one] Enable the rule
       *[other] Enable the rules
    }
remedy-all = Repair all of these
remedy-send-to-leader = Send it to the current leader

## Status: warnings before an action

preflight-writes-stop = This would stop all writes.
preflight-writes-may-stall = This may stall writes.
preflight-may-lose-writes = This may lose committed writes.
preflight-why-lost = Two leaders could commit at once, or a server that lacks committed entries could become leader.
preflight-afterwards = Afterwards: { $state }
preflight-first = { $remedy } first
preflight-anyway = { $label } anyway

## The report on the last action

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

## Questions and their answers

why-go = Go to this moment
why-asked = Why { $question }
why-no-progress = stuck, hangs, no progress, no leader
why-event = did this happen?
why-election = did server { $server } start an election?
why-refusal = did server { $server } refuse?
why-not-elected = has server { $server } not won?
why-stepped-down = did server { $server } step down?
why-entries-overwritten = were entries of server { $server } overwritten?
why-server-down = is server { $server } down?
why-not-committed = is entry { $index } not committed?
why-waiting = is { $client } still waiting?
why-so-old = is what { $client } read so old?
why-silence = does nothing happen?
why-your-client = your client
why-client = client { $client }
why-your-client-first = Your client
why-client-first = Client { $client }
why-heard-nothing = Server { $server } has heard from no leader since { $time }, when its timer began to run.
    .paper = election timeout
    .section = §5.2
why-old-term = A majority has entry { $index }, but it is of term { $term }: another leader could still replace it. Entry { $waits_for }, the leader's first own, has to be committed; then this one is, too.
    .paper = only entries of the leader's own term are committed by counting
    .section = §5.4.2, Figure 8
why-committed = Entry { $index } is committed.
    .paper = a majority stores it
    .section = §5.3
why-no-such-entry = The leader has no entry { $index }: it will never be committed unless it becomes leader who has it.
    .paper = the leader's log is what counts
    .section = §5.3
why-not-accepting = Server { $leader } is the leader, but cannot complete writes at the moment.
why-works = Server { $leader } is the leader and reaches a quorum.
    .paper = { "" }
    .section = { "" }
why-no-leader = There is no leader, so nothing can be committed.
    .paper = leader election
    .section = §5.2
why-never-leads = Server { $server } may not lead, and votes for nobody whose log is behind its own.
    .paper = election restriction
    .section = §5.4.1
why-nobody-can-win = No server could win an election now.
    .paper = a majority wins
    .section = §5.2
why-election-comes = The election timer of server { $server } is set to expire at { $time }, and it could win an election.
    .paper = election timeout
    .section = §5.2
why-log-behind = Server { $voter } would refuse server { $candidate } its vote: its own log is more up to date.
    .paper = election restriction
    .section = §5.4.1
why-client-asked = { $client } waits since { $since }; it asked server { $server } last{ $attempt }.
    .paper = { "" }
    .section = §8
why-times = { " " }(attempt { $attempt })
why-in-log = Server { $server } has it in its log as entry { $index }, and answers when that is applied.
    .paper = { "" }
    .section = §5.3
why-read-waits = Server { $server } answers the read when a quorum has confirmed that it still leads.
    .paper = { "" }
    .section = dissertation 6.4
why-waits-to-apply = Server { $server } answers when it has applied entry { $index }; it is at { $applied }.
    .paper = { "" }
    .section = dissertation 6.4
why-travelling = The request, or the answer, is still on its way.
    .paper = { "" }
    .section = { "" }
why-asks-again = At { $time } it loses its patience and asks another server.
    .paper = { "" }
    .section = §8
why-read-saw = The server that answered had applied entries to { $applied }; committed was entry { $committed }.
    .paper = { "" }
    .section = dissertation 6.4
why-read-saw-unconfirmed = The server that answered had applied entries to { $applied }; committed was entry { $committed }. Nothing made sure that this is the latest.
    .paper = { "" }
    .section = dissertation 6.4
why-takes-all = It takes { $servers } to go on.
    .paper = { "" }
    .section = { "" }
why-takes-any = Any { $enough } of { $servers } would do.
    .paper = { "" }
    .section = { "" }
why-elect = Server { $server } needs { $needed } votes to win: it can count on { $have }, and lacks { $missing }.
    .paper = a majority wins
    .section = §5.2
why-commit = Entry { $index } has to be on { $needed } disks; it is on those of { $have }, and not known to be on those of { $missing }.
    .paper = a majority stores it
    .section = §5.3
why-lead = Server { $server } is the leader, but needs { $needed } servers to commit. It can rely on { $have }, but not on { $missing }.
    .paper = a majority stores it
    .section = §5.3
why-missing = Server { $server } { $obstacle }.
why-down = is down
why-paused = is paused
why-disk-stuck = cannot write: its disk is stuck
why-disk-full = has no room for entries: its disk is full
why-cut-to = cannot be reached: no message gets through to it
why-cut-from = cannot reply: none of its messages get through
why-regressed = lost what it had confirmed and does not count until somebody says so
why-writing = has not finished writing to its disk
why-not-arrived = has not answered yet: messages are on their way
why-probing = is behind: the leader looks for where their logs agree
why-refused = refused
why-silent = has not answered yet
why-figure-2 = Figure 2

## Counterexamples

counterexample-two-leaders = Two leaders in term { $term }.
    .consequence = Each will write a log of its own.
counterexample-leader-lacks = The new leader lacks entry { $index }.
    .consequence = It was committed, and clients rely on it. Now it will be overwritten.
counterexample-disagree = Two servers disagree about entry { $index }.
    .consequence = What a client reads now depends on whom it asks.
counterexample-committed-removed = Entry { $index } was committed, and is removed.
    .consequence = A client may have been told that it is safe.
counterexample-committed-early = Server { $server } calls committed what is not.
    .consequence = It can still be lost, though a client may have been told that it is safe.
counterexample-logs-differ = Two logs agree on entry { $index }, and not on those before it.
    .consequence = Nobody will notice: only the last entries are ever compared.
counterexample-leader-removed = Server { $leader } removes entries while it leads.
    .consequence = Its followers go on with them.
counterexample-copy-missing = The leader counts copies that server { $follower } does not have.
    .consequence = So an entry can be committed with too few of them, and be lost.
counterexample-loses-track = The leader does not know any more what server { $follower } has.
    .consequence = It will send again what was confirmed long ago.
counterexample-old-value = A client reads an old value.
    .consequence = It had been replaced before the client asked.
counterexample-impossible = A client gets an answer that cannot be true.
    .consequence = No order of all requests explains what clients were told.
counterexample-twice = A request is carried out twice.
    .consequence = What came in between is undone.
counterexample-rule-forbids = Here the rule would have said no ({ $section }).
counterexample-raft-forbids = Here Raft would have said no ({ $property }).
counterexample-believed = Raft cannot tell that this is false.
counterexample-proven = Raft cannot tell that this is false. But server { $culprit } signed two messages that contradict each other: that is a proof.
counterexample-is-violated = { $property } is violated
counterexample-leads-too = Server { $server } leads term { $term }, too.
counterexample-applies-other = Server { $server } carries out another entry { $index } than the others.
counterexample-applies-again = Entry { $index } carries out a request that was done before.
counterexample-stays-so = It stays like this to the end.
counterexample-heals-later = The network heals { $delay } later.
counterexample-restarts-later = Server { $server } restarts { $delay } later.
counterexample-stands-still = No progress
counterexample-leader = leader
counterexample-lacks = lacks entry { $index }
counterexample-other-entry = has another entry { $index }
counterexample-a-vote = a vote
counterexample-another-vote = and another
counterexample-fault-vote-up-to-date = Server { $server } votes for a candidate that lacks an entry which it has itself.
    .mark = voted for less
counterexample-fault-vote-by-last-term = Server { $server } votes for a log that is longer than its own, but older.
    .mark = voted for an older log
counterexample-fault-save-vote = Server { $server } votes, but does not save its vote.
    .mark = forgot its vote
counterexample-fault-save-term = Server { $server } enters a new term and votes, but does not save the term.
    .mark = forgot the term
counterexample-fault-vote-after-write = Server { $server } sends its vote before it is on the disk.
    .mark = forgot its vote
counterexample-fault-one-vote = Server { $server } has voted already, and votes again in the same term.
    .mark = voted twice
counterexample-fault-vote-for-self = Server { $server } asks for votes, and keeps its own free for others.
    .mark = voted twice
counterexample-fault-keep-vote = Server { $server } hears from the leader, and takes its vote for free again.
    .mark = voted twice
counterexample-fault-votes-of-this-term = Server { $server } counts a vote that was given in an earlier term.
    .mark = counted an old vote
counterexample-fault-count-voters-once = Server { $server } counts the same vote a second time.
    .mark = counted one vote twice
counterexample-fault-strict-majority = Server { $server } wins with half of the votes.
    .mark = won with half
counterexample-fault-both-majorities = Server { $server } wins without a majority of the old members.
    .mark = won without the old members
counterexample-fault-timer-after-grant = Server { $server } refuses its vote, and still begins to wait all over again.
    .mark = waits all over again
counterexample-fault-timer-after-append = Server { $server } hears from the leader, and its patience runs out all the same.
    .mark = does not wait for the leader
counterexample-fault-random-timeouts = Server { $server } loses patience at the same moment as the other one.
    .mark = no longer patience than the other
counterexample-fault-terms-in-answers = Server { $server } sees a newer term in an answer, and ignores it.
    .mark = thinks that it leads
counterexample-fault-match-previous = Server { $server } takes an entry although the one before it is not the leader's.
    .mark = has other entries
counterexample-fault-match-first = Server { $server } takes entries although its first one is not the leader's.
    .mark = has another first entry
counterexample-fault-keep-matching = Server { $server } gets an old message again, and removes what came after it.
    .mark = removed a write
counterexample-fault-remove-tail = Server { $server } replaces a wrong entry, and keeps the wrong ones behind it.
    .mark = kept wrong entries
counterexample-fault-refuse-old-terms = Server { $server } obeys a message from an earlier term.
    .mark = obeyed an old leader
counterexample-fault-ack-verified = Server { $server } confirms entries that the leader has not compared.
    .mark = confirmed too much
counterexample-fault-match-answered = Server { $server } takes the answer to one message for an answer to the next, too.
    .mark = counted too much
counterexample-fault-acks-of-this-term = Server { $server } counts a confirmation from an earlier term.
    .mark = counted too much
counterexample-fault-forget-match = Server { $server } counts what another server had when it led before.
    .mark = counted too much
counterexample-fault-ignore-old-refusals = Server { $server } believes a refusal that is out of date.
    .mark = believed an old answer
counterexample-fault-next-moves-back = Server { $server } hears a no, and asks the same again.
    .mark = asks the same again
counterexample-fault-leader-appends = Server { $server } does not lead, and still makes an entry of its own.
    .mark = wrote by itself
counterexample-fault-snapshot-matches = Server { $server } takes a question about its snapshot for a conflict, and removes entries.
    .mark = removed a write
counterexample-fault-keep-unwritten = Server { $server } cannot save an entry, and takes it back.
    .mark = took an entry back
counterexample-fault-commit-own-term = Server { $server } commits an entry of an earlier term because a majority has it.
    .mark = committed too early
counterexample-fault-commit-majority = Server { $server } commits an entry that no majority has.
    .mark = committed too early
counterexample-fault-commit-verified = Server { $server } commits further than the leader has compared its log.
    .mark = committed too much
counterexample-fault-refusal-is-no-match = Server { $server } takes a refusal for a confirmation.
    .mark = took a no for a yes
counterexample-fault-apply-committed = Server { $server } carries out an entry that is not committed.
    .mark = acted too early
counterexample-fault-ack-after-write = Server { $server } confirms an entry before it is on its disk.
    .mark = confirmed too early
counterexample-fault-count-own-writes = Server { $server } counts its own copy before it is on its disk.
    .mark = counted too early
counterexample-fault-restart-uncommitted = Server { $server } starts, and takes all of its log for committed.
    .mark = acted too early
counterexample-fault-noop = Server { $server } becomes leader, and writes no entry of its own.
    .mark = cannot commit
counterexample-fault-damage-is-no-end = Server { $server } finds a damaged entry, and starts without it.
    .mark = lost an entry
counterexample-fault-confirm-reads = Server { $server } answers a read without asking whether it still leads.
    .mark = answered with an old value
counterexample-fault-read-own-term = Server { $server } takes on a read before it has committed an entry of its own.
    .mark = answered too early
counterexample-fault-read-majority = Server { $server } takes the word of two servers of five that it still leads.
    .mark = answered with an old value
counterexample-fault-lease-ends = Server { $server } answers a read although its lease is over.
    .mark = answered with an old value
counterexample-fault-lease-ends-with-transfer = Server { $server } relies on a lease that ended with the handover.
    .mark = answered with an old value
counterexample-fault-lease-outlives-restart = Server { $server } has just restarted, and votes against its promise.
    .mark = broke its promise
counterexample-fault-apply-once = Server { $server } carries out a request, and does not note that it is done.
    .mark = did it twice
counterexample-fault-sessions-in-snapshot = Server { $server } leaves out of its snapshot which requests are done.
    .mark = forgot what is done
counterexample-fault-step-down-is-no-failure = Server { $server } calls a write failed that may still be committed.
    .mark = spoke too early
counterexample-fault-change-in-own-term = Server { $server } changes the members before it has committed an entry of its own.
    .mark = changed members too early
counterexample-fault-one-change = Server { $server } changes the members again before the last change is committed.
    .mark = changed members too early
counterexample-fault-leave-committed = Server { $server } leaves the old members out before a majority of them has agreed.
    .mark = left them out too early
counterexample-fault-latest-configuration = Server { $server } goes by the old members, though the new ones are in its log.
    .mark = goes by old members
counterexample-fault-configuration-in-snapshot = Server { $server } forgets the members that its snapshot should hold.
    .mark = forgot the members
counterexample-fault-snapshot-drops-configuration = Server { $server } replaces its log by a snapshot, and keeps the members of the old one.
    .mark = goes by old members
counterexample-fault-newer-snapshots = Server { $server } installs a snapshot that is older than what it has.
    .mark = went back
counterexample-fault-removed-campaigns = Server { $server } is being removed, and does not ask for votes.
    .mark = does not try
# $lowercase_rule is the same sentence as $rule, with a lowercase first letter.
# Optional: $rule $lowercase_rule
counterexample-prevents = One rule prevents it: { $lowercase_rule }

## The tab for disabling rules

break-it-invitation = Take a rule away, and see what it was for.
break-it-what-happens = A short run without it plays, and stops where harm is done.
break-it-find = Find a rule
break-it-none = No rule is about that.
break-it-your-own = Found in your own cluster without the rule, and made as small as it gets.
break-it-put-back = Put the rule back
break-it-holds = With the rule, no harm is done.
break-it-holds-more = This is the same run, but the rule holds.
break-it-take-again = Take it away again
break-it-back-to-the-course = Back to the course
break-it-all-rules = All rules
break-it-in-your-cluster = See it in your own cluster
break-it-another-way = Another way it fails
break-it-searching = Your own cluster runs without the rule, again and again. Runs so far: { $count }.
break-it-not-found = Your own cluster did not fail like this, however often it was tried.
