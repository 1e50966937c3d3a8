package explore

import (
	"cmp"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/nemesis"
)

// usualNodes returns the default of [Exploration.Nodes].
func (e Exploration) usualNodes() int {
	lock, _ := e.lock() // Run reports the error
	return cmp.Or(lock.Nodes, 3)
}

// errorReplies are the errors with which an unhealthy Redis refuses commands. go-redis retries
// some and returns others at once. A lock may mistake any of them for "already held".
var errorReplies = []string{
	"OOM command not allowed when used memory > 'maxmemory'.",
	"LOADING Redis is loading the dataset in memory",
	"READONLY You can't write against a read only replica.",
	"BUSY Redis is busy running a script. You can only call SCRIPT KILL or SHUTDOWN NOSAVE.",
	"MISCONF Redis is configured to save RDB snapshots, but it's currently unable to persist to disk.",
}

// manyPoints is the number of injection points above which each command gets only one of the
// errorReplies, in rotation. Similar commands are adjacent, so together they see them all.
const manyPoints = 120

func inTurn(b fault, i int) bool {
	reply, ok := b.step.Fault.(nemesis.ErrorReply)
	return !ok || reply.Reply == errorReplies[i%len(errorReplies)]
}

// jumps are the steps of a node's clock, in TTLs. Each ends a fresh lease, either when the clock
// jumps or when it is reset:
//
//	forward   the key that was just set expires at once
//	back      the next lease is counted from the past, and expires when the
//	          clock is reset half a TTL later
var jumps = []struct {
	kind     string
	by, away float64
}{
	{"clock jump forward", 1.2, 0}, // the final phase resets it
	{"clock jump back", -1.2, 0.5},
}

// jumpsAt returns the faults in which one node's clock jumps just when the lock is granted.
func jumpsAt(p point, nodes int) []fault {
	var out []fault
	for i := 1; i <= nodes; i++ {
		at := p
		at.node = cluster.NodeName(i)
		for _, j := range jumps {
			out = append(out, fault{kind: j.kind, detail: " (" + at.node + ")", jumps: true, at: at, step: nemesis.Step{
				When: p.when, Fault: nemesis.Clock{Node: []string{at.node}, Jump: nemesis.TTLs(j.by)}, For: nemesis.TTLs(j.away)}})
		}
	}
	return out
}

// lossesAt returns the faults in which one voter loses its data just when the lock is granted.
// Next to a second fault a given command may come later or never, so the grant is a surer trigger.
func lossesAt(p point, voters int) []fault {
	var out []fault
	for i := 1; i <= voters; i++ {
		at := p
		at.node = cluster.NodeName(i)
		node, whom := []string{at.node}, " ("+at.node+")"
		out = append(out,
			fault{kind: "node restart without data", detail: whom, loses: true, at: at, step: nemesis.Step{
				When: p.when, Fault: nemesis.Kill{Node: node, Data: cluster.Lose}, For: nemesis.TTLs(dataLossDowntime)}},
			fault{kind: "deleted keys", detail: whom, loses: true, at: at, step: nemesis.Step{
				When: p.when, Fault: nemesis.Flush{Node: node}, For: nemesis.TTLs(0)}})
	}
	return out
}
