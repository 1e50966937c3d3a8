package trace

// State is what the workers have left behind, as far as no event shows it. Runs have it only on request.
type State struct {
	// Observed is false if the state was not asked for, or is too large.
	Observed, IsTooLarge bool   `json:",omitempty"`
	Items                []Item `json:",omitempty"`
	// Unread has the keys and files whose contents Items lacks, as in [Op.Objects].
	Unread []string `json:",omitempty"`
}

// MaxItems bounds the items of a run.
const MaxItems = 10_000

// ItemKind is the kind of an [Item].
type ItemKind string

// The kinds of items. Package serial takes lines, statuses and most rows from the events.
const (
	CallItem   ItemKind = "call"   // a call to another service that has taken effect
	RowItem    ItemKind = "row"    // a row of a table
	KeyItem    ItemKind = "key"    // the value, an element or a field of a key in Redis
	FileItem   ItemKind = "file"   // a file, or a line of it
	StatusItem ItemKind = "status" // the status of a service's response
	LineItem   ItemKind = "line"   // a printed line
)

// Item is one piece of a run's state.
type Item struct {
	Kind ItemKind
	// Object is the key or the file as in [Op.Objects], or "" for a call. For a row of SQLite it is the file.
	Object string `json:",omitempty"`
	// Text is the item's subject: the key, the file or the table, the method and the target of a call, or a line.
	// Content is the value or the body, and Field is its name in a hash or a sorted set. All three may contain secrets,
	// and must not be reported.
	Text           string
	Field, Content string `json:",omitempty"`
	// IsElement is true for a part of a collection, to which repeated work may add another.
	IsElement bool `json:",omitempty"`
	// Name is the key, the file or the table, and Shown is the whole item. Both are without secrets.
	Name  string `json:",omitempty"`
	Shown string
	// Event is the index of a call's request.
	Event int `json:",omitempty"`
	// Expires is true if the key has a TTL.
	Expires bool `json:",omitempty"`
}
