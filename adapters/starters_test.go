//go:build integration

package adapters_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/adapters"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

// edit replaces every match of a regular expression.
type edit struct{ pattern, with string }

// commented stands for the method in a starter's last comment.
const commented = "<commented>"

// starterEdits are what a newcomer changes in each starter to use a lock of another shape. The
// functions withLock stand for the newcomer's library.
var starterEdits = map[string]struct {
	once, block []edit
	// undeclare is the key that the comment says to remove from the lock file.
	undeclare string
	// declare is what the comment says to add, if the block's release ignores a lease that has ended.
	declare string
}{
	"python": {
		once:  []edit{{`blocking_timeout=timeout\) else`, "blocking=False) else"}},
		block: []edit{{`(?s)    def acquire.*?\n\n`, commented}, {`(?s)    def release.*?\n\n`, ""}},
	},
	"node": {
		once: []edit{{`\{ retryCount \}`, "{ retryCount: 1, retryDelay: 1, retryJitter: 1 }"}},
		block: []edit{
			{`(?s)  acquire \(.*?(  // A LockError)`, commented + "$1"},
			{`this.redlock = `, "this.redlock = global.redlock = "},
			{`\nserve\(`, `
async function withLock (name, ttl, timeout, work) {
  const lease = await global.redlock.lockWithOptions(name, ttl, { retryCount: 1 })
  try { await work() } finally { await lease.unlock() }
}
serve(`},
		},
		undeclare: "abilities",
	},
	"java": {
		once: []edit{{`tryLock\(timeout.toMillis\(\)`, "tryLock(0"}},
		block: []edit{
			{`extends LockAdapter<RLock>`, "extends io.holdfast.CallbackLockAdapter"},
			{`(?s)    @Override\n    protected RLock acquire.*?return true;\n    }\n`, commented + `
    void withLock(Duration ttl, Duration timeout, Runnable work) throws Exception {
        if (lock.tryLock(timeout.toMillis(), ttl.toMillis(), MILLISECONDS)) {
            try { work.run(); } finally { lock.unlock(); }
        }
    }`},
		},
		undeclare: "reentrant",
	},
	"php": {
		// As many libraries do, it returns false for no.
		once: []edit{{`\): \?string`, "): string|false"}, {`(?s)if \(hrtime\(true\) > .*?usleep.*?;`, "return false;"}},
		block: []edit{
			{`(?s)    /\*\* Returns a lease.*?(    /\*\* Connects)`, commented + "$1"},
			{`private function command`, "public function command"},
			{`\nstream_set_timeout`, `
function withLock(string $$name, int $$ttlMs, int $$timeoutMs, callable $$work): void {
    global $$lock;
    if ($$lock->command('SET', $$name, 'mine', 'NX', 'PX', $$ttlMs)) {
        try { $$work(); } finally { $$lock->command('DEL', $$name); }
    }
}
stream_set_timeout`},
		},
		undeclare: "abilities",
		declare:   "silent_release: true\n",
	},
}

// TestStartersFitOtherShapes follows the last comment of each starter, and checks the adapter.
func TestStartersFitOtherShapes(t *testing.T) {
	needLibraries(t)
	needs.Programs(t, "cc", "php")
	for _, l := range adapters.Languages() {
		edits, ok := starterEdits[l.Name]
		if !ok {
			continue
		}
		files := l.Begin("mine").Files
		program, file := files[0], files[1].Text
		for _, shape := range []struct {
			name, file string
			edits      []edit
		}{
			{"try once", file, edits.once},
			{"block", regexp.MustCompile(`(?m)^`+edits.undeclare+`:.*\n`).ReplaceAllString(file, "") + edits.declare, edits.block},
		} {
			t.Run(l.Name+"/"+shape.name, func(t *testing.T) {
				program := program
				program.Text = edited(t, program.Text, shape.edits)
				if wrong := runTrial(t, install(t, l.Name, program, shape.file)); wrong != "" {
					t.Error(wrong)
				}
			})
		}
	}
}

func edited(t *testing.T, text string, edits []edit) string {
	t.Helper()
	_, comment, _ := strings.Cut(text, "If your lock only tries once")
	method := ""
	for _, line := range regexp.MustCompile(`(?m)^(?:#|//) (  .*\n)`).FindAllStringSubmatch(comment, -1) {
		method += line[1]
	}
	for _, e := range edits {
		pattern := regexp.MustCompile(e.pattern)
		if !pattern.MatchString(text) {
			t.Fatalf("the starter has no %s", e.pattern)
		}
		text = pattern.ReplaceAllString(text, e.with)
	}
	return strings.Replace(text, commented, method+"\n", 1)
}

// install writes a starter that finds the packages of this repository and the libraries of this
// directory, and returns the path of its lock file.
func install(t *testing.T, language string, program adapters.File, file string) string {
	t.Helper()
	here, err := filepath.Abs(".")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	source := filepath.Join(dir, filepath.Base(program.Path))
	text := strings.Replace(program.Text, "'holdfast/adapter'", "'"+here+"/../packages/node/lib/adapter.js'", 1)
	jars := here + "/java/target/dependency/*"
	file = strings.Replace(file, "target/test-classes:target/classes:target/dependency/*", ".:"+jars, 1) +
		"env: {PYTHONPATH: '" + here + "/python/lib:" + here + "/../packages/python/src', NODE_PATH: '" + here + "/node/node_modules'}\n"
	for path, text := range map[string]string{source: text, filepath.Join(dir, "mine.yaml"): file} {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if language == "java" {
		if out, err := exec.Command("javac", "-proc:none", "-d", dir, "-cp", jars, "-sourcepath", "../packages/java/src/main/java", source).CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
	}
	return filepath.Join(dir, "mine.yaml")
}
