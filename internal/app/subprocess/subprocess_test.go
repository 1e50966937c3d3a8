//go:build linux

package subprocess

import (
	"context"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"testing"

	_ "github.com/go-sql-driver/mysql" // for the lock monitor
	_ "github.com/jackc/pgx/v5/stdlib" // for the lock monitor

	"github.com/holdfast-io/holdfast/internal/app/backend"
	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/runner"
	"github.com/holdfast-io/holdfast/internal/app/trace"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/internal/testkit/storetest"
	"github.com/holdfast-io/holdfast/internal/testkit/usage"
)

func TestMain(m *testing.M) { os.Exit(storetest.Run(m)) }

// testPrograms is absolute, because tests change the directory.
var testPrograms, _ = filepath.Abs("../testdata/programs")

// build returns an application that runs in the directory of the test programs.
func build(t testing.TB, o Options) *runner.App {
	t.Helper()
	needs.Programs(t, "cc", append(o.Command, "python3")[0]) // named programs are in Python
	t.Chdir(testPrograms)
	lib, _ := filepath.Abs("lib")
	_, err := os.Stat(lib)
	needs.Met(t, err)
	t.Setenv("PYTHONPATH", lib)
	o.Scratch = t.TempDir()
	options, _ := json.Marshal(o)
	b := Builder{Monitor: backend.NewMonitor()}
	t.Cleanup(b.Close)
	a, err := b.Build(context.Background(), options)
	if err != nil {
		t.Fatal(err)
	}
	return a
}

// execute runs a plan of an application about which nothing is known yet.
func execute(a *runner.App, p plan.Plan, s runner.Setting) *trace.Trace {
	s.Locks = facts.NewWatcher(facts.NewProfile(nil, nil))
	return a.Run(p, s)
}

func run(t testing.TB, a *runner.App, planned string, s runner.Setting) *trace.Trace {
	t.Helper()
	p, err := plan.Parse(planned)
	if err != nil {
		t.Fatal(err)
	}
	s.Context = context.Background()
	recorded := execute(a, p, s)
	if recorded.Error+recorded.Unknown != "" || len(recorded.Events) < 6 {
		t.Fatalf("%+v", recorded)
	}
	return recorded
}

func TestRedactorKeepsCommandsWhole(t *testing.T) {
	for command, want := range map[string]string{
		"mysql -u root -phunter2 shop":       "mysql -u root -pPASSWORD shop",
		"curl -u bob:hunter2 -X DELETE $URL": "curl -u bob:PASSWORD -X DELETE $URL",
		"PGPASSWORD=hunter2 psql -f a.sql":   "PGPASSWORD=PASSWORD psql -f a.sql",
		"psql postgres://postgres@db/shop":   "psql postgres://postgres@db/shop",
	} {
		if got := (Options{Setup: command}).Redactor()(command); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

func TestIsSimple(t *testing.T) {
	for command, want := range map[string]bool{
		"sh x.sh": true, `sh -c 'a; b' "$X" >out`: true,
		"sh a && sh b": false, "X=1 sh": false, "exit 1": false, "sh | sh": false, "sh a\nsh b": false, "sh $(b)": false,
	} {
		if isSimple(command) != want {
			t.Errorf("%q: want %v", command, want)
		}
	}
}

// BenchmarkRuns measures whole runs with a pause, after the programs have started.
func BenchmarkRuns(b *testing.B) {
	adapters, _ := filepath.Abs("../../../adapters")
	jars := adapters + "/java/target/dependency/*"
	for _, c := range []struct {
		name, starts string
		command      []string
	}{
		{"Python", "0s,0s,0s", []string{"python3", "sale.py"}},
		{"node", "0s,0s,0s", []string{"node", "unawaited.js"}},
		{"JVM", "0s,0s", []string{"java", "Ignored"}},
	} {
		b.Run(c.name, func(b *testing.B) {
			a, classes := build(b, Options{Command: c.command, Setup: "python3 sale.py setup", Check: "python3 sale.py check"}), b.TempDir()
			if out, err := exec.Command("javac", "-proc:none", "-d", classes, "-cp", jars, "Ignored.java").CombinedOutput(); err != nil {
				b.Fatalf("%v\n%s", err, out)
			}
			b.Setenv("CLASSPATH", classes+":"+jars)
			b.Setenv("NODE_PATH", adapters+"/node/node_modules")
			once := func() { run(b, a, c.starts+"/20s/w1/pause-after/2/1s", runner.Setting{Seed: 1}) }
			once()
			once()
			began := usage.CPU()
			for b.Loop() {
				once()
			}
			b.ReportMetric(float64(b.N)/(usage.CPU()-began).Seconds(), "runs/cpu-s")
			var m runtime.MemStats
			runtime.GC()
			runtime.ReadMemStats(&m)
			descriptors, _ := os.ReadDir("/proc/self/fd")
			b.ReportMetric(float64(m.HeapAlloc)/(1<<20), "heap-MiB")
			b.ReportMetric(float64(len(descriptors)), "descriptors")
		})
	}
}
