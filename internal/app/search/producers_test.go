package search

import (
	"strings"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/causes"
	"github.com/holdfast-io/holdfast/internal/app/options"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

func TestAdviseOnReplicas(t *testing.T) {
	doubled := func() *outcome {
		run := &trace.Trace{Events: make([]trace.Event, 3)}
		run.Replicas = []string{"tick.1", "tick.2", "worker.1"}
		for i := range run.Events {
			run.Events[i].Worker, run.Events[i].Verb = i+1, trace.Add
		}
		return &outcome{Trace: run, diagnosis: &causes.Diagnosis{Evidence: causes.Evidence{Culprit: 2}}}
	}
	if got := adviseOnReplicas(doubled(), nil); !strings.Contains(got, "--scale tick=1") {
		t.Errorf("got %q", got)
	}
	if got := adviseOnReplicas(doubled(), map[string]options.Program{"tick": {Replicas: new(2)}}); got != "" {
		t.Errorf("the user has chosen two replicas, and got %q", got)
	}
	for name, change := range map[string]func(*outcome){
		"a fault":         func(o *outcome) { o.Faults = make([]trace.Fault, 1) },
		"one replica":     func(o *outcome) { o.Events[1].Worker = 1 },
		"two programs":    func(o *outcome) { o.Replicas[1] = "other.1" },
		"other data":      func(o *outcome) { o.Events[1].Site = 7 },
		"a read":          func(o *outcome) { o.Events[1].Verb = trace.Read },
		"turns":           func(o *outcome) { o.Events[1].At = time.Minute },
		"a service":       func(o *outcome) { o.Events[0].Kind = trace.Received },
		"its own failure": func(o *outcome) { o.diagnosis.Culprit = 1 },
	} {
		o := doubled()
		change(o)
		if got := adviseOnReplicas(o, nil); got != "" {
			t.Errorf("%s: got %q", name, got)
		}
	}
}
