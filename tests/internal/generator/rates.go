package generator

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/holdfast-io/holdfast/tests/internal/generator/program"
)

// Results are the results of one kind of search.
type Results []Result

func (all Results) where(matches func(Result) bool) Results {
	return slices.DeleteFunc(slices.Clone(all), func(r Result) bool { return !matches(r) })
}

// Count returns the number of programs with a grade.
func (all Results) Count(grade Grade) int {
	return len(all.where(func(r Result) bool { return r.Grade == grade }))
}

func (all Results) withBug() int {
	return len(all.where(func(r Result) bool { return r.Spec.Bug != program.None }))
}

// FalsePassPercent returns the share of the programs with a bug that have passed.
func (all Results) FalsePassPercent() float64 {
	return 100 * float64(all.Count(FalsePass)) / float64(max(all.withBug(), 1))
}

// Table returns the counts for each value of each dimension, for each part of a lock, and then for all programs.
func (all Results) Table() string {
	var text strings.Builder
	w := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "programs\tcorrect\taccused\twith bug\tfalse pass\tunknown\twrong cause\tvague\tunlike base")
	for _, d := range program.Dimensions {
		for _, value := range d.Values {
			if some := all.where(func(r Result) bool { return slices.Contains(d.Of(r.Spec), value) }); len(some) > 0 {
				fmt.Fprintf(w, "%s=%s\t%s\n", d.Name, value, some.row())
			}
		}
	}
	byPart := all.byPart()
	for _, part := range slices.Sorted(maps.Keys(byPart)) {
		fmt.Fprintf(w, "%s\t%s\n", part, byPart[part].row())
	}
	fmt.Fprintf(w, "total\t%s\n", all.row())
	_ = w.Flush() // a builder cannot fail
	return text.String()
}

func (all Results) byPart() map[string]Results {
	groups := map[string]Results{}
	for _, r := range all {
		p, isComposed := r.Spec.Parts()
		if !isComposed {
			continue
		}
		for _, part := range []string{
			"owner=" + p.Owner, "time=" + p.Time, "meaning=" + p.Meaning, "release=" + p.Release, "atomic=" + p.Atomic,
			fmt.Sprint("reserved=", p.IsReserved()),
		} {
			groups["lock."+part] = append(groups["lock."+part], r)
		}
	}
	return groups
}

func (all Results) row() string {
	disagreeing := all.where(func(r Result) bool { return r.Disagrees })
	return fmt.Sprintf("%d\t%d\t%d\t%d (%.1f%%)\t%d\t%d\t%d\t%d",
		len(all)-all.withBug(), all.Count(Accused), all.withBug(), all.Count(FalsePass), all.FalsePassPercent(),
		all.Count(Unknown), all.Count(WrongCause), all.Count(Vague), len(disagreeing))
}
