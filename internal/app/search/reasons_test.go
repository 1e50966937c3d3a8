package search

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/internal/app/trace"
	"github.com/holdfast-io/holdfast/internal/testkit/golden"
)

// Other tests assert the codes, so only the golden file has the sentences.
func TestWordingOfReasons(t *testing.T) {
	var text strings.Builder
	for _, code := range slices.Sorted(maps.Keys(wording)) {
		fmt.Fprintf(&text, "%s: %s\n", code, wording[code])
	}
	silent := &trace.Trace{Exits: []trace.Exit{{}}}
	failing := &trace.Trace{
		Exits: []trace.Exit{{Status: 3, OfServer: true}},
		Events: []trace.Event{
			{Caller: trace.Caller{Worker: 1}, Kind: trace.Received, Shown: "receives GET /"},
			{Caller: trace.Caller{Worker: 1}, Kind: trace.Output, Shown: "KeyError"},
			{Caller: trace.Caller{Worker: 1}, Kind: trace.Response, Shown: "responds 500"},
		},
	}
	calling := &trace.Trace{
		Exits: []trace.Exit{{}},
		Events: []trace.Event{
			{Kind: trace.HTTP, Shown: "POST pay.test/charges", Op: trace.Op{Write: true}},
			{Kind: trace.HTTP, Shown: "GET pay.test/rates"},
		},
	}
	for _, run := range []*trace.Trace{silent, failing, calling} {
		fmt.Fprintf(&text, "\nsample: %s\n", sampleOutput([]*outcome{{Trace: run}}))
		fmt.Fprintf(&text, "responses and exit: %s%s\n", describeResponses(run, 1), describeExit(run, 1))
	}
	golden.Check(t, "reasons.txt", text.String())
}

func TestTheReferenceHasEveryReason(t *testing.T) {
	page, err := os.ReadFile("../../../docs/results.md")
	if err != nil {
		t.Fatal(err)
	}
	for code := range wording {
		if !strings.Contains(string(page), "`"+string(code)+"`") {
			t.Errorf("the reference lacks %s", code)
		}
	}
}
