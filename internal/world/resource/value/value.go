// Package value defines the protected resource: one versioned value, the rules by which its store
// refuses calls, and its location. It includes the in-process store. Package resource has the
// database stores.
package value

import "errors"

// Rule determines which calls a storage backend refuses. Its values are those used in scenarios.
type Rule string

// The rules.
const (
	Plain   Rule = "plain"
	Guarded Rule = "guarded"
	Checked Rule = "checked"
)

// Fenced reports whether the call's fence decides if it is applied.
func (r Rule) Fenced(c Call) bool { return r == Guarded && c.Fence != nil }

// Compared reports whether the version that the caller has read decides if the call is applied.
func (r Rule) Compared(c Call) bool { return r == Checked && c.Write }

// Call is one request to the storage.
type Call struct {
	// Write adds one to the version; without it the call is a read.
	Write bool
	// Fence is the caller's fencing token, or nil if its lock has none. A guarded storage backend never refuses
	// a call without one.
	Fence *uint64
	// Seen is the version that the writer has read.
	Seen int64
}

// Outcome is the result of a call.
type Outcome struct {
	Applied bool
	// Before and Version are the versions before and after the call.
	Before, Version int64
	// Highest is the newer fence that caused a refusal.
	Highest uint64
	// Unread is set if a write was refused because its writer had not read Version.
	Unread bool
}

// ErrStorage is wrapped by every error of a storage backend. The failed call may or may not have been applied.
var ErrStorage = errors.New("the protected resource failed")
