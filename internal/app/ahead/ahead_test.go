package ahead

import (
	"context"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/trace"
)

const plenty = 1 << 40

// machine runs jobs that are named by a letter, and take a second each.
type machine struct {
	*Scheduler
	t     *testing.T
	began time.Time
	// change, if set, changes the trace of a job's nth run.
	change func(key string, n int, t *trace.Trace)

	mu            sync.Mutex
	started       string
	running, peak int
}

// onMachine calls f in virtual time. The zero configuration has plenty of memory.
func onMachine(t *testing.T, c Config, f func(*machine)) {
	synctest.Test(t, func(t *testing.T) {
		if c.Memory == nil {
			c.Memory = func() int64 { return plenty }
		}
		m := &machine{Scheduler: New(c), t: t, began: time.Now()}
		defer m.Stop()
		f(m)
	})
}

func (m *machine) jobs(keys string) (jobs []Job) {
	for key := range strings.SplitSeq(keys, "") {
		jobs = append(jobs, Job{key, func(ctx context.Context) *trace.Trace { return m.execute(ctx, key) }})
	}
	return jobs
}

func (m *machine) execute(ctx context.Context, key string) *trace.Trace {
	m.mu.Lock()
	m.started += key
	m.running++
	m.peak = max(m.peak, m.running)
	n := strings.Count(m.started, key)
	m.mu.Unlock()
	defer func() {
		m.mu.Lock()
		defer m.mu.Unlock()
		m.running--
	}()
	select {
	case <-ctx.Done():
		return nil
	case <-time.After(time.Second):
	}
	t := &trace.Trace{}
	t.Slow = key
	if m.change != nil {
		m.change(key, n, t)
	}
	return t
}

// batch reads "JOBS>NEXT".
func (m *machine) batch(text string) Batch {
	jobs, next, _ := strings.Cut(text, ">")
	return Batch{Jobs: m.jobs(jobs), Next: m.jobs(next)}
}

// search asks for some batches, and returns the keys of the traces that it has got.
func (m *machine) search(batches string) (got string) {
	for text := range strings.FieldsSeq(batches) {
		b, done := m.batch(text), 0
		b.Done = func() { done++ }
		for _, t := range m.Run(m.t.Context(), b) {
			got += t.Slow
		}
		if done != len(b.Jobs) {
			m.t.Errorf("%s: %d runs were counted", text, done)
		}
	}
	synctest.Wait() // the last guesses may still be starting
	return got
}

// want checks the jobs that have started, in any order, and the time so far.
func (m *machine) want(started string, took time.Duration) {
	m.t.Helper()
	synctest.Wait()
	got := strings.Join(slices.Sorted(strings.SplitSeq(m.started, "")), "")
	if elapsed := time.Since(m.began); got != started || elapsed != took {
		m.t.Errorf("%d cores have started %q in %v, want %q in %v", m.Cores, got, elapsed, started, took)
	}
}

func TestAnyNumberOfCoresGivesTheSameTraces(t *testing.T) {
	// The search never asks for x, and asks twice for b.
	const batches = "a>bxcd b>cd c>d b>d d"
	for cores, want := range map[int]struct {
		started string
		seconds time.Duration
	}{1: {"abbcd", 5}, 8: {"abbcdx", 2}} {
		onMachine(t, Config{Cores: cores}, func(m *machine) {
			if got := m.search(batches); got != "abcbd" {
				t.Errorf("%d cores: got the traces %q", cores, got)
			}
			m.want(want.started, want.seconds*time.Second)
		})
	}
}

func TestGuessesLeaveACoreForTheSearch(t *testing.T) {
	onMachine(t, Config{Cores: 3}, func(m *machine) {
		m.search("a>stuvwxyz")
		time.Sleep(time.Second / 2)
		m.search("b")
		if took := time.Since(m.began); took != 2500*time.Millisecond || m.peak != 3 {
			t.Errorf("the search has taken %v, with %d runs at once", took, m.peak)
		}
	})
}

func TestIdleCoresAreWarmedUpOnce(t *testing.T) {
	onMachine(t, Config{Cores: 4}, func(m *machine) {
		for _, text := range []string{"a>b", "c"} {
			b := m.batch(text)
			b.WarmUp = &m.jobs("w")[0]
			m.Run(m.t.Context(), b)
		}
		m.want("abcww", 2*time.Second)
	})
}

func TestNoGuessStartsAfterTheDeadline(t *testing.T) {
	onMachine(t, Config{Cores: 2}, func(m *machine) {
		m.Deadline = m.began.Add(1500 * time.Millisecond)
		m.search("a>bcde")
		time.Sleep(time.Minute)
		late := m.batch("cd")
		late.Deadline = m.Deadline
		if traces := m.Run(m.t.Context(), late); traces[0] == nil || traces[1] != nil {
			t.Errorf("got %v, want only the run that has started in time", traces)
		}
		m.want("abc", time.Minute+time.Second)
	})
}

func TestGuessesEndWithTheSearch(t *testing.T) {
	for _, isInterrupted := range []bool{false, true} {
		onMachine(t, Config{Cores: 2}, func(m *machine) {
			ctx, interrupt := context.WithCancel(m.t.Context())
			defer interrupt()
			m.Run(ctx, m.batch("a>bcd"))
			synctest.Wait()
			if isInterrupted {
				interrupt()
			} else {
				m.Stop()
			}
			m.want("abc", time.Second)
			if m.running != 0 {
				t.Errorf("interrupted: %v: a guess is still running", isInterrupted)
			}
		})
	}
}

func TestExclusiveRunsAreAlone(t *testing.T) {
	onMachine(t, Config{Cores: 4}, func(m *machine) {
		b := m.batch("ab>cd")
		b.IsExclusive = true
		m.Run(m.t.Context(), b)
		m.want("ab", 2*time.Second)
	})
}

func TestARunThatSharesAFileIsRepeatedWithoutGuesses(t *testing.T) {
	onMachine(t, Config{Cores: 4}, func(m *machine) {
		m.change = func(key string, _ int, t *trace.Trace) {
			if key == "a" {
				t.Files = []string{"app.db"}
			}
		}
		m.search("a>b b>c")
		m.want("aabb", 3*time.Second)
	})
}

func TestAGuessThatFailsIsRepeated(t *testing.T) {
	onMachine(t, Config{Cores: 2}, func(m *machine) {
		m.change = func(_ string, n int, t *trace.Trace) {
			if n == 1 {
				t.Error = "killed"
			}
		}
		asked, guessed := m.Run(m.t.Context(), m.batch("a>b"))[0], m.Run(m.t.Context(), m.batch("b"))[0]
		if asked.Error == "" || guessed.Error != "" {
			t.Errorf("the errors are %q and %q, want only the first", asked.Error, guessed.Error)
		}
	})
}

func TestGuessesStayWithinTheMemory(t *testing.T) {
	const gigabyte = 1 << 30
	for name, c := range map[string]struct {
		available, firstRun int64
		want                int
	}{
		"a small machine": {gigabyte, 0, 1},
		"a small program": {4 * gigabyte, gigabyte / 16, 6},
		"a large program": {4 * gigabyte, gigabyte / 4, 3},
	} {
		var used int64
		onMachine(t, Config{Cores: 16, Memory: func() int64 { return c.available - used }}, func(m *machine) {
			used = c.firstRun
			m.search("a b>cdefghijklmn")
			if m.peak != c.want {
				t.Errorf("%s has %d workers, want %d", name, m.peak, c.want)
			}
		})
	}
}
