//go:build integration

package cli

import (
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/manual"
)

// varying matches what differs between runs or machines: wall times, lines of tests, lock tokens and import paths.
var varying = regexp.MustCompile(`\d+(\.\d+)?m?s wall|in \d+(\.\d+)? ?m?s\b|\(\d+\.\d+s\)|\w+\.go:\d+:|\(\d+ a second\)` +
	`|\b[0-9a-f]{6}\.\. |Replay: (\w+PATH=\S+ )*`)

func same(a, b string) bool {
	return varying.ReplaceAllString(a, "T") == varying.ReplaceAllString(b, "T")
}

// unlike gives the first line of a page that the program does not print in its
// place. A line of dots stands for any number of lines, and dots at the end of a
// line for its rest.
func unlike(shown, printed []string) (missing string, ok bool) {
	gap := false
	at := 0
	for _, line := range shown {
		if strings.TrimSpace(line) == "..." {
			gap = true
			continue
		}
		hit := func(got string) bool {
			head, cut := strings.CutSuffix(line, "...")
			return same(line, got) || cut && strings.HasPrefix(got, strings.TrimRight(head, " "))
		}
		next := at
		for gap && next < len(printed) && !hit(printed[next]) {
			next++
		}
		if next >= len(printed) || !hit(printed[next]) {
			return line, false
		}
		at, gap = next+1, false
	}
	if !gap && at < len(printed) {
		return "(the page ends before) " + printed[at], false
	}
	return "", true
}

// A page gives a file after its name, "In `ours.yaml`:", or a scenario with its
// name inside. A run that a command reads has been executed before.
var (
	inIntro = regexp.MustCompile("`([a-z-]+\\.(?:yaml|edn|jsonl|csv))`")
	inBlock = regexp.MustCompile(`^name: ([a-z-]+)`)
	aRun    = regexp.MustCompile(`^runs/([^/]+)/([^/]+)/sim-(\d+)$`)
)

// TestPagesShowWhatIsPrinted runs the commands of the pages that need nothing
// but the simulator.
func TestPagesShowWhatIsPrinted(t *testing.T) {
	root, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	executed := 0
	for _, path := range slices.Sorted(maps.Keys(manual.Pages(t, "../.."))) {
		page, name := filepath.Join(root, path), filepath.Base(path)
		t.Run(name, func(t *testing.T) { executed += runPage(t, page) })
	}
	if executed < 8 && !t.Failed() {
		t.Errorf("only %d commands were executed: the test looks in the wrong place", executed)
	}
}

// writeFiles writes the files that a page shows.
func writeFiles(t *testing.T, all []manual.Fence) {
	t.Helper()
	for _, f := range slices.Backward(all) {
		if !slices.Contains([]string{"yaml", "clojure", "json", "csv"}, f.Language) {
			continue
		}
		name := ""
		if m := inBlock.FindStringSubmatch(f.Text[0]); m != nil {
			name = m[1] + ".yaml"
		} else if m := inIntro.FindStringSubmatch(f.Intro); m != nil {
			name = m[1]
		}
		if name == "" {
			continue
		}
		if err := os.WriteFile(name, []byte(strings.Join(f.Text, "\n")+"\n"), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

// asShown runs a command as on a terminal where progress is not kept.
func asShown(t *testing.T, args []string) result {
	t.Helper()
	for _, a := range args {
		if m := aRun.FindStringSubmatch(a); m != nil {
			invoke(t, "run", m[1], "--lock", m[2], "--seed", m[3])
		}
	}
	r := invoke(t, append(slices.Clone(args), "--quiet")...)
	if strings.Contains(r.errs, `no flag "--quiet"`) {
		r = invoke(t, args...)
	}
	return r
}

func runPage(t *testing.T, page string) (executed int) {
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	t.Chdir(t.TempDir())
	lines := strings.Split(string(text), "\n")
	all := manual.Fences(lines)
	writeFiles(t, all)
	news := map[int][]string{}
	for i, f := range all {
		command, shown := f.Typed()
		args, ok := manual.Playable(command)
		if f.Language != "console" || !ok || len(shown) == 0 {
			continue
		}
		executed++
		r := asShown(t, args)
		printed := strings.Split(strings.TrimRight(r.out+r.errs, "\n"), "\n")
		other := strings.Split(strings.TrimRight(r.errs+r.out, "\n"), "\n")
		missing, ok := unlike(shown, printed)
		if !ok {
			_, ok = unlike(shown, other)
		}
		if !ok {
			t.Errorf("%s:%d: %s\nnot printed: %s\nprinted: %.3000s", filepath.Base(page), f.First+1, command, missing, strings.Join(printed, "\n"))
			news[i] = append(slices.Clone(f.Text[:len(f.Text)-len(shown)]), printed...)
		}
	}
	if manual.Updating() {
		rewrite(t, page, lines, all, news)
	}
	return executed
}

// rewrite puts what was printed in the place of blocks that show all of it.
func rewrite(t *testing.T, page string, lines []string, all []manual.Fence, news map[int][]string) {
	for i, f := range slices.Backward(all) {
		if text, ok := news[i]; ok && !slices.ContainsFunc(f.Text, func(l string) bool { return strings.HasSuffix(l, "...") }) {
			lines = slices.Concat(lines[:f.First], text, lines[f.Last:])
		}
	}
	if err := os.WriteFile(page, []byte(strings.Join(lines, "\n")), 0o644); err != nil {
		t.Fatal(err)
	}
}
