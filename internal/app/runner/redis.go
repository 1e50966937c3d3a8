package runner

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/holdfast-io/holdfast/history"
	"github.com/holdfast-io/holdfast/internal/app/trace"
	"github.com/holdfast-io/holdfast/internal/app/wire"
)

// rawAccess has the command and the key of an access as the server has reported them.
type rawAccess struct{ command, key string }

// newAccess returns an access at the present time that no worker has caused. The caller holds the mutex.
func (r *run) newAccess(server string, raw rawAccess) trace.Access {
	location := trace.Location{Server: server, Key: r.decoder.key(raw.key)}
	return trace.Access{At: r.now(), Event: -1, Verb: r.decoder.redisVerb(raw.command), Location: location}
}

// appendAccess adds an access to the trace. The caller holds the mutex.
func (r *run) appendAccess(a trace.Access, raw rawAccess) {
	r.Accesses, r.rawAccesses = append(r.Accesses, a), append(r.rawAccesses, raw)
}

// loseKeys records that a failover has lost the keys that match. The caller holds the mutex.
func (r *run) loseKeys(server string, match func(key string) bool) {
	seen := map[string]bool{}
	for i := range len(r.Accesses) {
		key := r.rawAccesses[i].key
		if r.Accesses[i].Server != server || seen[key] || !match(key) {
			continue
		}
		seen[key] = true
		raw := rawAccess{history.Lostkeys, key}
		loss := r.newAccess(server, raw)
		loss.PTTL = trace.Missing
		r.appendAccess(loss, raw)
	}
}

// addAccess records what a primary has reported. The caller holds the mutex.
func (r *run) addAccess(server string, s *history.Server) {
	if outcome, _ := wire.RedisOutcome(s.Reply); outcome == trace.NoScript {
		return
	}
	raw := rawAccess{s.Cmd, s.Key}
	a := r.newAccess(server, raw)
	if a.Verb.Has(trace.Expired) { // Redis notices an expiry only at the next request
		a.At, a.PTTL = min(a.At, cmp.Or(r.deadlines[a.Location], a.At)), trace.Missing
	} else {
		a.PTTL = s.PTTL
		r.deadlines[a.Location] = a.At + time.Duration(max(s.PTTL, 0))*time.Millisecond
		if s.Owner != "" {
			a.Tokens = strings.Split(s.Owner, ",")
		}
	}
	if worker, _ := strconv.Atoi(strings.TrimPrefix(s.Client, "c")); worker >= 1 && worker <= len(r.clients) {
		r.linkToRequest(&a, r.sequencer.sender(worker), s)
	}
	r.appendAccess(a, raw)
}

// linkToRequest finds the worker's request that has caused an access. It marks the request as a write if the
// access is one, and fills in the access's fields that depend on the command's arguments.
func (r *run) linkToRequest(a *trace.Access, worker int, s *history.Server) {
	var command []string
	a.Event, command = r.requestOf(worker, a, s)
	if a.ByWorker() && !a.Verb.Has(trace.Read) {
		r.Events[a.Event].Write = true
	}
	a.Zero, a.Exclusive = s.Value == "0", strings.HasSuffix(s.Cmd, "SETNX")
	if s.Cmd == "SET" && len(command) > 2 {
		value, options := command[2], command[3:]
		a.Zero = a.Zero || value == "0"
		a.Exclusive = slices.ContainsFunc(options, func(word string) bool { return strings.EqualFold(word, "NX") })
	}
}

// requestOf returns the worker's oldest unanswered request with a command on the key, or else its
// latest such request, or else its latest request. A script may use keys that its request does not
// name. The event is -1 if the worker has made no request, and the command is nil if it is not known.
func (r *run) requestOf(worker int, a *trace.Access, s *history.Server) (event int, command []string) {
	const maxTransit = 50 * time.Millisecond // an older unanswered request is blocking or was lost
	hasName := func(words []string) bool { return words[0] == s.Cmd }
	name := nameOf(s.Key)
	isKey := func(word string) bool { return word == name || word == s.Key }
	usesKey := func(words []string) bool { return hasName(words) && slices.ContainsFunc(words[1:], isKey) }
	event, script := -1, -1
	for i := len(r.Events) - 1; i >= max(0, len(r.Events)-trace.MaxLookback); i-- {
		e, commands := &r.Events[i], r.rawEvents[i].commands
		if e.Worker != worker || e.Server != a.Server || commands == nil {
			continue
		}
		isOpen := e.Answered == 0 && r.now()-e.At < maxTransit
		if isOpen && a.Verb.Has(trace.Script) && slices.ContainsFunc(commands, hasName) {
			script = i
		}
		isPreferred := isOpen || command == nil
		if k := slices.IndexFunc(commands, usesKey); k >= 0 && isPreferred {
			event, command = i, commands[k]
		} else if event < 0 {
			event = i
		}
	}
	foundOpenRequest := command != nil && r.Events[event].Answered <= 0
	if script >= 0 && !foundOpenRequest {
		return script, nil
	}
	return event, command
}
