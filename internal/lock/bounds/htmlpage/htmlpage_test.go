package htmlpage

import (
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/impl/own"
	"github.com/holdfast-io/holdfast/internal/lock/bounds"
)

func witnessOf(t *testing.T, file string) witness {
	t.Helper()
	b, err := bounds.Parse("bounds.yaml", []byte(file))
	if err != nil {
		t.Fatal(err)
	}
	lock := bounds.InProcess(own.Redlock())
	page := New(t.Context(), lock, bounds.New(lock).Verdict(t.Context(), b))
	if len(page.Witnesses) == 0 || page.Witnesses[0].Ladder == "" {
		t.Fatalf("there is no diagram: %+v", page.Witnesses)
	}
	return page.Witnesses[0]
}

func TestTheDiagramHasOnlyTheFaultsOfTheBounds(t *testing.T) {
	w := witnessOf(t, "{ttl: 10s, work: 5s, clock-step: {by: 6s}}")
	drawn := regexp.MustCompile(`>(cut|clock): `).FindAllStringSubmatch(string(w.Ladder), -1)
	if !strings.Contains(w.Scenario, "cut: ") || len(drawn) != 1 || drawn[0][1] != "clock" {
		t.Errorf("the diagram has the faults %q of\n%s", drawn, w.Scenario)
	}
}

func TestTheTextHasTheTimesOfTheDiagram(t *testing.T) {
	w := witnessOf(t, "{ttl: 10s, work: 5s, clock-step: {by: 6s}}")
	drawn := map[time.Duration]bool{}
	for _, label := range regexp.MustCompile(`>([\d.]+) s<`).FindAllStringSubmatch(string(w.Ladder), -1) {
		seconds, _ := strconv.ParseFloat(label[1], 64) // the pattern has matched
		drawn[time.Duration(seconds*float64(time.Second)).Round(10*time.Millisecond)] = true
	}
	told := regexp.MustCompile(` at [\d.]+s`).FindAllString(w.Outcome, -1)
	if len(told) < 3 {
		t.Fatalf("too few times in %q", w.Outcome)
	}
	for _, phrase := range told {
		if at, err := time.ParseDuration(strings.TrimPrefix(phrase, " at ")); err != nil || !drawn[at] {
			t.Errorf("the text has%s, and the diagram %v", phrase, drawn)
		}
	}
}
