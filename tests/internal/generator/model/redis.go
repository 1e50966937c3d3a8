package model

import (
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/tests/internal/generator/program"
)

// redis is the Redis server.
type redis struct {
	*keyspace
	scripts map[program.Step]bool
	// restarts counts the events that have broken all connections.
	restarts  int
	downUntil time.Duration
}

// redisConn is a thread's connection to Redis.
type redisConn struct {
	// restarts is [redis.restarts] at the time of connecting.
	restarts int
	// watched is the key of WATCH, and version is its version at that time.
	watched string
	version int
}

// restart keeps the data.
func (r *redis) restart() {
	r.restarts++
	clear(r.scripts)
}

func (r *redis) serve(c *redisConn, request program.Request) (string, error) {
	commands, isTransaction := strings.CutPrefix(request.Commands, "MULTI;")
	key, isWatch := strings.CutPrefix(commands, "WATCH ")
	switch {
	case request.Batch != nil:
		var replies []string
		for _, part := range request.Batch {
			reply, _ := r.serve(c, part) // only a digest can fail
			replies = append(replies, reply)
		}
		return strings.Join(replies, "\n"), nil
	case request.ByDigest && !r.scripts[request.Script]:
		return "", program.ErrNoScript
	case commands == "":
		r.scripts[request.Script] = true
		return r.script(request.Script, request.Vars), nil
	case isWatch:
		c.watched = request.Vars.Value(key)
		c.version = r.version(c.watched)
		return "OK", nil
	case commands == "UNWATCH":
		c.watched = ""
		return "OK", nil
	case isTransaction:
		isAborted := c.watched != "" && r.version(c.watched) != c.version
		c.watched = ""
		if isAborted {
			return "", nil
		}
	}
	return r.run(strings.TrimSuffix(commands, ";EXEC"), request.Vars), nil
}
