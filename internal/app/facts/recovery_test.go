package facts

import (
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

func TestABriefProbeNeedNotMakeALateStepThatNoUsualRunMakes(t *testing.T) {
	const start, usualJob, latePoll = 1, 2, 3
	goal := &Goal{Progress: Progress{Writes: map[trace.Hash]bool{start: true, usualJob: true, latePoll: true}}}
	for site, at := range []time.Duration{time.Hour, time.Hour + time.Minute, time.Hour + 2*time.Minute} {
		goal.steps = append(goal.steps, trace.Event{At: at, Hashes: trace.Hashes{Site: trace.Hash(site + 1)}})
	}
	brief := goal.Within(time.Second, &trace.Trace{Events: []trace.Event{{Hashes: trace.Hashes{Site: usualJob}}}})
	made := Progress{Writes: map[trace.Hash]bool{start: true, usualJob: true}}
	if goal.Shortfall(made) == nil || brief.Shortfall(made) != nil {
		t.Error("only the whole goal should have the late poll")
	}
	delete(made.Writes, usualJob)
	if brief.Shortfall(made) == nil {
		t.Error("the brief goal lacks a late step of a usual run")
	}
}
