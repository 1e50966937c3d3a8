package redislua

import (
	"encoding/binary"
	"math"

	lua "github.com/yuin/gopher-lua"
)

// packLibrary is cmsgpack, which writes values as MessagePack.
var packLibrary = map[string]function{
	"pack": func(c call) int {
		if c.GetTop() == 0 {
			return c.argError(0, "MessagePack pack needs input.")
		}
		w := packWriter{lib: c.lib}
		for i := 1; i <= c.GetTop(); i++ {
			w.value(c.Get(i), 0)
		}
		return c.pushBytes(w.out)
	},
	"unpack":     func(c call) int { return c.unpack(0, 0) },
	"unpack_one": func(c call) int { return c.unpack(1, c.optional(2, 0)) },
	"unpack_limit": func(c call) int {
		return c.unpack(c.integer(2), c.optional(3, 0))
	},
}

// maxNesting is the maximum nesting depth of tables. Deeper tables are encoded as nil.
const maxNesting = 16

// packWriter is the state of a call to cmsgpack.pack.
type packWriter struct {
	lib *Library
	out []byte
}

// head writes a type byte and a big-endian number of the given width.
func (w *packWriter) head(mark byte, bytes int, n uint64) {
	w.out = append(w.out, mark)
	w.out = append(w.out, binary.BigEndian.AppendUint64(nil, n)[8-bytes:]...)
}

func (w *packWriter) value(v lua.LValue, depth int) {
	switch t := v.(type) {
	case lua.LString:
		w.size(len(t), 0xa0, 31, 0xd9, 0xda, 0xdb)
		w.out = append(w.out, t...)
	case lua.LBool:
		w.out = append(w.out, 0xc2)
		if t {
			w.out[len(w.out)-1]++
		}
	case lua.LNumber:
		w.number(float64(t))
	case *lua.LTable:
		if depth < maxNesting {
			w.table(t, depth+1)
			return
		}
		w.out = append(w.out, 0xc0)
	default:
		w.out = append(w.out, 0xc0)
	}
}

// size writes a length: inside the type byte if it fits, and otherwise in 8, 16 or 32 bits.
func (w *packWriter) size(n int, short byte, most int, mark8, mark16, mark32 byte) {
	switch {
	case n <= most:
		w.out = append(w.out, short|byte(n))
	case n <= math.MaxUint8 && mark8 != 0:
		w.head(mark8, 1, uint64(n))
	case n <= math.MaxUint16:
		w.head(mark16, 2, uint64(n))
	default:
		w.head(mark32, 4, uint64(n))
	}
}

// number writes v in the shortest form that preserves it.
func (w *packWriter) number(v float64) {
	n := Integer(v)
	switch {
	case float64(n) != v && float64(float32(v)) == v:
		w.head(0xca, 4, uint64(math.Float32bits(float32(v))))
	case float64(n) != v:
		w.head(0xcb, 8, math.Float64bits(v))
	case n >= -32 && n <= 127:
		w.out = append(w.out, byte(n))
	case n > 0 && n <= math.MaxUint8:
		w.head(0xcc, 1, uint64(n))
	case n > 0 && n <= math.MaxUint16:
		w.head(0xcd, 2, uint64(n))
	case n > 0 && n <= math.MaxUint32:
		w.head(0xce, 4, uint64(n))
	case n > 0:
		w.head(0xcf, 8, uint64(n))
	case n >= math.MinInt8:
		w.head(0xd0, 1, uint64(n))
	case n >= math.MinInt16:
		w.head(0xd1, 2, uint64(n))
	case n >= math.MinInt32:
		w.head(0xd2, 4, uint64(n))
	default:
		w.head(0xd3, 8, uint64(n))
	}
}

// table writes an array if the keys are 1 to n, and a map otherwise.
func (w *packWriter) table(t *lua.LTable, depth int) {
	most, count, array := 0.0, 0, true
	for k := range w.lib.Pairs(t) {
		n, ok := k.(lua.LNumber)
		array = array && ok && n > 0 && float64(n) == math.Trunc(float64(n)) && n <= math.MaxInt32
		most = max(most, float64(n))
		count++
	}
	if array && int(most) == count {
		w.size(count, 0x90, 15, 0, 0xdc, 0xdd)
		for i := 1; i <= count; i++ {
			w.value(t.RawGetInt(i), depth)
		}
		return
	}
	w.size(count, 0x80, 15, 0, 0xde, 0xdf)
	for k, v := range w.lib.Pairs(t) {
		w.value(k, depth)
		w.value(v, depth)
	}
}

// unpack decodes up to limit values, starting at offset. Unless both are 0, its first result is the
// offset of the next value, or -1 at the end.
func (c call) unpack(limit, offset int64) int {
	s := c.text(1)
	if offset < 0 || limit < 0 {
		return c.raise("Invalid request to unpack with offset of %d and limit of %d.", int32(offset), int32(len(s)))
	}
	if offset > int64(len(s)) {
		return c.raise("Start offset %d greater than input length %d.", int32(offset), int32(len(s)))
	}
	all := limit == 0 && offset == 0
	r := packReader{call: c, s: s[offset:], stack: 1}
	var values []lua.LValue
	for r.s != "" && (all || int64(len(values)) < limit) {
		values = append(values, r.value())
		r.stack++
	}
	if all {
		return c.pushAll(values...)
	}
	next := lua.LNumber(len(s) - len(r.s))
	if r.s == "" {
		next = -1
	}
	return c.pushAll(append([]lua.LValue{next}, values...)...)
}

// packReader is the state of a call to cmsgpack.unpack.
type packReader struct {
	call
	s     string // the remaining input
	stack int    // slots that Redis would be using on the Lua stack, which limits the depth
}

// push occupies a stack slot until pop is called.
func (r *packReader) push(why string) (pop func()) {
	r.stack++
	if r.stack > maxStack {
		r.raise("stack overflow (%s)", why)
	}
	return func() { r.stack-- }
}

func (r *packReader) take(bytes int) string {
	if len(r.s) < bytes {
		r.raise("Missing bytes in input.")
	}
	out := r.s[:bytes]
	r.s = r.s[bytes:]
	return out
}

// unsigned reads a big-endian unsigned integer.
func (r *packReader) unsigned(bytes int) uint64 {
	return binary.BigEndian.Uint64(append(make([]byte, 8-bytes), r.take(bytes)...))
}

func (r *packReader) value() lua.LValue {
	mark := r.take(1)[0]
	r.push("too many return values at once; use unpack_one or unpack_limit instead.")()
	switch {
	case mark < 0x80 || mark >= 0xe0:
		return lua.LNumber(int8(mark))
	case mark < 0x90:
		return r.pairs(uint64(mark & 15))
	case mark < 0xa0:
		return r.array(uint64(mark & 15))
	case mark < 0xc0:
		return lua.LString(r.take(int(mark & 31)))
	}
	switch mark {
	case 0xc0:
		return lua.LNil
	case 0xc2, 0xc3:
		return lua.LBool(mark == 0xc3)
	case 0xca:
		return lua.LNumber(math.Float32frombits(uint32(r.unsigned(4))))
	case 0xcb:
		return lua.LNumber(math.Float64frombits(r.unsigned(8)))
	case 0xcc, 0xcd, 0xce, 0xcf: // Redis reads a uint64 as signed
		return lua.LNumber(int64(r.unsigned(1 << (mark - 0xcc))))
	case 0xd0, 0xd1, 0xd2, 0xd3:
		bytes := 1 << (mark - 0xd0)
		unused := 64 - 8*bytes
		return lua.LNumber(int64(r.unsigned(bytes)<<unused) >> unused)
	case 0xd9, 0xda, 0xdb:
		return lua.LString(r.take(int(r.unsigned(1 << (mark - 0xd9)))))
	case 0xdc, 0xdd:
		return r.array(r.unsigned(2 << (mark - 0xdc)))
	case 0xde, 0xdf:
		return r.pairs(r.unsigned(2 << (mark - 0xde)))
	}
	r.raise("Bad data format in input.")
	return lua.LNil
}

func (r *packReader) array(size uint64) lua.LValue {
	const here = "in function mp_decode_to_lua_array"
	defer r.push(here)()
	defer r.push(here)() // for the index
	t := r.NewTable()
	for i := range size {
		t.RawSetInt(int(i)+1, r.value())
	}
	return t
}

func (r *packReader) pairs(size uint64) lua.LValue {
	defer r.push("")()
	t := r.NewTable()
	for range size {
		k := r.value()
		r.stack++
		v := r.value()
		r.stack--
		if n, ok := k.(lua.LNumber); k == lua.LNil {
			r.raise("table index is nil")
		} else if ok && n != n {
			r.raise("table index is NaN")
		}
		t.RawSet(k, v)
	}
	return t
}
