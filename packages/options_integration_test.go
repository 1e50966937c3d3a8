//go:build integration

package packages_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"

	"github.com/holdfast-io/holdfast/internal/testkit/project"
)

// optionTests has, for each package, a test of testdata/counter.py with the same options.
var optionTests = map[string]struct{ file, command, source string }{
	"python": {"test_options.py", "pytest test_options.py", `def test_options(holdfast):
    holdfast.check_app("python3 -S counter.py", once="drew .*", workers=2, orders=0, faults=2, grace=50, lock_key=["lock"], show_limits=True)
`},
	"node": {"options.test.js", "node --test options.test.js", `require('holdfast/node-test').testApp('a counter (+1)', {
  worker: 'python3 -S counter.py', once: 'drew .*', workers: 2, orders: 0, faults: 2, grace: 50000, lockKey: ['lock'], showLimits: true
})
`},
	"java": {"Counter.java", "java -XX:TieredStopAtLevel=1 -cp holdfast-*.jar Counter.java", `import io.holdfast.*;

class Counter {
    public static void main(String[] args) {
        new Holdfast("counter").checkApp(App.worker("python3 -S counter.py").once("drew .*").workers(2)
            .orders(0).faults(2).grace(java.time.Duration.ofSeconds(50)).lockKey("lock").showLimits());
    }
}
`},
}

// checkOptions looks for what each option changes in the search, and returns the test's output.
func checkOptions(p *project.Project, e project.Ecosystem) string {
	test := optionTests[e.Name]
	p.Write("counter.py", readTestdata(p, "counter.py"))
	p.Write(test.file, test.source)
	const longGrace, limitInFull = `"drew late" was printed twice`, `FAULT: Redis fails over`
	out := p.Fails("HOLDFAST_REPORTS=options "+test.command, longGrace, limitInFull, `holdfast: found in (counter\.py|a-counter-1).*BUG`, "Failing plan written to testdata/holdfast/")
	files, _ := filepath.Glob(p.Dir + "/options/*/result.json") // the pattern is well formed
	text, err := os.ReadFile(files[0])
	p.Must(err)
	var result struct {
		Cases []struct {
			Coverage struct {
				Orders any
				Pairs  int
				Locks  []string
			}
		}
	}
	p.Must(json.Unmarshal(text, &result))
	const recoveryPairs = 20 // more than a search with one fault tries
	if got := result.Cases[0].Coverage; got.Orders != nil || got.Pairs <= recoveryPairs || !slices.Equal(got.Locks, []string{"lock (marker)"}) {
		p.Errorf("the search covered %+v, want no orders, many pairs of faults and one lock", got)
	}
	return out
}
