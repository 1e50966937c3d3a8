package appsearch

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"

	"github.com/holdfast-io/holdfast/internal/app"
	"github.com/holdfast-io/holdfast/internal/app/ahead"
)

// logJobs makes a search write its batches to the file of [ahead.LogVariable], if that is set. The log is no part of
// the result, so its failure is only explained.
func logJobs(e *app.Execution, explain func(string)) (end func()) {
	path := os.Getenv(ahead.LogVariable)
	if path == "" {
		return func() {}
	}
	file, err := os.Create(path)
	if err == nil {
		e.Log = func(entry ahead.Entry) {
			if err == nil {
				err = json.NewEncoder(file).Encode(entry)
			}
		}
	}
	return func() {
		if file != nil {
			err = errors.Join(err, file.Close())
		}
		if err != nil {
			explain(fmt.Sprintf("the log of jobs is incomplete: %v. Correct %s, or unset it", err, ahead.LogVariable))
		}
	}
}
