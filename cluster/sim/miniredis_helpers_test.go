package sim

import (
	"fmt"
	"math/rand/v2"
	"strings"
)

var samples = map[string][]string{
	"S": {"a", "b", "1", "x", "2.5", "", "a b", "f", "m"}, "P": {"*", "a*", "?", "[a-f]", "x", "[f-a]", "a[", "[^a]", "\\", "*\\m"}, "L": {"-", "+", "[a", "(b", "[m", "x"},
	"I": {"0", "1", "2", "-1", "3", "10", "x", "100", "-2", "1"}, "F": {"0", "1", "2.5", "-1.5", "1e3", "inf", "x", "(1", "-inf"},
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
