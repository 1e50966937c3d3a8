package sim

// version is a release of Redis, as INFO, HELLO and scripts report it.
type version struct {
	text   string
	number int // REDIS_VERSION_NUM
}

// A node behaves as the current version. With [Config.OldRedis] it reports the old one, and rejects what that lacks.
var (
	currentVersion = version{"8.8.0", 0x080800}
	oldVersion     = version{"7.0.15", 0x07000f}
)

func (n *node) isOld() bool { return n.world.cfg.OldRedis }

func (n *node) version() version {
	if n.isOld() {
		return oldVersion
	}
	return currentVersion
}

// find is the function [find] for the node's version. nested is true if a script calls the command.
func (n *node) find(name string, args []string, nested bool) (c commandSpec, known bool) {
	c, known = find(name, args)
	switch {
	case c.flags&recent != 0 && name == "CLIENT": // most clients send these when they connect, and ignore an error
		known = !n.isOld()
	case c.flags&recent != 0:
		known = n.admitsNewer()
	case c.flags&oldNoscript != 0 && nested && !n.admitsNewer():
		c.flags |= noscript
	case (name == "ZRANK" || name == "ZREVRANK") && len(args) > 3 && !n.admitsNewer(): // WITHSCORE
		c.arity = 3
	}
	return c, known
}

// admitsNewer records a request that the old version lacks, and reports whether the node has it.
func (n *node) admitsNewer() bool {
	n.world.usedNewer.Store(true)
	return !n.isOld()
}

// UsedNewerCommands reports whether a client has sent a command or an option that Redis 7.0 lacks.
func (w *World) UsedNewerCommands() bool { return w.usedNewer.Load() }
