package app

import (
	"slices"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/internal/view"
)

func TestTimelineOfAServiceBeginsWithARequest(t *testing.T) {
	trace := &Trace{Struck: -1, Repeated: -1, Exits: []Exit{{}}, Events: []Event{
		{At: -time.Second, Worker: 1, Kind: Output, Text: "Starting the server"},
		{Worker: 1, Kind: Output, Text: "Listening"},
		{Worker: 1, Kind: Received, Text: "receives POST /"},
		{Worker: 1, Kind: Output, Text: "done"},
	}}
	steps := examine(trace, &Profile{}).timeline(diagnosis{cause: cause{culprit: -1}})
	if len(steps) != 2 || steps[0].What != "receives POST /" {
		t.Errorf("the timeline is %+v", steps)
	}
}

func TestBarsOverlapOnlyIfHoldsDo(t *testing.T) {
	// w2 sends its acquire before w1 its release, but it arrives later.
	trace := &Trace{Events: []Event{{At: 10, Worker: 1}, {At: 20, Worker: 2}, {At: 21, Worker: 1}}}
	v := evidence{Trace: trace, locks: &locks{holds: []*hold{
		{worker: 1, acquire: 0, end: 2, from: 12, to: 23, how: released},
		{worker: 2, acquire: 1, end: -1, from: 24, to: forever},
	}}}
	want := []view.Span{{Who: "w1", State: view.Holding, From: 10, To: 21}, {Who: "w2", State: view.Holding, From: 21, To: int64(forever)}}
	if got := v.holdSpans(); !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
