package process

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"

	"github.com/holdfast-io/holdfast/core/cluster"
	"github.com/holdfast-io/holdfast/internal/world/process/proxies"
	"github.com/holdfast-io/holdfast/internal/world/redis/resp"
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
		"contain the name that it is given, in the given database, and with commands that can change nothing else. "+
		"Build its keys from that name, or use --on process", request)
}

// buildGuards starts a relay in front of each existing server, which ends the run at the first [ForeignWrite] or
// [Denial].
func (w *World) buildGuards() error {
	refuse := func(err error) { w.lost(&cluster.Lost{What: "a request was refused", Err: err}) }
	for i, server := range w.cfg.Existing {
		port := endpointOf(w.nodeNames[i], redisPort)
		guard := guardKeys(server, w.cfg.KeyMark, refuse)
		relay, err := guard.Start("guard of "+port, w.host, w.lost)
		if err != nil {
			return err
		}
		w.portRelays[port] = relay
	}
	return nil
}

// guardKeys returns a guard that lets clients change only the keys that contain the mark, in the server's database.
func guardKeys(server Existing, mark string, refuse func(error)) *proxies.Guard {
	scripts := newScriptGuard(mark)
	return &proxies.Guard{
		Addr: server.Addr, TLS: server.Options(server.Addr).TLSConfig,
		Prepare: func(conn net.Conn) error {
			err := server.logIn(conn)
			if reply, ok := errors.AsType[resp.Error](err); ok { // other failures are for the health checks to judge
				refuse(cmp.Or(refusalIn(string(reply)), fmt.Errorf("log in to %s: %w", server.Addr, err)))
			}
			return err
		},
		Allow: func(args []string) []string {
			if write := foreignWrite(args, mark, server.DB); write != nil {
				refuse(write)
				return nil
			}
			return scripts.rewrite(args)
		},
		AllowError: func(line []byte) []byte {
			if deniedLabel.Match(line) {
				return []byte("+OK\r\n")
			}
			if err := refusalIn(string(line)); err != nil {
				refuse(err)
				return nil
			}
			return line
		},
	}
}

// refusalIn returns the [ForeignWrite] or the [Denial] that an error reply reports, or nil.
func refusalIn(reply string) error {
	if write := refusedInScript(reply); write != nil {
		return write
	}
	if denial := denialIn(reply); denial != nil {
		return denial
	}
	return nil
}

// harmless are the commands and subcommands that change no data.
var harmless = strings.Fields(`
	HELLO AUTH PING ECHO QUIT INFO ROLE TIME COMMAND READONLY READWRITE WAIT WAITAOF
	MULTI EXEC DISCARD WATCH UNWATCH SUBSCRIBE UNSUBSCRIBE PSUBSCRIBE PUNSUBSCRIBE SSUBSCRIBE SUNSUBSCRIBE PUBSUB
	CLIENT|ID CLIENT|INFO CLIENT|LIST CLIENT|SETNAME CLIENT|GETNAME CLIENT|SETINFO CLIENT|TRACKING CLIENT|CACHING
	CLIENT|MAINT_NOTIFICATIONS CLIENT|CAPA CLIENT|NO-EVICT CLIENT|NO-TOUCH CLIENT|REPLY CONFIG|GET SCRIPT|LOAD
	SCRIPT|EXISTS CLUSTER|INFO CLUSTER|NODES CLUSTER|SLOTS CLUSTER|SHARDS SENTINEL|MASTERS MODULE|LIST ACL|WHOAMI
	GET MGET EXISTS TYPE TTL PTTL EXPIRETIME PEXPIRETIME STRLEN DIGEST KEYS SCAN DBSIZE EVAL_RO EVALSHA_RO FCALL_RO
	HGET HMGET HGETALL HEXISTS HLEN HKEYS HVALS LLEN LINDEX LRANGE SCARD SISMEMBER SMEMBERS
	ZCARD ZCOUNT ZRANK ZSCORE ZRANGE ZRANGEBYSCORE XLEN XRANGE XREVRANGE XREAD`)

// onFirstKey are the commands that can change only their first argument. A command that is neither here, nor harmless,
// nor in [keySpans] is refused, because it may write anywhere, as SORT, MOVE and COPY can.
var onFirstKey = strings.Fields(`
	SET SETNX SETEX PSETEX GETSET GETDEL GETEX DELEX DELIFEQ APPEND SETRANGE GETRANGE SETBIT GETBIT BITCOUNT BITFIELD
	INCR INCRBY INCRBYFLOAT DECR DECRBY EXPIRE PEXPIRE EXPIREAT PEXPIREAT PERSIST TOUCH DUMP RESTORE
	HSET HSETNX HMSET HDEL HINCRBY HINCRBYFLOAT HSTRLEN HSCAN HRANDFIELD HSETEX HGETEX HGETDEL HPERSIST
	HEXPIRE HPEXPIRE HEXPIREAT HPEXPIREAT HTTL HPTTL HEXPIRETIME HPEXPIRETIME
	LPUSH RPUSH LPUSHX RPUSHX LPOP RPOP LREM LSET LTRIM LINSERT LPOS SADD SREM SPOP SMISMEMBER SRANDMEMBER SSCAN
	ZADD ZREM ZINCRBY ZPOPMIN ZPOPMAX ZREMRANGEBYSCORE ZREMRANGEBYRANK ZREMRANGEBYLEX ZMSCORE ZSCAN ZLEXCOUNT
	ZREVRANK ZREVRANGE ZREVRANGEBYSCORE ZRANGEBYLEX ZREVRANGEBYLEX ZRANDMEMBER
	SINTER SUNION SDIFF SINTERSTORE SUNIONSTORE SDIFFSTORE ZINTERSTORE ZUNIONSTORE ZDIFFSTORE ZRANGESTORE
	XADD XDEL XTRIM XACK XCLAIM XAUTOCLAIM XPENDING PFADD`)

// foreignWrite returns nil if a request changes only keys that contain the mark, in the given database.
func foreignWrite(args []string, mark string, database int) *ForeignWrite {
	name, rest := strings.ToUpper(args[0]), args[1:]
	if write := unguardedScript(name, rest); write != nil {
		return write
	}
	selectsDatabase := name == "SELECT" && slices.Equal(rest, []string{strconv.Itoa(database)})
	resetsToDatabase := name == "RESET" && database == 0
	if selectsDatabase || resetsToDatabase || isHarmless(name, rest) {
		return nil
	}
	isOwn := func(key string) bool { return strings.Contains(key, mark) }
	keys := keyArguments(name, rest)
	for _, key := range keys {
		if !isOwn(key) {
			return &ForeignWrite{name, key}
		}
	}
	if !isKnownWrite(name) || !slices.ContainsFunc(rest, isOwn) {
		return &ForeignWrite{Command: name}
	}
	return nil
}

// isKnownWrite reports whether [keyArguments] returns all keys that a command can change.
func isKnownWrite(name string) bool {
	_, hasSpan := keySpans[name]
	isSpecial := name == "PUBLISH" || name == "SPUBLISH" || name == "XREADGROUP"
	return hasSpan || isSpecial || slices.Contains(onFirstKey, name)
}

func isHarmless(name string, rest []string) bool {
	hasHarmlessSubcommand := len(rest) > 0 && slices.Contains(harmless, name+"|"+strings.ToUpper(rest[0]))
	return hasHarmlessSubcommand || slices.Contains(harmless, name)
}

// keySpan locates the keys among the arguments that follow a command's name.
type keySpan struct {
	// first and last are indexes. A negative last counts from the end, where -1 is the last argument.
	first, last, step int
	// isCounted is true if the argument before the first key is the number of keys, which replaces last.
	isCounted bool
}

// keySpans has the commands whose keys are not just their first argument.
var keySpans = func() map[string]keySpan {
	spans := map[string]keySpan{}
	for names, span := range map[string]keySpan{
		"EVAL EVALSHA BLMPOP BZMPOP":    {first: 2, step: 1, isCounted: true},
		"LMPOP ZMPOP":                   {first: 1, step: 1, isCounted: true},
		"MSETEX":                        {first: 1, step: 2, isCounted: true},
		"DEL UNLINK":                    {last: -1, step: 1},
		"MSET MSETNX":                   {last: -1, step: 2},
		"BLPOP BRPOP BZPOPMIN BZPOPMAX": {last: -2, step: 1},
		"XGROUP BITOP":                  {first: 1, last: 1, step: 1},

		"RENAME RENAMENX SMOVE LMOVE BLMOVE RPOPLPUSH BRPOPLPUSH": {last: 1, step: 1},
	} {
		for name := range strings.FieldsSeq(names) {
			spans[name] = span
		}
	}
	return spans
}()

// keyArguments returns the arguments that name keys. For a message, or a script that declares no key, that is none.
// ownscripts.lua does the same for the commands of a script.
func keyArguments(name string, rest []string) (keys []string) {
	span, isListed := keySpans[name]
	switch {
	case name == "PUBLISH", name == "SPUBLISH":
		return nil
	case name == "XREADGROUP":
		first := slices.IndexFunc(rest, func(word string) bool { return strings.EqualFold(word, "STREAMS") }) + 1
		return rest[first:][:(len(rest)-first)/2]
	case !isListed:
		return rest[:min(len(rest), 1)]
	case span.isCounted && span.first <= len(rest):
		count, _ := strconv.Atoi(rest[span.first-1]) // the server rejects anything else
		span.last = span.first + min(max(count, 0), len(rest))*span.step - 1
	case span.last < 0:
		span.last += len(rest)
	}
	for i := span.first; i <= span.last && i < len(rest); i += span.step {
		keys = append(keys, rest[i])
	}
	return keys
}
