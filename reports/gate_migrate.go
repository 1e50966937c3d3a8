package reports

import (
	"bytes"
	"encoding/json"
	"slices"

	"github.com/holdfast-io/holdfast/checker/judge"
)

// migrateSuspicions converts the cases that an earlier version has marked as suspected in a document. A difference from
// the serial runs is a finding as it stands. A misuse of a lock without any damage is a remark of the search.
func migrateSuspicions(document []byte, g *judge.Report) error {
	if !bytes.Contains(document, []byte(`"suspected"`)) {
		return nil
	}
	var old struct{ Cases []struct{ Suspected bool } }
	if err := json.Unmarshal(document, &old); err != nil {
		return err
	}
	for i, marked := range slices.Backward(old.Cases) {
		c := g.Cases[i]
		if !marked.Suspected || c.Run == nil {
			continue
		}
		for _, cause := range judge.Causes(*c.Run) {
			if d := judge.NewDefect(cause, &c); d.Message == "" {
				search := &g.Cases[slices.IndexFunc(g.Cases, func(o judge.Case) bool { return o.Index == c.Index })]
				search.Omitted = append(search.Omitted, d.Title+". "+d.Violation.Summary+" The run is "+c.Repeat)
				search.OmittedCodes = append(search.OmittedCodes, judge.HarmlessMisuse)
				g.Cases = slices.Delete(g.Cases, i, i+1)
				break
			}
		}
	}
	return nil
}
