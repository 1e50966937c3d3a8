package playground

import (
	"context"
	"encoding/json"
	"strings"
	"testing"
)

const usual = `{"lock":"basic","numbers":{"ttl":10,"every":60,"hold":2,"clients":5,"days":30,"pauses":2,"longest":45,"restarts":4,"holds":20}}`

// An estimate stops when its request is canceled, so a moved slider does not wait for the old answer.
func TestRiskStopsWhenCanceled(t *testing.T) {
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	var e estimate
	runs := 0
	Risk(ctx, []byte(usual), func(line []byte) {
		if err := json.Unmarshal(line, &e); err != nil {
			t.Error(err)
		}
		stop()
	}, func() { runs++ })
	if e.Final || e.Runs != runs || runs > 20 || !strings.Contains(e.Command, "'# observed 720h' 6.71s 45s >") {
		t.Errorf("after %d runs: %+v", runs, e)
	}
}

func TestRiskRefused(t *testing.T) {
	for _, c := range [][3]string{
		{`}}`, ``, "read the choices"},
		{`basic`, `a.yaml`, `there is no lock \"a.yaml\" in the playground`},
		{`"holds":20`, `"holds":3`, "holds: must be one of [10 20"},
		{`"pauses":2,`, ``, "pauses: must be one of"},
		{`"every":60`, `"every":1`, "taken every 1s and held for 2s"},
	} {
		got := ""
		Risk(t.Context(), []byte(strings.Replace(usual, c[0], c[1], 1)), func(line []byte) { got += string(line) }, nil)
		if !strings.Contains(got, c[2]) || !strings.Contains(got, `"final":true`) {
			t.Errorf("got %.200s, want %s", got, c[2])
		}
	}
}
