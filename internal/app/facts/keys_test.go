package facts_test

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/trace"
	"github.com/holdfast-io/holdfast/internal/testkit/textcase"
)

func TestKeys(t *testing.T) {
	textcase.Check(t, "testdata/keys", textcase.Views{
		"use": forEachLock(describeUse), "proof": forEachLock(describeProof), "guard": forEachLock(describeGuard),
		"focus": showFocus, "progress": showProgress, "joint": showJointProgress, "early": showEarlyProbes,
		"pools": showPools, "unfinished": showUnfinished,
	})
}

// forEachLock returns a view with one line for each lock of the profile.
func forEachLock(describe func(*facts.Facts, string) string) textcase.View {
	return func(f *facts.Facts) (lines []string) {
		for _, pattern := range slices.Sorted(maps.Keys(f.Profile.Locks)) {
			lines = append(lines, f.Profile.Locks[pattern].Example+": "+describe(f, pattern))
		}
		return lines
	}
}

func describeUse(f *facts.Facts, pattern string) string {
	lock, use := f.Profile.Locks[pattern], "marker"
	if lock.IsLease() {
		use = "lease"
	} else if lock.IsThrottle() {
		use = "throttle"
	}
	if lock.HandedOver {
		use += ", handed over"
	}
	return use
}

func describeProof(f *facts.Facts, pattern string) string {
	switch {
	case f.Profile.Locks[pattern].Proven:
		return "proven"
	case slices.ContainsFunc(f.LikelyLocks(), func(k trace.Key) bool { return k.Pattern == pattern }):
		return "likely"
	}
	return "not judged"
}

func describeGuard(f *facts.Facts, pattern string) string {
	guards := []string{"guards no work", "guards some work", "precedes checked work", "guards checked work"}
	return guards[f.Profile.Locks[pattern].Guard]
}

func showFocus(f *facts.Facts) []string {
	var keys []string
	for _, h := range f.Focused().Holds {
		keys = append(keys, h.Key.Shown)
	}
	return []string{
		"related to the invariant: " + joinDistinct(keys),
		fmt.Sprint("a lease guards checked work: ", f.Profile.HasGuardingLease()),
	}
}

func joinDistinct(texts []string) string {
	slices.Sort(texts)
	return cmp.Or(strings.Join(slices.Compact(texts), ", "), "nothing")
}

// describeSteps names each step of a progress by its first event in the run.
func describeSteps(f *facts.Facts, p facts.Progress) string {
	var steps []string
	for _, site := range slices.Concat(slices.Collect(maps.Keys(p.Writes)), slices.Collect(maps.Keys(p.Lines))) {
		steps = append(steps, f.Events[f.Find(func(e *trace.Event) bool { return e.Site == site })].Shown)
	}
	return joinDistinct(steps)
}

// showProgress shows what each worker has done since the last fault.
func showProgress(f *facts.Facts) (lines []string) {
	for worker := 1; worker <= len(f.Exits); worker++ {
		p := facts.ProgressOf(f.Trace, worker, f.Events[f.LastFault().Event].At)
		lines = append(lines, fmt.Sprintf("w%d: %s; succeeds: %t", worker, describeSteps(f, p), p.Succeeds))
	}
	return lines
}

func showJointProgress(f *facts.Facts) []string {
	return []string{"together: " + describeSteps(f, facts.JointProgress(f.Trace, f.Events[f.LastFault().Event].At))}
}

func showEarlyProbes(f *facts.Facts) []string {
	switch {
	case f.ProbesUseRealClock():
		return []string{"the probes are early for a real server"}
	case f.ProbesAreEarly():
		return []string{fmt.Sprintf("the probes are early until %.0f", f.LateExpiry().Seconds())}
	}
	return []string{"the probes are in time"}
}

func showPools(f *facts.Facts) []string {
	return []string{"pools: " + joinDistinct(facts.Pools(f.Trace))}
}

// showUnfinished shows the job that a run has left partway, and whether it keeps each probe away.
func showUnfinished(f *facts.Facts) []string {
	job := f.Unfinished()
	if job == nil {
		return []string{"unfinished: nothing"}
	}
	lines := []string{
		"unfinished: " + textcase.Event(f, job.Write),
		fmt.Sprint("may have had its effect: ", job.HasEffect),
	}
	for probe := f.Workers + 1; probe <= len(f.Exits); probe++ {
		lines = append(lines, fmt.Sprintf("keeps w%d away: %t", probe, f.KeepsAway(job, probe)))
	}
	return lines
}
