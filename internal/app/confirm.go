package app

import (
	"fmt"
	"slices"

	"github.com/holdfast-io/holdfast/internal/pipeline/judge"
)

func (s *search) has(kind string) bool {
	return slices.ContainsFunc(s.findings, func(f *Finding) bool { return f.Violation().Kind == kind })
}

// covers reports whether a kind of finding is known, or is likely to be a known bug seen less
// clearly: a race shows under most faults, because most faults also delay a worker.
func (s *search) covers(kind string) bool {
	generic := kind == "race" || kind == "interrupted"
	return s.has(kind) || generic && slices.ContainsFunc(races, s.has)
}

// races are the kinds of bug that need nothing but a delay.
var races = []string{"race", "write-after-release", "write-without-lock"}

// counts reports whether a finding is severe enough to fail the test.
func (s *search) counts(f *Finding) bool { return s.Fenced || f.isBug() }

// fails reports whether it does: no baseline accepts it.
func (s *search) fails(f *Finding) bool {
	return s.counts(f) && s.acceptedKind(f) == ""
}

// maxAttempts bounds the confirmations of one kind of finding under one kind of fault.
const maxAttempts = 2

// consider confirms a failing run and adds it to the findings, unless its cause is known.
func (s *search) consider(run judge.Run, p Plan) error {
	kind := run.Checks[0].Kind
	if kind == "" {
		return nil
	}
	if !judge.Has(s.coverage.Unreported, identity(run)) {
		s.coverage.Unreported = append(s.coverage.Unreported, identity(run))
	}
	attempt := fmt.Sprint(kind, p.scenario(), p.Fault == Reorder, p.Earlier.Fault)
	if s.covers(kind) || s.attempts[attempt] == maxAttempts || s.postpone(&Finding{Run: run, Plan: p}) {
		return nil
	}
	s.attempts[attempt]++
	f, err := s.confirm(&Finding{Run: run, Plan: p})
	if f != nil && !s.covers(f.Violation().Kind) {
		s.add(f)
	}
	return err
}

func (s *search) add(f *Finding) {
	f.Run.Repeat = s.Replay(&f.Plan)
	if slices.Contains(races, f.Violation().Kind) {
		s.findings = slices.DeleteFunc(s.findings, func(o *Finding) bool { return o.Violation().Kind == "race" })
	}
	s.findings = append(s.findings, f)
	if s.Found != nil && s.fails(f) {
		s.Found(f)
	}
}

// confirm repeats a failure with programs that start afresh. It returns nil if the failure does
// not occur again. One that counts is shrunk first, and gets source lines.
func (s *search) confirm(f *Finding) (*Finding, error) {
	type attempt struct {
		plan   Plan
		locate bool
	}
	var attempts []attempt
	if s.counts(f) || s.Limits {
		smallest, err := s.shrink(f)
		if err != nil {
			return s.interrupted(f), err
		}
		if smallest.String() != f.Plan.String() {
			attempts = append(attempts, attempt{smallest, true})
		}
		attempts = append(attempts, attempt{f.Plan, true})
	}
	// Looking for source lines may itself change the order of threads.
	for _, a := range append(attempts, attempt{f.Plan, false}) {
		confirmed, trace, err := s.runFresh(a.plan, a.locate)
		if err != nil {
			return s.interrupted(f), err
		}
		if confirmed == nil {
			continue
		}
		if ok, err := s.checkIsSteady(confirmed, trace); !ok && s.ctx.Err() == nil {
			return nil, err
		}
		return confirmed, nil
	}
	if err := s.compareCopies(f.Plan); err != nil {
		return nil, err
	}
	s.notRepeated(f, "a failure did not occur again")
	return nil, nil
}

// interrupted returns a finding that the user did not leave the time to confirm, or else nil.
func (s *search) interrupted(f *Finding) *Finding {
	if s.ctx.Err() == nil {
		return nil
	}
	f.Run.Checks[0].Violations[0].Summary += " The search was interrupted before a fresh start could confirm this."
	return f
}

// runFresh runs a plan without copies, and returns its finding, if any.
func (s *search) runFresh(p Plan, locate bool) (*Finding, *Trace, error) {
	t := s.freshTask(p)
	t.Setting.Locate = locate
	run, trace, err := s.observe(t)
	if err != nil || run.Checks[0].Kind == "" {
		return nil, trace, err
	}
	f := &Finding{Run: run, Plan: p}
	if locate || s.counts(f) {
		f.illustrate(examine(trace, &s.profile))
	}
	return f, trace, nil
}

// checkIsSteady reports whether the check's failure depends on the plan: it fails once more, and
// then passes where it has passed before. Otherwise the check fails by chance, or data is left
// over from other runs.
func (s *search) checkIsSteady(f *Finding, trace *Trace) (bool, error) {
	if trace.Broken == "" || trace.Repeated >= 0 || !s.counts(f) {
		return true, nil
	}
	_, again, err := s.observe(s.task(f.Plan))
	if err == nil && again.Broken == "" {
		if err = s.compareCopies(f.Plan); err == nil {
			s.notRepeated(f, "the check both failed and passed")
		}
		return false, err
	}
	if err != nil || s.control == nil {
		return err == nil, err
	}
	if _, again, err = s.observe(s.task(*s.control)); err == nil && again.Broken != "" {
		s.unproven = unrepeatable + "the check has passed without a fault, and now fails in the same run: " + oneLine(again.Broken)
		return false, errStop
	}
	return err == nil, err
}

const unrepeatable = "equal runs have different results, perhaps because the setup does not reset all data: "

// notRepeated records that a failure occurs only sometimes.
func (s *search) notRepeated(f *Finding, what string) {
	text := what + " in " + s.Replay(&f.Plan)
	if s.counts(f) {
		s.unproven = unrepeatable + text
	} else {
		s.omit("a design limit that was not confirmed: " + text)
	}
}
