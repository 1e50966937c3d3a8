package trace

import "time"

// Invariant is the result of the user's check and of --once, with the evidence for it.
type Invariant struct {
	// Unchecked is true if the user has stated no invariant.
	Unchecked bool `json:",omitempty"`
	// OnlyCompared is true if the comparison with serial runs is the only invariant. The locking is then judged as
	// strictly as without any.
	OnlyCompared bool `json:",omitempty"`
	// Undecided is why that comparison cannot tell whether the run has done damage, or "".
	Undecided string `json:",omitempty"`
	// Broken is the invariant's message without secrets, or "" if the invariant holds.
	Broken string `json:",omitempty"`
	// Message has the hashes of the same message before its secrets were removed.
	Message Message `json:",omitzero"`
	// Blind is true if the check made no request and looked at no data file.
	Blind bool `json:",omitempty"`
	// Visible is true if the check may have seen a change that no event shows: in the run's directory, or in Go
	// variables. Only calm runs set it.
	Visible bool `json:",omitempty"`
	// FirstSeen has each worker's first line of output that the invariant has seen. Only calm runs set it.
	FirstSeen []SeenLine `json:",omitempty"`

	// Repeated is the index of the line that printed a match of --once again, or -1.
	Repeated int
	// Match is the text that was printed twice, without secrets.
	Match string `json:",omitempty"`
	// Matches are the first matches of --once. Only calm runs have them.
	Matches []Match `json:",omitempty"`
	// Unmatched is true if --once is set and matched nothing.
	Unmatched bool `json:",omitempty"`
	// Unreported are the workers that printed no match, if --once is the only invariant.
	Unreported []int `json:",omitempty"`
}

// IsBroken reports whether the invariant has failed.
func (v *Invariant) IsBroken() bool { return v.Broken != "" }

// PrintedTwice reports whether the invariant has failed because of --once.
func (v *Invariant) PrintedTwice() bool { return v.Repeated >= 0 }

// Message identifies the message of a broken invariant. Content and Shape are as in [Hashes].
type Message struct{ Content, Shape Hash }

// SeenLine is a line of output that the invariant has seen.
type SeenLine struct {
	Worker int
	At     time.Duration
}

// Match is a match of --once.
type Match struct {
	Worker int
	// Content is the hash of the whole match. Work is the hash without the parts that seldom identify a unit
	// of work: times, random IDs and the names of workers. Work keeps such a part if the run's keys or
	// replies contain it.
	Content, Work Hash
	// Invented is true if the match has a number or a token that occurs in no key and no reply, so that the
	// worker has probably generated the value itself.
	Invented bool `json:",omitempty"`
	// Shown is the text without secrets.
	Shown string
}
