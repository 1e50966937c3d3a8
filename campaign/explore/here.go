package explore

import (
	"context"
	"errors"
	"os"
	"runtime/pprof"
	"strings"
	"sync"

	"github.com/holdfast-io/holdfast/campaign/runs"
	"github.com/holdfast-io/holdfast/campaign/verdict"
	"github.com/holdfast-io/holdfast/history"
	"github.com/holdfast-io/holdfast/reports"
	"github.com/holdfast-io/holdfast/store"
)

// here plays a plan in this process. A panic in a goroutine of the lock's own ends the
// process, and nothing can be said after it: so every goroutine of the run carries the
// plan as a label, which the runtime prints where it prints the stack.
//
//	panic: assignment to entry in nil map
//
//	goroutine 812 [running, synctest bubble 77 labels:{"holdfast": "lost reply at SET 1 from c1 to n1"}]:
func (x *expedition) here(ctx context.Context, p plan, j store.Job) (run reports.Run, h *history.History) {
	labelled()
	lock, _ := x.lock() // Run has looked
	pprof.Do(ctx, pprof.Labels("holdfast", p.words()), func(ctx context.Context) {
		run, h = x.Kit.PlayScenario(ctx, p.scenario, lock, j)
	})
	return run, h
}

// play plays jobs as a runner would, in this process where there are no children.
func (x *expedition) play(ctx context.Context, jobs []store.Job, planOf func(store.Job) plan, r runs.Runner) []reports.Run {
	if x.Child != nil {
		return r.Play(ctx, jobs)
	}
	defer room()()
	var out []reports.Run
	for _, j := range jobs {
		if ctx.Err() != nil {
			break
		}
		if r.Skip(j) {
			continue
		}
		run, _ := x.here(ctx, planOf(j), j)
		r.Done(run)
		out = append(out, run)
	}
	return out
}

// playBase plays one plan and gives its history back, nil where there is none.
func (x *expedition) playBase(ctx context.Context, p plan) (run reports.Run, h *history.History, err error) {
	job, err := x.job(p)
	if err != nil {
		return run, nil, err
	}
	if x.Child == nil {
		run, h = x.here(ctx, p, job)
		return run, h, nil
	}
	root, remove, err := x.Kit.Scratch()
	if err != nil {
		return run, nil, err
	}
	defer func() { err = errors.Join(err, remove()) }()
	played := runs.Runner{Kit: x.Kit, Keep: runs.Keep{Root: root}, Child: x.Child, Crew: &x.crew}.Play(ctx, []store.Job{job})
	if len(played) == 0 {
		return reports.Run{Failure: verdict.FailureInterrupted}, nil, nil
	}
	h, _, unread := store.ReadHistory(job.Dir(root))
	if unread != nil {
		h = nil
	}
	return played[0], h, nil
}

// labelled has stacks printed with labels. The setting stands first, since
// whoever appends to the variable may look for its own words at the end.
var labelled = sync.OnceFunc(func() {
	const name = "GODEBUG"
	now := os.Getenv(name)
	if strings.Contains(now, "tracebacklabels=") {
		return // the user's own choice
	}
	_ = os.Setenv(name, strings.TrimSuffix("tracebacklabels=1,"+now, ",")) // without it only the plan's name is missing
})

// roomy lets the heap grow while explorations play in this process: a run needs a few
// megabytes, and to collect them each time takes a quarter of the search.
var roomy struct {
	sync.Mutex
	users int
	back  func()
}

// room begins that, and gives back what ends it.
func room() (leave func()) {
	roomy.Lock()
	defer roomy.Unlock()
	if roomy.users++; roomy.users == 1 {
		roomy.back = runs.GrowHeap()
	}
	return func() {
		roomy.Lock()
		defer roomy.Unlock()
		if roomy.users--; roomy.users == 0 {
			roomy.back()
		}
	}
}
