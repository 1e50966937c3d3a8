package cli

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
	"github.com/holdfast-io/holdfast/reports"
)

// failing is a suite with new findings: no built-in scenario is about the lock.
const failing = "runs:\n  - {locks: [basic, release-without-owner-check], scenarios: [calm, slow-work], seeds: 2}\n"

// foreignDelete is the title of the defect in that suite.
const foreignDelete = "release-without-owner-check: release deletes another client's lock"

// gateCases has a gate for each exit code. Each runs in its own directory.
var gateCases = []struct {
	name, suite string
	args        []string
	code        int
}{
	{"all as expected", "runs:\n  - {locks: basic, scenarios: [calm, kleppmann-gc-pause]}\n", nil, reports.ExitExpected},
	{"a new finding", failing, nil, reports.ExitViolation},
	{"a new finding although the time ran out", failing, []string{"--budget", "1ns"}, reports.ExitUnknown}, // nothing was begun
	{"an unknown", "runs:\n  - {locks: basic, scenarios: ./never-fires.yaml}\n", nil, reports.ExitUnknown},
	{"a new finding and an unknown", failing + "  - {locks: basic, scenarios: ./never-fires.yaml}\n", nil, reports.ExitViolation},
	{"no room for runs", failing, []string{"--out", "/proc/nowhere"}, reports.ExitError},
	{"a mistake in the suite", "rnus: []\n", nil, exitUsage},
	{"no such lock", failing, []string{"--lock", "none"}, exitUsage},
}

// oneRun returns the path of a suite that runs one scenario once for each of the comma-separated locks.
func oneRun(t *testing.T, locks, scenario string) string {
	t.Helper()
	return write(t, "suite.yaml", "runs: [{locks: ["+locks+"], scenarios: ["+scenario+"], seeds: 1}]\n")
}

// chdirToSuite writes a suite to a new directory and changes to it.
func chdirToSuite(t *testing.T, suite string) {
	t.Helper()
	t.Chdir(t.TempDir())
	for name, text := range map[string]string{"holdfast.yaml": suite, "never-fires.yaml": neverFires} {
		if err := os.WriteFile(name, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

func TestGateExitCodesAreTheSameInEveryFormat(t *testing.T) {
	for _, c := range gateCases {
		chdirToSuite(t, c.suite)
		for i, format := range gateFormats() {
			if i > 0 && !needs.Long() {
				break
			}
			r := invoke(t, append([]string{"gate", "--format", format, "-o", "gate.json"}, c.args...)...)
			if r.code != c.code {
				t.Errorf("%s as %s: exit code %d, want %d\n%.2000s%s", c.name, format, r.code, c.code, r.out, r.errs)
			}
			if c.code == exitUsage || c.code == reports.ExitError {
				continue
			}
			if m := invoke(t, "merge", "gate.json", "--format", format); m.code != c.code || m.out != r.out {
				t.Errorf("%s as %s: joined alone it exits with %d, or says something else", c.name, format, m.code)
			}
		}
	}
}

// times matches all that may differ between two gates of one suite.
var times = regexp.MustCompile(`"wall_seconds": [0-9.e-]+|time="[0-9.]+"|[0-9.]+m?s wall`)

func withoutTimes(s string) string { return times.ReplaceAllString(s, "time") }

func read(t *testing.T, path string) string {
	t.Helper()
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

// Two merged shards equal one run byte for byte, apart from times, in every format and file.
func TestTwoShardsJoinedEqualOneRun(t *testing.T) {
	chdirToSuite(t, failing+"  - {locks: [basic, redlock], scenarios: [./never-fires.yaml, partition-minority]}\n")
	outputs := func(name string) []string {
		return []string{"-o", name + ".json", "--junit", name + ".xml", "--summary", name + ".md"}
	}
	one := invoke(t, append([]string{"gate"}, outputs("one")...)...)
	one.want(t, reports.ExitViolation, "FAILED", "BUG  "+foreignDelete, "in slow-work")
	for _, i := range []string{"1", "2"} {
		r := invoke(t, "gate", "--shard", i+"/2", "-o", "shard-"+i+".json")
		if !strings.Contains(r.out, "shard "+i+" of 2") {
			t.Errorf("shard %s: %s", i, r.out)
		}
	}
	joined := invoke(t, append([]string{"merge", "shard-2.json", "shard-1.json"}, outputs("joined")...)...)
	if joined.code != one.code || joined.out != one.out {
		t.Errorf("joined: exit code %d\n%s\nwant %d\n%s", joined.code, joined.out, one.code, one.out)
	}
	for _, ext := range []string{".json", ".xml", ".md"} {
		if a, b := withoutTimes(read(t, "one"+ext)), withoutTimes(read(t, "joined"+ext)); a != b {
			t.Errorf("%s differs:\n%.3000s\n%.3000s", ext, a, b)
		}
	}
	if s := read(t, "joined.xml"); !strings.Contains(s, "overlap   ") || !strings.Contains(s, "repeat: holdfast run slow-work") {
		t.Error("the JUnit file lacks the picture or the command")
	}
	// A missing shard, a wrong file and a shard of another suite are reported.
	invoke(t, "merge", "shard-1.json").want(t, reports.ExitViolation, "shard 2 of 2 missing")
	invoke(t, "merge", "shard-1.json", "holdfast.yaml").want(t, exitUsage, "holdfast.yaml", "not a gate result")
	invoke(t, "merge", "nothing.json").want(t, exitUsage, "no such file")
	invoke(t, "gate", "--seeds", "1", "--shard", "2/2", "-o", "other.json")
	invoke(t, "merge", "shard-1.json", "other.json").want(t, exitUsage, "another suite")
}

// Runs beyond the budget are unknown. The lowest seeds of all locks run first.
func TestBudgetIsNoPass(t *testing.T) {
	chdirToSuite(t, "seeds: 4000\nruns:\n  - {locks: [basic, watchdog], scenarios: calm}\n")
	r := invoke(t, "gate", "--budget", "1s", "--out", "", "--format", "json", "--junit", "gate.xml")
	r.want(t, reports.ExitUnknown)
	var g reports.Gate
	if err := json.Unmarshal([]byte(r.out), &g); err != nil {
		t.Fatal(err)
	}
	executed, skipped := g.Counts[reports.CasePassed], g.Counts[reports.CaseSkipped]
	if executed == 0 || skipped == 0 || executed+skipped != 8000 {
		t.Fatalf("%d run and %d skipped of 8000", executed, skipped)
	}
	last := map[string]uint64{}
	for _, c := range g.Cases {
		switch {
		case c.Run != nil:
			last[c.Lock] = c.Seed
		case c.Reason != "the budget of 1s was used up":
			t.Fatalf("case %d was not run for the reason %q", c.Index, c.Reason)
		}
	}
	if a, b := last["basic"], last["watchdog"]; max(a, b)-min(a, b) > 1 {
		t.Errorf("%d seeds of one lock and %d of the other", a, b)
	}
	if n := strings.Count(read(t, "gate.xml"), "<skipped"); n != skipped {
		t.Errorf("JUnit skips %d, want %d", n, skipped)
	}
}

// On GitHub, annotations go to stderr, the summary is appended, and stdout has only the result.
func TestGateOnGitHub(t *testing.T) {
	chdirToSuite(t, failing)
	summary := filepath.Join(t.TempDir(), "summary.md")
	if err := os.WriteFile(summary, []byte("# before\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	t.Setenv(onGitHub, "true")
	t.Setenv(githubSummary, summary)
	r := invoke(t, "gate", "--format", "json")
	r.want(t, reports.ExitViolation, "::error file=holdfast.yaml,title=holdfast bug%3A release-without-owner-check%3A release deletes another client's lock::",
		"exclusion: broken", "Replay: holdfast run slow-work --lock release-without-owner-check --seed 1")
	if !json.Valid([]byte(r.out)) {
		t.Error("stdout is not the document alone")
	}
	if s := read(t, summary); !strings.HasPrefix(s, "# before\n") || !strings.Contains(s, "## holdfast gate: FAILED") || !strings.Contains(s, "overlap   ") {
		t.Errorf("the summary is %.500s", s)
	}
	r = invoke(t, "gate", "--annotations=false", "--summary", "")
	if strings.Contains(r.errs, "::error") {
		t.Error("annotations, although they are switched off")
	}
}

func TestGateUsage(t *testing.T) {
	chdirToSuite(t, failing)
	checkUsageErrors(t, "gate-usage.txt",
		"gate calm",
		"gate --shard 5/4",
		"gate --shard 1/9",
		"gate --shard=",
		"gate --suite quikc",
		"gate --suite quick --config holdfast.yaml",
		"gate --config nothing.yaml",
		"gate --format junti",
		"gate --on simm",
		"gate --seeds 0",
		"gate --budget -1s",
		"gate --budget 5",
		"gate --baseline nothing.json",
		"gate --update-baseline",
		"gate --update-baseline --baseline b.json --shard 1/2",
		"gate --lock redlok",
		"gate --lock watchdog",
		"gate -o a --junit ./a",
		"merge",
		"merge a --format x",
	)
	invoke(t, "gate", "--config", write(t, "s.yaml", "runs:\n  - {locks: basic, scenarios: clam}\n")).
		want(t, exitUsage, `s.yaml:2:31: "clam" is not a valid value; did you mean "calm"?`)
	// An unwritable output is reported before any run. One that fails at the end does not hide the findings.
	if r := invoke(t, "gate", "--junit", "/proc/nowhere/x.xml"); r.code != reports.ExitError || r.out != "" || !strings.Contains(r.errs, "/proc/nowhere") {
		t.Errorf("exit code %d\n%s%s", r.code, r.out, r.errs)
	}
	document := filepath.Join(t.TempDir(), "g.json")
	invoke(t, "gate", "-o", document).want(t, reports.ExitViolation, "FAILED")
	invoke(t, "merge", document, "--junit", "/proc/nowhere/x.xml").want(t, reports.ExitViolation, "FAILED", "/proc/nowhere")
	invoke(t, "gate", "--lock", "basic", "-o", document).want(t, 0, "PASSED")
	invoke(t, "merge", document, "--junit", "/proc/nowhere/x.xml").want(t, reports.ExitError, "ERROR", "/proc/nowhere")
}

// TestPathsForCIStartAtTheRoot runs a gate in a subdirectory of the checkout.
func TestPathsForCIStartAtTheRoot(t *testing.T) {
	root := t.TempDir()
	config := filepath.Join(root, "shop", "holdfast.yaml")
	put(t, config, failing)
	put(t, filepath.Join(root, ".git", "HEAD"), "")
	t.Chdir(filepath.Dir(config))
	t.Setenv("CI_PROJECT_DIR", "")
	for workspace, path := range map[string]string{"..": "holdfast.yaml", root: config, "": config} {
		t.Setenv("GITHUB_WORKSPACE", workspace)
		invoke(t, "gate", "--config", path, "--annotations", "--code-quality", "quality.json").want(t, reports.ExitViolation, "::error file=shop/holdfast.yaml,")
		if quality := read(t, "quality.json"); !strings.Contains(quality, `"path": "shop/holdfast.yaml"`) {
			t.Errorf("workspace %q: %s", workspace, quality)
		}
	}
}
