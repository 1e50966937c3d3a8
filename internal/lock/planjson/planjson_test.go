package planjson

import (
	"reflect"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/scenarios"
)

func TestEveryBuiltInScenarioSurvivesARoundTrip(t *testing.T) {
	for _, name := range scenarios.Names() {
		want, err := scenarios.Load(name)
		if err != nil {
			t.Fatal(err)
		}
		text, err := Encode(want)
		if err != nil {
			t.Fatal(err)
		}
		if got, err := Decode(text); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: %v\n got %+v\nwant %+v", name, err, got, want)
		}
	}
}

func TestAnUnknownFaultIsAnError(t *testing.T) {
	if _, err := Decode(`{"Name":"x","Nemesis":[{"Kind":"flood"}]}`); err == nil || !strings.Contains(err.Error(), `"flood"`) {
		t.Errorf("got %v", err)
	}
}
