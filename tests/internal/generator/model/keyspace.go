package model

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/holdfast-io/holdfast/tests/internal/generator/program"
)

// keyspace implements the commands of Redis that the programs use. Its times are Unix milliseconds.
type keyspace struct {
	now     func() int64
	entries map[string]*entry
	// versions counts the writes and expiries of each key, for WATCH.
	versions map[string]int
}

// entry is a value of any type. An empty entry is a missing key.
type entry struct {
	// fields has the fields of a hash, or the members of a set with their scores. A string is the field "".
	fields map[string]string
	list   []string
	expiry int64
}

func newKeyspace(now func() int64) *keyspace {
	return &keyspace{now: now, entries: map[string]*entry{}, versions: map[string]int{}}
}

func (e *entry) size() int { return len(e.fields) + len(e.list) }

func (e *entry) head() string {
	if len(e.list) == 0 {
		return ""
	}
	return e.list[0]
}

func (e *entry) add(field, amount string) string {
	e.fields[field] = strconv.FormatInt(program.Number(e.fields[field])+program.Number(amount), 10)
	return e.fields[field]
}

func (k *keyspace) lookup(key string) *entry {
	e := k.entries[key]
	isGone := e == nil || (e.expiry > 0 && (e.expiry < k.now() || e.size() == 0))
	if isGone {
		e = &entry{fields: map[string]string{}}
		k.entries[key] = e
		k.versions[key]++
	}
	return e
}

func (k *keyspace) version(key string) int {
	k.lookup(key)
	return k.versions[key]
}

// script runs a step atomically.
func (k *keyspace) script(s program.Step, vars program.Vars) string {
	// The program has no variables with these names.
	vars["$clock"] = strconv.FormatInt(k.now(), 10)
	vars["$clockend"] = strconv.FormatInt(k.now()+program.Number(vars["$ttl"]), 10)
	k.run(s.First, vars)
	if s.Test != "" && !s.Accepts(k.run(s.Test, vars), vars) {
		return "0"
	}
	k.run(s.Then, vars)
	reply := "1"
	for _, words := range program.Expand(s.Reads, vars.Value) {
		reply += "\n" + k.execute(words[0], words[1], words[2:])
	}
	return reply
}

// run returns the reply to the last command.
func (k *keyspace) run(commands string, vars program.Vars) (reply string) {
	for _, words := range program.Expand(commands, vars.Value) {
		reply = k.execute(words[0], words[1], words[2:])
	}
	return reply
}

func boolean(b bool) string {
	if b {
		return "1"
	}
	return "0"
}

func (k *keyspace) execute(verb, key string, args []string) string {
	if verb == "KEYS" {
		return k.firstKey(strings.TrimSuffix(key, "*"))
	}
	e := k.lookup(key)
	switch verb {
	case "HVALS": // the programs keep at most one field in such a hash
		return strings.Join(slices.Collect(maps.Values(e.fields)), "")
	case "ZREMRANGEBYSCORE":
		removed := e.removeUpTo(args[1])
		k.versions[key] += removed
		return strconv.Itoa(removed)
	case "GET":
		return e.fields[""]
	case "HGET", "ZSCORE":
		return e.fields[args[0]]
	case "SISMEMBER", "HEXISTS":
		return boolean(e.fields[args[0]] != "")
	case "EXISTS":
		return boolean(e.size() > 0)
	case "ZCARD", "SCARD", "LLEN":
		return strconv.Itoa(e.size())
	case "LINDEX":
		return e.head()
	case "DEL":
		deleted := 0
		for _, name := range append(args, key) {
			deleted += min(k.lookup(name).size(), 1)
			delete(k.entries, name)
		}
		return strconv.Itoa(deleted)
	}
	k.versions[key]++
	return k.write(verb, e, args)
}

// firstKey returns a key with a prefix, or "".
func (k *keyspace) firstKey(prefix string) string {
	for _, key := range slices.Sorted(maps.Keys(k.entries)) {
		if strings.HasPrefix(key, prefix) && k.lookup(key).size() > 0 {
			return key
		}
	}
	return ""
}

// removeUpTo removes the members with a score up to a bound, or below it after "(". It returns their number.
func (e *entry) removeUpTo(bound string) int {
	digits, isExclusive := strings.CutPrefix(bound, "(")
	limit, before := program.Number(digits), e.size()
	if isExclusive {
		limit--
	}
	maps.DeleteFunc(e.fields, func(_, score string) bool { return program.Number(score) <= limit })
	return before - e.size()
}

// expiryOf returns the time that a command or an option of SET means with an amount.
func (k *keyspace) expiryOf(word, amount string) int64 {
	switch n := program.Number(amount); word {
	case "PX", "PEXPIRE":
		return k.now() + n
	case "EX", "EXPIRE":
		return k.now() + 1000*n
	case "EXAT", "EXPIREAT":
		return 1000 * n
	default:
		return n
	}
}

func (k *keyspace) write(verb string, e *entry, args []string) string {
	switch verb {
	case "SET":
		return k.set(e, args[0], args[1:])
	case "GETSET":
		return k.set(e, args[0], []string{"GET"})
	case "SETNX":
		return boolean(k.set(e, args[0], []string{"NX"}) != "")
	case "PEXPIRE", "PEXPIREAT", "EXPIRE", "EXPIREAT":
		e.expiry = k.expiryOf(verb, args[0])
		if args[0] == "0" { // the key does not last until the end of this millisecond
			e.expiry--
		}
		return boolean(e.size() > 0)
	case "INCR":
		return e.add("", "1")
	case "INCRBY":
		return e.add("", args[0])
	case "HINCRBY":
		return e.add(args[0], args[1])
	case "ZINCRBY":
		return e.add(args[1], args[0])
	case "RPUSH":
		e.list = append(e.list, args...)
		return strconv.Itoa(e.size())
	case "LPOP":
		head := e.head()
		e.list = e.list[min(e.size(), 1):]
		return head
	}
	before := e.size()
	e.changeMembers(verb, args)
	return strconv.Itoa(max(e.size()-before, before-e.size()))
}

func (k *keyspace) set(e *entry, value string, options []string) (reply string) {
	old := e.fields[""]
	if old == "" || !slices.Contains(options, "NX") {
		e.fields[""], e.expiry, reply = value, 0, "OK"
		for _, option := range []string{"PX", "PXAT", "EX", "EXAT"} {
			if i := slices.Index(options, option); i >= 0 {
				e.expiry = k.expiryOf(option, options[i+1])
			}
		}
	}
	if slices.Contains(options, "GET") {
		return old
	}
	return reply
}

// changeMembers runs a command whose reply is the number of members that it adds or removes.
func (e *entry) changeMembers(verb string, args []string) {
	switch verb {
	case "HSET", "HSETNX":
		for pair := range slices.Chunk(args, 2) {
			if verb == "HSET" || e.fields[pair[0]] == "" {
				e.fields[pair[0]] = pair[1]
			}
		}
	case "ZADD":
		score, member := args[len(args)-2], args[len(args)-1]
		if args[0] != "NX" || e.fields[member] == "" {
			e.fields[member] = score
		}
	case "SADD":
		e.fields[args[0]] = "1"
	case "HDEL", "ZREM", "SREM":
		maps.DeleteFunc(e.fields, func(field, _ string) bool { return slices.Contains(args, field) })
	case "LREM":
		e.list = slices.DeleteFunc(e.list, func(element string) bool { return element == args[1] })
	default:
		panic("model: there is no command " + verb)
	}
}
