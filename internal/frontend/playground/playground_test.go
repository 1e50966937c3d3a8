package playground

import (
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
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
	lost := regexp.MustCompile(`Damage: [1-9]`)
	for _, s := range presets {
		a := asked(t, s.of)
		if want[s.Name] == "" || !strings.Contains(a.Headline, want[s.Name]) || a.Error != "" {
			t.Errorf("%s: %q, want %q %s", s.Name, a.Headline, want[s.Name], a.Error)
		}
		// Only a store that takes every write loses some.
		held := strings.HasPrefix(a.Headline, "The lock held")
		if damaged := lost.MatchString(strings.Join(a.Details, " ")); damaged == (held || s.of.Resource != "plain") {
			t.Errorf("%s: damage %v, %q", s.Name, damaged, a.Details)
		}
		if !strings.Contains(a.Picture, "<svg") || !strings.Contains(a.Lanes, "c1") || len(a.SHA256) != 64 || !strings.Contains(a.Command, "--lock "+s.of.Lock) {
			t.Errorf("%s: a part is missing: %+v", s.Name, a)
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
		`{`:                          "read the choices",
		`{"lock":"<b>"}`:             "there is no lock",
		`{` + good + `,"jump":-1}`:   "must be between 0 and 90",
		`{` + good + `,"pause":1e9}`: "must be between 0 and 90",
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
