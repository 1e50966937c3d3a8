//go:build !js

package main

import (
	"encoding/json"
	"strings"
	"testing"
)

// The error for an invalid request names the problem.
func TestRefusals(t *testing.T) {
	for request, want := range map[string]string{
		`{`:                                 "read the request",
		`{"scenario":"calm","lok":"x"}`:     "unknown field",
		`[]`:                                "expected an object ({...})",
		`{"scenario":"calm","lock":"x"}`:    `there is no lock "x"`,
		`{"scenario":"cal","lock":"basic"}`: "calm",
		`{"yaml":"name: [","lock":"basic"}`: "scenario:1",
	} {
		var a Answer
		if err := json.Unmarshal(answer(t.Context(), []byte(request)), &a); err != nil || !strings.Contains(a.Error, want) || a.Run != nil {
			t.Errorf("%s: %+v, %v, want %q", request, a, err, want)
		}
	}
}
