package sim

import "strings"

// fieldHandler returns the handler of a command for the expiry of hash fields, or nil.
func fieldHandler(name string) dataHandler {
	switch name {
	case "HEXPIRE", "HPEXPIRE", "HEXPIREAT", "HPEXPIREAT":
		return (*node).hExpire
	case "HTTL", "HPTTL", "HEXPIRETIME", "HPEXPIRETIME":
		return (*node).hTTL
	case "HPERSIST":
		return (*node).hPersist
	case "HSETEX":
		return (*node).hSetEx
	case "HGETEX":
		return (*node).hGetEx
	case "HGETDEL":
		return (*node).hGetDel
	}
	return nil
}

// The replies for a single field.
const (
	fieldAbsent     = -2
	fieldPersistent = -1
	fieldRefused    = 0
	fieldChanged    = 1
	fieldDeleted    = 2
)

// rejectsHash writes an error if a key is no hash, or else if there is a problem, and reports whether it has.
func (n *node) rejectsHash(peer *replyWriter, key, problem string) bool {
	if kind := n.db.Type(key); kind != "" && kind != "hash" {
		problem = errWrongType
	}
	if problem != "" {
		fail(peer, problem)
	}
	return problem != ""
}

// expireField gives an existing field a deadline, and returns the event. A deadline that is not in the
// future deletes the field.
func (n *node) expireField(key, field string, at int64) (event string) {
	if at <= n.wall().UnixMilli() {
		n.removeField(key, field)
		return "hdel"
	}
	n.setFieldDeadline(key, field, at)
	return "hexpire"
}

func (n *node) hExpire(peer *replyWriter, args []string) {
	key, name := args[1], upper(args[0])
	unit := "EX"
	if name[1] == 'P' {
		unit = "PX"
	}
	if strings.HasSuffix(name, "AT") {
		unit += "AT"
	}
	at, problem := n.fieldDeadline(name, unit, args[2])
	var r fieldRequest
	if problem == "" {
		r, problem = n.parseFieldRequest(args, 3, hExpireSyntax)
	}
	if n.rejectsHash(peer, key, problem) {
		return
	}
	event := ""
	peer.WriteLen(len(r.list))
	for _, field := range r.list {
		was, expires := n.db.fieldDeadlines[key][field]
		isLater, isEarlier := expires && at > was, !expires || at < was
		switch {
		case !n.hasField(key, field):
			peer.WriteInt(fieldAbsent)
		case r.has("NX") && expires, r.has("XX") && !expires, r.has("GT") && !isLater, r.has("LT") && !isEarlier:
			peer.WriteInt(fieldRefused)
		default:
			event = n.expireField(key, field, at)
			peer.WriteInt(map[string]int{"hexpire": fieldChanged, "hdel": fieldDeleted}[event])
		}
	}
	if event != "" {
		n.changedFields(key, event)
	}
}

// hTTL implements HTTL, HPTTL, HEXPIRETIME and HPEXPIRETIME. Redis rounds seconds up here, unlike for a key.
func (n *node) hTTL(peer *replyWriter, args []string) {
	key, name := args[1], upper(args[0])
	fields, problem := plainFields(args)
	if n.rejectsHash(peer, key, problem) {
		return
	}
	peer.WriteLen(len(fields))
	for _, field := range fields {
		at, expires := n.db.fieldDeadlines[key][field]
		left := at - n.wall().UnixMilli()
		if strings.HasSuffix(name, "TTL") {
			at = left
		}
		switch {
		case !n.hasField(key, field), expires && left <= 0:
			peer.WriteInt(fieldAbsent)
		case !expires:
			peer.WriteInt(fieldPersistent)
		case name[1] == 'P':
			peer.WriteInt(int(at))
		default:
			peer.WriteInt(int((at + 999) / 1000))
		}
	}
}

func (n *node) hPersist(peer *replyWriter, args []string) {
	key := args[1]
	fields, problem := plainFields(args)
	if n.rejectsHash(peer, key, problem) {
		return
	}
	hasChanged := false
	peer.WriteLen(len(fields))
	for _, field := range fields {
		switch {
		case !n.hasField(key, field):
			peer.WriteInt(fieldAbsent)
		case n.db.fieldDeadlines[key][field] == 0:
			peer.WriteInt(fieldPersistent)
		default:
			n.setFieldDeadline(key, field, 0)
			hasChanged = true
			peer.WriteInt(fieldChanged)
		}
	}
	if hasChanged {
		n.changed(key, "hpersist")
	}
}

// hSetEx implements HSETEX, which sets all of its fields or none.
func (n *node) hSetEx(peer *replyWriter, args []string) {
	key := args[1]
	r, problem := n.parseFieldRequest(args, 2, hSetExSyntax)
	if problem != "" { // Redis checks the arguments of this command before the type
		fail(peer, problem)
		return
	}
	if n.rejectsHash(peer, key, "") {
		return
	}
	if !n.allowsFields(key, r) {
		peer.WriteInt(0)
		return
	}
	for i := 0; i < len(r.list); i += 2 {
		n.db.HSet(key, r.list[i], r.list[i+1])
		if r.expiry != "KEEPTTL" {
			n.setFieldDeadline(key, r.list[i], 0)
		}
	}
	n.changed(key, "hset")
	if r.setsDeadline() {
		event := ""
		for i := 0; i < len(r.list); i += 2 {
			event = n.expireField(key, r.list[i], r.deadline)
		}
		n.changedFields(key, event)
	}
	peer.WriteInt(1)
}

// allowsFields reports whether the conditions of an HSETEX hold.
func (n *node) allowsFields(key string, r fieldRequest) bool {
	if exists := n.db.Exists(key); r.has("NX") && exists || r.has("XX") && !exists {
		return false
	}
	for i := 0; i < len(r.list); i += 2 {
		if exists := n.hasField(key, r.list[i]); r.has("FNX") && exists || r.has("FXX") && !exists {
			return false
		}
	}
	return true
}

func (n *node) hGetEx(peer *replyWriter, args []string) {
	key := args[1]
	r, problem := n.parseFieldRequest(args, 2, hGetExSyntax)
	if n.rejectsHash(peer, key, problem) {
		return
	}
	event := ""
	peer.WriteLen(len(r.list))
	for _, field := range r.list {
		exists := n.hasField(key, field)
		writeValue(peer, n.db.HGet(key, field), exists)
		switch {
		case exists && r.setsDeadline():
			event = n.expireField(key, field, r.deadline)
		case r.expiry == "PERSIST" && n.db.fieldDeadlines[key][field] != 0:
			n.setFieldDeadline(key, field, 0)
			event = "hpersist"
		}
	}
	if event != "" {
		n.changedFields(key, event)
	}
}

func (n *node) hGetDel(peer *replyWriter, args []string) {
	key := args[1]
	fields, problem := plainFields(args)
	if n.rejectsHash(peer, key, problem) {
		return
	}
	hasDeleted := false
	peer.WriteLen(len(fields))
	for _, field := range fields {
		exists := n.hasField(key, field)
		writeValue(peer, n.db.HGet(key, field), exists)
		if exists {
			n.removeField(key, field)
			hasDeleted = true
		}
	}
	if hasDeleted {
		n.changedFields(key, "hdel")
	}
}
