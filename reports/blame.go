package reports

import (
	"fmt"
	"slices"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
)

// blame says whose fault it was.
func blame(all []checker.Result) string {
	bad, count := Violated(all), map[string]int{}
	own := violated(bad, checks.Ownership, checks.TTL)
	for _, r := range bad {
		if r.Name != checks.Exclusion {
			continue
		}
		for _, v := range r.Violations {
			count[v.Kind]++
			own = own || v.ClientClock
		}
		if len(r.Violations) == 0 {
			count[r.Kind]++
		}
		for kind := range count {
			count[kind] = max(count[kind], int(r.Figures[kind]))
		}
	}
	holder := "the HOLDER outlived its lease (overrun): the lock had run out as promised, but its holder still acted as the owner"
	service := "the LOCK SERVICE broke its promise (broken): it gave the lock away while a lease was still guaranteed"
	if own { // the servers did as they were told
		service = "the LOCK's own code let another client in while a lease was still guaranteed (broken)"
	}
	switch o, b := count[checker.Overrun], count[checker.Broken]; {
	case o > 0 && b > 0:
		return fmt.Sprintf("both. %s, %s; %s, %s.", times(b), service, times(o), holder)
	case o > 0:
		return holder + "."
	case b > 0:
		return service + "."
	case violated(bad, ownDoing...):
		return "the LOCK's own code, whatever else went wrong."
	case slices.ContainsFunc(bad, fencesDidNotGrow):
		return "the LOCK's fences did not grow with every grant, so no resource can tell a late holder by them."
	case len(bad) == 1 && bad[0].Name == checks.Updates && held(all):
		return "NOT the lock's: no two clients held it at once. A write was under way when its lease ended, and the resource took it. Fences that the resource checks would have stopped it."
	}
	return ""
}

func violated(bad []checker.Result, names ...string) bool {
	return slices.ContainsFunc(bad, func(r checker.Result) bool { return slices.Contains(names, r.Name) })
}

func fencesDidNotGrow(r checker.Result) bool {
	return r.Name == checks.Fencing && (r.Kind == checker.FenceRepeated || r.Kind == checker.FenceNotMonotonic)
}

// held says that no two clients held the lock at once.
func held(all []checker.Result) bool {
	return slices.ContainsFunc(all, func(r checker.Result) bool {
		return r.Name == checks.Exclusion && r.Applies && r.Verdict == checker.Pass
	})
}

// ownDoing are the checks that nothing but the lock itself can violate.
var ownDoing = []string{checks.Conduct, checks.Ownership, checks.TTL, checks.Order, checks.Load}

func times(n int) string {
	if n == 1 {
		return "once"
	}
	return fmt.Sprintf("%d times", n)
}

// damage says how many acknowledged writes were lost.
func damage(r Run) string {
	for _, c := range r.Checks {
		if c.Name != checks.Updates || !c.Applies {
			continue
		}
		if c.Verdict == checker.Pass {
			return "none seen, every acknowledged write is still there."
		}
		if c.Verdict != checker.Violation {
			return ""
		}
		lost, all := found(c), c.Figures["writes"]
		if all <= 0 {
			return fmt.Sprintf("%d acknowledged write%s lost.", lost, plural(lost))
		}
		return fmt.Sprintf("%d of %.0f acknowledged writes lost, %s %%.", lost, all, trim(100*float64(lost)/all))
	}
	return ""
}
