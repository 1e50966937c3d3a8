package redislua

import (
	"math"

	lua "github.com/yuin/gopher-lua"
)

// random is the generator behind math.random, C's 48-bit lrand48. A server always starts with the same
// seed, and keeps the state across scripts.
type random struct{ state uint64 }

const bits48 = 1<<48 - 1

func newRandom() random { return random{state: 0x1234_ABCD_330E} }

func (r *random) seed(s int32) { r.state = uint64(uint32(s))<<16 | 0x330E }

// next returns a 31-bit number.
func (r *random) next() int64 {
	r.state = (r.state*0x5_DEEC_E66D + 0xB) & bits48
	return int64(r.state >> 17)
}

// numberLibrary has the math functions in which gopher-lua differs from Redis's Lua.
var numberLibrary = map[string]function{
	"max":    func(c call) int { return c.extreme(func(a, b float64) bool { return a > b }) },
	"min":    func(c call) int { return c.extreme(func(a, b float64) bool { return a < b }) },
	"random": randomNumber,
	"randomseed": func(c call) int {
		c.lib.server.Memory().random.seed(int32(c.integer(1)))
		return 0
	},
}

// openMath makes all math functions convert string arguments to numbers as Redis does.
func (lib *Library) openMath() {
	t := lib.L.GetGlobal("math").(*lua.LTable)
	t.ForEach(func(name, v lua.LValue) {
		inner, ok := v.(*lua.LFunction)
		if !ok {
			return
		}
		t.RawSet(name, lib.L.NewFunction(func(L *lua.LState) int {
			for i := 1; i <= L.GetTop(); i++ {
				if s, ok := L.Get(i).(lua.LString); ok {
					if n, ok := Number(s); ok {
						L.Replace(i, lua.LNumber(n))
					}
				}
			}
			return inner.GFunction(L)
		}))
	})
	lib.add("math", numberLibrary, map[string]lua.LValue{"huge": lua.LNumber(inf)})
}

func (c call) extreme(better func(a, b float64) bool) int {
	best := c.number(1)
	for i := 2; i <= c.GetTop(); i++ {
		if v := c.number(i); better(v, best) {
			best = v
		}
	}
	return c.pushNumber(best)
}

// randomNumber implements math.random.
func randomNumber(c call) int {
	const most = math.MaxInt32
	v := float64(c.lib.server.Memory().random.next()%most) / most
	switch c.GetTop() {
	case 0:
		return c.pushNumber(v)
	case 1:
		to := int32(c.integer(1))
		if to < 1 {
			return c.argError(1, "interval is empty")
		}
		return c.pushNumber(math.Floor(v*float64(to)) + 1)
	case 2:
		from, to := int32(c.integer(1)), int32(c.integer(2))
		if from > to {
			return c.argError(2, "interval is empty")
		}
		return c.pushNumber(math.Floor(v*float64(to-from+1)) + float64(from))
	}
	return c.raise("wrong number of arguments")
}
