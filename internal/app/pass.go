package app

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
)

// assumptions returns whether the search has the evidence that a pass needs.
func (s *search) assumptions() checker.Result {
	r := checker.Result{Name: checks.Assumptions, Verdict: checker.Pass, Applies: true}
	// A finding that a baseline accepts excuses nothing, unless it has ended the search.
	if slices.ContainsFunc(s.findings, func(f *Finding) bool { return s.fails(f) || s.counts(f) && f.Plan.Fault == NoFault }) {
		return r
	}
	if r.Reason = s.missingEvidence(); r.Reason != "" {
		r.Verdict = checker.Unknown
	}
	return r
}

// missingEvidence returns why a search without findings has shown nothing, or "".
func (s *search) missingEvidence() string {
	switch {
	case s.unproven != "":
		return s.unproven
	case len(s.LockKeys) > 0 && len(s.profile.Locks) == 0:
		return "no worker set a key that matches --lock-key. The pattern must match the whole key, with any prefix that a library adds, as in '*lock:*'"
	case s.figures[figureTaken] == 0 && s.wroteKeys:
		return "no worker took a lock: the workers wrote to Redis, but used no key as a lock. holdfast recognizes a key that is set with NX, " +
			"granted by a script, or set and deleted by one worker. Name any other with --lock-key, or see docs/how-to/your-own-lock.md"
	case s.figures[figureTaken] == 0 && s.Requests > 0:
		return cmp.Or(s.doubt, s.withDirections("no request made the server take a lock. Check that it uses the Redis in REDIS_URL, and that the request reaches the handler; "+s.sample))
	case s.figures[figureTaken] == 0:
		return s.withDirections("no worker took a lock. Check that the program uses the Redis in REDIS_URL, and that it has work to do; a scheduler may need a longer --for")
	case s.doubt != "":
		return s.doubt
	case s.figures[figureMatched] == 0:
		return "no worker ever printed text that matches --once. Check the regular expression; " + s.sample
	case s.figures[figureContended] == 0:
		return "no worker ever found a lock taken. Make the workers compete for the same item, and use at least two"
	case s.Only == nil && s.coverage.Struck()+s.coverage.Missed == 0 && (s.Shards <= 1 || s.coverage.Requests == 0):
		return "no fault was injected, because the first workers made no request before they ended. If --for is set, make it longer"
	case s.coverage.Missed > s.coverage.Struck():
		return fmt.Sprintf("%d of %d faults were never injected, because the workers did not make the requests that they had made before. Check that the setup resets all data",
			s.coverage.Missed, s.coverage.Missed+s.coverage.Struck())
	}
	return ""
}

// weighEvidence finds out from the runs without faults, the first of which has one worker, whether
// a holder does its work and the invariant looks at it.
func (s *search) weighEvidence(calm []*Trace) {
	worked := slices.ContainsFunc(calm, func(t *Trace) bool { return t.Worked })
	switch failure := cmp.Or(s.requestsFail(calm), s.holdersFail(calm)); {
	case failure != "" && !worked:
		s.unproven = cmp.Or(s.unproven, failure)
	case failure != "": // faults may still damage what it does
		s.doubt = failure
	case !slices.ContainsFunc(calm, func(t *Trace) bool { return !t.Blind }):
		s.doubt = "the check made no request and read neither a file in $HOLDFAST_DIR nor one that a worker wrote, " +
			"so it cannot tell right from wrong. Let it read the data that the lock protects"
	case calm[0].Unchecked && s.Workers > 1 && !s.hasKnownLock():
		s.doubt = "no key kept a worker out: each went on in the same way, whether or not another had set it. Either the program has no lock, " +
			"or it ignores it. State an invariant with --check or --once, or name the lock with --lock-key"
	case calm[0].Unchecked:
		s.omit("whether the data stays correct: only the locking was judged, because no invariant states what must hold")
	case !worked && !calm[0].Unmatched:
		s.doubt = "no worker changed any data, so the check had nothing to judge. Give the program work to do in the setup"
		if output := calm[0].lastLines(1); output != "" {
			s.doubt += "; it printed: " + oneLine(output)
		}
	}
	s.sample = sampleOutput(calm)
	if calm[0].Buffered {
		s.omit("a crash after an effect, such as sending an email, and before the line that reports it: the program prints only after its last request. " +
			"If the line stands for an earlier effect, print and flush it right after that effect")
	}
}

// sampleOutput describes what the workers print, by the last lines of the first run that has any.
func sampleOutput(calm []*Trace) string {
	const maxLines, maxLength = 3, 120
	for _, t := range calm {
		var lines []string
		for _, e := range t.Events {
			if e.Kind == Output && strings.TrimSpace(e.Text) != "" {
				lines = append(lines, shorten(e.Text, maxLength))
			}
		}
		if len(lines) > 0 {
			return "they printed: " + strings.Join(lines[max(0, len(lines)-maxLines):], " | ")
		}
	}
	return "they printed nothing"
}

// holdersFail returns the program's error if one worker alone fails, or if no holder of a lock
// ever gets through its work. Otherwise it returns "".
func (s *search) holdersFail(calm []*Trace) (failure string) {
	if alone := calm[0]; alone.Exits[0].Status != 0 {
		return failureOf(alone, 1)
	}
	for _, t := range calm {
		l := findLocks(t, &s.profile)
		for _, h := range l.holds {
			if t.Exits[h.worker-1].Status == 0 && !printsException(t, l, h) {
				return ""
			}
			failure = cmp.Or(failure, failureOf(t, h.worker))
		}
	}
	return failure
}

// exception matches the line of a stack trace that names the exception, in Python, node, Java and Ruby.
var exception = regexp.MustCompile(`^(Exception in thread |Uncaught |[\w.$]*(Error|Exception)( \[\w+\])?(:|$))|^\S+:\d+:in .*\(\S*Error\)$`)

// printsException reports whether a holder prints a stack trace before it next takes the lock.
// Schedulers, threads and request handlers do so and go on.
func printsException(t *Trace, l *locks, h *hold) bool {
	until := l.next(h)
	for _, e := range t.Events[h.acquire:] {
		if e.At >= until {
			break
		}
		if e.Worker == h.worker && e.Kind == Output && exception.MatchString(e.Text) {
			return true
		}
	}
	return false
}

// failureOf describes how a worker fails in a run without faults.
func failureOf(t *Trace, worker int) string {
	text := "the program fails without any fault"
	if t.Served {
		text = "the request fails without any fault: " + t.responses(worker)
	}
	if exit := t.Exits[worker-1]; exit.OfServer && !exit.Stopped {
		text += ", and exits"
	}
	if status := t.Exits[worker-1].Status; status != 0 {
		text += fmt.Sprintf(" (exit status %d)", status)
	}
	if output := t.lastLines(worker); output != "" {
		text += ": " + oneLine(output)
	}
	return text
}
