package copies

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/search"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// program is an executor whose copies differ from fresh starts wherever differs is true.
type program struct {
	// notices has the messages that [Config.Slow] has received.
	notices []string
	differs func(Task) bool
	// fresh has the size of the batch of each fresh run.
	fresh []int
	last  Task
}

func (p *program) Execute(_ context.Context, b Batch) (traces []*trace.Trace) {
	for _, task := range b.Tasks {
		t := &trace.Trace{}
		t.Copied, p.last = task.Setting.MayCopy(1), task
		if task.Setting.Fresh {
			p.fresh = append(p.fresh, len(b.Tasks))
		}
		if task.Setting.Fingerprinted {
			t.Fingerprint = []string{task.Plan.String(), fmt.Sprint(t.Copied && p.differs(task))}
		}
		traces = append(traces, t)
	}
	return traces
}

// pass makes the calls of a search that finds nothing.
func pass(t *testing.T, p *program, workload trace.Role) (*Runner, error) {
	t.Helper()
	var plans []plan.Plan
	for _, text := range []string{"0s/1m", "0s,0s/1m", "0s,1s/1m/w1/pause-after/1/9s", "0s,1s/1m/w1/sigterm/1/0s"} {
		parsed, err := plan.Parse(text)
		if err != nil {
			t.Fatal(err)
		}
		plans = append(plans, parsed)
	}
	notify := func(reason string) { p.notices = append(p.notices, reason) }
	r, profile := New(p, Config{Slow: notify}), facts.NewProfile(nil, nil)
	profile.Workload = trace.Workload{"": workload}
	r.Run(t.Context(), search.Batch{Jobs: []search.Job{{Plan: plans[0], Fresh: true}}, Profile: profile})
	if err := r.Calibrate(t.Context(), profile, plans[1], time.Time{}); err != nil {
		t.Fatal(err)
	}
	return r, r.VerifyPass(t.Context(), profile, plans[2:], time.Time{})
}

func TestAPassHasFewFreshRunsAndNoneAlone(t *testing.T) {
	for workload, want := range map[trace.Role][]int{
		trace.Job: {1, 2, 2}, trace.Endless: {1, 2}, trace.Service: {1, 2},
	} {
		p := &program{differs: func(Task) bool { return false }}
		if _, err := pass(t, p, workload); err != nil || !slices.Equal(p.fresh, want) {
			t.Errorf("%v: %v; the fresh runs are in batches of %v, want %v", workload, err, p.fresh, want)
		}
	}
}

func TestTheLastComparisonStartsOnlyNewAndStruckReplicas(t *testing.T) {
	const all = "0s/1m/web=2,mail=2/"
	parse := func(text string) plan.Plan {
		parsed, err := plan.Parse(text)
		if err != nil {
			t.Fatal(err)
		}
		return parsed
	}
	for victims, want := range map[[2]string][]string{
		{"mail.1", "mail.2"}: {"web.2", "mail.2"},
		{"mail.1", "web.1"}:  {"mail.1", "web.2", "mail.2"},
	} {
		p := &program{differs: func(Task) bool { return false }}
		r, profile, first := New(p, Config{}), facts.NewProfile(nil, nil), parse("0s/1m/web=1,mail=1")
		r.Run(t.Context(), search.Batch{Jobs: []search.Job{{Plan: first, Fresh: true}}, Profile: profile})
		r.hasCopied = true
		plans := []plan.Plan{parse(all + victims[0] + "/sigterm/1/0s"), parse(all + victims[1] + "/sigterm/1/0s")}
		err := r.VerifyPass(t.Context(), profile, plans, time.Time{})
		var started []string
		for i, replica := range p.last.Plan.Programs.Replicas() {
			if !p.last.Setting.MayCopy(i + 1) {
				started = append(started, replica.String())
			}
		}
		if err != nil || !slices.Equal(started, want) {
			t.Errorf("%v: %v; the replicas %v start afresh, want %v", victims, err, started, want)
		}
		if restart := p.last.Plan.Workers() + 1; !p.last.Setting.MayCopy(restart) {
			t.Errorf("%v: the restart starts afresh", victims)
		}
	}
}

func TestCopiesThatDifferAreGivenUp(t *testing.T) {
	isAhead := func(task Task) bool { return task.Setting.Shift > 0 && !task.Setting.Uncopied.LateWorkers }
	if r, err := pass(t, &program{differs: isAhead}, trace.Job); err != nil || !r.uncopied.LateWorkers {
		t.Errorf("on a later date: %v, %+v", err, r.uncopied)
	}
	always := func(Task) bool { return true }
	if r, err := pass(t, &program{differs: always}, trace.Service); err != nil || !r.uncopied.Workers {
		t.Errorf("in every run: %v, %+v", err, r.uncopied)
	}
	hasFault := func(task Task) bool { return !task.Plan.IsCalm() }
	p := &program{differs: hasFault}
	r, err := pass(t, p, trace.Service)
	if len(p.notices) != 1 || !strings.Contains(p.notices[0], "/w1/sigterm/1/0s") {
		t.Errorf("got the messages %q, want one that names the run which restarts the search", p.notices)
	}
	if !errors.Is(err, search.ErrRestart) || !r.uncopied.Workers {
		t.Errorf("under a fault: %v, %+v", err, r.uncopied)
	}
}

func TestASampleHasEachSituationAtItsGreatestLateness(t *testing.T) {
	var stale staleRuns
	for i, run := range []struct {
		start time.Duration
		sites []trace.Hash
	}{
		{0, []trace.Hash{1}}, {time.Second, []trace.Hash{1, 2}}, {0, []trace.Hash{1, 2, 3}},
		{time.Minute, []trace.Hash{1}}, {0, []trace.Hash{4}},
	} {
		recorded := &trace.Trace{Copies: trace.Copies{StaleWorkers: []int{1}}}
		var e trace.Event
		e.Worker, e.At, e.Kind, e.Verb = 1, run.start, trace.Note, trace.Start
		recorded.Events = append(recorded.Events, e)
		for _, e.Site = range run.sites {
			e.Kind, e.Verb, e.Request = trace.Redis, 0, len(recorded.Events)
			recorded.Events = append(recorded.Events, e)
		}
		stale.collect(Task{Plan: plan.Plan{Stop: time.Duration(i)}}, recorded)
	}
	indices := func(runs []staleRun) (all []int) {
		for _, run := range runs {
			all = append(all, int(run.plan.Stop))
		}
		return all
	}
	runs, late := stale.sample()
	if !slices.Equal(indices(runs), []int{2, 4}) || !slices.Equal(indices(late), []int{1, 3}) {
		t.Errorf("the sample has the runs %v, and the late runs %v", indices(runs), indices(late))
	}
}

func TestTheOrderInABurstCountsOnlyForAFinding(t *testing.T) {
	fresh := &trace.Trace{Copies: trace.Copies{Outline: []string{"1s 1 a", "1.001s 1 b"}}}
	copied := &trace.Trace{Copies: trace.Copies{Outline: []string{"1s 1 b", "1.001s 1 a"}}}
	usual, strict := &comparison{}, &comparison{isStrict: true}
	if !usual.matches(copied, fresh) || strict.matches(copied, fresh) {
		t.Errorf("usual: %v, strict: %v", usual.matches(copied, fresh), strict.matches(copied, fresh))
	}
}

func TestOpaqueIDsCountOnlyIfAClockMayBeOutdated(t *testing.T) {
	withID := func(id string, stale ...int) *trace.Trace {
		return &trace.Trace{Copies: trace.Copies{
			Fingerprint: []string{"SET " + id}, Outline: []string{"SET "}, StaleWorkers: stale,
		}}
	}
	onTime, shifted, fresh := &comparison{}, &comparison{shift: clockShift}, withID("a")
	if !onTime.matches(withID("b"), fresh) {
		t.Error("a copy with the right time is rejected because its ID differs")
	}
	if shifted.matches(withID("b"), fresh) || onTime.matches(withID("b", 2), fresh) {
		t.Error("an ID of a stale copy is ignored")
	}
}
