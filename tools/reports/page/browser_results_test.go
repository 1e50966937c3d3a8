//go:build integration

package page_test

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
)

// TestResultsInABrowser goes from the list to every result and every finding, on a wide and on a narrow screen.
func TestResultsInABrowser(t *testing.T) {
	dir := t.TempDir()
	program := filepath.Join(dir, "holdfast")
	build := exec.Command("go", "build", "-tags", "small", "-ldflags=-w", "-o", program, "./cmd/holdfast")
	build.Dir = "../../.."
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	commands := []string{
		"run kleppmann-gc-pause --lock basic", "run random-faults --lock basic --time-limit 30s",
		"gate --quick --lock watchdog", "explore redlock --within example --quick",
	}
	for _, line := range commands {
		cmd := exec.Command(program, strings.Fields(line)...)
		cmd.Dir = dir
		if out, _ := cmd.CombinedOutput(); !strings.Contains(string(out), ".html") {
			t.Fatalf("%s names no page:\n%s", line, out)
		}
	}
	base, b := serveDir(t, filepath.Join(dir, "runs")), open(t)
	b.visit(base+"/", base)
	if n := ask[int](b, `document.querySelectorAll(".result").length`); n != len(commands) {
		t.Fatalf("the list has %d results, want %d", n, len(commands))
	}
	fits := func(name string) {
		for _, width := range []int64{1200, 390} {
			b.look("light", width, 844)
			b.fits(name)
		}
	}
	fits("the list")
	b.picture("results-narrow")
	links := func(selector string) []string {
		return ask[[]string](b, `[...document.querySelectorAll(%q)].map((a) => a.href)`, selector)
	}
	findings := links(".headings a")
	if len(findings) < len(commands) {
		t.Fatalf("too few findings have a link: %q", findings)
	}
	for i, address := range append(findings, links(".result h2 a")...) {
		b.do(chromedp.Navigate(address), chromedp.WaitReady(chromedp.CSS(`#site a[href="/"]`)))
		if i < len(findings) && !ask[bool](b, `document.querySelector("figure") !== null`) {
			t.Errorf("%s has no schedule", address)
		}
		fits(address)
	}
}
