package bounds

import (
	"slices"
	"strings"
	"testing"
)

// decide returns the whole answer for a lock.
func decide(t *testing.T, lock Lock, flow string) *Result {
	t.Helper()
	search := New(lock)
	r := search.Verdict(t.Context(), parse(t, flow))
	search.AddCauses(t.Context(), r)
	search.AddRemedies(t.Context(), r)
	return r
}

// wantDecision compares the headings of the causes, and the settings of each remedy. It replays each cause, and
// searches each remedy again.
func wantDecision(t *testing.T, lock Lock, r *Result, causes, remedies []string) {
	t.Helper()
	var gotCauses, gotRemedies []string
	for _, c := range r.Causes {
		gotCauses = append(gotCauses, c.Heading())
		replay(t, lock, r.Bounds, &Answer{Harm: c.Harms[len(c.Harms)-1], Witness: c.Witness})
	}
	for _, remedy := range r.Remedies {
		var settings []string
		for _, c := range remedy.Changes {
			settings = append(settings, c.What)
		}
		gotRemedies = append(gotRemedies, strings.Join(settings, " + "))
		b, err := Parse("remedy.yaml", []byte(remedy.Confirmed.Bounds.File()))
		if again := New(lock).Verdict(t.Context(), b); err != nil || again.Verdict != NoHarmFound {
			t.Errorf("%v is no remedy: %v\n%s", remedy.Changes, err, again.Text())
		}
	}
	if !slices.Equal(gotCauses, causes) || !slices.Equal(gotRemedies, remedies) || len(r.Gaps) > 0 {
		t.Errorf("got the causes %q and the remedies %q\nwant %q and %q\n%s",
			gotCauses, gotRemedies, causes, remedies, r.Text())
	}
}

func TestCausesAndRemedies(t *testing.T) {
	for _, c := range []struct {
		name, lock, bounds string
		causes, remedies   []string
	}{
		{"two faults that add up are one cause", "basic", pauseAndStep,
			[]string{"a pause and a clock step (two holders, lost update)"},
			[]string{"TTL", "work", "pause", "clock step"}},
		{"two faults that each suffice are two", "basic",
			"work: 4s, pause: 12s, crash: {aof: none}, at-once: 1, harm: two-holders",
			[]string{"a pause (two holders)", "a crash (two holders)"},
			[]string{"crash downtime + TTL", "TTL + persistence (aof)", "crash downtime + pause"}},
		{"work that needs no fault hides no other cause", "basic", "work: 11s, crash: {aof: none}, harm: lost-update",
			[]string{"no fault at all (lost update)", "a crash (lost update)"},
			// A fence alone would refuse every write.
			[]string{"crash downtime + TTL", "TTL + fence", "TTL + persistence (aof)"}},
		{"a fence is enough against a lost update", "basic", "work: 1s, pause: 1h, harm: lost-update",
			[]string{"a pause (lost update)"}, []string{"fence", "pause"}},
		{"jobs that fail have remedies too", "basic+fence", "work: 12s, harm: lost-update" + guarded,
			nil, []string{"TTL", "work"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			lock := lockNamed(t, c.lock)
			wantDecision(t, lock, decide(t, lock, c.bounds), c.causes, c.remedies)
		})
	}
}

func TestALockThatFinishesNoJobDoesNotPass(t *testing.T) {
	for lock, why := range map[string]string{"basic+fence": "refuses", "redlock-checks": "gives up"} {
		r := New(lockNamed(t, lock)).Verdict(t.Context(), parse(t, "work: 1m, harm: lost-update"+guarded))
		if r.Verdict != NoProgress || r.ExitCode() == 0 || !strings.Contains(r.Unfinished, why) {
			t.Errorf("%s:\n%s", lock, r.Text())
		}
	}
}
