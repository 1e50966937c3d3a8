package cli

import (
	"strings"
	"testing"
)

func TestReplayLineHasTheImportPaths(t *testing.T) {
	t.Setenv("PYTHONPATH", "my lib")
	t.Setenv("NODE_PATH", "")
	t.Setenv("CLASSPATH", "jars/*")
	f, err := parseTestFlags(t, "")
	if err != nil {
		t.Fatal(err)
	}
	search, _ := f.search()
	if got := search.Replay(nil); !strings.HasPrefix(got, "PYTHONPATH='my lib' CLASSPATH='jars/*' ") {
		t.Error(got)
	}
}
