package sim

import (
	"math"
	"slices"
	"strconv"
)

// This file has the commands on the pending entries of a consumer group.

func (n *node) xack(args []string) (reply any, problem string) {
	s, problem := n.streamAt(args[1])
	if s == nil || s.groups[args[2]] == nil {
		return 0, problem
	}
	return removeEach(args[3:], s.groups[args[2]].acknowledge)
}

func (n *node) xpending(args []string) (reply any, problem string) {
	key, group, rest := args[1], args[2], args[3:]
	if len(rest) == 0 {
		return n.pendingSummary(key, group)
	}
	if len(rest) < 3 || len(rest) > 6 {
		return nil, errSyntax
	}
	var minIdle int64
	if upper(rest[0]) == "IDLE" {
		var ok bool
		if minIdle, ok = integer(rest[1]); !ok {
			return nil, errInteger
		}
		if rest = rest[2:]; len(rest) < 3 {
			return nil, errSyntax
		}
	}
	count, ok := integer(rest[2])
	if !ok {
		return nil, errInteger
	}
	r, problem := parseIDRange(rest[0], rest[1])
	if problem != "" {
		return nil, problem
	}
	_, g, problem := n.groupAt(key, group)
	if problem != "" {
		return nil, problem
	}
	pending := g.pending
	if len(rest) > 3 {
		pending = g.pendingOf(rest[3])
	}
	now := n.wall().UnixMilli()
	var rows []any
	for _, p := range pending {
		if int64(len(rows)) < count && r.contains(p.id) && p.isIdle(now, minIdle) {
			rows = append(rows, []any{p.id, p.consumer, max(now-p.deliveredAt, 0), p.deliveries})
		}
	}
	return rows, ""
}

// isIdle reports whether an entry has been pending for minIdle ms. For 0 it has, even if the clock went back.
func (p pendingEntry) isIdle(now, minIdle int64) bool {
	return minIdle == 0 || now-p.deliveredAt >= minIdle
}

func (n *node) pendingSummary(key, group string) (reply any, problem string) {
	_, g, problem := n.groupAt(key, group)
	if problem != "" {
		return nil, problem
	}
	if len(g.pending) == 0 {
		return []any{0, nil, nil, nullArray{}}, ""
	}
	var counts []any
	for _, consumer := range g.consumers() {
		if count := len(g.pendingOf(consumer)); count > 0 {
			counts = append(counts, []any{consumer, strconv.Itoa(count)})
		}
	}
	return []any{len(g.pending), g.pending[0].id, g.pending[len(g.pending)-1].id, counts}, ""
}

// claim is a request of XCLAIM or XAUTOCLAIM.
type claim struct {
	key, consumer string
	minIdle       int64
	deliveredAt   int64
	deliveries    int64 // negative unless the request sets them
	force, justID bool
	lastID        streamID
}

// parseClaim parses the arguments that both commands have.
func parseClaim(args []string, now int64) (c claim, problem string) {
	minIdle, ok := integer(args[4])
	if !ok {
		return c, "ERR Invalid min-idle-time argument for " + upper(args[0])
	}
	return claim{key: args[1], consumer: args[3], minIdle: max(minIdle, 0), deliveredAt: now, deliveries: -1}, ""
}

// parseOptions parses the options of XCLAIM.
func (c *claim) parseOptions(args []string, now int64) (problem string) {
	for i := 0; i < len(args); i++ {
		switch word, more := upper(args[i]), i+1 < len(args); {
		case word == "FORCE":
			c.force = true
		case word == "JUSTID":
			c.justID = true
		case word == "LASTID" && more:
			i++
			var ok bool
			if c.lastID, ok = parseStreamID(args[i], 0); !ok {
				return errStreamID
			}
		case (word == "IDLE" || word == "TIME" || word == "RETRYCOUNT") && more:
			i++
			switch v, ok := integer(args[i]); {
			case !ok:
				return "ERR Invalid " + word + " option argument for XCLAIM"
			case word == "IDLE":
				c.deliveredAt = now - v
			case word == "TIME":
				c.deliveredAt = v
			default:
				c.deliveries = v
			}
		default:
			return "ERR Unrecognized XCLAIM option '" + cString(args[i]) + "'"
		}
	}
	if c.deliveredAt < 0 || c.deliveredAt > now {
		c.deliveredAt = now
	}
	return ""
}

// transfer gives an entry to the claiming consumer, and returns its part of the reply.
func (c claim) transfer(g *consumerGroup, e streamEntry, deliveries int64) any {
	if c.deliveries >= 0 {
		deliveries = c.deliveries
	} else if !c.justID {
		deliveries++
	}
	g.activate(c.consumer)
	g.setPending(pendingEntry{e.id, c.consumer, c.deliveredAt, deliveries})
	if c.justID {
		return e.id
	}
	return e
}

func (n *node) xclaim(args []string) (reply any, problem string) {
	s, g, problem := n.groupAt(args[1], args[2])
	if problem != "" {
		return nil, problem
	}
	now := n.wall().UnixMilli()
	c, problem := parseClaim(args, now)
	if problem != "" {
		return nil, problem
	}
	ids, options := leadingStreamIDs(args[5:])
	if problem := c.parseOptions(options, now); problem != "" {
		return nil, problem
	}
	if g.lastID.before(c.lastID) {
		g.lastID = c.lastID
	}
	n.touchConsumer(c.key, g, c.consumer)
	var claimed []any
	for _, id := range ids {
		e, exists := s.entry(id)
		switch i, pending := g.search(id); {
		case !exists:
			g.acknowledge(id)
		case pending && g.pending[i].isIdle(now, c.minIdle):
			claimed = append(claimed, c.transfer(g, e, g.pending[i].deliveries))
		case !pending && c.force:
			claimed = append(claimed, c.transfer(g, e, 1))
		}
	}
	return claimed, ""
}

func (n *node) xautoclaim(args []string) (reply any, problem string) {
	const defaultCount, maxCount, attemptsPerEntry = 100, math.MaxInt64 / 16, 10
	now := n.wall().UnixMilli()
	c, problem := parseClaim(args, now)
	if problem != "" {
		return nil, problem
	}
	r, problem := parseIDRange(args[5], "+")
	if problem != "" {
		return nil, problem
	}
	count := int64(defaultCount)
	for i := 6; i < len(args); i++ {
		switch word := upper(args[i]); {
		case word == "JUSTID":
			c.justID = true
		case word == "COUNT" && i+1 < len(args):
			i++
			var ok bool
			if count, ok = integer(args[i]); !ok || count < 1 || count > maxCount {
				return nil, "ERR COUNT must be > 0"
			}
		default:
			return nil, errSyntax
		}
	}
	s, g, problem := n.groupAt(args[1], args[2])
	if problem != "" {
		return nil, problem
	}
	n.touchConsumer(c.key, g, c.consumer)
	var claimed, deleted []any
	start, _ := g.search(r.start)
	for attempts, p := range slices.Clone(g.pending[start:]) {
		switch e, exists := s.entry(p.id); {
		case int64(attempts) == count*attemptsPerEntry || int64(len(claimed)+len(deleted)) == count:
			return []any{p.id, claimed, deleted}, ""
		case !exists:
			g.acknowledge(p.id)
			deleted = append(deleted, p.id)
		case p.isIdle(now, c.minIdle):
			claimed = append(claimed, c.transfer(g, e, p.deliveries))
		}
	}
	return []any{minStreamID, claimed, deleted}, ""
}
