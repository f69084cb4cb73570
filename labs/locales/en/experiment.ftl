## Shared by the measuring labs

experiment-how = How it counts
experiment-half-never = Mostly, nobody wins.
experiment-use-these = Use these here
experiment-save = Save
experiment-save-chart = Chart (SVG)
experiment-save-table = Numbers (CSV)
experiment-copy-command = Copy the command that repeats it
experiment-measures-without-leader = Failover time
    .description = Failovers completed within
experiment-measures-latency = Latency
    .description = Requests completed within
experiment-measures-throughput = Throughput (requests/s)
    .description = Runs with at most this many requests/s
experiment-measures-elections = Elections per run
    .description = Runs with at most this many elections
experiment-measures-messages = Messages per second
    .description = Runs with at most this many messages/s
experiment-by = { $measured }, by { $parameter_names }
experiment-of-2 = p50
experiment-of-100 = p99
experiment-stop = Stop
experiment-go-on = Go on
experiment-save-scenario = Scenario that is measured
