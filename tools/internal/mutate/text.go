package mutate

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// rule replaces a match of its pattern.
type rule struct {
	change      string
	pattern     *regexp.Regexp
	replacement string
}

func newRule(change, pattern, replacement string) rule {
	return rule{change, regexp.MustCompile("(?m)" + pattern), replacement}
}

var luaRules = []rule{
	newRule("true", `\b(if|elseif) .*? then`, "$1 true then"),
	newRule("false", `\b(if|elseif) .*? then`, "$1 false then"),
	newRule("accept any value", ` == ARGV\[\d\]`, ""),
	newRule("drop NX", `(?i), ?['"]NX['"]`, ""),
	newRule("drop the TTL", `(?i), ?['"]PX(AT)?['"], ?ARGV\[\d\]`, ""),
	newRule("count in seconds", `(?i)(['"])PX(AT)?['"]`, "${1}EX$2$1"),
	newRule("count in seconds", `(?i)(['"])p(expire(at)?)['"]`, "$1$2$1"),
	newRule("skip the write", `(?i)redis\.p?call\(['"](del|pexpire|pexpireat)['"][^)]*\)`, "tonumber(1)"),
	newRule("return 1", `\breturn (0|-\d)\b`, "return 1"),
}

// languages has the rules for source that needs no build, by the extension of its files.
var languages = map[string][]rule{
	".py": {
		newRule("true", `^( +(el)?if) .*:$`, "$1 True:"),
		newRule("false", `^( +(el)?if) .*:$`, "$1 False:"),
		newRule("invert", `\bif not bool\(`, "if bool("),
		newRule("invert", `return (True|False)$`, "return not $1"),
		newRule("delete", `^( +)(raise|self\.[\w.]+ = .*[^(]|[\w.]+\(.*\))$`, "${1}pass"),
		newRule("halve", `\* 1000\b`, "* 500"),
		newRule("triple", `\* 1000\b`, "* 3000"),
		newRule("drop NX", `, nx=True`, ""),
		newRule("drop the TTL", `, px=\w+`, ""),
	},
	".js": {
		newRule("true", `\bif ?\((.*)\)( ?\{?)$`, "if (true)$2"),
		newRule("false", `\bif ?\((.*)\)( ?\{?)$`, "if (false)$2"),
		newRule("delete", `^([ \t]+)\w[\w.]*(\+\+| \+?= [^{\n]*|\([^{\n]*\));$`, "$1;"),
		newRule("add", ` - (\w+)`, " + $1"),
		newRule("zero", ` ([+-]) (drift|ttl|1|2)\b`, " $1 0"),
	},
}

// edit replaces a part of a text.
type edit struct {
	start, end  int
	replacement string
	// code is the line that it changes.
	code, change string
}

func (e edit) apply(text string) string { return text[:e.start] + e.replacement + text[e.end:] }

var commentLine = regexp.MustCompile(`^(--|//|#)`)

// edits returns an edit for each match of each rule outside of comments.
func edits(text string, rules []rule) (all []edit) {
	for _, r := range rules {
		for _, match := range r.pattern.FindAllStringSubmatchIndex(text, -1) {
			start, end := match[0], match[1]
			lineStart := strings.LastIndexByte(text[:end], '\n') + 1
			line, _, _ := strings.Cut(text[lineStart:], "\n")
			code := strings.Join(strings.Fields(line), " ")
			if !commentLine.MatchString(code) {
				replacement := string(r.pattern.ExpandString(nil, r.replacement, text, match))
				all = append(all, edit{start, end, replacement, code, r.change})
			}
		}
	}
	return all
}

// Variant is a source file with one change.
type Variant struct {
	Name, Source string
}

// declarationLine matches the start of a method or a script in Python, or of a function or a script in JavaScript.
var declarationLine = regexp.MustCompile(
	`(?m)^(?:    def (\w+)|    (\w+) = """|(?:const |function |\w+\.prototype\.)(\w+))`,
)

// Variants returns the mutants of a file in Python or JavaScript, and of the Lua scripts in it. The declarations
// named in skip stay as they are.
func Variants(path, source string, skip []string) (all []Variant) {
	names := uniqueNames{}
	for _, e := range edits(source, slices.Concat(languages[filepath.Ext(path)], luaRules)) {
		declaration := ""
		for _, match := range declarationLine.FindAllStringSubmatch(source[:e.end], -1) {
			declaration = strings.Join(match[1:], "")
		}
		if !slices.Contains(skip, declaration) {
			all = append(all, Variant{names.next(declaration, e.code, e.change), e.apply(source)})
		}
	}
	return all
}
