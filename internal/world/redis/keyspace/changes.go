package keyspace

import (
	"maps"
	"slices"
	"strconv"
	"strings"
)

// Notice is a keyspace event.
type Notice struct {
	ID
	Event string
}

// removalEvents are the events after which a key no longer exists. After any other, it exists.
var removalEvents = []string{"del", "expired", "evicted", "rename_from", "move_from"}

// ByItself reports whether the key was removed without a command, by expiry or eviction.
func (n Notice) ByItself() bool { return n.Event == "expired" || n.Event == "evicted" }

// change is a command that has run, with the events that it caused.
type change struct {
	Command
	ks     Space
	events []Notice
	reply  string // empty unless it can be inferred
}

// Apply applies a command and the events that it caused, in order, and returns the reply if it can be
// inferred from them. A write without an event had no effect. The events always determine whether a key
// exists; its owners are known only if the command is in [effects].
func (ks Space) Apply(c Command, events []Notice) (reply string) {
	ch := &change{Command: c, ks: ks, events: events}
	switch act := effects[c.Name]; {
	case act != nil && len(c.Args) > 1:
		act(ch)
	case slices.Contains(overwriting, c.Name):
		ch.markOther(false)
	default:
		ch.markOther(true)
	}
	for _, n := range events {
		if slices.Contains(removalEvents, n.Event) {
			if ch.last(n.ID) == n.Event {
				delete(ks, n.ID)
			}
		} else if ks[n.ID] == nil {
			ks[n.ID] = &Key{Kind: Other}
		}
	}
	return ch.reply
}

// id returns the ID of the key in argument at.
func (c *change) id(at int) ID {
	if at >= len(c.Args) {
		return ID{DB: c.DB}
	}
	return ID{DB: c.DB, Name: c.Args[at]}
}

// last returns the last event on a key, or "".
func (c *change) last(id ID) string {
	for _, n := range slices.Backward(c.events) {
		if n.ID == id {
			return n.Event
		}
	}
	return ""
}

// did reports whether the command caused the given event on a key.
func (c *change) did(event string, id ID) bool {
	return slices.Contains(c.events, Notice{ID: id, Event: event})
}

// effects models the effect on keys of every command that can store an owner. A test checks the table
// against the command list of each available server, and the modeled keys against the server's.
var effects = map[string]func(*change){
	"SET": onKey(set), "SETNX": onKey(set), "GETSET": onKey(set), "SETEX": onKey(set), "PSETEX": onKey(set),
	"MSET": setMany, "MSETNX": setMany, "APPEND": onKey(appendTo), "SETRANGE": onKey(setRange),
	"INCR": onKey(increment), "DECR": onKey(increment), "INCRBY": onKey(increment), "DECRBY": onKey(increment),
	"INCRBYFLOAT": onKey(increment), "INCREX": onKey(incrementUntil), "MSETEX": setManyUntil,

	"HSET": onHash(setFields), "HMSET": onHash(setFields), "HSETNX": onHash(setFields), "HSETEX": onHash(setFieldsUntil),
	"HINCRBY": onHash(incrementField), "HINCRBYFLOAT": onHash(incrementField),
	"HDEL": onHash(deleteFields), "HGETDEL": onHash(deleteFields), "HGETEX": onHash(expireFields),
	"HEXPIRE": onHash(expireFields), "HPEXPIRE": onHash(expireFields), "HEXPIREAT": onHash(expireFields),
	"HPEXPIREAT": onHash(expireFields), "HPERSIST": onHash(expireFields),

	"ZADD": onSorted(addMembers), "ZINCRBY": onSorted(addMembers), "ZREM": onSorted(removeMembers),
	"ZREMRANGEBYSCORE": onSorted(removeRange), "ZREMRANGEBYRANK": onSorted(removeRange), "ZREMRANGEBYLEX": onSorted(removeRange),
	"ZPOPMIN": pop, "ZPOPMAX": pop, "BZPOPMIN": pop, "BZPOPMAX": pop, "ZMPOP": pop, "BZMPOP": pop,
	"ZUNIONSTORE": combine, "ZINTERSTORE": combine, "ZDIFFSTORE": combine,

	"EXPIRE": onKey(expire), "PEXPIRE": onKey(expire), "EXPIREAT": onKey(expire), "PEXPIREAT": onKey(expire),
	"GETEX": onKey(expire), "PERSIST": onKey(expire), "DEL": remove, "UNLINK": remove, "GETDEL": remove,
	"DELEX": removeIf, "DELIFEQ": removeIf,
	"RENAME": rename, "RENAMENX": rename, "COPY": copyKey, "MOVE": move, "RESTORE": restore, "RESTORE-ASKING": restore,
}

// overwriting are the commands that replace a key with a value that has no owner and no TTL.
var overwriting = strings.Fields(`SORT BITOP SUNIONSTORE SINTERSTORE SDIFFSTORE ZRANGESTORE
	GEORADIUS GEORADIUSBYMEMBER GEOSEARCHSTORE`)

// onKey wraps the effect of a command that changes the key in its first argument. If the key had no
// event, the command was rejected.
func onKey(act func(k *Key, c *change)) func(*change) {
	return func(c *change) {
		id := c.id(1)
		last := c.last(id)
		c.answer(last != "")
		switch last {
		case "":
			if at, _ := c.until(); at != 0 && at <= c.Shown.UnixMilli() {
				c.reply = "" // Valkey executes it without an event for the command
			}
			return
		case "del": // the TTL had already passed
			return
		}
		k := c.ks[id]
		if k == nil {
			k = &Key{Kind: absent}
			c.ks[id] = k
		}
		act(k, c)
		if k.Kind == absent {
			k.Kind = Other
		}
	}
}

// onFields wraps the effect of a command that changes a hash or a sorted set. A key whose content is
// unknown stays unknown.
func onFields(holds Kind, act func(k *Key, c *change)) func(*change) {
	return onKey(func(k *Key, c *change) {
		if k.Kind == absent {
			k.Kind, k.Fields = holds, make(map[string]string)
		}
		if k.Kind == holds {
			act(k, c)
		}
	})
}

func onHash(act func(k *Key, c *change)) func(*change)   { return onFields(Hash, act) }
func onSorted(act func(k *Key, c *change)) func(*change) { return onFields(Sorted, act) }

// absent is the kind of a key before the command that creates it.
const absent Kind = -1

// answer has a command's replies for when it did and did not take effect.
type answer struct{ done, refused string }

var (
	orNil   = answer{done: "OK", refused: "nil"}
	orError = answer{done: "OK"}
	counts  = answer{done: "1", refused: "0"}

	answers = map[string]answer{
		"SET": orNil, "SETEX": orError, "PSETEX": orError, "MSET": orError, "RENAME": orError,
		"RESTORE": orError, "RESTORE-ASKING": orError,
		"SETNX": counts, "MSETNX": counts, "RENAMENX": counts, "COPY": counts, "MOVE": counts,
		"EXPIRE": counts, "PEXPIRE": counts, "EXPIREAT": counts, "PEXPIREAT": counts, "PERSIST": counts,
		"DELEX": counts, "DELIFEQ": counts, "MSETEX": counts, "HSETEX": counts,
	}
)

func (c *change) answer(done bool) {
	c.reply = answers[c.Name].refused
	if done {
		c.reply = answers[c.Name].done
	}
	isGet := func(option string) bool { return strings.EqualFold(option, "GET") }
	if c.Name == "SET" && slices.ContainsFunc(c.Args[min(3, len(c.Args)):], isGet) {
		c.reply = "" // the reply is the previous value
	}
}

func remove(c *change) {
	removed := 0
	for i := range c.Args[1:] {
		if c.did("del", c.id(i+1)) {
			removed++
			delete(c.ks, c.id(i+1))
		}
	}
	if c.Name != "GETDEL" {
		c.reply = strconv.Itoa(removed)
	}
}

// removeIf applies a conditional delete. The condition held if the key was deleted.
func removeIf(c *change) { c.answer(c.did("del", c.id(1))) }

// rename applies RENAME and RENAMENX, even to a key whose content is unknown.
func rename(c *change) {
	from, to := c.id(1), c.id(2)
	done := c.did("rename_to", to)
	c.answer(done)
	if !done {
		return
	}
	c.ks.put(to, c.ks[from])
	if from != to {
		delete(c.ks, from)
	}
}

// put stores a copy of k under id.
func (ks Space) put(id ID, k *Key) {
	if k == nil {
		k = &Key{Kind: Other}
	}
	ks[id] = k.clone()
}

func copyKey(c *change) {
	to := c.id(2)
	for i := 3; i+1 < len(c.Args); i++ {
		if n, err := strconv.Atoi(c.Args[i+1]); err == nil && strings.EqualFold(c.Args[i], "DB") {
			to.DB = n
		}
	}
	done := c.did("copy_to", to)
	c.answer(done)
	if done {
		c.ks.put(to, c.ks[c.id(1)])
	}
}

func move(c *change) {
	from := c.id(1)
	c.answer(false)
	for _, n := range c.events {
		if n.Event == "move_to" && n.Name == from.Name {
			c.ks.put(n.ID, c.ks[from])
			delete(c.ks, from)
			c.answer(true)
		}
	}
}

// restore applies RESTORE, which a slot migration uses to transfer a key.
func restore(c *change) {
	const ttlAt, payloadAt = 2, 3
	id := c.id(1)
	if len(c.Args) <= payloadAt || !c.did("restore", id) {
		return // it was refused
	}
	k, err := Undump(c.Args[payloadAt])
	if err != nil {
		k = &Key{Kind: Other}
	}
	if c.Args[ttlAt] != "0" {
		option := "PX"
		if slices.ContainsFunc(c.Args[payloadAt+1:], func(o string) bool { return strings.EqualFold(o, "ABSTTL") }) {
			option = "PXAT"
		}
		k.Expire = expiry(option, c.Args[ttlAt], c.Shown)
	}
	c.ks[id] = k
	c.answer(true)
}

// markOther applies any other command. Lists, sets, streams and bitmaps have no owner.
func (c *change) markOther(keepsTTL bool) {
	for _, n := range c.events {
		k := &Key{Kind: Other}
		if was := c.ks[n.ID]; was != nil && keepsTTL {
			k.Expire = was.Expire
		}
		c.ks[n.ID] = k
	}
}

// Swap applies c if it is a SWAPDB, which causes no events, and returns all keys of the two databases.
func (ks Space) Swap(c Command) []ID {
	const args = 3
	if c.Name != "SWAPDB" || len(c.Args) != args {
		return nil
	}
	a, errA := strconv.Atoi(c.Args[1])
	b, errB := strconv.Atoi(c.Args[2])
	if errA != nil || errB != nil || a == b {
		return nil
	}
	before, both := maps.Clone(ks), make(Space)
	for id, k := range before {
		if id.DB != a && id.DB != b {
			continue
		}
		to := ID{DB: a + b - id.DB, Name: id.Name}
		ks[to], both[to], both[id] = k, nil, nil
		if before[to] == nil {
			delete(ks, id)
		}
	}
	return SortedKeys(both)
}

// Wiped returns the keys that c deletes if it is a FLUSHALL or FLUSHDB, which cause no events.
func (ks Space) Wiped(c Command) []ID {
	all := c.Name == "FLUSHALL"
	if !all && c.Name != "FLUSHDB" || len(c.Args) > 2 || len(c.Args) == 2 && !isLazy(c.Args[1]) {
		return nil // not a flush, or one that the server rejects
	}
	return slices.DeleteFunc(SortedKeys(ks), func(id ID) bool { return !all && id.DB != c.DB })
}

func isLazy(option string) bool {
	return strings.EqualFold(option, "ASYNC") || strings.EqualFold(option, "SYNC")
}
