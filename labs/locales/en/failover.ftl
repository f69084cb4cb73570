## Election lab

elections-question = How long without a leader?
elections-runs = { $runs } runs
elections-half = Half of the time, writes resume within { $median }.
elections-mostly-incomplete = Most runs do not complete a failover.
elections-incomplete = In { $time } of simulated time, they either had no stable leader to crash or did not commit again after the crash.
elections-incomplete-before = Before, most runs did not complete a failover.
elections-chance = Each run crashes the leader of your cluster, without clients or other faults. A wider timeout range makes split votes rarer. Shorter timeouts detect the crash sooner, but tolerate fewer late heartbeats.
elections-shortest = Election timeout, at least
elections-random-part = and more at random, up to
elections-round-trip = Round trip
elections-disk = A write to disk
elections-from-to = { $duration } to { $other_duration }
elections-over-after = Crashes with a new leader within
elections-paper = the paper's Figure 16
elections-as-published = as published
elections-yours-now = yours
elections-selected = selected
elections-in-use = Your cluster uses these timeouts from now on.
elections-watch-one = Watch one that takes { $time }
elections-watch-never = Watch a run without a completed failover
elections-without = Failover in { $time }
elections-without-end = No completed failover
elections-compare = Compare
elections-compare-no-more = Stop comparing
elections-before = before
elections-same = Turn the dials: what was there before stays in the chart. So far, there is no clear difference.
elections-less = That is { $percent } % shorter than before.
elections-hasty = But followers also time out sooner when heartbeats are late.
elections-more-time = That is { $percent } % longer than before.

## Timeout lab

timeouts-question = Which timeouts?
timeouts-fields-round-trip = Round trip, median
timeouts-fields-slow-round-trip = 99 of 100 take at most
timeouts-fields-disk = A write to disk
timeouts-fields-heartbeat = Heartbeat every
timeouts-advice = Use election timeouts of { $best }.
timeouts-keep = Keep your election timeouts of { $range }.
timeouts-no-advice = No election timeout can be recommended.
timeouts-reason-best = In the search, it had the lowest mean failover time, with at most one spurious timeout per year.
timeouts-reason-spurious = With the current range, a healthy leader may face more than one spurious timeout per year.
timeouts-reason-faster = The median failover is faster than with the current range, with at most one spurious timeout per year.
timeouts-reason-keep = The current range causes at most one spurious timeout per year on this network, and the search found no clearly faster one.
timeouts-reason-no-quorum = Without its leader, this cluster has no quorum, so it cannot fail over with any timeout.
timeouts-reason-unreliable = So many heartbeats are lost or late that the search found no timeout with at most one spurious timeout per year.
timeouts-reason-no-failover = Even with the best range tried, most runs did not complete a failover.
timeouts-failover = Simulated failover time: p50 { $p50 }, p99 { $p99 }.
timeouts-remove-overrides = Also remove these per-server settings, which would take precedence: { $settings }.
timeouts-keep-overrides = The result includes these per-server settings: { $settings }.
timeouts-recommended = recommended
timeouts-current = current
timeouts-alternative = alternative
timeouts-spurious-chart = Spurious timeouts per year, at most (log scale)
timeouts-how = They should be so short that a crash is soon over, and so long that a leader who is well stays. Begin with what your cluster is like here, or type what yours is like.

## Reproductions of published experiments

reproduction-question = The paper’s Figure 16
reproduction-crashes = { $finished } of { $total } crashes
reproduction-all-agree = All { $total } lines are within tolerance of the published values.
reproduction-some-agree = { $matching } of { $total } lines are within tolerance of the published values.
reproduction-within-sampling-error = within sampling error
reproduction-what = The leader of five servers crashes, up to a thousand times for each line. As in the paper, the measurement ends with the election, not with the next commit. The published value is below each number.
reproduction-fitted = Two numbers were fitted: how long a write to disk takes (2.8 ms in the middle), and how late timers are where all wait 150 ms (up to 60 µs). All others are the paper’s.
reproduction-wider-timeouts = Election timeouts further apart
reproduction-shorter-timeouts = Shorter election timeouts
reproduction-p50 = half
reproduction-p90 = 9 of 10
reproduction-p99 = 99 of 100
reproduction-agrees = as published
reproduction-differs = differs
