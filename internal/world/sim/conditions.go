package sim

import (
	"fmt"
	"math"
	"strings"

	"github.com/zeebo/xxh3"
)

// These are the commands of Redis 8 and Valkey 9 that compare a string before they change it.

// condition is an option such as IFEQ, with its argument. The zero value is no condition.
type condition struct {
	word, operand string
}

func isCondition(word string) bool {
	return word == "IFEQ" || word == "IFNE" || word == "IFDEQ" || word == "IFDNE"
}

// wantsEqual reports whether the condition holds for a value that matches. The others also hold for an absent key.
func (c condition) wantsEqual() bool { return strings.HasSuffix(c.word, "EQ") }

// holds compares the value of an existing key.
func (c condition) holds(value string) (ok bool, problem string) {
	const digestLength = 16
	switch {
	case c.word[2] != 'D':
		return (value == c.operand) == c.wantsEqual(), ""
	case len(c.operand) != digestLength:
		return false, "ERR must be exactly 16 hexadecimal characters"
	}
	return strings.EqualFold(digestOf(value), c.operand) == c.wantsEqual(), ""
}

func digestOf(value string) string { return fmt.Sprintf("%016x", xxh3.HashString(value)) }

// allowsSet reports whether the condition of a SET holds. If not, it completes the reply.
func (n *node) allowsSet(peer *replyWriter, key string, o setOptions) bool {
	value, found, ok := n.load(peer, key)
	if !ok {
		return false
	}
	holds, problem := !o.condition.wantsEqual(), ""
	if found {
		holds, problem = o.condition.holds(value)
	}
	switch {
	case holds, o.get: // GET has already written the reply
	case problem != "":
		fail(peer, problem)
	default:
		peer.WriteNull()
	}
	return holds
}

func (n *node) digest(peer *replyWriter, args []string) {
	if value, found, ok := n.load(peer, args[1]); ok {
		writeValue(peer, digestOf(value), found)
	}
}

// delEx implements DELEX. Redis checks the key before the condition.
func (n *node) delEx(peer *replyWriter, args []string) {
	switch kind := n.db.Type(args[1]); {
	case len(args) == 2:
		n.del(peer, args)
	case len(args) != 4:
		fail(peer, wrongArity(args[0]))
	case kind == "":
		peer.WriteInt(0)
	case kind != "string":
		fail(peer, "ERR Key should be of string type if conditions are specified")
	case !isCondition(upper(args[2])):
		fail(peer, "ERR Invalid condition. Use IFEQ, IFNE, IFDEQ, or IFDNE")
	default:
		n.deleteIf(peer, args, condition{upper(args[2]), args[3]})
	}
}

func (n *node) delIfEq(peer *replyWriter, args []string) {
	n.deleteIf(peer, args, condition{"IFEQ", args[2]})
}

func (n *node) deleteIf(peer *replyWriter, args []string, c condition) {
	value, found, ok := n.load(peer, args[1])
	if !ok {
		return
	}
	switch holds, problem := c.holds(value); {
	case problem != "":
		fail(peer, problem)
	case found && holds:
		n.del(peer, args[:2])
	default:
		peer.WriteInt(0)
	}
}

// pairsOfMSetEx returns the keys and values of an MSETEX.
func pairsOfMSetEx(args []string) (pairs []string, problem string) {
	count, ok := integer(args[1])
	switch {
	case !ok || count < 1 || count > math.MaxInt32:
		return nil, "ERR invalid numkeys value"
	case count > int64(len(args)-2)/2:
		return nil, "ERR wrong number of key-value pairs"
	}
	return args[2 : 2+2*count], ""
}

// mSetEx implements MSETEX, which sets all of its keys or none.
func (n *node) mSetEx(peer *replyWriter, args []string) {
	pairs, problem := pairsOfMSetEx(args)
	if problem != "" {
		fail(peer, problem)
		return
	}
	o, ok := parseSetOptions(args[2+len(pairs):], false)
	deadline := int64(0)
	switch {
	case !ok || o.get || o.condition.word != "":
		problem = errSyntax
	case o.unit != "":
		deadline, problem = n.deadline(args[0], o.unit, o.expire)
	}
	if problem != "" {
		fail(peer, problem)
		return
	}
	for i := 0; i < len(pairs); i += 2 {
		if exists := n.db.Exists(pairs[i]); o.nx && exists || o.xx && !exists {
			peer.WriteInt(0)
			return
		}
	}
	for i := 0; i < len(pairs); i += 2 {
		if o.keep {
			deadline = n.db.deadlines[pairs[i]]
		}
		n.store(pairs[i], pairs[i+1], deadline)
		if deadline != 0 && deadline < n.wall().UnixMilli() {
			n.remove(pairs[i])
		}
		if o.unit != "" { // in the reverse order of SET
			n.changed(pairs[i], "expire")
		}
		n.changed(pairs[i], "set")
	}
	peer.WriteInt(1)
}
