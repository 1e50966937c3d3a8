package playground

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

// asked runs choices as the page would request them.
func asked(t *testing.T, c Choices) Answer {
	t.Helper()
	request, err := json.Marshal(Request{Choices: c, Columns: 90})
	if err != nil {
		t.Fatal(err)
	}
	var a Answer
	if err := json.Unmarshal(Play(t.Context(), request), &a); err != nil {
		t.Fatal(err)
	}
	return a
}

// Each preset gives the result that it describes.
func TestStories(t *testing.T) {
	want := map[string]string{
		"Kleppmann: a long pause":               "one kept working after its lease had expired",
		"The same with fencing tokens":          "No update was lost",
		"Kleppmann: a clock jumps":              "both with a valid lease",
		"Sanfilippo: the pause comes too early": "The lock held",
		"Sanfilippo: check and set":             "No update was lost",
		"A node loses its data":                 "both with a valid lease",
		"No faults":                             "The lock held",
	}
	lost := regexp.MustCompile(`^[1-9]\d* of \d+ acknowledged writes lost`)
	lossOnN3 := regexp.MustCompile(`n3 lost c1's token|c1's token expired on n3`)
	for _, s := range presets {
		a := asked(t, s.of)
		if want[s.Name] == "" || !strings.Contains(a.Headline, want[s.Name]) || a.Error != "" {
			t.Errorf("%s: %q, want %q %s", s.Name, a.Headline, want[s.Name], a.Error)
		}
		// Only a store that takes every write loses some.
		held := strings.HasPrefix(a.Headline, "The lock held")
		wantClass := "violation"
		switch {
		case held:
			wantClass = "pass"
		case s.of.Resource != "plain":
			wantClass = "warning"
		}
		if a.Class != wantClass || lost.MatchString(a.Headline) != (wantClass == "violation") || a.Hint != "" {
			t.Errorf("%s: the banner is %s, want %s: %q, hint %q", s.Name, a.Class, wantClass, a.Headline, a.Hint)
		}
		details := strings.Join(a.Details, " ")
		blamesOneNode := strings.Contains(details, "one node was enough") && lossOnN3.MatchString(details)
		if blamesOneNode != (s.of.Jump > 0 || s.of.Forgets) {
			t.Errorf("%s: the details are %q", s.Name, details)
		}
		if !strings.Contains(a.Picture, "<svg") || !strings.Contains(a.Lanes, "c1") || len(a.SHA256) != 64 || !strings.Contains(a.Command, "--lock "+s.of.Lock) {
			t.Errorf("%s: a part is missing: %+v", s.Name, a)
		}
	}
}

// A lost reply is the more severe finding of this run, but the pause loses the writes.
func TestTheHeadlineHasTheWorstHarm(t *testing.T) {
	c := Choices{Lock: "basic", TTL: 10, Pause: 15, Moment: BeforeWrite, Lost: true, Resource: "plain", Seed: 1}
	a := asked(t, c)
	if !strings.HasPrefix(a.Headline, "1 of 8 acknowledged writes") || !strings.Contains(a.Headline, "Two clients") {
		t.Errorf("the headline is %q", a.Headline)
	}
	if len(a.Details) != 2 || !strings.Contains(a.Details[0], "outlived") || !strings.Contains(a.Details[1], "acquire") {
		t.Errorf("want the overrun and then the failed acquire, got %q", a.Details)
	}
	if !strings.Contains(a.Picture, "LOST UPDATE") {
		t.Error("the picture has no lost update")
	}
}

func TestAnAnswerClaimsOnlyWhatItsRunShows(t *testing.T) {
	// The node loses c2's key while c1 is paused, so nobody becomes a second holder.
	c := Choices{Lock: "redlock", TTL: 10, Pause: 15, Moment: BeforeYes, Forgets: true, Resource: "plain", Seed: 1}
	a := asked(t, c)
	if a.Class != "pass" {
		t.Errorf("after a loss of data that no replay confirms, the banner is %s: %q", a.Class, a.Headline)
	}
	// The store refuses the read of the late holder, which then sends no write.
	a = asked(t, Choices{Lock: "basic+fence", TTL: 10, Pause: 14, Moment: BeforeYes, Resource: "guarded", Seed: 1})
	if strings.Contains(a.Headline, "write") || !strings.Contains(a.Picture, "REJECTED") {
		t.Errorf("after a refused read the headline is %q, or the picture has no rejection", a.Headline)
	}
	a = asked(t, Choices{Lock: "redlock", TTL: 10, Jump: 1, Moment: BeforeWrite, Resource: "plain", Seed: 1})
	if details := strings.Join(a.Details, " "); a.Class != "pass" || strings.Contains(details, "was enough") {
		t.Errorf("after a harmless jump the banner is %s: %q", a.Class, details)
	}
}

// The lanes mark each write that the headline counts, or say how many they omit.
func TestTheLanesAccountForEveryLostWrite(t *testing.T) {
	omitted := regexp.MustCompile(`\((\d+) more lost writes? not drawn\)`)
	for pause, want := range map[float64]int{20: 1, 89: 27} {
		a := asked(t, Choices{Lock: "basic", TTL: 10, Pause: pause, Moment: BeforeWrite, Resource: "plain", Seed: 1})
		shown := strings.Count(a.Lanes, "*") - 1 // one is in the legend
		if m := omitted.FindStringSubmatch(a.Lanes); m != nil {
			n, _ := strconv.Atoi(m[1])
			shown += n
		}
		if !strings.HasPrefix(a.Headline, fmt.Sprintf("%d of ", want)) || shown != want {
			t.Errorf("a pause of %g s loses %d writes, but the lanes have %d: %s", pause, want, shown, a.Headline)
		}
	}
}

func TestHalfOfFencingGetsAHint(t *testing.T) {
	for chosen, want := range map[[2]string]string{
		{"basic", "guarded"}: "Choose the lock", {"redlock", "guarded"}: "Choose the lock",
		{"basic+fence", "plain"}: "Choose the store", {"reference", "plain"}: "Choose the store",
		{"basic+fence", "guarded"}: "", {"basic+fence", "checked"}: "", {"basic", "plain"}: "",
	} {
		a := asked(t, Choices{Lock: chosen[0], Resource: chosen[1], TTL: 10, Pause: 15, Moment: BeforeWrite, Seed: 1})
		if !strings.Contains(a.Hint, want) || (a.Hint == "") != (want == "") || a.Error != "" {
			t.Errorf("%s: the hint is %q, want %q %s", chosen, a.Hint, want, a.Error)
		}
	}
}

// Each page links to the others, and to the results only where a server lists them.
func TestNavigation(t *testing.T) {
	paths := map[string]string{"index.html": "./", "bounds.html": "bounds.html", "risk.html": "risk.html"}
	for engine, results := range map[string]int{onServer: 1, inWorker: 0} {
		for name, path := range paths {
			page := string(pages(engine)[name])
			if n := strings.Count(page, `<a href="/">Results</a>`); n != results {
				t.Errorf("%s, %s: %d links to the results, want %d", engine, name, n, results)
			}
			isMarked := strings.Contains(page, `"`+path+`" aria-current="page"`)
			if strings.Count(page, "<a href=") != len(paths)+results || !isMarked {
				t.Errorf("%s, %s: the links between the pages are wrong", engine, name)
			}
		}
	}
}

// Every combination of the controls is a valid run.
func TestEveryChoiceRuns(t *testing.T) {
	for _, lock := range Locks {
		for _, moment := range []string{BeforeWrite, AtWork, BeforeYes} {
			for _, resource := range resources {
				c := Choices{Lock: lock, TTL: 1, Pause: 90, Moment: moment, Jump: 90, Forgets: true, Lost: true, Resource: resource, Seed: 3}
				if a := asked(t, c); a.Error != "" || a.Headline == "" {
					t.Errorf("%+v: %q %s", c, a.Headline, a.Error)
				}
			}
		}
	}
}

func TestRefused(t *testing.T) {
	good := `"lock":"basic","ttl":10,"moment":"write","resource":"plain"`
	for request, want := range map[string]string{
		`{`:                                                "read the choices",
		`{` + good + `,"seed":-1}`:                         "from 1 to 999999: enter one",
		`{` + good + `,"seed":1.5}`:                        "from 1 to 999999: enter one",
		`{` + good + `,"seed":1e30}`:                       "from 1 to 999999: enter one",
		`{"lock":"<b>"}`:                                   "there is no lock",
		`{` + good + `,"jump":-1}`:                         "must be between 0 and 90",
		`{` + good + `,"pause":1e9}`:                       "must be between 0 and 90",
		strings.Replace(`{`+good+`}`, "10", "0", 1):        "must be between 1 and 60",
		strings.Replace(`{`+good+`}`, "write", "later", 1): "a pause must begin at",
		strings.Replace(`{`+good+`}`, "plain", "a: b", 1):  "there is no resource",
	} {
		var a Answer
		if err := json.Unmarshal(Play(t.Context(), []byte(request)), &a); err != nil || !strings.Contains(a.Error, want) || a.Verdict != "" {
			t.Errorf("%s: %+v, %v, want %q", request, a, err, want)
		}
	}
}

func TestHandler(t *testing.T) {
	s := httptest.NewServer(Handler())
	defer s.Close()
	for name, c := range map[string]struct {
		method, path, origin, body string
		code                       int
	}{
		"the page":      {"GET", "/", "", "", 200},
		"its script":    {"GET", "/play.js", "", "", 200},
		"an answer":     {"POST", "/answer", s.URL, `{}`, 200},
		"another site":  {"POST", "/answer", "https://example.com", `{}`, 403},
		"too long":      {"POST", "/answer", s.URL, strings.Repeat(" ", maxRequestBytes+1), 413},
		"nothing there": {"GET", "/worker.js", "", "", 404},
	} {
		r, err := http.NewRequestWithContext(t.Context(), c.method, s.URL+c.path, strings.NewReader(c.body))
		if err != nil {
			t.Fatal(err)
		}
		if c.origin != "" {
			r.Header.Set("Origin", c.origin)
		}
		got, err := s.Client().Do(r)
		if err != nil {
			t.Fatal(err)
		}
		text, _ := io.ReadAll(got.Body)
		_ = got.Body.Close()
		if got.StatusCode != c.code {
			t.Errorf("%s: %s, want %d\n%.200s", name, got.Status, c.code, text)
		}
	}
}
