## Shared by the measuring labs

experiment-measures-failover = Failover time
    .share = Failovers completed (%)
experiment-measures-latency = Latency
    .share = Requests completed (%)
experiment-measures-throughput = Throughput (requests/s)
experiment-by = { $y } by { $x }
experiment-p50 = p50
experiment-p99 = p99
experiment-no-leader = No leader was elected in any run.
experiment-no-leader-no-fault = No leader was elected in any run, and the crash or other fault in the scenario never happened.
experiment-fixed-timeout = The election timeout is a single value, but Raft needs a range, such as { $range }, to resolve split votes.
experiment-no-commit = A leader was elected, but no entry was committed in any run.
experiment-no-fault = The scenario has no fault that could cause a failover. Add a step such as "when leader after 1s crash leader".
experiment-fault-not-injected = The scenario ended before any of its faults took effect. Check their triggers and targets, and the "until" setting.
experiment-no-outage = No fault led to a failover that could be measured.
experiment-no-recovery = Every outage lasted until the end of its run.
experiment-no-requests = No requests were sent. Add a client that starts before the run ends, such as "client pause 20ms".
experiment-no-responses = Requests were sent, but none succeeded in any run.
experiment-log-scale = { $title }, log scale
experiment-share-of-runs = Runs with at most this value (%)
