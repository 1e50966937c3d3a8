package proxies

import (
	"slices"

	"github.com/holdfast-io/holdfast/core/cluster"
)

// Refusal makes a server seem to answer some requests with an error.
type Refusal struct {
	Reply string
	// Applies reports whether a request is refused. Its name is in capitals, and is also args[0].
	Applies func(name string, args []string) bool
}

// Pending returns the strikes that have not hit a command yet.
func (d *Direction) Pending() []cluster.Strike {
	d.mu.Lock()
	defer d.mu.Unlock()
	return slices.Clone(d.Strikes)
}

// strikeFor counts commands that are executed together, and returns the first strike that hits one of them. Any other
// strike that hits one is spent too. The Deed is empty if none does.
func (d *Direction) strikeFor(names []string) (hit cluster.Strike) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, name := range names {
		for i := range d.Strikes {
			s := &d.Strikes[i]
			if s.Command != "" && s.Command != name {
				continue
			}
			s.Nth--
			if s.Nth == 0 && hit.Deed == "" {
				hit = *s
			}
		}
	}
	d.Strikes = slices.DeleteFunc(d.Strikes, func(s cluster.Strike) bool { return s.Nth <= 0 })
	return hit
}

// refusalOf returns the error with which a request is refused, or "".
func (d *Direction) refusalOf(r *request) string {
	d.mu.Lock()
	refusal := d.Refusal
	d.mu.Unlock()
	// A refused EXEC would leave its transaction open.
	if refusal == nil || r.name == "EXEC" || !refusal.Applies(r.name, r.args) {
		return ""
	}
	return refusal.Reply
}
