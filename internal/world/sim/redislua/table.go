package redislua

import (
	"fmt"

	lua "github.com/yuin/gopher-lua"
)

// tableLibrary has the table functions in which gopher-lua differs from Redis's Lua.
var tableLibrary = map[string]function{
	"concat": func(c call) int {
		sep := ""
		if c.Get(2) != lua.LNil {
			sep = c.text(2)
		}
		t := c.table(1)
		from := c.optionalInt32(3, 1)
		to := c.optionalInt32(4, t.Len())
		var out []byte
		for i := from; i <= to; i++ {
			v := t.RawGet(lua.LNumber(i))
			s, ok := Text(v)
			if !ok {
				return c.raise("invalid value (%s) at index %d in table for 'concat'", v.Type(), i)
			}
			out = append(out, s...)
			if i < to {
				out = append(out, sep...)
			}
		}
		return c.pushBytes(out)
	},
	"insert": func(c call) int {
		t := c.writableTable(1)
		at := int64(t.Len()) + 1
		switch c.GetTop() {
		case 2:
			t.RawSet(lua.LNumber(at), c.Get(2))
		case 3:
			position := int64(int32(c.integer(2)))
			for i := max(at, position); i > position; i-- {
				t.RawSet(lua.LNumber(i), t.RawGet(lua.LNumber(i-1)))
			}
			t.RawSet(lua.LNumber(position), c.Get(3))
		default:
			return c.raise("wrong number of arguments to 'insert'")
		}
		return 0
	},
	"remove": func(c call) int {
		t := c.writableTable(1)
		size := int64(t.Len())
		at := int64(c.optionalInt32(2, int(size)))
		if at < 1 || at > size {
			return 0
		}
		v := t.RawGet(lua.LNumber(at))
		for ; at < size; at++ {
			t.RawSet(lua.LNumber(at), t.RawGet(lua.LNumber(at+1)))
		}
		t.RawSet(lua.LNumber(size), lua.LNil)
		return c.pushAll(v)
	},
	"sort": func(c call) int {
		t := c.writableTable(1)
		if c.Get(2) != lua.LNil && c.Get(2).Type() != lua.LTFunction {
			return c.wrongType(2, "function")
		}
		s := sorter{call: c, t: t, less: c.Get(2)}
		s.sort(1, t.Len())
		return 0
	},
	"maxn": func(c call) int {
		most := 0.0
		for k := range c.lib.Pairs(c.table(1)) {
			if n, ok := k.(lua.LNumber); ok {
				most = max(most, float64(n))
			}
		}
		return c.pushNumber(most)
	},
}

// sorter implements Lua's median-of-three quicksort, because scripts can observe how it orders equal elements.
type sorter struct {
	call
	t    *lua.LTable
	less lua.LValue
}

func (s *sorter) before(a, b lua.LValue) bool {
	if s.less == lua.LNil {
		of, with := a.Type(), b.Type()
		switch {
		case of != with:
			s.fail(fmt.Sprintf("attempt to compare %s with %s", of, with))
		case of != lua.LTNumber && of != lua.LTString && s.GetMetaField(a, "__lt") == lua.LNil:
			s.fail(fmt.Sprintf("attempt to compare two %s values", of))
		}
		return s.LessThan(a, b)
	}
	s.Push(s.less)
	s.Push(a)
	s.Push(b)
	s.Call(2, 1)
	v := s.Get(-1)
	s.Pop(1)
	return lua.LVAsBool(v)
}

func (s *sorter) swap(i, j int) {
	a, b := s.t.RawGetInt(i), s.t.RawGetInt(j)
	s.t.RawSetInt(i, b)
	s.t.RawSetInt(j, a)
}

// order swaps two elements if they are out of order.
func (s *sorter) order(i, j int) {
	if s.before(s.t.RawGetInt(j), s.t.RawGetInt(i)) {
		s.swap(i, j)
	}
}

func (s *sorter) sort(from, to int) {
	for from < to {
		s.order(from, to)
		if to-from == 1 {
			return
		}
		middle := (from + to) / 2
		if s.before(s.t.RawGetInt(middle), s.t.RawGetInt(from)) {
			s.swap(middle, from)
		} else {
			s.order(middle, to)
		}
		if to-from == 2 {
			return
		}
		pivot := s.t.RawGetInt(middle)
		s.swap(middle, to-1)
		i, j := from, to-1
		for {
			for i++; s.before(s.t.RawGetInt(i), pivot); i++ {
				if i > to {
					s.raise("invalid order function for sorting")
				}
			}
			for j--; s.before(pivot, s.t.RawGetInt(j)); j-- {
				if j < from {
					s.raise("invalid order function for sorting")
				}
			}
			if j < i {
				break
			}
			s.swap(i, j)
		}
		s.swap(to-1, i)
		if i-from < to-i { // the smaller half first
			s.sort(from, i-1)
			from = i + 1
		} else {
			s.sort(i+1, to)
			to = i - 1
		}
	}
}
