//go:build integration

package playground

import (
	"context"
	"encoding/json"
	"regexp"
	"strings"
	"testing"
)

// With this TTL no sampled hold is harmed, and only the search finds that a restart harms a bare majority.
func TestRiskHasAFigureWithoutSampledHarm(t *testing.T) {
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	var e estimate
	request := strings.NewReplacer(`"ttl":10`, `"ttl":60`, "basic", "redlock").Replace(usual)
	Risk(ctx, []byte(request), func(line []byte) {
		if err := json.Unmarshal(line, &e); err != nil || e.Settled {
			stop()
		}
	}, nil)
	interval := regexp.MustCompile(`0 to [\d.]+ times a year.* after a restart`)
	if len(e.Headline) != 2 || !interval.MatchString(e.Headline[0]) || !interval.MatchString(e.Headline[1]) {
		t.Errorf("want two sentences with an interval, got %q", e.Headline)
	}
	if len(e.Details) == 0 || !strings.HasPrefix(e.Details[0], "Not in the estimates: a restart") {
		t.Errorf("the details are %q", e.Details)
	}
}
