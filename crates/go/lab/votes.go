package lab

// This file finds the private field that has a server's vote.

import (
	"fmt"
	"slices"
)

// findVote prefers a field that has named the candidate of every vote. A solution that fails to record a
// vote has none, so a plausible field with a familiar name will do.
func (t *trial) findVote(l *layout) {
	words := []string{"votedfor", "votefor", "votedto", "vote"}
	familiar := t.candidates("vote", words...)

	var matches []*field
	for _, i := range t.candidates("vote", append(words, "")...) {
		f := t.scalars[i]
		for _, firstPeer := range []int64{0, 1} {
			if f == l.term || !t.recordsVotes(i, firstPeer) {
				continue
			}
			if slices.Contains(familiar, i) {
				l.vote, l.firstPeer = f, firstPeer
				return
			}
			if t.followsCandidate(f, firstPeer) {
				matches = append(matches, f)
				l.firstPeer = firstPeer
			}
		}
	}

	if len(matches) == 1 {
		l.vote = matches[0]
		return
	}
	if len(matches) > 1 {
		t.noteProblem("vote", fmt.Sprintf("it could be %s or %s", matches[0].name, matches[1].name), nameIt("vote"))
	}

	l.vote = t.findScalar("vote", t.voteDisagreement, words...)
	l.firstPeer = 0
}

// followsCandidate repeats the request of each candidate and term to a new server, and returns whether f
// then names the chosen candidate. The trial has only two elections, in which an index or a counter can
// equal the winners by chance.
func (t *trial) followsCandidate(f *field, firstPeer int64) bool {
	asked := map[serverTerm]bool{}
	granted := map[uint64]bool{}
	for _, c := range t.lab.calls {
		r := t.lab.rpcs[c.method]
		if r.kind != requestVote || c.isReply || r.isPreVote(c.args) || c.sender == nil || c.sender.id > trialServers {
			continue
		}

		election := serverTerm{c.sender.id, r.argument(c, "term")}
		if asked[election] {
			continue
		}
		asked[election] = true

		if answer := t.lastReply(c); answer != nil && r.fields["voteGranted"].accepts(answer.reply) {
			if f.number(answer.sender.server)-firstPeer != int64(c.sender.id)-1 {
				return false
			}
			granted[c.sender.id] = true
		}
	}
	return len(granted) > 1
}

// recordsVotes returns whether a scalar has named the candidate whenever a server asked for votes or
// granted one, and has done so for two candidates.
func (t *trial) recordsVotes(i int, firstPeer int64) bool {
	granted := map[uint64]bool{}
	for _, s := range t.samples {
		for _, c := range s.sent {
			r := t.lab.rpcs[c.method]
			if r.kind != requestVote || r.isPreVote(c.args) || r.argument(c, "term") != s.term {
				continue
			}

			candidate := s.id
			if c.isReply {
				if !r.fields["voteGranted"].accepts(c.reply) {
					continue
				}
				candidate = c.to
				granted[candidate] = true
			}
			if s.scalars[i]-firstPeer != int64(candidate)-1 {
				return false
			}
		}
	}
	return len(granted) > 1
}

// voteDisagreement requires that a scalar only ever names a server that has campaigned in the current
// term, and names each of the two leaders that a complete trial has.
func (t *trial) voteDisagreement(i int) string {
	named := map[int64]bool{}
	for _, s := range t.samples {
		vote := s.scalars[i]
		if s.term == 0 || vote < 0 || vote >= trialServers {
			continue
		}

		if !t.requesters[serverTerm{uint64(vote) + 1, s.term}] {
			return fmt.Sprintf("was %d in term %d, in which peer %d sent no request", vote, s.term, vote)
		}
		named[vote] = true
	}

	if len(named) == 0 || len(named) == 1 && !t.hasFailed {
		return "never named two different candidates"
	}
	return ""
}
