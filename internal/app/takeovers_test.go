package app_test

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast/internal/app/finding"
	"github.com/holdfast-io/holdfast/internal/app/options"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/runner"
	"github.com/holdfast-io/holdfast/internal/app/search"
	"github.com/holdfast-io/holdfast/internal/pipeline/judge"
	"github.com/holdfast-io/holdfast/internal/testkit/race"
)

// Each of these bugs needs a plan whose times or workers follow from what the program does.

func ignoresTimeout(n node) {
	deadline := time.Now().Add(2 * time.Minute)
	for n.do("SET", "lock", n.id, "NX", "EX", 600) != "OK" {
		time.Sleep(5 * time.Second)
		if time.Now().After(deadline) && n.fixed {
			return
		} else if time.Now().After(deadline) {
			break
		}
	}
	n.count()
	n.unlock("lock")
}

// waitsAsLongAsTheLease gives up in the last tenth of the holder's lease.
func waitsAsLongAsTheLease(n node) {
	for try := 0; n.do("SET", "lock", n.id, "NX", "EX", 10) != "OK"; try++ {
		if try == 19 && n.fixed {
			return
		} else if try == 19 {
			break
		}
		time.Sleep(time.Second / 2)
	}
	n.count()
	n.unlock("lock")
}

// fansOut starts its second thread so much later that they do not meet without a fault.
func fansOut(n node) {
	n.acquire("lock")
	defer n.unlock("lock")
	var threads sync.WaitGroup
	for i := range 2 {
		threads.Go(func() {
			defer func() { _ = recover() }()
			own := n
			own.client = redis.NewClient(n.client.Options())
			defer own.client.Close()
			time.Sleep(time.Duration(i) * 10 * time.Millisecond)
			own.store(own.do("GET", "count"))
		})
		if n.fixed {
			threads.Wait()
		}
	}
	threads.Wait()
}

func cutsRivalsLease(n node) {
	for try := 0; n.do("SET", "lock", n.id, "NX", "EX", 60) != "OK"; try++ {
		if try == 5 && !n.fixed {
			n.do("PEXPIRE", "lock", 1)
		}
		time.Sleep(retryDelay)
	}
	n.count()
	n.unlock("lock")
}

func releasesAtSIGTERM(n node) {
	n.lockFor("lock", time.Minute)
	done := make(chan struct{})
	defer close(done)
	go func() {
		select {
		case <-n.stop:
			if !n.fixed {
				_, _ = n.try("DEL", "lock")
			}
		case <-done:
		}
	}()
	n.store(n.readFor(40 * time.Second))
	n.unlock("lock")
}

func checksThenExtends(n node) {
	n.lockFor("lock", 30*time.Second)
	defer n.unlock("lock")
	time.Sleep(time.Second)
	if n.fixed {
		n.do("EVAL", extendScript, 1, "lock", n.id, 30_000)
	} else if n.do("GET", "lock") == fmt.Sprint(n.id) {
		n.do("PEXPIRE", "lock", 30_000)
	}
	n.storeIfUnchanged(n.do("GET", "count"))
}

const longLease = 25 * time.Minute

// lead waits for a long lease, does some work, and then renews the lease for ever.
func (n node) lead(work func()) {
	for n.do("SET", "leader", n.id, "NX", "PX", longLease.Milliseconds()) != "OK" {
		time.Sleep(longLease / 5)
	}
	work()
	for reply := "1"; reply == "1"; reply = n.do("EVAL", extendScript, 1, "leader", n.id, longLease.Milliseconds()) {
		time.Sleep(longLease / 5)
	}
}

func paysAtEveryElection(n node) {
	n.lead(func() {
		if n.fixed {
			_ = n.tryPayWithKey()
		} else {
			n.pay()
		}
	})
}

// paysWhenStartedLate has standbys that give up, so that only a newcomer takes over.
func paysWhenStartedLate(n node) {
	if n.do("SET", "leader", n.id, "NX", "PX", 20_000) != "OK" {
		return
	}
	if n.fixed {
		_ = n.tryPayWithKey()
	} else {
		n.pay()
	}
	for reply := "1"; reply == "1"; reply = n.do("EVAL", extendScript, 1, "leader", n.id, 20_000) {
		time.Sleep(9 * time.Second)
	}
}

type handler func(path string)

// nodeService returns a service with one request command for each path. newHandler is called for each replica.
func nodeService(newHandler func(node) handler, holds func(node) bool, fixed bool, paths ...string) *runner.App {
	a := nodeApp(nil, holds, fixed)
	a.Worker = runner.Serve(func(_ context.Context, e runner.Env) (http.Handler, error) {
		noRetries := e.Options()
		noRetries.MaxRetries = -1
		n := node{client: redis.NewClient(noRetries), id: e.Worker, fixed: fixed}
		handle := newHandler(n)
		return http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { handle(r.URL.Path) }), nil
	})
	for _, path := range paths {
		a.Requests = append(a.Requests, runner.Func(func(_ context.Context, e runner.Env) error {
			response, err := e.HTTP.Post("http://shop"+path, "", nil)
			if err != nil {
				return err
			}
			_, _ = io.Copy(io.Discard, response.Body)
			return response.Body.Close()
		}))
	}
	return a
}

func remembersCount(n node) handler {
	var count *string
	return func(string) {
		n.acquire("lock")
		defer n.unlock("lock")
		if count == nil || n.fixed {
			count = new(n.do("GET", "count"))
		}
		n.store(*count)
		*count += "x"
	}
}

func paysBeforeRecording(n node) handler {
	return func(path string) {
		if !n.tryLock("lock") {
			return
		}
		switch {
		case path == "/note":
			n.do("SET", "note", "at the door")
		case n.fixed:
			_ = n.tryPayWithKey()
		case n.do("GET", "receipt") == "":
			n.pay()
			n.do("SET", "receipt", 1)
		}
		n.unlock("lock")
	}
}

func migratesWithoutLock(n node) handler {
	if n.fixed {
		_ = n.tryPayWithKey()
	} else if !n.isPaid() {
		time.Sleep(shortWork)
		n.pay()
	}
	return n.countUnderLock
}

func migratesInTwoSteps(n node) handler {
	n.acquire("migration")
	defer n.unlock("migration")
	if n.fixed {
		_ = n.tryPayWithKey()
	} else if n.do("GET", "version") == "" {
		n.pay()
		n.do("SET", "version", 1)
	}
	return n.countUnderLock
}

func (n node) countUnderLock(string) {
	n.acquire("lock")
	defer n.unlock("lock")
	n.store(n.do("GET", "count"))
}

func TestPlansFollowTheProgram(t *testing.T) {
	race.Never(t, sameCode)
	job := func(work func(node), holds func(node) bool) func(bool) *runner.App {
		return func(fixed bool) *runner.App { return nodeApp(work, holds, fixed) }
	}
	migrating := func(start func(node) handler) func(bool) *runner.App {
		holds := func(n node) bool { return n.counted() && n.paidOnce() }
		return func(fixed bool) *runner.App { return nodeService(start, holds, fixed, "/count") }
	}
	for name, c := range map[string]struct {
		app     func(fixed bool) *runner.App
		workers int
		needs   func(plan.Plan) bool
	}{
		"a pause until the waiter gives up": {
			job(ignoresTimeout, node.counted), 2, func(p plan.Plan) bool { return p.Last().For > 2*time.Minute },
		},
		"a pause for nearly the whole lease": {
			job(waitsAsLongAsTheLease, node.counted), 2,
			func(p plan.Plan) bool { return p.Last().For > 9*time.Second && p.Last().For < 10*time.Second },
		},
		"a slow reply beside another thread": {
			job(fansOut, node.counted), 2, func(p plan.Plan) bool { return p.Last().For == 50*time.Millisecond },
		},
		"a waiter cuts the lease": {
			job(cutsRivalsLease, node.counted), 2, func(p plan.Plan) bool { return p.Last().For < time.Minute },
		},
		"SIGTERM before a write": {
			job(releasesAtSIGTERM, node.counted), 2, func(p plan.Plan) bool { return p.Last().At > 10*time.Second },
		},
		"a rival holds the lock at an extension": {
			job(checksThenExtends, node.counted), 2, func(p plan.Plan) bool { return p.Last().For > 30*time.Second },
		},
		"a takeover after a long lease": {
			job(paysAtEveryElection, node.paidOnce), 2, func(p plan.Plan) bool { return p.Stop > longLease },
		},
		"a newcomer": {
			job(paysWhenStartedLate, node.paidOnce), 2,
			func(p plan.Plan) bool { return slices.Max(p.Starts) > 20*time.Second },
		},
		"replicas A, B and A": {
			func(fixed bool) *runner.App { return nodeService(remembersCount, node.counted, fixed, "/count") },
			3, func(p plan.Plan) bool { return p.Revisits },
		},
		"replicas start together": {
			migrating(migratesWithoutLock), 2, func(p plan.Plan) bool { return p.ColdStart && p.IsCalm() },
		},
		"a replica crashes while it starts": {
			migrating(migratesInTwoSteps), 2, func(p plan.Plan) bool { return p.ColdStart && p.Has(plan.Crash) },
		},
		"the failed request comes again": {
			func(fixed bool) *runner.App {
				return nodeService(paysBeforeRecording, node.paidOnce, fixed, "/pay", "/note")
			},
			3, func(p plan.Plan) bool { return p.Command(1) == p.Command(0) },
		},
	} {
		t.Run(name, func(t *testing.T) {
			broken := c.app(false)
			s := search.Search{Options: options.Options{Workers: c.workers, Orders: 2, First: true}}
			s.Commands = len(broken.Requests)
			findings, report := runSearch(t, broken, s)
			if !slices.ContainsFunc(findings, func(f *finding.Finding) bool { return f.IsBug() && c.needs(f.Plan) }) {
				t.Errorf("the bug is missed: %s", describeSearch(findings, report))
			}
			if findings, report = runSearch(t, c.app(true), s); report.ExitCode != judge.ExitExpected {
				t.Errorf("the twin does not pass: %s", describeSearch(findings, report))
			}
		})
	}
}

func TestAPassCountsItsTakeovers(t *testing.T) {
	race.Never(t, sameCode)
	s := search.Search{Options: options.Options{Workers: 2, Orders: -1}}
	findings, report := runSearch(t, nodeApp(paysAtEveryElection, node.paidOnce, true), s)
	if c := report.Coverage(); c.Takeovers == 0 || c.Takeovers >= c.Struck() {
		t.Errorf("%d takeovers after %d faults: %s", c.Takeovers, c.Struck(), describeSearch(findings, report))
	}
}

// The check allows only one round, so no run can last for a lease.
func TestAPassNeedsATakeover(t *testing.T) {
	ticks := func(n node) {
		n.lead(func() {
			go func() {
				time.Sleep(10 * time.Minute)
				_, _ = n.try("APPEND", "paid", "x")
			}()
			n.pay()
		})
	}
	s := search.Search{Options: options.Options{Workers: 2, Orders: 2, For: 8 * time.Minute}}
	_, report := runSearch(t, nodeApp(ticks, node.paidOnce, false), s)
	coverage := report.Cases[0].Coverage
	if report.ExitCode != judge.ExitUnknown || coverage.Unknown != search.NoTakeover {
		t.Errorf("exit code %d with %+v", report.ExitCode, report.NotTested)
	}
	const standbyCrashes = 2
	if n := coverage.Faults[string(plan.Crash)]; n != standbyCrashes {
		t.Errorf("%d crashes count as covered, want only those of a standby", n)
	}
}

func TestAProgramWithoutALockGetsFailovers(t *testing.T) {
	a := nodeApp(func(n node) { n.storeIfUnchanged(n.do("GET", "count")) }, node.counted, false)
	findings, report := runSearch(t, a, search.Search{Options: options.Options{Workers: 2, Orders: 2}})
	if report.ExitCode != judge.ExitExpected || report.Coverage().Faults[string(plan.Failover)] == 0 {
		t.Errorf("faults %v, %s", report.Coverage().Faults, describeSearch(findings, report))
	}
}

func TestALockAndItsDataMayDifferOnlyInAnID(t *testing.T) {
	a := nodeApp(func(n node) {
		if n.tryLock("order:1") {
			n.do("SET", "order:2", n.do("GET", "order:2")+"1")
			n.unlock("order:1")
		}
	}, func(n node) bool { return len(n.do("GET", "order:2")) <= 2 }, false)
	findings, report := runSearch(t, a, search.Search{Options: options.Options{Workers: 2, Orders: 2}})
	if report.ExitCode != judge.ExitExpected {
		t.Error(describeSearch(findings, report))
	}
}

func TestASavedTakeoverKeepsItsLength(t *testing.T) {
	race.Never(t, sameCode)
	a := nodeApp(paysAtEveryElection, node.paidOnce, false)
	s := search.Search{Options: options.Options{Workers: 2, Orders: -1, First: true}}
	findings, report := runSearch(t, a, s)
	bug := slices.IndexFunc(findings, (*finding.Finding).IsBug)
	if bug < 0 {
		t.Fatal(describeSearch(findings, report))
	}
	s.Only, s.Saved = &findings[bug].Plan, []search.SavedPlan{{Plan: findings[bug].Plan}}
	if again, report := runSearch(t, a, s); len(bugs(again)) != 1 {
		t.Errorf("the saved plan %v gives %s", s.Only, describeSearch(again, report))
	}
}

// A baseline names the fault under which some release has first found a bug, and the order of plans may change.
func TestABaselineAcceptsABugUnderAnyFaultThatShowsIt(t *testing.T) {
	race.Never(t, sameCode)
	for scenario, want := range map[string]int{
		"lose-reply": judge.ExitExpected, "crash": judge.ExitExpected, "failover": judge.ExitViolation,
	} {
		entry := judge.Finding{
			Lock: "shop", Scenario: judge.SearchPrefix + scenario, Check: judge.InvariantCheck, Kind: "never-expires",
		}
		baseline := &judge.Baseline{Findings: []judge.Finding{entry}}
		for shard := range 4 { // 0 is the whole search
			s := search.Search{Options: options.Options{Workers: 2, Orders: -1}, Shard: shard, Shards: min(3*shard, 3)}
			s.Accepted = func(f judge.Finding) bool { return judge.Accepts(baseline.Findings, f) }
			findings, report := runSearch(t, nodeApp(marksInTwoSteps, node.paidOnce, false), s)
			report.Baseline = baseline
			report.Evaluate()
			mayLackThePlans := shard > 0 && want == judge.ExitViolation
			if report.ExitCode != want && !mayLackThePlans {
				t.Errorf("shard %d with an entry under %s: %s", shard, scenario, describeSearch(findings, report))
			}
		}
	}
}

func TestALockWithoutATTLIsFoundEarly(t *testing.T) {
	a := nodeApp(func(n node) {
		if n.do("SET", "lock", n.id, "NX") == "OK" {
			for i := range 12 {
				n.do("HSET", fmt.Sprintf("table-%c", 'a'+i), "done", 1)
			}
			n.do("DEL", "lock")
		}
	}, node.paidOnce, false)
	findings, report := runSearch(t, a, search.Search{Options: options.Options{First: true}})
	if runs := report.Cases[0].Searched; !slices.Equal(bugs(findings), []string{"never-expires"}) || runs > 20 {
		t.Errorf("after %d runs: %s", runs, describeSearch(findings, report))
	}
}
