package sim

import (
	"bytes"
	"slices"
	"strconv"
	"strings"
)

// Sorted sets are implemented by miniredis. This file corrects two differences from Redis: miniredis parses
// numbers more leniently, and it formats scores differently.

// integersAt gives the positions of the integer arguments of sorted-set commands.
var integersAt = map[string][]int{
	"ZRANGE": {2, 3}, "ZREVRANGE": {2, 3}, "ZREMRANGEBYRANK": {2, 3},
}

// scoreRanges take two scores after the key.
var scoreRanges = map[string]bool{
	"ZRANGEBYSCORE": true, "ZREVRANGEBYSCORE": true, "ZREMRANGEBYSCORE": true, "ZCOUNT": true,
}

// notANumber makes miniredis refuse an argument that Redis would refuse.
const notANumber = "x"

// strictZ rewrites arguments so that miniredis accepts and rejects the same requests as Redis, or
// returns an error message.
func strictZ(name string, args []string) (strict []string, problem string) {
	options := map[string]int{}
	if len(args) > 4 {
		for i, a := range args[4:] {
			word := strings.ToUpper(a)
			options[word]++
			if word == "LIMIT" && (strings.HasPrefix(name, "ZRANGE") || strings.HasPrefix(name, "ZREVRANGE")) && i+6 < len(args) {
				_, offset := integer(args[i+5])
				_, count := integer(args[i+6])
				if !offset || !count {
					return nil, errInteger
				}
			}
		}
	}
	strict = append(strict, args...)
	byScore := scoreRanges[name]
	if name == "ZRANGE" {
		if options["REV"] > 1 || options["BYSCORE"]+options["BYLEX"] > 1 {
			return nil, errSyntax
		}
		byScore = options["BYSCORE"] == 1
		if options["BYLEX"] == 1 {
			if options["WITHSCORES"] > 0 {
				return nil, "ERR syntax error, WITHSCORES not supported in combination with BYLEX"
			}
			return strict, ""
		}
		if i := slices.IndexFunc(strict, func(a string) bool { return strings.EqualFold(a, "LIMIT") }); !byScore && i > 3 && i+2 < len(strict) && strict[i+2] == "-1" {
			strict = slices.Delete(strict, i, i+3) // no limit
		}
	}
	switch {
	case byScore:
		for _, i := range []int{2, 3} {
			switch strict[i] { // C parses an empty string as zero
			case "":
				strict[i] = "0"
			case "(":
				strict[i] = "(0"
			}
		}
	case name == "ZADD":
		return strictAdd(strict)
	case name == "ZINCRBY":
		strict[2] = strictScore(strict[2])
	default:
		for _, i := range integersAt[name] {
			if _, ok := integer(strict[i]); !ok {
				strict[i] = notANumber
			}
		}
	}
	return strict, ""
}

// strictAdd validates the options of ZADD in the same order as Redis.
func strictAdd(args []string) (strict []string, problem string) {
	options := map[string]bool{}
	i := 2
	for ; i < len(args) && zaddOptions[strings.ToUpper(args[i])]; i++ {
		options[strings.ToUpper(args[i])] = true
	}
	pairs := len(args) - i
	switch {
	case pairs == 0 || pairs%2 == 1:
		return nil, errSyntax
	case options["NX"] && options["XX"]:
		return nil, "ERR XX and NX options at the same time are not compatible"
	case options["GT"] && options["NX"] || options["LT"] && options["NX"] || options["GT"] && options["LT"]:
		return nil, "ERR GT, LT, and/or NX options at the same time are not compatible"
	case options["INCR"] && pairs > 2:
		return nil, "ERR INCR option supports a single increment-element pair"
	}
	for ; i < len(args); i += 2 {
		args[i] = strictScore(args[i])
	}
	return args, ""
}

var zaddOptions = map[string]bool{"NX": true, "XX": true, "GT": true, "LT": true, "CH": true, "INCR": true}

// strictScore makes miniredis reject NaN, and turns -0 into 0: a small sorted set stores whole numbers
// as integers, which have no negative zero.
func strictScore(s string) string {
	if strings.EqualFold(strings.TrimLeft(s, "+-"), "nan") {
		return notANumber
	}
	if v, err := strconv.ParseFloat(s, 64); err == nil && v == 0 {
		return "0"
	}
	return s
}

// zset runs a command on a sorted set.
func (n *node) zset(peer *replyWriter, name string, args []string) {
	strict, problem := strictZ(name, args)
	if problem != "" {
		fail(peer, problem)
		return
	}
	at := scoresOf(name, args)
	if at.step == 0 {
		n.runMiniredis(peer, strict)
		return
	}
	n.scratch.Reset()
	n.scratchPeer.Resp3 = peer.Resp3
	n.runMiniredis(n.scratchPeer, strict)
	n.scratchPeer.Flush()
	reply := n.scratch.Bytes()
	// In RESP3 a member and its score are a pair; miniredis pairs some.
	single := len(args) == 2 && strings.HasPrefix(name, "ZPOP") // without a count there is one member, and no pair
	_, elements, _ := bytes.Cut(reply, []byte("\r\n"))
	isFlat := bytes.HasPrefix(elements, []byte("$"))
	pairs := peer.Resp3 && at == afterMembers && !single && isFlat
	if peer.Resp3 {
		at = scorePositions{}
	}
	peer.WriteRaw(reformatScores(reply, at, pairs))
}

// scorePositions are the positions of the scores among the strings of a RESP2 reply, counted from 1. The zero value
// has none.
type scorePositions struct{ first, step int }

var afterMembers = scorePositions{2, 2}

func (p scorePositions) has(i int) bool { return p.step > 0 && i >= p.first && (i-p.first)%p.step == 0 }

// scoresOf returns where the reply to a request has scores.
func scoresOf(name string, args []string) scorePositions {
	switch {
	case name == "ZSCORE", name == "ZINCRBY", name == "ZMSCORE", name == "ZADD" && anyIs(args, "INCR"),
		strings.HasSuffix(name, "RANK") && anyIs(args, "WITHSCORE"):
		return scorePositions{1, 1}
	case name == "ZMPOP": // the key comes first
		return scorePositions{3, 2}
	case name == "ZPOPMIN", name == "ZPOPMAX", anyIs(args, "WITHSCORES"):
		return afterMembers
	}
	return scorePositions{}
}

func anyIs(args []string, word string) bool {
	for _, a := range args[2:] {
		if strings.EqualFold(a, word) {
			return true
		}
	}
	return false
}

// reformatScores reformats the scores in a reply: the strings at the given positions, and in RESP3 the doubles. If
// pairs is set, a flat RESP3 reply is grouped into pairs.
func reformatScores(reply []byte, at scorePositions, pairs bool) string {
	var out strings.Builder
	for bulks := 0; ; {
		end := bytes.Index(reply, []byte("\r\n"))
		if end < 0 {
			return out.String()
		}
		line, rest := string(reply[:end]), reply[end+2:]
		size := -1
		if line[0] == '$' {
			size, _ = strconv.Atoi(line[1:])
			bulks++
		}
		if pairs && line[0] == '*' {
			n, _ := strconv.Atoi(line[1:])
			line = "*" + strconv.Itoa(n/2)
		}
		if pairs && line[0] == '$' {
			out.WriteString("*2\r\n")
		}
		switch {
		case line[0] == ',':
			out.WriteString("," + reformatScore(line[1:]) + "\r\n")
		case size < 0:
			out.WriteString(line + "\r\n")
		default:
			value := string(rest[:size])
			rest = rest[size+2:]
			if at.has(bulks) {
				value = reformatScore(value)
			}
			out.WriteString("$" + strconv.Itoa(len(value)) + "\r\n" + value + "\r\n")
		}
		reply = rest
	}
}

func reformatScore(s string) string {
	v, err := strconv.ParseFloat(s, 64)
	if err != nil {
		return s
	}
	return formatDouble(v)
}
