package cli

import (
	"os"
	"path/filepath"
	"testing"
)

func TestAdviceAboutInputsAppliesToTheCase(t *testing.T) {
	const advice = "separate words"
	invoke(t, "test", "--once", "sent", "--", "python3 worker.py").want(t, exitUsage, advice)
	invoke(t, "test", "--once", "sent", "--", "./missing").want(t, exitUsage, "cannot run the program").lacks(t, advice)
	empty := filepath.Join(t.TempDir(), "baseline.json")
	if err := os.WriteFile(empty, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	invoke(t, "test", "--once", "sent", "--baseline", empty, "--", os.Args[0]).want(t, exitUsage, "--update-baseline").lacks(t, "holdfast gate")
}
