package causes

// Rules returns the number of the cause's rules.
func (c *Cause) Rules() int { return len(c.rules) }

// Rule returns the index of the rule that has matched.
func (d *Diagnosis) Rule() int { return d.rule }
