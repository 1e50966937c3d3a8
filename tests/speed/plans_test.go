//go:build linux && long

package speed

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

// planLogVariable names the file in which the earlier commit lists its plans with a fault.
const planLogVariable = "BENCHMARK_PLANS"

const planLogger = `package app

import (
	"fmt"
	"os"
)

func logPlan(p Plan) {
	if f, err := os.OpenFile(os.Getenv("` + planLogVariable + `"), os.O_APPEND|os.O_WRONLY, 0); err == nil {
		defer f.Close()
		if p.Fault != NoFault {
			fmt.Fprintln(f, p)
		}
	}
}
`

// addPlanLog changes the sources of the earlier commit, which has no option to list its plans.
func addPlanLog(b *testing.B, sources string) {
	const header = "func (t task) job(name string) store.Job {\n"
	path := filepath.Join(sources, "internal/app/subject.go")
	writeFile(b, path, strings.Replace(readFile(b, path), header, header+"logPlan(t.Plan)\n", 1))
	writeFile(b, filepath.Join(sources, "internal/app/plan_log.go"), planLogger)
}

// startPlanLog returns the path of an empty log.
func startPlanLog(b *testing.B) string {
	path := filepath.Join(b.TempDir(), "plans")
	writeFile(b, path, "")
	b.Setenv(planLogVariable, path)
	return path
}

// flagsForPlans returns the flags with which this commit runs the logged plans as saved ones.
// It keeps only the first of its own, so that it still compares a sample with fresh starts.
func (s search) flagsForPlans(b *testing.B, log string) []string {
	plans, dir := strings.Fields(readFile(b, log)), b.TempDir()
	stop, err := time.ParseDuration(s.flag("--for", "0s"))
	if err != nil || len(plans) == 0 {
		b.Fatalf("%d plans were logged: %v", len(plans), err)
	}
	options := fmt.Sprintf(`{workers: %s, requests: 0, seed: 1, faults: 1, orders: false, grace: 0s, for: %v, topology: "", redis: 0}`,
		s.flag("--workers", "3"), stop)
	for i, plan := range plans {
		writeFile(b, filepath.Join(dir, fmt.Sprintf("%04d.yaml", i)), fmt.Sprintf("plan: %s\noptions: %s\n", plan, options))
	}
	return []string{"--runner-failing", dir, "--runner-recent", b.TempDir(), "--shard", "1/1000", "--orders", "0"}
}

// flag returns the value of one of the search's flags.
func (s search) flag(name, otherwise string) string {
	if i := slices.Index(s.args, name); i >= 0 {
		return s.args[i+1]
	}
	return otherwise
}

func readFile(b *testing.B, path string) string {
	text, err := os.ReadFile(path)
	if err != nil {
		b.Fatal(err)
	}
	return string(text)
}

func writeFile(b *testing.B, path, text string) {
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		b.Fatal(err)
	}
}
