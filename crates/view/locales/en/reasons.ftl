## Rows of Events that give a reason, which the state of the cluster must confirm

reason-conflict = a conflict with the leader's log
reason-conflict-with-message = a conflict with the entries that it received
reason-removed = S{ $server } removes { $entries } from its log because of { $conflict }.
reason-fell-back = S{ $server } falls back to the configuration in entry { $index }: it removed a later one because of { $conflict }.
reason-committed = S{ $server } commits entry { $index }: it counts enough replicas for a quorum.
reason-learned-commit = S{ $server } learns from S{ $leader } that the entries up to index { $index } are committed.
reason-configuration-committed = S{ $server } learns that the configuration in entry { $index } is committed.
reason-match-advanced = S{ $server } learns that S{ $follower }'s log matches up to index { $match_index }.
reason-own-vote = S{ $server } has persisted its own vote and counts it: { $votes } of { $needed } needed.
reason-higher-term = S{ $server } steps down as { $role }: S{ $sender } is in term { $term }.
reason-has-entries = S{ $follower } already has the entries that S{ $leader } sent.
reason-old-reply = A reply from S{ $from } has no effect on S{ $server }: it is from an earlier term.
reason-late-vote = A reply from S{ $from } has no effect on S{ $server }, which is no longer a candidate.
