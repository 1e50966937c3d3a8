package page_test

import (
	"net/http"
	"net/http/httptest"
	"os/exec"
	"testing"
)

// replayed waits until the page shows a run whose hash differs from before.
func replayed(b *tab, before string) (sha256 string) {
	b.t.Helper()
	return ask[string](b, `new Promise((done, fail) => {
		const end = Date.now() + 80000;
		(function look() {
			const now = document.body.dataset.sha256;
			if (now && now !== %q && !document.getElementById("outcome").classList.contains("busy")) done(now);
			else if (Date.now() > end) fail(new Error("no other run is shown: " + document.getElementById("headline").textContent));
			else setTimeout(look, 20);
		})();
	})`, before)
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
