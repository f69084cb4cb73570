## Page frame and dialogs

page-title = Raftworks: a Raft playground
page-title-of-run = { $title } · Raftworks
page-loading = Loading…
page-load-failed = A download failed. The connection may have been lost. Retrying… If you are online, reload the page.
page-replaying = Replaying the run… { $percent }%
page-docs = Docs
page-close = Close
page-event-limit = This run has reached the limit of { $millions } million events. Rewind it, or start another.
page-stopped = This run was stopped because it would never finish: { $finding }.
page-cancel = Cancel
page-share-moment = Share this run
page-too-long-for-link = This run is too long for a link.
page-version-mismatch = This run was created with Raftworks { $version }. It plays out differently here, so it will not match the original.
page-easier-first = Scenarios by topic, easiest first:
page-read = completed
page-without = Raft without { $rules }
page-without-before = Raft with { $rules } previously disabled
page-rules =
    { $count ->
        [one] a rule
       *[other] { $count } rules
    }

## Player

player-tabs = Main navigation
player-learn = Learn
player-explore = Explore
player-break-it = Break it
player-contents = Contents
player-find = Search
player-share = Share
player-more = More
player-caption = Explanation
player-chapter = { $chapter }. { $title }
player-seed = seed { $seed }
player-rule-example = Example
player-own-scenario = Custom scenario
player-event = event { $event }
player-transport = Playback controls
player-play = Play
player-pause = Pause
player-back = Back
player-skip = Skip to the result
player-pace = Playback speed: { $speed }
player-real-time = real time
player-slower = { $times }× slower
player-faster = { $speed }× faster
player-timeline = Timeline
player-explore-on-your-own = Explore on your own
player-actions = Actions
player-unchecked-read = Last read may be stale
player-is-violated = { $property } is violated
player-was-violated = { $property } was violated at { $time }
player-new-cluster = New cluster, by number of servers
player-toolbar = Cluster actions
player-selection = Selection
player-servers =
    { $count ->
        [one] 1 server
       *[other] { $count } servers
    }
history-caption = Caption
history-rename = Rename server
history-open = Open scenario
history-one-way = Cut one direction
history-network = Change network
history-on-link = { $command }: S{ $from }–S{ $to }
player-view = View
player-cluster = Cluster
player-sequence = Sequence
player-choose-sides = Select the servers for one side of the partition.
player-write = Write
player-read = Read
player-side-of = S{ $server }’s side
player-close-presentation = Close presentation mode
player-steady-load = Steady load
player-more-tools = More controls
player-back-to-cluster = Back to the cluster
player-panel = Panel
player-settings = Settings
player-one-side = { $servers } on one side, the rest on the other.
player-cut = Partition
player-cancel = Cancel
player-panels = Panels
player-logs = Logs
player-history = History
player-events = Events
player-values = State
player-requests = Requests
player-pending = Pending
player-members = Members
player-properties = Properties
player-labs = Labs
player-build = Build
player-start-course = Start the course
player-continue-course = Continue with chapter { $chapter }
player-open-in-explore = Open in Explore
player-steps = Steps
player-step = step { $step }
player-step-of = { $step } of { $steps }
player-next = Next
player-play-on = Keep playing
player-start-over = Start over
player-replay-title = Replay the events that led here
# The first word of a caption's last sentence, if that says what to look for next.
player-cue-word = Watch
player-skip-to-cluster = Skip to the cluster
player-past-events = Past
player-undo-step = Undo: { $step }
player-redo-step = Redo: { $step }
player-try-challenge = Challenge: { $title }
player-no-working-leader = no working leader
player-term-without-quorum = term { $term }: no quorum
player-dropped-scenario = { $name } is not a valid scenario: { $error }
player-earlier-caption = This describes the cluster at { $time }.
invitation-of-server = { $command } S{ $server }
invitation-on-server = { $command } on S{ $server }
invitation-to-server = { $command } to S{ $server }
invitation-from-server = { $command } from S{ $server }
invitation-voters = Make { $servers } the voters
player-playing = Playing
player-your-turn = Your turn.
player-place-your-bet = Place your bet.
player-choices = The choices are: { $choices }
player-answer = The answer is: { $choice }
player-bet-on = Bet on S{ $server }
player-bet-won = Correct. { $answer }
player-bet-lost = You bet on S{ $bet }. { $answer }
player-bet-answer = The answer is S{ $server }.
player-bet-answers = The answers are { $others } and S{ $last }.
player-next-chapter = Next: { $title }
player-steps-skipped = You skipped steps, so this chapter does not count yet.
player-go-to-step = Go to step { $step }
player-disable-this-rule = Break this chapter’s rule
player-replay = Replay
player-chapter-paused = The chapter is paused while you experiment. Press Next to undo your changes and resume.
player-lesson-paused = The lesson is paused while you experiment. PageDown resumes it, and keeps your changes as a branch.
player-lesson-resume = Resume lesson
player-first-leader = first leader
player-crash = crash
player-election = election
player-restart = restart
player-network-cut = partition
player-network-healed = healed
player-violation = violation
player-category-action = Action
player-category-view = View
player-category-setting = Setting
player-scenarios = Scenarios
player-elections = Elections
player-membership = Membership
player-clients = Clients
player-faults = Faults
# Comma-separated words that are shown with their icon from the cluster view.
player-leader-words = leader, leads
player-ring-words = ring, rings

## First screen

introduction-headline = Raft keeps servers in agreement, even when some fail.
introduction-details = It is a **consensus** algorithm. Databases such as etcd and CockroachDB use it to store the same writes, in the same order, on several machines.
introduction-real = A real Raft library, written in Rust, runs in this page.
introduction-crash = Crash the leader
introduction-article = Raft in ten minutes
introduction-read-article = Read Raft in ten minutes
introduction-crash-again = Crash S3 too
introduction-crashed = You crashed the leader.
introduction-took-over = Another took over.
introduction-nothing-lost = No write was lost.
introduction-waiting = The other two no longer hear from it. The first whose timer runs out asks for the other’s vote.
introduction-elected = S2 and S3 are two of three servers: a **majority**. They elected S3, which has every earlier write.
introduction-resumed = Writes resumed after { $duration }.
introduction-two-down = Two of three are down.
introduction-writes-wait = Now writes must wait.
introduction-no-majority = S2 alone is not a **majority**, so it cannot become the leader. It still has all four writes. Raft stops rather than risk a disagreement.

## Figures

figure-hint = Tap or click a server to crash or restart it
figure-next = Next
figure-reset = Reset
figure-needs-captions = A figure waits at its captions, and needs at least two. Add captions to the run, or “say” lines to the scenario.
figure-too-large = The figure would be larger than 1 MB. Use fewer servers, less load, or captions that are closer together.
figure-too-busy = Too much happens in this run to draw it as a figure. Use fewer servers, less load, or captions that are closer together.
figure-heal = Heal the network
figure-several-servers = In a figure, an “invite” must name one server. Add a “then” step for the others.
figure-invalid = A figure needs a “say” that labels its button, then an “invite”, and a final “say” that states the outcome. It can have up to 30 captions, and the run must reach them all.

## Challenges

challenge-list = Challenges
challenge-own = Challenge
challenge-position = { $number } of { $total }
challenge-instructions = Select a server or a link to make a move.
challenge-instructions-links = Select the line between two servers to cut it.
challenge-moves =
    { $count ->
        [one] 1 move
       *[other] { $count } moves
    }
challenge-par = par { $par }
challenge-solved =
    { $count ->
        [one] Solved in 1 move.
       *[other] Solved in { $count } moves.
    }
challenge-solved-at-par =
    { $count ->
        [one] Solved in 1 move. That is par.
       *[other] Solved in { $count } moves. That is par.
    }
challenge-solved-below-par =
    { $count ->
        [one] Solved in 1 move. That beats par.
       *[other] Solved in { $count } moves. That beats par.
    }
challenge-solved-above-par =
    { $count ->
        [one] Solved in 1 move. Par is { $par }.
       *[other] Solved in { $count } moves. Par is { $par }.
    }
challenge-not-counted = This win does not count as yours, because it has moves from a link.
challenge-settled = Nothing changes in the next 200 ms, so make a move or undo one.
challenge-stored = The term-{ $term } entry at index { $index } is now on { $servers }.
challenge-commit-known = Entry { $index } is now marked as committed on { $servers }.
challenge-short-of-votes = S{ $server } is short of votes.
challenge-voters-absent = { $sentence } It cannot reach { $servers }.
challenge-voters-ahead = { $sentence } Its log is behind that of { $servers }.
challenge-voters-taken = { $sentence } { $servers } already voted in this term, but can vote again in a new election.
challenge-lost = This attempt is lost.
challenge-missed = Not quite.
challenge-go-back = Go back
challenge-watch = Watch the solution
challenge-watching = This is the solution, one step at a time. Watching it does not count as solving.
challenge-only-watching = You are watching the solution. Start over to make your own moves.
challenge-next-step = Next step
challenge-watched = That was the solution.
challenge-try = Try it yourself
challenge-more = More to learn
challenge-unprepared = This challenge cannot start, because line { $line } does not finish in time: { $step }
challenge-no-goal = A challenge needs at least one “goal” line.
challenge-decided = This challenge is won or lost before the first move.
challenge-solution-too-long = The solution has not met the goals after { $count } events.
challenge-solution-forbidden = The solution makes a move that is not permitted: { $action }
challenge-solution-lost = The solution meets a losing condition: { $text }
challenge-solution-fails = The solution does not meet this goal: { $goal }
challenge-solution-off-par = The par is { $par }, but the number of moves in the solution is { $count }.
challenge-void = This run contains an action that the challenge does not permit. Undo it, or start over.
challenge-not-permitted = This challenge does not permit that action.
challenge-goal-met = Done:
challenge-hint = Hint
challenge-next = Next challenge
challenge-chapter = Read chapter { $chapter }

## Commands; .also lists extra search terms

command-write = Write a value
    .also = put set client request
command-partition = Partition
    .also = split brain network cut two leaders choose sides
command-add-server = Add server
    .also = new node machine member join grow learner voter
command-add-numbered-server = Add S{ $server }
command-reconnect = Heal
    .also = reconnect all network partition
command-undo = Undo
    .also = revert
command-redo = Redo
    .also = { "" }
command-new-cluster = New cluster
    .also = reset fresh start over empty size
command-open-in-explore = Open in Explore
    .also = copy sandbox experiment
command-members = Change membership
    .also = add remove servers members membership configuration joint learner quorum
command-settings = Settings
    .also = raft options network links latency packet loss timeout heartbeat prevote checkquorum lease
command-play = Play or pause
    .also = stop start time
command-forward = Step forward
    .also = next event
command-back = Step back
    .also = previous event rewind
command-next-change = Run to next change
    .also = advance until role log commit
command-read-here = Read here
    .also = get client request
command-first = Jump to start
    .also = beginning rewind
command-latest = Jump to latest event
    .also = end now live
command-faster = Faster
    .also = speed
command-slower = Slower
    .also = speed
command-learn = Learn Raft: eleven chapters
    .also = course tutorial lesson
command-explore = Explore: experiment with a cluster
    .also = sandbox free play
command-labs = Labs
    .also = gallery experiments calculators
command-break-it = Break it: disable a rule
    .also = bug violation ablation mistake
command-contents = All chapters and scenarios
    .also = contents chapters scenarios list overview
command-recap = Course recap
    .also = summary overview Figure 2 cheat sheet
command-cluster = Show cluster view
    .also = ring picture
command-sequence = Show sequence diagram
    .also = messages space-time timeline lanes
command-events = Events
    .also = history search list find
command-values = State
    .also = machine keys values stale read
command-requests = Requests
    .also = clients operations latency
command-pending = Pending events
    .also = next schedule future timers
command-properties = Properties
    .also = checks safety linearizability violation
command-presentation = Presentation mode
    .also = lecture full screen projector slides
command-share = Share this run
    .also = link url embed copy export download save picture image screenshot png svg gif video animation
command-random-faults-keywords = projector lecture demo chaos screensaver
command-caption = Add or edit a caption
    .also = say annotate note text subtitle remove
command-edit = Edit scenario
    .also = text open write language file initial logs figure 7 exam
command-again = Replay this run
    .also = again restart reset
command-other-timing = Run with a new seed
    .also = other timing random
command-theme = Switch theme
    .also = light dark colors night
command-offline = Use offline
    .also = download without connection internet remove copy
command-docs = Documentation
    .also = docs book guide reference install
command-help = Legend and shortcuts
    .also = help keys keyboard shapes manual
command-crash = Crash
    .also = kill stop power loss down
command-restart = Restart
    .also = start up again power
command-wipe = Wipe disk
    .also = lose erase data
command-pause = Pause
    .also = stall freeze stuck gc
command-resume = Resume
    .also = continue unfreeze
command-isolate = Isolate
    .also = cut off partition disconnect
command-rejoin = Reconnect
    .also = heal restore links
command-write-here = Write here
    .also = put set client request
command-readmit = Readmit
    .also = trust again
command-remove = Remove
    .also = member membership shrink decommission
command-add-learner = Add as learner
    .also = member membership join
command-promote = Promote to voter
    .also = member membership learner
command-transfer = Transfer leadership
    .also = hand over make leader
command-start-election = Start election
    .also = timeout campaign candidate
command-snapshot = Take snapshot
    .also = compact log
command-drop = Drop
    .also = lose message
command-delay = Delay 100 ms
    .also = late reorder message
command-hold = Hold
    .also = delay stop message
command-release = Release
    .also = resume message
command-deliver = Deliver now
    .also = reorder overtake
command-duplicate = Duplicate
    .also = send twice copy
command-cut = Cut link
    .also = disconnect partition
command-restore = Restore link
    .also = reconnect heal
command-cut-direction = Cut
    .also = one direction asymmetric
command-send-again = Resend request
    .also = retry duplicate send again request
    .named = Resend { $request }
command-stop-waiting = Stop waiting
    .also = give up abandon
command-write-it = Write { $key } = { $value }
command-read-it = Read { $key }
command-to-server = { $command }: S{ $server }

## Command palette

palette-title = Search commands and answers
palette-hint = Ask a question, or try crash 3
palette-answers = Answers
palette-answers-failed = No command matches, and the answers could not be loaded. Check your connection and reload the page.
palette-nothing-found = No matches. Try a shorter search, or type a scenario line such as crash 3.

## Help dialog

help-title = Help
help-keys-title = Keyboard shortcuts

## Errors in share links

link-too-long = the link is too long ({ $bytes } bytes; the limit is { $limit })
link-unknown-version = unsupported link version “{ $version }” (expected { $supported })
link-truncated = the link is truncated, so copy all of it again
link-missing = the parameter “{ $name }” is missing
link-bad-part = invalid value “{ $found }” for “{ $name }”; expected { $expected }
link-bad-text = error in the scenario, { $error }
link-bad-action = error in action { $number }, { $error }
link-too-many-actions = the link has more than { $limit } actions
link-number-between = a number from { $min } to { $max }
link-number-like = a number such as { $example }
link-one-of = one of { $choices }
link-time-after = a time after { $duration }
link-caption = a saved caption
link-time-or-caption = a time such as 1.2s, or the first words of a caption
link-in-order = actions in chronological order

## Branches

branch-original = original
branch-title = Branches of this run
branch-hint = Rewind and take a different action to create a branch. The previous branch is kept here.
branch-current = Current
branch-play = Switch
branch-play-title = Switch to this branch at the current time
branch-delete-title = Delete this branch
branch-menu = Branch: { $name }
branch-forked = branched from “{ $name }” at { $time }
branch-new-run = A run holds { $limit } branches, so this one continues as a new run. Undo returns to the others.
branch-without = without { $action }

## Saved runs

runs-action = { $action } at { $time }
runs-draft = Edited the scenario
inspector-link-title = Link between S{ $a } and S{ $b }
inspector-server = S{ $server }
recap-title = Recap: Raft on one page
