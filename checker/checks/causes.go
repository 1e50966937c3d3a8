package checks

import (
	"slices"
	"strings"
)

// inOrder are the checks from causes to what they lead to, and leads what each of them
// may lead to. Who deletes another's key lets a third one in, and then a write is lost:
// that is one mistake, told once. A kind that is another sort of cause than the rest of its
// check has a place of its own.
var (
	inOrder = []string{
		Assumptions, Conduct, Independence, Ownership, TTL, Validity, Renewal, stillRuns, Answers, Continuity, LossNotice, Lease,
		Exclusion, Fencing, Updates, Linearizability, Orphans, Liveness, Deadline, Order, Load, Coverage,
	}
	harm  = []string{Exclusion, Fencing, Updates, Linearizability}
	leads = map[string][]string{
		Conduct:      inOrder[2:],
		Independence: inOrder[3:],
		Ownership:    append([]string{Renewal, Answers, Continuity, LossNotice, Lease, Orphans, Liveness}, harm...),
		TTL:          append([]string{Ownership, Validity, Renewal, Answers, Continuity, LossNotice, Lease, Orphans, Liveness}, harm...),
		Validity:     harm,
		Renewal:      append([]string{Continuity, LossNotice, Lease}, harm...),
		Answers:      append([]string{Continuity, Orphans, Liveness}, harm...),
		Continuity:   harm,
		LossNotice:   harm,
		Lease:        append([]string{LossNotice}, harm...),
		Exclusion:    {Fencing, Updates, Linearizability},
		Fencing:      {Updates, Linearizability},
		Updates:      {Linearizability},
		Orphans:      {Liveness},
		stillRuns:    {Answers, LossNotice, Orphans, Liveness},
	}
)

// stillRuns is a renewer that nobody has ended: it keeps the keys of dead leases alive.
const stillRuns = Load + ": after-release"

// CausesFirst compares two violations, as "check: kind", by which of them is nearer to a
// cause.
func CausesFirst(a, b string) int {
	return slices.Index(inOrder, placeOf(a)) - slices.Index(inOrder, placeOf(b))
}

// LeadsTo says whether what one violation tells may be the reason for another.
func LeadsTo(a, b string) bool { return slices.Contains(leads[placeOf(a)], placeOf(b)) }

// placeOf is what stands for a violation in the order.
func placeOf(name string) string {
	if slices.Contains(inOrder, name) {
		return name
	}
	check, _, _ := strings.Cut(name, ": ")
	return check
}

// advice is what to do about a mistake that is known, by check and kind.
var advice = map[string]string{
	"ownership: foreign-delete":     "Delete the key only if it still has this acquisition's own token, in one script: compare, then DEL.",
	"ownership: foreign-overwrite":  "Write the key only if nobody has it: SET key token NX PX milliseconds.",
	"ownership: foreign-extend":     "Lengthen the key only if it still has this acquisition's own token, in one script: compare, then PEXPIRE.",
	"ownership: stale-release":      "Draw a new random token for each acquisition, keep it in the lease and not in the lock object, and delete only a key that has it.",
	"ownership: shared-token":       "Draw a new random token for each acquisition, keep it in the lease and not in the lock object, and delete only a key that has it.",
	"ttl: no-ttl":                   "Set the value and its expiry in one command: SET key token NX PX milliseconds.",
	"ttl: gone":                     "Look at the unit of the expiry: EX and EXPIRE count seconds, PX and PEXPIRE milliseconds.",
	"ttl: too-long":                 "Look at the unit of the expiry: EX and EXPIRE count seconds, PX and PEXPIRE milliseconds.",
	"ttl: too-short":                "Look at the unit of the expiry: EX and EXPIRE count seconds, PX and PEXPIRE milliseconds.",
	"ttl: shrinks":                  "Renew with the whole TTL, not with what is left of it.",
	"validity: too-late":            "Count the lease from before the request was sent, not from its answer, and only if that request has set the TTL.",
	"validity: over-at-grant":       "Look at the clock when the answer comes: a grant that is older than the TTL is none.",
	"lease: deleted":                "Delete the key only if it still has this acquisition's own token, in one script: compare, then DEL.",
	"renewal: stopped":              "Renew at a third of the TTL, and try again after an error until the lease is over. Give the renewer a context of its own: that of Acquire ends when Acquire returns.",
	"renewal: late":                 "Renew at a third of the TTL, and try again after an error until the lease is over.",
	"answers: no-but-kept":          "An acquire without an answer may have been granted: delete the token before you say no.",
	"answers: no-but-quorum":        "Give the votes back before you say no.",
	"answers: yes-but-gone":         "Look at the script's answer: 0 means that there was nothing of this acquisition to delete.",
	"orphans: orphan":               "Delete the key on every way out, with a context of its own, and again after a time-out or an error.",
	"orphans: left-for-ever":        "Give every key an expiry, and delete it on every way out.",
	"orphans: kept-alive":           "Stop the renewer, and wait until it has ended, before you release.",
	"load: after-release":           "Stop the renewer, and wait until it has ended, before you release.",
	"leaks: leak":                   "Stop the renewer, and wait until it has ended, before you release.",
	"load: storm":                   "Pause between two tries, and longer after an error.",
	"exclusion: overrun":            "Renew the lease while the work lasts, tell the holder by a timer when it ends (Until or Lost), and let the resource refuse older fences: no lock can stop a holder that sleeps.",
	"loss-notice: no-notice":        "Close the Lost channel when a renewal is refused, and when the lease is over by the holder's own clock.",
	"loss-notice: late-notice":      "Tell the loss at the first renewal that is refused. Watch the end of the lease by the holder's own clock, and do not wait for an answer.",
	"liveness: no-grant":            "Look at what is in the way: clean up after an acquire without an answer, let places in a queue end by themselves, and let a waiter look again when no message comes.",
	"liveness: deadlock":            "Take locks in one order everywhere, and let a thread that holds a lock in again, or refuse it at once.",
	"conduct: hang":                 "Look for a loop that never waits, and for a mutex that is not unlocked on every way out. One that is kept while a timer runs looks the same in virtual time: unlock it first.",
	"liveness: no-ttl-key":          "Set the value and its expiry in one command: SET key token NX PX milliseconds.",
	"fencing: fence-repeated":       "Count the fence in the command that takes the lock: one script, or one transaction.",
	"fencing: fence-not-monotonic":  "Count the fence in the command that takes the lock: one script, or one transaction.",
	"continuity: owner-between":     "Let an extension fail when the key has gone or changed hands, and do not set it anew.",
	"continuity: gap":               "Let an extension fail when the key has gone, and do not set it anew.",
	"deadline: late-return":         "Pass the caller's context on to the client library, and let it end the call (ContextTimeoutEnabled in go-redis).",
	"deadline: never-returned":      "Pass the caller's context on to the client library, and let it end the call (ContextTimeoutEnabled in go-redis).",
	"independence: one-cluster":     "Take nodes that know nothing of each other: the nodes of one Redis Cluster fail together.",
	"independence: copies":          "Take nodes that know nothing of each other: a replica has what its primary has.",
	"answers: gave-up-early":        "Wait for as long as the caller's context allows.",
	"answers: no-but-deleted":       "Say yes when the release has deleted the key.",
	"linearizability: refused-free": "Ask again when the lock has become free, before you say no.",
	"order: overtaken":              "Let a newcomer in only when the queue is empty.",
}

// ClockAdvice is what to do about a violation that came while a client's clock was off.
const ClockAdvice = "If this needs the jump: let the server say when a lease ends (a TTL, or TIME in a script), and measure spans by a monotonic clock."

// ThreadsAdvice is what to do where two threads of one client were let in together.
const ThreadsAdvice = "These are two threads with one lock object: let the acquisition, or the thread, own the lock. If yours is never shared, accept this in a baseline."

// Advice is what to do about a violation, or empty.
func Advice(check, kind string) string { return advice[check+": "+kind] }
