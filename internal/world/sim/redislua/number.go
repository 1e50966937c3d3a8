package redislua

import (
	"math"
	"strconv"
	"strings"

	lua "github.com/yuin/gopher-lua"
)

var inf = math.Inf(1)

// Text converts a string or number to a string. Like Lua, it formats a number with 14 digits, so that
// 1704067200123456 becomes 1.7040672001235e+15.
func Text(v lua.LValue) (string, bool) {
	switch v := v.(type) {
	case lua.LString:
		return string(v), true
	case lua.LNumber:
		return FormatG(float64(v), 14), true
	}
	return "", false
}

// FormatG writes a number as C's printf does with %.<digits>g.
func FormatG(v float64, digits int) string {
	if i := int64(v); float64(i) == v && i > -1e14 && i < 1e14 && (i != 0 || !math.Signbit(v)) {
		return strconv.FormatInt(i, 10)
	}
	if word := notFinite(v); word != "" {
		return word
	}
	return strconv.FormatFloat(v, 'g', digits, 64)
}

// notFinite formats an infinity or NaN as C does, and returns "" for other values. The NaN that a
// division produces has its sign bit set.
func notFinite(v float64) string {
	word := ""
	switch {
	case math.IsInf(v, 0):
		word = "inf"
	case math.IsNaN(v):
		word = "nan"
	default:
		return ""
	}
	if math.Signbit(v) {
		return "-" + word
	}
	return word
}

// Number converts a number or a numeric string to a number.
func Number(v lua.LValue) (float64, bool) {
	switch v := v.(type) {
	case lua.LNumber:
		return float64(v), true
	case lua.LString:
		return parseNumber(string(v))
	}
	return 0, false
}

// Integer truncates v. A value out of range becomes MinInt64 on every architecture.
func Integer(v float64) int64 {
	if !(v >= math.MinInt64 && v < math.MaxInt64) {
		return math.MinInt64
	}
	return int64(v)
}

// unsigned converts v to an unsigned integer. Negative values wrap around.
func unsigned(v float64) uint64 {
	if v >= math.MaxInt64 {
		return uint64(Integer(v-math.MaxInt64)) ^ 1<<63
	}
	return uint64(Integer(v))
}

const space = " \f\n\r\t\v"

// parseNumber parses a number that has only white space around it.
func parseNumber(s string) (float64, bool) {
	s = strings.TrimLeft(cString(s), space)
	v, n := strtod(s)
	return v, n > 0 && strings.Trim(s[n:], space) == ""
}

// strtod parses the number at the start of s as C's strtod does, and returns it with its length.
func strtod(s string) (v float64, n int) {
	sign := 0
	if s != "" && (s[0] == '-' || s[0] == '+') {
		sign = 1
	}
	rest := strings.ToLower(s[sign:min(len(s), sign+8)])
	switch {
	case strings.HasPrefix(rest, "infinity"):
		n = sign + 8
	case strings.HasPrefix(rest, "inf"), strings.HasPrefix(rest, "nan"):
		n = sign + 3
	case strings.HasPrefix(rest, "0x"):
		n = mantissa(s, sign+2, "0123456789abcdefABCDEF")
		if n == 0 {
			return 0, sign + 1 // the zero alone
		}
		end := exponent(s, n, "pP")
		text := s[:end]
		if end == n {
			text += "p0" // Go requires an exponent
		}
		v, _ = strconv.ParseFloat(text, 64) // an overflow yields infinity
		return v, end
	default:
		if n = mantissa(s, sign, "0123456789"); n == 0 {
			return 0, 0
		}
		n = exponent(s, n, "eE")
	}
	v, _ = strconv.ParseFloat(s[:n], 64)
	return v, n
}

// mantissa returns the end of a run of digits with at most one point, or 0 if there are no digits.
func mantissa(s string, from int, digits string) (end int) {
	found, point := false, false
	for end = from; end < len(s); end++ {
		digit := strings.IndexByte(digits, s[end]) >= 0
		if !digit && (point || s[end] != '.') {
			break
		}
		found, point = found || digit, point || !digit
	}
	if !found {
		return 0
	}
	return end
}

// exponent returns the end of the exponent that begins at from, or from if there is none.
func exponent(s string, from int, marks string) (end int) {
	if from >= len(s) || strings.IndexByte(marks, s[from]) < 0 {
		return from
	}
	end = from + 1
	if end < len(s) && (s[end] == '-' || s[end] == '+') {
		end++
	}
	digits := end
	for end < len(s) && s[end] >= '0' && s[end] <= '9' {
		end++
	}
	if end == digits {
		return from
	}
	return end
}
