//go:build long

package packages_test

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/project"
)

// TestExamplesInFull runs each language's examples as they are written.
func TestExamplesInFull(t *testing.T) {
	for _, e := range project.Ecosystems {
		t.Run(e.Name+" lock", func(t *testing.T) { checkLockExample(project.New(t, root, e), e, false) })
		t.Run(e.Name+" application", func(t *testing.T) {
			t.Parallel()
			p := project.New(t, root, e)
			p.CopyExample(e.AppFile)
			line := regexp.MustCompile("reach `([^`]+)`").FindStringSubmatch(p.Page)[1]
			out := p.Fails(p.Command(1), "the last item was sold twice", regexp.QuoteMeta(line), `\[\[ATTACHMENT\|`)
			replay(p, out, regexp.QuoteMeta(line))
			p.Fix(e.AppFile, 1)
			p.Passes(p.Command(1), "holdfast: testing")
		})
	}
}

// TestOtherNodeRunners runs the lock example under Jest, and as an ES module under Vitest.
func TestOtherNodeRunners(t *testing.T) {
	e := project.Ecosystems[1]
	p := project.New(t, root, e)
	p.Passes("npm install --save-dev jest@30 vitest@5 typescript@7 @types/node@26 redis@6")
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
		p.CopyExample(e.LockFile)
		p.Write(runner.file, strings.NewReplacer(append(runner.edits, e.Narrow[:]...)...).Replace(p.Read(e.LockFile)))
		out := p.Fails(runner.command, "holdfast: testing", "at "+runner.file+":11 release", `report\.html`)
		replay(p, out, runner.file+":11")
		p.Fix(runner.file, 0)
		p.Passes(runner.command)
	}
	// This client sends from a callback, not from the lock's call.
	p.Write("queued.test.js", readTestdata(p, "queued.test.js"))
	p.Fails("node --test queued.test.js", `SET orders .* queued.test.js:12`, `DEL orders .* queued.test.js:15`)
	p.Write("types.mts", readTestdata(p, "types.mts"))
	p.Passes("npx --no -- tsc --strict --noEmit --module nodenext --types node types.mts")
}

// TestRegistriesWouldAccept runs each ecosystem's own check. Maven's is the installation.
func TestRegistriesWouldAccept(t *testing.T) {
	p := project.New(t, root, project.Ecosystems[0])
	p.Passes("pip install twine==7.0.0 && twine check --strict ./*.whl", "PASSED")
	p.Passes("npm pack --dry-run ./holdfast-*.tgz", `bin/linux_\w+/holdfast`, "lib/index.d.ts", "LICENSE")
}

// TestNewAdapters sees the test that new-adapter writes fail on a bug, and pass once that is accepted.
func TestNewAdapters(t *testing.T) {
	for i, c := range []struct{ holdfast, program, old, bug, line string }{
		{"holdfast", "pay_outs_adapter.py", "lease.release()", "self.client.delete(self.name)", `pay_outs_adapter.py:\d+`},
		{"npx --no holdfast", "pay_outs_adapter.cjs", "lease.unlock()", "Promise.all(this.clients.map(c => c.del(this.name)))", `pay_outs_adapter.cjs:\d+`},
		{"java -jar holdfast-*.jar", "src/test/java/PayOutsAdapter.java", "lease.unlock()", "lease.forceUnlock()", `PayOutsAdapter.java:\d+`},
	} {
		t.Run(project.Ecosystems[i].Name, func(t *testing.T) {
			p := project.New(t, root, project.Ecosystems[i])
			p.Must(os.RemoveAll(p.Dir + "/pom.xml"))
			out := p.Passes(c.holdfast + " new-adapter " + project.Ecosystems[i].Name + " pay-outs")
			steps := regexp.MustCompile(`without changes:\n(.*)\n(.*)\n.*\n(.*)\n`).FindStringSubmatch(out)
			p.Passes(steps[1]+"\n"+steps[2], "The adapter works")
			p.Replace(c.program, c.old, c.bug)
			p.Fails(steps[3], "release deletes another client's lock", c.line, "commit .*pay-outs.baseline.json")
			p.Passes("HOLDFAST_ACCEPT=1 " + strings.TrimSpace(steps[3]))
			if !strings.Contains(p.Read("pay-outs.baseline.json"), "foreign-delete") {
				t.Error("the baseline does not have the finding")
			}
		})
	}
}
