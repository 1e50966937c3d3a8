package assembly

import (
	"strings"

	"github.com/holdfast-io/holdfast/checker/judge"
)

// knownBug is a bug that built-in locks have because they are ports, with the titles under which runs report it.
type knownBug struct {
	// locks have the bug, and so do their variants with a fence.
	locks  []string
	note   string
	titles []string
}

var knownBugs = []knownBug{{
	locks:  []string{"basic", "reentrant", "watchdog", "redlock"},
	note:   "All acquisitions of a lock object have one token, so a release that arrives late deletes the next hold's key.",
	titles: []string{"the release of an old acquisition deletes a newer one"},
}, {
	locks: []string{"basic", "reentrant", "watchdog"},
	note:  "Threads that share a lock object share its token, so each can release or renew the key of another.",
	titles: []string{
		"two threads that share a lock object hold the lock together",
		"a client removes its own token while it still holds the lock",
		"a second client acquires the lock during a valid lease",
		"the lock's key is deleted while its holder still relies on it",
		"the lock's answers contradict each other",
	},
}, {
	locks: []string{"reentrant"},
	note:  "An acquire succeeds from the count in the client alone, whatever has become of the key.",
	titles: []string{
		"the lock's key expires before the lease ends",
		"acquire succeeds although the server did not grant the lock",
		"the lock's key disappears during a valid lease",
		"a later holder gets a smaller fencing token",
		"two holders get the same fencing token",
	},
}, {
	locks: []string{"reentrant"},
	note:  "The count in the client and the count in the key can differ, so a release frees too much or too little.",
	titles: []string{
		"release never succeeds",
		"the key stays until it expires although nobody holds the lock",
		"the lock is free but nobody can acquire it",
		"acquire is refused although nobody holds the lock",
	},
}, {
	locks: []string{"watchdog", "service"},
	note:  "Its author calls it reentrant, but a second acquire of the holder waits for the first.",
	titles: []string{
		"the lock is declared reentrant, but its holder cannot acquire it again",
		"callers wait for each other forever",
	},
}, {
	locks:  []string{"watchdog", "service"},
	note:   "One error ends the renewal although the lease has time left.",
	titles: []string{"renewal stops for good after a failed attempt"},
}, {
	locks:  []string{"redlock+fence"},
	note:   "Each node has its own counter, and the largest of a majority does not rise with every grant.",
	titles: []string{"a later holder gets a smaller fencing token", "two holders get the same fencing token"},
}}

// KnownBugs returns the baseline of the five built-in locks and their variants with a fence.
func KnownBugs() (entries []judge.Finding) {
	const fence = "+fence"
	for _, bug := range knownBugs {
		for _, lock := range bug.locks {
			for _, title := range bug.titles {
				entries = append(entries, judge.KnownBug(lock, title, bug.note))
				if !strings.HasSuffix(lock, fence) {
					entries = append(entries, judge.KnownBug(lock+fence, title, bug.note))
				}
			}
		}
	}
	return entries
}
