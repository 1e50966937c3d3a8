package app

import (
	"cmp"
	"slices"
	"time"
)

// Uncopied names the programs that start afresh in every run. The others may be copies of a
// program that has started once, which saves most of a run's time.
type Uncopied struct {
	// LateWorkers are those that start at another time of day than their original did.
	LateWorkers, Workers bool
	// Commands are the setup and the check.
	Commands bool
	// Databases are those of real servers, which are then not cloned.
	Databases bool
}

// MayCopy reports whether a worker, or with 0 a command, may be a copy.
func (s *Setting) MayCopy(worker int, late bool) bool {
	if worker == 0 {
		return !s.Fresh && !s.Uncopied.Commands
	}
	return !s.Fresh && !s.Uncopied.Workers && !(late && s.Uncopied.LateWorkers)
}

// FirstStart returns when a worker starts that is not late. Originals start then too.
func (s *Setting) FirstStart() time.Time {
	return Epoch.Add(cmp.Or(s.Began, time.Second) + time.Microsecond)
}

// clockShift changes every field of a date and a time of day.
const clockShift = 397*24*time.Hour + time.Hour + time.Minute + time.Second

// probeCopies finds the programs that use what the clock showed before they were copied. It runs
// a plan long before and long after the originals started. In the other order, the copy of a
// scheduler would first work through a year of missed times.
func (s *search) probeCopies(p Plan) error {
	if s.Requests > 0 { // replicas always start on time, so only the commands need the probes
		s.uncopied.LateWorkers = true
		p.Starts = p.Starts[:1]
	}
	for _, shift := range []time.Duration{-clockShift, clockShift} {
		if s.outOfTime() && !s.suspicious {
			return errStop
		}
		if err := s.restrictCopies(p, shift); err != nil {
			return err
		}
	}
	if s.uncopied.LateWorkers { // the probes have shown nothing about the others
		return s.restrictCopies(p, 0)
	}
	return nil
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
func (s *search) compareCopies(p Plan) error {
	before := s.uncopied
	if err := s.restrictCopies(p, 0); err != nil || s.uncopied == before {
		return err
	}
	return errCopiesDiffer
}

// restrictCopies gives up as few copies as are needed for a run to equal one without any.
func (s *search) restrictCopies(p Plan, shift time.Duration) error {
	noClones, noCommands, noWorkers := s.uncopied, s.uncopied, s.uncopied
	noClones.Databases = true
	noCommands.Commands = true
	noWorkers.LateWorkers = true
	noWorkers.Workers = noWorkers.Workers || shift == 0
	noPrograms := noWorkers
	noPrograms.Commands = true
	none := noPrograms
	none.Databases = true
	c := comparison{search: s, plan: p, shift: shift}
	var tried []Uncopied
	for _, candidate := range []Uncopied{s.uncopied, noClones, noCommands, noWorkers, noPrograms} {
		if candidate == none || slices.Contains(tried, candidate) {
			continue
		}
		tried = append(tried, candidate)
		if equal, err := c.equalsFresh(candidate); equal || err != nil {
			s.restrictTo(candidate)
			return err
		}
	}
	s.restrictTo(none)
	return nil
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
	shift  time.Duration
	// fresh has the fingerprints of up to two runs without copies.
	fresh [][]string
}

func (c *comparison) run(t task) (*Trace, error) {
	t.Setting.Shift, t.Setting.Fingerprinted = c.shift, true
	_, trace, err := c.search.execute(t)
	return trace, err
}

// equalsFresh reports whether a run with copies does what one without does. What differs between
// two fresh runs, such as the values of a database's sequence, is not compared.
func (c *comparison) equalsFresh(u Uncopied) (bool, error) {
	copied, err := c.run(c.search.taskWith(c.plan, u))
	if err != nil || !copied.Copied && copied.Fingerprint != nil {
		return err == nil, err
	}
	for i := range 2 {
		if i == len(c.fresh) {
			fresh, err := c.run(c.search.freshTask(c.plan))
			if err != nil {
				return false, err
			}
			c.fresh = append(c.fresh, fresh.Fingerprint)
		}
		if agree(copied.Fingerprint, c.fresh[0], c.fresh[i]) {
			return true, nil
		}
	}
	return false, nil
}

// agree reports whether a fingerprint equals two others wherever those are equal.
func agree(got, first, second []string) bool {
	if len(got) != len(first) || len(first) != len(second) {
		return false
	}
	for i := range got {
		if got[i] != first[i] && first[i] == second[i] {
			return false
		}
	}
	return true
}
