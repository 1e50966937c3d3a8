//go:build integration && linux

package subprocess

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/app/runner"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// newLog sets $LOG to a new path, and returns a setting in which workers are known to write that file.
func newLog(t *testing.T, name string) runner.Setting {
	t.Setenv("LOG", filepath.Join(t.TempDir(), name))
	return runner.Setting{Seed: 1, Calibration: trace.Calibration{Files: []string{name}}}
}

const (
	opensLog   = "app_log = open(os.environ['LOG'], 'a', buffering=1)\napp_log.write('started\\n')\n"
	rotatesLog = `
import logging.handlers
handler_of_log = logging.handlers.RotatingFileHandler(os.environ['LOG'], maxBytes=1 << 20, backupCount=1)
logging.basicConfig(handlers=[handler_of_log])
logging.warning('started')
`
)

func TestALogDoesNotPreventCopies(t *testing.T) {
	const calm, late, afterLog = "0s,0s/1m", "0s,1s/1m", "0s,2s/1m/w1/pause-after/2/1s"
	const serves = "app_log.write('served\\n'); respond('')"
	for name, c := range map[string]struct {
		startup, rest, launcher string
		isService               bool
	}{
		"a worker":       {startup: opensLog, rest: sendsOnce},
		"a rotating log": {startup: rotatesLog, rest: sendsOnce},
		"a redirection":  {rest: sendsOnce, launcher: `%s 2>>"$LOG"; true`},
		"a server":       {startup: opensLog, rest: handler(serves), isService: true},
	} {
		t.Run(name, func(t *testing.T) {
			starts, s := newCounter(t), newLog(t, "app.log")
			source := c.startup + starts.python() + c.rest
			o, plans := Options{Command: script(source)}, []string{calm, late, afterLog, calm}
			if c.launcher != "" {
				o.Command = []string{"sh", "-c", fmt.Sprintf(c.launcher, shellScript(source))}
			}
			if c.isService {
				o.Requests, plans = []string{post}, []string{calm, late, calm}
			}
			if n := wantSameAsFreshIn(t, s, build(t, o), starts, plans...); n != 1 {
				t.Errorf("%d starts", n)
			}
			// Two requests in each plan's run with copies, and in the fresh runs of the two different plans
			log, _ := os.ReadFile(os.Getenv("LOG"))
			if served := strings.Count(string(log), "served"); c.isService && served != 2*(3+2) {
				t.Errorf("the log has %q", log)
			}
		})
	}
}

// Opening a log stays a request, so that plans keep their numbers.
func TestFaultsAndOrdersReachTheOpeningOfALog(t *testing.T) {
	starts, s := newCounter(t), newLog(t, "app.log")
	a := build(t, Options{Command: script(starts.python() + opensLog + "print(time.time())\n" + sendsOnce)})
	const paused, crashed = "0s,0s/1m/w1/pause-before/1/2s", "0s,0s/1m/w1/crash/1/0s"
	const timed, ordered = "0s,0s/1m/w1/pause-before/50us/2s", "0s,0s/1m/order/2"
	// The original after the log, the first run that needs an earlier one, and that original
	if n := wantSameAsFreshIn(t, s, a, starts, paused, paused, crashed, timed, ordered, ordered); n != 3 {
		t.Errorf("%d starts", n)
	}
	recorded := run(t, a, paused, s)
	first := slices.IndexFunc(recorded.Events, func(e trace.Event) bool { return e.Worker == 1 && e.Request == 1 })
	if recorded.Missed || recorded.Events[first].Shown != "write app.log" {
		t.Errorf("request 1 is not the log's:\n%s", events(recorded))
	}
}

func TestALogDoesNotPreventCopiesOfTheSetup(t *testing.T) {
	starts, s := newCounter(t), newLog(t, "app.log")
	setup := shellScript(opensLog + starts.python() + "call('SET', 'ready', 1)")
	a := build(t, Options{Command: script(opensLog + sendsOnce), Setup: setup})
	const calm = "0s,0s/1m"
	if n := wantSameAsFreshIn(t, s, a, starts, calm, calm, calm, calm); n > 3 {
		t.Errorf("%d starts, want the first run's, and an original for each date", n)
	}
}

// No copy may begin after the startup has appended to such a file, even if an earlier run took it for a log.
func TestAFileThatIsUsedAsDataIsNoLog(t *testing.T) {
	const afterPause = "if time.monotonic() - began > 2: "
	for name, c := range map[string]struct{ file, work, setup, check string }{
		"the check reads it":            {file: "a.log", check: `cat "$LOG"`},
		"the check reads it with stdio": {file: "a.log", check: `sed -n '$=' "$LOG"`},
		"the check asks for its size":   {file: "a.log", check: `test -s "$LOG"`},
		"the check is not observed":     {file: "a.log", check: `env -i LD_PRELOAD= /bin/true`},
		"the setup removes it":          {file: "a.log", setup: `rm -f "$LOG"`},
		"a worker asks for its size":    {file: "ledger", work: "os.path.getsize(os.environ['LOG'])"},
		"a worker locks it":             {file: "a.log", work: "import fcntl; fcntl.flock(app_log, fcntl.LOCK_EX)"},
		"a worker renames it":           {file: "a.log", work: "os.rename(app_log.name, app_log.name + '.ready')"},
		"a paused worker reads it":      {file: "a.log", work: afterPause + "open(os.environ['LOG']).read()"},
	} {
		t.Run(name, func(t *testing.T) {
			starts, s := newCounter(t), newLog(t, c.file)
			source := opensLog + starts.python() + "began = time.monotonic()\n" + sendsOnce + c.work
			a := build(t, Options{Command: script(source), Setup: c.setup, Check: c.check})
			const paused = "0s,1ms/1m/w1/pause-after/2/3s"
			run(t, a, "0s,1ms/1m", s)
			run(t, a, paused, s)
			before := starts.most(t)
			if !run(t, a, paused, s).Copied || starts.most(t) != before+1 {
				t.Errorf("a copy has repeated the rest of the startup %d times", starts.most(t)-before)
			}
		})
	}
}

// The check is the first to read the file, when the copies have already skipped their lines.
func TestTheCheckCountsEveryLineOfALedger(t *testing.T) {
	const check = `test ! -e "$LOG.wanted" || { echo $(wc -l <"$LOG") lines; rm "$LOG"; false; }`
	for name, o := range map[string]Options{
		"workers": {Command: script(opensLog + sendsOnce), Check: check},
		"servers": {Command: script(opensLog + handler("respond('')")), Check: check, Requests: []string{post}},
	} {
		t.Run(name, func(t *testing.T) {
			s := newLog(t, "ledger.log")
			a := build(t, o)
			run(t, a, "0s,0s/1m", s)
			if err := os.WriteFile(os.Getenv("LOG")+".wanted", nil, 0o600); err != nil {
				t.Fatal(err)
			}
			for range 2 {
				if got := run(t, a, "0s,0s/1m", s).Broken; got != "2 lines" {
					t.Errorf("the check printed %q", got)
				}
			}
		})
	}
}

// The file has the same content at each start, so only the open descriptor keeps a checkpoint from following.
func TestAServerThatKeepsDataOpenNamesTheFile(t *testing.T) {
	s := newLog(t, "ledger")
	source := "app_log = open(os.environ['LOG'], 'a', buffering=1)\n" + handler("app_log.write('sold\\n'); respond('')")
	const setup, check = `rm -f "$LOG"; : >"$LOG"`, `test $(wc -l <"$LOG") = 2`
	a := build(t, Options{Command: script(source), Requests: []string{post}, Setup: setup, Check: check})
	for range 2 {
		recorded := run(t, a, "0s,0s/1m", s)
		if recorded.IsBroken() || !strings.Contains(recorded.Slow, "is writing: "+os.Getenv("LOG")) {
			t.Errorf("the check printed %q, and the reason is %q", recorded.Broken, recorded.Slow)
		}
	}
}
