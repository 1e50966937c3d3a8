package judge

// Coverage is what the search of an application has tested.
type Coverage struct {
	Workers int `json:"workers"`
	// Requests is the number of requests for which faults were planned.
	Requests int `json:"requests"`
	// Faults counts, by the name of the fault, the runs in which it was triggered. Missed counts
	// those in which the worker did not reach the request.
	Faults map[string]int `json:"faults"`
	Missed int            `json:"missed,omitempty"`
	// Complete is true if all plans of the search, or of its shard, were run.
	Complete bool `json:"complete"`
	// Unreported are the findings that runs showed and the report leaves out, because they
	// repeat another one or were not confirmed.
	Unreported []Finding `json:"unreported,omitempty"`
}

// Struck returns the number of runs in which a fault was triggered.
func (c *Coverage) Struck() (n int) {
	for _, runs := range c.Faults {
		n += runs
	}
	return n
}

// rulesOut reports whether the search would have reported a finding, if it were there.
func (c *Coverage) rulesOut(f Finding) bool { return c.Complete && !Has(c.Unreported, f) }

// OnApplication reports whether this is the report of an application's search.
func (r *Report) OnApplication() bool { return r.Suite.Name == ApplicationSuite && r.Mode == ModeAuto }

// Coverage returns the sum over all shards, or nil if no case has one.
func (r *Report) Coverage() *Coverage {
	var sum *Coverage
	for i := range r.Cases {
		c := r.Cases[i].Coverage
		if c == nil {
			continue
		}
		if sum == nil {
			sum = &Coverage{Workers: c.Workers, Requests: c.Requests, Faults: map[string]int{}}
		}
		sum.Missed += c.Missed
		for name, runs := range c.Faults {
			sum.Faults[name] += runs
		}
	}
	return sum
}
