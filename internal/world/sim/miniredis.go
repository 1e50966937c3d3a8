package sim

import (
	"errors"
	"math"
	"strconv"
	"strings"
)

// miniredisCommands are the commands that are delegated to miniredis. With the corrections in
// [node.overrideMiniredis] they behave as in Redis; a test compares each with a real server. The other
// commands of miniredis are not simulated.
var miniredisCommands = map[string]bool{
	"APPEND": true, "DBSIZE": true, "ECHO": true, "GETBIT": true, "GETRANGE": true, "INCRBYFLOAT": true, "MGET": true, "QUIT": true, "RANDOMKEY": true,
	"SETBIT": true, "SETNX": true, "SETRANGE": true, "STRLEN": true, "TOUCH": true, "TYPE": true,
	"HDEL": true, "HEXISTS": true, "HGET": true, "HGETALL": true, "HINCRBYFLOAT": true, "HKEYS": true, "HLEN": true, "HMGET": true, "HMSET": true, "HRANDFIELD": true,
	"HSET": true, "HSETNX": true, "HSTRLEN": true, "HVALS": true,
	"LINDEX": true, "LINSERT": true, "LLEN": true, "LMOVE": true, "LMPOP": true, "LPOP": true, "LPOS": true, "LPUSH": true, "LPUSHX": true, "LRANGE": true, "LREM": true,
	"LSET": true, "LTRIM": true, "RPOP": true, "RPOPLPUSH": true, "RPUSH": true, "RPUSHX": true,
	"SADD": true, "SCARD": true, "SINTERCARD": true, "SISMEMBER": true, "SMEMBERS": true, "SMISMEMBER": true, "SMOVE": true, "SPOP": true,
	"SRANDMEMBER": true, "SREM": true,
	"ZADD": true, "ZCARD": true, "ZCOUNT": true, "ZINCRBY": true, "ZLEXCOUNT": true, "ZMPOP": true, "ZMSCORE": true, "ZPOPMAX": true, "ZPOPMIN": true, "ZRANDMEMBER": true,
	"ZRANGE": true, "ZRANGEBYLEX": true, "ZRANGEBYSCORE": true, "ZRANK": true, "ZREM": true, "ZREMRANGEBYLEX": true, "ZREMRANGEBYRANK": true, "ZREMRANGEBYSCORE": true,
	"ZREVRANGE": true, "ZREVRANGEBYLEX": true, "ZREVRANGEBYSCORE": true, "ZREVRANK": true, "ZSCORE": true,
}

// positive parses a non-negative integer.
func positive(s string) (int64, bool) {
	v, ok := integer(s)
	return v, ok && v >= 0
}

// float parses a floating-point number.
func float(s string) (float64, bool) {
	v, err := strconv.ParseFloat(s, 64)
	return v, err == nil || errors.Is(err, strconv.ErrRange)
}

const errPositive = "ERR value is out of range, must be positive"

// inResp3 runs a command whose reply has a different type in RESP3, which miniredis does not implement.
func (n *node) inResp3(peer *replyWriter, args []string) {
	n.scratch.Reset()
	n.scratchPeer.Resp3 = true
	n.runMiniredis(n.scratchPeer, args)
	n.scratchPeer.Flush()
	reply := n.scratch.String()
	if rest, list := strings.CutPrefix(reply, "*"); list && strings.EqualFold(args[0], "SPOP") {
		reply = "~" + rest
	} else if strings.HasPrefix(reply, "%") {
		reply = mapAsPairs(reply)
	}
	peer.WriteRaw(reply)
}

// mapAsPairs converts a map of strings to an array of pairs.
func mapAsPairs(reply string) string {
	size, rest, _ := strings.Cut(reply[1:], "\r\n")
	var out strings.Builder
	out.WriteString("*" + size + "\r\n")
	for rest != "" {
		var field, value string
		field, rest = inResp2(rest)
		value, rest = inResp2(rest)
		out.WriteString("*2\r\n" + field + value)
	}
	return out.String()
}

// overrideMiniredis answers a request that miniredis would handle differently from Redis, and reports
// whether it did.
func (n *node) overrideMiniredis(peer *replyWriter, name string, args []string) bool {
	problem := ""
	kind := n.db.Type(args[min(1, len(args)-1)])
	switch name {
	case "LINDEX", "LSET", "INCRBYFLOAT": // Redis checks the type first
		want := "list"
		if name == "INCRBYFLOAT" {
			want = "string"
		}
		switch {
		case kind != "" && kind != want:
			problem = errWrongType
		case kind == "" && name == "LSET":
			problem = errNoKey
		case kind == "" && name == "LINDEX":
			peer.WriteNull()
			return true
		case name == "INCRBYFLOAT":
			value, found, _ := n.load(peer, args[1])
			if _, ok := float(value); found && !ok { // Redis checks the value before the increment
				problem = "ERR value is not a valid float"
			}
		}
	case "LPOP", "RPOP", "SPOP", "ZPOPMIN", "ZPOPMAX":
		if len(args) < 3 {
			return false
		}
		_, ok := positive(args[2])
		switch {
		case len(args) > 3 && name[1:] == "POP" && name != "SPOP":
			problem = wrongArity(name)
		case len(args) > 3:
			problem = errSyntax
		case !ok:
			problem = errPositive
		}
	case "ZRANK", "ZREVRANK":
		if len(args) > 4 {
			problem = wrongArity(name)
		}
	case "HINCRBYFLOAT":
		problem = n.hashIncrError(args[1], args[2], args[3])
	case "GETRANGE":
		start, ok := integer(args[2])
		end, okEnd := integer(args[3])
		if ok && okEnd && start < 0 && end < 0 && start > end && (kind == "" || kind == "string") {
			peer.WriteBulk("")
			return true
		}
	case "SINTERCARD":
		i, keys := len(args)-2, len(keysOf(name, args))
		if _, ok := positive(args[i+1]); !ok && keys > 0 && i == 2+keys && strings.EqualFold(args[i], "LIMIT") {
			problem = "ERR LIMIT can't be negative"
		}
	}
	if problem != "" {
		fail(peer, problem)
	}
	return problem != ""
}

// hashIncrError returns the error of a HINCRBYFLOAT, or "" if there is none or miniredis reports it correctly.
func (n *node) hashIncrError(key, field, by string) string {
	v, ok := float(by)
	switch {
	case !ok:
		return ""
	case math.IsInf(v, 0) || math.IsNaN(v):
		return "ERR value is NaN or Infinity"
	case n.db.Type(key) != "hash" || !n.hasField(key, field):
		return ""
	}
	if _, ok := float(n.db.HGet(key, field)); !ok {
		return "ERR hash value is not a float"
	}
	return ""
}
