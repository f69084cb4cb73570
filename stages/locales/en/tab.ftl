## Commands and keys of the Build tab

tab-invitation = Build your own Raft
tab-open = Build: write your own Raft
    .also = implement code JavaScript exercise
tab-run = Run tests
tab-download = Download raft.js
tab-keys-title = Keyboard shortcuts in Build
tab-key-run = Ctrl+Enter
tab-key-leave = Leave the editor
tab-key-next-step = Next numbered step
tab-key-previous-step = Previous numbered step
