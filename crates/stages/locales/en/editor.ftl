## The code editor. The editor replaces a lone dollar sign with a name or number.

code-name = Code editor
code-keys = Once you have typed, Tab indents. Escape leaves the editor. F1 shows the documentation of the name at the cursor.
code-show-documentation = Show the documentation of the name at the cursor
code-loading = Loading the editor…
code-not-bundled = This copy of the playground was built without the editor. Install Node.js with npm, then run “cargo xtask serve” or “cargo xtask build”.
code-disconnected = The editor could not be loaded. Check your connection. Retrying…
code-unsupported = The editor needs a newer browser.
code-no-function = This file has no function named $.
code-no-documentation = The cursor is not on a name from the API.
code-completions = Completions
code-control-character = Control character
code-selection-deleted = Selection deleted
code-go-to-line = Go to line
    .go = Go
code-find = Find
    .next = Next
    .previous = Previous
    .case = Match case
    .pattern = Regex
    .word = Whole word
    .current = Current match
    .line = on line
code-replace = Replace with
    .one = Replace
    .all = Replace all
    .done-one = Replaced the match on line $
    .done-all = Matches replaced: $

## The saved file

file-download = Download my code
file-unsaved = Your code is not saved.
    .reason = This browser’s storage is full or disabled. Deleting saved runs makes room.
    .runs = Show your runs
file-replaced = Your previous code is kept in the stage menu.
    .undo = Undo
file-opened = Opened { $name }. Your previous code is kept in the stage menu. Choose this file’s stage there.
file-same = { $name } has the same code as the editor.
file-refused = { $name } cannot be opened: { $reason }. Your code is unchanged.
    .too-large = it is larger than 1 MB
    .unreadable = the browser could not read it
    .binary = it is not a text file
    .not-text = line { $line } is not UTF-8 text
    .scenario = it is a scenario, not JavaScript
    .recording = it is a recording, not JavaScript
file-conflict = Another browser tab saved different code, which is now shown. This tab’s version is kept in the stage menu.
    .undo = Restore this tab’s version
file-backup = Restore code from { $time } ({ $count ->
        [one] 1 line
       *[other] { $count } lines
    })

## Sharing code

share-code-title = Share this code
share-code-copied = Link copied.
share-code-copy-this = Copy this link.
share-code-with-failure = The link contains the code for stage { $stage } and its failing run.
share-code-only = The link contains the code for stage { $stage }.
share-code-snapshot = Anyone who has the link can read the code. Later edits are not included.
share-code-too-large = This file is too large for a link. Download it from the stage menu instead.

## Code from a link

shared-tag = Shared code
shared-origin = This code came from a link and is read-only. Your own file is unchanged.
shared-trial = Click Run tests to try the link’s failing run.
shared-unknown-trial = The link’s failing run is not a valid test of this stage, so it is skipped.
shared-back = Back to my code
shared-replace = Replace my code…
shared-confirm = Replace your code with the shared code?
    .details = You can restore any code that you wrote from the stage menu.
    .yes = Replace my code
shared-refused = This link cannot be opened: { $error }. Your own file is unchanged.
    .damaged = its code is incomplete or damaged
    .too-large = its code is larger than { $limit } kB
