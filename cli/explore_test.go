package cli

import (
	"bytes"
	"context"
	"encoding/json"
	"os"
	"os/exec"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/campaign/explore"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/reports"
)

// TestExploreRepeats explores a lock, and types the commands that it prints.
func TestExploreRepeats(t *testing.T) {
	if testing.Short() {
		t.Skip("hundreds of runs")
	}
	t.Chdir(t.TempDir())
	r := invoke(t, "explore", "basic", "--format", "json", "--params=false", "--ttl", "4s", "--seed", "3")
	r.want(t, reports.ExitViolation, "found  ")
	var f explore.Findings
	if err := json.Unmarshal([]byte(r.out), &f); err != nil {
		t.Fatal(err)
	}
	if f.Schema != explore.Schema || f.Played != f.Plans || len(f.Groups) < 5 {
		t.Errorf("schema %q, %d of %d played, %d groups", f.Schema, f.Played, f.Plans, len(f.Groups))
	}
	for _, g := range f.Groups {
		words := strings.Fields(g.Repeat)
		if words[0] != "holdfast" || !strings.Contains(g.Repeat, "--seed 3 --ttl 4s") {
			t.Errorf("repeat: %s", g.Repeat)
		}
		again := invoke(t, append(words[1:], "--format", "json")...)
		again.want(t, reports.ExitViolation, `"kind": "`+g.Kind+`"`)
	}
}

func TestExploreUsage(t *testing.T) {
	for _, c := range []struct {
		args string
		says string
	}{
		{"explore", "takes one lock"},
		{"explore basik", `did you mean "basic"`},
		{"explore basic --depth 3", "--depth 3: must be between 1 and 2"},
		{"explore basic --depth 2 --budget 0s", "must be positive"},
		{"explore basic --budget 5s", "--depth 2"},
		{"explore redlock --nodes 0", "--nodes 0: must be between 1 and 9"},
		{"explore basic --clients 1", "--clients 1: must be between 2 and 5"},
		{"explore basic --ttl -5s", "must be positive"},
		{"explore basic --format yaml", `there is no format "yaml"`},
	} {
		invoke(t, strings.Fields(c.args)...).want(t, exitUsage, c.says, "Try: ")
	}
	invoke(t, "explore", "basic", "--out", "/proc/nowhere").want(t, reports.ExitError, "--out /proc/nowhere")
}

// some findings, for the formats.
func someFindings() *explore.Findings {
	return &explore.Findings{
		Lock: "basic", Topology: "single", Nodes: 1, Clients: 2, Depth: 1, Seed: 1, Points: 132, Plans: 800, Played: 751,
		Seconds: 2, Unstruck: 3, Refused: 6, Failures: []string{"odd\nthing"},
		Groups: []explore.Group{
			{Severity: checks.Limit, Check: "exclusion", Kind: "overrun", Cause: "client pause at worked", Faults: 1, Plans: 3,
				Plan: "client pause of 1.2 TTL at worked 1 of c1", Summary: "c2 was granted | the lock", Remark: "no lease survives it",
				Also: map[string]int{"updates lost-update": 2}, Repeat: "holdfast run x.yaml --lock basic --seed 1"},
			{Severity: checks.Bug, Check: "panic", Kind: "panic", Cause: "a TTL of 0s", Plans: 1, Plan: "a TTL of 0s", Summary: "the lock took its process with it",
				Stack: "panic: \x1b[31moh\ngoroutine 1"},
			{Severity: checks.Limit, Check: "exclusion", Kind: "broken", Cause: "deleted keys", Plans: 9, Plan: "deleted keys at SET 1 from c1 to n1", Excused: true},
		},
	}
}

// searchText returns the text report of a short search. The report is made from the runs
// behind the groups, which only a real search has.
func searchText(t *testing.T, lock string, runs int) result {
	t.Helper()
	has := stocked(t)
	f, err := explore.Exploration{Kit: has.kit, Child: has.child, Lock: lock, Seed: 1, Runs: runs, Out: "runs"}.Run(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	var b bytes.Buffer
	if err := exploreText(&b, f, reports.TextOptions{Width: 200}); err != nil {
		t.Fatal(err)
	}
	return result{code: f.ExitCode(), out: b.String()}
}

func TestExploreTextHasFiguresAndFailures(t *testing.T) {
	var b bytes.Buffer
	if err := exploreText(&b, someFindings(), reports.TextOptions{Width: 100}); err != nil {
		t.Fatal(err)
	}
	const head = `explore basic on single, 1 node, 2 clients, depth 1, seed 1
132 injection points, 751 runs in 2.0 s (376 per second), 49 more planned but not executed, 3 in which the fault was never triggered, 6 in which the lock correctly rejected its parameters

`
	const tail = `

Runs that failed for reasons unrelated to the lock: 1
  - odd; thing
`
	if !strings.HasPrefix(b.String(), head) || !strings.HasSuffix(b.String(), tail) {
		t.Errorf("got\n%s\nwant\n%s...%s", b.String(), head, tail)
	}
}

func TestExploreText(t *testing.T) {
	needs.Slow(t, "two fault searches")
	t.Chdir(t.TempDir())
	searchText(t, "basic", 60).want(t, reports.ExitViolation, "\nFAILED  basic: ",
		"\nLIMIT  no renewal: ", "VIOLATION exclusion: overrun, updates: lost-update in explore: client pause at ",
		"outlived its lease", "\n  Fix: ", "\n  Replay: holdfast run runs/explore/basic/", unavoidable)
	searchText(t, "unruly-panics", 10).want(t, reports.ExitViolation, "\nBUG  ", "assignment to entry in nil map", "unruly.panics")
}

// unavoidable is the short entry for a failure that no lock on one node can avoid.
const unavoidable = "\nLIMIT         a server that loses its data"

// TestExploreTextOfASoundLock checks that what no lock survives is shown, and is no finding.
func TestExploreTextOfASoundLock(t *testing.T) {
	needs.Slow(t, "a fault search")
	t.Chdir(t.TempDir())
	r := searchText(t, "reference", 60)
	r.want(t, reports.ExitExpected, "\nPASSED  reference: no bugs found", unavoidable)
	r.lacks(t, "Replay")
	r.lacks(t, "VIOLATION")
}

func TestExploreMarkdown(t *testing.T) {
	var b bytes.Buffer
	if err := exploreMarkdown(&b, someFindings()); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		"# explore basic\n", "## What breaks basic\n", "## " + headExcused + "\n",
		"| 1 | limit | exclusion | overrun | client pause at worked | 3 | c2 was granted \\| the lock (no lease survives it) | `holdfast run x.yaml --lock basic --seed 1` |\n",
		"| 3 | limit | exclusion | broken | deleted keys | 9 |",
	} {
		if !strings.Contains(b.String(), want) {
			t.Errorf("%q is missing in\n%s", want, b.String())
		}
	}
}

func TestExploreBar(t *testing.T) {
	var out bytes.Buffer
	b := newExploreProgress(&out, "basic", false)
	if got := b.line(3*time.Second, barWidth); got != "exploring basic, 3s" {
		t.Error(got)
	}
	b.planned(200)
	for range 50 {
		b.step()
	}
	b.addFinding("found  something")
	if got, want := b.line(10*time.Second, barWidth), "[######..................] 50 of 200 runs, 1 cause found, 5.0 a second, 30s left"; got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
	b.began = time.Now().Add(-10 * time.Second)
	b.setBudget(40 * time.Second) // pairs: how many of them there will be says nothing
	if got, want := b.line(22*time.Second, barWidth), "[#######.................] 50 runs, 1 cause found, 2.3 a second, 28s left"; got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
	b.end()
	if out.String() != "found  something\n" {
		t.Errorf("in a pipe: %q", out.String())
	}
}

// TestExploreInterrupted is Ctrl-C at the terminal: what was found is printed.
func TestExploreInterrupted(t *testing.T) {
	cmd := exec.CommandContext(context.Background(), binary(t), "explore", "basic", "--depth", "2", "--out", "")
	cmd.Dir = t.TempDir()
	var out, errs bytes.Buffer
	news := &firstLine{w: &errs, seen: make(chan struct{})}
	cmd.Stdout, cmd.Stderr = &out, news
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	select {
	case <-news.seen:
	case <-time.After(time.Minute):
		t.Error("nothing was found in a minute")
	}
	if err := cmd.Process.Signal(os.Interrupt); err != nil {
		t.Fatal(err)
	}
	asked := time.Now()
	_ = cmd.Wait() // its exit code is looked at
	needs.Within(t, "ending", time.Since(asked), 10*time.Second)
	status, _ := cmd.ProcessState.Sys().(syscall.WaitStatus)
	result{code: status.ExitStatus(), out: out.String(), errs: errs.String()}.want(t, reports.ExitError,
		"ERROR  basic: ", "VIOLATION ", "the search was interrupted", "interrupted: saving the findings so far", "more planned but not executed")
}

// firstLine signals the first availability issue. Limits, which may be found earlier, are not violations.
type firstLine struct {
	mu   sync.Mutex
	w    *bytes.Buffer
	seen chan struct{}
	once sync.Once
}

func (f *firstLine) Write(b []byte) (int, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if bytes.Contains(b, []byte("found  availability")) {
		f.once.Do(func() { close(f.seen) })
	}
	return f.w.Write(b)
}

func TestExploreStopsIfTheLockCannotRun(t *testing.T) {
	r := programIn(t, t.TempDir(), nil, "explore", "etcd").want(t, reports.ExitUnknown, "has no etcd")
	for _, claim := range []string{"correctly rejected", "hangs", "classes"} {
		r.lacks(t, claim)
	}
}
