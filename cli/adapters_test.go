package cli

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/cluster"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/internal/testkit/race"
	"github.com/holdfast-io/holdfast/reports"
)

// fake is an adapter whose lock lets one client in after the other by its own file, and never
// asks a server.
const fake = `while read -r n verb rest; do case $verb in
hello) echo "$n ok protocol=1";;
acquire) if mkdir held 2>/dev/null; then echo "$n ok lease=1"; else echo "$n no"; fi;;
release) rmdir held; echo "$n ok";;
*) echo "$n ok";;
esac; done
`

// TestAdaptersOnRealServers: an adapter is a client's process like any other there, and one
// that ends is no lock that does.
func TestAdaptersOnRealServers(t *testing.T) {
	needServers(t)
	dir := t.TempDir()
	put(t, filepath.Join(dir, "fake.sh"), fake)
	put(t, filepath.Join(dir, "fake.yaml"), "command: sh fake.sh\n")
	put(t, filepath.Join(dir, "ends.yaml"), "command: [sh, -c, 'read x; echo 1 ok protocol=1; read x; echo 2 ok; read x; echo oh dear >&2; exit 3']\n")
	programIn(t, dir, nil, "run", "calm", "--lock", "fake.yaml", "--on", "process", "-v").want(t, reports.ExitExpected, "exclusion        pass")
	programIn(t, dir, nil, "run", "calm", "--lock", "ends.yaml", "--on", "process").want(t, reports.ExitError, "exit status 3", "oh dear").lacks(t, "VIOLATION")
}

// TestAdapterOnAnotherStore: it is never given a Redis, and its bytes reach the store unchanged.
func TestAdapterOnAnotherStore(t *testing.T) {
	needs.Alone(t)
	needs.Programs(t, "python3")
	needStore(t, cluster.Etcd)
	dir := t.TempDir()
	const health = `open) python3 -c 'import http.client, sys
for address in sys.argv[3:6]:
    c = http.client.HTTPConnection(address)
    c.request("GET", "/version")
    assert b"etcdserver" in c.getresponse().read()
assert len(sys.argv) == 6' $rest && echo "$n ok";;
acquire) `
	put(t, filepath.Join(dir, "etcd.sh"), strings.Replace(fake, "acquire) ", health, 1))
	put(t, filepath.Join(dir, "mine.yaml"), "command: sh etcd.sh\nstore: etcd\n")
	put(t, filepath.Join(dir, "two.yaml"), "name: two\nabout: Nothing is broken.\ntopology: single\nclients: 2\nlocks: [basic]\nlength: 1ttl\n")
	programIn(t, dir, nil, "check-adapter", "mine.yaml").want(t, reports.ExitUnknown, "--on process")
	programIn(t, dir, nil, "run", "calm", "--lock", "mine.yaml").want(t, reports.ExitUnknown, "has no etcd")
	r := programIn(t, dir, nil, "run", "two.yaml", "--lock", "mine.yaml", "--on", "process", "-v")
	if !strings.Contains(r.out, "topology etcd") || !strings.Contains(r.out, "exclusion        pass") {
		t.Errorf("exit %d\n%s%s", r.code, r.out, r.errs)
	}
}

// TestAnAdapterThatComputes on real servers, as a JVM does at first, is no lock that grants nothing.
func TestAnAdapterThatComputes(t *testing.T) {
	race.Never(t, "it happens in other processes")
	needServers(t)
	dir := t.TempDir()
	put(t, filepath.Join(dir, "slow.sh"), strings.Replace(fake, "acquire) ", "acquire) while :; do :; done; ", 1))
	put(t, filepath.Join(dir, "slow.yaml"), "command: nice -n 19 sh slow.sh\n")
	put(t, filepath.Join(dir, "two.yaml"), "name: two\nabout: Nothing is broken.\ntopology: single\nclients: 2\nlocks: [basic]\nlength: 1ttl\n")
	programIn(t, dir, nil, "run", "two.yaml", "--lock", "slow", "--on", "process", "--ttl", "500ms").want(t, reports.ExitUnknown).lacks(t, "VIOLATION")
}

// TestNewAdapters are written once, and over nothing.
func TestNewAdapters(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, c := range []struct {
		args []string
		code int
		word string
	}{
		{[]string{"new-adapter", "python", "orders"}, reports.ExitExpected, "holdfast check-adapter orders.yaml"},
		{[]string{"new-adapter", "python", "orders"}, exitUsage, "already exists"},
		{[]string{"new-adapter", "node"}, reports.ExitExpected, "npm install"},
		{[]string{"new-adapter", "Python", "pay-outs"}, reports.ExitExpected, "pip install ./holdfast-"},
		{[]string{"new-adapter", "java", "first"}, reports.ExitExpected, "wrote  pom.xml"},
		{[]string{"new-adapter", "java", "second"}, reports.ExitExpected, "kept   pom.xml"},
		{[]string{"new-adapter", "ruby", "basic"}, exitUsage, "is reserved"},
		{[]string{"new-adapter", "pyton"}, exitUsage, `did you mean "python"?`},
		{[]string{"new-adapter", "python", "../orders"}, exitUsage, "invalid name"},
		{[]string{"check-adapter", "basic"}, exitUsage, "basic is not a lock file"},
		{[]string{"check-adapter", "none.yaml"}, exitUsage, "none.yaml"},
		{[]string{"run", "calm", "--lock", "none.yaml"}, exitUsage, "none.yaml"},
		{[]string{"explore", "none.yaml"}, exitUsage, "none.yaml"},
		{[]string{"run", "orders.yaml"}, exitUsage, "orders.yaml is a lock's adapter file"},
	} {
		invoke(t, c.args...).want(t, c.code, c.word)
	}
	for _, name := range []string{"orders.yaml", "orders_adapter.py", "mylock.yaml", "mylock_adapter.cjs"} {
		if _, err := os.Stat(name); err != nil {
			t.Error(err)
		}
	}
}

// TestCheckAdapterThatFloods: what the adapter says is shown, in bounds and as text.
func TestCheckAdapterThatFloods(t *testing.T) {
	needs.Programs(t, "cc")
	dir := t.TempDir()
	put(t, filepath.Join(dir, "flood.yaml"), `command: [sh, -c, 'while :; do printf "\033[31m%0150d\n" 0; done']`+"\n")
	r := programIn(t, dir, nil, "check-adapter", "flood.yaml")
	r.want(t, reports.ExitViolation, "WRONG", "more lines").lacks(t, "\x1b")
	if len(r.out) > 10_000 {
		t.Errorf("%d bytes of it", len(r.out))
	}
}

// TestNewRubyAdapter sees the generated test fail with a finding, and pass after the command that
// it names. The other languages are tested with their packages.
func TestNewRubyAdapter(t *testing.T) {
	race.Never(t, "it happens in other processes")
	needs.Met(t, exec.Command("ruby", "-r", "redis", "-e", "").Run())
	dir := t.TempDir()
	// One scenario stands in for "gate --suite auto".
	put(t, filepath.Join(dir, "one.yaml"), "runs: [{scenarios: kleppmann-gc-pause}]\n")
	wrapper := "#!/bin/sh\nshift 3; exec " + binary(t) + ` gate --config one.yaml "$@"`
	if err := os.WriteFile(filepath.Join(dir, "holdfast"), []byte(wrapper), 0o700); err != nil {
		t.Fatal(err)
	}
	sh := func(line string) (string, error) {
		cmd := exec.Command("sh", "-c", line)
		cmd.Dir = dir
		cmd.Env = append(cmd.Environ(), "PATH="+dir+":"+os.Getenv("PATH"))
		out, err := cmd.CombinedOutput()
		return string(out), err
	}
	const test = "ruby pay_outs_holdfast_test.rb"
	programIn(t, dir, nil, "new-adapter", "ruby", "pay-outs").want(t, reports.ExitExpected, test)
	out, err := sh(test)
	accept := regexp.MustCompile(`To accept these findings: (holdfast .*--update-baseline)`).FindStringSubmatch(out)
	if err == nil || accept == nil || !strings.Contains(out, "LIMIT  pay-outs: ") || !strings.Contains(out, "updates: lost-update in kleppmann-gc-pause") {
		t.Fatalf("%s: %v\n%s", test, err, out)
	}
	if out, err := sh(accept[1] + " && " + test); err != nil {
		t.Errorf("with the findings accepted: %v\n%s", err, out)
	}
	program := filepath.Join(dir, "pay_outs_adapter.rb")
	put(t, program, strings.NewReplacer(".release", ".relase", ".unlock", ".relase").Replace(read(t, program)))
	if out, err := sh(test); err == nil || !strings.Contains(out, "the adapter of pay-outs failed") {
		t.Errorf("a misspelled name is blamed on the lock: %v\n%s", err, out)
	}
}

func TestNewPHPAdapter(t *testing.T) {
	race.Never(t, "it happens in other processes")
	needs.Programs(t, "cc", "php")
	needs.Met(t, exec.Command("php", "-r", "new Redis();").Run())
	dir := t.TempDir()
	programIn(t, dir, nil, "new-adapter", "php", "pay-outs").want(t, reports.ExitExpected, "phpunit PayOutsHoldfastTest.php")
	if out, err := exec.Command("php", "-l", filepath.Join(dir, "PayOutsHoldfastTest.php")).CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
	programIn(t, dir, nil, "check-adapter", "pay-outs").want(t, reports.ExitExpected, "The adapter works")
	programIn(t, dir, nil, "run", "calm", "--lock", "pay-outs", "--out", "").want(t, reports.ExitExpected, "PASS")
}

// TestCheckAdapterTriesPromises that are left over from the lock that the adapter began with.
func TestCheckAdapterTriesPromises(t *testing.T) {
	needs.Met(t, exec.Command("ruby", "-r", "redis", "-e", "").Run())
	dir := t.TempDir()
	programIn(t, dir, nil, "new-adapter", "ruby", "orders")
	put(t, filepath.Join(dir, "orders.yaml"), "command: ruby orders_adapter.rb\nquorum: true\nreentrant: true\n")
	programIn(t, dir, nil, "check-adapter", "orders").want(t, reports.ExitViolation, "the file has quorum: true", "the file has reentrant: true")
}

// TestAnAdapterThatEndsUnprovoked keeps the lines of its last words, and no search goes on with it.
func TestAnAdapterThatEndsUnprovoked(t *testing.T) {
	needs.Programs(t, "cc")
	dir := t.TempDir()
	put(t, filepath.Join(dir, "ends.sh"), strings.Replace(fake, "rmdir held;", `rmdir held; printf 'Traceback\n  line 7\n' >&2; exit 3;`, 1))
	put(t, filepath.Join(dir, "ends.yaml"), "command: sh ends.sh\n")
	for _, args := range [][]string{{"run", "calm", "--lock", "ends"}, {"check-adapter", "ends"}} {
		if r := programIn(t, dir, nil, args...); !regexp.MustCompile(`Traceback\n +line 7\n`).MatchString(r.out) {
			t.Errorf("%v says\n%s", args, r.out)
		}
	}
	programIn(t, dir, nil, "explore", "ends").want(t, reports.ExitError, "its run without faults failed")
}

// TestALockThatNeverOpens has survived nothing, and is not left out for the case of its letters.
func TestALockThatNeverOpens(t *testing.T) {
	needs.Programs(t, "cc")
	dir := t.TempDir()
	put(t, filepath.Join(dir, "shut.sh"), strings.Replace(fake, `*) echo "$n ok"`, `*) echo "$n no"`, 1))
	put(t, filepath.Join(dir, "shut.YAML"), "command: sh shut.sh\n")
	programIn(t, dir, nil, "explore", "shut.YAML").want(t, reports.ExitError, "cannot be explored", "failed to open").lacks(t, "survives")
}

// TestAnAdapterCannotCommandCIServers through its last words, in any command or format.
func TestAnAdapterCannotCommandCIServers(t *testing.T) {
	race.Never(t, "it happens in other processes")
	needs.Programs(t, "cc")
	dir := t.TempDir()
	words := `printf '::error::a\n::stop-commands::b\nc ##vso[task.complete]d ##[error]e\n' >&2; exit 3;`
	put(t, filepath.Join(dir, "late.sh"), strings.Replace(fake, "acquire) ", "acquire) "+words, 1))
	put(t, filepath.Join(dir, "late.yaml"), "command: sh late.sh\n")
	put(t, filepath.Join(dir, "early.sh"), words)
	put(t, filepath.Join(dir, "early.yaml"), "command: sh early.sh\n")
	put(t, filepath.Join(dir, "holdfast.yaml"), "runs: [{scenarios: calm}]\n")
	command := regexp.MustCompile(`(?m)^\s*::|##(vso)?\[`)
	for _, line := range []string{
		"run calm --lock", "run calm -v --lock", "run calm --seeds 2 --lock", "run calm --format json --lock", "run calm --format markdown --lock",
		"check-adapter", "explore", "gate --annotations=false --lock", "gate --annotations=false --format junit --lock",
	} {
		for _, lock := range []string{"late.yaml", "early.yaml"} {
			r := programIn(t, dir, nil, append(strings.Fields(line), lock)...)
			if text := r.out + r.errs; !strings.Contains(text, "task.complete") || command.MatchString(text) {
				t.Errorf("%s %s:\n%s", line, lock, text)
			}
		}
	}
}
