package sim

import (
	"math/big"
	"slices"
	"strings"
)

// bitOperation is one GET, SET or INCRBY of BITFIELD, with which Sidekiq keeps its histograms.
type bitOperation struct {
	verb, overflow string
	signed         bool
	offset, width  int64
	operand        int64
}

// bitOperationWords has the number of words in each part of a BITFIELD request.
var bitOperationWords = map[string]int{"OVERFLOW": 2, "GET": 3, "SET": 4, "INCRBY": 4}

func parseBitOperations(args []string) (all []bitOperation, problem string) {
	overflow := "WRAP"
	for len(args) > 0 {
		verb := upper(args[0])
		words := bitOperationWords[verb]
		switch {
		case words == 0 || words > len(args):
			return nil, errSyntax
		case verb == "OVERFLOW":
			overflow = upper(args[1])
			if !slices.Contains([]string{"WRAP", "SAT", "FAIL"}, overflow) {
				return nil, "ERR Invalid OVERFLOW type specified"
			}
		default:
			op := bitOperation{verb: verb, overflow: overflow}
			if problem := op.parse(args[1:words]); problem != "" {
				return nil, problem
			}
			all = append(all, op)
		}
		args = args[words:]
	}
	return all, ""
}

// parse parses a type, an offset and an optional operand.
func (op *bitOperation) parse(args []string) (problem string) {
	var ok bool
	op.signed = strings.HasPrefix(args[0], "i")
	if op.signed || strings.HasPrefix(args[0], "u") {
		op.width, ok = integer(args[0][1:])
	}
	if !ok || op.width < 1 || op.width > 64 || op.width == 64 && !op.signed {
		return "ERR Invalid bitfield type. Use something like i16 u8. Note that u64 is not supported but i64 is."
	}
	offset, inFields := strings.CutPrefix(args[1], "#")
	op.offset, ok = integer(offset)
	if inFields {
		op.offset *= op.width
	}
	if !ok || op.offset < 0 || op.offset/8 >= maxBulk {
		return "ERR bit offset is not an integer or out of range"
	}
	if len(args) > 2 {
		if op.operand, ok = integer(args[2]); !ok {
			return errInteger
		}
	}
	return ""
}

// wrap truncates v to the field's type.
func (op bitOperation) wrap(v int64) int64 {
	unused := 64 - op.width
	if op.signed {
		return v << unused >> unused
	}
	return int64(uint64(v) << unused >> unused)
}

func (op bitOperation) get(b []byte) (v int64) {
	for i := op.offset; i < op.offset+op.width; i++ {
		v <<= 1
		if i/8 < int64(len(b)) {
			v |= int64(b[i/8] >> (7 - i%8) & 1)
		}
	}
	return op.wrap(v)
}

func (op bitOperation) set(b []byte, v int64) {
	for i := op.offset + op.width - 1; i >= op.offset; i-- {
		shift := 7 - i%8
		b[i/8] = b[i/8]&^(1<<shift) | byte(v&1)<<shift
		v >>= 1
	}
}

// result returns the field's new value. ok is false if it overflows under OVERFLOW FAIL.
func (op bitOperation) result(old int64) (v int64, ok bool) {
	exact := big.NewInt(op.operand)
	v = op.wrap(op.operand)
	if op.verb == "INCRBY" {
		exact.Add(exact, big.NewInt(old))
		v = op.wrap(old + op.operand)
	} else if !op.signed {
		exact.SetUint64(uint64(op.operand))
	}
	var least int64
	if op.signed {
		least = -1 << (op.width - 1)
	}
	switch {
	case op.overflow == "WRAP" || exact.Cmp(big.NewInt(v)) == 0:
		return v, true
	case op.overflow == "FAIL":
		return old, false
	case exact.Sign() < 0:
		return least, true
	}
	return op.wrap(least - 1), true
}

// apply executes the operation, and returns its reply and whether it changed b.
func (op bitOperation) apply(b []byte) (reply any, changed bool) {
	old := op.get(b)
	if op.verb == "GET" {
		return old, false
	}
	v, ok := op.result(old)
	if !ok {
		return nil, false
	}
	op.set(b, v)
	if op.verb == "SET" {
		return old, v != old
	}
	return v, v != old
}

// bitfield implements BITFIELD and BITFIELD_RO.
func (n *node) bitfield(args []string) (reply any, problem string) {
	operations, problem := parseBitOperations(args[2:])
	if problem != "" {
		return nil, problem
	}
	size := 0 // that the writes need
	for _, op := range operations {
		if op.verb != "GET" {
			size = max(size, int((op.offset+op.width+7)/8))
		}
	}
	if size > 0 && upper(args[0]) == "BITFIELD_RO" {
		return nil, "ERR BITFIELD_RO only supports the GET subcommand"
	}
	key := args[1]
	old, _, ok := n.load(n.discardWriter, key)
	if !ok {
		return nil, errWrongType
	}
	b := make([]byte, max(size, len(old)))
	copy(b, old)
	var replies []any
	modified := false
	for _, op := range operations {
		result, changed := op.apply(b)
		replies = append(replies, result)
		modified = modified || changed || size > len(old) && op.verb != "GET" && result != nil
	}
	if size > 0 {
		_ = n.db.Set(key, string(b)) // its type is checked
	}
	if modified {
		n.changed(key, "setbit")
	}
	return replies, ""
}
