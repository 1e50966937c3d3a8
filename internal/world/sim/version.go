package sim

import (
	"strings"
	"sync"
)

// version is a release of Redis, as INFO, HELLO and scripts report it.
type version struct {
	text   string
	number int // REDIS_VERSION_NUM
}

// A node is the current version, unless [Config.OldRedis] is set.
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

// newerCommandNames are the simulated commands that the old version lacks.
var newerCommandNames = sync.OnceValue(func() map[string]bool {
	names := map[string]bool{}
	for _, c := range unpackCommands(recordedNewer) {
		names[strings.ToUpper(c.name)] = true
	}
	return names
})

// newerSubcommands are the simulated subcommands that the old version lacks. They change no data.
var newerSubcommands = map[string]commandSpec{
	"CLIENT|NO-TOUCH": {3, 0, 0, 0, noscript | loading | stale},
	"CLIENT|SETINFO":  {4, 0, 0, 0, noscript | loading | stale},
}

// find is the function [find] for the node's version.
func (n *node) find(name string, args []string) (c commandSpec, known bool) {
	c, known = find(name, args)
	switch {
	case known && newerCommandNames()[name]:
		return c, n.admitsNewer()
	case !known && len(args) > 1 && !n.isOld():
		c, known = newerSubcommands[name+"|"+upper(args[1])]
	}
	return c, known
}

// admitsNewer records a request that the old version lacks, and reports whether the node has it.
func (n *node) admitsNewer() bool {
	n.world.usedNewer.Store(true)
	return !n.isOld()
}

// UsedNewerCommands reports whether a client has sent a simulated command or option that Redis 7.0 lacks.
func (w *World) UsedNewerCommands() bool { return w.usedNewer.Load() }
