package archive

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/holdfast-io/holdfast/checker/judge"
)

func TestADefectInABaselineMustBeComplete(t *testing.T) {
	const defect = `"defect": {"severity": "bug", "title": "t", "triggers": ["crash"]}`
	for fields, isValid := range map[string]bool{
		`"scenario": "*"`:                           true, // earlier releases read it too
		`"scenario": "*", ` + defect:                true,
		`"scenario": "calm", ` + defect:             false,
		`"scenario": "*", "defect": {"title": "t"}`: false,

		`"scenario": "*", ` + strings.Replace(defect, "]", `], "min_fault_ttls": -1`, 1): false,

		`"scenario": "*", ` + strings.Replace(defect, "]", `], "calls": ["release"]`, 1): true,
		`"scenario": "*", ` + strings.Replace(defect, "]", `], "calls": ["relase"]`, 1):  false,

		`"scenario": "*", ` + strings.Replace(defect, "crash", "carsh", 1):  false,
		`"scenario": "*", ` + strings.Replace(defect, "bug", "critical", 1): false,
	} {
		path := filepath.Join(t.TempDir(), "known.json")
		entry := `{"lock": "l", "check": "c", "kind": "k", ` + fields + `}`
		text := `{"schema": "` + judge.BaselineSchema + `", "findings": [` + entry + `]}`
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := ReadBaseline(path); (err == nil) != isValid {
			t.Errorf("%s: got the error %v, want one: %v", fields, err, !isValid)
		}
	}
}
