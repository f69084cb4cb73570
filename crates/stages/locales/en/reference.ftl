### The documentation of the JavaScript API. The editor shows it below each name's signature.

## Handlers

api-on-start = Called when the server starts, and again after each crash, with all variables reset. Restore the saved state and set the election timer.
api-on-election-timeout = Called when the election timer fires. The tests can also make it fire early, except on a leader.
api-on-request-vote = Called when a candidate requests your vote. The request has term, candidateId, lastLogIndex and lastLogTerm. Return { "{" } term, voteGranted { "}" }.
api-on-vote-reply = Called with a peer's reply to RequestVote, and the request that it answers. A reply can arrive twice, or after the election is over.
api-on-heartbeat-timeout = Called when the heartbeat timer fires, even if you are no longer the leader.
api-on-append-entries = Called when a leader sends entries or a heartbeat. The request has term, leaderId, prevLogIndex, prevLogTerm, entries and leaderCommit. Return { "{" } term, success { "}" }.
api-on-append-reply = Called with a peer's reply to AppendEntries, and the request that it answers. Replies can arrive twice, out of order or in a later term.
api-on-client-request = Called when a client sends a command. Return true if you appended it to your log. After false, the client tries another server.
api-on-client-read = Called when a client wants to read. Return true to accept the read, and call answer(read) once that is safe. After false, the client tries another server.

## Parameters

api-saved = The state that this server passed to save() before it crashed, or null if it has saved nothing.
api-request = The fields of a RequestVote or AppendEntries request, as they were when it was sent.
api-reply = The object that the peer's handler returned: term, and voteGranted or success.
api-peer = The ID of another server. In a handler, this is the sender of the request or reply.
api-read = The number that identifies a client's read. Pass it to answer().

## Variables

api-current-term = The highest term that this server has seen. It starts at 0 and never decreases. Persistent.
api-voted-for = The candidate that this server voted for in currentTerm, or null. Persistent.
api-log = The log entries. log[0] is a placeholder with term 0, so the first entry has index 1, as in the paper. Persistent.
api-role = The server's role. Every server starts as a follower.
api-commit-index = The highest index that this server knows to be committed. It starts at 0, also after a crash.
api-last-applied = The highest index that this server has passed to apply(). It starts at 0, also after a crash.
api-next-index = On a leader, the index of the next entry to send to each peer. After an election, it starts at the leader's last index plus 1.
api-match-index = On a leader, the highest index up to which each peer's log is known to match. After an election, it starts at 0.

## Provided

api-me = The ID of this server. IDs start at 1.
api-peers = The IDs of all other servers. The cluster has peers.length + 1 servers.
api-timing = The timeouts to use, in milliseconds.
api-console = Prints values. The output is shown with the call that printed it, when you step through a run.
api-send = Sends a request named "RequestVote" or "AppendEntries" to a peer. Its reply is passed to onRequestVoteReply or onAppendEntriesReply. Both can be lost, delayed or duplicated. Extra fields are allowed.
api-set-timer = Sets the "election" or "heartbeat" timer. It fires once, after ms milliseconds. Setting it again replaces the earlier time.
api-save = Writes a copy of the persistent state to disk. A field that you leave out keeps its saved value. onStart receives the state after a crash. It is durable before any message from the same call leaves.
api-apply = Applies the committed entry at index to the state machine, and responds to its client. Call it once for each entry, in order. A command of null is a no-op.
api-answer = Answers a read that onClientRead accepted, from the entries that this server has applied so far.
api-random = Returns a number from 0 up to, but not including, 1. It depends on the seed, so every run can be repeated.
api-now = Returns the simulated time on this server's clock, in milliseconds. It stands still during a call.

## Fields

api-election-min = The shortest election timeout, in milliseconds.
api-election-max = The longest election timeout, in milliseconds.
api-heartbeat = The interval between heartbeats, in milliseconds.
api-term = In a request or reply, the sender's currentTerm. In a log entry, the term in which a leader created it.
api-command = A client's command, such as "cmd3". Store it unchanged. A no-op entry has null.
api-candidate-id = RequestVote: the ID of the candidate.
api-last-log-index = RequestVote: the index of the candidate's last entry, or 0 if it has none.
api-last-log-term = RequestVote: the term of the candidate's last entry, or 0 if it has none.
api-leader-id = AppendEntries: the ID of the leader.
api-prev-log-index = AppendEntries: the index just before the first of the entries. The follower must already have that entry.
api-prev-log-term = AppendEntries: the term of the leader's entry at prevLogIndex.
api-entries = AppendEntries: the entries to store, starting at index prevLogIndex + 1. The array is empty in a heartbeat.
api-leader-commit = AppendEntries: the leader's commitIndex.
api-vote-granted = Reply to RequestVote: whether the candidate received the vote.
api-success = Reply to AppendEntries: whether the follower's log now matches the leader's up to the end of the request.
