package trace

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Name returns the name of a worker in reports: the name of its replica, or else its number as in "w2".
func (t *Trace) Name(worker int) string {
	if worker >= 1 && worker <= len(t.Replicas) {
		return t.Replicas[worker-1]
	}
	return fmt.Sprint("w", worker)
}

// ProgramOf returns the name of a worker's program, or "" if it has none.
func (t *Trace) ProgramOf(worker int) string {
	if worker < 1 || worker > len(t.Replicas) {
		return ""
	}
	program, _, _ := strings.Cut(t.Replicas[worker-1], ".")
	return program
}

// IsRestart reports whether a worker is a replica that has run before.
func (t *Trace) IsRestart(worker int) bool {
	return worker >= 1 && worker <= len(t.Replicas) && slices.Contains(t.Replicas[:worker-1], t.Replicas[worker-1])
}

// numberedWorker matches "w2" at the beginning of a word. Elsewhere it may be a part of a key.
var numberedWorker = regexp.MustCompile(`(^|[ (])w(\d{1,2})\b`)

// WithNames replaces the numbers of workers in a sentence, such as "w2", with their names.
func (t *Trace) WithNames(sentence string) string {
	if t.Replicas == nil {
		return sentence
	}
	return numberedWorker.ReplaceAllStringFunc(sentence, func(match string) string {
		before, number, _ := strings.Cut(match, "w")
		worker, _ := strconv.Atoi(number) // it has only digits
		return before + t.Name(worker)
	})
}
