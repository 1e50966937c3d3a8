package sim

import (
	"slices"
	"strconv"
	"strings"
)

// tracking is a connection's CLIENT TRACKING state. The server notifies the client when a key that it
// has read changes, so that the client can cache the key:
//
//	c1   GET k    v
//	c2   SET k w
//	c1   <- invalidate k      only once, unless c1 reads k again
type tracking struct {
	on     bool
	mode   string // OPTIN, OPTOUT or empty
	noloop bool   // no notifications for its own changes
	// caching is set by CLIENT CACHING, which inverts the mode's default for the next command.
	caching bool
}

// remembers reports whether the keys of the next read are tracked.
func (t *tracking) remembers() bool {
	return t.on && (t.mode != "OPTIN" || t.caching) && (t.mode != "OPTOUT" || !t.caching)
}

// remember records that a session, or a script that it runs, has read keys.
func (n *node) remember(s *nodeSession, c commandSpec, keys []string) {
	if s == nil || !s.tracking.remembers() || c.flags&reads == 0 {
		return
	}
	for _, key := range keys {
		if !slices.Contains(n.readers[key], s) {
			n.readers[key] = append(n.readers[key], s)
		}
	}
	s.hasState.Store(true)
}

// invalidate notifies the readers of a key that it has changed.
func (n *node) invalidate(key string) {
	readers := n.readers[key]
	delete(n.readers, key)
	for _, s := range readers {
		if s.tracking.on && !(s.tracking.noloop && s == n.session) {
			n.pushInvalid(s, "*1\r\n$"+strconv.Itoa(len(key))+"\r\n"+key+"\r\n")
		}
	}
}

// invalidateAll notifies all tracking clients that every key is invalid, as a flush does.
func (n *node) invalidateAll() {
	clear(n.readers)
	for _, s := range n.trackers {
		n.pushInvalid(s, "_\r\n")
	}
}

func (n *node) pushInvalid(to *nodeSession, keys string) {
	if to.peer.Resp3 { // RESP2 has no push messages
		n.pushRaw(to, []byte(">2\r\n$10\r\ninvalidate\r\n"+keys))
	}
}

// untrack turns tracking off for a session.
func (n *node) untrack(s *nodeSession) {
	if !s.tracking.on {
		return
	}
	s.tracking = tracking{}
	n.trackers = slices.DeleteFunc(n.trackers, func(x *nodeSession) bool { return x == s })
	for key, readers := range n.readers {
		n.readers[key] = slices.DeleteFunc(readers, func(x *nodeSession) bool { return x == s })
		if len(n.readers[key]) == 0 {
			delete(n.readers, key)
		}
	}
}

// track implements CLIENT TRACKING, without BCAST and REDIRECT.
func (n *node) track(peer *replyWriter, args []string) {
	s := n.session
	want := tracking{on: strings.EqualFold(args[2], "ON")}
	for _, option := range args[3:] {
		switch word := strings.ToUpper(option); word {
		case "NOLOOP":
			want.noloop = true
		case "OPTIN", "OPTOUT":
			if want.mode != "" && want.mode != word {
				fail(peer, "ERR You can't specify both OPTIN mode and OPTOUT mode")
				return
			}
			want.mode = word
		case "BCAST", "PREFIX", "REDIRECT":
			n.unsimulated(peer, "CLIENT TRACKING "+word)
			return
		default:
			fail(peer, errSyntax)
			return
		}
	}
	switch {
	case !want.on && !strings.EqualFold(args[2], "OFF"):
		fail(peer, errSyntax)
		return
	case !want.on:
		n.untrack(s)
	case s.tracking.mode != "" && want.mode != "" && s.tracking.mode != want.mode:
		fail(peer, "ERR You can't switch OPTIN/OPTOUT mode before disabling tracking for this client, and then re-enabling it with a different mode.")
		return
	default:
		if !s.tracking.on {
			n.trackers = append(n.trackers, s)
		}
		want.caching = s.tracking.caching // a CLIENT CACHING before this still counts
		s.tracking = want
		s.hasState.Store(true)
		s.listened.Store(true)
	}
	peer.WriteOK()
}

// trackingInfo implements CLIENT TRACKINGINFO.
func (n *node) trackingInfo(peer *replyWriter) {
	t := n.session.tracking
	flags, redirect := []string{"off"}, -1
	if t.on {
		flags, redirect = []string{"on"}, 0
	}
	if t.mode != "" {
		flags = append(flags, strings.ToLower(t.mode))
	}
	if t.caching {
		flags = append(flags, map[string]string{"OPTIN": "caching-yes", "OPTOUT": "caching-no"}[t.mode])
	}
	if t.noloop {
		flags = append(flags, "noloop")
	}
	peer.WriteMapLen(3)
	peer.WriteBulk("flags")
	peer.WriteSetLen(len(flags))
	for _, f := range flags {
		peer.WriteBulk(f)
	}
	peer.WriteBulk("redirect")
	peer.WriteInt(redirect)
	peer.WriteBulk("prefixes")
	peer.WriteLen(0)
}

// cache implements CLIENT CACHING.
func (n *node) cache(peer *replyWriter, args []string) {
	t := &n.session.tracking
	word := strings.ToUpper(args[2])
	mode := map[string]string{"YES": "OPTIN", "NO": "OPTOUT"}[word]
	switch {
	case !t.on:
		fail(peer, "ERR CLIENT CACHING can be called only when the client is in tracking mode with OPTIN or OPTOUT mode enabled")
	case mode == "":
		fail(peer, errSyntax)
	case t.mode != mode:
		fail(peer, "ERR CLIENT CACHING "+word+" is only valid when tracking is enabled in "+mode+" mode.")
	default:
		t.caching = true
		peer.WriteOK()
	}
}
