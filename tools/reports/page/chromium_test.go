package page_test

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/log"
	"github.com/chromedp/cdproto/network"
	"github.com/chromedp/cdproto/runtime"
	"github.com/chromedp/chromedp"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

// timeLeft returns how long a step in the browser may take. How fast the machine is must not decide a test, so
// that is until shortly before go test's own timeout, which would not name the step or end the browser.
func timeLeft(t testing.TB) time.Duration {
	const cleanup, unlimited = 10 * time.Second, 24 * time.Hour
	if test, ok := t.(*testing.T); ok {
		if deadline, isSet := test.Deadline(); isSet {
			return time.Until(deadline) - cleanup
		}
	}
	return unlimited
}

// chromium finds the browser. Without one the test skips on a laptop, and fails
// where everything must be tested.
func chromium(t testing.TB) string {
	t.Helper()
	names := []string{"chromium", "chromium-browser", "google-chrome", "google-chrome-stable", "headless-shell"}
	for _, name := range names {
		if path, err := exec.LookPath(name); err == nil {
			return path
		}
	}
	needs.Met(t, fmt.Errorf("there is none of %v to test the pages in: scripts/install-test-tools.sh installs chromium", names))
	return ""
}

// tab is a page in a headless browser of the test's own. It notes what goes
// wrong there.
type tab struct {
	t   testing.TB
	ctx context.Context

	mu     sync.Mutex
	wrong  []string // errors on the console
	asked  []string // addresses that were requested
	inside []string // allowed URL prefixes

	// isCutOff is set once the test makes requests fail, which the browser logs.
	isCutOff atomic.Bool
}

// open starts a browser with one empty page. The browser, its children and its
// profile are gone when the test ends, and the test fails if something was
// written to the console or if a request went anywhere but to an address that
// was visited.
func open(t testing.TB) *tab {
	t.Helper()
	path := chromium(t)
	// The profile is created under TMPDIR. That directory also identifies this browser's processes.
	home := t.TempDir()
	t.Setenv("TMPDIR", home)
	var said bytes.Buffer
	opts := append(slices.Clone(chromedp.DefaultExecAllocatorOptions[:]),
		chromedp.ExecPath(path), chromedp.CombinedOutput(&said), chromedp.WindowSize(1280, 900),
		chromedp.WSURLReadTimeout(timeLeft(t)), chromedp.StartTimeout(timeLeft(t)),
		// Nothing resolves: a page that asked for anything would fail at it.
		chromedp.Flag("host-resolver-rules", "MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"),
		chromedp.Flag("hide-scrollbars", true))
	if os.Geteuid() == 0 {
		opts = append(opts, chromedp.NoSandbox) // there is none for root
	}
	alloc, stop := chromedp.NewExecAllocator(context.Background(), opts...)
	ctx, cancel := chromedp.NewContext(alloc)
	b := &tab{t: t, ctx: ctx}
	t.Cleanup(func() {
		cancel()
		stop()
		if left := processesOf(home); len(left) > 0 {
			t.Errorf("processes of the browser are left: %v", left)
		}
		b.judge()
	})
	if err := chromedp.Listen(ctx, b.recordEvent); err != nil {
		stop() // and with it what writes to said
		t.Fatalf("%s does not start: %v\n%s", path, err, said.String())
	}
	b.do(chromedp.Func(func(ctx context.Context, at *chromedp.Target) error {
		_, err := cdp.Call(ctx, at, network.Enable, network.EnableParams{})
		if err != nil {
			return err
		}
		_, err = cdp.Call(ctx, at, log.Enable, cdp.Empty{})
		return err
	}), media("light"))
	return b
}

// recordEvent records the page's requests and errors.
func (b *tab) recordEvent(ev any) {
	b.mu.Lock()
	defer b.mu.Unlock()
	switch e := ev.(type) {
	case *network.EventRequestWillBeSent:
		b.asked = append(b.asked, e.Request.URL)
	case *runtime.EventExceptionThrown:
		b.wrong = append(b.wrong, "exception: "+reported(e.ExceptionDetails))
	case *runtime.EventConsoleAPICalled:
		b.wrong = append(b.wrong, fmt.Sprintf("console.%s: %s", e.Type, reported(e.Args)))
	case *log.EventEntryAdded:
		if b.isCutOff.Load() && strings.Contains(e.Entry.Text, "net::ERR_") {
			return
		}
		b.wrong = append(b.wrong, fmt.Sprintf("%s: %s %v", e.Entry.Level, e.Entry.Text, reported(e.Entry)))
	}
}

func reported(v any) string {
	text, err := json.Marshal(v)
	if err != nil {
		return err.Error()
	}
	return string(text)
}

// judge checks that the console is empty and that no request went elsewhere.
func (b *tab) judge() {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, w := range b.wrong {
		b.t.Errorf("the browser says: %s", w)
	}
	for _, address := range b.asked {
		if strings.HasPrefix(address, "data:") {
			continue // is in the page
		}
		if !slices.ContainsFunc(b.inside, func(base string) bool { return strings.HasPrefix(address, base) }) {
			b.t.Errorf("the page asks for %s", address)
		}
	}
}

// do runs steps one after the other.
func (b *tab) do(steps ...chromedp.Action[chromedp.Void]) {
	b.t.Helper()
	ctx, cancel := context.WithTimeout(b.ctx, timeLeft(b.t))
	defer cancel()
	if err := chromedp.Do(ctx, steps...); err != nil {
		b.t.Fatal(err)
	}
}

// visit opens an address; requests may go to what begins with base.
func (b *tab) visit(address, base string) {
	b.t.Helper()
	b.mu.Lock()
	b.inside = append(b.inside, base)
	b.mu.Unlock()
	b.do(chromedp.Navigate(address))
}

// ask evaluates a script.
func ask[T any](b *tab, script string, args ...any) T {
	b.t.Helper()
	ctx, cancel := context.WithTimeout(b.ctx, timeLeft(b.t))
	defer cancel()
	v, err := chromedp.Run(ctx, chromedp.Evaluate[T](fmt.Sprintf(script, args...), chromedp.EvalAwaitPromise))
	if err != nil {
		b.t.Fatalf("%s: %v", script, err)
	}
	return v
}

// settle waits until what was asked for is drawn: a frame is drawn in the one
// after the request.
func (b *tab) settle() {
	b.t.Helper()
	ask[bool](b, `new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(() => done(true))))`)
}

// look sets the page's theme and size.
func (b *tab) look(theme string, width, height int64) {
	b.t.Helper()
	b.do(chromedp.EmulateViewport(width, height), media(theme))
	b.settle()
}

// media emulates the reader's preferences: a theme, and reduced motion, so that no test sees a page that
// is still scrolling.
func media(theme string) chromedp.Action[chromedp.Void] {
	return chromedp.Func(func(ctx context.Context, at *chromedp.Target) error {
		_, err := cdp.Call(ctx, at, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{
			Features: []*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: theme}, {Name: "prefers-reduced-motion", Value: "reduce"}},
		})
		return err
	})
}

// picture saves a screenshot of the whole page as a test artifact.
func (b *tab) picture(name string) {
	b.t.Helper()
	ctx, cancel := context.WithTimeout(b.ctx, timeLeft(b.t))
	defer cancel()
	png, err := chromedp.Run(ctx, chromedp.FullScreenshot(100))
	if err != nil {
		b.t.Fatal(err)
	}
	file := filepath.Join(b.t.ArtifactDir(), name+".png")
	if err := os.WriteFile(file, png, 0o644); err != nil {
		b.t.Fatal(err)
	}
	b.t.Logf("%s, %d bytes", file, len(png))
}

// fits checks that the page needs no horizontal scrolling.
func (b *tab) fits(what string) {
	b.t.Helper()
	if over := ask[int](b, `document.documentElement.scrollWidth - document.documentElement.clientWidth`); over > 0 {
		b.t.Errorf("%s is %d pixels wider than the window", what, over)
	}
}

// processesOf lists the processes whose command line contains the directory.
func processesOf(dir string) []string {
	files, _ := filepath.Glob("/proc/[0-9]*/cmdline") // the pattern is fine; elsewhere there is none
	var found []string
	for _, f := range files {
		if line, err := os.ReadFile(f); err == nil && bytes.Contains(line, []byte(dir)) {
			found = append(found, f+": "+strings.ReplaceAll(string(line), "\x00", " "))
		}
	}
	return found
}
