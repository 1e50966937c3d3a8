package redislua

import (
	"iter"
	"math"
	"strings"

	lua "github.com/yuin/gopher-lua"
)

// Pairs iterates over a table in the same order as Redis's Lua: first the array part, then the hash part
// in slot order. The slots depend on the keys, their insertion order and the table's initial size.
// Clients can observe the order in the output of cjson and in RESP3 maps.
func (lib *Library) Pairs(t *lua.LTable) iter.Seq2[lua.LValue, lua.LValue] {
	return func(yield func(k, v lua.LValue) bool) {
		t = lib.unwrap(t)
		var hashed []lua.LValue
		for k, v := t.Next(lua.LNil); k != lua.LNil; k, v = t.Next(k) {
			if n, ok := k.(lua.LNumber); ok && len(hashed) == 0 && t.RawGetInt(int(n)) != lua.LNil {
				if !yield(k, v) {
					return
				}
				continue
			}
			if name, ok := k.(lua.LString); !ok || t != lib.globals || !strings.HasPrefix(string(name), mark) {
				hashed = append(hashed, k)
			}
		}
		for _, k := range lib.hashOrder(t, hashed) {
			if v := t.RawGetH(k); v != lua.LNil && !yield(k, v) { // the key may have been deleted since
				return
			}
		}
	}
}

func (lib *Library) hashOrder(t *lua.LTable, keys []lua.LValue) []lua.LValue {
	if len(keys) < 2 {
		return keys
	}
	var h hash
	if size := lib.tableSizes[t]; size > 0 {
		h.resize(size)
	}
	for _, k := range keys {
		h.insert(k)
	}
	out := keys[:0]
	for _, k := range h.nodes {
		if k != nil {
			out = append(out, k)
		}
	}
	return out
}

// hash models the slots of the hash part of a table. Its size is a power of two.
type hash struct {
	nodes []lua.LValue
	free  int // no node from here on is free
}

func (h *hash) resize(keys int) {
	size := 1
	for size < keys {
		size *= 2
	}
	old := h.nodes
	h.nodes, h.free = make([]lua.LValue, size), size
	for i := len(old) - 1; i >= 0; i-- {
		if old[i] != nil {
			h.insert(old[i])
		}
	}
}

// insert puts a key in its main position. On a collision, the occupant moves to the last free slot if
// this is not its main position; otherwise the new key goes there.
func (h *hash) insert(k lua.LValue) {
	if len(h.nodes) == 0 {
		h.resize(1)
	}
	place := h.mainPosition(k)
	there := h.nodes[place]
	if there == nil {
		h.nodes[place] = k
		return
	}
	for h.free--; h.free >= 0 && h.nodes[h.free] != nil; h.free-- {
	}
	switch {
	case h.free < 0:
		used := 1
		for _, n := range h.nodes {
			if n != nil {
				used++
			}
		}
		h.resize(used)
		h.insert(k)
	case h.mainPosition(there) != place:
		h.nodes[h.free], h.nodes[place] = there, k
	default:
		h.nodes[h.free] = k
	}
}

// mainPosition returns the slot that a key hashes to. For a table or function, that depends on its
// address in a real server and cannot be reproduced.
func (h *hash) mainPosition(k lua.LValue) int {
	size := uint32(len(h.nodes))
	switch k := k.(type) {
	case lua.LString:
		return int(hashString(string(k)) & (size - 1))
	case lua.LBool:
		if k {
			return int(1 & (size - 1))
		}
	case lua.LNumber:
		if k != 0 {
			bits := math.Float64bits(float64(k))
			return int((uint32(bits) + uint32(bits>>32)) % ((size - 1) | 1))
		}
	}
	return 0
}

func hashString(s string) uint32 {
	h, step := uint32(len(s)), len(s)>>5+1
	for i := len(s); i >= step; i -= step {
		h ^= h<<5 + h>>2 + uint32(s[i-1])
	}
	return h
}
