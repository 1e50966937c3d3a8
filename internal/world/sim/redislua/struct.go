package redislua

import (
	"encoding/binary"
	"math"
	"slices"
	"strings"

	lua "github.com/yuin/gopher-lua"
)

// structLibrary is the struct library, which packs values into bytes with the layout of a C struct.
var structLibrary = map[string]function{"pack": structPack, "unpack": structUnpack, "size": structSize}

// The maximum size of an integer, and the alignment of ! without a number.
const (
	maxInteger   = 32
	defaultAlign = 8
)

// layout parses a format string and computes the size and alignment of each option.
type layout struct {
	call
	format string
	align  int
	big    bool
}

func newLayout(c call) *layout { return &layout{call: c, format: cString(c.text(1)), align: 1} }

// next returns the next option, its size and the padding before it. The size is 0 for s and c0, where it
// depends on the string.
func (l *layout) next(at int) (option byte, size, padding int) {
	option, l.format = l.format[0], l.format[1:]
	switch option {
	case 'b', 'B', 'x':
		size = 1
	case 'h', 'H':
		size = 2
	case 'f':
		size = 4
	case 'l', 'L', 'T', 'd':
		size = 8
	case 'c':
		return option, l.count(1), 0
	case 'i', 'I':
		if size = l.count(4); size > maxInteger {
			l.raise("integral size %d is larger than limit of %d", size, maxInteger)
		}
	}
	if size == 0 {
		return option, 0, 0
	}
	align := min(size, l.align)
	return option, size, (align - at&(align-1)) & (align - 1)
}

// count reads a number in the format.
func (l *layout) count(otherwise int) int {
	digits := len(l.format) - len(strings.TrimLeft(l.format, "0123456789"))
	if digits == 0 {
		return otherwise
	}
	n := 0
	for _, d := range []byte(l.format[:digits]) {
		if n = n*10 + int(d-'0'); n > math.MaxInt32 {
			l.raise("integral size overflow")
		}
	}
	l.format = l.format[digits:]
	return n
}

// control applies an option that has no value.
func (l *layout) control(option byte) {
	switch option {
	case ' ':
	case '>', '<':
		l.big = option == '>'
	case '!':
		if l.align = l.count(defaultAlign); l.align&(l.align-1) != 0 || l.align == 0 {
			l.raise("alignment %d is not a power of 2", l.align)
		}
	default:
		l.argError(1, "invalid format option '%c'", rune(option))
	}
}

// order converts bytes between little-endian order and that of the layout.
func (l *layout) order(b []byte) []byte {
	if l.big {
		slices.Reverse(b)
	}
	return b
}

func structPack(c call) int {
	l := newLayout(c)
	c.Push(lua.LNil) // as in Redis; it shows in the error for too few values
	var out []byte
	for arg := 2; l.format != ""; {
		option, size, padding := l.next(len(out))
		out = append(out, make([]byte, padding)...)
		switch option {
		case 'b', 'B', 'h', 'H', 'l', 'L', 'T', 'i', 'I':
			b := binary.LittleEndian.AppendUint64(nil, unsigned(c.number(arg)))
			out = append(out, l.order(append(b, make([]byte, maxInteger)...)[:size])...)
		case 'x':
			out = append(out, 0)
			continue
		case 'f':
			out = append(out, l.order(binary.LittleEndian.AppendUint32(nil, math.Float32bits(float32(c.number(arg)))))...)
		case 'd':
			out = append(out, l.order(binary.LittleEndian.AppendUint64(nil, math.Float64bits(c.number(arg))))...)
		case 'c', 's':
			s := c.text(arg)
			if size == 0 {
				size = len(s)
			}
			if len(s) < size {
				c.argError(arg+1, "string too short")
			}
			out = append(out, s[:size]...)
			if option == 's' {
				out = append(out, 0)
			}
		default:
			l.control(option)
			continue
		}
		arg++
	}
	return c.pushBytes(out)
}

func structUnpack(c call) int {
	l, data, start := newLayout(c), c.text(2), c.optional(3, 1)
	if start == 0 {
		c.argError(3, "offset must be 1 or greater")
	}
	at, found := start-1, 0
	push := func(v lua.LValue) { c.Push(v); found++ }
	need := func(size int) {
		if at < 0 || at+int64(size) > int64(len(data)) {
			c.argError(2, "data string too short")
		}
	}
	for l.format != "" {
		option, size, padding := l.next(int(at))
		at += int64(padding)
		need(size)
		here := data[at:]
		switch option {
		case 'b', 'B', 'h', 'H', 'l', 'L', 'T', 'i', 'I':
			push(lua.LNumber(integerFrom(l.order([]byte(here[:size])), option >= 'a')))
		case 'x':
		case 'f':
			push(lua.LNumber(math.Float32frombits(binary.LittleEndian.Uint32(l.order([]byte(here[:4]))))))
		case 'd':
			push(lua.LNumber(math.Float64frombits(binary.LittleEndian.Uint64(l.order([]byte(here[:8]))))))
		case 'c':
			if size == 0 { // the previous value is the size
				before, ok := Number(c.Get(-1))
				if found == 0 || !ok {
					c.raise("format 'c0' needs a previous size")
				}
				c.Pop(1)
				found--
				if before < 0 || before > float64(len(data)) {
					before = float64(len(data) + 1)
				}
				size = int(before)
				need(size)
			}
			push(lua.LString(here[:size]))
		case 's':
			size = strings.IndexByte(here, 0) + 1
			if size == 0 {
				c.raise("unfinished string in data")
			}
			push(lua.LString(here[:size-1]))
		default:
			l.control(option)
		}
		at += int64(size)
	}
	push(lua.LNumber(at + 1))
	return found
}

// integerFrom decodes a little-endian integer. Bytes after the eighth are ignored.
func integerFrom(b []byte, signed bool) float64 {
	size := min(len(b), 8)
	v := binary.LittleEndian.Uint64(append(slices.Clip(b[:size]), make([]byte, 8)...))
	if !signed {
		return float64(v)
	}
	unused := 64 - 8*size
	return float64(int64(v<<unused) >> unused)
}

func structSize(c call) int {
	l, at := newLayout(c), 0
	for l.format != "" {
		option, size, padding := l.next(at)
		switch {
		case option == 's':
			c.argError(1, "option 's' has no fixed size")
		case option == 'c' && size == 0:
			c.argError(1, "option 'c0' has no fixed size")
		case !strings.ContainsRune(letters, rune(option)):
			l.control(option)
		}
		at += padding + size
	}
	return c.pushNumber(float64(at))
}

const letters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"
