package app

import (
	"cmp"
	"context"
	"net"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/history"
	"github.com/holdfast-io/holdfast/internal/app/wire"
)

// isRedis reports whether an address means the default server. That has one host name: the first
// that a program uses, unless the user has named localhost.
func (r *run) isRedis(address string) bool {
	host, port, _ := net.SplitHostPort(address)
	if address == RedisAddress || port != redisPort || host == "127.0.0.1" {
		return address == RedisAddress || port == redisPort
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.redisHost == "" && !slices.Contains(r.setting.Redis, localRedis) {
		r.redisHost = host
	}
	return r.redisHost == host
}

// dialRedis returns nil if the address is not that of a Redis server.
func (c *Client) dialRedis(ctx context.Context, address string) (*tap, error) {
	r, t := c.run, &tap{client: c, kind: wire.Redis, decoder: wire.NewDecoder(wire.Redis)}
	var err error
	switch named := r.modelAt(canonicalAddress(address)); {
	case named != nil:
		t.server, t.address = named.address, named.address
		t.Conn, err = named.Endpoints(c.Name)[0].Dial(ctx)
	case r.servers != nil:
		if t.Conn, t.server, err = r.servers.dial(ctx, c.Name, address); t.server == "" {
			return nil, nil
		}
		t.decoder = wire.NewRedisDecoder(func(command string) bool { return r.servers.isDiscovery(t.server, command) })
	case r.isRedis(address):
		t.Conn, err = r.world.Endpoints(c.Name)[0].Dial(ctx)
	default:
		return nil, nil
	}
	return t, err
}

func (r *run) noteFailover(address string) {
	r.fault(0, "%s fails over to a replica that lacks the last %s of writes", serverName(address), seconds(replicationLag))
}

// failover replaces the primary of a server's data.
func (r *run) failover(server string) {
	if m := r.modelAt(server); m != nil {
		m.failover()
	} else {
		r.servers.crashPrimary(server)
	}
}

// loseKeys records that a failover has lost the keys that match. The caller holds the mutex.
func (r *run) loseKeys(server string, match func(key string) bool) {
	seen := map[string]bool{}
	for _, a := range slices.Clone(r.Accesses) {
		if a.Server == server && !seen[a.Key] && match(a.Key) {
			seen[a.Key], r.Accesses = true, append(r.Accesses, Access{At: r.now(), Event: -1, Cmd: history.Lostkeys, Server: server, Key: a.Key, PTTL: -2})
		}
	}
}

// readOnly matches the commands that change no key.
var readOnly = regexp.MustCompile(`^(.?GET(ALL|RANGE|BIT)?|HMGET|.?EXISTS|P?TTL|TYPE|WATCH|STRLEN|[HLX]LEN|[SZ]CARD|SM?ISMEMBER|SMEMBERS|` +
	`H(KEYS|VALS)|XREAD|XINFO|XPENDING|LINDEX|LPOS|[LXZ](REV)?RANGE.*|ZM?SCORE|Z(REV)?RANK|ZCOUNT|.?SCAN|.*_RO)$`)

// addAccess records an event of a primary, and matches it with its request. The caller holds the mutex.
func (r *run) addAccess(server string, s *history.Server) {
	if isNoScriptReply(s.Reply) {
		return
	}
	a := Access{At: r.now(), Event: -1, Cmd: s.Cmd, Server: server, Key: s.Key, PTTL: s.PTTL}
	if s.Cmd == history.Expired { // Redis notices it at the next request
		a.At, a.PTTL = min(a.At, cmp.Or(r.deadlines[a.id()], a.At)), -2
	} else {
		r.deadlines[a.id()] = a.At + time.Duration(max(s.PTTL, 0))*time.Millisecond
		if s.Owner != "" {
			a.Tokens = strings.Split(s.Owner, ",")
		}
	}
	if worker, _ := strconv.Atoi(strings.TrimPrefix(s.Client, "c")); worker >= 1 && worker <= len(r.clients) {
		var command []string
		if a.Event, command = r.requestOf(r.sequencer.sender(worker), server, s); a.Event >= 0 && !readOnly.MatchString(s.Cmd) {
			r.Events[a.Event].Write = true
		}
		a.Zero = s.Value == "0" || s.Cmd == "SET" && len(command) > 2 && command[2] == "0"
		a.Exclusive = strings.HasSuffix(s.Cmd, "SETNX") || s.Cmd == "SET" && slices.ContainsFunc(command[min(3, len(command)):], func(w string) bool { return strings.EqualFold(w, "NX") })
	}
	r.Accesses = append(r.Accesses, a)
}

// maxPipeline is how many events back the request of a command is looked for.
const maxPipeline = 1000

// requestOf returns the worker's oldest unanswered request with a command on the key, or else
// its latest such request, or else its latest one. A script may use keys that its request does not name.
func (r *run) requestOf(worker int, server string, s *history.Server) (event int, command []string) {
	event, script := -1, -1
	for i := len(r.Events) - 1; i >= max(0, len(r.Events)-maxPipeline); i-- {
		e := &r.Events[i]
		if e.Worker != worker || e.Server != server || e.commands == nil {
			continue
		}
		k := slices.IndexFunc(e.commands, func(words []string) bool {
			return words[0] == s.Cmd && slices.ContainsFunc(words[1:], func(w string) bool { return w == s.Key || strings.HasPrefix(s.Key, w+" (database") })
		})
		open := e.Answered == 0 && r.now()-e.At < 50*time.Millisecond
		if open && strings.HasPrefix(s.Cmd, "EVAL") && slices.ContainsFunc(e.commands, func(words []string) bool { return words[0] == s.Cmd }) {
			script = i
		}
		if k >= 0 && (open || command == nil) {
			event, command = i, e.commands[k]
		} else if event < 0 {
			event = i
		}
	}
	if script >= 0 && (command == nil || r.Events[event].Answered > 0) {
		return script, nil
	}
	return event, command
}
