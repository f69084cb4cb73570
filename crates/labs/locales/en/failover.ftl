## Failover time lab

elections-runs = { $runs } runs
elections-median = The median failover time is { $median }.
elections-mostly-incomplete = Failover does not complete in most runs.
elections-incomplete = Within { $time } of simulated time, these runs either had no stable leader to crash or committed nothing after the crash.
elections-incomplete-before = With the previous settings, most runs did not complete a failover.
elections-explanation = Each run crashes the leader. There are no clients and no other faults. A wider timeout range makes split votes rarer. Shorter timeouts detect the crash sooner, but tolerate fewer late heartbeats.
elections-min-timeout = Minimum election timeout
elections-timeout-width = Timeout range width
elections-round-trip = Round-trip time
elections-disk = Disk latency
elections-from-to = { $duration } to { $other_duration }
elections-elected-within = Elections completed (%)
elections-paper = Figure 16 of the paper
elections-as-published = as published
elections-current = current
elections-selected = selected
elections-in-use = Your cluster now uses these timeouts.
elections-watch-one = Watch a failover that takes { $time }
elections-watch-never = Watch a run where failover never completes
elections-watch-median = Watch the median
elections-watch-slowest = Watch the slowest
elections-replay-title = Failover in { $time }
elections-replay-title-incomplete = No completed failover
elections-compare = Compare
elections-stop-comparing = Stop comparing
elections-before = before
elections-same = No significant difference so far. Move the sliders to compare other settings with the previous ones.
elections-shorter = That is { $percent }% shorter than before.
elections-spurious-risk = However, late heartbeats are now more likely to trigger an election.
elections-longer = That is { $percent }% longer than before.

## Timeout tuning lab

timeouts-title = Timeout tuning
timeouts-fields-round-trip = Round-trip time, p50
timeouts-fields-slow-round-trip = Round-trip time, p99
timeouts-fields-loss = Message loss
timeouts-fields-disk = Disk latency
timeouts-fields-heartbeat = Heartbeat interval
timeouts-advice = Use election timeouts of { $best }.
timeouts-keep = Keep the election timeouts at { $range }.
timeouts-no-advice = No election timeout can be recommended.
timeouts-reason-best = Of the tested ranges that cause at most one spurious timeout per year, this one had the lowest mean failover time.
timeouts-reason-spurious = With the current range, followers may time out spuriously more than once a year.
timeouts-reason-faster = The median failover time is lower than with the current range, with at most one spurious timeout per year.
timeouts-reason-keep = The current range causes at most one spurious timeout per year on this network, and the search found no such range that reliably shortens failover by 10% or more.
timeouts-reason-no-quorum = Without its leader, this cluster has no quorum, so it cannot fail over with any timeout.
timeouts-reason-unreliable = Heartbeats are lost or late so often that the search found no range with at most one spurious timeout per year.
timeouts-reason-no-failover = Even with the best range tried, most runs did not complete a failover.
timeouts-failover = With timeouts of { $range }, the simulated failover time is { $p50 } at p50 and { $p99 } at p99.
timeouts-remove-overrides = Also remove these per-server settings, which would take precedence: { $settings }.
timeouts-keep-overrides = The result includes these per-server settings: { $settings }.
timeouts-own-timeout = { $range } election timeouts on S{ $server }
timeouts-own-heartbeat = { $interval } heartbeats on S{ $server }
timeouts-recommended = recommended
timeouts-current = current
timeouts-alternative = alternative
timeouts-spurious-chart = Spurious timeouts per year, log scale
timeouts-how = Election timeouts should be short enough for a fast failover, but long enough not to depose a healthy leader. The form is prefilled with the simulated cluster’s values, but you can enter your own.

## Reproductions of published experiments

reproduction-title = Figure 16 of the paper
reproduction-crashes = { $finished } of { $total } crashes
reproduction-all-agree = All { $total } results are within tolerance of the published values.
reproduction-some-agree = { $matching } of { $total } results are within tolerance of the published values.
reproduction-within-sampling-error = within sampling error
reproduction-method = Each curve is based on up to 1,000 leader crashes in a five-server cluster. As in the paper, the measurement ends with the election, not with the next commit. The published value is shown below each result.
reproduction-fitted = Two parameters were fitted: disk latency (median 2.8 ms) and timer jitter for the fixed 150 ms timeout (up to 60 µs). All others come from the paper.
reproduction-wider-timeouts = Wider timeout ranges
reproduction-shorter-timeouts = Shorter election timeouts
reproduction-p50 = p50
reproduction-p90 = p90
reproduction-p99 = p99
reproduction-agrees = as published
reproduction-differs = differs
reproduction-symbols = ✓ within tolerance, ≈ within sampling error, ≠ differs
timeouts-axis = Election timeout
timeouts-limit = target
timeouts-band = { $label }: at most { $count }
timeouts-failover-chart = Median failover time
timeouts-reading-change = The recommended range causes at most { $count } spurious timeouts per year instead of up to { $old_count }. The median failover time is { $median } instead of { $old_median }.
timeouts-reading = Timeouts of { $range } cause at most { $count } spurious timeouts per year, with a median failover time of { $median }.
timeouts-spurious-meaning = A timeout is spurious if it expires because heartbeats were lost or late, although the leader is healthy. Longer timeouts make that rarer, but slow down failover. The curve assumes a fixed timeout. Servers pick their timeouts at random from a range, so each range has its own rate, shown as a bar.
elections-election-time = Time until a new leader is elected
