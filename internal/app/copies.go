package app

import (
	"slices"
	"time"
)

// clockShift changes every field of a date and a time of day.
const clockShift = 397*24*time.Hour + time.Hour + time.Minute + time.Second

// clockShifts go back first. Otherwise the copy of a scheduler would work through a year of missed times.
var clockShifts = []time.Duration{-clockShift, clockShift}

// probeCopies finds the programs that use what the clock showed before they were copied. It runs
// a plan long before and long after the originals started.
func (s *search) probeCopies(p Plan) error {
	if s.Requests > 0 {
		p.Starts = p.Starts[:1]
	}
	// These start at so few different times that an original for each costs less than the probes.
	if s.Requests > 0 || s.profile.Endless {
		s.uncopied.LateWorkers = true
	}
	for _, shift := range clockShifts {
		if s.uncopied.LateWorkers {
			break
		}
		if err := s.probe(s.clockProbe(p, shift)); err != nil {
			return err
		}
	}
	if !s.uncopied.LateWorkers && s.uncopied.LatePoint == 0 { // all runs use the originals that were probed
		return nil
	}
	onTime := &comparison{search: s, plan: p}
	for _, onTime.commandShift = range clockShifts {
		if err := s.probe(onTime); err != nil {
			return err
		}
	}
	return nil
}

func (s *search) probe(c *comparison) error {
	if s.outOfTime() && !s.suspicious {
		return errStop
	}
	return s.restrictCopies(c)
}

// probePlan returns a plan in which a worker gets the lock. Workers that start together may split
// the servers of a quorum between them, so that none does.
func (s *search) probePlan(alone *Trace) Plan {
	plans := s.calmPlans(alone)
	if hasQuorum(s.profile.Locks) {
		return plans[len(plans)-1]
	}
	return plans[0]
}

// samplePlans returns the plans with faults that are also run without copies: the one with the
// longest pause, and one with a signal.
func samplePlans(plans []Plan) (samples []Plan) {
	for _, match := range []func(Fault) bool{Fault.pauses, func(f Fault) bool { return f == Terminate }} {
		var longest *Plan
		for i, p := range plans {
			if match(p.Fault) && (longest == nil || p.For > longest.For) {
				longest = &plans[i]
			}
		}
		if longest != nil {
			samples = append(samples, *longest)
		}
	}
	return samples
}

// compareCopies returns errCopiesDiffer if the copies in use do not behave like fresh starts in a plan.
func (s *search) compareCopies(p Plan) error { return s.compare(&comparison{search: s, plan: p}) }

func (s *search) compare(c *comparison) error {
	before := s.uncopied
	if err := s.restrictCopies(c); err != nil || s.uncopied == before {
		return err
	}
	return errCopiesDiffer
}

// restrictCopies gives up as few copies as are needed for a run to equal one without any.
func (s *search) restrictCopies(c *comparison) error {
	if s.uncopied == noCopies {
		return nil
	}
	if equal, err := c.equalsFresh(s.uncopied); equal || err != nil {
		return err
	}
	candidates := c.restrictions(s.uncopied)
	last := candidates[len(candidates)-1]
	tried := []Uncopied{s.uncopied, last} // the last has no copy to compare
	for _, candidate := range candidates {
		if slices.Contains(tried, candidate) {
			continue
		}
		tried = append(tried, candidate)
		if equal, err := c.equalsFresh(candidate); equal || err != nil {
			s.restrictTo(candidate)
			return err
		}
	}
	s.restrictTo(last)
	return nil
}

// restrictions returns the ways to copy less than u allows, the cheapest first.
func (c *comparison) restrictions(u Uncopied) []Uncopied {
	noClones, noCommands := u, u
	noClones.Databases = true
	noCommands.Commands = true
	all := []Uncopied{noClones, noCommands}
	for _, back := range []int{1, 2, 4} { // further back, a copy saves little
		u.LatePoint = c.point - back
		if c.shift != 0 && u.LatePoint > 0 {
			all = append(all, u)
		}
	}
	u.LatePoint = 0
	u.LateWorkers = true
	u.Workers = u.Workers || c.shift == 0
	all = append(all, u)
	u.Commands = true
	all = append(all, u)
	u.Databases = true
	return append(all, u)
}

func (s *search) restrictTo(u Uncopied) {
	if u.Databases && !s.uncopied.Databases && s.Slow != nil {
		s.Slow("runs are sequential, because they differ in a clone of the database; see docs/how-to/applications.md#use-all-cores")
	}
	s.uncopied = u
}

// comparison compares runs of one plan. They are not judged, and not counted.
type comparison struct {
	search *search
	plan   Plan
	// shift is [Setting.Shift], and commandShift [Setting.CommandShift].
	shift, commandShift time.Duration
	// point is [Trace.CopyPoint] of the latest run with copies.
	point int
	// fresh has the fingerprints of up to two runs without copies.
	fresh [][]string
}

func (c *comparison) shifted(t task) task {
	t.Setting.Shift, t.Setting.CommandShift = c.shift, c.commandShift
	return t
}

func (c *comparison) run(t task) (*Trace, error) {
	t.Setting.Fingerprinted = true
	_, trace, err := c.search.execute(c.shifted(t))
	return trace, err
}

// equalsFresh reports whether a run with copies does what one without does. What differs between
// two fresh runs, such as the values of a database's sequence, is not compared.
func (c *comparison) equalsFresh(u Uncopied) (bool, error) {
	copied, err := c.run(c.search.taskWith(c.plan, u))
	if err != nil || !copied.Copied && copied.Fingerprint != nil {
		return err == nil, err
	}
	c.point = copied.CopyPoint
	for i := range 2 {
		if i == len(c.fresh) {
			fresh, err := c.run(c.search.freshTask(c.plan))
			if err != nil {
				return false, err
			}
			c.fresh = append(c.fresh, fresh.Fingerprint)
		}
		if len(copied.Fingerprint) != len(c.fresh[i]) {
			break
		}
		if agree(copied.Fingerprint, c.fresh[0], c.fresh[i]) {
			return true, nil
		}
	}
	return false, nil
}

// agree reports whether a fingerprint equals two others of its length wherever those are equal.
func agree(got, first, second []string) bool {
	for i := range got {
		if got[i] != first[i] && first[i] == second[i] {
			return false
		}
	}
	return true
}
