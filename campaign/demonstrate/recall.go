package demonstrate

import (
	"github.com/holdfast-io/holdfast/internal/pipeline/judge"
	"github.com/holdfast-io/holdfast/reports"
)

// Recall completes a run that was checked again with the stored verdict of the same history.
//
// Deprecated: Use Kit.Check of package runs, which also checks the history.
func Recall(now, before reports.Run) reports.Run { return judge.Recall(now, before) }
