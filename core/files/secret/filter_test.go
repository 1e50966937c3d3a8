package secret

import (
	"encoding/base64"
	"fmt"
	"math/rand/v2"
	"regexp"
	"regexp/syntax"
	"slices"
	"strings"
	"testing"
	"unicode"
)

// findUnfiltered is the plain form of find.
func findUnfiltered(text string) []Span { return findFiltered(text, func(filter) bool { return true }) }

// heartbeat is a message as Celery publishes it.
func heartbeat(clock int) string {
	body := fmt.Appendf(nil, `{"hostname": "celery@host", "utcoffset": 0.0, "pid": 2227, "clock": %d, "freq": 2.0, `+
		`"active": 0, "processed": 1, "loadavg": [0.47, 0.3, 0.25], "sw_ident": "py-celery", "sw_ver": "5.7.0", `+
		`"sw_sys": "Linux", "timestamp": %d.0804749, "type": "worker-heartbeat"}`, clock, 1767225600+2*clock)
	return `{"body": "` + base64.StdEncoding.EncodeToString(body) + `", "content-encoding": "utf-8", ` +
		`"content-type": "application/json", "headers": {"hostname": "celery@host"}, "properties": ` +
		`{"delivery_mode": 1, "delivery_info": {"exchange": "celeryev", "routing_key": "worker.heartbeat"}, ` +
		`"priority": 0, "body_encoding": "base64", "delivery_tag": "3232e44b-bb56-4e8a-85a3-ab1fd1fc7eda"}}`
}

func TestAHeartbeatNeedsNoSlowPattern(t *testing.T) {
	text := heartbeat(1)
	findFiltered(text, func(f filter) bool {
		if f(fold(text)) {
			t.Error("a filter lets it pass")
		}
		return false
	})
}

// writeMatch writes a random text that a pattern matches, apart from its anchors.
func writeMatch(b *strings.Builder, r *rand.Rand, re *syntax.Regexp) {
	times := 1
	switch re.Op {
	case syntax.OpLiteral:
		for _, c := range re.Rune {
			for re.Flags&syntax.FoldCase != 0 && r.IntN(4) == 0 {
				c = unicode.SimpleFold(c)
			}
			b.WriteRune(c)
		}
	case syntax.OpCharClass:
		bounds := re.Rune[2*r.IntN(len(re.Rune)/2):]
		b.WriteRune(bounds[0] + r.Int32N(min(bounds[1]-bounds[0]+1, unicode.MaxASCII)))
	case syntax.OpAnyChar, syntax.OpAnyCharNotNL:
		b.WriteByte('.')
	case syntax.OpAlternate:
		writeMatch(b, r, re.Sub[r.IntN(len(re.Sub))])
		return
	case syntax.OpQuest:
		times = r.IntN(2)
	case syntax.OpStar, syntax.OpRepeat:
		times = re.Min + r.IntN(2)
	case syntax.OpPlus:
		times = 1 + r.IntN(3)
	}
	for range times {
		for _, sub := range re.Sub {
			writeMatch(b, r, sub)
		}
	}
}

// The texts come from the patterns themselves, so an alternative that a filter lacks shows here.
func TestFiltersPassEveryMatch(t *testing.T) {
	filters := map[*regexp.Regexp]filter{issuedToken: mayHaveToken, basicCredentials: mayHaveBasic}
	for _, p := range patterns {
		filters[p.Regexp] = p.mayMatch
	}
	for pattern, mayMatch := range filters {
		re, err := syntax.Parse(pattern.String(), syntax.Perl)
		if err != nil {
			t.Fatal(err)
		}
		r, matches := rand.New(rand.NewPCG(1, 2)), 0
		for range 1000 {
			var b strings.Builder
			writeMatch(&b, r, re)
			if !pattern.MatchString(b.String()) {
				continue
			}
			matches++
			if !mayMatch(fold(b.String())) {
				t.Fatalf("%q does not pass the filter of %v", b.String(), pattern)
			}
		}
		if matches < 500 {
			t.Errorf("only %d texts match %v", matches, pattern)
		}
	}
}

func FuzzFiltersChangeNothing(f *testing.F) {
	for _, text := range shapes {
		f.Add(text)
	}
	for _, name := range slices.Concat(nameParts, nameEnds, shortCodeHints, []string{"token", "token:id"}) {
		f.Add(fmt.Sprintf(`w@h {"%s": "1234"} <%[1]s>1234</%[1]s> %[1]s: 1234`, name))
	}
	f.Add(heartbeat(1) + " eyJhbGciOiJub25lIn0.e30. Basic Ym9iOmh1bnRlcjI=")
	f.Add("w@h pa\u017f\u017fword=hunter2 to\u212aen")
	f.Fuzz(func(t *testing.T, text string) {
		if got, want := find(text), findUnfiltered(text); !slices.Equal(got, want) {
			t.Errorf("%q has secrets at %v, and at %v without filters", text, got, want)
		}
	})
}

func BenchmarkHeartbeat(b *testing.B) {
	var texts []string
	for clock := range 100 {
		texts = append(texts, heartbeat(clock))
	}
	known := NewRedactor(nil, []string{"DB_PASSWORD=hunter2", "CI_TOKEN=0123456789abcdef"})
	for _, c := range []struct {
		name string
		find func(string) []Span
	}{
		{"unfiltered", findUnfiltered}, {"filtered", find}, {"with known secrets", known.Find},
	} {
		b.Run(c.name, func(b *testing.B) {
			for i := 0; b.Loop(); i++ {
				c.find(texts[i%len(texts)])
			}
		})
	}
}
