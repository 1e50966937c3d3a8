package client

import (
	"crypto/sha1"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/holdfast-io/holdfast/tests/internal/generator/program"
)

// evalCommand returns the command that runs the script of a request.
func evalCommand(r program.Request) []string {
	var c compiler
	source := c.compile(r.Script)
	words := []string{"EVAL", source, strconv.Itoa(len(c.keys))}
	if r.ByDigest {
		words[0], words[1] = "EVALSHA", fmt.Sprintf("%x", sha1.Sum([]byte(source)))
	}
	for _, name := range slices.Concat(c.keys, c.arguments) {
		words = append(words, r.Vars.Value(name))
	}
	return words
}

// compiler translates a step into Lua, and collects the variables that become KEYS and ARGV.
type compiler struct {
	keys, arguments []string
	readsClock      bool
}

func (c *compiler) compile(s program.Step) string {
	source := c.calls(s.First)
	if s.Test != "" {
		source += c.test(s)
	}
	source += c.calls(s.Then)
	if s.Reads == "" {
		source += "return 1"
	} else {
		source += "return {1, " + strings.ReplaceAll(c.calls(s.Reads), ") ", "), ") + "}"
	}
	if c.readsClock {
		return "local time = redis.call('TIME') local now = time[1] * 1000 + math.floor(time[2] / 1000) " + source
	}
	return source
}

// test returns the statements that end a script if the test of its step fails.
func (c *compiler) test(s program.Step) string {
	reply := c.calls(s.Test)
	if verb, _, _ := strings.Cut(s.Test, " "); verb == "KEYS" || verb == "HVALS" {
		reply += "[1] "
	}
	if s.Member != "" {
		reply = fmt.Sprintf("cjson.decode(%sor '{}')['%s'] ", reply, s.Member)
	}
	if s.Vacant == "" {
		return "if " + c.refusal(s, reply) + " then return 0 end "
	}
	const format = "local value = %sif value ~= %s and %s then return 0 end "
	return fmt.Sprintf(format, reply, c.expression(s.Vacant), c.refusal(s, "value "))
}

// refusal returns the condition under which a reply fails the comparison of a step.
func (c *compiler) refusal(s program.Step, reply string) string {
	switch want := c.expression(s.Want); s.Is {
	case program.Absent:
		return reply
	case program.SortsBefore:
		return fmt.Sprintf("(%sor '') >= %s", reply, want)
	case program.Present:
		return "not " + reply
	case program.Below:
		return fmt.Sprintf("tonumber(string.match(%sor '0', '^%%d+')) >= tonumber(%s)", reply, want)
	case program.Suffix:
		return fmt.Sprintf("string.sub(%sor '', -#%s) ~= %[2]s", reply, want)
	default:
		return fmt.Sprintf("tostring(%s) ~= %s", reply, want)
	}
}

func (c *compiler) calls(commands string) (source string) {
	for _, words := range program.Expand(commands, c.expression) {
		source += "redis.call(" + strings.Join(words, ",") + ") "
	}
	return source
}

func (c *compiler) expression(word string) string {
	switch {
	case word == "$clock":
		c.readsClock = true
		return "now"
	case word == "$clockend":
		return c.expression("$clock") + " + " + c.expression("$ttl")
	case strings.HasPrefix(word, "$key"):
		return element("KEYS", &c.keys, word)
	case strings.HasPrefix(word, "$"):
		return element("ARGV", &c.arguments, word)
	}
	return "'" + word + "'"
}

// element returns the expression for a variable in a table, to which it adds the variable if necessary.
func element(table string, variables *[]string, name string) string {
	if !slices.Contains(*variables, name) {
		*variables = append(*variables, name)
	}
	return fmt.Sprintf("%s[%d]", table, slices.Index(*variables, name)+1)
}
