package options

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/core/files/infile"
	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/testkit/saved"
)

func TestParseProcfile(t *testing.T) {
	const want = "map[web:{[sh -c serve --at a:1 # all] <nil> map[] shop} x_1:{[sh -c work] <nil> map[] shop}] migrate"
	for name, text := range map[string]string{
		"plain": "web: serve --at a:1 # all\nrelease: migrate\nx_1: work\n",
		"loose": "# web: old\n// web: older\n\n  web:serve --at a:1 # all  \n\t\nrelease :\tmigrate\nx_1: work\n\n",
	} {
		for way, data := range saved.Variants(text) {
			data, err := infile.Document(bytes.NewReader(data), 1<<10)
			if err != nil {
				t.Fatal(err)
			}
			file, err := ParseProcfile(string(data), "shop")
			if got := fmt.Sprint(file.Programs, " ", file.Release); err != nil || got != want {
				t.Errorf("%s, %s: got %s, %v", name, way, got, err)
			}
		}
	}
	for text, want := range map[string]string{
		"web: a\nw1: serve --token s3cr3t": "line 2 is not of the form",
		"my web: a":                        "line 1 is not of the form",
		"web: a\nmail.worker: b":           "line 2 is not of the form",
		"web: a \\\n  --token s3cr3t":      "line 2 is not of the form",
		"<<<<<<< HEAD\nweb: a\n=======":    "line 1 is not of the form",
		"web:  \n":                         "line 1: the program web has no command",
		"web: a\r\n\r\nweb: b":             "line 3: the program web is already on line 1",
		"# nothing\nrelease: a":            "it has no program",
	} {
		_, err := ParseProcfile(text, "")
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "s3cr3t") {
			t.Errorf("%q: got %v, want %s", text, err, want)
		}
	}
}

func TestNeedsBash(t *testing.T) {
	for command, want := range map[string]bool{
		"cd a && source .env": true, "if [[ -n $A ]]; then b; fi": true, "a &>log": true, "a ${DYNO/./-}": true,
		"a --source b 2>&1": false, "a ${PORT:-80}": false, "bash -c 'a; source b'": false,
	} {
		if got := NeedsBash(command); got != want {
			t.Errorf("%s: got %v", command, got)
		}
	}
}

func FuzzParseProcfile(f *testing.F) {
	for _, seed := range []string{"web: a\r\n#\nrelease: b", "\ufeffa:b", ":", "a:\n", "w1: a"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		file, err := ParseProcfile(text, "")
		if err == nil && len(file.Programs) == 0 {
			t.Errorf("%q is accepted without a program", text)
		}
		for name, p := range file.Programs {
			if !plan.IsProgramName(name) || p.Command[2] == "" || strings.ContainsAny(p.Command[2], "\r\n") {
				t.Errorf("%q has the program %q: %q", text, name, p.Command)
			}
		}
	})
}

func TestReplicasOfPrograms(t *testing.T) {
	const shop = "worker: celery -A shop worker\nweb: gunicorn shop.wsgi\ntimer: celery -A shop beat -l info"
	for _, c := range []struct{ procfile, scale, want string }{
		{shop, "", "web=2,timer=1,worker=2"},
		{shop, "worker=3,web=1 timer=0", "web=1,worker=3"},
		{"clock: a\nmy-cron: b\nheartbeat: c\nx: python3 clock.py", "", "clock=1,heartbeat=2,my-cron=1,x=1"},
		{"a: celery worker -B\nb: python3 -m scheduler_api\nc: rqscheduler", "", "a=1,b=2,c=1"},
		{shop, "wroker=2", `--scale wroker=2: there is no program "wroker"; the programs are timer, web, worker`},
		{shop, "worker", "--scale worker: give a program and its number of replicas, as in worker=2"},
		{shop, "worker=-1", "--scale worker=-1: give a program and its number of replicas, as in worker=2"},
		{shop, "worker=10", "too many replicas (web=2,timer=1,worker=10): at most 12 are supported in all. " +
			"Use fewer, as in --scale worker=2; 0 leaves a program out"},
		{"web: a", "web=0", "no program has a replica: give one some with --scale"},
	} {
		file, err := ParseProcfile(c.procfile, "")
		if err != nil {
			t.Fatal(err)
		}
		o := Default()
		o.Programs, o.Scale = file.Programs, strings.Fields(c.scale)
		err = o.Resolve(CommandLine)
		got := o.Scales().String()
		if err != nil {
			got = err.Error()
		}
		if got != c.want {
			t.Errorf("%q with %q: got %s, want %s", c.procfile, c.scale, got, c.want)
		}
	}
}
