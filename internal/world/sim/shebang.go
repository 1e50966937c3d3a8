package sim

import (
	"errors"
	"strconv"
	"strings"
)

// scriptFlags are the flags that a script declares in its first line:
//
//	#!lua flags=no-writes,allow-stale
type scriptFlags uint8

const (
	declared scriptFlags = 1 << iota // the script has a shebang line, possibly without flags
	noWrites
	allowOOM
	allowStale
	noCluster
	allowCrossSlots
)

var scriptFlagNames = map[string]scriptFlags{
	"no-writes": noWrites, "allow-oom": allowOOM, "allow-stale": allowStale, "no-cluster": noCluster,
	"allow-cross-slot-keys": allowCrossSlots,
}

func (f scriptFlags) has(flag scriptFlags) bool { return f&flag != 0 }

// shebang parses a script's shebang line. The body keeps that line's newline, to preserve line numbers.
func shebang(source string) (flags scriptFlags, body string, err error) {
	if !strings.HasPrefix(source, "#!") {
		return 0, source, nil
	}
	end := strings.IndexByte(cString(source), '\n')
	if end < 0 {
		return 0, "", errors.New("ERR Invalid script shebang")
	}
	words, ok := splitWords(source[:end])
	switch {
	case !ok || len(words) == 0:
		return 0, "", errors.New("ERR Invalid engine in script shebang")
	case words[0] != "#!lua":
		return 0, "", errors.New("ERR Unexpected engine in script shebang: " + words[0])
	}
	flags = declared
	for _, word := range words[1:] {
		names, ok := strings.CutPrefix(word, "flags=")
		if !ok {
			return 0, "", errors.New("ERR Unknown lua shebang option: " + word)
		}
		if names == "" {
			continue
		}
		for name := range strings.SplitSeq(names, ",") {
			flag, ok := scriptFlagNames[name]
			if !ok {
				return 0, "", errors.New("ERR Unexpected flag in script shebang: " + name)
			}
			flags |= flag
		}
	}
	return flags, source[end:], nil
}

// splitWords splits a line at unquoted spaces. ok is false if a quotation is not closed or is not
// followed by a space.
func splitWords(line string) (words []string, ok bool) {
	const space, end = " \n\r\t\v\f", " \n\r\t"
	for line = strings.TrimLeft(line, space); line != ""; line = strings.TrimLeft(line, space) {
		var word strings.Builder
		for line != "" && strings.IndexByte(end, line[0]) < 0 {
			mark := line[0]
			if mark != '"' && mark != '\'' {
				word.WriteByte(mark)
				line = line[1:]
				continue
			}
			inner, rest, closed := quoted(line[1:], mark)
			if !closed || rest != "" && strings.IndexByte(space, rest[0]) < 0 {
				return nil, false
			}
			word.WriteString(inner)
			line = rest
		}
		words = append(words, word.String())
	}
	return words, true
}

// quoted reads up to the closing quote. Double quotes support C escapes.
func quoted(s string, mark byte) (inner, rest string, closed bool) {
	var out strings.Builder
	for i := 0; i < len(s); i++ {
		switch {
		case s[i] == mark:
			return out.String(), s[i+1:], true
		case s[i] == '\\' && mark == '\'' && i+1 < len(s) && s[i+1] == '\'':
			i++
			out.WriteByte('\'')
		case s[i] == '\\' && mark == '"' && i+1 < len(s):
			char, size := escape(s[i+1:])
			out.WriteByte(char)
			i += size
		default:
			out.WriteByte(s[i])
		}
	}
	return "", "", false
}

// escape reads what follows a backslash.
func escape(s string) (char byte, size int) {
	if len(s) > 2 && s[0] == 'x' {
		if n, err := strconv.ParseUint(s[1:3], 16, 8); err == nil {
			return byte(n), 3
		}
	}
	if i := strings.IndexByte("nrtba", s[0]); i >= 0 {
		return "\n\r\t\b\a"[i], 1
	}
	return s[0], 1
}
