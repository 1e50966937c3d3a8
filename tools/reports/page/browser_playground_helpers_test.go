package page_test

import (
	"net/http"
	"net/http/httptest"
	"os/exec"
	"strings"
	"testing"
)

// replayed waits until the page has run its choices, and returns the run's hash.
func replayed(b *tab) (sha256 string) {
	b.t.Helper()
	return ask[string](b, `new Promise((done, fail) => (function look() {
		const { classList } = $("outcome");
		const isAnswered = classList.contains("unknown") || document.body.dataset.sha256;
		if (classList.contains("busy") || !isAnswered) setTimeout(look, 20);
		else if (document.body.dataset.sha256) done(document.body.dataset.sha256);
		else fail(new Error($("headline").textContent));
	})())`)
}

// set changes a control as a visitor would, with an assignment such as `ttl.value = 20`.
func (b *tab) set(assignment string) {
	b.t.Helper()
	name, _, _ := strings.Cut(assignment, ".")
	ask[bool](b, `(form.elements.%s, form.elements.%s.dispatchEvent(new Event("input", { bubbles: true })))`,
		assignment, name)
}

// wantError waits until any page of the playground has answered, and checks that the answer is an error.
func (b *tab) wantError(want string) {
	b.t.Helper()
	got := ask[string](b, `new Promise((done) => (function look() {
		if ($("outcome").classList.contains("busy") || document.body.dataset.state === "stale") setTimeout(look, 20);
		else done($("outcome").className + ": " + $("headline").textContent);
	})())`)
	if !strings.HasPrefix(got, "unknown") || !strings.Contains(got, want) {
		b.t.Errorf("the banner is %q, want an error with %q", got, want)
	}
}

// follow changes the fragment of the address, and returns the page's notice about it.
func (b *tab) follow(fragment string) (notice string) {
	b.t.Helper()
	return ask[string](b, `new Promise((done) => {
		addEventListener("hashchange", () => done($("notice").innerText), { once: true });
		location.hash = %q;
	})`, fragment)
}

func goTool(t *testing.T, args ...string) {
	t.Helper()
	cmd := exec.Command("go", args...)
	cmd.Dir = root
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("go %q: %v\n%s", args, err, out)
	}
}

// site serves what make site writes.
func site(t *testing.T) *httptest.Server {
	t.Helper()
	dir := t.TempDir()
	goTool(t, "run", "./cmd/holdfast-site", dir)
	s := httptest.NewServer(http.FileServer(http.Dir(dir)))
	t.Cleanup(func() { s.CloseClientConnections(); s.Close() })
	return s
}
