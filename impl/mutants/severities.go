package mutants

import (
	"cmp"
	"strings"
)

// The values of [Mutant.Severity]. All but the last are severities of the checker, which a lock may not import.
const (
	bug          = "bug"
	availability = "availability"
	none         = "none"
)

// notBugs has the mutants in which the judge finds no bug beyond their twin's. Package tests/verdicts checks each
// severity, and that every other mutant has a bug.
var notBugs = map[string]string{
	"cleanup-on-cancelled-context":         availability,
	"error-is-not-obtained":                availability,
	"evalsha-without-fallback":             availability,
	"gives-up-at-once":                     availability,
	"late-grant-kept":                      availability,
	"no-clean-up":                          availability,
	"redlock-cleanup-on-cancelled-context": availability,
	"redlock-elapsed-of-all-attempts":      availability,
	"redlock-release-only-yes":             availability,
	"release-tries-once":                   availability,
	"signal-deleted":                       availability,
	"sleeps-through":                       availability,
	"subscribes-late":                      availability,
	"until-from-first-try":                 availability,
	// The checks suspect the votes that it leaves behind, but no replay shows that they block anybody.
	"redlock-late-votes-kept": none,
}

// severityOf returns the severity of a mutant. A parallel form has the severity of the sequential one.
func severityOf(name string) string {
	return cmp.Or(notBugs[strings.TrimSuffix(name, "+parallel")], bug)
}
