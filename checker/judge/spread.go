package judge

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
)

// DrawnPlan stands for the fault in the name of a finding of a drawn plan.
const DrawnPlan = "a drawn plan"

// faultSteps are the lengths of faults, in TTLs, that a baseline tells apart. They are few, because a harmless change
// of timing moves the exact length that a defect needs.
var faultSteps = []float64{0.5, 1}

// extentsOf returns the extent of each occurrence of an entry's defect, whatever its trigger. It adds the calls and
// sites of the same kind of violation under other titles: a run that has both is listed under the earlier one.
func (r *Report) extentsOf(entry Finding) (all []Extent) {
	var named, others []rating
	for i := range r.Cases {
		for _, f := range r.findingsOf(&r.Cases[i]) {
			for _, view := range f.viewsFor(entry) {
				if entry.names(view.occurrence) {
					named, all = append(named, view), append(all, view.extent)
				} else if !entry.isApart(view.occurrence) {
					others = append(others, view)
				}
			}
		}
	}
	for _, o := range others {
		isSameKind := func(f rating) bool { return f.Lock == o.Lock && f.Check == o.Check && f.Kind == o.Kind }
		if slices.ContainsFunc(named, isSameKind) {
			all = append(all, Extent{Calls: o.extent.Calls, Sites: o.extent.Sites})
		}
	}
	return all
}

// sitesOf returns the sites of an entry's defect in all runs.
func (r *Report) sitesOf(entry Finding) (sites Set) {
	for _, e := range r.extentsOf(entry) {
		sites = sites.With(e.Sites.Items()...)
	}
	return sites
}

// bounded returns a new entry that accepts its defect only as far as the runs have shown it.
func (r *Report) bounded(entry Finding) Finding {
	whole := entry // the entry that the updated baseline will have
	for _, old := range r.accepted() {
		if wider, isSame := old.Widen(entry); isSame {
			whole = wider
		}
	}
	d, shortest := &entry.Defect, math.Inf(1)
	for _, e := range r.extentsOf(whole) {
		d.Calls = d.Calls.With(e.Calls.Items()...)
		if e.FaultTTLs != nil {
			shortest = min(shortest, *e.FaultTTLs)
		}
	}
	d.Sites = Set("").With(siteNames(r.sitesOf(whole).Items())...)
	needsFault := !d.Triggers.has(triggerCalm) && !d.Triggers.has(triggerWorkload)
	for _, step := range faultSteps {
		if needsFault && step <= shortest && !math.IsInf(shortest, 1) {
			d.MinFaultTTLs = step
		}
	}
	return entry
}

// siteNames returns the name that a baseline has for each site. It has no line, so the sites of one function are
// numbered.
func siteNames(sites []string) (names []string) {
	count := map[string]int{}
	for _, site := range sites {
		name := functionOf(site)
		count[name]++
		if count[name] > 1 {
			name = fmt.Sprint(name, " #", count[name])
		}
		names = append(names, name)
	}
	return names
}

// newSites returns the sites at which the runs show an entry's defect and which it does not accept. There are none
// unless their number has risen: other names alone may be those of renamed functions. Nothing shows which of the
// sites in one function is the new one, so all of them count.
func (r *Report) newSites(entry Finding) (fresh Set) {
	accepted := entry.Defect.Sites
	if accepted == "" {
		return ""
	}
	sites := r.sitesOf(entry).Items()
	if len(sites) <= len(accepted.Items()) {
		return ""
	}
	isNew := map[string]bool{}
	for i, name := range siteNames(sites) {
		if !accepted.has(name) {
			isNew[functionOf(sites[i])] = true
		}
	}
	return fresh.With(slices.DeleteFunc(sites, func(site string) bool { return !isNew[functionOf(site)] })...)
}

// findNewSites compares the sites in all runs with the baseline, which no single run allows.
func (r *Report) findNewSites() {
	r.unacceptedSites = map[Finding]Set{}
	for _, entry := range r.accepted() {
		r.unacceptedSites[entry] = r.newSites(entry)
	}
}

// spread explains how a finding goes beyond an entry for its defect. It returns "" if the entry accepts it.
func (r *Report) spread(entry Finding, f rating) string {
	accepted, found := entry.Defect, f.extent
	if !entry.covers(f.occurrence) {
		triggers := func(d AcceptedDefect) string { return strings.Join(d.Triggers.Items(), ", ") }
		return fmt.Sprintf("accepts this only with the triggers [%s], and this run has [%s].",
			triggers(accepted), triggers(f.occurrence.Defect))
	}
	calls := slices.DeleteFunc(found.Calls.Items(), accepted.Calls.has)
	if accepted.Calls != "" && len(calls) > 0 {
		return fmt.Sprintf("accepts this only in %s, and it now occurs in %s.",
			strings.Join(accepted.Calls.Items(), " and "), strings.Join(calls, " and "))
	}
	if fresh := r.unacceptedSites[entry]; slices.ContainsFunc(found.Sites.Items(), fresh.has) {
		return fmt.Sprintf("accepts this only in %s. It now has more sites: %s.",
			strings.Join(accepted.Sites.Items(), ", "), strings.Join(fresh.Items(), ", "))
	}
	// The search reports only the first drawn plan that shows a bug, and any change of timing makes that another one.
	isDrawn := f.Scenario == SearchPrefix+DrawnPlan
	if !isDrawn && found.FaultTTLs != nil && *found.FaultTTLs < accepted.MinFaultTTLs {
		return fmt.Sprintf("accepts this only after a fault of %g TTL or more, and %g TTL are now enough.",
			accepted.MinFaultTTLs, *found.FaultTTLs)
	}
	return ""
}

// compareWithBaseline reports whether the baseline accepts a finding. If it does not, but has an entry for the
// defect, spread explains the difference.
func (r *Report) compareWithBaseline(f rating) (isKnown bool, spread string) {
	for _, entry := range r.accepted() {
		for _, view := range f.viewsFor(entry) {
			if entry.accepts(view.Finding) {
				return true, ""
			}
			if !entry.names(view.occurrence) {
				continue
			}
			why := r.spread(entry, view)
			if why == "" {
				return true, ""
			}
			spread = cmp.Or(spread, "The baseline "+why)
			break // the next view has no sites
		}
	}
	return false, spread
}
