package search

import (
	"time"

	"github.com/holdfast-io/holdfast/internal/app/facts"
	"github.com/holdfast-io/holdfast/internal/app/plan"
)

// testReadBack decides what a key is that stays after its holder has read it back. It may be a lock whose release has
// failed to recognize the token, or a marker. So a second worker comes when the key is gone, as it would be after a
// release. If that worker repeats the work, the key is what prevents the repetition, and is meant to stay.
func (c *calibration) testReadBack() (r result, _ error) {
	if len(c.LockKeys) > 0 {
		return r, nil
	}
	for _, calm := range c.judged() {
		leak := c.examine(calm).Leak()
		if leak == nil || !leak.IsReadBack {
			continue
		}
		late, err := c.executor.observe(Job{Plan: c.planAfterExpiry(leak.Hold)})
		if err != nil {
			return r, err
		}
		doesDamage := holds(calm) && late.facts.IsDamaged()
		if !doesDamage && !c.examine(late).RepeatsWorkUnder(leak.Key.Pattern) {
			break
		}
		c.profile.ReadBack = append(c.profile.ReadBack, leak.Key.Pattern)
		r.omit(AssumedMarker, leak.Key)
	}
	return r, nil
}

// planAfterExpiry returns the plan in which the second worker comes after the first lease of a hold has ended.
func (c *calibration) planAfterExpiry(h *facts.Hold) plan.Plan {
	arrival := (c.profile.Duration + h.TTL + time.Second).Round(time.Second)
	return plan.Plan{Starts: []time.Duration{0, arrival}, Stop: arrival + c.alone.Stop}
}
