//go:build linux && long

package verdicts

import (
	"flag"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/tests/internal/corpus"
	"github.com/holdfast-io/holdfast/tests/internal/corpus/known"
)

// TestSearch runs the whole search for every entry.
func TestSearch(t *testing.T) {
	all := load(t)
	all.of(known.GoTest, known.GoLock, known.BuiltIn, known.Adapter, known.Application).each(t, all.search)
}

// TestMutantsWithAllSeeds runs the sound locks with more seeds than it takes to catch the mutants.
func TestMutantsWithAllSeeds(t *testing.T) { testMutants(t, corpus.MutantSeeds) }

var chosenForms = flag.String("forms", "command,procfile,sleeper", "the forms in which each application is tested")

// TestForms tests every application in each of its forms.
func TestForms(t *testing.T) {
	load(t).of(known.Application).each(t, func(t *testing.T, e known.Entry) {
		testForms(t, e, strings.Split(*chosenForms, ",")...)
	})
}
