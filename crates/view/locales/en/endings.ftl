### The last step of a counterexample, which says what went wrong, and an attacker’s part in it.

## Violations

ending-second-leader = S{ $server } also becomes leader in term { $term }.
ending-leader-lacks = S{ $leader } becomes leader of term { $term } without committed entry { $index }.
ending-applies-other = S{ $server } applies a different entry at index { $index }.
ending-applies-again = Entry { $index } repeats an earlier request, which is applied a second time.
ending-removes-committed = S{ $server } removes committed entry { $index }.
ending-false-ack = S{ $server } acknowledges entry { $index }, but has not stored the leader’s entry at that index.
ending-next-too-low = S{ $leader } goes back to entry { $next } for S{ $follower }, although its matchIndex is already { $matched }.

## Runs that make no progress

ending-no-leader = The run ends without a leader.
ending-stale-leader = At the end, S{ $stale } still acts as leader of term { $stale_term }, although S{ $leader } leads term { $term }.
ending-conflict = At the end, the log of S{ $server } still conflicts with the leader’s at index { $index }.
ending-uncommitted = At the end, S{ $leader } has still not committed entry { $index }.
ending-deposed =
    { $count ->
        [one] By the end, an election has deposed a running leader.
        [2] By the end, elections have deposed a running leader twice.
       *[other] By the end, elections have deposed a running leader { $count } times.
    }
ending-persists = The problem persists until the end of the run.

## Assumptions that an attacker breaks despite any message protection

assumption-stolen-keys =
    { $count ->
        [one] An attacker held the keys of { $servers }, and sent false messages in its name.
       *[other] An attacker held the keys of { $servers }, and sent false messages in their names.
    }
assumption-forged-change = An attacker posed as an administrator and requested a membership change.
