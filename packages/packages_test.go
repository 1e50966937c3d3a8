package packages_test

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

// ecosystem is a page of the documentation, with its two examples.
type ecosystem struct {
	name, page        string
	lockFile, appFile string
	// narrow is an edit that limits the lock's test to one scenario.
	narrow [2]string
}

var ecosystems = []ecosystem{
	{"python", "pytest.md", "test_lock.py", "test_stock.py", [2]string{"(Orders)", `(Orders, scenarios=["slow-work"])`}},
	{"node", "node.md", "lock.test.js", "stock.test.js", [2]string{"\n})\n", "\n}, { scenarios: ['slow-work'] })\n"}},
	{"java", "junit.md", "src/test/java/LockTest.java", "src/test/java/StockTest.java", [2]string{"(Orders.class)", `(Orders.class, new LockOptions().scenarios("slow-work"))`}},
}

// command returns the nth command of which the page says that it fails.
func (p *project) command(n int) string {
	return regexp.MustCompile("`([^`]+)` fails").FindAllStringSubmatch(p.page, -1)[n][1]
}

// checkLockExample sees the page's lock fail with the lines that the page shows, and then pass.
func checkLockExample(p *project, e ecosystem, narrow bool) {
	p.copyExample(e.lockFile)
	if narrow {
		p.replace(e.lockFile, e.narrow[0], e.narrow[1])
	}
	want := []string{"holdfast: testing", "release deletes another client's lock"}
	for _, m := range regexp.MustCompile(`(?m)(at \S+:\d+ \S+|(?:SET|DEL) .*:\d+)$`).FindAllString(p.blocks("text")[0], -1) {
		want = append(want, regexp.QuoteMeta(m))
	}
	if len(want) < 5 {
		p.Fatalf("the page shows too few source lines: %q", want)
	}
	out := p.fails(p.command(0), append(want, `\[\[ATTACHMENT\|`)...)
	if _, err := os.Stat(regexp.MustCompile(`ATTACHMENT\|(.*)\]\]`).FindStringSubmatch(out)[1]); err != nil {
		p.Error(err)
	}
	if e.name == "python" || needs.Long() {
		p.fails(regexp.MustCompile(`Replay: (.*)`).FindStringSubmatch(out)[1], "foreign-delete")
	}
	p.fix(e.lockFile, 0)
	p.passes(p.command(0), "holdfast: testing")
}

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

// TestExamplesInFull runs each page as it is written.
func TestExamplesInFull(t *testing.T) {
	needs.LongOnly(t, "twelve complete fault searches")
	for _, e := range ecosystems {
		t.Run(e.name+" lock", func(t *testing.T) { checkLockExample(newProject(t, e.page), e, false) })
		t.Run(e.name+" application", func(t *testing.T) {
			t.Parallel()
			p := newProject(t, e.page)
			p.copyExample(e.appFile)
			line := regexp.MustCompile("reach `([^`]+)`").FindStringSubmatch(p.page)[1]
			p.fails(p.command(1), "the last item was sold twice", regexp.QuoteMeta(line), `\[\[ATTACHMENT\|`)
			p.fix(e.appFile, 1)
			p.passes(p.command(1), "holdfast: testing")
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
	p.passes("npx --no holdfast run --help", "npx --no holdfast run")
}

func readTestdata(p *project, name string) string {
	text, err := os.ReadFile("testdata/" + name)
	p.must(err)
	return string(text)
}

// TestOtherNodeRunners runs the lock example under Jest, and as an ES module under Vitest.
func TestOtherNodeRunners(t *testing.T) {
	needs.LongOnly(t, "installs Jest, Vitest and TypeScript")
	e := ecosystems[1]
	p := newProject(t, e.page)
	p.passes("npm install --save-dev jest@30 vitest@3 typescript@5 @types/node@20 redis@5")
	for _, runner := range []struct {
		file, command string
		edits         []string
	}{
		{"jest.test.js", "npx --no jest jest.test", []string{"holdfast/node-test", "holdfast/jest", "testLock('", "test('other', () => {}); testLock('"}},
		{"vitest.test.mjs", "npx --no vitest run vitest.test", []string{
			"const Redis = require('ioredis')", "import Redis from 'ioredis'",
			"const { testLock } = require('holdfast/node-test')", "import { testLock } from 'holdfast/vitest'",
		}},
	} {
		p.copyExample(e.lockFile)
		p.write(runner.file, strings.NewReplacer(append(runner.edits, e.narrow[:]...)...).Replace(p.read(e.lockFile)))
		p.fails(runner.command, "holdfast: testing", "at "+runner.file+":11 release", `report\.html`)
		p.fix(runner.file, 0)
		p.passes(runner.command)
	}
	// This client sends from a callback, not from the lock's call.
	p.write("queued.test.js", readTestdata(p, "queued.test.js"))
	p.fails("node --test queued.test.js", `SET orders .* queued.test.js:12`, `DEL orders .* queued.test.js:15`)
	p.write("types.mts", readTestdata(p, "types.mts"))
	p.passes("npx --no -- tsc --strict --noEmit --module nodenext --types node types.mts")
}

// TestRegistriesWouldAccept runs each ecosystem's own check. Maven's is the installation.
func TestRegistriesWouldAccept(t *testing.T) {
	needs.LongOnly(t, "installs twine")
	p := newProject(t, "pytest.md")
	p.passes("pip install twine==6.2.0 && twine check --strict ./*.whl", "PASSED")
	p.passes("npm pack --dry-run ./holdfast-*.tgz", `bin/linux_\w+/holdfast`, "lib/index.d.ts", "LICENSE")
}

// TestNewAdapters sees the test that new-adapter writes fail on a bug, and pass once that is accepted.
func TestNewAdapters(t *testing.T) {
	needs.LongOnly(t, "complete fault searches")
	for i, c := range []struct{ holdfast, program, old, bug, line string }{
		{"holdfast", "pay_outs_adapter.py", "lease.release()", "self.client.delete(self.name)", `pay_outs_adapter.py:\d+`},
		{"npx --no holdfast", "pay_outs_adapter.cjs", "lease.unlock()", "Promise.all(this.clients.map(c => c.del(this.name)))", `pay_outs_adapter.cjs:\d+`},
		{"java -jar holdfast-*.jar", "src/test/java/PayOutsAdapter.java", "lease.unlock()", "lease.forceUnlock()", `PayOutsAdapter.java:\d+`},
	} {
		t.Run(ecosystems[i].name, func(t *testing.T) {
			p := newProject(t, ecosystems[i].page)
			p.must(os.RemoveAll(p.dir + "/pom.xml"))
			out := p.passes(c.holdfast + " new-adapter " + ecosystems[i].name + " pay-outs")
			steps := regexp.MustCompile(`without changes:\n(.*)\n(.*)\n.*\n(.*)\n`).FindStringSubmatch(out)
			p.passes(steps[1]+"\n"+steps[2], "The adapter works")
			p.replace(c.program, c.old, c.bug)
			p.fails(steps[3], "release deletes another client's lock", c.line, "commit .*pay-outs.baseline.json")
			p.passes("HOLDFAST_ACCEPT=1 " + strings.TrimSpace(steps[3]))
			if !strings.Contains(p.read("pay-outs.baseline.json"), "foreign-delete") {
				t.Error("the baseline does not have the finding")
			}
		})
	}
}
