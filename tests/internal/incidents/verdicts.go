package incidents

import (
	"maps"
	"path/filepath"
	"slices"
)

// VerdictsDir has programs that are easy to misjudge, and the list of their cases. Its README describes them.
const VerdictsDir = "internal/app/testdata/verdicts"

// Case is a program with the verdict that it must get.
type Case struct {
	Name           string `json:"-"`
	Flags, Command []string
	// Server is as in [Pair].
	Server string
	// Plan is a run that is easy to misjudge.
	Plan string
	// Exit is the exit code of the plan, and also of the whole search unless OtherBug is set.
	Exit int
	// OtherBug is the cause of a bug that the whole search finds with another plan, or "".
	OtherBug string
	// Cause and Line belong to the plan's finding, which may be a design limit. Both are empty without a finding.
	Cause, Line string
	// Prints is text that the finding's summary, or a remark or reason, must have.
	Prints string
}

// LoadCases returns all cases. root is the module's directory.
func LoadCases(root string) (all []Case, err error) {
	var cases map[string]Case
	err = readJSON(filepath.Join(root, VerdictsDir, "cases.json"), &cases)
	for _, name := range slices.Sorted(maps.Keys(cases)) {
		c := cases[name]
		c.Name = name
		all = append(all, c)
	}
	return all, err
}

// Pair returns the case as a pair, whose broken program is the case's command and whose witness is its plan.
func (c Case) Pair() Pair {
	return Pair{
		Name: c.Name, Flags: c.Flags, Broken: c.Command, Server: c.Server,
		Answer: Answer{Plan: c.Plan}, dir: VerdictsDir,
	}
}
