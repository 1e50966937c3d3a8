//go:build integration && linux

package subprocess

import (
	"fmt"
	"path/filepath"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/runner"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

func TestFilesHaveVirtualTimes(t *testing.T) {
	outside := filepath.Join(t.TempDir(), "marker")
	const age = "\ndef age(path): return round(time.time() - os.stat(path).st_mtime)\n"
	for name, source := range map[string]string{
		"written":           "open(p, 'w').write('x')",
		"touched":           "open(p, 'w')\ntime.sleep(9)\nos.utime(p)",
		"written when open": "f = open(p, 'wb', 0)\ntime.sleep(9)\nf.write(b'x')",
		"renamed":           "import tempfile\nos.replace(tempfile.mkstemp()[1], p)",
		"a directory":       "os.mkdir(p)",
		"by a shell":        "os.system(f'touch {p}')",
		"outside":           fmt.Sprintf("p = %q\nopen(p, 'w').write('x')", outside),
	} {
		t.Run(name, func(t *testing.T) {
			source = "p = DIR + '/marker'" + age + source + "\ntime.sleep(60)\nprint(age(p), round(time.time() - os.path.getctime(p)))"
			a := build(t, Options{Command: script(source)})
			recorded := execute(a, plan.Plan{Starts: make([]time.Duration, 1), Stop: 5 * time.Minute}, runner.Setting{Context: t.Context(), Fresh: true, Calibration: trace.Calibration{Files: []string{"marker"}}})
			if got := recorded.Events[len(recorded.Events)-1].Shown; got != "60 60" {
				t.Errorf("the file's ages are %s, want 60 60", got)
			}
		})
	}
}
