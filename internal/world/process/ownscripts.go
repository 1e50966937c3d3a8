package process

import (
	"crypto/sha1" //nolint:gosec // Redis names scripts by this hash
	_ "embed"
	"encoding/hex"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"
)

// Only the server knows the keys that a script computes. So every script is sent with a preamble that checks its
// commands. An ACL user would do that too, but creating one changes the server, and managed servers forbid it.

//go:embed ownscripts.lua
var preambleSource string

// absentScript is the hash of no script.
var absentScript = strings.Repeat("0", 2*sha1.Size)

// scriptGuard adds the preamble to the scripts for one server.
type scriptGuard struct {
	preamble string
	// sources has the scripts that clients have sent, by their hashes. The server may have others, but does not show
	// their text, so they count as absent.
	sources sync.Map
}

func newScriptGuard(mark string) *scriptGuard {
	var b strings.Builder
	b.WriteString("local redis, server, pcall, xpcall = (function(mark, harmless, onFirstKey, spans, denials) ")
	for line := range strings.Lines(preambleSource) { // one line, so that errors keep their line numbers
		code, _, _ := strings.Cut(line, "--")
		b.WriteString(strings.TrimSpace(code) + " ")
	}
	fmt.Fprintf(&b, "end)(%q, ' %s ', ' %s ', {", mark, strings.Join(harmless, " "), strings.Join(onFirstKey, " "))
	for _, name := range slices.Sorted(maps.Keys(keySpans)) {
		span := keySpans[name]
		fmt.Fprintf(&b, "%s = {%d, %d, %d, %t}, ", name, span.first, span.last, span.step, span.isCounted)
	}
	b.WriteString("}, {")
	for _, phrase := range permissionErrors {
		fmt.Fprintf(&b, "%q, ", phrase)
	}
	return &scriptGuard{preamble: b.String() + "}); "}
}

// rewrite returns the request to send in place of a client's.
func (g *scriptGuard) rewrite(args []string) []string {
	if len(args) < 2 {
		return args
	}
	switch name := strings.ToUpper(args[0]); {
	case name == "EVAL":
		g.remember(args[1])
		return slices.Concat([]string{name, g.withPreamble(args[1])}, args[2:])
	case name == "EVALSHA":
		if source, isKnown := g.sources.Load(strings.ToLower(args[1])); isKnown {
			return slices.Concat([]string{"EVAL", g.withPreamble(source.(string))}, args[2:])
		}
		return slices.Concat([]string{name, absentScript}, args[2:])
	case name == "SCRIPT" && strings.EqualFold(args[1], "LOAD") && len(args) == 3:
		g.remember(args[2]) // it is sent as it is, because the client needs its hash
	case name == "SCRIPT" && strings.EqualFold(args[1], "EXISTS"):
		args = slices.Clone(args)
		for i := 2; i < len(args); i++ {
			if _, isKnown := g.sources.Load(strings.ToLower(args[i])); !isKnown {
				args[i] = absentScript
			}
		}
	}
	return args
}

func (g *scriptGuard) remember(source string) {
	g.sources.Store(fmt.Sprintf("%x", sha1.Sum([]byte(source))), source) //nolint:gosec // see the import
}

func (g *scriptGuard) withPreamble(source string) string {
	start := 0
	if strings.HasPrefix(source, "#!") { // the line of flags must stay the first
		start = strings.IndexByte(source, '\n') + 1
	}
	return source[:start] + g.preamble + source[start:]
}

// globalAccess matches the names through which a script can reach the original redis.call.
var globalAccess = regexp.MustCompile(`\b(?:_G|getfenv|loadstring)\b|\bload\s*\(`)

// unguardedScript returns an error for a request with code that the preamble cannot check, or nil.
func unguardedScript(name string, rest []string) *ForeignWrite {
	source := ""
	switch {
	case name == "FCALL" && len(rest) > 0:
		return &ForeignWrite{name, rest[0]}
	case name == "EVAL" && len(rest) > 0:
		source = rest[0]
	case name == "SCRIPT" && len(rest) > 1:
		source = rest[1]
	}
	if found := globalAccess.FindString(source); found != "" {
		return &ForeignWrite{Command: "a script that uses " + strings.TrimRight(found, "( \t\r\n")}
	}
	return nil
}

// scriptRefusal matches the error of the preamble, which has a command and a key in hexadecimal.
var scriptRefusal = regexp.MustCompile(`holdfast refuses <((?:[0-9a-f]{2})*)> <((?:[0-9a-f]{2})*)>`)

// refusedInScript returns the write that an error reply reports, or nil.
func refusedInScript(reply string) *ForeignWrite {
	found := scriptRefusal.FindStringSubmatch(reply)
	if found == nil {
		return nil
	}
	command, _ := hex.DecodeString(found[1]) // it has matched
	key, _ := hex.DecodeString(found[2])
	return &ForeignWrite{"a script with " + string(command), string(key)}
}
