## Scenario editor and questions

editor-prediction = Your prediction
editor-right = Correct.
editor-wrong = Not quite.
editor-your-answer = your answer
editor-right-answer = correct answer
editor-title = Scenario editor
editor-hint = A scenario describes a cluster, the faults to inject and the expected results. Edit this scenario, paste a different one or open a file.
editor-field = Scenario source
editor-may-follow = Completions
editor-nothing-follows = Completions appear here. Press Ctrl + Space to insert the first one.
editor-no-errors = No errors.
editor-warning =
    { $count ->
        [one] No errors, but check { $warning }.
       *[other] No errors, but { $count } warnings. First, check { $warning }.
    }
editor-check = No errors, but check:
editor-canceled = line { $line }: the take-over on line { $by } cancels this step at { $time }. To keep it, move it to the end
    .several = line { $line }: the take-over on line { $by } cancels this step at { $time }, and { $others } more will not run either. To keep them, move them to the end
editor-flaw = line { $line }: { $reason }
editor-after-until = line { $line }: this step is due after “until { $until }”, so a test never reaches it. Write a later “until”
editor-needs = line { $line }: this step has no effect without an earlier “{ $needed }”
editor-no-snapshots = line { $line }: no server takes a snapshot. Add a line such as “option snapshots 10”
editor-logs-unchecked = No errors found. This does not prove that Raft can produce these logs.
editor-more-errors = and { $count } more
editor-file-too-large = { $name } is too large. A scenario can have up to { $scenario } MiB, and a recording up to { $recording } MiB.
editor-file-encoding = Line { $line } of { $name } is not UTF-8 text. Save the file as UTF-8.
editor-file-unreadable = This file cannot be read as text.
editor-run = Play scenario
editor-run-title = Close the editor and play this scenario in the playground (Ctrl + Enter)
editor-run-new = Play as a new run
editor-run-new-title = Play this scenario, and keep the current run as it is
editor-changes-run = Playing changes this run, and keeps its earlier version.
editor-starts-run = Playing starts a new run.
editor-format = Format
editor-format-title = Format the scenario source
editor-save = Save file
editor-save-title = Download this scenario as a file
editor-load = Open file…
editor-file-empty = { $name } is empty.
editor-file-is-recording = { $name } is a recording. To watch it, close the editor and drop it on the page.
editor-replace-question = Replace your unsaved edits with { $name }?
editor-replace = Replace
editor-replace-title = Discard the editor's text and show the other one
editor-keep = Keep my edits
editor-keep-title = Leave the editor's text as it is
editor-outdated = These are your earlier edits. The run has changed since you made them.
editor-show-run = Discard edits and show the run
editor-show-run-title = Replace the editor's text with the current scenario and your actions
editor-errors =
    { $count ->
        [one] One error: { $error }.
       *[other] { $count } errors. First error: { $error }.
    }
editor-help-tutorial = Scenario tutorial.
editor-help-reference = Language reference.

## Earlier versions

editor-versions = Earlier versions ({ $count })
editor-current-version = Current version
editor-this-version = this version
editor-version-line = line { $number }: { $text }
editor-version-lacks = without “{ $text }”
editor-delete-versions = Delete earlier versions
editor-versions-deleted =
    { $count ->
        [one] The earlier version was deleted.
       *[other] { $count } earlier versions were deleted.
    }
editor-restore-versions = Undo
editor-versions-no-room = There is no room to undo that.

## The user's captions

caption-at = Caption at { $time }
caption-hint = It stays until the next caption, and does not change the run. Up to { $limit } characters.
caption-add = Add caption
caption-save = Save caption
caption-remove = Remove caption
caption-list = Edit a caption
caption-empty = Type the caption’s text first.
caption-too-long = This caption has { $length } characters. The limit is { $limit }.
caption-too-many-lines = This caption has { $lines } lines. The limit is { $limit }.
