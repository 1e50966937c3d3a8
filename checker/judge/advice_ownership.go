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

// The titles that name the step that has sent a command.
const (
	titleReleaseDeletes = "release deletes another client's lock"
	titleAcquireDeletes = "acquire deletes another client's lock"
	titleExtendDeletes  = "extend deletes the key of a valid lease"
	titleDelayedDelete  = "a delayed delete removes a later grant to the same client"
)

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
		title = titleReleaseDeletes
	case operation == history.Acquire && v.Fault+v.Earlier == "": // or it may be the delayed command of an earlier release
		title = titleAcquireDeletes
	}
	overwrites := v.Kind == checker.ForeignOverwrite || v.Kind == checker.Overwritten
	switch {
	case v.command() != nil && v.command().Compares:
		return title, checks.FixIfEqual
	case v.scripted() && overwrites:
		return title, checks.FixScriptWrite
	case v.scripted() && v.Kind == checker.ForeignExtend:
		return title, checks.FixScriptExpiry
	case v.scripted():
		return title, checks.FixScriptDelete
	case overwrites && operation != history.Acquire: // NX would not do for a renewal
		return title, checks.FixCompareAndWrite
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
		return "", v.freshTokenAdvice(d)
	}
	// A request that is older than the grant needs a fault that began before the grant.
	delayed := v.HeldUp(command.Client, command.Node, holder.Done)
	extending := v.operation() == history.Extend
	switch {
	case extending && !delayed && command.Owner == "":
		fix = checks.FixExtendKeepsKey
		if v.InvalidExtendTTL {
			fix = checks.FixRejectExtension
		}
		return titleExtendDeletes, fix
	case v.reusesToken(holder) && (delayed || !extending):
		return "", v.freshTokenAdvice(d)
	case delayed && !extending && command.Owner == "":
		return titleDelayedDelete, checks.FixTokenPerAttempt
	}
	return titleOwnKey, ""
}

// freshTokenAdvice returns the advice for a reused token, unless nested holds share theirs by design.
func (v violation) freshTokenAdvice(d checks.Description) string {
	if v.History.Header.Reentrant {
		return ""
	}
	return d.Fix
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
