package cli

import (
	"os"
	"path/filepath"
	"testing"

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
	programIn(t, dir, nil, "run", "calm", "--lock", "fake.yaml", "--on", "process").want(t, reports.ExitExpected, "exclusion        pass")
	programIn(t, dir, nil, "run", "calm", "--lock", "ends.yaml", "--on", "process").want(t, reports.ExitError, "exit status 3", "oh dear").lacks(t, "VIOLATION")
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
		{[]string{"new-adapter", "python", "orders"}, exitUsage, "is there already"},
		{[]string{"new-adapter", "node"}, reports.ExitExpected, "npm install"},
		{[]string{"new-adapter", "pyton"}, exitUsage, `did you mean "python"?`},
		{[]string{"new-adapter", "python", "../orders"}, exitUsage, "a name has letters"},
		{[]string{"check-adapter", "basic"}, exitUsage, "no file"},
		{[]string{"check-adapter", "none.yaml"}, exitUsage, "none.yaml"},
		{[]string{"run", "calm", "--lock", "none.yaml"}, exitUsage, "none.yaml"},
		{[]string{"explore", "none.yaml"}, exitUsage, "none.yaml"},
		{[]string{"run", "orders.yaml"}, exitUsage, "orders.yaml is the file of a lock"},
	} {
		invoke(t, c.args...).want(t, c.code, c.word)
	}
	for _, name := range []string{"orders.yaml", "orders.py", "mylock.yaml", "mylock.js"} {
		if _, err := os.Stat(name); err != nil {
			t.Error(err)
		}
	}
}

// TestCheckAdapterThatFloods: what the adapter says is shown, in bounds and as text.
func TestCheckAdapterThatFloods(t *testing.T) {
	dir := t.TempDir()
	put(t, filepath.Join(dir, "flood.yaml"), `command: [sh, -c, 'while :; do printf "\033[31my\n"; done']`+"\n")
	r := programIn(t, dir, nil, "check-adapter", "flood.yaml")
	r.want(t, reports.ExitViolation, "WRONG", "more lines").lacks(t, "\x1b")
	if len(r.out) > 10_000 {
		t.Errorf("%d bytes of it", len(r.out))
	}
}
