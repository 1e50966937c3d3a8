package keyspace

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"strconv"
)

// Undump decodes the payload of a RESTORE, so that the trace knows the content of a key that was moved
// to a node. The format is that of RDB files: a type byte, the value, two bytes of version and eight of
// checksum. A type that no lock uses gives a key of kind [Other].
func Undump(payload string) (*Key, error) {
	const footer = 10
	if len(payload) < footer+1 {
		return nil, errors.New("a dump is too short")
	}
	r := &dumpReader{rest: []byte(payload[1 : len(payload)-footer])}
	k := &Key{Kind: Other}
	switch payload[0] {
	case dumpString:
		k.Kind, k.Value = Text, r.text()
	case dumpHash:
		k.Kind, k.Fields = Hash, r.pairs(r.many())
	case dumpHashPacked:
		k.Kind, k.Fields = Hash, r.packed(listpack)
	case dumpSortedPacked:
		k.Kind, k.Fields = Sorted, r.packed(listpack)
	case dumpHashZipped:
		k.Kind, k.Fields = Hash, r.packed(ziplist)
	case dumpSortedZipped:
		k.Kind, k.Fields = Sorted, r.packed(ziplist)
	case dumpSorted:
		k.Kind, k.Fields = Sorted, make(map[string]string)
		for range r.many() {
			member := r.text()
			score := math.Float64frombits(binary.LittleEndian.Uint64(r.take(8)))
			k.Fields[member] = strconv.FormatFloat(score, 'g', -1, 64)
		}
	}
	return k, r.err
}

// Types of a dump. Source: rdb.h of Redis 6.2 and 7.
const (
	dumpString       = 0
	dumpHash         = 4
	dumpSorted       = 5
	dumpSortedZipped = 12 // up to Redis 6.2
	dumpHashZipped   = 13
	dumpHashPacked   = 16
	dumpSortedPacked = 17
)

// dumpReader consumes a dump. After an error it returns zeros.
type dumpReader struct {
	rest []byte
	err  error
}

func (r *dumpReader) take(n int) []byte {
	if r.err != nil || n < 0 || n > len(r.rest) {
		if r.err == nil {
			r.err = fmt.Errorf("a dump ends too early: %d bytes wanted, %d left", n, len(r.rest))
		}
		return make([]byte, max(8, min(n, 8)))
	}
	b := r.rest[:n]
	r.rest = r.rest[n:]
	return b
}

// length reads a length. If isNumber is set, an encoded value of the format number follows instead.
func (r *dumpReader) length() (n int, number byte, isNumber bool) {
	const short, middle, long, long64 = 0, 1, 0x80, 0x81
	first := r.take(1)[0]
	switch first >> 6 {
	case short:
		return int(first), 0, false
	case middle:
		return int(first&0x3f)<<8 | int(r.take(1)[0]), 0, false
	case 3:
		return 0, first & 0x3f, true
	}
	switch first {
	case long:
		return int(binary.BigEndian.Uint32(r.take(4))), 0, false
	case long64:
		return int(binary.BigEndian.Uint64(r.take(8))), 0, false //nolint:gosec // take refuses what is too long
	}
	r.fail("length %#x", first)
	return 0, 0, false
}

func (r *dumpReader) fail(format string, args ...any) {
	if r.err == nil {
		r.err = fmt.Errorf("a dump is not understood: "+format, args...)
	}
}

// many reads an element count. It returns 0 if the count is invalid.
func (r *dumpReader) many() int {
	n, _, isNumber := r.length()
	if isNumber || n > len(r.rest) {
		r.fail("%d items in %d bytes", n, len(r.rest))
		return 0
	}
	return n
}

func (r *dumpReader) text() string {
	n, number, isNumber := r.length()
	if !isNumber {
		return string(r.take(n))
	}
	switch number {
	case 0:
		return strconv.Itoa(int(int8(r.take(1)[0]))) //nolint:gosec // it is signed
	case 1:
		return strconv.Itoa(int(int16(binary.LittleEndian.Uint16(r.take(2))))) //nolint:gosec // it is signed
	case 2:
		return strconv.Itoa(int(int32(binary.LittleEndian.Uint32(r.take(4))))) //nolint:gosec // it is signed
	}
	r.fail("a compressed text") // compression is disabled on the nodes
	return ""
}

func (r *dumpReader) pairs(n int) map[string]string {
	fields := make(map[string]string, n)
	for range n {
		name := r.text()
		fields[name] = r.text()
	}
	return fields
}

// packing is an encoding of a small hash or sorted set as one string: a header, the entries, and 0xff.
type packing struct {
	head  int // bytes
	entry func(*dumpReader) string
}

var (
	listpack = packing{head: 6, entry: (*dumpReader).entry}
	ziplist  = packing{head: 10, entry: (*dumpReader).zipped}
)

// packed reads alternating names and values.
func (r *dumpReader) packed(form packing) map[string]string {
	pack := &dumpReader{rest: []byte(r.text())}
	pack.take(form.head)
	fields := make(map[string]string)
	name, named := "", false
	for pack.err == nil && r.err == nil && len(pack.rest) > 0 && pack.rest[0] != 0xff {
		entry := form.entry(pack)
		if named {
			fields[name] = entry
		}
		name, named = entry, !named
	}
	if r.err == nil {
		r.err = pack.err
	}
	return fields
}

// zipped reads a ziplist entry: the length of the previous entry, the encoding, and the data. Source:
// ziplist.c of Redis 6.2.
func (r *dumpReader) zipped() string {
	const long = 0xfe
	if r.take(1)[0] == long {
		r.take(4)
	}
	first := r.take(1)[0]
	switch first >> 6 {
	case 0:
		return string(r.take(int(first)))
	case 1:
		n := int(first&0x3f) << 8
		return string(r.take(n | int(r.take(1)[0])))
	case 2:
		return string(r.take(int(binary.BigEndian.Uint32(r.take(4)))))
	}
	if size := map[byte]int{0xc0: 2, 0xd0: 4, 0xe0: 8, 0xf0: 3, 0xfe: 1}[first]; size > 0 {
		return r.signed(size)
	}
	const least, most = 0xf1, 0xfd // 0 to 12
	if first < least || first > most {
		r.fail("entry %#x", first)
	}
	return strconv.Itoa(int(first) - least)
}

// entry reads a listpack entry: the encoding, the data, and the entry's length in 7-bit groups, for
// backward traversal. Source: listpack.c of Redis 7.
func (r *dumpReader) entry() string {
	before := len(r.rest)
	first := r.take(1)[0]
	value := ""
	switch {
	case first>>7 == 0:
		value = strconv.Itoa(int(first))
	case first>>6 == 2:
		value = string(r.take(int(first & 0x3f)))
	case first>>5 == 6: // 13 bits with a sign
		n := int(first&0x1f)<<8 | int(r.take(1)[0])
		if n >= 1<<12 {
			n -= 1 << 13
		}
		value = strconv.Itoa(n)
	case first>>4 == 14:
		n := int(first&0x0f) << 8
		value = string(r.take(n | int(r.take(1)[0])))
	case first == 0xf0:
		value = string(r.take(int(binary.LittleEndian.Uint32(r.take(4)))))
	case first >= 0xf1 && first <= 0xf4:
		value = r.signed(map[byte]int{0xf1: 2, 0xf2: 3, 0xf3: 4, 0xf4: 8}[first])
	default:
		r.fail("entry %#x", first)
	}
	const seven = 127
	back := 1
	for size := before - len(r.rest); size > seven; size >>= 7 {
		back++
	}
	r.take(back)
	return value
}

// signed reads a little-endian signed integer of size bytes.
func (r *dumpReader) signed(size int) string {
	var n uint64
	b := r.take(size)
	for i := range size {
		n |= uint64(b[i]) << (8 * i)
	}
	shift := 64 - 8*size
	return strconv.FormatInt(int64(n<<shift)>>shift, 10) //nolint:gosec // it is signed
}
