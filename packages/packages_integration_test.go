//go:build integration

package packages_test

import (
	"regexp"
	"strings"
	"testing"
)

// TestLockExamples is CI's test of each package. It runs one scenario in place of the suite.
func TestLockExamples(t *testing.T) {
	for _, e := range ecosystems {
		t.Run(e.name, func(t *testing.T) {
			p := newProject(t, e.page)
			checkLockExample(p, e, true)
			switch e.name {
			case "python":
				checkPythonFailures(p)
			case "node":
				checkNodeFailures(p)
			}
		})
	}
}

// checkPythonFailures covers asyncio, the baseline, and tests that cannot run.
func checkPythonFailures(p *project) {
	p.write("test_more.py", readTestdata(p, "test_more.py"))
	p.fails("pytest test_more.py -k async", `DEL orders .* test_more.py:16`, `SET orders .* test_more.py:13`, "HOLDFAST_ACCEPT=1 and commit known.json")
	p.passes("HOLDFAST_ACCEPT=1 pytest test_more.py -k async && pytest test_more.py -k async")
	p.passes("pytest test_more.py -k refused", "6 passed")
	p.fails("HOLDFAST_ENGINE=no-such-engine pytest test_lock.py", "no engine is running", "1 failed")
	p.write("engine", readTestdata(p, "engine.py"))
	p.copyExample("test_lock.py")
	p.replace("test_lock.py", ecosystems[0].narrow[0], ecosystems[0].narrow[1])
	p.fails(`HOLDFAST_ENGINE="$PWD/engine" pytest test_lock.py`, "building the image holdfast:", "at test_lock.py:11 Orders.release")
	p.passes("holdfast version", regexp.QuoteMeta(strings.TrimPrefix(p.version, "0.0.0")))
}

// checkNodeFailures covers the processes that load a test file: none may succeed without its part.
func checkNodeFailures(p *project) {
	p.write("steps.test.js", readTestdata(p, "steps.test.js"))
	child := "node --test-only steps.test.js --holdfast check "
	if out := p.passes(child+"passes", "checked"); strings.Contains(out, "another test ran") {
		p.Error(out)
	}
	for name, want := range map[string]string{
		"false": "returned false", "throws": "broken", "unawaited": "late", "hangs": "never settled", "twice": "two tests", "absent": "defines no test",
	} {
		p.fails(child+name, want)
	}
	p.passes("node --test-only steps.test.js --holdfast request-1 server", "second request")
	p.passes("npx --no holdfast run --help", "npx --no holdfast run")
}
