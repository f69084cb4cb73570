### The recap at the end of the course.

recap-complete = You have completed the course.
recap-introduction = The Raft paper condenses the algorithm into Figure 2, and its guarantees into Figure 3. Each line links to the chapter that explains it.
recap-chapter = Chapter { $chapter }

recap-state = Figure 2: State
recap-term-and-vote = A server persists currentTerm and votedFor before it replies.
recap-log = The log is persisted too. Each entry holds a command and the term in which it was created.
recap-commit-index = commitIndex is the highest index known to be committed. It is not persisted.
recap-progress = A new leader sets each nextIndex to its last index plus one, and each matchIndex to 0.

recap-request-vote = Figure 2: RequestVote
recap-one-vote = Refuse a candidate with a lower term. Vote for at most one candidate per term.
recap-up-to-date = Vote only if the candidate's log is at least as up to date as your own.

recap-append-entries = Figure 2: AppendEntries
recap-lower-term = Refuse requests from a leader with a lower term.
recap-check = Refuse the request unless the log has an entry at prevLogIndex with the term prevLogTerm.
recap-truncate = On a conflict, delete the existing entry and all that follow it.
recap-append = Append any entries that are not yet in the log.
recap-leader-commit = Advance commitIndex to leaderCommit, but not beyond the last new entry.

recap-servers = Figure 2: Rules for servers
recap-apply = Every server applies committed entries in index order, and advances lastApplied.
recap-higher-term = A server that sees a higher term adopts it and becomes a follower.
recap-timeout = A follower starts an election when its election timeout elapses.
recap-candidate = A candidate increments its term, votes for itself, resets its election timeout and requests votes.
recap-outcome = A candidate wins a quorum of votes, follows a new leader, or times out and starts a new election.
recap-heartbeats = A leader sends heartbeats to prevent elections.
recap-command = A leader appends each command from a client, and responds after applying it.
recap-retry = A leader sends entries starting at nextIndex. If the consistency check fails, it decreases nextIndex and retries.
recap-commit = A leader commits index N when a quorum stores entry N and that entry is from its current term.

recap-properties = Figure 3: Safety properties
recap-election-safety = Election Safety: at most one leader is elected per term.
recap-append-only = Leader Append-Only: a leader never overwrites or deletes entries in its own log.
recap-log-matching = Log Matching: logs that have an entry with the same index and term are identical up to that entry.
recap-completeness = Leader Completeness: a committed entry is present in the log of every later leader.
recap-state-machine-safety = State Machine Safety: no two servers apply different entries at the same index.

recap-beyond = Beyond the core algorithm
recap-membership = Change one voter at a time, or use joint consensus (§6).
recap-snapshots = Compact the log with snapshots, and send InstallSnapshot to followers that are too far behind (§7).
recap-reads = Make reads linearizable with ReadIndex, the log or a lease (§8).
