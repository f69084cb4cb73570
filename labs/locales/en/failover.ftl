## Election lab

elections-question = How long without a leader?
elections-crashes = { $runs } crashes
elections-half = Half of the time, there is a new leader within { $median }.
elections-chance = Chance makes it fast. When all wait equally long, they all ask at once, and nobody gets a majority. Short timeouts are fast, too, but then a heartbeat that is only late costs a good leader its place.
elections-shortest = Election timeout, at least
elections-random-part = and more at random, up to
elections-round-trip = Round trip
elections-disk = A write to disk
elections-from-to = { $duration } to { $other_duration }
elections-over-after = Crashes with a new leader within
elections-paper = the paper's Figure 16
elections-as-published = as published
elections-yours-now = yours
elections-in-use = Your cluster uses these timeouts from now on.
elections-watch-one = Watch one that takes { $time }
elections-watch-never = Watch one that nobody wins
elections-without = Without a leader for { $time }
elections-without-end = Nobody is elected
elections-compare = Compare
elections-compare-no-more = Stop comparing
elections-before = before
elections-same = Turn the dials: what was there before stays in the chart. So far, there is no clear difference.
elections-less = That is { $percent } % shorter than before.
elections-hasty = But a leader whose heartbeat is only late is replaced sooner, too.
elections-more-time = That is { $percent } % longer than before.

## Timeout lab

timeouts-question = Which timeouts?
timeouts-fields-round-trip = Round trip, on average
timeouts-fields-slow-round-trip = 99 of 100 take at most
timeouts-fields-disk = A write to disk
timeouts-fields-heartbeat = Heartbeat every
timeouts-advice = Use election timeouts of { $best }.
timeouts-more = When the leader crashes, there is a new one within { $quantile } half of the time, and within { $other_quantile } in 99 of 100 cases. At most { $spurious } elections a year happen only because heartbeats are late or lost.
timeouts-so-already = Your cluster has them.
timeouts-hasty = With yours, { $range }, one heartbeat that is late is enough.
timeouts-too-many = With yours, { $range }, there may be one every { $interval }.
timeouts-enough = Yours, { $range }, are long enough, too.
timeouts-these = these
timeouts-too-lossy = So many messages are lost that no timeout is long enough.
timeouts-how = They should be so short that a crash is soon over, and so long that a leader who is well stays. Begin with what your cluster is like here, or type what yours is like.

## Reproductions of published experiments

reproduction-question = The paper’s Figure 16
reproduction-crashes = { $finished } of { $total } crashes
reproduction-all-agree = All { $total } lines come out as published.
reproduction-some-agree = { $matching } of { $total } lines come out as published.
reproduction-what = The leader of five servers crashes, up to a thousand times for each line. How long is the cluster without one? What was published stands below each number.
reproduction-fitted = Two numbers were fitted: how long a write to disk takes (2.8 ms in the middle), and how late timers are where all wait 150 ms (up to 60 µs). All others are the paper’s.
reproduction-wider-timeouts = Election timeouts further apart
reproduction-shorter-timeouts = Shorter election timeouts
reproduction-p50 = half
reproduction-p90 = 9 of 10
reproduction-p99 = 99 of 100
reproduction-agrees = as published
reproduction-differs = differs
