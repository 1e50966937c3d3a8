//go:build integration

package criticalpath

import (
	"strings"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/ahead"
)

// logOf reads batches of the form "JOBS>NEXT", in which each letter is a job of one second with copies.
func logOf(text string) (log []ahead.Entry) {
	for batch := range strings.FieldsSeq(text) {
		jobs, next, _ := strings.Cut(batch, ">")
		entry := ahead.Entry{Next: strings.Split(next, "")}
		for key := range strings.SplitSeq(jobs, "") {
			entry.Jobs = append(entry.Jobs, ahead.LoggedJob{Key: key, IsCalm: true, IsCopied: true, Took: time.Second})
		}
		log = append(log, entry)
	}
	return log
}

func TestSteps(t *testing.T) {
	for text, want := range map[string]int{
		"a b c": 3, "abc d": 2, "a>bc b c": 1, "a>c b c": 2, "a>xy b": 2, "a>b b b": 2,
	} {
		if got := Steps(logOf(text)); got != want {
			t.Errorf("%s: %d steps, want %d", text, got, want)
		}
	}
	if got := Steps(WithoutForecasts(logOf("a>bc b c"))); got != 3 {
		t.Errorf("%d steps without forecasts, want 3", got)
	}
}

func TestEachWorkerPaysForItsOriginals(t *testing.T) {
	log := logOf("a>bcd b>cd c>d d")
	log[0].Jobs[0].Took += 10 * time.Second
	for cores, want := range map[int]time.Duration{1: 14 * time.Second, 8: 11 * time.Second} {
		if got := Time(log, cores); got != want {
			t.Errorf("%v on %d cores, want %v", got, cores, want)
		}
	}
}
