package redislua

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	lua "github.com/yuin/gopher-lua"
)

// textLibrary has the string functions that take no pattern.
var textLibrary = map[string]function{
	"format":  format,
	"len":     func(c call) int { return c.pushNumber(float64(len(c.text(1)))) },
	"lower":   func(c call) int { return c.pushText(mapBytes(c.text(1), 'A', 'Z', 'a'-'A')) },
	"upper":   func(c call) int { return c.pushText(mapBytes(c.text(1), 'a', 'z', 'A'-'a'+256)) },
	"rep":     repeat,
	"sub":     func(c call) int { return c.pushText(part(c.text(1), c.integer(2), c.optional(3, -1))) },
	"reverse": func(c call) int { b := []byte(c.text(1)); slices.Reverse(b); return c.pushBytes(b) },
	"byte": func(c call) int {
		s, from := c.text(1), c.optional(2, 1)
		bytes := part(s, from, c.optional(3, from))
		if len(bytes)+c.GetTop() > maxStack {
			return c.raise("stack overflow (string slice too long)")
		}
		for _, b := range []byte(bytes) {
			c.Push(lua.LNumber(b))
		}
		return len(bytes)
	},
	"char": func(c call) int {
		out := make([]byte, c.GetTop())
		for i := range out {
			code := c.integer(i + 1)
			if code < 0 || code > 255 {
				return c.argError(i+1, "invalid value")
			}
			out[i] = byte(code)
		}
		return c.pushBytes(out)
	},
	"dump":  func(c call) int { return c.refuse("string.dump") },
	"gfind": func(c call) int { return c.raise("'string.gfind' was renamed to 'string.gmatch'") },
}

// part returns a substring as string.sub does. Negative indices count from the end.
func part(s string, from, to int64) string {
	size := int64(len(s))
	if from < 0 {
		from += size + 1
	}
	if to < 0 {
		to += size + 1
	}
	from, to = max(from, 1), min(to, size)
	if from > to {
		return ""
	}
	return s[from-1 : to]
}

// maxText is the longest string that a script can make.
const maxText = 512 << 20

func repeat(c call) int {
	s, n := c.text(1), int64(max(int32(c.integer(2)), 0))
	if n > 0 && int64(len(s)) > maxText/n {
		return c.refuse("a string of more than 512 MB")
	}
	return c.pushText(strings.Repeat(s, int(n)))
}

// arithmetic has the metamethods for arithmetic on numeric strings. gopher-lua would parse 010 as 8.
var arithmetic = map[string]func(a, b float64) float64{
	"__add": func(a, b float64) float64 { return a + b },
	"__sub": func(a, b float64) float64 { return a - b },
	"__mul": func(a, b float64) float64 { return a * b },
	"__div": func(a, b float64) float64 { return a / b },
	"__mod": func(a, b float64) float64 { return a - math.Floor(a/b)*b },
	"__pow": math.Pow,
	"__unm": func(a, _ float64) float64 { return -a },
}

// openStrings gives strings their metatable.
func (lib *Library) openStrings() {
	meta := lib.L.NewTable()
	meta.RawSetString("__index", lib.L.GetGlobal("string"))
	for event, do := range arithmetic {
		meta.RawSetString(event, lib.function(event, func(c call) int {
			a, b := c.Get(1), c.Get(2)
			if event == "__unm" {
				b = a
			}
			for _, v := range []lua.LValue{a, b} {
				if t, ok := v.(*lua.LTable); ok && c.GetMetaField(t, event) != lua.LNil {
					c.Push(c.GetMetaField(t, event))
					c.pushAll(a, b)
					c.Call(2, 1)
					return 1
				}
				if _, ok := Number(v); !ok {
					return c.raise("attempt to perform arithmetic on a %s value", v.Type())
				}
			}
			x, _ := Number(a)
			y, _ := Number(b)
			return c.pushNumber(do(x, y))
		}))
	}
	lib.L.SetMetatable(lua.LString(""), meta)
}

// mapBytes adds by to the bytes in a range. Non-ASCII letters are unchanged.
func mapBytes(s string, from, to byte, by int) string {
	out := []byte(s)
	for i, b := range out {
		if b >= from && b <= to {
			out[i] = b + byte(by)
		}
	}
	return string(out)
}

// format implements string.format, Lua's subset of C's printf.
func format(c call) int {
	f := c.text(1)
	var out []byte
	for arg := 2; f != ""; {
		plain, rest, found := strings.Cut(f, "%")
		out = append(out, plain...)
		f = rest
		if !found {
			break
		}
		if strings.HasPrefix(f, "%") {
			out, f = append(out, '%'), f[1:]
			continue
		}
		spec := c.directive(f)
		if arg > c.GetTop() {
			return c.argError(arg, "no value")
		}
		f = f[min(len(spec), len(f)):]
		out = append(out, c.formatDirective(spec, arg)...)
		arg++
	}
	return c.pushBytes(out)
}

// directive reads what follows a percent sign: flags, width, precision, and a letter.
func (c call) directive(f string) string {
	flags := len(f) - len(strings.TrimLeft(f, "-+ #0"))
	if flags > 5 {
		c.raise("invalid format (repeated flags)")
	}
	end := flags + digits(f[flags:])
	if strings.HasPrefix(f[end:], ".") {
		end += 1 + digits(f[end+1:])
	}
	if end < len(f) && f[end] >= '0' && f[end] <= '9' {
		c.raise("invalid format (width or precision too long)")
	}
	if end == len(f) {
		return f + "\x00"
	}
	return f[:end+1]
}

// digits returns the number of leading digits in s, at most two.
func digits(s string) int {
	n := 0
	for n < min(len(s), 2) && s[n] >= '0' && s[n] <= '9' {
		n++
	}
	return n
}

func (c call) formatDirective(spec string, arg int) string {
	letter := spec[len(spec)-1]
	how := "%" + spec[:len(spec)-1]
	switch letter {
	case 'c':
		width, _, _ := strings.Cut(how, ".")
		return cString(formatString(width, string([]byte{byte(cInt(c.number(arg)))})))
	case 'd', 'i':
		return fmt.Sprintf(how+"d", Integer(c.number(arg)))
	case 'o', 'u', 'x', 'X':
		if letter == 'u' {
			letter = 'd'
		}
		v := unsigned(c.number(arg))
		how = strings.NewReplacer("+", "", " ", "").Replace(how)
		if v == 0 {
			how = strings.ReplaceAll(how, "#", "")
		}
		return fmt.Sprintf(how+string(letter), v)
	case 'e', 'E', 'f', 'g', 'G':
		return formatFloat(how, letter, c.number(arg))
	case 'q':
		return quote(c.text(arg))
	case 's':
		s := c.text(arg)
		if !strings.Contains(how, ".") && len(s) >= 100 {
			return s
		}
		return formatString(how, cString(s))
	}
	c.raise("invalid option '%%%s' to 'format'", cString(string(letter)))
	return ""
}

// cInt converts v to a C int. A value out of range becomes MinInt32.
func cInt(v float64) int32 {
	if !(v > math.MinInt32-1 && v < math.MaxInt32+1) {
		return math.MinInt32
	}
	return int32(v)
}

func formatFloat(how string, letter byte, v float64) string {
	if word := notFinite(v); word != "" {
		if letter < 'a' {
			word = strings.ToUpper(word)
		}
		if strings.Contains(how, "+") && word[0] != '-' {
			word = "+" + word
		} else if strings.Contains(how, " ") && word[0] != '-' {
			word = " " + word
		}
		width, _, _ := strings.Cut(strings.TrimLeft(how, "%+ #0-"), ".")
		if strings.Contains(how, "-") {
			width = "-" + width
		}
		return fmt.Sprintf("%"+width+"s", word)
	}
	if !strings.Contains(how, ".") {
		how += ".6"
	}
	return fmt.Sprintf(how+string(letter), v)
}

// formatString pads and truncates by bytes, whereas package fmt counts runes.
func formatString(how, s string) string {
	width, precision, cut := strings.Cut(strings.TrimLeft(how, "%+ #0-"), ".")
	if n, _ := strconv.Atoi(precision); cut { // without digits it is 0
		s = s[:min(n, len(s))]
	}
	w, _ := strconv.Atoi(width) // digits, or none
	padding := strings.Repeat(" ", max(w-len(s), 0))
	if strings.Contains(how, "-") {
		return s + padding
	}
	return padding + s
}

// quote implements %q: it returns s as a Lua string literal.
func quote(s string) string {
	return `"` + strings.NewReplacer(`"`, `\"`, `\`, `\\`, "\n", "\\\n", "\r", `\r`, "\x00", `\000`).Replace(s) + `"`
}
