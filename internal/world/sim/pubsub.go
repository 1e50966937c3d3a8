package sim

import (
	"slices"
	"strconv"
	"strings"
)

// channelKind is one of Redis's three kinds of Pub/Sub channels.
type channelKind byte

const (
	channels channelKind = iota // SUBSCRIBE
	patterns                    // PSUBSCRIBE
	shards                      // SSUBSCRIBE
)

// channelKindOf derives the kind from a command's name.
func channelKindOf(name string) channelKind {
	switch {
	case strings.HasPrefix(name, "P") && name != "PUBLISH":
		return patterns
	case strings.HasPrefix(name, "SS"), strings.HasPrefix(name, "SUN"), strings.HasPrefix(name, "SP"):
		return shards
	}
	return channels
}

// subscription is a connection's subscription to a channel or pattern. A node keeps subscriptions in
// order of creation, and delivers messages in that order.
type subscription struct {
	by   channelKind
	name string
	s    *nodeSession
}

// subscriptionsOf returns the names of a session's subscriptions of the given kinds.
func (n *node) subscriptionsOf(s *nodeSession, by ...channelKind) (names []string) {
	for _, sub := range n.subscriptions {
		if sub.s == s && slices.Contains(by, sub.by) {
			names = append(names, sub.name)
		}
	}
	return names
}

// inSubscribedMode reports whether a connection is restricted to Pub/Sub commands. That applies to
// subscribers in RESP2, where a message cannot be distinguished from a reply.
func (n *node) inSubscribedMode(s *nodeSession) bool {
	return !s.peer.Resp3 && len(n.subscriptions) > 0 && len(n.subscriptionsOf(s, channels, patterns, shards)) > 0
}

// subscribedModeCommands are the commands allowed in subscribed mode.
var subscribedModeCommands = map[string]bool{
	"SUBSCRIBE": true, "PSUBSCRIBE": true, "SSUBSCRIBE": true, "UNSUBSCRIBE": true, "PUNSUBSCRIBE": true, "SUNSUBSCRIBE": true,
	"PING": true, "QUIT": true, "RESET": true,
}

const errSubscribedMode = "': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context"

func (n *node) subscribe(peer *replyWriter, args []string, _ bool) {
	name, s := strings.ToUpper(args[0]), n.session
	by := channelKindOf(name)
	if by == shards && s.executing {
		fail(peer, "ERR SSUBSCRIBE isn't allowed for a DENY BLOCKING client")
		return
	}
	for _, channel := range args[1:] {
		if !slices.Contains(n.subscriptions, subscription{by, channel, s}) {
			n.subscriptions = append(n.subscriptions, subscription{by, channel, s})
			s.hasState.Store(true)
			s.listened.Store(true)
			n.world.subscribed.Store(true)
			if report := n.world.cfg.OnSubscribe; report != nil {
				report(s.client)
			}
		}
		n.confirm(peer, name, &channel)
	}
}

func (n *node) unsubscribe(peer *replyWriter, args []string, _ bool) {
	name, s := strings.ToUpper(args[0]), n.session
	by, leave := channelKindOf(name), args[1:]
	if len(leave) == 0 {
		leave = n.subscriptionsOf(s, by)
	}
	for _, channel := range leave {
		n.subscriptions = slices.DeleteFunc(n.subscriptions, func(x subscription) bool { return x == subscription{by, channel, s} })
		n.confirm(peer, name, &channel)
	}
	if len(leave) == 0 {
		n.confirm(peer, name, nil)
	}
}

// confirm writes the reply for one channel of a SUBSCRIBE or UNSUBSCRIBE, with the subscription count.
func (n *node) confirm(peer *replyWriter, name string, channel *string) {
	count := len(n.subscriptionsOf(n.session, channels, patterns))
	if channelKindOf(name) == shards {
		count = len(n.subscriptionsOf(n.session, shards))
	}
	writePushLen(peer, 3)
	peer.WriteBulk(strings.ToLower(name))
	if channel == nil {
		peer.WriteNull()
	} else {
		peer.WriteBulk(*channel)
	}
	peer.WriteInt(count)
}

func writePushLen(peer *replyWriter, n int) {
	if peer.Resp3 {
		peer.WritePushLen(n)
		return
	}
	peer.WriteLen(n)
}

func (n *node) publishCommand(peer *replyWriter, args []string, _ bool) {
	peer.WriteInt(n.publish(channelKindOf(strings.ToUpper(args[0])), args[1], args[2]))
}

// publish sends a message to all subscribers and returns their number.
func (n *node) publish(by channelKind, channel, message string) (receivers int) {
	for _, sub := range n.subscriptions {
		if sub.by == by && sub.name == channel {
			word := "message"
			if by == shards {
				word = "smessage"
			}
			n.push(sub.s, word, channel, message)
			receivers++
		}
	}
	for _, sub := range n.subscriptions {
		if by == channels && sub.by == patterns && matches(sub.name, channel) {
			n.push(sub.s, "pmessage", sub.name, channel, message)
			receivers++
		}
	}
	return receivers
}

// push sends a push message. The session whose request is running gets it after the reply.
func (n *node) push(to *nodeSession, words ...string) {
	mark := "*"
	if to.peer.Resp3 {
		mark = ">"
	}
	b := []byte(mark + strconv.Itoa(len(words)) + "\r\n")
	for _, w := range words {
		b = append(b, "$"+strconv.Itoa(len(w))+"\r\n"+w+"\r\n"...)
	}
	n.pushRaw(to, b)
}

func (n *node) pushRaw(to *nodeSession, b []byte) {
	if to == n.session {
		n.deferredPushes.Write(b)
		return
	}
	n.post(outputChunk{to: to, b: b})
}

func (n *node) pubsub(peer *replyWriter, args []string, _ bool) {
	sub, by := strings.ToUpper(args[1]), channels
	if rest, ok := strings.CutPrefix(sub, "SHARD"); ok {
		by, sub = shards, rest
	}
	count := map[string]int{}
	for _, s := range n.subscriptions {
		if s.by == by {
			count[s.name]++
		}
	}
	switch {
	case sub == "HELP":
		n.unsimulated(peer, "PUBSUB HELP")
	case sub == "NUMPAT":
		var all []string
		for _, s := range n.subscriptions {
			if s.by == patterns {
				all = append(all, s.name)
			}
		}
		peer.WriteInt(len(distinct(all)))
	case sub == "NUMSUB":
		peer.WriteLen(2 * len(args[2:]))
		for _, name := range args[2:] {
			peer.WriteBulk(name)
			peer.WriteInt(count[name])
		}
	default:
		var names []string
		for _, s := range n.subscriptions {
			if s.by == by && (len(args) < 3 || matches(args[2], s.name)) {
				names = append(names, s.name)
			}
		}
		writeList(peer, distinct(names))
	}
}

// matches reports whether s matches a Redis glob pattern: * ? [a-c] [^a], with \ as the escape.
func matches(pattern, s string) bool {
	for len(pattern) > 0 {
		switch pattern[0] {
		case '*':
			for i := 0; i <= len(s); i++ {
				if matches(pattern[1:], s[i:]) {
					return true
				}
			}
			return false
		case '[':
			if s == "" {
				return false
			}
			ok, rest := inClass(pattern[1:], s[0])
			if !ok {
				return false
			}
			pattern, s = rest, s[1:]
			continue
		case '\\':
			if len(pattern) > 1 {
				pattern = pattern[1:]
			}
		case '?':
			if s == "" {
				return false
			}
			pattern, s = pattern[1:], s[1:]
			continue
		}
		if s == "" || s[0] != pattern[0] {
			return false
		}
		pattern, s = pattern[1:], s[1:]
	}
	return s == ""
}

// inClass matches c against the character class after an opening bracket, and returns the pattern after
// the closing one. An unclosed class extends to the end of the pattern.
func inClass(class string, c byte) (ok bool, rest string) {
	not := strings.HasPrefix(class, "^")
	if not {
		class = class[1:]
	}
	for ; len(class) > 0 && class[0] != ']'; class = class[1:] {
		low := class[0]
		if low == '\\' && len(class) > 1 {
			class = class[1:]
			ok = ok || class[0] == c
			continue
		}
		high := low
		if len(class) > 2 && class[1] == '-' {
			high = class[2]
			class = class[2:]
		}
		ok = ok || min(low, high) <= c && c <= max(low, high)
	}
	if class != "" {
		class = class[1:]
	}
	return ok != not, class
}
