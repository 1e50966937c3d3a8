//go:build integration

package app_test

import (
	"os/exec"
	"regexp"
	"testing"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

func TestNoOutputOfARunIsCommitted(t *testing.T) {
	needs.Programs(t, "git")
	files, err := exec.Command("git", "ls-files", "testdata", "../../examples").Output()
	needs.Met(t, err)
	if found := regexp.MustCompile(`(?m)^.*/(runs/.*|stdout|stderr)$`).FindAll(files, -1); len(found) > 0 {
		t.Errorf("remove %s", found)
	}
}
