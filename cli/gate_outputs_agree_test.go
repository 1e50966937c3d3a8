package cli

import (
	"io"
	"path/filepath"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/checker/judge"
)

func TestFilesAgreeWithTheExitCodeIfAnOutputFails(t *testing.T) {
	_, closed := io.Pipe()
	_ = closed.Close()
	for name, c := range map[string]struct {
		junit  string
		stdout io.Writer
	}{"a file": {t.TempDir(), io.Discard}, "stdout": {"", closed}} {
		dir := t.TempDir()
		o := gateOutputs{document: filepath.Join(dir, "r.json"), summary: filepath.Join(dir, "s.md"), junit: c.junit}
		if err := o.publish(streams{out: c.stdout, err: io.Discard}, &judge.Report{}); err == nil {
			t.Errorf("%s: no error", name)
		}
		if document, summary := read(t, o.document), read(t, o.summary); !strings.Contains(document, `"exit_code": 12`) || strings.Contains(summary, "PASSED") {
			t.Errorf("%s:\n%s\n%s", name, document, summary)
		}
	}
}
