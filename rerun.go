package holdfast

import (
	"encoding/json"
	"errors"
	"flag"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// start is where this process began: a test may go elsewhere.
var start, _ = os.Getwd()

// child makes children for whoever plays many runs; nil where this process plays them.
func (w *crew) child() func() *exec.Cmd {
	if w.stays() != nil {
		return nil
	}
	return w.command
}

// command starts this test binary again.
func (w *crew) command() *exec.Cmd {
	self, err := os.Executable()
	if err != nil {
		self = os.Args[0]
	}
	me, _ := json.Marshal(w.call) // strings and a number
	log := ""
	if value("test.testlogfile") != "" {
		if f, err := os.CreateTemp(w.Dir, inputsFile); err == nil { // without it no more is lost than a cached result
			log = f.Name()
			_ = f.Close()
		}
	}
	cmd := exec.Command(self, arguments(w.Test, log)...)
	cmd.Dir = start
	// What is written while a race is found goes on to be written; a child that ends
	// there tells it.
	cmd.Env = append(os.Environ(), childVariable+"="+string(me), "GORACE="+strings.TrimSpace(os.Getenv("GORACE")+" halt_on_error=1"))
	// The goroutines of a run take turns. To wake another core for each costs a quarter of the run.
	cmd.Env = append(cmd.Env, "GOMAXPROCS=1")
	cmd.Stdout = io.Discard // it has a use of its own for it
	cmd.ExtraFiles = []*os.File{os.Stdout}
	return cmd
}

// arguments are those of this process, but for what one test in a child needs
// otherwise.
func arguments(test, log string) []string {
	own := []string{
		"-test.run=" + pattern(test), "-test.v=true", // what a test logs is seen at once
		"-test.count=1", "-test.timeout=0", "-test.artifacts=false", "-test.bench=", "-test.cpu=", "-test.testlogfile=" + log,
	}
	all := os.Args[1:]
	flags := all[:max(0, len(all)-flag.NArg())]
	words := all[len(flags):]
	if n := len(flags); n > 0 && flags[n-1] == "--" {
		flags, words = flags[:n-1], all[n-1:]
	}
	return slices.Concat(flags, own, words)
}

// pattern picks one test by its name.
func pattern(test string) string {
	parts := strings.Split(test, "/")
	for i, p := range parts {
		parts[i] = "^" + regexp.QuoteMeta(p) + "$"
	}
	return strings.Join(parts, "/")
}

// value of a flag of go test; empty where there is none.
func value(name string) string {
	if f := flag.Lookup(name); f != nil {
		return f.Value.String()
	}
	return ""
}

// inputsFile is what a child writes down for go test: the variables and files that its
// test has looked at.
const inputsFile = "inputs-*"

// consult looks at all that the children have looked at. Go test takes a result from
// its cache as long as nothing has changed that this process has seen, and it is the
// children that build the lock.
func (w *crew) consult() error {
	logs, err := filepath.Glob(filepath.Join(w.Dir, inputsFile))
	for _, log := range logs {
		text, failed := os.ReadFile(log)
		err = errors.Join(err, failed)
		dir := start
		for line := range strings.Lines(string(text)) {
			what, name, _ := strings.Cut(strings.TrimSuffix(line, "\n"), " ")
			path := name
			if !filepath.IsAbs(path) {
				path = filepath.Join(dir, name)
			}
			switch what {
			case "getenv":
				_ = os.Getenv(name)
			case "chdir":
				dir = path
			case "stat":
				_, _ = os.Stat(path) // to look is all
			case "open":
				if f, err := os.Open(path); err == nil {
					_ = f.Close()
				}
			}
		}
	}
	return err
}
