//go:build integration && linux

package subprocess

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/plan"
	"github.com/holdfast-io/holdfast/internal/app/runner"
	"github.com/holdfast-io/holdfast/internal/app/trace"
)

// runOne runs one worker, and returns the lines that it printed and its exit status.
func runOne(t *testing.T, a *runner.App, fresh bool) (lines []string, status int) {
	t.Helper()
	planned := plan.Plan{Starts: []time.Duration{0}, Stop: time.Minute}
	recorded := execute(a, planned, runner.Setting{Context: t.Context(), Seed: 1, Fresh: fresh})
	if recorded.Error+recorded.Unknown != "" {
		t.Fatalf("fresh=%v: %s%s", fresh, recorded.Error, recorded.Unknown)
	}
	for _, e := range recorded.Events {
		if e.Kind == trace.Output {
			lines = append(lines, e.Shown)
		}
	}
	return lines, recorded.Exits[0].Status
}

// isCopied reports whether the runs of the first worker begin with a copy.
func isCopied(a *runner.App) bool {
	o := a.Worker.(*group).actors[actorKey{replica: plan.Replica{Number: 1}, identity: 1}].(*Program).originals[slotOf(1, runner.Origin{})]
	return o != nil && o.Original != nil
}

// leftBehind is all that shows of a run of exits.py.
type leftBehind struct {
	output, file string
	status       int
}

func readLeftBehind(dir, output string, status int) leftBehind {
	file, _ := os.ReadFile(filepath.Join(dir, "file")) // not every case writes it
	return leftBehind{strings.TrimSpace(output), string(file), status}
}

func TestPythonExitsAsItDoesWithoutHoldfast(t *testing.T) {
	for _, work := range []string{
		"class_attribute", "library_attribute", "compressed", "stdio", "log_handler", "cycles", "frozen", "generator",
		"weak_callback", "handlers_and_threads", "replaced_stderr", "status", "error", "status_from_hook",
	} {
		t.Run(work, func(t *testing.T) {
			command := []string{"python3", "-S", "exits.py", work}
			a, dir := build(t, Options{Command: command}), t.TempDir()
			plain := exec.Command(command[0], command[1:]...)
			plain.Env = append(os.Environ(), "HOLDFAST_DIR="+dir, "PYTHONUNBUFFERED=1")
			output, err := plain.CombinedOutput()
			want := readLeftBehind(dir, string(output), plain.ProcessState.ExitCode())
			if want == (leftBehind{}) || strings.Contains(want.output, "Traceback") {
				t.Fatalf("without holdfast: %v: %+v", err, want)
			}
			for _, fresh := range []bool{true, false} {
				lines, status := runOne(t, a, fresh)
				if got := readLeftBehind(a.Dir, strings.Join(lines, "\n"), status); got != want {
					t.Errorf("fresh=%v: %+v, want %+v", fresh, got, want)
				}
			}
			if !isCopied(a) {
				t.Error("it was not copied")
			}
		})
	}
}

// With -v, Python reports each module that it frees.
func TestOnlyCopiesSkipFreeingModules(t *testing.T) {
	a := build(t, Options{Command: []string{"python3", "-S", "-v", "sale.py", "setup"}})
	for _, fresh := range []bool{true, false} {
		lines, _ := runOne(t, a, fresh)
		if freed := slices.ContainsFunc(lines, func(l string) bool { return strings.HasPrefix(l, "# cleanup") }); freed != fresh {
			t.Errorf("fresh=%v: freed=%v", fresh, freed)
		}
	}
}

func TestStateFromBeforeTheCopyWorksOrPreventsCopies(t *testing.T) {
	for _, c := range []struct {
		state, want string
		copied      bool
	}{
		{"inherited", "begun 0 0 b'Sets' /usr True|alarm 2|timerfd 3", true},
		{"alarm_after_thread", "alarm", true},
		{"cpu_timer", "True", false},
		{"pending_signal", "1", false},
		{"temporary_file", "1", true},
		{"named_temporary_file", "1", false},
		{"temporary_directory", "True", false},
		{"file_lock", "locked", false},
		{"duplicate", `b'"""' b'Sets'`, false},
	} {
		t.Run(c.state, func(t *testing.T) {
			t.Setenv("TMPDIR", t.TempDir())
			a := build(t, Options{Command: []string{"python3", "-S", "prepared.py", c.state}})
			for i, fresh := range []bool{false, false, true} {
				if lines, _ := runOne(t, a, fresh); strings.Join(lines, "|") != c.want {
					t.Errorf("run %d printed %q, want %q", i+1, lines, c.want)
				}
			}
			if isCopied(a) != c.copied {
				t.Errorf("copied: %v, want %v", isCopied(a), c.copied)
			}
		})
	}
}

// Every run draws the same names, and Python gives up after 20 that are taken.
func TestTemporaryFilesOfEarlierRunsDoNotFailARun(t *testing.T) {
	for name, create := range map[string]string{"a directory": "mkdtemp()", "a file": "mkstemp(b'.csv', b'export')"} {
		t.Run(name, func(t *testing.T) {
			a := build(t, Options{Command: script("import tempfile\nfor _ in range(25): tempfile." + create)})
			t.Setenv("TMPDIR", t.TempDir())
			for i := range 2 {
				if lines, status := runOne(t, a, true); status != 0 {
					t.Fatalf("run %d has status %d: %q", i+1, status, lines)
				}
			}
		})
	}
}

func TestAnInheritedDescriptorDoesNotPreventCopies(t *testing.T) {
	log := filepath.Join(t.TempDir(), "log")
	fd, err := syscall.Open(log, syscall.O_WRONLY|syscall.O_CREAT, 0o600) // without O_CLOEXEC
	if err != nil {
		t.Fatal(err)
	}
	defer syscall.Close(fd)
	a := build(t, Options{Command: script(fmt.Sprintf("call('PING')\nos.write(%d, b'.')", fd))})
	runOne(t, a, false)
	runOne(t, a, false)
	if written, _ := os.ReadFile(log); string(written) != ".." || !isCopied(a) {
		t.Errorf("the log has %q; copied: %v", written, isCopied(a))
	}
}

func TestRubyExitsInACopy(t *testing.T) {
	const script = `File.write(ENV["HOLDFAST_DIR"] + "/data", ""); Thread.new { sleep 1 }.join; puts "done"`
	a := build(t, Options{Command: []string{"ruby", "--disable-gems", "-e", script}})
	for range 2 {
		if lines, status := runOne(t, a, false); !slices.Equal(lines, []string{"done"}) || status != 0 || !isCopied(a) {
			t.Fatalf("status %d, copied %v: %q", status, isCopied(a), lines)
		}
	}
}

// Runtimes report a crash through C stdio, in more writes than a socket holds.
func TestLongCrashReportEndsInAnExit(t *testing.T) {
	a := build(t, Options{Command: []string{"python3", "prepared.py", "long_crash_report"}})
	const killed = 128 + 9
	if lines, status := runOne(t, a, true); len(lines) != 2000 || status != killed {
		t.Errorf("status %d after %d lines", status, len(lines))
	}
}

// The Lock of redis-py before version 8 makes its token so.
func TestTimeBasedUUIDsFollowTheSeed(t *testing.T) {
	const script = `
import os, time, uuid
os.path.exists(os.environ["HOLDFAST_DIR"] + "/data")
a, b = uuid.uuid1(), uuid.uuid1()
print(a.version, len({a, b, *(uuid.uuid1() for _ in range(999))}), round((a.time - 0x01B21DD213814000) / 1e7 - time.time()))
print(a, b)`
	a := build(t, Options{Command: []string{"python3", "-S", "-c", script}})
	fresh, _ := runOne(t, a, true)
	if copied, _ := runOne(t, a, false); !slices.Equal(copied, fresh) || fresh[0] != "1 1001 0" {
		t.Errorf("a fresh start printed %q, and a copy %q", fresh, copied)
	}
}
