package redislua

import (
	"errors"
	"fmt"
	"regexp"
	"strings"

	lua "github.com/yuin/gopher-lua"
	"github.com/yuin/gopher-lua/parse"
)

// vmErrorRewrites maps gopher-lua's runtime errors to the messages of Redis's Lua, which would also name
// the variable.
var vmErrorRewrites = []struct {
	pattern *regexp.Regexp
	words   string
}{
	{regexp.MustCompile(`attempt to index a non-table object\((\w+)\) with key '(?s:.*)'$`), "attempt to index a $1 value"},
	{regexp.MustCompile(`cannot perform concat operation between (?:string|number) and (\w+)$`), "attempt to concatenate a $1 value"},
	{regexp.MustCompile(`cannot perform concat operation between (\w+) and \w+$`), "attempt to concatenate a $1 value"},
	{regexp.MustCompile(`cannot perform \w+ operation between number and (\w+)$`), "attempt to perform arithmetic on a $1 value"},
	{regexp.MustCompile(`cannot perform \w+ operation between (\w+) and \w+$`), "attempt to perform arithmetic on a $1 value"},
	{regexp.MustCompile(`lua callstack overflow$`), "stack overflow"},
	{regexp.MustCompile(`__unm undefined$`), "attempt to perform arithmetic on a nil value"},
	{regexp.MustCompile(`__len undefined$`), "attempt to get length of a nil value"},
	{regexp.MustCompile(`bad argument #(\d+) to (\w+) \((.*)\)$`), "bad argument #$1 to '$2' ($3)"},
	{regexp.MustCompile(`for statement init must be a number$`), "'for' initial value must be a number"},
	{regexp.MustCompile(`for statement (limit|step) must be a number$`), "'for' $1 must be a number"},
}

// Words rewrites a gopher-lua error message as Redis's Lua would phrase it.
func Words(msg string) string {
	for _, w := range vmErrorRewrites {
		if w.pattern.MatchString(msg) {
			return w.pattern.ReplaceAllString(msg, w.words)
		}
	}
	if before, types, ok := strings.Cut(msg, "attempt to compare "); ok {
		if a, b, _ := strings.Cut(types, " with "); a == b {
			return before + "attempt to compare two " + a + " values"
		}
	}
	return msg
}

// compileError formats a syntax error as Lua does, as far as the parser provides the details.
func compileError(err error, script, name string) error {
	var syntax *parse.Error
	var other *lua.CompileError
	switch {
	case errors.As(err, &syntax) && syntax.Pos.Line == parse.EOF:
		return fmt.Errorf("%s:%d: unexpected symbol near '<eof>'", name, 1+strings.Count(script, "\n"))
	case errors.As(err, &syntax) && syntax.Token != "":
		return fmt.Errorf("%s:%d: unexpected symbol near '%s'", name, syntax.Pos.Line, syntax.Token)
	case errors.As(err, &syntax):
		return fmt.Errorf("%s:%d: %s", name, syntax.Pos.Line, syntax.Message)
	case errors.As(err, &other):
		return fmt.Errorf("%s:%d: %s", name, other.Line, other.Message)
	}
	return err
}
