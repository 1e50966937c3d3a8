package facts_test

import (
	"fmt"
	"testing"

	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/testkit/textcase"
)

func TestUnreadLeases(t *testing.T) {
	textcase.Check(t, "testdata/unread", textcase.Views{"unread": showUnreadLeases, "attempt": showFirstAttempt})
}

func showUnreadLeases(f *facts.Facts) []string {
	lines := []string{"to measure:"}
	for _, h := range f.UnreadLeases() {
		lines = append(lines, fmt.Sprintf("%s, after %s", h.Key, f.Events[f.EndOfAcquire(h)].Shown))
	}
	return lines
}

func showFirstAttempt(f *facts.Facts) []string {
	attempt, ok := f.FirstAttempt("slot")
	if !ok {
		return []string{"no attempt"}
	}
	return []string{fmt.Sprintf("%+v", attempt)}
}
