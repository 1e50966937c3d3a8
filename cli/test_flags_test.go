package cli

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
)

// parseTestFlags validates flags together with further lines of the section "test".
func parseTestFlags(t *testing.T, section string, args ...string) (*testFlags, error) {
	t.Helper()
	config := t.TempDir() + "/holdfast.yaml"
	put(t, config, "test:\n  once: x\n  "+section+"\n")
	f, cmd := &testFlags{}, &cobra.Command{}
	f.add(cmd)
	f.Command = os.Args[:1]
	if err := cmd.ParseFlags(append(args, "--config", config)); err != nil {
		t.Fatal(err)
	}
	return f, f.validate(cmd)
}

func TestRequestOption(t *testing.T) {
	for _, c := range []struct {
		section    string
		args, want []string
	}{
		{"request: curl -d a,b h", nil, []string{"curl -d a,b h"}},
		{"request: [a, b]", nil, []string{"a", "b"}},
		{"request: a", []string{"--request", "b,c", "--request", "d"}, []string{"b,c", "d"}},
		{"request: [a, ' ']", nil, nil},
		{"", []string{"--request", "a", "--request", ""}, nil},
	} {
		f, err := parseTestFlags(t, c.section, c.args...)
		if c.want == nil {
			if err == nil || !strings.Contains(err.Error(), "--request is empty") {
				t.Errorf("%q %q: %v", c.section, c.args, err)
			}
			continue
		}
		if search, _ := f.search(); err != nil || !slices.Equal(f.Requests, c.want) || search.Commands != len(c.want) {
			t.Errorf("%q %q: %d requests %q, %v", c.section, c.args, search.Commands, f.Requests, err)
		}
	}
}

func TestRedisOption(t *testing.T) {
	for section, want := range map[string]string{
		"redis: Cache": "--redis cache:6379 --",
		"redis: ['redis://app:hun,ter2@a:1/2', 'a:1', '[::1]:6380', 'localhost:6380']": "x --redis a:1 --redis 127.0.0.1:6380 -- ",
		"redis: rediss://:hunter2@a":             "has no TLS",
		"redis: redis://a,redis://:hunter2@b":    "a --redis of its own",
		"redis: app:hunter2@a:1":                 "use host:port",
		"redis: redis://app:12/hunter2@a":        "use host:port",
		"redis: postgres://a":                    "use host:port",
		"redis: ['6380']":                        "use host:port",
		"redis: [a, '']":                         "use host:port",
		"redis: a:65536":                         "from 1 to 65535",
		"redis: [a, b, c, d, e, f, g, h]":        "at most 7",
		"redis: a:80\n  real: http://a":          "both name a:80",
		"real: redis://:hunter2@localhost:6380/": "use --redis",
	} {
		f, err := parseTestFlags(t, section)
		got := f.replay(nil)
		if err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, want) || strings.Contains(got, "ter2") {
			t.Errorf("%s: got %q, want %q", section, got, want)
		}
	}
}

func TestTooManyRequests(t *testing.T) {
	if _, err := parseTestFlags(t, "", slices.Repeat([]string{"--request", "a"}, 16)...); err == nil || !strings.Contains(err.Error(), "at most 15") {
		t.Error(err)
	}
}

func TestFailOnOption(t *testing.T) {
	for _, c := range []struct {
		section, args string
		fenced        bool
	}{
		{"", "--fail-on limit", true},
		{"", "--fenced", true},
		{"", "--fail-on availability", false},
		{"fail-on: limit", "", true},
		{"fenced: true", "", true},
		{"fenced: true", "--fail-on bug", false},
		{"fail-on: bug", "--fenced", true},
		{"fail-on: limit", "--fenced=false", false},
	} {
		f, err := parseTestFlags(t, c.section, strings.Fields(c.args)...)
		if search, _ := f.search(); err != nil || search.Fenced != c.fenced {
			t.Errorf("%+v: limits count: %v, %v", c, search.Fenced, err)
		}
	}
}

func TestFileRefusesWhatFlagsRefuse(t *testing.T) {
	for section, want := range map[string]string{
		"grace: 0s": "greater than zero", "grace: -1s": "greater than zero", "faults: 0": "holdfast.yaml:3", "workers: 0": "holdfast.yaml:3",
		"fail-on: limits": `"limit"`, "fail-on: bug\n  fenced: true": "contradicts",
	} {
		if _, err := parseTestFlags(t, section); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", section, err, want)
		}
	}
}

func TestCloneDatabasesOption(t *testing.T) {
	for section, want := range map[string]string{
		"":                                    "needs a database",
		"real: [postgres://h/db, http://h]":   "only with PostgreSQL",
		"real: [mysql://h/db]":                "only with PostgreSQL",
		"real: [postgres://user:secret@h]":    "needs the database's name",
		"real: [jdbc:postgresql://h:5432/db]": "",
	} {
		f, err := parseTestFlags(t, "clone-databases: true\n  "+section)
		search, _ := f.search()
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) || !search.CloneDatabases {
			t.Errorf("%s: cloned: %v, %v, want %q", section, search.CloneDatabases, err, want)
		}
	}
}

func TestRangeErrorsNameTheKey(t *testing.T) {
	for section, want := range map[string]string{
		"workers: 0":  ":3:12: test.workers: must be at least 1, not 0",
		"workers: 17": "test.workers: must be at most 16, not 17",
		"faults: 3":   "test.faults: must be at most 2, not 3",
		"orders: -1":  "test.orders: must be at least 0, not -1",
		"grace: 0s":   "test.grace: must be greater than zero",
		"grace: 25h":  "test.grace: must be greater than zero and at most 24h",
		"for: -1s":    ":3:8: test.for: must be",
		"for: 25h":    "test.for: must be",
		"real: []":    "test.real: ",
		"\nseed: -1":  "seed: must be at least 0, not -1",
	} {
		if _, err := parseTestFlags(t, section); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", section, err, want)
		}
	}
}
