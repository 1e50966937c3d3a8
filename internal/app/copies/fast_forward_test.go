package copies

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/search"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// poller is an executor whose one worker polls until it is stopped. A fast-forwarded run has a delay of one second.
type poller struct {
	// change, if set, changes each trace.
	change func(*trace.Trace)
	// runs has the stop time of each run, and "+" if it was fast-forwarded.
	runs []string
}

func (p *poller) Execute(_ context.Context, b Batch) (traces []*trace.Trace) {
	for _, task := range b.Tasks {
		stop, name := task.Plan.Stop, task.Plan.Stop.String()
		t := &trace.Trace{Exits: []trace.Exit{{At: stop, Stopped: true}}}
		t.Workers, t.Calm = 1, task.Plan.IsCalm()
		for at := time.Second / 10; at < stop; at += time.Second / 10 {
			e := trace.Event{At: at, Answered: at, Kind: trace.Redis, Request: len(t.Events) + 1}
			e.Worker, e.Verb, e.Site = 1, trace.Read, 1
			t.Events = append(t.Events, e)
		}
		if task.Setting.FastForward != nil {
			t.FastForwards, name = []trace.Delay{{Worker: 1, From: 2 * time.Second, To: 3 * time.Second}}, name+"+"
		}
		if p.change != nil {
			p.change(t)
		}
		traces, p.runs = append(traces, t), append(p.runs, name)
	}
	return traces
}

// searchPoller runs a plan without a fault, and then batches of plans that are separated by spaces.
func searchPoller(t *testing.T, r *Runner, job search.Job, batches ...string) (fastForwarded int) {
	t.Helper()
	for _, texts := range slices.Concat([]string{"0s/5s"}, batches) {
		b := search.Batch{Profile: facts.NewProfile(nil, nil)}
		for text := range strings.FieldsSeq(texts) {
			var err error
			if job.Plan, err = plan.Parse(text); err != nil {
				t.Fatal(err)
			}
			b.Jobs = append(b.Jobs, job)
		}
		for _, run := range r.Run(t.Context(), b) {
			fastForwarded += len(run.FastForwards)
		}
	}
	return fastForwarded
}

func (p *poller) want(t *testing.T, runs string) {
	t.Helper()
	if got := strings.Join(p.runs, " "); got != runs {
		t.Errorf("the runs are %s, want %s", got, runs)
	}
}

const withFault = "/w1/lose-reply/1/0s"

func TestTheLongestWaitOfABatchValidatesTheOthers(t *testing.T) {
	p := &poller{}
	kept := searchPoller(t, New(p, Config{}), search.Job{}, "0s/7s"+withFault+" 0s/9s"+withFault+" 0s/8s"+withFault)
	p.want(t, "5s 7s+ 9s+ 8s+ 9s")
	if kept != 2 {
		t.Errorf("the search gets %d fast-forwarded runs, want 2", kept)
	}
}

func TestSomeRunsAreAlwaysExact(t *testing.T) {
	reversed := trace.Experiment{Reversal: trace.Reversal{Worker: 1}}
	for name, c := range map[string]struct {
		config Config
		job    search.Job
		plan   string
	}{
		"turned off": {config: Config{Exact: true}, plan: "0s/4s" + withFault},
		"fresh":      {job: search.Job{Fresh: true}, plan: "0s/4s" + withFault},
		"exact":      {job: search.Job{Exact: true}, plan: "0s/4s" + withFault},
		"reversed":   {job: search.Job{Experiment: reversed}, plan: "0s/4s" + withFault},
		"no fault":   {plan: "0s/4s"},
		"outage":     {plan: "0s/4s/w1/outage/1/1s"},
	} {
		t.Run(name, func(t *testing.T) {
			p := &poller{}
			searchPoller(t, New(p, c.config), c.job, c.plan)
			p.want(t, "5s 4s")
		})
	}
}

func TestFastForwardingEndsIfItOnlyAddsRuns(t *testing.T) {
	p := &poller{}
	var batches []string
	for _, stop := range []string{"6s", "7s", "8s", "9s", "10s"} {
		batches = append(batches, "0s/"+stop+withFault)
	}
	searchPoller(t, New(p, Config{}), search.Job{}, batches...)
	p.want(t, "5s 6s+ 6s 7s+ 7s 8s+ 8s 9s+ 9s 10s")
}

func TestAPassComparesOneFastForwardedRun(t *testing.T) {
	verify := func(p *poller) error {
		r := New(p, Config{})
		searchPoller(t, r, search.Job{}, "0s/4s"+withFault+" 0s/5s"+withFault)
		err := r.VerifyPass(t.Context(), facts.NewProfile(nil, nil), nil, time.Time{})
		searchPoller(t, r, search.Job{}, "0s/4s"+withFault)
		return err
	}
	same := &poller{}
	if err := verify(same); err != nil {
		t.Error(err)
	}
	same.want(t, "5s 4s+ 5s+ 4s 5s 4s+")

	hidesFailure := &poller{change: func(t *trace.Trace) {
		if !t.Calm && len(t.FastForwards) == 0 {
			t.Broken = "oversold"
		}
	}}
	if err := verify(hidesFailure); !errors.Is(err, search.ErrRestart) {
		t.Errorf("the search goes on with %v", err)
	}
	hidesFailure.want(t, "5s 4s+ 5s+ 4s 5s 4s")
}
