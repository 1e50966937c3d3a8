package search

import (
	"strings"

	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/finding"
)

// notices records what the user has been shown, so that a search which begins again does not repeat it.
type notices struct{ firstRun, broken bool }

// announce shows what a run without faults has done, if that is news.
func (c *calibration) announce(o *outcome) {
	if !c.notices.firstRun && c.FirstRun != nil {
		c.FirstRun(finding.Overview(facts.Examine(o.Trace, c.profile)))
	}
	c.notices.firstRun = true
	isNews := !c.notices.broken && c.control != nil && o.Workers > 1 && o.IsBroken()
	if isNews && c.Broken != nil {
		c.notices.broken = true
		message, _, _ := strings.Cut(o.Broken, "\n")
		c.Broken(message)
	}
}
