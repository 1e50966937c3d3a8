package hashfields

import (
	"slices"
	"strconv"
	"strings"
)

// use is what the commands of one request do with a hash.
type use struct {
	named []string
	// written are the fields that get a value. claimed get it only if they are absent, and counted by an increment.
	written, claimed, counted []string
	// isWhole is true if a command names no field. It surveys the hash if it reads all fields, as the acquire of a
	// lock does whose holders are the fields.
	isWhole, surveys, mayChangeAll bool
}

var (
	surveying = []string{"HLEN", "HKEYS", "HVALS", "HGETALL", "HSCAN", "HRANDFIELD", "EXISTS"}
	harmless  = []string{"TYPE", "TTL", "PTTL", "WATCH"}
)

func useOf(key string, commands [][]string) (u use) {
	for _, args := range commands {
		if !slices.Contains(args[1:], key) {
			continue
		}
		name := strings.ToUpper(args[0])
		c := Parse(name, args)
		switch {
		case c.Fields == nil:
			surveys := slices.Contains(surveying, name)
			u.isWhole, u.surveys = true, u.surveys || surveys
			u.mayChangeAll = u.mayChangeAll || !surveys && !slices.Contains(harmless, name)
		case args[1] == key:
			u.add(name, c)
		}
	}
	if u.named == nil && !u.isWhole {
		u.isWhole, u.mayChangeAll = true, true
	}
	return u
}

func (u *use) add(name string, c Call) {
	u.named = append(u.named, c.Fields...)
	if c.Values != nil {
		u.written = append(u.written, c.Fields...)
	}
	if name == "HSETNX" || c.Has("FNX") {
		u.claimed = append(u.claimed, c.Fields...)
	}
	if name == "HINCRBY" {
		u.counted = append(u.counted, c.Fields...)
	}
}

// Join returns some fields in the form of history.Server.Expiring.
func Join(fields []string) (joined string) {
	for _, field := range fields {
		joined += strconv.Quote(field)
	}
	return joined
}

// Split is the inverse of [Join].
func Split(joined string) (fields []string) {
	for {
		quoted, err := strconv.QuotedPrefix(joined)
		if err != nil {
			return fields
		}
		field, _ := strconv.Unquote(quoted) // it has just been parsed
		fields, joined = append(fields, field), joined[len(quoted):]
	}
}
