## Scenario editor and questions

editor-prediction = Your prediction
editor-right = Correct.
editor-wrong = Not quite.
editor-your-answer = your answer
editor-right-answer = correct answer
editor-title = Scenario editor
editor-hint = A scenario describes a cluster, the faults to inject and the expected results. Edit this scenario, paste a different one or open a file.
editor-my-run = Export current run:
editor-field = Scenario source
editor-may-follow = Completions
editor-nothing-follows = Completions appear here. Press Ctrl + Space to insert the first one.
editor-no-errors = No errors.
editor-more-errors = and { $count } more
editor-file-too-large = This file is too large ({ $bytes } bytes). The limit for a scenario is { $limit } bytes.
editor-file-unreadable = This file cannot be read as text.
editor-run = Play scenario
editor-run-title = Close the editor and play this scenario in the playground (Ctrl + Enter)
editor-format = Format
editor-format-title = Format the scenario source
editor-save = Save file
editor-save-title = Download this scenario as a file
editor-load = Open file…
editor-as-scenario = As a scenario
editor-as-scenario-title = Replace the editor's contents with the current run, including its seed and your actions
editor-as-test = As a Rust test
editor-as-test-title = Save a test that replays this run and compares its digest
editor-errors =
    { $count ->
        [one] One error: { $error }.
       *[other] { $count } errors. First error: { $error }.
    }
editor-help-tutorial = Scenario tutorial.
editor-help-reference = Language reference.

## Parse errors

parse-error = line { $line }, column { $column }: { $problem }
parse-problem = expected { $expected }, found { $found }
parse-suggestion = { $problem }; did you mean “{ $word }”?
parse-quoted = “{ $word }”
parse-expected-once = only one “{ $word }” line
parse-expected-before-end = a time before the scenario ends, { $end } at the latest
parse-expected-members = a valid configuration: { $reason }
parse-expected-end-of-line = the end of the line
parse-expected-closing-mark = a closing quotation mark
parse-expected-escape = \", \\, \n or \r
parse-expected-statement = a setting, a step or an expectation
parse-expected-servers = servers: a number, a word such as leader or majority, or a name
parse-expected-named-servers = servers: a number, a word such as leader or majority, or a name defined in this scenario
parse-expected-new-name = a new name: lowercase letters, digits and hyphens, and not a keyword
parse-expected-another-group = “|” and another group
parse-expected-direction = “->” or “<->”
parse-expected-fresh-log = a server whose log is not already defined
parse-expected-client-number = a client number
parse-expected-how-many-servers = the number of servers
parse-expected-election-quorum = the election quorum size
parse-expected-commit-quorum = the commit quorum size
parse-expected-member-kind = voter or learner
parse-expected-positive-time = a time greater than zero
parse-expected-heartbeat-time = a time greater than zero, such as 50ms
parse-expected-short-heartbeat = a time shorter than the election timeout, such as 50ms
parse-expected-long-timeout = a range of timeouts longer than the heartbeat interval, such as 150ms..300ms
parse-expected-time = a time such as 150ms, at most 3600s
parse-expected-span = a time such as 10ms, or a range such as 8ms..12ms
parse-expected-positive-span = a range of times greater than zero, such as 23ms..46ms
parse-expected-later-time = a time later than the start time
parse-expected-percentage = a percentage such as 2% or 0.5%
parse-expected-rate = a rate such as 120% or 99.5%, at most 1000%
parse-expected-number = a number
parse-expected-event-number = an event number
parse-expected-term-number = a term
parse-expected-index = an index
parse-expected-entry-index = the index of an entry
parse-expected-first-lost = the index of the first lost entry
parse-expected-entries = a number of entries
parse-expected-most = a maximum of at least 1
parse-expected-times = a number of occurrences
parse-expected-which-message = a message number, starting at 1
parse-expected-survivors = the number of writes that survive, or all
parse-expected-point = a number up to 999, the lower one first
parse-expected-bandwidth = bytes per second, at least 1, or off
parse-expected-capacity = the maximum number of messages in flight (at least 1), or off
parse-expected-rule = a rule, such as one-vote
parse-expected-option = an option
parse-expected-own = a per-server setting, such as campaign off
parse-expected-on-or-off = on or off
parse-expected-lease = drift and a percentage, or off
parse-expected-backoff = redraw, exponential, candidates or both
parse-expected-limited = the name of a limit
parse-expected-application = bank, likes or seats
parse-expected-protection = off, mac, anti-replay or encryption
parse-expected-link-change = a link property: latency, loss, duplicate, …
parse-expected-message-kind = a message type
parse-expected-forged-kind = a message that can be forged: append, append-reply, vote-request, vote-reply, pre-vote-request, pre-vote-reply or timeout-now, or a membership change
parse-expected-disk-fault = a disk fault
parse-expected-clock-fault = a clock fault
parse-expected-about-client = a client setting (each at most once, and not both pause and every)
parse-expected-every-first = “every” before “outstanding”
parse-expected-reads-and-cas = “reads” and “cas” percentages that add up to at most 100%
parse-expected-action = an action
parse-expected-order = an action or a caption
parse-expected-happening = an event, such as leader or commit 3
parse-expected-condition = a condition, such as leader, commit 3 or x=7
parse-expected-by-or-at = “by” or “at” and a time (“from” goes with always and never)
parse-expected-property = a property, such as log-matching
parse-expected-how-often = a count
parse-expected-right-or-wrong = right or wrong
parse-expected-wrong-choice = “wrong” followed by a choice
parse-expected-right-choice = a correct choice
parse-expected-because = “because” and the reason, or another wrong choice
parse-expected-topic = a topic, such as logs
parse-expected-layout = a layout: ring or rows
parse-expected-detail = a part of the picture, such as commands, terms or timers
parse-expected-move = a move: election, cut, partition, heal, crash, restart, write or read
parse-limit-text-bytes = at most { $limit } bytes
parse-limit-steps = at most { $limit } steps
parse-limit-expectations = at most { $limit } expectations
parse-limit-goals = at most { $limit } goals
parse-limit-clients = at most { $limit } clients
parse-limit-log-entries = at most { $limit } entries
parse-limit-words = quoted text of at most { $limit } characters
parse-limit-key = a key of at most { $limit } bytes
parse-limit-value = a value of at most { $limit } bytes
parse-limit-expected-value = “nothing” or a value of at most { $limit } bytes
parse-limit-servers = a number from 1 to { $limit }
parse-limit-server = a server from 1 to { $limit }
parse-limit-client = a client from 0 (your own) to { $limit }
parse-limit-term = a term of at least { $limit }
parse-limit-pause = at least { $limit } ms, or fewer servers: that many messages would exhaust memory
parse-limit-operations = a number of concurrent operations from 1 to { $limit }
parse-limit-keys = a number of keys from 1 to { $limit }
parse-limit-batch = a number of entries from 1 to { $limit }
parse-limit-window = a number of messages from 1 to { $limit }
parse-limit-snapshots = a number of entries from 1 to { $limit }, or off
parse-limit-chunk = a number of bytes from 1 to { $limit }

## Unmet expectations

outcome-at = at { $time }: { $actual }
outcome-at-end = at the end: { $actual }
outcome-too-short = the run ended at { $time }, before the result was known
outcome-leader = S{ $leader } is the leader
outcome-no-leader = there is no leader
outcome-wrote = the last response was for a write ({ $write }), not a read
outcome-no-answer = no response
outcome-no-violation = no violation
outcome-happened =
    { $count ->
        [one] it happened once
       *[other] it happened { $count } times
    }
outcome-server = S{ $server }: { $state }
outcome-down = down
outcome-committed = committed { $index }
outcome-log-end = log ends at entry { $index } of term { $term }, applied { $applied }
outcome-empty-log = an empty log
outcome-log = log { $terms }
outcome-term = term { $term }
# $ids has a space before each number.
outcome-voters = voters{ $ids }
outcome-uncommitted = { $voters }, not committed
outcome-joint = { $voters }, joint
outcome-missing-leader = no leader within { $duration }
outcome-livelock = { $problem } (livelock: the cluster returned to the same state { $count } times)
outcome-role = S{ $server } is { $role } in term { $term }
outcome-separator = ,{ " " }
outcome-missing-answers = a client received no response to requests sent after { $time } (limit: { $duration })
outcome-missing-convergence = not every server has applied entry { $index }, or the state machines differ
outcome-missing-entry = not every server has applied entry { $index }
outcome-applied = S{ $server } applied { $index }
outcome-applied-list = { $problem }: { $servers }
liveness-disrupted = leader { $leader } stepped down or lost a follower even though no new fault occurred
liveness-replication-failed = replication to S{ $server } did not complete
liveness-write-failed = a write on S{ $server } did not complete
liveness-read-failed = a read on S{ $server } did not complete
liveness-change-failed = a membership change on S{ $server } did not complete
liveness-transfer-not-aborted = a leadership transfer to S{ $server } was not aborted in time
liveness-transfer-failed = a leadership transfer to S{ $server } did not complete
outcome-still-joint = S{ $leader } is still in joint consensus
