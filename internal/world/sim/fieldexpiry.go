package sim

import (
	"maps"
	"slices"
)

// A field of a hash can have a deadline of its own. As a key does, it exists up to and including its last
// millisecond. Few locks use this, so all work here is skipped while a database has no such deadline.

// setFieldDeadline sets a field's deadline in wall-clock milliseconds, or removes it if at is 0.
func (n *node) setFieldDeadline(key, field string, at int64) {
	db := n.db
	if at == 0 {
		delete(db.fieldDeadlines[key], field)
		if len(db.fieldDeadlines[key]) == 0 {
			delete(db.fieldDeadlines, key)
		}
		return
	}
	if db.fieldDeadlines == nil {
		db.fieldDeadlines = map[string]map[string]int64{}
	}
	if db.fieldDeadlines[key] == nil {
		db.fieldDeadlines[key] = map[string]int64{}
	}
	db.fieldDeadlines[key][field] = at
	n.world.expiresFields.Store(true)
}

// removeField deletes a field, and its hash if that is then empty.
func (n *node) removeField(key, field string) {
	n.db.HDel(key, field)
	n.setFieldDeadline(key, field, 0)
	if left, _ := n.db.HKeys(key); len(left) == 0 { // an absent key has no fields either
		n.remove(key)
	}
}

// changedFields reports an event of a hash, and the deletion of the hash if no field is left.
func (n *node) changedFields(key, event string) {
	n.changed(key, event)
	if !n.db.Exists(key) {
		n.changed(key, "del")
	}
}

// dropFieldDeadlines removes the deadlines of the fields that miniredis has just overwritten or deleted.
func (n *node) dropFieldDeadlines(name string, args []string) {
	step := 0
	switch {
	case name == "HDEL":
		step = 1
	case (name == "HSET" || name == "HMSET") && len(args)%2 == 0:
		step = 2
	default:
		return
	}
	for i := 2; i < len(args); i += step {
		n.setFieldDeadline(args[1], args[i], 0)
	}
}

// overdueFields returns the fields of a hash whose deadline is before ms, in order.
func (n *node) overdueFields(key string, ms int64) (due []string) {
	for field, at := range n.db.fieldDeadlines[key] {
		if at < ms {
			due = append(due, field)
		}
	}
	slices.Sort(due)
	return due
}

// expireFieldsDue removes the expired fields of the selected database.
func (n *node) expireFieldsDue(ms int64) {
	for _, key := range slices.Sorted(maps.Keys(n.db.fieldDeadlines)) {
		due := n.overdueFields(key, ms)
		if due == nil {
			continue
		}
		for _, field := range due {
			n.removeField(key, field)
		}
		n.traceExpiredFields(key, due)
		n.changedFields(key, "hexpired")
		n.written = append(n.written, n.id(key))
	}
}

// nextFieldDeadline returns the earliest deadline of a field, or limit if none is before that.
func (db *database) nextFieldDeadline(limit int64) int64 {
	for _, fields := range db.fieldDeadlines {
		for _, at := range fields {
			limit = min(limit, at)
		}
	}
	return limit
}
