package sim

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strings"
)

// This file implements union, intersection and difference of sets and sorted sets. A set is treated as a
// sorted set whose scores are 1.

// combination is a parsed request for a set operation.
type combination struct {
	operation  string // UNION, INTER or DIFF
	into       string // destination key; empty if the result is returned
	ofSets     bool
	cardinal   bool // only the cardinality is returned
	keys       []string
	weights    []float64
	aggregate  string
	withScores bool
	limit      int64
}

// combine implements ZUNION, ZINTERSTORE, SDIFF and related commands.
func (n *node) combine(peer *replyWriter, args []string) {
	name := strings.ToUpper(args[0])
	c := combination{ofSets: name[0] == 'S', aggregate: "SUM"}
	rest := args[1:]
	op, stored := strings.CutSuffix(name[1:], "STORE")
	if stored {
		c.into, rest = rest[0], rest[1:]
	}
	c.operation, c.cardinal = strings.CutSuffix(op, "CARD")
	problem := ""
	if c.ofSets {
		c.keys = rest
	} else {
		problem = n.parseCombination(&c, strings.ToLower(name), rest)
	}
	var sources []map[string]float64
	for _, key := range c.keys {
		source, ok := n.scores(key, c.ofSets)
		if !ok && problem == "" {
			problem = errWrongType
		}
		sources = append(sources, source)
	}
	if problem != "" {
		fail(peer, problem)
		return
	}
	n.answerCombination(peer, strings.ToLower(name), &c, c.of(sources))
}

// parseCombination parses the keys and options of a sorted-set operation. A key of the wrong type is
// reported before an error in the options.
func (n *node) parseCombination(c *combination, name string, args []string) (problem string) {
	count, ok := integer(args[0])
	switch {
	case !ok:
		return errInteger
	case count < 1:
		return "ERR at least 1 input key is needed for '" + name + "' command"
	case count > int64(len(args)-1):
		return errSyntax
	}
	c.keys, args = args[1:1+count], args[1+count:]
	for range c.keys {
		c.weights = append(c.weights, 1)
	}
	for _, key := range c.keys {
		if _, ok := n.scores(key, false); !ok {
			return errWrongType
		}
	}
	weighs := c.operation != "DIFF" && !c.cardinal
	for len(args) > 0 {
		word := strings.ToUpper(args[0])
		switch {
		case word == "WEIGHTS" && weighs && len(args) > len(c.keys):
			for i, weight := range args[1 : 1+len(c.keys)] {
				if c.weights[i], ok = float(weight); !ok || math.IsNaN(c.weights[i]) {
					return "ERR weight value is not a float"
				}
			}
			args = args[1+len(c.keys):]
		case word == "AGGREGATE" && weighs && len(args) > 1 && slices.Contains([]string{"SUM", "MIN", "MAX"}, strings.ToUpper(args[1])):
			c.aggregate, args = strings.ToUpper(args[1]), args[2:]
		case word == "WITHSCORES" && c.into == "" && !c.cardinal:
			c.withScores, args = true, args[1:]
		case word == "LIMIT" && c.cardinal && len(args) > 1:
			if c.limit, ok = positive(args[1]); !ok {
				return "ERR LIMIT can't be negative"
			}
			args = args[2:]
		default:
			return errSyntax
		}
	}
	return ""
}

// scores returns the members of a key with their scores. ok is false if the key has the wrong type.
func (n *node) scores(key string, setsOnly bool) (all map[string]float64, ok bool) {
	s := n.stateOf(key)
	switch {
	case s.kind == "zset" && !setsOnly:
		return s.zset, true
	case s.kind == "set":
		all = map[string]float64{}
		for _, m := range s.set {
			all[m] = 1
		}
		return all, true
	}
	return nil, s.kind == ""
}

// of computes the result of the operation.
func (c *combination) of(sources []map[string]float64) map[string]float64 {
	out := map[string]float64{}
	weigh := func(i int, score float64) float64 {
		if c.weights == nil {
			return score
		}
		return orZero(score * c.weights[i])
	}
	for m, score := range sources[0] {
		out[m] = weigh(0, score)
	}
	for i, source := range sources[1:] {
		if c.operation == "INTER" {
			for m := range out {
				if _, both := source[m]; !both {
					delete(out, m)
				}
			}
		}
		for m, score := range source {
			old, known := out[m]
			score = weigh(i+1, score)
			switch {
			case c.operation == "DIFF":
				delete(out, m)
			case !known && c.operation == "INTER":
			case !known:
				out[m] = score
			case c.aggregate == "SUM":
				out[m] = orZero(old + score)
			case c.aggregate == "MIN":
				out[m] = min(old, score)
			default:
				out[m] = max(old, score)
			}
		}
	}
	return out
}

// orZero turns NaN, such as infinity minus infinity, into 0, as Redis does.
func orZero(v float64) float64 {
	if math.IsNaN(v) {
		return 0
	}
	return v
}

func (n *node) answerCombination(peer *replyWriter, event string, c *combination, result map[string]float64) {
	members := slices.SortedFunc(maps.Keys(result), func(a, b string) int { return cmp.Or(cmp.Compare(result[a], result[b]), strings.Compare(a, b)) })
	switch {
	case c.cardinal && c.limit > 0:
		peer.WriteInt(min(len(members), int(c.limit)))
	case c.cardinal:
		peer.WriteInt(len(members))
	case c.into != "":
		peer.WriteInt(len(members))
		n.storeCombination(event, c, members, result)
	case c.ofSets:
		peer.WriteSetLen(len(members))
		for _, m := range members {
			peer.WriteBulk(m)
		}
	default:
		pairs := c.withScores && peer.Resp3
		peer.WriteLen(len(members) * map[bool]int{true: 2, false: 1}[c.withScores && !pairs])
		for _, m := range members {
			if pairs {
				peer.WriteLen(2)
			}
			peer.WriteBulk(m)
			if c.withScores {
				writeDouble(peer, result[m])
			}
		}
	}
}

// storeCombination replaces the destination key with the result.
func (n *node) storeCombination(event string, c *combination, members []string, result map[string]float64) {
	existed := n.db.Exists(c.into)
	switch {
	case len(members) == 0:
		n.remove(c.into)
		if existed {
			n.changed(c.into, "del")
		}
		return
	case c.ofSets:
		n.put(c.into, keyState{kind: "set", set: members})
	default:
		n.put(c.into, keyState{kind: "zset", zset: result})
	}
	n.changed(c.into, event)
}
