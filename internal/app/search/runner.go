package search

import (
	"context"
	"errors"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// Job is one run that the search asks for.
type Job struct {
	Plan plan.Plan
	// Fresh forbids all shortcuts.
	Fresh bool `json:",omitempty"`
	// Exact forbids only the fast-forwarding of idle time; see [trace.Disturbances.FastForwards].
	Exact bool `json:",omitempty"`
	// Locate asks for source lines even where they are costly.
	Locate bool `json:",omitempty"`
	// Reseeded changes the workers' random numbers. The setup's random numbers stay the same.
	Reseeded bool `json:",omitempty"`
	// Shifted changes every field of the date and the time of day. It is for a fresh run.
	Shifted bool `json:",omitempty"`
	// Experiment changes the run of the plan.
	Experiment trace.Experiment `json:",omitzero"`
}

// Batch is a list of jobs that may run in parallel.
type Batch struct {
	Jobs []Job
	// Profile is what the search knows about the application so far.
	Profile *facts.Profile
	// Deadline, if set, is when no further job starts.
	Deadline time.Time
	// Done, if set, is called after each run, one at a time.
	Done func()
}

// Runner executes runs.
type Runner interface {
	// Run returns the trace of each job. A trace is nil if the deadline or ctx has prevented its run.
	Run(ctx context.Context, b Batch) []*trace.Trace
}

// Shortcuts is implemented by a runner that speeds up runs in ways that could change them, such as copying a
// started process. A fresh run takes no shortcut. A shortcut must never change a verdict, so the search has
// the runner test its shortcuts wherever a verdict depends on them. Each method returns nil, [ErrRestart] or
// [ErrAbandoned].
type Shortcuts interface {
	// Calibrate chooses the shortcuts that the application allows, with a plan without faults.
	Calibrate(ctx context.Context, p *facts.Profile, calm plan.Plan, deadline time.Time) error
	// Verify compares the run of a plan with a fresh run.
	Verify(ctx context.Context, p *facts.Profile, suspect plan.Plan) error
	// VerifyPass tests the shortcuts on which a pass would rest, with a sample of the plans.
	VerifyPass(ctx context.Context, p *facts.Profile, plans []plan.Plan, deadline time.Time) error
}

var (
	// ErrRestart means that a shortcut has been given up, so that the runs so far prove nothing.
	ErrRestart = errors.New("a shortcut has changed a run")
	// ErrAbandoned means that the deadline or the context has prevented a run.
	ErrAbandoned = errors.New("a run was prevented")
)
