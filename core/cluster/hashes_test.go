package cluster

import (
	"fmt"
	"testing"
)

// Each case follows one key over time, since the meaning of a hash may depend on its earlier contents.
func TestHashesNameTheirOwners(t *testing.T) {
	type hash = map[string]string
	for _, life := range []struct {
		name  string
		steps []hash
		want  string
	}{
		{"a count beneath each owner", []hash{{"c1-7f": "1"}, {"c1-7f": "2"}, {"c2-9a": "1"}}, "[c1-7f]1 [c1-7f]2 [c2-9a]1"},
		{"an owner that is a word", []hash{{"alice": "1"}, {"bob": "2"}}, "[alice]1 [bob]2"},
		{"several readers", []hash{{"a1": "1", "b2": "1"}}, "[a1 b2]"},
		{"an owner beside a fence, which stays", []hash{{"owner": "7f3", "fence": "1"}, {"fence": "1"}, {"owner": "9ab", "fence": "2"}}, "[7f3]1 []1 [9ab]2"},
		{"an owner that is struck out", []hash{{"owner": "7f3", "until": "500"}, {"owner": "", "until": "0"}}, "[7f3]500 []0"},
		{"a word beside an owner", []hash{{"mode": "write", "c1-7f": "1"}, {"mode": "read", "c2-9a": "1", "c3-01": "1"}}, "[c1-7f]1 [c2-9a c3-01]"},
		{"an owner that is a word, beside a fence", []hash{{"owner": "alice", "fence": "4"}}, "[alice]4"},
	} {
		t.Run(life.name, func(t *testing.T) {
			var h Hashes
			got := ""
			for i, fields := range life.steps {
				if i > 0 {
					got += " "
				}
				tokens, count := h.Owners(fields)
				got += fmt.Sprint(tokens) + count
			}
			if got != life.want {
				t.Errorf("%s, want %s", got, life.want)
			}
		})
	}
}

// TestNumberInAHash: under a fixed name, a number that is set is a token, and one that is
// incremented is a count.
func TestNumberInAHash(t *testing.T) {
	for _, c := range []struct {
		field    string
		commands []string
		want     string
	}{
		{"index", []string{"HMSET"}, "[index=7]"},
		{"alice", []string{"HINCRBY"}, "[alice]7"},
		{"alice", []string{"HSET", "HINCRBY", "HSET"}, "[alice]7"},
		{"c1-7f", []string{"HSET"}, "[c1-7f]7"},
		{"kTzqWmbXoa", []string{"HSET"}, "[kTzqWmbXoa]7"},
	} {
		var h Hashes
		for _, name := range c.commands {
			h.Observe(name, []string{name, "orders", c.field, "7"})
		}
		tokens, count := h.Owners(map[string]string{c.field: "7"})
		if got := fmt.Sprint(tokens) + count; got != c.want {
			t.Errorf("%s after %v: %s, want %s", c.field, c.commands, got, c.want)
		}
	}
}
