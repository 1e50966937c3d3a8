package copies

import (
	"strings"
	"testing"
)

func TestOnlyTheOrderWithinABurstIsIgnored(t *testing.T) {
	const fresh = "1s 1 a, 1.001s 1 b, 1.001s 2 x, 1.002s 1 same, 1.004s 1 c, 2s 1 d, 3s 1 e, data, exits"
	for name, c := range map[string]struct {
		old, changed string
		want         bool
	}{
		"nothing":                     {"", "", true},
		"a swap":                      {"1s 1 a, 1.001s 1 b", "1s 1 b, 1.0012s 1 a", true},
		"a swap that delays the next": {"a, 1.001s 1 b, 1.001s 2 x, 1.002s", "b, 1.001s 2 x, 1.002s 1 a, 1.003s", true},
		"a swap beyond a burst":       {"2s 1 d, 3s 1 e", "2s 1 e, 3s 1 d", false},
		"a swap between workers":      {"1.001s 1 b, 1.001s 2 x", "1.001s 1 x, 1.001s 2 b", false},
		"a delay within a burst":      {"2s 1 d", "2.001s 1 d", true},
		"a delay that lasts":          {"2s 1 d, 3s", "2.001s 1 d, 3.001s", false},
		"a long delay":                {"2s 1 d", "2.1s 1 d", false},
		"another request":             {"1 c", "1 other", false},
		"a missing request":           {"1.004s 1 c, ", "", false},
		"another end":                 {"data, exits", "exits, data", false},
	} {
		copied := strings.Replace(fresh, c.old, c.changed, 1)
		if got := equalButForBursts(strings.Split(copied, ", "), strings.Split(fresh, ", ")); got != c.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}
