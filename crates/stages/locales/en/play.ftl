## A cluster of the learner's servers in Explore

play-title = Your code, stage { $stage }
play-back = Back to code
play-close = Close and return to your own Explore run
play-hint-select = Select a server, link or message to act on it.
play-hint-heartbeats = Without the heartbeats of stage 2, followers keep starting elections.
play-hint-writes = Writes come in stage 3.
play-hint-responses = Without the commits of stage 4, the client gets no response and repeats its write.
play-hint-elections = Any server can start an election here, which is safe only from stage 6.
play-hint-restarts = Crashed servers can restart from stage 7.
play-hint-edits = This cluster ignores later edits to your code, and shows no console.log lines.
play-later-stage = The cause may be a rule that stage { $stage } does not have yet: any server can start an election here, which is safe only from stage 6.
play-share = A link cannot contain this run, because it needs your code. To share the code, use Share in the Build tab.

## Properties

play-properties-note = The verdicts cover the events up to the playhead. The tests also check each call against Figure 2.
play-unchecked-yet = No event so far is relevant to the check.
play-unchecked-liveness = Only the tests check that the cluster recovers.
play-unchecked-persistence = The disk is used from stage 7.
play-unchecked-features = The stages have no snapshots or membership changes.
play-unchecked-core = These checks are specific to our own implementation.

## The end of a run

play-invalid = A server did something that the simulator cannot follow.
play-endless = The run was stopped because it would never finish.
    .details = The simulator reports: { $reason }.
play-too-long = The run has reached its limit of { $thousands },000 events.
    .details = You can go back and act differently, or restart it.
play-unresponsive = Your code stopped responding.
    .details = A handler ran for about ten seconds and was terminated. Look for a slow call of a built-in function.
play-unrepeatable = Your code gave different results for the same calls.
    .details = Keep all state in the top-level variables of your file, not in built-in objects such as `Math`.
play-full = This cluster has reached its memory limit.
play-unavailable = The JavaScript engine could not be loaded.
play-engine = The JavaScript engine has failed.
play-reopen = To continue, open a new cluster from the Build tab.
play-replace-question = Start a cluster with this code? Your actions on the cluster of your earlier code will be lost.
play-refused = The run cannot continue from here. { $reason }
