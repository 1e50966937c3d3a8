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
			p := newProject(t, e)
			checkLockExample(p, e, true)
			failure := checkOptions(p, e)
			checkPostgres(p, e)
			checkPrograms(p, e)
			checkOutbound(p, e)
			switch e.name {
			case "python":
				checkPythonFailures(p)
				checkPythonAsserts(p)
			case "node":
				checkNodeFailures(p)
				p.replay(failure, "drew late")
			case "java":
				checkJavaAsserts(p)
			}
		})
	}
}

// checkPythonFailures covers asyncio, the baseline, and tests that cannot run.
func checkPythonFailures(p *project) {
	p.write("test_more.py", readTestdata(p, "test_more.py"))
	p.fails("pytest test_more.py -k async", `DEL orders .* test_more.py:16`, `SET orders .* test_more.py:13`, "HOLDFAST_ACCEPT=1 and commit known.json")
	p.passes("HOLDFAST_ACCEPT=1 pytest test_more.py -k async && pytest test_more.py -k async", "KNOWN  ")
	p.passes("pytest test_more.py -k refused", "8 passed")
	p.fails("HOLDFAST_ENGINE=no-such-engine pytest test_lock.py", "no engine is running", "1 failed")
	p.write("engine", readTestdata(p, "engine.py"))
	p.copyExample("test_lock.py")
	p.replace("test_lock.py", ecosystems[0].narrow[0], ecosystems[0].narrow[1])
	p.fails(`HOLDFAST_ENGINE="$PWD/engine" pytest test_lock.py`, "building the image holdfast:", "at test_lock.py:11 Orders.release")
	p.passes("holdfast version", regexp.QuoteMeta(strings.TrimPrefix(p.version, "0.0.0")))
}

func checkPythonAsserts(p *project) {
	p.write("asserts.py", readTestdata(p, "asserts.py"))
	p.write("imports.py", "from asserts import *")
	const child = "python3 -m holdfast._child check "
	for name, want := range map[string]string{
		"asserts.py asserts once":           "assert next(charges) <= 1, where next(charges) = 2 (asserts.py:8)",
		"asserts.py __main__ short_circuit": "where row = None (asserts.py:13)",
		"imports.py imports awaited":        "where await asyncio.sleep(0, 1) = 1, left = 2 (asserts.py:18)",
		"asserts.py asserts long_value":     "where rows = <list> (",
	} {
		p.fails(child+name, "AssertionError: .*"+regexp.QuoteMeta(want))
	}
	p.passes(child + "asserts.py asserts holds")
}

func checkJavaAsserts(p *project) {
	p.write("src/test/java/shop/Checks.java", "package shop; class Checks { static void bare() { int sold = 2;\nassert sold <= 1;\n} }")
	p.fails(`java -XX:TieredStopAtLevel=1 com.sun.tools.javac.Main -d classes src/test/java/shop/Checks.java
java -ea -cp 'classes:*' io.holdfast.Child check shop.Checks bare`, `AssertionError: assert sold <= 1; \(Checks.java:2\)`)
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
		"bare": `AssertionError: .*assert\(declaredLater.length <= 1\).* \(steps.test.js:15\)`, "equal": `AssertionError: .*7 !== 1 \(steps.test.js:16\)`,
	} {
		p.fails(child+name, want)
	}
	p.passes("node --test-only steps.test.js --holdfast request-1 server", "second request")
	p.passes("npx --no holdfast run --help", "npx --no holdfast run")
}
