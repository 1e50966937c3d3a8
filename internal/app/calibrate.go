package app

import (
	"cmp"
	"slices"
	"strings"
	"time"
)

const (
	// firstStop is how long one worker runs at first, and patientStop how long it may run before
	// it is taken for one that never ends. Such workers then run for defaultFor.
	firstStop, patientStop, defaultFor = 5 * time.Minute, 70 * time.Minute, 2 * time.Minute
)

// calibrate runs the application without faults. It fills in the profile, adds any finding, and
// returns the requests at which faults are to be injected.
func (s *search) calibrate() ([]point, error) {
	alone, err := s.runAlone()
	if err != nil {
		return nil, err
	}
	if err := s.probeCopies(s.probePlan(alone)); err != nil {
		return nil, err
	}
	others, err := s.runOtherCommands(alone.Plan)
	if err != nil {
		return nil, err
	}
	var calm []*Trace
	for _, p := range s.servicePlans(s.calmPlans(alone)) {
		t, err := s.learn(s.task(p))
		if err != nil {
			return nil, err
		}
		calm = append(calm, t)
	}
	if err := s.measureDemands(alone, calm); err != nil {
		return nil, err
	}
	all := append([]*Trace{alone}, calm...)
	if err := s.checkWorkers(all); err != nil {
		return nil, err
	}
	s.weighEvidence(all)
	for _, t := range all {
		if len(t.Plan.Starts) < s.profile.Needed || s.Only != nil && s.unproven == "" || len(s.findings) > 0 {
			continue
		}
		if err := s.considerCalm(t); err != nil {
			return nil, err
		}
	}
	if err := s.weighRequests(slices.Concat(all, others)); err != nil {
		return nil, err
	}
	if err := s.weighMatches(all); err != nil {
		return nil, err
	}
	s.planner.sigterm = slices.ContainsFunc(all, func(t *Trace) bool { return t.HandlesSIGTERM })
	s.alone = alone
	for _, t := range slices.Concat(all, others) {
		s.second.learn(t)
	}
	err = s.tryExtension()
	return s.faultPoints(others, calm), err
}

// faultPoints returns the requests that get faults, given the runs of a service's other commands
// and those of calmPlans.
func (s *search) faultPoints(others, calm []*Trace) []point {
	runs := slices.Concat([]*Trace{s.alone}, others, calm[:1])
	if s.profile.Endless || s.Workers == 1 {
		runs = runs[1:] // a scheduler or a consumer has its rivals from the start
	}
	var sources []evidence
	for _, t := range runs {
		sources = append(sources, examine(t, &s.profile))
	}
	if s.profile.Endless && len(calm) > 1 {
		return withStaggered(sources, examine(calm[1], &s.profile))
	}
	return points(sources...)
}

// considerCalm judges a run without faults by the complete profile.
func (s *search) considerCalm(t *Trace) error {
	return s.consider(verdict(s.task(t.Plan).job(s.Name), t, &s.profile), t.Plan)
}

// learn runs a plan without faults and adds to the profile.
func (s *search) learn(t task) (*Trace, error) {
	if s.outOfTime() && !s.suspicious {
		return nil, errStop
	}
	run, trace, err := s.observe(t)
	if err != nil {
		return nil, err
	}
	s.keys.learn(&s.profile, trace)
	s.wroteKeys = s.wroteKeys || slices.ContainsFunc(trace.Events, func(e Event) bool { return e.Kind == "redis" && e.Write })
	if run.Checks[0].Kind != "" || len(t.Plan.Starts) == 1 && trace.Exits[0].Status != 0 {
		s.suspicious = true
	}
	if trace.Broken == "" && s.control == nil {
		s.control = &t.Plan
	}
	return trace, nil
}

// runAlone runs one worker, and finds out whether it ends.
func (s *search) runAlone() (*Trace, error) {
	plan := Plan{Starts: staggered(1, 0, 0), Stop: cmp.Or(s.For, firstStop)}
	requirement := s.requireRequests
	if s.Requests > 0 {
		plan.Stop, requirement = max(s.For, firstStop), s.requireResponse
	}
	t, err := s.learn(s.freshTask(plan))
	if err == nil {
		err = requirement(t)
	}
	if err != nil {
		return nil, err
	}
	if t.Exits[0].Stopped && s.For == 0 && len(t.Events)*int(patientStop/firstStop) < MaxEvents/2 {
		plan.Stop = patientStop
		if t, err = s.learn(s.freshTask(plan)); err != nil {
			return nil, err
		}
	}
	// A program that only forgets to close its connections is not waiting for more work.
	s.profile.Endless = t.Exits[0].Stopped && (s.For > 0 || t.last(1) > plan.Stop/2)
	if t.Exits[0].Stopped && s.For == 0 {
		limit := "its first " + seconds(t.last(1))
		if s.profile.Endless {
			plan.Stop, limit = defaultFor, "its first 2 minutes"
		}
		s.omit("what the program does after " + limit + ": it does not end, and --for sets no other time")
	}
	s.planner.stop = plan.Stop
	if plan.Stop != t.Plan.Stop || len(s.profile.Files) > 0 { // reads of these files are now seen too
		if t, err = s.learn(s.freshTask(plan)); err != nil {
			return nil, err
		}
	}
	// Only the first start fills a cache. If reads of it counted as requests, a plan would mean
	// something else on a new machine.
	if len(t.Files) < len(s.profile.Files) {
		s.profile.Files = t.Files
		if t, err = s.learn(s.freshTask(plan)); err != nil {
			return nil, err
		}
	}
	s.profile.Constants = constants(t)
	s.profile.Duration, s.profile.Work = t.last(1), findLocks(t, &s.profile).work(t, 1)
	if t.Served {
		s.profile.Duration = t.handlingTime()
	}
	if t.Served && s.For == 0 {
		s.omit("work that a handler postpones by over a minute")
	}
	return t, nil
}

// calmPlans returns the ways in which workers meet without a fault: all at once, one after the
// other, during the first one's critical section, and when its lease has ended while it works.
func (s *search) calmPlans(alone *Trace) (plans []Plan) {
	arrivals := [][]time.Duration{staggered(s.Workers, 0, 0)}
	l := findLocks(alone, &s.profile)
	if s.profile.Endless && s.Workers > 1 && len(l.holds) > 0 { // as in a deployment
		h := l.holds[0]
		gap := min(min(h.to, s.planner.stop)-h.from, cmp.Or(h.ttl, forever), 20*time.Second) / time.Duration(s.Workers)
		arrivals = append(arrivals, staggered(s.Workers, h.from+gap, gap))
	} else if !s.profile.Endless && s.Workers > 1 {
		turn := s.profile.Duration + 10*time.Millisecond
		arrivals = append(arrivals, staggered(s.Workers, turn, turn), staggered(s.Workers, turn/2, turn/2))
	}
	outlasted := func(h *hold) bool {
		return h.from >= 0 && h.how == expired && h.to < s.profile.Duration && (!s.profile.Endless || s.profile.Locks[keyPattern(h.key)].Released)
	}
	if i := slices.IndexFunc(l.holds, outlasted); i >= 0 && s.Workers > 1 {
		arrivals = append(arrivals, staggered(s.Workers, l.holds[i].to-l.holds[i].from+5*time.Millisecond, 10*time.Millisecond))
	}
	if !s.profile.Endless && s.Workers > 1 && s.profile.Duration < nextSecond && slices.ContainsFunc(l.holds, isDatedMarker) {
		arrivals = append(arrivals, staggered(s.Workers, nextSecond, 10*time.Millisecond))
	}
	for _, starts := range arrivals {
		p := Plan{Starts: starts}
		p.Stop = s.planner.end(p)
		plans = append(plans, p)
	}
	return plans
}

// nextSecond is by how much machines easily differ when they start the same scheduled job.
const nextSecond = 1100 * time.Millisecond

// isDatedMarker reports whether a key marks a job as done for over a minute, and has the time in
// its name. If that is precise to the second, a worker that is a little late uses another key.
func isDatedMarker(h *hold) bool {
	isDated := strings.Contains(h.key, Epoch.Format("2006")) || timestamp.MatchString(h.key)
	return isDated && h.how != released && h.ttl > time.Minute
}

// measureDemands finds out how many workers must do their work for the invariant to hold.
func (s *search) measureDemands(alone *Trace, calm []*Trace) error {
	if alone.Broken != "" && alone.Repeated < 0 && slices.ContainsFunc(calm, func(t *Trace) bool { return t.Broken == "" }) {
		s.profile.Needed = s.Workers
		return nil
	}
	none, err := s.learn(s.task(Plan{}))
	if err == nil && none.Broken != "" {
		s.profile.Needed, s.profile.Undone = 1, none.Verbatim
	}
	return err
}

// checkWorkers ends the search if the program does not work at all.
func (s *search) checkWorkers(calm []*Trace) error {
	alone := calm[0]
	fails := !slices.ContainsFunc(calm, func(t *Trace) bool {
		return slices.ContainsFunc(t.Exits, func(e Exit) bool { return e.Status == 0 })
	})
	damaged := slices.ContainsFunc(calm, func(t *Trace) bool { return t.Broken != "" && t.Verbatim != s.profile.Undone })
	neverPasses := s.checkNeverPasses(calm)
	damaged = damaged && !neverPasses && slices.ContainsFunc(alone.Events, func(e Event) bool { return e.Request > 0 })
	failure := s.withDirections(failureOf(alone, 1))
	switch {
	case fails && !damaged && (len(s.profile.Locks) == 0 || alone.Broken != ""):
		run := verdict(s.task(Plan{}).job(s.Name), &Trace{Error: failure, Struck: -1}, &s.profile)
		run.Repeat = s.Replay(nil)
		s.problem = &run
		return errStop
	case fails:
		s.unproven = failure // unless these runs show a bug
	case neverPasses:
		s.unproven = "the check never passes: it fails with no workers, with one, and with several, so it shows nothing about the lock. " +
			"With one worker: " + s.withDirections(oneLine(alone.Broken))
		if i := slices.IndexFunc(calm, func(t *Trace) bool { return t.Repeated >= 0 }); i >= 0 { // --once needs no check
			return cmp.Or(s.considerCalm(calm[i]), errStop)
		}
		return errStop
	}
	return nil
}

// checkNeverPasses reports whether the check fails whatever the workers do, and the run of one
// worker shows no reason for that. A check with a typo behaves in the same way.
func (s *search) checkNeverPasses(calm []*Trace) bool {
	if s.profile.Undone == "" || calm[0].Repeated >= 0 || slices.ContainsFunc(calm, func(t *Trace) bool { return t.Broken == "" }) {
		return false
	}
	alone := examine(calm[0], &s.profile)
	return alone.explain().kind == "race" && !alone.takesLockForData()
}

// takesLockForData reports whether a holder asks whether its own lock's key exists, which is no
// test of ownership, and then does no work.
func (v evidence) takesLockForData() bool {
	return !v.Worked && slices.ContainsFunc(v.Accesses, func(a Access) bool {
		return a.Cmd == "EXISTS" && a.Event >= 0 && slices.ContainsFunc(v.heldAt(v.Trace, a.Event), func(h *hold) bool { return h.key == a.Key })
	})
}

// tryExtension finds out whether a program that never ends may run longer, to recover from a
// fault. A check may count the runs of a scheduled job.
func (s *search) tryExtension() error {
	if !s.profile.Endless || len(s.findings) > 0 {
		return nil
	}
	t, err := s.learn(s.task(Plan{Starts: staggered(s.Workers, 0, 0), Stop: s.planner.stop + s.planner.extension()}))
	s.planner.extends = err == nil && t.Broken == "" && s.profile.Needed > 0
	return err
}
