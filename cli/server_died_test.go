//go:build linux

package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/holdfast-io/holdfast/cluster"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/reports"
	"github.com/holdfast-io/holdfast/store"
)

// long has clients at work and nothing broken until long after the test.
const long = `name: long
about: Three clients work on and on and nothing breaks.
clients: 3
locks: [basic]
length: 300ttl
workload: {hold: 0.1ttl}
`

// void wants a run without a verdict: exit code 12 with the reason, a history
// that is kept, and no word against the lock, now or when it is judged again.
func (v *victim) void(lock string, words ...string) {
	v.t.Helper()
	began := time.Now()
	r := result{code: v.exit().ExitCode(), out: v.said("stdout"), errs: v.said("stderr")}
	v.t.Logf("it ended after %v", time.Since(began).Round(time.Millisecond))
	r.want(v.t, reports.ExitError, append(words, "RUN FAILED")...)
	if strings.Contains(r.out, "VIOLATION") {
		v.t.Errorf("the lock is blamed:\n%s", r.out)
	}
	if strings.Contains(r.out, "client c") {
		v.t.Errorf("what was ended with the world is told as a failure:\n%s", r.out)
	}
	found, err := filepath.Glob(filepath.Join(v.dir, "runs", "long", lock, "*", store.VerdictFile))
	if err != nil || len(found) != 1 {
		v.t.Fatalf("stored: %v, %v", found, err)
	}
	folder := filepath.Dir(found[0])
	verdict, err := store.ReadVerdict(folder)
	if err != nil || verdict.Verdict != "error" || len(verdict.Checks) != 0 || verdict.Ops == 0 {
		v.t.Errorf("verdict %s of %d ops, checks %v, %v", verdict.Verdict, verdict.Ops, verdict.Checks, err)
	}
	invoke(v.t, "check", folder).want(v.t, reports.ExitError, append(words, "RUN FAILED")...)
}

// working waits until clients and servers have been at work for a while.
func (v *victim) working() {
	v.t.Helper()
	v.patience = time.Minute // an ensemble of servers takes its time to start
	v.await("three clients", func() bool { return len(v.running("worker")) == 3 })
	time.Sleep(2500 * time.Millisecond) // on a busy machine they take over a second to begin
}

// TestServerKilledFromOutside is never the lock's deed, and never unseen.
func TestServerKilledFromOutside(t *testing.T) {
	needs.Alone(t)
	t.Parallel()
	for _, tt := range []struct {
		name, lock, topology string
		store                cluster.Topology
		// word is in the command line of the process to kill.
		word string
		// below says to kill a child of it instead: a session of PostgreSQL.
		below bool
	}{
		{name: "redis", lock: "basic", word: "redis-server"},
		{name: "cluster", lock: "basic", topology: "cluster", word: "redis-server"},
		{name: "sentinel", lock: "basic", topology: "sentinel", word: "[sentinel]"},
		{name: "etcd", lock: "etcd", store: cluster.Etcd, word: "bin/etcd"},
		{name: "postgres", lock: "postgres", store: cluster.Postgres, word: "/bin/postgres", below: true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			needServers(t)
			if tt.store != "" {
				needStore(t, tt.store)
			}
			t.Parallel()
			args := []string{"run", write(t, "long.yaml", long), "--on", "process", "--lock", tt.lock}
			if tt.topology != "" {
				args = append(args, "--topology", tt.topology)
			}
			dir := t.TempDir()
			if err := os.Chmod(filepath.Dir(dir), 0o755); err != nil { // PostgreSQL has a user of its own
				t.Fatal(err)
			}
			v := start(t, dir, args...)
			v.working()
			pids, victims := v.pids(), v.running(tt.word)
			if tt.below && len(victims) > 0 {
				victims = childrenOf(t, victims[0])
			}
			if len(victims) == 0 {
				t.Fatalf("nobody runs %s", tt.word)
			}
			if err := syscall.Kill(victims[len(victims)-1], syscall.SIGKILL); err != nil {
				t.Fatal(err)
			}
			v.void(tt.lock, " exited unexpectedly")
			v.leftNothing(pids, true)
		})
	}
}

// childrenOf are the processes that a process has started.
func childrenOf(t *testing.T, pid int) []int {
	t.Helper()
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/task/%d/children", pid, pid))
	if err != nil {
		t.Fatal(err)
	}
	var out []int
	for word := range strings.FieldsSeq(string(text)) {
		child, err := strconv.Atoi(word)
		if err != nil {
			t.Fatal(err)
		}
		out = append(out, child)
	}
	return out
}

// pidOf asks a server for its process.
func pidOf(t *testing.T, c *redis.Client) int {
	t.Helper()
	info, err := c.Info(t.Context(), "server").Result()
	if err != nil {
		t.Fatal(err)
	}
	_, rest, _ := strings.Cut(info, "process_id:")
	text, _, _ := strings.Cut(rest, "\r\n")
	pid, err := strconv.Atoi(text)
	if err != nil {
		t.Fatal(err)
	}
	return pid
}

// TestExistingServerGone: one that dies and one that hangs.
func TestExistingServerGone(t *testing.T) {
	t.Parallel()
	for _, sig := range []syscall.Signal{syscall.SIGKILL, syscall.SIGSTOP} {
		t.Run(sig.String(), func(t *testing.T) {
			needServers(t)
			t.Parallel()
			addr, client := somebodys(t)
			pid := pidOf(t, client)
			v := start(t, t.TempDir(), "run", write(t, "long.yaml", long), "--lock", "basic", "--on", "redis://:"+sesame+"@"+addr)
			v.working()
			if err := syscall.Kill(pid, sig); err != nil { // a child of this test
				t.Fatal(err)
			}
			v.void("basic", "the server at "+addr+" stopped answering")
			for _, name := range []string{"stdout", "stderr"} {
				if strings.Contains(v.said(name), sesame) || strings.Contains(v.said(name), "pool.go") {
					t.Errorf("%s has a password, or what go-redis logs:\n%s", name, v.said(name))
				}
			}
		})
	}
}
