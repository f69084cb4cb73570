### The list of saved runs, and the notices about a run or a branch that is not among them.

runs-title = Your runs
runs-open-now = open
runs-delete = Delete “{ $title }”
runs-all = All your runs ({ $count })
runs-show = Show your runs
runs-none = You have no saved runs. Explore saves a run once you change it.
runs-usage = Your runs take { $used } kB of { $megabytes } MB in this browser. Only you delete them, except that a challenge keeps just your latest attempt and your best win.
runs-size = { $details } · { $size }{ "\u00A0" }kB
runs-twin = { $details } · no. { $number }
runs-rename = Rename
runs-name = Name
runs-save-name = Save name
runs-cancel = Cancel
runs-delete-short = Delete
runs-rename-failed = The name was not saved, because the browser’s storage is full or blocked.
runs-waiting = Not saved
runs-quoted = “{ $text }”
runs-last-action = last: { $action }
runs-solved =
    { $count ->
        [one] solved in 1 move
       *[other] solved in { $count } moves
    }
runs-unreadable = Unreadable run
runs-continue = Continue “{ $title }”
runs-just-now = just now
runs-minutes-ago =
    { $count ->
        [one] a minute ago
       *[other] { $count } minutes ago
    }
runs-hours-ago =
    { $count ->
        [one] an hour ago
       *[other] { $count } hours ago
    }
runs-days-ago =
    { $count ->
        [one] a day ago
       *[other] { $count } days ago
    }
runs-named = “{ $title }” ({ $details })
runs-deleted = { $run } was deleted.
runs-removed = { $run } is no longer among your runs.
runs-over-limit = { $run } is not saved, because your runs would take more than { $megabytes } MB. Delete other runs to make room.
runs-no-storage = { $run } is not saved, because the browser’s storage is full or blocked. Delete other runs to make room.
runs-damaged = { $run } cannot be opened. It is damaged, or a later version of Raftworks saved it.
runs-draft-of = draft of “{ $title }”
runs-draft-file = { $title } (draft)
runs-share-file = Share it as a file instead. To open the file, drop it on the playground.
runs-keep = Keep it
runs-save-file = Save file
branch-deleted = The branch “{ $name }” was deleted.
