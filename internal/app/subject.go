package app

import (
	"cmp"
	"context"
	"encoding/json"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/cluster"
	"github.com/holdfast-io/holdfast/internal/pipeline/engine"
	"github.com/holdfast-io/holdfast/internal/pipeline/judge"
	"github.com/holdfast-io/holdfast/store"
)

// task is the content of a job.
type task struct {
	// Options tell a worker process which application to build.
	Options json.RawMessage
	Plan    Plan
	Setting Setting
	// Exclusive is true if runs share data, so that only one can happen at a time.
	Exclusive bool
}

func (t task) job(name string) store.Job {
	text, _ := json.Marshal(t) // it has only plain fields
	return store.Job{
		Scenario: judge.SearchPrefix + t.Plan.scenario(), Lock: name, World: string(cluster.Sim), Topology: string(t.Setting.Topology),
		Seed: t.Setting.Seed, Inline: string(text),
	}
}

// Subject runs the jobs of a [Search]. It implements [engine.Subject].
type Subject struct {
	// Build returns the application for a search's options. It is called for every job.
	Build func(ctx context.Context, options json.RawMessage) (*App, error)
	// StallLimit, if set, is the real time after which a run is abandoned with its goroutines.
	StallLimit time.Duration
}

// The figures of the invariant's result, each 0 or 1.
const (
	figureTaken     = "lock_taken"
	figureContended = "lock_contended"
	figureUndone    = "work_undone"
	figureMatched   = "once_matched"
	figureStruck    = "fault_struck"
)

// Execute implements [engine.Subject].
func (s Subject) Execute(ctx context.Context, r engine.Request) engine.Result {
	var t task
	err := json.Unmarshal([]byte(r.Job.Inline), &t)
	var a *App
	if err == nil {
		a, err = s.Build(ctx, t.Options)
	}
	if err != nil {
		return engine.Result{Run: s.Crashed(r, err)}
	}
	began := time.Now()
	t.Setting.Context = ctx
	trace := s.run(a, t)
	result := engine.Result{Run: verdict(r.Job, trace, &t.Setting.Profile)}
	result.WallSeconds = time.Since(began).Seconds()
	result.Observed, _ = json.Marshal(trace) // it has only plain fields
	return result
}

func (s Subject) run(a *App, t task) *Trace {
	if s.StallLimit == 0 {
		return a.Run(t.Plan, t.Setting)
	}
	done := make(chan *Trace, 1)
	go func() { done <- a.Run(t.Plan, t.Setting) }()
	select {
	case trace := <-done:
		return trace
	case <-time.After(s.StallLimit):
		return &Trace{Struck: -1, Unknown: "virtual time cannot advance: a goroutine computes without end, waits for a sync.Mutex that is " +
			"held across a network call or a sleep (as in database/sql when a transaction times out), or waits for something outside the " +
			"simulation, such as a real server. See docs/how-to/go-services.md"}
	}
}

// Crashed implements [engine.Subject].
func (Subject) Crashed(r engine.Request, err error) judge.Run {
	return verdict(r.Job, &Trace{Error: err.Error(), Struck: -1}, &Profile{})
}

// Needs implements [engine.Subject].
func (Subject) Needs(j store.Job) engine.Needs {
	var t struct{ Exclusive bool }
	_ = json.Unmarshal([]byte(j.Inline), &t)
	if t.Exclusive { // Execute reports a malformed job
		return engine.Needs{Program: j.Lock, Parallel: 1}
	}
	return engine.Needs{Program: j.Lock}
}

// Reusable implements [engine.Subject].
func (Subject) Reusable(_ store.Job, run judge.Run) bool { return run.Error == "" }

// verdict judges a trace.
func verdict(j store.Job, t *Trace, p *Profile) judge.Run {
	v := examine(t, p)
	result := checker.Result{Name: judge.InvariantCheck, Verdict: checker.Pass, Applies: true, Reason: strings.Join(t.Remarks, "\n"), Figures: map[string]float64{}}
	taken, contended := v.usage(t)
	contended = contended && (t.Plan.Fault == NoFault || t.Plan.scenario() == pauseScenario && !t.Plan.hasTwoFaults()) // not a retry that meets its own key
	undone := t.Error == "" && v.onlyUndone()
	for name, is := range map[string]bool{
		figureTaken: taken, figureContended: contended, figureUndone: undone, figureMatched: !t.Unmatched, figureStruck: t.Struck >= 0,
	} {
		if is {
			result.Figures[name] = 1
		}
	}
	if t.Unknown != "" || t.Error != "" {
		result.Verdict, result.Reason = checker.Unknown, cmp.Or(t.Unknown, t.Error)
	} else if c := v.explain(); c != nil {
		result.Verdict, result.Kind, result.Reason, result.Violations = checker.Violation, c.kind, t.Broken, []checker.Found{v.found(c)}
	}
	run := judge.Run{
		Scenario: j.Scenario, Lock: j.Lock, World: j.World, Topology: topologyName(cluster.Topology(j.Topology)), Seed: j.Seed, TTLNanos: int64(p.ttl()),
		Expected: map[string]string{}, HistorySHA256: t.Digest(), Ops: len(t.Events), Checks: []checker.Result{result},
	}
	if t.Unknown == "" {
		run.Error = t.Error
	}
	if n := len(t.Events); n > 0 {
		run.VirtualSeconds = t.Events[n-1].At.Seconds()
	}
	return judge.Conclude(run)
}

func (v evidence) found(c *cause) checker.Found {
	v = v.withDatabaseLocks()
	d := v.diagnose(c)
	f := checker.Found{Kind: c.kind, Ops: []int{}, Summary: d.facts, Severity: d.severity, Title: d.title, Fix: d.fix, Schedule: v.schedule(d)}
	if v.Plan.Shared {
		f.Summary = strings.TrimSpace(f.Summary + " All requests went to one replica.")
	}
	if v.Unattributed {
		f.Summary = strings.ReplaceAll(f.Summary, "w1", anyWorker) + " Its steps could not be told apart by request, and are shown as " + anyWorker + "."
	}
	if d.culprit >= 0 {
		f.Ops = []int{d.culprit}
		if line := v.culpritLine(d.culprit); line != "" {
			f.Calls = []string{line}
		}
	}
	return f
}
