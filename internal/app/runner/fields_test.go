package runner

import (
	"strings"
	"testing"
)

func TestFieldsOfASecretHashDifferButAreNotShown(t *testing.T) {
	asIs := func(text string) string { return text }
	first, second := decodeKey("passwords (field abc1)", asIs), decodeKey("passwords (field abc2)", asIs)
	if first == second || first.Name != "passwords" || strings.Contains(first.Shown, "abc") {
		t.Errorf("the keys are %+v and %+v", first, second)
	}
}
