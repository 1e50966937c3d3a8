//go:build integration

package verdicts

import (
	"slices"
	"testing"

	"github.com/holdfast-io/holdfast/tests/internal/corpus/known"
)

// TestCorpusBeyondTheSample runs the witnesses of the locks in Go that TestCorpus leaves out.
func TestCorpusBeyondTheSample(t *testing.T) {
	all := load(t)
	isSampled := func(e known.Entry) bool { return slices.Contains(quickSample, e.ID()) }
	all.testGoWitnesses(t, slices.DeleteFunc(all.of(known.GoLock, known.BuiltIn).withWitness(), isSampled))
}

func TestMutantWitnesses(t *testing.T) { testMutants(t, 1) }
