package checks

import "strings"

// displayKinds has the kinds that reports print under the name that the same mistake has in an application. Files keep
// the stored kind, so that programs and baselines go on working.
var displayKinds = map[string]string{"foreign-delete": "foreign-release", "foreign-extend": "foreign-extension"}

// DisplayName returns a kind, or a result of [Name], as reports print it.
func DisplayName(name string) string {
	for stored, displayed := range displayKinds {
		if check, ok := strings.CutSuffix(name, stored); ok {
			return check + displayed
		}
	}
	return name
}

// StoredKind returns the kind that files have for a kind that a report has printed.
func StoredKind(kind string) string {
	for stored, displayed := range displayKinds {
		if kind == displayed {
			return stored
		}
	}
	return kind
}
