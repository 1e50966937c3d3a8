//go:build integration

package packages_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/project"
)

// TestLockExamples is CI's test of each package. It runs one scenario in place of the suite.
func TestLockExamples(t *testing.T) {
	for _, e := range project.Ecosystems {
		t.Run(e.Name, func(t *testing.T) {
			p := project.New(t, root, e)
			checkLockExample(p, e, true)
			failure := checkOptions(p, e)
			checkPostgres(p, e)
			checkPrograms(p, e)
			checkOutbound(p, e)
			switch e.Name {
			case "python":
				checkPythonFailures(p)
				checkPythonAsserts(p)
			case "node":
				checkNodeFailures(p)
				replay(p, failure, "drew late")
			case "java":
				checkJavaAsserts(p)
			}
		})
	}
}

// checkPythonFailures covers asyncio, the baseline, and tests that cannot run.
func checkPythonFailures(p *project.Project) {
	p.Write("test_more.py", readTestdata(p, "test_more.py"))
	p.Fails("pytest test_more.py -k async", `DEL orders .* test_more.py:16`, `SET orders .* test_more.py:13`, "HOLDFAST_ACCEPT=1 and commit known.json")
	p.Passes("HOLDFAST_ACCEPT=1 pytest test_more.py -k async && pytest test_more.py -k async", "KNOWN  ")
	p.Passes("pytest test_more.py -k refused", "8 passed")
	p.Fails("HOLDFAST_ENGINE=no-such-engine pytest test_lock.py", "no engine is running", "1 failed")
	p.Write("engine", readTestdata(p, "engine.py"))
	p.CopyExample("test_lock.py")
	p.Replace("test_lock.py", project.Ecosystems[0].Narrow[0], project.Ecosystems[0].Narrow[1])
	p.Fails(`HOLDFAST_ENGINE="$PWD/engine" pytest test_lock.py`, "building the image holdfast:", "at test_lock.py:11 Orders.release")
	p.Passes("holdfast version", regexp.QuoteMeta(strings.TrimPrefix(p.Version, "0.0.0")))
}

func checkPythonAsserts(p *project.Project) {
	p.Write("asserts.py", readTestdata(p, "asserts.py"))
	p.Write("imports.py", "from asserts import *")
	const child = "python3 -m holdfast._child check "
	for name, want := range map[string]string{
		"asserts.py asserts once":           "assert next(charges) <= 1, where next(charges) = 2 (asserts.py:8)",
		"asserts.py __main__ short_circuit": "where row = None (asserts.py:13)",
		"imports.py imports awaited":        "where await asyncio.sleep(0, 1) = 1, left = 2 (asserts.py:18)",
		"asserts.py asserts long_value":     "where rows = <list> (",
	} {
		p.Fails(child+name, "AssertionError: .*"+regexp.QuoteMeta(want))
	}
	p.Passes(child + "asserts.py asserts holds")
}

func checkJavaAsserts(p *project.Project) {
	p.Write("src/test/java/shop/Checks.java", "package shop; class Checks { static void bare() { int sold = 2;\nassert sold <= 1;\n} }")
	p.Fails(`java -XX:TieredStopAtLevel=1 com.sun.tools.javac.Main -d classes src/test/java/shop/Checks.java
java -ea -cp 'classes:*' io.holdfast.Child check shop.Checks bare`, `AssertionError: assert sold <= 1; \(Checks.java:2\)`)
}

// checkNodeFailures covers the processes that load a test file: none may succeed without its part.
func checkNodeFailures(p *project.Project) {
	p.Write("steps.test.js", readTestdata(p, "steps.test.js"))
	child := "node --test-only steps.test.js --holdfast check "
	if out := p.Passes(child+"passes", "checked"); strings.Contains(out, "another test ran") {
		p.Error(out)
	}
	for name, want := range map[string]string{
		"false": "returned false", "throws": "broken", "unawaited": "late", "hangs": "never settled", "twice": "two tests", "absent": "defines no test",
		"bare": `AssertionError: .*assert\(declaredLater.length <= 1\).* \(steps.test.js:15\)`, "equal": `AssertionError: .*7 !== 1 \(steps.test.js:16\)`,
	} {
		p.Fails(child+name, want)
	}
	p.Passes("node --test-only steps.test.js --holdfast request-1 server", "second request")
	p.Passes("npx --no holdfast run --help", "npx --no holdfast run")
}
