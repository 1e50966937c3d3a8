package runs

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"os/exec"
	"runtime"
	"slices"
	"sync"
	"time"

	"github.com/holdfast-io/holdfast/campaign/verdict"
	"github.com/holdfast-io/holdfast/cluster"
	"github.com/holdfast-io/holdfast/internal/infile"
	"github.com/holdfast-io/holdfast/reports"
	"github.com/holdfast-io/holdfast/scenarios"
	"github.com/holdfast-io/holdfast/store"
)

// Runner plays many jobs.
type Runner struct {
	// Kit has the locks and the worlds.
	Kit Kit
	// Keep says where runs are stored, and with what.
	Keep
	// Child makes the command of a child process that serves jobs: see
	// [Kit.Serve]. Nil plays everything in this process. Where the command has a
	// Stdout, its program does more than serve: see [Kit.Attend].
	Child func() *exec.Cmd
	// Apart makes the command of such a child for runs on real servers, in a
	// session of its own; nil plays them in this process. Where the kernel shares
	// its cores between sessions first, what else this one does cannot hold up the
	// proxies that stand between clients and servers.
	Apart func() *exec.Cmd
	// Crew keeps the children for the next call of Play; nil ends them.
	Crew *Crew
	// Histories is a folder in which a child leaves the history of a run that is not
	// as expected, until its next one; for who plays one at a time.
	Histories string
	// Skip leaves a job out when its turn has come; it may be nil, and is
	// called by many at once.
	Skip func(store.Job) bool
	// Until is when no further run begins; zero is never. A run that has begun
	// is played to its end: half of one proves nothing.
	Until time.Time
	// Done is called after each run, one at a time; it may be nil.
	Done func(reports.Run)

	_ struct{} // named fields only
}

// How many runs on real servers go side by side: they mostly wait.
const (
	processParallel = 4
	// containerParallel is smaller: to start a container takes a good part of a
	// core for half a second, which the runs beside it must not feel.
	containerParallel = 2
)

// Play plays the jobs and returns the runs in the order of the jobs. When the
// context or the time ends, what has not begun is left out.
//
// Simulated runs go one at a time in a process, since they own its random
// sources, and a panic in a lock's own goroutine ends the process; so there is
// one child process a core, and a child that dies costs its one job.
func (r Runner) Play(ctx context.Context, jobs []store.Job) []reports.Run {
	results := make([]*reports.Run, len(jobs))
	var mu sync.Mutex
	order, next := r.order(jobs), 0
	take := func() (int, bool) {
		mu.Lock()
		defer mu.Unlock()
		if next >= len(jobs) || ctx.Err() != nil || !r.Until.IsZero() && !time.Now().Before(r.Until) {
			return 0, false
		}
		next++
		return order[next-1], true
	}
	put := func(i int, run reports.Run) {
		mu.Lock()
		defer mu.Unlock()
		results[i] = &run
		if r.Done != nil {
			r.Done(run)
		}
	}
	var workers sync.WaitGroup
	for range r.width(jobs) {
		workers.Go(func() { r.work(ctx, jobs, take, put) })
	}
	workers.Wait()
	var out []reports.Run
	for _, run := range results {
		if run != nil {
			out = append(out, *run)
		}
	}
	return out
}

// order is that in which jobs begin. Those of a lock in another language follow each other, so
// that its programs start once, unless time may run out: then the caller's order decides.
func (r Runner) order(jobs []store.Job) []int {
	order, files := make([]int, len(jobs)), make([]string, len(jobs))
	for i, j := range jobs {
		if order[i] = i; r.Until.IsZero() && infile.IsYAML(j.Lock) {
			files[i] = j.Lock
		}
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(files[a], files[b]) })
	return order
}

// width is how many jobs are played side by side.
func (r Runner) width(jobs []store.Job) int {
	switch {
	case len(jobs) > 0 && cluster.World(jobs[0].World) == cluster.Container:
		return min(containerParallel, len(jobs))
	case len(jobs) > 0 && cluster.World(jobs[0].World).Real():
		if slices.ContainsFunc(jobs, elects) {
			return min(electionsParallel, len(jobs))
		}
		return min(processParallel, len(jobs))
	case r.useChildren(jobs):
		return min(runtime.GOMAXPROCS(0), len(jobs))
	}
	return 1
}

// electionsParallel is how many runs with elections are played side by side. A
// server that a busy machine does not let run for a second counts as dead, and
// another is elected.
const electionsParallel = 2

// elects says whether a job is played where servers watch one another.
func elects(j store.Job) bool {
	if j.Topology != "" {
		return electing(cluster.Topology(j.Topology))
	}
	s, err := scenarios.Load(j.Scenario)
	if err != nil {
		return false // a file of the user's, or a mistake that Play tells
	}
	return slices.ContainsFunc(slices.Collect(maps.Values(s.Topology)), electing)
}

func electing(t cluster.Topology) bool { return t == cluster.Sentinel || t == cluster.RedisCluster }

// useChildren says whether children play the jobs, however few there are: a lock that
// panics or exits must cost its run, never the verdict.
func (r Runner) useChildren(jobs []store.Job) bool {
	return len(jobs) > 0 && r.childFor(jobs[0]) != nil
}

// childFor makes the children that play jobs of a kind; nil where there are none.
func (r Runner) childFor(j store.Job) func() *exec.Cmd {
	if cluster.World(j.World).Real() {
		return r.Apart
	}
	return r.Child
}

// work takes jobs until there are none.
func (r Runner) work(ctx context.Context, jobs []store.Job, take func() (int, bool), put func(int, reports.Run)) {
	seat := r.Crew.take(r)
	defer r.Crew.leave(seat)
	for {
		i, ok := take()
		if !ok {
			return
		}
		if r.Skip != nil && r.Skip(jobs[i]) {
			continue
		}
		run, err := seat.Play(ctx, jobs[i])
		if err != nil && ctx.Err() != nil {
			return
		}
		if err != nil {
			run = r.died(jobs[i], err)
		}
		put(i, run)
	}
}

// died is a job whose child is no more. What it could not say or write any more
// is said and written here.
func (r Runner) died(j store.Job, err error) reports.Run {
	run := unplayed(j)
	s, failure := r.Kit.ScenarioOf(j)
	lock, unknown := r.Kit.Lock(j.Lock)
	if failure == nil && unknown == nil {
		run.Lock = lock.Name
		run.Scenario, run.About, run.Expected = s.Name, s.About, s.ExpectedOf(lock.Name)
		if cfg, err := r.Kit.Configure(s, lock, j, ""); err == nil {
			cfg = cfg.WithDefaults()
			run.Topology, run.TTLNanos = string(cfg.Topology), int64(cfg.TTL)
		}
	}
	run = verdict.Failed(run, err)
	if r.Root != "" {
		if err := store.SaveVerdict(j.Dir(r.Root), run); err != nil {
			run.Error = errors.Join(errors.New(run.Error), err).Error()
		}
	}
	return run
}
