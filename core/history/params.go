package history

import "time"

// Params are the parameters of a fault that the checks need. Its kind decides which of them are set.
type Params struct {
	// Size is the length of a delay, or the step of a clock, which is negative for a step back.
	Size *Size `json:"size,omitempty"`
	// Rate is the rate at which a clock runs.
	Rate float64 `json:"rate,omitempty"`
	// A fault on a single command waits for the Nth of them with the name Command, or with any name if that is empty.
	Command string `json:"command,omitempty"`
	Nth     int    `json:"nth,omitempty"`
	// Resets is true if a cut or a partition resets connections, instead of dropping their bytes.
	Resets bool `json:"resets,omitempty"`
	// Keeps says which keys a node still has after a restart or a flush.
	Keeps Kept `json:"keeps,omitempty"`
	// KeepsOldPrimary is true if the primary that a failover replaces goes on serving.
	KeepsOldPrimary bool `json:"keeps_old_primary,omitempty"`
}

// Size is a number of TTLs plus a fixed time.
type Size struct {
	TTLs  float64       `json:"ttls,omitempty"`
	Fixed time.Duration `json:"fixed_ns,omitempty"`
}

// Of returns the size in nanoseconds.
func (s Size) Of(ttl time.Duration) float64 { return s.TTLs*float64(ttl) + float64(s.Fixed) }

// The values of [Nemesis.Deed].
const (
	LoseRequest  = "lose-request"
	LoseReply    = "lose-reply"
	DelayRequest = "delay-request"
	DelayReply   = "delay-reply"
)

// Kept names the keys that outlast a fault.
type Kept string

// The values of [Params.Keeps].
const (
	AllKeys    Kept = "all"
	SyncedKeys Kept = "synced" // those that the node had synced to its disk
	NoKeys     Kept = "none"
)
