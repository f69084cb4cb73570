### The steps of Undo and Redo that have no command of their name.

history-rename = Rename server
