package process

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/internal/world/process/proxies"
)

// ForeignWrite is the error for a request that was kept from an existing server, because it may change more than the
// run's own keys.
type ForeignWrite struct {
	Command string
	// Key is empty if the command has none.
	Key string
}

// Error implements error.
func (f *ForeignWrite) Error() string {
	request := f.Command
	if f.Key != "" {
		request += fmt.Sprintf(" %.200q", f.Key)
	}
	return fmt.Sprintf("the lock sends %s, which was refused: on an existing server it may change only keys that "+
		"contain the name that it is given. Build its keys from that name, or use --on process", request)
}

// buildGuards starts a relay in front of each existing server, which ends the run at the first [ForeignWrite].
func (w *World) buildGuards() error {
	allow := func(args []string) bool {
		write := foreignWrite(args, w.cfg.KeyMark)
		if write != nil {
			w.lost(&cluster.Lost{What: "a request was refused", Err: write})
		}
		return write == nil
	}
	for i, server := range w.cfg.Existing {
		port := endpointOf(w.nodeNames[i], redisPort)
		guard := proxies.Guard{Addr: server.Addr, TLS: server.Options(server.Addr).TLSConfig, Allow: allow}
		relay, err := guard.Start("guard of "+port, w.host, w.lost)
		if err != nil {
			return err
		}
		w.portRelays[port] = relay
	}
	return nil
}

// harmless are the commands and subcommands that change no data. All others count as writes, also the unknown ones.
var harmless = strings.Fields(`
	HELLO AUTH SELECT PING ECHO QUIT RESET INFO ROLE TIME COMMAND READONLY READWRITE WAIT WAITAOF
	MULTI EXEC DISCARD WATCH UNWATCH SUBSCRIBE UNSUBSCRIBE PSUBSCRIBE PUNSUBSCRIBE SSUBSCRIBE SUNSUBSCRIBE PUBSUB
	CLIENT|ID CLIENT|INFO CLIENT|LIST CLIENT|SETNAME CLIENT|GETNAME CLIENT|SETINFO CLIENT|TRACKING CLIENT|CACHING
	CLIENT|MAINT_NOTIFICATIONS CLIENT|CAPA CLIENT|NO-EVICT CLIENT|NO-TOUCH CLIENT|REPLY CONFIG|GET SCRIPT|LOAD
	SCRIPT|EXISTS CLUSTER|INFO CLUSTER|NODES CLUSTER|SLOTS CLUSTER|SHARDS SENTINEL|MASTERS MODULE|LIST ACL|WHOAMI
	GET MGET EXISTS TYPE TTL PTTL EXPIRETIME PEXPIRETIME STRLEN DIGEST KEYS SCAN DBSIZE EVAL_RO EVALSHA_RO FCALL_RO
	HGET HMGET HGETALL HEXISTS HLEN HKEYS HVALS LLEN LINDEX LRANGE SCARD SISMEMBER SMEMBERS
	ZCARD ZCOUNT ZRANK ZSCORE ZRANGE ZRANGEBYSCORE XLEN XRANGE XREVRANGE XREAD`)

// literalCall matches a call in a script whose first two arguments are whole string literals.
var literalCall = regexp.MustCompile(`\.p?call\s*\(\s*['"](\w+)['"]\s*(?:,\s*['"]([^'"]*)['"]\s*)?[,)]`)

// foreignWrite returns nil if a request changes only keys that contain the mark.
func foreignWrite(args []string, mark string) *ForeignWrite {
	name, rest := strings.ToUpper(args[0]), args[1:]
	if write := foreignLiteral(name, rest); write != nil {
		return write
	}
	if isHarmless(name, rest) {
		return nil
	}
	isOwn := func(key string) bool { return strings.Contains(key, mark) }
	keys := keyArguments(name, rest)
	for _, key := range keys {
		if !isOwn(key) {
			return &ForeignWrite{name, key}
		}
	}
	if !slices.ContainsFunc(rest, isOwn) {
		return &ForeignWrite{Command: name}
	}
	return nil
}

func isHarmless(name string, rest []string) bool {
	hasHarmlessSubcommand := len(rest) > 0 && slices.Contains(harmless, name+"|"+strings.ToUpper(rest[0]))
	return hasHarmlessSubcommand || slices.Contains(harmless, name)
}

// foreignLiteral returns a write to a key that is spelled out in the request's script, or nil.
func foreignLiteral(name string, rest []string) *ForeignWrite {
	if name != "EVAL" && name != "SCRIPT" {
		return nil
	}
	for _, call := range literalCall.FindAllStringSubmatch(strings.Join(rest, " "), -1) {
		command, key := strings.ToUpper(call[1]), call[2]
		if key != "" && command != "PUBLISH" && !isHarmless(command, []string{key}) {
			return &ForeignWrite{"a script with " + command, key}
		}
	}
	return nil
}

// keyArguments returns the arguments that name keys. For a message, or a script that declares no key, that is none.
func keyArguments(name string, rest []string) (keys []string) {
	span := func(from, count int) []string {
		from = min(from, len(rest))
		return rest[from : from+min(max(count, 0), len(rest)-from)]
	}
	numberAt := func(i int) int {
		n, _ := strconv.Atoi(strings.Join(span(i, 1), "")) // the server rejects anything else
		return n
	}
	firstOfPairs := func(pairs []string) []string {
		for pair := range slices.Chunk(pairs, 2) {
			keys = append(keys, pair[0])
		}
		return keys
	}
	switch name {
	case "PUBLISH", "SPUBLISH":
		return nil
	case "EVAL", "EVALSHA", "FCALL", "BLMPOP", "BZMPOP":
		return span(2, numberAt(1))
	case "LMPOP", "ZMPOP":
		return span(1, numberAt(0))
	case "DEL", "UNLINK":
		return rest
	case "MSET", "MSETNX":
		return firstOfPairs(rest)
	case "MSETEX":
		return firstOfPairs(span(1, 2*numberAt(0)))
	case "BLPOP", "BRPOP", "BZPOPMIN", "BZPOPMAX":
		return span(0, len(rest)-1)
	case "RENAME", "RENAMENX", "COPY", "SMOVE", "LMOVE", "BLMOVE", "RPOPLPUSH", "BRPOPLPUSH":
		return span(0, 2)
	case "XGROUP", "BITOP":
		return span(1, 1)
	case "XREADGROUP":
		first := slices.IndexFunc(rest, func(word string) bool { return strings.EqualFold(word, "STREAMS") }) + 1
		return span(first, (len(rest)-first)/2)
	}
	return span(0, 1)
}
