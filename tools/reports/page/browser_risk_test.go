//go:build long

package page_test

import (
	"testing"
)

// TestPlaygroundTimes measures the load times of the playground, each in a fresh browser:
//
//	go test -C tools -tags integration,long -v -run PlaygroundTimes ./reports/page
func TestPlaygroundTimes(t *testing.T) {
	chromium(t)
	address := site(t).URL + "/"
	const shown = `Math.round(performance.getEntriesByName("shown").at(%d).startTime - %v)`
	for range 5 {
		t.Run("visit", func(t *testing.T) {
			b := open(t)
			b.visit(address, address)
			replayed(b)
			ask[bool](b, `navigator.serviceWorker.ready.then(() => true)`)
			clicked := ask[float64](b, `($("another").click(), performance.now())`)
			replayed(b)
			t.Logf("first picture %d ms, first run in the browser %d ms, the next %d ms", ask[int](b, shown, 0, 0), ask[int](b, shown, 1, 0), ask[int](b, shown, -1, clicked))
		})
	}
	b := open(t)
	b.visit(address+"risk.html", address)
	for _, state := range []string{anyEstimate, "settled|final", "final"} {
		estimated(b, state)
		t.Logf("%d ms: %s", ask[int](b, shown, -1, 0), ask[string](b, `$("progress").textContent`))
	}
}
