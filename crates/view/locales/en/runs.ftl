### The list of saved runs, and the notices about a run or a branch that is about to be lost.

runs-title = Your runs
runs-open-now = open
runs-delete = Delete “{ $title }”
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
runs-evicted = { $run } was removed from your runs, which hold { $limit } runs and { $megabytes } MB.
runs-yielded = { $run } was removed from your runs to make room for your code.
runs-not-saved = { $run } could not be saved. The browser’s storage is full or blocked, or the run is too large.
runs-damaged = { $run } cannot be opened. It is damaged, or a later version of Raftworks saved it.
runs-draft-file = { $title } (draft)
runs-share-file = Share it as a file instead. To open the file, drop it on the playground.
runs-keep = Keep it
runs-save-file = Save file
branch-deleted = The branch “{ $name }” was deleted.
branch-evicted = The branch “{ $name }” was removed, because a run holds { $limit } branches.
