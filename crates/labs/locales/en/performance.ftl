## The performance lab

performance-question = How fast are writes, and what slows them down?
field-apply = Applying an entry
field-load = Load (requests/s)
field-vary = Chart latency against
field-values = Values to chart
choice-load = Load

performance-median = At { $rate } requests/s, the median latency is { $median }.
performance-overloaded = Of { $rate } requests/s, only { $completed } complete.
performance-saturated = At { $rate } requests/s, the state machine is saturated: it can apply at most { $capacity } entries/s.
performance-client-limit = This test cannot offer { $rate } requests/s: at the measured latency, its client would need more than { $limit } in flight.
performance-unlimited = In this model, disks and links add latency but never saturate, because disk writes overlap and bandwidth is unlimited.
performance-method = One client sends writes at random intervals, with up to 1,000 in flight. Its round trip to the leader counts too. Network and disk latencies vary by 20%, and nothing but the listed costs takes time.
performance-some-runs = Only { $measured } of { $total } runs produced a measurement.

performance-load-title = Write latency by load
performance-sweep-title = Write latency by setting: { $setting }
performance-legend-median = The bold line is the median (p50).
performance-legend-band = The band is its 95% confidence interval.
performance-legend-saturated = A saturated point has no latency: requests arrive faster than they complete, so their wait depends on the length of the run.
performance-legend-not-offered = A load that was not offered has no latency or throughput: the client would need more than 1,000 requests in flight.
column-your-load = Your load (requests/s)
column-p50-low = p50 CI low (ms)
column-p50-high = p50 CI high (ms)
column-saturated = Saturated (1 = yes)
column-not-offered = Not offered (1 = yes)

load-yours = your load: { $rate }
load-level = At { $rate } requests/s, throughput is { $completed }/s and the median is { $median } ms.
load-no-knee = The latency has no knee up to that load.
load-withheld-latency = The cluster is saturated, so the latency would measure the length of the run.
load-withheld-both = { $latency } They could also change the throughput.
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
