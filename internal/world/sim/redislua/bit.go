package redislua

import (
	"fmt"
	"math"
	"math/bits"
	"strings"
)

// bitLibrary is the bit library. It operates on 32-bit integers and returns signed results.
var bitLibrary = map[string]function{
	"tobit":   func(c call) int { return c.pushBits(c.bits(1)) },
	"bnot":    func(c call) int { return c.pushBits(^c.bits(1)) },
	"bswap":   func(c call) int { return c.pushBits(bits.ReverseBytes32(c.bits(1))) },
	"band":    fold(func(a, b uint32) uint32 { return a & b }),
	"bor":     fold(func(a, b uint32) uint32 { return a | b }),
	"bxor":    fold(func(a, b uint32) uint32 { return a ^ b }),
	"lshift":  shift(func(b uint32, n int) uint32 { return b << n }),
	"rshift":  shift(func(b uint32, n int) uint32 { return b >> n }),
	"arshift": shift(func(b uint32, n int) uint32 { return uint32(int32(b) >> n) }),
	"rol":     shift(bits.RotateLeft32),
	"ror":     shift(func(b uint32, n int) uint32 { return bits.RotateLeft32(b, -n) }),
	"tohex":   toHex,
}

// bits returns the low 32 bits of an argument, rounded half to even.
func (c call) bits(n int) uint32 {
	return uint32(math.Float64bits(c.number(n) + (1<<52 + 1<<51)))
}

func (c call) pushBits(b uint32) int { return c.pushNumber(float64(int32(b))) }

func fold(join func(a, b uint32) uint32) function {
	return func(c call) int {
		b := c.bits(1)
		for i := c.GetTop(); i > 1; i-- {
			b = join(b, c.bits(i))
		}
		return c.pushBits(b)
	}
}

func shift(by func(b uint32, n int) uint32) function {
	return func(c call) int {
		b := c.bits(1)
		return c.pushBits(by(b, int(c.bits(2)&31)))
	}
}

// toHex implements bit.tohex. A negative digit count selects upper case.
func toHex(c call) int {
	b, digits := c.bits(1), int32(8)
	if c.GetTop() > 1 {
		digits = int32(c.bits(2))
	}
	size := min(max(digits, -digits), 8)
	if size < 0 { // negating MinInt32 overflows
		size = 8
	}
	s := fmt.Sprintf("%08x", b)[8-size:]
	if digits < 0 {
		s = strings.ToUpper(s)
	}
	return c.pushText(s)
}
