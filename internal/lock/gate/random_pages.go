package gate

import (
	"path/filepath"

	"github.com/holdfast-io/holdfast/checker/judge"
	"github.com/holdfast-io/holdfast/internal/archive"
	"github.com/holdfast-io/holdfast/internal/lock/runs"
)

// writePages writes the pages of the runs to which the summary links, and of those that have failed.
func (s *soak) writePages(r *judge.Report, output runs.Output) {
	isLinked := map[[2]int]bool{}
	for t, best := range s.best {
		if t.Kind != archive.OfOther {
			isLinked[[2]int{best[0].Index, best[0].Part}] = true
		}
	}
	inParallel(r.Cases, func(c judge.Case) {
		isStored := output.Root != "" && c.IsRandom() && c.Run != nil && c.Run.History != ""
		isNeeded := isLinked[[2]int{c.Index, c.Part}] || c.Status == judge.CaseError
		showsCause := output.Pages == runs.PagesFailed && len(c.Shrunk) > 0
		if isStored && (showsCause || isNeeded && output.Pages.Want(*c.Run)) {
			writePage(c.Run)
		}
	})
}

func writePage(run *judge.Run) {
	h, _, err := archive.ReadHistory(run.History)
	if err == nil {
		run.Report, err = archive.SaveReport(filepath.Dir(run.History), *run, h)
	}
	if err != nil { // a requested report that is missing, as on a full disk, is an error
		run.Report = ""
		*run = judge.AddError(*run, err)
	}
}
