package explore

import "testing"

func TestTitleFollowsThePlanAndNotItsWording(t *testing.T) {
	atPoint := []fault{{kind: "x", at: point{struck: "y"}}}
	for name, c := range map[string]struct {
		group Group
		word  string
	}{
		"injection point": {Group{Faults: 1, best: plan{faults: atPoint}}, "after"},
		"timed fault":     {Group{Faults: 1, best: plan{faults: []fault{{timed: true}}}}, "after"},
		"pair":            {Group{Faults: 2}, "after"},
		"excused":         {Group{Faults: 1, Excused: true}, "after"},
		"usage":           {Group{Faults: 1, best: plan{faults: []fault{{kind: "x"}}}}, "with"},
		"drawn":           {Group{Faults: 1, best: plan{faults: atPoint, drawn: true}}, "with"},
	} {
		g := c.group
		g.Check, g.Kind, g.Cause = "exclusion", "broken", "x at y"
		if want := "exclusion: broken " + c.word + " x at y"; g.Title() != want {
			t.Errorf("%s: got %q, want %q", name, g.Title(), want)
		}
	}
}
