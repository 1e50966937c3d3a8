package keyspace

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"
)

// score returns a member's score, and whether the member exists.
func (k *Key) score(member string) (score float64, there bool) {
	text, there := k.Fields[member]
	score, _ = strconv.ParseFloat(text, 64) // it was written by Rate
	return score, there
}

// Rate sets a member's score.
func (k *Key) Rate(member string, score float64) {
	k.Fields[member] = strconv.FormatFloat(score, 'g', -1, 64)
}

// addMembers applies ZADD, and ZINCRBY, which is ZADD INCR.
func addMembers(k *Key, c *change) {
	options := map[string]bool{"INCR": c.Name == "ZINCRBY"}
	at := 2
	for ; c.Name == "ZADD" && at < len(c.Args); at++ {
		word := strings.ToUpper(c.Args[at])
		if !slices.Contains([]string{"NX", "XX", "GT", "LT", "CH", "INCR"}, word) {
			break
		}
		options[word] = true
	}
	for ; at+1 < len(c.Args); at += 2 {
		score, err := strconv.ParseFloat(c.Args[at], 64)
		if err != nil {
			continue
		}
		member := c.Args[at+1]
		had, there := k.score(member)
		if options["INCR"] {
			score += had
		}
		if there && (options["NX"] || options["GT"] && score <= had || options["LT"] && score >= had) || !there && options["XX"] {
			continue
		}
		k.Rate(member, score)
	}
}

func removeMembers(k *Key, c *change) {
	for _, member := range c.Args[2:] {
		delete(k.Fields, member)
	}
}

// ranked returns the members in ascending order of score, with ties in byte order.
func (k *Key) ranked() []string {
	members := make([]string, 0, len(k.Fields))
	for member := range k.Fields {
		members = append(members, member)
	}
	slices.SortFunc(members, func(a, b string) int {
		x, _ := k.score(a)
		y, _ := k.score(b)
		return cmp.Or(cmp.Compare(x, y), cmp.Compare(a, b))
	})
	return members
}

func removeRange(k *Key, c *change) {
	if len(c.Args) < 4 {
		return
	}
	from, to := c.Args[2], c.Args[3]
	if c.Name == "ZREMRANGEBYRANK" {
		members := k.ranked()
		first, last := rank(from, len(members)), rank(to, len(members))
		for i := max(first, 0); i <= last && i < len(members); i++ {
			delete(k.Fields, members[i])
		}
		return
	}
	for _, member := range k.ranked() {
		score, _ := k.score(member)
		within := atLeast(score, from) && atLeast(-score, negated(to))
		if c.Name == "ZREMRANGEBYLEX" {
			within = after(member, from) && !after(member, beyond(to))
		}
		if within {
			delete(k.Fields, member)
		}
	}
}

// rank parses an index, which counts from the end if it is negative.
func rank(text string, size int) int {
	n, err := strconv.Atoi(text)
	if err == nil && n < 0 {
		n += size
	}
	return n
}

// atLeast reports whether a score satisfies a lower bound of ZRANGEBYSCORE, such as 5, (5 or -inf.
func atLeast(score float64, bound string) bool {
	value, open := strings.CutPrefix(bound, "(")
	least, err := strconv.ParseFloat(value, 64)
	return err == nil && (score > least || score == least && !open)
}

func negated(bound string) string {
	value, open := strings.CutPrefix(bound, "(")
	if number, err := strconv.ParseFloat(value, 64); err == nil {
		value = strconv.FormatFloat(-number, 'g', -1, 64)
	}
	if open {
		return "(" + value
	}
	return value
}

// after reports whether a member satisfies a lower bound of ZRANGEBYLEX: [a, (a, - or +.
func after(member, bound string) bool {
	switch {
	case bound == "-":
		return true
	case bound == "+" || bound == "":
		return false
	}
	return member > bound[1:] || member == bound[1:] && bound[0] == '['
}

// beyond converts an upper bound to the lower bound of the range above it.
func beyond(bound string) string {
	switch {
	case strings.HasPrefix(bound, "["):
		return "(" + bound[1:]
	case strings.HasPrefix(bound, "("):
		return "[" + bound[1:]
	}
	return bound
}

// pop applies the commands that pop from the first non-empty sorted set.
func pop(c *change) {
	for _, n := range c.events {
		k := c.ks[n.ID]
		if n.Event != "zpopmin" && n.Event != "zpopmax" || k == nil || k.Kind != Sorted {
			continue
		}
		members := k.ranked()
		if n.Event == "zpopmax" {
			slices.Reverse(members)
		}
		for _, member := range members[:min(c.popped(), len(members))] {
			delete(k.Fields, member)
		}
	}
}

// popped returns the number of members that a pop requests.
func (c *change) popped() int {
	for i, word := range c.Args {
		if i+1 < len(c.Args) && (strings.EqualFold(word, "COUNT") || c.Name == "ZPOPMIN" && i == 1 || c.Name == "ZPOPMAX" && i == 1) {
			if n, err := strconv.Atoi(c.Args[i+1]); err == nil {
				return n
			}
		}
	}
	return 1
}

// combine applies ZUNIONSTORE, ZINTERSTORE and ZDIFFSTORE.
func combine(c *change) {
	id := c.id(1)
	if last := c.last(id); last == "" || last == "del" {
		return
	}
	result := &Key{Kind: Sorted, Fields: make(map[string]string)}
	names := countedKeys(c.Command, numKeysIndex[c.Name])[1:]
	weights, aggregate := combining(c.Args[min(3+len(names), len(c.Args)):], len(names))
	var sets []*Key
	for _, name := range names {
		k := c.ks[ID{DB: c.DB, Name: name}]
		if k != nil && k.Kind != Sorted { // a plain set may be among them
			c.ks[id] = &Key{Kind: Other}
			return
		}
		if k == nil {
			k = &Key{}
		}
		sets = append(sets, k)
	}
	for i, k := range sets {
		for member := range k.Fields {
			score, there := 0.0, 0
			for j, other := range sets {
				if s, has := other.score(member); has {
					s *= weights[j]
					if there == 0 {
						score = s
					} else {
						score = aggregate(score, s)
					}
					there++
				}
			}
			if c.Name == "ZUNIONSTORE" || c.Name == "ZINTERSTORE" && there == len(sets) || c.Name == "ZDIFFSTORE" && i == 0 && there == 1 {
				result.Rate(member, score)
			}
		}
	}
	c.ks[id] = result
}

// combining reads WEIGHTS and AGGREGATE.
func combining(options []string, sets int) (weights []float64, aggregate func(a, b float64) float64) {
	weights = slices.Repeat([]float64{1}, sets)
	aggregate = func(a, b float64) float64 { return a + b }
	for i, word := range options {
		switch {
		case strings.EqualFold(word, "WEIGHTS") && i+sets < len(options):
			for j := range weights {
				weights[j], _ = strconv.ParseFloat(options[i+1+j], 64) // the server has validated it
			}
		case strings.EqualFold(word, "MIN"):
			aggregate = math.Min
		case strings.EqualFold(word, "MAX"):
			aggregate = math.Max
		}
	}
	return weights, aggregate
}
