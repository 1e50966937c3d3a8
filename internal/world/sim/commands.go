package sim

import (
	"strconv"
	"strings"
)

// dataHandler answers a command on keys.
type dataHandler func(n *node, peer *replyWriter, args []string)

// ownDataHandler returns the handler of a key command that the node implements itself, or nil.
func ownDataHandler(name string) dataHandler {
	switch name {
	case "FLUSHALL", "FLUSHDB":
		return (*node).flush
	case "MOVE":
		return (*node).move
	case "COPY":
		return (*node).copyKey
	case "RENAME", "RENAMENX":
		return (*node).rename
	case "BITFIELD", "BITFIELD_RO":
		return orError((*node).bitfield)
	case "KEYS":
		return (*node).keys
	case "SCAN":
		return (*node).scanKeys
	case "HSCAN", "SSCAN", "ZSCAN":
		return (*node).scanMembers
	case "ZUNION", "ZINTER", "ZDIFF", "ZINTERCARD", "ZUNIONSTORE", "ZINTERSTORE", "ZDIFFSTORE",
		"SUNION", "SINTER", "SDIFF", "SUNIONSTORE", "SINTERSTORE", "SDIFFSTORE":
		return (*node).combine
	}
	if f := expireHandler(name); f != nil {
		return f
	}
	if f := streamHandler(name); f != nil {
		return f
	}
	return stringHandler(name)
}

// handler answers one command. nested is true if a script calls it.
type handler func(n *node, peer *replyWriter, args []string, nested bool)

// ownHandler returns the handler of any other command that the node implements itself, or nil. These
// include scripts, because their Lua states are pooled; the handshake, because it identifies the server;
// and TIME, because the node has its own clock.
func ownHandler(name string) handler {
	switch name {
	case "EVAL", "EVALSHA", "EVAL_RO", "EVALSHA_RO":
		return (*node).eval
	case "SCRIPT":
		return (*node).script
	case "HELLO":
		return (*node).hello
	case "AUTH":
		return (*node).auth
	case "RESET":
		return (*node).reset
	case "CLIENT":
		return (*node).client
	case "INFO":
		return (*node).info
	case "ROLE":
		return (*node).role
	case "COMMAND":
		return (*node).describeCommands
	case "DEBUG", "MODULE":
		return (*node).forbidden
	case "ACL":
		return (*node).acl
	case "CLUSTER", "READONLY", "READWRITE", "ASKING":
		return (*node).noCluster
	case "SELECT":
		return (*node).selectDB
	case "TIME":
		return (*node).time
	case "PING":
		return (*node).ping
	case "SUBSCRIBE", "PSUBSCRIBE", "SSUBSCRIBE":
		return (*node).subscribe
	case "UNSUBSCRIBE", "PUNSUBSCRIBE", "SUNSUBSCRIBE":
		return (*node).unsubscribe
	case "PUBLISH", "SPUBLISH":
		return (*node).publishCommand
	case "PUBSUB":
		return (*node).pubsub
	case "CONFIG":
		return (*node).config
	case "BLPOP", "BRPOP", "BLMOVE", "BRPOPLPUSH", "BZPOPMIN", "BZPOPMAX":
		return (*node).blockingPop
	case "XREAD", "XREADGROUP":
		return (*node).xread
	case "WAIT":
		return (*node).waitForReplicas
	case "WAITAOF":
		return (*node).waitForDisks
	case "MULTI":
		return (*node).multi
	case "DISCARD":
		return (*node).discard
	case "WATCH":
		return (*node).watch
	case "UNWATCH":
		return (*node).unwatchAll
	}
	return nil
}

// numKeysIndex returns the position of a command's numkeys argument, or 0 if it has none.
func numKeysIndex(name string) int {
	switch name {
	case "ZUNION", "ZINTER", "ZDIFF", "ZINTERCARD", "SINTERCARD", "LMPOP", "ZMPOP":
		return 1
	case "BLMPOP", "BZMPOP", "ZUNIONSTORE", "ZINTERSTORE", "ZDIFFSTORE":
		return 2
	}
	return 0
}

// keysOf lists the keys that a request names.
func keysOf(name string, args []string) []string {
	c, _ := find(name, args)
	return c.keys(name, args)
}

// keys is [keysOf] for a command with this spec.
func (c commandSpec) keys(name string, args []string) []string {
	if strings.HasPrefix(name, "EVAL") {
		keys, _, problem := scriptArgs(args)
		if problem != "" {
			return nil
		}
		return keys
	}
	if name == "XREAD" || name == "XREADGROUP" {
		return streamReadKeys(args)
	}
	if name == "MSETEX" && len(args) > 1 {
		pairs, _ := pairsOfMSetEx(args) // an invalid request names no key
		return commandSpec{first: 1, last: -1, step: 2}.keys("MSET", append(args[:1:1], pairs...))
	}
	if at := numKeysIndex(name); at > 0 && len(args) > at {
		keys := args[1:at:at]
		if n, ok := positive(args[at]); ok && n < int64(len(args)-at) {
			keys = append(keys, args[at+1:at+1+int(n)]...)
		}
		if at == 2 && name[0] == 'B' { // the first argument is a timeout
			keys = keys[1:]
		}
		return keys
	}
	last := c.last
	if last < 0 {
		last += len(args)
	}
	if c.first == 0 || last < c.first || last >= len(args) {
		return nil
	}
	if c.step == 1 {
		return args[c.first : last+1]
	}
	var keys []string
	for i := c.first; i <= last; i += c.step {
		keys = append(keys, args[i])
	}
	return keys
}

// scriptArgs splits the arguments of EVAL into keys and the rest.
func scriptArgs(args []string) (keys, argv []string, problem string) {
	if len(args) < 3 {
		return nil, nil, wrongArity(args[0])
	}
	n, ok := integer(args[2])
	switch {
	case !ok:
		return nil, nil, errInteger
	case n > int64(len(args)-3):
		return nil, nil, "ERR Number of keys can't be greater than number of args"
	case n < 0:
		return nil, nil, "ERR Number of keys can't be negative"
	}
	return args[3 : 3+n], args[3+n:], ""
}

func (n *node) eval(peer *replyWriter, args []string, _ bool) {
	command := upper(args[0])
	bySha, readOnly := strings.HasPrefix(command, "EVALSHA"), strings.HasSuffix(command, "_RO")
	if bySha && len(args[1]) != 40 {
		fail(peer, errNoScript)
		return
	}
	keys, argv, problem := scriptArgs(args)
	if problem != "" {
		fail(peer, problem)
		return
	}
	s, problem := n.scriptOf(args[1], bySha)
	if problem != "" {
		fail(peer, problem)
		return
	}
	switch {
	case readOnly && s.flags.has(declared) && !s.flags.has(noWrites):
		fail(peer, "ERR Can not execute a script with write flag using *_ro command.")
		return
	case n.currentErrorState() == masterDownState && !s.flags.has(declared): // a script runs on stale data only if its flags allow it
		fail(peer, n.errReply)
		return
	}
	if !bySha {
		n.scripts[s.sha] = s
	}
	n.wrote, n.allowOOM = false, s.flags.has(allowOOM)
	n.runScript(peer, s, keys, argv, readOnly)
	n.use(n.session.db) // undo any SELECT by the script
}

// scriptOf looks up a script by its SHA, or compiles its source.
func (n *node) scriptOf(word string, bySha bool) (s *script, problem string) {
	if !bySha {
		s, err := compile(word)
		if err != nil {
			return nil, err.Error()
		}
		return s, ""
	}
	if s = n.scripts[word]; s == nil {
		s = n.scripts[strings.ToLower(word)]
	}
	if s == nil {
		return nil, errNoScript
	}
	return s, ""
}

const errNoScript = "NOSCRIPT No matching script. Please use EVAL."

func (n *node) script(peer *replyWriter, args []string, _ bool) {
	switch sub := strings.ToUpper(args[1]); {
	case sub == "DEBUG" || sub == "HELP":
		n.unsimulated(peer, "SCRIPT "+sub)
	case sub == "LOAD":
		s, problem := n.scriptOf(args[2], false)
		if problem != "" {
			fail(peer, problem)
			return
		}
		n.scripts[s.sha] = s
		peer.WriteBulk(s.sha)
	case sub == "EXISTS":
		peer.WriteLen(len(args) - 2)
		for _, name := range args[2:] {
			_, ok := n.scripts[strings.ToLower(name)]
			peer.WriteInt(map[bool]int{true: 1}[ok])
		}
	case sub == "KILL":
		fail(peer, "NOTBUSY No scripts in execution right now.")
	case len(args) > 3 || len(args) == 3 && !strings.EqualFold(args[2], "SYNC") && !strings.EqualFold(args[2], "ASYNC"):
		fail(peer, "ERR SCRIPT FLUSH only support SYNC|ASYNC option")
	default:
		n.forgetScripts()
		peer.WriteOK()
	}
}

func (n *node) time(peer *replyWriter, _ []string, _ bool) {
	now := n.wall()
	peer.WriteLen(2)
	peer.WriteBulk(strconv.FormatInt(now.Unix(), 10))
	peer.WriteBulk(strconv.Itoa(now.Nanosecond() / 1000))
}

func (n *node) ping(peer *replyWriter, args []string, _ bool) {
	switch {
	case len(args) > 2:
		fail(peer, wrongArity(args[0]))
	case n.session != nil && n.inSubscribedMode(n.session):
		peer.WriteLen(2)
		peer.WriteBulk("pong")
		peer.WriteBulk(strings.Join(args[1:], ""))
	case len(args) == 2:
		peer.WriteBulk(args[1])
	default:
		peer.WriteInline("PONG")
	}
}
