### Explanations of test results. Code is enclosed in backticks.
###
### A message with the attribute `mark` is a diagnosis. Its value is the headline or, if the cluster is
### stuck, the first sentence of the details. `step` follows a sentence whose subject is the server,
### and `mark` labels that server in the cluster view. All attributes get the same variables.

## Runs and progress

scenario =
    .first-leader = First leader
    .split-vote = Split vote
    .isolated-leader = Isolated leader
    .stable-leader = Stable leader
    .deposed-leader = Deposed leader
    .late-candidate = Late candidate
    .lagging-follower = Lagging follower
    .idle-leader = Idle leader
    .diverged-log = Diverged log
    .figure-8 = Figure 8
    .disruptive-candidate = Disruptive candidate
    .power-failure = Power failure
    .stale-leader = Stale leader
    .late-votes = Late votes
    .missing-entries = Missing entries
    .reelected-leader = Re-elected leader
    .outdated-candidate = Outdated candidate
    .longer-log = Longer log
    .former-leader = Former leader
    .new-leader-read = Read on a new leader
    .minority-leader = Leader in a minority
    .quick-failover = Quick failover
    .restarted-follower = Restarted follower
    .pending-read = Pending read
    .inherited-entry = Inherited entry
    .repeated-election = Repeated election
    .slow-successor = Slow successor
    .late-replies = Late replies
    .no-majority = No majority
    .extra-entry = Extra entry
    .late-request = Late request
    .newer-conflict = Conflict with a newer entry
    .expired-timers = Expired timers
    .long-repair = Long repair
    .silent-candidate = Silent candidate

label-seed = Seed { $seed }
label-passed = passed
label-failed = failed
label-inconclusive = inconclusive
label-shrunk =
    { $count ->
        [one] shrunk to 1 step
       *[other] shrunk to { $count } steps
    }
label-old = old { $message }
progress-scenario = Testing the scenario “{ $title }”
progress-retry = Testing the last failure, from seed { $seed }
progress-seed = Testing seed { $seed } of { $seeds }
progress-shrinking = Shrinking the failure…
progress-finishing = Preparing the result…
thousands-separator = ,

## Passes

pass-headline = Stage { $stage } passed.
pass-scenarios =
    { $count ->
        [one] scenario
       *[other] scenarios
    }
pass-seeds =
    { $count ->
        [one] random seed
       *[other] random seeds
    }
pass-calls = handler calls
pass-violations = violations
pass-inconclusive =
    { $count ->
        [one] One random run was inconclusive: it
       *[other] { $count } random runs were inconclusive: they
    } reached a situation that this stage does not cover{ $stage ->
        [5] , such as a vote for an outdated log.
       *[other] .
    }
pass-quoted = “{ $title }”
pass-inconclusive-scenarios =
    { $count ->
        [one] The scenario { $titles } was inconclusive, because your servers did not reach the situation that it tests.
       *[other] These scenarios were inconclusive, because your servers did not reach the situations that they test: { $titles }.
    } That can happen with a safe extension, such as CheckQuorum or ignoring candidates until the election timer fires.
pass-note-timeout = In the run “{ $title }”, a server used the same timeout for all of its elections. That is safe, but two servers that draw similar timeouts would keep splitting the vote. Pick a new one each time.
pass-note-old-term = In the run “{ $title }”, a server did not reply to a request from an older term. That is safe, but the sender learns of the new term later. Figure 2 refuses such a request with the current term.
pass-note-commit-index = In the run “{ $title }”, a server lowered its `commitIndex`. That did no harm, but a committed entry stays committed, so Figure 2 only ever increases it.
pass-replaced =
    { $count ->
        [one] One inconclusive seed was replaced with another.
       *[other] { $count } of them were replaced with other seeds.
    }
pass-note-vote-timer = In the scenario “{ $title }”, a server started an election soon after it had voted, because the vote did not restart its election timer. That is safe, but it can disrupt the election of the candidate that it voted for.
pass-note = In the scenario “{ $title }”, no leader was elected in time. There, a server with an outdated log keeps requesting votes. If a refused request or a higher term restarts the election timer, the server that could win never times out. That is safe, but it can block elections. Figure 2 restarts a follower's timer only for a granted vote or a request from the current leader.

pass-1 = Your servers elected a leader, and never two in one term.
    .outlook = Next, the leader sends heartbeats to keep its followers from starting elections.

pass-2 = Your leader kept its followers, and was replaced when it was isolated.
    .outlook = Next, the leader accepts commands and replicates them.

pass-3 = Your leader replicated its log, even to a follower that had been isolated.
    .outlook = An entry is not committed until your code advances `commitIndex`.

pass-4 = Your servers committed the commands and applied them in the same order.
    .outlook = So far, only S1 has replicated entries. Next, leaders change and logs diverge.

pass-5 = Your leaders repaired logs that had diverged.
    .outlook = So far, the tests have kept servers with outdated logs from campaigning. Next, your votes must stop them.

pass-6 = No committed entry was lost, whichever server campaigned.
    .outlook = Next, servers crash and keep only what they have passed to `save`.

pass-7 = Terms, votes and entries survived every crash.
    .outlook = Your server now implements Figure 2. Next, it answers reads without adding them to the log.

pass-8 = Your cluster answered reads, and none of them was stale.
    .outlook = That was the last stage: you have written a Raft server. Next, you could add PreVote or faster log repair, which these tests also accept.

## Code that has neither passed nor failed

notice-syntax = Line { $line } has a syntax error.

notice-async = Line { $line } declares an `async` function.
    .details = A handler runs to its end without waiting. `send` returns at once, and the reply arrives later in a handler of its own, such as `onRequestVoteReply`.

notice-typescript = Line { $line } looks like TypeScript.
    .details = The tests run only JavaScript. Remove the type annotations, or compile the file first, for example with `esbuild raft.ts --outfile=raft.js`.

notice-time-limit = The tests did not finish within the time limit of { $limit }.
    .details = No run had failed by then. Look for a handler that does far more work than it needs to, or raise the limit.

notice-large = The file is too large or too complex.
    .details = It may have up to { $limit } kB, and must compile within the engine's limits.

notice-inconclusive = Stage { $stage } is not passed: too many runs were inconclusive.
    .details = No run failed, but { $count } of { $total } ended early, in a situation that this stage does not cover. A pass allows a tenth. The first was “{ $title }”.
notice-inconclusive-replaced =
    { $count ->
        [one] One more inconclusive run was replaced with another seed.
       *[other] { $count } more inconclusive runs were replaced with other seeds.
    }
notice-inconclusive-leader = In this stage, a run ends when the leader steps down. Check that yours does so only after it sees a higher term, or when it no longer hears from a majority.
notice-inconclusive-restriction = In this stage, a run ends when a vote or a commit needs the rules of stage 6. Check whether your servers start more elections than they need to.
notice-inconclusive-extension = Check where your servers depart from Figure 2, for example by ignoring candidates or by answering each reply with another request.

notice-unresponsive = A test stopped responding.
    .details = It was terminated before it could be recorded. Look for a very slow operation, such as searching or sorting a huge array inside a loop.

notice-not-repeatable = A failure could not be repeated.
    .details = The run “{ $title }” had different results when it was repeated. Your servers probably share a variable, use a clock or random numbers that the tests do not supply, or depend on the order of a hash map.

notice-error = The tests could not run your code.

## The call panel

panel-title = S{ $server } ran `{ $handler }` at { $time }
panel-title-top-level = S{ $server } ran the top-level code at { $time }
panel-request = Request
panel-reply = Reply
panel-peer = From
panel-disk = Saved
panel-command = Command
panel-read = Read
panel-result = Result
panel-effects = Effects
panel-empty-log = empty
panel-not-leader = not recorded
panel-sent = { $rpc } to { $servers }
panel-election-timer = election timer { $delay }
panel-heartbeat-timer = heartbeat timer { $delay }
panel-saved = saved
panel-applied = applied entry { $index }
panel-answered = answered read { $read }
panel-timer-held = The test holds back the election timer of S{ $server }.
panel-timeout-skipped = The test skips a forced election timeout.
panel-client-writes = A client sends a command.
panel-client-reads = A client sends a read.
panel-client-gives-up = The client stops waiting for its request.
panel-client-timer = The client's timer fires.
panel-client-response = A response reaches the client.
panel-reply-dropped = A reply from S{ $from } is dropped, because S{ $server } has restarted since its request.

## Messages, as the object of a sentence

message-vote-request = a vote request
    .old = the old vote request
    .label = vote request

message-heartbeat = a heartbeat
    .old = the old heartbeat
    .label = heartbeat

message-entries = { $entries }
    .old = the old request
    .label = AppendEntries

message-request = a request named { $rpc }
    .old = the old request
    .label = request

message-vote = a vote
    .old = the old vote
    .label = vote

message-success = a heartbeat reply
    .old = the old reply
    .label = reply

message-ack = an acknowledgment of entry { $index }
    .old = the old acknowledgment
    .label = acknowledgment

message-reply = a reply to { $rpc }
    .old = the old reply
    .label = reply

message-refusal = a refusal
    .old = the old refusal
    .label = refusal

## Phrases

phrase-entry = entry { $index }
phrase-entries =
    entries { $first } { $is_pair ->
        [true] and
       *[other] to
    } { $last }
phrase-entry-of-term = entry { $index } from term { $term }
phrase-no-entry = no entry { $index }
phrase-log-end =
    { $count ->
        [0] is empty
       *[other] ends with entry { $count } from term { $term }
    }
phrase-itself = itself
phrase-nothing = nothing
phrase-exception = an exception
# Optional: $is_vowel
phrase-named-exception =
    { $is_vowel ->
        [true] an { $name }
       *[other] a { $name }
    }
violates = This violates { $property }.

## Steps

step-starts = S{ $server } starts.
step-restarts = S{ $server } restarts.
step-times-out = S{ $server } times out.
step-heartbeat-due = S{ $server } reaches its heartbeat timeout.
step-command = S{ $server } receives a command from a client.
step-read = S{ $server } receives a read from a client.
step-receives = S{ $server } receives { $message } from S{ $from }.
step-receives-term = S{ $server } receives { $message } from S{ $from } (term { $term }).
step-receives-again = S{ $server } receives { $message } from S{ $from } again, as a duplicate.
step-receives-old = S{ $server } receives { $message }.
step-delays = The network delays { $message } from S{ $from } to S{ $to }.
step-elected = S{ $server } becomes leader of term { $term }.
step-campaigns = S{ $server } becomes a candidate in term { $term }.
step-votes = S{ $server } votes for S{ $candidate } in term { $term }.
step-writes = A client writes. S{ $server } appends entry { $index } in term { $term }.
step-replicated =
    { $servers } now { $count ->
        [one] has
       *[other] have
    } entry { $index } from term { $term }.
outcome-appends = It appends { $entries }.
outcome-truncates = It truncates its log at index { $index }.
outcome-retries = It retries with `prevLogIndex` { $index }.
outcome-steps-down = It steps down.
outcome-leads = It is still the leader.
outcome-commits = It commits up to entry { $index }.
outcome-adopts = It moves to term { $term }.
outcome-refuses = It refuses.
outcome-refuses-conflict = It has entry { $index } from term { $term } and refuses.
outcome-refuses-gap = It has no entry { $index } and refuses.
outcome-applies = It applies entry { $index }.
outcome-applies-other = It applies another entry { $index }.
outcome-saves = It saves its state.
outcome-unsaved = It changes `{ $name }` without saving the new value.
outcome-sends = It sends S{ $follower } a request that ends at index { $index }.
fault-crash =
    { $servers } { $count ->
        [one] crashes
       *[other] crash
    }{ $is_over ->
        [true] , with a restart after { $time }.
       *[other] .
    }
fault-partition =
    { $servers } { $count ->
        [one] is isolated
       *[other] are separated from the others
    }{ $is_over ->
        [true] {" "}for { $time }.
       *[other] .
    }
fault-cut =
    The { $count ->
        [one] link from { $from } to { $to } is
       *[other] links from { $from } to { $to } are
    } { $is_over ->
        [true] cut for { $time }.
       *[other] cut.
    }

## Rules, for the second hint

rule-terms = A server that sees a higher term in any request or reply adopts it, clears its vote and becomes a follower. An equal or lower term changes none of these (§5.1).
rule-stale-request = A server refuses every request from an older term, and replies with its own term (§5.1).
rule-first-timer = Every server starts as a follower with a running election timer. Its timeout is random, between `timing.electionMin` and `timing.electionMax` (§5.2).
rule-timers = A timer fires once, and setting it again replaces it. Every follower and candidate needs a running election timer, including a former leader (§5.2).
rule-random-timeout = Each election timeout is a new random value between `timing.electionMin` and `timing.electionMax` milliseconds. One server then usually times out well before the others (§5.2).
rule-restart-timer = A follower restarts its election timer only when it grants a vote, or receives AppendEntries from the leader of its current term (§5.2).
rule-campaign = To start an election, a server becomes a candidate, increments its term, votes for itself, restarts its election timer and sends RequestVote to all other servers (§5.2).
rule-retry = A candidate restarts its election timer for each election. If that fires before there is a winner, it starts a new election in the next term (§5.2).
rule-vote = A server grants its vote if the request is from its current term, it has not voted for another candidate in that term, and the candidate's log is not behind its own (§5.2).
rule-one-vote = A server votes for at most one candidate per term. It records that vote in `votedFor`, and clears it only when its term increases (§5.2).
rule-majority = A candidate wins once more than half of all servers, including itself, have voted for it in its current term. Each server counts once (§5.2).
rule-up-to-date = A server votes only for a log that is at least as up to date as its own. The log whose last entry has the later term is more up to date. Only for equal terms does the length decide (§5.4.1).
rule-vote-fields = RequestVote carries the candidate's new term as `term`, its ID as `candidateId`, and the index and term of its last entry as `lastLogIndex` and `lastLogTerm`. Both are 0 for an empty log (Figure 2).
rule-append-fields = AppendEntries carries the leader's `term` and `leaderId`, its `commitIndex` as `leaderCommit`, and a part of its log as `entries`. `prevLogIndex` and `prevLogTerm` describe the entry just before that part (Figure 2).
rule-replies = Every request gets a reply with the receiver's current term as `term`, and with `voteGranted` for RequestVote or `success` for AppendEntries (Figure 2).
rule-heartbeats = A new leader sends AppendEntries to every other server at once. It repeats that every `timing.heartbeat` milliseconds, even if it has no entries to send (§5.2).
rule-follow = AppendEntries from the current term comes from its leader. The receiver becomes a follower and restarts its election timer, even if the logs do not match (§5.2).
rule-leader-timeout = Only followers and candidates start elections. A leader keeps its role until it sees a higher term (§5.2).
rule-only-leader = Only the leader of a term sends AppendEntries. A server stops sending as soon as it steps down (§5.2).
rule-leader-state = After every election, the leader sets each follower's `nextIndex` to just after its own last entry, and `matchIndex` to 0, before it sends anything (Figure 2).
rule-command = A leader appends a client's command to its log, in an entry with its current term, and returns `true`. Any other server returns `false` and leaves its log unchanged (§5.3).
rule-append-only = A leader only appends to its log. It never removes or overwrites its entries (§5.3).
rule-consistency = A follower accepts AppendEntries from its leader if and only if it has an entry at `prevLogIndex` whose term is `prevLogTerm`. This holds for heartbeats too, and its log may be shorter than that (§5.3).
rule-append = The entries of a request belong at the indexes right after `prevLogIndex`. A follower skips those that it already has, replaces those that conflict, and appends the rest (§5.3).
rule-truncate = A follower removes entries if and only if one conflicts with an entry in the request: same index, different term. It then removes that entry and all that follow (§5.3).
rule-send-entries = A leader sends each follower the entries that start at that follower's `nextIndex`, and repeats them until they are acknowledged (§5.3).
rule-progress = A success from the current term proves that the follower has the log up to the last entry of that request, and no more. That index becomes its `matchIndex`, and the next one its `nextIndex` (§5.3).
rule-back-off = After a refusal, the leader moves that follower's `nextIndex` back and retries, until the logs match. A late or repeated refusal must not move it again, and it is never below 1 (§5.3).
rule-leader-commit = A leader commits an entry of its term once more than half of all servers, including itself, store it. That also commits all earlier entries (§5.3).
rule-follower-commit = After accepting a request, even a heartbeat, a follower raises `commitIndex` to `leaderCommit`, but not beyond the last index that this request covers (Figure 2).
rule-own-term = A leader counts replicas only for entries from its current term. Earlier entries are committed along with such an entry (§5.4.2, Figure 8).
rule-apply = Whenever `commitIndex` grows, every server applies each newly committed entry once, in order, with its index and command. The first entry has index 1 (§5.3).
rule-save = A server saves `currentTerm`, `votedFor` and `log` after changing any of them, before the handler returns. `save` stores the values that they have at that time (Figure 2).
rule-restore = After a crash, a server continues as a follower with its saved `currentTerm`, `votedFor` and `log`, which `onStart` receives (Figure 2).
rule-accept-read = A leader accepts a read by returning `true` from `onClientRead`. It passes that same read to `answer` once it is safe (§8).
rule-read = A leader accepts a read, and answers it once a majority has replied to requests sent after the read arrived. It must also have applied an entry of its own term, and everything that was committed when the read arrived (§8).
rule-no-op = A new leader knows what is committed only once an entry of its own term is. Clients may never write, so it appends a no-op entry itself. It then answers the reads that a majority has confirmed (§8).
rule-liveness = While a majority is connected, timers must keep the cluster moving: followers and candidates start elections, and the leader repeats its requests (§5.2, §5.3).
rule-flood = A leader sends when it has new entries, when it retries after a refusal, and once per heartbeat interval. Any other reply needs no new request (§5.3).
rule-handlers = Each timer, request, reply and client operation calls the handler of its name. A handler must exist even if it has nothing to do yet.
rule-virtual-time = A handler runs to its end without waiting. To act later, it sets the election or heartbeat timer with `setTimer`, or leaves the work to the handler of a reply.
rule-return = A handler does a small amount of work and returns. No reply arrives and no time passes while it runs, so it cannot wait for either.
rule-any-input = A handler must return in every role and for every message, including late and duplicated ones. Print the values that it uses to see which one is unexpected.
rule-declarations = Your code runs in strict mode, so every variable must be declared. Declare it at the top level if several handlers use it.
rule-variables = The tests read `role`, `currentTerm`, `votedFor`, `log` and `commitIndex` after every call. A new server is a follower in term 0, without a vote, and its log has only the placeholder at index 0 (Figure 2).
rule-send = `send` delivers one request to one server. The recipient is an element of `peers`, which lists the IDs of the other servers.

## Calls without a valid result

phrase-top-level = the top-level code

# Optional: $code $exception $handler $has_line $is_top_level $line $server
exception =
    S{ $server } threw { $exception } { $has_line ->
        [true] on line { $line }.
       *[other] in { $code }.
    }
    .details = { $is_top_level ->
        [true] The top-level code
       *[other] `{ $handler }`
    } did not finish.
    .step = It throws { $exception }.
    .mark = exception
    .question = Compare the error message with the arguments and the state before this call. Which name or value is not what your code expects?

question-undeclared = Is the name in the error message spelled correctly, and declared before this line runs?

cause-beyond-log = The request's `prevLogIndex` is { $index }, but the log of S{ $server } ends at index { $last }.
    .question = A follower's log can be shorter than the leader assumes. Does your code refuse such a request, even a heartbeat, before it reads an entry that is not there?

cause-commit-beyond-log = The request's `leaderCommit` is { $commit }, but the follower has entries only up to index { $last }.
    .question = The leader can have committed entries that this follower lacks. Does your code try to apply them?

cause-conflict = The request conflicts with the log at index { $index }.
    .question = How long is the log after your code has removed the conflict, and at which index does the next entry end up?

cause-nothing-saved = This is the server's first start, so nothing has been saved yet.
    .question = Does your code use the saved state without checking that there is one, or a variable that has no value yet?

cause-restarted-as-leader = The server had restarted as a leader.
    .question = Which variables does Figure 2 call persistent, and which role does a server have after a crash?

cause-new-leader = With this reply, the candidate had the votes of a majority.
    .question = Which values does the first heartbeat need? Are they set for every peer before it is sent, and do they point into the log?

cause-outdated-refusal = S{ $peer }'s refusal of `prevLogIndex` { $index } was outdated: an earlier reply had already covered that index.
    .question = Several requests can be refused for the same reason. Does each refusal move `nextIndex` back? How low can it get?

cause-refusal = S{ $peer } had refused `prevLogIndex` { $index }, and the leader's log ends at index { $last }.
    .question = What is `nextIndex` after this refusal? Is the entry just before it in the log?

cause-large-hint = S{ $peer } had refused with `{ $hint }`, but the leader's log ends at index { $last }.
    .question = A follower's log can be longer than the leader's. Can this field move `nextIndex` forward instead of back?

cause-not-the-leader = S{ $server } was not the leader.
    .question = This handler can run in any role. Does it use a value that only a leader has, without checking `role` first?

cause-higher-term = The reply had term { $higher }, which was higher than the leader's.
    .question = A refusal can also mean that this leader has been replaced. Does your code step down before it does anything else with the reply?

cause-wrong-refusal = Earlier, S{ $peer } had refused a request that matched its log.
    .question = A refusal makes the leader go back in its log. Which condition in `onAppendEntries` refused a request that it should have accepted?

cause-last-reply = The leader had not sent S{ $peer } a request since handling that server's last reply.
    .question = What is `nextIndex` for that follower after `onAppendEntriesReply`? Is it a number, and is the entry just before it in the log?

# Optional: $handler $server
missing-handler = S{ $server } had no handler `{ $handler }`.
    .details = The simulator needed to call `{ $handler }`, but your code does not define it.
    .step = It has no handler for this event.
    .mark = no handler
    .question = Is `{ $handler }` spelled exactly like this, and defined beside the other handlers?

cause-custom-rpc = S{ $from } had passed the name `"{ $rpc }"` to `send`.
    .question = Is that name spelled correctly? If it is an RPC of your own, where is its handler?

# Optional: $handler $name $server
unavailable = S{ $server } used `{ $name }`, which is not available.
    .details = The cluster runs in virtual time, so nothing can run between two handler calls. Use `setTimer` to act later.
    .step = It uses `{ $name }`.
    .mark = error
    .question = What should happen later, and which timer or reply marks that time?

# Optional: $handler $is_top_level $millions $server
endless-loop = { $is_top_level ->
        [true] The top-level code did not finish
       *[other] `{ $handler }` did not return
    } on S{ $server }.
    .details = It was stopped after { $millions } million iterations or calls. Check its loops.
    .step = It does not return.
    .mark = endless loop
    .question = Does every loop { $is_top_level ->
        [true] at the top level of the file
       *[other] in this handler
    }, and in the functions that it calls, change the value that its condition tests?

# Optional: $handler $server
aborted = `{ $handler }` gave no result on S{ $server }.
    .details = Your program stopped working at this call, so the run could not continue.
    .step = It gives no result.
    .mark = no result
    .question = Does every loop and recursion in this handler end, and does it return without waiting or exiting?

# Optional: $code $handler $limit $server
out-of-memory = S{ $server } ran out of memory in { $code }.
    .details = All servers together may use { $limit } MiB. Check for an array or string that keeps growing.
    .step = It runs out of memory.
    .mark = out of memory
    .question = Does a loop add to the array that it is iterating over?

# Optional: $code $handler $server
stack-overflow = S{ $server } overflowed its stack in { $code }.
    .details = Its calls were nested too deeply. Check for functions that call themselves or each other.
    .step = It overflows its stack.
    .mark = stack overflow
    .question = Which function is called again before it has returned, and what should end that recursion?

# Optional: $code $handler $server
too-much-output = S{ $server } produced too much output in { $code }.
    .details = One call used the API too often, or its messages and state were too large. Check its loops.
    .step = It exceeds the limit for one call.
    .mark = too much output
    .question = Does a loop send, apply or append without ever reaching its end?

invalid-value = `{ $path }` is `{ $found }`, but must be { $expected }.
invalid-undefined = `{ $path }` is missing or undefined, but must be { $expected }.
invalid-nothing = `{ $path }` is missing, null or NaN, but must be { $expected }.

expected =
    .number = a non-negative integer
    .boolean = `true` or `false`
    .object = an object
    .array = an array
    .role = `"follower"`, `"candidate"` or `"leader"`
    .vote = a server's ID or `null`
    .peer = one of the numbers in `peers`
    .entry = an entry with a `term` and a `command`
    .placeholder = the placeholder entry, whose term is 0
    .rpc = the name of an RPC, such as `"RequestVote"` or `"AppendEntries"`
    .timer = `"election"` or `"heartbeat"`
    .delay = a number of milliseconds that is at least 1
    .read = the argument of `onClientRead`
    .index =
        the index of an entry in the log, which { $count ->
            [0] is empty
            [1] has only entry 1
           *[other] has entries 1 to { $count }
        }

# Optional: $handler $is_start $path $problem $server
invalid-variable = S{ $server } was left with an invalid `{ $path }`.
    .details = { $problem } The simulator read it after `{ $handler }`.
    .step = It ends with an invalid `{ $path }`.
    .mark = invalid state
    .question =
        { $is_start ->
            [true] Is the variable declared under exactly this name, and what does this call assign to it?
           *[other] What does this call assign to `{ $path }`? Is every field that the value comes from spelled correctly?
        }

# Optional: $function $handler $path $problem $server
invalid-argument = S{ $server } passed an invalid value to `{ $function }`.
    .details = { $problem }
    .step = It calls `{ $function }` with an invalid `{ $path }`.
    .mark = invalid call
    .question = Are the arguments in the right order? Where does the value of `{ $path }` come from, and is everything there spelled correctly?

cause-reply-sent = A handler replies by returning a value, not by calling `send`.
    .question = What does the handler return on this path?

cause-placeholder = Index 0 is only a placeholder.
    .question = `lastApplied` is the last entry that has already been applied. Which index is next?

cause-not-an-entry = Each element must be a single entry.
    .question = What exactly does your code put there: an entry with a term and a command, a bare command, or a whole list of entries?

# Optional: $handler $path $problem $rpc $server
invalid-request = S{ $server } sent { $rpc } with an invalid `{ $path }`.
    .details = { $problem }
    .step = It sends an invalid request.
    .mark = invalid request
    .question = Does the request have a field with exactly this name, and is its value computed from variables that are set?

# Optional: $handler $server
missing-reply = S{ $server } returned no reply from `{ $handler }`.
    .details = The handler's return value is the reply. Every request needs one, even if it is refused.
    .step = It returns nothing.
    .mark = no reply
    .question = Which path through the handler does this request take, and what does that path return?

# Optional: $handler $path $problem $server
invalid-reply = S{ $server } returned an invalid reply from `{ $handler }`.
    .details = { $problem }
    .step = It returns an invalid reply.
    .mark = invalid reply
    .question = Does every path through the handler return a valid `{ $path }`, under exactly this name?

# Optional: $calls $handler $sent $server $time
flood = S{ $server } overloaded the cluster.
    .details = The run was stopped after { $time }. On this server, `{ $handler }` had run { $calls } times and sent { $sent } requests.
    .step = It runs `{ $handler }` once more.
    .mark = overload
    .question = What makes this handler run so often? Does each reply cause a new request even if there is nothing new to send, or is a timer too short?

## Terms and messages

# Optional: $handler $has_moved $higher $peer $server $term
term-ignored = S{ $server } ignored term { $higher }.
    .details = The message from S{ $peer } had term { $higher }, but `currentTerm` was { $term } after `{ $handler }`. Figure 2 requires a server to adopt any higher term.
    .step =
        It { $has_moved ->
            [true] ends up
           *[other] stays
        } in term { $term }.
    .mark = in term { $term }
    .question =
        { $has_moved ->
            [true] The term did change. A server can be several terms behind, so which value must `currentTerm` get?
           *[other] Does `{ $handler }` compare the message's term with its own before it does anything else?
        }

# Optional: $handler $old $server $term
candidate-keeps-role = S{ $server } moved to term { $term }, but remained a candidate.
    .details = Its election was for term { $old }. By Figure 2, a server that sees a higher term becomes a follower.
    .step = It remains a candidate.
    .mark = not a follower
    .question = What must happen to `role` when a server adopts a higher term? Does your code do that for a candidate too?

# Optional: $before $handler $server $term
term-decreased = S{ $server } went back from term { $before } to term { $term }.
    .details = `{ $handler }` lowered `currentTerm`.
    .step = It goes back to term { $term }.
    .mark = term decreased
    .question = A message can come from an older term. Does your code check that before it assigns `currentTerm`?

# Optional: $expected $field $found $handler $rpc $server
wrong-field = S{ $server } sent { $rpc } with the wrong `{ $field }`.
    .details =
        It sent { $found }, but { $field ->
            [term] its `currentTerm` after the call is
            [lastLogIndex] its log ends at index
            [prevLogIndex] its log ends at index
            [lastLogTerm] the term of its last entry is
            [prevLogTerm] the term of its entry at `prevLogIndex` is
            [leaderCommit] its `commitIndex` is only
           *[other] its own ID is
        } { $expected }. By Figure 2, a request describes its sender's state.
    .step = It sends `{ $field }` { $found }.
    .mark = wrong request
    .question =
        { $field ->
            [term] Does the term change after the request is built?
            [lastLogIndex] The log has a placeholder at index 0. How does its length relate to its last index?
            [prevLogIndex] `prevLogIndex` is the index just before `nextIndex`. Can either of them move too far past the end of the log?
            [lastLogTerm] Is this the term stored in the last entry, or the server's current term?
            [prevLogTerm] Is this the term stored in the entry at `prevLogIndex`, or some other term?
            [leaderCommit] Is this the last committed index, or merely the last one in the log?
           *[other] Whose ID belongs in the request: the sender's or the recipient's?
        }

# Optional: $found $handler $server $term
wrong-reply-term = S{ $server } replied with the wrong term.
    .details = The reply has term { $found }, but `currentTerm` is { $term }. By Figure 2, a reply carries the receiver's term, so that an outdated sender learns of it.
    .step = It replies with term { $found }.
    .mark = wrong reply
    .question = Whose term does your reply contain: the request's or this server's?

# Optional: $handler $old $peer $server $term
stale-request = S{ $server } accepted a request from an older term.
    .details = The request from S{ $peer } has term { $old }, but S{ $server } was already in term { $term }. Figure 2 requires a refusal.
    .step = It accepts the request.
    .mark = old term accepted
    .question = What does `{ $handler }` do if the request's term is lower than `currentTerm`?

## Elections

# Optional: $handler $server $term $vote
own-vote-missing = S{ $server } requested votes without voting for itself.
    .details = Its `votedFor` is `{ $vote }`, so its own vote in term { $term } is not recorded. By Figure 2, a candidate votes for itself.
    .step = It requests votes while `votedFor` is `{ $vote }`.
    .mark = no own vote
    .question = A candidate counts its own vote. What keeps it from giving that vote to a rival as well?

# Optional: $candidate $handler $server $vote
vote-not-recorded = S{ $server } granted a vote without recording it.
    .details = It voted for S{ $candidate }, but its `votedFor` is `{ $vote }`. By Figure 2, that variable names the candidate that has its vote.
    .step = It grants its vote while `votedFor` is `{ $vote }`.
    .mark = vote not recorded
    .question = How will this server know whom it has voted for when the next candidate asks?

# Optional: $candidate $handler $server $term
vote-forgotten = S{ $server } forgot its vote in term { $term }.
    .details = It had voted for S{ $candidate }, and then `{ $handler }` set `votedFor` to `null`. Another candidate of that term could now get a second vote.
    .step = It sets `votedFor` to `null`.
    .mark = vote forgotten
    .question = When may a server clear its vote? Does becoming a follower always start a new term?

# Optional: $first $handler $second $server $term
two-votes = S{ $server } voted twice in term { $term }.
    .details = It voted for { $first }, and then for { $second }.
    .step = It votes for { $second }.
    .mark = voted twice
    .question = Does the server remember its vote for the whole term?

cause-vote-overwritten = `votedFor` was still { $first } when the second request arrived.
    .question = Does the handler check `votedFor` before it grants a vote? Could it clear the vote although the term is the same?

cause-same-term = It started an election without leaving that term.
    .question = The server has already voted in this term. What must change before it can vote for itself?

# Optional: $first $handler $server $term
two-leaders = S{ $server } became the second leader of term { $term }.
    .details = S{ $first } had already won that term.
    .step = It also becomes leader of term { $term }.
    .mark = second leader
    .question = Which servers have voted for it in this term, and which replies does it count as votes?

# Optional: $count $handler $majority $server $size $term $voters
no-quorum =
    S{ $server } became leader { $count ->
        [0] without any
       *[other] with only { $count } of { $size }
    } votes.
    .details =
        In term { $term }, it had { $count ->
            [0] no vote, not even its own
            [one] only its own vote
           *[other] the votes of { $voters }
        }, but a majority is { $majority }.
    .step = It becomes leader.
    .mark = { $count } of { $size } votes
    .question = How many votes does your code require in a cluster of { $size } servers? Remember that `peers` does not include the server itself.

cause-not-a-candidate = Before this call, it was a follower.
    .question = Only a candidate can win an election. Why does this call make a follower the leader?

cause-duplicate-vote = One of those votes arrived more than once.
    .question = The network can duplicate a message. Do you count replies, or the servers that sent them?

cause-late-vote = It had also received a late vote for an earlier term.
    .question = A reply can answer a request from an earlier election. How can you tell from the request that comes with it?

cause-refusal-counted = The last reply was a refusal.
    .question = Is every reply a vote?

cause-earlier-votes = In an earlier term, it had received another server's vote.
    .question = What happens to the votes that a candidate has collected when it starts a new election?

# Optional: $candidate $handler $is_same_term $own $server $theirs
outdated-vote = S{ $server } voted for a candidate with an outdated log.
    .details = Its own log { $own }, but S{ $candidate }'s log { $theirs }.
    .step = It grants its vote.
    .mark = has a newer log
    .question =
        { $is_same_term ->
            [true] Both logs end in the same term. What decides then which one is more up to date?
           *[other] If this candidate wins, it can overwrite the voter's last entry. Does your code compare the two logs, and what does it compare first?
        }

# Optional: $handler $message $role $server $term
append-from-non-leader = S{ $server } sent { $message } as a { $role }.
    .details = It is not the leader of term { $term }, but `{ $handler }` sent a leader's request in that term.
    .step = It sends { $message }.
    .mark = not the leader
    .question = Timers and replies still arrive after a leader has stepped down. Does `{ $handler }` check the role before it sends?

# Optional: $handler $server $term
leader-of-other-term = S{ $server } acted as leader of term { $term } without winning it.
    .details = It was elected in an earlier term, and was still the leader after its term changed.
    .step = It acts as leader of term { $term }.
    .mark = not elected
    .question = What else must change when a leader moves to a higher term?

## Logs

# Optional: $handler $index $server
sent-wrong-entry = S{ $server } sent the wrong entry for index { $index }.
    .details = By Figure 2, `entries` starts right after `prevLogIndex`. Counted that way, the request's entry { $index } is not the one in the leader's log.
    .step = It sends the wrong entry for index { $index }.
    .mark = wrong request
    .question = At which index of the log do the entries that you send begin, and is `prevLogIndex` exactly one less?

# Optional: $expected $found $handler $index $is_heartbeat $server
mismatch-term = S{ $server } accepted a request that did not match its log.
    .details = The request expects entry { $index } to be from term { $expected }, but the follower's is from term { $found }. Figure 2 requires a refusal.
    .step = It accepts, although its entry { $index } differs.
    .mark = entry { $index } differs
    .question =
        { $is_heartbeat ->
            [true] Success tells the leader that the logs match. Do you compare the term at `prevLogIndex`, even for a request without entries?
           *[other] The log is long enough. Do you also compare the term at `prevLogIndex`, before you change anything?
        }

# Optional: $handler $index $is_heartbeat $last $server
mismatch-gap = S{ $server } accepted a request that did not match its log.
    .details = The request's `prevLogIndex` is { $index }, but the follower's log ended at index { $last }. Figure 2 requires a refusal.
    .step = It accepts, although it lacked entry { $index }.
    .mark = lacked entry { $index }
    .question =
        { $is_heartbeat ->
            [true] Success tells the leader that the logs match. Do you check `prevLogIndex` even for a request without entries?
           *[other] What does your code do if the log has no entry at `prevLogIndex`?
        }

# Optional: $handler $server
mismatch-stored = S{ $server } stored entries from a request that did not match its log.
    .details = It refused the request, but changed its log anyway. By Figure 2, the check of `prevLogIndex` and `prevLogTerm` comes first.
    .step = It changes its log and refuses.
    .mark = log changed
    .question = Does your code store the entries before it has decided to accept the request?

# Optional: $expected $found $handler $index $server
conflict-kept = S{ $server } kept a conflicting entry.
    .details = It reported success, but its entry { $index } is from term { $found } and the leader's is from term { $expected }. By Figure 2, the leader's entry replaces it.
    .step = It keeps its own entry { $index }.
    .mark = kept entry { $index }
    .question = The follower already has an entry at this index. Do you compare its term, and remove the entries from exactly this index on?

# Optional: $handler $index $server
entry-not-stored = S{ $server } acknowledged an entry that was not in its log.
    .details = It reported success, but had no entry { $index } after the call. By Figure 2, a follower appends every entry that it lacks.
    .step = It reports success without entry { $index }.
    .mark = lacks entry { $index }
    .question = At which index does each entry of the request belong, and does your code store all of them?

# Optional: $handler $index $proper $server
entry-duplicated = S{ $server } appended entry { $proper } a second time.
    .details = It already had that entry, and now also has it at index { $index }. By Figure 2, a follower appends only the entries that it lacks.
    .step = It stores entry { $proper } again, at index { $index }.
    .mark = entry { $proper } twice
    .question = A leader repeats entries until they are acknowledged. What does your code do with an entry that is already in the log?

# Optional: $handler $index $proper $server
entry-misplaced = S{ $server } stored an entry at the wrong index.
    .details = It put the request's entry { $proper } at index { $index }. By Figure 2, an entry has the same index in every log.
    .step = It stores entry { $proper } at index { $index }.
    .mark = wrong entry { $index }
    .question = How do you compute an entry's index from `prevLogIndex`, and what if the log already has another entry there?

# Optional: $handler $index $server
entry-altered = S{ $server } stored an entry that the leader had not sent.
    .details = Its new entry { $index } differs from every entry in the request. By Figure 2, a follower stores the leader's entries unchanged.
    .step = It stores a different entry { $index }.
    .mark = wrong entry { $index }
    .question = An entry keeps the term in which it was created. Do you store each entry's own term and command?

cause-entry-moved = Before this call, that entry was at index { $old } of its own log.
    .question = Removing or inserting a single element shifts the rest of an array. What should happen to the entries after a conflict?

# Optional: $found $handler $index $server $term
entry-with-wrong-term = S{ $server } created an entry with the wrong term.
    .details = Its new entry { $index } has term { $found }, but it is the leader of term { $term }. An entry records the term in which it was created (§5.3).
    .step = It creates entry { $index } with term { $found }.
    .mark = wrong entry { $index }
    .question = Where does the new entry's term come from?

# Optional: $handler $index $role $server
entry-without-leader = S{ $server } created an entry as a { $role }.
    .details = `{ $handler }` added entry { $index } to its log. By Figure 2, only a leader creates entries.
    .step = It creates entry { $index }.
    .mark = not the leader
    .question = `{ $handler }` can run on any server. Does it check the role before it changes the log?

# Optional: $handler $index $server $term
removed-acknowledged = S{ $server } removed an entry that it had acknowledged.
    .details = The leader of term { $term } may count on entry { $index } for a commit, so Figure 2 lets a follower remove only conflicting entries.
    .step = It removes entry { $index }.
    .mark = lost entry { $index }
    .question = At which index does your code truncate the log, and is that the first entry that conflicts?

# Optional: $handler $index $server
removed-committed = S{ $server } removed a committed entry.
    .details = Entry { $index } was committed, so it must stay in the log.
    .step = It removes entry { $index }.
    .mark = lost entry { $index }
    .question = At which index does your code truncate the log, and is that the first entry that conflicts?

# Optional: $handler $index $server
leader-removed = S{ $server } removed an entry while it was the leader.
    .details = `{ $handler }` removed or replaced its entry { $index }.
    .step = It removes entry { $index }.
    .mark = lost entry { $index }
    .question = Does an operation that should only read the log, such as taking the entries to send, also change it?

cause-no-conflict = No entry in the request conflicted with its log.
    .question = Requests can arrive late or twice. Does this one contain an entry that conflicts with the follower's log?

cause-removed-on-refusal = It removed the entry while refusing a request with `prevLogIndex` { $index }.
    .question = Does your code change the log before it has decided to accept the request?

# Optional: $conflict $handler $index $server $term
tail-kept = S{ $server } kept entries that followed a conflicting entry.
    .details = It replaced entry { $conflict }, but still has its old entry { $index } from term { $term }.
    .step = It replaces entry { $conflict }, but keeps entry { $index }.
    .mark = kept entry { $index }
    .question = When you replace a conflicting entry, what happens to the entries after it?

# Optional: $handler $has_grown $server
command-not-appended = S{ $server } accepted a command without appending it.
    .details = `{ $handler }` returned `true`, but no entry in the log has this command.
    .step = It returns `true`.
    .mark = command lost
    .question =
        { $has_grown ->
            [true] The log has a new entry. Does it hold the command unchanged, in a field named `command`?
           *[other] What does `true` promise the client, and which server can keep that promise?
        }

cause-sent-but-gone = The call did send an entry beyond the end of its log.
    .question = Does the operation that takes the entries for a request also remove them from the log?

# Optional: $handler $result $server
command-not-accepted = S{ $server } appended a command without accepting it.
    .details = `{ $handler }` returned { $result } instead of `true`, so the client was told that its command was refused.
    .step = It appends the command and returns { $result }.
    .mark = wrong result
    .question = What does the handler return after it has appended the entry?

# Optional: $follower $handler $index $server
entry-resent = S{ $server } kept sending an acknowledged entry.
    .details = S{ $follower } had acknowledged entry { $index } long before. By Figure 2, a success advances `nextIndex`, so that each request has only what the follower lacks.
    .step = It sends entry { $index } to S{ $follower } again.
    .mark = resends entry { $index }
    .question = What is `nextIndex` after `onAppendEntriesReply` has handled the acknowledgment, and does the next request start there?

# Optional: $follower $handler $index $server
wrong-match = S{ $server } counted an entry that S{ $follower } did not have.
    .details = Its `matchIndex` for S{ $follower } is { $index }, but that server's log has never matched the leader's current log up to this index.
    .step = It ends with `matchIndex` { $index } for S{ $follower }.
    .mark = wrong matchIndex
    .question = What proves that the follower has this entry?

cause-match-at-election = It had only just been elected.
    .question = What does a new leader know about its followers' logs? Is `matchIndex` reset after every election?

cause-match-old-term = The reply answered a request from term { $old }, but the server was already in term { $term }.
    .question = The logs may have changed since that term. Do you check which term the request is from?

cause-match-on-refusal = The reply was a refusal.
    .question = What does a refusal prove about the follower's log?

cause-match-beyond-request = The acknowledged request ended at index { $index }.
    .question = Replies can be late or repeated, and the log may have grown meanwhile. Do you compute `matchIndex` from the request alone?

## Committing and applying

# Optional: $handler $index $old $server $term
old-term-commit = S{ $server } committed an entry from an earlier term by counting replicas.
    .details = Entry { $index } is from term { $old }, and the leader is in term { $term }. As Figure 8 shows, such an entry can still be overwritten even if a majority stores it.
    .step = It commits entry { $index }.
    .mark = committed too early
    .question = A server whose last entry has a later term could still win an election. For which entries is a majority enough?

# Optional: $count $handler $holders $index $majority $server $size
minority-commit = S{ $server } committed entry { $index } without a majority.
    .details = Only { $holders } had the entry, but a majority of { $size } servers is { $majority }.
    .step = It commits entry { $index }.
    .mark = committed too early
    .question = Which servers does your code count for exactly this index, and how many does it require?

cause-text-sort = Sorting its `matchIndex` values and its last index ({ $indexes }) as strings would give this result.
    .question = Does your code sort these indexes as numbers? Without a comparison function, `sort` puts 10 before 9.

# Optional: $handler $index $server
follower-commit = S{ $server } committed entry { $index } too early.
    .details = No leader had committed the entry that it has at this index.
    .step = It commits entry { $index }.
    .mark = committed too early
    .question = How does a server that is not the leader learn what is committed?

# Optional: $commit $handler $last $server
commit-beyond-log = S{ $server } committed an entry that it did not have.
    .details = Its `commitIndex` is { $commit }, but its log ends at index { $last }.
    .step = It ends with `commitIndex` { $commit }.
    .mark = lacks entry { $commit }
    .question = What keeps `commitIndex` within the log?

# Optional: $handler $index $other $server
applied-differently = S{ $server } applied the wrong entry at index { $index }.
    .details = S{ $other } had applied a different one there.
    .step = It applies its own entry { $index }.
    .mark = wrong entry { $index }
    .question = What made this server treat its entry as committed?

cause-commit-on-refusal = This call refused the request.
    .question = If the logs do not match, does `leaderCommit` refer to this follower's entries?

cause-beyond-leader-commit = The request's `leaderCommit` was only { $commit }.
    .question = Is an entry committed as soon as this follower stores it?

cause-unverified = The request covered the log only up to index { $index }.
    .question = Up to which index does this request prove that the follower's log equals the leader's?

# Optional: $handler $index $server $skipped
apply-skipped = S{ $server } applied entry { $index } too soon.
    .details = It skipped { $skipped }. By Figure 2, a server applies every entry, in order.
    .step = It applies entry { $index }.
    .mark = skipped an entry
    .question = `commitIndex` can grow by several entries at once, and a restart empties the state machine. Do you apply every entry after `lastApplied`?

# Optional: $handler $index $previous $server
applied-again = S{ $server } applied entry { $index } again.
    .details = It had already applied the entries up to index { $previous }. By Figure 2, a server applies each entry once.
    .step = It applies entry { $index } again.
    .mark = applied twice
    .question = How does the server remember what it has applied? Can that value stay behind, or go back?

# Optional: $commit $handler $index $server
applied-uncommitted = S{ $server } applied entry { $index } before committing it.
    .details = Its `commitIndex` is only { $commit }. By Figure 2, a server applies entries only up to that index.
    .step = It applies entry { $index }.
    .mark = applied too early
    .question = An entry that is not committed can still be replaced. At which index does your code stop applying?

# Optional: $expected $handler $index $server
applied-wrong-command = S{ $server } applied the wrong command for entry { $index }.
    .details = That entry's command is `{ $expected }`, but `apply` received something else.
    .step = It applies the wrong command.
    .mark = wrong command
    .question = Do you pass the command or the whole entry, and does it come from the same index?

## Persistence and reads

# Optional: $action $disk $handler $memory $name $server
not-saved = S{ $server } did not save `{ $name }`.
    .details = It relied on a value that a crash would lose (memory: { $memory }; disk: { $disk }). Figure 2 requires it to be saved first.
    .step =
        It { $action ->
            [reply] replies
            [commit] commits an entry
           *[other] sends a request
        } before it has saved `{ $name }`.
    .mark = not saved
    .question = What would this server forget if it crashed now?

cause-never-saved = `{ $handler }` changed `{ $name }` without calling `save`.
    .question = What would this server forget if it crashed now? Does a call to `save` follow every change?

cause-saved-too-early = `{ $handler }` called `save`, but not with the current `{ $name }`.
    .question = Does `save` run again after the last change, and do you pass it all three variables?

# Optional: $disk $handler $memory $name $server
not-restored = S{ $server } did not restore `{ $name }` after a crash.
    .details = After `{ $handler }`, it differs from the saved value (memory: { $memory }; disk: { $disk }). By Figure 2, it is persistent.
    .step = It does not restore `{ $name }`.
    .mark = not restored
    .question = A restarted server begins with fresh variables. Does `{ $handler }` copy `{ $name }` from its argument, and leave it that way?

# Optional: $handler $read $server
read-not-accepted = S{ $server } answered a read that it had not accepted.
    .details = It passed { $read } to `answer`, but `onClientRead` had not returned `true` for such a read.
    .step = It answers read { $read }.
    .mark = unexpected answer
    .question = Does `onClientRead` return `true` for every read that it keeps, and do you pass exactly its argument to `answer`?

# Optional: $acknowledged $applied $handler $server
stale-read = S{ $server } answered a read with stale data.
    .details = It had applied the log up to index { $applied }, but a client had already seen the result of entry { $acknowledged }.
    .step = It answers the read without entry { $acknowledged }.
    .mark = stale read
    .question = What must a server know before it answers a read?

# Optional: $handler $majority $read $server
unconfirmed-read = S{ $server } answered a read that no majority had confirmed.
    .details = Counting itself, fewer than { $majority } servers had confirmed its term since the read arrived, and no valid lease covered the read. Another leader could have committed newer entries.
    .step = It answers read { $read }.
    .mark = unconfirmed read
    .question = How does this server know that it has not been replaced? Which replies does it count, and how many does it wait for?

# Optional: $handler $index $read $server
early-read = S{ $server } answered a read before it knew what was committed.
    .details = Its entry { $index } is from an earlier term, and above its `commitIndex`. For all it knew, an earlier leader had committed that entry.
    .step = It answers read { $read }.
    .mark = early read
    .question = A new leader's `commitIndex` can be behind. Which entry must it have applied before it answers?

cause-read-by-follower = S{ $server } was not the leader.
    .question = Only the leader knows what is committed. Does a follower wait until it has applied that much? What happens to waiting reads when a leader steps down?

cause-read-from-old-term = It had accepted the read in term { $accepted }, before it was elected in term { $term }.
    .question = What happens to waiting reads when a leader steps down and is elected again?

cause-read-old-replies = S{ $leader } had replaced it. While the read was waiting, it received a reply to a request from before the read.
    .question = A reply shows that the follower accepted this leader at some earlier time. How can you tell whether that was after the read arrived?

cause-read-unconfirmed = S{ $leader } had replaced S{ $server } as leader.
    .question = A leader may have been replaced without knowing it. How can it find out before it answers?

cause-read-minority = S{ $leader } had replaced it. Only { $confirmed } had confirmed its leadership since the read, but a majority is { $majority }.
    .question = Which followers does your code count for this read? Can one count twice, or count because of a reply from before the read?

cause-read-higher-term = It answered in the same call in which it learned of term { $term }.
    .question = Does a reply with a higher term confirm this leader? What must your code check first?

cause-read-not-applied =
    S{ $server } had not been replaced when the read arrived, but { $is_new ->
        [true] it had not yet committed an entry from its own term
       *[other] it had not caught up yet
    }.
    .question = A new leader's `commitIndex` can be behind. Which entry must it have applied before it answers?

violation = The cluster violated a safety property.
    .step = The check fails.
    .label = violation
    .question = Step back through the last calls of the server involved. Which change does Figure 2 not allow?

# Optional: $handler $name $server $value
wrong-start = S{ $server } started with the wrong `{ $name }`.
    .details = After `{ $handler }`, it was `{ $value }`. By Figure 2, a new server is a follower that has committed nothing.
    .step = It has the wrong `{ $name }`.
    .mark = wrong state
    .question = Which value is `{ $name }` declared with, and does `{ $handler }` change it?

## Stuck clusters: symptoms

stuck-no-election = No leader was elected within { $seconds } seconds.
stuck-no-successor = No new leader was elected within { $seconds } seconds.
stuck-no-recovery = The cluster did not recover within { $seconds } seconds.
stuck-unstable = No leader lasted: { $count } were elected in { $seconds } seconds.
stuck-challenged = S{ $leader } could not stay leader, although nothing failed.
stuck-follower = S{ $server } did not follow leader { $leader } within { $seconds } seconds.
stuck-read = No read was answered within { $seconds } seconds.
stuck-append = S{ $leader } appended no new command within { $seconds } seconds.
stuck-replicate = S{ $server } did not catch up within { $seconds } seconds.
stuck-commit = S{ $server } did not commit the latest command within { $seconds } seconds.
stuck-apply = S{ $server } did not apply the latest command within { $seconds } seconds.

# Optional: $handler $role $server $term
no-pattern = The calls show no single cause.
    .details = After its last call, S{ $server } was a { $role } in term { $term }.
    .step = It is a { $role } in term { $term }.
    .mark = no progress
    .question = Step back through the last calls. Which message or timer is each server waiting for, and which server should cause it?

## Stuck clusters: elections

# Optional: $handler $server
timer-never-set = S{ $server } started, but never set its election timer.
    .details = `onStart` did not call `setTimer` for it, so the server kept waiting instead of starting an election.
    .step = It does not set its election timer.
    .mark = no timer
    .question = Every server starts as a follower and waits. What makes one of them start the first election?

cause-heartbeat-timer = It set only its heartbeat timer.
    .question = Which timer should start an election? If it is the heartbeat timer, does `onHeartbeatTimeout` set it again each time, and ever reach the timeout?

# Optional: $handler $server
timer-not-reset = S{ $server } did not set its election timer again after it fired.
    .details = A timer fires only once, so it never started another election.
    .step = It does not set its election timer again.
    .mark = no timer
    .question = If this election has no winner, what starts the next one?

# Optional: $handler $server
timer-stopped = S{ $server } stopped its election timer, and never set it again.
    .details = It is not the leader now, but cannot start an election.
    .step = It stops its election timer.
    .mark = timer stopped
    .question = A leader needs no election timer, but may become a follower later. What starts the timer then?

# Optional: $handler $server
leader-timer-not-reset = S{ $server } had no election timer after it stepped down.
    .details = The timer fired while it was the leader, and was never set again.
    .step = It is the leader, and does not set the timer again.
    .mark = no timer
    .question = A leader ignores its election timer, but may become a follower later. What starts the timer then?

# Optional: $count $handler $server
timer-restarted = S{ $server } stopped timing out: `{ $handler }` kept restarting its timer.
    .details = That happened { $count } times.
    .step = It restarts its election timer.
    .mark = timer restarted
    .question = Does this call show that there is a working leader?

cause-old-leader = The request shown is from S{ $peer } in term { $old }, but the current term is { $term }.
    .question = The sender is no longer the leader. Do you check the request's term before or after you restart the timer?

cause-refused-candidate = Each time, it refused to grant its vote.
    .question = Should a candidate that does not get this vote keep the server from starting its own election?

# Optional: $delay $handler $server
timeout-too-long = S{ $server } set its election timer to { $delay }.
    .details = That is far above `timing.electionMax`.
    .step = It sets its election timer to { $delay }.
    .mark = timeout too long
    .question = `setTimer` takes a delay in milliseconds. What are the smallest and largest values that your formula can give?

# Optional: $delay $handler $server
timeout-too-short = S{ $server } set its election timer to only { $delay }.
    .details = That is below `timing.electionMin`, and leaves too little time for votes and heartbeats to arrive.
    .step = It sets its election timer to { $delay }.
    .mark = timeout too short
    .question = What are the smallest and largest values that your formula for the timeout can give?

# Optional: $handler $is_equal $longest $server $shortest $term
equal-timeouts = The servers kept timing out together and splitting the vote.
    .details =
        Every election timeout was { $is_equal ->
            [true] { $shortest }
           *[other] between { $shortest } and { $longest }
        }.
    .step = It also becomes a candidate in term { $term }.
    .mark = split vote
    .question = Each candidate votes for itself. What would let one server ask for votes before the others time out?

# Optional: $handler $server $term
no-new-election = S{ $server } timed out as a candidate, but started no new election.
    .details = `{ $handler }` left it in term { $term }.
    .step = It stays in term { $term }.
    .mark = no new election
    .question = The servers may all have voted in this term. What does your handler do if the server is already a candidate?

# Optional: $handler $server $term
no-new-term = S{ $server } timed out, but started no new term.
    .details = After `{ $handler }`, its `currentTerm` was still { $term }.
    .step = It stays in term { $term }.
    .mark = no election
    .question = This follower has not heard from a leader. What must it do to become one itself?

cause-early-timeout = The test fired this timer early, and the handler did not set it again.
    .question = Should this call start an election? If your code waits for a deadline of its own instead, what wakes it up then?

# Optional: $handler $role $server
no-candidate = S{ $server } started a new term, but did not become a candidate.
    .details = After `{ $handler }`, its `role` was `"{ $role }"`.
    .step = It does not become a candidate.
    .mark = not a candidate
    .question = Which role does a server need in order to count votes, and where do you set it?

# Optional: $asked $count $handler $server $term
votes-not-requested =
    S{ $server } became a candidate, but { $count ->
        [0] requested no votes
       *[other] asked only { $asked } for a vote
    }.
    .details = `{ $handler }` did not send RequestVote to every peer.
    .step = It starts term { $term } without asking every peer.
    .mark = votes not requested
    .question = How do the other servers learn of this election?

# Optional: $count $handler $role $server $size $term
votes-ignored = S{ $server } won { $count } of { $size } votes, but did not become leader.
    .details = With its own vote, that is a majority in term { $term }. After `{ $handler }`, its `role` was `"{ $role }"`.
    .step = It has a majority, but does not become leader.
    .mark = { $count } of { $size } votes
    .question = Print how many votes your code has counted after this reply, and how many it requires among { $size } servers. Does it count this vote and the candidate's own?

cause-candidate-quit = `{ $handler }` had made it a follower within that term.
    .question = That call saw neither a higher term nor a request from a leader. Why did the candidate step down?

# Optional: $candidate $handler $server $term
vote-refused = S{ $server } refused a vote that it could have granted.
    .details = It had not voted in term { $term }, and the log of S{ $candidate } was not behind its own.
    .step = It refuses to grant its vote.
    .mark = refused
    .question = Which condition in `{ $handler }` leads to this refusal? Check it against the request and the state.

cause-old-vote = Its `votedFor` was still `{ $vote }`, from an earlier term.
    .question = A vote is valid for one term. What happens to `votedFor` when the server moves to a higher term?

cause-logs = Its own log { $own }, and the candidate's { $theirs }.
    .question = Which condition leads to this refusal? If it is the comparison of the logs, does that use the term of your last entry? Does it accept an equal log, and a shorter one that ends in a later term?

# Optional: $handler $rpc $server
no-campaign = S{ $server } timed out, but no election followed.
    .details = `{ $handler }` sent { $rpc }, and no server became a candidate afterward.
    .step = It does not become a candidate.
    .mark = no election
    .question = Step forward from here. What do the other servers reply, and which replies does your code need before it starts an election?

## Stuck clusters: heartbeats

# Optional: $follower $gap $handler $server
no-heartbeats = S{ $server } became leader, but sent no heartbeats.
    .details = It sent S{ $follower } no AppendEntries for { $gap }, and did not set its heartbeat timer.
    .step = It becomes leader without setting its heartbeat timer.
    .mark = no heartbeats
    .question = The followers' election timers keep running. Once `role` has changed to leader, what sends the first heartbeats, and what schedules the next ones?

# Optional: $follower $gap $handler $server
heartbeat-timer-not-set = S{ $server } did not set its heartbeat timer as leader.
    .details = After its last request, it sent S{ $follower } nothing for { $gap }.
    .step = It becomes leader without setting its heartbeat timer.
    .mark = no heartbeat timer
    .question = One heartbeat delays an election only briefly. What causes `onHeartbeatTimeout` to run?

# Optional: $follower $gap $handler $server
heartbeat-timer-not-reset = S{ $server } did not set its heartbeat timer again after it fired.
    .details = It then sent S{ $follower } nothing for { $gap }.
    .step = It does not set the timer again.
    .mark = no heartbeat timer
    .question = A timer fires only once. What causes the next heartbeat?

# Optional: $follower $gap $handler $server
heartbeat-not-sent = `{ $handler }` ran on leader { $server }, but sent S{ $follower } nothing.
    .details = The leader sent that follower no request for { $gap }.
    .step = It sends no heartbeat to S{ $follower }.
    .mark = no heartbeat
    .question = Does every peer get a request, even one that already has all entries?

# Optional: $delay $follower $gap $handler $server
heartbeat-too-late = S{ $server } sent its heartbeats too rarely.
    .details = It set its heartbeat timer to { $delay }, and sent S{ $follower } nothing for { $gap }.
    .step = It sets its heartbeat timer to { $delay }.
    .mark = heartbeat too late
    .question = Does the next heartbeat arrive well before the shortest election timeout ends?

# Optional: $gap $handler $leader $server
heartbeat-ignored = S{ $server } heard from leader { $leader }, but did not restart its election timer.
    .details = It started an election only { $gap } later.
    .step = It does not restart its election timer.
    .mark = timer keeps running
    .question = What is a heartbeat for, and what should it do to the receiver's election timer?

cause-leader-refused = It refused the request, which was from the current term.
    .question = Which path through the handler does this request take? The sender is the leader even if the request is refused.

# Optional: $handler $leader $role $server $term
stays-candidate = S{ $server } heard from leader { $leader }, but remained a { $role }.
    .details = Both were in term { $term }, so that election was over.
    .step = It remains a { $role }.
    .mark = not a follower
    .question = The request's term is equal to this server's, not higher. What happens to `role` in that case?

# Optional: $handler $server $term
leader-times-out = S{ $server } gave up its leadership when its own election timer fired.
    .details = It was the leader of term { $term }, and had seen no higher term.
    .step = It gives up its leadership.
    .mark = timed out as leader
    .question = The timer from the election is still running when a candidate wins. What should `{ $handler }` do on a leader?

# Optional: $handler $server $term
leader-resigns = S{ $server } stepped down in `{ $handler }` without a reason.
    .details = It was the leader of term { $term }, and saw no higher term in this call.
    .step = It gives up its leadership.
    .mark = stepped down
    .question = Under which condition does your code change `role`? Is it also true for a term that is equal or lower?

## Stuck clusters: commands and reads

# Optional: $handler $result $server
command-refused = Leader { $server } refused the client's command.
    .details = `{ $handler }` returned { $result } and appended nothing.
    .step = It refuses the command.
    .mark = refused
    .question = Where must a command be stored before the leader can replicate it, and how does the client learn that it was accepted?

# Optional: $handler $index $leader $server $term
append-refused = S{ $server } refused a request that matched its log.
    .details = It came from the current leader, S{ $leader }, with `prevLogIndex` { $index } and `prevLogTerm` { $term }.
    .step = It refuses.
    .mark = refused
    .question = Which condition in `{ $handler }` leads to this refusal? The log may end at `prevLogIndex`, or continue beyond it.

# Optional: $count $follower $handler $index $server
no-back-off = Leader { $server } never went back far enough in its log.
    .details = S{ $follower } refused { $count } requests in a row, and none had a `prevLogIndex` below { $index }. The logs do not match there.
    .step = It never tries an earlier index.
    .mark = does not go back
    .question = The same request will be refused again. What should the leader change for this follower after a refusal?

cause-unacknowledged = The follower had never acknowledged entry { $index }.
    .question = Does each request start at `nextIndex` for that follower, and does `nextIndex` advance only after a success?

# Optional: $count $follower $handler $index $server
entry-not-sent = Leader { $server } had entry { $index }, but kept sending S{ $follower } requests without it.
    .details = The last { $count } requests that the follower received all ended before that entry.
    .step = It sends S{ $follower } a request without entries.
    .mark = entry { $index } not sent
    .question = Which entries does a request contain? If a follower has missed an entry, what sends it again?

# Optional: $acknowledged $count $follower $handler $index $server
no-advance = Leader { $server } had entry { $index }, but kept sending S{ $follower } requests without it.
    .details = The follower acknowledged entry { $acknowledged }, but the last { $count } requests that it received all ended before entry { $index }.
    .step = It still does not send entry { $index }.
    .mark = entry { $index } not sent
    .question = What is `nextIndex` for this follower after the reply, and does the next request reach the end of the log?

# Optional: $commit $count $handler $index $server $size
not-committed = Leader { $server } knew that { $count } of { $size } servers had entry { $index }.
    .details = That is a majority, but `{ $handler }` left `commitIndex` at { $commit }.
    .step = It does not commit entry { $index }.
    .mark = not committed
    .question = After an acknowledgment, does the leader count the servers that have each entry? Does it include itself, and its last entry?

cause-match-behind = Its `matchIndex` for S{ $follower } was only { $found }.
    .question = Up to which index does the acknowledgment prove that the follower has the log, and where do you record that?

cause-old-entry-first = The first uncommitted entry, entry { $index }, is from an earlier term.
    .question = Such an entry is committed only along with a later one. Does your search get past it?

# Optional: $handler $is_heartbeat $own $sent $server
commit-ignored = It accepted a request with `leaderCommit` { $sent }.
    .details = `{ $handler }` left its `commitIndex` at { $own }.
    .step = It leaves `commitIndex` at { $own }.
    .mark = not committed
    .question =
        How does a follower learn what is committed{ $is_heartbeat ->
            [true] , even from a request without entries?
           *[other] ?
        }

# Optional: $follower $handler $index $sent $server
commit-not-sent = Leader { $server } had committed entry { $index }, but did not tell S{ $follower }.
    .details = Its request had `leaderCommit` { $sent }.
    .step = It sends `leaderCommit` { $sent }.
    .mark = commit not sent
    .question = Followers learn what is committed only from the leader's requests. Where does `leaderCommit` come from?

# Optional: $covered $follower $handler $index $server
commit-not-covered = Leader { $server } had committed entry { $index }, but its requests did not cover that entry.
    .details = S{ $follower } may commit only as far as a request covers its log, and this one ended at index { $covered }.
    .step = It sends a request that ends at index { $covered }.
    .mark = request too short
    .question = Is a heartbeat's `prevLogIndex` computed from `nextIndex`, like that of any other request?

# Optional: $commit $handler $index $server
not-applied = It committed entry { $index }, but never applied it.
    .details = `{ $handler }` raised `commitIndex` to { $commit } without calling `apply` for that entry.
    .step = It commits entry { $index } without applying it.
    .mark = not applied
    .question = Does your code apply entries wherever `commitIndex` grows, up to and including that index?

# Optional: $handler $lacks_entry $result $server
read-refused = S{ $server } was the leader, but refused every read.
    .details = `{ $handler }` returned { $result }.
    .step = It refuses the read.
    .mark = refused
    .question =
        A leader cannot answer at once. How can it keep the read until it is safe{ $lacks_entry ->
            [true] , even if no client ever writes an entry in its term?
           *[other] ?
        }

# Optional: $handler $server
read-not-answered = Leader { $server } accepted a read, but never passed it to `answer`.
    .details = A majority confirmed its leadership after the read arrived.
    .step = It has a majority, but does not answer.
    .mark = read waits
    .question = What is the read still waiting for? Does this reply count for it, does the leader count itself, and do you check the waiting reads after each reply?

cause-no-own-entry = Its log never had an entry from term { $term }.
    .question = What is the read still waiting for? If it is an entry of the leader's term, who appends one when no client writes?

cause-frozen = Servers must not share state, so `globalThis` and all built-in objects are frozen, such as `Math` and `Array.prototype`.
    .question = Can a top-level variable or function hold this value instead?

cause-not-top-level = The tests read only variables at the top level of the file, as in `let role = "follower"`. They cannot see the fields of an object or a class.
    .question = Is the variable declared at the top level, under exactly this name?

cause-overlapping-acks = S{ $peer } had acknowledged entry { $index } twice, because requests can overlap or be duplicated.
    .question = Does a second acknowledgment of the same entries move `nextIndex` again?
