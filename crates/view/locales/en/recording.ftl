## Servers that run another implementation

external-start = Nothing has happened yet.
external-election = S{ $server } starts an election for term { $term }.
external-pre-election = S{ $server } requests pre-votes for term { $term }.
external-elected = S{ $server } becomes leader of term { $term }.
external-deposed = S{ $server } steps down as { $role } and moves to term { $term }.
external-stepped-down = S{ $server } steps down as { $role }.
external-removed = S{ $server } removes { $entries } from its log.
external-commits = S{ $server } advances its commit index to { $index }.
external-configuration = S{ $server } starts using the configuration in entry { $index }.
external-installed = S{ $server } installs the snapshot up to index { $index }.
external-restored = S{ $server } restores its state machine to index { $index }.
external-written = S{ $server } completes a disk write.
external-timer = S{ $server }'s timer fires.
external-timer-sends = S{ $server }'s timer fires, and it sends { $count ->
        [one] a message
       *[other] { $count } messages
    }.
external-reaches = { $message } from { $from } reaches { $to }.
external-with-entries = An AppendEntries with { $entries }
external-heartbeat = A heartbeat
external-vote = A vote
external-pre-vote = A pre-vote
external-refusal = A refusal of { $request }
external-leads = S{ $server } is the leader of term { $term }.
# Optional: $count
external-leaders = { $servers } consider themselves leaders.
external-no-roles = The servers do not report their roles.
external-links-cut = Some links are cut.
external-no-progress = The servers do not report matchIndex and nextIndex.
external-membership-change = membership change
external-contents = contents

## Opening a recording

command-open-recording = Open a recording
    .also = raftrec library adapter bug example file
command-close-recording = Close recording
    .also = back to my cluster
recording-hint = A recording is a run of another Raft implementation. The fuzzer saves one for each failure that it finds.
recording-help = Watch a recording
recording-choose = Choose file…
recording-drop = or drop one anywhere on this page.
recording-examples = Bugs that have since been fixed
recording-example-noraft = A vote compares the last log index but not its term.
recording-example-raft-io = A late snapshot moves the state machine back.
recording-error-format = This file is not a recording.
recording-error-size = The recording is larger than { $limit } MiB.
recording-error-encoding = Line { $line } of this file is not UTF-8 text. If it is a recording, save it as UTF-8.
recording-error-length = The recorded run is too long to play.
recording-error-version = The recording has format version { $version }, which this version of Raftworks cannot read.
recording-error-syntax = The recording is invalid at line { $line }, column { $column }: { $message }.
recording-error-scenario = The scenario in the recording is invalid: { $error }
recording-error-simulator = The recording was made with Raftworks { $version }, and plays differently in this version.
recording-error-damaged = The playback differs from the recorded run. The file may be damaged.
recording-error-binary = This is not a text file, so it is no recording.
recording-error-read = The recording could not be loaded.
recording-not-in-link = A link cannot contain a recording. Open the recording's file to watch it.
recording-share-file = A link cannot contain a recording. To share this run, send its file, which can be dropped on the playground.

## Watching a recording

recording-read-only = Read-only recording
recording-note = You can replay this run, but not change it.
recording-seed = Seed { $seed }
recording-events = { $count ->
        [one] 1 recorded event
       *[other] { $count } recorded events
    }
recording-steps = Steps
recording-no-violation = No violation was found.
recording-unchecked-note = { $count } of { $total } properties could not be checked.
recording-cut-short = The run ended with an adapter error.
recording-expectation = An expectation of the scenario was not met.
recording-expectation-details = “{ $line }” failed ({ $outcome }).
recording-step-caption = Step { $number }, at { $time }: { $text }
recording-no-recovery = The cluster did not recover in time.
recording-pause = At { $time }, a thread of S{ $server } paused for { $duration } { $place }.
recording-violates = { $property } is violated: { $detail }.
recording-reported = Test failed
recording-reported-headline = The test reported: { $text }
recording-reported-step = The test reported its failure here.
recording-reported-note = This is the test's own report. The playback checks only the properties below.
recording-panicked = panicked
recording-bad-snapshot = wrong snapshot
recording-violated = { $count } violated
recording-checked = { $count } checked, no violation
recording-warnings = { $count ->
        [one] 1 warning
       *[other] { $count } warnings
    }
recording-unchecked = { $count } could not be checked
recording-at = , at { $time }
recording-and-more = and { $count } more
recording-never-evaluated = The run has no event that the check applies to.
recording-no-recovery-phase = The run ends before recovery could be checked.
recording-not-guaranteed = The run's faults or settings do not guarantee recovery.
recording-needs-status = The adapter does not report term, role and commit index.
recording-needs-log = The adapter does not report log entries.
recording-needs-messages = The adapter does not describe messages.
recording-needs-progress = The adapter does not report matchIndex.
recording-needs-persistence = The adapter does not write to the disk.
recording-needs-snapshots = The adapter does not declare snapshots.
recording-needs-reads = The adapter does not serve reads outside the log.
recording-needs-no-lease = The adapter declares that any read may rely on a lease.
recording-needs-membership = The adapter does not declare membership changes.
recording-needs-on-append = Membership changes take effect when applied, not when appended.
recording-needs-core = These checks are specific to raftworks-core.
