package judge

import (
	"slices"
	"strings"

	"github.com/holdfast-io/holdfast/checker"
	"github.com/holdfast-io/holdfast/checker/checks"
	"github.com/holdfast-io/holdfast/checker/facts"
	"github.com/holdfast-io/holdfast/core/history"
)

// titleOwnKey is the title of a stale release whose cause the run does not show.
const titleOwnKey = "a client removes its own token while it still holds the lock"

// titleRemovedHold is the title of a command that takes another client's token out of a key with several holders.
const titleRemovedHold = "another client's hold is deleted during a valid lease"

// isRemoval reports whether the command that a holder's token was lost to has put no other token in its place.
func (v violation) isRemoval(holder *facts.Acquisition) bool {
	return holder != nil && slices.ContainsFunc(holder.Lapses, func(l facts.Lapse) bool {
		return l.IsRemoval && l.By != holder.Client && l.Index == v.Roles.Event(checker.RoleLoss)
	})
}

// describeForeign describes a command that deleted, overwrote or extended another client's key.
func (v violation) describeForeign(d checks.Description) (title, fix string) {
	operation := v.operation()
	switch {
	case v.Kind != checker.ForeignDelete:
	case operation == history.Release:
		title = "release deletes another client's lock"
	case operation == history.Acquire && v.Fault+v.Earlier == "": // or it may be the delayed command of an earlier release
		title = "acquire deletes another client's lock"
	}
	overwrites := v.Kind == checker.ForeignOverwrite || v.Kind == checker.Overwritten
	switch {
	case v.command() != nil && v.command().Compares:
		return title, "Use IFEQ with exactly this acquisition's token as the condition of the command."
	case v.scripted() && overwrites:
		return title, "Make the script write the key only if it is absent or holds exactly this acquisition's token."
	case v.scripted() && v.Kind == checker.ForeignExtend:
		return title, "Make the script set the expiry only if the key holds exactly this acquisition's token."
	case v.scripted():
		return title, "Make the script delete the key only if it holds exactly this acquisition's token."
	case overwrites && operation != history.Acquire: // NX would not do for a renewal
		return title, "Compare the token and write the key in one script."
	}
	return title, d.Fix
}

// describeStaleRelease describes a command with which a client removed the token of its own hold.
func (v violation) describeStaleRelease(d checks.Description, holder *facts.Acquisition) (title, fix string) {
	command := v.command()
	if holder == nil || command == nil {
		return titleOwnKey, ""
	}
	if call := v.Roles.Event(checker.RoleCall); call >= 0 { // the call is another thread's
		if v.History.Events[call].Op.F != history.Release {
			return titleOwnKey, ""
		}
		return "", d.Fix
	}
	// A request that is older than the grant needs a fault that began before the grant.
	delayed := v.HeldUp(command.Client, command.Node, holder.Done)
	extending := v.operation() == history.Extend
	switch {
	case extending && !delayed && command.Owner == "":
		fix = "Do not delete the key in extend, not even after an error: the holder relies on it until its lease ends."
		if v.InvalidExtendTTL {
			fix = "Reject an extension by less than a millisecond: an expiry of zero or less deletes the key."
		}
		return "extend deletes the key of a valid lease", fix
	case v.reusesToken(holder) && (delayed || !extending):
		return "", d.Fix
	case delayed && !extending && command.Owner == "":
		return "a delayed delete removes a later grant to the same client",
			"A delete must match only the attempt that it belongs to: use a new token for each attempt, retries included."
	}
	return titleOwnKey, ""
}

// reusesToken reports whether another acquisition had the same token as a.
func (v violation) reusesToken(a *facts.Acquisition) bool {
	return slices.ContainsFunc(v.Acquisitions, func(b *facts.Acquisition) bool { return b != a && b.Alias == a.Alias })
}

// command returns the command in question, or nil.
func (v violation) command() *history.Server {
	if i := v.Roles.Event(checker.RoleCommand); i >= 0 {
		return v.History.Events[i].Server
	}
	return nil
}

// scripted reports whether the command in question ran a script.
func (v violation) scripted() bool {
	command := v.command()
	return command != nil && (&facts.Touch{Server: command}).Scripted()
}

// origin distinguishes the commands that may need different advice.
func origin(h *history.History, v *checker.Found) string {
	i := v.Roles.Event(checker.RoleCommand)
	if i < 0 {
		return ""
	}
	return strings.TrimSuffix(h.Events[i].Server.Cmd, "SHA") + " " + operationOf(h, i)
}

// operation returns the call during which the command in question was sent, or "".
func (v violation) operation() string {
	if i := v.Roles.Event(checker.RoleCommand); i >= 0 {
		return operationOf(v.History, i)
	}
	return ""
}

func operationOf(h *history.History, command int) string {
	client := h.Events[command].Server.Client
	for _, e := range slices.Backward(h.Events[:command]) {
		if e.Op != nil && e.Op.Client == client {
			if e.Op.Type == history.Invoke {
				return e.Op.F
			}
			break
		}
	}
	return ""
}
