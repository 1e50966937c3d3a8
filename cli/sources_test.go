package cli

import (
	"errors"
	"path/filepath"
	"testing"

	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/internal/lock/gate"
)

func TestMergeRejectsAShardOfOtherCode(t *testing.T) {
	for _, c := range []struct {
		changed, runID string
		isStale        bool
	}{
		{"mine.yaml", "", true}, {"lock.py", "", true}, {"src/adapter.py", "", true},
		{"shard-1.json", "", false}, {"lock.py", "7", false},
	} {
		dir := t.TempDir()
		const lockFile = "command: python3 src/adapter.py\n"
		for _, name := range []string{"mine.yaml", "lock.py", "src/adapter.py"} {
			put(t, filepath.Join(dir, name), lockFile)
		}
		shard := func(i int) *judge.Report {
			r := &judge.Report{RunID: c.runID, Shards: judge.Shards{Of: 2, Have: []int{i}}}
			sourcesOfLocks(&gate.Suite{Only: []string{filepath.Join(dir, "mine.yaml")}}).stamp(r)
			return r
		}
		first := shard(1)
		put(t, filepath.Join(dir, c.changed), lockFile+"# Changed.\n")
		if _, err := judge.Merge([]*judge.Report{first, shard(2)}); errors.Is(err, judge.ErrAnotherRun) != c.isStale {
			t.Errorf("%+v: %v", c, err)
		}
	}
}
