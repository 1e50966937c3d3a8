package sim

import (
	"fmt"
	"math/rand/v2"
	"strings"
)

const greatestID = "18446744073709551615-18446744073709551615"

var samples = map[string][]string{
	"S": {"a", "b", "1", "x", "2.5", "", "a b", "f", "m"}, "P": {"*", "a*", "?", "[a-f]", "x", "[f-a]", "a[", "[^a]", "\\", "*\\m"}, "L": {"-", "+", "[a", "(b", "[m", "x"},
	"I": {"0", "1", "2", "-1", "3", "10", "x", "100", "-2", "1"}, "F": {"0", "1", "2.5", "-1.5", "1e3", "inf", "x", "(1", "-inf"},
	// For streams: groups, consumers and IDs.
	"G": {"g1", "g1", "g1", "g2"}, "C": {"c1", "c1", "c2", ""},
	"ID":    {"0", "1", "1-0", "1-1", "1-1", "2", "2-0", "3", "03-+0", "4", "5", "5-1", "9", "1704067200123", "1-", "-", "1-*"},
	"NEWID": {"*", "*", "*", "*", "4-*", "5", "5-*", "6-18446744073709551615", "0", "0-*", "9", "1-1-*", "x", greatestID},
	"BOUND": {"-", "-", "+", "+", "0", "1", "1-1", "(1", "(1-1", "3", "(4-0", "9", "(0-0", "(-", "x", "(" + greatestID},
	// For BITFIELD: types, offsets and operands. With lower ones, Redis's own check for overflow overflows.
	"BITS": {"u1", "i1", "u8", "i8", "u16", "i5", "u63", "i63", "i64", "u64", "x"}, "AT": {"0", "0", "3", "#1", "#2", "70", "-1", "4294967296"},
	"N": {"0", "1", "-1", "127", "-128", "255", "65536", "4611686018427387904", "-4611686018427387904", "9223372036854775807", "x"},
}

// ask draws a request of the given syntax, mostly on one key.
func ask(r *rand.Rand, form, key string) (args []string) {
	keys := []string{"str", "num", "list", "set", "set2", "hash", "hash2", "zset", "zset2", "ttl", "none"}
	part := func(s string) {
		for word := range strings.SplitSeq(s, ",") {
			switch all := samples[word]; {
			case all != nil:
				args = append(args, all[r.IntN(len(all))])
			case word == "K" && r.IntN(3) == 0:
				args = append(args, keys[r.IntN(len(keys))])
			case word == "K":
				args = append(args, key)
			default:
				args = append(args, word)
			}
		}
	}
	for i, s := range strings.Fields(form) {
		optional, repeated := strings.HasPrefix(s, "?"), strings.HasSuffix(s, "*")
		if optional && r.IntN(3) > 0 {
			continue
		}
		choices := strings.Split(strings.Trim(s, "?*"), "|")
		times := 1
		if repeated {
			times += r.IntN(3)
		}
		before := len(args)
		for range times {
			part(choices[r.IntN(len(choices))])
		}
		if repeated && i > 1 && r.IntN(2) == 0 && strings.Fields(form)[i-1] == "I" {
			args[before-1] = fmt.Sprint(times) // the number of keys is right
		}
	}
	return args
}
