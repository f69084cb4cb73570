## The performance lab

performance-question = How fast are writes, and what is the bottleneck?
field-apply = Applying an entry
field-load = Load (requests/s)
field-vary = Chart latency against
field-values = Values to chart
choice-load = Load

performance-median = At { $rate } requests/s, the median latency is { $median }.
performance-overloaded = Of { $rate } requests/s, only { $completed } complete.
performance-method = One client sends writes at random intervals, with up to 1,000 in flight. Its round trip to the leader counts too. Network and disk latencies vary by 20%, disk writes can overlap, and nothing but the listed costs takes time. A load is sustained if 90% of it completes, and the median is at most three times that of the lowest load.
performance-some-runs = Only { $measured } of { $total } runs produced a measurement.

load-knee = The cluster sustains { $rate } requests/s, but not { $next }.
load-all = The cluster sustains { $rate } requests/s, the highest load that this test can offer.
load-none = The cluster does not keep up even at { $rate } requests/s.

cost-network = a network
cost-disk = disks
cost-apply = a state machine
cost-processing = input processing
speedup-median = the median
speedup-throughput = throughput
speedup-falls = With { $cost } twice as fast, { $quantity } falls from { $before } to { $after } { $unit }.
speedup-rises = With { $cost } twice as fast, { $quantity } rises from { $before } to { $after } { $unit }.
speedup-stays = With { $cost } twice as fast, { $quantity } stays at { $after } { $unit }.
