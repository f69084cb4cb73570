## CRDT lab

crdt-application = Application
crdt-sides = Partition at 2 s
crdt-duration = Partition length
crdt-latency = Network latency
crdt-question = Does my application need consensus?
crdt-seconds = { $count } s
crdt-time = Time
crdt-ended = The run is over. Drag the slider back to see the partition.
crdt-legend-partition = Partition
crdt-legend-request = Request
crdt-chart-title = { $application }: Raft vs. CRDTs
crdt-chart-legend = Each circle is a server with its value. A dotted line is a partition, and red marks a violation.
crdt-column-start = Partition start
crdt-column-server = Server
crdt-column-side = Side of the partition
crdt-column-value = { $system }: { $quantity }
crdt-with-raft = With Raft
crdt-with-crdts = With CRDTs
crdt-withdrawals =
    { $count ->
        [one] 1 withdrawal
       *[other] { $count } withdrawals
    }
crdt-likes =
    { $count ->
        [one] 1 like
       *[other] { $count } likes
    }
crdt-orders =
    { $count ->
        [one] 1 order
       *[other] { $count } orders
    }
# These follow a number of requests: "3 orders accepted, 1 refused".
crdt-waiting = waiting
crdt-accepted = accepted
crdt-refused = refused
crdt-money = { $amount } €
crdt-no-value = –
crdt-same-requests = Both systems receive the same requests.
crdt-partitioned = The network is partitioned.
crdt-healed = The partition has healed.
crdt-overpaid = With CRDTs, the bank has paid out the same money again.
crdt-the-difference = In a partition, Raft needs a majority to respond. CRDTs (conflict-free replicated data types) respond locally and merge later.
crdt-overdrawn = With CRDTs, the account ends up { $amount } € overdrawn.
crdt-invariant-violated = The application’s invariant was violated.
crdt-no-requests = No client sent a write, so there is nothing to compare.
crdt-too-long = This run is too long to compare in the browser. Use “raftworks run” instead.
crdt-requests = Requests
crdt-requests-before = Requests before the partition
crdt-requests-elsewhere = Requests at other servers during the partition
crdt-requests-after = Requests after the partition
crdt-counts-differ = The picture goes on counting each side’s requests after the partition has healed. The table lists those in a row of their own.
crdt-side-responses = { $servers }: { $summary }
crdt-side-requests = Requests at { $servers } during the partition
crdt-side-latency = Their maximum latency
crdt-unanswered = Never answered
crdt-took-effect = { $count } ({ $applied } took effect)
crdt-caught-up = Time to deliver missed updates
crdt-none-missed = none missed
crdt-after-healing = { $summary } ({ $count } answered after healing)
crdt-converged = Converged
crdt-linearizable = Linearizable
crdt-yes = yes
crdt-no = no
crdt-unknown = unknown
crdt-app-bank = Bank account
    .workload = The balance is 100 €. A client at S1 waits 2.6 s before each withdrawal of 80 €, and a client at S4 waits 3.2 s.
    .value = Final balance
    .column = Balance (EUR)
    .invariant = Never overdrawn
    .held = Neither system overdrew the account in this run.
    .lesson = Two CRDT replicas that have not heard from each other can both pay out. Merging makes them agree, but it cannot undo a withdrawal.
crdt-app-likes = Like button
    .workload = A client at each server sends a like every 300 to 600 ms.
    .value = Likes
    .column = Likes
    .invariant = Every like counted
    .held = Both systems counted every like that they accepted.
    .lesson = Increments give the same total in any order, so a counter needs no consensus.
crdt-app-seats = Theater seats
    .workload = There are 100 seats. A client at each server tries to buy one every 400 to 700 ms.
    .value = Unsold seats
    .column = Unsold seats
    .invariant = No seat sold twice
    .held = Neither system sold a seat twice.
    .lesson = Each CRDT replica sells only its own share of the seats. That needs no consensus, but a replica whose share has run out must refuse customers.
