// Package playground is an interactive demonstration of distributed lock failures. A few controls
// define a run, which is executed, checked and drawn as on the command line. The page can run entirely
// in the browser, or be served by the holdfast command.
package playground

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/impl"
	"github.com/holdfast-io/holdfast/scenarios"
)

// Choices are the values of the page's controls. Times are in seconds.
type Choices struct {
	Lock string  `json:"lock"`
	TTL  float64 `json:"ttl"`
	// Pause is how long the first holder is paused, and Moment is when the pause begins.
	Pause  float64 `json:"pause"`
	Moment string  `json:"moment"`
	// Jump is by how much a node's clock jumps forward.
	Jump float64 `json:"jump"`
	// Forgets restarts a node without its data. Lost drops the reply to the first grant.
	Forgets bool `json:"forgets"`
	Lost    bool `json:"lost"`
	// Resource is the rule of the protected resource: plain, guarded or checked.
	Resource string `json:"resource"`
	// Seed is a whole number. Its type lets check reject whatever was typed into its field.
	Seed float64 `json:"seed"`
}

// The moments at which a pause may begin.
const (
	BeforeWrite = "write"
	AtWork      = "work"
	BeforeYes   = "yes"
)

// Locks are the locks that the page offers, by their command-line names.
var Locks = []string{"basic", "basic+fence", "watchdog", "redlock", "reference"}

var resources = []string{scenarios.Plain, scenarios.Guarded, scenarios.Checked}

const (
	shortestTTL, longestTTL = 1, 60
	longest                 = 90 // pause or jump
	largestSeed             = 999999
	// work is how long a holder works.
	work = 2 * time.Second
)

// check rejects values that the controls cannot produce.
func (c Choices) check() error {
	if err := checkLock(c.Lock); err != nil {
		return err
	}
	switch {
	case !(c.TTL >= shortestTTL && c.TTL <= longestTTL):
		return fmt.Errorf("a TTL of %g s is out of range: must be between %d and %d", c.TTL, shortestTTL, longestTTL)
	case !(c.Pause >= 0 && c.Pause <= longest), !(c.Jump >= 0 && c.Jump <= longest):
		return fmt.Errorf("a pause of %g s or a jump of %g s is out of range: must be between 0 and %d", c.Pause, c.Jump, longest)
	case !slices.Contains([]string{BeforeWrite, AtWork, BeforeYes}, c.Moment):
		return fmt.Errorf("a pause must begin at %q, %q or %q, not at %q", BeforeWrite, AtWork, BeforeYes, c.Moment)
	case !slices.Contains(resources, c.Resource):
		return fmt.Errorf("there is no resource %q: choose one of %q", c.Resource, resources)
	case c.Seed < 1 || c.Seed > largestSeed || c.Seed != math.Trunc(c.Seed):
		return fmt.Errorf(`the seed must be a whole number from 1 to %d: enter one, or press "another"`, largestSeed)
	}
	return nil
}

func checkLock(name string) error {
	if !slices.Contains(Locks, name) {
		return fmt.Errorf("there is no lock %q in the playground: choose one of %q", name, Locks)
	}
	return nil
}

func seconds(s float64) time.Duration {
	return time.Duration(s * float64(time.Second)).Round(time.Millisecond)
}

// lock returns the chosen lock.
func (c Choices) lock() impl.Spec {
	lock, _ := ownLock(c.Lock) // it has been checked
	return lock
}

// independent reports whether the lock uses five independent nodes.
func (c Choices) independent() bool { return c.lock().Quorum }

// isPartitioned reports whether the clients reach different majorities, which share one node.
func (c Choices) isPartitioned() bool { return c.independent() && (c.Jump > 0 || c.Forgets) }

// scenario returns the scenario file for the choices: two clients and the chosen faults.
func (c Choices) scenario() string {
	var b strings.Builder
	topology := cluster.Single
	if c.independent() {
		topology = cluster.Independent
	}
	length := seconds(c.TTL+max(c.Pause, c.Jump/4)) + 3*work
	fmt.Fprintf(&b, "name: playground\nabout: Two clients contend for one lock under the selected faults.\n")
	fmt.Fprintf(&b, "topology: %s\nclients: 2\nlocks: [%s]\n", topology, c.Lock)
	fmt.Fprintf(&b, "workload: {hold: %v, retry: 500ms, think: 1s, resource: %s}\nlength: %v\n", work, c.Resource, length)
	if faults := c.faults(); len(faults) > 0 {
		fmt.Fprintf(&b, "nemesis:\n%s", strings.Join(faults, ""))
	}
	return b.String()
}

// faults returns the nemesis steps. With five nodes, c1 and c2 each reach three, so a clock jump or
// data loss on the one they share decides the outcome.
func (c Choices) faults() []string {
	var all []string
	add := func(when, fault, lasts string) {
		text := fmt.Sprintf("  - when: {%s}\n    %s\n", when, fault)
		if lasts != "" {
			text += "    for: " + lasts + "\n"
		}
		all = append(all, text)
	}
	node, votes := "n1", 1 // votes needed for a grant
	if c.independent() {
		node, votes = "n3", 3
	}
	if c.isPartitioned() {
		add("at: 0", "cut: {from: [c1], to: [n4, n5], mode: reset}", "")
		add("at: 0", "cut: {from: [c2], to: [n1, n2], mode: reset}", "")
	}
	const granted = "op: acquire, type: ok, nth: 1, after: 200ms"
	if c.Jump > 0 {
		add(granted, fmt.Sprintf("clock: {node: [%s], jump: %v}", node, seconds(c.Jump)), "")
	}
	if c.Forgets {
		add(granted, fmt.Sprintf("kill: {node: [%s], restart: lose}", node), "200ms")
	}
	if c.Lost {
		add("at: 0", "lose-reply: {client: c1, node: n1}", "")
	}
	if c.Pause > 0 {
		when := map[string]string{
			BeforeWrite: "op: write, type: invoke, nth: 1",
			AtWork:      fmt.Sprintf("op: acquire, type: ok, nth: 1, after: %v", work/2),
			BeforeYes:   fmt.Sprintf("command: any, client: c1, nth: %d", votes),
		}[c.Moment]
		add(when, "pause: {client: caller}", seconds(c.Pause).String())
	}
	return all
}
