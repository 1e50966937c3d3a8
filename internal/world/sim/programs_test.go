//go:build integration

package sim

import (
	"fmt"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/holdfast-io/holdfast/internal/testkit/needs"
)

// TestProgramsAsRealRedis runs random scripts that nest library calls with unusual values, patterns and
// formats.
func TestProgramsAsRealRedis(t *testing.T) {
	needs.FixedSeed(t)
	p := newPair(t)
	rapid.Check(t, func(rt *rapid.T) {
		for _, source := range rapid.SliceOfN(rapid.Custom(program), 20, 20).Draw(rt, "programs") {
			if d := p.do("EVAL", source, "2", "k1", "k2", "a1", "17"); d != "" {
				rt.Fatal(d)
			}
		}
	})
	t.Logf("%d programs and their replies compared, 0 differences", p.compared)
}

var luaValues = []string{
	"0", "1", "-1", "2", "3.7", "-0.5", "1e15", "1e16", "1704067200123456", "2^31", "2^53", "2^63", "0.1", "math.huge", "nil", "true", "false",
	"''", "'a'", "'abc'", "'10'", "'0x1F'", "'010'", "' 7 '", "'1e3'", "'a,b,,c'", "'key:123'", "'x\\0y'", "'%d'", "'\\255'", "KEYS[1]", "ARGV[2]",
	"{}", "{1,2,3}", "{1,nil,3}", "{'b','a','c'}", "{a=1}", "{a=1,b={2,'x'}}", "{x=1,y=2,z=3}", "{owner='o',till=1704067200123,count=2,id='i'}", "{[0]=1}",
}

// luaPieces make up patterns.
var luaPieces = []string{"a", "b", "%a", "%d", "%w", "%s", "%p", "[a-c]", "[^a]", "[%w:]", ".", ",", ":", "(", ")", "()", "*", "+", "-", "?", "^", "$", "%1", "%b()", "%f[%w]", "%%", "%", "["}

// luaScalars is the number of values that are not tables. A table would print its address.
const luaScalars = 31

// luaCalls are calls with places for values: V for any, S for a scalar, P for a pattern, F for a
// format, L for a layout of struct.
var luaCalls = []string{
	"tostring(S)", "tonumber(V)", "tonumber(V, V)", "V .. V", "V + V", "V * V", "V / V", "-V", "V == V", "V < V", "V and V or V", "not V", "#V", "type(V)",
	"string.len(V)", "string.sub(V, V, V)", "string.sub(V, V)", "string.rep(V, 3)", "string.upper(V)", "string.reverse(S)", "string.byte(V, V)", "string.format(F, V, V)",
	"string.find(V, P)", "string.find(V, P, V)", "string.match(V, P)", "string.gsub(V, P, V)", "string.gsub(V, P, '<%0>')", "string.gsub(V, P, '%1')", "string.gmatch(V, P)()",
	"table.concat(V, V)", "table.concat(V, ',', V)", "unpack(V)", "select('#', V, V)", "next(V)", "rawget(V, V)", "rawequal(V, V)", "table.maxn(V)", "#table.concat(V)",
	"cjson.encode(V)", "cjson.decode(V)", "cjson.encode(cjson.decode(cjson.encode(V)))", "cmsgpack.pack(V, V)", "cmsgpack.unpack(V)", "cmsgpack.unpack(cmsgpack.pack(V))",
	"struct.pack(L, V, V)", "struct.unpack(L, V)", "struct.size(L)", "bit.band(V, V)", "bit.lshift(V, V)", "bit.tohex(V, V)", "bit.bnot(V)",
	"math.floor(V)", "math.max(V, V)", "math.fmod(V, 3)", "math.random(1, V)", "redis.sha1hex(V)", "redis.call('set', KEYS[1], V)", "redis.pcall('incrby', KEYS[1], V)",
	"redis.call('get', KEYS[1])", "redis.call('hset', KEYS[2], V, V)", "redis.error_reply(V)", "redis.status_reply(V)",
}

// program draws a script that returns the result of a few nested calls.
func program(t *rapid.T) string {
	var out strings.Builder
	names := []string{}
	for i := range rapid.IntRange(1, 3).Draw(t, "lines") {
		out.WriteString("local ")
		name := string(rune('a' + i))
		fmt.Fprintf(&out, "%s = %s\n", name, filled(t, rapid.SampledFrom(luaCalls).Draw(t, "call"), names))
		names = append(names, name)
	}
	fmt.Fprintf(&out, "return {tostring(%s == nil), %s}", names[len(names)-1], strings.Join(names, ", "))
	return out.String()
}

func filled(t *rapid.T, call string, names []string) string {
	var out strings.Builder
	for i, c := range call {
		alone := (i == 0 || !isLetter(call[i-1])) && (i+1 == len(call) || !isLetter(call[i+1]))
		switch {
		case !alone:
			out.WriteRune(c)
		case c == 'V':
			out.WriteString("(" + rapid.SampledFrom(append(names, luaValues...)).Draw(t, "value") + ")")
		case c == 'S':
			out.WriteString("(" + rapid.SampledFrom(luaValues[:luaScalars]).Draw(t, "scalar") + ")")
		case c == 'P':
			out.WriteString("'" + strings.Join(rapid.SliceOfN(rapid.SampledFrom(luaPieces), 1, 4).Draw(t, "pattern"), "") + "'")
		case c == 'F':
			spec := rapid.StringMatching(`%[-+ 0]{0,2}[0-9]{0,2}(\.[1-9][0-9]?)?[cdiouxXeEfgGqs]`)
			out.WriteString("'" + spec.Draw(t, "format") + " " + spec.Draw(t, "format") + "'")
		case c == 'L':
			out.WriteString("'" + strings.Join(rapid.SliceOfN(rapid.SampledFrom([]string{">", "<", "!4", "!", "b", "B", "h", "H", "i3", "I4", "l", "L", "f", "d", "s", "c0", "c2", "x", " ", "z"}), 1, 3).Draw(t, "layout"), "") + "'")
		default:
			out.WriteRune(c)
		}
	}
	return out.String()
}

func isLetter(b byte) bool {
	return b|0x20 >= 'a' && b|0x20 <= 'z' || b >= '0' && b <= '9' || b == '_' || b == '.'
}
