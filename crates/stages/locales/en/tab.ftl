## Commands and keys of the Build tab

tab-invitation = Build your own Raft
tab-open = Build: write your own Raft
    .also = implement code JavaScript exercise
tab-run = Run tests
tab-open-file = Open file
    .also = raft.js upload import load code
tab-download = Download { $name }
tab-keys-title = Keyboard shortcuts in Build
tab-key-run = Ctrl+Enter
tab-key-leave = Leave the editor
tab-key-next-step = Next numbered step
tab-key-previous-step = Previous numbered step
tab-open-stage = Build, stage { $stage }: { $title }
tab-stop = Stop tests
tab-play = Play with your cluster
tab-code = Code

## The stage menu

tab-stage-menu = { $title }: stage menu
tab-stage-of = stage { $stage } of { $stages }
tab-stage-passed = passed
tab-reset = Reset to starting file
tab-show-solution = Show solution
tab-solution = Solution
tab-solution-note = This code passes stage { $stage }. Your own file is unchanged.
tab-stage-offer = This link is for stage { $linked }, but you are on stage { $own }. Switching keeps your code and adds stubs and TODO comments.
    .accept = Switch stage
    .decline = Keep my stage

## The brief

tab-tutorial = Tutorial
tab-testing = Running the tests…
tab-show-task = Show task
tab-show-result = Show result
tab-show-hint = Show hint
tab-show-next-hint = Show next hint
tab-hide-hint = Hide hint
tab-hint = Hint { $number } of { $hints }.
tab-earlier-steps = { $count ->
        [one] Show 1 earlier step
       *[other] Show { $count } earlier steps
    }
tab-start-stage = Start stage { $stage }: { $title }
tab-next-steps = What to build next
tab-new = new
tab-scenarios = { $count } scenarios
    .with-new = { $count } scenarios, { $new } of them new
    .tested = { $passed } of { $count } scenarios passed
    .stopped = Scenarios: { $passed } passed, { $failed } failed, { $skipped } not run
tab-scenario =
    .passed = passed
    .failed = failed
    .inconclusive = inconclusive
    .not-run = not run
tab-disconnected = The JavaScript engine could not be loaded. Check your connection. Retrying…
tab-unavailable = The tests cannot run here.
    .not-bundled = This copy of the playground was built without the JavaScript engine. Install Node.js with npm, then run `cargo xtask serve` or `cargo xtask build`.
    .unsupported = They need a newer browser that allows Web Workers.

## The call panel, the cluster view and the clock

tab-call = Handler call
tab-no-call = No handler ran in this event.
tab-console = Console
tab-state = State
tab-before = Before
tab-after = After
tab-log = Last index: { $count }. Terms: { $terms }
tab-idle = Your cluster
    .status = not running yet
tab-before-edit = before your edit
tab-no-events = no events yet
tab-at-start = at the start
tab-at-event = event { $moment } of { $events }
