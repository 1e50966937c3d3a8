package gate_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/checker/judge"
)

func TestTheAdvisedMarginPasses(t *testing.T) {
	const suite = "ttl: 9800ms\n" + marginSuite
	failed := runMargin(t, basicLock(), suite)
	if len(failed.Defects) == 0 {
		t.Fatal("the shorter TTL has not used up the margin")
	}
	advised := regexp.MustCompile(`margin: \S+%`).FindString(failed.Defects[0].Fix)
	cured := runMargin(t, basicLock(), strings.Replace(suite, "margin: 20%", advised, 1))
	if advised == "" || cured.ExitCode != judge.ExitExpected {
		t.Errorf("exit code %d after the advice %q", cured.ExitCode, failed.Defects[0].Fix)
	}
}
