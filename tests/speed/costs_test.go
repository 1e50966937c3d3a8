//go:build linux && long

package speed

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"
)

// BenchmarkCosts has the names of the table's rows, such as pytest/gate. It rewrites the table after each row, and the
// rows that do not run keep their figures.
func BenchmarkCosts(b *testing.B) {
	page, machine := filepath.Join(root, "docs/accuracy.md"), describeMachine(b)
	rows := map[string][]row{}
	var order []string
	for _, g := range groups {
		for _, r := range g.rows {
			if rows[r.through] == nil {
				order = append(order, r.through)
			}
			rows[r.through] = append(rows[r.through], r)
		}
	}
	for _, through := range order {
		b.Run(through, func(parent *testing.B) {
			var where place // it is prepared only if the pattern selects one of its rows
			for _, r := range rows[through] {
				parent.Run(r.feature, func(b *testing.B) {
					if where.dir == "" {
						where = prepare(lasting{b, parent}, rows[through][0])
					}
					for b.Loop() {
						cells := figures{where.cell(b, r, r.small), where.cell(b, r, r.large)}
						record(b, page, machine, r.name(), cells)
						b.Log(cells[0], "|", cells[1])
					}
					b.ReportMetric(0, "ns/op")
				})
			}
		})
	}
}

// prepare returns the place of a row, in which its small command has run once. That run may compile the
// preload library.
func prepare(t testing.TB, first row) place {
	where := places[first.through](t)
	if first.through != realTime {
		t.Log("not counted:", seconds(where.run(t, first.small).CPU))
	}
	return where
}

// lasting is a benchmark whose files last as long as its parent.
type lasting struct {
	testing.TB
	parent testing.TB
}

func (l lasting) TempDir() string  { return l.parent.TempDir() }
func (l lasting) Cleanup(f func()) { l.parent.Cleanup(f) }

// A command is repeated until it has used enoughCPU, because short times vary most.
const (
	enoughCPU      = 3 * time.Second
	maxRepetitions = 9
)

// cell returns the median CPU time of a command, as the table shows it.
func (p place) cell(t testing.TB, r row, c command) string {
	if c.script == "" {
		return notOffered
	}
	if r.through == realTime {
		once := p.run(t, c)
		return fmt.Sprintf("%s (wall: %s)", seconds(once.CPU), seconds(once.wall))
	}
	var times []time.Duration
	for total := time.Duration(0); total < enoughCPU && len(times) < maxRepetitions; {
		must(t, os.RemoveAll(filepath.Join(p.dir, "runs"))) // random faults would resume
		cpu := p.run(t, c).CPU
		times, total = append(times, cpu), total+cpu
	}
	slices.Sort(times)
	return seconds((times[(len(times)-1)/2] + times[len(times)/2]) / 2)
}

// describeMachine returns the CPU model and the versions of the toolchains.
func describeMachine(t testing.TB) string {
	find := func(script string) string {
		return strings.TrimSpace(place{}.run(t, command{script: script, want: `\w`}).output)
	}
	return fmt.Sprintf("%s with %d cores, Go %s, Python %s, Node.js %s, Java %s and Redis %s",
		find(`lscpu | sed -n 's/^Model name://p' | head -n 1`), runtime.NumCPU(),
		find(`go env GOVERSION | sed 's/^go//'`),
		find(`python3 -V | cut -d ' ' -f 2`),
		find(`node -p process.versions.node`),
		find(`java --version | head -n 1 | cut -d ' ' -f 2`),
		find(`redis-server --version | sed -n 's/.* v=\([^ ]*\).*/\1/p'`))
}
