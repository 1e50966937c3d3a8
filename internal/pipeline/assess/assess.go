// Package assess leads from an executed run to its confirmed verdict. Live runs, stored runs and
// the playground all take this path, so they cannot disagree. It links neither processes nor
// files, and so also works in WebAssembly.
package assess

import (
	"github.com/holdfast-io/holdfast/campaign/verdict"
	"github.com/holdfast-io/holdfast/harness/play"
	"github.com/holdfast-io/holdfast/history"
	"github.com/holdfast-io/holdfast/internal/pipeline/judge"
)

// Confirmation tests the violations that the checks of a run only suspect.
type Confirmation func(judge.Run, *history.History) judge.Run

// Unconfirmed is the [Confirmation] that tests nothing, so that every suspicion stays a violation.
// It is for callers that cannot start further runs, or read only what the clients saw.
func Unconfirmed(run judge.Run, _ *history.History) judge.Run { return run }

// Run checks, classifies and confirms the result of a configuration. repeat is the command that
// runs it again. A run that ended with an error is not confirmed.
func Run(c play.Config, res *play.Result, repeat string, confirm Confirmation) judge.Run {
	run := verdict.Of(c, res, repeat)
	if res.History == nil || res.Err != nil {
		return run
	}
	return confirm(run, res.History)
}
