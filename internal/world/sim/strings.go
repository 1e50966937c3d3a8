package sim

import (
	"math"
	"slices"
	"strconv"
	"strings"
)

// Error replies shared by several commands.
const (
	errWrongType = "WRONGTYPE Operation against a key holding the wrong kind of value"
	errInteger   = "ERR value is not an integer or out of range"
	errSyntax    = "ERR syntax error"
	errNoKey     = "ERR no such key"
	errOverflow  = "ERR increment or decrement would overflow"
)

// fail writes an error reply. It bypasses miniredis's method, which replaces invalid UTF-8.
func fail(peer *replyWriter, msg string) {
	peer.WriteRaw("-" + singleLine(msg) + "\r\n")
}

// integer reads a number as Redis does: no plus, no spaces, no leading zeros.
func integer(s string) (int64, bool) {
	v, err := strconv.ParseInt(s, 10, 64)
	return v, err == nil && strconv.FormatInt(v, 10) == s
}

// stringHandler returns the handler of a string command that the node implements itself, or nil. These
// are the commands that set an expiry, those that miniredis parses more leniently than Redis, and GET,
// EXISTS and DEL, which most locks use.
func stringHandler(name string) dataHandler {
	switch name {
	case "GET":
		return (*node).get
	case "EXISTS":
		return (*node).exists
	case "DEL", "UNLINK":
		return (*node).del
	case "SET":
		return (*node).set
	case "SETEX", "PSETEX":
		return (*node).setEx
	case "GETEX":
		return (*node).getEx
	case "GETSET":
		return (*node).getSet
	case "GETDEL":
		return (*node).getDel
	case "MSET", "MSETNX":
		return (*node).mSet
	case "MSETEX":
		return (*node).mSetEx
	case "DELEX":
		return (*node).delEx
	case "DELIFEQ":
		return (*node).delIfEq
	case "DIGEST":
		return (*node).digest
	case "INCR", "DECR", "INCRBY", "DECRBY":
		return (*node).incr
	case "HINCRBY":
		return (*node).hIncrBy
	}
	return fieldHandler(name)
}

// setOptions are the options of SET and GETEX.
type setOptions struct {
	nx, xx, get, keep, persist bool
	unit                       string // EX, PX, EXAT, PXAT or empty
	expire                     string
	condition                  condition
}

// parseSetOptions returns ok == false for a syntax error. The same unit may appear twice, and the last
// one wins; different units may not be combined.
func parseSetOptions(args []string, getEx bool) (o setOptions, ok bool) {
	for i := 0; i < len(args); i++ {
		switch word := upper(args[i]); {
		case word == "NX" && !o.xx && !getEx:
			o.nx = true
		case word == "XX" && !o.nx && !getEx:
			o.xx = true
		case word == "GET" && !getEx:
			o.get = true
		case word == "KEEPTTL" && o.unit == "" && !getEx:
			o.keep = true
		case word == "PERSIST" && o.unit == "" && getEx:
			o.persist = true
		case isExpiryUnit(word) && (o.unit == "" || o.unit == word) && !o.keep && !o.persist && i+1 < len(args):
			i++
			o.unit, o.expire = word, args[i]
		case isCondition(word) && o.admits(word) && !getEx && i+1 < len(args):
			i++
			o.condition = condition{word, args[i]}
		default:
			return o, false
		}
	}
	return o, true
}

// admits reports whether a condition may follow the options so far.
func (o setOptions) admits(word string) bool {
	return !o.nx && !o.xx && (o.condition.word == "" || o.condition.word == word)
}

// deadline converts an expiry to wall-clock milliseconds, or returns an error message.
func (n *node) deadline(command, unit, expire string) (at int64, problem string) {
	at, ok := integer(expire)
	if !ok {
		return 0, errInteger
	}
	valid := at > 0
	if unit[0] == 'E' {
		valid = valid && at <= math.MaxInt64/1000
		at *= 1000
	}
	if valid && len(unit) == 2 {
		at += n.wall().UnixMilli() // an overflow is negative, as in Redis
	}
	if !valid || at <= 0 {
		return 0, "ERR invalid expire time in '" + strings.ToLower(command) + "' command"
	}
	return at, ""
}

// store sets a string with a deadline, or with none if it is zero.
func (n *node) store(key, value string, deadline int64) {
	if t := n.db.Type(key); t != "" && t != "string" {
		n.remove(key)
	}
	_ = n.db.Set(key, value) // cannot fail: the key is absent or a string
	delete(n.db.deadlines, key)
	if deadline != 0 {
		n.db.deadlines[key] = deadline
	}
}

// remove deletes a key.
func (n *node) remove(key string) {
	if n.db.streams[key] != nil {
		delete(n.db.streams, key)
		n.markReady(key) // blocked consumers get an error
	}
	n.db.Del(key)
	delete(n.db.deadlines, key)
	delete(n.db.fieldDeadlines, key)
}

// load gets a string. If the key has another type, it writes an error reply and ok is false.
func (n *node) load(peer *replyWriter, key string) (value string, found, ok bool) {
	switch n.db.Type(key) {
	case "":
		return "", false, true
	case "string":
		value, _ = n.db.Get(key) // the type is checked
		return value, true, true
	}
	fail(peer, errWrongType)
	return "", false, false
}

func writeValue(peer *replyWriter, value string, found bool) {
	if !found {
		peer.WriteNull()
		return
	}
	peer.WriteBulk(value)
}

func writeList(peer *replyWriter, values []string) {
	peer.WriteLen(len(values))
	for _, v := range values {
		peer.WriteBulk(v)
	}
}

func (n *node) get(peer *replyWriter, args []string) {
	if value, found, ok := n.load(peer, args[1]); ok {
		writeValue(peer, value, found)
	}
}

func (n *node) exists(peer *replyWriter, args []string) {
	there := 0
	for _, key := range args[1:] { // one that is named twice counts twice
		if n.db.Exists(key) {
			there++
		}
	}
	peer.WriteInt(there)
}

func (n *node) del(peer *replyWriter, args []string) {
	gone := 0
	for _, key := range args[1:] {
		if n.db.Exists(key) {
			n.remove(key)
			n.changed(key, "del")
			gone++
		}
	}
	peer.WriteInt(gone)
}

func (n *node) set(peer *replyWriter, args []string) {
	key, value := args[1], args[2]
	o, ok := parseSetOptions(args[3:], false)
	if !ok || o.condition.word != "" && !n.admitsNewer() {
		fail(peer, errSyntax)
		return
	}
	deadline := int64(0)
	if o.unit != "" {
		var problem string
		if deadline, problem = n.deadline(args[0], o.unit, o.expire); problem != "" {
			fail(peer, problem)
			return
		}
	}
	if o.get {
		old, found, ok := n.load(peer, key)
		if !ok {
			return
		}
		writeValue(peer, old, found)
	}
	if o.nx || o.xx {
		if n.db.Exists(key) == o.nx {
			if !o.get {
				peer.WriteNull()
			}
			return
		}
	}
	if o.condition.word != "" && !n.allowsSet(peer, key, o) {
		return
	}
	if o.keep {
		deadline = n.db.deadlines[key]
	}
	switch isOver := o.unit != "" && deadline <= n.wall().UnixMilli(); {
	case !isOver:
		n.store(key, value, deadline)
		n.wasSet(key, o.unit != "")
	case n.db.Exists(key):
		n.remove(key)
		n.changed(key, "del")
	}
	if !o.get {
		peer.WriteOK()
	}
}

func (n *node) setEx(peer *replyWriter, args []string) {
	unit := "EX"
	if strings.EqualFold(args[0], "PSETEX") {
		unit = "PX"
	}
	deadline, problem := n.deadline(args[0], unit, args[2])
	if problem != "" {
		fail(peer, problem)
		return
	}
	n.store(args[1], args[3], deadline)
	n.wasSet(args[1], true)
	peer.WriteOK()
}

func (n *node) getEx(peer *replyWriter, args []string) {
	o, ok := parseSetOptions(args[2:], true)
	if !ok {
		fail(peer, errSyntax)
		return
	}
	value, found, ok := n.load(peer, args[1])
	if !ok {
		return
	}
	if found && o.unit != "" {
		deadline, problem := n.deadline(args[0], o.unit, o.expire)
		if problem != "" {
			fail(peer, problem)
			return
		}
		n.expireAt(args[1], deadline)
		n.changed(args[1], n.aliveOr("expire", args[1]))
	}
	if _, set := n.db.deadlines[args[1]]; set && o.persist {
		delete(n.db.deadlines, args[1])
		n.changed(args[1], "persist")
	}
	writeValue(peer, value, found)
}

func (n *node) getSet(peer *replyWriter, args []string) {
	old, found, ok := n.load(peer, args[1])
	if !ok {
		return
	}
	n.store(args[1], args[2], 0)
	n.wasSet(args[1], false)
	writeValue(peer, old, found)
}

func (n *node) getDel(peer *replyWriter, args []string) {
	value, found, ok := n.load(peer, args[1])
	if !ok {
		return
	}
	if found {
		n.remove(args[1])
		n.changed(args[1], "del")
	}
	writeValue(peer, value, found)
}

func (n *node) mSet(peer *replyWriter, args []string) {
	unless := strings.EqualFold(args[0], "MSETNX")
	if len(args)%2 == 0 {
		fail(peer, wrongArity(args[0]))
		return
	}
	for i := 1; i < len(args); i += 2 {
		if unless && n.db.Exists(args[i]) {
			peer.WriteInt(0)
			return
		}
	}
	for i := 1; i < len(args); i += 2 {
		n.store(args[i], args[i+1], 0)
		n.wasSet(args[i], false)
	}
	if unless {
		peer.WriteInt(1)
		return
	}
	peer.WriteOK()
}

func (n *node) incr(peer *replyWriter, args []string) {
	by := int64(1)
	if len(args) == 3 {
		var ok bool
		if by, ok = integer(args[2]); !ok {
			fail(peer, errInteger)
			return
		}
	}
	if c := args[0][0]; c == 'D' || c == 'd' {
		if by == math.MinInt64 {
			fail(peer, "ERR decrement would overflow")
			return
		}
		by = -by
	}
	value, found, ok := n.load(peer, args[1])
	if !ok {
		return
	}
	old, ok := int64(0), true
	if found {
		old, ok = integer(value)
	}
	if !ok {
		fail(peer, errInteger)
		return
	}
	sum, ok := add(old, by)
	if !ok {
		fail(peer, errOverflow)
		return
	}
	n.store(args[1], strconv.FormatInt(sum, 10), n.db.deadlines[args[1]])
	n.changed(args[1], "incrby")
	peer.WriteInt(int(sum))
}

func (n *node) hIncrBy(peer *replyWriter, args []string) {
	key, field := args[1], args[2]
	by, ok := integer(args[3])
	if !ok {
		fail(peer, errInteger)
		return
	}
	if t := n.db.Type(key); t != "" && t != "hash" {
		fail(peer, errWrongType)
		return
	}
	old := int64(0)
	if value := n.db.HGet(key, field); value != "" || n.hasField(key, field) {
		if old, ok = integer(value); !ok {
			fail(peer, "ERR hash value is not an integer")
			return
		}
	}
	sum, ok := add(old, by)
	if !ok {
		fail(peer, errOverflow)
		return
	}
	n.db.HSet(key, field, strconv.FormatInt(sum, 10))
	n.changed(key, "hincrby")
	peer.WriteInt(int(sum))
}

func (n *node) hasField(key, field string) bool {
	if n.db.HGet(key, field) != "" {
		return true
	}
	fields, err := n.db.HKeys(key)
	return err == nil && slices.Contains(fields, field)
}

// add returns a+b, and false if it overflows.
func add(a, b int64) (int64, bool) {
	sum := a + b
	return sum, (sum > a) == (b > 0)
}
