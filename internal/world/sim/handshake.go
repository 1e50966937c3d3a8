package sim

import (
	"slices"
	"strings"
)

// This file has the connection management commands. A node has one user, without a password, unless
// [Config.AnyPassword] is set.

const errWrongPass = "WRONGPASS invalid username-password pair or user is disabled."

// hello implements HELLO, with which clients choose a protocol.
func (n *node) hello(peer *replyWriter, args []string, _ bool) {
	version := int64(0)
	if len(args) > 1 {
		var ok bool
		if version, ok = integer(args[1]); !ok {
			fail(peer, "ERR Protocol version is not an integer or out of range")
			return
		}
		if version != 2 && version != 3 {
			fail(peer, "NOPROTO unsupported protocol version")
			return
		}
	}
	user, name := "default", peer.ClientName
	for i := 2; i < len(args); i++ {
		problem, more := "", len(args)-1-i
		switch word := strings.ToUpper(args[i]); {
		case word == "AUTH" && more >= 2:
			user = args[i+1]
			i += 2
		case word == "SETNAME" && more >= 1:
			i++
			name, problem = args[i], attributeError("Client names", args[i])
		default:
			problem = "ERR Syntax error in HELLO option '" + cString(args[i]) + "'"
		}
		if problem != "" {
			fail(peer, problem)
			return
		}
	}
	if user != "default" && !n.world.cfg.AnyPassword {
		fail(peer, errWrongPass)
		return
	}
	peer.ClientName = name
	if version != 0 {
		peer.Resp3 = version == 3
	}
	n.introduce(peer)
}

// introduce writes the reply to HELLO.
func (n *node) introduce(peer *replyWriter) {
	role, proto := "master", 2
	if n.replica {
		role = "replica"
	}
	if peer.Resp3 {
		proto = 3
	}
	var modules []any
	if !n.isOld() {
		modules = append(modules, mapReply{"name", "vectorset", "ver", 1, "path", "", "args", []any{}})
	}
	writeReply(peer, mapReply{
		"server", "redis", "version", n.version().text, "proto", proto, "id", n.session.id,
		"mode", "standalone", "role", role, "modules", modules,
	})
}

// attributeError returns the error for a value that CLIENT LIST could not show, or "".
func attributeError(attribute, value string) string {
	if strings.ContainsFunc(value, func(r rune) bool { return r < '!' || r > '~' }) {
		return "ERR " + attribute + " cannot contain spaces, newlines or special characters."
	}
	return ""
}

// setAttribute sets an attribute of a connection and writes the reply, or returns an error message.
func setAttribute(peer *replyWriter, field *string, attribute, value string) (problem string) {
	if problem = attributeError(attribute, value); problem == "" {
		*field = value
		peer.WriteOK()
	}
	return problem
}

// setInfo implements CLIENT SETINFO.
func (s *nodeSession) setInfo(peer *replyWriter, attribute, value string) (problem string) {
	switch upper(attribute) {
	case "LIB-NAME":
		return setAttribute(peer, &s.libName, attribute, value)
	case "LIB-VER":
		return setAttribute(peer, &s.libVersion, attribute, value)
	}
	return "ERR Unrecognized option '" + cString(attribute) + "'"
}

func (n *node) auth(peer *replyWriter, args []string, _ bool) {
	switch {
	case len(args) > 3:
		fail(peer, errSyntax)
	case n.world.cfg.AnyPassword:
		peer.WriteOK()
	case len(args) == 2:
		fail(peer, "ERR AUTH <password> called without any password configured for the default user. Are you sure your configuration is correct?")
	case args[1] != "default":
		fail(peer, errWrongPass)
	default:
		peer.WriteOK()
	}
}

// reset implements RESET, which restores a connection's initial state.
func (n *node) reset(peer *replyWriter, _ []string, _ bool) {
	s := n.session
	n.untrack(s)
	s.endTransaction()
	n.subscriptions = slices.DeleteFunc(n.subscriptions, func(x subscription) bool { return x.s == s })
	s.db, peer.Resp3, peer.ClientName = 0, false, ""
	peer.WriteInline("RESET")
}

// client implements CLIENT.
func (n *node) client(peer *replyWriter, args []string, _ bool) {
	problem := ""
	switch sub := strings.ToUpper(args[1]); sub {
	case "ID":
		peer.WriteInt(n.session.id)
	case "TRACKING":
		n.track(peer, args)
	case "TRACKINGINFO":
		n.trackingInfo(peer)
	case "CACHING":
		n.cache(peer, args)
	case "GETREDIR": // redirection is not simulated
		peer.WriteInt(map[bool]int{false: -1}[n.session.tracking.on])
	case "GETNAME":
		writeValue(peer, peer.ClientName, peer.ClientName != "")
	case "SETNAME":
		problem = setAttribute(peer, &peer.ClientName, "Client names", args[2])
	case "SETINFO":
		problem = n.session.setInfo(peer, args[2], args[3])
	case "NO-EVICT", "NO-TOUCH": // clients are never evicted, and keys not by their last use
		if !strings.EqualFold(args[2], "ON") && !strings.EqualFold(args[2], "OFF") {
			problem = errSyntax
			break
		}
		peer.WriteOK()
	case "INFO":
		peer.WriteVerbatim(n.clientInfo(n.session))
	case "LIST":
		n.clientList(peer, args)
	case "KILL":
		n.clientKill(peer, args)
	case "UNBLOCK":
		n.unblock(peer, args)
	default:
		n.unsimulated(peer, "CLIENT "+sub)
	}
	if problem != "" {
		fail(peer, problem)
	}
}

// unblock implements CLIENT UNBLOCK.
func (n *node) unblock(peer *replyWriter, args []string) {
	withError := len(args) == 4 && strings.EqualFold(args[3], "ERROR")
	id, ok := integer(args[2])
	switch {
	case len(args) > 4 || len(args) == 4 && !withError && !strings.EqualFold(args[3], "TIMEOUT"):
		fail(peer, "ERR CLIENT UNBLOCK reason should be TIMEOUT or ERROR")
		return
	case !ok:
		fail(peer, errInteger)
		return
	}
	i := slices.IndexFunc(n.waiting, func(w *waiter) bool { return int64(w.s.id) == id })
	if i < 0 {
		peer.WriteInt(0)
		return
	}
	called, w := n.called, n.waiting[i]
	n.called = nil
	n.answer(w, func(peer *replyWriter) {
		if withError {
			fail(peer, "UNBLOCKED client unblocked via CLIENT UNBLOCK")
		} else {
			w.writeFinalReply(peer)
		}
	})
	n.called = called
	peer.WriteInt(1)
}
