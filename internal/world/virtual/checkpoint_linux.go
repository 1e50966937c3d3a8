package virtual

import (
	"slices"
)

// An application is copied at checkpoints. Each has all of its processes, frozen, and the steps that led there from
// the previous checkpoint. A run replays those steps without any process: it sends what the program sent, and
// compares what comes back, and when. At the last checkpoint that it reaches it copies the processes, and hands
// them its own connections. A new process would have reached the same state.
//
//	start --- first connection --+-- ready
//	                             +-- ready, after other replies
//
// record_linux.go adds checkpoints, and replay_linux.go follows them.

// checkpoint is a node of that tree.
type checkpoint struct {
	// steps are empty for the root. The last step ends where the processes are frozen.
	steps []step
	// skipped are the data files that the steps have used. A replay does not use them.
	skipped skippedFiles
	// tree is nil for a root that is the program's start.
	tree *frozenTree
	// saved is the result of [Checkpoints.Save].
	saved any
	depth int
	// isReady is true if the startup of a service is over.
	isReady bool

	// next has the most recently used checkpoint first.
	next []*checkpoint
	// attempts counts the recordings from here since a run last reached a next checkpoint.
	attempts int
	// splitAt, if not 0, is after how many steps from here the replies differ between runs.
	splitAt int
	// repeats is why the runs that continue from here repeat a part of their startup, or "".
	repeats string

	// hits and misses count the runs that have reached this checkpoint, and those that have failed on their way.
	hits, misses int
	// missedBy is the [Checkpoints.Run] that must not try again.
	missedBy any
}

// These bound the memory of the checkpoints, and the time that is spent on useless ones.
const maxDepth, maxBranches, maxAttempts, maxSurplusMisses = 12, 3, 3, 3

// close kills the processes of a checkpoint and of all later ones.
func (c *checkpoint) close() {
	for _, next := range c.next {
		next.close()
	}
	if c.tree != nil {
		c.tree.close()
	}
	c.next, c.tree = nil, nil
}

// add makes next the most recently used of the following checkpoints.
func (c *checkpoint) add(next *checkpoint) {
	others := slices.DeleteFunc(c.next, func(o *checkpoint) bool { return o == next })
	c.next = slices.Insert(others, 0, next)
	if len(c.next) > maxBranches {
		c.remove(c.next[maxBranches])
	}
}

func (c *checkpoint) remove(next *checkpoint) {
	c.next = slices.DeleteFunc(c.next, func(o *checkpoint) bool { return o == next })
	next.close()
}

// choose returns the checkpoint that a run should head for after an input, or nil.
func (c *checkpoint) choose(input digest, o *Checkpoints) *checkpoint {
	for _, next := range c.next {
		wasMissed := o.Run != nil && next.missedBy == o.Run
		wouldMiss := o.DelaysRequests && next.needsReply()
		if next.steps[0].input == input && !wasMissed && !wouldMiss && next.skipped.fit(o.SkipsFile) {
			return next
		}
	}
	return nil
}

// needsReply reports whether the way to the checkpoint may depend on a reply. The requests of its last step are
// answered after it.
func (c *checkpoint) needsReply() bool {
	mayRequest := func(s step) bool { return len(s.conns)+len(s.files) > 0 }
	return slices.ContainsFunc(c.steps[:len(c.steps)-1], mayRequest)
}

// reach notes that a run has replayed all steps to the next checkpoint.
func (c *checkpoint) reach(next *checkpoint) {
	next.hits++
	c.attempts = 0
	c.add(next)
}

// miss notes that a run has got another input after some steps towards the next checkpoint. If that has never been
// reached and mayMove is set, the next recording puts a checkpoint before the input.
func (c *checkpoint) miss(next *checkpoint, steps int, input digest, run any, mayMove bool) {
	for _, other := range c.next {
		if len(other.steps) <= steps || other.steps[steps].input != input {
			other.missedBy = run
		}
	}
	next.misses++
	if moves := mayMove && next.hits == 0; moves {
		c.splitAt, c.attempts = steps, 0
		c.remove(next)
	} else if next.misses > next.hits+maxSurplusMisses {
		c.remove(next)
	}
}

// giveUp ends all recordings from a checkpoint.
func (c *checkpoint) giveUp(reason string) { c.attempts, c.repeats = maxAttempts, reason }
