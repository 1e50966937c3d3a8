package holdfast

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/campaign/demonstrate"
	"github.com/holdfast-io/holdfast/campaign/verdict"
	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/history"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/reports"
	"github.com/holdfast-io/holdfast/scenarios"
)

// spec is what the configuration says of the lock.
func (c Config) spec(test string) impl.Spec {
	e := impl.Spec{
		Name: lockName, About: "the lock that " + test + " builds", New: c.New, Package: c.home,
		Quorum: c.Quorum || c.Suite == SuiteQuorum, Fair: c.Fair, Drift: c.Drift,
	}
	if c.Reentrant {
		e.Promises.Reentrant = "yes"
	}
	if c.Renews {
		e.Abilities = []string{impl.AbilityRenews}
	}
	return e
}

// entry describes the lock to the harness. What its leases can do is found out
// in a short calm run: the checks have to know it before they judge.
func (c Config) entry(t *testing.T) (impl.Spec, error) { return c.look(c.spec(t.Name()), t.Logf) }

// look plays the run. It logs what the user should know.
func (c Config) look(e impl.Spec, log func(format string, args ...any)) (impl.Spec, error) {
	s, err := scenarios.Load("calm")
	if err != nil {
		return e, err
	}
	s.Expect, s.Locks = nil, nil
	run, h, f := c.try(s, e, trialName)
	if why := c.crew.stays(); why != nil && !errors.Is(why, errAsked) {
		log("holdfast: the runs are played in this process, which a lock that panics ends: %v", why)
	}
	if f.Unbuilt == errEnded.Error() { // what it said before is below the first line
		_, said, _ := strings.Cut(run.Error, "\n")
		f.Unbuilt = strings.TrimSpace(f.Unbuilt + "\n" + said)
	}
	if f.Unbuilt != "" {
		return e, fmt.Errorf("the lock could not be built: %s", f.Unbuilt)
	}
	if f.NoLease {
		return e, impl.ErrNoLease
	}
	if verdict.StoodStill(run) { // as it would in nearly all others, and go test would say ok
		if long, _ := c.longWork(e); !f.Granted || verdict.StoodStill(long) {
			return e, fmt.Errorf("nothing can be told of this lock. With nothing broken %s", run.Checks[0].Reason)
		}
	}
	if !f.Granted {
		return e, fmt.Errorf("the lock was never granted with nothing broken: %s", cmp.Or(f.Refused, conduct(run), run.Error, "no acquire returned"))
	}
	if n := nodesAsked(h); e.Quorum && len(n) == 1 {
		return e, fmt.Errorf("this lock uses one node, %s, and a quorum of several is asked for: use SuiteLease or SuiteFenced, and leave Quorum out", n[0])
	}
	if f.Tied || reports.Stand(run) == reports.Surprise && c.lasts(s, e) {
		return e, errTied
	}
	if c.crew != nil && h != nil && !slices.ContainsFunc(run.Checks, broke) {
		c.crew.habits = demonstrate.Habits(run, h)
	}
	if !c.Renews && c.renews(e) {
		f.Abilities = append(f.Abilities, impl.AbilityRenews)
	}
	if c.crew.stays() == nil { // where those who play the runs look
		writeFound(filepath.Join(c.crew.Dir, foundFile), f)
	}
	return f.in(e), nil
}

// broke says that a check found something in the trial, beside which no experiment shows
// anything new. Nobody knows yet whether the lock has fences.
func broke(r checker.Result) bool { return r.Verdict == checker.Violation && r.Name != checks.Fencing }

// renews says whether a lock is seen to renew its leases in work that outlives them.
func (c Config) renews(e impl.Spec) bool {
	_, h := c.longWork(e)
	return h != nil && checker.Renews(h)
}

// longWork plays such work, with nothing broken.
func (c Config) longWork(e impl.Spec) (reports.Run, *history.History) {
	s, err := scenarios.Load("slow-work")
	if err != nil {
		return reports.Run{}, nil
	}
	s.Expect, s.Locks = nil, nil
	run, h, _ := c.try(s, e, trialName)
	return run, h
}

// errTied is told of a lock whose lease ends with the context of the call that got it.
var errTied = errors.New("your lease ended when Acquire returned: the context that Acquire gets ends then. " +
	"Let what keeps the lease alive live as long as env.Context, or until Release")

// lasts says whether a lock that breaks with nothing broken holds when the contexts of
// its calls never end.
func (c Config) lasts(s *scenarios.Scenario, e impl.Spec) bool {
	run, _, _ := c.try(s, e, lastingName)
	return reports.Stand(run) == reports.AsExpected
}

// try plays a run that finds out what the lock can do.
func (c Config) try(s *scenarios.Scenario, e impl.Spec, name string) (reports.Run, *history.History, found) {
	p := &probe{lasting: name == lastingName}
	e.Name, e.New = name, p.wrap(c.New)
	run, h := c.crew.play(s, e, c.usual(1))
	if c.crew.stays() == nil {
		f, err := readFound(filepath.Join(c.crew.Dir, foundFile))
		if err != nil && run.Error == "" && conduct(run) == "" {
			run.Error = err.Error()
		}
		return run, h, f
	}
	return run, h, p.found
}

// conduct is what a run says of a lock that ended it.
func conduct(run reports.Run) string {
	if c, bad := verdict.Misconduct(run); bad {
		return c.Violations[0].Summary + "\n" + c.Reason
	}
	return ""
}
