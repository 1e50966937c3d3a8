//go:build linux && long

package speed

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/project"
)

// realTime is the peer whose wall time is shown.
const realTime = "real-time"

// places prepare the directory of each interface and peer, so that no measured command downloads or compiles anything.
var places = map[string]func(testing.TB) place{
	"command": forCommand, realTime: forCommand, "porcupine": forPorcupine, "go": forGoTest,
	pytest.name: pytest.install, node.name: node.install, junit.name: junit.install,
}

var inputs = filepath.Join(root, "tests/speed/testdata/inputs")

// settings name the inputs, and keep a search from starting with the plan that its last repetition has saved.
var settings = []string{"INPUTS=" + inputs, "HOLDFAST_TESTDATA=off", "NO_COLOR=1"}

func forCommand(t testing.TB) place {
	p := place{t.TempDir(), slices.Concat(withProgram(t), settings)}
	must(t, os.CopyFS(p.dir, os.DirFS(inputs)))
	for _, example := range []string{"coupons", "receipts"} {
		must(t, os.CopyFS(filepath.Join(p.dir, example), os.DirFS(filepath.Join(root, "examples", example))))
	}
	writeHistories(t, p.dir)
	return p
}

func forPorcupine(t testing.TB) place {
	p := place{dir: t.TempDir()}
	build := command{script: `go build -o "$BIN" ./tests/speed/testdata/porcupine`}
	place{root, append(os.Environ(), "BIN="+p.dir)}.run(t, build)
	writeHistories(t, p.dir)
	return p
}

func forGoTest(t testing.TB) place {
	p := place{filepath.Join(root, "tests/speed/testdata/gotest"), slices.Concat(os.Environ(), settings)}
	p.run(t, command{script: goTest + "NONE"})
	return p
}

// writeHistories writes legal histories in porcupine's format. Eight clients wait for one mutex, which goes to any of
// them. Each acquire is pending from its client's last release.
func writeHistories(t testing.TB, dir string) {
	const line = `{"ClientId": %d, "Input": {"op": %q}, "Output": {"ok": true}, "Call": %d, "Return": %d}` + "\n"
	for _, calls := range []int{1000, 50_000} {
		var text bytes.Buffer
		var asked [8]int
		random, free := rand.New(rand.NewPCG(1, 1)), 0
		for range calls / 2 {
			client := random.IntN(len(asked))
			granted := max(free, asked[client]) + 1 + random.IntN(1e6)
			released := granted + 1 + random.IntN(1e8)
			answered := released + 1 + random.IntN(1e6)
			fmt.Fprintf(&text, line, client, "acquire", asked[client], granted)
			fmt.Fprintf(&text, line, client, "release", released, answered)
			free, asked[client] = released, answered+1
		}
		must(t, os.WriteFile(filepath.Join(dir, fmt.Sprint(calls, ".jsonl")), text.Bytes(), 0o644))
	}
}

// userPackage is the package of a language, with the lock and the application of docs/packages.md.
type userPackage struct {
	project.Ecosystem
	name string
	// newAdapter writes libraryTest, which tests a lock library, and installs that library.
	newAdapter, libraryTest string
	// oneScenario replaces the text that the edit Narrow replaces, and makes the lock's test run SCENARIO.
	oneScenario string
	// first is an edit that ends the application's test at its first bug.
	first [2]string
	// compile prepares the tests, and command runs the test in a file.
	compile string
	command func(file string) string
}

var (
	pytest = userPackage{
		Ecosystem: project.Ecosystems[0], name: "pytest",
		newAdapter:  "holdfast new-adapter python orders",
		libraryTest: "test_orders_holdfast.py",
		oneScenario: `(Orders, scenarios=[__import__("os").environ["SCENARIO"]])`,
		first:       [2]string{"setup=seed", "first=True, setup=seed"},
		command:     func(file string) string { return "pytest " + file },
	}
	node = userPackage{
		Ecosystem: project.Ecosystems[1], name: "node",
		newAdapter:  "npx --no holdfast new-adapter node orders && npm install redlock@4",
		libraryTest: "orders_holdfast.test.cjs",
		oneScenario: "\n}, { scenarios: [process.env.SCENARIO] })\n",
		first:       [2]string{"worker: order,", "first: true, worker: order,"},
		command:     func(file string) string { return "node --test " + file },
	}
	junit = userPackage{
		Ecosystem: project.Ecosystems[2], name: "junit",
		newAdapter:  "java -jar holdfast-*.jar new-adapter java orders",
		libraryTest: "OrdersHoldfastTest.java",
		oneScenario: `(Orders.class, new LockOptions().scenarios(System.getenv("SCENARIO")))`,
		first:       [2]string{"::order)", "::order).first()"},
		compile:     "mvn -q dependency:copy-dependencies test-compile",
		command:     func(file string) string { return "mvn -q test -Dtest=" + stem(file) },
	}
)

func stem(file string) string { return strings.TrimSuffix(filepath.Base(file), filepath.Ext(file)) }

// variant returns the name of an edited copy of a test's file.
func variant(file, suffix string) string {
	return strings.Replace(file, stem(file), stem(file)+suffix, 1)
}

func (p userPackage) install(t testing.TB) place {
	user := project.New(t, root, p.Ecosystem)
	if p.Name == "java" {
		addJedis(user, p.newAdapter)
	} else {
		user.Passes(p.newAdapter)
	}
	duplicate := func(file, suffix string) string {
		copied := variant(file, suffix)
		user.Write(copied, strings.ReplaceAll(user.Read(file), stem(file), stem(copied))) // Java's class has that name
		return copied
	}
	user.CopyExample(p.LockFile)
	user.Fix(p.LockFile, 0)
	user.Replace(duplicate(p.LockFile, "Scenario"), p.Narrow[0], p.oneScenario)
	user.CopyExample(p.AppFile)
	user.Replace(p.AppFile, p.first[0], p.first[1])
	user.Fix(duplicate(p.AppFile, "Fixed"), 1)
	user.Passes(p.compile)
	return place{user.Dir, slices.Concat(user.Env, settings)}
}

// addJedis runs new-adapter without the manual's pom.xml, and adds the manual's client to the one that it writes.
func addJedis(user *project.Project, newAdapter string) {
	lines := strings.Split(user.Read("pom.xml"), "\n")
	jedis := lines[slices.IndexFunc(lines, func(line string) bool { return strings.Contains(line, "jedis") })]
	user.Must(os.Remove(filepath.Join(user.Dir, "pom.xml")))
	user.Passes(newAdapter)
	user.Replace("pom.xml", "</dependencies>", jedis+"</dependencies>")
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
