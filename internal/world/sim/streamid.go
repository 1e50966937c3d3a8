package sim

import (
	"cmp"
	"math"
	"strconv"
	"strings"
)

// streamID identifies an entry of a stream.
type streamID struct{ ms, seq uint64 }

var (
	minStreamID = streamID{}
	maxStreamID = streamID{math.MaxUint64, math.MaxUint64}
)

const errStreamID = "ERR Invalid stream ID specified as stream command argument"

func (id streamID) String() string {
	return strconv.FormatUint(id.ms, 10) + "-" + strconv.FormatUint(id.seq, 10)
}

func (id streamID) compare(other streamID) int {
	return cmp.Or(cmp.Compare(id.ms, other.ms), cmp.Compare(id.seq, other.seq))
}

func (id streamID) before(other streamID) bool { return id.compare(other) < 0 }

// next returns the following ID. As in Redis, the greatest is followed by the least.
func (id streamID) next() streamID {
	if id.seq == math.MaxUint64 {
		return streamID{id.ms + 1, 0}
	}
	return streamID{id.ms, id.seq + 1}
}

func (id streamID) previous() streamID {
	if id.seq == 0 {
		return streamID{id.ms - 1, math.MaxUint64}
	}
	return streamID{id.ms, id.seq - 1}
}

// parseStreamID parses "ms-seq", or "ms" with a default sequence number.
func parseStreamID(s string, defaultSeq uint64) (id streamID, ok bool) {
	ms, seq, hasSeq := strings.Cut(s, "-")
	id.seq = defaultSeq
	id.ms, ok = unsigned(ms)
	if ok && hasSeq {
		id.seq, ok = unsigned(seq)
	}
	return id, ok
}

// unsigned parses a number as leniently as strtoull does.
func unsigned(s string) (uint64, bool) {
	v, err := strconv.ParseUint(strings.TrimPrefix(strings.TrimLeft(s, spaces), "+"), 10, 64)
	return v, err == nil
}

// leadingStreamIDs parses arguments up to the first one that is not an ID.
func leadingStreamIDs(args []string) (ids []streamID, rest []string) {
	for _, arg := range args {
		id, ok := parseStreamID(arg, 0)
		if !ok {
			break
		}
		ids = append(ids, id)
	}
	return ids, args[len(ids):]
}

// parseStreamBound is like [parseStreamID], but also accepts "-" and "+".
func parseStreamBound(s string, defaultSeq uint64) (id streamID, ok bool) {
	switch s {
	case "-":
		return minStreamID, true
	case "+":
		return maxStreamID, true
	}
	return parseStreamID(s, defaultSeq)
}

// idRange is a closed interval of IDs.
type idRange struct{ start, end streamID }

var allStreamIDs = idRange{minStreamID, maxStreamID}

func idsAfter(id streamID) idRange { return idRange{id.next(), maxStreamID} }

func (r idRange) contains(id streamID) bool { return !id.before(r.start) && !r.end.before(id) }

// parseIDRange parses two bounds. The prefix "(" excludes one.
func parseIDRange(start, end string) (r idRange, problem string) {
	parse := func(s string, defaultSeq uint64) (id streamID, excluded, ok bool) {
		if s, excluded = strings.CutPrefix(s, "("); excluded {
			id, ok = parseStreamID(s, defaultSeq)
		} else {
			id, ok = parseStreamBound(s, defaultSeq)
		}
		return id, excluded, ok
	}
	var excluded, ok bool
	switch r.start, excluded, ok = parse(start, 0); {
	case !ok:
		return r, errStreamID
	case excluded && r.start == maxStreamID:
		return r, "ERR invalid start ID for the interval"
	case excluded:
		r.start = r.start.next()
	}
	switch r.end, excluded, ok = parse(end, math.MaxUint64); {
	case !ok:
		return r, errStreamID
	case excluded && r.end == minStreamID:
		return r, "ERR invalid end ID for the interval"
	case excluded:
		r.end = r.end.previous()
	}
	return r, ""
}
