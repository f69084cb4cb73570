## Status headline and remedies

status-count = { $count } servers
status-trouble-down = Server { $server } is down.
    .several = { $affected } of { $total } are down.
    .leader = The leader is down.
status-trouble-paused = Server { $server } is paused.
    .several = { $affected } of { $total } are paused.
    .leader = The leader is paused.
status-trouble-cut-off = Server { $server } is cut off.
    .several = { $affected } of { $total } are cut off.
    .leader = The leader is cut off.
status-trouble-deaf = Server { $server } does not hear the leader.
    .several = { $affected } of { $total } do not hear the leader.
    .leader = The leader is not heard.
status-trouble-mute = The leader does not hear server { $server }.
    .several = The leader does not hear { $affected } of { $total }.
    .leader = The leader hears nobody.
status-trouble-disk-stuck = The disk of server { $server } is stuck.
    .several = { $affected } of { $total } disks are stuck.
    .leader = The leader's disk is stuck.
status-trouble-disk-full = The disk of server { $server } is full.
    .several = { $affected } of { $total } disks are full.
    .leader = The leader's disk is full.
status-trouble-forgetful = Server { $server } has lost what it knew.
    .several = { $affected } of { $total } have lost what they knew.
    .leader = The leader has lost what it knew.
status-trouble-missing = Server { $server } is missing.
    .several = { $affected } of { $total } are missing.
    .leader = The leader is missing.
status-all-down = All servers are down.
status-majority-left = A majority remains.
status-nobody-could-write = Then nobody can write.
status-could-be-lost = Then writes that were done can be lost.
status-why-lost = Two servers could lead at the same time, or one that lacks what is committed.
status-first = { $remedy } first
status-anyway = { $label } anyway
status-enough-left = Enough are left.
status-nobody-can-lead = Nobody can lead.
status-nothing-commits = Nothing new can be committed.
status-unnoticed = No follower has noticed.
status-election-decides = An election will follow.
status-nobody-leads = There is no leader.
status-leader-lost-majority = The leader has no majority.
status-healthy = Server { $leader } leads a healthy cluster.
status-leads = Server { $leader } leads.
status-alone = Server { $leader } is a majority of one.
status-joint = The members are changing: two majorities decide.
status-learner-missing = Server { $server } is missing, and has no vote.
status-learners-missing = Some are missing who have no vote.
status-removed = Server { $server } was removed, and does not know it.
status-rule-off = A rule of Raft is off.
status-rules-off = { $rules } rules of Raft are off.
status-write = write { $write }
status-read = read of { $key }
status-you-wait = Your { $request } has no answer yet.
status-client-waits = Client { $client } gets no answer.
status-commits = An entry is committed when { $commit } of { $total } have it on their disks.
status-elects-and-commits = { $elect } of { $total } elect a leader, and { $commit } of { $total } commit an entry.
status-none-may-fail = None may fail.
status-one-may-fail = One may fail.
status-many-may-fail = { $spare } may fail.
status-next-stops-all = If one more fails, nothing can be committed.
status-one-more-may-fail = One more may fail.
status-many-more-may-fail = { $spare } more may fail.
status-no-successor = If the leader fails, nobody can take its place.
status-serves = Server { $leader } leads, and writes go on.
status-alone-more = It elects itself, and commits what is on its disk. If it fails, everything stops.
status-stale-leader =
    { $count ->
        [one] { $servers } still takes itself for the leader, but can commit nothing.
       *[other] { $servers } still take themselves for leaders, but can commit nothing.
    }
status-disrupts =
    { $count ->
        [one] { $servers } will start elections, and each one unseats the leader.
       *[other] { $servers } will start elections, and each one unseats the leader.
    }
status-ignored =
    { $count ->
        [one] { $servers } would like an election; the others refuse while they hear the leader.
       *[other] { $servers } would like an election; the others refuse while they hear the leader.
    }
status-learns =
    { $count ->
        [one] { $servers } is a learner: it receives the log, and has no vote.
       *[other] { $servers } are learners: they receive the log, and have no vote.
    }
status-witness =
    { $count ->
        [one] { $servers } is a witness: it votes, and keeps no commands.
       *[other] { $servers } are witnesses: they vote, and keep no commands.
    }
status-both-needed = Whatever is decided needs a majority of { $old }, and one of { $new }.
status-stays-joint = It stays so until somebody ends it.
status-not-raft = “{ $rule }” That does not hold now, and so this is not Raft.
status-votes-win = Whoever gets { $needed } of { $total } votes will lead.
status-will-notice = When the others have heard nothing for an election timeout, one of them will ask for votes.
status-only-can-win =
    { $count ->
        [one] Only { $servers } reaches enough others to win.
       *[other] Only { $servers } reach enough others to win.
    }
status-hears-leader =
    { $count ->
        [one] Only { $servers } could win an election, but still hears the leader.
       *[other] Only { $servers } could win an election, but still hear the leader.
    }
status-rivals = { $servers } ask for votes at the same time, and may split them.
status-cannot-win =
    { $count ->
        [one] { $servers } cannot win: others have entries that it lacks.
       *[other] { $servers } cannot win: others have entries that they lack.
    }
status-has-too-few = Server { $leader } still leads, but an entry needs { $commit } of { $total } servers, and it has { $left }, itself included.
status-has-nobody = Server { $leader } still leads, but an entry needs { $commit } of { $total } servers, and it is alone.
status-needs = It takes { $elect } of { $total } votes to lead.
status-hears-nobody = The others hear it, so nobody starts an election; but what they store, it never learns.
status-steps-down = With CheckQuorum on, it will step down.
status-leader-is-full = It still leads, but refuses what clients want to write.
status-writes-wait = Meanwhile, writes wait.
status-you-waited = Your { $request } has waited since { $since }, and is sent again every { $interval }.
status-client-waited = Client { $client } has waited for its { $request } since { $since }, and asks again every { $interval }.
status-asked-stale-leader = Server { $server } has it in its log, but no majority to commit it.
status-in-log = Server { $server } has it in its log as entry { $index }, which is not committed yet.
status-asked = It went to server { $server }, which does not answer.
status-in-flight = The request, or the answer, is still on its way.
status-lost = The request, or the answer, got lost.
status-read-held = Server { $server } may not answer before a majority confirms that it leads.
status-again-at = It is sent again at { $time }.
status-restart = Restart server { $server }
status-restart-all = Restart all that are down
status-resume = Resume server { $server }
status-resume-all = Resume all that are paused
status-reconnect = Reconnect all
status-release = Let all messages go
status-repair-disk = Mend the disk of server { $server }
status-repair-all-disks = Mend all disks
status-readmit = Let server { $server } count again
status-stop = Stop server { $server }
status-switch-on = Switch it on again
status-end-joint = Leave it to the new members
status-send-to-leader = Send it to the current leader

## The report on the last action

report-downtime = Write downtime
report-none = none
report-caught-up = Running members caught up
report-not-yet = not yet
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
report-not-compared =
    { $count ->
        [one] { $servers } is down and was not compared
       *[other] { $servers } are down and were not compared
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
why-works = Nothing is missing: server { $leader } leads and reaches a quorum.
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
why-election-comes = Server { $server } will start an election at { $time }, and could win it.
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
why-lead = Server { $server } leads, but to commit anything it takes { $needed } servers: it reaches { $have }, and not { $missing }.
    .paper = a majority stores it
    .section = §5.3
why-missing = Server { $server } { $obstacle }.
why-down = is down
why-paused = is stalled
why-disk-stuck = cannot write: its disk is stuck
why-disk-full = has no room for entries: its disk is full
why-cut-to = cannot be reached: the link to it is cut
why-cut-from = cannot answer: the link from it is cut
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
