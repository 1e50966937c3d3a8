package checker

import (
	"slices"

	"github.com/holdfast-io/holdfast/checker/facts"
)

// Role names the part that an event has in a violation.
type Role string

// The roles. A violation has those that apply to its kind.
const (
	// RoleHolder is the grant (the successful completion of an acquire) whose hold is in
	// question. Of two overlapping holds it is the earlier one.
	RoleHolder Role = "holder"
	// RoleRival is a later grant that conflicts with the holder's or overtakes the victim.
	RoleRival Role = "rival"
	// RoleVictim is an operation that suffers without holding the lock: the invocation of an
	// acquire that is starved, overtaken or wrongly refused, or a read or write at the
	// resource that is invalidated.
	RoleVictim Role = "victim"
	// RoleCall is the invocation of the call that misbehaves.
	RoleCall Role = "call"
	// RoleAnswer is the completion or note that shows what a caller received, or had still
	// not received. For a renewal in the background it is the renewing command.
	RoleAnswer Role = "answer"
	// RoleLoss is the event from which the servers no longer had the holder's token. Without
	// a server trace it is the next grant. It is the holder's own grant if they never had it.
	RoleLoss Role = "loss"
	// RoleWrite is the write at the resource that does the damage or is wrongly refused.
	RoleWrite Role = "write"
	// RoleCommand is the latest client command among [Found.Ops].
	RoleCommand Role = "command"
	// RoleFault is the start of the first fault named in [Found.Fault] or [Found.Earlier].
	RoleFault Role = "fault"
)

// Roles maps each role in a violation to an index into the history's events.
type Roles map[Role]int

// Event returns the index of the event that has the role, or -1 if there is none.
func (r Roles) Event(role Role) int {
	if i, ok := r[role]; ok {
		return i
	}
	return -1
}

// set assigns a role, unless the event does not exist.
func (r *Roles) set(role Role, event int) {
	if event < 0 {
		return
	}
	if *r == nil {
		*r = Roles{}
	}
	(*r)[role] = event
}

// Step is one line of a violation's schedule.
type Step struct {
	// T is the time in nanoseconds since the start of the run. Steps from the one whose Who
	// is "replay" on belong to a variation of the run, which may diverge before the culprit.
	T int64 `json:"t"`
	// Who is the client, node or nodes that the step is about.
	Who string `json:"who"`
	// What describes the step, such as "DEL lock:orders -> 1, deletes c2's key".
	What string `json:"what"`
	// Line is the source line that sent the command, such as "orders/lock.go:41", if known.
	Line string `json:"line,omitempty"`
	// Culprit marks the step at which the defect shows.
	Culprit bool `json:"culprit,omitempty"`
}

// Source is the place in a lock's code at which a violation shows.
type Source struct {
	// Label says what the place is: "at" for the command in question, or "release at" for a call.
	Label string `json:"label,omitempty"`
	// Calls is a stack in the form of [Found.Calls].
	Calls []string `json:"calls,omitempty"`
	// Note qualifies the stack, or gives the reason why there is none.
	Note string `json:"note,omitempty"`
}

// Where returns the violation's source. If it has none, that is the command in question.
func (v Found) Where() Source {
	if v.Source != nil {
		return *v.Source
	}
	if v.Kind == Orphan || v.Kind == Stopped { // the defect is a command that was never sent
		return Source{Label: "key set at", Calls: v.Calls}
	}
	return Source{Label: "at", Calls: v.Calls}
}

// assignCommonRoles sets the roles that mean the same for every kind of violation.
func (f evidence) assignCommonRoles(v *Found, faults []*facts.Fault) {
	for _, i := range slices.Sorted(slices.Values(v.Ops)) {
		if s := f.History.Events[i].Server; s != nil && s.Client != "" {
			v.Roles.set(RoleCommand, i)
		}
	}
	if len(faults) > 0 {
		v.Roles.set(RoleFault, faults[0].StartIndex)
	}
}
