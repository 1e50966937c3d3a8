//go:build long

package packages_test

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

// TestExamplesInFull runs each language's examples as they are written.
func TestExamplesInFull(t *testing.T) {
	for _, e := range ecosystems {
		t.Run(e.name+" lock", func(t *testing.T) { checkLockExample(newProject(t, e), e, false) })
		t.Run(e.name+" application", func(t *testing.T) {
			t.Parallel()
			p := newProject(t, e)
			p.copyExample(e.appFile)
			line := regexp.MustCompile("reach `([^`]+)`").FindStringSubmatch(p.page)[1]
			out := p.fails(p.command(1), "the last item was sold twice", regexp.QuoteMeta(line), `\[\[ATTACHMENT\|`)
			p.replay(out, regexp.QuoteMeta(line))
			p.fix(e.appFile, 1)
			p.passes(p.command(1), "holdfast: testing")
		})
	}
}

// TestOtherNodeRunners runs the lock example under Jest, and as an ES module under Vitest.
func TestOtherNodeRunners(t *testing.T) {
	e := ecosystems[1]
	p := newProject(t, e)
	p.passes("npm install --save-dev jest@30 vitest@5 typescript@7 @types/node@26 redis@6")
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
		out := p.fails(runner.command, "holdfast: testing", "at "+runner.file+":11 release", `report\.html`)
		p.replay(out, runner.file+":11")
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
	p := newProject(t, ecosystems[0])
	p.passes("pip install twine==7.0.0 && twine check --strict ./*.whl", "PASSED")
	p.passes("npm pack --dry-run ./holdfast-*.tgz", `bin/linux_\w+/holdfast`, "lib/index.d.ts", "LICENSE")
}

// TestNewAdapters sees the test that new-adapter writes fail on a bug, and pass once that is accepted.
func TestNewAdapters(t *testing.T) {
	for i, c := range []struct{ holdfast, program, old, bug, line string }{
		{"holdfast", "pay_outs_adapter.py", "lease.release()", "self.client.delete(self.name)", `pay_outs_adapter.py:\d+`},
		{"npx --no holdfast", "pay_outs_adapter.cjs", "lease.unlock()", "Promise.all(this.clients.map(c => c.del(this.name)))", `pay_outs_adapter.cjs:\d+`},
		{"java -jar holdfast-*.jar", "src/test/java/PayOutsAdapter.java", "lease.unlock()", "lease.forceUnlock()", `PayOutsAdapter.java:\d+`},
	} {
		t.Run(ecosystems[i].name, func(t *testing.T) {
			p := newProject(t, ecosystems[i])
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
