package cli

import (
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/holdfast-io/holdfast/internal/testkit/golden"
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

// wantRefusal compares the error about lines of the section "test" with the golden file, and returns it.
func wantRefusal(t *testing.T, section string) string {
	t.Helper()
	_, err := parseTestFlags(t, section)
	if err == nil {
		t.Errorf("%q is accepted", section)
		return ""
	}
	golden.Wording(t, err.Error(), strconv.Quote(section))
	return err.Error()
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
	} {
		f, err := parseTestFlags(t, section)
		if got := f.replay(nil); err != nil || !strings.Contains(got, want) || strings.Contains(got, "ter2") {
			t.Errorf("%s: got %q, %v, want %q", section, got, err, want)
		}
	}
	for _, section := range []string{
		"redis: redis://a,redis://:hunter2@b", "redis: app:hunter2@a:1",
		"redis: redis://app:12/hunter2@a", "redis: postgres://a", "redis: ['6380']", "redis: [a, '']",
		"redis: a:65536", "redis: [a, b, c, d, e, f, g, h]", "redis: a:80\n  real: http://a",
		"real: redis://:hunter2@localhost:6380/",
	} {
		if got := wantRefusal(t, section); strings.Contains(got, "ter2") {
			t.Errorf("%s: %q has the password", section, got)
		}
	}
}

func TestARequestWithAHeaderNeedsQuotes(t *testing.T) {
	if got := wantRefusal(t, "request:\n  - curl -H 'Accept: text/plain' localhost"); !strings.Contains(got, "quotes") {
		t.Errorf("%q does not advise quotes", got)
	}
}

func TestAFlagDoesNotSwallowTheSeparator(t *testing.T) {
	for args, isRefused := range map[string]bool{
		"--once -- job": true, "--request -- job": true, "--once -- -- job": false,
	} {
		_, err := parseTestFlags(t, "", strings.Fields(args)...)
		if (err != nil) != isRefused {
			t.Errorf("%s: got %v, want a refusal: %t", args, err, isRefused)
		}
	}
}

func TestTooManyRequests(t *testing.T) {
	if _, err := parseTestFlags(t, "", slices.Repeat([]string{"--request", "a"}, 16)...); err == nil || !strings.Contains(err.Error(), "at most 15") {
		t.Error(err)
	}
}

func TestReplayKeepsFailOn(t *testing.T) {
	for _, c := range []struct{ section, args, want string }{
		{"", "--fail-on availability", "--fail-on availability"},
		{"fail-on: availability", "", "--fail-on availability"},
		{"fenced: true", "--fail-on availability", "--fail-on availability"},
		{"fenced: true", "", "--fail-on limit"},
	} {
		f, err := parseTestFlags(t, c.section, strings.Fields(c.args)...)
		if got := f.replay(nil); err != nil || !strings.Contains(got, c.want) {
			t.Errorf("%+v: got %q, %v", c, got, err)
		}
	}
}

func TestFailOnOption(t *testing.T) {
	for _, c := range []struct {
		section, args string
		fenced        bool
	}{
		{"", "--fail-on limit", true},
		{"", "--fail-on availability", false},
		{"fail-on: limit", "", true},
		{"fenced: true", "", true},
		{"fenced: true", "--fail-on bug", false},
		{"fail-on: bug", "--fail-on limit", true},
		{"fail-on: limit", "--fail-on bug", false},
	} {
		f, err := parseTestFlags(t, c.section, strings.Fields(c.args)...)
		if search, _ := f.search(); err != nil || search.Fenced != c.fenced {
			t.Errorf("%+v: limits count: %v, %v", c, search.Fenced, err)
		}
	}
}

func TestFileRefusesWhatFlagsRefuse(t *testing.T) {
	for _, section := range []string{
		"grace: 0s", "grace: -1s", "faults: 0", "workers: 0", "fail-on: limits", "fail-on: bug\n  fenced: true",
	} {
		wantRefusal(t, section)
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
	for _, section := range []string{
		"workers: 0", "workers: 17", "faults: 3", "orders: -1", "grace: 0s", "grace: 25h", "for: -1s", "for: 25h",
		"real: []", "\nseed: -1",
	} {
		key, _, _ := strings.Cut(strings.TrimSpace(section), ":")
		if got := wantRefusal(t, section); !strings.Contains(got, key+": ") {
			t.Errorf("%q does not name %s", got, key)
		}
	}
}

func TestTheFileExportsItsEnvironment(t *testing.T) {
	t.Setenv("SHOP_REGION", "")
	t.Setenv("SHOP_PASSWORD", "")
	f, err := parseTestFlags(t, "environment: {SHOP_REGION: 7, SHOP_PASSWORD: s3cr3t-of-the-shop}")
	if err != nil || os.Getenv("SHOP_REGION") != "7" {
		t.Fatalf("SHOP_REGION is %q: %v", os.Getenv("SHOP_REGION"), err)
	}
	if replay := f.replay(nil); !strings.Contains(replay, "--config "+f.config) {
		t.Errorf("the replay lacks the environment: %s", replay)
	}
	if text := f.secrets().Redact("s3cr3t-of-the-shop"); strings.Contains(text, "s3cr3t") {
		t.Errorf("the password is not hidden: %s", text)
	}
	if _, err := parseTestFlags(t, "environment: {A=B: x}"); err == nil || !strings.Contains(err.Error(), `"A"`) {
		t.Errorf("got %v for an invalid name", err)
	}
}

func TestAVariableMayExtendItself(t *testing.T) {
	t.Setenv("SHOP_PATH", "old")
	_, err := parseTestFlags(t, `environment: {SHOP_PATH: "$SHOP_PATH:${SHOP_PATH}:$SHOP_PATHS:$HOME"}`)
	if got := os.Getenv("SHOP_PATH"); err != nil || got != "old:old:$SHOP_PATHS:$HOME" {
		t.Errorf("got %q, %v", got, err)
	}
}

func TestAMalformedEnvironmentShowsNoValue(t *testing.T) {
	for _, environment := range []string{"KEY=s3cr3t", "[KEY=s3cr3t]", "{KEY=s3cr3t: x}"} {
		_, err := parseTestFlags(t, "environment: "+environment)
		if err == nil || strings.Contains(err.Error(), "s3cr3t") {
			t.Errorf("%s: got %v", environment, err)
		}
	}
}

func TestAReplayLeavesASecretOfTheFileThere(t *testing.T) {
	t.Setenv("SHOP_TOKEN", "")
	const section = "environment: {SHOP_TOKEN: s3cr3t-of-the-shop}\n  request: buy s3cr3t-of-the-shop"
	f, err := parseTestFlags(t, section, "--check", "count s3cr3t-of-the-shop")
	if err != nil {
		t.Fatal(err)
	}
	if replay := f.replay(nil); strings.Contains(replay, "--request") || !strings.Contains(replay, `"$SHOP_TOKEN"`) {
		t.Errorf("got %s, want only the flag's secret as a variable", replay)
	}
}
