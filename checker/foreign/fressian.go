package foreign

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"strconv"
	"unicode/utf16"
	"unicode/utf8"
)

// fressian parses the binary encoding in which Jepsen stores its tests:
// https://github.com/Datomic/fressian/wiki. It produces the same values as the EDN parser.
type fressian struct {
	rest []byte
	// The caches of values and tags, which later occurrences refer to by index.
	known []value
	tags  []tag
	words map[string]string
}

// tag describes a struct type.
type tag struct {
	name   string
	fields int
}

// The codes that begin a value. Each From/To pair is a range that encodes a small number: a length
// or a cache index.
const (
	knownFrom, knownTo            = 0x80, 0xa0
	tagFrom, tagTo                = 0xa0, 0xb0
	arrayFrom, arrayTo            = 0xb0, 0xb6
	codeMap, codeSet              = 0xc0, 0xc1
	codeBigDecimal                = 0xc7
	codeSymbol, codeKeyword       = 0xc9, 0xca
	codeKnown, codeKnow           = 0xcc, 0xcd
	bytesFrom, bytesTo            = 0xd0, 0xd8
	codeBytesPart, codeBytes      = 0xd8, 0xd9
	textFrom, textTo              = 0xda, 0xe2
	codeTextPart, codeText        = 0xe2, 0xe3
	listFrom, listTo              = 0xe4, 0xec
	codeList                      = 0xec
	codeClosedList, codeOpenList  = 0xed, 0xee
	codeNewTag, codeTag           = 0xef, 0xf0
	codeTrue, codeFalse, codeNil  = 0xf5, 0xf6, 0xf7
	codeInt, codeFloat            = 0xf8, 0xf9
	codeDouble, codeZero, codeOne = 0xfa, 0xfb, 0xfc
	codeEnd, codeForget           = 0xfd, 0xfe
)

// others gives, by code, the number of fields of the types that are not interpreted.
var others = [256]int{0xc3: 1, 0xc4: 1, 0xc5: 1, 0xc6: 1, codeBigDecimal: 2, 0xc8: 1}

var errTruncatedValue = errors.New("a value is cut off")

func (f *fressian) take(n int) ([]byte, error) {
	if n < 0 || n > len(f.rest) {
		return nil, errTruncatedValue
	}
	b := f.rest[:n]
	f.rest = f.rest[n:]
	return b, nil
}

func (f *fressian) code() (byte, error) {
	b, err := f.take(1)
	if err != nil {
		return 0, err
	}
	return b[0], nil
}

// value reads one value.
func (f *fressian) value(depth int) (value, error) {
	c, err := f.code()
	if err != nil {
		return value{}, err
	}
	return f.coded(c, depth)
}

func (f *fressian) coded(c byte, depth int) (value, error) {
	if depth > maxDepth {
		return value{}, fmt.Errorf("values are nested more than %d deep", maxDepth)
	}
	switch {
	case c < knownFrom || c == 0xff || c == codeInt:
		n, err := f.number(c)
		return value{kind: integerKind, n: n}, err
	case c < knownTo:
		return f.cached(int64(c - knownFrom))
	case c < tagTo:
		return f.tagged(int64(c-tagFrom), depth)
	case c < arrayTo:
		n, err := f.count()
		if err != nil {
			return value{}, err
		}
		return f.list(n, depth)
	case c >= bytesFrom && c < bytesTo:
		return f.bytes(int(c-bytesFrom), false)
	case c >= textFrom && c < textTo:
		return f.text(int(c-textFrom), false)
	case c >= listFrom && c < listTo:
		return f.list(int(c-listFrom), depth)
	case others[c] > 0:
		return f.fields(others[c], depth)
	}
	return f.named(c, depth)
}

// named reads a value whose type has a dedicated code.
func (f *fressian) named(c byte, depth int) (value, error) {
	switch c {
	case codeNil:
		return value{}, nil
	case codeTrue, codeFalse:
		return value{kind: booleanKind, n: map[byte]int64{codeTrue: 1}[c]}, nil
	case codeFloat, codeDouble, codeZero, codeOne:
		return f.float(c)
	case codeMap, codeSet:
		v, err := f.value(depth + 1)
		if err == nil && (v.kind != list || c == codeMap && len(v.items)%2 == 1) {
			err = errors.New("a map or set has no list of its items")
		}
		if c == codeMap {
			v.kind = dict
		}
		return v, err
	case codeSymbol, codeKeyword:
		return f.word(c, depth)
	case codeKnow:
		at := len(f.known)
		f.known = append(f.known, value{kind: other})
		v, err := f.value(depth + 1)
		f.known[at] = v
		return v, err
	case codeForget:
		f.known, f.tags = nil, nil
		return f.value(depth + 1)
	case codeClosedList, codeOpenList:
		return f.until(depth)
	case codeNewTag:
		name, err := f.value(depth + 1)
		if err != nil {
			return value{}, err
		}
		n, err := f.count()
		f.tags = append(f.tags, tag{name.text, n})
		if err != nil {
			return value{}, err
		}
		return f.tagged(int64(len(f.tags)-1), depth)
	}
	n, err := f.count()
	if err != nil {
		return value{}, err
	}
	switch c {
	case codeKnown:
		return f.cached(int64(n))
	case codeTag:
		return f.tagged(int64(n), depth)
	case codeBytesPart, codeBytes:
		return f.bytes(n, c == codeBytesPart)
	case codeTextPart, codeText:
		return f.text(n, c == codeTextPart)
	case codeList:
		return f.list(n, depth)
	}
	return value{}, fmt.Errorf("no value begins with %#x", c)
}

// packed describes the integer encodings by first byte: how many bytes follow, and which first byte
// means 0.
var packed = []struct {
	below byte
	more  int
	zero  int64
}{{0x40, 0, 0}, {0x60, 1, 0x50}, {0x70, 2, 0x68}, {0x74, 3, 0x72}, {0x78, 4, 0x76}, {0x7c, 5, 0x7a}, {0x80, 6, 0x7e}}

func (f *fressian) number(c byte) (int64, error) {
	if c == 0xff {
		return -1, nil
	}
	more, n := 8, int64(0)
	for _, p := range packed {
		if c < p.below {
			more, n = p.more, int64(c)-p.zero
			break
		}
	}
	b, err := f.take(more)
	for _, x := range b {
		n = n<<8 | int64(x)
	}
	return n, err
}

// count reads a number of items or bytes, which must not exceed the remaining input.
func (f *fressian) count() (int, error) {
	v, err := f.value(maxDepth)
	switch {
	case err != nil:
		return 0, err
	case v.kind != integerKind || v.n < 0 || v.n > int64(len(f.rest)):
		return 0, errTruncatedValue
	}
	return int(v.n), nil
}

func (f *fressian) cached(n int64) (value, error) {
	if n >= int64(len(f.known)) {
		return value{}, fmt.Errorf("value %d is referenced before it is defined", n)
	}
	return f.known[n], nil
}

func (f *fressian) float(c byte) (value, error) {
	x := map[byte]float64{codeOne: 1}[c]
	switch c {
	case codeFloat:
		b, err := f.take(4)
		if err != nil {
			return value{}, err
		}
		x = float64(math.Float32frombits(binary.BigEndian.Uint32(b)))
	case codeDouble:
		b, err := f.take(8)
		if err != nil {
			return value{}, err
		}
		x = math.Float64frombits(binary.BigEndian.Uint64(b))
	}
	return value{kind: number, text: strconv.FormatFloat(x, 'g', -1, 64)}, nil
}

func (f *fressian) list(n, depth int) (value, error) {
	if n > len(f.rest) {
		return value{}, errTruncatedValue
	}
	v := value{kind: list, items: make([]value, 0, min(n, 1<<10))}
	for range n {
		item, err := f.value(depth + 1)
		if err != nil {
			return v, err
		}
		v.items = append(v.items, item)
	}
	return v, nil
}

// until reads a list that ends with codeEnd.
func (f *fressian) until(depth int) (value, error) {
	v := value{kind: list}
	for {
		c, err := f.code()
		if err != nil || c == codeEnd {
			return v, err
		}
		item, err := f.coded(c, depth+1)
		if err != nil {
			return v, err
		}
		v.items = append(v.items, item)
	}
}

// fields reads an uninterpreted value with n fields.
func (f *fressian) fields(n, depth int) (value, error) {
	v, err := f.list(n, depth)
	return value{kind: other, text: "a value of another kind", items: v.items}, err
}

// tagged reads a value of a custom type of Jepsen or its libraries.
func (f *fressian) tagged(n int64, depth int) (value, error) {
	if n >= int64(len(f.tags)) {
		return value{}, fmt.Errorf("tag %d is referenced before it is defined", n)
	}
	t := f.tags[n]
	if width, isCollection := bifurcanWidths[t.name]; isCollection {
		size, err := f.count()
		if err != nil {
			return value{}, err
		}
		t.fields = size * width
	}
	v, err := f.fields(t.fields, depth)
	if err != nil {
		return v, err
	}
	v.text = t.name
	switch {
	case t.name == "jepsen.history.Op" && len(v.items) == len(opFields)+1:
		items := make([]value, 0, 2*len(opFields))
		for i, name := range opFields {
			items = append(items, value{kind: keyword, text: name}, v.items[i])
		}
		return value{kind: dict, items: items}, nil
	case t.name == "persistent-hash-set" || t.name == "persistent-sorted-set" || t.name == "vec":
		if len(v.items) == 1 && v.items[0].kind == list {
			return v.items[0], nil
		}
	case t.name == "map-entry":
		v.kind = list
	}
	return v, nil
}

// bifurcanWidths has the number of values in an element of each Bifurcan collection. Its tag announces one field, the
// size, and the elements follow that. Source: jepsen.store.fressian.
var bifurcanWidths = map[string]int{
	"io.lacuna.bifurcan.List": 1, "io.lacuna.bifurcan.Set": 1,
	"io.lacuna.bifurcan.Map": 2, "io.lacuna.bifurcan.IntMap": 2, "io.lacuna.bifurcan.SortedMap": 2,
}

// opFields are the fields of an entry, in file order. A map of any other fields follows them.
var opFields = []string{"index", "time", "type", "process", "f", "value"}

// word reads a keyword or a symbol: its namespace, or nil, and its name.
func (f *fressian) word(c byte, depth int) (value, error) {
	v, err := f.list(2, depth)
	if err != nil {
		return v, err
	}
	if v.items[1].kind != text {
		return v, errors.New("a keyword has no name")
	}
	name := v.items[1].text
	if v.items[0].kind == text {
		name = v.items[0].text + "/" + name
	}
	return value{kind: map[byte]kind{codeKeyword: keyword, codeSymbol: symbol}[c], text: f.intern(name)}, nil
}

// parts reads chunked data: n bytes and, if more is set, the chunks that follow.
func (f *fressian) parts(n int, more bool, from, to, part, last byte) ([]byte, error) {
	b, err := f.take(n)
	for err == nil && more {
		var c byte
		if c, err = f.code(); err != nil {
			break
		}
		switch {
		case c >= from && c < to:
			n, more = int(c-from), false
		case c == part || c == last:
			more = c == part
			n, err = f.count()
		default:
			err = errTruncatedValue
		}
		var next []byte
		if err == nil {
			next, err = f.take(n)
		}
		b = append(b[:len(b):len(b)], next...)
	}
	return b, err
}

func (f *fressian) bytes(n int, more bool) (value, error) {
	_, err := f.parts(n, more, bytesFrom, bytesTo, codeBytesPart, codeBytes)
	return value{kind: other, text: "bytes"}, err
}

func (f *fressian) text(n int, more bool) (value, error) {
	b, err := f.parts(n, more, textFrom, textTo, codeTextPart, codeText)
	if err != nil {
		return value{}, err
	}
	if !utf8.Valid(b) {
		b = decodeSurrogates(b)
	}
	return value{kind: text, text: f.intern(string(b))}, nil
}

// intern deduplicates short strings.
func (f *fressian) intern(s string) string {
	if w, ok := f.words[s]; ok {
		return w
	}
	if f.words == nil {
		f.words = map[string]string{}
	}
	if len(s) <= 64 && len(f.words) < 1<<14 {
		f.words[s] = s
	}
	return s
}

// decodeSurrogates converts Java's modified UTF-8, which encodes each UTF-16 surrogate as three
// bytes, to UTF-8.
func decodeSurrogates(b []byte) []byte {
	var units []uint16
	for i := 0; i < len(b); {
		if b[i]&0xf0 == 0xe0 && i+2 < len(b) {
			units = append(units, uint16(b[i]&0xf)<<12|uint16(b[i+1]&0x3f)<<6|uint16(b[i+2]&0x3f))
			i += 3
			continue
		}
		r, n := utf8.DecodeRune(b[i:])
		units = utf16.AppendRune(units, r)
		i += n
	}
	return []byte(string(utf16.Decode(units)))
}
