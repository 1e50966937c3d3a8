package history

import "slices"

// Entry is a committed change of a key in etcd or of a row in PostgreSQL. Unlike a [Server] event, it is no command:
// reads and refused requests leave none.
type Entry struct {
	// Change is one of the Entry constants.
	Change string `json:"change"`
	// Key is the key, or a table with the primary key of a row.
	Key string `json:"key,omitempty"`
	// Client has made the change. It is empty if that is not known, as for every deletion in etcd.
	Client string `json:"client,omitempty"`
	// Session identifies the lease that the key is attached to. The key exists only while that lease is alive.
	Session string `json:"session,omitempty"`
}

// The changes of an [Entry].
const (
	EntryPut     = "put"     // it was created or changed
	EntryDeleted = "deleted" // a client deleted it
	EntryExpired = "expired" // it ended with its session, which expired or was revoked
	// EntryUnknown has no key. It means that the history may lack changes, so that its entries prove nothing.
	EntryUnknown = "unknown"
)

// IsOnOtherStore reports whether the lock is kept in another store than Redis.
func (h *Header) IsOnOtherStore() bool {
	return slices.Contains([]string{"etcd", "zookeeper", "postgres"}, h.Topology)
}

func (f *validator) entry(e *Entry) {
	if !slices.Contains([]string{EntryPut, EntryDeleted, EntryExpired, EntryUnknown}, e.Change) {
		f.problem("the change %q is not one of put, deleted, expired and unknown", e.Change)
	}
	if e.Key == "" && e.Change != EntryUnknown {
		f.problem("an entry event names no key")
	}
}
