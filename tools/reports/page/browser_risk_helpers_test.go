package page_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

// estimated waits until the risk page is in a state, and returns its command.
func estimated(b *tab, state string) string {
	b.t.Helper()
	return ask[string](b, `new Promise((done, fail) => (function look() {
		if ($("outcome").className) fail(new Error($("headline").textContent));
		else if (new RegExp(%q).test(document.body.dataset.state)) done($("command").textContent);
		else setTimeout(look, 20);
	})())`, state)
}

const anyEstimate = "narrowing|settled|final"

// tryRisk moves sliders with the keyboard while the page is still computing, and opens the shared link.
func tryRisk(b *tab, address string, sliders ...string) {
	b.t.Helper()
	b.visit(address+"risk.html", address)
	last := estimated(b, anyEstimate)
	for _, name := range sliders {
		b.do(chromedp.Focus(chromedp.CSS("#"+name)), chromedp.KeyEvent(kb.ArrowLeft))
		now := estimated(b, anyEstimate)
		if now == last {
			b.t.Errorf("the slider %s changes nothing: %s", name, now)
		}
		last = now
	}
	link := ask[string](b, `location.href`)
	b.do(chromedp.Navigate("about:blank"))
	b.visit(link, address)
	if again := estimated(b, anyEstimate); again != last {
		b.t.Errorf("the link %s shows\n%s\nand was made of\n%s", link, again, last)
	}
}

// sameInATerminal checks that the page's command prints every line of the page's answer. Only with the tag
// long does it wait for later refinements.
func sameInATerminal(b *tab, program string) {
	b.t.Helper()
	state, shown := "settled|final", "#headline, #causes tr"
	if needs.Long() {
		state, shown = "final", "#headline, tr, li"
	}
	cmd := exec.Command("sh", "-ec", estimated(b, state))
	lines := ask[[]string](b, `[...document.querySelectorAll(%q)].map((e) => e.innerText)`, shown)
	b.do(chromedp.Navigate("about:blank"))
	cmd.Dir, cmd.Env = b.t.TempDir(), append(os.Environ(), "PATH="+filepath.Dir(program))
	out, err := cmd.CombinedOutput()
	words := func(s string) string { return strings.Join(strings.Fields(s), " ") }
	if err != nil || len(lines) < 7 || slices.ContainsFunc(lines, func(l string) bool { return !strings.Contains(words(string(out)), words(l)) }) {
		b.t.Errorf("the page says\n%s\nand the terminal (%v)\n%s", strings.Join(lines, "\n"), err, out)
	}
}
