package sim

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/alicebob/miniredis/v2"
)

// databaseCount is Redis's default number of databases.
const databaseCount = 16

// database is one of a node's numbered databases.
type database struct {
	*miniredis.RedisDB
	number    int
	deadlines map[string]int64 // key -> wall clock in ms
	streams   map[string]*stream
	watchers  map[string][]*nodeSession
	context   any // miniredis's state for a connection that has selected it
	// fieldDeadlines has the deadlines of hash fields, by key and field. It is nil until there is one.
	fieldDeadlines map[string]map[string]int64
}

// keyID names a key of a node.
type keyID struct {
	db   int
	name string
}

// use selects the database on which commands operate.
func (n *node) use(number int) {
	if n.db != nil && n.db.number == number {
		return
	}
	i, known := slices.BinarySearchFunc(n.databases, number, func(db *database, number int) int { return db.number - number })
	if !known {
		n.databases = slices.Insert(n.databases, i, &database{
			RedisDB: n.m.DB(number), number: number, deadlines: map[string]int64{}, watchers: map[string][]*nodeSession{},
			streams: map[string]*stream{},
		})
	}
	n.db = n.databases[i]
}

// id returns the ID of a key in the selected database.
func (n *node) id(key string) keyID { return keyID{n.db.number, key} }

// ids appends the IDs of keys in the selected database to list.
func (n *node) ids(list []keyID, keys []string) []keyID {
	for _, key := range keys {
		list = append(list, n.id(key))
	}
	return list
}

// each selects each database that has been used, and calls f.
func (n *node) each(f func()) {
	was := n.db
	for _, db := range n.databases {
		n.db = db
		f()
	}
	n.db = was
}

// runMiniredis runs a command in miniredis, in the selected database.
func (n *node) runMiniredis(peer *replyWriter, args []string) {
	if n.db.context == nil && n.db.number != 0 {
		n.discardWriter.Ctx = nil // otherwise SELECT would change the context of the database that used it last
		n.commands().Dispatch(n.discardWriter.Peer, []string{"SELECT", fmt.Sprint(n.db.number)})
		n.db.context = n.discardWriter.Ctx
	}
	peer.Ctx = n.db.context
	n.commands().Dispatch(peer.Peer, args)
}

// selectDB implements SELECT. In a script, the selection ends with the script.
func (n *node) selectDB(peer *replyWriter, args []string, nested bool) {
	number, problem := databaseOf(args[1])
	if problem != "" {
		fail(peer, problem)
		return
	}
	n.use(number)
	if !nested {
		n.session.db = number
	}
	peer.WriteOK()
}

func databaseOf(s string) (number int, problem string) {
	v, ok := integer(s)
	switch {
	case !ok:
		return 0, errInteger
	case v != int64(int32(v)):
		return 0, fmt.Sprintf("ERR value is out of range, value must between %d and %d", math.MinInt32, math.MaxInt32)
	case v < 0 || v >= databaseCount:
		return 0, "ERR DB index is out of range"
	}
	return int(v), ""
}

// flush implements FLUSHALL and FLUSHDB.
func (n *node) flush(peer *replyWriter, args []string) {
	if len(args) > 2 || len(args) == 2 && !strings.EqualFold(args[1], "SYNC") && !strings.EqualFold(args[1], "ASYNC") {
		fail(peer, errSyntax)
		return
	}
	if strings.EqualFold(args[0], "FLUSHALL") {
		n.each(n.empty)
	} else {
		n.empty()
	}
	n.invalidateAll()
	peer.WriteOK()
}

// empty deletes all keys of the selected database. This sends no keyspace notifications, but counts as a
// change for WATCH.
func (n *node) empty() {
	for _, key := range n.db.Keys() {
		n.drop(key)
	}
}

// drop removes a key that no command names.
func (n *node) drop(key string) {
	n.remove(key)
	n.touch(key)
	n.isDirty = true
	n.called = append(n.called, n.id(key))
	n.written = append(n.written, n.id(key))
}

// move implements MOVE, which moves a key to another database unless it already exists there.
func (n *node) move(peer *replyWriter, args []string) {
	to, problem := databaseOf(args[2])
	if problem == "" && to == n.db.number {
		problem = "ERR source and destination objects are the same"
	}
	if problem != "" {
		fail(peer, problem)
		return
	}
	key := args[1]
	if !n.db.Exists(key) || n.existsIn(to, key) {
		peer.WriteInt(0)
		return
	}
	s := n.stateOf(key)
	n.remove(key)
	n.changed(key, "move_from")
	n.putIn(to, key, s, "move_to")
	peer.WriteInt(1)
}

func (n *node) existsIn(number int, key string) bool {
	was := n.db
	n.use(number)
	defer func() { n.db = was }()
	return n.db.Exists(key)
}

// putIn writes a key of another database.
func (n *node) putIn(number int, key string, s keyState, event string) {
	was := n.db
	n.use(number)
	n.put(key, s)
	n.called, n.written = append(n.called, n.id(key)), append(n.written, n.id(key))
	n.changed(key, event)
	n.db = was
}

// copyKey implements COPY.
func (n *node) copyKey(peer *replyWriter, args []string) {
	to, replace, problem := n.db.number, false, ""
	for i := 3; i < len(args) && problem == ""; i++ {
		switch word := strings.ToUpper(args[i]); {
		case word == "REPLACE":
			replace = true
		case word == "DB" && i+1 < len(args):
			i++
			to, problem = databaseOf(args[i])
		default:
			problem = errSyntax
		}
	}
	if problem == "" && to == n.db.number && args[1] == args[2] {
		problem = "ERR source and destination objects are the same"
	}
	switch {
	case problem != "":
		fail(peer, problem)
	case !n.db.Exists(args[1]) || !replace && n.existsIn(to, args[2]):
		peer.WriteInt(0)
	default:
		n.putIn(to, args[2], n.stateOf(args[1]), "copy_to")
		peer.WriteInt(1)
	}
}

// rename implements RENAME and RENAMENX.
func (n *node) rename(peer *replyWriter, args []string) {
	from, to, unless := args[1], args[2], strings.EqualFold(args[0], "RENAMENX")
	switch {
	case !n.db.Exists(from):
		fail(peer, errNoKey)
		return
	case unless && n.db.Exists(to):
		peer.WriteInt(0)
		return
	case from != to:
		s := n.stateOf(from)
		n.remove(from)
		n.put(to, s)
		n.changed(from, "rename_from")
		n.changed(to, "rename_to")
	}
	if unless {
		peer.WriteInt(1)
		return
	}
	peer.WriteOK()
}
