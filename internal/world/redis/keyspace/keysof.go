package keyspace

import (
	"slices"
	"strconv"
	"strings"

	"github.com/redis/go-redis/v9"
)

// Positions are the positions of a command's keys, from the server's command table: the first, the last
// (counted from the end if negative), and the step between them.
type Positions struct{ first, last, step int }

// PositionsOf extracts the key positions from a server's command table.
func PositionsOf(table map[string]*redis.CommandInfo) map[string]Positions {
	all := make(map[string]Positions, len(table))
	for name, c := range table {
		all[strings.ToUpper(name)] = Positions{first: int(c.FirstKeyPos), last: int(c.LastKeyPos), step: int(c.StepCount)}
	}
	return all
}

// ParsePositions is like [PositionsOf], for the raw reply to COMMAND.
func ParsePositions(reply []any) map[string]Positions {
	all := make(map[string]Positions, len(reply))
	for _, entry := range reply {
		const nameAt, firstAt, lastAt, stepAt = 0, 3, 4, 5
		if fields, _ := entry.([]any); len(fields) > stepAt {
			number := func(at int) int { n, _ := fields[at].(int64); return int(n) }
			name, _ := fields[nameAt].(string)
			all[strings.ToUpper(name)] = Positions{first: number(firstAt), last: number(lastAt), step: number(stepAt)}
		}
	}
	return all
}

// numKeysIndex maps commands that take a numkeys argument to its position.
var numKeysIndex = map[string]int{
	"EVAL": 2, "EVALSHA": 2, "EVAL_RO": 2, "EVALSHA_RO": 2, "FCALL": 2, "FCALL_RO": 2,
	"ZUNION": 1, "ZINTER": 1, "ZDIFF": 1, "ZINTERCARD": 1, "SINTERCARD": 1, "LMPOP": 1, "ZMPOP": 1, "MSETEX": 1,
	"BLMPOP": 2, "BZMPOP": 2, "ZUNIONSTORE": 2, "ZINTERSTORE": 2, "ZDIFFSTORE": 2,
}

// KeysOf returns the keys among a command's arguments. For scripts these are the declared ones. The
// STORE destination of SORT and GEORADIUS is not included; the events name it.
func KeysOf(c Command, table map[string]Positions) []string {
	if at, ok := numKeysIndex[c.Name]; ok {
		return countedKeys(c, at)
	}
	switch c.Name {
	case "OBJECT", "MEMORY", "XINFO", "XGROUP": // a subcommand comes first
		return c.Args[min(2, len(c.Args)):min(3, len(c.Args))]
	}
	at, known := table[c.Name]
	if !known {
		at = Positions{first: 1, last: 1, step: 1}
	}
	last := at.last
	if last < 0 {
		last += len(c.Args)
	}
	if at.first < 1 || at.step < 1 {
		return nil
	}
	var keys []string
	for i := at.first; i <= last && i < len(c.Args); i += at.step {
		keys = append(keys, c.Args[i])
	}
	return keys
}

func countedKeys(c Command, at int) []string {
	if len(c.Args) <= at {
		return nil
	}
	n, err := strconv.Atoi(c.Args[at])
	if err != nil || n < 0 || n > len(c.Args)-at-1 {
		return nil
	}
	keys := c.Args[at+1 : at+1+n]
	if c.Name == "MSETEX" { // a value follows each key
		keys = nil
		for i := at + 1; len(keys) < n && i+1 < len(c.Args); i += 2 {
			keys = append(keys, c.Args[i])
		}
	}
	if strings.HasSuffix(c.Name, "STORE") {
		keys = slices.Concat(c.Args[1:2], keys)
	}
	return keys
}

// IsScript reports whether a command runs a script or a function.
func IsScript(name string) bool {
	return strings.HasPrefix(name, "EVAL") || strings.HasPrefix(name, "FCALL")
}
