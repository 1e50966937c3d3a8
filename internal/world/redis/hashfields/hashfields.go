// Package hashfields decides how a hash whose fields expire appears in a server trace. The simulator and the
// trace of real servers share it.
//
// A field that one request writes and gives a TTL is a lease of its own. It appears as a key, so that every check
// treats it as it treats a string:
//
//	HSETEX locks FNX PX 5000 FIELDS 1 invoice TOKEN      the key "locks (field invoice)" holds TOKEN
//
// Other fields stay in their hash, which then has the TTL of the last of them to expire:
//
//	HSETEX permits PX 5000 FIELDS 1 TOKEN 1              the fields are the holders of one lock
//	HSETEX lock PX 5000 FIELDS 2 owner TOKEN count 1     the fields are one record
//	HSETNX lock owner TOKEN, and later HPEXPIRE          the trace has already shown the field in its hash
package hashfields

import (
	"maps"
	"slices"
	"strings"
	"sync"
	"unicode"

	"github.com/holdfast-io/holdfast/core/cluster"
)

const infix = " (field "

// Name returns the name under which a field appears as a key.
func Name(key, field string) string { return key + infix + field + ")" }

// Cut is the inverse of [Name]. For any other name, it returns that name as the key.
func Cut(name string) (key, field string, isField bool) {
	key, rest, found := strings.Cut(name, infix)
	if field, isField = strings.CutSuffix(rest, ")"); !found || !isField {
		return name, "", false
	}
	return key, field, true
}

// Hash is the state of a key on a node. Values is empty if the key is absent or has another type.
type Hash struct {
	// Node is any comparable value that identifies the node.
	Node any
	DB   int
	Key  string
	// Deadline is the key's expiry in Unix milliseconds, or 0. Deadlines has those of the fields that expire.
	Deadline  int64
	Deadlines map[string]int64
	Values    map[string]string
}

// Part is a field that appears as a key, or the rest of its hash.
type Part struct {
	Name    string
	IsField bool
	// Values are the fields of the part. It exists if there are any.
	Values map[string]string
	// IsCounter is true for a field whose number was incremented, not set.
	IsCounter bool
	// Deadline is when the part expires, or 0. Expiring are the fields that have this deadline.
	Deadline int64
	Expiring []string
}

// Value returns the value of a part that is a field.
func (p Part) Value() string {
	_, field, _ := Cut(p.Name)
	return p.Values[field]
}

// Tracker remembers how each hash of a run appears. It is safe for concurrent use.
type Tracker struct {
	// A field with one of LockNames in its name is a lock of its own. LockKeys are the locks' own keys, whose fields
	// stay together.
	LockNames, LockKeys []string

	mu      sync.Mutex
	layouts map[hashID]*layout
}

type hashID struct {
	db  int
	key string
}

// layout is what is known about a hash of which a field has had a TTL.
type layout struct {
	// isApart says, for each field that has had a TTL, whether it appears as a key.
	isApart   map[string]bool
	isCounter map[string]bool
	// shown has, by node, the fields that appear as keys and existed when they were last reported.
	shown map[any]map[string]bool
	// isRestAbsent is true for the nodes on which the rest of the hash was absent when it was last reported.
	isRestAbsent map[any]bool
}

// Knows reports whether a field of a hash has had a TTL.
func (t *Tracker) Knows(db int, key string) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.layouts[hashID{db, key}] != nil
}

// Parts returns the parts of a hash that a request has used, given the commands that it has run. Without any
// command on the key, it returns all parts. ok is false if no field of the key has ever had a TTL.
func (t *Tracker) Parts(h Hash, commands [][]string) (parts []Part, ok bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	l := t.layoutOf(h)
	if l == nil {
		return nil, false
	}
	u := useOf(h.Key, commands)
	t.place(l, h, u)
	if l.shown[h.Node] == nil {
		l.shown[h.Node] = map[string]bool{}
	}
	fields, namesRest := l.usedFields(h, u)
	for _, field := range fields {
		parts = append(parts, l.fieldPart(h, field))
	}
	if !namesRest && !u.isWhole {
		return parts, true
	}
	rest := l.restPart(h)
	isNews := len(rest.Values) > 0 || !l.isRestAbsent[h.Node]
	if namesRest || isNews || len(parts) == 0 {
		l.isRestAbsent[h.Node] = len(rest.Values) == 0
		parts = append(parts, rest)
	}
	return parts, true
}

func (t *Tracker) layoutOf(h Hash) *layout {
	id := hashID{h.DB, h.Key}
	if t.layouts[id] == nil && len(h.Deadlines) > 0 {
		if t.layouts == nil {
			t.layouts = map[hashID]*layout{}
		}
		t.layouts[id] = &layout{
			isApart: map[string]bool{}, isCounter: map[string]bool{},
			shown: map[any]map[string]bool{}, isRestAbsent: map[any]bool{},
		}
	}
	return t.layouts[id]
}

// place decides where the fields appear that have a TTL for the first time. The decision is final, because a
// token that moved to another key would look released.
func (t *Tracker) place(l *layout, h Hash, u use) {
	var fresh []string
	for field := range h.Deadlines {
		if _, isPlaced := l.isApart[field]; !isPlaced {
			fresh = append(fresh, field)
		}
	}
	isRecord := slices.ContainsFunc(fresh, func(field string) bool { return h.Values[field] != h.Values[fresh[0]] })
	staysTogether := isRecord || u.surveys || slices.Contains(t.LockKeys, h.Key)
	for _, field := range fresh {
		isHolder := !slices.Contains(u.claimed, field) && namesHolder(field, h.Values[field])
		isLease := slices.Contains(u.written, field) && !staysTogether && !isHolder
		l.isApart[field] = isLease || t.namesLock(field) && !t.namesLock(h.Key)
	}
	for _, field := range u.written {
		if l.isApart[field] {
			l.isCounter[field] = slices.Contains(u.counted, field)
		}
	}
}

func (t *Tracker) namesLock(s string) bool {
	return slices.ContainsFunc(t.LockNames, func(name string) bool { return strings.Contains(s, name) })
}

// namesHolder reports whether a field's name is more like a token than its value is.
func namesHolder(field, value string) bool {
	isWord := func(s string) bool {
		return !strings.ContainsFunc(s, func(r rune) bool { return !unicode.IsLetter(r) && r != '_' })
	}
	return !isWord(field) && (cluster.IsNumber(value) || isWord(value))
}

// maxSurveyed bounds the fields that a read of a whole hash reports. A larger hash is a cache.
const maxSurveyed = 64

// usedFields returns the used fields that appear as keys, and reports whether the request names any other.
func (l *layout) usedFields(h Hash, u use) (fields []string, namesRest bool) {
	shown := l.shown[h.Node]
	if u.isWhole && (u.mayChangeAll || len(shown) <= maxSurveyed) {
		fields = slices.Collect(maps.Keys(shown))
		for field := range h.Values {
			if l.isApart[field] {
				fields = append(fields, field)
			}
		}
	}
	for _, field := range u.named {
		if l.isApart[field] {
			fields = append(fields, field)
		} else {
			namesRest = true
		}
	}
	slices.Sort(fields)
	return slices.Compact(fields), namesRest
}

func (l *layout) fieldPart(h Hash, field string) Part {
	p := Part{Name: Name(h.Key, field), IsField: true}
	value, exists := h.Values[field]
	if !exists {
		delete(l.shown[h.Node], field)
		return p
	}
	l.shown[h.Node][field] = true
	p.Values, p.IsCounter = map[string]string{field: value}, l.isCounter[field]
	p.setDeadline(h)
	return p
}

func (l *layout) restPart(h Hash) Part {
	p := Part{Name: h.Key, Values: maps.Clone(h.Values)}
	maps.DeleteFunc(p.Values, func(field, _ string) bool { return l.isApart[field] })
	p.setDeadline(h)
	return p
}

// setDeadline gives a part the latest deadline of its fields, unless the key expires before.
func (p *Part) setDeadline(h Hash) {
	for field := range p.Values {
		p.Deadline = max(p.Deadline, h.Deadlines[field])
	}
	if p.Deadline == 0 || h.Deadline != 0 && h.Deadline < p.Deadline {
		p.Deadline = h.Deadline
		return
	}
	for field := range p.Values {
		if h.Deadlines[field] == p.Deadline {
			p.Expiring = append(p.Expiring, field)
		}
	}
	slices.Sort(p.Expiring)
}

// PTTL returns the part's remaining time in milliseconds: -1 if it does not expire, and -2 if it is absent.
func (p Part) PTTL(now int64) int64 {
	switch {
	case len(p.Values) == 0:
		return -2
	case p.Deadline == 0:
		return -1
	}
	return max(0, p.Deadline-now)
}

// Removal returns the commands to pass to [Tracker.Parts] when fields have expired or were lost.
func Removal(key string, fields []string) [][]string {
	return [][]string{append([]string{"HDEL", key}, fields...)}
}
