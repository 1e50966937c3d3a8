package sim

import (
	"math"
	"strconv"
	"strings"

	"github.com/holdfast-io/holdfast/internal/world/sim/redislua"
)

// writeDouble writes a floating-point number, which in RESP2 is a string.
func writeDouble(peer *replyWriter, v float64) {
	if peer.Resp3 {
		peer.WriteRaw("," + formatDouble(v) + "\r\n")
		return
	}
	peer.WriteBulk(formatDouble(v))
}

// formatDouble formats a number of a reply, such as a score. Source: d2string in util.c of Redis.
func formatDouble(v float64) string {
	switch {
	case math.IsNaN(v):
		return "nan"
	case v == 0 && math.Signbit(v):
		return "-0"
	}
	return formatArgument(v)
}

// formatArgument formats a number that a script passes to a command, with the fewest digits that identify it.
// Source: luaArgsToRedisArgv in script_lua.c of Redis, and emit_digits in its fpconv_dtoa.c.
func formatArgument(v float64) string {
	const maxInteger, maxZeros, maxDecimals, maxSmallExponent = 1 << 62, 7, 6, 3
	switch {
	case math.IsNaN(v) || math.IsInf(v, 0):
		return redislua.FormatG(v, 1)
	case v == math.Trunc(v) && math.Abs(v) <= maxInteger:
		return strconv.FormatInt(int64(v), 10)
	}
	mantissa, power, _ := strings.Cut(strconv.FormatFloat(v, 'e', -1, 64), "e")
	exponent, _ := strconv.Atoi(power) // written by FormatFloat
	_, fraction, _ := strings.Cut(mantissa, ".")
	decimals := len(fraction) - exponent // if negative, the number of trailing zeros
	hasFewPlaces := -maxZeros <= decimals && decimals <= maxDecimals
	isNearOne := max(exponent, -exponent) <= maxSmallExponent
	if hasFewPlaces || isNearOne {
		return strconv.FormatFloat(v, 'f', -1, 64)
	}
	return mantissa + "e" + power[:1] + strings.TrimLeft(power[1:], "0")
}
