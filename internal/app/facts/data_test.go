package facts_test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/trace"
	"github.com/holdfast-io/holdfast/internal/testkit/textcase"
)

func TestDataCases(t *testing.T) {
	textcase.Check(t, "testdata/data", textcase.Views{
		"uses": showUses, "lasting": showLastingWrites,
		"data": showData, "threads": showThreadInterleavings, "duplicate": showDuplicate, "lines": showSourceLines,
		"work": showWork, "undone": showUndone, "buffered": showBuffered, "unreported": showUnreported,
		"succeeds": showSucceeds, "handling": showHandling,
	})
}

// A listing and a command on a whole hash each use many pieces of data, but not more than a bound.
func TestOneRequestUsesBoundedData(t *testing.T) {
	const items, bound = 100, 64
	for each, whole := range map[string]string{"file remove %d.txt": "file list .", "HSET h %d 1 -> 1": "DEL h -> 1"} {
		var text strings.Builder
		for i := range items {
			fmt.Fprintf(&text, "%d w1 "+each+"\n", i, i)
		}
		fmt.Fprintf(&text, "%d w1 %s\n", items, whole)
		program := &textcase.Program{}
		run, err := program.ReadRun(text.String())
		if err != nil {
			t.Fatal(err)
		}
		used := 0
		for _, uses := range program.Examine(run).Data() {
			if uses[len(uses)-1].Event == items {
				used++
			}
		}
		if used != bound {
			t.Errorf("%s uses %d pieces of data, want %d", whole, used, bound)
		}
	}
}

func describeUses(f *facts.Facts, uses ...facts.Use) string {
	var texts []string
	for _, use := range uses {
		verb := "may write"
		if use.Reads {
			verb = "reads"
		} else if use.Writes {
			verb = "writes"
		} else if use.Futile {
			verb = "writes in vain"
		}
		e := &f.Events[use.Event]
		texts = append(texts, fmt.Sprintf("%s w%d %s", textcase.Time(e.At), e.Worker, verb))
	}
	return strings.Join(texts, ", ")
}

// showUses lists what the requests with a lock use beside it, and the keys whose class is unclear.
func showUses(f *facts.Facts) (lines []string) {
	classes := map[facts.Class]string{
		facts.ClassAuxiliary: "auxiliary", facts.ClassBroker: "broker", facts.ClassData: "data",
	}
	for _, u := range f.UsesOfKeys() {
		if u.Class == facts.ClassLock || !f.TouchesLock(u.Event) {
			continue
		}
		lines = append(lines, fmt.Sprintf("%s %s (%s), work: %v",
			describeUses(f, u), u.Key.Shown, classes[u.Class], f.IsWork(u.Event)))
	}
	return append(lines, "unclear: "+cmp.Or(strings.Join(f.Profile.Unclear, ", "), "none"))
}

func showLastingWrites(f *facts.Facts) []string {
	lasting := slices.DeleteFunc(slices.Clone(f.Uses()), func(u facts.Use) bool { return u.Commit < 0 })
	return []string{"lasting: " + describeUses(f, lasting...)}
}

func showData(f *facts.Facts) (lines []string) {
	for _, uses := range f.Data() {
		lines = append(lines, "data: "+describeUses(f, uses...))
	}
	return lines
}

func showThreadInterleavings(f *facts.Facts) (lines []string) {
	for _, x := range f.ThreadInterleavings() {
		lines = append(lines, "interleaving: "+describeUses(f, x.Read, x.Between, x.Write))
	}
	if len(lines) == 0 {
		return []string{"interleaving: none"}
	}
	return lines
}

func showDuplicate(f *facts.Facts) []string {
	first, second := f.Duplicate()
	if first < 0 {
		return []string{"duplicate: none"}
	}
	return []string{fmt.Sprintf("duplicate: %s and %s", textcase.Event(f, first), textcase.Event(f, second))}
}

// showSourceLines shows how a report names each event that has no source line of its own.
func showSourceLines(f *facts.Facts) (lines []string) {
	for i := range f.Events {
		if e := &f.Events[i]; e.Line == "" {
			lines = append(lines, fmt.Sprintf("%s %s: line %s, nearest %s", f.Who(i), e.Shown,
				cmp.Or(f.LineOf(i), "none"), cmp.Or(f.NearestLine(i), "none")))
		}
	}
	return lines
}

func forEachWorker(f *facts.Facts, describe func(worker int) string) (lines []string) {
	for worker := 1; worker <= f.Workers; worker++ {
		lines = append(lines, fmt.Sprintf("w%d %s", worker, describe(worker)))
	}
	return lines
}

func showWork(f *facts.Facts) []string {
	lines := forEachWorker(f, func(worker int) string { return fmt.Sprint("work: ", f.WorkOf(worker)) })
	return append(lines, fmt.Sprint("did work: ", f.DidWork()))
}

func showUndone(f *facts.Facts) []string {
	return []string{fmt.Sprint("only undone: ", f.IsOnlyUndone())}
}

func showBuffered(f *facts.Facts) []string {
	return []string{fmt.Sprint("may be buffered: ", f.MayBeBuffered())}
}

func showUnreported(f *facts.Facts) []string {
	lines := forEachWorker(f, func(worker int) string {
		return fmt.Sprint("fails unreported: ", f.FailsUnreported(worker))
	})
	return append(lines, fmt.Sprint("unreported write: ", f.HasUnreportedWrite()))
}

func showSucceeds(f *facts.Facts) []string {
	return forEachWorker(f, func(worker int) string {
		return fmt.Sprint("succeeds: ", facts.Succeeds(f.Trace, worker))
	})
}

// showHandling shows when a service finishes its work, and the first request of each site of background work.
func showHandling(f *facts.Facts) []string {
	lines := []string{"handled at: " + textcase.Time(facts.HandlingTime(f.Trace))}
	var arrival time.Duration
	if i := f.Find(func(e *trace.Event) bool { return e.Kind == trace.Received }); i >= 0 {
		arrival = f.Events[i].At
	}
	var background []string
	for site := range facts.BackgroundSites(f.Trace, arrival) {
		first := f.Find(func(e *trace.Event) bool { return e.Site == site })
		background = append(background, "background: "+textcase.Event(f, first))
	}
	slices.Sort(background)
	return append(lines, background...)
}
