package app

import (
	"cmp"
	"context"
	"errors"
	"net"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/history"
	"github.com/holdfast-io/holdfast/internal/app/wire"
)

// isRedis reports whether an address means the simulated Redis. There is only one, so a
// program that names several hosts cannot be run.
func (r *run) isRedis(address string) bool {
	host, port, _ := net.SplitHostPort(address)
	if address == RedisAddress || port != "6379" || host == "127.0.0.1" {
		return address == RedisAddress || port == "6379"
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.redisHost == "" {
		r.redisHost = host
	}
	return r.redisHost == host
}

// dialRedis returns nil if the address is not that of a Redis server.
func (c *Client) dialRedis(ctx context.Context, address string) (*tap, error) {
	r, t := c.run, &tap{client: c, kind: wire.Redis, decoder: wire.NewDecoder(wire.Redis)}
	var err error
	switch {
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

func (r *run) noteFailover() {
	r.fault(0, "Redis fails over to a replica that lacks the last %s of writes", seconds(replicationLag))
}

// failover replaces the primary of a server's data. The model has only one, and names no server.
func (r *run) failover(server string) {
	if r.servers != nil {
		r.servers.crashPrimary(server)
		return
	}
	r.noteFailover()
	r.promoted = map[string]bool{}
	if err := errors.Join(r.world.Kill(context.Background(), "n1"), r.world.Promote(context.Background(), "n2")); err != nil {
		r.Error = err.Error()
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.failedOver = true
	r.loseKeys(func(key string) bool { return !r.promoted[key] })
}

// loseKeys records that a failover has lost the keys that match. The caller holds the mutex.
func (r *run) loseKeys(match func(key string) bool) {
	seen := map[string]bool{}
	for _, a := range slices.Clone(r.Accesses) {
		if !seen[a.Key] && match(a.Key) {
			seen[a.Key], r.Accesses = true, append(r.Accesses, Access{At: r.now(), Event: -1, Cmd: history.Lostkeys, Key: a.Key, PTTL: -2})
		}
	}
}

// readOnly matches the commands that change no key.
var readOnly = regexp.MustCompile(`^(.?GET(ALL|RANGE|BIT)?|HMGET|.?EXISTS|P?TTL|TYPE|WATCH|STRLEN|[HLX]LEN|[SZ]CARD|SM?ISMEMBER|SMEMBERS|` +
	`H(KEYS|VALS)|LINDEX|LPOS|[LXZ](REV)?RANGE.*|ZM?SCORE|Z(REV)?RANK|ZCOUNT|.?SCAN|.*_RO)$`)

// access passes on what happens on the primary of the built-in model.
func (r *run) access(s *history.Server) {
	if s.Cmd == history.Promoted {
		r.promoted[s.Key] = true
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if s.Cmd != history.Promoted && (s.Node == "n1" || r.failedOver) {
		r.addAccess(s)
	}
}

// addAccess records an event of a primary, and matches it with its request. The caller holds the mutex.
func (r *run) addAccess(s *history.Server) {
	if strings.HasPrefix(s.Reply, "NOSCRIPT") {
		return
	}
	a := Access{At: r.now(), Event: -1, Cmd: s.Cmd, Key: s.Key, PTTL: s.PTTL}
	if s.Cmd == history.Expired { // Redis notices it at the next request
		a.At, a.PTTL = min(a.At, cmp.Or(r.deadlines[s.Key], a.At)), -2
	} else {
		r.deadlines[s.Key] = a.At + time.Duration(max(s.PTTL, 0))*time.Millisecond
		if s.Owner != "" {
			a.Tokens = strings.Split(s.Owner, ",")
		}
	}
	if worker, _ := strconv.Atoi(strings.TrimPrefix(s.Client, "c")); worker >= 1 && worker <= len(r.clients) {
		var command []string
		if a.Event, command = r.requestOf(r.sequencer.sender(worker), s); a.Event >= 0 && !readOnly.MatchString(s.Cmd) {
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
// its latest such request, or else its latest one.
func (r *run) requestOf(worker int, s *history.Server) (event int, command []string) {
	event = -1
	for i := len(r.Events) - 1; i >= max(0, len(r.Events)-maxPipeline); i-- {
		e := &r.Events[i]
		if e.Worker != worker || e.commands == nil {
			continue
		}
		k := slices.IndexFunc(e.commands, func(words []string) bool {
			return words[0] == s.Cmd && slices.ContainsFunc(words[1:], func(w string) bool { return w == s.Key || strings.HasPrefix(s.Key, w+" (database") })
		})
		open := e.Answered == 0 && r.now()-e.At < 50*time.Millisecond
		if k >= 0 && (open || command == nil) {
			event, command = i, e.commands[k]
		} else if event < 0 {
			event = i
		}
	}
	return event, command
}
