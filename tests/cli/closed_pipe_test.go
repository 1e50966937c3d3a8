package cli

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

func TestAClosedPipeLosesNoResult(t *testing.T) {
	for _, c := range []struct{ line, files string }{
		{"run random-faults --lock reference --time-limit 20s -o result.json", "result.json runs/*/*/index.html"},
		{"explore basic --within bounds.yaml --quick", "runs/within/basic/*/report.md"},
		{"matrix --scenario calm --lock basic --html table.html", "table.html runs/matrix/*/index.html"},
	} {
		dir := t.TempDir()
		put(t, filepath.Join(dir, "bounds.yaml"), "ttl: 10s\nwork: 1s\n")
		reader, writer, err := os.Pipe()
		if err != nil {
			t.Fatal(err)
		}
		reader.Close()
		cmd := exec.Command(testBinary, strings.Fields(c.line)...)
		cmd.Dir, cmd.Env, cmd.Stdout, cmd.Stderr = dir, append(os.Environ(), ownVariable+"="+wholeProgram), writer, writer
		if err := cmd.Run(); err != nil {
			t.Errorf("%s: %v", c.line, err)
		}
		writer.Close()
		for pattern := range strings.FieldsSeq(c.files) {
			if found, _ := filepath.Glob(filepath.Join(dir, pattern)); len(found) != 1 { // the patterns are valid
				t.Errorf("%s has not stored %s", c.line, pattern)
			}
		}
	}
}
