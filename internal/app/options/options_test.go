package options

import (
	"reflect"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/plan"
)

func TestErrorsNameTheOptionAsTheFrontEndDoes(t *testing.T) {
	for front, want := range map[FrontEnd]string{
		CommandLine: "--for -1s: must be positive and at most 24h0m0s",
		File:        "test.for: must be greater than zero and at most 24h",
		Go:          "App.For -1s: must be positive",
	} {
		o := Default()
		o.Command, o.For = []string{"job"}, -time.Second
		if err := o.Resolve(front); err == nil || err.Error() != want {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

func TestResolveRefusesNumbersOutOfRange(t *testing.T) {
	for want, o := range map[string]Options{
		"App.Workers 17: must be from 1 to 16": {Workers: plan.MaxWorkers + 1},
		"App.Workers -1: must be from 1 to 16": {Workers: -1},
		"App.Grace -1ns: must be positive":     {Grace: -1},
		"App.Faults 3: must be 1 or 2":         {Faults: 3},
		"App.Budget -1ns: must be positive":    {Budget: -1},
	} {
		if err := o.Resolve(Go); err == nil || err.Error() != want {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

func TestResolveTranslatesConventions(t *testing.T) {
	job := []string{"job"}
	for _, c := range []struct {
		front       FrontEnd
		given, want Options
	}{
		{Go, Options{}, Options{Workers: DefaultWorkers, Faults: DefaultFaults}},
		{
			Go,
			Options{Workers: 1, Faults: 2, Orders: -1, For: 2 * MaxDuration},
			Options{Workers: 1, Faults: 2, Orders: NoOrders, For: 2 * MaxDuration},
		},
		{
			CommandLine,
			Options{Command: job, Once: "x", Workers: 1, Faults: 1, FailOn: "limit"},
			Options{Command: job, Once: "x", Workers: 1, Faults: 1, FailOn: "limit", Fenced: true, Orders: NoOrders},
		},
	} {
		if err := c.given.Resolve(c.front); err != nil || !reflect.DeepEqual(c.given, c.want) {
			t.Errorf("got %+v, %v, want %+v", c.given, err, c.want)
		}
	}
}

func TestFencedContradictsALowerThreshold(t *testing.T) {
	const want = "fenced means fail-on limit, and contradicts fail-on bug: remove one"
	o := Options{Fenced: true, FailOn: "bug"}
	if err := o.Resolve(CommandLine); err == nil || err.Error() != want {
		t.Errorf("got %v, want %s", err, want)
	}
}
