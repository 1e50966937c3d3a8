//go:build integration && linux

package subprocess

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/app/copies"
	"github.com/holdfast-io/holdfast/internal/app/options"
	"github.com/holdfast-io/holdfast/internal/app/runner"
	"github.com/holdfast-io/holdfast/internal/app/search"
	"github.com/holdfast-io/holdfast/internal/app/trace"
	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

func TestAChildWithAnEnvironmentOfItsOwnStaysInVirtualTime(t *testing.T) {
	const date = "['/bin/date', '-u', '+%F']"
	for name, source := range map[string]string{
		"execve":      "import subprocess\nsubprocess.run(" + date + ", env={'LANG': 'C'})",
		"posix_spawn": "os.waitpid(os.posix_spawn('/bin/date', " + date + ", {}), 0)",
		"execvp":      "os.system('env -i date -u +%F')",
	} {
		lines, _ := runOne(t, build(t, Options{Command: script(source)}), true)
		if !slices.Equal(lines, []string{"2026-01-01"}) {
			t.Errorf("%s: got %q", name, lines)
		}
	}
}

func TestAProjectInACacheDirectoryHasDataFiles(t *testing.T) {
	project := filepath.Join(t.TempDir(), "cache", "project")
	if err := os.MkdirAll(filepath.Join(project, "cache"), 0o700); err != nil {
		t.Fatal(err)
	}
	source := "os.chdir('" + project + "')\nfor name in 'ledger', 'cache/page': open(os.path.abspath(name), 'w')"
	recorded := runAlone(build(t, Options{Command: script(source)}))
	if !slices.Equal(recorded.Files, []string{"ledger"}) {
		t.Errorf("the data files are %q", recorded.Files)
	}
}

// The first file precedes the original's checkpoint, and the second a later checkpoint.
func TestEachOfSeveralProgramsHasItsOwnTemporaryDirectory(t *testing.T) {
	const source = `
def add(name): open(os.path.join(os.environ['TMPDIR'], name + WORKER), 'x').close()
add('a')
call('GET', 'a')
add('b')
` + loadsCode + `for _ in range(3): call('GET', 'a')
time.sleep(20)
print(*sorted(os.listdir(os.environ['TMPDIR'])))
add('c')`
	a := build(t, Options{Programs: named("mail", source, "worker", source)})
	for i, isFresh := range []bool{false, false, false, true} {
		setting := runner.Setting{Fresh: isFresh}
		setting.Workload = trace.Workload{"mail": trace.Job, "worker": trace.Job}
		recorded := run(t, a, "0s/1m/mail=1,worker=1", setting)
		steps := strings.Join(stepsOf(recorded), "|")
		if !strings.Contains(steps, "mail.1 a1 b1|") || !strings.Contains(steps+"|", "worker.1 a2 b2|") {
			t.Errorf("run %d: %s", i+1, steps)
		}
		if recorded.Copied == isFresh || len(recorded.Files) > 0 {
			t.Errorf("run %d: copied is %v, and the data files are %q", i+1, recorded.Copied, recorded.Files)
		}
	}
}

// buildDjango returns a server whose views end with a statement, and count how often they are imported.
func buildDjango(t *testing.T, statement string) (*runner.App, options.Options, counter) {
	const views = `
import os, redis
from django.http import HttpResponse
from django.urls import re_path
db = redis.Redis()
def draw(request):
 with db.lock('lock', timeout=5): return HttpResponse(f'ticket {db.incr("n")}')
urlpatterns = [re_path('', draw)]
`
	dir, imports, libraries := t.TempDir(), newCounter(t), filepath.Dir(testPrograms)
	for name, source := range map[string]string{
		"settings.py": "SECRET_KEY, ALLOWED_HOSTS, ROOT_URLCONF = 'x', ['*'], 'views'",
		"views.py":    views + imports.python() + statement,
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(source), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	needs.Programs(t, "curl")
	o := options.Options{
		Command:  []string{libraries + "/services/lib/bin/gunicorn", "django.core.wsgi:get_wsgi_application()"},
		Requests: []string{"curl -s localhost:$PORT"}, Once: `ticket \d+`, Quick: true,
	}
	a := build(t, NewOptions(o))
	t.Setenv("PYTHONPATH", dir+":"+libraries+"/services/lib:"+libraries+"/incidents/lib")
	t.Setenv("DJANGO_SETTINGS_MODULE", "settings")
	return a, o, imports
}

func TestCopiesOfDjangoDoNotImportItsViews(t *testing.T) {
	a, _, imports := buildDjango(t, "")
	for range 3 {
		run(t, a, "0s/1m", runner.Setting{})
	}
	if n := imports.most(t); n != 1 {
		t.Errorf("%d imports", n)
	}
}

func TestViewsThatMakeARequestAreImportedAsWithoutHoldfast(t *testing.T) {
	needs.LongOnly(t, "each run imports Django's views")
	a, o, imports := buildDjango(t, "db.get('setting')")
	report := searchWithTwoWorkers(t, a, search.Search{Options: o, Commands: 1}, copies.Config{})
	searchCase{}.verify(t, &report)
	if n, runs := imports.most(t), report.Cases[0].Searched; n < runs/2 {
		t.Errorf("%d imports in %d runs", n, runs)
	}
}

func TestTheOnlyNamedProgramHasItsOwnTemporaryDirectory(t *testing.T) {
	const source = "for _ in range(3): call('GET', 'a')\nopen(os.environ['TMPDIR'] + '/marker', 'x').close()"
	t.Setenv("TMPDIR", t.TempDir())
	a := build(t, Options{Programs: named("job", source)})
	for range 2 {
		recorded := run(t, a, "0s,1s/1m", runner.Setting{})
		if recorded.Exit(1).Status != 0 || recorded.Exit(2).Status != 0 {
			t.Errorf("a worker has found the marker: %v", stepsOf(recorded))
		}
	}
}

func TestANamedServiceKeepsItsOwnTemporaryDirectory(t *testing.T) {
	programs := named("web", handler(take+draw+give+"respond(os.environ['TMPDIR'])"))
	web, dir := programs["web"], t.TempDir()
	web.Environment = map[string]string{"TMPDIR": dir}
	programs["web"] = web
	a := build(t, Options{Programs: programs, Requests: []string{post}})
	if recorded := run(t, a, "0s/1m", runner.Setting{}); !hasOutput(recorded, dir) {
		t.Errorf("want the response %s: %v", dir, stepsOf(recorded))
	}
}
